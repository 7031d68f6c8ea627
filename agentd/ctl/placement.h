/* SPDX-License-Identifier: Apache-2.0
 * Chooses the node that creates a guest's new volume, so that one node reaches all its volumes. */
#ifndef DOMUS_CTL_PLACEMENT_H
#define DOMUS_CTL_PLACEMENT_H

#include "base/err.h"
#include "policy/model.h"

struct placement {
	const char *pool;   /* of the new volume */
	const char *beside; /* "POOL/NAME,POOL/NAME"; volumes that do not exist are ignored */
	uint32_t asked;     /* the node that got the request; it wins a tie */
	bool only_asked;    /* only that node can read the volume's source */
	/* NULL, or whether a node can read the source. */
	bool (*can_read)(const void *ctx, uint32_t node);
	const void *ctx;
};

/* Returns the node, or NULL with -EINVAL in @ret_err. Does not block. */
const struct node *placement_choose(const struct model *m, const struct placement *p,
				    struct err *ret_err);

#endif
