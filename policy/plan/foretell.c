/* SPDX-License-Identifier: Apache-2.0
 * Futures with and without what is assumed: what makes the difference is told. */
#include "foretell_priv.h"

#include "policy/events.h"
#include "policy/sites.h"
#include "policy/text.h"

#include "policy/planner.h"

#include <string.h>

#define RING_US (2200 * US_PER_MS)	/* until the others have a ring without a lost node */

/* ---- what is assumed ---- */

static bool is_lost(const struct whatif *what, uint32_t node)
{
	for (size_t i = 0; i < what->n_lost; i++)
		if (what->lost[i] == node)
			return true;
	return false;
}

/* A guarded node, or a slow ring's leader, tells token + 2 x consensus, which is 3.4 token times as a rule. A ring forms in 2.2. */
static int64_t ring_us(const struct play *p, const struct whatif *what)
{
	const struct node *n = what->n_lost ? model_node(p->m, what->lost[0]) : NULL;
	uint32_t ring_ms = n && n->terms.ring_ms ? n->terms.ring_ms : p->m->timing.ring_ms;

	return ring_ms ? ring_ms * US_PER_MS * 22 / 34 : RING_US;
}

/* A node may fail at any moment of the token's round. */
static struct prediction ring_forming(const struct play *p, const struct whatif *what)
{
	int64_t us = ring_us(p, what);

	return (struct prediction){ us, us - us / 8, us + us / 8, false };
}

/* They are down from the beginning; the rest of the cluster hears of it with the new ring. */
static void down_meanwhile(struct play *p, const struct whatif *what)
{
	struct foretold_guest *f;

	vec_each(f, &p->out->guests) {
		const struct guest *g = model_guest(p->m, f->name);

		if (g && !play_is_down(g) && g->desired == DESIRED_RUNNING && is_lost(what, g->owner.node))
			play_add_down(f, ring_forming(p, what));
	}
}

/* A ring without them, and a new term. */
static void lose(struct play *p, const struct whatif *what)
{
	VEC(struct apply_member) members = { 0 };
	VEC(uint32_t) ring = { 0 };
	const struct model_member *member;
	struct apply_at at;
	const uint32_t *id;

	p->out->majority = majority_without(p->m, what->lost, what->n_lost);
	vec_each(member, &p->m->members)
		if (!is_lost(what, member->node))
			vec_push(&members, (struct apply_member){ member->node, member->incarnation });
	vec_each(id, &p->m->ring)
		if (!is_lost(what, *id))
			vec_push(&ring, *id);
	down_meanwhile(p, what);
	play_pass(p, ring_forming(p, what));
	p->done_us = p->now_us;
	at = play_next(p);
	at.term++;
	model_open(p->m, &at, &(struct apply_open){ members.v, members.n, ring.v, ring.n, NULL, 0, 0 });
	play_seen(p);
	vec_free(&members);
	vec_free(&ring);
}

static int give_orders(struct play *p, const struct whatif *what, struct err *ret_err)
{
	int rc = 0;

	for (size_t i = 0; i < what->n_orders && rc == 0; i++) {
		struct apply_at at = play_next(p);

		rc = model_apply(p->m, &at, &what->orders[i], ret_err);
		play_seen(p);
	}
	return rc;
}

/* ---- beginning and end ---- */

static bool is_on_drained(const struct play *p, const struct guest *g)
{
	const struct node *n = model_node(p->m, g->owner.node);

	return n && n->state == NODE_MAINTENANCE;
}

static void note_before(struct play *p)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(p->m->guests, &it))) {
		struct foretold_guest *f = vec_add(&p->out->guests);

		STRCPY(f->name, g->name);
		f->before = g->owner.node;
	}
}

/* Of a lost guest: no proof would help it. */
static bool lies_on_its_node(const struct model *m, const struct guest *g)
{
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(m->nodes, &it)))
		if (n->id != g->owner.node && !sites_out_of_reach(m, g, n->id))
			return false;
	return true;
}

