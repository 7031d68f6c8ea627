/* SPDX-License-Identifier: Apache-2.0
 * The guard in the API: its methods, its alarms, and what `check` says of it. */
#include "api_priv.h"
#include "check_priv.h"

#include "policy/device.h"
#include "policy/guard.h"
#include "policy/lookup.h"
#include "policy/watchdog.h"

void api_guard_on(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_GUARD_SET);

	c.ok = true;
	c.softdog = call->params.softdog;
	api_order(ctx, call, &c);
}

void api_guard_off(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_GUARD_SET);

	api_order(ctx, call, &c);
}

void api_guard_test(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct command c = api_command(api, call, CMD_WATCHDOG_TEST);
	const struct node *n = api_node(api, call);
	struct err err = { 0 };

	if (!n)
		return;
	c.node = n->id;
	watchdog_check_test(engine_model(api->engine), n, &err);
	api_order_checked(api, call, &c, &err);
}

/* A test says nothing about another driver that has been loaded since. */
static const char *test_state(const struct node *n)
{
	const struct watchdog_run *last = &n->watchdog.last;

	if (watchdog_is_in_test(n))
		return "running";
	if (!last->index || (n->terms.lease_ms && strcmp(last->watchdog, n->terms.text) != 0))
		return "untested";
	return n->watchdog.failed ? "failed" : "passed";
}

static void test_json(const struct node *n, struct jsonw *j)
{
	const struct watchdog_run *last = &n->watchdog.last;

	jsonw_key(j, "test");
	jsonw_object(j);
	jsonw_kv_str(j, "aborted", n->watchdog.aborted[0] ? n->watchdog.aborted : NULL);
	jsonw_kv_u64(j, "index", last->index);
	jsonw_kv_u64(j, "measured_ms", last->index ? watchdog_measured_ms(last) : 0);
	jsonw_kv_str(j, "state", test_state(n));
	jsonw_kv_u64(j, "timeout_s", last->timeout_s);
	jsonw_kv_str(j, "watchdog", last->index ? last->watchdog : NULL);
	jsonw_object_end(j);
}

static const char *why_unguarded(const struct model *m, const struct node *n)
{
	if (guard_why_rests(m))
		return guard_why_rests(m);
	if (!node_online(n))
		return "it was not armed when it left";
	return n->terms.lease_ms || !n->terms.text[0] ? "it is being armed" : n->terms.text;
}

void api_guard_json(const struct model *m, const struct node *n, struct jsonw *j)
{
	bool armed = guard_proves(n);

	jsonw_key(j, "guard");
	jsonw_object(j);
	jsonw_kv_bool(j, "armed", armed);
	jsonw_kv_u64(j, "index", n->guard.index);
	jsonw_kv_bool(j, "settled", n->guard.kept && n->terms.text[0]);
	test_json(n, j);
	jsonw_kv_u64(j, "ttl_ms", armed ? guard_ttl_ms(&n->terms) : 0);
	jsonw_kv_str(j, "wait", armed ? guard_wait_text(n).text : NULL);
	jsonw_kv_i64(j, "wait_ms", armed ? guard_wait_us(n) / US_PER_MS : 0);
	jsonw_kv_str(j, "watchdog", armed ? n->terms.text : NULL);
	jsonw_kv_u64(j, "watchdog_s", armed ? n->terms.watchdog_s : 0);
	jsonw_kv_str(j, "why_not", armed ? NULL : why_unguarded(m, n));
	jsonw_object_end(j);
}

