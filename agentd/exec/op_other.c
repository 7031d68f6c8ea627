/* SPDX-License-Identifier: Apache-2.0
 * Fence operations on this node. */
#include "exec_priv.h"

#include "policy/device.h"
#include "policy/text.h"

static int gated_call(void *runner, const struct fence_call *call, fence_called_fn *done, void *ctx, struct err *ret_err)
{
	const struct exec *x = runner;

	if (strcmp(call->action, "on") != 0 && !exec_may_run(x))
		return err_set(ret_err, -ENOLINK, "the node that runs the fence agent has lost the majority");
	return x->conf.fence.ops->call(x->conf.fence.runner, call, done, ctx, ret_err);
}

static void gated_cancel(void *runner, void *ctx)
{
	const struct exec *x = runner;

	x->conf.fence.ops->cancel(x->conf.fence.runner, ctx);
}

struct fence_runner exec_gated_fence(struct exec *x)
{
	static const struct fence_runner_ops ops = { .call = gated_call, .cancel = gated_cancel };

	return (struct fence_runner){ &ops, x };
}

static void fenced(void *ctx, const struct err *err, uint32_t level)
{
	struct job *j = ctx;

	j->fence = NULL;
	j->level = level;
	if (err->code && !exec_may_run(j->x)) {	/* no failure of the device: it is tried again when the gate is open */
		fence_job_end(j);
		j->busy = j->asked = false;
		return;
	}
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

void exec_fence_request(const struct node *victim, const struct fence_device *d, struct fence_request *ret)
{
	const struct fence_conf_param *p;

	*ret = (struct fence_request){ .timeout_us = d->state.off_s ? d->state.off_s * US_PER_S : FENCE_CALL_US, .level = d->level,
				       .fabric = d->level == LEVEL_FABRIC };
	STRCPY(ret->agent, d->agent);
	if (victim) {
		STRCPY(ret->node, victim->name);
		ret->in_ring = node_in_ring(victim);
		ret->power_on_after = victim->fence_power_on;
	}
	vec_each(p, &d->params) {
		struct fence_param *to;

		if (ret->n_params == FENCE_PARAMS_MAX)
			break;
		to = &ret->params[ret->n_params++];
		STRCPY(to->key, p->key);
		STRCPY(to->value, p->value);
	}
}

struct fence_plan exec_fence_plan(const struct node *victim, bool fabric)
{
	struct fence_plan plan = { .retries = victim->fence.retries, .patience_us = device_patience_us(victim) };

	for (uint32_t level = LEVEL_FABRIC; level <= MODEL_LEVELS_MAX; level++) {
		bool used = level == LEVEL_FABRIC ? fabric : device_level_proves(victim, level);

		for (size_t i = 0; used && i < device_count(victim); i++) {
			const struct fence_device d = device_at(victim, i);

			if (d.level == level && d.state.trust != FENCE_UNFIT)
				exec_fence_request(victim, &d, vec_add(&plan.devices));
		}
	}
	return plan;
}

void fence_job_end(struct job *j)
{
	const struct node *victim = model_node(j->x->conf.model, j->op.victim);

	levels_cancel(TAKE_PTR(j->fence));
	if (victim)
		j->until = mono_add(env_now(&j->x->conf.env), device_settle_us(victim));
}

void step_fence(struct job *j)
{
	const struct node *victim = model_node(j->x->conf.model, j->op.victim);
	const struct fence_runner runner = exec_gated_fence(j->x);
	struct fence_plan plan;

	if (j->asked && !j->fence) {
		job_report(j, j->level && victim && victim->fence.more.n ? SAY("level ", NUM(j->level)) : "");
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
	plan = exec_fence_plan(victim, true);
	j->fence = levels_start(&j->x->conf.env, &runner, &plan, fenced, j);
	j->asked = j->busy = true;
}
