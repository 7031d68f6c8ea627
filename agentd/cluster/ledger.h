/* SPDX-License-Identifier: Apache-2.0
 * The ledger: one totally ordered, durable, agreed log of commands. A pure step function:
 * (state, message | view | time | disk done) -> (state, messages, writes, entries to apply).
 *
 * It is Raft's log with a total order in place of elections. The rules it keeps are L1 to L14 of docs/ledger.md. */
#ifndef DOMUS_CLUSTER_LEDGER_H
#define DOMUS_CLUSTER_LEDGER_H

#include "base/buf.h"
#include "base/err.h"
#include "base/id.h"
#include "base/mono.h"
#include "base/vec.h"
#include "cluster/log_store.h"
#include "cluster/membership.h"

#include <stdint.h>

#define LEDGER_NAME_MAX	  64
#define LEDGER_VOTERS_MAX 16

/*
 * What is spoken on the wire: this version and those before it down to the oldest, so that agents can be updated one by one. A field or a kind
 * of message that an older one does not know goes out only when all members of the view speak this one; a command, a payload of
 * an entry or a part of a snapshot only when the state says that all do, for good (ledger_set_level). What is to be done when this
 * number rises stands in agentd/HACKING.md.
 */
#define LEDGER_VERSION	      10
#define LEDGER_VERSION_OLDEST 4

/*
 * The form of the messages before a round has agreed on a version. Agents that know only this form
 * take no part. The form stays because agents of version 4 write every STATE in it, begin each round
 * in it, and ignore newer messages until a STATE names a level or all members have spoken.
 */
#define LEDGER_VERSION_OPENING 3

/*
 * Of the replicated state after the entry at @index: a strong sum of its canonical bytes, so that equal states have equal ones.
 * Of the newest so many a node tells the others.
 */
#define LEDGER_DIGESTS 4
struct ledger_digest {
	uint64_t index;
	struct id sum;
};

/* A voter: a node with the store that it had when it was admitted (rule L7). */
struct ledger_voter {
	uint32_t node;
	uint32_t votes;			/* 0 .. 10; 0: its vote is kept for it (rule L9) */
	bool arbiter;			/* votes and owns nothing (rule L9) */
	struct id store;
	char name[LEDGER_NAME_MAX];
};

/* Payload of ENTRY_VOTERS: in force from its append on, at most one voter differs from the one before (rule L8). */
struct ledger_voters {
	struct ledger_voter v[LEDGER_VOTERS_MAX];	/* sorted by node; one of them has a vote */
	size_t n;
	/*
	 * Two have a vote, as many each, and one may go on alone once the other is proven off (rule
	 * L9). Set and cleared by a record of its own.
	 */
	bool pair;
};

/* How the end of a member that is not here is known, when a term opens without the majority. */
enum ledger_proof {
	LEDGER_FENCED,		/* its fence device says off, and a status call after that too */
	LEDGER_SEEN_OFF,	/* a person says so */
	LEDGER_STORE_LOST,	/* it is here, but not with the store that has the vote, or that has lost something */
	LEDGER_PROOF_MAX
};

#define LEDGER_CLOSED_MAX ((UINT32_C(1) << 28) - 1)

/* Payload of ENTRY_OPEN: who is there when a term opens (rule L4). */
struct ledger_open {
	struct {
		uint32_t node;
		struct id incarnation;	/* none: has an agent in the group that has not spoken yet */
	} members[ORDER_MEMBERS_MAX];	/* agents in the group, sorted by node */
	size_t n_members;
	uint32_t nodes[ORDER_MEMBERS_MAX];	/* in the ring, with or without an agent; sorted */
	size_t n_nodes;
	/*
	 * For so many whole seconds no member had an open term; LEDGER_CLOSED_MAX: not since their agents began. It is 0
	 * until a new cluster has its first level.
	 */
	uint32_t closed_s;
	/*
	 * A term that opens without the majority (rule L9): those with a vote who are not here with it, and how that
	 * is known; and the voters from this entry on, in which they have none. n_proven 0: an ordinary term.
	 */
	struct {
		uint32_t node, by;	/* @by: the node that had it fenced, or where a person said so */
		enum ledger_proof proof;
	} proven[LEDGER_VOTERS_MAX];	/* sorted by node */
	size_t n_proven;
	struct ledger_voters voters;
};

/* Bounded decoders of the two payloads; 0 or -EBADMSG. in: what is not used of the arrays is zero. */
int ledger_voters_in(const void *data, size_t len, struct ledger_voters *ret);
void ledger_voters_out(const struct ledger_voters *v, struct buf *out);
int ledger_open_in(const void *data, size_t len, struct ledger_open *ret);
void ledger_open_out(const struct ledger_open *o, struct buf *out);

