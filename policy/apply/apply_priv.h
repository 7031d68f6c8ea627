/* SPDX-License-Identifier: Apache-2.0
 * The handlers of commands, by noun, and what they share. Private to policy/.
 *
 * A handler checks everything first and changes the model last: when it returns an error nothing
 * has changed. */
#ifndef DOMUS_POLICY_APPLY_PRIV_H
#define DOMUS_POLICY_APPLY_PRIV_H

#include "definition.h"
#include "drafts.h"
#include "lost_node.h"
#include "guest_states.h"
#include "install.h"
#include "memory.h"
#include "node_states.h"
#include "policy/apply.h"

typedef int apply_fn(struct model *m, const struct command *c, struct err *ret_err);

/* Finding what a command names; NULL with -ENOENT and a sentence. */
struct guest *apply_find_guest(const struct model *m, const char *name, struct err *ret_err);
struct user *apply_find_user(const struct model *m, const char *name, struct err *ret_err);
struct node *apply_find_node(const struct model *m, uint32_t id, struct err *ret_err);
/* Somebody could do it for @but, or to it. */
bool apply_other_is_here(const struct model *m, const struct node *but);
/* Of the guests at @n: they are to go, whatever has failed before. */
void apply_forget_move_failures(struct model *m, const struct node *n);

/*
 * @what; below level 9, where events have no actor, its sentence with who requested @c. Only kinds that level 8
 * had need this.
 */
struct notice apply_wanted(const struct model *m, const struct command *c, struct notice what);

/* The handlers: apply_guest_define and so on, one for each row of command_list.h. */
#define COMMAND(kind, handler, ...) apply_fn apply_##handler;
#include "policy/command_list.h"
#include "policy/lookup.h"
#undef COMMAND

/* What an operation on a guest has come to. It still stands in the model when this is called. */
typedef void done_fn(struct model *m, struct guest *g, const struct operation *op,
		     const struct command *c);

/* apply_machine.c, apply_reboot.c */
done_fn machine_changed, machine_not_changed, machine_reset, machine_not_reset;

/* apply_storage_migration.c: just before the owner changes. */
void carry_hand_over(struct model *m, const struct guest *g);

/* apply_repository.c; check_writable accepts NULL. */
struct repository *apply_find_repository(const struct model *m, const char *name, struct err *ret_err);
int repository_check_writable(const struct repository *r, struct err *ret_err);
/* Whether one more task can begin in a repository. */
bool repository_has_room(const struct model *m);
/* apply_backup_job.c: @g is new, or has another name or other facts. A job that covers it now begins at its next time. */
void backup_jobs_follow(const struct model *m, struct guest *g);
/* apply_backup.c: a restored guest gets the schedule in @c, if that has one. */
void backup_restore_schedule(const struct model *m, struct guest *g, const struct command *c);
void backup_note_rename(const struct model *m, struct guest *g, const char *old_name);
/* Whether backups_raise_overdue would raise an alert at that time. */
bool backups_newly_overdue(const struct model *m, int64_t now_us);
void backups_raise_overdue(struct model *m);
/* apply_restore.c: -EBUSY while a cluster restore holds the guest back. */
int restore_check_done(const struct guest *g, struct err *ret_err);
void restore_set_recovery(struct guest *g, enum recovery_state state);
/* The report @c is about a task with stored_as. */
void restore_renamed(struct model *m, struct volume *v, const struct command *c);
/* The volume whose data still has this name in the pool, after a restore; or NULL. */
const struct volume *restore_data_under(const struct model *m, const char *pool, const char *name);
/* apply_template.c: does nothing if there is no such version. */
void template_note_origin(const struct model *m, struct guest *g, const char *name, uint64_t number);

/* apply_task.c: the task that @c comes from; NULL with -EINVAL. */
struct task *apply_own_task(const struct model *m, const struct command *c, struct err *ret_err);
/* -EBUSY while a task restores this guest. */
int tasks_check_not_restoring(const struct model *m, const char *guest, struct err *ret_err);

/* apply_update.c */
void update_forget(struct model *m);

/* apply_mirror.c */
done_fn mirror_reported, mirror_ended;

/* apply_save.c */
done_fn save_done, save_failed;

/* apply_copies.c. Each does nothing for a pool that is not replicated. */
int copies_check_pool(const struct model *m, const struct command *c, struct err *ret_err);
void copies_define_pool(struct pool *p, const struct command *c);
/* -EINVAL: "a replicated volume cannot be @what". */
int copies_refuse(const struct model *m, const char *pool, const char *what, struct err *ret_err);
int copies_check_forget(const struct model *m, const struct volume *v, struct err *ret_err);
/* @node is to make the first copy; the other one begins stale. */
int copies_begin(struct model *m, struct volume *v, uint32_t node, struct err *ret_err);
/* Likewise, but the first copy is one that a former cluster has left on c->node. */
int copies_adopt(struct model *m, struct volume *v, const struct command *c, struct err *ret_err);
/* @node has deleted its copy. True: the other holder has yet to, which policy will order. */
bool copies_delete_one(const struct model *m, struct volume *v, uint32_t node);

