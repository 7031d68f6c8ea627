/* SPDX-License-Identifier: Apache-2.0
 * Who counts: voters' records that change (rule L8), and half of two voters (rule L9).
 *
 * A record is in force with the entry that appends it. It changes by one voter (or its votes), by a
 * member that has it, and only when the change before and the OPEN of the term are committed.
 *
 * Half of two voters may open a view by itself only if ALL of this is so:
 *	pair		the last record in its log has two voters with equal votes, this one among them, and the flag
 *			PAIR; and this node knows that record to be committed
 *	continuous	in this very life of its agent it was a caught-up voter of an open term and saw that
 *			term's OPEN committed; to have been a member is not enough, and a new life begins without
 *	proof		a fence device has switched the other voter off and says that it is off; that job
 *			began after this view did, and the other is no member of this view
 *	shrink		its OPEN carries a record of its own: itself alone, without PAIR, in force with
 *			that very entry. From then on it needs nobody, over boots too
 * The other returns as a learner, and has a vote again when a record with it is appended. PAIR is set and
 * cleared by records that change nothing else, and nothing else changes while it is set: {0,1} -> {0,1,2}
 * may be committed by 1 and 2, while 0 goes on counting itself as half of two. So both have
 * PAIR cleared before a third one can count.
 *
 * Views are histories, as in ledger.pml; the first one is open at the beginning. A node's death ends its
 * agent. A switch that was asked for may act late, even when who asked is dead. Node 2 is there with THIRD.
 * RECORD is the record at the beginning: two bits of votes for each node, and PAIR.
 *
 * Bounds: MAXV views, MAXC commands, RECS changes of the record, FENCES asked for, CRASHES beside them, BOOTS.
 *
 * Each of these takes one rule away and must be refuted:
 *	BOOTED		who has just booted counts as continuous
 *	MEMBER		whoever is a member of an open term counts as continuous, caught up or not
 *	OLD_PROOF	a proof of before the view counts
 *	UNCHECKED	what the device was asked for counts as done: two fence each other and both believe
 *	NO_SHRINK	the OPEN leaves the voters as they are, and the proof, kept over boots, stands for the
 *			other's vote until this node knows a term with it to be committed
 *	VOTE		the other is let in with PAIR at once, and that counts before it is committed
 *	GROW_PAIR	voters change while PAIR is set
 *	TWO_AT_ONCE	a record changes by two voters
 *	UNSETTLED	it changes while the change before is not committed
 *	EARLY_CHANGE	it changes while the OPEN of the term is not committed
 */
#ifndef MAXV
#define MAXV 3
#endif
#ifndef MAXC
#define MAXC 1
#endif
#ifndef RECS
#define RECS 0
#endif
#ifndef FENCES
#define FENCES 2
#endif
#ifndef CRASHES
#define CRASHES 0
#endif
#ifndef BOOTS
#define BOOTS 1
#endif

#define L 8				/* entries of a log at most */
#define NONE 3
#define ORPHAN 7			/* asked for by one who does not wait for it */
#define PAIR 64

#define IN(mask, n) (((mask) >> (n)) & 1)
#define VOTES(r, n) (((r) >> (2 * (n))) & 3)
#define VOTER(r, n) (VOTES(r, n) > 0)
#define TOTAL(r) (VOTES(r, 0) + VOTES(r, 1) + VOTES(r, 2))
#define HAVE(r, mask) (IN(mask, 0) * VOTES(r, 0) + IN(mask, 1) * VOTES(r, 1) + IN(mask, 2) * VOTES(r, 2))
#define MAJORITY(r, mask) (2 * HAVE(r, mask) > TOTAL(r))
#define NEED(r) (TOTAL(r) / 2 + 1)
#define MORE(a, b) ((a) > (b) -> (a) : (b))
#define EITHER(a, b) (MORE(VOTES(a, 0), VOTES(b, 0)) + MORE(VOTES(a, 1), VOTES(b, 1)) + MORE(VOTES(a, 2), VOTES(b, 2)))
#define FITS(a, b) (TOTAL(b) > 0 && NEED(a) + NEED(b) > EITHER(a, b))
#define COUNT(r) (VOTER(r, 0) + VOTER(r, 1) + VOTER(r, 2))
#define TWO(r) (COUNT(r) == 2 && TOTAL(r) == 2)
#define HALF(r, n) (((r) & PAIR) && TWO(r) && VOTER(r, n))

