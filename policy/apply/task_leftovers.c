/* SPDX-License-Identifier: Apache-2.0
 * What a task would leave behind, and how policy removes it after a failure.
 *
 * A volume is on a task's list from its creation until any definition names it. It is also there
 * once the task has deleted its guest or template. In doubt it leaves the list, and so stays. */
#include "apply_priv.h"
#include "tasks.h"
#include "volume_again.h"

static struct leftover *find(const struct task *t, const char *pool, const char *name)
{
	struct leftover *l;

	vec_each(l, &t->volumes)
		if (!strcmp(l->pool, pool) && !strcmp(l->name, name))
			return l;
	return NULL;
}

static struct volume *volume_of(const struct model *m, const struct leftover *l)
{
	struct volume *v = model_volume(m, l->pool, l->name);

	return v && v->created == l->created ? v : NULL;
}

static void add(struct task *t, const struct volume *v, enum leftover_state state)
{
	struct leftover *l = find(t, v->pool, v->name);

	if ((l && l->created == v->created) || (!l && t->volumes.n == TASK_VOLUMES_MAX))
		return;
	l = l ?: vec_add(&t->volumes);
	STRCPY(l->pool, v->pool);
	STRCPY(l->name, v->name);
	l->created = v->created;
	l->state = state;
}

void leftovers_add(struct task *t, const struct volume *v)
{
	add(t, v, LEFTOVER_DUE);
}

static void forget_guest(struct task *t)
{
	t->new_guest[0] = '\0';
	t->defined = false;
}

void leftovers_keep(struct task *t)
{
	vec_clear(&t->volumes);
	forget_guest(t);
}

void leftovers_drop_planned(struct task *t)
{
	for (size_t i = t->volumes.n; i-- > 0;)
		if (t->volumes.v[i].state == LEFTOVER_PLANNED)
			vec_remove(&t->volumes, i);
}

int apply_task_keep(struct model *m, const struct command *c, struct err *ret_err)
{
	struct task *t = apply_own_task(m, c, ret_err);

	if (!t)
		return -EINVAL;
	leftovers_keep(t);
	return 0;
}

int apply_task_discard(struct model *m, const struct command *c, struct err *ret_err)
{
	struct task *t = apply_own_task(m, c, ret_err);
	const struct volume *v = model_volume(m, c->pool, c->name);

	if (!t)
		return -EINVAL;
	if (v)
		add(t, v, LEFTOVER_PLANNED);
	return 0;
}

/* ---- following other commands ---- */

static void give_to(struct task *t, const struct guest *definition)
{
	for (size_t i = t->volumes.n; definition && i-- > 0;)
		if (guest_has_volume(definition, t->volumes.v[i].pool, t->volumes.v[i].name))
			vec_remove(&t->volumes, i);
}

static bool names_new_guest(const struct task *t, const struct command *c)
{
	return t->new_guest[0] && !c->pool[0] &&
	       !strcmp(c->guest ? c->guest->name : c->name, t->new_guest);
}

/* True: @c has defined the task's new guest, which does not count as taking its volumes. */
static bool follow_own(const struct model *m, struct task *t, const struct command *c)
{
	const struct volume *v = c->pool[0] ? model_volume(m, c->pool, c->name) : NULL;
	bool is_new_guest = names_new_guest(t, c);
	const struct mirror_disk *disk;
	struct leftover *l;

	if (v && v->created == m->index && c->kind != CMD_VOLUME_ADOPT &&
	    c->kind != CMD_VOLUME_MOVE)
		add(t, v, LEFTOVER_DUE);
	if (c->kind == CMD_GUEST_CLONE_VOLUMES)
		vec_each(disk, &model_guest(m, c->name)->mirror->disks)
			add(t, mirror_target(m, disk), LEFTOVER_DUE);
	if (c->kind == CMD_GUEST_UNDEFINE || c->kind == CMD_TEMPLATE_DELETE)
		vec_each(l, &t->volumes)
			l->state = LEFTOVER_DUE;
	if (is_new_guest && c->kind == CMD_GUEST_UNDEFINE)
		forget_guest(t);
	if (is_new_guest && c->kind == CMD_GUEST_WANT && c->desired != DESIRED_STOPPED)
		leftovers_keep(t);
	if (!is_new_guest || c->kind != CMD_GUEST_DEFINE || !c->only_new)
		return false;
	t->defined = true;
	return true;
}

