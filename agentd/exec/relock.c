/* SPDX-License-Identifier: Apache-2.0
 * A guest that was started beside a frozen process of its own, or beside the locks of a dead one, has
 * no image locks. Only a try shows whether they are free: they time out on the file server. */
#include "relock.h"

#include "exec_priv.h"

#include "policy/guard.h"

#include <string.h>

/* A try drains the guest's disks for a moment. */
#define SOON_US (1 * US_PER_S)  /* the frozen process's node is back, and is ending it */
#define RARE_US (30 * US_PER_S) /* it is still missing, or dead */

static void try_locks(struct exec *x, const struct guest *g, struct local *l)
{
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;

	if (model_busy_volume(x->conf.model, g) ||
	    spec_parse(g->spec, strlen(g->spec), &spec, NULL) < 0)
		return;
	spec_complete(spec);
	machine_keep_reserved(x, spec);
	x->conf.driver.ops->relock(x->conf.driver.drv, l->domain, spec,
				   guard_left_locks(x->conf.model, g) ? RARE_US : SOON_US);
}

static void report_locks(struct exec *x, const struct local *l, bool held)
{
	struct command c = { .kind = CMD_REPORT_LOCKS, .epoch = l->epoch, .ok = held };

	STRCPY(c.name, l->guest);
	x->conf.events->report(x->conf.ctx, &c);
}

static void follow(struct exec *x, const struct guest *g, struct local *l)
{
	struct domain_info info;

	x->conf.driver.ops->info(x->conf.driver.drv, l->domain, &info);
	if (info.unlocked != guard_lacks_locks(g) ||
	    (g->stale_locks && !info.unlocked && g->state != GUEST_IO_ERROR))
		report_locks(x, l, !info.unlocked);
	if (info.unlocked)
		try_locks(x, g, l);
}

void relock_follow(struct exec *x)
{
	struct map_iter it = { 0 };
	struct local *l;

	if (x->conf.model->level < 9 || !x->conf.driver.ops->relock || !exec_may_run(x))
		return;
	while ((l = map_next(x->locals, &it))) {
		const struct guest *g = model_guest(x->conf.model, l->guest);

		if (g && !g->operation && local_is_owner(x, g, l->epoch))
			follow(x, g, l);
	}
}
