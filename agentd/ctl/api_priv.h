/* SPDX-License-Identifier: Apache-2.0
 * What the files of the API's methods share; for api*.c only. */
#ifndef DOMUS_CTL_API_PRIV_H
#define DOMUS_CTL_API_PRIV_H

#include "api.h"
#include "attempts.h"
#include "dispatch.h"
#include "local_sessions.h"
#include "meter.h"
#include "policy/command.h"

/* A large thing that goes out or comes in, in parts. */
struct transfer {
	const struct ipc_client *client;	/* NULL: none is under way */
	struct engine_export export;
	struct buf import;
};

/* api_console.c: one that the agent has opened for a caller. */
struct console {
	const struct ipc_client *client;
	struct peer peer;
	char guest[MODEL_NAME_MAX], kind[8];
	int fd;
};

/* api_upload.c */
struct temporary_upload {
	const struct ipc_client *client;
	char user[PARAMS_NAME_MAX], name[PARAMS_NAME_MAX];
};
struct uploads {
	VEC(struct spool_step *) steps;
	VEC(struct temporary_upload) temporary;
	struct env_timer *expiry;
};

/* api_audit.c */
struct audit_login {
	struct id token_sum;
	unsigned int uid;
	char from[64];
	struct mono at;
};
struct audit_state {
	VEC(struct audit_login) logins;		/* the newest last */
	struct audit_recent {
		struct id sum;
		struct mono at;
	} recent[256];
	size_t n_recent;
	struct mono refusals_since;
	uint32_t refusals, skipped;
	int64_t last_us;
};

/* api_web_config.c */
struct node_certificate {
	struct json_helper helper;
	struct json_t *answer;			/* the last good one of domus-certify; NULL: none yet */
	struct id answer_sum, wishes;		/* @wishes: the sum of what it was last asked for */
	struct mono next_look;
	struct err problem;
};

struct api {
	struct env env;
	struct engine *engine;
	struct dispatch *dispatch;
	api_reply_fn *reply;
	void *reply_ctx;
	VEC(struct checking *) checking;	/* api_check.c's: under way */
	VEC(struct setting *) settings;		/* api_fence.c's: likewise */
	struct transfer out, in;
	VEC(struct visitor *) visitors;		/* api_visit.c's: under way */
	struct meter *meter;
	struct service *repositories;		/* NULL in tests */
	struct recorder *recorder;		/* likewise, and where the history is off */
	struct inventory *inventory;		/* NULL in tests */
	struct api_services services;
	VEC(struct console) consoles;
	struct env_timer *consoles_look;
	struct uploads uploads;
	VEC(struct open_backup *) open_backups;	/* api_browse.c's */
	struct audit_state audit;
	VEC(struct helper_run *) helper_runs;	/* api_helper.c's: under way */
	struct node_certificate certificate;
	struct attempts attempts;
	local_sessions local_sessions;
	struct mono note_listing_at;		/* api_catalog.c's */
};

/* Of init, join and import: answers when this node is a member that has caught up; or at once when @r says why not. */
void api_member_wait(struct api *api, struct call *call, int r, const struct err *err);
/* What is under way of a client that has gone; NULL: of all. */
void api_ledger_gone(struct api *api, const struct ipc_client *client);

/* As rights_identify, now. */
int api_authenticate(struct api *api, struct peer *peer, struct err *ret_err);
/* Answers that the caller is not who it claims to be. */
void api_refuse_credential(struct call *call, const char *text);
/* By which credentials expire. */
int64_t api_clock_us(const struct api *api);
/* api_audit.c: records a call that has ended with @code, if it is worth it. */
void api_audit_call(struct api *api, const struct call *call, enum reply_code code);
void api_audit_alarms(const struct api *api, struct jsonw *j);
/* Of a client that has gone; NULL: of all. check cuts those consoles whose callers have lost their right. */
void api_consoles_gone(struct api *api, const struct ipc_client *client);
void api_consoles_check(void *api);
/* Attaches the console params.kind of the guest params.name to the reply. -EINVAL, or -EBUSY if someone has that port. */
int api_console_open(struct api *api, struct call *call, struct err *ret_err);
bool api_is_console(const char *kind);
/* Authenticates @peer anew. */
bool api_may_use_console(struct api *api, struct peer *peer, const char *guest);
/* api_browse.c: ends the processes that keep backups open. */
void api_browse_close(struct api *api, bool only_idle);
/* api_upload.c. path: the file of the upload that the call names, which may not exist. */
void api_uploads_open(struct api *api);
void api_uploads_close(struct api *api);
void api_uploads_gone(struct api *api, const struct ipc_client *client);
void api_upload_path(const struct api *api, const struct call *call, char *ret, size_t size);
/* api_command.c: whether the parameter "command" has the right form. */
bool api_command_is_valid(const struct call *call);

