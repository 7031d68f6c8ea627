/* SPDX-License-Identifier: Apache-2.0
 * Conditions of a request: its idempotency key, and the revision that its guest must still have.
 *
 * The ledger decides both, since this node may be behind. */
#include "api_priv.h"
#include "rights.h"
#include "sum.h"

#include "policy/request_keys.h"
#include "runner/runner.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>

static struct id sum_of(const char *first, const char *second)
{
	_cleanup_(buf_free) struct buf both = { 0 };

	buf_printf(&both, "%s\n%s", first, second);
	return sum_of_text(both.data);
}

/* Each user has keys of their own. */
static struct id key_of(const struct call *call)
{
	const char *key = call->params.idempotency_key;

	return *key ? sum_of(call->peer.user, key) : (struct id){ 0 };
}

/* A task's follower is another one each time. */
static struct id request_sum(const struct call *call)
{
	json_auto_t *given = json_copy(call->request.params);
	_cleanup_(mem_freep) char *params = NULL;

	json_object_del(given, "follower");
	params = json_dumps(given, JSON_COMPACT | JSON_SORT_KEYS);
	return sum_of(method_text(call->request.method), params ?: "");
}

/* What the caller of a command has left for this request of it, or NULL. */
static struct request_conditions *inherited(const struct call *call)
{
	const struct api *api = call_ctx(call);
	struct peer *caller = call->peer.is_delegate && !call->peer.task
				      ? runner_command_caller(api->services.runner, call->peer.pid)
				      : NULL;

	return caller && caller->conditions.method == call->request.method ? &caller->conditions
									   : NULL;
}

void api_conditions_met(const struct call *call)
{
	if (inherited(call))
		inherited(call)->method = METHOD_INVALID;
}

struct request_conditions api_conditions_of(const struct call *call)
{
	struct request_conditions c = { call->request.method, key_of(call),
					.revision = call->params.if_revision };

	if (inherited(call))
		return *inherited(call);
	if (!id_is_none(&c.key))
		c.sum = request_sum(call);
	return c;
}

bool api_answer_repeated(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct id key = key_of(call), sum;
	const struct request_key *first;
	struct engine_status s;
	struct jsonw *j;

	if (id_is_none(&key))
		return false;
	engine_status(api->engine, &s);
	first = request_key_find(engine_model(api->engine), &key, s.clock_us);
	if (!first)
		return false;
	sum = request_sum(call);
	if (!id_equal(&sum, &first->sum)) {
		call_fail(call, REPLY_KEY_REUSED,
			  "this idempotency key belongs to a different request; use a new key");
		return true;
	}
	j = call_result(call);
	jsonw_object(j);
	jsonw_kv_u64(j, "index", first->index);
	if (first->name[0])
		jsonw_kv_str(j, "name", first->name);
	jsonw_kv_bool(j, "repeated", true);
	jsonw_object_end(j);
	call_answer(call);
	return true;
}

int api_add_conditions(const struct call *call, struct command *c, struct err *ret_err)
{
	const struct request_conditions given = api_conditions_of(call);
	struct command_read read = { .kind = RECORD_GUEST, .revision = given.revision };

	c->key = given.key;
	c->key_sum = given.sum;
	if (!read.revision)
		return 0;
	STRCPY(read.guest, call->params.name);
	if (!read.guest[0] || c->n_reads == COMMAND_READS_MAX)
		return err_set(ret_err, -EBADMSG, "parameter \"if_revision\" needs a guest");
	c->reads[c->n_reads++] = read;
	return 0;
}

bool api_answer_changed(struct api *api, struct call *call, const struct err *err)
{
	const struct guest *g = model_guest(engine_model(api->engine), call->params.name);
	uint64_t wanted = api_conditions_of(call).revision;

	if (!rights_see_guest(&call->peer, g))
		g = NULL;
	if (err->code != -ESTALE || !wanted || (g && g->revision == wanted))
		return false;
	if (g)
		call_fail(call, REPLY_CHANGED,
			  "guest %s has changed: its revision is %" PRIu64 ", not %" PRIu64,
			  g->name, g->revision, wanted);
	else
		call_fail(call, REPLY_CHANGED, "guest %s does not exist", call->params.name);
	return true;
}
