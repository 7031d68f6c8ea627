/* SPDX-License-Identifier: Apache-2.0
 * Filed sets: whoever is in one finds it, and nobody else does; equal ones are one. */
#include "kit/kit.h"
#include "crowd/asking.h"

#include "crowd/crowd.h"
#include "policy/sets.h"

#include <stdlib.h>
#include <string.h>

#define SETS	 40
#define SUBJECTS 60

static const char *const leaves[] = { "web*",	 "w*",	    "*",	"web1",	  "?b*",	 "db2",	   "tier=gold",
				      "tier=go", "tier=x", "load>50", "load>0", "name=web1", "!db*", "!tier=gold" };
static const char *const names[] = { "web1", "web12", "web", "w", "db2", "db", "xb", "zzz" };

static struct set *random_set(uint64_t *seed, int depth)
{
	struct set *s;

	if (!depth || crowd_random(seed, 3) == 0)
		return crowd_set(leaves[crowd_random(seed, ARRAY_SIZE(leaves))]);
	s = mem_new(struct set);
	s->kind = SET_AND + (enum set_kind)crowd_random(seed, 3);
	s->a = random_set(seed, depth - 1);
	if (s->kind != SET_NOT)
		s->b = random_set(seed, depth - 1);
	return s;
}

static void random_facts(uint64_t *seed, facts *list)
{
	vec_clear(list);
	if (crowd_random(seed, 2))
		crowd_fact(list, "tier", crowd_random(seed, 2) ? "gold" : "x");
	if (crowd_random(seed, 2))
		crowd_number(list, "load", (int64_t)crowd_random(seed, 100));
	if (crowd_random(seed, 4) == 0)
		crowd_number(list, "tier", 7);
}

static bool found(const numbers *list, uint32_t number)
{
	for (size_t i = 0; i < list->n; i++)
		if (list->v[i] == number)
			return true;
	return false;
}

static void check_one(uint64_t seed)
{
	struct set *all[SETS];
	uint32_t numbers_of[SETS];
	numbers in = { 0 };
	facts f = { 0 };
	struct sets *s;

	for (size_t i = 0; i < SETS; i++)
		all[i] = random_set(&seed, 3);
	s = sets_new((const struct set *const *)all, SETS, numbers_of);
	for (size_t i = 0; i < SETS; i++)
		for (size_t k = 0; k < SETS; k++)
			assert_int_equal(numbers_of[i] == numbers_of[k], set_equal(all[i], all[k]));
	for (int i = 0; i < SUBJECTS; i++) {
		struct subject who = { names[crowd_random(&seed, ARRAY_SIZE(names))], &f };

		random_facts(&seed, &f);
		sets_of(s, &who, &in);
		for (size_t k = 0; k < SETS; k++)
			assert_int_equal(found(&in, numbers_of[k]), set_has(all[k], &who));
		for (size_t k = 1; k < in.n; k++)
			assert_true(in.v[k - 1] < in.v[k]);
	}
	sets_free(s);
	vec_free(&in);
	vec_free(&f);
	for (size_t i = 0; i < SETS; i++)
		set_free(all[i]);
}

static void test_as_asked(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 300; seed++)
		check_one(seed);
}

static void test_none(void **state)
{
	const facts nothing = { 0 };
	struct sets *s = sets_new(NULL, 0, NULL);
	numbers in = { 0 };

	(void)state;
	sets_of(s, &(struct subject){ "web1", &nothing }, &in);
	assert_int_equal(in.n, 0);
	sets_free(s);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_as_asked), cmocka_unit_test(test_none) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
