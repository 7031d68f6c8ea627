/* SPDX-License-Identifier: Apache-2.0
 * The ledger's codec: what is written reads back the same; nothing else is taken for a message. */
#include "kit/kit.h"

#include "base/mem.h"
#include "cluster/ledger_msg.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

static struct id an_id(uint8_t b)
{
	struct id id;

	memset(id.b, b, sizeof(id.b));
	return id;
}

static struct ledger_voters three_voters(void)
{
	struct ledger_voters v = { .n = 3 };

	for (uint32_t i = 0; i < 3; i++) {
		v.v[i] = (struct ledger_voter){ .node = i + 1,
						.votes = 1,
						.store = an_id((uint8_t)(i + 10)) };
		snprintf(v.v[i].name, sizeof(v.v[i].name), "n%u", i + 1);
	}
	return v;
}

static struct ledger_open an_open(void)
{
	struct ledger_open o = { .n_members = 2, .n_nodes = 3, .nodes = { 1, 2, 7 } };

	o.members[0].node = 1;
	o.members[0].incarnation = an_id(5);
	o.members[1].node = 7;
	return o;
}

static struct buf open_payload, entries_payload;

/* One message of each type, with every field set. */
static struct ledger_msg sample(enum ledger_msg_type type)
{
	struct ledger_msg m = { .type = type, .version = LEDGER_VERSION, .view = 0x1122334455667788, .round = 3, .term = 9 };
	static const char text[] = "some command";

	switch (type) {
	case MSG_STATE:
		m.state = (struct msg_state){
			.speaks = { 3, 4, 4 },
			.incarnation = an_id(1),
			.store = an_id(2),
			.cluster = an_id(3),
			.promised = 8,
			.last_term = 7,
			.last_index = 100,
			.committed = 99,
			.stamp_us = 1234567,
			.barred = true,
			.closed_s = 21,
			.voters = three_voters(),
			.admitted = 4,
			.n_seen = 1,
			.seen = { { .node = 2,
				    .store = an_id(4),
				    .admitted = 5,
				    .promised = 8,
				    .ack_term = 7,
				    .ack_index = 98,
				    .regressed = true } },
		};
		break;
	case MSG_OPEN:
		m.open = (struct msg_open){ 8, 100, 55, open_payload.data, open_payload.len };
		break;
	case MSG_COMMAND:
		m.command = (struct msg_command){
			ENTRY_COMMAND, { 1, an_id(6), 77 }, 42, text, sizeof(text), { 0 }
		};
		break;
	case MSG_ACK:
		m.ack.index = 101;
		break;
	case MSG_TICK:
		m.tick.applied = 5;
		m.tick.stamp_us = 6;
		m.tick.gate = true;
		m.tick.number = 17;
		m.tick.n_answers = 2;
		m.tick.answers[0] = (struct msg_answer){ 1, 16 };
		m.tick.answers[1] = (struct msg_answer){ 3, 900 };
		m.tick.n_digests = 2;
		m.tick.digests[0] = (struct ledger_digest){ 4, an_id(20) };
		m.tick.digests[1] = (struct ledger_digest){ 5, an_id(21) };
		break;
	case MSG_FETCH:
		m.fetch.to = 2;
		m.fetch.from = 11;
		m.fetch.snapshot = 9;
		m.fetch.at = 5;
		m.fetch.whole = true;
		break;
	case MSG_ENTRIES:
		m.entries = (struct msg_entries){ .to = 3,
						  .prev_index = 10,
						  .prev_term = 2,
						  .final = true,
						  .n = 2,
						  .entries = wire_reader(entries_payload.data,
									 entries_payload.len) };
		break;
	case MSG_JOIN:
		m.join.store = an_id(8);
		m.join.incarnation = an_id(9);
		STRCPY(m.join.name, "n3");
		break;
	case MSG_SNAPSHOT:
		m.snapshot = (struct msg_snapshot){ .to = 3,
						    .from = 4,
						    .index = 10,
						    .term = 9,
						    .sum = UINT64_MAX,
						    .total = 100,
						    .at = 87,
						    .final = true,
						    .data = text,
						    .len = sizeof(text) };
		break;
	case MSG_PROOF:
		m.proof.node = 3;
		m.proof.proof = LEDGER_SEEN_OFF;
		break;
	default:
		break;
	}
	return m;
}

