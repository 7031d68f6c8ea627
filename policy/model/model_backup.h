/* SPDX-License-Identifier: Apache-2.0
 * The model's records about backups; a part of model.h. The backups themselves are known only to
 * their repository. */
#ifndef DOMUS_POLICY_MODEL_BACKUP_H
#define DOMUS_POLICY_MODEL_BACKUP_H

#include "base/id.h"
#include "base/table.h"
#include "base/vec.h"
#include "policy/model/model_sizes.h"

#include <stdint.h>

/* What a cluster restore has said of a guest. Since level 9. */
enum recovery_state {
	RECOVERY_NONE,
	RECOVERY_PENDING, /* its disks lack the old cluster's newest data: no start, and no backup */
	RECOVERY_DONE,    /* a further cluster restore leaves it alone */
	RECOVERY_DRILL,   /* it may still run in the old cluster, so apply does not start it */
	RECOVERY_STATE_MAX,
	RECOVERY_STATE_INVALID = -1
};
TABLE_DECLARE(recovery_state, enum recovery_state);

#define MODEL_REPOSITORIES_MAX 16
#define MODEL_JOBS_MAX         32
#define MODEL_FORMER_NAMES_MAX 8  /* of a guest; the newest are kept */
#define MODEL_TASKS_MAX        64 /* in repositories, ended ones included */

/* A guest's place in a job that covers it. */
struct backup_turn {
	char job[MODEL_NAME_MAX];
	int64_t due_us;
	int64_t retry_us; /* 0: its last backup has not failed */
};

struct former_name {
	char name[MODEL_NAME_MAX];
};

/* What the ledger knows of a guest's backups (policy/backup.h). Since level 6. */
struct backups {
	char place[MODEL_PATH_MAX];      /* of the schedule; without one, of the last backup */
	uint32_t daily, weekly, monthly; /* so many are kept */
	uint32_t minute;                 /* of the day, in UTC */
	int64_t due_us, retry_us;        /* @due_us 0: there is no schedule */
	uint64_t wanted;                 /* index of the request that stands; 0: none */
	char to[MODEL_PATH_MAX];         /* these three are of the last request */
	bool full, scheduled;
	uint64_t fulfilled;           /* index of the request that gave the backup @last */
	char last_in[MODEL_PATH_MAX]; /* its directory */
	char last[MODEL_NAME_MAX];
	char failed[MODEL_TEXT_MAX]; /* where and why the last one failed */

	/* Since level 9: */
	uint32_t keep_last, hourly;
	char job[MODEL_NAME_MAX]; /* of the request that stands; "": the guest's own schedule */
	bool compress;            /* of that request */
	/* It had a schedule below level 9, so its backups without a cluster's id are ours. */
	bool inherited;
	bool overdue;                   /* an alert has said so */
	VEC(struct backup_turn) turns;  /* one for each enabled job that covers it */
	VEC(struct former_name) former; /* under which it may have backups */
};

/* Since level 9, as all that follows. */
struct backup_job {
	char name[MODEL_NAME_MAX];
	char repository[MODEL_NAME_MAX];                     /* invariant: it exists */
	char guests[MODEL_TEXT_MAX], except[MODEL_TEXT_MAX]; /* see backup_job_covers */
	char at[MODEL_TEXT_MAX];                             /* "02:30,14:30" */
	uint32_t every_min;                                  /* 0, or it repeats from @at on */
	char zone[MODEL_NAME_MAX], tz[MODEL_NAME_MAX];       /* a name, and its POSIX TZ text */
	uint32_t keep_last, hourly, daily, weekly, monthly;
	uint32_t mib_per_s;   /* of each backup; 0: no limit */
	uint32_t verify_days; /* 0: never */
	bool disabled, compress;
	int64_t verify_us;            /* when the next verification is due; 0: none is */
	char damaged[MODEL_TEXT_MAX]; /* what the last one found */
};

/* What a node finds in a repository's directory. */
enum presence {
	PRESENCE_UNKNOWN,
	PRESENCE_PRESENT,
	PRESENCE_MISSING, /* no directory, no mark, or no answer */
	PRESENCE_OTHER,   /* the mark of another repository */
	PRESENCE_MAX,
	PRESENCE_INVALID = -1
};
TABLE_DECLARE(presence, enum presence);

struct repository_sight {
	uint32_t node;
	enum presence presence;
};

struct repository {
	char name[MODEL_NAME_MAX];
	char path[MODEL_PATH_MAX];
	struct id id; /* in the directory's mark */
	uint64_t revision;
	bool read_only;
	int64_t adopted_us; /* earlier backups are ours, whichever cluster made them */
	/* Of the passphrase, in hex; "": none. @key is never in an event or a reply to others than root. */
	char key[65], salt[33];
	VEC(struct repository_sight) sights;
	struct {
		char digest[65]; /* of the configuration that is stored completely; "": none is */
		int64_t time_us;
		char problem[MODEL_TEXT_MAX];
	} stored;
};

enum repository_action {
	REPOSITORY_VERIFY,
	REPOSITORY_DELETE,
	REPOSITORY_PRUNE,
	REPOSITORY_PURGE, /* of a self-test's backups; the guest is its prefix. Since level 10 */
	REPOSITORY_ACTION_MAX,
	REPOSITORY_ACTION_INVALID = -1
};
TABLE_DECLARE(repository_action, enum repository_action);

/* Work in a repository, for one life of a node. It can be repeated from the start. */
struct repository_task {
	uint64_t index;
	enum repository_action action;
	char repository[MODEL_NAME_MAX];
	/* Each of these four narrows it; "": all. */
	char guest[MODEL_NAME_MAX], backup[MODEL_NAME_MAX], disk[MODEL_NAME_MAX];
	char job[MODEL_NAME_MAX];
	uint32_t node;
	struct id incarnation;
	char by[MODEL_TEXT_MAX];
	bool ended, ok;
	char result[MODEL_TEXT_MAX];
};

#endif
