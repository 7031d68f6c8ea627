/* SPDX-License-Identifier: Apache-2.0
 * The addresses, host names, operating systems and file systems of the running guests.
 *
 * A guest's node asks its guest agent and watches its NICs, and tells all nodes. They keep it in
 * memory, so a list of guests waits for nobody, and a guest cannot make the ledger grow. No call blocks. */
#ifndef DOMUS_INVENTORY_INVENTORY_H
#define DOMUS_INVENTORY_INVENTORY_H

#include "base/jsonw.h"
#include "cluster/side.h"
#include "engine/engine.h"
#include "inventory/sniffer.h"

/* All that it points to outlives the inventory. */
struct inventory_conf {
	struct env env;
	struct engine *engine;
	struct side *side;
	struct sniffer *sniffer;
};

struct inventory;

struct inventory *inventory_new(const struct inventory_conf *conf);
/* Accepts NULL. The driver must not answer a visit after this. */
void inventory_free(struct inventory *inv);

/* Writes INFO of domus-api(7), or null if nothing is known. */
void inventory_json(const struct inventory *inv, const struct guest *g, struct jsonw *j);

#endif
