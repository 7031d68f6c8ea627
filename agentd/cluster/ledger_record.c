/* SPDX-License-Identifier: Apache-2.0
 * The payloads that the ledger itself understands: the voters' record, who was there at an OPEN,
 * and entries. */
#include "ledger_msg.h"

#include "base/mem.h"

#include <errno.h>

#define VOTES_MAX 10

/* Beside its votes, so that records without an arbiter look as they did before there were any. */
#define VOTES_ARBITER (UINT32_C(1) << 31)

static void voter_in(struct wire *w, struct ledger_voter *v)
{
	v->node = wire_u32(w);
	v->votes = wire_u32(w);
	v->arbiter = v->votes & VOTES_ARBITER;
	v->votes &= ~VOTES_ARBITER;
	v->store = wire_id(w);
	wire_str(w, v->name, sizeof(v->name));
}

static bool voter_sound(const struct ledger_voter *v, uint32_t after)
{
	return v->node > after && v->votes <= VOTES_MAX && !id_is_none(&v->store);
}

bool ledger_voters_two(const struct ledger_voters *v)
{
	uint32_t votes = 0;
	size_t n = 0;

	for (size_t i = 0; i < v->n; i++) {
		if (v->v[i].votes == 0)
			continue;
		if (n++ > 0 && v->v[i].votes != votes)
			return false;
		votes = v->v[i].votes;
	}
	return n == 2;
}

/* What follows the voters is there only when it is not zero. */
#define VOTERS_PAIR 1

static int flags_in(struct wire *w, struct ledger_voters *v)
{
	if (wire_left(w) == 0)
		return 0;
	if (wire_u8(w) != VOTERS_PAIR || !ledger_voters_two(v))
		return -EBADMSG;
	v->pair = true;
	return 0;
}

int ledger_voters_in(const void *data, size_t len, struct ledger_voters *ret)
{
	struct wire w = wire_reader(data, len);
	struct ledger_voters v = { .n = wire_u16(&w) };
	uint32_t before = 0, votes = 0;

	if (v.n > LEDGER_VOTERS_MAX)
		return -EBADMSG;
	for (size_t i = 0; i < v.n; i++) {
		voter_in(&w, &v.v[i]);
		if (!voter_sound(&v.v[i], before))
			return -EBADMSG;
		before = v.v[i].node;
		votes += v.v[i].votes;
	}
	if (w.failed || votes == 0 || flags_in(&w, &v) < 0 || !wire_done(&w))
		return -EBADMSG;
	*ret = v;
	return 0;
}

void ledger_voters_out(const struct ledger_voters *v, struct buf *out)
{
	wire_put_u16(out, (uint16_t)v->n);
	for (size_t i = 0; i < v->n; i++) {
		wire_put_u32(out, v->v[i].node);
		wire_put_u32(out, v->v[i].votes | (v->v[i].arbiter ? VOTES_ARBITER : 0));
		wire_put_id(out, &v->v[i].store);
		wire_put_str(out, v->v[i].name);
	}
	if (v->pair)
		wire_put_u8(out, VOTERS_PAIR);
}

static int open_members_in(struct wire *w, struct ledger_open *o)
{
	uint32_t before = 0;

	o->n_members = wire_u16(w);
	if (o->n_members > ORDER_MEMBERS_MAX)
		return -EBADMSG;
	for (size_t i = 0; i < o->n_members; i++) {
		o->members[i].node = wire_u32(w);
		o->members[i].incarnation = wire_id(w);
		if (o->members[i].node <= before)
			return -EBADMSG;
		before = o->members[i].node;
	}
	return 0;
}

static int open_nodes_in(struct wire *w, struct ledger_open *o)
{
	uint32_t before = 0;

	o->n_nodes = wire_u16(w);
	if (o->n_nodes > ORDER_MEMBERS_MAX)
		return -EBADMSG;
	for (size_t i = 0; i < o->n_nodes; i++) {
		o->nodes[i] = wire_u32(w);
		if (o->nodes[i] <= before)
			return -EBADMSG;
		before = o->nodes[i];
	}
	return 0;
}

