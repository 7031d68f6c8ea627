/* SPDX-License-Identifier: Apache-2.0
 * One guarded node seen closely (rules G2 to G4, G6, G8): terms that change, orders and commands that come late, a
 * domus-guardd that pauses for any time between its steps, writes under way, and a waiter whose clock gains a tick.
 * "Absent" is a term without the node, or its committed silence. A node whose guest was given away writes nothing.
 * Looking at the clock and feeding the watchdog are one step here; docs/safety.md says what that leaves open.
 *
 * MAXT bounds the terms that commit. Broken variants:
 *	FREEZE_ONLY	the watchdog is fed while a frozen guest's write is under way
 *	NO_DRIFT	the wait has no share for drifting clocks
 *	SHORT_AT_ONCE	new terms count before domus-guardd holds them
 *	LONG_LATE	a longer lease counts only then
 *	ANY_TERMS	the word that domus-guardd holds them counts for later terms too
 *	LEASE_THAWS	a fresh lease thaws by itself
 */
#define SHORT 2
#define LONG 5
#define NONE 99	/* a lease that does not run out */
#define WD 2

#ifndef FREEZE_ONLY
#define FREEZE_ONLY 0
#endif
#ifndef NO_DRIFT
#define NO_DRIFT 0
#endif
#ifndef SHORT_AT_ONCE
#define SHORT_AT_ONCE 0
#endif
#ifndef LONG_LATE
#define LONG_LATE 0
#endif
#ifndef ANY_TERMS
#define ANY_TERMS 0
#endif
#ifndef LEASE_THAWS
#define LEASE_THAWS 0
#endif

byte terms = 1, lease = NONE, limit = NONE;	/* the ledger */
bool absent, given;
byte kept;			/* the terms of a GUARD_KEPT on its way */
byte waited;			/* the waiter */
bool gained;
byte o_terms, o_left;		/* an order on its way */
bool o_thaw;
byte held = 1, left = NONE;	/* domus-guardd */
bool frozen;
byte dog = WD;			/* the host; 0: it was reset */
bool guest = true, writing;

#define LESS(t) (t == NONE || t == 0 -> t : t - 1)

inline commit(length) {
	terms++;
	lease = length;
	limit = (SHORT_AT_ONCE || (length > limit && !LONG_LATE) -> length : limit)
}

init {
	do
	:: d_step { !absent && terms < MAXT -> commit(SHORT) }
	:: d_step { !absent && terms < MAXT -> commit(LONG) }
	:: d_step { !absent && terms < MAXT -> commit(NONE) }
	:: d_step { !absent && (kept == terms || (ANY_TERMS && kept)) -> limit = lease; kept = 0 }
	:: d_step { absent = !absent; waited = 0; gained = false }
	:: d_step { absent && limit != NONE && waited >= limit + WD - NO_DRIFT -> given = true }

	/* The agent. */
	:: d_step { dog && !absent -> o_terms = terms; o_left = lease; o_thaw = frozen && !(given && guest) }
	:: d_step { dog && !absent && given -> guest = false }
	:: d_step { dog -> kept = held }

	/* domus-guardd. */
	:: d_step { dog && !frozen && left == 0 -> frozen = true; o_thaw = false }
	:: d_step { dog && o_terms && (frozen || left) ->
		held = o_terms; left = o_left;
		frozen = frozen && !(left && (o_thaw || LEASE_THAWS));
		o_terms = 0; o_left = 0; o_thaw = false
	   }
	:: d_step { dog && (frozen -> !writing || FREEZE_ONLY : left > 0) -> dog = WD }

	/* The guest, and time. */
	:: d_step { dog && guest && !frozen -> writing = true }
	:: d_step { dog && writing -> assert(!given); writing = false }
	:: d_step { absent && !gained -> waited++; gained = true }
	:: d_step {
		left = LESS(left); o_left = LESS(o_left); dog = LESS(dog);
		waited = (absent && waited < LONG + WD -> waited + 1 : waited)
	   }
	od
}
