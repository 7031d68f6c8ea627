/* SPDX-License-Identifier: Apache-2.0
 * The whole model as canonical JSON, and those of its lists that have a form of their own. */
#include "policy/model.h"

#include "base/jsonw.h"
#include "policy/records.h"

static void kv_fact(struct jsonw *j, const struct fact *f)
{
	if (f->type == FACT_INTEGER)
		jsonw_kv_i64(j, f->name, f->number);
	else if (f->type == FACT_BOOL)
		jsonw_kv_bool(j, f->name, f->number != 0);
	else
		jsonw_kv_str(j, f->name, fact_show(f).text);
}

void model_json_facts(struct jsonw *j, const facts *list)
{
	const struct fact *f;

	if (!list->n)
		return;
	jsonw_key(j, "facts");
	jsonw_object(j);
	vec_each(f, list)
		kv_fact(j, f);
	jsonw_object_end(j);
}

void model_json_needs(struct jsonw *j, const struct guest *g)
{
	const struct need *n;

	if (!g->needs.n)
		return;
	jsonw_key(j, "needs");
	jsonw_object(j);
	vec_each(n, &g->needs)
		jsonw_kv_u64(j, n->name, n->amount);
	jsonw_object_end(j);
}

void model_json_snapshots(struct jsonw *j, const struct volume *v)
{
	const struct snapshot *s;

	jsonw_key(j, "snapshots");
	jsonw_array(j);
	vec_each(s, &v->snapshots) {
		jsonw_object(j);
		jsonw_kv_str(j, "name", s->name);
		jsonw_kv_u64(j, "size", s->size);
		jsonw_kv_i64(j, "time_us", s->time_us);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

void model_json(const struct model *m, struct buf *out)
{
	struct jsonw j = jsonw_begin(out);

	record_json(&model_record, m, &j);
}
