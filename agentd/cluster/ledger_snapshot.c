/* SPDX-License-Identifier: Apache-2.0
 * Snapshots: what takes the place of the log's beginning, in memory, on disk, and on the way to
 * those whose log ends before it (rules L12, L13).
 *
 * Only what is committed and applied goes into one. Its bytes: a version, the voters' record,
 * the index at which each voter was admitted, the state. They are the same on every node, so that
 * a transfer can go on from another one. */
#include "ledger_priv.h"

#include <errno.h>

#define VERSION        1
#define ENTRY_OVERHEAD 128 /* of an entry in memory, about */
#define PARTS_MAX      8   /* of one answer */

/* While somebody fetches, a new snapshot would make it begin anew, so the log may grow. */
#define SERVING_TICKS	25
#define SERVING_LONGER	8

static void bytes_out(const struct base *b, const void *state, size_t len, struct buf *out)
{
	_cleanup_(buf_free) struct buf voters = { 0 };

	ledger_voters_out(&b->voters, &voters);
	wire_put_u8(out, VERSION);
	wire_put_bytes(out, voters.data, voters.len);
	for (size_t i = 0; i < b->voters.n; i++)
		wire_put_u64(out, b->admitted[i]);
	buf_add(out, state, len);
}

/* 0, -EBADMSG, or -EPROTO: of a newer version. What the state is made of is not looked at here. */
static int bytes_in(const void *data, size_t size, struct base *ret)
{
	struct wire w = wire_reader(data, size);
	struct base b = *ret;
	const void *voters;
	size_t len;
	uint8_t version = wire_u8(&w);

	if (version != VERSION)
		return version > VERSION ? -EPROTO : -EBADMSG;
	voters = wire_bytes(&w, ORDER_MESSAGE_MAX, &len);
	if (w.failed || ledger_voters_in(voters, len, &b.voters) < 0)
		return -EBADMSG;
	for (size_t i = 0; i < b.voters.n; i++) {
		b.admitted[i] = wire_u64(&w);
		if (b.admitted[i] == 0 || b.admitted[i] > b.index)
			return -EBADMSG;
	}
	b.state_at = size - wire_left(&w);
	if (w.failed)
		return -EBADMSG;
	*ret = b;
	return 0;
}

/* FNV-1a: finds accidents, and tells snapshots apart. */
static uint64_t snapshot_sum(uint64_t index, uint64_t term, const struct buf *bytes)
{
	const uint64_t prime = UINT64_C(0x100000001b3);
	uint64_t sum = (((UINT64_C(0xcbf29ce484222325) ^ index) * prime) ^ term) * prime;

	for (size_t i = 0; i < bytes->len; i++)
		sum = (sum ^ (uint8_t)bytes->data[i]) * prime;
	return sum;
}

int snapshot_load(struct ledger_snapshot *s, struct base *ret)
{
	struct base b = { .index = s->index, .term = s->term, .voted = s->voted };
	int rc = 0;

	if (s->index > 0) {
		buf_add(&b.bytes, s->data, s->len);
		b.sum = snapshot_sum(b.index, b.term, &b.bytes);
		rc = bytes_in(s->data, s->len, &b);
	}
	mem_freep(&s->data);
	*ret = b;
	return rc;
}

bool snapshot_read(const struct fetched *f, struct base *b)
{
	return snapshot_sum(f->index, f->term, &f->bytes) == f->sum &&
	       bytes_in(f->bytes.data, f->bytes.len, b) == 0;
}

/* From the base on the log's length is counted anew. */
static void count_from(struct ledger *l, uint64_t index)
{
	l->snapshot.long_from = index;
	l->snapshot.long_bytes = 0;
}

void snapshot_restore(struct ledger *l, struct step *s)
{
	struct ledger_effect *e = vec_add(s->out);

	e->kind = LEDGER_RESTORE;
	e->index = l->log.base.index;
	e->state = l->log.base.bytes.data + l->log.base.state_at;
	e->state_len = l->log.base.bytes.len - l->log.base.state_at;
	log_restart_at_base(l);
	digest_reset(l);
	count_from(l, l->log.base.index);
	voters_note_committed(l, &l->log.base.voters);
}

