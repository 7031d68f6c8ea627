/* SPDX-License-Identifier: Apache-2.0
 * What the ledger says of itself: role, openness, and why it is not open. */
#include "ledger_priv.h"

#include <stdarg.h>
#include <stdio.h>

static const char *const role_names[LEDGER_ROLE_MAX] = {
	[LEDGER_BLANK] = "blank",     [LEDGER_LEARNER] = "learner", [LEDGER_VOTER] = "voter",
	[LEDGER_FOREIGN] = "foreign", [LEDGER_FAILED] = "failed",   [LEDGER_LEFT] = "left",
};

const char *ledger_role_text(enum ledger_role role)
{
	return role >= 0 && role < LEDGER_ROLE_MAX ? role_names[role] : "?";
}

static void say(struct ledger *l, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
static void say(struct ledger *l, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(l->status.why, sizeof(l->status.why), fmt, ap);
	va_end(ap);
}

static void say_waiting_for(struct ledger *l, const char *for_what, const struct member *m)
{
	const struct ledger_voter *voter = voters_find(&l->log.voters, m->node);

	if (voter && voter->name[0])
		say(l, "waiting for %s%s", for_what, voter->name);
	else
		say(l, "waiting for %snode %u", for_what, m->node);
}

/* The round has its majority here: who has not spoken yet? */
static void explain_round(struct ledger *l)
{
	const struct member *source = view_source(l);

	if (source && source->node != l->conf.node) {
		say_waiting_for(l, "the source, ", source);
		return;
	}
	for (size_t i = 0; i < l->members.n; i++) {
		if (!view_settled(l, &l->members.v[i])) {
			say_waiting_for(l, "", &l->members.v[i]);
			return;
		}
	}
	say(l, "the term is opening");
}

static bool explain_self(struct ledger *l)
{
	const struct member *me = ledger_member(l, l->conf.node);
	enum ledger_role role = voters_role(l);

	if (role == LEDGER_FAILED)
		say(l, "the ledger's disk has failed on this node");
	else if (role == LEDGER_FOREIGN)
		say(l, "the others here belong to another cluster");
	else if (me && me->outdated)
		say(l, "this node's agent does not speak the others' version of the messages");
	else if (role == LEDGER_LEFT)
		say(l, "this node has left the cluster: run domus cluster join to come back");
	else if (l->catchup.barred)
		say(l, "this node's ledger contradicts the others'");
	else if (role == LEDGER_BLANK && !l->self.joining)
		say(l, "blank store: run domus cluster init or join");
	else if (!l->view.known)
		say(l, "no view of the cluster");
	else
		return false;
	return true;
}

/* Half of a pair is here, and the other one is not. */
static bool explain_pair(struct ledger *l)
{
	const struct ledger_voter *other = pair_other(l);

	if (!other || l->term.open || !l->input.quorate || ledger_member(l, other->node) || l->pair.n_proven > 0)
		return false;
	if (pair_steady(l))
		say(l, "%s has to be proven off first, by its fence device or with `domus ledger force`", other->name);
	else
		say(l, "1 of 2 votes here, and this agent has voted in no term since its start: waiting for %s",
		    other->name);
	return true;
}

/* One phrase for people: what or whom the opening waits for. */
void status_explain(struct ledger *l)
{
	uint32_t present;

	l->status.why[0] = 0;
	if ((l->term.open && l->term.commit > 0) || explain_self(l))
		return;
	if (explain_pair(l))
		return;
	present = voters_present(l, &l->log.voters);
	if (l->log.voters.n > 0 && present < voters_needed(&l->log.voters) && l->pair.n_proven == 0)
		say(l, "%u of %u votes needed, %u here", voters_needed(&l->log.voters),
		    voters_votes(&l->log.voters), present);
	else if (l->term.open)
		say(l, "waiting for acknowledgements");
	else if (!l->input.quorate)
		say(l, "not quorate");
	else if (l->log.voters.n == 0)
		say(l, l->self.joining && id_is_none(&l->log.cluster) ? "no cluster has let this node in yet: is one there? 'domus cluster init' begins one, on another node, or here after a restart of domus-agentd"
							     : "waiting for the cluster's term");
	else if (!l->view.state_sent)
		say(l, "waiting for this node's disk");
	else
		explain_round(l);
}

static bool is_caught_up(const struct ledger *l)
{
	return term_committed(l) && l->catchup.follow == FOLLOW_CAUGHT_UP && l->log.applied >= l->term.commit;
}

bool ledger_current(const struct ledger *l)
{
	return l->input.quorate && is_caught_up(l) && voters_role(l) == LEDGER_VOTER && !l->repair.needed;
}

/* What LEDGER_CHANGED is about. */
static bool has_unheard(const struct ledger *l)
{
	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (m->node != l->conf.node && !m->spoken)
			return true;
	}
	return !l->view.known;
}

