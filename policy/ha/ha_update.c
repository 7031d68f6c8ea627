/* SPDX-License-Identifier: Apache-2.0
 * The walk of an update over the hosts: when a step is over, and which one follows. */
#include "ha_update.h"

#include "policy/misses.h"

#define LOOK_MINUTES    15
#define INSTALL_MINUTES 120
#define REBOOT_MINUTES  30
#define REST_US (2 * US_PER_S) /* an agent that keeps crashing is never online for so long */

typedef void step_fn(struct ha_round *r, const struct update_host *h, const struct node *n);

/* @detail is the field of the step's event. HOST_WAITING has no event: there it is what the host waits for. */
static void order_step(struct ha_round *r, const struct node *n, enum host_step step,
		       const char *detail)
{
	static const enum event_kind kinds[HOST_STEP_MAX] = {
		[HOST_WAITING] = EVENT_TEXT,
		[HOST_EMPTYING] = EVENT_UPDATE_DRAINING,
		[HOST_INSTALLING] = EVENT_UPDATE_INSTALLING,
		[HOST_REBOOTING] = EVENT_UPDATE_REBOOTING,
		[HOST_FILLING] = EVENT_UPDATE_REFILLING,
		[HOST_DONE] = EVENT_UPDATE_NODE_DONE,
	};
	bool begins_waiting = step == HOST_WAITING && step != update_present(&r->m->update)->step;
	struct command *c = ha_order_node(
		r, CMD_UPDATE_STEP, n,
		NOTICE_OF(kinds[step], begins_waiting ? update_step_words(step) : detail));

	c->epoch = r->m->update.revision;
	c->step = step;
}

/* @trouble "": the update is done. */
static void order_end(struct ha_round *r, const char *trouble)
{
	struct command *c = ha_order(r, CMD_UPDATE_END,
				     NOTICE(TEXT, trouble[0] ? trouble : "nothing is left to do"));

	c->epoch = r->m->update.revision;
	c->ok = !trouble[0];
}

static void allow_minutes(struct ha_round *r, int64_t minutes, const char *trouble,
			  const char *remedy)
{
	if (ha_wait_until(r, r->m->update.since_us + minutes * 60 * US_PER_S))
		order_end(r, SAY(trouble, " after ", NUM(minutes), " minutes: ", remedy));
}

static const struct guest *first_guest(const struct model *m, const struct node *n)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(m->lookup->awake, &it)))
		if (guest_is_tied_to(g, n->id) || (g->move.phase && g->move.from == n->id))
			return g;
	return NULL;
}

static bool has_work(const struct model *m, const struct node *n)
{
	struct map_iter it = { 0 };
	const struct operation *op;

	while ((op = map_next(m->operations, &it)))
		if (op->node == n->id)
			return true;
	return pool_locked_by(m, n) != NULL;
}

static bool is_emptied(const struct model *m, const struct node *n)
{
	return (n->drain || n->arbiter) && !first_guest(m, n) && !has_work(m, n);
}

static enum host_step next_step(const struct model *m, const struct update_host *h,
				const struct node *n)
{
	if (update_empties(m, h) && !is_emptied(m, n))
		return HOST_EMPTYING;
	if (update_installs(h))
		return HOST_INSTALLING;
	if (update_reboots(m, h))
		return HOST_REBOOTING;
	return h->drained || m->update.guests.n ? HOST_FILLING : HOST_DONE;
}

static void go_on(struct ha_round *r, const struct update_host *h, const struct node *n)
{
	const struct update *u = &r->m->update;
	enum host_step next = next_step(r->m, h, n);
	struct obstacle o;

	if (!ha_update_obstacle(r, h, &o)) {
		if (!h->changed || ha_wait_until(r, n->since_us + REST_US))
			order_step(r, n, next, next == HOST_INSTALLING ? h->packages : "");
		else
			allow_minutes(r, REBOOT_MINUTES,
				      SAY("the agent of ", n->name, " keeps restarting"),
				      "see its log");
	} else if (ha_wait_until(r, u->since_us + o.patience_us)) {
		order_end(r, o.text);
	} else if (strcmp(u->why, o.text)) {
		order_step(r, n, HOST_WAITING, o.text);
	}
}

/* Ledger time at which a guest last left @n, or is to try again. */
static int64_t last_motion_us(const struct model *m, const struct node *n)
{
	int64_t last = m->update.since_us;
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(m->lookup->awake, &it))) {
		if (g->last_move.from == n->id && g->last_move.time_us > last)
			last = g->last_move.time_us;
		if (node_owns(n, g) && g->move_retry_us > last)
			last = g->move_retry_us;
	}
	return last;
}

