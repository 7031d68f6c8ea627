/* SPDX-License-Identifier: Apache-2.0
 * Private to agentd/engine. */
#ifndef DOMUS_ENGINE_PRIV_H
#define DOMUS_ENGINE_PRIV_H

#include "base/vec.h"
#include "cluster/membership.h"
#include "engine/command.h"
#include "engine/engine.h"
#include "engine/state.h"
#include "exec/exec.h"

/* A member that lets so many ticks pass is silent: it does not lead (rule L10). */
#define SILENT_TICKS 10

/* Somebody who waits for a command of ours to be applied. */
struct waiter {
	struct command_id id;
	engine_done_fn *done;
	void *ctx;
	bool settled;			/* applied: @err and @index say how; told in the next turn */
	struct err err;
	uint64_t index;
};

/* Messages that wait for the total order, oldest first. */
typedef VEC(struct buf) message_queue;

/* Half of a pair that has the other one fenced, see half.c. */
struct half {
	struct ledger_half of;		/* node 0: none */
	struct mono not_before;		/* of the next try */
	uint32_t failed;
	struct levels *job;		/* under way */
	struct env_timer *again;
	char why[ERR_TEXT_MAX];		/* what the last try said, or "" */
};

/* This node's guard, see lease.c. */
struct lease {
	struct {
		uint64_t number;
		struct guard_stamp sent;
	} ticks[16];			/* the last ones, by their numbers */
	struct guard_lease held;	/* the last one that domus-guardd was given */
	uint64_t thaw, test;		/* likewise */
	uint32_t watchdog_s;		/* likewise */
	bool frozen;			/* as the log has it */
	struct guard_stamp frozen_at;
};

/* What this node wants its guard record to say, see terms.c. */
struct terms {
	uint32_t token_ms, ring_ms, disk_ms;	/* @ring_ms 0: not measured */
	uint64_t measured_term, measured_choice;	/* the model's term and timing.index */
	struct mono measure_at;
	struct mono leaves_until;	/* see engine_leave */
	uint32_t away_s;
	bool proposing;
};

/* When this agent has first seen that absence of a guarded node, see expiry.c. */
struct absence {
	uint32_t node;
	uint64_t index;
	struct guard_stamp since;
};

struct engine {
	struct engine_conf conf;
	struct engine_parts parts;
	struct membership *membership;
	struct ledger_image image;	/* what the store held, until the ledger takes it over */
	bool loaded;
	struct ledger *ledger;		/* NULL until the store is read and this node's id is known */
	struct state *state;
	char digest[65];		/* of the state; "": it has changed since */
	size_t snapshot_len;		/* of the last one: the next will be about as long */
	bool snapshot_due;		/* the ledger wants one, as soon as its effects are carried out */
	bool stuck;			/* its state cannot be read: nothing is carried out any more */
	struct err unfit;		/* why this node takes no part with the ledger that it has; code 0: it does */
	struct exec *exec;
	uint32_t node;
	char node_name[MODEL_NAME_MAX];
	char away[ERR_TEXT_MAX];	/* why there is no order; "" when there is */
	struct engine_news news;
	void *news_ctx;

	struct mono write_began;	/* of the write under way: there is one at most */
	int64_t writes_us[ENGINE_WRITES_KEPT];	/* a ring: what the last ones took */
	size_t n_writes;		/* that there ever were */

	message_queue queue[LEDGER_CLASS_MAX];
	VEC(struct waiter) waiters;	/* by their numbers */
	VEC(struct command_id) deciding;	/* policy's commands that are not yet applied: it decides nothing before they are */
	struct planner *planner;	/* what policy knows of the model, from one decision to the next (ha_step); NULL: nothing yet */
	bool look;			/* the model has changed, or its time has come, since policy looked last */
	bool refused;			/* one of them was: policy waits a little before it decides anew */
	struct command_id facts;	/* the report of this node's facts under way; node 0: none */

	int64_t agreed_us;		/* ledger time, which changed last at @agreed_at here */
	struct mono agreed_at;
	bool was_current;
	unsigned int ticks;		/* own ones */
	bool sync;			/* the model or something here has changed since the executor looked last */
	uint64_t logged_event;		/* the last event of the model that went to the log */
	VEC(struct ledger_digest) digests;	/* taken, not yet given to the ledger */
	bool compare;			/* this replica was mended: all compare once more */
	uint64_t asked;			/* the last tick that a reader waits for (rule L14); 0: none */
	char not_adopted[ERR_TEXT_MAX];		/* why it is not known what runs here, or "" */
	struct half half;
	struct lease lease;
	struct terms terms;
	bool reports_test;		/* see watchdog_test.c */
	VEC(struct absence) absences;
	struct mono off_ends;		/* up to then a killed `off` may still be on its way; 0: none */
	engine_watch_fn *watch;
	void *watch_ctx;

	struct env_timer *tick, *turn, *flush, *decide_again;
};

/* engine.c */
void engine_turn_soon(struct engine *e);
void engine_run(struct engine *e, ledger_effects *out);		/* carries out and frees */
bool engine_current(const struct engine *e);
struct wall engine_clock(struct engine *e);			/* what this node takes ledger time to be now (rule L11) */
/* Proposes; the id is zero and nothing happens when the ledger cannot take it (logged). */
struct command_id engine_propose(struct engine *e, const struct command *c, struct err *ret_err);
void engine_log(struct engine *e, int priority, const char *fmt, ...) __attribute__((format(printf, 3, 4)));

/* compare.c: whether the replicas are equal (rule L13) */
void compare_on_applied(struct engine *e, const struct ledger_entry *entry);
void compare_hand_over(struct engine *e);	/* when all effects are carried out */
void compare_turn(struct engine *e, bool current);

/* decide.c: the leader's part */
void decide_turn(struct engine *e);
void decide_tick(struct engine *e);		/* tells the ledger who is to go, and the model who is silent */
void decide_forget(struct engine *e);		/* before the model is replaced or freed */
void decide_on_restored(struct engine *e);		/* the state is another: what of ours is in it? */
void decide_on_applied(struct engine *e, const struct command_id *id, const struct err *err);

/* lease.c: rules G1, G5, G6 */
const struct guard_state *lease_guardd(const struct engine *e);	/* NULL: not connected */
const struct node *lease_holder(const struct engine *e);	/* this node, if the model has this life online */
void lease_tick(struct engine *e);		/* before the tick is sent */
void lease_turn(struct engine *e);
bool lease_allows(const struct engine *e);

/* terms.c: rules G3, G7, G8 */
void terms_turn(struct engine *e);		/* while this node is current */

/* watchdog_test.c: rule G7 */
void watchdog_test_tick(struct engine *e);

/* expiry.c: rule G4 */
void expiry_turn(struct engine *e);
bool expiry_is_due(struct engine *e, const struct node *n, struct command *ret);

/* half.c: rule L9 */
void half_turn(struct engine *e);
void half_stop(struct engine *e);

/* request.c: those who wait */
void request_on_applied(struct engine *e, const struct ledger_entry *entry, const struct err *err);
void request_on_restored(struct engine *e);
void request_tell(struct engine *e);
void request_tell_answered(struct engine *e);	/* a message has come: perhaps that which readers wait for */

#endif
