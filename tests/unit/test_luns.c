/* SPDX-License-Identifier: Apache-2.0
 * Which serial numbers tell a disk from all others. */
#include "kit/kit.h"

#include "iscsi/luns.h"

/* Blanks around it do not count; the same number of another vendor is another disk. */
static void test_identity(void **state)
{
	char one[17], same[17], other[17];

	(void)state;
	assert_true(luns_identity("LIO-ORG ", "f0d8a7c2-11", one));
	assert_true(luns_identity("LIO-ORG", "  f0d8a7c2-11 ", same));
	assert_true(luns_identity("SYNOLOGY", "f0d8a7c2-11", other));
	assert_string_equal(one, same);
	assert_string_not_equal(one, other);
}

/* Two servers of these programs have disks with the same number. */
static void test_says_nothing(void **state)
{
	char identity[17];

	(void)state;
	assert_false(luns_identity("LIO-ORG", "   ", identity));
	assert_false(luns_identity("IET     ", "beaf11", identity));
	assert_false(luns_identity("FREEBSD ", "MYSERIAL   0", identity));
	assert_true(luns_identity("IET     ", "disk-4711", identity));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_identity),
					    cmocka_unit_test(test_says_nothing) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