static int setup(void **state)
{
	struct ledger_open o = an_open();
	struct ledger_voters v = three_voters();
	_cleanup_(buf_free) struct buf voters = { 0 };
	struct ledger_entry e = { .term = 2,
				  .kind = ENTRY_COMMAND,
				  .id = { 1, an_id(6), 1 },
				  .stamp_us = 9,
				  .data = "x",
				  .len = 1 };

	(void)state;
	ledger_open_out(&o, &open_payload);
	ledger_entry_out(&e, &entries_payload);
	ledger_voters_out(&v, &voters);
	e = (struct ledger_entry){
		.term = 3, .kind = ENTRY_VOTERS, .data = voters.data, .len = voters.len
	};
	ledger_entry_out(&e, &entries_payload);
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	buf_free(&open_payload);
	buf_free(&entries_payload);
	return 0;
}

static struct ledger_msg sample_in(enum ledger_msg_type type, uint8_t version)
{
	struct ledger_msg m = sample(type);

	m.version = version;
	return m;
}

/* What was read is written again: the bytes are the same, so every field has come through. */
static void test_round_trip(void **state)
{
	(void)state;
	for (int i = 0; i < 2 * MSG_MAX; i++) {
		struct ledger_msg m = sample_in((enum ledger_msg_type)(i / 2), i % 2 ? LEDGER_VERSION : LEDGER_VERSION_OPENING), back;
		_cleanup_(buf_free) struct buf once = { 0 }, twice = { 0 };

		ledger_msg_out(&m, &once);
		assert_int_equal(ledger_msg_in(once.data, once.len, &back), 0);
		ledger_msg_out(&back, &twice);
		assert_int_equal(once.len, twice.len);
		assert_memory_equal(once.data, twice.data, once.len);
	}
}

static uint64_t hash(const void *data, size_t len)
{
	const unsigned char *p = data;
	uint64_t h = UINT64_C(14695981039346656037);

	for (size_t i = 0; i < len; i++)
		h = (h ^ p[i]) * UINT64_C(1099511628211);
	return h;
}

/*
 * Agents of version 4 write exactly these bytes, in the opening form and in their own. The released
 * codec made the sums: never change them while version 4 is spoken.
 */
static void test_version_4(void **state)
{
	static const uint64_t sums[2][MSG_MAX] = {
		{ 0xe915ab33614b89f5, 0x69b7c0250c66c403, 0xe283e2ce19a2ac1a, 0x81040556fcc96b6d,
		  0x983f5dd92526443d, 0x58000cb2b490e597, 0x9157b2a27a54623b, 0xd3b1747977c33a69,
		  0xd9318ce891889311, 0xe99b1c2b4d9cebbd, 0xcca836625a5069b8 },
		{ 0xe915ab33614b89f5, 0x2917bd256a2a76bc, 0x3022e4def7962bb9, 0xef0c93deb0dc4416,
		  0xfa984f5e3a04a46a, 0x36c402ddc55db045, 0x0f73403d433b414b, 0x168a8a18fb992cb2,
		  0x51cbffe5a7475e32, 0xc94164a0cc3b5e6e, 0xfa240dbe67c323e1 },
	};

	(void)state;
	for (int own = 0; own <= 1; own++) {
		for (enum ledger_msg_type type = 0; type <= MSG_PROOF; type++) {
			struct ledger_msg m = sample_in(type, own ? 4 : LEDGER_VERSION_OPENING);
			_cleanup_(buf_free) struct buf b = { 0 };

			ledger_msg_out(&m, &b);
			assert_int_equal(hash(b.data, b.len), sums[own][type]);
		}
	}
}

/* A STATE of version 4 is read. A STATE that names no versions is refused as too old. */
static void test_state_for_all(void **state)
{
	struct ledger_msg m = sample(MSG_STATE), back;
	_cleanup_(buf_free) struct buf b = { 0 };

	(void)state;
	ledger_msg_out(&m, &b);
	assert_int_equal(ledger_msg_in(b.data, b.len, &back), 0);
	assert_int_equal(back.state.speaks.oldest, 3);
	assert_int_equal(back.state.speaks.newest, 4);
	assert_int_equal(back.state.speaks.level, 4);
	memset(b.data + 18, 0, 8);
	assert_int_equal(ledger_msg_in(b.data, b.len, &back), -EPROTONOSUPPORT);
	assert_int_equal(back.version, 3);
}

