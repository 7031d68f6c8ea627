/* SPDX-License-Identifier: Apache-2.0
 * Clusters as they may really be: each field of a record that may be empty is empty in some of them. */
#include "crowd.h"

#include "base/mem.h"

#include <string.h>

#define YEAR_US (INT64_C(365) * 86400 * 1000000)

static bool maybe(uint64_t *seed)
{
	return crowd_random(seed, 2) == 1;
}

static uint32_t maybe_number(uint64_t *seed, uint32_t below)
{
	return maybe(seed) ? 1 + (uint32_t)crowd_random(seed, below) : 0;
}

static int64_t maybe_time(uint64_t *seed)
{
	return maybe(seed) ? 1 + (int64_t)crowd_random(seed, YEAR_US) : 0;
}

static void some_facts(facts *list, uint64_t *seed)
{
	static const char *const texts[] = { "", "r 1", "true", "01", "12", "a,b", "\xc3\xa9" };

	if (maybe(seed))
		crowd_fact(list, "rack", texts[crowd_random(seed, ARRAY_SIZE(texts))]);
	if (maybe(seed))
		crowd_number(list, "gpu", (int64_t)crowd_random(seed, 5) - 2);
	if (maybe(seed))
		vec_push(list,
			 (struct fact){ .name = "ssd", .type = FACT_BOOL, .number = maybe(seed) });
	if (maybe(seed))
		vec_push(list, (struct fact){ .name = "zones", .type = FACT_LIST, .text = "a,b" });
}

/* Corosync takes any number that is not 0, and any word for a name. */
static struct node *any_node(struct model *m, uint32_t i, uint64_t *seed)
{
	static const char *const names[] = { "alpha", "fd00::2", "host.example.org", "n 4", "_5" };
	static const enum node_state states[] = { NODE_ONLINE, NODE_ONLINE, NODE_MAINTENANCE,
						  NODE_AWAY,   NODE_LOST,   NODE_ARBITER };
	uint32_t id = maybe(seed) ? UINT32_MAX - i : i + 1;
	struct node *n = crowd_node(m, id, maybe_number(seed, 1u << 24), maybe_number(seed, 512));

	STRCPY(n->name, names[i]);
	n->state = states[crowd_random(seed, ARRAY_SIZE(states))];
	n->ruled = maybe(seed);
	n->drain = maybe(seed) || (n->state == NODE_MAINTENANCE && !n->ruled);
	n->arbiter = n->state == NODE_ARBITER;
	n->since_us = maybe_time(seed);
	if (maybe(seed))
		STRCPY(n->fence_agent, "fence_ipmilan");
	some_facts(&n->facts, seed);
	return n;
}

static void some_history(struct model *m, struct guest *g, uint64_t *seed)
{
	const struct node *n = map_next(m->nodes, &(struct map_iter){ 0 });

	if (maybe(seed))
		vec_push(&g->failures, (struct failure){ n->id, maybe_time(seed), maybe(seed) });
	if (maybe(seed))
		g->last_move = (struct last_move){ .index = 1,
						   .downtime_ms = maybe_number(seed, 1000),
						   .total_ms = maybe_number(seed, 100000) };
	if (m->level >= 5 && maybe(seed))
		vec_push(&g->misses, (struct move_miss){ n->id, 1, maybe_time(seed) });
	if (m->level >= 5 && maybe(seed))
		g->home = n->id;
	if (m->level >= 5)
		g->manager = (enum manager)crowd_random(seed, MANAGER_MAX);
	if (g->owner.node && maybe(seed))
		vec_push(&g->reasons, (struct reason){ .index = g->owner.epoch,
						       .time_us = 1 + maybe_time(seed) });
}