#ifndef RECORD
#define RECORD (1 | 4 | PAIR)
#endif
#ifdef THIRD
#define ALL 7
#else
#define ALL 3
#endif

#define LG(n, x) lg[(n) * L + (x)]
#define ACKS(v, x) ack[(v) * 8 + (x)]
#define RECORD_OF(v, k) cmdrec[(v) * 4 + (k)]
/* record (7 bits), term (3), view (3), number in the view (2): the OPEN is number 0 */
#define ENTRY(r, v, number) (((r) << 8) | (vt[v] << 5) | ((v) << 2) | (number))
#define REC(e) ((e) >> 8)
#define TERM(e) (((e) >> 5) & 7)
#define VIEW(e) (((e) >> 2) & 7)
#define LAST(n) LG(n, (last[n] == 0 -> 0 : last[n] - 1))
#define LAST_TERM(n) (last[n] == 0 -> 0 : TERM(LAST(n)))

/* Of the nodes. */
bool on[3];
bool cont[3];				/* continuous */
byte life[3];
byte promised[3];
short lg[24];
byte last[3], durable[3];
byte known[3];				/* so many entries it knows to be committed, of this life */
byte view[3], cur[3], lastv[3];
bool follows[3];
byte ask[3];				/* the view in which it asked for the other's end */
bool runs[2];				/* the guest runs here */
#ifdef OLD_PROOF
bool old[3];
#endif
#ifdef NO_SHRINK
bool note[3];				/* durable: the other is off */
#endif

/* Of the views. */
byte nv;
byte mem[MAXV + 1];			/* 0: over */
byte vlife[(MAXV + 1) * 3];
byte spoke[MAXV + 1], prom[MAXV + 1];
byte vt[MAXV + 1], ncmd[MAXV + 1];
bool opened[MAXV + 1];
bool half[MAXV + 1];			/* was opened by half */
bool proof[MAXV + 1];
byte base_term[MAXV + 1], base_len[MAXV + 1];
byte vrec[MAXV + 1];			/* in force, at the end of its order */
byte vrecat[MAXV + 1];			/* number of the last change; 0: none in this view */
byte vcom[MAXV + 1];			/* so many entries of its source's log are committed in it */
byte cmdrec[(MAXV + 1) * 4];
byte ack[(MAXV + 1) * 8];
byte st_term[(MAXV + 1) * 3], st_len[(MAXV + 1) * 3], st_prom[(MAXV + 1) * 3], st_rec[(MAXV + 1) * 3];
bool st_half[(MAXV + 1) * 3];		/* pair and continuous */

short com[L];				/* ghost: committed entries */
byte ncl, nrec, nfence, crashes, boots;

hidden byte i, j, b, v, tmp, d, r, h, o;
hidden byte yes;

inline commit_upto(n, vw, x) {
	i = 0;
	do
	:: i <= x ->
		if
		:: com[i] == 0 -> com[i] = LG(n, i)
		:: else -> assert(com[i] == LG(n, i))	/* nothing committed is ever lost */
		fi;
		i++
	:: else -> break
	od;
	if :: vcom[vw] < x + 1 -> vcom[vw] = x + 1 :: else -> skip fi
}

#ifdef NO_SHRINK
#define COMMITS(v, mask) (MAJORITY(vrec[v], mask) || (half[v] && HAVE(vrec[v], mask) > 0))
#else
#define COMMITS(v, mask) MAJORITY(vrec[v], mask)
#endif

