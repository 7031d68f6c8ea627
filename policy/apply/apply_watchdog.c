/* SPDX-License-Identifier: Apache-2.0
 * The test of a node's watchdog, from the request to its result (policy/watchdog.h). */
#include "apply_priv.h"

#include "policy/timing.h"
#include "policy/watchdog.h"

#define SILENCE_MOST_US (TIMING_QUICK_RING_MS * US_PER_MS)

int apply_watchdog_test(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);

	if (!n)
		return -ENOENT;
	if (watchdog_check_test(m, n, ret_err) < 0)
		return ret_err->code;
	n->watchdog.running = (struct watchdog_run){ .index = m->index, .time_us = m->time_us };
	n->watchdog.aborted[0] = '\0';
	node_settle(m, n, NOTICE(WATCHDOG_TEST_STARTED));
	return 0;
}

static void end_test(struct model *m, struct node *n, struct notice result)
{
	n->watchdog.running = (struct watchdog_run){ 0 };
	n->watchdog.gone = false;
	node_note(m, n, result);
	if (node_online(n))
		node_happens(m, n, node_event_here(n), NOTICE(WATCHDOG_TEST_ENDED));
}

static void abort_test(struct model *m, struct node *n, const char *why)
{
	STRCPY(n->watchdog.aborted, why);
	end_test(m, n, NOTICE(WATCHDOG_TEST_ABORTED, why));
}

static void fail_test(struct model *m, struct node *n)
{
	n->watchdog.last = n->watchdog.running;
	n->watchdog.failed = true;
	end_test(m, n,
		 NOTICE(WATCHDOG_TEST_FAILED, n->watchdog.last.watchdog,
			timing_seconds(n->watchdog.last.alive_ms).text));
	if (n->terms.lease_ms)
		guard_take_terms(m, n, &(struct guard_terms){ .text = WATCHDOG_FAILED_TEXT });
}

int apply_report_watchdog(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = model_node(m, c->node);
	struct watchdog_run *run = n ? &n->watchdog.running : NULL;

	if (!run || !run->index || run->index != c->epoch)
		return err_set(ret_err, -ESTALE, "that test of a watchdog is over");
	if (!c->ok) {
		abort_test(m, n, c->text);
		return 0;
	}
	if (!c->name[0] || !c->size || c->size > WATCHDOG_TIMEOUT_MAX_S)
		return err_set(ret_err, -EINVAL, "a watchdog needs a name and a timeout");
	STRCPY(run->watchdog, c->name);
	run->timeout_s = (uint32_t)c->size;
	run->alive_ms = c->total_ms;
	run->time_us = m->time_us;
	n->watchdog.gone = false;
	if (run->alive_ms >= watchdog_patience_ms(run->timeout_s))
		fail_test(m, n);
	return 0;
}

/* NULL: as far as the ledger can tell, the watchdog has ended the host, just after its last report. */
static const char *other_cause(const struct model *m, const struct node *n)
{
	const struct watchdog_run *run = &n->watchdog.running;

	if (n->fence_wanted || n->fence_operation)
		return "the node was fenced";
	if (n->shutdown || n->terms.leaves || n->away_until_us > m->time_us)
		return "the node was shut down or restarted";
	if (!run->watchdog[0] || run->alive_ms < run->timeout_s * 1000 / 2)
		return "the node went away long before its watchdog was due";
	if (m->time_us - run->time_us > SILENCE_MOST_US + timing_ring_us(m))
		return "its agent had stopped reporting before the node went away";
	return NULL;
}

void watchdog_node_gone(struct model *m, struct node *n)
{
	const char *cause;

	if (!watchdog_is_in_test(n) || n->watchdog.gone)
		return;
	cause = other_cause(m, n);
	if (cause)
		abort_test(m, n, cause);
	else
		n->watchdog.gone = true;
}

void watchdog_node_fenced(struct model *m, struct node *n)
{
	if (watchdog_is_in_test(n))
		abort_test(m, n, "the node was fenced");
}

void watchdog_node_rebooted(struct model *m, struct node *n)
{
	struct node_watchdog *w = &n->watchdog;

	watchdog_node_gone(m, n);
	if (!watchdog_is_in_test(n))
		return;
	w->last = w->running;
	w->failed = false;
	end_test(m, n,
		 NOTICE(WATCHDOG_TEST_PASSED, w->last.watchdog,
			timing_seconds(watchdog_measured_ms(&w->last)).text,
			NUM(w->last.timeout_s)));
}
