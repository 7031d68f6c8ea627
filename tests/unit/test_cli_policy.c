/* SPDX-License-Identifier: Apache-2.0
 * domus policy and capacity: check and apply agree, and no answer is better than the cluster. */
#include "canned.h"

static const char cluster[] =
	"{\"format\":\"domus-outline\",\"version\":1,\"policy\":\"apart web*\",\"nodes\":["
	"{\"name\":\"n1\",\"memory_mib\":8000,\"facts\":{\"hall\":\"a\"}},"
	"{\"name\":\"n2\",\"memory_mib\":8000}],\"guests\":["
	"{\"name\":\"web1\",\"memory_mib\":100,\"node\":\"n1\"},"
	"{\"name\":\"web2\",\"memory_mib\":100,\"node\":\"n2\"}]}";

static const struct canned_answer told[] = { { "outline", 0, cluster, false }, { 0 } };
static const struct canned_answer taken[] = {
	{ "outline", 0, cluster, false },
	{ "policy.set", 0, "{\"index\":5}", false },
	{ 0 },
};

static void test_one_verdict(void **state)
{
	static const struct {
		const char *rules;
		int code;
		const char *cause;
	} rows[] = {
		{ "apart web*\nreserve capacity for 1 node failure", 4, "\"apart\" in line 1" },
		{ "reserve capacity for 2 node failures", 2, "the loss of 2 needs 3" },
		{ "# nothing\n", 4, "all rules in force would go" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		canned_expect(told, "policy check -", rows[i].rules, rows[i].code, rows[i].cause);
		canned_expect(told, "policy apply -", rows[i].rules, rows[i].code, rows[i].cause);
		canned_expect(told, "plan policy - --apply", rows[i].rules, rows[i].code,
			      rows[i].cause);
		canned_expect(taken, "policy apply - --force", rows[i].rules, 0, "are in force");
	}
}

static void test_counts(void **state)
{
	static const char more[] = "apart web*\nwindow w saturdays 02:00-04:00 tz \"UTC\"";

	(void)state;
	canned_expect(taken, "policy apply -", more, 0, "1 added, 0 removed");
	canned_expect(taken, "policy apply - --json", more, 0, "\"removed\": []");
	canned_expect(taken, "policy apply - --force", "\n", 0, "0 added, 1 removed");
	canned_expect(told, "policy diff -", "\n", 0, "- apart");
}

static void test_capacity_without_cases(void **state)
{
	(void)state;
	canned_expect(told, "capacity rack", NULL, 3, "no node has the fact rack");
	canned_expect(told, "capacity hall", NULL, 4, "a hall of its own (n2)");
	canned_expect(told, "capacity --losses 3", NULL, 4, "too few nodes");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_one_verdict),
		cmocka_unit_test(test_counts),
		cmocka_unit_test(test_capacity_without_cases),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