static void note_after(struct play *p)
{
	struct foretold_guest *f;

	vec_each(f, &p->out->guests) {
		const struct guest *now = model_guest(p->m, f->name);

		if (!now)
			continue;
		f->after = now->owner.node;
		f->state = now->state;
		if (now->timed.boot_ms && play_has_started(p->out, f->name))
			f->boot_us = model_guest(p->from->m, f->name)->timed.boot_ms * US_PER_MS;
		f->manager = now->manager;
		f->left = play_is_down(now) || (now->manager == MANAGER_NOBODY && f->before && !f->after);
		f->stays = is_on_drained(p, now);
		if (f->left && p->out->majority.missing)
			STRCPY(f->why, "no guest is started without the majority");
		else if (now->state == GUEST_LOST && lies_on_its_node(p->m, now))
			STRCPY(f->why, SAY("only ", model_node_name(p->m, now->owner.node), " reaches its disks: it waits for that node"));
		else if (now->reasons.n)
			STRCPY(f->why,
			       SAY(event_sentence(p->m, &now->reasons.v[now->reasons.n - 1].body)
					   .text));
	}
	p->out->ends_us = p->done_us - p->began_us;
	p->out->ends_low_us = p->out->ends_us > p->sooner_us ? p->out->ends_us - p->sooner_us : 0;
	p->out->ends_high_us = p->out->ends_us + p->later_us;
}

int play(const struct play_from *from, const struct whatif *what, struct foretold *ret, struct err *ret_err)
{
	struct foretold out = { .index = from->m->index, .sum = UINT64_C(14695981039346656037) };
	struct play p = { .from = from, .m = model_copy(from->m), .conf = from->conf,
			  .began_us = from->now_us,
			  .now_us = from->now_us, .done_us = from->now_us, .out = &out };
	int rc;

	note_before(&p);
	play_begin_requested(&p);
	rc = give_orders(&p, what, ret_err);
	if (rc == 0 && what->n_lost)
		lose(&p, what);
	if (rc == 0) {
		if (out.majority.missing)
			out.at_rest = true;
		else
			play_on(&p);
		note_after(&p);
		*ret = out;
	} else {
		foretold_free(&out);
	}
	vec_free(&p.due);
	planner_free(p.planner);
	model_free(p.m);
	return rc;
}

/* ---- what makes the difference ---- */

static bool has_step(const struct foretold *f, const struct foretold_step *like)
{
	const struct foretold_step *s;

	vec_each(s, &f->steps)
		if (s->kind == like->kind && s->from == like->from && s->to == like->to && !strcmp(s->subject, like->subject))
			return true;
	return false;
}

static bool is_ordered(const struct whatif *what, const char *guest)
{
	for (size_t i = 0; i < what->n_orders; i++)
		if (!strcmp(what->orders[i].name, guest))
			return true;
	return false;
}

/* Of a node that is assumed to be lost or emptied: a guest that fares badly is told of, even if it does so anyway. */
static bool is_stranded(const struct whatif *what, const struct foretold_guest *g)
{
	bool concerned = is_lost(what, g->before);

	for (size_t i = 0; i < what->n_orders; i++) {
		const struct command *c = &what->orders[i];

		concerned |= (c->kind == CMD_NODE_DRAIN || c->kind == CMD_NODE_SHUTDOWN) && c->node == g->before;
	}
	return concerned && (g->left || g->stays);
}

static bool is_moved(const struct foretold *f, const char *guest)
{
	const struct foretold_step *s;

	vec_each(s, &f->steps)
		if (!s->anyway && s->kind != CMD_FENCE && s->kind != CMD_GUARD_EXPIRED && !strcmp(s->subject, guest))
			return true;
	return false;
}

static bool ends_alike(const struct foretold_guest *a, const struct foretold_guest *b)
{
	return a->after == b->after && a->state == b->state && a->left == b->left && a->stays == b->stays;
}

/* @anyway is what comes without what was assumed. */
static void keep_difference(struct foretold *f, const struct foretold *anyway, const struct whatif *what)
{
	struct foretold_step *s;
	size_t n = 0;

	vec_each(s, &f->steps)
		s->anyway = has_step(anyway, s);
	for (size_t i = 0; i < f->guests.n; i++) {
		const struct foretold_guest *g = &f->guests.v[i];

		if (!ends_alike(g, &anyway->guests.v[i]) || is_ordered(what, g->name) || is_moved(f, g->name) || is_stranded(what, g))
			f->guests.v[n++] = *g;
	}
	f->guests.n = n;
}

int foretell(const struct model *m, const struct ha_conf *conf, int64_t now_us, const struct whatif *what,
	     struct foretold *ret, struct err *ret_err)
{
	const struct play_from from = { .m = m, .conf = conf, .now_us = now_us };
	struct foretold anyway = { 0 };
	int rc = play(&from, what, ret, ret_err);

	if (rc < 0)
		return rc;
	play(&from, &(struct whatif){ 0 }, &anyway, NULL);
	keep_difference(ret, &anyway, what);
	foretold_free(&anyway);
	return 0;
}

void foretold_free(struct foretold *f)
{
	vec_free(&f->steps);
	vec_free(&f->guests);
}