enum ledger_effect_kind {
	LEDGER_SEND,		/* multicast @data */
	LEDGER_WRITE,		/* give @write to the store, then call ledger_written; never more than one under way */
	LEDGER_APPLY,		/* @entry is committed: apply it. In index order, each once in a life of the agent, but for LEDGER_RESTORE */
	LEDGER_CHANGED,		/* ledger_status has changed (opened, closed, leader, caught up, role) */
	/* the log is long: when all effects of this call are carried out, give ledger_snapshot the state */
	LEDGER_SNAPSHOT,
	/*
	 * @state, of @state_len bytes, is what all entries up to @index have made: take it in place of one's own. Where that differed
	 * from the others' (rule L13) it may be an earlier one: LEDGER_APPLY then brings again what comes after it
	 */
	LEDGER_RESTORE,
	LEDGER_ALARM,		/* @text is for a person: something that must not happen has */
};

/* Lower is sent first (rule L12). */
enum ledger_class { LEDGER_CLASS_TICK, LEDGER_CLASS_ACK, LEDGER_CLASS_COMMAND, LEDGER_CLASS_TRANSFER, LEDGER_CLASS_MAX };

struct ledger_effect {
	enum ledger_effect_kind kind;
	enum ledger_class class;
	struct buf data;
	struct ledger_write write;		/* its entries pointer is owned by the effect */
	/* both valid until the next call into the ledger */
	const struct ledger_entry *entry;
	const void *state;
	size_t state_len;
	uint64_t index;
	char text[ERR_TEXT_MAX];
};

/* What a call asks for, to be carried out in order. Messages that are not yet on the wire when LEDGER_SEND of a STATE of
 * another view comes are dropped by the caller (queues are emptied at a view change; see ledger_view). */
typedef VEC(struct ledger_effect) ledger_effects;
void ledger_effects_clear(ledger_effects *out);	/* frees what the effects own */
void ledger_effects_free(ledger_effects *out);

struct ledger_conf {
	uint32_t node;
	char name[LEDGER_NAME_MAX];
	struct id incarnation;		/* of the node */
	uint64_t first_nonce;		/* random multiple of 2^32: tells this life of the agent from the ones before */
	uint32_t silent_ticks;		/* K of rule L10 */
	int64_t open_wait_us;		/* how long the source waits for the rest once a majority has promised */
	int64_t retry_us;		/* a view that has not opened after this long is tried in another round; doubled each time */
	/* after so many applied entries a snapshot takes their place, however long it is; 0: as below */
	uint64_t log_entries;
	/* speaks no later one, as an agent that is not updated yet: for tests; 0: LEDGER_VERSION */
	uint8_t version;
	/* of one part of a transfer, though it has one entry at least; 0: as much as a message holds */
	size_t part_bytes;
};

/*
 * A second's worth of commands at full speed, and some hours of quiet ones: who was away for less fetches entries, not the whole
 * state. The bytes bound the memory where commands are long (guests' specifications); beyond both, a log is kept that is as long as the
 * snapshot, so that the writing of snapshots never costs more than that of the entries.
 */
#define LEDGER_LOG_ENTRIES (16 * 1024)
#define LEDGER_LOG_BYTES   (16 * 1024 * 1024)

struct ledger;

/* @image: what the store held; its entries and its snapshot are taken over. */
struct ledger *ledger_new(const struct ledger_conf *conf, struct ledger_image *image);
void ledger_free(struct ledger *l);

/* What was committed already when the agent started, a snapshot first if there is one: call once after ledger_new, before anything else. */
void ledger_replay(struct ledger *l, ledger_effects *out);

/* @view NULL: there is none (any more). On a change everything queued and not yet sent is void: drop it before carrying out @out. */
void ledger_view(struct ledger *l, const struct view *view, bool quorate, struct mono now, ledger_effects *out);
/* There is no view, and what was given to the order before may be on its way still: its connection is gone. */
void ledger_order_lost(struct ledger *l, struct mono now, ledger_effects *out);
/* The gate alone has changed (rule L8). */
void ledger_gate(struct ledger *l, bool quorate, struct mono now, ledger_effects *out);
/* Hostile until checked: what does not decode is dropped (and counted). */
void ledger_message(struct ledger *l, uint32_t from_node, const void *data, size_t len, struct mono now, ledger_effects *out);
/* The write under way is durable (@err's code is 0) or has failed for good; its text is passed on to people. */
void ledger_written(struct ledger *l, const struct err *err, struct mono now, ledger_effects *out);
/* What LEDGER_SNAPSHOT asks for: the state after all that LEDGER_APPLY and LEDGER_RESTORE have brought, opaque here. */
void ledger_snapshot(struct ledger *l, const void *state, size_t len, struct mono now, ledger_effects *out);
/* Every LEDGER_TICK_US. @wall stamps the tick: what this node takes the time to be, never below that of what it has applied. */
#define LEDGER_TICK_US (200 * US_PER_MS)
void ledger_tick(struct ledger *l, struct mono now, struct wall wall, ledger_effects *out);

