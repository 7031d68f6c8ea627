/* SPDX-License-Identifier: Apache-2.0
 * The gate: what is lost, what proves it, and what a proof sets free. */
#include "lost_node.h"

#include "apply_priv.h"
#include "guest_states.h"
#include "policy/device.h"
#include "policy/guard.h"
#include "policy/lookup.h"
#include "policy/offer.h"
#include "policy/timing.h"

#define RETRY_MAX_US (30 * US_PER_S)

bool fence_proven(const struct node *n)
{
	return n->proof.kind != PROOF_NONE && id_equal(&n->proof.incarnation, &n->incarnation);
}

struct notice apply_lost_cause(const struct model *m, const struct node *n)
{
	const char *state = node_online(n) ? "being fenced" : node_state_text(n->state);

	if (n->away_until_us > m->time_us)
		return NOTICE(CAUSE_AWAITING_RETURN, n->name);
	if (guard_proves(n) && !node_online(n))
		return NOTICE(CAUSE_AWAITING_GUARD, n->name, state, guard_wait_text(n).text);
	if (device_proves(n))
		return NOTICE(CAUSE_AWAITING_FENCE, n->name, state);
	return NOTICE_OF(n->fence_agent[0] ? EVENT_CAUSE_UNTRUSTED_FENCE_DEVICE
					   : EVENT_CAUSE_NO_FENCE_DEVICE,
			 n->name, state);
}

void fence_lose_guests(struct model *m, struct node *n)
{
	struct map_iter it = { 0 };
	struct guest *g;

	while ((g = map_next(m->guests, &it)))
		if (node_owns(n, g) && g->state != GUEST_LOST)
			guest_happens(m, g, EV_OWNER_LOST,
				      notice_because(NOTICE(GUEST_LOST), apply_lost_cause(m, n)),
				      NULL);
}

static void give_back(struct model *m, const struct node *n)
{
	struct map_iter it = { 0 };
	struct owner life = node_life(n);
	struct guest *g;

	operations_renew(m, &life);
	while ((g = map_next(m->guests, &it)))
		if (node_owns(n, g) && g->state == GUEST_LOST)
			guest_happens(m, g, EV_OWNER_BACK, NOTICE(GUEST_NODE_BACK, n->name), NULL);
}

void fence_give_back(struct model *m)
{
	struct map_iter it = { 0 };
	struct node *n;

	while ((n = map_next(m->nodes, &it))) {
		if (!node_online(n) || n->fence_operation)
			continue;
		give_back(m, n);
		/* A person's order would wait for them, and strike when they are back. */
		/* A cluster's first entries have no level, and must apply as in version 4. */
		if (n->fence_wanted && m->level >= 4 && !apply_other_is_here(m, n)) {
			n->fence_wanted = false;
			node_note(m, n, NOTICE(FENCE_REQUEST_DROPPED));
		}
		if (n->fence_wanted)
			continue;
		n->fence_attempts = 0;
		n->fence_retry_us = 0;
	}
}

/*
 * Only who was lost since there was no open term, unless all have booted: views that come and go do not put off for ever what is to be
 * fenced. That may be an earlier entry than this one, which was committed only now. @closed_us is up to a second too short.
 */
static bool may_be_later(const struct model *m, const struct node *n, bool booted, int64_t closed_us)
{
	return n->state == NODE_LOST && (booted || n->since_us >= m->time_us - closed_us - US_PER_S) && !n->fence_wanted &&
	       !fence_proven(n) && node_matters(m, n) && device_proves(n);
}

void fence_wait_for_others(struct model *m, bool booted, int64_t closed_us)
{
	int64_t most = ha_conf_default.boot_grace_us;
	int64_t grace = booted || closed_us > most ? most : closed_us;
	struct map_iter it = { 0 };
	struct node *n;

	while (grace > 0 && (n = map_next(m->nodes, &it))) {
		if (!may_be_later(m, n, booted, closed_us))
			continue;
		n->fence_retry_us = m->time_us + grace;
		node_note(m, n,
			  m->disarmed.index ? NOTICE(FENCE_SUSPENDED)
					    : NOTICE(FENCE_DELAYED, NUM(grace / US_PER_S)));
	}
}

/* Nobody waits for an operation that is not in the model. */
static void unless_there(struct model *m, uint64_t *operation, uint64_t *revision)
{
	if (!*operation || model_operation(m, *operation))
		return;
	*operation = 0;
	*revision = m->index;
}

