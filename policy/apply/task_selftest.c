/* SPDX-License-Identifier: Apache-2.0
 * A self-test's guards, and the removal of all that it has made, however it has ended.
 *
 * The removal has three stages: the guests are stopped and undefined, the volumes become the task's
 * leftovers, and last each repository loses the backups. By then nothing writes one any more. */
#include "apply_priv.h"
#include "tasks.h"

#include "policy/repository.h"
#include "policy/selftest.h"

/* ---- guards ---- */

static bool has_name_of(const struct model *m, uint64_t task)
{
	struct map_iter guests = { 0 }, volumes = { 0 };
	const struct volume *v;
	const struct guest *g;

	while ((g = map_next(m->guests, &guests)))
		if (selftest_names(task, g->name))
			return true;
	while ((v = map_next(m->volumes, &volumes)))
		if (selftest_names(task, v->name))
			return true;
	return false;
}

int selftest_check_submit(const struct model *m, struct err *ret_err)
{
	if (!has_name_of(m, m->index))
		return 0;
	return err_set(ret_err, -EBUSY, "a guest or volume is named %s...; run the command again",
		       selftest_prefix(m->index).text);
}

/* The name that @c gives to a guest or a volume; "": none. */
static const char *name_given(const struct command *c)
{
	switch (c->kind) {
	case CMD_VOLUME_CREATE:
	case CMD_VOLUME_CLONE:
	case CMD_VOLUME_ADOPT:
	case CMD_IMAGE_IMPORT:
		return c->name;
	case CMD_VOLUME_RENAME:
		return c->detail;
	default:
		return c->guest ? c->guest->name : "";
	}
}

static bool is_bookkeeping(const struct command *c)
{
	return c->kind == CMD_TASK_CLAIM || c->kind == CMD_TASK_KEEP ||
	       (c->kind == CMD_REPOSITORY_TASK && selftest_names(c->by_task, c->task.guest));
}

static const struct guest *guest_named(const struct model *m, const struct command *c)
{
	return c->guest ? model_guest(m, c->kind == CMD_GUEST_RENAME ? c->name : c->guest->name)
			: NULL;
}

int selftest_check_command(const struct model *m, const struct task *by, const struct command *c,
			   struct err *ret_err)
{
	const struct task *owner = selftest_owner(m, name_given(c));
	const struct guest *g = guest_named(m, c);

	if (!by && c->actor.type == ACTOR_CLUSTER)
		return 0;
	if (!owner && g && g->is_probe)
		owner = selftest_owner(m, g->name);
	if (owner && owner != by)
		return err_set(ret_err, -EBUSY, "names that begin with %s belong to task %s",
			       selftest_prefix(owner->id).text, NUM(owner->id));
	if (by && by->kind == TASK_SELFTEST && !is_bookkeeping(c) &&
	    !selftest_names(by->id, *name_given(c) ? name_given(c) : c->name))
		return err_set(ret_err, -EINVAL,
			       "a self-test changes only its own guests and volumes");
	return 0;
}

void selftest_follow(const struct model *m, struct task *t, const struct command *c)
{
	const struct repository *r =
		c && c->by_task == t->id && c->kind == CMD_BACKUP_CREATE
			? repository_at(m, model_guest(m, c->name)->backups->to)
			: NULL;

	for (size_t i = t->repositories.n; i-- > 0;) {
		const struct used_repository *used = &t->repositories.v[i];
		const struct repository *there = repository_named(m, used->name);
		const struct repository_task *purge = repository_task(m, used->purge);

		if (!there || there->read_only || there == r || (purge && purge->ended))
			vec_remove(&t->repositories, i);
	}
	if (r)
		STRCPY(vec_add(&t->repositories)->name, r->name);
}

/* ---- the removal: one step for each entry ---- */

/* COMMAND_KIND_MAX: it has to wait. */
static enum command_kind step_for(const struct model *m, const struct guest *g)
{
	if (g->backups && g->backups->wanted)
		return CMD_BACKUP_CANCEL;
	if (g->desired != DESIRED_STOPPED || (g->owner.node && !g->stop_now))
		return CMD_GUEST_WANT;
	return guest_is_dormant(g) && !g->mirror && !model_busy_volume(m, g) ? CMD_GUEST_UNDEFINE
									     : COMMAND_KIND_MAX;
}

/* One for which a step can be taken, or else any; NULL: none is left. */
static struct guest *next_guest(const struct model *m, const struct task *t)
{
	struct guest *g, *waiting = NULL;
	struct map_iter it = { 0 };

	while ((g = map_next(m->guests, &it))) {
		if (!g->is_probe || !selftest_names(t->id, g->name))
			continue;
		if (step_for(m, g) != COMMAND_KIND_MAX)
			return g;
		waiting = g;
	}
	return waiting;
}

/* A purge whose node has lost that life is ordered again. */
static bool can_purge(const struct model *m, const struct used_repository *used)
{
	const struct repository_task *purge = repository_task(m, used->purge);

	if (purge && volume_life_takes(m, purge->node, &purge->incarnation))
		return false;
	return repository_has_room(m) && repository_worker(m, repository_named(m, used->name), 0);
}

static struct used_repository *next_repository(const struct model *m, const struct task *t)
{
	struct used_repository *used;

	vec_each(used, &t->repositories)
		if (!t->volumes.n && can_purge(m, used))
			return used;
	return NULL;
}

bool selftest_can_clean(const struct model *m, const struct task *t)
{
	const struct guest *g = t->has_probes ? next_guest(m, t) : NULL;

	if (g)
		return step_for(m, g) != COMMAND_KIND_MAX;
	return t->has_probes || next_repository(m, t);
}

static int remove_guest(struct model *m, struct guest *g, struct err *ret_err)
{
	struct command c = {
		.kind = step_for(m, g), .desired = DESIRED_STOPPED, .stop_now = true, .ok = true
	};

	STRCPY(c.name, g->name);
	if (c.kind == CMD_BACKUP_CANCEL)
		return apply_backup_cancel(m, &c, ret_err);
	return (c.kind == CMD_GUEST_WANT ? apply_guest_want : apply_guest_undefine)(m, &c, ret_err);
}

static void leave_volumes(const struct model *m, struct task *t)
{
	struct map_iter it = { 0 };
	const struct volume *v;

	leftovers_keep(t);
	while ((v = map_next(m->volumes, &it)))
		if (selftest_names(t->id, v->name))
			leftovers_add(t, v);
	t->has_probes = false;
}

static int purge(struct model *m, const struct task *t, struct used_repository *used,
		 struct err *ret_err)
{
	struct command c = { .kind = CMD_REPOSITORY_TASK, .task.action = REPOSITORY_PURGE };

	STRCPY(c.name, used->name);
	STRCPY(c.task.guest, selftest_prefix(t->id).text);
	used->purge = m->index;
	return apply_repository_task(m, &c, ret_err);
}

int selftest_clean(struct model *m, struct task *t, struct err *ret_err)
{
	struct guest *g = t->has_probes ? next_guest(m, t) : NULL;

	if (g)
		return remove_guest(m, g, ret_err);
	if (!t->has_probes)
		return purge(m, t, next_repository(m, t), ret_err);
	leave_volumes(m, t);
	return 0;
}
