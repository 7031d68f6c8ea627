/* SPDX-License-Identifier: Apache-2.0
 * Methods about what has happened: events, waiting for the next, why a guest is where it is. */
#include "api_priv.h"
#include "rights.h"

#include "base/mem.h"
#include "policy/events.h"

#include <fnmatch.h>

#define EVENTS_USUAL  50 /* without `max` */
#define WAIT_USUAL_MS 20000

static uint64_t last_event(const struct model *m)
{
	return m->events.n ? m->events.v[m->events.n - 1].seq : 0;
}

static void count_json(const struct event *ev, struct jsonw *j)
{
	if (!ev || !ev->repeats)
		return;
	jsonw_kv_u64(j, "count", (uint64_t)ev->repeats + 1);
	jsonw_kv_i64(j, "first_us", ev->first_us);
}

/* A later reason with the same words stands for @r. */
static bool is_counted_later(const struct model *m, const struct guest *g, const struct reason *r)
{
	for (const struct reason *later = r + 1; later < g->reasons.v + g->reasons.n; later++) {
		const struct event *ev = event_body_equal(&later->body, &r->body)
						 ? events_of_reason(m, g, later)
						 : NULL;

		if (ev && ev->repeats && ev->first_us <= r->time_us)
			return true;
	}
	return false;
}

void api_reasons_json(struct jsonw *j, const struct model *m, const struct peer *peer,
		      const struct guest *g)
{
	const struct reason *r;

	jsonw_key(j, "reasons");
	jsonw_array(j);
	vec_each(r, &g->reasons) {
		const struct event *ev = events_of_reason(m, g, r);

		if (!rights_see_reason(peer, g, r) || (!ev && is_counted_later(m, g, r)))
			continue;
		jsonw_object(j);
		count_json(ev, j);
		jsonw_kv_u64(j, "index", r->index);
		if (ev)
			jsonw_kv_u64(j, "seq", ev->seq);
		event_body_json(j, m, &r->body);
		jsonw_kv_i64(j, "time_us", r->time_us);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

static void event_json(const struct model *m, const struct event *ev, struct jsonw *j)
{
	jsonw_object(j);
	count_json(ev, j);
	jsonw_kv_u64(j, "index", ev->index);
	jsonw_kv_u64(j, "seq", ev->seq);
	jsonw_kv_str(j, "subject", ev->subject);
	event_body_json(j, m, &ev->body);
	jsonw_kv_i64(j, "time_us", ev->time_us);
	jsonw_object_end(j);
}

static bool matches(const char *pattern, const char *text)
{
	return !*pattern || fnmatch(pattern, text, 0) == 0;
}

/* Finding an event's kind costs most, so that comes last. */
static bool is_chosen(const struct model *m, const struct call *call, const struct event *ev)
{
	enum event_kind kind;

	if (!matches(call->params.subject, ev->subject) || !rights_see_event(m, &call->peer, ev))
		return false;
	kind = event_kind_of(&ev->body);
	return matches(call->params.kind, event_kind_text(kind)) &&
	       matches(call->params.severity, event_severity_text(event_kind_severity(kind)));
}

/* The place of the oldest among the newest @max events that @call chooses. */
static size_t newest(const struct model *m, const struct call *call, size_t max)
{
	size_t oldest = m->events.n;

	for (size_t i = m->events.n; max > 0 && i-- > 0;) {
		if (!is_chosen(m, call, &m->events.v[i]))
			continue;
		oldest = i;
		max--;
	}
	return oldest;
}

/* After `after`, the oldest first, at most `max`; without `after` the newest `max`. */
static void answer_events(struct api *api, struct call *call)
{
	const struct model *m = engine_model(api->engine);
	size_t max = call->params.max ?: EVENTS_USUAL;
	size_t i = call->params.after == PARAMS_NOT_GIVEN ? newest(m, call, max)
							  : events_after(m, call->params.after);
	struct jsonw *j = call_result(call);

	jsonw_object(j);
	jsonw_key(j, "events");
	jsonw_array(j);
	for (; i < m->events.n && max > 0; i++) {
		if (!is_chosen(m, call, &m->events.v[i]))
			continue;
		event_json(m, &m->events.v[i], j);
		max--;
	}
	jsonw_array_end(j);
	jsonw_kv_u64(j, "last", i ? m->events.v[i - 1].seq : last_event(m));
	jsonw_object_end(j);
	call_answer(call);
}

void api_events(void *ctx, struct call *call)
{
	answer_events(ctx, call);
}

/* What of the ledger's status makes people look up: whether it is current, and who leads. */
static void ledger_seen(struct api *api, uint64_t ret[static 2])
{
	struct engine_status s;

	engine_status(api->engine, &s);
	ret[0] = s.ledger.term;
	ret[1] = (uint64_t)s.ledger.leader << 8 | (uint64_t)s.ledger.role << 2 |
		 (uint64_t)s.ledger.open << 1 | (uint64_t)s.current;
}

static bool events_ready(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct model *m = engine_model(api->engine);
	uint64_t seen[2];

	ledger_seen(api, seen);
	if (last_event(m) <= call->params.after &&
	    !(call->params.index && m->index > call->params.index) && seen[0] == call->seen[0] &&
	    seen[1] == call->seen[1])
		return false;
	answer_events(api, call);
	return true;
}

static void events_late(void *ctx, struct call *call)
{
	answer_events(ctx, call);
}

void api_events_wait(void *ctx, struct call *call)
{
	uint64_t ms = call->params.timeout_ms ? call->params.timeout_ms : WAIT_USUAL_MS;

	ledger_seen(ctx, call->seen);
	if (events_ready(ctx, call))
		return;
	call->ready = events_ready;
	call_wait(call, (int64_t)ms, events_late);
}

static void answer_last(void *ctx, struct call *call)
{
	struct jsonw *j = call_result(call);

	jsonw_object(j);
	jsonw_kv_u64(j, "last", last_event(engine_model(((struct api *)ctx)->engine)));
	jsonw_object_end(j);
	call_answer(call);
}

static bool answer_if_moved(void *ctx, struct call *call)
{
	struct api *api = ctx;
	uint64_t seen[2];

	ledger_seen(api, seen);
	if (engine_model(api->engine)->index == call->params.index && seen[1] == call->seen[1])
		return false;
	answer_last(api, call);
	return true;
}

void api_web_wait(void *ctx, struct call *call)
{
	ledger_seen(ctx, call->seen);
	if (answer_if_moved(ctx, call))
		return;
	call->ready = answer_if_moved;
	call_wait(call, (int64_t)call->params.timeout_ms, answer_last);
}

void api_web_sync(void *ctx, struct call *call)
{
	(void)ctx;
	call_when_current(call, answer_last);
}

void api_why(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct guest *g = api_guest(api, call);
	struct jsonw *j;

	if (!g)
		return;
	j = call_result(call);
	jsonw_object(j);
	jsonw_kv_str(j, "desired", desired_text(g->desired));
	jsonw_kv_str(j, "manager", manager_text(g->manager));
	jsonw_kv_str(j, "name", g->name);
	api_node_json(j, "node", engine_model(api->engine), g->owner.node);
	api_ready_json(j, g);
	api_reasons_json(j, engine_model(api->engine), &call->peer, g);
	jsonw_kv_str(j, "state", api_guest_state(ctx, g));
	jsonw_object_end(j);
	call_answer(call);
}
