/* SPDX-License-Identifier: Apache-2.0
 * Creates, deletes and reverts snapshots of whole guests, from level 9 on. */
#include "apply_priv.h"

#include "policy/records.h"
#include "policy/snapshot.h"

static void remove_record(struct guest *g, const struct guest_snapshot *s)
{
	size_t i = (size_t)(s - g->snapshots.v);

	record_clear(&guest_snapshot_record, &g->snapshots.v[i]);
	vec_remove(&g->snapshots, i);
}

static size_t count_remaining(const struct model *m, const struct guest *g)
{
	const struct guest_snapshot *s;
	size_t n = 0;

	vec_each(s, &g->snapshots)
		n += snapshot_remains(m, g, s);
	return n;
}

static void add_record(struct model *m, struct guest *g, const char *name)
{
	struct guest_snapshot s = { .index = m->index, .definition = mem_new(struct guest) };

	for (size_t i = g->snapshots.n; i-- > 0;)
		if (!snapshot_remains(m, g, &g->snapshots.v[i]))
			remove_record(g, &g->snapshots.v[i]);
	STRCPY(s.name, name);
	STRCPY(s.definition->name, g->name);
	definition_take(s.definition, g);
	vec_push(&g->snapshots, s);
}

static int create(struct model *m, struct guest *g, const struct command *c, volume_list *all,
		  struct err *ret_err)
{
	const struct guest_snapshot *old = snapshot_find(g, c->detail);
	const struct guest_volume *used;
	int rc;

	if (old && snapshot_remains(m, g, old))
		return err_set(ret_err, -EEXIST, "%s has a snapshot %s already", g->name,
			       c->detail);
	if (count_remaining(m, g) >= MODEL_SNAPSHOTS_MAX)
		return err_set(ret_err, -ENOSPC, "%s has %d snapshots; delete some", g->name,
			       MODEL_SNAPSHOTS_MAX);
	vec_each(used, &g->volumes)
		if (snapshot_takes(model_volume(m, used->pool, used->name), used))
			vec_push(all, model_volume(m, used->pool, used->name));
	if (!all->n)
		return err_set(ret_err, -EINVAL, "guest %s has no volume that only it writes",
			       g->name);
	rc = change_volumes(m, all, c, ret_err);
	if (rc == 0)
		add_record(m, g, c->detail);
	return rc;
}

/* Without a record, the name alone tells which volumes belong to the snapshot. */
static int find_by_name(const struct model *m, const struct guest *g, const struct command *c,
			volume_list *all, struct err *ret_err)
{
	const struct guest_volume *used;

	vec_each(used, &g->volumes) {
		struct volume *v = model_volume(m, used->pool, used->name);

		if (snapshot_takes(v, used) && volume_snapshot(v, c->detail))
			vec_push(all, v);
	}
	return all->n ? 0 : err_set(ret_err, -ENOENT, "%s has no snapshot %s", g->name, c->detail);
}

/* One operation works at volumes of one process. Policy orders the detached ones afterwards. */
static int delete_recorded(struct model *m, struct guest *g, const struct guest_snapshot *s,
			   const struct command *c, volume_list *attached, struct err *ret_err)
{
	const struct guest_volume *used;
	volume_list detached = { 0 };
	struct volume *const *v;
	int rc = 0;

	vec_each(used, &s->definition->volumes) {
		struct volume *part = snapshot_part(m, s, used);

		if (part && guest_has_volume(g, used->pool, used->name))
			vec_push(attached, part);
		else if (part)
			vec_push(&detached, part);
	}
	vec_each(v, &detached)
		rc = rc ?: volume_check_idle(*v, ret_err);
	if (rc == 0 && model_operation(m, s->index))
		rc = err_set(ret_err, -EBUSY, "snapshot %s of %s is still being created", s->name,
			     g->name);
	if (rc == 0 && attached->n)
		rc = change_volumes(m, attached, c, ret_err);
	for (size_t i = 0; rc == 0 && i < detached.n; i++)
		change_volume_later(m, detached.v[i], c);
	vec_free(&detached);
	if (rc < 0)
		return rc;
	memory_forget_snapshot(m, g, s->name);
	remove_record(g, s);
	return 0;
}

