/* SPDX-License-Identifier: Apache-2.0
 * What is known about the inside of one running guest. Times are the cluster's clock. */
#ifndef DOMUS_INVENTORY_ENTRY_H
#define DOMUS_INVENTORY_ENTRY_H

#include "base/jsonw.h"
#include "base/wire.h"
#include "hypervisor/guest_info.h"
#include "policy/model.h"

#define ENTRY_BYTES_MAX 4096

struct seen_address {
	struct guest_address address;
	int64_t last_us;
};

/* A plain value. */
struct entry {
	char guest[MODEL_NAME_MAX];
	struct id uuid;
	uint64_t epoch;  /* of its owner */
	int64_t told_us; /* when its guest agent told @told; 0: it has not */
	struct guest_info told;
	size_t n_seen;
	struct seen_address seen[GUEST_ADDRESSES_MAX]; /* the one that has appeared last is first */
};

/* A later version may lengthen it. */
void entry_out(const struct entry *e, struct buf *out);
bool entry_in(const void *data, size_t len, struct entry *ret);

/* Whether it is about the system that runs in @g now, also after a migration. @g may be NULL. */
bool entry_describes(const struct entry *e, const struct guest *g);
/* Notes that @g has used @a, unless its MAC address is not @g's. True if the list has changed. */
bool entry_see(struct entry *e, const struct guest *g, const struct guest_address *a,
	       int64_t now_us);
/* INFO of domus-api(7). */
void entry_json(const struct entry *e, const struct guest *g, struct jsonw *j);

#endif
