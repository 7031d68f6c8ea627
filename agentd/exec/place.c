/* SPDX-License-Identifier: Apache-2.0
 * Where pools are. */
#include "exec/place.h"

#include "base/mem.h"
#include "base/net_disk.h"
#include "policy/sites.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void place_identity(const struct id *cluster, const struct pool *p,
		    char ret[static STORAGE_IDENTITY_MAX])
{
	char text[ID_TEXT_SIZE];

	if (p->identity[0])
		snprintf(ret, STORAGE_IDENTITY_MAX, "%s", p->identity);
	else
		snprintf(ret, STORAGE_IDENTITY_MAX, "%s:%" PRIu64, id_text(cluster, text),
			 p->revision);
}

/* The index behind this cluster's id; 0: it is not of this cluster. */
static uint64_t index_in(const struct id *cluster, const char *identity)
{
	char text[ID_TEXT_SIZE];
	size_t len = strlen(id_text(cluster, text));

	return strncmp(identity, text, len) || identity[len] != ':'
		       ? 0
		       : strtoull(identity + len + 1, NULL, 10);
}

/* Of a server's disks the pool has a list, with commas between them. */
static bool names(const char *list, const char *identity)
{
	size_t len = strlen(identity);

	for (const char *at = list; len && (at = strstr(at, identity)); at += len)
		if ((at == list || at[-1] == ',') && (!at[len] || at[len] == ','))
			return true;
	return false;
}

static const struct pool *pool_of(const struct model *m, const struct id *cluster,
				  const char *identity)
{
	char its[STORAGE_IDENTITY_MAX];
	struct map_iter it = { 0 };
	const struct pool *p;

	while ((p = map_next(m->pools, &it))) {
		place_identity(cluster, p, its);
		if (names(its, identity))
			return p;
	}
	return NULL;
}

bool place_is_left(const struct model *m, const struct id *cluster, const struct pool *p,
		   const char *found)
{
	uint64_t index = index_in(cluster, found);

	return index && index < p->revision && !pool_of(m, cluster, found);
}

bool place_expects_mark(const struct model *m, const struct pool *p, const struct node *n)
{
	const struct pool_sight *own = sites_sight(p, n->id), *s;

	if (own && (own->site || own->lost))
		return true;
	if (!own && n->born < p->revision)
		return false;
	vec_each(s, &p->sights)
		if (sites_count(m, p, s->site) > 1)
			return true;
	return false;
}

/* lvm and lvm-reserved have the same places. */
static bool same_kind(const char *a, const char *b)
{
	return !strcmp(a, b) || (!strncmp(a, "lvm", 3) && !strncmp(b, "lvm", 3));
}

/* An NBD server is known by its address alone; an iSCSI target's name is the only one in the world, and may have several portals. */
static bool same_server(enum net_kind kind, const char *a, const char *b)
{
	struct net_disk one, other;

	if (!net_server_in(kind, a, &one) || !net_server_in(kind, b, &other))
		return false;
	return kind == NET_ISCSI ? !strcmp(one.target, other.target)
				 : !strcmp(one.host, other.host) && one.port == other.port;
}

/* The holders of a replicated pool change their groups without the lock of a shared one. */
static bool is_group_of(const char *backend, const char *group, const char *other,
			const char *place)
{
	return same_kind(backend, "lvm") && !strcmp(other, "drbd") &&
	       strcspn(place, ":") == strlen(group) && !strncmp(place, group, strlen(group));
}

static bool is_at(const struct pool *p, const struct pool_conf *conf)
{
	if (is_group_of(p->backend, p->path, conf->backend, conf->path) ||
	    is_group_of(conf->backend, conf->path, p->backend, p->path))
		return true;
	if (!same_kind(p->backend, conf->backend))
		return false;
	return !strcmp(p->path, conf->path) ||
	       (!strcmp(p->backend, "nbd") && same_server(NET_NBD, p->path, conf->path)) ||
	       (!strcmp(p->backend, "iscsi") && same_server(NET_ISCSI, p->path, conf->path));
}

static int check_paths(const struct model *m, const struct pool_conf *conf, struct err *ret_err)
{
	struct map_iter it = { 0 };
	const struct pool *p;

	while ((p = map_next(m->pools, &it)))
		if (strcmp(p->name, conf->name) && is_at(p, conf))
			return err_set(ret_err, -EEXIST,
				       "%s is pool %s already: in two pools its disks would have "
				       "two names each",
				       conf->path, p->name);
	return 0;
}

static int check_mark(const struct model *m, const struct id *cluster, const struct pool_conf *conf,
		      const struct storage_mark *mark, struct err *ret_err)
{
	const struct pool *p = pool_of(m, cluster, mark->identity);

	if (p && !strcmp(p->name, conf->name))
		return 0;
	if (p && !mark->where[0])
		return err_set(ret_err, -EEXIST, "%s is pool %s already, which knew it as %s",
			       conf->path, p->name, p->path);
	if (p)
		return err_set(
			ret_err, -EEXIST,
			"%s says that pool %s is there: a pool needs a directory of its own, "
			"not in that of another one, nor around it",
			mark->where, p->name);
	if (!mark->where[0] || index_in(cluster, mark->identity))
		return 0;
	return err_set(ret_err, -EEXIST,
		       "%s says that a pool of another cluster is there. If that cluster is no "
		       "more: rm '%s'",
		       mark->where, mark->where);
}

int place_check(const struct model *m, const struct id *cluster, const struct pool_conf *conf,
		const struct storage_mark *marks, size_t n, struct err *ret_err)
{
	int r = check_paths(m, conf, ret_err);

	for (size_t i = 0; r == 0 && i < n; i++)
		r = check_mark(m, cluster, conf, &marks[i], ret_err);
	return r;
}
