/* SPDX-License-Identifier: Apache-2.0
 * A witness of the ledger. */
#include "witness.h"

#include "fail.h"

#include "base/record.h"
#include "cluster/ledger_priv.h"
#include "deeds.h"
#include "states.h"
#include "engine/command.h"
#include "engine/engine_priv.h"
#include "world_priv.h"
#include "policy/events.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COMPARE_EACH   256		/* entries between two comparisons of a node's whole state */
#define STAMP_AHEAD_US (12 * US_PER_S)	/* of the good clocks: ten seconds are allowed (rule L11), and messages take a while */

/* What there was at an index. */
struct noted {
	struct command_id id;
	uint64_t term, sum;
};

struct told {
	struct command_id id;
	uint64_t index;
};

/* An entry that a node has applied. */
struct fresh {
	const struct world_node *by;
	struct ledger_entry entry;	/* its data owned */
};

struct witness {
	struct state *state;
	struct buf bytes;		/* of it, at bytes_index: all nodes come to an index in the same step */
	uint64_t bytes_index;
	VEC(struct noted) log;		/* of index i + 1 */
	struct map *applied;		/* command -> anything */
	struct ledger_voters voters;	/* the last record */
	uint64_t told_event;		/* the last event that is in the world's story */
	struct deeds deeds;
	struct states *states;
	struct map *owners;		/* guest -> struct owner: the last that had one; node 0 when nobody has */
	VEC(struct told) told;		/* not yet looked at */
	VEC(struct fresh) fresh;	/* likewise */
	int64_t good_us;		/* what ledger time may be, at @good_at */
	struct mono good_at;
	struct {
		uint64_t index;		/* up to which it had applied */
		bool leapt;		/* its state came as a whole, and was not compared since */
		uint64_t compared;	/* at which its whole state was */
		uint64_t listed;	/* the last OPEN that has it, in whatever life */
		uint64_t log_last;	/* with @joining: as of check_blank's last look */
		bool joining;
	} nodes[WORLD_NODES_MAX + 1];
};

struct witness *witness_new(void)
{
	struct witness *x = mem_new(struct witness);

	x->state = state_new();
	x->applied = map_new(NULL);
	x->owners = map_new(free);
	x->states = states_new();
	return x;
}

static void fresh_free(struct witness *x)
{
	struct fresh *f;

	vec_each(f, &x->fresh)
		free(f->entry.data);
	vec_clear(&x->fresh);
}

void witness_free(struct witness *x)
{
	if (!x)
		return;
	state_free(x->state);
	buf_free(&x->bytes);
	map_free(x->applied);
	map_free(x->owners);
	states_free(x->states);
	vec_free(&x->log);
	fresh_free(x);
	vec_free(&x->fresh);
	vec_free(&x->told);
	free(x);
}

const struct model *witness_model(const struct witness *x)
{
	return state_model(x->state);
}

struct state *witness_state(struct witness *x)
{
	return x->state;
}

/* ---- owners ---- */

/* What an entry was about, as the state was before it. */
struct deed {
	const struct ledger_entry *entry;
	struct command c;		/* kind _INVALID: not a command */
	bool has_op;
	struct operation op;		/* of a report */
};

static const char *stray_in(const struct record_type *type, const struct command *c)
{
	for (size_t i = 0; i < type->n; i++)
		if (!field_is_zero(&type->fields[i], c) && !command_names(c->kind, type->fields[i].key))
			return type->fields[i].key;
	return NULL;
}

/* The key of a field that @c has and its kind does not name; NULL: none. */
static const char *command_stray(const struct command *c)
{
	struct command rest = *c;

	rest.reason[0] = '\0';
	rest.actor = (struct actor){ 0 };
	rest.as_of = rest.by_task = 0;
	return stray_in(&command_record, &rest) ?: stray_in(&command_lists, c);
}

static struct deed deed_of(struct witness *x, const struct ledger_entry *e)
{
	struct deed d = { .entry = e };
	const struct operation *op;
	struct err err;

	if (e->kind != ENTRY_COMMAND || command_in(e->data, e->len, &d.c, &err) < 0) {
		d.c = (struct command){ .kind = COMMAND_KIND_INVALID };
		return d;
	}
	if (command_stray(&d.c))
		world_fail("a command %s has a %s that command_list.h does not name", command_kind_text(d.c.kind), command_stray(&d.c));
	op = d.c.kind == CMD_REPORT_DONE ? model_operation(witness_model(x), d.c.operation) : NULL;
	d.has_op = op != NULL;
	if (op)
		d.op = *op;
	return d;
}

