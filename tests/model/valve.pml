/* SPDX-License-Identifier: Apache-2.0
 * One domain of Xen and its valve (rules G2, G6, H2). A guest puts a request into its ring; blkback
 * submits it later, also if the guest is paused by then; the disk takes it later still. Each run of
 * domus-xen is a sequence of steps, and a tool among them may be killed between any two.
 *
 * No write may land, and the guest may not run, while it counts as still, sent or gone.
 *
 * Each of these takes one rule away and must be refuted:
 *	PAUSE_ONLY	the hold pauses the domain and leaves its valve open (G2)
 *	EARLY_HOLD	a hold begins before the last tool has ended (G2)
 *	LATE_HOLD	a hold that is under way goes on after the thaw (G6)
 *	DESTROY_ONLY	a destroyed domain counts as gone without a cut of its valve
 *	SEND_OPEN	a suspended guest counts as sent without a suspend of its valve (H2)
 */
mtype = { OPEN, HELD, CUT, RUNS, STOPS, STILL };

bool exists = 1, suspended, ring, flight;
byte pauses;
mtype valve = OPEN, guard = RUNS;
bool sent, ending, gone;
byte cont, send, end, hold;	/* the next step of each run; 0: there is no such run */
bool mark;			/* the agent would continue the guest */

#define RUNNING (exists && !suspended && pauses == 0)
#define TOOLS (cont || send)
#define QUIET (guard == STILL || sent || gone)

inline pause_once() {
	if :: exists && pauses == 0 -> pauses++; mark = 1 :: else -> skip fi
}

inline guest() {
	if
	:: RUNNING -> assert(!QUIET); ring = 1
	:: ring && valve == OPEN -> ring = 0; flight = 1
	:: flight -> assert(!QUIET); flight = 0
	fi
}

/* Tools are born only while the guard runs, and one at a time: they take the guest's lock. */
inline tools() {
	if
	:: guard == RUNS && !TOOLS && !ending -> cont = 1; sent = 0; mark = 1
	:: cont == 1 -> if :: valve == HELD -> valve = OPEN :: else -> skip fi; cont++
	:: cont == 2 -> suspended = 0; cont++
	:: cont == 3 -> if :: pauses -> pauses-- :: else -> skip fi; cont++
	:: cont == 4 -> mark = 0; cont = 0
	:: guard == RUNS && !TOOLS && !ending && RUNNING -> send = 1
	:: send == 1 && RUNNING -> suspended = 1; send++
#ifdef SEND_OPEN
	:: send == 2 -> send++
#else
	:: send == 2 && !flight -> valve = HELD; send++
#endif
	:: send == 3 -> sent = 1; send = 0
	:: TOOLS -> cont = 0; send = 0
	fi
}

/* It is no tool. It kills the one that holds the lock, and no other begins after it. */
inline destroy() {
	if
	:: !ending -> ending = 1; cont = 0; send = 0; end = 1
	:: end == 1 -> pause_once(); end++
#ifdef DESTROY_ONLY
	:: end == 2 -> end++
#else
	:: end == 2 && !flight -> valve = CUT; end++
#endif
	:: end == 3 -> exists = 0; end++
	:: end == 4 -> gone = 1; end = 0
	fi
}

inline guardd() {
	if
	:: guard == RUNS -> guard = STOPS
#ifdef EARLY_HOLD
	:: guard == STOPS && !hold -> hold = 1
#else
	:: guard == STOPS && !hold && !TOOLS -> hold = 1
#endif
	:: hold == 1 -> pause_once(); hold++
#ifdef PAUSE_ONLY
	:: hold == 2 -> hold++
#else
	:: hold == 2 && !flight -> if :: valve == OPEN -> valve = HELD :: else -> skip fi; hold++
#endif
	:: hold == 3 -> if :: guard == STOPS && !TOOLS -> guard = STILL :: else -> skip fi; hold = 0
#ifdef LATE_HOLD
	:: guard != RUNS && !TOOLS -> guard = RUNS
#else
	:: guard != RUNS && !TOOLS -> guard = RUNS; hold = 0
#endif
	fi
}

init {
	do
	:: atomic { guest() }
	:: atomic { tools() }
	:: atomic { destroy() }
	:: atomic { guardd() }
	/* A guest that nobody would continue does not hang on its disk. */
	:: assert(pauses <= 1 && !(guard == RUNS && !TOOLS && !ending && !mark && RUNNING && valve == HELD))
	od
}
