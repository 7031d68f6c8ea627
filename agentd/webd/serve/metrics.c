/* SPDX-License-Identifier: Apache-2.0
 * Gathers the results from which rest/metrics.c writes. The exchange's `values` holds them. */
#include "serve.h"

#include "rest/metrics.h"

static void gather(struct exchange *x);

/* After the first source, which proves the caller's right, a failure only leaves metrics out. */
static void take(struct exchange *x, json_t *reply)
{
	const struct metric_source *source = &metric_sources[json_object_size(x->values)];
	json_auto_t *outcome = source->method == METHOD_COMMAND_READ
				       ? translate_output(json_object_get(reply, "result"), true)
				       : json_incref(reply);

	json_object_set(x->values, source->name, json_object_get(outcome, "result") ?: json_null());
	x->refused = take;
	gather(x);
}

static void gather(struct exchange *x)
{
	const struct metric_source *source = &metric_sources[json_object_size(x->values)];
	_cleanup_(buf_free) struct buf text = { 0 };

	if (source->name) {
		exchange_read(x, source->method, json_loads(source->params, 0, NULL), take);
		return;
	}
	metrics_write(x->values, &text);
	respond(x, MHD_HTTP_OK, "text/plain; version=0.0.4; charset=utf-8",
		MHD_create_response_from_buffer(text.len, text.data, MHD_RESPMEM_MUST_COPY));
}

void serve_metrics(struct exchange *x)
{
	gather(x);
}
