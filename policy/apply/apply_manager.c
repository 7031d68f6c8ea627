/* SPDX-License-Identifier: Apache-2.0
 * Guests that Domus does not manage: which side may give orders, and the orders of Pacemaker's
 * resources. Each becomes an ordinary wish, so ownership is guarded as for all guests. */
#include "apply_priv.h"

int apply_check_manager(const struct guest *g, const struct command *c, struct err *ret_err)
{
	if (!g)
		return 0;
	if (!c->resource[0] && g->manager == MANAGER_PACEMAKER && !c->ok)
		return err_set(ret_err, -EBUSY,
			       "%s is managed by Pacemaker: give the order there, add --force, "
			       "or take it over with: domus guest manage %s domus",
			       g->name, g->name);
	if (c->resource[0] && g->manager != MANAGER_PACEMAKER)
		return err_set(
			ret_err, -EBUSY,
			"%s is managed by %s: hand it over with: domus guest manage %s pacemaker",
			g->name, manager_text(g->manager), g->name);
	if (c->resource[0] && g->resource.name[0] && strcmp(g->resource.name, c->resource) != 0 &&
	    g->desired != DESIRED_STOPPED)
		return err_set(
			ret_err, -EBUSY,
			"%s runs as the resource %s already: delete one of the two resources",
			g->name, g->resource.name);
	return 0;
}

int apply_guest_manage(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);
	struct command stop = { .desired = DESIRED_STOPPED, .ok = true };
	enum manager manager = manager_parse(c->detail);

	if (!g)
		return -ENOENT;
	if (manager == MANAGER_INVALID)
		return err_set(ret_err, -EINVAL,
			       "a guest's manager is domus, pacemaker or nobody, not %s",
			       c->detail);
	if (manager == g->manager && !g->resource.name[0])
		return 0;
	g->manager = manager;
	g->resource = (struct guest_resource){ 0 };
	guest_note(m, g, apply_wanted(m, c, NOTICE(GUEST_MANAGER_SET, manager_text(manager))));
	if (manager == MANAGER_DOMUS || g->owner.node)
		return 0;
	/* A guest that was waiting to start is not Domus's to start any more. */
	STRCPY(stop.name, g->name);
	return apply_guest_want(m, &stop, ret_err);
}

int apply_guest_stay(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);
	struct command cancel = *c;

	if (!g)
		return -ENOENT;
	if (!g->wants_move && !guest_coming_to(g))
		return err_set(ret_err, -EINVAL,
			       "%s has no migration that could still be cancelled", g->name);
	STRCPY(cancel.reason,
	       notice_store(m->level, apply_wanted(m, c, NOTICE(MIGRATION_CANCELLED))).text);
	return (g->wants_move ? apply_move_refuse : apply_move_cancel)(m, &cancel, ret_err);
}

void guest_keep_sum(struct guest *g, uint32_t sum)
{
	if (!sum)
		return;
	vec_drop(&g->sums, sum);
	if (g->sums.n == MODEL_SUMS_MAX)
		vec_remove(&g->sums, 0);
	vec_push(&g->sums, sum);
}

static bool is_untried(const struct guest *g)
{
	return g && g->untried && g->untried == g->defined && g->sums.n;
}

/* The definition of @g without a file that it has never run with. */
static const struct guest *last_tried(const struct guest *g)
{
	return is_untried(g) && g->fallback ? g->fallback : g;
}

/* A restore attaches its volumes itself, so one that only a file names was detached again. */
static bool is_restored(const struct volume *v)
{
	return v->made_from[0] && strcmp(v->made_from, "volume") != 0 &&
	       strcmp(v->made_from, "image") != 0;
}

/* A disk that becomes writable counts as new. */
static bool is_attached(const struct guest *g, const struct guest_volume *disk)
{
	const struct guest_volume *own;

	vec_each(own, &g->volumes)
		if (!strcmp(own->pool, disk->pool) && !strcmp(own->name, disk->name))
			return disk->readonly || !own->readonly;
	return false;
}

