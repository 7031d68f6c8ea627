/* SPDX-License-Identifier: Apache-2.0
 * Asks the agent whose credential a request has. One that another node has just made may not have
 * arrived here, so a refusal counts only once this node has caught up. */
#include "serve.h"

struct question {
	void (*known)(struct exchange *x);
	step_fn *refused;
	bool has_caught_up;
};

static void clear(struct exchange *x)
{
	x->refused = ((struct question *)x->state)->refused;
	x->clear = NULL;
	free(TAKE_PTR(x->state));
}

static void ask(void *ctx, json_t *ignored);

static void answered(struct exchange *x, json_t *reply)
{
	const struct question q = *(struct question *)x->state;
	struct caller nobody = { 0 };

	if (json_object_get(reply, "unauthenticated") && !q.has_caught_up) {
		((struct question *)x->state)->has_caught_up = true;
		STRCPY(nobody.address, x->caller.address);
		x->call = agent_call(x->server->agent, &nobody, METHOD_WEB_SYNC, NULL, ask, x);
		return;
	}
	clear(x);
	STRCPY(x->caller.user, jsonr_str(json_object_get(reply, "result"), "name"));
	if (x->caller.user[0])
		q.known(x);
	else
		x->refused(x, reply);
}

static void ask(void *ctx, json_t *ignored)
{
	(void)ignored;
	exchange_read(ctx, METHOD_WHOAMI, NULL, answered);
}

void serve_identify(struct exchange *x, void (*known)(struct exchange *x))
{
	x->state = mem_dup(&(struct question){ known, x->refused, false }, sizeof(struct question));
	x->clear = clear;
	x->refused = answered;
	ask(x, NULL);
}
