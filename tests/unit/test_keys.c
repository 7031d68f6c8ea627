/* SPDX-License-Identifier: Apache-2.0
 * Names of keys, and the keys that type a text. */
#include "kit/kit.h"

#include "base/mem.h"
#include "hypervisor/keys.h"

static void test_names(void **state)
{
	static const char *const bad[] = { "",        "-",  "ctrl-",         "f13",
					   "up down", "\"", "a-b-c-d-e-f-g", "key_" };
	struct chord chord;

	(void)state;
	assert_int_equal(keys_parse("KEY_LEFTCTRL-Alt+del", &chord), 0);
	assert_int_equal(chord.n, 3);
	assert_string_equal(chord.keys[0], "ctrl");
	assert_string_equal(chord.keys[2], "delete");
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_true(keys_parse(bad[i], &chord) < 0);
}

static void test_all_of_ascii_can_be_typed(void **state)
{
	char text[CHORD_TEXT_MAX];
	struct chord chord;

	(void)state;
	for (char c = ' '; c <= '~'; c++) {
		assert_int_equal(keys_of_char(c, text), 0);
		assert_int_equal(keys_parse(text, &chord), 0);
	}
	assert_string_equal(text, "shift-grave_accent");
	assert_true(keys_of_char('\xc3', text) < 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_names),
		cmocka_unit_test(test_all_of_ascii_can_be_typed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