/* By the record in force at the end of the view's order: an acknowledgement comes after all that is in it. */
inline acknowledge(n) {
	j = base_len[view[n]];
	do
	:: j < durable[n] ->
		ACKS(view[n], j) = ACKS(view[n], j) | (1 << n);
		if
		:: COMMITS(view[n], ACKS(view[n], j)) -> commit_upto(n, view[n], j)
		:: else -> skip
		fi;
		j++
	:: else -> break
	od;
	j = 0
}

inline leave(n) {
	v = view[n];
	view[n] = 0; cur[n] = 0; follows[n] = false;
#ifndef OLD_PROOF
	if :: ask[n] > 0 -> ask[n] = ORPHAN :: else -> skip fi;
#endif
	if
	:: v > 0 && view[0] != v && view[1] != v && view[2] != v ->
		mem[v] = 0; spoke[v] = 0; prom[v] = 0; vt[v] = 0; ncmd[v] = 0; opened[v] = false;
		half[v] = false; proof[v] = false; base_term[v] = 0; base_len[v] = 0; vrec[v] = 0; vrecat[v] = 0;
		vcom[v] = 0;
		i = 0;
		do
		:: i < 3 ->
			vlife[v * 3 + i] = 0; st_term[v * 3 + i] = 0; st_len[v * 3 + i] = 0; st_prom[v * 3 + i] = 0;
			st_rec[v * 3 + i] = 0; st_half[v * 3 + i] = false;
			i++
		:: else -> break
		od;
		i = 0;
		do
		:: i < 8 -> ACKS(v, i) = 0; i++
		:: else -> break
		od;
		i = 0;
		do
		:: i < 4 -> RECORD_OF(v, i) = 0; i++
		:: else -> break
		od
	:: else -> skip
	fi
}

inline cut(n, from) {
	assert(from >= known[n]);
	i = from;
	do
	:: i < L -> LG(n, i) = 0; i++
	:: else -> break
	od;
	if :: last[n] > from -> last[n] = from :: else -> skip fi;
	if :: durable[n] > from -> durable[n] = from :: else -> skip fi
}

/* What was not handed to the disk is dropped. */
inline enter(n, vw) {
	leave(n);
	tmp = durable[n];
	if :: known[n] > tmp -> tmp = known[n] :: else -> skip fi;
	cut(n, tmp);
	durable[n] = last[n];
	view[n] = vw; lastv[n] = vw
}

#define LIVES(vw, x) (!IN(mem[vw], x) || life[x] == vlife[(vw) * 3 + (x)])
#define MAY_ENTER(n, vw) (vw <= nv && vw > lastv[n] && IN(mem[vw], n) && life[n] == vlife[(vw) * 3 + n])
#define ALIVE(mask) (IN(mask, 0) <= on[0] && IN(mask, 1) <= on[1] && IN(mask, 2) <= on[2])
#define MAY_FORM(n, mask) (nv < MAXV && IN(mask, n) && ALIVE(mask))

inline form(n, mask) {
	nv++;
	mem[nv] = mask;
	i = 0;
	do
	:: i < 3 -> if :: IN(mask, i) -> vlife[nv * 3 + i] = life[i] :: else -> skip fi; i++
	:: else -> break
	od;
	enter(n, nv)
}

/* The end of the agent. What was not durable is gone. */
inline die(n) {
	leave(n);
	if :: ask[n] > 0 -> ask[n] = ORPHAN :: else -> skip fi;
	known[n] = 1;
	cut(n, durable[n]);
	on[n] = false; cont[n] = false;
	if :: n < 2 -> runs[n] = false :: else -> skip fi
}

#define SERVES(b, n) (b != n && view[b] == view[n] && follows[b])
#define HAS_SERVER(n) (SERVES(0, n) || SERVES(1, n) || SERVES(2, n))
#define MAY_FOLLOW(n) (view[n] > 0 && opened[view[n]] && !follows[n] && IN(spoke[view[n]], n) && promised[n] <= vt[view[n]])

