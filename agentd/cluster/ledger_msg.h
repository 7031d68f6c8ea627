/* SPDX-License-Identifier: Apache-2.0
 * The ledger's messages: what agents multicast to each other (rule L12), and their bounded
 * codec. */
#ifndef DOMUS_CLUSTER_LEDGER_MSG_H
#define DOMUS_CLUSTER_LEDGER_MSG_H

#include "base/buf.h"
#include "base/id.h"
#include "base/wire.h"
#include "ledger.h"

#include <stddef.h>
#include <stdint.h>

/* Terms, indexes and rounds stay below this, so that adding one never overflows. */
#define LEDGER_NUMBER_MAX (UINT64_C(1) << 62)

enum ledger_msg_type {
	MSG_STATE,		/* what I hold durably: the first word of a member in a round */
	MSG_PROMISE,		/* I take part in no lower term any more */
	MSG_OPEN,		/* the source opens the term */
	MSG_COMMAND,		/* proposals */
	MSG_ACK,		/* durable up to here */
	MSG_TICK,		/* I am alive */
	MSG_FETCH,		/* send me what I lack */
	MSG_ENTRIES,		/* a part of it */
	MSG_JOIN,		/* let my store in */
	MSG_SNAPSHOT,		/* a part of what stands in place of the entries that were asked for */
	MSG_PROOF,		/* one who is not in this view is off */
	MSG_MAX
};

/*
 * Which versions the sender of a STATE speaks (see ledger_version.c), and what its state says that all speak: nobody below
 * that takes part.
 */
struct msg_speaks {
	uint8_t oldest, newest, level;
};

/*
 * What a peer remembers of a voter's store since that was admitted, in the life of its agent: a
 * store that shows less has lost something (rule L7).
 */
struct ledger_seen {
	uint32_t node;
	struct id store;
	/* index of the record that let it in: what is remembered is about its time since */
	uint64_t admitted;
	uint64_t promised;
	uint64_t ack_term, ack_index;	/* the highest acknowledged, by (term, index) */
	/* has been caught with less: stays so until it is admitted anew */
	bool regressed;
};

struct msg_state {
	struct msg_speaks speaks;
	struct id incarnation, store, cluster;
	uint64_t promised, last_term, last_index, committed;	/* all durable */
	int64_t stamp_us;		/* the sender's wall clock; 0: not known yet */
	bool barred;			/* holds what contradicts the others: does not vote */
	bool steady;			/* may be half of a pair that opens (ledger_pair.c) */
	bool doubtful;			/* its last entries may not be the term's (log_doubtful) */
	uint32_t closed_s;		/* since it was in an open term, as in struct ledger_open */
	struct ledger_voters voters;	/* in force at last_index, empty when blank */
	/* index of the record that let this store in, as far as its log knows; 0: none */
	uint64_t admitted;
	struct ledger_seen seen[LEDGER_VOTERS_MAX];
	size_t n_seen;
};

/* Number, answers and digests are there from version 4 on. */
struct msg_tick {
	uint64_t applied;
	int64_t stamp_us;
	bool gate;			/* the sender's gate is open: it may lead */
	uint64_t number;		/* counts the sender's ticks, from 1; 0: the opening form */
	/* of each member the last tick that the sender has heard in this term; sorted by node */
	struct msg_answer {
		uint32_t node;
		uint64_t number;
	} answers[ORDER_MEMBERS_MAX];
	size_t n_answers;
	/* of its state, the newest last */
	struct ledger_digest digests[LEDGER_DIGESTS];
	size_t n_digests;
};

struct msg_fetch {
	uint32_t to;
	uint64_t from;
	/* of the snapshot at this index (0: none) there are so many bytes already */
	uint64_t snapshot;
	uint32_t at;
	/* not entries: a snapshot that is not older than @from; never in the opening form */
	bool whole;
};

struct msg_open {
	uint64_t base_term, base_index;	/* the source's last entry: the term goes on from there */
	int64_t stamp_us;
	const void *data;		/* struct ledger_open, encoded */
	size_t len;
};

struct msg_command {
	enum entry_kind kind;		/* ENTRY_COMMAND or ENTRY_VOTERS */
	struct command_id id;
	int64_t stamp_us;
	const void *data;
	size_t len;
	/* those that follow it, if both it and they are ENTRY_COMMAND: checked already, read them
	 * with ledger_command_in */
	struct wire more;
};

struct msg_entries {
	uint32_t to;
	uint64_t prev_index, prev_term;	/* the entry before the first one */
	bool final;			/* the last part of this answer: ask for more */
	uint32_t n;
	struct wire entries;		/* checked already: read them with ledger_entry_in */
};

struct msg_snapshot {
	uint32_t to;
	uint64_t from;			/* as in the fetch that it answers */
	uint64_t index, term;		/* of the last entry in it */
	uint64_t sum;			/* of all of it (snapshot_sum) */
	uint32_t total, at;		/* its length; where this part stands in it */
	bool final;			/* the last part of this answer: ask for more */
	const void *data;
	size_t len;
};

/* A decoded message. Pointers are into the bytes that it was decoded from. */
struct ledger_msg {
	enum ledger_msg_type type;
	uint8_t version;		/* that it is written in; STATE: always the opening form */
	uint64_t view;			/* digest of the view it was sent in */
	uint64_t round, term;
	union {
		struct msg_state state;
		struct msg_open open;
		struct msg_command command;
		struct {
			uint64_t index;
		} ack;
		struct msg_tick tick;
		struct msg_fetch fetch;
		struct msg_entries entries;
		struct msg_snapshot snapshot;
		struct {
			struct id store, incarnation;
			char name[LEDGER_NAME_MAX];
			bool arbiter;	/* as one that votes and owns nothing */
		} join;
		struct {
			uint32_t node;
			enum ledger_proof proof;
		} proof;
	};
};

/*
 * 0, or -EPROTONOSUPPORT: it is in @ret->version, which this agent does not speak; or -EBADMSG; the
 * rest of @ret is undefined then.
 */
int ledger_msg_in(const void *data, size_t len, struct ledger_msg *ret);
void ledger_msg_out(const struct ledger_msg *m, struct buf *out);

/*
 * One entry after another. in: the entry's data points into the message; 0 or -EBADMSG. An
 * entry of its kind decodes, so a voters' record or an OPEN that came through here is sound.
 */
int ledger_entry_in(struct wire *w, uint64_t index, struct ledger_entry *ret);
void ledger_entry_out(const struct ledger_entry *e, struct buf *out);
size_t ledger_entry_size(const struct ledger_entry *e);

/* The voters' record that comes with a sound entry; false: none does. */
bool ledger_entry_voters(const struct ledger_entry *e, struct ledger_voters *ret);
const struct ledger_voter *voters_find(const struct ledger_voters *v, uint32_t node);
uint32_t voters_votes(const struct ledger_voters *v);
uint32_t voters_needed(const struct ledger_voters *v);
bool voters_change_fits(const struct ledger_voters *before, const struct ledger_voters *after);
/* Exactly two have a vote, as many each. */
bool ledger_voters_two(const struct ledger_voters *v);

/* The same for the commands of a message after its first. */
int ledger_command_in(struct wire *w, struct msg_command *ret);
void ledger_command_out(const struct msg_command *c, struct buf *out);
/* What all commands of one message may take. */
#define LEDGER_COMMANDS_ROOM (ORDER_MESSAGE_MAX - 128)

/* What a part of a transfer may hold beside its head. */
#define LEDGER_ENTRIES_ROOM (ORDER_MESSAGE_MAX - 128)

#endif
