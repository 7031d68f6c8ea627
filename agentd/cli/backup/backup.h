/* SPDX-License-Identifier: Apache-2.0
 * What the subcommands about backups share. Each call returns 0, or the exit code after it has told why. */
#ifndef DOMUS_CLI_BACKUP_H
#define DOMUS_CLI_BACKUP_H

#include "cli/cli.h"

#include "base/buf.h"

/* backup_catalog.c: the backups that a command is about. All members are owned, but @guest and @chosen. */
struct backup_view {
	/* Manifests as in shelf/catalog.h. Each has its "place", a path, and its "repository" if that is one. */
	json_t *list;
	json_t *repositories, *guests; /* as the agent lists them; NULL without an agent */
	const json_t *guest;           /* of @guests; NULL: there is none of that name */
	json_t *chosen;                /* of @list */
	bool direct;                   /* --in names a path, which this process reads itself */
	bool incomplete;               /* a place could not be read, and a warning has said so */
	bool denied;                   /* the agent refuses this caller */
	bool current;                  /* the agent has the majority */
};

/*
 * Lists the backups of @guest, or of all guests with NULL. @in is a repository or a directory; with NULL all
 * places that the cluster knows are read. @ret was zero; backup_view_clear it in any case.
 */
int backup_gather(struct cli *cli, const char *guest, const char *in, struct backup_view *ret);
/* Adds the backups in one more place. Nothing is printed; false: it cannot be read, as @ret_err says. */
bool backup_add_place(struct cli *cli, const char *guest, const char *place,
		      struct backup_view *view, struct err *ret_err);
/* Fills view->repositories, if an agent answers. */
void backup_view_begin(struct cli *cli, struct backup_view *view);
void backup_view_clear(struct backup_view *view);
/* The path of the file of one of the disks of @backup, as a new string. */
char *backup_disk_path(const json_t *backup, const json_t *disk);

/*
 * Runs @action of shelf/request.h with the keys of @request, which is taken over, in the place of @backup.
 * The ledger gets an event. Blocks until the end; @ret_text gets the outcome.
 */
int backup_act(struct cli *cli, const struct backup_view *view, const json_t *backup,
	       const char *action, json_t *request, struct buf *ret_text);
/* Begins a task in a repository by @method, and waits for it. @params are taken over. */
int backup_task(struct cli *cli, enum method method, json_t *params, struct buf *ret_text);
/* Reads all files that the chosen backup needs, or unless NULL those of @disk, and compares their sums. */
int backup_check(struct cli *cli, const struct backup_view *view, const char *disk);

/* backup_choose.c */
/*
 * Gathers the backups of the first argument, by --in, and chooses @id. NULL or "latest": the guest's
 * newest. If that guest was renamed or deleted, it is the newest under this name, and a warning
 * names a newer one.
 */
int backup_choose(struct cli *cli, const char *id, struct backup_view *ret);
/* The second argument, or NULL if there is none or it is "latest". */
const char *backup_id_given(const struct cli *cli);

/* backup_list.c */
/* Prints @result with --json, and says true. */
bool backup_json(struct cli *cli, const json_t *result);
void backup_print_list(struct cli *cli, const json_t *list);
void backup_print_rules(struct cli *cli, const json_t *backup);

/* cli_backup.c */
/* Prints the schedule, the last backup and the last failure. @b: a guest's key "backups", or NULL. */
void backup_show_state(struct cli *cli, const json_t *b);
#define BACKUP_SCHEDULE_HINT \
	"write off, or what to keep, such as: daily=7 weekly=4 monthly=6 at=02:30"
/* Puts a count such as daily=7 into @params. False: it is no such word. */
bool backup_take_count(const char *word, json_t *params);
/* The same for a count, or for a time such as at=02:30. */
bool backup_take_setting(const char *word, json_t *params);
/* Whether the schedule or job @b keeps anything. */
bool backup_has_counts(const json_t *b);
/* Appends the counts of @b, as words with a space behind each. */
void backup_counts_out(const json_t *b, struct buf *out);
/* Appends the counts and the time of the schedule @b. */
void backup_schedule_out(const json_t *b, struct buf *out);

/* backup_job.c */
/* Puts a job's KEY=VALUE into @job, which is as backup.job.list gives one. */
int backup_job_take(struct cli *cli, const char *word, json_t *job);
/* A new array of the words KEY=VALUE that say all settings of @job, but its repository. */
json_t *backup_job_words(const json_t *job);

cli_fn backup_list, backup_show, backup_verify, backup_delete, backup_prune, backup_restore,
	backup_job, backup_files, backup_extract;

#endif