inline find_server(n) {
	if
	:: SERVES(0, n) -> b = 0
	:: SERVES(1, n) -> b = 1
	:: else -> b = 2
	fi
}

inline first_difference(n) {
	d = 0;
	do
	:: d < last[n] && d < last[b] && LG(n, d) == LG(b, d) -> d++
	:: else -> break
	od
}

#ifdef OLD_PROOF
#define PROVEN(vw, n) (proof[vw] || old[n])
#else
#ifdef NO_SHRINK
#define PROVEN(vw, n) ((proof[vw] || note[n]) && !(IN(mem[vw], 0) && IN(mem[vw], 1)))
#else
#define PROVEN(vw, n) proof[vw]
#endif
#endif

/* h: who is half of two, as it says itself. NONE: nobody, or no proof. */
inline find_half(vw, record) {
	h = 0;
	do
	:: h < 3 && !(IN(spoke[vw], h) && st_half[vw * 3 + h] && HALF(record, h) && PROVEN(vw, h)) -> h++
	:: else -> break
	od
}
/* The record that is the last in its log is committed, as far as it knows. */
inline look_at_record(n) {
	yes = true;
	i = (known[n] == 0 -> 0 : known[n] - 1);
	do
	:: i < last[n] -> if :: REC(LG(n, i)) != REC(LAST(n)) -> yes = false :: else -> skip fi; i++
	:: else -> break
	od
}

/* b: of those in mask, by (last term, last index). */
inline most_advanced(vw, mask) {
	b = NONE; i = 0;
	do
	:: i < 3 ->
		if
		:: !IN(mask, i) -> skip
		:: IN(mask, i) && b == NONE -> b = i
		:: IN(mask, i) && b != NONE ->
			if
			:: st_term[vw * 3 + i] > st_term[vw * 3 + b] ||
			   (st_term[vw * 3 + i] == st_term[vw * 3 + b] && st_len[vw * 3 + i] > st_len[vw * 3 + b]) -> b = i
			:: else -> skip
			fi
		fi;
		i++
	:: else -> break
	od
}

/* The change before, or else the OPEN, is committed, as this node knows. */
#define LAST_CHANGE(vw) (base_len[vw] + vrecat[vw])
#define SETTLED(n) (known[n] > LAST_CHANGE(view[n]))
#ifdef EARLY_CHANGE
#define MAY_CHANGE(n) (vrecat[view[n]] == 0 || SETTLED(n))
#else
#ifdef UNSETTLED
#define MAY_CHANGE(n) (known[n] > base_len[view[n]])
#else
#define MAY_CHANGE(n) SETTLED(n)
#endif
#endif
#ifdef GROW_PAIR
#define CLEAR(record) true
#else
#define CLEAR(record) (((record) & PAIR) == 0)
#endif
#ifdef TWO_AT_ONCE
#define FIT(a, b) true
#else
#define FIT(a, b) FITS(a, b)
#endif
#define CHANGES(n) (nrec < RECS && view[n] > 0 && follows[n] && VOTER(vrec[view[n]], n) && ncmd[view[n]] < 4 && MAY_CHANGE(n))
#define CAUGHT_UP(m, vw) (view[m] == (vw) && follows[m] && IN(ACKS(vw, base_len[vw]), m))

inline change(n, record) {
	v = view[n];
	r = record;
	nrec++;
	vrec[v] = r;
	RECORD_OF(v, ncmd[v]) = r;
	vrecat[v] = ncmd[v];
	ncmd[v]++
}

#if defined(VOTE) || defined(AT_ONCE)
#define WITH(record, m) (((record) & 63) | (1 << (2 * (m))) | PAIR)
#else
#define WITH(record, m) (((record) & 63) | (1 << (2 * (m))))
#endif
#define WITHOUT(record, m) (((record) & 63) & ~(3 << (2 * (m))))