/* Operations that a life should have carried out: who waits for them must not wait any longer. */
static void forget_operations(struct model *m, const struct node *n)
{
	struct map_iter ops = { 0 }, guests = { 0 }, volumes = { 0 }, nodes = { 0 };
	struct operation *op;
	struct guest *g;
	struct volume *v;
	struct node *victim;

	while ((op = map_next(m->operations, &ops)))
		if (owner_is(&(struct owner){ op->node, op->incarnation, 0 }, n->id,
			     &n->incarnation))
			operation_remove(m, op->id);
	while ((g = map_next(m->guests, &guests)))
		unless_there(m, &g->operation, &g->revision);
	while ((v = map_next(m->volumes, &volumes))) {
		unless_there(m, &v->operation, &v->revision);
		lookup_update_volume(m, v);
	}
	while ((victim = map_next(m->nodes, &nodes)))
		unless_there(m, &victim->fence_operation, &victim->revision);
}

/*
 * A file server keeps a dead host's locks. After a person's word they must go on protecting the guest,
 * and so must those that a start was still waiting for: they are another node's.
 */
static void note_stale_locks(const struct model *m, struct guest *g, enum proof_kind kind)
{
	const struct operation *op = model_operation(m, g->operation);

	g->confirmed_off |= kind == PROOF_CONFIRMED && m->level >= 10;
	if (kind == PROOF_CONFIRMED)
		g->stale_locks = false;
	else if (m->level >= 10 && kind != PROOF_EXPIRED && !(op && op->kind == OP_START))
		g->stale_locks = true;
}

static void release_guests(struct model *m, const struct node *n, struct notice why)
{
	struct map_iter it = { 0 };
	struct guest *g;

	while ((g = map_next(m->guests, &it)))
		if (node_owns(n, g)) {
			note_stale_locks(m, g, n->proof.kind);
			guest_process_gone(m, g,
					   notice_because(NOTICE(GUEST_RELEASED, n->name), why));
		}
}

static void forget_fencing(struct model *m, struct node *n)
{
	operation_remove(m, n->fence_operation);
	n->fence_operation = 0;
	n->fence_wanted = false;
	n->fence_attempts = 0;
	n->fence_retry_us = 0;
}

void fence_life_over(struct model *m, struct node *n, enum proof_kind kind, const char *by,
		     struct notice why)
{
	if (kind == PROOF_FENCED)
		watchdog_node_fenced(m, n);
	if (kind != PROOF_EXPIRED) /* the guard stops no other tool's domains */
		offer_remove(&n->offers, OFFER_STRAY);
	n->proof = (struct proof){ .kind = kind,
				   .incarnation = n->incarnation,
				   .term = n->last_term,
				   .index = m->index,
				   .time_us = m->time_us };
	STRCPY(n->proof.by, by);
	history_add(m, n, kind, by, why);
	node_note(m, n, why);
	n->silent = false;
	forget_fencing(m, n);
	release_guests(m, n, why);
	forget_operations(m, n);
	pool_locks_life_over(m, n);
	if (kind != PROOF_RESTARTED)
		node_happens(m, n, NODE_EV_PROVEN, notice_because(NOTICE(FENCE_COMPLETED), why));
}

static uint64_t guests_of(const struct model *m, uint32_t node)
{
	struct map_iter it = { 0 };
	const struct guest *g;
	uint64_t n = 0;

	while ((g = map_next(m->guests, &it)))
		n += g->owner.node == node;
	return n;
}

/* Drained for work on it, and with nothing: it may be shutting down in order. */
static bool is_put_aside(const struct model *m, uint32_t node)
{
	const struct node *n = model_node(m, node);

	return n && n->drain && !node_matters(m, n);
}

static int64_t delay_us(const struct model *m, uint32_t node)
{
	return model_node(m, node) ? (int64_t)model_node(m, node)->fence.delay_s * US_PER_S : 0;
}

/* Both ask by the same model, or nearly: one of the two is first. */
int64_t ha_half_wait_us(const struct model *m, const struct ha_conf *conf, uint32_t me,
			uint32_t other, bool on_ring)
{
	uint64_t mine = guests_of(m, me), others = guests_of(m, other);
	int64_t favour = delay_us(m, me) - delay_us(m, other);
	bool first = favour ? favour > 0 : mine != others ? mine > others : me < other;

	int64_t away = model_node(m, other) ? model_node(m, other)->away_until_us - m->time_us : 0;
	int64_t turn = first ? 0 : conf->half_wait_us + m->timing.token_ms * US_PER_MS;
	int64_t patience = timing_of(m->timing.profile)->fence_delay_s * US_PER_S;
	int64_t wait = on_ring || is_put_aside(m, other) ? conf->agent_grace_us : patience + turn;

	wait += delay_us(m, other);
	if (!first && model_node(m, me))
		wait += device_last_level_us(model_node(m, me));	/* the first may need all levels */
	return wait > away ? wait : away;
}

