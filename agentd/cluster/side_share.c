/* SPDX-License-Identifier: Apache-2.0
 * Several users of one side channel. */
#include "side.h"

#include "base/mem.h"

static size_t send_on_trunk(struct side *side, const void *data, size_t len)
{
	struct side *trunk = container_of(side, struct side_branch, side)->trunk;

	return trunk->send(trunk, data, len);
}

static void tell_all(void *ctx, uint32_t node, const void *data, size_t len)
{
	struct side_share *share = ctx;

	for (size_t i = 0; i < SIDE_USER_MAX; i++) {
		const struct side *side = &share->branches[i].side;

		if (side->message)
			side->message(side->ctx, node, data, len);
	}
}

void side_share_init(struct side_share *share, struct side *trunk)
{
	for (size_t i = 0; i < SIDE_USER_MAX; i++)
		share->branches[i] =
			(struct side_branch){ .side.send = send_on_trunk, .trunk = trunk };
	trunk->message = tell_all;
	trunk->ctx = share;
}
