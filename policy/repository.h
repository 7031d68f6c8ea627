/* SPDX-License-Identifier: Apache-2.0
 * Repositories of backups, and the nodes that see them. Pointers are the model's; NULL: none. */
#ifndef DOMUS_POLICY_REPOSITORY_H
#define DOMUS_POLICY_REPOSITORY_H

#include "policy/model.h"

/* In a repository, before CLUSTER-ID/: what belongs to no guest. */
#define REPOSITORY_CLUSTERS ".domus"

struct repository *repository_named(const struct model *m, const char *name);
struct repository *repository_at(const struct model *m, const char *path);
/* Whether two paths differ only in repeated or trailing slashes. "" equals none. */
bool repository_same_path(const char *a, const char *b);

enum presence repository_presence(const struct repository *r, uint32_t node);
/* Walks, as map_next does, the nodes that see @r and can work now. */
const struct node *repository_next_node(const struct model *m, const struct repository *r,
					struct map_iter *it);
/* @preferred if it is one of those, else the first of them. */
const struct node *repository_worker(const struct model *m, const struct repository *r,
				     uint32_t preferred);
struct repository_task *repository_task(const struct model *m, uint64_t index);

#endif
