/* SPDX-License-Identifier: Apache-2.0
 * The command line: nouns and verbs as tables, what their handlers share. */
#ifndef DOMUS_CLI_CLI_H
#define DOMUS_CLI_CLI_H

#include "client/client.h"

#include <limits.h>
#include <jansson.h>
#include <stdint.h>
#include <stdio.h>

/* Exit codes that are not an agent's refusal (proto/methods.h has the whole table). */
#define EXIT_USAGE   2
#define EXIT_REFUSED 4
#define EXIT_UNKNOWN 6

enum cli_option {
	OPT_JSON,
	OPT_SOCKET,
	OPT_HELP,
	OPT_NOW,
	OPT_LATER,
	OPT_WITH_DISKS,
	OPT_PLAIN,
	OPT_BANDWIDTH,
	OPT_STREAMS,
	OPT_CANCEL,
	OPT_DISKS,
	OPT_YES,
	OPT_NO_WAIT,
	OPT_ON,
	OPT_LVM,
	OPT_NBD,
	OPT_ISCSI,
	OPT_DRBD,
	OPT_RESERVATIONS,
	OPT_FOLLOW,
	OPT_AFTER,
	OPT_SINCE,
	OPT_UNTIL,
	OPT_KIND,
	OPT_CSV,
	OPT_GUEST,
	OPT_NODE,
	OPT_POWER_ON,
	OPT_DRY_RUN,
	OPT_CURRENT,
	OPT_EXIT_CODE,
	OPT_ARBITER,
	OPT_SOFTDOG,
	OPT_KEEP_TOKEN,
	OPT_ONLY_DOMUS,
	OPT_REBOOT,
	OPT_VERIFIED_OFF,
	OPT_FROM,
	OPT_APPLY,
	OPT_FORCE,
	OPT_RULES,
	OPT_LOSSES,
	OPT_STOP,
	OPT_TEXT,
	OPT_MEDIA,
	OPT_IMAGE,
	OPT_NETBOOT,
	OPT_OS,
	OPT_ANSWERS,
	OPT_USER,
	OPT_PASSWORD_FILE,
	OPT_SSH_KEY,
	OPT_HOSTNAME,
	OPT_NETWORK_CONFIG,
	OPT_IP,
	OPT_GATEWAY,
	OPT_DNS,
	OPT_DRIVERS,
	OPT_EDITION,
	OPT_KERNEL_ARGS,
	OPT_MEMORY,
	OPT_VCPUS,
	OPT_DISK_SIZE,
	OPT_POOL,
	OPT_BRIDGE,
	OPT_VLAN,
	OPT_UEFI,
	OPT_TIMEOUT,
	OPT_TO,
	OPT_IN,
	OPT_AS,
	OPT_ONLY,
	OPT_FULL,
	OPT_COMPRESS,
	OPT_WITH_MEMORY,
	OPT_FORGET,
	OPT_ADOPT,
	OPT_IMPORT,
	OPT_CONVERT,
	OPT_NAME,
	OPT_FORMAT,
	OPT_SPARSE,
	OPT_SHARED,
	OPT_THIN,
	OPT_ZERO,
	OPT_DISCARD,
	OPT_SNAPSHOT,
	OPT_SHA256,
	OPT_NOTE,
	OPT_TEMPLATE,
	OPT_ORIGIN,
	OPT_PASSPHRASE_FILE,
	OPT_READ_ONLY,
	OPT_OLD_CLUSTER_IS_OFF,
	OPT_CONFIGURATION,
	OPT_FILESYSTEM,
	OPT_MACHINE,
	OPT_HYPERVISOR,
	OPT_VERBOSE,
	OPT_ONLY_NEW,
	OPT_IF_REVISION,
	OPT_KEY,
	OPT_ALL,
	OPT_REFUSED,
	OPT_MONTH,
	OPT_BY,
	OPT_FORECAST,
	OPT_MAX
};
typedef unsigned __int128 cli_option_set;
#define OPT_BIT(option) ((cli_option_set)1 << (option))
#define OPT(name) OPT_BIT(OPT_##name)
#define TASK_OPTIONS (OPT(NO_WAIT) | OPT(KEY))

