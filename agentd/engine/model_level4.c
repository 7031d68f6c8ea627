/* SPDX-License-Identifier: Apache-2.0
 * The model as agents of level 4 write it, for clusters that have not been updated whole, and for what
 * they have stored. First the model's own members, its lists and the records of each kind; then, since
 * level 4 itself, the second parts of those records that have any. */
#include "engine/model_wire.h"

#include "engine/old_record.h"
#include "policy/records.h"

#define RECORDS_MAX (1024 * 1024)

/* All tables that this takes, made once for a whole model. */
struct layout {
	struct old_record model, guest[2], node[2], pool[2], volume[2], operation, task, version;
	struct old_list members, events, guest_volumes, failures, reasons, needs, guest_facts,
		params, node_facts, snapshots;
};

static struct layout *layout_new(void)
{
	struct layout *l = mem_new(struct layout);
	struct old_list versions;

	old_record(&model_record, 1, &l->model);
	for (int i = 0; i < 2; i++) {
		old_record(&guest_record, i + 1, &l->guest[i]);
		old_record(&node_record, i + 1, &l->node[i]);
		old_record(&pool_record, i + 1, &l->pool[i]);
		old_record(&volume_record, i + 1, &l->volume[i]);
	}
	old_record(&operation_record, 1, &l->operation);
	old_list(&volume_record, "task", &versions);
	old_record(versions.field.of, 1, &l->task);
	old_list(&model_record, "policies", &versions);
	old_record(versions.field.of, 1, &l->version);
	old_list(&model_record, "members", &l->members);
	old_list(&model_record, "events", &l->events);
	old_list(&guest_record, "volumes", &l->guest_volumes);
	old_list(&guest_record, "failures", &l->failures);
	old_list(&guest_record, "reasons", &l->reasons);
	old_list(&guest_record, "needs", &l->needs);
	old_list(&guest_record, "facts", &l->guest_facts);
	old_list(&node_record, "fence_params", &l->params);
	old_list(&node_record, "facts", &l->node_facts);
	old_list(&volume_record, "snapshots", &l->snapshots);
	return l;
}

/* ---- first parts ---- */

static void guest_out(const struct layout *l, const void *record, struct buf *out)
{
	const struct guest *g = record;

	record_out(&l->guest[0].type, g, out);
	wire_put_str(out, g->spec);
	old_long_list_out(&l->guest_volumes, g, out);
	old_long_list_out(&l->failures, g, out);
	old_long_list_out(&l->reasons, g, out);
}

static bool guest_in(const struct layout *l, void *record, struct wire *w)
{
	struct guest *g = record;

	if (!record_in(&l->guest[0].type, g, w))
		return false;
	g->spec = wire_str_dup(w, COMMAND_SPEC_MAX);
	return old_long_list_in(&l->guest_volumes, g, w) && old_long_list_in(&l->failures, g, w) &&
	       old_long_list_in(&l->reasons, g, w);
}

static void node_out(const struct layout *l, const void *n, struct buf *out)
{
	record_out(&l->node[0].type, n, out);
	old_long_list_out(&l->params, n, out);
}

static bool node_in(const struct layout *l, void *n, struct wire *w)
{
	return record_in(&l->node[0].type, n, w) && old_long_list_in(&l->params, n, w);
}

#define PLAIN(kind, part) \
	static void kind##_out(const struct layout *l, const void *record, struct buf *out) \
	{ \
		record_out(&l->part.type, record, out); \
	} \
	static bool kind##_in(const struct layout *l, void *record, struct wire *w) \
	{ \
		return record_in(&l->part.type, record, w); \
	}
PLAIN(pool, pool[0])
PLAIN(volume, volume[0])
PLAIN(operation, operation)

static const struct kind {
	const struct record_type *type;
	void (*out)(const struct layout *l, const void *record, struct buf *out);
	bool (*in)(const struct layout *l, void *record, struct wire *w);
} kinds[] = {
	{ &guest_record, guest_out, guest_in },
	{ &node_record, node_out, node_in },
	{ &pool_record, pool_out, pool_in },
	{ &volume_record, volume_out, volume_in },
	{ &operation_record, operation_out, operation_in },
};

/* The model's map of them. */
static const struct field *map_of(const struct kind *k)
{
	const struct field *f = model_record.fields;

	while (f->of != k->type)
		f++;
	return f;
}

static struct map *records_of(const struct model *m, const struct field *f)
{
	return *(struct map *const *)((const char *)m + f->offset);
}

