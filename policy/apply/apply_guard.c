/* SPDX-License-Identifier: Apache-2.0
 * Commands about the guard. A longer lease or watchdog time counts before the node takes it, and a
 * shorter one only after domus-guardd holds it. So the others never wait too briefly. */
#include "apply_priv.h"

#include "policy/guard.h"
#include "policy/watchdog.h"

int apply_guard_set(struct model *m, const struct command *c, struct err *ret_err)
{
	(void)ret_err;
	if (m->guard.on == c->ok && m->guard.softdog == c->softdog)
		return 0;
	m->guard.on = c->ok;
	m->guard.softdog = c->softdog;
	event_add(m, m->cluster,
		  apply_wanted(m, c,
			       NOTICE_OF(c->ok ? EVENT_CLUSTER_GUARD_ENABLED
					       : EVENT_CLUSTER_GUARD_DISABLED,
					 FLAG_IF(c->softdog))));
	return 0;
}

/* The record of an absent node stays as it is: the wait for its expiry has begun. */
static struct node *find_holder(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = model_node(m, c->node);

	if (n && node_online(n) && id_equal(&n->incarnation, &c->incarnation))
		return n;
	err_set(ret_err, -ESTALE, "that life of node %u is not online", c->node);
	return NULL;
}

static void tell_terms(struct model *m, struct node *n, const struct guard_terms *t)
{
	if (t->away_s && !n->terms.away_s)
		node_note(m, n, NOTICE(GUARD_NODE_LEAVING, NUM(t->away_s)));
	if (t->lease_ms >= GUARD_ALONE_S * 1000 && n->terms.lease_ms < GUARD_ALONE_S * 1000)
		node_note(m, n, NOTICE(GUARD_MAJORITY_LEAVING, NUM(GUARD_ALONE_S / 60)));
	if (t->lease_ms || !strcmp(t->text, n->terms.text))
		return;
	node_note(m, n, NOTICE(GUARD_UNARMED, t->text));
	if (!guard_why_rests(m) && !n->arbiter && !t->leaves)
		alert_raise(m, ALERT_UNGUARDED, n->name,
			    SAY("the guard is on, but the node is not armed: ", t->text));
}

static uint32_t bite_ms(const struct model *m, const struct node *n, const struct guard_terms *t)
{
	return m->level >= 9 ? watchdog_bite_ms(n, t) : 0;
}

void guard_take_terms(struct model *m, struct node *n, const struct guard_terms *t)
{
	uint32_t before_ms = m->level >= 9 ? guard_bite_ms(n) : 0;

	tell_terms(m, n, t);
	if (!t->lease_ms || (guard_proves(n) && t->lease_ms > n->guard.bound_ms))
		n->guard.bound_ms = t->lease_ms;
	n->guard.bite_ms = bite_ms(m, n, t) > before_ms ? bite_ms(m, n, t) : before_ms;
	if (t->away_s != n->terms.away_s)
		n->away_until_us = t->away_s ? m->time_us + t->away_s * US_PER_S : 0;
	n->terms = *t;
	n->guard.index = m->index;
	n->guard.kept = false;
}

int apply_guard_terms(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = find_holder(m, c, ret_err);
	const struct guard_terms *t = &c->terms;

	if (!n)
		return -ESTALE;
	if (t->lease_ms && !t->watchdog_s)
		return err_set(ret_err, -EINVAL, "a lease needs a watchdog");
	if (t->lease_ms && watchdog_has_failed(n, t->text))
		return err_set(ret_err, -ESTALE, "that watchdog has failed its test");
	guard_take_terms(m, n, t);
	return 0;
}

int apply_guard_kept(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = find_holder(m, c, ret_err);
	bool proved;

	if (!n)
		return -ESTALE;
	if (c->epoch != n->guard.index)
		return err_set(ret_err, -ESTALE, "node %s has other terms by now", n->name);
	proved = guard_proves(n);
	n->guard.kept = true;
	n->guard.bound_ms = n->terms.lease_ms;
	n->guard.bite_ms = bite_ms(m, n, &n->terms);
	if (!proved && guard_proves(n))
		node_note(m, n, NOTICE(GUARD_ARMED, n->terms.text));
	return 0;
}

/* A process that began while an older one was frozen has taken no locks. */
static void note_frozen(struct model *m, const struct node *n)
{
	struct map_iter it = { 0 };
	struct guest *g;

	while ((g = map_next(m->guests, &it)))
		if (node_owns(n, g) && !guard_left_frozen(m, g))
			g->frozen_on = n->id;
}

int apply_guard_expired(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);
	bool silent;

	if (!n)
		return -ENOENT;
	if (c->epoch != n->guard.absent || !guard_is_awaited(m, n))
		return err_set(ret_err, -ESTALE, "nothing waits for this expiry of %s", n->name);
	silent = n->silent;
	note_frozen(m, n);
	fence_lose_guests(m, n);
	fence_life_over(m, n, PROOF_EXPIRED, model_node_name(m, c->executor),
			NOTICE(GUARD_EXPIRED));
	n->silent = silent; /* it may be heard again in this term */
	fence_give_back(m);
	return 0;
}

int apply_report_locks(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);

	if (!g)
		return -ENOENT;
	if (!g->owner.node || g->owner.epoch != c->epoch)
		return err_set(ret_err, -ESTALE, "guest %s: that process is gone", g->name);
	g->stale_locks &= !c->ok || g->state == GUEST_IO_ERROR;
	if (guard_lacks_locks(g) != c->ok)
		return 0;
	g->unlocked = c->ok ? 0 : c->epoch;
	guest_note(m, g, c->ok ? NOTICE(GUEST_LOCKS_TAKEN) : NOTICE(GUEST_LOCKS_DROPPED));
	return 0;
}

void guard_wait_for_others(struct model *m, int64_t closed_us)
{
	int64_t most = ha_conf_default.boot_grace_us;
	struct map_iter it = { 0 };
	struct node *n;

	while ((n = map_next(m->nodes, &it))) {
		int64_t grace = closed_us < most ? closed_us : most;

		if (!guard_is_awaited(m, n) || grace <= guard_wait_us(n) ||
		    n->since_us < m->time_us - closed_us - US_PER_S)
			continue;
		n->guard.grace_us = m->time_us + grace;
		node_note(m, n, NOTICE(GUARD_EXPIRY_DELAYED, NUM(grace / US_PER_S)));
	}
}

void guard_forget_all(struct model *m)
{
	struct map_iter it = { 0 };
	struct node *n;

	while ((n = map_next(m->nodes, &it))) {
		n->guard = (struct node_guard){ 0 };
		n->terms = (struct guard_terms){ 0 };
		n->watchdog.running = (struct watchdog_run){ 0 };
		n->watchdog.gone = false;
		if (!n->watchdog.failed) /* the host may be another one by now */
			n->watchdog.last = (struct watchdog_run){ 0 };
	}
}