/* Versions before and after those that are spoken: told apart from damage, so that somebody can be told. */
static void test_other_versions(void **state)
{
	(void)state;
	for (int type = 0; type < MSG_MAX; type++) {
		struct ledger_msg m = sample((enum ledger_msg_type)type), back;
		_cleanup_(buf_free) struct buf b = { 0 };

		ledger_msg_out(&m, &b);
		for (int version = 0; version < 256; version++) {
			bool known = version == 3 || ((version >= 4 && version <= 10) && type != MSG_STATE);

			b.data[0] = (char)version;
			assert_int_equal(ledger_msg_in(b.data, b.len, &back) == -EPROTONOSUPPORT, !known);
			if (!known)
				assert_int_equal(back.version, version);
		}
	}
}

static void test_fields(void **state)
{
	struct ledger_msg m = sample(MSG_STATE), back;
	_cleanup_(buf_free) struct buf b = { 0 };

	(void)state;
	ledger_msg_out(&m, &b);
	assert_int_equal(ledger_msg_in(b.data, b.len, &back), 0);
	assert_int_equal(back.view, m.view);
	assert_int_equal(back.round, 3);
	assert_int_equal(back.state.promised, 8);
	assert_int_equal(back.state.closed_s, 21);
	assert_int_equal(back.state.committed, 99);
	assert_string_equal(back.state.voters.v[2].name, "n3");
	assert_true(back.state.seen[0].regressed);
	assert_int_equal(back.state.seen[0].ack_index, 98);
	m = sample(MSG_TICK);
	buf_clear(&b);
	ledger_msg_out(&m, &b);
	assert_int_equal(ledger_msg_in(b.data, b.len, &back), 0);
	assert_true(back.tick.gate);
	assert_int_equal(back.term, 9);
	assert_int_equal(back.tick.answers[1].number, 900);
	assert_int_equal(back.tick.digests[1].index, 5);
}

/*
 * Cut anywhere, or with one byte more: refused. The copy has no byte to spare, so the sanitizers
 * see any read beyond.
 */
static void test_cut_anywhere(void **state)
{
	(void)state;
	for (int type = 0; type < MSG_MAX; type++) {
		struct ledger_msg m = sample((enum ledger_msg_type)type), back;
		_cleanup_(buf_free) struct buf b = { 0 };

		ledger_msg_out(&m, &b);
		for (size_t len = 0; len < b.len; len++) {
			void *copy = mem_dup(b.data, len);

			assert_int_equal(ledger_msg_in(copy, len, &back), -EBADMSG);
			free(copy);
		}
		buf_char(&b, 0);
		assert_int_equal(ledger_msg_in(b.data, b.len, &back), -EBADMSG);
	}
}

static uint64_t next(uint64_t *r)
{
	*r ^= *r << 13;
	*r ^= *r >> 7;
	*r ^= *r << 17;
	return *r;
}

/* Bytes changed at random: refused or read, never more; what was read can be written. */
static void test_damaged(void **state)
{
	uint64_t r = 42;

	(void)state;
	for (int i = 0; i < 60000; i++) {
		struct ledger_msg m = sample((enum ledger_msg_type)(i % MSG_MAX)), back;
		_cleanup_(buf_free) struct buf b = { 0 }, again = { 0 };

		ledger_msg_out(&m, &b);
		for (uint64_t n = next(&r) % 4 + 1; n > 0; n--)
			b.data[next(&r) % b.len] = (char)next(&r);
		if (ledger_msg_in(b.data, b.len, &back) < 0)
			continue;
		ledger_msg_out(&back, &again);
		assert_int_equal(again.len, b.len);
	}
}

static void test_random(void **state)
{
	char bytes[600];
	uint64_t r = 7;

	(void)state;
	for (int i = 0; i < 60000; i++) {
		struct ledger_msg m;
		size_t len = next(&r) % sizeof(bytes);

		for (size_t k = 0; k < len; k++)
			bytes[k] = (char)next(&r);
		bytes[0] = LEDGER_VERSION;
		bytes[1] = (char)(next(&r) % MSG_MAX);
		ledger_msg_in(bytes, len, &m);
	}
}