/* The volume number @i of @g, if that is writable and @wanted lacks it; else NULL. */
static const struct volume *find_dropped(const struct model *m, const struct guest *g,
					 const struct guest *wanted, size_t i)
{
	const struct guest_volume *disk = i < g->volumes.n ? &g->volumes.v[i] : NULL;

	if (!disk || disk->readonly || guest_has_volume(wanted, disk->pool, disk->name))
		return NULL;
	return model_volume(m, disk->pool, disk->name);
}

/*
 * Whether the volume number @i of @wanted may take the place of @present. Pacemaker shows 128
 * characters of a refusal. It names no command, since the guest may run on another node by then.
 */
static int check_swap(const struct model *m, const struct guest *g, const struct guest *wanted,
		      size_t i, const struct volume *present, struct err *ret_err)
{
	const struct guest_volume *disk = &wanted->volumes.v[i];
	const struct volume *v = model_volume(m, disk->pool, disk->name);

	if (!present || is_attached(g, disk) || is_attached(last_tried(g), disk))
		return 0;
	if (!v)
		return err_set(ret_err, -ENOENT,
			       "the file names %s/%s, which does not exist; %s has %s/%s",
			       disk->pool, disk->name, g->name, present->pool, present->name);
	if (v->medium || (!is_restored(v) && v->created >= present->created))
		return 0;
	return err_set(ret_err, -EBUSY,
		       "the file would swap %s/%s for the %s %s/%s; see ocf_domus_guest(7)",
		       present->pool, present->name,
		       v->created < present->created ? "older" : "restored", v->pool, v->name);
}

/*
 * After a restore into another pool, or its undoing, a host's file may name the disk from before.
 * Disks at the same position are compared first, so that a refusal names the pair that was meant.
 */
static int check_file(const struct model *m, const struct guest *g, const struct guest *wanted,
		      struct err *ret_err)
{
	int rc = 0;

	for (size_t i = 0; rc == 0 && i < wanted->volumes.n; i++)
		rc = check_swap(m, g, wanted, i, find_dropped(m, g, wanted, i), ret_err);
	for (size_t k = 0; rc == 0 && k < g->volumes.n; k++)
		for (size_t i = 0; rc == 0 && i < wanted->volumes.n; i++)
			rc = check_swap(m, g, wanted, i, find_dropped(m, g, wanted, k), ret_err);
	return rc;
}

/* A known file changes nothing, so that a failover works from any host's copy. */
static void ignore_file(struct model *m, struct guest *g, const struct command *c, bool is_older)
{
	const struct guest_volume *disk;

	if (is_older)
		guest_note(m, g, apply_wanted(m, c, NOTICE(GUEST_DEFINITION_KEPT)));
	if (m->level < 9 || !c->guest)
		return;
	vec_each(disk, &c->guest->volumes)
		if (!guest_has_volume(g, disk->pool, disk->name))
			guest_note(m, g,
				   apply_wanted(m, c,
						NOTICE(GUEST_VOLUME_IGNORED,
						       SAY(disk->pool, "/", disk->name))));
}

static void note_dropped(struct model *m, struct guest *g)
{
	for (size_t i = 0; g->fallback && i < g->fallback->volumes.n; i++) {
		const struct volume *v = find_dropped(m, g->fallback, g, i);

		if (v)
			guest_note(m, g, NOTICE(GUEST_VOLUME_DROPPED, SAY(v->pool, "/", v->name)));
	}
}

/* A file that the guest has never run with is forgotten, so that it outdates no other. */
static int take_file(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = model_guest(m, c->name), *fallback = NULL;
	uint32_t forgotten = is_untried(g) ? g->sums.v[g->sums.n - 1] : 0;
	int rc;

	if (m->level >= 9)
		definition_keep(&fallback, is_untried(g) ? g->fallback : g);
	rc = apply_guest_define(m, c, ret_err);
	if (rc == 0) {
		g = model_guest(m, c->guest->name);
		g->manager = MANAGER_PACEMAKER;
		g->untried = m->level >= 9 ? g->defined : 0;
		definition_keep(&g->fallback, fallback);
		vec_drop(&g->sums, forgotten);
		note_dropped(m, g);
	}
	definition_keep(&fallback, NULL);
	return rc;
}