/* ---- taking one ---- */

void snapshot_count(struct ledger *l, const struct ledger_entry *applied)
{
	l->snapshot.long_bytes += applied->len + ENTRY_OVERHEAD;
}

/* Longer than the snapshot: else a large state would be written over and over. */
static bool log_is_long(const struct ledger *l)
{
	unsigned int longer = l->snapshot.serving_ticks > 0 ? SERVING_LONGER : 1;
	uint64_t entries = l->log.applied - l->snapshot.long_from;

	if (l->conf.log_entries > 0)
		return entries >= l->conf.log_entries * longer;
	return l->snapshot.long_bytes >= l->log.base.bytes.len &&
	       (entries >= LEDGER_LOG_ENTRIES * longer ||
		l->snapshot.long_bytes >= (size_t)LEDGER_LOG_BYTES * longer);
}

static void snapshot_ask(struct ledger *l, struct step *s)
{
	if (l->snapshot.asked || l->log.applied <= l->log.base.index)
		return;
	l->snapshot.asked = true;
	vec_add(s->out)->kind = LEDGER_SNAPSHOT;
}

/* Never of a state that is known not to be the others', or may be the wrong one: the log makes it right again. */
void snapshot_review(struct ledger *l, struct step *s)
{
	if (!l->repair.needed && l->digest.tie_at == 0 && log_is_long(l))
		snapshot_ask(l, s);
}

void snapshot_hold(struct ledger *l)
{
	l->snapshot.serving_ticks = SERVING_TICKS;
}

void snapshot_tick(struct ledger *l)
{
	if (l->snapshot.serving_ticks > 0)
		l->snapshot.serving_ticks--;
}

static size_t records_upto(const struct ledger *l, uint64_t index)
{
	size_t n = 0;

	while (n < l->log.records.n && l->log.records.v[n] <= index)
		n++;
	return n;
}

/* What the base will be when the log is dropped up to @index; without its bytes. */
static struct base base_at(const struct ledger *l, uint64_t index)
{
	size_t n = records_upto(l, index);
	struct base b = { .index = index,
			  .term = log_term(l, index),
			  .voted = log_voted(l, index),
			  .voters = l->log.base.voters };

	if (n > 0) {
		ledger_entry_voters(log_get(l, l->log.records.v[n - 1]), &b.voters);
	}
	for (size_t i = 0; i < b.voters.n; i++)
		b.admitted[i] = log_admitted_by(l, n, b.voters.v[i].node,
						   &b.voters.v[i].store);
	return b;
}

void snapshot_set_base(struct ledger *l, struct base *b)
{
	b->sum = snapshot_sum(b->index, b->term, &b->bytes);
	log_set_base(l, b);
	count_from(l, b->index);
}

static void serve_repair(struct ledger *l, struct step *s)
{
	const struct member *to = ledger_member(l, l->snapshot.repair_for);
	struct ledger_msg m = { .type = MSG_FETCH, .fetch = { .from = l->snapshot.repair_from } };

	l->snapshot.repair_for = 0;
	if (to && l->catchup.follow == FOLLOW_CAUGHT_UP && l->log.base.index >= m.fetch.from)
		snapshot_serve(l, s, to, &m);
}

void ledger_snapshot(struct ledger *l, const void *state, size_t len, struct mono now,
		     ledger_effects *out)
{
	struct step s = { .now = now, .out = out };
	struct base b;

	l->snapshot.asked = false;
	if (l->log.applied <= l->log.base.index || l->repair.needed)
		return;
	b = base_at(l, l->log.applied);
	bytes_out(&b, NULL, 0, &b.bytes);
	b.state_at = b.bytes.len;
	if (len > SNAPSHOT_BYTES_MAX - b.state_at) {
		ledger_alarm(l, &s, ALARM_SNAPSHOT, l->conf.node,
			     "the state of the cluster has %zu bytes, too many for a snapshot: the "
			     "ledger grows until there are fewer guests",
			     len);
		buf_free(&b.bytes);
		count_from(l, l->log.applied);
		return;
	}
	buf_add(&b.bytes, state, len);
	snapshot_set_base(l, &b);
	serve_repair(l, &s);
	log_write(l, &s, false);
}

