/* SPDX-License-Identifier: Apache-2.0
 * What `domus status` and `domus check` say of pools that not all nodes share. */
#include "api_priv.h"
#include "check_priv.h"

#include "policy/sites.h"
#include "policy/text.h"

static bool lacks(const struct pool *p, uint32_t node)
{
	const struct pool_sight *s = sites_sight(p, node);

	return s && !s->site;
}

/* False if @applies to no node that is online. */
static bool list_nodes(const struct model *m, const struct pool *p,
		       bool (*applies)(const struct pool *, uint32_t), struct buf *out)
{
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(m->nodes, &it)))
		if (node_online(n) && applies(p, n->id))
			buf_printf(out, "%s%s", out->len ? ", " : "", n->name);
	return out->len != 0;
}

void api_sites_alarms(const struct model *m, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct pool *p;

	while ((p = map_next(m->pools, &it))) {
		_cleanup_(buf_free) struct buf nodes = { 0 };

		if (list_nodes(m, p, sites_lost, &nodes))
			jsonw_str(j, SAY("pool ", p->name, " is missing on ", buf_cstr(&nodes),
					 ", so its guests cannot start there; see `domus check`"));
	}
}

static bool is_shared_by_some(const struct model *m, const struct pool *p)
{
	const struct pool_sight *s;

	vec_each(s, &p->sights)
		if (sites_count(m, p, s->site) > 1)
			return true;
	return false;
}

static void check_pool(const struct model *m, const struct pool *p, findings *ret)
{
	static const char why[] =
		"a guest migrates and is recovered only among the nodes that reach its disks";
	static const struct advice missing = { SEVERITY_WARNING, why,
					       "mount or connect the storage there; `domus pool "
					       "check POOL` on that node tells more" };
	static const struct advice partly = {
		SEVERITY_WARNING, why,
		"see SHARED BY in `domus pool list`, and mount the same storage under that path on "
		"all nodes"
	};
	static const struct advice local = {
		SEVERITY_NOTE,
		"its guests are not recovered elsewhere, and migrate only with --with-disks",
		"if it should be shared, mount the same storage under that path on all nodes"
	};
	_cleanup_(buf_free) struct buf nodes = { 0 };
	const struct line about = line_join((const char *const[]){ "pool ", p->name, NULL });

	if (list_nodes(m, p, lacks, &nodes))
		finding_add(ret, &missing, about.text, "%.200s is missing on %s", p->path,
			    buf_cstr(&nodes));
	else if (sites_differ(m, p) && is_shared_by_some(m, p))
		finding_add(ret, &partly, about.text, "not all nodes share %.200s", p->path);
	else if (sites_differ(m, p))
		finding_add(ret, &local, about.text, "each node has its own %.200s", p->path);
}

void check_shared(const struct check_facts *f, findings *ret)
{
	struct map_iter it = { 0 };
	const struct pool *p;

	while ((p = map_next(f->model->pools, &it)))
		check_pool(f->model, p, ret);
}