static int decode(const struct ledger_msg *m)
{
	_cleanup_(buf_free) struct buf b = { 0 };
	struct ledger_msg back;

	ledger_msg_out(m, &b);
	return ledger_msg_in(b.data, b.len, &back);
}

static void without_votes(struct ledger_voters *v)
{
	for (size_t i = 0; i < v->n; i++)
		v->v[i].votes = 0;
}

#define REFUSED(type, change) \
	do { \
		struct ledger_msg m = sample(type); \
		assert_int_equal(decode(&m), 0); \
		change; \
		assert_int_equal(decode(&m), -EBADMSG); \
	} while (0)

/* Values that no honest agent sends. */
static void test_absurd(void **state)
{
	char big[ENTRY_DATA_MAX + 1] = { 0 };

	(void)state;
	REFUSED(MSG_TICK, m.round = LEDGER_NUMBER_MAX);
	REFUSED(MSG_TICK, m.term = UINT64_MAX);
	REFUSED(MSG_TICK, m.tick.stamp_us = -1);
	REFUSED(MSG_TICK, m.tick.stamp_us = INT64_MAX);
	REFUSED(MSG_TICK, m.tick.number = 0);
	REFUSED(MSG_TICK, m.tick.answers[1].node = 1);
	REFUSED(MSG_TICK, m.tick.digests[1].index = 4);
	REFUSED(MSG_TICK, m.tick.digests[1].index = LEDGER_NUMBER_MAX);
	REFUSED(MSG_STATE, m.state.speaks.oldest = 2);
	REFUSED(MSG_STATE, m.state.speaks.oldest = 5);
	REFUSED(MSG_STATE, m.state.speaks.level = 5);
	REFUSED(MSG_STATE, m.state.speaks.newest = m.state.speaks.level = 3);
	REFUSED(MSG_ACK, m.ack.index = UINT64_MAX);
	REFUSED(MSG_FETCH, m.fetch.from = 0);
	REFUSED(MSG_SNAPSHOT, m.snapshot.from = 0);
	REFUSED(MSG_SNAPSHOT, m.snapshot.index = 0);
	REFUSED(MSG_SNAPSHOT, m.snapshot.index = LEDGER_NUMBER_MAX);
	REFUSED(MSG_SNAPSHOT, m.snapshot.term = 0);
	REFUSED(MSG_SNAPSHOT, m.snapshot.term = 10);
	REFUSED(MSG_SNAPSHOT, m.snapshot.total = SNAPSHOT_BYTES_MAX + 1);
	REFUSED(MSG_SNAPSHOT, m.snapshot.at = 88);
	REFUSED(MSG_SNAPSHOT, m.snapshot.at = UINT32_MAX);
	REFUSED(MSG_SNAPSHOT, m.snapshot.len = 0);
	REFUSED(MSG_PROMISE, m.term = 0);
	REFUSED(MSG_STATE, m.state.promised = LEDGER_NUMBER_MAX);
	REFUSED(MSG_STATE, m.state.last_term = m.state.promised + 1);
	REFUSED(MSG_STATE, m.state.committed = m.state.last_index + 1);
	REFUSED(MSG_STATE, m.state.cluster = (struct id){ 0 });
	REFUSED(MSG_STATE, m.state.voters.n = 0);
	REFUSED(MSG_STATE, m.state.voters.v[1].node = 1);
	REFUSED(MSG_STATE, m.state.voters.pair = true);
	REFUSED(MSG_STATE, without_votes(&m.state.voters));
	REFUSED(MSG_STATE, m.state.voters.v[1].votes = 11);
	REFUSED(MSG_STATE, m.state.voters.v[1].store = (struct id){ 0 });
	REFUSED(MSG_STATE, m.state.store = (struct id){ 0 });
	REFUSED(MSG_OPEN, m.open.base_term = 9);
	REFUSED(MSG_OPEN, m.open.len--);
	REFUSED(MSG_COMMAND, m.command.kind = ENTRY_OPEN);
	REFUSED(MSG_COMMAND, m.command.kind = ENTRY_KIND_MAX);
	REFUSED(MSG_COMMAND, (m.command.data = big, m.command.len = sizeof(big)));
	REFUSED(MSG_ENTRIES, m.entries.n = 3);
	REFUSED(MSG_ENTRIES, m.entries.n = UINT32_MAX);
	REFUSED(MSG_ENTRIES, m.entries.prev_index = 0);
	REFUSED(MSG_ENTRIES, m.entries.prev_term = 3);
	REFUSED(MSG_ENTRIES, m.term = 2);
	REFUSED(MSG_JOIN, m.join.store = (struct id){ 0 });
	REFUSED(MSG_PROOF, m.proof.node = 0);
	REFUSED(MSG_PROOF, m.proof.proof = LEDGER_STORE_LOST);
}

