/* SPDX-License-Identifier: Apache-2.0
 * Votes that are left after a loss. */
#include "policy/majority.h"

#include "policy/device.h"
#include "policy/watchdog.h"

static bool is_among(uint32_t node, const uint32_t *list, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (list[i] == node)
			return true;
	return false;
}

struct majority majority_without(const struct model *m, const uint32_t *lost, size_t n_lost)
{
	struct majority v = { 0 };
	struct map_iter it = { 0 };
	const struct node *n;
	bool provable = true;

	while ((n = map_next(m->nodes, &it))) {
		v.voters += !n->leaving;
		if (n->leaving || !node_online(n) || watchdog_is_in_test(n))
			continue;
		if (is_among(n->id, lost, n_lost))
			provable &= device_proves(n) && !m->disarmed.index;
		else
			v.left++;
	}
	v.needed = v.voters / 2 + 1;
	v.missing = v.left < v.needed && !(v.voters == 2 && v.left == 1 && provable);
	return v;
}
