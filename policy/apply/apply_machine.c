/* SPDX-License-Identifier: Apache-2.0
 * People change a guest in whatever state it is.
 *
 * New definitions count only when the owner reports that the machine fits them. Until then the guest
 * holds the volumes of the old and of the new ones, and its operation keeps migrations away. */
#include "apply_priv.h"

#include "policy/job.h"
#include "policy/pci.h"
#include "policy/records.h"
#include "policy/node_capacity.h"
#include "policy/sites.h"

#include <stdlib.h>
#include <string.h>

void definition_keep(struct guest **place, const struct guest *def)
{
	if (*place)
		record_clear(&definition_record, *place);
	free(TAKE_PTR(*place));
	if (!def)
		return;
	*place = mem_new(struct guest);
	STRCPY((*place)->name, def->name);
	definition_take(*place, def);
}

/* Ends a change. @now NULL: both definitions stay. */
static void settle(struct model *m, struct guest *g, const struct guest *now,
		   const struct guest *then)
{
	lookup_remove_guest(m, g);
	if (now) {
		definition_adopt(m, g, now);
		definition_keep(
			&g->next,
			strcmp(now->spec, then->spec) || strcmp(now->cpu, then->cpu) ? then : NULL);
	}
	definition_keep(&g->change.now, NULL);
	definition_keep(&g->change.then, NULL);
	g->defined = m->index;
	lookup_add_guest(m, g);
}

void definition_replace(struct model *m, struct guest *g, const struct guest *def)
{
	settle(m, g, def, def);
}

void definition_advance(struct model *m, struct guest *g)
{
	if (g->change.now)
		STRCPY(g->change.failed, "its process ended meanwhile");
	if (g->change.now || g->next)
		settle(m, g, g->next, g->next);
}

void definition_resume(struct model *m, struct guest *g, const struct guest *machine)
{
	definition_keep(&g->change.then, g);
	settle(m, g, machine, g->change.then);
}

void machine_changed(struct model *m, struct guest *g, const struct operation *op,
		     const struct command *c)
{
	(void)c;
	operation_end(m, g);
	settle(m, g, g->change.now, g->change.then);
	guest_volumes_found(m, g);
	guest_note(m, g, NOTICE(GUEST_CHANGED_LIVE, model_node_name(m, op->node)));
}

/* The executor says so only when the machine is as it was. */
void machine_not_changed(struct model *m, struct guest *g, const struct operation *op,
			 const struct command *c)
{
	(void)op;
	operation_end(m, g);
	settle(m, g, NULL, NULL);
	STRCPY(g->change.failed, SAY(c->text));
	guest_note(m, g, NOTICE(GUEST_CHANGE_FAILED, c->text));
}

/* The name of a PCI device of which @def needs more than @before; or NULL. */
static const char *added_device(const struct guest *before, const struct guest *def)
{
	const struct need *need;

	vec_each(need, &def->needs)
		if (pci_resource_name(need->name) && need->amount > room_needed(before, need->name))
			return pci_resource_name(need->name);
	return NULL;
}

/* A crash makes the next start at any time: it must be possible. */
static int check_next_start(const struct model *m, const struct guest *g, const struct guest *def,
			    struct err *ret_err)
{
	const char *device = added_device(g->next ?: g, def);
	struct map_iter it = { 0 };
	const struct node *n;

	if (!g->owner.node || (!device && def->memory_mib <= (g->next ?: g)->memory_mib))
		return 0;
	while ((n = map_next(m->nodes, &it)))
		if (room_instead(m, n, g, def))
			return 0;
	if (device)
		return err_set(ret_err, -ENOSPC,
			       "no node has room and a free device %s, so %s could not start again "
			       "after a crash; see `domus device list`",
			       device, g->name);
	return err_set(ret_err, -ENOSPC,
		       "no node has room for %u MiB, so %s could not start again after a crash: "
		       "make room, or stop the guest first",
		       def->memory_mib, g->name);
}

static int check_owner(const struct model *m, const struct guest *g, const struct guest *now,
		       struct err *ret_err)
{
	const struct volume *busy = model_busy_volume(m, g) ?: model_busy_volume(m, now);
	const struct volume *far = sites_out_of_reach(m, now, g->owner.node);
	const struct node *n = model_node(m, g->owner.node);

	if (g->operation || (g->state != GUEST_RUNNING && g->state != GUEST_PAUSED) ||
	    !owner_online(m, &g->owner))
		return err_set(ret_err, -EBUSY,
			       "%s (%s) or its node is busy: try again, or add --later", g->name,
			       guest_state_text(g->state));
	if (busy)
		return err_set(ret_err, -EBUSY,
			       "something is being done to volume %s/%s: try again, or add --later",
			       busy->pool, busy->name);
	if (far && !guest_has_volume(g, far->pool, far->name))
		return err_set(ret_err, -EINVAL, "%s runs on %s, which does not reach volume %s/%s",
			       g->name, n->name, far->pool, far->name);
	if (now->vcpus > g->vcpus && !room_instead(m, n, g, now))
		return err_set(ret_err, -ENOSPC,
			       "the rules leave %s no room for %u processors of %s", n->name,
			       now->vcpus, g->name);
	return 0;
}

static bool is_of(const struct guest *g, const struct guest *def)
{
	return def && def->spec && def->memory_mib && !strcmp(def->name, g->name) &&
	       id_equal(&def->uuid, &g->uuid);
}

static int check_change(const struct model *m, const struct guest *g, const struct command *c,
			struct err *ret_err)
{
	int rc = apply_check_manager(g, c, ret_err);

