/* SPDX-License-Identifier: Apache-2.0
 * What an agent's engine must be like between two steps. */
#include "engines.h"

#include "base/wire.h"
#include "cluster/ledger_priv.h"
#include "engine/engine_priv.h"
#include "world_priv.h"

#define TRANSFERS_MAX 32

static void check_queues(struct world_node *n)
{
	const struct engine *e = n->engine;
	bool any = false;

	for (int c = 0; c < LEDGER_CLASS_MAX; c++)
		any |= e->queue[c].n > 0;
	if (e->queue[LEDGER_CLASS_TICK].n > 1 || e->queue[LEDGER_CLASS_TRANSFER].n > TRANSFERS_MAX)
		world_break(n->w, "at %s more messages wait than are of use", n->name);
	if (any && !e->flush)
		world_break(n->w, "at %s messages wait, and nobody will send them", n->name);
}

/* It may have led in between, when it did before or does now. */
static void check_decisions(struct world_node *n, struct engine_look *before)
{
	struct engine_look now = { ledger_is_leader(n->engine->ledger), n->engine->deciding.n };

	if (now.deciding > before->deciding && !now.led && !before->led)
		world_break(n->w, "%s decides, and does not lead", n->name);
	*before = now;
}

void engines_look(struct world_node *n)
{
	if (!n->engine || !n->engine->ledger)
		return;
	check_queues(n);
	check_decisions(n, &n->look);
}

void engines_say(struct world_node *n, const void *data, size_t len)
{
	struct wire w = wire_reader(data, len);
	uint64_t view;

	wire_u8(&w);
	wire_u8(&w);
	view = wire_u64(&w);
	if (!w.failed && n->engine && n->engine->ledger && view != n->engine->ledger->view.digest)
		world_break(n->w, "%s sends what has waited since another view", n->name);
}
