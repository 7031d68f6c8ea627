/* SPDX-License-Identifier: Apache-2.0
 * The cluster's outline: whoever wants to plan does so by itself, for that may take long. */
#include "api_priv.h"

#include "outline/outline.h"

void api_outline(void *ctx, struct call *call)
{
	struct api *api = ctx;
	_cleanup_(buf_free) struct buf text = { 0 };

	if (call->params.brief)
		outline_brief_out(engine_model(api->engine), call->params.guest, &text);
	else
		outline_out(engine_model(api->engine), &text);
	jsonw_raw(call_result(call), buf_cstr(&text));
	call_answer(call);
}