static bool has_no_vote(const struct ledger_voters *v, uint32_t node)
{
	for (size_t i = 0; i < v->n; i++) {
		if (v->v[i].node == node)
			return v->v[i].votes == 0;
	}
	return false;
}

/* There only in a term without the majority. */
static int open_proven_in(struct wire *w, struct ledger_open *o)
{
	const void *voters;
	uint32_t before = 0;
	size_t len;

	if (wire_left(w) == 0)
		return 0;
	o->n_proven = wire_u16(w);
	if (o->n_proven == 0 || o->n_proven > LEDGER_VOTERS_MAX)
		return -EBADMSG;
	for (size_t i = 0; i < o->n_proven; i++) {
		o->proven[i].node = wire_u32(w);
		o->proven[i].by = wire_u32(w);
		o->proven[i].proof = (enum ledger_proof)wire_u8(w);
		if (o->proven[i].node <= before || o->proven[i].proof >= LEDGER_PROOF_MAX)
			return -EBADMSG;
		before = o->proven[i].node;
	}
	voters = wire_bytes(w, ENTRY_DATA_MAX, &len);
	if (w->failed || ledger_voters_in(voters, len, &o->voters) < 0)
		return -EBADMSG;
	for (size_t i = 0; i < o->n_proven; i++) {
		if (!has_no_vote(&o->voters, o->proven[i].node))
			return -EBADMSG;
	}
	return 0;
}

int ledger_open_in(const void *data, size_t len, struct ledger_open *ret)
{
	struct wire w = wire_reader(data, len);
	struct ledger_open o = { 0 };

	if (open_members_in(&w, &o) < 0 || open_nodes_in(&w, &o) < 0 || w.failed)
		return -EBADMSG;
	if (wire_left(&w) > 0)
		o.closed_s = wire_u32(&w);
	if (open_proven_in(&w, &o) < 0 || !wire_done(&w))
		return -EBADMSG;
	*ret = o;
	return 0;
}

static void open_proven_out(const struct ledger_open *o, struct buf *out)
{
	_cleanup_(buf_free) struct buf voters = { 0 };

	wire_put_u16(out, (uint16_t)o->n_proven);
	for (size_t i = 0; i < o->n_proven; i++) {
		wire_put_u32(out, o->proven[i].node);
		wire_put_u32(out, o->proven[i].by);
		wire_put_u8(out, (uint8_t)o->proven[i].proof);
	}
	ledger_voters_out(&o->voters, &voters);
	wire_put_bytes(out, voters.data, voters.len);
}

void ledger_open_out(const struct ledger_open *o, struct buf *out)
{
	wire_put_u16(out, (uint16_t)o->n_members);
	for (size_t i = 0; i < o->n_members; i++) {
		wire_put_u32(out, o->members[i].node);
		wire_put_id(out, &o->members[i].incarnation);
	}
	wire_put_u16(out, (uint16_t)o->n_nodes);
	for (size_t i = 0; i < o->n_nodes; i++)
		wire_put_u32(out, o->nodes[i]);
	/* Version 4 leaves the following fields out when they are empty. */
	if (o->closed_s > 0 || o->n_proven > 0)
		wire_put_u32(out, o->closed_s);
	if (o->n_proven > 0)
		open_proven_out(o, out);
}

bool ledger_entry_voters(const struct ledger_entry *e, struct ledger_voters *ret)
{
	struct ledger_open open;

	if (e->kind == ENTRY_VOTERS)
		return ledger_voters_in(e->data, e->len, ret) == 0;
	if (e->kind != ENTRY_OPEN || ledger_open_in(e->data, e->len, &open) < 0 ||
	    open.n_proven == 0)
		return false;
	*ret = open.voters;
	return true;
}

static bool payload_sound(enum entry_kind kind, const void *data, size_t len)
{
	struct ledger_voters voters;
	struct ledger_open open;

	if (kind == ENTRY_VOTERS)
		return ledger_voters_in(data, len, &voters) == 0;
	if (kind == ENTRY_OPEN)
		return ledger_open_in(data, len, &open) == 0;
	return true;
}

#define ENTRY_HEAD_SIZE (8 + 1 + 4 + 16 + 8 + 8 + 4)

