/* SPDX-License-Identifier: Apache-2.0
 * Runs one fence device once: off, then status, and only both together are a proof. */
#include "device.h"

#include "base/mem.h"

#include <string.h>

#define LOWER "abcdefghijklmnopqrstuvwxyz"
#define DIGIT "0123456789"

/* How long after its timeout an agent may still be dying. */
#define DYING_US (2 * US_PER_S)

#define STATUS_DONE 0

enum phase { PHASE_OFF, PHASE_STATUS, PHASE_ON, PHASE_STATUS_ON, PHASE_MAX };

struct fence_job {
	struct env env;
	struct fence_runner runner;
	struct fence_request request;
	enum phase phase;
	struct env_timer *deadline;
	fence_done_fn *done;
	void *ctx;
};

static const struct {
	const char *action;
	int expected;
} phases[PHASE_MAX] = {
	[PHASE_OFF] = { "off", STATUS_DONE },
	[PHASE_STATUS] = { "status", FENCE_STATUS_OFF },
	[PHASE_ON] = { "on", STATUS_DONE },
	[PHASE_STATUS_ON] = { "status", FENCE_STATUS_ON },
};

static bool consists_of(const char *text, const char *set)
{
	return *text && text[strspn(text, set)] == '\0';
}

static bool has_control(const char *text)
{
	for (; *text; text++)
		if ((unsigned char)*text < ' ' || *text == 127)
			return true;
	return false;
}

int fence_param_check(const char *key, const char *value, struct err *ret_err)
{
	if (!consists_of(key, LOWER DIGIT "_-ABCDEFGHIJKLMNOPQRSTUVWXYZ"))
		return err_set(ret_err, -EINVAL,
			       "fence device: a parameter name is letters, digits, _ and -");
	if (strcmp(key, "action") == 0 || strcmp(key, "option") == 0)
		return err_set(ret_err, -EINVAL,
			       "fence device: the parameter '%s' is set by Domus, leave it out",
			       key);
	if (has_control(value))
		return err_set(
			ret_err, -EINVAL,
			"fence device: the value of '%s' has a control character or a newline",
			key);
	return 0;
}

static bool is_pacemaker(const struct fence_request *r)
{
	return !strcmp(r->agent, FENCE_PACEMAKER);
}

int fence_request_check(const struct fence_request *r, struct err *ret_err)
{
	if (is_pacemaker(r) && r->n_params)
		return err_set(ret_err, -EINVAL,
			       "pacemaker takes no parameters: its devices have theirs");
	if (!is_pacemaker(r) &&
	    (strncmp(r->agent, "fence_", 6) != 0 || !consists_of(r->agent + 6, LOWER DIGIT "_")))
		return err_set(ret_err, -EINVAL,
			       "fence device: an agent is called fence_ and letters, digits or _, "
			       "for example fence_ipmilan");
	if (r->timeout_us <= 0 || r->n_params > FENCE_PARAMS_MAX)
		return err_set(ret_err, -EINVAL,
			       "fence device %s: no timeout, or too many parameters", r->agent);
	for (size_t i = 0; i < r->n_params; i++)
		if (fence_param_check(r->params[i].key, r->params[i].value, ret_err) < 0)
			return -EINVAL;
	return 0;
}

static int call(const struct fence_runner *runner, const struct fence_request *r,
		const char *action, fence_called_fn *done, void *ctx, struct err *ret_err)
{
	const struct fence_call c = {
		.agent = r->agent,
		.action = action,
		.params = r->params,
		.n_params = r->n_params,
		.timeout_us = r->timeout_us,
	};

	return runner->ops->call(runner->runner, &c, done, ctx, ret_err);
}

void fence_power_on(const struct fence_runner *runner, const struct fence_request *request)
{
	if (request->power_on_after && !request->fabric && !is_pacemaker(request))
		call(runner, request, "on", NULL, NULL, NULL);
}

/* The proof goes first: a guest waits for it, while nobody waits for the switching on. */
static void finish(struct fence_job *job, const struct err *err)
{
	struct fence_job end = *job;

	env_cancel(&job->env, &job->deadline);
	explicit_bzero(&job->request, sizeof(job->request));
	mem_freep(&job);
	end.done(end.ctx, err);
	if (err->code == 0)
		fence_power_on(&end.runner, &end.request);
	explicit_bzero(&end.request, sizeof(end.request));
}

static int next(struct fence_job *job, struct err *ret_err);