static void await_empty(struct ha_round *r, const struct update_host *h, const struct node *n)
{
	const struct guest *g = first_guest(r->m, n);

	(void)h;
	if (n->state == NODE_LOST || n->state == NODE_FENCED)
		order_end(r, SAY(n->name, " was lost while it was being emptied: bring it back"));
	else if (is_emptied(r->m, n))
		order_step(r, n, HOST_WAITING, "");
	else if (!n->drain)
		order_end(r,
			  SAY("a person has activated ", n->name, " while it was being emptied"));
	else if (!g || ha_moves(r) || has_work(r->m, n))
		allow_minutes(r, UPDATE_COPYING_US / US_PER_S / 60, SAY(n->name, " is not empty"),
			      "see domus status");
	else if (ha_wait_until(r, last_motion_us(r->m, n) + UPDATE_PATIENCE_US))
		order_end(r, SAY("guest ", g->name, " does not leave ", n->name, " (see domus why ",
				 g->name, "): move or stop it"));
}

/* The packages may restart the agent and corosync, so a short absence is no trouble. */
static void await_install(struct ha_round *r, const struct update_host *h, const struct node *n)
{
	if (n->born > h->index || n->state == NODE_FENCED)
		order_end(r, SAY(n->name, " went down while it installed: check its packages"));
	else if (!node_online(n) && ha_wait_until(r, n->since_us + 5 * UPDATE_PATIENCE_US))
		order_end(r, SAY("the agent of ", n->name, " has not come back: see its log"));
	else
		allow_minutes(r, INSTALL_MINUTES, SAY(n->name, " still installs"),
			      "see its processes");
}

static void await_boot(struct ha_round *r, const struct update_host *h, const struct node *n)
{
	if (update_has_booted(r->m, h))
		order_step(r, n, HOST_WAITING, "");
	else
		allow_minutes(r, REBOOT_MINUTES, SAY(n->name, " is not back from its reboot"),
			      "see its console");
}

static bool bring_back(struct ha_round *r, const struct guest *g, const struct node *n)
{
	const struct place_wish back = { .only = n->id, .avoid = g->owner.node };

	return ha_may_move(r, g) && planner_place_company(ha_planner(r), g->name, &back, NULL) &&
	       ha_move_company(r, g, n->id, NOTICE(CAUSE_UPDATE_OVER));
}

/* A failed return is trouble: the new packages may be unable to run guests. */
static void fill(struct ha_round *r, const struct update_host *h, const struct node *n)
{
	const struct update_guest *away;
	struct obstacle o;
	size_t left = 0;

	if (!node_online(n) || (h->changed && ha_update_lacks_pool(r->m, n->id, &o))) {
		order_step(r, n, HOST_WAITING, "");
		return;
	}
	vec_each(away, &r->m->update.guests) {
		const struct guest *g = model_guest(r->m, away->name);

		if (!g || !g->owner.node || guest_is_tied_to(g, n->id))
			continue;
		if (miss_until(g, n->id)) {
			order_end(r, SAY("guest ", g->name, " failed to return to ", n->name,
					 ": see domus why ", g->name));
			return;
		}
		if (ha_limit(r, g->owner.node, n->id) || bring_back(r, g, n))
			return;
		left++;
	}
	if (!ha_moves(r))
		order_step(r, n, HOST_DONE, left ? NUM(left) : "");
}

static bool any_obstacle(struct ha_round *r, struct obstacle *ret)
{
	const struct update_host *h;

	vec_each(h, &r->m->update.hosts)
		if (ha_update_obstacle(r, h, ret))
			return true;
	return false;
}

void ha_update(struct ha_round *r)
{
	static step_fn *const steps[HOST_STEP_MAX] = {
		[HOST_WAITING] = go_on,
		[HOST_EMPTYING] = await_empty,
		[HOST_INSTALLING] = await_install,
		[HOST_REBOOTING] = await_boot,
		[HOST_FILLING] = fill,
	};
	const struct update *u = &r->m->update;
	const struct update_host *h = update_present(u), *looking = update_looking(u);
	const struct node *n = h ? model_node(r->m, h->node) : NULL;
	struct obstacle o;

	if (u->state != UPDATE_RUNNING || r->out->commands.n)
		return;
	if (looking || !n ? ha_update_absent(r->m, &o) : !u->touched && any_obstacle(r, &o))
		order_end(r, o.text);
	else if (looking)
		allow_minutes(
			r, LOOK_MINUTES,
			SAY(model_node_name(r->m, looking->node), " still looks for packages"),
			"see its processes");
	else if (!h || u->wish.dry_run)
		order_end(r, "");
	else
		steps[h->step](r, h, n);
}
