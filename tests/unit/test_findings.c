/* SPDX-License-Identifier: Apache-2.0
 * The lines of a host's update program give its needs, and a short list for people. */
#include "kit/kit.h"

#include "update/findings.h"

static void test_lines(void **state)
{
	static const struct {
		const char *text, *packages;
		uint32_t needs;
		size_t bad_line;
	} cases[] = {
		{ "", "", 0, 0 },
		{ "reboot\n", "", NEEDS_REBOOT, 0 },
		{ "\r\n keep\tvim 9.0\r\nempty qemu", "qemu, vim", NEEDS_INSTALL | NEEDS_EMPTY, 0 },
		{ "keep a\nkeep b\nkeep c\nkeep d\nreboot e\n", "e, a, b and 2 more",
		  NEEDS_INSTALL | NEEDS_REBOOT, 0 },
		{ "keep a\nemtpy b\nkeep\n", "a", NEEDS_INSTALL, 2 },
		{ "keep \xff\n", "", 0, 1 },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct findings f = findings_read(cases[i].text);

		assert_string_equal(f.packages.text, cases[i].packages);
		assert_int_equal(f.needs, cases[i].needs);
		assert_int_equal(f.bad_line, cases[i].bad_line);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_lines) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