/*
 * Proposes a command: multicast now if the view is open and this node has caught up, else as soon as
 * it has; again in every later term until it is committed (duplicates fall out when they are applied). -ENOBUFS when 4096
 * are waiting, -EMSGSIZE over ENTRY_DATA_MAX, -ENODEV when the store is blank, -EIO when its disk has failed. What was proposed is done when LEDGER_APPLY brings @ret_id.
 */
int ledger_propose(struct ledger *l, const void *data, size_t len, struct wall now, struct command_id *ret_id, ledger_effects *out,
		   struct err *ret_err);
/* The time that the members take @now for: the same, or their median where that is too far ahead of it (rule L11). */
struct wall ledger_time(const struct ledger *l, struct wall now);
/* Whoever waited has gone: do not propose it again (one that is on the wire may still be committed). */
void ledger_forget(struct ledger *l, const struct command_id *id);

/* Gives birth to a ledger with this node as its only voter. -EEXIST if the store is not blank or somebody in the view has a
 * ledger, -EBUSY while joining, -EIO when the disk has failed. */
int ledger_init(struct ledger *l, struct id cluster, struct wall now, ledger_effects *out, struct err *ret_err);
/*
 * The same, but the ledger goes on from a state that was exported: as if a snapshot of all up to @index, in @term, were here. @state is opaque
 * here, and comes back with LEDGER_RESTORE.
 */
struct ledger_origin {
	uint64_t index, term;		/* 1 .. LEDGER_ORIGIN_MAX */
	const void *state;
	size_t len;			/* up to SNAPSHOT_BYTES_MAX, less a little */
};
#define LEDGER_ORIGIN_MAX (UINT64_C(1) << 60)
int ledger_import(struct ledger *l, struct id cluster, const struct ledger_origin *o, struct wall now, ledger_effects *out, struct err *ret_err);
/* Whether init and import would be refused; the same errors. */
int ledger_may_init(const struct ledger *l, struct err *ret_err);
/*
 * A blank (or wiped) store asks to be let in: it repeats its wish with every tick, is brought up to date, then the leader proposes it as a
 * voter; a restart of the agent does not end that once there are entries in its store. -EALREADY when it is a voter, -EIO when the disk has failed, -EUCLEAN when this log contradicts the others'. Done when ledger_status says LEDGER_VOTER.
 * @arbiter: as one that votes and owns nothing. A store that has left joins the same way.
 */
int ledger_join(struct ledger *l, bool arbiter, ledger_effects *out, struct err *ret_err);

/* A voter that is to be one no more; with @successor, not before a node of that name is a voter or asks to be one and has caught up. */
struct ledger_exit {
	uint32_t node;
	char successor[LEDGER_NAME_MAX];	/* "": nobody */
};
/*
 * All voters that are to go, as of the last applied entry: said again before each ledger_tick, by all alike. The leader takes them out,
 * one record at a time (rule L8), and none whose going would leave no majority that is here and heard. Up to LEDGER_VOTERS_MAX count.
 */
void ledger_exits(struct ledger *l, const struct ledger_exit *exits, size_t n);

/*
 * Rule L9: this node's half of a pair is here, and may open a term once the other one is proven off. To be asked after LEDGER_CHANGED and
 * after each view.
 */
struct ledger_half {
	uint64_t occasion;		/* of this view: a proof from before it is worth nothing */
	uint32_t node;			/* whose end is to be proven */
	bool on_ring;			/* its corosync is here, its agent is not */
};
bool ledger_half(const struct ledger *l, struct ledger_half *ret);
/* A fence device has said, asked after @occasion began, that @node is off, and a status call after that too. */
void ledger_proven(struct ledger *l, uint64_t occasion, uint32_t node, struct mono now, ledger_effects *out);
/*
 * A person has seen that @nodes are off: those who are here open a term without them, be they ever so few. What only the
 * others hold is lost then, acknowledged or not. -EALREADY when a term is open here, -EINVAL when a node is here with a store that has its vote, has no vote, or one that is missing is
 * not named; -EAGAIN when corosync is not quorate here or nobody here has a vote.
 */
int ledger_force(struct ledger *l, const uint32_t *nodes, size_t n, struct mono now, ledger_effects *out, struct err *ret_err);

