/* SPDX-License-Identifier: Apache-2.0
 * A seal opens only with its key and its plain text. */
#include "kit/kit.h"

#include "base/mem.h"
#include "backup/seal.h"

#include <string.h>

/* The key is that of Python's hashlib.scrypt with the same costs. Stored files depend on it. */
static void test_the_key_never_changes(void **state)
{
	char key[SEAL_KEY_SIZE];

	(void)state;
	assert_true(seal_derive("correct horse", "000102030405060708090a0b0c0d0e0f", key));
	assert_string_equal(key,
			    "4c6bc95145350a07e4000e6b475195a0b9c727c25a0517bbc2ac76edc10e426c");
	assert_false(seal_derive("correct horse", "0001", key));
}

static void test_any_change_is_found(void **state)
{
	static const char
		key[] = "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff",
		other[] = "10112233445566778899aabbccddeeff00112233445566778899aabbccddeeff";
	_cleanup_(mem_freep) char *sealed = seal_close(key, "plain", "secret"),
				  *again = seal_close(key, "plain", "secret"),
				  *opened = seal_open(key, "plain", sealed);

	(void)state;
	assert_string_equal(opened, "secret");
	assert_string_not_equal(sealed, again);
	assert_null(seal_open(other, "plain", sealed));
	assert_null(seal_open(key, "plaim", sealed));
	for (size_t i = strlen(sealed); i-- > 0;) {
		char was = sealed[i];

		sealed[i] = was == '0' ? '1' : '0';
		assert_null(seal_open(key, "plain", sealed));
		sealed[i] = was;
		again[i] = '\0';
		assert_null(seal_open(key, "plain", again));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_the_key_never_changes),
					    cmocka_unit_test(test_any_change_is_found) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
