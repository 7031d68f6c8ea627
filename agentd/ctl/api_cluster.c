/* SPDX-License-Identifier: Apache-2.0
 * Methods about the cluster as a whole: status, init, join, what became of an order. */
#include "api_priv.h"
#include "check.h"
#include "policy/device.h"
#include "policy/guard.h"

#include <stdio.h>

#define BEGIN_MS 5000	/* so long corosync may take to come up */

static void voters_json(struct api *api, struct jsonw *j)
{
	const struct ledger_voters *voters = engine_voters(api->engine);

	jsonw_array(j);
	for (size_t i = 0; i < voters->n; i++) {
		jsonw_object(j);
		jsonw_kv_bool(j, "arbiter", voters->v[i].arbiter);
		jsonw_kv_str(j, "name", voters->v[i].name);
		jsonw_kv_u64(j, "votes", voters->v[i].votes);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

/* For good: what only those who were off held may be missing, whenever that is found out. */
static void forced_json(const struct model_forced *f, struct jsonw *j)
{
	jsonw_key(j, "forced");
	if (!f->index) {
		jsonw_null(j);
		return;
	}
	jsonw_object(j);
	jsonw_kv_str(j, "at", f->at);
	jsonw_kv_u64(j, "index", f->index);
	jsonw_kv_str(j, "off", f->off);
	jsonw_kv_i64(j, "time_us", f->time_us);
	jsonw_object_end(j);
}

static void disarmed_json(const struct model_disarmed *d, struct jsonw *j)
{
	jsonw_key(j, "disarmed");
	if (!d->index) {
		jsonw_null(j);
		return;
	}
	jsonw_object(j);
	jsonw_kv_str(j, "by", d->by);
	jsonw_kv_u64(j, "index", d->index);
	jsonw_kv_i64(j, "time_us", d->time_us);
	jsonw_object_end(j);
}

static void ledger_json(struct api *api, const struct engine_status *s, bool brief, struct jsonw *j)
{
	const struct model *m = engine_model(api->engine);
	char digest[65];

	jsonw_kv_u64(j, "applied", s->ledger.applied);
	jsonw_kv_str(j, "cluster", m->cluster);
	jsonw_kv_u64(j, "committed", s->ledger.committed);
	jsonw_kv_bool(j, "current", s->current);
	jsonw_kv_str(j, "digest", brief ? "" : engine_digest(api->engine, digest));
	disarmed_json(&m->disarmed, j);
	forced_json(&m->forced, j);
	jsonw_kv_u64(j, "id", s->node);
	jsonw_kv_u64(j, "level", m->level);
	api_node_json(j, "leader", m, s->ledger.leader);
	jsonw_kv_str(j, "node", s->node_name);
	jsonw_kv_bool(j, "open", s->ledger.open);
	jsonw_kv_bool(j, "quorate", s->ledger.quorate);
	jsonw_kv_str(j, "role", ledger_role_text(s->ledger.role));
	jsonw_kv_u64(j, "term", m->term);
	jsonw_kv_u64(j, "version", s->ledger.version);
	jsonw_key(j, "voters");
	voters_json(api, j);
	jsonw_kv_u64(j, "waiting", s->ledger.waiting);
	jsonw_kv_str(j, "why_not", s->why_not);
}

/* What an operation is about, for people. */
static void operation_subject(const struct model *m, const struct operation *op, char *ret,
			      size_t size)
{
	if (op->guest[0])
		snprintf(ret, size, "%s", op->guest);
	else if (op->volume[0])
		snprintf(ret, size, "%s/%s", op->pool, op->volume);
	else
		snprintf(ret, size, "%s", op->victim ? model_node_name(m, op->victim) : "");
}

static void operations_json(const struct model *m, struct jsonw *j)
{
	char subject[2 * MODEL_NAME_MAX];
	const struct operation *op;
	struct map_iter it = { 0 };

	jsonw_array(j);
	while ((op = map_next(m->operations, &it))) {
		operation_subject(m, op, subject, sizeof(subject));
		jsonw_object(j);
		jsonw_kv_i64(j, "deadline_us", op->deadline_us);
		jsonw_kv_u64(j, "id", op->id);
		jsonw_kv_str(j, "kind", op_kind_text(op->kind));
		api_node_json(j, "node", m, op->node);
		jsonw_kv_str(j, "subject", subject);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

/* A node whose disk hangs or has failed can tell nobody but those who ask it: so the others tell. */
static void silent_alarm(struct api *api, uint32_t node, struct jsonw *j)
{
	char text[MODEL_NAME_MAX + 80];

	snprintf(text, sizeof(text), "%s is silent: its agent or its disk hangs: see its log",
		 model_node_name(engine_model(api->engine), node));
	jsonw_str(j, text);
}

/* Any node may have to fence any other, but for arbiters. */
static void fence_alarm(struct api *api, const struct engine_status *s, const struct node *victim,
			struct jsonw *j)
{
	char text[2 * ERR_TEXT_MAX];
	struct err err = { 0 };

	if (victim->fence_attempts && !node_online(victim) && victim->state != NODE_FENCED) {
		snprintf(text, sizeof(text), "%s could not be fenced, so its guests stay down (%.200s); power it off, and run `domus node confirm-off %s`",
			 victim->name, victim->device.why, victim->name);
		jsonw_str(j, text);
		return;
	}
	if (victim->state == NODE_LOST && !device_proves(victim) && model_memory_used(engine_model(api->engine), victim->id)) {
		snprintf(text, sizeof(text), "%s is lost and no fence device proves it off, so its guests stay down; power it off, and run `domus node confirm-off %s`",
			 victim->name, victim->name);
		jsonw_str(j, text);
		return;
	}
	if (victim->device.trust == FENCE_SILENT || victim->device.trust == FENCE_UNFIT) {
		snprintf(text, sizeof(text), "%s %s: %.200s", victim->name,
			 victim->device.trust == FENCE_UNFIT ? "has a fence device that proves nothing" : "has a fence device that does not answer",
			 victim->device.why);
		jsonw_str(j, text);
		return;
	}
	if (!victim->fence_agent[0] || victim->id == s->node || api_is_arbiter(api) ||
	    engine_fence_agent(api->engine, victim->fence_agent, &err) == 0)
		return;
	snprintf(text, sizeof(text), "%s cannot fence %s: %s", s->node_name, victim->name,
		 err.text);
	jsonw_str(j, text);
}

static void pool_alarms(const struct model *m, struct jsonw *j)
{
	char text[ERR_TEXT_MAX];
	struct map_iter it = { 0 };
	const struct pool *p;

	while ((p = map_next(m->pools, &it))) {
		if (!space_is_full(p->total, p->free))
			continue;
		snprintf(text, sizeof(text), "pool %s is full (%llu MiB free), so guests with sparse volumes pause when they write; free some space, or enlarge it",
			 p->name, (unsigned long long)p->free >> 20);
		jsonw_str(j, text);
	}
}

void api_alarms_json(struct api *api, struct jsonw *j)
{
	struct map_iter it = { 0 };
	struct engine_status s;
	const struct node *n;
	const char *own;
	size_t n_own = 0;

	engine_status(api->engine, &s);
	jsonw_array(j);
	while ((own = engine_alarm(api->engine, n_own))) {
		jsonw_str(j, own);
		n_own++;
	}
	for (size_t i = 0; i < s.ledger.n_silent; i++)
		if (s.ledger.silent[i] != s.node || !n_own)
			silent_alarm(api, s.ledger.silent[i], j);
	while ((n = map_next(engine_model(api->engine)->nodes, &it)))
		if (!guard_is_awaited(engine_model(api->engine), n))
			fence_alarm(api, &s, n, j);
	api_guard_alarms(engine_model(api->engine), &s, j);
	api_levels_alarms(engine_model(api->engine), j);
	api_backup_alarms(api, j);
	api_job_alarms(engine_model(api->engine), j);
	api_backup_job_alarms(engine_model(api->engine), j);
	api_recovery_alarms(engine_model(api->engine), j);
	api_repository_alarms(engine_model(api->engine), j);
	api_alert_alarms(engine_model(api->engine), j);
	api_copies_alarms(engine_model(api->engine), j);
	api_update_alarms(engine_model(api->engine), j);
	api_audit_alarms(api, j);
	api_web_alarms(api, j);
	pool_alarms(engine_model(api->engine), j);
	api_sites_alarms(engine_model(api->engine), j);
	jsonw_array_end(j);
}

void api_status(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct engine_status s;
	struct jsonw *j;

	if (api_await_usage(api, call))
		return;
	j = call_result(call);
	engine_status(api->engine, &s);
	jsonw_object(j);
	jsonw_key(j, "alarms");
	api_alarms_json(api, j);
	ledger_json(api, &s, call->params.brief, j);
	jsonw_key(j, "guests");
	api_guests_json(api, call, j);
	jsonw_key(j, "nodes");
	api_nodes_json(api, j);
	jsonw_key(j, "operations");
	operations_json(engine_model(api->engine), j);
	if (call->params.brief)
		api_settled_json(api, call, j);
	api_timing_json(engine_model(api->engine), j);
	api_update_json(engine_model(api->engine), j);
	api_uncovered_json(engine_model(api->engine), j);
	jsonw_object_end(j);
	call_answer(call);
}

/* Of init and join: this node is a voter, and knows what the cluster knows. */
static bool member_ready(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct engine_status s;
	struct jsonw *j;

	engine_status(api->engine, &s);
	/* Of init, which has a name for it: it is applied after the cluster has opened. */
	if (call->params.name[0] && !engine_model(api->engine)->cluster[0])
		return false;
	/* The next request may need the level that its agents have just agreed on. */
	if (call->params.name[0] && engine_model(api->engine)->level < s.ledger.version_all)
		return false;
	if (s.ledger.role != LEDGER_VOTER || !s.current)
		return false;
	/* It votes before its admission is applied; the next order may name it. */
	if (call->method->method == METHOD_CLUSTER_JOIN && !model_node(engine_model(api->engine), s.node))
		return false;
	j = call_result(call);
	jsonw_object(j);
	jsonw_kv_str(j, "cluster", engine_model(api->engine)->cluster);
	jsonw_kv_str(j, "node", s.node_name);
	jsonw_object_end(j);
	call_answer(call);
	return true;
}

static void member_late(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct engine_status s;

	engine_status(api->engine, &s);
	call_fail(call, REPLY_UNKNOWN, "not done after %d s, still in progress (%s); see `domus status`",
		  PROTO_ORDER_MS / 1000, s.why_not);
}

void api_member_wait(struct api *api, struct call *call, int r, const struct err *err)
{
	if (r < 0) {
		call_fail(call, reply_code_of_errno(r), "%s", err->text);
		return;
	}
	if (member_ready(api, call))
		return;
	call->ready = member_ready;
	call_wait(call, PROTO_ORDER_MS, member_late);
}

/* A node that is in a cluster already is asked nothing: programs give these orders again. */
static int can_begin(const struct api *api, bool joins, struct err *ret_err)
{
	struct corosync_settings settings;
	struct engine_status s;

	engine_status(api->engine, &s);
	if (s.ledger.role != LEDGER_BLANK && s.ledger.role != LEDGER_LEFT)
		return 0;
	engine_settings(api->engine, &settings);
	if (check_beginning(&settings, joins, s.node_name, ret_err) < 0)
		return ret_err->code;
	/* An agent that has just started would otherwise found a second cluster in the ring. */
	if (!joins && s.ledger.unheard)
		return err_set(ret_err, -EAGAIN, "not every agent of the ring has reported whether it has a cluster; check that they and corosync are running");
	return 0;
}

/* Of init, which has a name for the cluster, and of join. */
static int begin(struct api *api, const struct call *call, struct err *ret_err)
{
	bool joins = !call->params.name[0];
	int r = can_begin(api, joins, ret_err);

	if (r < 0)
		return r;
	return joins ? engine_cluster_join(api->engine, call->params.arbiter, ret_err) : engine_cluster_init(api->engine, call->params.name, ret_err);
}

/* Corosync and the agent may have been started a moment ago. */
static bool begun(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct err err = { 0 };
	int r = begin(api, call, &err);

	if (r == -EAGAIN)
		return false;
	call->ready = NULL;
	api_member_wait(api, call, r, &err);
	return true;
}

static void begun_late(void *ctx, struct call *call)
{
	struct err err = { 0 };
	int r = begin(ctx, call, &err);

	call->ready = NULL;
	api_member_wait(ctx, call, r, &err);
}

void api_cluster_init(void *ctx, struct call *call)
{
	if (begun(ctx, call))
		return;
	call->ready = begun;
	call_wait(call, BEGIN_MS, begun_late);
}

void api_cluster_join(void *ctx, struct call *call)
{
	api_cluster_init(ctx, call);
}

static void order_arm(struct api *api, struct call *call, bool armed)
{
	struct command c = api_command(api, call, CMD_ARM);

	c.ok = armed;
	api_order(api, call, &c);
}

void api_arm(void *ctx, struct call *call)
{
	order_arm(ctx, call, true);
}

void api_disarm(void *ctx, struct call *call)
{
	order_arm(ctx, call, false);
}

/* The order is done when all know that the node is to go; that it has gone, node.list tells. */
void api_cluster_leave(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct node *n;
	struct engine_status s;
	struct command c;

	engine_status(api->engine, &s);
	if (s.ledger.role == LEDGER_LEFT && !call->params.node[0]) {
		call_fail(call, REPLY_REFUSED, "%s has left the cluster already", s.node_name);
		return;
	}
	if (!s.current && !call->params.node[0]) {
		call_fail(call, REPLY_NOT_QUORATE, "%s", s.why_not);
		return;
	}
	if (!call->params.node[0])
		STRCPY(call->params.node, s.node_name);
	n = api_node(api, call);
	if (!n)
		return;
	c = api_command(api, call, CMD_NODE_LEAVE);
	c.force = api_is_forced(api, call);
	c.node = n->id;
	api_order(api, call, &c);
}

void api_request_outcome(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct command_id id;
	struct err err = { 0 };
	uint64_t index = 0;
	struct jsonw *j;
	int r;

	if (api_order_parse(call->params.id, &id) < 0) {
		call_fail(call, REPLY_BAD_REQUEST,
			  "request: expected an id of the form NODE:UUID:NUMBER");
		return;
	}
	r = engine_outcome(api->engine, &id, &err, &index);
	if (r < 0) {
		call_fail(call, REPLY_NOT_FOUND, "request: too old to tell");
		return;
	}
	if (r > 0 && err.code) {
		call_fail_err(call, &err);
		return;
	}
	j = call_result(call);
	jsonw_object(j);
	jsonw_kv_u64(j, "index", index);
	jsonw_kv_str(j, "outcome", r > 0 ? "applied" : "not-seen");
	jsonw_object_end(j);
	call_answer(call);
}
