/* SPDX-License-Identifier: Apache-2.0
 * Commands about an update of the hosts. */
#include "apply_priv.h"

#include "policy/guard.h"
#include "policy/misses.h"
#include "policy/update.h"

static void set_step(struct model *m, struct update_host *h, enum host_step step)
{
	h->step = step;
	h->index = m->update.revision = m->index;
	m->update.since_us = m->time_us;
	m->update.why[0] = '\0';
}

static struct notice outcome(const struct update *u)
{
	static const enum event_kind kinds[UPDATE_STATE_MAX] = {
		[UPDATE_STOPPED] = EVENT_UPDATE_STOPPED,
		[UPDATE_REFUSED] = EVENT_UPDATE_REFUSED,
		[UPDATE_CANCELLED] = EVENT_UPDATE_CANCELLED,
	};

	if (u->wish.dry_run)
		return NOTICE(UPDATE_DRY_RUN_ENDED, u->why);
	return u->state == UPDATE_DONE ? NOTICE(UPDATE_DONE) : NOTICE_OF(kinds[u->state], u->why);
}

static void end(struct model *m, enum update_state state, const char *why)
{
	struct update *u = &m->update;

	u->state = state;
	u->revision = m->index;
	STRCPY(u->why, why);
	event_add(m, m->cluster, outcome(u));
	if (!u->wish.dry_run && (state == UPDATE_STOPPED || state == UPDATE_REFUSED))
		alert_raise(m, ALERT_UPDATE_STOPPED, m->cluster, update_words(m).text);
}

static void stop(struct model *m, const char *why)
{
	end(m, m->update.touched ? UPDATE_STOPPED : UPDATE_REFUSED, why);
}

/* ---- beginning ---- */

/* @names: separated by commas; "" names all nodes. */
static bool is_named(const char *names, const struct node *n)
{
	size_t len = strlen(n->name);

	for (const char *at = names; *at && (at = strstr(at, n->name)); at++)
		if ((at == names || at[-1] == ',') && (!at[len] || at[len] == ','))
			return true;
	return !names[0] && !n->leaving;
}

/* An order without nodes and options means the update that stands, whatever that was given. */
static bool means_the_same(const struct model *m, const struct command *c)
{
	const struct update *u = &m->update;
	struct map_iter it = { 0 };
	const struct node *n;

	if (c->update.dry_run != u->wish.dry_run)
		return false;
	if (!c->text[0] && !c->update.only_domus && !c->update.reboots)
		return true;
	while ((n = map_next(m->nodes, &it)))
		if (is_named(c->text, n) != (update_host(u, n->id) != NULL))
			return false;
	return c->update.only_domus == u->wish.only_domus && c->update.reboots == u->wish.reboots;
}

/* The hosts look again, since a person has worked on them. */
static void resume(struct model *m, const struct command *c)
{
	struct update *u = &m->update;
	const struct update_host *present = update_present(u);

	if (present && !model_node(m, present->node))
		vec_free(&u->guests);
	for (size_t i = u->hosts.n; i-- > 0;)
		if (!model_node(m, u->hosts.v[i].node))
			vec_remove(&u->hosts, i);
		else if (u->hosts.v[i].step != HOST_DONE)
			set_step(m, &u->hosts.v[i], HOST_LOOKING);
	u->state = UPDATE_RUNNING;
	u->cancels = false;
	event_add(m, m->cluster, apply_wanted(m, c, NOTICE(UPDATE_RESUMED)));
}

void update_forget(struct model *m)
{
	vec_free(&m->update.hosts);
	vec_free(&m->update.guests);
	m->update = (struct update){ 0 };
}

static void begin(struct model *m, const struct command *c)
{
	struct update *u = &m->update;
	struct map_iter it = { 0 };
	const struct node *n;

	update_forget(m);
	*u = (struct update){ .state = UPDATE_RUNNING, .wish = c->update, .index = m->index };
	while ((n = map_next(m->nodes, &it))) {
		struct update_host h = { .node = n->id, .guarded = guard_proves(n) };

		if (!is_named(c->text, n))
			continue;
		set_step(m, &h, HOST_LOOKING);
		vec_push(&u->hosts, h);
	}
	event_add(m, m->cluster,
		  u->wish.dry_run ? NOTICE(UPDATE_DRY_RUN_STARTED)
				  : apply_wanted(m, c, NOTICE(UPDATE_STARTED)));
}

int apply_update_begin(struct model *m, const struct command *c, struct err *ret_err)
{
	if (!update_stands(&m->update))
		begin(m, c);
	else if (!means_the_same(m, c))
		return err_set(ret_err, -EBUSY,
			       "another update is %s: see it with --follow, "
			       "or end it with --cancel",
			       update_state_text(m->update.state));
	else if (m->update.state == UPDATE_STOPPED)
		resume(m, c);
	return 0;
}

/* ---- steps ---- */