static void records_out(const struct layout *l, const struct model *m, const struct kind *k,
			struct buf *out)
{
	const struct map *map = records_of(m, map_of(k));
	struct map_iter it = { 0 };
	const void *record;

	wire_put_u32(out, (uint32_t)map_count(map));
	while ((record = map_next(map, &it)))
		k->out(l, record, out);
}

/* The map owns even what is wrong, since that is freed with it. Keys rise, so none comes twice. */
static bool records_in(const struct layout *l, struct model *m, const struct kind *k,
		       struct wire *w)
{
	const struct field *f = map_of(k);
	struct map *map = records_of(m, f);
	uint32_t n = wire_u32(w);

	if (n > RECORDS_MAX)
		return false;
	for (uint32_t i = 0; i < n; i++) {
		void *record = mem_alloc0(k->type->size);
		bool good = k->in(l, record, w);

		if (!f->put(map, record) || !good || map_count(map) != i + 1 ||
		    map_last(map) != record)
			return false;
	}
	return !w->failed;
}

static void ring_out(const struct model *m, struct buf *out)
{
	const uint32_t *node;

	wire_put_u32(out, (uint32_t)m->ring.n);
	vec_each(node, &m->ring)
		wire_put_u32(out, *node);
}

static bool ring_in(struct model *m, struct wire *w)
{
	uint32_t n = wire_u32(w);

	if (n > MODEL_MEMBERS_MAX)
		return false;
	while (n-- > 0)
		vec_push(&m->ring, wire_u32(w));
	return !w->failed;
}

/* ---- second parts: only of records that have any, by their keys, which rise ---- */

static bool has_part(const struct old_record *part, const void *record)
{
	for (size_t i = 0; i < part->type.n; i++)
		if (!field_is_zero(&part->type.fields[i], record))
			return true;
	return false;
}

static bool guest_has_more(const struct layout *l, const struct guest *g)
{
	return g->needs.n || g->facts.n || has_part(&l->guest[1], g);
}

static void guests_more_out(const struct layout *l, const struct model *m, struct buf *out)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(m->guests, &it))) {
		if (!guest_has_more(l, g))
			continue;
		wire_put_str(out, g->name);
		record_out(&l->guest[1].type, g, out);
		old_short_list_out(&l->needs, g, out);
		old_short_list_out(&l->guest_facts, g, out);
	}
	wire_put_str(out, "");
}

static bool guests_more_in(const struct layout *l, struct model *m, struct wire *w)
{
	char name[MODEL_NAME_MAX];
	struct guest *g;

	for (;;) {
		wire_str(w, name, sizeof(name));
		if (w->failed || !name[0])
			return !w->failed;
		g = model_guest(m, name);
		if (!g || guest_has_more(l, g) || !record_in(&l->guest[1].type, g, w) ||
		    !old_short_list_in(&l->needs, g, w) ||
		    !old_short_list_in(&l->guest_facts, g, w) || !guest_has_more(l, g))
			return false;
	}
}

static bool node_has_more(const struct layout *l, const struct node *n)
{
	return n->facts.n || has_part(&l->node[1], n);
}

static void nodes_more_out(const struct layout *l, const struct model *m, struct buf *out)
{
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(m->nodes, &it))) {
		if (!node_has_more(l, n))
			continue;
		wire_put_u32(out, n->id);
		record_out(&l->node[1].type, n, out);
		old_short_list_out(&l->node_facts, n, out);
	}
	wire_put_u32(out, 0);
}

static bool nodes_more_in(const struct layout *l, struct model *m, struct wire *w)
{
	uint32_t id;

	while ((id = wire_u32(w))) {
		struct node *n = model_node(m, id);

		if (!n || node_has_more(l, n) || !record_in(&l->node[1].type, n, w) ||
		    !old_short_list_in(&l->node_facts, n, w) || !node_has_more(l, n))
			return false;
	}
	return !w->failed;
}

static bool volume_has_more(const struct layout *l, const struct volume *v)
{
	return v->snapshots.n || v->task || has_part(&l->volume[1], v);
}

static void volumes_more_out(const struct layout *l, const struct model *m, struct buf *out)
{
	struct map_iter it = { 0 };
	const struct volume *v;

	while ((v = map_next(m->volumes, &it))) {
		if (!volume_has_more(l, v))
			continue;
		wire_put_str(out, v->pool);
		wire_put_str(out, v->name);
		record_out(&l->volume[1].type, v, out);
		old_short_list_out(&l->snapshots, v, out);
		wire_put_u8(out, v->task != NULL);
		if (v->task)
			record_out(&l->task.type, v->task, out);
	}
	wire_put_str(out, "");
}

