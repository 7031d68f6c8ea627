/* SPDX-License-Identifier: Apache-2.0
 * The simulated driver's visits. Its guests take keys, use their time only, and have neither
 * a screen nor anything to say. */
#include "sim_int.h"

int sim_visit(void *drv, struct domain *d, const struct visit *visit, struct err *ret_err)
{
	const struct sim_process *p = d->process;
	struct sim_notice *n;

	if (!p)
		return err_set(ret_err, -ECHILD, "the process of %s is gone", d->last.name);
	if (visit_check(visit->kind, &p->info, ret_err) < 0)
		return -EINVAL;
	if (d->deaf)
		return err_set(ret_err, -EBUSY, "the process of %s is busy: try again",
			       p->info.name);
	n = sim_notice_add(drv, NULL);
	n->visit = *visit;
	n->usage = (struct usage){ .pid = (uint32_t)p->serial,
				   .age_us = (uint64_t)env_now(&p->world->env).us };
	if (visit->kind == VISIT_SCREEN)
		err_set(&n->err, -EINVAL, "%s has no screen", p->info.name);
	if (visit->kind == VISIT_INFO)
		err_set(&n->err, -ENODATA, "the agent of %s does not answer", p->info.name);
	return 0;
}
