/* SPDX-License-Identifier: Apache-2.0
 * Console tickets: any node issues one, and the guest's node gives an open console for it. The
 * call's peer then becomes the ticket's holder, whose rights api_console.c goes on checking. */
#include "api_priv.h"
#include "rights.h"
#include "sum.h"

#include "base/mem.h"

static void answer_ticket(struct call *call, uint64_t index)
{
	const struct model *m = engine_model(((struct api *)call_ctx(call))->engine);
	const struct guest *g = model_guest(m, call->params.name);
	struct jsonw *j = call_result(call);

	(void)index;
	jsonw_object(j);
	jsonw_kv_i64(j, "expires_us", m->time_us + TICKET_LIFE_US);
	api_node_json(j, "node", m, g ? g->owner.node : 0);
	jsonw_kv_str(j, "ticket", call->params.digest);
	jsonw_object_end(j);
	call_answer(call);
}

static void order_ticket(struct api *api, struct call *call)
{
	struct command c = api_command(api, call, CMD_TICKET_CREATE);

	STRCPY(c.from, call->peer.user);
	STRCPY(c.detail, call->params.kind);
	c.credential = call->peer.token_sum;
	c.secret_sum = api_draw_secret(api, call, "");
	call->applied = answer_ticket;
	api_order(api, call, &c);
}

static void refuse_state(struct call *call, const struct guest *g)
{
	call_fail(call, REPLY_REFUSED, "%s is %s: it has no console now", g->name,
		  guest_state_text(g->state));
}

void api_console_ticket(void *ctx, struct call *call)
{
	const struct guest *g = api_guest(ctx, call);

	if (!g)
		return;
	if (!api_is_console(call->params.kind))
		call_fail(call, REPLY_BAD_REQUEST, "open is vnc, or serial0 to serial3");
	else if (id_is_none(&call->peer.token_sum))
		call_fail(call, REPLY_REFUSED,
			  "a ticket needs a token or a session; on a node use guest.console");
	else if (!g->owner.node)
		refuse_state(call, g);
	else
		order_ticket(ctx, call);
}

static void answer_place(struct api *api, struct call *call, uint32_t node)
{
	struct jsonw *j = call_result(call);

	jsonw_object(j);
	jsonw_kv_bool(j, "here", node == api_own_node(api));
	api_node_json(j, "node", engine_model(api->engine), node);
	jsonw_object_end(j);
	call_answer(call);
}

static void hand_over(struct call *call, uint64_t index)
{
	struct api *api = call_ctx(call);
	struct err err;

	(void)index;
	if (!api_may_use_console(api, &call->peer, call->params.name))
		api_refuse_credential(call, WRONG_TICKET);
	else if (api_console_open(api, call, &err) < 0)
		call_fail_err(call, &err);
	else
		answer_place(api, call, api_own_node(api));
}

/* Fills the call from its ticket. NULL: that is worth nothing. */
static const struct guest *take_ticket(struct api *api, struct call *call, const struct id *sum)
{
	const struct model *m = engine_model(api->engine);
	const struct console_ticket *t = ticket_with_sum(m, sum, api_clock_us(api));
	const struct guest *g = t ? model_guest(m, t->guest) : NULL;

	if (!g || !id_equal(&g->uuid, &t->uuid))
		return NULL;
	call->peer.token_sum = t->credential;
	STRCPY(call->params.name, t->guest);
	STRCPY(call->params.kind, t->console);
	return api_may_use_console(api, &call->peer, g->name) ? g : NULL;
}

static void redeem(void *ctx, struct call *call)
{
	struct command c = { .kind = CMD_TICKET_USE,
			     .secret_sum = sum_of_text(call->params.secret) };
	const struct guest *g = take_ticket(ctx, call, &c.secret_sum);

	call->applied = hand_over;
	if (!g)
		api_refuse_credential(call, WRONG_TICKET);
	else if (!g->owner.node)
		refuse_state(call, g);
	else if (g->owner.node != api_own_node(ctx))
		answer_place(ctx, call, g->owner.node);
	else
		api_order(ctx, call, &c);
}

void api_console_redeem(void *ctx, struct call *call)
{
	(void)ctx;
	call_when_current(call, redeem);
}
