/* SPDX-License-Identifier: Apache-2.0
 * Methods about a node's further fence devices, a device's outlets, and the history of fencing. */
#include "api_priv.h"
#include "check_priv.h"

#include "policy/notice.h"
#include "policy/records.h"
#include "policy/text.h"

#define OUTLETS_MAX 4096
#define OUTLETS_MS  20000

bool api_device(struct call *call, const struct node *n, struct fence_device *ret)
{
	size_t number = call->params.device ?: 1;

	if (!device_count(n))
		call_fail(call, REPLY_REFUSED,
			  "%s: it has no fence device; see `domus fence set --help`", n->name);
	else if (number > device_count(n))
		call_fail(call, REPLY_REFUSED, "%s has no device %zu; see `domus fence show %s`",
			  n->name, number, n->name);
	else
		*ret = device_at(n, number - 1);
	return number <= device_count(n);
}

void api_fence_remove(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_FENCE_REMOVE);
	const struct node *n = api_node(ctx, call);
	struct fence_device d = { 0 };

	if (!n || !api_device(call, n, &d))
		return;
	c.node = n->id;
	c.epoch = d.state.set;
	api_order(ctx, call, &c);
}

void api_fence_tune(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_FENCE_TUNE);
	const struct node *n = api_node(ctx, call);

	if (!n)
		return;
	c.node = n->id;
	c.retries = (uint32_t)call->params.retries;
	c.delay_s = (uint32_t)call->params.delay_s;
	c.patience_s = (uint32_t)call->params.patience_s;
	api_order(ctx, call, &c);
}

