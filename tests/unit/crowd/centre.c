/* SPDX-License-Identifier: Apache-2.0
 * A data centre by a seed: what its operators have, run, and want. */
#include "crowd.h"

#include <stdio.h>
#include <string.h>

#define RACK	 20	/* nodes */
#define SERVICE	 25	/* guests */
#define GIB	 1024

uint64_t crowd_random(uint64_t *seed, uint64_t below)
{
	uint64_t z = *seed += UINT64_C(0x9e3779b97f4a7c15);

	z = (z ^ z >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
	z = (z ^ z >> 27) * UINT64_C(0x94d049bb133111eb);
	return (z ^ z >> 31) % below;
}

struct name {
	char text[MODEL_NAME_MAX];
};

static struct name name_of(const char *format, uint32_t a, uint32_t b)
{
	struct name name;

	snprintf(name.text, sizeof(name.text), format, a, b);
	return name;
}

#define NAME(...) (name_of(__VA_ARGS__).text)

/* By rack: machines are bought together. No two report quite the same memory. */
static void add_node(struct model *m, uint32_t id, uint64_t *seed)
{
	static const uint32_t memory[] = { 512, 512, 256, 1024 }, cpus[] = { 128, 128, 64, 256 };
	static const char *const disks[] = { "ssd", "ssd", "hdd", "nvme" };
	uint32_t rack = (id - 1) / RACK, kind = rack % 4;
	struct node *n = crowd_node(m, id, memory[kind] * GIB - 800 - crowd_random(seed, 200), cpus[kind]);

	crowd_fact(&n->facts, "rack", NAME("r%u", rack, 0));
	crowd_fact(&n->facts, "site", NAME("site%u", rack % 5, 0));
	crowd_fact(&n->facts, "disk", disks[kind]);
}

static uint64_t memory_of(const struct model *m)
{
	struct map_iter it = { 0 };
	const struct node *n;
	uint64_t sum = 0;

	while ((n = map_next(m->nodes, &it)))
		sum += n->memory_mib;
	return sum;
}

/* Most are small, few are large; @mean is that of all. */
static void add_guest(struct model *m, uint32_t number, uint64_t mean, uint64_t *seed)
{
	static const uint32_t per_cent[] = { 25, 25, 50, 50, 50, 100, 100, 200, 400 };
	static const char *const tiers[] = { "gold", "silver", "silver", "test" };
	uint64_t size = mean * per_cent[crowd_random(seed, 9)] / 111;
	struct guest *g = crowd_guest(m, NAME("s%04u-%u", number / SERVICE, number % SERVICE), (uint32_t)size / 256 * 256 + 256, 0);

	g->vcpus = 1 + (uint32_t)size / 8 / GIB;
	crowd_fact(&g->facts, "tier", tiers[number / SERVICE % 4]);
}

static void add_rule(struct rules *r, uint32_t service, uint64_t *seed)
{
	struct name guests = name_of("s%04u-*", service, 0);

	switch (crowd_random(seed, 20)) {
	case 0 ... 4: crowd_members(r, RULE_APART, guests.text, "node", 0); break;
	case 5 ... 7: crowd_members(r, RULE_APART, guests.text, "rack", 20); break;
	case 8:
		crowd_members(r, RULE_TOGETHER, NAME("s%04u-1?", service, 0), "site", 50);
		break;
	case 9: crowd_members(r, RULE_TOGETHER, NAME("s%04u-2?", service, 0), "rack", 20); break;
	case 10 ... 12: crowd_rule(r, RULE_PREFER, guests.text, "disk=ssd", 50); break;
	case 13: crowd_rule(r, RULE_PREFER, guests.text, NAME("site=site%u", (uint32_t)crowd_random(seed, 5), 0), 30); break;
	case 14 ... 15: crowd_rule(r, RULE_FORBID, guests.text, "disk=hdd", 0); break;
	case 16: crowd_rule(r, RULE_FORBID, guests.text, NAME("rack=r%u", (uint32_t)crowd_random(seed, 9), 0), 0); break;
	case 17: crowd_rule(r, RULE_PRIORITY, guests.text, NULL, 0)->number = 10; break;
	case 18: crowd_rule(r, RULE_STICK, guests.text, NULL, 30); break;
	default: crowd_members(r, RULE_APART, NAME("s%04u-1?", service, 0), "site", 10); break;
	}
}

struct crowd crowd_new(uint32_t nodes, uint32_t guests, uint32_t rules, uint64_t seed)
{
	struct crowd c = { model_new(), mem_new(struct rules) };
	struct rule *cpu;
	uint64_t mean;

	for (uint32_t id = 1; id <= nodes; id++)
		add_node(c.m, id, &seed);
	mean = memory_of(c.m) * 7 / 10 / guests;
	for (uint32_t i = 0; i < guests; i++)
		add_guest(c.m, i, mean, &seed);
	if (!rules)
		return c;
	cpu = crowd_rule(c.rules, RULE_OVERCOMMIT, NULL, NULL, 0);
	STRCPY(cpu->name, "cpu");
	cpu->percent = 400;
	crowd_rule(c.rules, RULE_PREFER, "tier=gold", "disk=nvme", 20);
	crowd_rule(c.rules, RULE_FORBID, "tier=test", "disk=nvme", 0);
	while (c.rules->v.n < rules)
		add_rule(c.rules, (uint32_t)crowd_random(&seed, guests / SERVICE + 1), &seed);
	return c;
}

void crowd_free(struct crowd *c)
{
	model_free(c->m);
	rules_free(c->rules);
}