/* The owner itself says so, in that very life and of that very grant. */
static bool reported(const struct deed *d, const struct owner *was)
{
	const struct command_id *by = &d->entry->id;

	if (d->c.kind == COMMAND_KIND_INVALID || !owner_is(was, by->node, &by->incarnation))
		return false;
	if (d->c.kind == CMD_REPORT_ENDED)
		return d->c.epoch == was->epoch;
	return d->has_op && d->op.epoch == was->epoch && owner_is(was, d->op.node, &d->op.incarnation);
}

/* A node that leaves the cluster goes with the proof of its end: then the entry alone says which life that was. */
static bool proves(const struct deed *d, uint32_t node, const struct id *life)
{
	if (d->has_op && d->op.kind == OP_FENCE)
		return d->c.ok && d->op.victim == node && id_equal(&d->op.victim_incarnation, life);
	if (d->c.kind == CMD_GUARD_EXPIRED)
		return d->c.node == node;
	return d->c.kind == CMD_NODE_CONFIRM_OFF && d->c.node == node && id_equal(&d->c.incarnation, life);
}

/* That very life is over: it was proven, or its node is in another one. */
static bool proven(const struct model *m, const struct deed *d, const struct owner *was)
{
	const struct node *n = model_node(m, was->node);

	if (!n)
		return proves(d, was->node, &was->incarnation);
	return (n->proof.kind != PROOF_NONE && id_equal(&n->proof.incarnation, &was->incarnation)) ||
	       (!id_is_none(&n->incarnation) && !id_equal(&n->incarnation, &was->incarnation));
}

static bool handed_over(const struct guest *g)
{
	const struct owner *to = &g->move.target;

	return g->move.sent && g->move.loaded && owner_is(&g->owner, to->node, &to->incarnation) && g->owner.epoch == to->epoch;
}

static bool same_owner(const struct owner *a, const struct owner *b)
{
	return a->node == b->node && a->epoch == b->epoch && id_equal(&a->incarnation, &b->incarnation);
}

static void check_owner(struct world *w, const struct deed *d, const struct guest *g)
{
	struct witness *x = w->witness;
	struct owner *was = map_get(x->owners, g->name);

	if (!was) {
		was = mem_new(struct owner);
		map_put(x->owners, g->name, was);
	}
	if (same_owner(was, &g->owner))
		return;
	if (was->node && !handed_over(g) && !reported(d, was) && !proven(witness_model(x), d, was))
		world_break(w, "guest %s was taken from n%u without a proof, at %" PRIu64 " (%s)", g->name, was->node, d->entry->index,
			    command_kind_text(d->c.kind));
	if (g->owner.node && model_node(witness_model(x), g->owner.node)->arbiter && !handed_over(g))
		world_break(w, "guest %s was given to n%u, an arbiter, at %" PRIu64, g->name, g->owner.node, d->entry->index);
	if (g->owner.node && g->owner.epoch > d->entry->index)
		world_break(w, "guest %s was given to n%u for an epoch that is yet to come", g->name, g->owner.node);
	*was = g->owner;
}

static void check_owners(struct world *w, const struct deed *d)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(witness_model(w->witness)->guests, &it)))
		check_owner(w, d, g);
}

/* A proof says that a life of a node is over: nobody must be in it. */
static void check_proofs(struct world *w, const struct deed *d)
{
	uint64_t index = d->entry->index;

	for (uint32_t i = 1; i <= w->n_nodes; i++) {
		const struct node *n = model_node(witness_model(w->witness), i);
		const struct world_node *really = &w->nodes[i];
		bool now = n ? n->proof.kind != PROOF_NONE && n->proof.index == index &&
				       id_equal(&n->proof.incarnation, &really->incarnation)
			     : proves(d, i, &really->incarnation);

		if (now && d->c.kind == CMD_GUARD_EXPIRED)
			world_guard_expired(&w->nodes[i]);
		else if (now && really->powered && !world_lied_about(w, i))
			world_break(w, "n%u is proven off at %" PRIu64 " (%s), and is not", i, index, command_kind_text(d->c.kind));
	}
}

/* ---- voters ---- */

static bool holds_nothing(const struct model *m, const struct node *n)
{
	struct map_iter guests = { 0 }, ops = { 0 };
	const struct operation *op;
	const struct guest *g;

	while ((g = map_next(m->guests, &guests)))
		if (g->owner.node == n->id || g->move.target.node == n->id)
			return false;
	while ((op = map_next(m->operations, &ops)))
		if (op->node == n->id)
			return false;
	return true;
}