/* The world outside, so that tests can stand in for it. */
struct cli_io {
	FILE *in, *out, *err;
	bool in_tty, out_tty;
	const char *socket;		/* DOMUS_SOCKET, or NULL */
	const char *ssh;		/* the command that reaches other nodes; NULL or "": none */
	const char *url;		/* of the node that `connect` reaches over HTTPS, or NULL */
	/* As client_connect. */
	enum reply_code (*connect)(void *ctx, const char *suffix, struct client *ret,
				   struct err *ret_err);
	void *connect_ctx;
	/* Reads a line from the terminal without echo. NULL: getpass does. */
	void (*ask_secret)(const struct cli_io *io, const char *prompt, char *ret, size_t size);
	bool is_outermost;		/* the subcommand is not a step of another one, so it may become a task */
	bool is_jailed;			/* it runs for a caller of domus-webd (task/jail.h) */
	struct worker *worker;		/* NULL: this process is no task's (task/task.h) */
};

struct cli_verb;

/* One run of the program. */
struct cli {
	const struct cli_io *io;
	struct client client;
	bool connected;
	bool warned;			/* the last word about it: what is shown may be old */
	bool leaves;			/* this node is to leave: it hears nothing any more, which is no news */
	size_t n_made;			/* volumes in all lists of rollback.h */
	const char *place;		/* NULL, or the file and line that errors are about */
	const char *noun;
	const struct cli_verb *verb;
	char **words;			/* all but the program's name */
	int n_words;
	char **args;			/* after noun, verb and options */
	int n_args;
	struct several *several;	/* while a verb runs for several guests (several.h) */
	struct failure *failure;	/* NULL: errors are not kept (failure.h) */
	char upload[64], upload_source[256];	/* the last upload's name, and the caller's for that file (upload.h) */
	bool conditions_met;		/* a request with them has succeeded (conditions.h) */
	const char *options[OPT_MAX];	/* NULL: not given; "" or its argument */
};

/* Returns the exit code, having said on stderr what went wrong. */
typedef int cli_fn(struct cli *cli);

#define CLI_GUESTS (-2)	/* for `max`: the arguments are guests or patterns (several.h) */

struct cli_verb {
	const char *name;		/* NULL ends a table; "": the noun alone */
	const char *args;		/* for people */
	int min, max;			/* of arguments; max -1: any */
	cli_option_set options;		/* besides --json, --socket, --help */
	const char *help;
	cli_fn *run;
	cli_option_set preset;		/* of an alias: flags that are as good as given */
};

struct cli_noun {
	const char *name;
	const char *help;
	const struct cli_verb *verbs;
};

/* The path of the program @name, which lies beside this one or in ../sbin; it may not exist. */
const char *cli_find_helper(const char *name, char ret[static PATH_MAX]);
/* Becomes that program. Returns only if that fails. */
void cli_exec_helper(const char *name, char **argv);
/* For what is done without the agent: its run directory, and the program domus-xen. */
const char *cli_run_dir(void);
const char *cli_xen_program(char ret[static PATH_MAX]);
/* Becomes domus-setup; @argv begins with the noun. Returns an exit code only if that fails. */
int cli_setup_exec(struct cli *cli, char **argv);
/* Runs domus-setup with up to six @words, which end with NULL, and waits. Its exit code; it has told any error. */
int cli_setup_run(struct cli *cli, const char *const *words);

extern const struct cli_verb cli_device_verbs[], cli_network_verbs[], cli_job_verbs[], cli_usage_verbs[], cli_discover_verbs[], cli_selftest_verbs[];
extern const struct cli_verb cli_setup_verbs[], cli_apply_verbs[], cli_diff_verbs[], cli_template_verbs[], cli_task_verbs[];
extern const struct cli_verb cli_status_verbs[], cli_cluster_verbs[], cli_node_verbs[], cli_guard_verbs[], cli_alert_verbs[],
	cli_fence_verbs[], cli_pool_verbs[], cli_volume_verbs[], cli_snapshot_verbs[], cli_image_verbs[],
	cli_guest_verbs[], cli_import_verbs[], cli_resource_verbs[], cli_top_verbs[], cli_backup_verbs[], cli_repository_verbs[],
	cli_events_verbs[], cli_why_verbs[], cli_request_verbs[], cli_ledger_verbs[], cli_check_verbs[],
	cli_plan_verbs[], cli_export_verbs[], cli_arm_verbs[], cli_disarm_verbs[], cli_policy_verbs[], cli_capacity_verbs[];
extern const struct cli_verb cli_user_verbs[], cli_token_verbs[], cli_allow_verbs[], cli_audit_verbs[], cli_web_verbs[], cli_report_verbs[];
extern const struct cli_noun cli_nouns[];	/* ends with a NULL name */

int cli_main(int argc, char **argv, const struct cli_io *io);

/* Sorts @argv, from the second word on, into cli->options and cli->args; the caller frees the latter. 0, or the exit code. */
int cli_take_args(struct cli *cli, int argc, char **argv);