/* Adds the call's "params" to @c. False: the call is answered, and @c is freed. */
bool api_take_params(struct call *call, struct command *c);
/* The key "params" with their names, never their values. */
void api_params_json(const conf_params *params, struct jsonw *j);
/* api_levels.c. device: the one that the call names; false: the call is answered. */
bool api_device(struct call *call, const struct node *n, struct fence_device *ret);
void api_devices_json(const struct node *n, struct jsonw *j);
void api_levels_alarms(const struct model *m, struct jsonw *j);

/* Forgets all fence devices that are being asked before they are set. */
void api_fence_gone(struct api *api);

/*
 * Orders @c for the caller of @call and answers (or see call.applied) when it is applied, or unknown after 30 s. False: it was refused at
 * once, and the call is over.
 */
bool api_order(struct api *api, struct call *call, struct command *c);
/*
 * The same after a check whose outcome is @err. With the parameter dry_run nothing is ordered, and the answer is {here}: whether
 * @c is about the node that was asked.
 */
void api_order_checked(struct api *api, struct call *call, struct command *c, const struct err *err);
/* Proposes @c for nobody: its outcome is not awaited. Orders that follow are applied after it. */
void api_propose(struct api *api, const struct command *c);
/* The usual answer to an order. */
void api_answer_applied(struct call *call, uint64_t index);
/* Its outcome is not known in time: answers so. */
void api_order_late(void *ctx, struct call *call);
/* An order that names nothing but call's guest, its kind and what the caller has set in @c. */
struct command api_command(struct api *api, const struct call *call, enum command_kind kind);

/* api_conditions.c. Adds the call's idempotency_key and if_revision to @c; 0 or -EBADMSG. */
int api_add_conditions(const struct call *call, struct command *c, struct err *ret_err);
/* The call's own, or those that its caller has left for it. */
struct request_conditions api_conditions_of(const struct call *call);
/* The call's order is applied, so later ones of its command go without. */
void api_conditions_met(const struct call *call);
/* True: the call is answered, since its key is taken; or since @err means that its guest has changed. */
bool api_answer_repeated(void *ctx, struct call *call);
bool api_answer_changed(struct api *api, struct call *call, const struct err *err);

/* NULL: it has been answered that there is no such record. */
const struct guest *api_guest(struct api *api, struct call *call);
const struct node *api_node(struct api *api, struct call *call);
const struct task *api_task(struct api *api, struct call *call);

/* The id of the node that is asked. */
uint32_t api_own_node(const struct api *api);
/* The parameter force, for the member of that name in a command: false below level 9. */
bool api_is_forced(const struct api *api, const struct call *call);
/* The node that is asked votes and owns nothing. */
bool api_is_arbiter(struct api *api);

/* An order about the volume that the call names, in the pool "default" unless it names one. */
struct command api_volume_command(struct api *api, const struct call *call, enum command_kind kind);
/* Whether @size is one that a guest's disk can have; else the call is answered. */
bool api_volume_size_ok(struct call *call);
/* Whether a new volume of @pool can have this name; else the call is answered. */
bool api_volume_name_ok(struct api *api, struct call *call, const char *pool, const char *name);

/* Of a reason with time and index, as an object. */
void api_reasons_json(struct jsonw *j, const struct model *m, const struct peer *peer, const struct guest *g);	/* with the key "reasons" */
/* A node's name, or null for 0. */
void api_node_json(struct jsonw *j, const char *key, const struct model *m, uint32_t node);
/* Whether a guest says that it is ready; null if it has no port for that. */
void api_ready_json(struct jsonw *j, const struct guest *g);
void api_id_json(struct jsonw *j, const char *key, const struct id *id);

/* The key and its object. */
void api_facts_json(struct jsonw *j, const facts *list);

/* The keys "saved", "memories" and "save_failed", where there are any. */
void api_memory_json(struct jsonw *j, const struct guest *g);
/* The key "snapshots", if it has any that know their volumes. */
void api_snapshots_json(struct jsonw *j, const struct model *m, const struct guest *g);
/* The key "backups", if any was ever wanted. */
void api_backups_json(struct jsonw *j, const struct guest *g);
void api_alert_alarms(const struct model *m, struct jsonw *j);
void api_backup_alarms(struct api *api, struct jsonw *j);

/* api_guard.c: the key "guard"; a guest's state, which is "frozen" where only this node knows that. */
void api_guard_json(const struct model *m, const struct node *n, struct jsonw *j);
const char *api_guest_state(struct api *api, const struct guest *g);
void api_guard_alarms(const struct model *m, const struct engine_status *s, struct jsonw *j);

