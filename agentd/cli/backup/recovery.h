/* SPDX-License-Identifier: Apache-2.0
 * domus cluster restore. It cuts a stored configuration down to what this cluster can take, turns
 * that into a site, and applies it. Each call returns 0, or the exit code after it has told why. */
#ifndef DOMUS_CLI_RECOVERY_H
#define DOMUS_CLI_RECOVERY_H

#include "backup.h"
#include "cli/guest/definition.h"
#include "cli/site/site.h"
#include "cli/volume/volume.h"

#include "policy/model/model_backup.h"

#include <limits.h>

struct recovery {
	struct cli *cli;
	bool old_is_off;
	bool is_own;              /* this cluster has stored the configuration */
	char directory[PATH_MAX]; /* of the repository */
	char file[PATH_MAX];      /* of the stored configuration */
	json_t *stored;           /* owned; that file */
	json_t *configuration;    /* of @stored; the plan edits it */
	json_t *mark;             /* owned; the id in @directory's mark, or NULL */
	struct err mark_err;      /* why that cannot be read */
	const json_t *given;      /* of @configuration: the repository in @directory, or NULL */
	json_t *secrets;          /* owned; NULL: it has none, or they cannot be read */
	json_t *present;          /* owned; this cluster's configuration */
	json_t *present_secrets;  /* owned; and its secrets */
	json_t *volumes;          /* owned; this cluster's, as volume.list gives them */
	char node[64];            /* that runs the command */
	struct backup_view view;  /* all backups that this node can read */
	json_t *restores;         /* owned; see struct site */
	json_t *states;           /* owned; guest -> the enum recovery_state that it gets */
	site_changes notes;       /* what is left out, and what else the operator has to know */
};

/* recovery_read.c: chooses the file, and checks it with the passphrase. Fills all up to r->secrets. */
int recovery_read(struct recovery *r, const char *own_cluster);
/* The id in the mark of the directory @path, as a new string; NULL: it has none, or @ret_err is set. Blocks. */
json_t *recovery_mark(const char *path, struct err *ret_err);

/* recovery_plan.c: edits r->configuration, and changes nothing else. */
int recovery_plan(struct recovery *r);
/* recovery_volumes.c: finds each volume's data. Those without any are taken out of the configuration. */
int recovery_plan_volumes(struct recovery *r);
#define recovery_note(r, ...) site_changes_add(&(r)->notes, __VA_ARGS__)
/* The newest backup of that guest of the configuration, or NULL. */
const json_t *recovery_backup(const struct recovery *r, const json_t *guest);
/* The disk of @backup that holds @v, or NULL. */
const json_t *recovery_disk(const json_t *backup, const struct volume_name *v);

/* recovery_marks.c: adds the changes that hold guests back or release them, as r->states says. */
void recovery_add_marks(struct recovery *r);
/* After the run: from now on the guests that are back are this cluster's own. */
int recovery_mark_done(const struct recovery *r);
/* The state of a guest of a configuration, or as guest.show gives it. @guest may be NULL. */
enum recovery_state recovery_state_of(const json_t *guest);

cli_fn cluster_restore;

#endif