int64_t ha_fence_retry_us(uint32_t attempts)
{
	int64_t wait = ha_conf_default.fence_retry_us;

	while (attempts-- > 1 && wait < RETRY_MAX_US)
		wait *= 2;
	return wait < RETRY_MAX_US ? wait : RETRY_MAX_US;
}

/*
 * An `off` that was begun and whose end nobody has seen may still be on its way: of fence_sbd the message lies on the disk, and
 * its status says "off" already. So no answer counts before the whole time of an `off` has passed once more.
 */
static void let_off_end(struct model *m, struct node *n)
{
	if (device_settle_us(n))
		n->device.unsettled_us = m->time_us + device_settle_us(n);
}

/* A person asks `why` of the guest that is down, not of its node. */
static void tell_guests(struct model *m, const struct node *n, const char *text)
{
	struct map_iter it = { 0 };
	struct guest *g;

	while ((g = map_next(m->guests, &it)))
		if (g->state == GUEST_LOST && g->owner.node == n->id)
			guest_note(m, g, NOTICE(GUEST_FENCING_FAILED, n->name, text));
}

static void fence_failed(struct model *m, struct node *n, const struct operation *op, const char *text, bool killed)
{
	int64_t wait = ha_fence_retry_us(++n->fence_attempts);

	n->fence_retry_us = m->time_us + wait;
	if (killed)
		let_off_end(m, n);
	if (m->level >= 5)
		STRCPY(n->device.why, text);
	/*
	 * A person's wish for a node that is here ends with this: it must not be fenced out of
	 * the blue later.
	 */
	n->fence_wanted = false;
	node_note(m, n, NOTICE(FENCE_FAILED, text));
	history_add(m, n, PROOF_NONE, model_node_name(m, op->node), NOTICE(CAUSE_ERROR, text));
	if (m->level >= 5 && n->fence_attempts == 1 && !node_online(n) && !guard_proves(n))
		tell_guests(m, n, text);
}

/*
 * A success proves something only if that life has not been listed since the operation was
 * ordered: the power may have been cut before it came back.
 */
static bool proof_holds(const struct node *n, const struct operation *op)
{
	return id_equal(&n->incarnation, &op->victim_incarnation) &&
	       n->last_term == op->victim_term;
}

static void fence_succeeded(struct model *m, struct node *n, const struct operation *op, const char *level)
{
	bool named = n->fence.more.n && *level;
	char by[MODEL_NAME_MAX];

	STRCPY(by, model_node_name(m, op->node));
	if (proof_holds(n, op)) {
		fence_life_over(m, n, PROOF_FENCED, by,
				NOTICE(FENCE_SUCCEEDED, named ? level : "device"));
		return;
	}
	if (n->fence.more.n)
		let_off_end(m, n);	/* of a slower level */
	node_note(m, n, NOTICE(FENCE_OUTDATED));
	history_add(m, n, PROOF_NONE, by, NOTICE(FENCE_OUTDATED));
}

void fence_done(struct model *m, const struct operation *op, bool ok, bool killed, const char *text)
{
	struct node *n = model_node(m, op->victim);
	const struct operation done = *op;

	operation_remove(m, done.id);
	if (!n || n->fence_operation != done.id)
		return;
	n->revision = m->index;
	if (ok)
		fence_succeeded(m, n, &done, text);
	else
		fence_failed(m, n, &done, text, killed);
	n->fence_operation = 0;
	fence_give_back(m);
}

void fence_dropped(struct model *m, const struct operation *op, struct notice why)
{
	struct node *n = model_node(m, op->victim);

	if (n && n->fence_operation == op->id) {
		n->fence_operation = 0;
		n->fence_attempts++; /* so that another node has its turn */
		let_off_end(m, n);
		node_note(m, n, why);
		history_add(m, n, PROOF_NONE, model_node_name(m, op->node), why);
	}
	operation_remove(m, op->id);
	fence_give_back(m);
}
