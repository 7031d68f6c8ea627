/* SPDX-License-Identifier: Apache-2.0
 * Methods for Pacemaker's resource agents. Each is about the node that is asked. */
#include "api_priv.h"

#include "base/hosts.h"
#include "policy/events.h"

static void order_here(struct api *api, struct call *call, enum command_kind kind)
{
	struct command c = api_command(api, call, kind);

	c.node = api_own_node(api);
	c.size = call->params.size;
	api_order(api, call, &c);
}

void api_resource_start(void *ctx, struct call *call)
{
	order_here(ctx, call, CMD_RESOURCE_START);
}

void api_resource_stop(void *ctx, struct call *call)
{
	order_here(ctx, call, CMD_RESOURCE_STOP);
}

void api_resource_migrate(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_RESOURCE_MIGRATE);
	const struct node *to = call->params.node[0] ? api_node(ctx, call) : NULL;

	if (call->params.node[0] && !to)
		return;
	if (call->params.address[0] && !hosts_is_address(call->params.address)) {
		call_fail(call, REPLY_BAD_REQUEST, "%s is not an IPv4 or IPv6 address",
			  call->params.address);
		return;
	}
	c.node = to ? to->id : api_own_node(ctx);
	c.size = call->params.size;
	c.downtime_ms = (uint32_t)call->params.downtime_ms;
	STRCPY(c.detail, call->params.address);
	api_order(ctx, call, &c);
}

static const char *place_of(const struct model *m, const struct guest *g, uint32_t here)
{
	if (g->owner.node == here)
		return "here";
	if (g->wanted_node == here || guest_coming_to(g) == here)
		return "coming";
	if (!g->owner.node)
		return "nowhere";
	return owner_online(m, &g->owner) ? "elsewhere" : "silent";
}

/* An order that has not begun yet counts as under way, so that the agents need no second word. */
static enum guest_state state_of(const struct guest *g)
{
	if (g->wants_move)
		return GUEST_MIGRATING;
	if (g->desired != DESIRED_STOPPED)
		return g->state == GUEST_STOPPED ? GUEST_STARTING : g->state;
	return g->owner.node && g->state != GUEST_LOST ? GUEST_STOPPING : g->state;
}

/* A resource whose file has got another name has several guests; the nearest is meant. */
static int nearness(const struct guest *g, uint32_t here)
{
	if (g->owner.node == here || g->wanted_node == here || guest_coming_to(g) == here)
		return 3;
	return g->owner.node ? 2 : 1;
}

static void name_by_resource(const struct model *m, uint32_t here, struct params *p)
{
	struct map_iter it = { 0 };
	const struct guest *g;
	int best = 0;

	if (p->name[0] || !p->resource[0])
		return;
	while ((g = map_next(m->guests, &it))) {
		if (strcmp(g->resource.name, p->resource) != 0 || nearness(g, here) <= best)
			continue;
		best = nearness(g, here);
		STRCPY(p->name, g->name);
	}
}

/* The agents must tell a node that will never take a guest from one that has to wait. */
static bool check_member(struct api *api, struct call *call)
{
	struct engine_status s;

	engine_status(api->engine, &s);
	if (s.ledger.quorate && !s.ledger.joining &&
	    (s.ledger.role == LEDGER_BLANK || s.ledger.role == LEDGER_LEFT))
		call_fail(call, REPLY_REFUSED,
			  "%s is no member of a Domus cluster; run `domus cluster join` there",
			  s.node_name);
	else if (api_is_arbiter(api))
		call_fail(call, REPLY_REFUSED, "%s is an arbiter, and takes no guests",
			  s.node_name);
	else if (!s.current && !model_guest(engine_model(api->engine), call->params.name))
		call_fail(call, REPLY_NOT_QUORATE, "%s", s.why_not);
	else
		return true;
	return false;
}

void api_resource_show(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct model *m = engine_model(api->engine);
	const struct guest *g;
	struct jsonw *j;

	name_by_resource(m, api_own_node(api), &call->params);
	g = check_member(api, call) ? api_guest(api, call) : NULL;
	if (!g)
		return;
	j = call_result(call);
	jsonw_object(j);
	jsonw_kv_str(j, "manager", manager_text(g->manager));
	jsonw_kv_str(j, "name", g->name);
	jsonw_kv_str(j, "place", place_of(m, g, api_own_node(api)));
	api_ready_json(j, g);
	jsonw_kv_str(j, "reason",
		     g->reasons.n ? event_sentence(m, &g->reasons.v[g->reasons.n - 1].body).text
				  : "");
	jsonw_kv_str(j, "resource", g->resource.name[0] ? g->resource.name : NULL);
	jsonw_kv_str(j, "state", guest_state_text(state_of(g)));
	jsonw_object_end(j);
	call_answer(call);
}
