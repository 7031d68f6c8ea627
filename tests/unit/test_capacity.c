/* SPDX-License-Identifier: Apache-2.0
 * Which losses are survived: compared with what trying everything says, on small clusters. */
#include "kit/kit.h"

#include "crowd/verify.h"
#include "policy/capacity.h"

/* The guests of these nodes; they run nowhere from now on. */
static size_t take_victims(struct crowd *c, uint32_t lost, struct guest *ret[], size_t max)
{
	struct map_iter it = { 0 };
	struct guest *g;
	size_t n = 0;

	while ((g = map_next(c->m->guests, &it)))
		if (g->owner.node && lost >> g->owner.node & 1 && n < max) {
			ret[n++] = g;
			crowd_seat(c->m, g, 0);
		}
	return n;
}

/* -1: too many to try. */
static int survives(uint64_t seed, uint32_t nodes, uint32_t guests, uint32_t lost)
{
	struct crowd c = crowd_small(nodes, guests, (uint32_t)seed % 5, 100, seed);
	struct guest *victims[8];
	size_t n = take_victims(&c, lost, victims, ARRAY_SIZE(victims));
	int survived = n > 6 ? -1 : verify_possible(&c, victims, n, lost);

	crowd_free(&c);
	return survived;
}

static bool is_fatal(const struct capacity *c, uint32_t lost)
{
	const struct capacity_loss *loss;
	const uint32_t *node;

	vec_each(loss, &c->fatal) {
		uint32_t nodes = 0;

		vec_each(node, &loss->nodes)
			nodes |= 1u << *node;
		if (nodes == lost)
			return true;
	}
	return false;
}

static void compare(uint64_t seed, uint32_t k, size_t *survived, size_t *fatal)
{
	uint32_t nodes = 3 + seed % 3, guests = 4 + (uint32_t)seed % 9;
	struct crowd crowd = crowd_small(nodes, guests, (uint32_t)seed % 5, 100, seed);
	struct planner *p = planner_new(crowd.m, crowd.rules, 0);
	struct capacity c;

	capacity_check(p, "node", k, 1000, &c);
	assert_true(c.all);
	for (uint32_t lost = 0; lost < 2u << nodes; lost += 2) {
		int expected;

		if ((uint32_t)__builtin_popcount(lost) != k || (expected = survives(seed, nodes, guests, lost)) < 0)
			continue;
		if (is_fatal(&c, lost) != !expected)
			fail_msg("seed %llu, nodes %x: it is %ssurvived", (unsigned long long)seed, lost, expected ? "" : "not ");
		*survived += (size_t)expected;
		*fatal += !expected;
	}
	capacity_free(&c);
	planner_free(p);
	crowd_free(&crowd);
}

static void test_against_all(void **state)
{
	size_t survived = 0, fatal = 0;

	(void)state;
	for (uint64_t seed = 1; seed <= 400; seed++)
		for (uint32_t k = 1; k <= 2; k++)
			compare(seed, k, &survived, &fatal);
	assert_true(survived > 200 && fatal > 200);
}

/* Whether the loss of any @k places is survived. */
static bool survives_any(struct planner *p, const char *topology, uint32_t k)
{
	struct capacity c;
	bool all;

	capacity_check(p, topology, k, 0, &c);
	all = c.sets && c.survived == c.sets;
	capacity_free(&c);
	return all;
}

/* Six nodes that are half full, two in each rack: half of them may fail. With a larger guest, its own node may not. */
static void test_racks(void **state)
{
	struct crowd c = { model_new(), mem_new(struct rules) };
	struct capacity capacity;
	struct planner *p;

	(void)state;
	for (uint32_t i = 1; i <= 6; i++)
		crowd_fact(&crowd_node(c.m, i, 100, 4)->facts, "rack", i <= 2 ? "r1" : i <= 4 ? "r2" : "r3");
	for (uint32_t i = 1; i <= 6; i++)
		crowd_guest(c.m, (char[]){ 'g', (char)('0' + i), '\0' }, 50, i);
	p = planner_new(c.m, c.rules, 0);
	assert_true(survives_any(p, "node", 1) && survives_any(p, "node", 3));
	assert_false(survives_any(p, "node", 4));
	assert_true(survives_any(p, "rack", 1));
	assert_false(survives_any(p, "rack", 2));
	model_guest(c.m, "g1")->memory_mib = 60;
	planner_guest(p, "g1");
	assert_false(survives_any(p, "node", 1));
	capacity_check(p, "rack", 1, 10, &capacity);
	assert_int_equal(capacity.sets, 3);
	assert_int_equal(capacity.survived, 2);
	assert_string_equal(capacity.fatal.v[0].text, "rack r1");
	assert_int_equal(capacity.fatal.v[0].down.n, 1);
	assert_string_equal(capacity.fatal.v[0].down.v[0]->name, "g1");
	capacity_free(&capacity);
	planner_free(p);
	crowd_free(&c);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_against_all),
		cmocka_unit_test(test_racks),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