/* More answers than there can be members: the number alone is refused, whatever follows it. */
static void test_too_many_answers(void **state)
{
	struct ledger_msg m = sample(MSG_TICK), back;
	_cleanup_(buf_free) struct buf b = { 0 };
	size_t at = 26 + 8 + 8 + 1 + 8;	/* behind the head and the tick's number */

	(void)state;
	m.tick.n_answers = ORDER_MEMBERS_MAX;
	for (uint32_t i = 0; i < ORDER_MEMBERS_MAX; i++)
		m.tick.answers[i] = (struct msg_answer){ i + 1, 1 };
	ledger_msg_out(&m, &b);
	assert_int_equal(ledger_msg_in(b.data, b.len, &back), 0);
	assert_int_equal((uint8_t)b.data[at] + (uint8_t)b.data[at + 1], ORDER_MEMBERS_MAX);
	b.data[b.data[at] ? at : at + 1]++;
	assert_int_equal(ledger_msg_in(b.data, b.len, &back), -EBADMSG);
}

/* The largest command fits into one message, and into one part of a transfer. */
static void test_largest(void **state)
{
	_cleanup_(mem_freep) char *big = mem_alloc0(ENTRY_DATA_MAX);
	struct ledger_msg m = sample(MSG_COMMAND);
	struct ledger_entry e = {
		.term = 2, .kind = ENTRY_COMMAND, .data = big, .len = ENTRY_DATA_MAX
	};
	_cleanup_(buf_free) struct buf b = { 0 }, part = { 0 }, entry = { 0 };
	struct ledger_msg back;

	(void)state;
	m.command.data = big;
	m.command.len = ENTRY_DATA_MAX;
	ledger_msg_out(&m, &b);
	assert_in_range(b.len, 1, ORDER_MESSAGE_MAX);
	assert_int_equal(ledger_msg_in(b.data, b.len, &back), 0);
	ledger_entry_out(&e, &entry);
	assert_int_equal(entry.len, ledger_entry_size(&e));
	assert_in_range(entry.len, 1, LEDGER_ENTRIES_ROOM);
	m = sample(MSG_ENTRIES);
	m.entries.n = 1;
	m.entries.entries = wire_reader(entry.data, entry.len);
	ledger_msg_out(&m, &part);
	assert_in_range(part.len, 1, ORDER_MESSAGE_MAX);
	assert_int_equal(ledger_msg_in(part.data, part.len, &back), 0);
}

/* A message of @first and then @n more, the last of them of @kind; or with its last @cut bytes gone. */
static int decode_several(enum entry_kind first, size_t n, enum entry_kind kind, size_t cut, struct ledger_msg *ret, struct buf *b)
{
	struct ledger_msg m = sample(MSG_COMMAND);
	struct msg_command c = m.command;
	_cleanup_(buf_free) struct buf more = { 0 };

	m.command.kind = first;
	for (size_t i = 0; i < n; i++) {
		c.id.nonce++;
		c.kind = i + 1 == n ? kind : ENTRY_COMMAND;
		ledger_command_out(&c, &more);
	}
	m.command.more = wire_reader(more.data, more.len);
	ledger_msg_out(&m, b);
	return ledger_msg_in(b->data, b->len - cut, ret);
}

