/* SPDX-License-Identifier: Apache-2.0
 * Runs all fence devices of one node. Each level, and each fabric device, is a lane with one job at a time. */
#include "levels.h"

#include <stdlib.h>

#define RETRY_US US_PER_S

struct lane {
	struct levels *run;
	const struct fence_request *devices;
	size_t n;
	size_t step; /* below @n that device is switched off; from @n on the devices are checked */
	uint32_t retries;
	struct fence_job *job;
	struct env_timer *timer;
	struct err failure;
};

struct levels {
	struct env env;
	struct fence_runner runner;
	struct fence_plan plan;
	VEC(struct lane) lanes;
	size_t begun;
	struct env_timer *next;
	levels_done_fn *done;
	void *ctx;
};

static void stop_lanes(struct levels *run)
{
	struct lane *l;

	env_cancel(&run->env, &run->next);
	vec_each(l, &run->lanes) {
		fence_cancel(TAKE_PTR(l->job));
		env_cancel(&run->env, &l->timer);
	}
}

void levels_cancel(struct levels *run)
{
	struct fence_request *r;

	if (!run)
		return;
	stop_lanes(run);
	vec_each(r, &run->plan.devices)
		explicit_bzero(r, sizeof(*r));
	vec_free(&run->plan.devices);
	vec_free(&run->lanes);
	free(run);
}

/* A level that has not succeeded may have switched something off too. */
static void prove(struct levels *run, uint32_t level)
{
	stop_lanes(run);
	run->done(run->ctx, &(struct err){ 0 }, level);
	for (const struct lane *l = run->lanes.v; l < run->lanes.v + run->begun; l++)
		for (size_t i = 0; i < l->n; i++)
			fence_power_on(&run->runner, &l->devices[i]);
	levels_cancel(run);
}

static void add_failure(const struct lane *l, struct err *all)
{
	const struct err before = *all;

	if (l->run->plan.devices.n == 1)
		*all = l->failure;
	else
		err_set(all, before.code == -ETIMEDOUT ? before.code : l->failure.code,
			"%s%slevel %u: %.110s", before.text, before.code ? "; " : "",
			l->devices->level, l->failure.text);
}

static void end_if_all_failed(struct levels *run)
{
	struct err all = { 0 };
	const struct lane *l;

	vec_each(l, &run->lanes) {
		if (l->job || l->timer)
			return;
		if (!l->devices->fabric)
			add_failure(l, &all);
	}
	if (!all.code)
		err_set(&all, -EINVAL, "it has no fence device that proves anything");
	stop_lanes(run);
	run->done(run->ctx, &all, 0);
	levels_cancel(run);
}

static void step(void *ctx);

static void begin_next(void *ctx)
{
	struct levels *run = ctx;
	struct lane *l;

	if (run->begun == run->lanes.n) {
		end_if_all_failed(run);
		return;
	}
	l = &run->lanes.v[run->begun++];
	if (run->begun < run->lanes.n)
		env_timer(&run->env, &run->next, l->devices->fabric ? 0 : run->plan.patience_us,
			  begin_next, run);
	step(l);
}

/* Only the end of the newest lane lets the next one begin early. */
static void end_lane(struct lane *l)
{
	struct levels *run = l->run;

	if (run->begun == run->lanes.n || l == &run->lanes.v[run->begun - 1])
		env_defer(&run->env, &run->next, begin_next, run);
}

static void step_failed(struct lane *l, const struct err *err)
{
	if (err->code != -EIO || l->retries++ == l->run->plan.retries) {
		l->failure = *err;
		end_lane(l);
		return;
	}
	if (l->step >= l->n)
		l->step = 0; /* a device may have been on meanwhile */
	env_timer(&l->run->env, &l->timer, RETRY_US, step, l);
}

static void stepped(void *ctx, const struct err *err)
{
	struct lane *l = ctx;
	size_t steps = l->n > 1 ? 2 * l->n : 1;

	l->job = NULL;
	if (err->code)
		step_failed(l, err);
	else if (++l->step < steps)
		step(l);
	else if (l->devices->fabric)
		end_lane(l);
	else
		prove(l->run, l->devices->level);
}

static void step(void *ctx)
{
	struct lane *l = ctx;
	struct fence_request r = l->devices[l->step % l->n];
	struct err err = { .code = -EINVAL };

	r.aim = l->step < l->n ? FENCE_AIM_OFF : FENCE_AIM_CHECK;
	r.power_on_after = false;
	l->job = fence_start(&l->run->env, &l->run->runner, &r, stepped, l, &err);
	explicit_bzero(&r, sizeof(r));
	if (!l->job)
		step_failed(l, &err);
}

struct levels *levels_start(const struct env *env, const struct fence_runner *runner,
			    struct fence_plan *plan, levels_done_fn *done, void *ctx)
{
	struct levels *run = mem_new(struct levels);
	const struct fence_request *r;

	*run = (struct levels){
		.env = *env, .runner = *runner, .plan = *plan, .done = done, .ctx = ctx
	};
	*plan = (struct fence_plan){ 0 };
	vec_each(r, &run->plan.devices) {
		if (!run->lanes.n || r->fabric || r->level != r[-1].level)
			vec_push(&run->lanes, (struct lane){ .run = run, .devices = r });
		run->lanes.v[run->lanes.n - 1].n++;
	}
	if (run->lanes.n)
		begin_next(run); /* now, while the caller's gate is open (rule G5) */
	else
		env_defer(env, &run->next, begin_next, run);
	return run;
}