/* Who is to go has nothing, and is given nothing. */
static void check_going(struct world *w, const struct deed *d)
{
	const struct model *m = witness_model(w->witness);
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(m->nodes, &it)))
		if (n->going && !holds_nothing(m, n))
			world_break(w, "%s is to leave the cluster and has something, at %" PRIu64 " (%s)", n->name, d->entry->index,
				    command_kind_text(d->c.kind));
}

/* A term without the majority takes votes, from the same voters, and leaves no pair (rule L9). */
static bool only_takes_votes(const struct ledger_voters *before, const struct ledger_voters *now)
{
	if (now->pair || now->n != before->n)
		return false;
	for (size_t i = 0; i < now->n; i++) {
		const struct ledger_voter *a = &before->v[i], *b = &now->v[i];

		if (a->node != b->node || !id_equal(&a->store, &b->store) || (b->votes && b->votes != a->votes))
			return false;
	}
	return true;
}

/* So many that nobody can say which state is right. */
static bool too_many_flipped(const struct world *w)
{
	const struct ledger_voters *v = &w->witness->voters;
	size_t flipped = 0;

	for (size_t i = 0; i < v->n; i++)
		flipped += w->nodes[v->v[i].node].flipped;
	return flipped > 0 && 2 * flipped >= v->n;
}

/* One voter comes or goes at a time (rule L8). */
static void check_record(struct world *w, const struct ledger_entry *e)
{
	struct ledger_voters *last = &w->witness->voters, now;

	if (!ledger_entry_voters(e, &now))
		return;
	if (last->n && !(e->kind == ENTRY_OPEN ? only_takes_votes(last, &now) : voters_change_fits(last, &now)))
		world_break(w, "the voters' record at %" PRIu64 " changes more than one voter", e->index);
	stores_record(w, last, &now, e->index);
	*last = now;
	w->excused |= too_many_flipped(w);
}

const struct ledger_voters *witness_voters(const struct witness *x)
{
	return &x->voters;
}

void world_born_anew(struct world *w)
{
	w->witness->voters.n = 0;
	w->born_at = w->witness->log.n;
}

/* A proof is about the last term in which a life was a member, and void when a later OPEN lists that life: lies show it. */
static void check_proof_terms(struct world *w, const struct deed *d)
{
	struct witness *x = w->witness;
	const struct model *m = witness_model(x);
	const struct model_member *member;

	if (d->has_op && d->op.kind == OP_FENCE) {
		const struct node *n = model_node(m, d->op.victim);

		if (n && n->proof.kind != PROOF_NONE && n->proof.index == d->entry->index && x->nodes[n->id].listed > d->op.id)
			world_break(w, "n%u is proven off by a fencing from before it was seen last", n->id);
	}
	vec_each(member, &m->members) {
		const struct node *n = model_node(m, member->node);

		if (d->entry->kind == ENTRY_OPEN && !id_is_none(&member->incarnation) && member->node <= WORLD_NODES_MAX)
			x->nodes[member->node].listed = d->entry->index;
		if (d->entry->kind == ENTRY_OPEN && n && n->proof.kind != PROOF_NONE &&
		    id_equal(&n->proof.incarnation, &member->incarnation))
			world_break(w, "n%u is here, and the proof that it is off stands", n->id);
	}
}

/* ---- entries ---- */

static uint64_t sum_of(const struct ledger_entry *e)
{
	const unsigned char *p = e->data;
	uint64_t sum = UINT64_C(14695981039346656037) + e->kind;

	for (size_t i = 0; i < e->len; i++)
		sum = (sum ^ p[i]) * UINT64_C(1099511628211);
	return sum;
}

static void check_once(struct world *w, const struct ledger_entry *e, bool fresh)
{
	struct witness *x = w->witness;
	char key[64], text[ID_TEXT_SIZE];

	if (e->kind != ENTRY_COMMAND || !fresh)
		return;
	snprintf(key, sizeof(key), "%u/%s/%" PRIu64, e->id.node, id_text(&e->id.incarnation, text), e->id.nonce);
	if (map_get(x->applied, key))
		world_break(w, "a command of n%u was applied twice, the second time at %" PRIu64, e->id.node, e->index);
	map_put(x->applied, key, x);
}

/* What is promised to guests is there. */
static void check_room(struct world *w)
{
	const struct model *m = witness_model(w->witness);
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(m->nodes, &it)))
		if (n->memory_mib && model_memory_used(m, n->id) > n->memory_mib)
			world_break(w, "%s has promised more memory than it has", n->name);
}