/* Several commands in one message come back in their order; a voters' record, a cut one or another's rest spoil all of it. */
static void test_several_commands(void **state)
{
	_cleanup_(buf_free) struct buf b = { 0 }, bad = { 0 };
	struct ledger_msg back, single = sample(MSG_COMMAND);
	struct msg_command c;

	(void)state;
	assert_int_equal(decode_several(ENTRY_COMMAND, 2, ENTRY_COMMAND, 0, &back, &b), 0);
	assert_int_equal(back.command.id.nonce, single.command.id.nonce);
	for (uint64_t i = 1; i <= 2; i++) {
		assert_int_equal(ledger_command_in(&back.command.more, &c), 0);
		assert_int_equal(c.id.nonce, single.command.id.nonce + i);
		assert_int_equal(c.len, single.command.len);
		assert_memory_equal(c.data, single.command.data, c.len);
	}
	assert_int_equal(wire_left(&back.command.more), 0);
	for (size_t cut = 1; cut < 20; cut++)
		assert_int_equal(decode_several(ENTRY_COMMAND, 2, ENTRY_COMMAND, cut, &back, &bad), -EBADMSG), buf_clear(&bad);
	assert_int_equal(decode_several(ENTRY_COMMAND, 2, ENTRY_VOTERS, 0, &back, &bad), -EBADMSG), buf_clear(&bad);
	assert_int_equal(decode_several(ENTRY_VOTERS, 1, ENTRY_COMMAND, 0, &back, &bad), -EBADMSG), buf_clear(&bad);
	assert_int_equal(decode_several(ENTRY_VOTERS, 0, ENTRY_COMMAND, 0, &back, &bad), 0);
}

/* How long there was no term stands behind the nodes of an OPEN, and only when it says something. */
static void test_open_tells_how_long_there_was_none(void **state)
{
	struct ledger_open o = an_open(), back;
	_cleanup_(buf_free) struct buf b = { 0 };

	(void)state;
	o.closed_s = 20;
	ledger_open_out(&o, &b);
	assert_int_equal(b.len, open_payload.len + 4);
	assert_memory_equal(b.data, open_payload.data, open_payload.len);
	assert_int_equal(ledger_open_in(b.data, b.len, &back), 0);
	assert_int_equal(back.closed_s, 20);
	assert_int_equal(ledger_open_in(b.data, b.len - 1, &back), -EBADMSG);
	assert_int_equal(ledger_open_in(b.data, b.len - 4, &back), 0);
	assert_int_equal(back.closed_s, 0);
}

/*
 * An arbiter's role stands in its JOIN and in the voters' record; without it both look as they did
 * before there were any, byte for byte. Nothing else is taken for it.
 */
static void test_arbiter(void **state)
{
	struct ledger_msg m = sample(MSG_JOIN), back;
	struct ledger_voters v = three_voters(), got;
	_cleanup_(buf_free) struct buf plain = { 0 }, join = { 0 }, before = { 0 }, record = { 0 };

	(void)state;
	ledger_msg_out(&m, &plain);
	assert_int_equal(ledger_msg_in(plain.data, plain.len, &back), 0);
	assert_false(back.join.arbiter);
	m.join.arbiter = true;
	ledger_msg_out(&m, &join);
	assert_int_equal(join.len, plain.len + 1);
	assert_memory_equal(join.data, plain.data, plain.len);
	assert_int_equal(ledger_msg_in(join.data, join.len, &back), 0);
	assert_true(back.join.arbiter);
	((uint8_t *)join.data)[plain.len] = 2;
	assert_int_equal(ledger_msg_in(join.data, join.len, &back), -EBADMSG);

	ledger_voters_out(&v, &before);
	v.v[1].arbiter = true;
	ledger_voters_out(&v, &record);
	assert_int_equal(record.len, before.len);
	assert_int_equal(ledger_voters_in(record.data, record.len, &got), 0);
	assert_true(got.v[1].arbiter && !got.v[0].arbiter && !got.v[2].arbiter);
	assert_int_equal(got.v[1].votes, v.v[1].votes);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_round_trip),   cmocka_unit_test(test_fields),
		cmocka_unit_test(test_cut_anywhere), cmocka_unit_test(test_damaged),
		cmocka_unit_test(test_random),       cmocka_unit_test(test_absurd),
		cmocka_unit_test(test_largest),	     cmocka_unit_test(test_several_commands),
		cmocka_unit_test(test_open_tells_how_long_there_was_none),      cmocka_unit_test(test_version_4),
		cmocka_unit_test(test_arbiter),      cmocka_unit_test(test_version_4),
		cmocka_unit_test(test_too_many_answers),
		cmocka_unit_test(test_state_for_all), cmocka_unit_test(test_other_versions),
	};

	return cmocka_run_group_tests(tests, setup, teardown);
}
