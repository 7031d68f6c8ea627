/* SPDX-License-Identifier: Apache-2.0
 * Which version of the messages is spoken: agents of this version and of the one before work
 * together, so that a cluster can be updated one agent at a time.
 *
 * Every STATE says what its sender speaks; a STATE itself keeps the opening form (ledger.h). Until all members have
 * spoken, the agents use the cluster's level, or the opening form if no STATE names a level; then the
 * newest version that all members know. All of it is
 * judged from the STATEs of the round, in their order, so by all members alike.
 *
 * When all voters and all members speak a later one, the leader has that committed (the level, see
 * engine/decide.c). From then on the log and the state may hold what the version before does not
 * know; so whoever does not speak it takes no part any more, as if its agent were not there. */
#include "ledger_priv.h"

#include <errno.h>

struct msg_speaks version_speaks(const struct ledger *l)
{
	return (struct msg_speaks){ LEDGER_VERSION_OLDEST, l->conf.version, l->version.level };
}

void version_round(struct ledger *l)
{
	l->version.spoken = LEDGER_VERSION_OPENING;
}

bool version_counts(const struct ledger *l, const struct member *from, const struct ledger_msg *m)
{
	return m->version <= l->version.spoken && !from->outdated;
}

/* What the state of the cluster says, as far as anybody here has said it. */
static uint8_t highest_level(const struct ledger *l)
{
	uint8_t level = LEDGER_VERSION_OPENING;

	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (m->spoken && m->state.speaks.level > level)
			level = m->state.speaks.level;
	}
	return level;
}

static void take_out(struct ledger *l, struct step *s, struct member *m, uint8_t wanted)
{
	const struct msg_speaks *its = &m->state.speaks;
	bool older = its->newest < wanted;

	member_take_out(m);
	ledger_alarm(l, s, ALARM_VERSION, m->node,
		     "the agent of node %u speaks version %u of the messages at %s, but version %u is spoken here: it takes no "
		     "part: update the older agents",
		     m->node, older ? its->newest : its->oldest, older ? "most" : "least", wanted);
}

/* False while somebody has not spoken. */
static bool lowest_newest(const struct ledger *l, uint8_t *ret)
{
	uint8_t lowest = UINT8_MAX;

	for (size_t i = 0; i < l->members.n; i++) {
		const struct member *m = &l->members.v[i];

		if (m->outdated || m->foreign)
			continue;
		if (!m->spoken)
			return false;
		if (m->state.speaks.newest < lowest)
			lowest = m->state.speaks.newest;
	}
	*ret = lowest;
	return lowest < UINT8_MAX;
}

static void take_out_younger(struct ledger *l, struct step *s)
{
	for (size_t i = 0; i < l->members.n; i++) {
		struct member *m = &l->members.v[i];

		if (m->spoken && m->state.speaks.oldest > l->version.spoken)
			take_out(l, s, m, l->version.spoken);
	}
}

void version_review(struct ledger *l, struct step *s)
{
	uint8_t level = highest_level(l);

	for (size_t i = 0; i < l->members.n; i++) {
		struct member *m = &l->members.v[i];

		if (m->spoken && m->state.speaks.newest < level)
			take_out(l, s, m, level);
	}
	if (lowest_newest(l, &l->version.spoken))
		take_out_younger(l, s);
	else
		l->version.spoken = level;
}

/* Of a message that cannot be read; the rest of the members does without its sender. */
void version_strange(struct ledger *l, struct step *s, struct member *from, uint8_t version)
{
	from->strange = true;
	ledger_alarm(l, s, ALARM_VERSION, from->node,
		     "the agent of node %u speaks version %u of the messages, this one up to %u and down to %d: it is not "
		     "understood: update the older of the two",
		     from->node, version, l->conf.version, LEDGER_VERSION_OLDEST);
}

bool version_alarm_stands(const struct member *m)
{
	return m->outdated || m->strange;
}

/* A voter that is here with another store counts too: it may wait for just this to be let in again. */
uint8_t version_all(const struct ledger *l)
{
	uint8_t lowest;

	if (!lowest_newest(l, &lowest))
		return 0;
	for (size_t i = 0; i < l->term.record.n; i++) {
		const struct member *m = ledger_member(l, l->term.record.v[i].node);

		if (!m || !m->spoken)
			return 0;
	}
	return l->term.record.n > 0 ? lowest : 0;
}

uint32_t version_kept_by(const struct ledger *l)
{
	for (size_t i = 0; i < l->members.n && l->version.spoken < l->conf.version; i++) {
		const struct member *m = &l->members.v[i];

		if (!m->outdated && !m->foreign && (!m->spoken || m->state.speaks.newest <= l->version.spoken))
			return m->node;
	}
	return 0;
}

/*
 * A new cluster has no level until its first `level` command is applied, and its snapshots lack the
 * fields of level 4 until then. So arbiters, pairs and forced terms wait, as they do in version 4.
 */
bool version_settled(const struct ledger *l)
{
	return l->version.level >= LEDGER_VERSION_OLDEST;
}

void ledger_set_level(struct ledger *l, uint8_t version)
{
	if (version > l->version.level)
		l->version.level = version;
}