static void set_drained(struct model *m, struct update_host *h, bool drained)
{
	const struct command c = { .node = h->node, .reason = "ordered by the update" };
	struct err err;

	event_assume_actor(m, ACTOR_UPDATE, "");
	h->drained =
		(drained ? apply_node_drain : apply_node_activate)(m, &c, &err) == 0 && drained;
}

/* A node that a person has drained stays so, and gets no guests back. */
static void begin_emptying(struct model *m, struct update_host *h, const struct node *n)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	apply_forget_move_failures(m, n);
	if (n->drain)
		return;
	vec_free(&m->update.guests);
	while ((g = map_next(m->lookup->awake, &it))) {
		struct update_guest away = { 0 };

		STRCPY(away.name, g->name);
		if (node_owns(n, g))
			vec_push(&m->update.guests, away);
	}
	set_drained(m, h, true);
}

/* Earlier failures are forgotten, so that policy can tell a new one. */
static void begin_filling(struct model *m, struct update_host *h)
{
	const struct update_guest *away;

	if (h->drained)
		set_drained(m, h, false);
	vec_each(away, &m->update.guests) {
		struct guest *g = model_guest(m, away->name);

		if (!g)
			continue;
		miss_forget(g, h->node);
		g->revision = m->index;
	}
}

static void finish_host(struct model *m)
{
	vec_free(&m->update.guests);
	if (!update_present(&m->update))
		end(m, UPDATE_DONE, "");
	else if (m->update.cancels)
		end(m, UPDATE_CANCELLED, "");
}

static int overtaken(struct err *ret_err)
{
	return err_set(ret_err, -ESTALE, "the update is at another step by now");
}

static bool is_current(const struct update *u, const struct command *c)
{
	return u->state == UPDATE_RUNNING && c->epoch == u->revision;
}

int apply_update_step(struct model *m, const struct command *c, struct err *ret_err)
{
	struct update *u = &m->update;
	struct update_host *h = update_present(u);
	const struct node *n = model_node(m, c->node);

	if (!is_current(u, c) || !n || !h || h->node != n->id)
		return overtaken(ret_err);
	if (c->step == h->step) {
		STRCPY(u->why, c->reason);
		return 0;
	}
	set_step(m, h, c->step);
	h->changed |= c->step == HOST_INSTALLING || c->step == HOST_REBOOTING;
	u->touched |= c->step != HOST_DONE;
	if (c->step != HOST_WAITING)
		event_add(m, n->name, notice_load(c->reason));
	if (c->step == HOST_EMPTYING)
		begin_emptying(m, h, n);
	else if (c->step == HOST_FILLING)
		begin_filling(m, h);
	else if (c->step == HOST_DONE)
		finish_host(m);
	return 0;
}

/* After a failed installation the packages may look new and not be in use: its needs stay. */
static void take_findings(struct model *m, struct update_host *h, const struct command *c)
{
	if (h->step == HOST_INSTALLING)
		h->installed = m->index;
	if (!h->changed) {
		h->needs = 0;
		STRCPY(h->packages, c->text);
	}
	h->needs |= (uint32_t)c->size;
	set_step(m, h, HOST_WAITING);
}

int apply_report_update(struct model *m, const struct command *c, struct err *ret_err)
{
	struct update_host *h = update_host(&m->update, c->node);

	if (m->update.state != UPDATE_RUNNING || !h || h->index != c->epoch)
		return overtaken(ret_err);
	if (c->ok)
		take_findings(m, h, c);
	else
		stop(m, SAY(model_node_name(m, h->node), ": ", c->text));
	return 0;
}

/* ---- ends ---- */

int apply_update_end(struct model *m, const struct command *c, struct err *ret_err)
{
	if (!is_current(&m->update, c))
		return overtaken(ret_err);
	if (c->ok)
		end(m, UPDATE_DONE, "");
	else
		stop(m, c->reason);
	return 0;
}

/* A host that may be half updated gets no guests before a person says so. */
static void cancel_now(struct model *m, struct update_host *h)
{
	const char *name = h ? model_node_name(m, h->node) : "";

	if (h && h->drained && !h->changed)
		set_drained(m, h, false);
	end(m, UPDATE_CANCELLED,
	    h && h->drained ? SAY(name, " stays in maintenance until: domus node activate ", name)
			    : "");
}

int apply_update_cancel(struct model *m, const struct command *c, struct err *ret_err)
{
	struct update *u = &m->update;
	struct update_host *h = update_present(u);

	if (!update_stands(u))
		return err_set(ret_err, -EINVAL, "no update is under way");
	event_add(m, m->cluster, apply_wanted(m, c, NOTICE(UPDATE_CANCEL_REQUESTED)));
	if (u->state == UPDATE_RUNNING && h && h->changed && !u->cancels)
		u->cancels = true;
	else
		cancel_now(m, h);
	return 0;
}
