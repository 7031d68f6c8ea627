/* SPDX-License-Identifier: Apache-2.0
 * Which nodes reach which volumes. */
#include "policy/sites.h"

#include "policy/copies.h"

static const char *const pool_trouble_names[POOL_TROUBLE_MAX] = {
	[POOL_SOUND] = "none",      [POOL_SILENT] = "silent", [POOL_READ_ONLY] = "read-only",
	[POOL_DENIED] = "denied",   [POOL_STALE] = "stale",   [POOL_EXPOSED] = "exposed",
	[POOL_FAILING] = "failing",
};
TABLE_DEFINE(pool_trouble, enum pool_trouble, POOL_TROUBLE_MAX)

struct notice sites_trouble_notice(enum pool_trouble trouble, const char *nodes)
{
	static const enum event_kind kinds[POOL_TROUBLE_MAX] = {
		[POOL_SOUND] = EVENT_POOL_RECOVERED,     [POOL_SILENT] = EVENT_POOL_UNRESPONSIVE,
		[POOL_READ_ONLY] = EVENT_POOL_READ_ONLY, [POOL_DENIED] = EVENT_POOL_DENIED,
		[POOL_STALE] = EVENT_POOL_STALE,         [POOL_EXPOSED] = EVENT_POOL_EXPOSED,
		[POOL_FAILING] = EVENT_POOL_FAILING,
	};

	return NOTICE_OF(kinds[trouble], nodes);
}

const struct pool_sight *sites_sight(const struct pool *p, uint32_t node)
{
	const struct pool_sight *s;

	vec_each(s, &p->sights)
		if (s->node == node)
			return s;
	return NULL;
}

size_t sites_count(const struct model *m, const struct pool *p, uint32_t site)
{
	const struct pool_sight *s;
	size_t n = 0;

	vec_each(s, &p->sights)
		n += site && s->site == site && model_node(m, s->node);
	return n;
}

bool sites_differ(const struct model *m, const struct pool *p)
{
	const struct pool_sight *s;
	uint32_t site = 0;

	vec_each(s, &p->sights) {
		if (!model_node(m, s->node))
			continue;
		if (!s->site || (site && s->site != site))
			return true;
		site = s->site;
	}
	return false;
}

bool sites_lacks(const struct pool *p, uint32_t node)
{
	const struct pool_sight *s = sites_sight(p, node);

	return s && !s->site;
}

bool sites_lost(const struct pool *p, uint32_t node)
{
	const struct pool_sight *s = sites_sight(p, node);

	return s && s->lost;
}

/* A site that no node finds any more was moved or marked anew: the volume can be in any other. */
bool sites_reach(const struct model *m, const struct volume *v, uint32_t node)
{
	const struct pool *p = model_pool(m, v->pool);
	const struct pool_sight *s = p ? sites_sight(p, node) : NULL;

	if (p && p->holders.first)
		return copies_is_good(p, v, node);
	return !s || (s->site && s->site != v->spare.site &&
		      (s->site == v->site || !sites_count(m, p, v->site)));
}

bool sites_only_on(const struct model *m, const struct volume *v, uint32_t node)
{
	const struct pool *p = model_pool(m, v->pool);
	const struct pool_sight *own = p ? sites_sight(p, node) : NULL, *s;
	const struct node *other;

	if (!p || v->state != VOLUME_READY)
		return false;
	if (p->holders.first) {
		other = model_node(m, copies_peer(p, node));
		return copies_is_good(p, v, node) &&
		       (!other || other->going || !copies_is_good(p, v, other->id));
	}
	if (!own || !own->site || own->site != v->site)
		return false;
	vec_each(s, &p->sights) {
		other = model_node(m, s->node);
		if (s != own && s->site == v->site && other && !other->going)
			return false;
	}
	return true;
}

const struct volume *sites_out_of_reach(const struct model *m, const struct guest *g, uint32_t node)
{
	const struct guest_volume *used;

	vec_each(used, &g->volumes) {
		const struct volume *v = model_volume(m, used->pool, used->name);

		if (v && g->owner.node != node && !sites_reach(m, v, node))
			return v;
	}
	return NULL;
}

const char *sites_only_holder(const struct model *m, const struct volume *v)
{
	const struct pool *p = model_pool(m, v->pool);
	const struct pool_sight *s;

	if (!p || p->holders.first)
		return NULL;
	vec_each(s, &p->sights)
		if (s->site == v->site && model_node(m, s->node))
			return sites_only_on(m, v, s->node) ? model_node_name(m, s->node) : NULL;
	return NULL;
}

const char *sites_own_disk_holder(const struct model *m, const struct volume *v)
{
	const char *holder = sites_only_holder(m, v);

	if (holder && sites_sight(model_pool(m, v->pool), sites_finder(m, v))->was_shared)
		return NULL;
	return holder;
}

uint32_t sites_finder(const struct model *m, const struct volume *v)
{
	const struct pool *p = model_pool(m, v->pool);

	if (p && p->holders.first)
		return v->copies.stale ? copies_peer(p, v->copies.stale) : p->holders.first;
	for (size_t i = 0; p && v->site && i < p->sights.n; i++) {
		const struct pool_sight *s = &p->sights.v[i];

		if (s->site == v->site && model_node(m, s->node))
			return s->node;
	}
	return 0;
}
