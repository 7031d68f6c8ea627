/* SPDX-License-Identifier: Apache-2.0
 * A replicated volume (rules R1 to R4 of docs/safety.md): two nodes, their link, and commands that commit late and in any
 * order. A guest is only given a copy with all acknowledged writes. Disks do not fail here.
 *
 * MAXT bounds the reports that commit. Broken variants:
 *	NO_HOLD		writes go on without the ledger
 *	NO_COMMIT	a plea is granted at once if the copy is stale already
 *	BOTH		the only good copy can become stale
 *	NO_TURN		a later loss does not void the report that a copy is good
 *	ANY_COPY	a stale copy gets the guest
 */
#define NONE 2

byte owner = 0, stale = NONE, turn = 1;	/* the ledger */
bool linked = true;
bool lacks[2];	/* an acknowledged write */
bool alone[2];	/* DRBD lets the node write without its peer */
bool plea[2];	/* COPY_STALE of the peer is on its way */
bool waits[2];	/* and its handler's answer still counts */
byte good[2];	/* the turn of a COPY_GOOD of the peer that is on its way */

#ifdef NO_HOLD
#define MAY_WRITE true
#elif defined(NO_COMMIT)
#define MAY_WRITE (alone[me] || stale == peer)
#else
#define MAY_WRITE alone[me]
#endif
#ifndef BOTH
#define BOTH false
#endif
#ifndef NO_TURN
#define NO_TURN false
#endif
#ifndef ANY_COPY
#define ANY_COPY false
#endif

active [2] proctype node()
{
	byte me = _pid, peer = 1 - _pid;

	do
	:: d_step { linked = !linked; alone[0] = false; alone[1] = false; waits[0] = false; waits[1] = false }
	:: d_step { owner == me && !linked && MAY_WRITE -> lacks[peer] = true }
	:: d_step { linked && !lacks[me] -> lacks[peer] = false }
	:: d_step { !linked && !plea[me] -> plea[me] = true; waits[me] = true }
	:: d_step { linked && !lacks[0] && !lacks[1] && stale == peer && !good[me] -> good[me] = turn }
	:: d_step { plea[me] && turn < MAXT ->
		if
		:: (BOTH || stale != me) && owner != peer -> stale = peer; turn++; alone[me] = waits[me]
		:: else
		fi;
		plea[me] = false
	}
	:: d_step { good[me] && turn < MAXT ->
		if
		:: stale == peer && (NO_TURN || good[me] == turn) -> stale = NONE; turn++
		:: else
		fi;
		good[me] = 0
	}
	:: d_step { owner == me -> owner = NONE }
	:: d_step { ANY_COPY || stale != me -> owner = me; assert(!lacks[me]) }	/* a start or a hand-over */
	od
}