static bool volume_more_in(const struct layout *l, struct volume *v, struct wire *w)
{
	uint8_t task;

	if (!record_in(&l->volume[1].type, v, w) || !old_short_list_in(&l->snapshots, v, w))
		return false;
	task = wire_u8(w);
	if (task > 1)
		return false;
	if (task)
		v->task = mem_new(struct volume_task);
	return !task || record_in(&l->task.type, v->task, w);
}

static bool volumes_more_in(const struct layout *l, struct model *m, struct wire *w)
{
	char pool[MODEL_NAME_MAX], name[MODEL_NAME_MAX];
	struct volume *v;

	for (;;) {
		wire_str(w, pool, sizeof(pool));
		if (w->failed || !pool[0])
			return !w->failed;
		wire_str(w, name, sizeof(name));
		v = w->failed ? NULL : model_volume(m, pool, name);
		if (!v || volume_has_more(l, v) || !volume_more_in(l, v, w) ||
		    !volume_has_more(l, v))
			return false;
	}
}

static bool pool_has_more(const struct pool *p)
{
	return p->total || p->lock.holder.node;
}

static void pools_more_out(const struct layout *l, const struct model *m, struct buf *out)
{
	struct map_iter it = { 0 };
	const struct pool *p;

	while ((p = map_next(m->pools, &it)))
		if (pool_has_more(p))
			wire_put_str(out, p->name), record_out(&l->pool[1].type, p, out);
	wire_put_str(out, "");
}

static bool pools_more_in(const struct layout *l, struct model *m, struct wire *w)
{
	char name[MODEL_NAME_MAX];
	struct pool *p;

	for (;;) {
		wire_str(w, name, sizeof(name));
		if (w->failed || !name[0])
			return !w->failed;
		p = model_pool(m, name);
		if (!p || pool_has_more(p) || !record_in(&l->pool[1].type, p, w) ||
		    !pool_has_more(p))
			return false;
	}
}

static void policies_out(const struct layout *l, const struct model *m, struct buf *out)
{
	const struct policy_version *v;

	wire_put_u8(out, (uint8_t)m->policies.n);
	vec_each(v, &m->policies) {
		record_out(&l->version.type, v, out);
		wire_put_str(out, v->text);
	}
}

static bool policies_in(const struct layout *l, struct model *m, struct wire *w)
{
	uint8_t n = wire_u8(w);

	if (n > MODEL_POLICIES_MAX)
		return false;
	while (n-- > 0) {
		struct policy_version *v = vec_add(&m->policies);

		if (!record_in(&l->version.type, v, w))
			return false;
		v->text = wire_str_dup(w, MODEL_POLICY_MAX);
	}
	return !w->failed;
}

/* ---- all of it ---- */

static void more_out(const struct layout *l, const struct model *m, struct buf *out)
{
	wire_put_i64(out, m->uneven_us);
	guests_more_out(l, m, out);
	nodes_more_out(l, m, out);
	policies_out(l, m, out);
	volumes_more_out(l, m, out);
	pools_more_out(l, m, out);
}

static bool more_in(const struct layout *l, struct model *m, struct wire *w)
{
	m->uneven_us = wire_i64(w);
	return guests_more_in(l, m, w) && nodes_more_in(l, m, w) && policies_in(l, m, w) &&
	       volumes_more_in(l, m, w) && pools_more_in(l, m, w);
}

void model_level4_out(const struct model *m, struct buf *out)
{
	_cleanup_(mem_freep) struct layout *l = layout_new();

	record_out(&l->model.type, m, out);
	old_long_list_out(&l->members, m, out);
	ring_out(m, out);
	wire_put_u64(out, m->next_event);
	old_long_list_out(&l->events, m, out);
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		records_out(l, m, &kinds[i], out);
	/* Version 4 writes no second parts before a new cluster has its first level. */
	if (m->level >= 4)
		more_out(l, m, out);
}

bool model_level4_in(struct model *m, struct wire *w)
{
	_cleanup_(mem_freep) struct layout *l = layout_new();

	if (!record_in(&l->model.type, m, w) || !old_long_list_in(&l->members, m, w) ||
	    !ring_in(m, w))
		return false;
	m->next_event = wire_u64(w);
	if (!old_long_list_in(&l->events, m, w))
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++)
		if (!records_in(l, m, &kinds[i], w))
			return false;
	return m->level <= 4 && (m->level < 4 || more_in(l, m, w));
}