/* Two that fence each other would both be off. */
static void check_fencing(struct world *w)
{
	const struct model *m = witness_model(w->witness);
	struct map_iter it = { 0 };
	const struct operation *op;

	while ((op = map_next(m->operations, &it))) {
		const struct node *by = op->kind == OP_FENCE ? model_node(m, op->node) : NULL;
		const struct operation *back = by ? model_operation(m, by->fence_operation) : NULL;

		if (back && back->node == op->victim)
			world_break(w, "n%u and n%u fence each other", op->node, op->victim);
	}
}

/* The second highest of the nodes' clocks: one alone that is wrong must not move ledger time. Half of two voters has no other. */
static int64_t good_clock_us(const struct world *w)
{
	int64_t first = INT64_MIN, second = INT64_MIN;

	for (uint32_t i = 1; i <= w->n_nodes; i++) {
		int64_t wall = w->nodes[i].env.ops->wall(w->nodes[i].env.ctx).us;

		if (wall > first) {
			second = first;
			first = wall;
		} else if (wall > second) {
			second = wall;
		}
	}
	return w->n_nodes < 3 || w->witness->voters.n < 3 ? first : second;
}

/* Ledger time goes on from where it was though the clocks are set back, by clocks that may be a little too fast. */
void witness_clocks(struct world *w)
{
	struct witness *x = w->witness;
	int64_t since_us = mono_diff_us(env_now(&w->env), x->good_at), good_us = good_clock_us(w);

	x->good_us += since_us + since_us / 16;
	if (x->good_us < good_us)
		x->good_us = good_us;
	x->good_at = env_now(&w->env);
}

static void check_time(struct world *w, int64_t before_us)
{
	struct witness *x = w->witness;
	int64_t now_us = witness_model(x)->time_us;

	witness_clocks(w);
	if (now_us < before_us)
		world_break(w, "ledger time has gone back");
	if (now_us > x->good_us + STAMP_AHEAD_US)
		world_break(w, "ledger time follows a clock that is wrong");
}

static void tell_events(struct world *w)
{
	const struct model *m = witness_model(w->witness);
	const struct event *event;

	if (m->events.n && m->events.v[m->events.n - 1].seq == w->witness->told_event)
		return;
	vec_each(event, &m->events) {
		if (event->seq <= w->witness->told_event)
			continue;
		world_tell_event(w, event->subject, event_sentence(m, &event->body).text);
		w->witness->told_event = event->seq;
	}
}

void witness_entry(struct world *w, const struct ledger_entry *e)
{
	struct witness *x = w->witness;
	struct deed d = deed_of(x, e);
	const struct command *c = d.c.kind == COMMAND_KIND_INVALID ? NULL : &d.c;
	int64_t time_us = witness_model(x)->time_us;
	struct state_result r;

	deeds_before(&x->deeds, witness_model(x), c, &e->id);
	r = state_apply(x->state, e);
	vec_push(&x->log, (struct noted){ e->id, e->term, sum_of(e) });
	check_once(w, e, r.fresh);
	check_owners(w, &d);
	check_proofs(w, &d);
	check_going(w, &d);
	check_record(w, e);
	check_proof_terms(w, &d);
	check_room(w);
	check_fencing(w);
	check_time(w, time_us);
	deeds_after(&x->deeds, w, witness_model(x), c, c && r.fresh && !r.err.code);
	tell_events(w);
	states_look(x->states, w, witness_model(x), c && r.fresh && !r.err.code ? c : NULL, d.has_op ? &d.op : NULL);
	if (c)
		command_free(&d.c);
}

bool witness_has(const struct witness *x, const struct ledger_entry *e)
{
	const struct noted *noted = e->index <= x->log.n ? &x->log.v[e->index - 1] : NULL;

	return noted && noted->term == e->term && noted->sum == sum_of(e) && command_id_equal(&noted->id, &e->id);
}

static void check_entry(struct world *w, const struct world_node *n, const struct ledger_entry *e)
{
	if (!witness_has(w->witness, e))
		world_break(w, "%s has another entry at %" PRIu64 " than others had", n->name, e->index);
}

/* ---- looking ---- */

/* As in a snapshot: all that is replicated stands in it (test_state sees to that), and equal states give equal bytes. */
static const struct buf *bytes_of(struct witness *x)
{
	if (x->bytes_index != x->log.n) {
		buf_clear(&x->bytes);
		state_out(x->state, &x->bytes);
		x->bytes_index = x->log.n;
	}
	return &x->bytes;
}

