/* SPDX-License-Identifier: Apache-2.0
 * What `domus status` and `domus check` say of pools that not all nodes share, or can use. */
#include "api_priv.h"
#include "check_priv.h"

#include "policy/sites.h"
#include "policy/text.h"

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

static void trouble_alarm(const struct model *m, const struct pool *p, enum pool_trouble trouble,
			  struct jsonw *j)
{
	_cleanup_(buf_free) struct buf nodes = { 0 };
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(m->nodes, &it)))
		if (node_online(n) && sites_sight(p, n->id) &&
		    sites_sight(p, n->id)->trouble == trouble)
			buf_printf(&nodes, "%s%s", nodes.len ? ", " : "", n->name);
	if (nodes.len)
		jsonw_str(
			j,
			SAY("pool ", p->name, " ",
			    notice_sentence(sites_trouble_notice(trouble, buf_cstr(&nodes))).text));
}

void api_sites_alarms(const struct model *m, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct pool *p;

	while ((p = map_next(m->pools, &it))) {
		_cleanup_(buf_free) struct buf nodes = { 0 };

		for (enum pool_trouble trouble = POOL_SOUND + 1; trouble < POOL_TROUBLE_MAX;
		     trouble++)
			trouble_alarm(m, p, trouble, j);
		if (list_nodes(m, p, sites_lost, &nodes))
			jsonw_str(j, SAY("pool ", p->name, " is missing on ", buf_cstr(&nodes),
					 ", so its guests cannot start there; see `domus check`"));
	}
}

static bool finds_site(const struct model *m, const struct pool_sight *s)
{
	return s->site && model_node(m, s->node);
}

/* Counts the pairs of nodes that both find a site: the same one, and different ones. */
static void count_pairs(const struct model *m, const struct pool *p, size_t *same, size_t *other)
{
	const struct pool_sight *s, *t;

	vec_each(s, &p->sights)
		vec_each(t, &p->sights)
			if (s < t && finds_site(m, s) && finds_site(m, t))
				++*(s->site == t->site ? same : other);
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
	size_t same = 0, other = 0;

	count_pairs(m, p, &same, &other);
	if (list_nodes(m, p, sites_lacks, &nodes))
		finding_add(ret, &missing, about.text, "%.200s is missing on %s", p->path,
			    buf_cstr(&nodes));
	else if (other && same)
		finding_add(ret, &partly, about.text, "not all nodes share %.200s", p->path);
	else if (other)
		finding_add(ret, &local, about.text, "each node has its own %.200s", p->path);
}

void check_shared(const struct check_facts *f, findings *ret)
{
	struct map_iter it = { 0 };
	const struct pool *p;

	while ((p = map_next(f->model->pools, &it)))
		check_pool(f->model, p, ret);
}