/* api_timing.c: the key "timing". */
void api_timing_json(const struct model *m, struct jsonw *j);

/* api_update.c: the key "update", while one runs or has stopped. */
void api_update_json(const struct model *m, struct jsonw *j);
void api_update_alarms(const struct model *m, struct jsonw *j);

/* The lists that `status` has in it too. */
void api_alarms_json(struct api *api, struct jsonw *j);
void api_nodes_json(struct api *api, struct jsonw *j);
void api_guests_json(struct api *api, const struct call *call, struct jsonw *j);
/* The key "settled": how many guests a brief list leaves out. */
void api_settled_json(struct api *api, const struct call *call, struct jsonw *j);

/* api_history.c: the key "info". */
void api_info_json(const struct api *api, const struct guest *g, struct jsonw *j);

/* True: the call wants figures that are being gathered; its handler is called again when they are there. */
bool api_await_usage(struct api *api, struct call *call);
void api_visitors_free(struct api *api);

/* Writes and reads the text by which an order can be asked for. parse: 0 or -EINVAL. */
void api_order_text(const struct command_id *id, char *ret, size_t size);
int api_order_parse(const char *text, struct command_id *ret_id);

/* The handlers: api_status and so on, one for each row of method_list.h; ctx is struct api. */
#define METHOD(kind, handler, ...) void api_##handler(void *ctx, struct call *call);
#include "proto/method_list.h"
#undef METHOD
/* The key "template", for an instance of one. */
void api_origin_json(struct jsonw *j, const struct model *m, const struct guest *g);
/* The key "installation", for a guest that Domus installs or has installed. */
void api_installation_json(struct jsonw *j, const struct guest *g);

/* api_copies.c. define: adds the holders that its path names, and a new secret, to CMD_POOL_DEFINE. */
void api_copies_define(struct api *api, struct command *c);
void api_copies_json(const struct model *m, const struct volume *v, struct jsonw *j);
void api_copies_alarms(const struct model *m, struct jsonw *j);

/* api_repository.c; NULL: the call is answered. */
const struct repository *api_repository(struct api *api, struct call *call, const char *name);
/* The call waits for the service, which was given it as its context; or fails with @err if @started is negative. */
void api_await_repository(struct call *call, int started, const struct err *err);
void api_repository_alarms(const struct model *m, struct jsonw *j);
/* A template's disk that is being copied into a repository gives way to the order that follows. */
void api_interrupt_export(struct api *api, const char *pool, const char *name);
/* api_backup_job.c: the key "without_backups", once there is a job. */
void api_uncovered_json(const struct model *m, struct jsonw *j);
void api_recovery_alarms(const struct model *m, struct jsonw *j);
void api_backup_job_alarms(const struct model *m, struct jsonw *j);
/* api_restore.c: adds to CMD_GUEST_RESTORE what is not its definition. */
int api_restore_complete(const struct call *call, struct command *c, struct err *ret_err);

/* api_user.c. The key with an array of @words, which are separated by commas; the key "groups", with null for none. */
void api_words_json(struct jsonw *j, const char *key, const char *words);
void api_groups_json(struct jsonw *j, const char *groups);
/* Keeps a new secret in params.digest for the answer, and returns its sum. */
struct id api_draw_secret(struct api *api, struct call *call, const char *prefix);

/* api_helper.c. Takes @request over, and adds now_s. If the helper fails, so does the call; false: it has at once. */
typedef void api_helper_fn(struct api *api, struct call *call, const struct json_t *answer);
bool api_run_helper(struct api *api, struct call *call, const char *program, struct json_t *request, api_helper_fn *then);

/*
 * api_login.c. check: has domus-login check the @password of params.user, within the limits on attempts. It takes @more of the request
 * over, and keeps the user's login_revision in params.version. @then calls accept, which gives NULL for a wrong password or code.
 */
void api_check_password(struct api *api, struct call *call, const char *password, struct json_t *more, api_helper_fn *then);
const struct user *api_accept_password(struct api *api, const struct call *call, const struct json_t *answer);

/* api_web.c, api_web_config.c. The pair borrows its texts from that answer of domus-certify. */
struct key_pair api_key_pair(const struct json_t *answer);
void api_web_alarms(const struct api *api, struct jsonw *j);
void api_certificate_free(struct api *api);

/* api_job.c; NULL: the call is answered. */
const struct stored_job *api_job(struct api *api, struct call *call);
void api_job_alarms(const struct model *m, struct jsonw *j);
/* api_usage.c: the call's month, and a copy of the accounts up to now, or NULL. False: the call is answered. */
bool api_usage_month(struct api *api, struct call *call, struct accounting **ret, uint32_t *ret_month);

/* check_sites.c */
void api_sites_alarms(const struct model *m, struct jsonw *j);

#endif
