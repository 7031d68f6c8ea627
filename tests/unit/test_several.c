/* SPDX-License-Identifier: Apache-2.0
 * Verbs with several guests: all orders go out before the first wait. */
#include "canned.h"

#define LIST    ANSWER("guest.list", "[{\"name\":\"db\"},{\"name\":\"web1\"},{\"name\":\"web2\"}]")
#define ORDERED ANSWER("guest.start", "{\"index\":5}")
#define RUNS(name) ANSWER("guest.show", "{\"name\":\"" name "\",\"state\":\"running\"}")

static void test_orders_go_out_first_and_once(void **state)
{
	const struct canned_answer answers[] = { LIST,         ORDERED,      ORDERED,
						 RUNS("web2"), RUNS("web1"), { 0 } };

	(void)state;
	canned_expect(answers, "guest start web2 web*", NULL, 0, "web2 runs\nweb1 runs\n");
}

static void test_a_slip_orders_nothing(void **state)
{
	const struct canned_answer answers[] = { LIST, { 0 } };

	(void)state;
	canned_expect(answers, "guest stop web1 wbe2", NULL, 3, "no guest is called wbe2");
	canned_expect(answers, "guest stop mail*", NULL, 3, "no guest fits mail*");
}

static void test_a_refusal_keeps_no_other_guest_back(void **state)
{
	const struct canned_answer answers[] = {
		LIST, ANSWER("guest.start", "!refused web1 is held"), ORDERED, RUNS("web2"), { 0 }
	};

	(void)state;
	canned_expect(answers, "guest start web?", NULL, 4, "web2 runs");
	canned_expect(answers, "guest start web? --json", NULL, 4,
		      "\"result\": null\n    },\n    {\n      \"exit_code\": 0,");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_orders_go_out_first_and_once),
		cmocka_unit_test(test_a_slip_orders_nothing),
		cmocka_unit_test(test_a_refusal_keeps_no_other_guest_back),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
