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

static void test_no_rules_remove_all(void **state)
{
	static const char warning[] = "domus policy rollback restores them";

	(void)state;
	canned_expect(told, "policy check -", "# nothing\n", 0, warning);
	canned_expect(taken, "policy apply -", "# nothing\n", 0, warning);
	canned_expect(taken, "policy apply - --json", "\n", 0, warning);
	canned_expect(taken, "policy apply /dev/null", NULL, 0, "0 added, 1 removed");
}

static void test_a_terminal_is_asked_first(void **state)
{
	static const struct {
		const char *line, *typed;
		int code;
		bool asks;
	} rows[] = {
		{ "policy apply /dev/null", "y\n", 0, true },
		{ "policy apply /dev/null", "\n", 4, true },
		{ "policy apply /dev/null --yes", "\n", 0, false },
		{ "policy apply /dev/null --force", "\n", 0, false },
		{ "policy apply -", "apart w*\n", 0, false },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_(buf_free) struct buf all = { 0 };
		const struct canned_run run = { .answers = rows[i].code ? told : taken,
						.typed = rows[i].typed,
						.in_tty = true };

		assert_int_equal(canned_run(&run, rows[i].line, &all), rows[i].code);
		assert_int_equal(strstr(buf_cstr(&all), "Remove all rules?") != NULL, rows[i].asks);
	}
}

/* Under the sanitizers: a failure leaves neither the reply nor the model allocated. */
static void test_failures_free_all(void **state)
{
	static const struct canned_answer refused[] = {
		{ "fence.test", 0, "!refused no device", false }, { 0 }
	};

	(void)state;
	canned_expect(refused, "fence test n1", NULL, 4, "no device");
	canned_expect(told, "capacity --rules -", "nonsense", 2, "nonsense");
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
		cmocka_unit_test(test_no_rules_remove_all),
		cmocka_unit_test(test_a_terminal_is_asked_first),
		cmocka_unit_test(test_failures_free_all),
		cmocka_unit_test(test_counts),
		cmocka_unit_test(test_capacity_without_cases),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