void api_guard_status(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct model *m = engine_model(api->engine);
	struct jsonw *j = call_result(call);
	struct map_iter it = { 0 };
	struct engine_status s;
	const struct node *n;

	engine_status(api->engine, &s);
	jsonw_object(j);
	jsonw_kv_bool(j, "frozen", s.frozen);
	jsonw_key(j, "nodes");
	jsonw_array(j);
	while ((n = map_next(m->nodes, &it))) {
		jsonw_object(j);
		api_guard_json(m, n, j);
		jsonw_kv_str(j, "name", n->name);
		jsonw_kv_str(j, "state", node_state_text(n->state));
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
	jsonw_kv_bool(j, "on", m->guard.on);
	jsonw_kv_bool(j, "softdog", m->guard.softdog);
	api_timing_json(m, j);
	jsonw_object_end(j);
	call_answer(call);
}

/* A frozen node cannot write to the ledger, so only that node can say so. */
const char *api_guest_state(struct api *api, const struct guest *g)
{
	bool runs = g->state == GUEST_RUNNING || g->state == GUEST_MIGRATING;
	struct domain_info info;
	struct engine_status s;

	if (!runs || engine_domain(api->engine, g->name, &info) < 0)
		return guest_state_text(g->state);
	engine_status(api->engine, &s);
	if (g->owner.node == s.node && (s.frozen || info.state == DOMAIN_FROZEN))
		return "frozen";
	return guest_state_text(g->state);
}

static void node_alarm(const struct model *m, const struct node *n, int64_t now_us, struct jsonw *j)
{
	int64_t left_s = (n->away_until_us - now_us) / US_PER_S;

	if (guard_is_awaited(m, n) && left_s > 0)
		jsonw_str(j, SAY(n->name, " has left in order: unless it is back within ",
				 NUM(left_s), " s, its guests freeze and start elsewhere"));
	else if (guard_is_awaited(m, n))
		jsonw_str(j, SAY(n->name, " is ", node_state_text(n->state),
				 ": its guests start elsewhere after ", guard_wait_text(n).text));
	else if (m->guard.on && !m->disarmed.index && node_online(n) && !n->arbiter &&
		 !n->terms.lease_ms && n->terms.text[0])
		jsonw_str(j, SAY(n->name, " is not guarded: ", n->terms.text));
}

void api_guard_alarms(const struct model *m, const struct engine_status *s, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct node *n;

	if (s->frozen)
		jsonw_str(j, SAY(s->node_name, " is frozen: its guests are paused until it has "
					       "quorum again, and may run on other nodes by now"));
	while ((n = map_next(m->nodes, &it)))
		node_alarm(m, n, s->clock_us, j);
}

static void check_locks(const struct model *m, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_WARNING,
		"nothing keeps qemu-img or a second QEMU from writing to its disks",
		"the guest takes them by itself when its lost host is back, or when the file "
		"server "
		"has dropped that host's locks"
	};
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(m->lookup->awake, &it)))
		if (guard_lacks_locks(g))
			finding_add(ret, &advice, SAY("guest ", g->name),
				    "it runs without image locks");
}

void check_guard(const struct check_facts *f, findings *ret)
{
	static const struct advice unguarded = {
		SEVERITY_WARNING,
		"when it is lost, its guests wait for a fence device or an operator",
		"fix that; the node then arms itself"
	};
	static const struct advice wait = {
		SEVERITY_NOTE,
		"the guests of a lost node are down for that long, after corosync has noticed the "
		"loss",
		"a fence device makes it shorter"
	};
	const struct node *n, *slowest = NULL;
	struct map_iter it = { 0 };

	while (f->model->guard.on && (n = map_next(f->model->nodes, &it))) {
		if (!guard_proves(n) && !n->arbiter)
			finding_add(ret, &unguarded, SAY("node ", n->name), "it is not guarded: %s",
				    why_unguarded(f->model, n));
		else if (guard_proves(n) && !n->terms.leaves && !device_proves(n) &&
			 (!slowest || guard_wait_us(n) > guard_wait_us(slowest)))
			slowest = n;
	}
	if (slowest)
		finding_add(ret, &wait, "guard", "the wait for an expiry is up to %s",
			    guard_wait_text(slowest).text);
	check_locks(f->model, ret);
}
