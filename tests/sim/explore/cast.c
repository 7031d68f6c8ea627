/* SPDX-License-Identifier: Apache-2.0
 * The guests and volumes of a cluster that is to have trouble. */
#include "cast.h"

#include "policy/node_capacity.h"
#include "world/fail.h"

#include <stdio.h>

#define S US_PER_S
#define MEMORY_MIB 1024		/* together at most */
#define MEMORY_MOST 128

/* Of four guests, one has two volumes, two have one, and one has none. */
static size_t n_volumes(int64_t guest)
{
	return (size_t[]){ 1, 2, 1, 0 }[guest % 4];
}

static uint64_t guest_memory(const struct shape *shape)
{
	return MEMORY_MIB / shape->guests > MEMORY_MOST ? MEMORY_MOST : MEMORY_MIB / shape->guests;
}

static uint64_t node_memory(const struct shape *shape)
{
	uint64_t together = shape->guests * (guest_memory(shape) + ROOM_QEMU_MIB);

	if (shape->tight && shape->nodes >= 3 && shape->guests >= 3)
		return together * 3 / 4;
	/* Many small guests: the memory of their QEMU is most of it. */
	return together > (shape->nodes - 1) * CLUSTER_MEMORY_MIB && shape->nodes > 1 ? together : CLUSTER_MEMORY_MIB;
}

struct command cast_definition(const struct shape *shape, int64_t number)
{
	struct cast_name name = cast_name('g', number), volumes[] = { cast_name('v', 2 * number - 1), cast_name('v', 2 * number) };
	struct cluster_guest_conf conf = { .name = name.text, .memory_mib = (uint32_t)guest_memory(shape),
					   .guest_agent = shape->ruled && number % 2 };

	for (size_t i = 0; i < n_volumes(number); i++)
		conf.volumes[i] = volumes[i].text;
	if (shape->shares)
		conf.volumes[n_volumes(number)] = CAST_SHARED;
	return cluster_definition(&conf);
}

static void must(struct world *w, struct command c)
{
	struct err err;

	if (world_order(w, 1, &c, &err) < 0)
		world_fail("the cluster cannot be set up: %s", err.text);
}

struct world *cast_new(uint64_t seed, const struct shape *shape, struct buf *ledgers)
{
	struct world *w = world_new(seed, shape->nodes);
	struct command shared = cluster_volume(CMD_VOLUME_CREATE, CAST_SHARED);

	world_set_log(w, shape->log_entries);
	world_set_memory(w, node_memory(shape));
	for (uint32_t i = 1; i <= shape->nodes; i++)
		world_set_version(w, i, shape->version);
	if (ledgers)
		world_trace_ledgers(w, ledgers);
	world_set_two_node(w, shape->nodes == 2);
	cluster_begin(w, shape->nodes);
	cluster_pool(w);
	shared.shared = true;
	if (shape->shares)
		must(w, shared);
	for (int64_t g = 1; g <= shape->guests; g++)
		for (size_t i = 0; i < n_volumes(g); i++)
			must(w, cluster_volume(CMD_VOLUME_CREATE, cast_name('v', 2 * g - 1 + (int64_t)i).text));
	world_run(w, S);
	for (int64_t g = 1; g <= shape->guests; g++) {
		must(w, cast_definition(shape, g));
		cluster_want(w, 1, cast_name('g', g).text, DESIRED_RUNNING);
	}
	return w;
}

static enum ledger_role role_of(struct world *w, uint32_t node)
{
	struct engine_status s;

	if (!world_engine(w, node))
		return LEDGER_FAILED;
	engine_status(world_engine(w, node), &s);
	return s.ledger.open ? LEDGER_VOTER : s.ledger.role;
}

void cast_force(struct world *w, uint32_t node, size_t n_nodes)
{
	char names[LEDGER_VOTERS_MAX][8];
	const char *list[LEDGER_VOTERS_MAX];
	struct engine_status s;
	struct err err;
	size_t n = 0;

	if (!world_engine(w, node))
		return;
	engine_status(world_engine(w, node), &s);
	if (s.ledger.role != LEDGER_VOTER || s.ledger.open)
		return;
	for (uint32_t other = 1; other <= n_nodes; other++) {
		if (other == node)
			continue;
		if (role_of(w, other) != LEDGER_BLANK && role_of(w, other) != LEDGER_LEARNER)
			return;
		snprintf(names[n], sizeof(names[n]), "n%u", other);
		list[n] = names[n];
		n++;
	}
	engine_ledger_force(world_engine(w, node), list, n, &err);
}

void cast_join(struct world *w, uint32_t node, bool arbiter)
{
	struct engine_status s;
	struct err err;

	if (!world_engine(w, node))
		return;
	engine_status(world_engine(w, node), &s);
	if ((s.ledger.role == LEDGER_BLANK || s.ledger.role == LEDGER_LEARNER || s.ledger.role == LEDGER_LEFT) && !s.ledger.joining)
		engine_cluster_join(world_engine(w, node), arbiter, &err);
}