void api_devices_json(const struct node *n, struct jsonw *j)
{
	jsonw_key(j, "devices");
	jsonw_array(j);
	for (size_t i = 0; i < device_count(n); i++) {
		const struct fence_device d = device_at(n, i);
		char outlet[MODEL_TEXT_MAX];

		device_outlet(&d, outlet);
		jsonw_object(j);
		jsonw_kv_str(j, "agent", d.agent);
		jsonw_kv_i64(j, "asked_us", d.state.asked_us);
		jsonw_kv_u64(j, "device", i + 1);
		jsonw_kv_u64(j, "level", d.level);
		jsonw_kv_str(j, "outlet", outlet);
		api_params_json(&d.params, j);
		jsonw_kv_str(j, "trust", fence_trust_text(d.state.trust));
		jsonw_kv_str(j, "why", d.state.why);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

void api_fence_show(void *ctx, struct call *call)
{
	const struct node *n = api_node(ctx, call);
	struct jsonw *j;

	if (!n)
		return;
	j = call_result(call);
	jsonw_object(j);
	jsonw_kv_u64(j, "delay_s", n->fence.delay_s);
	api_devices_json(n, j);
	jsonw_kv_str(j, "node", n->name);
	jsonw_kv_i64(j, "patience_s", device_patience_us(n) / US_PER_S);
	jsonw_kv_u64(j, "retries", n->fence.retries);
	jsonw_kv_bool(j, "unfenced", !n->fence.cut);
	jsonw_object_end(j);
	call_answer(call);
}

static void fencing_json(struct fencing f, struct jsonw *j)
{
	STRCPY(f.text, SAY(notice_sentence(notice_load(f.text)).text));
	STRCPY(f.why, SAY(notice_sentence(notice_load(f.why)).text));
	record_json(&fencing_record, &f, j);
}

void api_fence_history(void *ctx, struct call *call)
{
	const struct model *m = engine_model(((struct api *)ctx)->engine);
	const struct fencing *f;
	struct jsonw *j;

	if (call->params.node[0] && !api_node(ctx, call))
		return;
	j = call_result(call);
	jsonw_array(j);
	vec_each(f, &m->fencings)
		if (!call->params.node[0] || !strcmp(f->node, call->params.node))
			fencing_json(*f, j);
	jsonw_array_end(j);
	call_answer(call);
}

/* ---- outlets ---- */

static void outlets_listed(void *ctx, const struct device_answer *a)
{
	_cleanup_(mem_freep) char *text = mem_strdup(a->outlets ?: "");
	struct call *call = ctx;
	struct jsonw *j;
	char *rest = text, *line;

	call->abandon = NULL;
	if (a->trust != FENCE_ANSWERS) {
		call_fail(call, REPLY_FAILED, "%s", a->why);
		return;
	}
	j = call_result(call);
	jsonw_array(j);
	for (size_t i = 0; i < OUTLETS_MAX && (line = strsep(&rest, "\r\n")); i++) {
		const char *outlet = strsep(&line, ",");

		if (!*outlet || !strcmp(outlet, "N/A")) /* the word of an agent without outlets */
			continue;
		jsonw_object(j);
		jsonw_kv_str(j, "name", SAY(line ?: ""));
		jsonw_kv_str(j, "outlet", SAY(outlet));
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
	call_answer(call);
}

static void outlets_abandon(void *ctx, struct call *call)
{
	engine_device_cancel(((struct api *)ctx)->engine, call);
}

static void outlets_late(void *ctx, struct call *call)
{
	outlets_abandon(ctx, call);
	outlets_listed(call, &(struct device_answer){ .why = "the device does not answer" });
}

static void ask_outlets(struct api *api, struct call *call, const struct device_question *q)
{
	struct err err = { 0 };

	if (engine_device_ask(api->engine, q, outlets_listed, call, &err) < 0) {
		call_fail(call, REPLY_REFUSED, "%s", err.text);
		return;
	}
	call->abandon = outlets_abandon;
	call_wait(call, OUTLETS_MS, outlets_late);
}

void api_fence_outlets(void *ctx, struct call *call)
{
	struct device_question q = { 0 };
	struct command c = { 0 };

	if (!api_take_params(call, &c))
		return;
	STRCPY(q.device.agent, call->params.agent);
	q.device.params = c.params;
	ask_outlets(ctx, call, &q);
	command_free(&c);
}

/* ---- alarms and findings; those about first devices are in api_cluster.c and check.c ---- */

static bool is_in_trouble(const struct node *n, size_t i, struct line *ret)
{
	const struct fence_device_state s = device_at(n, i).state;

	STRCPY(ret->text,
	       SAY("its fence device ", NUM(i + 1),
		   s.trust == FENCE_UNFIT ? " is unfit: " : " does not answer: ", s.why));
	return s.trust == FENCE_UNFIT || s.trust == FENCE_SILENT;
}

void api_levels_alarms(const struct model *m, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct node *n;
	struct line what;

	while ((n = map_next(m->nodes, &it))) {
		for (size_t i = 1; i < device_count(n); i++)
			if (is_in_trouble(n, i, &what))
				jsonw_str(j, SAY(n->name, ": ", what.text));
		if (n->fence.cut && node_online(n))
			jsonw_str(j, SAY(n->name, " is not unfenced yet, and starts no guest; see "
						  "`domus events`"));
	}
}

void check_levels(const struct check_facts *f, findings *ret)
{
	static const struct advice broken = {
		SEVERITY_ERROR, "a level works only if all of its devices do",
		"fix the device or install its agent, then run `domus fence test NODE`"
	};
	struct map_iter it = { 0 };
	const struct node *n;
	struct line what;
	struct err err;

	while ((n = map_next(f->model->nodes, &it)))
		for (size_t i = 1; i < device_count(n); i++) {
			if (is_in_trouble(n, i, &what))
				finding_add(ret, &broken, SAY("node ", n->name), "%s", what.text);
			else if (f->fence_agent(f->ctx, device_at(n, i).agent, &err) < 0)
				finding_add(ret, &broken, SAY("node ", n->name),
					    "its fence device %zu cannot be used from %s: %s",
					    i + 1, f->status->node_name, err.text);
		}
}
