/* SPDX-License-Identifier: Apache-2.0
 * Opening a term without the majority (rule L9): one of two voters whose other one is proven off, or those who are
 * left when a person has seen that all others are.
 *
 * Why half of a pair is safe. Whatever was committed while both had a vote is on both disks. After a
 * cut one of the two at most is alive when the other one opens, for that one's power has been cut after
 * the view came. What comes back is another life, which is not steady: it opens
 * nothing alone. With both here the log of the one that went on is the most advanced, and by its record
 * the other one's vote counts nothing until it has followed and is given it back.
 * One that is here with another store, or with less than it has acknowledged, cannot open anything either; so nobody
 * has to prove its end.
 *
 * Why the record says that two are a pair, and is committed as such. A third voter can be let in by two of the
 * three, without the other one of the pair: that one would open by the record that it knows, and what the
 * two have committed meanwhile would be lost. So both have to hold that they are no pair any more
 * before the voters change, and a record that does not say so never opens by half. */
#include "ledger_priv.h"

/* Since the agent's start: whoever was cut off has been powered off by the other half, or is this one. */
void pair_note_steady(struct ledger *l)
{
	const struct member *me = ledger_member(l, l->conf.node);

	if (l->pair.steady || !me || me->regressed || l->log.failed || l->catchup.barred)
		return;
	l->pair.steady = l->catchup.follow == FOLLOW_CAUGHT_UP && l->term.commit >= l->term.open_index &&
		    me->acked >= l->term.open_index && voters_match(&l->term.record, me) &&
		    voters_find(&l->term.record, me->node)->votes > 0;
}

bool pair_steady(const struct ledger *l)
{
	return l->pair.steady && !l->repair.needed && log_record(l) <= l->log.committed;
}

static const struct off_proof *about(const struct off_proof *list, size_t n, uint32_t node)
{
	for (size_t i = 0; i < n; i++) {
		if (list[i].node == node)
			return &list[i];
	}
	return NULL;
}

static const struct off_proof *proof_of(const struct ledger *l, uint32_t node)
{
	return about(l->pair.proven, l->pair.n_proven, node);
}

/* Its vote cannot be given here any more: it is away, or its store is not the one that has it. */
static bool is_out(const struct ledger_voters *v, const struct member *m)
{
	return !m || (m->spoken && !(member_trusted(m) && voters_match(v, m)));
}

static enum ledger_proof proof_kind(const struct off_proof *p)
{
	return p ? p->proof : LEDGER_STORE_LOST;
}

/* What can be said of those who have a vote. */
struct tally {
	uint32_t here, all;		/* votes */
	bool steady;			/* all of those here */
	bool missing;			/* somebody is neither here nor known to be out */
	bool seen_off;			/* all who are out, by a person */
};

static struct tally tally(const struct ledger *l, const struct ledger_voters *v,
			  bool (*holds)(const struct member *))
{
	struct tally t = { .steady = true, .seen_off = true };

	for (size_t i = 0; i < v->n; i++) {
		const struct member *m = ledger_member(l, v->v[i].node);
		const struct off_proof *p = proof_of(l, v->v[i].node);

		t.all += v->v[i].votes;
		if (m && holds(m) && voters_match(v, m)) {
			t.here += v->v[i].votes;
			t.steady = t.steady && (v->v[i].votes == 0 || m->state.steady);
		} else if (v->v[i].votes > 0) {
			t.missing = t.missing || !is_out(v, m) || (!m && !p);
			t.seen_off = t.seen_off && proof_kind(p) == LEDGER_SEEN_OFF;
		}
	}
	return t;
}

bool pair_suffices(const struct ledger *l, const struct ledger_voters *v,
		   bool (*holds)(const struct member *))
{
	struct tally t = tally(l, v, holds);

	if (t.here >= voters_needed(v))
		return true;
	if (t.here == 0 || t.missing)
		return false;
	return t.seen_off || (v->pair && t.steady);
}

void pair_list(const struct ledger *l, const struct member *source,
	       bool (*holds)(const struct member *), struct ledger_open *ret)
{
	const struct ledger_voters *v = &source->state.voters;

	if (tally(l, v, holds).here >= voters_needed(v))
		return;
	ret->voters = *v;
	ret->voters.pair = false;
	for (size_t i = 0; i < v->n; i++) {
		const struct off_proof *p = proof_of(l, v->v[i].node);

		if (v->v[i].votes == 0 || !is_out(v, ledger_member(l, v->v[i].node)))
			continue;
		ret->voters.v[i].votes = 0;
		ret->proven[ret->n_proven].node = v->v[i].node;
		ret->proven[ret->n_proven].by = p ? p->by : source->node;
		ret->proven[ret->n_proven++].proof = proof_kind(p);
	}
}

static void only_the_proven(const struct ledger_open *o, struct buf *out)
{
	struct ledger_open rest = *o;

	rest.n_members = rest.n_nodes = rest.closed_s = 0;
	ledger_open_out(&rest, out);
}

bool pair_listed(const struct ledger_open *a, const struct ledger_open *b)
{
	_cleanup_(buf_free) struct buf of_a = { 0 }, of_b = { 0 };

	only_the_proven(a, &of_a);
	only_the_proven(b, &of_b);
	return of_a.len == of_b.len && memcmp(of_a.data, of_b.data, of_a.len) == 0;
}

void pair_view(struct ledger *l)
{
	l->pair.occasion++;
	l->pair.n_mine = 0;
}

void pair_round(struct ledger *l)
{
	l->pair.n_proven = 0;
	for (size_t i = 0; i < l->pair.n_mine; i++)
		l->pair.mine[i].said = false;
}

