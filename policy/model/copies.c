/* SPDX-License-Identifier: Apache-2.0
 * Which copy of a replicated volume is good, and which node may say otherwise. */
#include "policy/copies.h"

const struct pool *copies_pool(const struct model *m, const struct volume *v)
{
	const struct pool *p = v ? model_pool(m, v->pool) : NULL;

	return p && p->holders.first ? p : NULL;
}

uint32_t copies_peer(const struct pool *p, uint32_t node)
{
	if (node == p->holders.first)
		return p->holders.second;
	return node == p->holders.second ? p->holders.first : 0;
}

bool copies_is_good(const struct pool *p, const struct volume *v, uint32_t node)
{
	return copies_peer(p, node) && node != v->copies.stale;
}

bool copies_may_work(const struct model *m, const struct volume *v, uint32_t node)
{
	uint32_t peer = copies_peer(copies_pool(m, v), node);

	if (!peer || !model_node(m, peer))
		return peer != 0;
	return node != (v->copies.deleted ? v->copies.deleted : v->copies.stale);
}

const struct volume *copies_lacking(const struct model *m, const struct guest *g, uint32_t node)
{
	for (size_t i = 0; i < g->volumes.n; i++) {
		const struct volume *v =
			model_volume(m, g->volumes.v[i].pool, g->volumes.v[i].name);
		const struct pool *p = copies_pool(m, v);

		if (p && !copies_is_good(p, v, node))
			return v;
	}
	return NULL;
}

static const char *objection(const struct model *m, const struct command *c)
{
	const struct volume *v = model_volume(m, c->pool, c->name);
	const struct pool *p = copies_pool(m, v);
	const struct guest *g = model_volume_user(m, c->pool, c->name);

	if (!p || v->state != VOLUME_READY || !copies_peer(p, c->node))
		return "that node has no copy of it";
	if (v->copies.stale && v->copies.stale != c->node)
		return "that copy is the only good one";
	if (c->kind == CMD_COPY_GOOD && !v->copies.stale)
		return "that copy is good already";
	if (c->kind == CMD_COPY_GOOD || c->epoch)
		return c->epoch == v->copies.turn ? NULL : "a later report has overtaken this one";
	return g && g->owner.node == c->node ? "its guest runs with that copy" : NULL;
}

int copies_check_report(const struct model *m, const struct command *c, struct err *ret_err)
{
	const char *why = objection(m, c);

	return why ? err_set(ret_err, -ESTALE, "volume %s/%s: %s", c->pool, c->name, why) : 0;
}
