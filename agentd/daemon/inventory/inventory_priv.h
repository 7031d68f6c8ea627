/* SPDX-License-Identifier: Apache-2.0
 * What the files of the inventory share.
 *
 * Its messages: HELLO asks all nodes for their entries; RECORDS has entries, each with its length. */
#ifndef DOMUS_INVENTORY_PRIV_H
#define DOMUS_INVENTORY_PRIV_H

#include "entry.h"
#include "inventory.h"

struct inventory {
	struct inventory_conf conf;
	struct engine_status status; /* as of the last tick */
	struct map *entries;         /* guest -> struct stored */
	struct map *locals;          /* guest -> struct local_guest, of those that this node owns */
	VEC(uint32_t) greeters;      /* the nodes whose HELLO the next tick answers */
	bool greeted;                /* this node has sent its own since it became current */
	unsigned ticks;
	struct env_timer *timer;
};

/* inventory.c. get gives an empty entry if none describes @g. @is_news: it is sent at the next tick. */
void inventory_get(const struct inventory *inv, const struct guest *g, struct entry *ret);
void inventory_put(struct inventory *inv, const struct entry *e, bool is_news);

/* gather.c: asks the guests of this node whose turn it is, and reads what the sniffer has. */
void inventory_gather(struct inventory *inv);

#endif