int ledger_entry_in(struct wire *w, uint64_t index, struct ledger_entry *ret)
{
	struct ledger_entry e = { .index = index };
	const void *data;

	e.term = wire_u64(w);
	e.kind = (enum entry_kind)wire_u8(w);
	e.id.node = wire_u32(w);
	e.id.incarnation = wire_id(w);
	e.id.nonce = wire_u64(w);
	e.stamp_us = wire_i64(w);
	data = wire_bytes(w, ENTRY_DATA_MAX, &e.len);
	if (w->failed || e.kind >= ENTRY_KIND_MAX || e.term == 0 || e.term >= LEDGER_NUMBER_MAX)
		return -EBADMSG;
	if (!payload_sound(e.kind, data, e.len))
		return -EBADMSG;
	e.data = (void *)data;
	*ret = e;
	return 0;
}

void ledger_entry_out(const struct ledger_entry *e, struct buf *out)
{
	wire_put_u64(out, e->term);
	wire_put_u8(out, (uint8_t)e->kind);
	wire_put_u32(out, e->id.node);
	wire_put_id(out, &e->id.incarnation);
	wire_put_u64(out, e->id.nonce);
	wire_put_i64(out, e->stamp_us);
	wire_put_bytes(out, e->data, e->len);
}

size_t ledger_entry_size(const struct ledger_entry *e)
{
	return ENTRY_HEAD_SIZE + e->len;
}

const struct ledger_voter *voters_find(const struct ledger_voters *v, uint32_t node)
{
	for (size_t i = 0; i < v->n; i++) {
		if (v->v[i].node == node)
			return &v->v[i];
	}
	return NULL;
}

uint32_t voters_votes(const struct ledger_voters *v)
{
	uint32_t votes = 0;

	for (size_t i = 0; i < v->n; i++)
		votes += v->v[i].votes;
	return votes;
}

uint32_t voters_needed(const struct ledger_voters *v)
{
	return voters_votes(v) / 2 + 1;
}

static uint32_t votes_of(const struct ledger_voters *v, uint32_t node)
{
	const struct ledger_voter *voter = voters_find(v, node);

	return voter ? voter->votes : 0;
}

/* Voters of @a that are not the same in @b, store and votes included. */
static size_t differing(const struct ledger_voters *a, const struct ledger_voters *b,
			bool *ret_other_store)
{
	size_t n = 0;

	for (size_t i = 0; i < a->n; i++) {
		const struct ledger_voter *in_b = voters_find(b, a->v[i].node);

		if (in_b && !id_equal(&in_b->store, &a->v[i].store))
			*ret_other_store = true;
		if (!in_b || in_b->votes != a->v[i].votes)
			n++;
	}
	return n;
}

static size_t only_in(const struct ledger_voters *a, const struct ledger_voters *b)
{
	size_t n = 0;

	for (size_t i = 0; i < a->n; i++)
		n += voters_find(b, a->v[i].node) == NULL;
	return n;
}

/*
 * The votes that two majorities, one of each record, can draw on. If that is less than both
 * need, they meet.
 */
static uint32_t votes_in_either(const struct ledger_voters *a, const struct ledger_voters *b)
{
	uint32_t votes = 0;

	for (size_t i = 0; i < a->n; i++) {
		uint32_t other = votes_of(b, a->v[i].node);

		votes += a->v[i].votes > other ? a->v[i].votes : other;
	}
	for (size_t i = 0; i < b->n; i++)
		votes += voters_find(a, b->v[i].node) ? 0 : b->v[i].votes;
	return votes;
}

/*
 * One voter comes, goes or has other votes; none has another store; and every majority of one
 * record meets every one of the other. A pair changes in nothing else than in being one: its half
 * may go on alone, so both have to know that it is none before others count (rule L9).
 */
bool voters_change_fits(const struct ledger_voters *before, const struct ledger_voters *after)
{
	bool other_store = false;
	size_t n = differing(before, after, &other_store) + only_in(after, before);

	if (before->pair || after->pair)
		return n == 0 && !other_store && before->pair != after->pair;
	return n == 1 && !other_store &&
	       voters_needed(before) + voters_needed(after) > votes_in_either(before, after);
}
