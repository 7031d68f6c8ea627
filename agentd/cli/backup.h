/* SPDX-License-Identifier: Apache-2.0
 * What the verbs about backups share. Each call returns 0, or the exit code after it has told why. */
#ifndef DOMUS_CLI_BACKUP_H
#define DOMUS_CLI_BACKUP_H

#include "cli.h"

#include "shelf/shelf.h"

#include <limits.h>

/* The backups of one guest in one place, as this host sees them. */
struct backup_set {
	char folder[PATH_MAX];
	int shelf;
	json_t *list;   /* NULL: it is not open */
	json_t *chosen; /* of @list */
};

/* Opens the backups of GUEST, and chooses ID or the newest. @ret was zero; backup_close it in any case. */
int backup_choose(struct cli *cli, struct backup_set *ret);
void backup_close(struct backup_set *set);
/* Reads all files that the chosen backup needs, or those of --only, and compares their sums. */
int backup_check(struct cli *cli, const struct backup_set *set);
bool backup_disk_is_meant(const struct cli *cli, const json_t *disk);
/* Prints @result with --json, and says true. */
bool backup_json(struct cli *cli, const json_t *result);
void backup_print_rules(struct cli *cli, const json_t *backup);
/* Prints the schedule, the last backup and the last failure. @b: a guest's key "backups", or NULL. */
void backup_show_state(struct cli *cli, const json_t *b);

#define BACKUP_SCHEDULE_HINT \
	"say off, or what to keep, such as: daily=7 weekly=4 monthly=6 at=02:30"
/* Puts a word such as daily=7 or at=02:30 into @params. False: it is no such word. */
bool backup_take_setting(const char *word, json_t *params);
/* Appends the counts and the time of the schedule @b. */
void backup_schedule_out(const json_t *b, struct buf *out);

cli_fn backup_list, backup_show, backup_verify, backup_delete, backup_restore;

#endif
