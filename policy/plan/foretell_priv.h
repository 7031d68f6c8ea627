/* SPDX-License-Identifier: Apache-2.0
 * The future while it is being played. Private to this folder. */
#ifndef DOMUS_POLICY_FORETELL_PRIV_H
#define DOMUS_POLICY_FORETELL_PRIV_H

#include "policy/apply.h"
#include "policy/foretell.h"

/* An operation that will be reported; or (0) that a guest is ready. */
struct due {
	uint64_t operation;
	char ready[MODEL_NAME_MAX];
	int64_t at_us;
	struct prediction takes;	/* in all */
};

/* From where a future begins. */
struct play_from {
	const struct model *m;
	const struct ha_conf *conf;
	int64_t now_us;
	/* For tests: sees the model after each entry. NULL: nobody looks. */
	void (*watch)(void *ctx, const struct model *m);
	void *ctx;
};

struct play {
	const struct play_from *from;
	struct model *m;		/* ours */
	struct planner *planner;	/* of the decisions so far */
	const struct ha_conf *conf;
	int64_t began_us, now_us;
	int64_t done_us;		/* the last time that something began or ended */
	int64_t sooner_us, later_us;	/* by so much @now_us may be wrong */
	int64_t patience_us;		/* policy may wait so long before it does the next thing */
	struct foretold *out;
	VEC(struct due) due;
	int64_t again_us;
	size_t rounds;
};

/* One future, in which all guests are told of, in their order. As foretell. */
int play(const struct play_from *from, const struct whatif *what, struct foretold *ret, struct err *ret_err);

/* Where the next entry would stand. */
struct apply_at play_next(const struct play *p);
/* An entry has been applied. */
void play_seen(const struct play *p);
/* Time passes; who is down meanwhile is noted. */
void play_pass(struct play *p, struct prediction time);
void play_add_down(struct foretold_guest *f, struct prediction time);
/* Migrations that are requested already begin, before anything is assumed. */
void play_begin_requested(struct play *p);
/* Policy decides and executors report, until all is at rest. */
void play_on(struct play *p);
/* One of the steps starts it. */
bool play_has_started(const struct foretold *f, const char *guest);
/* It is to run, and does not. */
bool play_is_down(const struct guest *g);

#endif