static struct ledger_status summary(const struct ledger *l)
{
	struct ledger_status st = {
		.role = voters_role(l),
		.joining = l->self.joining,
		.cluster = l->log.cluster,
		.store = l->log.store,
		.has_view = l->view.known,
		.quorate = l->input.quorate,
		.open = term_committed(l),
		.term = l->view.number > 0 ? l->view.number : l->log.promised,
		.leader = term_committed(l) ? l->term.leader : 0,
		.version = l->version.spoken,
		.differs = l->repair.needed,
	};

	st.unheard = st.role == LEDGER_BLANK && has_unheard(l);
	st.caught_up = is_caught_up(l);
	for (size_t i = 0; i < l->members.n && st.n_silent < LEDGER_VOTERS_MAX; i++) {
		if (l->members.v[i].silent)
			st.silent[st.n_silent++] = l->members.v[i].node;
	}
	return st;
}

static bool same(const struct ledger_status *a, const struct ledger_status *b)
{
	return a->role == b->role && a->joining == b->joining && a->unheard == b->unheard &&
	       id_equal(&a->cluster, &b->cluster) && a->has_view == b->has_view &&
	       a->quorate == b->quorate && a->open == b->open && a->term == b->term &&
	       a->leader == b->leader && a->version == b->version && a->differs == b->differs && a->caught_up == b->caught_up &&
	       a->n_silent == b->n_silent &&
	       memcmp(a->silent, b->silent, a->n_silent * sizeof(*a->silent)) == 0;
}

void status_note_change(struct ledger *l, struct step *s)
{
	struct ledger_status now = summary(l);

	if (same(&now, &l->status.told))
		return;
	l->status.told = now;
	vec_add(s->out)->kind = LEDGER_CHANGED;
}

void ledger_status(const struct ledger *l, struct mono now, struct ledger_status *ret)
{
	*ret = summary(l);
	ret->version_all = term_committed(l) ? version_all(l) : 0;
	ret->version_by = version_kept_by(l);
	ret->committed = l->log.committed;
	ret->last = log_last(l);
	ret->snapshot = l->log.base.index;
	ret->applied = l->log.applied;
	ret->age_us = leader_age_us(l, now);
	ret->bad_messages = l->input.bad_messages;
	ret->waiting = l->propose.n_pending;
	ret->why_not_open = l->status.why;
}

static void voter_details(const struct ledger *l, const struct ledger_voter *v, size_t i,
			  struct ledger_details *ret)
{
	const struct member *m = ledger_member(l, v->node);

	if (!m || !m->spoken || !id_equal(&m->state.store, &v->store))
		return;
	ret->voters[i].here = true;
	ret->voters[i].silent = m->silent;
	ret->voters[i].regressed = m->regressed;
	ret->voters[i].acked = l->term.open ? m->acked : 0;
}

void ledger_details(const struct ledger *l, struct ledger_details *ret)
{
	*ret = (struct ledger_details){ .first = l->log.base.index + 1,
					.entries = l->log.entries.n,
					.durable = l->log.durable,
					.promised = l->log.promised,
					.snapshot_term = l->log.base.term,
					.snapshot_bytes = l->log.base.bytes.len };
	for (size_t i = 0; i < l->log.entries.n; i++)
		ret->bytes += l->log.entries.v[i]->len;
	for (size_t i = 0; i < l->log.voters.n; i++)
		voter_details(l, &l->log.voters.v[i], i, ret);
}

/* Whether what an alarm was about is still so. The other kinds are for good. */
static bool stands(const struct ledger *l, const struct alarmed *a)
{
	const struct member *m = ledger_member(l, a->node);

	switch (a->alarm) {
	case ALARM_FOREIGN:
		return m && m->foreign;
	case ALARM_REGRESSED:
		return m && m->regressed;
	case ALARM_VERSION:
		return m && version_alarm_stands(m);
	case ALARM_DIFFERS:
		return (m && m->differs) || (a->node == l->conf.node && l->repair.needed);
	case ALARM_TIE:
		return l->digest.tie_at > 0;
	case ALARM_MENDED:
		return false;
	case ALARM_CLOCK:
		return leader_clock_wrong(l);
	default:
		return true;
	}
}

const char *ledger_alarm_standing(const struct ledger *l, size_t i)
{
	for (size_t k = 0; k < l->out.alarmed.n; k++) {
		if (stands(l, &l->out.alarmed.v[k]) && i-- == 0)
			return l->out.alarmed.v[k].text;
	}
	return NULL;
}

const struct ledger_voters *ledger_voters(const struct ledger *l)
{
	return &l->log.voters;
}
