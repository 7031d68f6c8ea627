/* SPDX-License-Identifier: Apache-2.0
 * The model's records about a guest's owner and its migrations; a part of model.h. */
#ifndef DOMUS_POLICY_MODEL_MOVE_H
#define DOMUS_POLICY_MODEL_MOVE_H

#include "base/id.h"
#include "base/table.h"
#include "policy/model/model_sizes.h"

#include <stdint.h>

/*
 * Who may run a guest. One life of one node; @epoch is the ledger index of the grant. node 0:
 * nobody.
 */
struct owner {
	uint32_t node;
	struct id incarnation;
	uint64_t epoch;
};

enum move_phase {
	MOVE_NONE,
	MOVE_PREPARING, /* the target makes a process that waits (OP_PREPARE_IN) */
	/* the source sends (OP_SEND); @sent and @loaded come in either order */
	MOVE_SENDING,
	/* committed: it stays; the source runs it again (OP_RESUME_SOURCE) */
	MOVE_CANCELLING,
	MOVE_ACTIVATING, /* committed: handed over; the target runs it (OP_ACTIVATE) */
	MOVE_PHASE_MAX,
	MOVE_PHASE_INVALID = -1
};
TABLE_DECLARE(move_phase, enum move_phase);

/*
 * A live migration. The owner stays the source until both @sent and @loaded are committed: that
 * commit is the hand-over (rule H1).
 */
struct move {
	enum move_phase phase;
	/*
	 * Its epoch is the index at which the migration began. The process at the target carries
	 * it, and so does the owner from the hand-over on: it is later than the source's.
	 */
	struct owner target;
	uint32_t from;     /* the source's node: the owner's up to the hand-over */
	char address[128]; /* where the target listens */
	bool sent, loaded;
	uint32_t downtime_ms, total_ms; /* as the hypervisor reported */
	int64_t began_us, deadline_us;  /* ledger time */
	bool drain;                     /* because its node is being drained */
	char failed
		[MODEL_TEXT_MAX]; /* of notice_store. While CANCELLING: what failed, and why; while SENDING: why the target ended */
};

/* How the migration runs that is wanted or under way; zero otherwise. Since level 6. */
struct manner {
	bool with_disks, plain;
	uint32_t mib_per_s, streams; /* 0: as usual */
	bool brakes;                 /* the second try, for a guest that was too busy */
	bool new_way;                /* it began at level 6: encrypted, unless @plain */
	bool relayed;                /* it began at level 9, so both ends have a relay */
	bool force;                  /* also to a node that live.h objects to; since level 9 */
};

/* The last migration that came to its end. index 0: there was none. */
struct last_move {
	uint32_t from, to;
	uint32_t downtime_ms, total_ms; /* as the hypervisor reported */
	uint64_t index;                 /* at which it ended */
	int64_t time_us;                /* ledger time of that */
};

#endif
