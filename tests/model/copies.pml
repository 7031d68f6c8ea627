/* SPDX-License-Identifier: Apache-2.0
 * A replicated volume (rules R1 to R5 of docs/safety.md): two nodes, their link, and commands that commit late and in any
 * order. A guest never works alone with a copy that lacks an acknowledged write, and such a copy is never the only good one.
 *
 * A disk can fail while the link stands, and come back after a reboot with metadata that calls it whole. Left out: two failed
 * disks, a failure while a report is on its way, and a lost mark together with a peer that is away.
 *
 * MAXT bounds the reports that commit. Broken variants:
 *	NO_HOLD		writes go on without the ledger
 *	NO_COMMIT	a plea is granted at once if the copy is stale already
 *	BOTH		the only good copy can become stale
 *	NO_TURN		a later loss does not void the report that a copy is good
 *	ANY_COPY	a stale copy gets the guest
 *	NO_MARK		a failed disk leaves no mark
 *	ANY_PLEA	a copy that has just come back may plead against an online peer
 */
#define NONE 2

byte owner = 0, stale = NONE, turn = 1;	/* the ledger */
bool linked = true;
bool lacks[2];	/* an acknowledged write */
bool alone[2];	/* DRBD lets the node write without its peer */
bool plea[2];	/* COPY_STALE of the peer is on its way */
bool waits[2];	/* and its handler's answer still counts */
byte good[2];	/* the turn of a COPY_GOOD of the peer that is on its way */
byte own[2];	/* the same of a COPY_STALE of its own copy */
bool failed[2];	/* its disk is detached */
bool mark[2];	/* the handler local-io-error has left its file */
bool doubt[2];	/* its disk has failed, and the copies were not equal since */
bool fresh[2];	/* attached since the last connection: DRBD calls it Consistent */
bool away[2];	/* its agent is not online */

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
#ifndef NO_MARK
#define NO_MARK false
#endif
#ifndef ANY_PLEA
#define ANY_PLEA false
#endif
#define MAY_PLEAD (!failed[me] && (stale == peer || (!mark[me] && (ANY_PLEA || !fresh[me] || away[peer]))))
#define QUIET (stale == NONE && !plea[me] && !own[peer] && !doubt[0] && !doubt[1])

active [2] proctype node()
{
	byte me = _pid, peer = 1 - _pid;

	do
	:: d_step { linked = !linked; alone[0] = false; alone[1] = false; waits[0] = false; waits[1] = false }
	:: d_step { owner == me && !linked && !failed[me] && MAY_WRITE -> assert(!lacks[me]); lacks[peer] = true }
	:: d_step { linked && !lacks[me] && !failed[0] && !failed[1] -> lacks[peer] = false }
	:: d_step { !linked && !plea[me] && MAY_PLEAD -> plea[me] = true; waits[me] = true }
	:: d_step { linked && !lacks[0] && !lacks[1] && !failed[0] && !failed[1] && stale == peer && !good[me] -> good[me] = turn }
	:: d_step { plea[me] && turn < MAXT ->
		if
		:: (BOTH || stale != me) && owner != peer -> stale = peer; turn++; alone[me] = waits[me]; assert(!lacks[me])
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
	:: d_step { ANY_COPY || stale != me -> owner = me; assert(!lacks[me] || doubt[me]) }	/* a start or a hand-over */

	:: d_step { linked && QUIET -> failed[me] = true; doubt[me] = true; mark[me] = !NO_MARK }
	:: d_step { linked && QUIET && !away[peer] -> failed[me] = true; doubt[me] = true }	/* it crashes within the handler */
	:: d_step { linked && failed[me] && owner != NONE -> lacks[me] = true }
	:: d_step { !linked && failed[me] -> failed[me] = false; fresh[me] = true }	/* a reboot */
	:: d_step { linked && !failed[0] && !failed[1] && !lacks[0] && !lacks[1] -> mark[me] = false; doubt[me] = false; fresh[me] = false }
	:: d_step { NO_MARK || mark[peer] || !doubt[peer] -> away[me] = !away[me] }
	:: d_step { stale == NONE && (failed[me] || mark[me]) && !own[me] -> own[me] = turn }
	:: d_step { own[me] && turn < MAXT ->
		if
		:: stale == NONE && own[me] == turn -> stale = me; turn++; assert(!lacks[peer])
		:: else
		fi;
		own[me] = 0
	}
	od
}