inline other_record(n, m) {
	if
	:: d_step { CHANGES(n) && CLEAR(vrec[view[n]]) && !VOTER(vrec[view[n]], m) && CAUGHT_UP(m, view[n]) &&
		    FIT(vrec[view[n]], WITH(vrec[view[n]], m)) -> change(n, WITH(vrec[view[n]], m)) }
	:: d_step { CHANGES(n) && CLEAR(vrec[view[n]]) && VOTER(vrec[view[n]], m) && COUNT(vrec[view[n]]) > 1 &&
		    FIT(vrec[view[n]], WITHOUT(vrec[view[n]], m)) -> change(n, WITHOUT(vrec[view[n]], m)) }
#ifdef WEIGHTS
	/* One vote more. */
	:: d_step { CHANGES(n) && CLEAR(vrec[view[n]]) && VOTES(vrec[view[n]], m) == 1 &&
		    FIT(vrec[view[n]], vrec[view[n]] + (1 << (2 * m))) -> change(n, vrec[view[n]] + (1 << (2 * m))) }
#endif
	fi
}

inline node(n) {
	if
	/* A later view. */
	:: d_step { on[n] && MAY_ENTER(n, 2) -> enter(n, 2) }
#if MAXV >= 3
	:: d_step { on[n] && MAY_ENTER(n, 3) -> enter(n, 3) }
#endif
#if MAXV >= 4
	:: d_step { on[n] && MAY_ENTER(n, 4) -> enter(n, 4) }
#endif
#if MAXV >= 5
	:: d_step { on[n] && MAY_ENTER(n, 5) -> enter(n, 5) }
#endif
	:: d_step { on[n] && n < 2 && MAY_FORM(n, (1 << n)) -> form(n, (1 << n)) }
	:: d_step { on[n] && MAY_FORM(n, 3) -> form(n, 3) }
#ifdef THIRD
	:: d_step { on[n] && MAY_FORM(n, 5) -> form(n, 5) }
	:: d_step { on[n] && MAY_FORM(n, 6) -> form(n, 6) }
	:: d_step { on[n] && MAY_FORM(n, 7) -> form(n, 7) }
#endif
	/* The view ends while a write is under way: it becomes durable, nobody acknowledges it. */
	:: d_step { view[n] > 0 && durable[n] < last[n] -> durable[n] = last[n]; leave(n) }
	/* STATE. */
	:: d_step {
		view[n] > 0 && !IN(spoke[view[n]], n) ->
		v = view[n];
		spoke[v] = spoke[v] | (1 << n);
		if
		:: !opened[v] ->
			look_at_record(n);
			st_term[v * 3 + n] = LAST_TERM(n);
			st_len[v * 3 + n] = last[n];
			st_prom[v * 3 + n] = promised[n];
			st_rec[v * 3 + n] = REC(LAST(n));
#if defined(VOTE) || defined(SOFT)
			st_half[v * 3 + n] = cont[n]
#else
#ifdef NO_SHRINK
			st_half[v * 3 + n] = (cont[n] && yes) || note[n]
#else
			st_half[v * 3 + n] = cont[n] && yes
#endif
#endif
		:: else -> skip
		fi
	   }
	/* PROMISE. */
	:: d_step {
		view[n] > 0 && IN(spoke[view[n]], n) && !IN(prom[view[n]], n) && !opened[view[n]] &&
		(vt[view[n]] == 0 || promised[n] < vt[view[n]]) ->
		v = view[n];
		most_advanced(v, spoke[v]);
		r = st_rec[v * 3 + b];
		find_half(v, r);
		if
		:: vt[v] == 0 && (MAJORITY(r, spoke[v]) || h < 3) ->
			tmp = 0; i = 0;
			do
			:: i < 3 ->
				if :: IN(spoke[v], i) && st_prom[v * 3 + i] > tmp -> tmp = st_prom[v * 3 + i] :: else -> skip fi;
				i++
			:: else -> break
			od;
			vt[v] = tmp + 1
		:: else -> skip
		fi;
		if
		:: vt[v] > promised[n] && VOTER(r, n) ->
			promised[n] = vt[v];
			prom[v] = prom[v] | (1 << n)
		:: else -> skip
		fi
	   }
	/* OPEN, by the most advanced promiser. */
	:: d_step {
		view[n] > 0 && !opened[view[n]] && IN(prom[view[n]], n) && promised[n] == vt[view[n]] ->
		v = view[n];
		most_advanced(v, prom[v]);
		r = st_rec[v * 3 + b];
		find_half(v, r);
		yes = !MAJORITY(r, prom[v]);
		if
		:: b == n && (!yes || h == n) ->
			opened[v] = true;
			half[v] = yes;
			if
			:: yes ->
				/* Never two halves at a time. */
				i = 1;
				do
				:: i <= nv -> assert(!(half[i] && i != v)); i++
				:: else -> break
				od;
#ifndef NO_SHRINK
				r = (1 << (2 * n))
#else
				note[n] = true
#endif
			:: else ->
				skip
			fi;
			vrec[v] = r; RECORD_OF(v, 0) = r;
			base_term[v] = st_term[v * 3 + n]; base_len[v] = st_len[v * 3 + n];
			ncmd[v] = 1;
			follows[n] = true; cur[n] = 0;
			i = 0;
			do
			:: i < 3 ->
				st_term[v * 3 + i] = 0; st_len[v * 3 + i] = 0; st_prom[v * 3 + i] = 0; st_rec[v * 3 + i] = 0;
				st_half[v * 3 + i] = false;
				i++
			:: else -> break
			od
		:: else -> skip
		fi
	   }
	/* It has what the term goes on from: it follows without asking anybody. */
	:: d_step {
		MAY_FOLLOW(n) && last[n] == base_len[view[n]] && LAST_TERM(n) == base_term[view[n]] ->
		promised[n] = vt[view[n]];
		follows[n] = true; cur[n] = 0
	   }
	/* Catching up entry by entry, as in ledger.pml. */
	:: d_step {
		MAY_FOLLOW(n) && HAS_SERVER(n) ->
		find_server(n);
		first_difference(n);
		promised[n] = vt[view[n]];
		if
		:: d < last[b] ->
			if :: d < last[n] -> cut(n, d) :: else -> skip fi;
			LG(n, d) = LG(b, d);
			last[n] = d + 1; durable[n] = d + 1
		:: else -> skip
		fi;
		if
		:: d + 1 >= last[b] ->
			if :: last[n] > last[b] -> cut(n, last[b]) :: else -> skip fi;
			follows[n] = true; cur[n] = cur[b]
		:: else -> skip
		fi
	   }
	/* A command is multicast. */
	:: d_step {
		view[n] > 0 && follows[n] && ncl < MAXC && ncmd[view[n]] < 4 ->
		v = view[n];
		ncl++;
		RECORD_OF(v, ncmd[v]) = vrec[v];
		ncmd[v]++
	   }
	/* A voters' record is. */
#if RECS > 0
	:: d_step {
		CHANGES(n) && TWO(vrec[view[n]]) ->
		change(n, (vrec[v] ^ PAIR))
	   }
	:: other_record(n, 0)
	:: other_record(n, 1)
#ifdef THIRD
	:: other_record(n, 2)
#endif
#ifdef TWO_AT_ONCE
	:: d_step { CHANGES(n) && COUNT(vrec[view[n]]) == 1 -> change(n, (1 | 4 | 16)) }
#endif
#endif
	/* It is delivered, and appended. */
	:: d_step {
		view[n] > 0 && follows[n] && cur[n] < ncmd[view[n]] && last[n] < L ->
		LG(n, last[n]) = ENTRY(RECORD_OF(view[n], cur[n]), view[n], cur[n]);
		last[n]++;
		cur[n]++
	   }
	/* fsync returns, and what it wrote is acknowledged; so is what was fetched of this term. */
	:: d_step {
		view[n] > 0 && follows[n] && last[n] > base_len[view[n]] &&
		(durable[n] < last[n] || !IN(ACKS(view[n], last[n] - 1), n)) ->
		durable[n] = last[n];
		acknowledge(n)
	   }
	/* It learns what is committed. */
	:: d_step {
		view[n] > 0 && follows[n] && known[n] < vcom[view[n]] && known[n] < last[n] ->
		v = view[n];
		known[n] = (vcom[v] < last[n] -> vcom[v] : last[n]);
		if :: known[n] > base_len[v] && VOTER(REC(LAST(n)), n) -> cont[n] = true :: else -> skip fi
#ifdef NO_SHRINK
		;
		if :: known[n] > base_len[v] && mem[v] == ALL -> note[n] = false :: else -> skip fi
#endif
	   }
#ifdef MEMBER
	:: d_step { view[n] > 0 && opened[view[n]] && IN(spoke[view[n]], n) && !cont[n] -> cont[n] = true }
#endif
#if FENCES > 0
	/* Half asks for the other's end. */
	:: d_step {
		n < 2 && view[n] > 0 && nfence < FENCES && ask[n] == 0 && !opened[view[n]] && !proof[view[n]] &&
		!IN(mem[view[n]], (1 - n)) ->
		nfence++;
		ask[n] = view[n]
#ifdef UNCHECKED
		;
		proof[view[n]] = true
#endif
	   }
	/* The switch acts, and says so to whoever still waits in that view. */
	:: d_step {
		n < 2 && ask[n] > 0 ->
		tmp = ask[n];
		ask[n] = 0;
		o = 1 - n;
		if :: on[o] -> die(o) :: else -> skip fi;
		if
		:: tmp != ORPHAN && view[n] == tmp -> proof[tmp] = true
		:: else -> skip
		fi;
#ifdef OLD_PROOF
		if :: tmp != ORPHAN -> old[n] = true :: else -> skip fi;
#endif
		tmp = 0
	   }
	/* Half has the right to the guest: its OPEN is committed. */
	:: d_step {
		n < 2 && view[n] > 0 && half[view[n]] && follows[n] && known[n] > base_len[view[n]] && !runs[n] ->
		assert(!runs[1 - n]);
		runs[n] = true
	   }
#endif
#if CRASHES > 0
	:: d_step { on[n] && crashes < CRASHES -> crashes++; die(n) }
#endif
	:: d_step {
		!on[n] && boots < BOOTS && IN(ALL, n) ->
		boots++;
		on[n] = true;
		life[n]++
#ifdef BOOTED
		;
		cont[n] = true
#endif
	   }
	fi
}

init {
	d_step {
		nv = 1; mem[1] = ALL; spoke[1] = ALL; prom[1] = ALL; vt[1] = 1; ncmd[1] = 1; opened[1] = true;
		vrec[1] = RECORD; RECORD_OF(1, 0) = RECORD; vcom[1] = 1; ACKS(1, 0) = ALL;
		com[0] = ENTRY(RECORD, 1, 0);
		i = 0;
		do
		:: i < 3 && IN(ALL, i) ->
			on[i] = true; promised[i] = 1; LG(i, 0) = com[0]; last[i] = 1; durable[i] = 1; known[i] = 1;
			view[i] = 1; lastv[i] = 1; cur[i] = 1; follows[i] = true; cont[i] = VOTER(RECORD, i);
			i++
		:: else -> break
		od;
#if FENCES > 0
		runs[1] = true
#endif
	}
	do
	:: node(0)
	:: node(1)
#ifdef THIRD
	:: node(2)
#endif
	od
}
