/* SPDX-License-Identifier: Apache-2.0
 * Runs one fence device once and reports what it proves. Levels and retries are in levels.h. */
#ifndef DOMUS_FENCE_DEVICE_H
#define DOMUS_FENCE_DEVICE_H

#include "base/env.h"
#include "base/err.h"
#include "base/vec.h"

#include <stdint.h>

#define FENCE_NAME_MAX   64
#define FENCE_VALUE_MAX  1024
#define FENCE_PARAMS_MAX 32

struct fence_param {
	char key[FENCE_NAME_MAX];
	char value[FENCE_VALUE_MAX]; /* may be a secret: goes to the agent's standard input, never
					into a log or a command line */
};

/* What fence agents answer to `status`, as all of them do that speak the fence agent API. */
#define FENCE_STATUS_ON	 0
#define FENCE_STATUS_OFF 2

/* In place of an agent's name: Pacemaker owns the node's devices, and its fencer is asked. */
#define FENCE_PACEMAKER "pacemaker"
#define FENCE_STONITH_ADMIN "/usr/sbin/stonith_admin"

/* One call of a fence agent, by whoever runs agents here (agentd/fence/pacemaker in the product). */
struct fence_call {
	const char *agent;  /* a file name: fence_ipmilan */
	const char *action; /* off, on, status, metadata */
	/* not NULL: run this program instead, without any parameters; an absolute path first, NULL ends it */
	const char *const *argv;
	bool output; /* @why of a success is all that it printed */
	const struct fence_param *params;
	size_t n_params;
	int64_t timeout_us;
};

/* @exit_status: the agent's, -1 when it was killed at its timeout or could not be started (@why
 * says which). */
typedef void fence_called_fn(void *ctx, int exit_status, const char *why);

struct fence_runner_ops {
	/* 0 if there is such an agent and it can be run here; or a negative errno and a sentence. */
	int (*look)(void *runner, const char *agent, struct err *ret_err);
	/* 0 and @done once, later; or a negative errno. Does not block. Copies what it needs of
	 * @call; @done may be NULL. */
	int (*call)(void *runner, const struct fence_call *call, fence_called_fn *done, void *ctx,
		    struct err *ret_err);
	/* Forgets the caller: @done functions with this @ctx will not be called. The agents
	 * themselves are ended. */
	void (*cancel)(void *runner, void *ctx);
	/* Tells Pacemaker, if it runs here, that @node is off. Does not block, and has no answer. May be NULL. */
	void (*confirm)(void *runner, const char *node);
};

struct fence_runner {
	const struct fence_runner_ops *ops;
	void *runner;
};

/* -EINVAL, and a sentence: fence_start would refuse this parameter. */
int fence_param_check(const char *key, const char *value, struct err *ret_err);

enum fence_aim {
	FENCE_AIM_OFF,
	FENCE_AIM_CHECK, /* only the status, which must be "off" */
	FENCE_AIM_ON,    /* unfencing: on, and the status must be "on" */
};

/* What is to be done to one node. Copied. */
struct fence_request {
	char agent[FENCE_NAME_MAX];
	struct fence_param params[FENCE_PARAMS_MAX];
	size_t n_params;
	char node[FENCE_NAME_MAX];
	enum fence_aim aim;
	uint32_t level; /* from 1; 0 with @fabric */
	bool lists; /* a trial only asks for the outlets */
	bool fabric; /* the device is meant to cut storage only */
	bool in_ring;        /* the node is, as the job begins */
	int64_t timeout_us;  /* for each call of the agent */
	bool power_on_after; /* switch it on again once it was proven off */
};

/* -EINVAL when the request is malformed, as fence_start says. */
int fence_request_check(const struct fence_request *request, struct err *ret_err);

/* @err->code 0: the device said it is off, and a status call after that said so too. Anything else
 * proves nothing. */
typedef void fence_done_fn(void *ctx, const struct err *err);

/*
 * -EINVAL when the request is malformed: agent or parameter names, the parameter "action" (it is
 * ours), a control character in a value (on the agent's input it would be another parameter), no
 * timeout. Besides the runner's timeout there is one here, 2 s later, so that a child that cannot
 * be killed does not hold up the next device.
 *
 * off, then status (exit status 2 = off, as fence agents answer), then @done; then on, when wanted,
 * whose result is only logged by the caller's runner. Returns the running job or NULL with
 * @ret_err. The job ends by itself just before @done; @runner outlives that. cancel: @done will not
 * be called.
 *
 * FENCE_PACEMAKER: stonith_admin is run as Pacemaker's stonith-action says, and its success is the proof. Pacemaker joins the request
 * with one that is under way, which may be about an earlier life: so with @in_ring a success ends with -EINPROGRESS, and the caller asks again
 * once the node has left the ring.
 */
struct fence_job;
struct fence_job *fence_start(const struct env *env, const struct fence_runner *runner,
			      const struct fence_request *request, fence_done_fn *done, void *ctx,
			      struct err *ret_err);
void fence_cancel(struct fence_job *job);
/* Calls `on`, if the request wants that, and does not wait for it. */
void fence_power_on(const struct fence_runner *runner, const struct fence_request *request);

#endif
