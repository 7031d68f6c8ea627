/* SPDX-License-Identifier: Apache-2.0
 * Repositories of backups, and the nodes that see them. */
#include "policy/repository.h"

#include "policy/apply/node_states.h"

static const char *const presence_names[PRESENCE_MAX] = {
	[PRESENCE_UNKNOWN] = "unknown",
	[PRESENCE_PRESENT] = "present",
	[PRESENCE_MISSING] = "missing",
	[PRESENCE_OTHER] = "other",
};
TABLE_DEFINE(presence, enum presence, PRESENCE_MAX)

static const char *const repository_action_names[REPOSITORY_ACTION_MAX] = {
	[REPOSITORY_VERIFY] = "verify",
	[REPOSITORY_DELETE] = "delete",
	[REPOSITORY_PRUNE] = "prune",
	[REPOSITORY_PURGE] = "purge",
};
TABLE_DEFINE(repository_action, enum repository_action, REPOSITORY_ACTION_MAX)

struct repository *repository_named(const struct model *m, const char *name)
{
	struct repository *r;

	vec_each(r, &m->repositories)
		if (!strcmp(r->name, name))
			return r;
	return NULL;
}

bool repository_same_path(const char *a, const char *b)
{
	if (*a != '/' || *b != '/')
		return false;
	for (;;) {
		size_t len;

		a += strspn(a, "/");
		b += strspn(b, "/");
		len = strcspn(a, "/");
		if (!len || len != strcspn(b, "/") || strncmp(a, b, len) != 0)
			return !*a && !*b;
		a += len;
		b += len;
	}
}

struct repository *repository_at(const struct model *m, const char *path)
{
	struct repository *r;

	vec_each(r, &m->repositories)
		if (repository_same_path(r->path, path))
			return r;
	return NULL;
}

enum presence repository_presence(const struct repository *r, uint32_t node)
{
	const struct repository_sight *s;

	vec_each(s, &r->sights)
		if (s->node == node)
			return s->presence;
	return PRESENCE_UNKNOWN;
}

const struct node *repository_next_node(const struct model *m, const struct repository *r,
					struct map_iter *it)
{
	const struct node *n;

	while ((n = map_next(m->nodes, it)))
		if (node_takes_orders(n) && repository_presence(r, n->id) == PRESENCE_PRESENT)
			return n;
	return NULL;
}

const struct node *repository_worker(const struct model *m, const struct repository *r,
				     uint32_t preferred)
{
	const struct node *n, *first = NULL;
	struct map_iter it = { 0 };

	while ((n = repository_next_node(m, r, &it)) && n->id != preferred)
		first = first ?: n;
	return n ?: first;
}

struct repository_task *repository_task(const struct model *m, uint64_t index)
{
	struct repository_task *t;

	vec_each(t, &m->repository_tasks)
		if (t->index == index)
			return t;
	return NULL;
}
