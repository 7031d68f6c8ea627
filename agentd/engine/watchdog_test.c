/* SPDX-License-Identifier: Apache-2.0
 * While this node's watchdog is tested, tells the cluster how long the host has lived without a feed. */
#include "engine/engine_priv.h"

#include "policy/watchdog.h"

/* domus-guardd has tried again by then whatever it had refused before. */
#define BEGIN_US (4 * US_PER_S)

static const char *why_not(const struct guard_state *guardd)
{
	if (!guardd)
		return "domus-guardd does not run: systemctl start domus-guardd";
	if (!guardd->adjustable)
		return "an older domus-guardd runs: systemctl reload domus-guardd";
	return guardd->text[0] && !guardd->watchdog_s ? guardd->text
						      : "domus-guardd has not stopped feeding";
}

static void applied(void *ctx, const struct err *err, uint64_t index)
{
	(void)err, (void)index;
	*(bool *)ctx = false;
}

/* False: there is nothing to report yet. */
static bool make_report(struct engine *e, const struct watchdog_run *run, struct command *ret)
{
	const struct guard_state *guardd = lease_guardd(e);
	const struct guard_link *guard = &e->parts.guard;

	*ret = (struct command){ .kind = CMD_REPORT_WATCHDOG,
				 .node = e->node,
				 .epoch = run->index };
	ret->ok = guardd && guardd->test == run->index && guard_starves(guardd);
	if (!ret->ok) {
		STRCPY(ret->text, why_not(guardd));
		return engine_clock(e).us - run->time_us > BEGIN_US;
	}
	STRCPY(ret->name, guardd->text);
	ret->size = guardd->watchdog_s;
	ret->total_ms =
		(uint32_t)(guard_held_us(guardd->unfed, guard->ops->now(guard->link)) / US_PER_MS);
	return true;
}

void watchdog_test_tick(struct engine *e)
{
	const struct node *self = lease_holder(e);
	struct command_id id;
	struct command c;
	struct err err;

	if (!self || !watchdog_is_in_test(self) || e->reports_test ||
	    !make_report(e, &self->watchdog.running, &c))
		return;
	e->reports_test = engine_submit(e, &c, applied, &e->reports_test, &id, &err) == 0;
}