int snapshot_import(struct ledger *l, struct step *s, const struct ledger_origin *o,
		    struct err *ret_err)
{
	struct base b = { .index = o->index,
			  .term = o->term,
			  .voted = true,
			  .admitted = { o->index },
			  .voters = { .n = 1, .v = { { .node = l->conf.node, .votes = 1, .store = l->log.store } } } };

	if (o->index == 0 || o->index > LEDGER_ORIGIN_MAX || o->term == 0 ||
	    o->term > LEDGER_ORIGIN_MAX)
		return err_set(ret_err, -EINVAL, "its index or its term is out of range");
	STRCPY(b.voters.v[0].name, l->conf.name);
	bytes_out(&b, NULL, 0, &b.bytes);
	b.state_at = b.bytes.len;
	if (o->len > SNAPSHOT_BYTES_MAX - b.state_at) {
		buf_free(&b.bytes);
		return err_set(ret_err, -EFBIG, "its state has %zu bytes, too many for a snapshot", o->len);
	}
	buf_add(&b.bytes, o->state, o->len);
	snapshot_set_base(l, &b);
	snapshot_restore(l, s);
	return 0;
}

/* ---- giving it to others ---- */

size_t snapshot_part_room(const struct ledger *l)
{
	bool small = l->conf.part_bytes > 0 && l->conf.part_bytes < LEDGER_ENTRIES_ROOM;

	return small ? l->conf.part_bytes : LEDGER_ENTRIES_ROOM;
}

static void say_part(struct ledger *l, struct step *s, const struct member *to, uint64_t from,
		     size_t at, bool final)
{
	size_t left = l->log.base.bytes.len - at;
	struct ledger_msg m = { .type = MSG_SNAPSHOT,
				.snapshot = { .to = to->node,
					      .from = from,
					      .index = l->log.base.index,
					      .term = l->log.base.term,
					      .sum = l->log.base.sum,
					      .total = (uint32_t)l->log.base.bytes.len,
					      .at = (uint32_t)at,
					      .data = l->log.base.bytes.data + at } };

	m.snapshot.len = left < snapshot_part_room(l) ? left : snapshot_part_room(l);
	m.snapshot.final = final || left <= snapshot_part_room(l);
	ledger_say(l, s, LEDGER_CLASS_TRANSFER, &m);
}

void snapshot_serve(struct ledger *l, struct step *s, const struct member *to,
		    const struct ledger_msg *fetch)
{
	size_t at = fetch->fetch.snapshot == l->log.base.index ? fetch->fetch.at : 0;

	for (unsigned int part = 1; part <= PARTS_MAX && at < l->log.base.bytes.len; part++) {
		say_part(l, s, to, fetch->fetch.from, at, part == PARTS_MAX);
		at += snapshot_part_room(l);
	}
}

static bool may_serve(const struct ledger *l, const struct msg_fetch *f)
{
	return f->from <= l->log.applied && !l->repair.needed;
}

/* One that is new enough is there, or is made: then it goes to whoever asked last. */
void snapshot_on_repair_fetch(struct ledger *l, struct step *s, struct member *from, const struct ledger_msg *m)
{
	if (!may_serve(l, &m->fetch))
		return;
	if (l->log.base.index >= m->fetch.from) {
		snapshot_serve(l, s, from, m);
		return;
	}
	l->snapshot.repair_for = from->node;
	l->snapshot.repair_from = m->fetch.from;
	snapshot_ask(l, s);
}
