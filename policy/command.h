/* SPDX-License-Identifier: Apache-2.0
 * Commands: everything that can be ordered, by people, by policy and by executors that report. */
#ifndef DOMUS_POLICY_COMMAND_H
#define DOMUS_POLICY_COMMAND_H

#include "base/record.h"
#include "policy/model.h"

/* CMD_CLUSTER_NAME and so on: see command_list.h for what each does and which fields it has. */
#define COMMAND(kind, ...) CMD_##kind,
enum command_kind {
#include "policy/command_list.h"
	COMMAND_KIND_MAX,
	COMMAND_KIND_INVALID = -1
};
#undef COMMAND
TABLE_DECLARE(command_kind, enum command_kind);

/* crash: also a process that vanished; node-down: it was asked to power off because its node was shut down (since level 5) */
enum end_cause { END_POWEROFF, END_REBOOT, END_CRASH, END_NODE_DOWN, END_CAUSE_MAX, END_CAUSE_INVALID = -1 };
TABLE_DECLARE(end_cause, enum end_cause);

/* The detail of a failed start that has not touched the saved memory. */
#define COMMAND_MEMORY_UNUSED "unused"

enum record_kind { RECORD_GUEST, RECORD_NODE, RECORD_KIND_MAX };

/*
 * A record that the decision behind a command read, and its revision then: another one now, and
 * all refuse the command alike (rule L11).
 */
struct command_read {
	enum record_kind kind;
	char guest[MODEL_NAME_MAX];
	uint32_t node;
	uint64_t revision;
};
#define COMMAND_READS_MAX 4

/*
 * One command. Only the fields that its kind names are set, the rest is zero; the codec
 * (agentd/engine/command.h) carries just those. Of policy's and executors' commands, @reason is the
 * notice that `why` and `events` will show (notice_store). Of people's it says who gave them and where.
 */
struct command {
	enum command_kind kind;
	struct command_read reads[COMMAND_READS_MAX];
	size_t n_reads;
	char name[MODEL_NAME_MAX];
	char pool[MODEL_NAME_MAX];
	uint32_t node;
	struct id incarnation;
	uint32_t executor;
	uint64_t operation, epoch;
	bool ok, stop_now, power_on;
	enum desired desired;
	enum guest_state state;
	enum end_cause cause;
	/* refused if any guest or node has changed since that index: what was foretold would not come; 0: whatever has happened */
	uint64_t as_of;
	uint64_t size, free, memory_mib;
	char format[8], from[MODEL_NAME_MAX], at[MODEL_NAME_MAX];
	bool sparse;
	bool medium;			/* CMD_IMAGE_IMPORT: an ISO; since level 6 */
	bool shared;			/* CMD_VOLUME_CREATE, CMD_VOLUME_ADOPT: for several guests at a time */
	enum wipe wipe;			/* CMD_VOLUME_DELETE */
	bool foreign;			/* CMD_REPORT_DONE of a volume's creation: something that is not its own lies there; since level 5 */
	enum fence_trust trust;		/* CMD_FENCE_TRIED, CMD_NODE_FENCE_SET */
	char resource[MODEL_NAME_MAX];	/* the Pacemaker resource that gives the order; since level 5 */
	uint32_t sum;			/* of a definition's file; since level 5 */
	uint32_t cpus, downtime_ms, total_ms, sent_mib, resent_mib, level;
	char detail[128];
	char text[MODEL_PATH_MAX];
	char reason[MODEL_TEXT_MAX];
	struct actor actor;		/* of any kind: who its events name; since level 9 */
	struct guest *guest;		/* owned */
	conf_params params;
	uint32_t retries, delay_s, patience_s;	/* CMD_FENCE_TUNE; since level 7 */
	facts facts, unset;
	offers offers;
	struct guard_terms terms;	/* CMD_GUARD_TERMS; since level 7 */
	struct model_timing timing;	/* CMD_TIMING_SET, CMD_REPORT_RING; since level 9 */
	bool softdog;			/* CMD_GUARD_SET; since level 7 */
	bool devices;			/* CMD_GUEST_CHANGE; since level 6 */
	bool with_disks, plain, too_busy;	/* of migrations; since level 6, as the next two */
	uint32_t mib_per_s, streams;
	bool freezes;			/* CMD_VOLUME_CLONE; since level 6 */
	uint32_t daily, weekly, monthly;	/* CMD_BACKUP_SCHEDULE; since level 6 */
	struct update_wish update;	/* CMD_UPDATE_BEGIN; since level 8, as the next one */
	enum host_step step;		/* CMD_UPDATE_STEP */
	bool force;			/* since level 9, as the next five */
	uint32_t keep_last, hourly;	/* CMD_BACKUP_SCHEDULE */
	struct backup_job job;		/* CMD_BACKUP_JOB_SET */
	struct repository_task task;	/* CMD_REPOSITORY_TASK */
	bool damaged, with_facts;
	bool chain;			/* CMD_IMAGE_IMPORT: see struct volume_task */
	bool only_new;			/* CMD_GUEST_DEFINE */
	struct id key, key_sum;		/* of any kind: as in struct request_key; since level 9 */
	struct id secret_sum;		/* of a token, link, session or ticket: as in struct user_token */
	struct id credential;		/* the same of the one that it is made from */
	struct web_settings *web;		/* owned */
	struct job_spec *job_spec;	/* owned */
	uint64_t by_task;		/* of any kind: the task whose process requests it; since level 9 */
	char *policy;			/* CMD_POLICY_SET: owned */
};

/*
 * The model's level that it takes before such a command may be proposed: an agent of an older version
 * could not apply it. 0: always.
 */
uint32_t command_level(const struct command *c);

/* Names who requests @c, and on which node, in the form that the ledger's level takes. @user NULL: Pacemaker. */
void command_sign(struct command *c, uint32_t level, const char *user, uint32_t node, const char *node_name);

/* Whether commands of this kind have that field. */
bool command_names(enum command_kind kind, const char *field);

/* Its rows: members of fixed size, and lists. */
extern const struct record_type command_record, command_lists;

/* what it owns; the struct itself is the caller's */
void command_free(struct command *c);

#endif