/*
 * A mistake in one host's file must not keep the guest off the others. So their unchanged files
 * undo an untried one. If the definition before it is no longer possible, nothing changes.
 */
static void undo_untried_file(struct model *m, struct guest *g, const struct command *c)
{
	struct command back = *c;

	back.guest = g->fallback;
	back.sum = 0;
	if (!is_untried(g) || !g->fallback || apply_guest_define(m, &back, NULL) < 0)
		return;
	g->sums.n--;
	g->untried = 0;
	definition_keep(&g->fallback, NULL);
	guest_note(m, g, NOTICE(GUEST_DEFINITION_UNDONE));
}

int apply_resource_define(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = model_guest(m, c->name);
	int rc = apply_check_manager(g, c, ret_err);

	if (rc < 0)
		return rc;
	for (size_t i = 0; g && i < g->sums.n; i++) {
		if (g->sums.v[i] != c->sum)
			continue;
		if (i + 1 < g->sums.n)
			undo_untried_file(m, g, c);
		ignore_file(m, g, c, i + 1 < g->sums.n);
		return 0;
	}
	if (g && c->guest && m->level >= 9)
		rc = check_file(m, last_tried(g), c->guest, ret_err)
			     ?: check_file(m, g, c->guest, ret_err);
	return rc ?: take_file(m, c, ret_err);
}

/* Carries out @as, and binds the guest to the resource that has ordered it. */
static int order_as(struct model *m, const struct command *as, apply_fn *apply, struct err *ret_err)
{
	int rc = apply(m, as, ret_err);
	struct guest *g = model_guest(m, as->name);

	if (rc < 0 || !strcmp(g->resource.name, as->resource))
		return rc;
	STRCPY(g->resource.name, as->resource);
	event_add(m, g->name, NOTICE(GUEST_RESOURCE_BOUND, as->resource));
	return 0;
}

int apply_resource_start(struct model *m, const struct command *c, struct err *ret_err)
{
	const struct guest *g = model_guest(m, c->name);
	struct command want = *c;

	if (g && g->owner.node &&
	    (g->owner.node != c->node || g->state == GUEST_LOST || g->state == GUEST_STOPPING))
		return err_set(ret_err, -EBUSY, "%s is still %s on %s", g->name,
			       guest_state_text(g->state), model_node_name(m, g->owner.node));
	want.desired = DESIRED_RUNNING;
	return order_as(m, &want, apply_guest_want, ret_err);
}

/* Pacemaker stops a resource on each node where it may be: that must not end it on another one. */
int apply_resource_stop(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);
	int rc = g ? apply_check_manager(g, c, ret_err) : -ENOENT;
	struct command want = *c;

	if (rc < 0)
		return rc;
	if (c->node == (g->wants_move ? g->wanted_node : guest_coming_to(g)))
		return apply_guest_stay(m, c, ret_err);
	if (c->node != (g->owner.node ? g->owner.node : g->wanted_node))
		return 0;
	g->resource.stop_timeout_s = (uint32_t)c->size;
	want.desired = DESIRED_STOPPED;
	want.stop_now = c->size == 0;
	return order_as(m, &want, apply_guest_want, ret_err);
}

int apply_resource_migrate(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = model_guest(m, c->name);
	struct command migrate = *c;
	struct err err;
	int rc;

	migrate.kind = CMD_GUEST_MIGRATE;
	rc = order_as(m, &migrate, apply_guest_migrate, &err);
	/* Pacemaker shows no reason for a failed migrate_to, so the guest's history keeps it. */
	if (rc < 0 && g && g->state == GUEST_RUNNING && g->owner.node != c->node &&
	    apply_check_manager(g, c, NULL) == 0) {
		guest_note(m, g, NOTICE(MIGRATION_REFUSED, err.text));
		return 0;
	}
	if (rc < 0)
		return err_set(ret_err, rc, "%s", err.text);
	g->resource.mib_per_s = (uint32_t)c->size;
	g->resource.downtime_ms = c->downtime_ms;
	g->resource.target = c->detail[0] ? c->node : 0;
	STRCPY(g->resource.address, c->detail);
	return 0;
}
