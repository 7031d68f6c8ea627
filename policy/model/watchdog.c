/* SPDX-License-Identifier: Apache-2.0
 * How long a watchdog takes, and what a test of it would cost. */
#include "policy/watchdog.h"

#include "policy/apply/node_states.h"
#include "policy/copies.h"
#include "policy/lookup.h"
#include "policy/majority.h"

#include <errno.h>
#include <string.h>

#define REPORT_MS 300 /* a host may live for one more tick and one more commit than it has said */

static bool was_tested(const struct node *n, const char *name)
{
	return n->watchdog.last.index && strcmp(n->watchdog.last.watchdog, name) == 0;
}

bool watchdog_has_passed(const struct node *n, const char *name)
{
	return was_tested(n, name) && !n->watchdog.failed;
}

bool watchdog_has_failed(const struct node *n, const char *name)
{
	return was_tested(n, name) && n->watchdog.failed;
}

uint32_t watchdog_measured_ms(const struct watchdog_run *run)
{
	return run->alive_ms + REPORT_MS;
}

/* One test does not tell whether the excess grows with the timeout, so the worse case counts. */
uint32_t watchdog_bite_ms(const struct node *n, const struct guard_terms *t)
{
	const struct watchdog_run *run = &n->watchdog.last;
	int64_t excess_ms = watchdog_measured_ms(run) - run->timeout_s * INT64_C(1000);

	if (!watchdog_has_passed(n, t->text) || !run->timeout_s)
		return t->watchdog_s * 2000;
	if (excess_ms < 0)
		excess_ms = 0;
	if (t->watchdog_s > run->timeout_s)
		excess_ms = excess_ms * t->watchdog_s / run->timeout_s;
	return t->watchdog_s * 1000 + (uint32_t)excess_ms;
}

uint32_t watchdog_patience_ms(uint32_t timeout_s)
{
	return timeout_s * 3000 + 2000;
}

static bool is_busy(const struct model *m, const struct node *n)
{
	struct map_iter guests = { 0 }, operations = { 0 };
	const struct operation *op;
	const struct guest *g;

	while ((g = map_next(m->lookup->awake, &guests)))
		if (guest_is_tied_to(g, n->id))
			return true;
	while ((op = map_next(m->operations, &operations)))
		if (op->node == n->id)
			return true;
	return node_matters(m, n);
}

/* It is here, and has not said that it will go. */
static bool stays(const struct model *m, const struct node *n)
{
	return n && node_online(n) && !watchdog_is_in_test(n) && !n->shutdown && !n->terms.leaves &&
	       !n->fence_wanted && !n->fence_operation && n->away_until_us <= m->time_us;
}

static bool costs_majority(const struct model *m, const struct node *n)
{
	struct map_iter it = { 0 };
	const struct node *other;
	uint32_t left = 0;

	while ((other = map_next(m->nodes, &it)))
		left += other != n && !other->leaving && stays(m, other);
	return left < majority_without(m, NULL, 0).needed;
}

static const struct volume *only_good_copy(const struct model *m, const struct node *n)
{
	struct map_iter it = { 0 };
	const struct volume *v;

	while ((v = map_next(m->volumes, &it))) {
		const struct pool *p = copies_pool(m, v);
		uint32_t peer = p ? copies_peer(p, n->id) : 0;

		if (peer && copies_is_good(p, v, n->id) &&
		    !(copies_is_good(p, v, peer) && stays(m, model_node(m, peer))))
			return v;
	}
	return NULL;
}

int watchdog_check_test(const struct model *m, const struct node *n, struct err *ret_err)
{
	const struct volume *v = only_good_copy(m, n);

	if (m->level < 9)
		return err_set(ret_err, -EBUSY,
			       "an older agent takes part in the cluster; update all nodes first");
	if (n->arbiter)
		return err_set(ret_err, -EINVAL, "%s is an arbiter, which uses no watchdog",
			       n->name);
	if (watchdog_is_in_test(n))
		return err_set(ret_err, -EBUSY, "the watchdog of %s is being tested already",
			       n->name);
	if (!node_online(n))
		return err_set(ret_err, -EBUSY, "%s is %s", n->name, node_state_text(n->state));
	if (!stays(m, n) || !node_takes_orders(n))
		return err_set(ret_err, -EBUSY, "%s is about to go down or to leave", n->name);
	if (m->update.state == UPDATE_RUNNING)
		return err_set(ret_err, -EBUSY, "a cluster update is running; wait for its end");
	if (is_busy(m, n))
		return err_set(ret_err, -EBUSY,
			       "%s has guests or work; empty it first with `domus node drain %s`",
			       n->name, n->name);
	if (costs_majority(m, n))
		return err_set(ret_err, -EBUSY, "the cluster would have no majority without %s",
			       n->name);
	if (v)
		return err_set(ret_err, -EBUSY, "%s has the only good copy of %s/%s that is online",
			       n->name, v->pool, v->name);
	return 0;
}
