/* SPDX-License-Identifier: Apache-2.0
 * Whether the cluster could still decide anything after a loss. For forecasts: the ledger counts
 * its votes by itself (rules L8 and L9). */
#ifndef DOMUS_POLICY_MAJORITY_H
#define DOMUS_POLICY_MAJORITY_H

#include "policy/model.h"

struct majority {
	uint32_t voters, needed, left; /* votes */
	bool missing; /* one node of a pair is enough when it can fence the other */
};

/* @lost: ids of nodes that fail together, beside those that are not online or are about to be reset. */
struct majority majority_without(const struct model *m, const uint32_t *lost, size_t n_lost);

#endif
