/* SPDX-License-Identifier: Apache-2.0
 * Sets: who is in one, by name, group and facts; and the beginning that all names in it share. */
#include "kit/kit.h"
#include "crowd/asking.h"

#include "policy/rule.h"

#include <string.h>

/* Leaves and branches that live as long as the test. */
#define LEAF(k, t)	     (&(struct set){ .kind = k, .text = t })
#define NAMED(t)	     LEAF(SET_NAME, t)
#define BOTH(k, x, y)	     (&(struct set){ .kind = k, .a = x, .b = y })
#define FACT(n, o, ty, t, v) (&(struct set){ .kind = SET_FACT, .op = o, .text = n, .value = { .type = ty, .text = t, .number = v } })
#define TEXTUAL(n, o, t)     FACT(n, o, FACT_TEXT, t, 0)
#define NUMERIC(n, o, v)     FACT(n, o, FACT_INTEGER, "", v)

static facts web1_facts;
static struct subject web1 = { "web1", &web1_facts };

static int setup(void **state)
{
	static const char *const given[][2] = { { "tier", "web" }, { "mem", "50" }, { "prod", "true" }, { "disks", "[ssd, hdd]" } };
	struct fact f;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(given); i++)
		if (fact_parse(given[i][0], given[i][1], &f, NULL) || fact_set(&web1_facts, &f, NULL))
			return -1;
	return 0;
}

static int teardown(void **state)
{
	(void)state;
	vec_free(&web1_facts);
	return 0;
}

static bool fits(const char *glob, const char *name)
{
	struct set s = { .kind = SET_NAME };

	strcpy(s.text, glob);
	return set_has(&s, &(struct subject){ name, NULL });
}

static void test_globs(void **state)
{
	(void)state;
	assert_true(fits("web1", "web1"));
	assert_false(fits("web1", "web10"));
	assert_false(fits("web1", "web"));
	assert_true(fits("*", "web1"));
	assert_true(fits("web*", "web"));
	assert_true(fits("*b*", "web1"));
	assert_false(fits("*c*", "web1"));
	assert_true(fits("w*1", "web1"));
	assert_true(fits("a*b*c", "aXbXbXc"));
	assert_false(fits("a*b*c", "aXbXbXcd"));
	assert_true(fits("web?", "web1"));
	assert_false(fits("web?", "web"));
	assert_false(fits("web?", "web10"));
	assert_true(fits("K?ln", "K\xc3\xb6ln"));
	assert_true(fits("*??ln", "K\xc3\xb6ln"));
	assert_false(fits("", "web1"));
	assert_true(fits("**", "web1"));
	/* What would take for ever with a matcher that tries each star again. */
	assert_false(fits("a*a*a*a*a*a*a*a*a*a*a*a*a*a*a*a*a*a*a*a*b", "aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa"));
}

static void test_facts(void **state)
{
	static const struct {
		enum set_op op;
		bool less, same, more;	/* whether 50 OP 51, 50 OP 50, 50 OP 49 */
	} numbers[] = {
		{ OP_EQ, false, true, false }, { OP_NE, true, false, true },  { OP_LT, true, false, false },
		{ OP_LE, true, true, false },  { OP_GT, false, false, true }, { OP_GE, false, true, true },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(numbers); i++) {
		assert_int_equal(set_has(NUMERIC("mem", numbers[i].op, 51), &web1), numbers[i].less);
		assert_int_equal(set_has(NUMERIC("mem", numbers[i].op, 50), &web1), numbers[i].same);
		assert_int_equal(set_has(NUMERIC("mem", numbers[i].op, 49), &web1), numbers[i].more);
		assert_false(set_has(NUMERIC("none", numbers[i].op, 50), &web1));
		assert_false(set_has(NUMERIC("tier", numbers[i].op, 50), &web1));
		assert_false(set_has(NUMERIC("mem", numbers[i].op, 50), &(struct subject){ "web1", NULL }));
	}
	assert_true(set_has(TEXTUAL("tier", OP_EQ, "web"), &web1));
	assert_false(set_has(TEXTUAL("tier", OP_EQ, "we"), &web1));
	assert_true(set_has(TEXTUAL("tier", OP_NE, "db"), &web1));
	assert_false(set_has(TEXTUAL("mem", OP_NE, "db"), &web1));
	assert_true(set_has(TEXTUAL("tier", OP_LIKE, "w*"), &web1));
	assert_false(set_has(TEXTUAL("disks", OP_LIKE, "s*"), &web1));
	assert_true(set_has(TEXTUAL("disks", OP_HAS, "hdd"), &web1));
	assert_false(set_has(TEXTUAL("disks", OP_HAS, "nvme"), &web1));
	assert_false(set_has(TEXTUAL("tier", OP_HAS, "web"), &web1));
	assert_true(set_has(FACT("prod", OP_EQ, FACT_BOOL, "", 1), &web1));
	assert_false(set_has(FACT("prod", OP_EQ, FACT_BOOL, "", 0), &web1));
	assert_false(set_has(NUMERIC("prod", OP_EQ, 1), &web1));
	assert_true(set_has(TEXTUAL("name", OP_EQ, "web1"), &web1));
	assert_true(set_has(TEXTUAL("name", OP_LIKE, "*1"), &web1));
	assert_false(set_has(NUMERIC("name", OP_NE, 1), &web1));
}

