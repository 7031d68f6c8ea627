/* SPDX-License-Identifier: Apache-2.0
 * The guard (rules G1 to G8 of docs/safety.md): what the agent and domus-guardd say to each other,
 * and what domus-guardd makes of it. The functions are pure; the simulator runs them too. */
#ifndef DOMUS_GUARD_GUARD_H
#define DOMUS_GUARD_GUARD_H

#include <stdint.h>

#define GUARD_WATCHDOG_S 4  /* the timeout unless the agent grants one */
#define GUARD_PLANNED_S  60 /* the timeout for an update or a reload */
#define GUARD_TEXT_MAX   200

/* One moment by CLOCK_BOOTTIME, which counts a suspend, and CLOCK_MONOTONIC_RAW, which NTP cannot slow. */
struct guard_stamp {
	int64_t boot_us, raw_us;
};

/* The time that has passed, for a holder by the faster clock and for a waiter by the slower one (rule G7). */
int64_t guard_held_us(struct guard_stamp since, struct guard_stamp now);
int64_t guard_waited_us(struct guard_stamp since, struct guard_stamp now);

struct guard_lease {
	uint64_t record;         /* ledger index of the guard record that allows it; 0: no lease */
	struct guard_stamp sent; /* of a tick that a majority has answered */
	uint64_t length_us;      /* 0: it does not run out */
};

/* What is left of the lease: 0 or less when it has run out, INT64_MAX when it never does. */
int64_t guard_left_us(const struct guard_lease *lease, struct guard_stamp now);

/* From the agent, with each tick at least. Both messages keep their layout: new members go behind the last. */
struct guard_order {
	struct guard_lease lease; /* replaces the lease in force, also a longer one */
	uint64_t thaw;            /* the freeze to end, by its number; 0: none */
	uint32_t silence_ms;      /* the agent is killed after so long without an order; 0: never */
	uint8_t arm;              /* take the watchdog; it is fed for the rest of this boot then */
	uint8_t softdog;          /* the operator accepts softdog */
	/* These two count only with a lease. */
	uint64_t test; /* ledger index of the watchdog's test that is to run; 0: none */
	uint32_t
		watchdog_s; /* the timeout that the lease's record allows; 0: the agent grants none */
};

enum guard_phase {
	GUARD_RUNS,
	GUARD_STOPS, /* the lease has run out, and something may still write */
	GUARD_STILL,
};

/* From domus-guardd: when the agent connects, and when anything but @lease.sent has changed. */
struct guard_state {
	struct guard_lease lease;
	uint64_t freezes; /* in this boot; the number of the present one */
	uint32_t phase;   /* enum guard_phase; the caller sets GUARD_STILL, and may take it back */
	uint32_t watchdog_s;       /* as read back; 0: no watchdog is held that rule G7 accepts */
	char text[GUARD_TEXT_MAX]; /* the watchdog's name; or why there is none; "": not tried */
	uint64_t test;             /* as ordered */
	struct guard_stamp unfed;  /* the last feed before @test; zero: that is still to come */
	uint32_t granted_s;        /* the order's @watchdog_s */
	uint32_t planned_s;  /* the timeout that an update or a reload waits for; 0: none does */
	uint32_t adjustable; /* this domus-guardd knows the members from @test on */
	uint32_t unused;
};

/* Begins a freeze if the lease has run out. True: the caller has to stop the guests now. */
bool guard_expire(struct guard_state *s, struct guard_stamp now);
/*
 * Takes an order; call guard_expire with the same @now first. True: the caller has to thaw the slice.
 * The agent continues the guests.
 */
bool guard_obey(struct guard_state *s, const struct guard_order *order, struct guard_stamp now);
bool guard_may_feed(const struct guard_state *s, struct guard_stamp now);
/* The timeout to feed with. */
uint32_t guard_timeout_s(const struct guard_state *s);
/* Call it after each feed, with the time just before. That feed is the last one if a test is ordered. */
void guard_fed(struct guard_state *s, struct guard_stamp before);
/* The watchdog is left to reset the host, for a test. */
bool guard_starves(const struct guard_state *s);

/* The agent's way to domus-guardd. No call blocks. */
struct guard_ops {
	struct guard_stamp (*now)(void *link);
	/* An order that cannot be sent is dropped. */
	void (*order)(void *link, const struct guard_order *order);
	/* The newest state; NULL while domus-guardd is not connected. Valid until the next call. */
	const struct guard_state *(*state)(void *link);
};

struct guard_link {
	const struct guard_ops *ops; /* NULL: this node has no guard */
	void *link;
};

#endif
