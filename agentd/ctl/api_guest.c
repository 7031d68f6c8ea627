/* SPDX-License-Identifier: Apache-2.0
 * Methods that order something of guests. */
#include "api_priv.h"
#include "xen_limits.h"

#include "base/mem.h"
#include "policy/apply.h"

#include <stdlib.h>
#include <string.h>

void api_guest_undefine(void *ctx, struct call *call)
{
	struct command c;

	if (!api_guest(ctx, call))
		return;
	c = api_command(ctx, call, CMD_GUEST_UNDEFINE);
	c.ok = call->params.force;
	api_order(ctx, call, &c);
}

/* The node that was asked for, if one was. False: it has been answered that there is none. */
static bool wanted_node(struct api *api, struct call *call, uint32_t *ret_node)
{
	const struct node *n;

	*ret_node = 0;
	if (!call->params.node[0])
		return true;
	n = api_node(api, call);
	if (n)
		*ret_node = n->id;
	return n != NULL;
}

static void order_want(struct api *api, struct call *call, enum desired desired)
{
	struct command c = api_command(api, call, CMD_GUEST_WANT);

	c.desired = desired;
	c.ok = call->params.force;
	c.stop_now = desired == DESIRED_STOPPED && call->params.now;
	c.wipe = call->params.full ? WIPE_DISCARD : c.wipe;
	if (c.wipe && engine_model(api->engine)->level < 9)
		call_fail(call, REPLY_REFUSED, "discard_memory needs a cluster whose agents are all of this version");
	else if (wanted_node(api, call, &c.node))
		api_order(api, call, &c);
}

void api_guest_start(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct model *m = engine_model(api->engine);
	const struct guest *g = api_guest(api, call);
	struct err err;
	uint32_t node;

	if (!g || !wanted_node(api, call, &node))
		return;
	if (m->level < 5 && guest_check_start_on(m, g, node, &err) < 0)
		call_fail_err(call, &err);
	else
		order_want(api, call, DESIRED_RUNNING);
}

/* Without the majority the wish could not be kept; but who switches a site off has another way. */
void api_guest_stop(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct engine_status s;

	if (!api_guest(api, call))
		return;
	engine_status(api->engine, &s);
	if (s.current)
		order_want(api, call, DESIRED_STOPPED);
	else
		call_fail(call, REPLY_NOT_QUORATE, "%s; to power off all guests of this node before a shutdown, run `domus node shutdown --stop`", s.why_not);
}

void api_guest_pause(void *ctx, struct call *call)
{
	if (api_guest(ctx, call))
		order_want(ctx, call, DESIRED_PAUSED);
}

/* What is ordered is "running"; said of a guest that was not paused it would be a start. */
void api_guest_resume(void *ctx, struct call *call)
{
	const struct guest *g = api_guest(ctx, call);

	if (!g)
		return;
	if (g->desired == DESIRED_STOPPED)
		call_fail(call, REPLY_REFUSED,
			  "%s is %s, not paused; start it with `domus guest start %s`", g->name,
			  guest_state_text(g->state), g->name);
	else
		order_want(ctx, call, DESIRED_RUNNING);
}

void api_guest_reboot(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct command c = api_command(api, call, CMD_GUEST_REBOOT);
	const struct guest *g = api_guest(api, call);
	struct engine_status s;
	struct err err;

	if (!g)
		return;
	c.stop_now = call->params.now;
	engine_status(api->engine, &s);
	if (s.current && guest_check_reboot(engine_model(api->engine), g, &err) < 0)
		call_fail_err(call, &err);
	else
		api_order(api, call, &c);
}

void api_guest_reset(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_GUEST_RESET);
	const struct guest *g = api_guest(ctx, call);

	c.ok = call->params.force;
	if (g && !xen_refuses(engine_model(((struct api *)ctx)->engine), g, XEN_JOB_RESET, call))
		api_order(ctx, call, &c);
}

void api_guest_stay(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_GUEST_STAY);

	if (api_guest(ctx, call))
		api_order(ctx, call, &c);
}

void api_guest_manage(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_GUEST_MANAGE);

	STRCPY(c.detail, call->params.to);
	if (api_guest(ctx, call))
		api_order(ctx, call, &c);
}

void api_guest_clear(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_GUEST_CLEAR);

	if (api_guest(ctx, call))
		api_order(ctx, call, &c);
}