static void seat(struct model *m, struct guest *g, uint64_t *seed)
{
	static const enum guest_state here[] = { GUEST_RUNNING, GUEST_PAUSED, GUEST_IO_ERROR,
						 GUEST_STARTING, GUEST_STOPPING };
	static const enum guest_state nowhere[] = { GUEST_STOPPED, GUEST_RECOVERING, GUEST_HELD };
	uint64_t at = crowd_random(seed, map_count(m->nodes) + 1);
	struct map_iter it = { 0 };
	const struct node *n = NULL;

	while (at--)
		n = map_next(m->nodes, &it);
	crowd_seat(m, g, n ? n->id : 0);
	g->state = n ? here[crowd_random(seed, ARRAY_SIZE(here))]
		     : nowhere[crowd_random(seed, ARRAY_SIZE(nowhere))];
	if (n && n->state == NODE_LOST) {
		g->before_loss = g->state;
		g->state = GUEST_LOST;
	}
}

/* One of each format. */
static void some_disks(struct model *m, struct guest *g, uint32_t i)
{
	static const char *const formats[] = { "", "qcow2" };

	for (size_t k = 0; k < ARRAY_SIZE(formats); k++) {
		struct volume *v = mem_new(struct volume);
		char key[VOLUME_KEY_SIZE] = "";

		STRCPY(v->pool, "default");
		v->name[0] = (char)('a' + 2 * i + k);
		STRCPY(v->format, formats[k]);
		v->state = VOLUME_READY;
		v->site = m->level >= 5 ? i % 3 : 0;
		volume_key(v->pool, v->name, key);
		map_put(m->volumes, key, v);
		vec_push(&g->volumes,
			 (struct guest_volume){ .pool = "default", .name = { v->name[0] } });
	}
}

static void any_guest(struct model *m, uint32_t i, uint64_t *seed)
{
	const char name[] = { 'g', (char)('0' + i), '\0' };
	struct guest *g = crowd_guest(m, name, 1 + (uint32_t)crowd_random(seed, 1u << 24), 0);

	seat(m, g, seed);
	g->desired = (enum desired)crowd_random(seed, DESIRED_MAX);
	g->spec = mem_strdup("{}");
	g->vcpus = maybe_number(seed, 64);
	g->restart_max = maybe_number(seed, 30);
	g->restart_window_s = maybe_number(seed, 7 * 86400);
	g->guest_agent = maybe(seed);
	g->ready = g->guest_agent && g->state == GUEST_RUNNING && maybe(seed);
	g->ran = maybe(seed);
	some_facts(&g->facts, seed);
	if (maybe(seed))
		some_disks(m, g, i);
	if (m->level >= 5 && maybe(seed))
		g->last_node =
			((const struct node *)map_next(m->nodes, &(struct map_iter){ 0 }))->id;
	if (maybe(seed))
		crowd_need(g, "gpu", 1 + (uint32_t)crowd_random(seed, INT32_MAX));
	some_history(m, g, seed);
	lookup_add_guest(m, g);
}

static void any_pool(struct model *m, uint64_t *seed)
{
	struct pool *p = mem_new(struct pool);
	struct map_iter it = { 0 };
	const struct node *n;

	STRCPY(p->name, "default");
	map_put(m->pools, p->name, p);
	while ((n = map_next(m->nodes, &it)))
		if (m->level >= 5 && maybe(seed))
			vec_push(&p->sights, (struct pool_sight){ .node = n->id,
								  .site = maybe_number(seed, 2) });
}

struct model *crowd_any(uint64_t seed)
{
	static const char *const policies[] = { "", "prefer g* on node where gpu > 0 weight 50\n" };
	struct model *m = model_new();
	uint32_t nodes = 1 + (uint32_t)crowd_random(&seed, 5),
		 guests = (uint32_t)crowd_random(&seed, 6);

	if (maybe(&seed))
		STRCPY(m->cluster, "office");
	m->level = 4 + maybe(&seed); /* facts and needs are kept from 4 on */
	m->index = 1 + crowd_random(&seed, 1000);
	m->time_us = 1 + maybe_time(&seed);
	for (uint32_t i = 0; i < nodes; i++)
		any_node(m, i, &seed);
	any_pool(m, &seed);
	m->disarmed.index = maybe(&seed);
	for (uint32_t i = 0; i < guests; i++)
		any_guest(m, i, &seed);
	if (maybe(&seed))
		vec_push(&m->policies,
			 (struct policy_version){ .index = 1,
						  .text = mem_strdup(policies[maybe(&seed)]) });
	return m;
}