static void follow_command(const struct model *m, struct task *t, const struct command *c)
{
	bool is_own = c->by_task == t->id;

	if (is_own && follow_own(m, t, c))
		return;
	if (!is_own && t->defined && c->actor.type != ACTOR_CLUSTER && names_new_guest(t, c))
		leftovers_keep(t);
	give_to(t, c->guest);
	give_to(t, c->guest ? c->guest->change.now : NULL);
}

static bool is_settled(const struct model *m, const struct task *t, const struct leftover *l)
{
	const struct volume *v = volume_of(m, l);

	if (!v)
		return true;
	if (t->state == TASK_RUNNING || t->defined || v->draft == DRAFT_CLONE)
		return false;
	return volume_check_free(m, v, NULL) < 0 ||
	       (l->state == LEFTOVER_DELETING && v->state != VOLUME_DELETING);
}

void leftovers_follow(const struct model *m, struct task *t, const struct command *c)
{
	const struct guest *g;

	if (c)
		follow_command(m, t, c);
	g = t->defined ? model_guest(m, t->new_guest) : NULL;
	if (t->defined && (!g || !guest_is_dormant(g)))
		leftovers_keep(t);
	for (size_t i = t->volumes.n; i-- > 0;)
		if (is_settled(m, t, &t->volumes.v[i]))
			vec_remove(&t->volumes, i);
}

/* ---- the removal: one step for each entry, since an entry orders one operation ---- */

static bool can_go(const struct model *m, const struct leftover *l)
{
	const struct volume *v = volume_of(m, l);

	if (!v || l->state != LEFTOVER_DUE || v->state == VOLUME_DELETING ||
	    v->draft == DRAFT_CLONE)
		return false;
	if (v->state == VOLUME_CREATING)
		return v->task && v->operation;
	return !v->operation && (v->state == VOLUME_FAILED || !v->task) &&
	       (v->foreign || volume_worker(m, v));
}

static struct leftover *next_to_go(const struct model *m, const struct task *t)
{
	for (size_t i = t->volumes.n; i-- > 0;)
		if (can_go(m, &t->volumes.v[i]))
			return &t->volumes.v[i];
	return NULL;
}

bool leftovers_can_go(const struct model *m, const struct task *t)
{
	if (t->kind == TASK_SELFTEST)
		return t->state != TASK_RUNNING &&
		       (selftest_can_clean(m, t) || (!t->has_probes && next_to_go(m, t)));
	return t->state != TASK_RUNNING && !task_awaits_proof(m, t) &&
	       (t->defined || next_to_go(m, t));
}

static void remove_guest(struct model *m, struct task *t)
{
	struct command undefine = { .kind = CMD_GUEST_UNDEFINE };
	struct err err;

	STRCPY(undefine.name, t->new_guest);
	event_add(m, undefine.name, NOTICE(TASK_LEFT_GUEST, NUM(t->id)));
	if (apply_guest_undefine(m, &undefine, &err) < 0)
		leftovers_keep(t);
	forget_guest(t);
}

/* If the deletion is refused, the volume is not DELETING, and so it leaves the list. */
static void remove_volume(struct model *m, const struct task *t, struct leftover *l)
{
	bool unfinished = volume_of(m, l)->state == VOLUME_CREATING;
	struct command c = { .kind = unfinished ? CMD_VOLUME_CANCEL : CMD_VOLUME_DELETE };
	struct err err;

	STRCPY(c.pool, l->pool);
	STRCPY(c.name, l->name);
	l->state = LEFTOVER_DELETING;
	event_add(m, c.name, NOTICE(TASK_LEFT_VOLUME, NUM(t->id), c.pool, c.name));
	(unfinished ? apply_volume_cancel : apply_volume_delete)(m, &c, &err);
}

int apply_task_clean(struct model *m, const struct command *c, struct err *ret_err)
{
	struct task *t = task_find(m, c->operation);

	if (!t || !leftovers_can_go(m, t))
		return err_set(ret_err, -ESTALE, "nothing of task %s can be removed now",
			       NUM(c->operation));
	if (t->kind == TASK_SELFTEST && selftest_can_clean(m, t))
		return selftest_clean(m, t, ret_err);
	if (t->defined)
		remove_guest(m, t);
	else
		remove_volume(m, t, next_to_go(m, t));
	return 0;
}