/* apply_move.c */
done_fn move_prepared, move_prepare_failed, move_sent, move_send_failed, move_activated,
	move_activate_failed, move_resumed, move_resume_failed;

/* apply_move.c: the source of a migration has sent more. */
int move_goes_on(struct model *m, const struct operation *op, struct err *ret_err);

/* apply_volume.c: an operation on volumes is over; @c is its report. */
void volume_done(struct model *m, const struct operation *op, const struct command *c);
/* apply_change.c: one that was ready all the while. It has no operation any more. */
void change_done(struct model *m, struct volume *v, const struct command *c);
/* Orders the change that @c names for all these volumes, in one operation. */
int change_volumes(struct model *m, const volume_list *all, const struct command *c, struct err *ret_err);
/* The same for one idle volume, without checks; policy orders the operation. */
void change_volume_later(struct model *m, struct volume *v, const struct command *c);
/* apply_snapshot.c: @c is one of the three commands about snapshots, and names a guest. */
int snapshot_change_guest(struct model *m, const struct command *c, struct err *ret_err);
/* Whether that life of a node may be told to do something. */
bool volume_life_takes(const struct model *m, uint32_t node, const struct id *incarnation);
/* Moves the record of an idle volume to another name, and returns it. @v is not valid any more. */
struct volume *volume_rename_record(struct model *m, struct volume *v, const char *name);
/* Whether a volume can be created as @c names it. */
int volume_check_new(const struct model *m, const struct command *c, struct err *ret_err);
/* Its record, of which nobody knows until volume_add takes it over. */
struct volume *volume_of_command(struct model *m, const struct command *c, uint64_t size);
void volume_add(struct model *m, struct volume *v, enum volume_state state, struct notice cause);
/* The one setter. Policy orders what CREATING and DELETING need, if the caller does not. */
void volume_set_state(struct model *m, struct volume *v, enum volume_state next, struct notice cause);
/* Drops the record; @what is the event. */
void volume_remove(struct model *m, const struct volume *v, struct notice what);
/* It fails, and deleting it touches nothing in the pool. */
void volume_lose(struct model *m, struct volume *v, const char *why);
/* Nothing is being done to it, and nothing waits to be. */
void volume_rest(struct model *m, struct volume *v);
/* -EBUSY, and a sentence, unless it is ready and nothing is being done to it. */
/* -EINVAL: what is in that pool is not this cluster's to change. */
int pool_check_ours(const struct model *m, const char *pool, struct err *ret_err);
int volume_check_idle(const struct volume *v, struct err *ret_err);
/* -EBUSY if a guest, a template, saved memory or another volume needs it. */
int volume_check_free(const struct model *m, const struct volume *v, struct err *ret_err);
/* These two leave the order to policy, since an entry of the ledger orders one operation only. A volume in use is not deleted. */
void volume_create_later(struct model *m, const struct volume *like, const char *name, struct notice cause);
void volume_delete_later(struct model *m, struct volume *v, struct notice cause);
/* Likewise, if @v holds saved memory that nobody needs any more. */
void volume_delete_unheld(struct model *m, struct volume *v);
/* Orders it; @at: whom. Valid until the next one is added. */
struct operation *volume_operation(struct model *m, struct volume *v, enum op_kind kind, const struct owner *at);
/* The event for an operation that policy orders: after the loss of a node, or of a volume_create_later. */
void volume_tell_worker(struct model *m, const struct volume *v);
struct volume *apply_find_volume(const struct model *m, const char *pool, const char *name, struct err *ret_err);

/*
 * Whether @n is that life, is online and has room for @g now. -ESTALE: the decision has been
 * overtaken.
 */
int apply_check_grant(const struct model *m, const struct guest *g, const struct command *c,
		      struct err *ret_err);

/* As apply_wanted, for events that name the person from level 5 on only. @what may be NO_NOTICE. */
struct notice apply_signed(const struct model *m, const struct command *c, struct notice what);

/* apply_manager.c: -EBUSY for an order of the side that does not manage @g, which may be NULL. */
int apply_check_manager(const struct guest *g, const struct command *c, struct err *ret_err);
/* The file with this sum is the guest's present definition; 0: the sum is not known. */
void guest_keep_sum(struct guest *g, uint32_t sum);

/* apply_sites.c: @node has made or opened @v, so @v lies in the site that this node finds. */
void volume_found_at(struct model *m, struct volume *v, uint32_t node);
void guest_volumes_found(struct model *m, const struct guest *g);
/* A person may have restored disks whose nodes are gone: any node may try them. False: @g has no such disk. */
bool guest_forget_lost_sites(struct model *m, const struct guest *g);

#endif