enum ledger_role {
	LEDGER_BLANK,		/* no cluster yet: init or join */
	LEDGER_LEARNER,		/* follows, has no vote (rule L7) */
	LEDGER_VOTER,
	LEDGER_FOREIGN,		/* the others here belong to another cluster */
	LEDGER_FAILED,		/* the disk failed: acknowledges nothing any more (rule L2) */
	LEDGER_LEFT,		/* was a voter once, and the cluster has agreed that it is none: takes no part until it joins again */
	LEDGER_ROLE_MAX,
	LEDGER_ROLE_INVALID = -1
};
const char *ledger_role_text(enum ledger_role role);

#define LEDGER_PENDING_MAX 4096 /* proposals of one node that may wait */

struct ledger_status {
	enum ledger_role role;
	bool joining;
	struct id cluster, store;
	bool has_view, quorate;
	bool unheard;			/* this store is blank, and a member may not have said yet that it has a ledger */
	bool open;			/* the term is open: its OPEN is committed */
	uint8_t version;		/* that is spoken in the view */
	uint8_t version_all;		/* that all voters and all members are known to speak; 0: not all are here */
	uint32_t version_by;		/* the member that keeps @version below ours; 0: none does */
	bool differs;			/* this node's state is not the majority's, and is not mended yet (rule L13): it must not be used */
	bool caught_up;			/* and this node has applied all that is committed in it, as far as it knows */
	uint64_t term;			/* of the view, or the last promised one */
	uint64_t committed, last, applied;
	uint64_t snapshot;		/* the log begins after this index */
	uint32_t leader;		/* 0: none */
	uint32_t silent[LEDGER_VOTERS_MAX];	/* nodes */
	size_t n_silent;
	int64_t age_us;			/* since a majority of voters last ticked in this term; -1: never */
	uint64_t bad_messages;
	size_t waiting;			/* proposals not yet committed */
	const char *why_not_open;	/* one phrase for people; "" when open */
};
void ledger_status(const struct ledger *l, struct mono now, struct ledger_status *ret);
/* What the log is like, for people who examine it. Walks over the log. */
struct ledger_details {
	uint64_t first;			/* index of the log's first entry: what is below is in the snapshot */
	uint64_t entries, bytes;	/* of the log */
	uint64_t durable;
	uint64_t promised;		/* highest term, durable */
	uint64_t snapshot_term;
	size_t snapshot_bytes;
	/* of each of ledger_voters() */
	struct {
		bool here;		/* is in the view, with the store that has the vote */
		bool silent, regressed;
		uint64_t acked;		/* durable there, as far as it has said in this term; 0: not even the term's OPEN */
	} voters[LEDGER_VOTERS_MAX];
};
void ledger_details(const struct ledger *l, struct ledger_details *ret);
/* Of that only whether it is a voter, open, quorate, caught up and does not differ: asked at every turn. */
bool ledger_current(const struct ledger *l);
/* The state says that all members speak @version, for good: who does not takes no part from the next round on. */
void ledger_set_level(struct ledger *l, uint8_t version);

/*
 * Digests (rule L13). They are compared at the same index, so all nodes have to take one at the same entries. ledger_digest_wanted:
 * whether one after an entry of @term would be compared with anybody's. ledger_digest: after the effect that brought the entry,
 * when all effects of that call are carried out; the next tick tells it.
 */
bool ledger_digest_wanted(const struct ledger *l, uint64_t term);
void ledger_digest(struct ledger *l, const struct ledger_digest *d);

/* What the members have said of the state at an index, for people. */
enum ledger_verdict {
	LEDGER_NO_ANSWER,		/* (yet): it is away, or lags, or the round has no version yet */
	LEDGER_SAME,
	LEDGER_DIFFERS,			/* from the majority; or there is none */
	LEDGER_VERDICT_MAX
};
const char *ledger_verdict_text(enum ledger_verdict v);
/* @ret_sum: unless LEDGER_NO_ANSWER. */
enum ledger_verdict ledger_compared(const struct ledger *l, uint32_t node, uint64_t index, struct id *ret_sum);

/*
 * Reads (rule L14). ledger_ask: the number of a tick of this node that is yet to be sent. ledger_answered: voters with a majority
 * of the votes have heard that one in the open term, and this node has applied all that was committed before it was sent. Holds
 * at that moment only, since the term may end.
 */
uint64_t ledger_ask(const struct ledger *l);
bool ledger_answered(const struct ledger *l, uint64_t tick);

/* The texts of the alarms whose cause is still there, @i from 0 on; NULL: no more. Valid until the next call into the ledger. */
const char *ledger_alarm_standing(const struct ledger *l, size_t i);
const struct ledger_voters *ledger_voters(const struct ledger *l);	/* in force */
bool ledger_is_leader(const struct ledger *l);
/* So many ticks has each of a majority of the other members sent since @node's last one (rule L10); 0 when it is not in the open term's view. */
uint32_t ledger_silent_ticks(const struct ledger *l, uint32_t node);

#endif
