/* SPDX-License-Identifier: Apache-2.0
 * Answers a query: for each series and metric its points, mean and peak, as JSON. */
#include "verbs.h"

#include "base/jsonw.h"
#include "base/map.h"
#include "base/mono.h"

#include <stdlib.h>

struct peak {
	uint64_t value, slot;
};

struct wanted {
	struct history_series series;
	struct wanted *next; /* of the same key */
	struct sample_sum whole;
	struct peak peaks[METRIC_MAX]; /* of single slots, which a wide point would flatten */
	struct sample_sum points[];
};

struct query {
	struct history_range range;
	uint64_t step_s;
	VEC(struct wanted *) list; /* owned; in the order of the request */
	struct map *by_key;
};

static void read_series(struct query *q, struct wire *w)
{
	struct history_series series;

	while (history_series_in(w, &series)) {
		struct wanted *one =
			mem_alloc0(sizeof(*one) + q->range.points * sizeof(*one->points));

		one->series = series;
		one->next = map_get_u64(q->by_key, series.key);
		vec_push(&q->list, one);
		map_put_u64(q->by_key, series.key, one);
		w->failed |= q->list.n > HISTORY_SERIES_MAX ||
			     q->list.n * q->range.points > HISTORY_CELLS_MAX;
	}
}

static void add_sample(const struct query *q, struct wanted *one, uint64_t slot,
		       const struct sample *s)
{
	if (slot * q->step_s < one->series.since_s ||
	    slot * q->step_s >= (one->series.until_s ?: UINT64_MAX))
		return;
	for (enum metric m = 0; m < METRIC_MAX; m++)
		if (sample_has(s, m) &&
		    (!one->whole.seconds[m] || s->values[m] > one->peaks[m].value))
			one->peaks[m] = (struct peak){ s->values[m], slot };
	sample_sum_add(&one->whole, s);
	sample_sum_add(&one->points[(slot - q->range.first) / q->range.width], s);
}

static uint64_t end_slot(const struct history_range *range)
{
	return range->first + (uint64_t)range->width * range->points;
}

static void read_frames(const struct query *q, struct database *db)
{
	uint64_t end = end_slot(&q->range);
	_cleanup_(buf_free) struct buf samples = { 0 };

	for (uint64_t slot = q->range.first; slot < end; slot++) {
		struct sample s;
		struct wire w;

		if (q->list.n == 1)
			database_read_near(db, q->range.tier, slot, q->list.v[0]->series.key,
					   &samples);
		else
			database_read(db, q->range.tier, slot, &samples);
		for (w = wire_reader(buf_cstr(&samples), samples.len); sample_in(&w, &s);)
			for (struct wanted *one = map_get_u64(q->by_key, s.series); one;
			     one = one->next)
				add_sample(q, one, slot, &s);
	}
}

static void mean_json(const struct sample_sum *sum, enum metric m, struct jsonw *j)
{
	if (sum->seconds[m])
		jsonw_u64(j, sample_sum_value(sum, m));
	else
		jsonw_null(j);
}

static void metric_json(const struct query *q, const struct wanted *one, enum metric m,
			struct jsonw *j)
{
	jsonw_key(j, metric_text(m));
	jsonw_object(j);
	jsonw_key(j, "mean");
	mean_json(&one->whole, m, j);
	jsonw_kv_u64(j, "peak", one->peaks[m].value);
	jsonw_kv_u64(j, "peak_us", one->peaks[m].slot * q->step_s * US_PER_S);
	jsonw_kv_u64(j, "seconds", one->whole.seconds[m]);
	jsonw_key(j, "values");
	jsonw_array(j);
	for (uint32_t i = 0; i < q->range.points; i++)
		mean_json(&one->points[i], m, j);
	jsonw_array_end(j);
	jsonw_object_end(j);
}

static void series_json(const struct query *q, const struct wanted *one, struct jsonw *j)
{
	jsonw_object(j);
	jsonw_kv_str(j, "kind", one->series.kind);
	jsonw_key(j, "metrics");
	jsonw_object(j);
	for (enum metric m = 0; m < METRIC_MAX; m++)
		if (one->whole.seconds[m])
			metric_json(q, one, m, j);
	jsonw_object_end(j);
	jsonw_kv_str(j, "name", one->series.name);
	jsonw_kv_u64(j, "since_us", q->range.first * q->step_s * US_PER_S);
	jsonw_kv_u64(j, "step_s", q->range.width * q->step_s);
	jsonw_object_end(j);
}

void verb_query(struct database *db, struct wire *w, struct buf *out)
{
	struct jsonw j = jsonw_begin(out);
	struct query q = { 0 };

	if (!history_range_in(w, &q.range))
		return;
	q.step_s = tier_step_s(&db->time, q.range.tier);
	/* The answer's times are microseconds, which a JSON reader holds in 63 bits. */
	w->failed = end_slot(&q.range) > INT64_MAX / US_PER_S / q.step_s;
	if (w->failed)
		return;
	q.by_key = map_new(NULL);
	read_series(&q, w);
	read_frames(&q, db);
	jsonw_array(&j);
	for (size_t i = 0; i < q.list.n; i++) {
		series_json(&q, q.list.v[i], &j);
		free(q.list.v[i]);
	}
	jsonw_array_end(&j);
	vec_free(&q.list);
	map_free(q.by_key);
}
