/* SPDX-License-Identifier: Apache-2.0
 * The methods that only a self-test's process calls: for the disk of its guest, and to talk to it. */
#include "api_priv.h"

#include "base/wire.h"
#include "policy/selftest.h"
#include "runner/runner.h"

#define ANSWER_MS 6000

/* False: the call is answered. */
static bool is_callers(const struct api *api, struct call *call)
{
	const struct task *t = selftest_owner(engine_model(api->engine), call->params.name);

	if (t && t->id == call->peer.task)
		return true;
	call_fail(call, REPLY_REFUSED,
		  "%s: only a self-test's process can request this, and only for its own names",
		  method_text(call->request.method));
	return false;
}

/* The package has the image in the same place on each node. */
void api_selftest_disk(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct command c = api_volume_command(api, call, CMD_IMAGE_IMPORT);
	const struct node *n = is_callers(api, call) ? api_node(api, call) : NULL;

	if (!n)
		return;
	c.node = n->id;
	c.incarnation = n->incarnation;
	c.sparse = true;
	STRCPY(c.text, api->services.helpers.probe);
	api_order(api, call, &c);
}

static void answer(void *ctx, int code, const char *data, size_t len)
{
	struct wire w = wire_reader(data, code ? 0 : len);
	uint64_t message = wire_u64(&w);
	struct call *call = ctx;
	struct jsonw *j = call_result(call);

	jsonw_object(j);
	if (!w.failed)
		jsonw_kv_u64(j, "answer", message);
	jsonw_object_end(j);
	call_answer(call);
}

static void abandon(void *ctx, struct call *call)
{
	runner_forget(((struct api *)ctx)->services.runner, call);
}

/* The side channel may lose a message. */
static void late(void *ctx, struct call *call)
{
	abandon(ctx, call);
	answer(call, -ETIMEDOUT, "", 0);
}

void api_selftest_ask(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct guest *g = is_callers(api, call) ? api_guest(api, call) : NULL;

	if (!g)
		return;
	if (!g->owner.node ||
	    runner_ask_probe(api->services.runner, g, call->params.at, answer, call) < 0) {
		answer(call, -EBUSY, "", 0);
		return;
	}
	call->abandon = abandon;
	call_wait(call, ANSWER_MS, late);
}
