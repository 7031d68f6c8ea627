/* SPDX-License-Identifier: Apache-2.0
 * Methods that reach a guest's process and order nothing: keys, pictures, figures of use. */
#include "api_priv.h"
#include "xen_limits.h"

#include <stdlib.h>

/* The driver answers even if the caller has gone; @call is NULL then. */
struct visitor {
	struct api *api;
	struct call *call;
};

static void abandon(void *ctx, struct call *call)
{
	struct api *api = ctx;

	for (size_t i = 0; i < api->visitors.n; i++)
		if (api->visitors.v[i]->call == call)
			api->visitors.v[i]->call = NULL;
}

static void answer(struct call *call, const struct buf *png)
{
	_cleanup_(buf_free) struct buf hex = { 0 };
	struct jsonw *j = call_result(call);

	jsonw_object(j);
	if (png->len) {
		buf_hex(&hex, png->data, png->len);
		jsonw_kv_str(j, "png", hex.data);
	}
	jsonw_object_end(j);
	call_answer(call);
}

static void visited(void *ctx, const struct visit_result *result)
{
	_cleanup_(mem_freep) struct visitor *v = ctx;

	vec_drop(&v->api->visitors, v);
	if (v->call && result->err.code)
		call_fail_err(v->call, &result->err);
	else if (v->call)
		answer(v->call, &result->png);
}

static void begin(struct api *api, struct call *call, struct visit *visit)
{
	_cleanup_(mem_freep) struct visitor *v = mem_new(struct visitor);
	const struct guest *g = api_guest(api, call);
	struct err err;

	if (!g || xen_refuses(engine_model(api->engine), g, XEN_JOB_SCREEN, call))
		return;
	*v = (struct visitor){ api, call };
	visit->done = visited;
	visit->ctx = v;
	if (engine_visit(api->engine, call->params.name, visit, &err) < 0) {
		call_fail_err(call, &err);
		return;
	}
	call->abandon = abandon;
	vec_push(&api->visitors, TAKE_PTR(v));
}

void api_guest_send_key(void *ctx, struct call *call)
{
	struct visit visit = { .kind = VISIT_KEYS };

	if (keys_parse(call->params.keys, &visit.chord) < 0)
		call_fail(call, REPLY_BAD_REQUEST,
			  "keys: a name of a key is unknown; see domus(8)");
	else
		begin(ctx, call, &visit);
}

void api_guest_screenshot(void *ctx, struct call *call)
{
	begin(ctx, call, &(struct visit){ .kind = VISIT_SCREEN });
}

void api_visitors_free(struct api *api)
{
	for (size_t i = 0; i < api->visitors.n; i++)
		free(api->visitors.v[i]);
	vec_free(&api->visitors);
}

static bool usage_ready(void *ctx, struct call *call)
{
	if (meter_is_gathering(((struct api *)ctx)->meter))
		return false;
	call->method->handle(ctx, call);
	return true;
}

bool api_await_usage(struct api *api, struct call *call)
{
	if (!call->params.usage || call->ready == usage_ready)
		return false;
	meter_ask(api->meter);
	call->ready = usage_ready;
	return meter_is_gathering(api->meter);
}
