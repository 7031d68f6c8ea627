/* SPDX-License-Identifier: Apache-2.0
 * Neither many names nor many addresses of one network get around the limit on attempts. */
#include "kit/kit.h"

#include "base/mem.h"
#include "ctl/attempts.h"
#include "policy/text.h"

static const struct mono now = { 1 };

static void test_a_full_table_keeps_the_large_debts(void **state)
{
	_cleanup_(attempts_free) struct attempts a = { 0 };

	(void)state;
	attempts_count(&a, "anna", "", ATTEMPTS_OF_USER, now);
	for (int i = 0; i <= ATTEMPTS_DEBTORS_MAX; i++)
		attempts_count(&a, NUM(i), "", 1, now);
	assert_int_equal(a.users.n, ATTEMPTS_DEBTORS_MAX);
	assert_int_equal(attempts_wait_us(&a, "anna", "", now), ATTEMPT_OF_USER_US);
	assert_int_equal(attempts_wait_us(&a, "bob", "", now), 0);
}

static void test_ipv6_counts_by_network(void **state)
{
	_cleanup_(attempts_free) struct attempts a = { 0 };

	(void)state;
	attempts_count(&a, "", "2001:db8::1", ATTEMPTS_OF_ADDRESS, now);
	attempts_count(&a, "", "::ffff:192.0.2.1", ATTEMPTS_OF_ADDRESS, now);
	assert_int_equal(attempts_wait_us(&a, "", "2001:db8::2", now), ATTEMPT_OF_ADDRESS_US);
	assert_int_equal(attempts_wait_us(&a, "", "2001:db8:0:1::1", now), 0);
	assert_int_equal(attempts_wait_us(&a, "", "::ffff:192.0.2.2", now), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_full_table_keeps_the_large_debts),
		cmocka_unit_test(test_ipv6_counts_by_network),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
