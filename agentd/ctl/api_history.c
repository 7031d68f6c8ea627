/* SPDX-License-Identifier: Apache-2.0
 * What the agent records outside the ledger: the history of load, and the inside of guests. */
#include "api_priv.h"
#include "rights.h"

#include "inventory/inventory.h"
#include "recorder/recorder.h"
#include "policy/accounts.h"

#include <fnmatch.h>
#include <sys/param.h>

#define DEFAULT_SPAN_S (UINT64_C(24) * 3600)

/* One answer's share of the series that a call asks for. */
struct page {
	const struct call *call;
	struct history_range range;
	VEC(struct history_series) series;
	uint64_t matches; /* so far, with those of other pages */
};

static_assert(PROTO_POINTS_MAX == HISTORY_POINTS_MAX, "a caller may ask for a whole tier");

void api_connect_records(struct api *api, struct recorder *recorder, struct inventory *inventory)
{
	api->recorder = recorder;
	api->inventory = inventory;
}

void api_info_json(const struct api *api, const struct guest *g, struct jsonw *j)
{
	if (!api->inventory)
		return;
	jsonw_key(j, "info");
	inventory_json(api->inventory, g, j);
}

static void page_free(struct page *p)
{
	vec_free(&p->series);
}

/* False: the call is answered. */
static bool page_begin(struct api *api, struct call *call, struct page *ret)
{
	const struct params *p = &call->params;
	struct history_time time;
	uint64_t since_s, until_s;

	if (!api->recorder) {
		call_fail(call, REPLY_REFUSED,
			  "this node keeps no history, since its agent runs with "
			  "--history-interval 0");
		return false;
	}
	time = recorder_time(api->recorder);
	until_s = p->until_us ? howmany(p->until_us, US_PER_S) : time.now_s;
	since_s = p->since_us ? p->since_us / US_PER_S : until_s - MIN(until_s, DEFAULT_SPAN_S);
	if (since_s > until_s) {
		call_fail(call, REPLY_BAD_REQUEST, "the start of the history is after its end");
		return false;
	}
	ret->call = call;
	ret->range = history_range(&time, since_s, until_s, p->points ?: HISTORY_POINTS_MAX);
	return true;
}

static bool is_matched(const struct page *p, const char *name)
{
	return !p->call->params.match[0] || fnmatch(p->call->params.match, name, 0) == 0;
}

static void page_add(struct page *p, struct history_series series)
{
	const struct params *params = &p->call->params;
	uint64_t skipped = params->after == PARAMS_NOT_GIVEN ? 0 : params->after;

	if (!is_matched(p, series.name))
		return;
	if (p->matches++ >= skipped &&
	    p->series.n < MIN(HISTORY_SERIES_MAX, HISTORY_CELLS_MAX / p->range.points))
		vec_push(&p->series, series);
}

static void add_guest(struct page *p, const struct guest *g)
{
	struct history_series series = series_of_guest(g);

	if (rights_are_limited(&p->call->peer))
		series.since_s = howmany(g->grouped_us, US_PER_S);
	page_add(p, series);
}

static void add_guests(const struct model *m, struct page *p)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(m->guests, &it)))
		if (is_matched(p, g->name) && rights_see_guest(&p->call->peer, g))
			add_guest(p, g);
}

static void add_nodes(const struct model *m, struct page *p)
{
	struct map_iter it = { 0 };
	const struct node *n;

	while (!rights_are_limited(&p->call->peer) && (n = map_next(m->nodes, &it)))
		page_add(p, series_of_node(m, n));
}

static void add_pools(const struct model *m, struct page *p)
{
	struct map_iter it = { 0 };
	const struct pool *pool;

	while (!rights_are_limited(&p->call->peer) && (pool = map_next(m->pools, &it)))
		page_add(p, series_of_pool(m, pool));
}

