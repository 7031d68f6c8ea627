/* SPDX-License-Identifier: Apache-2.0
 * Fence operations on this node. */
#include "exec_priv.h"

#include "policy/device.h"

static void fenced(void *ctx, const struct err *err)
{
	struct job *j = ctx;

	j->fence = NULL;
	if (err->code == -EINPROGRESS) {	/* Pacemaker is asked once more, when the node has left the ring */
		j->asked = false;
		j->tried = true;
		job_called(j, &(struct err){ 0 });
		return;
	}
	j->killed = err->code == -ETIMEDOUT;
	job_called(j, err);
}

#define FENCE_CALL_US (20 * US_PER_S)	/* one call of an agent: off, or status */

void exec_fence_request(const struct node *victim, struct fence_request *ret)
{
	const struct fence_conf_param *p;

	int64_t off_us = device_off_us(victim);

	*ret = (struct fence_request){ .timeout_us = off_us ? off_us : FENCE_CALL_US, .power_on_after = victim->fence_power_on };
	STRCPY(ret->agent, victim->fence_agent);
	STRCPY(ret->node, victim->name);
	ret->in_ring = node_in_ring(victim);
	vec_each(p, &victim->fence_params) {
		struct fence_param *to;

		if (ret->n_params == FENCE_PARAMS_MAX)
			break;
		to = &ret->params[ret->n_params++];
		STRCPY(to->key, p->key);
		STRCPY(to->value, p->value);
	}
}

void fence_job_end(struct job *j)
{
	const struct node *victim = model_node(j->x->conf.model, j->op.victim);

	fence_cancel(TAKE_PTR(j->fence));
	if (victim)
		j->until = mono_add(env_now(&j->x->conf.env), device_settle_us(victim));
}

void step_fence(struct job *j)
{
	const struct node *victim = model_node(j->x->conf.model, j->op.victim);
	struct fence_request request;
	struct err err;

	if (j->asked && !j->fence) {
		job_report(j, "");
		return;
	}
	if (!exec_may_run(j->x) || j->fence)
		return;
	if (mono_diff_us(env_now(&j->x->conf.env), j->until) < 0 || (j->tried && victim && node_in_ring(victim))) {
		job_wait(j);
		return;
	}
	if (!victim || !device_proves(victim)) {
		job_fail(j, "it has no fence device that proves anything");
		job_report(j, "");
		return;
	}
	exec_fence_request(victim, &request);
	j->fence = fence_start(&j->x->conf.env, &j->x->conf.fence, &request, fenced, j, &err);
	j->asked = j->busy = j->fence != NULL;
	if (!j->fence) {
		job_fail(j, err.text);
		job_report(j, "");
	}
}