/* help.c */
void cli_help(FILE *f); /* one screen */
void cli_help_all(FILE *f);
void cli_help_noun(FILE *f, const struct cli_noun *noun);
void cli_help_verb(FILE *f, const struct cli_noun *noun, const struct cli_verb *verb);
/* The table of options, in the order of enum cli_option; @argument NULL: a flag. */
struct cli_option_info {
	const char *name, *argument, *help;
};
extern const struct cli_option_info cli_options[OPT_MAX];

/* Prints one line that is safe for a terminal, unless --json is given. */
void cli_say(struct cli *cli, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* "domus: " and one safe line on stderr; returns @exit_code. */
int cli_error(struct cli *cli, int exit_code, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

/* The same where the exit status alone does not tell the code for --json; returns the exit status. */
int cli_fail(struct cli *cli, enum reply_code code, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));

/* Connects, unless that is done. 0, or the exit code after the error was told. */
int cli_connect(struct cli *cli);
void cli_disconnect(struct cli *cli);
/*
 * Asks the agent, connecting at the first time. On failure the error has been told; returns the
 * exit code. @params is taken over. reply_clear @ret in any case.
 */
int cli_call(struct cli *cli, enum method method, json_t *params, struct reply *ret);
/* As cli_call, with parameters that only shorten the answer. If the agent refuses them, as the first release does, it is asked for the whole. */
int cli_call_filtered(struct cli *cli, enum method method, json_t *filter, struct reply *ret);
/* As cli_call, but nothing is printed. False: no agent answers, or it refuses as @ret says. */
bool cli_try(struct cli *cli, enum method method, json_t *params, struct reply *ret);
/* Tells the refusal that cli_try has met. Returns the exit code. */
int cli_tell_refusal(struct cli *cli, struct reply *r);
/* As cli_call. If the agent refuses the parameters, it is asked again without @key. */
int cli_call_compatible(struct cli *cli, enum method method, json_t *params, const char *key, struct reply *ret);
/* The same without a result. */
int cli_call_optional(struct cli *cli, enum method method, json_t *params, const char *key);
/* The same for an order of which only the success is of interest; prints @done if not NULL. */
int cli_order(struct cli *cli, enum method method, json_t *params, const char *done);

/* Adds "force" to @params if --force was given, and only then: an older agent does not know it. Gives @params. */
json_t *cli_forced(const struct cli *cli, json_t *params);
/* Adds "mib_per_s" to @params if --bandwidth was given; a plain number is in MiB. 0, or the exit code. */
int cli_add_bandwidth(struct cli *cli, json_t *params);

bool cli_flag(const struct cli *cli, enum cli_option o);
/*
 * With --json: prints @r, its result and what the agent knew when it gave it, and says true. All
 * verbs print this one envelope, but `events --follow`, whose lines are events.
 */
bool cli_json(struct cli *cli, const struct reply *r);
/* The same with another result than the answer's own. */
void cli_print_json(struct cli *cli, const struct reply *r, const json_t *result);
/* Of answers that list or show: says on stderr, once, that they may be old. */
void cli_warn_old(struct cli *cli, const struct reply *r);
/* Of answers in a row: the same whenever they become old, and that they are current again. */
void cli_watch_current(struct cli *cli, const struct reply *r);
/* Reads a line; false at the end of the input. The line's end is cut off. */
bool cli_read_line(struct cli *cli, char *ret, size_t size);
/* Asks the terminal for a line, without echo. @ret stays as it is if the line is too long. */
void cli_ask_secret(struct cli *cli, const char *prompt, char *ret, size_t size);

/* Asks "@question [y/N] " on a terminal. True without one, and with --yes. */
bool cli_agrees(struct cli *cli, const char *question);

/* The text of a file of at most @max bytes, after saved_clean; "-": the standard input. 0, or the exit code after it was told what is wrong. */
int cli_read_file(struct cli *cli, const char *path, size_t max, struct buf *out);
/* The same without saved_clean. */
int cli_read_bytes(struct cli *cli, const char *path, size_t max, struct buf *out);

/* A short pause before asking again: who follows a busy cluster stays below the agent's rate. */
void cli_breathe(void);

/* Members of hostile objects: "" or 0 or false when missing or of another type. */
const char *cli_str(const json_t *object, const char *key);
int64_t cli_int(const json_t *object, const char *key);
bool cli_bool(const json_t *object, const char *key);
/* The member of @list whose @key is @value, or NULL. */
json_t *cli_member(const json_t *list, const char *key, const char *value);

#endif
