/* SPDX-License-Identifier: Apache-2.0
 * Keys, passwords and names are taken as people save them, and nothing in them needs quoting. */
#include "kit/kit.h"

#include "base/mem.h"
#include "media/given.h"
#include "media/login.h"

#include <stdio.h>
#include <string.h>
#include <crypt.h>

#define HEAD "AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYH"
#define TAIL "CAkKCwwNDg8QERITFBUWFxgZGhscHR4f"
#define KEY  "ssh-ed25519 " HEAD TAIL

static void test_keys(void **state)
{
	static const char *const files[][2] = {
		{ "# mine\n\n  " KEY "\n", KEY },
		{ KEY " PC\\o'neil $x", KEY " PC_o_neil__x" },
		{ "---- BEGIN SSH2 PUBLIC KEY ----\nComment: \"a\\\nb\"\n" HEAD "\n" TAIL
		  "\n---- END SSH2 PUBLIC KEY ----\n",
		  KEY },
		{ "ssh-ed25519 " HEAD "\n", NULL },
		{ "from=\"10.0.0.1\" " KEY, NULL },
		{ "-----BEGIN OPENSSH PRIVATE KEY-----\n", NULL },
		{ "---- BEGIN SSH2 PUBLIC KEY ----\n", NULL },
		{ "\n", NULL },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		_cleanup_(login_free) struct login l = { 0 };

		assert_int_equal(login_add_keys(&l, files[i][0], NULL), files[i][1] ? 0 : -EINVAL);
		if (files[i][1])
			assert_string_equal(l.keys.v[0], files[i][1]);
	}
}

static void test_passwords_and_names(void **state)
{
	_cleanup_(login_free) struct login l = { 0 }, again = { 0 };

	(void)state;
	assert_int_equal(login_set_password(&l, "$6$ is mine\n\n", NULL), 0);
	assert_string_equal(crypt_rn("$6$ is mine", l.hash, &(struct crypt_data){ 0 },
				     sizeof(struct crypt_data)),
			    l.hash);
	assert_int_equal(login_set_password(&again, l.hash, NULL), 0);
	assert_string_equal(again.hash, l.hash);
	assert_int_equal(login_set_password(&l, "a\nb\n", NULL), -EINVAL);
	assert_int_equal(login_set_password(&l, "K\xe4se", NULL), -EINVAL);
	assert_int_equal(login_set_hostname(&l, "web-1.example.org", NULL), 0);
	assert_int_equal(login_set_hostname(&l, "web_1", NULL), -EINVAL);
	assert_int_equal(login_set_user(&l, "a\nb", NULL), -EINVAL);
	assert_int_equal(login_set_user(&l, "root", NULL), -EINVAL);
}

static void test_utf16(void **state)
{
	static const uint16_t xml[] = u"\ufeff<?xml encoding='UTF-16'?>\r\n\u00e4";
	_cleanup_(buf_free) struct buf whole = { 0 }, cut = { 0 };

	(void)state;
	buf_add(&whole, xml, sizeof(xml) - 2);
	assert_int_equal(given_clean(&whole, NULL), 0);
	assert_string_equal(whole.data, "<?xml encoding='UTF-8' ?>\n\xc3\xa4");
	buf_add(&cut, xml, sizeof(xml) - 3);
	assert_int_equal(given_clean(&cut, NULL), -EINVAL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_keys),
		cmocka_unit_test(test_passwords_and_names),
		cmocka_unit_test(test_utf16),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