	if (rc < 0)
		return rc;
	if (g->change.now || g->saving || g->loading)
		return err_set(ret_err, -EBUSY, "another change of %s is under way: try again",
			       g->name);
	if (g->defined > c->size || g->owner.epoch != c->epoch)
		return err_set(ret_err, -ESTALE,
			       "%s was changed, started or moved meanwhile: try again", g->name);
	if (!is_of(g, c->guest) || (g->owner.node ? !is_of(g, c->guest->change.now) : c->devices))
		return err_set(ret_err, -EINVAL, "that is no change of %s", g->name);
	if (g->saved && !memory_fits(g->saved->machine, c->guest) &&
	    memory_refuse_loss(m, g, ret_err) < 0)
		return -EBUSY;
	rc = definition_check_parts(m, c->guest, ret_err)
		     ?: check_next_start(m, g, c->guest, ret_err);
	if (rc == 0 && g->owner.node)
		rc = definition_check_parts(m, c->guest->change.now, ret_err);
	return rc == 0 && c->devices ? check_owner(m, g, c->guest->change.now, ret_err) : rc;
}

/* The node may have had a new volume under a later epoch than the guest's. */
static void order_change(struct model *m, struct guest *g, const struct guest *def)
{
	const struct guest_volume *v;

	vec_each(v, &def->change.now->volumes)
		if (!guest_has_volume(g, v->pool, v->name))
			model_volume(m, v->pool, v->name)->plugged = m->index;
	definition_keep(&g->change.now, def->change.now);
	definition_keep(&g->change.then, def);
	lookup_add_guest(m, g);
	operation_order(m, g, OP_CHANGE, &g->owner);
}

static bool is_same(const struct guest *a, const struct guest *b)
{
	_cleanup_(buf_free) struct buf first = { 0 }, second = { 0 };

	record_out(&definition_record, a, &first);
	record_out(&definition_record, b, &second);
	return first.len == second.len && !memcmp(first.data, second.data, first.len);
}

static bool changes_nothing(const struct guest *g, const struct command *c)
{
	return !c->devices && is_same(g->next ?: g, c->guest) &&
	       (!g->owner.node || is_same(g, c->guest->change.now));
}

int apply_guest_change(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);
	int rc = g ? check_change(m, g, c, ret_err) : -ENOENT;

	if (rc < 0)
		return rc;
	g->change.failed[0] = '\0';
	definition_take_sent(g, c->guest);
	if (m->level >= NOTICE_LEVEL && changes_nothing(g, c))
		return 0;
	if (g->saved && !memory_fits(g->saved->machine, c->guest))
		memory_drop(m, g, NOTICE(CAUSE_CHANGE_SHRANK));
	if (c->devices)
		order_change(m, g, c->guest);
	else
		settle(m, g, g->owner.node ? c->guest->change.now : c->guest, c->guest);
	guest_note(m, g,
		   apply_wanted(m, c,
				NOTICE_OF(c->devices ? EVENT_GUEST_CHANGE_REQUESTED
						     : EVENT_GUEST_CHANGED,
					  c->detail)));
	return 0;
}

static bool treats_alike(const struct set *set, const struct guest *g, const char *name)
{
	return !set || set_holds(set, g) == set_has(set, &(struct subject){ name, &g->facts });
}

static int check_rename(const struct model *m, const struct guest *g, const struct command *c,
			struct err *ret_err)
{
	const struct guest *def = c->guest;

	if (!def || !def->spec || !name_is_fine(def->name) || !id_equal(&def->uuid, &g->uuid) ||
	    g->defined > c->size)
		return err_set(ret_err, -ESTALE, "%s was changed meanwhile: try again", g->name);
	if (!guest_is_dormant(g))
		return err_set(ret_err, -EBUSY, "%s is %s: stop it first", g->name,
			       guest_state_text(g->state));
	if (model_guest(m, def->name))
		return err_set(ret_err, -EEXIST, "there is a guest %s already", def->name);
	for (size_t i = 0; m->rules && !c->ok && i < m->rules->v.n; i++) {
		const struct rule *r = &m->rules->v.v[i];

		if (!treats_alike(r->guests, g, def->name) || !treats_alike(r->after, g, def->name))
			return err_set(ret_err, -EBUSY,
				       "line %u of the rules holds for only one of the names %s "
				       "and %s: add --force, and see: domus policy show",
				       r->line, g->name, def->name);
	}
	for (size_t i = 0; !c->ok && i < m->jobs.n; i++)
		if (job_covers(m, m->jobs.v[i].spec, g, g->name) !=
		    job_covers(m, m->jobs.v[i].spec, g, def->name))
			return err_set(ret_err, -EBUSY,
				       "job %s covers only one of the names %s and %s; put both "
				       "into its guests= first, or add --force",
				       m->jobs.v[i].name, g->name, def->name);
	return apply_check_manager(g, c, ret_err) ?: memory_refuse_loss(m, g, ret_err);
}

int apply_guest_rename(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *old = apply_find_guest(m, c->name, ret_err), *g;
	int rc = old ? check_rename(m, old, c, ret_err) : -ENOENT;

	if (rc < 0)
		return rc;
	g = mem_dup(old, sizeof(*old));
	record_own(&guest_record, g);
	lookup_remove_guest(m, old);
	map_remove(m->guests, c->name);
	STRCPY(g->name, c->guest->name);
	free(g->spec);
	g->spec = mem_strdup(c->guest->spec);
	g->defined = m->index;
	g->grouped = g->grouped ? m->index : 0;
	map_put(m->guests, g->name, g);
	lookup_add_guest(m, g);
	memory_drop(m, g, NOTICE(CAUSE_GUEST_RENAMED));
	backup_note_rename(m, g, c->name);
	backup_jobs_follow(m, g);
	guest_note(m, g, apply_wanted(m, c, NOTICE(GUEST_RENAMED, c->name)));
	return 0;
}