static void called(void *ctx, int exit_status, const char *why)
{
	struct fence_job *job = ctx;
	const char *action = phases[job->phase].action;
	struct err err = { 0 };
	int r;

	if (exit_status == phases[job->phase].expected) {
		if (job->phase == PHASE_STATUS || ++job->phase == PHASE_MAX) {
			finish(job, &err);
			return;
		}
		r = next(job, &err);
		if (r == 0)
			return;
		err.code = r; /* 0 would be a proof: never rely on the runner for it */
	} else if (exit_status < 0)
		err_set(&err, -ETIMEDOUT, "%s: '%s' did not end well: %s", job->request.agent,
			action, why && *why ? why : "it was killed and said nothing");
	else if (job->phase == PHASE_STATUS && exit_status == FENCE_STATUS_ON)
		err_set(&err, -EIO,
			"%s: said that it switched off, but its status says that it is on",
			job->request.agent);
	else
		err_set(&err, -EIO, "%s: '%s' failed with exit status %d%s%s", job->request.agent,
			action, exit_status, why && *why ? ": " : "", why ? why : "");
	finish(job, &err);
}

static void too_late(void *ctx)
{
	struct fence_job *job = ctx;
	struct err err;

	job->runner.ops->cancel(job->runner.runner, job);
	err_set(&err, -ETIMEDOUT, "%s: '%s' did not end and could not be killed",
		job->request.agent, phases[job->phase].action);
	finish(job, &err);
}

/* ---- through Pacemaker ---- */

static int run_tool(struct fence_job *job, const char *const *argv, fence_called_fn *done,
		    struct err *ret_err)
{
	const struct fence_call c = { .agent = FENCE_PACEMAKER,
				      .action = argv[1],
				      .argv = argv,
				      .output = true,
				      .timeout_us = job->request.timeout_us };

	return job->runner.ops->call(job->runner.runner, &c, done, job, ret_err);
}

static void shot(void *ctx, int exit_status, const char *why)
{
	struct fence_job *job = ctx;
	struct err err = { 0 };

	if (exit_status)
		err_set(&err, -EIO, "Pacemaker has not fenced it: %s",
			*why ? why : "see 'stonith_admin --history'");
	else if (job->request.in_ring)
		err_set(&err, -EINPROGRESS,
			"Pacemaker has fenced it, but it was in the ring before: that is no proof "
			"yet");
	finish(job, &err);
}

/* Pacemaker joins only requests for the same action into one shot. */
static void action_known(void *ctx, int exit_status, const char *said)
{
	struct fence_job *job = ctx;
	const char *const argv[] = { FENCE_STONITH_ADMIN,
				     strstr(said, "off") ? "--fence" : "--reboot",
				     job->request.node, "--tag=domus", NULL };
	struct err err = { .code = -EIO };

	if (exit_status)
		err_set(&err, -EIO, "Pacemaker does not answer here: %s", said);
	if (exit_status || run_tool(job, argv, shot, &err) < 0)
		finish(job, &err);
}

static int next(struct fence_job *job, struct err *ret_err)
{
	static const char *const ask_action[] = {
		"/usr/sbin/crm_attribute", "--query",          "--quiet", "--type=crm_config",
		"--name=stonith-action",   "--default=reboot", NULL
	};

	env_timer(&job->env, &job->deadline, job->request.timeout_us + DYING_US, too_late, job);
	if (is_pacemaker(&job->request))
		return run_tool(job, ask_action, action_known, ret_err);
	return call(&job->runner, &job->request, phases[job->phase].action, called, job, ret_err);
}

struct fence_job *fence_start(const struct env *env, const struct fence_runner *runner,
			      const struct fence_request *request, fence_done_fn *done, void *ctx,
			      struct err *ret_err)
{
	static const enum phase first[] = { [FENCE_AIM_OFF] = PHASE_OFF,
					    [FENCE_AIM_CHECK] = PHASE_STATUS,
					    [FENCE_AIM_ON] = PHASE_ON };
	struct fence_job *job;

	if (fence_request_check(request, ret_err) < 0)
		return NULL;
	job = mem_new(struct fence_job);
	job->env = *env;
	job->runner = *runner;
	job->request = *request;
	job->phase = first[request->aim];
	job->done = done;
	job->ctx = ctx;
	if (next(job, ret_err) < 0) {
		env_cancel(&job->env, &job->deadline);
		mem_freep(&job);
	}
	return job;
}

void fence_cancel(struct fence_job *job)
{
	if (!job)
		return;
	job->runner.ops->cancel(job->runner.runner, job);
	env_cancel(&job->env, &job->deadline);
	explicit_bzero(&job->request, sizeof(job->request));
	mem_freep(&job);
}
