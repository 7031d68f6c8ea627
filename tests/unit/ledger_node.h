/* SPDX-License-Identifier: Apache-2.0
 * What a world for ledgers is made of; for ledger_world.h only. */
#ifndef DOMUS_TESTS_LEDGER_NODE_H
#define DOMUS_TESTS_LEDGER_NODE_H

#include "kit/kit.h"

#include "base/mem.h"
#include "cluster/ledger.h"
#include "cluster/ledger_priv.h"
#include "ledger_disk.h"

#include <stdio.h>

#define NODES_MAX    5
#define ALL_NODES(n) ((1u << (n)) - 1)

enum event_kind { EVENT_VIEW, EVENT_GATE, EVENT_MESSAGE };

struct event {
	enum event_kind kind;
	uint64_t ring, pos; /* place in the order of that ring */
	struct view view;
	bool quorate;
	uint32_t from;
	struct buf data;
};

typedef VEC(struct event) event_queue;

struct node {
	uint32_t id;
	uint32_t pid;
	struct ledger *l; /* NULL: the agent is down */
	struct id incarnation;
	uint64_t ring; /* that it is on (on the wire, delivered or not) */
	uint64_t delivered_ring, delivered_pos;
	event_queue in;
	event_queue out[LEDGER_CLASS_MAX];
	struct ledger_image disk;
	bool writing;
	struct ledger_write write;   /* under way, a deep copy */
	struct ledger_image pending; /* owns its entries */
	uint64_t applied, sum; /* its state */
	bool flipped;          /* which is not what its entries make, and is not looked at */
	uint8_t version;       /* that it speaks at most; 0: the newest */
	VEC(struct ledger_digest) digests; /* not yet handed over */
	bool snapshot_due;
	bool hold_disk, hold_wire, hold_in;
	bool fail_next_write;
	/* its fence of another node: ordered (occasion), the other one's power is off */
	struct ledger_half fencing;
	bool fenced;
	bool lies; /* its disk does: what it applies is not looked at */
	struct mono ticked_at;
	int64_t clock_ahead_us;
	uint64_t nonces; /* commands proposed in this life */
	unsigned int changed;
};

/* What is known of an index once somebody has applied it. */
struct fact {
	uint64_t term;
	enum entry_kind kind;
	struct command_id id;
	int64_t stamp_us;
	uint64_t sum; /* of this and all before it: a node's state */
};

struct proposed {
	struct command_id id;
	unsigned int applied; /* distinct indexes */
	bool lost;            /* its agent has crashed: it need not come */
};

struct world {
	uint64_t seed, random;
	struct mono now;
	struct node nodes[NODES_MAX];
	size_t n;
	uint64_t next_ring, ends[4096]; /* of ring i: its last position */
	VEC(struct fact) facts;         /* committed entries: [index - 1] */
	VEC(uint64_t) opens;            /* [term]: index of its OPEN, as written by anybody */
	VEC(struct proposed) proposed;
	struct ledger_voters voters;    /* the last committed record, and its index */
	uint64_t voters_at;
	uint64_t log_entries;           /* of the nodes' ledgers */
	uint8_t level;                  /* as their state tells them from their start on */
	bool fences;                    /* a half may have the other one's power cut */
	unsigned int halves;            /* terms that have opened without the majority */
	unsigned int restored;          /* snapshots that came from other nodes */
	bool quorate; /* what rings say of themselves */
	/* a disk has been wiped or set back: majorities are not counted any more */
	bool disks_lied;
	bool exits; /* voters are told to go, too */
	unsigned int alarms; /* those about a failed disk aside */
	char alarm[ERR_TEXT_MAX];
	uint64_t steps;
	uint64_t trace;      /* a hash of every message in its order */
	event_queue wiretap; /* every message, if tapped */
	bool tapped;
};

static inline uint64_t world_random(struct world *w, uint64_t below)
{
	w->random ^= w->random << 13;
	w->random ^= w->random >> 7;
	w->random ^= w->random << 17;
	return (w->random >> 11) % below;
}

#define world_fail(w, fmt, ...) \
	fail_msg("seed %lu, step %lu: " fmt, (unsigned long)(w)->seed, (unsigned long)(w)->steps \
		 __VA_OPT__(,) __VA_ARGS__)

static inline struct id world_id(struct world *w)
{
	struct id id;

	for (size_t i = 0; i < sizeof(id.b); i++)
		id.b[i] = (uint8_t)world_random(w, 255) + 1;
	return id;
}

static inline struct node *world_node(struct world *w, uint32_t id)
{
	return &w->nodes[id - 1];
}

static inline void event_free(struct event *e)
{
	buf_free(&e->data);
}

static inline void queue_free(event_queue *q)
{
	for (size_t i = 0; i < q->n; i++)
		event_free(&q->v[i]);
	vec_free(q);
}

static inline struct event event_copy(const struct event *e)
{
	struct event copy = *e;

	memset(&copy.data, 0, sizeof(copy.data));
	buf_add(&copy.data, e->data.data, e->data.len);
	return copy;
}

#endif