/* After the STATE of the round: before it nothing of this node counts. */
void pair_say(struct ledger *l, struct step *s)
{
	for (size_t i = 0; i < l->pair.n_mine && l->view.state_sent; i++) {
		struct ledger_msg m = { .type = MSG_PROOF,
					.proof = { .node = l->pair.mine[i].node,
						   .proof = l->pair.mine[i].proof } };

		if (l->pair.mine[i].said)
			continue;
		l->pair.mine[i].said = true;
		ledger_say(l, s, LEDGER_CLASS_ACK, &m);
	}
}

static void note(struct off_proof *list, size_t *n, const struct off_proof *p)
{
	size_t i;

	for (i = 0; i < *n && list[i].node != p->node; i++)
		;
	if (i == LEDGER_VOTERS_MAX)
		return;
	list[i] = *p;
	*n += i == *n;
}

/* The last word on a node counts: a person's may come when a device has failed. */
void pair_note_proof(struct ledger *l, const struct member *from, const struct ledger_msg *m)
{
	struct off_proof p = { .node = m->proof.node, .by = from->node, .proof = m->proof.proof };

	note(l->pair.proven, &l->pair.n_proven, &p);
}

static const struct off_proof *my_proof(const struct ledger *l, uint32_t node)
{
	return about(l->pair.mine, l->pair.n_mine, node);
}

static void prove(struct ledger *l, struct step *s, uint32_t node, enum ledger_proof proof)
{
	struct off_proof p = { .node = node, .by = l->conf.node, .proof = proof };
	const struct off_proof *before = my_proof(l, node);

	if (before && before->proof == proof)
		return;
	note(l->pair.mine, &l->pair.n_mine, &p);
	pair_say(l, s);
}

const struct ledger_voter *pair_other(const struct ledger *l)
{
	const struct ledger_voter *other = NULL;

	if (!l->log.voters.pair || voters_role(l) != LEDGER_VOTER)
		return NULL;
	for (size_t i = 0; i < l->log.voters.n; i++) {
		if (l->log.voters.v[i].votes > 0 && l->log.voters.v[i].node != l->conf.node)
			other = &l->log.voters.v[i];
	}
	return other;
}

static bool is_among(const uint32_t *nodes, size_t n, uint32_t node)
{
	for (size_t i = 0; i < n; i++) {
		if (nodes[i] == node)
			return true;
	}
	return false;
}

bool ledger_half(const struct ledger *l, struct ledger_half *ret)
{
	const struct ledger_voter *other = pair_other(l);

	if (!other || !pair_steady(l) || !l->view.known || !l->input.quorate || l->term.open || ledger_member(l, other->node) ||
	    my_proof(l, other->node))
		return false;
	*ret = (struct ledger_half){ .occasion = l->pair.occasion,
				     .node = other->node,
				     .on_ring = is_among(l->view.current.nodes, l->view.current.n_nodes, other->node) };
	return true;
}

void ledger_proven(struct ledger *l, uint64_t occasion, uint32_t node, struct mono now,
		   ledger_effects *out)
{
	struct step s = { .now = now, .out = out };

	if (occasion == l->pair.occasion && l->view.known && !ledger_member(l, node))
		prove(l, &s, node, LEDGER_FENCED);
}

static int may_force(const struct ledger *l, struct err *ret_err)
{
	if (l->term.open)
		return err_set(ret_err, -EALREADY,
			       "this node's ledger is open: there is nothing to force");
	if (!l->view.known || voters_role(l) != LEDGER_VOTER)
		return err_set(ret_err, -EAGAIN, "this node has no vote that it could go on with");
	if (!version_settled(l))
		return err_set(ret_err, -EAGAIN,
			       "some agents of this cluster are of an older version, which knows no such thing");
	if (!l->input.quorate)
		return err_set(ret_err, -EAGAIN,
			       "corosync itself is not quorate here: lower its expected votes first "
			       "(corosync-quorumtool -e)");
	return 0;
}

static int force_fits(const struct ledger *l, const uint32_t *nodes, size_t n,
		      struct err *ret_err)
{
	for (size_t i = 0; i < n; i++) {
		const struct ledger_voter *voter = voters_find(&l->log.voters, nodes[i]);

		if (!voter || voter->votes == 0)
			return err_set(ret_err, -EINVAL, "node %u has no vote", nodes[i]);
		if (!is_out(&l->log.voters, ledger_member(l, nodes[i])))
			return err_set(ret_err, -EINVAL, "node %s is here: it cannot be off",
				       voter->name);
	}
	for (size_t i = 0; i < l->log.voters.n; i++) {
		const struct ledger_voter *voter = &l->log.voters.v[i];

		if (voter->votes > 0 && is_out(&l->log.voters, ledger_member(l, voter->node)) &&
		    !is_among(nodes, n, voter->node))
			return err_set(ret_err, -EINVAL,
				       "node %s is not here either: see that it is off, and name it "
				       "too, or bring it back",
				       voter->name);
	}
	return 0;
}

int ledger_force(struct ledger *l, const uint32_t *nodes, size_t n, struct mono now,
		 ledger_effects *out, struct err *ret_err)
{
	struct step s = { .now = now, .out = out };
	int rc = may_force(l, ret_err);

	if (rc == 0)
		rc = force_fits(l, nodes, n, ret_err);
	for (size_t i = 0; i < n && rc == 0; i++)
		prove(l, &s, nodes[i], LEDGER_SEEN_OFF);
	return rc;
}