static const struct guest_snapshot *recorded(const struct model *m, const struct guest *g,
					     const char *name)
{
	const struct guest_snapshot *s = snapshot_find(g, name);

	return s && snapshot_remains(m, g, s) ? s : NULL;
}

static int delete(struct model *m, struct guest *g, const struct command *c, volume_list *all,
		  struct err *ret_err)
{
	const struct guest_snapshot *s = recorded(m, g, c->detail);

	if (s)
		return delete_recorded(m, g, s, c, all, ret_err);
	return find_by_name(m, g, c, all, ret_err) ?: change_volumes(m, all, c, ret_err);
}

static int find_parts(const struct model *m, const struct guest *g, const struct guest_snapshot *s,
		      const struct command *c, volume_list *all, struct err *ret_err)
{
	const struct guest *def = c->guest;
	const struct guest_volume *used;

	if (!def || !def->spec || c->epoch != s->index || strcmp(def->name, g->name) != 0 ||
	    !id_equal(&def->uuid, &g->uuid))
		return err_set(ret_err, -ESTALE, "%s was changed meanwhile; try again", g->name);
	vec_each(used, &s->definition->volumes) {
		const struct volume *v = model_volume(m, used->pool, used->name);

		if (snapshot_part(m, s, used))
			vec_push(all, snapshot_part(m, s, used));
		else if (snapshot_takes(v, used) ||
			 (!v && guest_has_volume(def, used->pool, used->name)))
			return err_set(
				ret_err, -EINVAL,
				"%s/%s was deleted, renamed or replaced, or has lost snapshot %s; "
				"revert single volumes with `domus snapshot revert POOL/VOLUME %s`",
				used->pool, used->name, s->name, s->name);
	}
	if (!all->n)
		return err_set(ret_err, -ENOENT, "no volume of snapshot %s is left", s->name);
	return definition_check_parts(m, def, ret_err);
}

static int revert(struct model *m, struct guest *g, const struct command *c, volume_list *all,
		  struct err *ret_err)
{
	const struct guest_snapshot *s = recorded(m, g, c->detail);
	struct command of_volumes = *c;
	int rc;

	if (g->owner.node)
		return err_set(ret_err, -EBUSY, "%s is %s; stop it first", g->name,
			       guest_state_text(g->state));
	rc = s ? find_parts(m, g, s, c, all, ret_err) : find_by_name(m, g, c, all, ret_err);
	of_volumes.kind = CMD_SNAPSHOT_REVERT;
	rc = rc ?: change_volumes(m, all, &of_volumes, ret_err);
	if (rc < 0)
		return rc;
	memory_drop(m, g, NOTICE(CAUSE_GUEST_REVERTED));
	memory_new_generation(m, g);
	if (s)
		definition_replace(m, g, c->guest);
	guest_note(m, g, NOTICE(GUEST_REVERTED, c->detail));
	memory_reverted(m, g, c->detail);
	return 0;
}

int snapshot_change_guest(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);
	volume_list all = { 0 };
	int rc;

	if (!g)
		return -ENOENT;
	if (c->kind == CMD_SNAPSHOT_CREATE)
		rc = create(m, g, c, &all, ret_err);
	else if (c->kind == CMD_SNAPSHOT_DELETE)
		rc = delete(m, g, c, &all, ret_err);
	else
		rc = revert(m, g, c, &all, ret_err);
	vec_free(&all);
	return rc;
}

int apply_guest_revert(struct model *m, const struct command *c, struct err *ret_err)
{
	return snapshot_change_guest(m, c, ret_err);
}