static void test_parts(void **state)
{
	struct set *yes = NAMED("web*"), *no = NAMED("db*");

	(void)state;
	assert_true(set_has(LEAF(SET_ANY, ""), &web1));
	assert_true(set_has(BOTH(SET_AND, yes, yes), &web1));
	assert_false(set_has(BOTH(SET_AND, yes, no), &web1));
	assert_false(set_has(BOTH(SET_AND, no, yes), &web1));
	assert_false(set_has(BOTH(SET_AND, yes, BOTH(SET_AND, yes, no)), &web1));
	assert_true(set_has(BOTH(SET_OR, no, yes), &web1));
	assert_true(set_has(BOTH(SET_OR, no, BOTH(SET_OR, yes, no)), &web1));
	assert_false(set_has(BOTH(SET_OR, no, BOTH(SET_OR, no, no)), &web1));
	assert_true(set_has(BOTH(SET_NOT, no, NULL), &web1));
	assert_false(set_has(BOTH(SET_NOT, yes, NULL), &web1));
	assert_true(set_has(&(struct set){ .kind = SET_GROUP, .text = "group", .a = yes }, &web1));
}

static void assert_prefix(const struct set *s, const char *expected)
{
	char prefix[RULE_NAME_MAX];

	set_prefix(s, prefix);
	assert_string_equal(prefix, expected);
}

static void test_prefix(void **state)
{
	(void)state;
	assert_prefix(NAMED("web1"), "web1");
	assert_prefix(NAMED("web*1"), "web");
	assert_prefix(NAMED("?eb"), "");
	assert_prefix(LEAF(SET_ANY, ""), "");
	assert_prefix(BOTH(SET_NOT, NAMED("web"), NULL), "");
	assert_prefix(&(struct set){ .kind = SET_GROUP, .text = "x", .a = NAMED("db*") }, "db");
	assert_prefix(BOTH(SET_OR, NAMED("web1"), BOTH(SET_OR, NAMED("web2"), NAMED("we*"))), "we");
	assert_prefix(BOTH(SET_OR, NAMED("web1"), NAMED("db1")), "");
	assert_prefix(BOTH(SET_AND, NUMERIC("mem", OP_LT, 5), BOTH(SET_AND, NAMED("w*"), NAMED("web*"))), "web");
	assert_prefix(TEXTUAL("name", OP_EQ, "web*"), "web*");
	assert_prefix(TEXTUAL("name", OP_LIKE, "web*"), "web");
	assert_prefix(TEXTUAL("name", OP_NE, "web"), "");
	assert_prefix(TEXTUAL("tier", OP_EQ, "web"), "");
}

static void test_equal(void **state)
{
	struct set *a = NAMED("a"), *b = NAMED("b");

	(void)state;
	assert_true(set_equal(NULL, NULL));
	assert_false(set_equal(a, NULL));
	assert_false(set_equal(NULL, a));
	assert_false(set_equal(a, b));
	assert_true(set_equal(a, NAMED("a")));
	assert_true(set_equal(BOTH(SET_OR, a, b), BOTH(SET_OR, NAMED("a"), NAMED("b"))));
	assert_false(set_equal(BOTH(SET_OR, a, b), BOTH(SET_AND, a, b)));
	assert_false(set_equal(BOTH(SET_OR, a, b), BOTH(SET_OR, b, b)));
	assert_false(set_equal(BOTH(SET_OR, a, b), BOTH(SET_OR, a, a)));
	assert_false(set_equal(NUMERIC("a", OP_LT, 1), NUMERIC("a", OP_LT, 2)));
	assert_false(set_equal(NUMERIC("a", OP_LT, 1), NUMERIC("a", OP_LE, 1)));
	assert_true(set_equal(&(struct set){ .kind = SET_GROUP, .text = "g", .a = a }, &(struct set){ .kind = SET_GROUP, .text = "g", .a = b }));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_globs),  cmocka_unit_test(test_facts), cmocka_unit_test(test_parts),
		cmocka_unit_test(test_prefix), cmocka_unit_test(test_equal),
	};

	return cmocka_run_group_tests(tests, setup, teardown);
}