static bool any_flipped(const struct world *w)
{
	for (uint32_t i = 1; i <= w->n_nodes; i++)
		if (w->nodes[i].flipped)
			return true;
	return false;
}

/*
 * A state that is wrong was handed on before anybody had compared it: known to be possible. With the right
 * one in a minority nobody can make it good.
 */
static bool was_handed_on(struct world *w, struct world_node *n, bool leapt)
{
	if (!leapt || !any_flipped(w))
		return false;
	n->flipped = true;
	w->excused |= too_many_flipped(w);
	return true;
}

/* Of one whose memory was changed it is seen here that it is right again. */
static void check_state(struct world *w, struct world_node *n, bool leapt)
{
	const struct buf *mine = bytes_of(w->witness);
	_cleanup_(buf_free) struct buf its = { 0 };

	buf_reserve(&its, mine->len);
	state_out(n->engine->state, &its);
	if (mine->len == its.len && !memcmp(mine->data, its.data, its.len))
		n->flipped = false;
	else if (!n->flipped && !was_handed_on(w, n, leapt))
		world_break(w, "the state of %s at %" PRIu64 " is not what the ledger says", n->name, engine_model(n->engine)->index);
}

void witness_applied(struct world_node *n, const struct ledger_entry *e)
{
	struct fresh f = { n, *e };

	f.entry.data = mem_dup(e->data, e->len);
	vec_push(&n->w->witness->fresh, f);
}

static void look_at_entry(struct world *w, const struct world_node *n, const struct ledger_entry *e)
{
	struct witness *x = w->witness;

	if (e->index <= x->log.n)
		check_entry(w, n, e);
	else if (e->index == x->log.n + 1)
		witness_entry(w, e);
	else
		world_break(w, "%s has applied %" PRIu64 ", and nobody what is before it", n->name, e->index);
	x->nodes[n->id].leapt |= e->index != x->nodes[n->id].index + 1;
	x->nodes[n->id].index = e->index;
}

static void look_at_fresh(struct world *w)
{
	struct witness *x = w->witness;
	const struct fresh *f;

	vec_each(f, &x->fresh)
		look_at_entry(w, f->by, &f->entry);
	fresh_free(x);
}

/* It walks over records, so only when something of it has changed. */
static void check_blank(struct world *w, const struct world_node *n)
{
	const struct ledger *l = n->engine->ledger;
	uint64_t last = log_last(l);

	if (w->witness->nodes[n->id].log_last == last && w->witness->nodes[n->id].joining == l->self.joining)
		return;
	w->witness->nodes[n->id].log_last = last;
	w->witness->nodes[n->id].joining = l->self.joining;
	if (!l->self.joining && !l->log.failed && log_half_joined(l))
		world_break(w, "the blank store of %s is given entries, and nobody has asked for that", n->name);
}

/* What is not among its entries has come in a snapshot. */
static void look_at(struct world *w, struct world_node *n)
{
	struct witness *x = w->witness;
	uint64_t index = engine_model(n->engine)->index, *compared = &x->nodes[n->id].compared;
	bool *leapt = &x->nodes[n->id].leapt;

	check_blank(w, n);
	if (index > x->log.n)
		world_break(w, "%s has a snapshot up to %" PRIu64 ", which nobody has applied", n->name, index);
	*leapt |= index != x->nodes[n->id].index || n->flipped;
	x->nodes[n->id].index = index;
	if (index == x->log.n && (*leapt || index >= *compared + COMPARE_EACH)) {
		*compared = index;
		check_state(w, n, *leapt);
		*leapt = false;
	}
}

static void look_at_told(struct world *w)
{
	struct witness *x = w->witness;
	const struct told *t;

	vec_each(t, &x->told)
		if (t->index < 1 || t->index > x->log.n || !command_id_equal(&x->log.v[t->index - 1].id, &t->id))
			world_break(w, "n%u said that a command was applied at %" PRIu64 ", and it was not", t->id.node, t->index);
	vec_clear(&x->told);
}

void witness_look(struct world *w)
{
	look_at_fresh(w);
	for (uint32_t i = 1; i <= w->n_nodes; i++)
		if (w->nodes[i].engine && w->nodes[i].engine->ledger)
			look_at(w, &w->nodes[i]);
	look_at_told(w);
}

uint64_t witness_index(const struct witness *x)
{
	return x->log.n;
}

void witness_told(struct world *w, const struct command_id *id, uint64_t index)
{
	vec_push(&w->witness->told, (struct told){ *id, index });
}
