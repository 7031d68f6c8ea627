/* SPDX-License-Identifier: Apache-2.0
 * The timing profile in the API. */
#include "api_priv.h"

#include "policy/guard.h"
#include "policy/timing.h"

static void put_profile(const struct model *m, struct jsonw *j)
{
	const struct timing *t = timing_of(m->timing.profile);

	jsonw_kv_bool(j, "chosen", m->timing.index != 0);
	jsonw_kv_u64(j, "fence_delay_s", t->fence_delay_s);
	jsonw_kv_u64(j, "least_ttl_ms", t->lease_ms);
	jsonw_kv_str(j, "profile", profile_text(m->timing.profile));
	jsonw_kv_u64(j, "watchdog_s", t->watchdog_s);
}

void api_timing_json(const struct model *m, struct jsonw *j)
{
	jsonw_key(j, "timing");
	jsonw_object(j);
	put_profile(m, j);
	jsonw_object_end(j);
}

static void put_outage(struct jsonw *j, const char *key, int64_t ms)
{
	jsonw_key(j, key);
	if (ms < 0)
		jsonw_null(j);
	else
		jsonw_i64(j, ms);
}

/* While a node's programs are being replaced, its watchdog has another timeout on purpose. */
static bool lags(const struct model *m, const struct node *n)
{
	const struct timing *t = timing_of(m->timing.profile);
	bool has_own_timeout = n->terms.updates || n->terms.guardd != GUARDD_ADJUSTABLE;

	if (!node_online(n) || !n->terms.lease_ms)
		return false;
	return !n->guard.kept || n->terms.least_ms != t->lease_ms ||
	       (n->terms.watchdog_s != t->watchdog_s && !has_own_timeout);
}

void api_cluster_timing(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct model *m = engine_model(api->engine);
	struct jsonw *j = call_result(call);
	struct corosync_settings ring;
	struct map_iter it = { 0 };
	const struct node *n;
	struct outage outage;

	engine_settings(api->engine, &ring);
	outage = timing_outage(m, ring.token_ms, ring.consensus_ms);
	jsonw_object(j);
	put_profile(m, j);
	jsonw_key(j, "lagging");
	jsonw_array(j);
	while ((n = map_next(m->nodes, &it)))
		if (lags(m, n))
			jsonw_str(j, n->name);
	jsonw_array_end(j);
	jsonw_kv_u64(j, "token_ms", ring.token_ms);
	put_outage(j, "unfenced_ms", outage.unfenced_ms);
	put_outage(j, "unfrozen_ms", outage.unfrozen_ms);
	jsonw_object_end(j);
	call_answer(call);
}

static int check_change(const struct model *m, enum profile profile, struct err *ret_err)
{
	if (profile == PROFILE_INVALID)
		return err_set(ret_err, -EINVAL, "the timing profiles are steady and fast");
	return guard_check_profile(m, profile, ret_err);
}

void api_cluster_set_timing(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct command c = api_command(api, call, CMD_TIMING_SET);
	struct err err = { 0 };

	c.timing.profile = profile_parse(call->params.profile);
	check_change(engine_model(api->engine), c.timing.profile, &err);
	api_order_checked(api, call, &c, &err);
}
