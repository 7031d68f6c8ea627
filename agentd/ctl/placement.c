/* SPDX-License-Identifier: Apache-2.0
 * Chooses the node that creates a guest's new volume. */
#include "placement.h"

#include "policy/sites.h"

#include <string.h>

typedef VEC(const struct volume *) volumes;

static volumes find_volumes(const struct model *m, const char *list)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(list);
	volumes found = { 0 };

	for (char *rest = copy, *key; (key = strsep(&rest, ","));) {
		const struct volume *v = map_get(m->volumes, key);

		if (v)
			vec_push(&found, v);
	}
	return found;
}

/* 0: it must not be @n. The node that runs the guest comes first, then the most shared directory. */
static size_t score(const struct model *m, const struct placement *p, const volumes *others,
		    const struct node *n)
{
	const struct pool *pool = model_pool(m, p->pool);
	const struct pool_sight *sight = pool ? sites_sight(pool, n->id) : NULL;
	size_t sharing = sight ? sites_count(m, pool, sight->site) : 1;
	const struct volume *const *v;
	bool runs_guest = false;

	if (!node_online(n) || n->arbiter || n->going || n->leaving ||
	    (p->can_read && !p->can_read(p->ctx, n->id)))
		return 0;
	vec_each(v, others) {
		const struct guest *user = model_volume_user(m, (*v)->pool, (*v)->name);

		if (!sites_reach(m, *v, n->id))
			return 0;
		runs_guest |= !(*v)->shared && user && user->owner.node == n->id;
	}
	return 1 + (n->id == p->asked) + 2 * (sharing + (runs_guest ? MODEL_MEMBERS_MAX : 0));
}

static const struct node *best_node(const struct model *m, const struct placement *p,
				    const volumes *others)
{
	const struct node *n, *best = NULL;
	struct map_iter it = { 0 };
	size_t most = 0;

	while ((n = map_next(m->nodes, &it))) {
		size_t points = score(m, p, others, n);

		if (points && p->only_asked && n->id == p->asked)
			return n;
		if (points > most) {
			best = n;
			most = points;
		}
	}
	return best;
}

const struct node *placement_choose(const struct model *m, const struct placement *p,
				    struct err *ret_err)
{
	volumes others = find_volumes(m, p->beside);
	const struct node *n = best_node(m, p, &others);

	vec_free(&others);
	if (!n)
		err_set(ret_err, -EINVAL,
			"no online node reaches the guest's other volumes%s; see `domus volume "
			"list` and `domus pool list`",
			p->can_read ? " and the repository" : "");
	else if (p->only_asked && n->id != p->asked)
		err_set(ret_err, -EINVAL,
			"this node does not reach the guest's other volumes; run the command on %s",
			n->name);
	else
		return n;
	return NULL;
}
