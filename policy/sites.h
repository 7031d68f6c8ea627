/* SPDX-License-Identifier: Apache-2.0
 * Which nodes reach which volumes. A pool's path can lead to one folder that all nodes share, to a
 * folder of each node's own disk, or on some nodes to nothing. Each folder or volume group has a
 * number, its site, and each agent tells the ledger which site it finds. A volume lies in one site.
 *
 * Only knowledge keeps a guest from a node: a node that has not looked reaches everything. */
#ifndef DOMUS_POLICY_SITES_H
#define DOMUS_POLICY_SITES_H

#include "policy/model.h"
#include "policy/notice.h"

#define SITES_TROUBLE_LEVEL 10

/* What @node has found; NULL: it has not looked. */
const struct pool_sight *sites_sight(const struct pool *p, uint32_t node);
/* How many nodes of the cluster find @site. Site 0 is found by none. */
size_t sites_count(const struct model *m, const struct pool *p, uint32_t site);
/* Whether a node lacks the pool, or two nodes find different sites. */
bool sites_differ(const struct model *m, const struct pool *p);
/* Whether @node has looked, and finds nothing there or a bare mount point. */
bool sites_lacks(const struct pool *p, uint32_t node);
/* Whether @node had the pool, and now finds nothing there or a bare mount point. */
bool sites_lost(const struct pool *p, uint32_t node);
/* The event, and the alarm, of @trouble on the nodes that @nodes names. */
struct notice sites_trouble_notice(enum pool_trouble trouble, const char *nodes);

bool sites_reach(const struct model *m, const struct volume *v, uint32_t node);
/* Whether @v would be out of the cluster's reach without @node. */
bool sites_only_on(const struct model *m, const struct volume *v, uint32_t node);
/* The name of the only node that reaches @v, or NULL. */
const char *sites_only_holder(const struct model *m, const struct volume *v);
/* The same, unless others have reached it before: nodes notice a lost share one after the other. */
const char *sites_own_disk_holder(const struct model *m, const struct volume *v);
/* A node that has found the site of @v; 0: none. */
uint32_t sites_finder(const struct model *m, const struct volume *v);
/* The first volume of @g that @node does not reach, or NULL. An owner has all of them open. */
const struct volume *sites_out_of_reach(const struct model *m, const struct guest *g,
					uint32_t node);

#endif