/* seen[0] is where the next page begins; 0: there is none. */
static void answer(void *ctx, const struct err *err, const char *series)
{
	struct call *call = ctx;
	const struct recorder *recorder = ((struct api *)call_ctx(call))->recorder;
	struct jsonw *j;

	if (err->code) {
		call_fail_err(call, err);
		return;
	}
	j = call_result(call);
	jsonw_object(j);
	jsonw_kv_bool(j, "catching_up", recorder_is_catching_up(recorder));
	jsonw_kv_u64(j, "next", call->seen[0]);
	jsonw_kv_str(j, "problem", recorder_problem(recorder));
	jsonw_key(j, "series");
	jsonw_raw(j, series);
	jsonw_object_end(j);
	call_answer(call);
}

static void abandon(void *ctx, struct call *call)
{
	recorder_cancel(((struct api *)ctx)->recorder, call);
}

static void late(void *ctx, struct call *call)
{
	abandon(ctx, call);
	call_fail(call, REPLY_FAILED, "this node's disk does not answer; ask another node");
}

static void read_page(struct api *api, struct call *call, const struct page *p)
{
	uint64_t end =
		(call->params.after == PARAMS_NOT_GIVEN ? 0 : call->params.after) + p->series.n;
	struct err err = { 0 };

	call->seen[0] = end < p->matches ? end : 0;
	if (!p->series.n || recorder_query(api->recorder, &p->range, p->series.v, p->series.n,
					   answer, call, &err) < 0) {
		answer(call, &err, "[]");
		return;
	}
	call->abandon = abandon;
	call_wait(call, PROTO_ORDER_MS, late);
}

void api_history(void *ctx, struct call *call)
{
	static const struct {
		const char *name;
		void (*add)(const struct model *m, struct page *p);
	} kinds[] = { { "guest", add_guests }, { "node", add_nodes }, { "pool", add_pools } };
	_cleanup_(page_free) struct page page = { 0 };
	struct api *api = ctx;

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		if (strcmp(call->params.kind, kinds[i].name) != 0)
			continue;
		if (page_begin(api, call, &page)) {
			kinds[i].add(engine_model(api->engine), &page);
			read_page(api, call, &page);
		}
		return;
	}
	call_fail(call, REPLY_BAD_REQUEST, "history: kind must be guest, node or pool");
}

void api_guest_history(void *ctx, struct call *call)
{
	_cleanup_(page_free) struct page page = { 0 };
	const struct guest *g = api_guest(ctx, call);

	if (!g || !page_begin(ctx, call, &page))
		return;
	add_guest(&page, g);
	read_page(ctx, call, &page);
}

/* The coarsest slots last longest, and none of them lies in two months. */
static struct history_range range_of_month(const struct history_time *t, uint32_t month)
{
	uint64_t step_s = tier_step_s(t, TIERS - 1);
	uint64_t first =
		MAX((uint64_t)calendar_month_begins(month) / step_s, tier_oldest(t, TIERS - 1));
	uint64_t end = MIN((uint64_t)calendar_month_begins(month + 1) / step_s,
			   tier_newest(t, TIERS - 1) + 1);

	return (struct history_range){ TIERS - 1, first, (uint32_t)(MAX(end, first) - first), 1 };
}

/* The slot in which a guest changes its group counts for the new one. */
static void add_accounts(const struct account_month *month, uint64_t step_s, struct page *p)
{
	const struct account *a;

	vec_each(a, &month->accounts) {
		struct history_series series = series_of_account(a);

		series.since_s = (uint64_t)a->since_s / step_s * step_s;
		if (a != accounts_latest(month, &a->owner.uuid))
			series.until_s = (uint64_t)a[1].since_s / step_s * step_s;
		if (rights_see_group(&p->call->peer, a->owner.group))
			page_add(p, series);
	}
}

void api_usage_history(void *ctx, struct call *call)
{
	_cleanup_(accounts_freep) struct accounting *all = NULL;
	_cleanup_(page_free) struct page page = { 0 };
	const struct account_month *month;
	struct history_time time;
	struct api *api = ctx;
	uint32_t number;

	if (!api_usage_month(api, call, &all, &number) || !page_begin(api, call, &page))
		return;
	time = recorder_time(api->recorder);
	month = accounts_month(all, number);
	page.range = range_of_month(&time, number);
	if (month && page.range.width)
		add_accounts(month, tier_step_s(&time, TIERS - 1), &page);
	read_page(api, call, &page);
}
