/* SPDX-License-Identifier: Apache-2.0
 * Each template gives its golden file, which is recognised when a person hands it back. */
#include "kit/kit.h"

#include "base/mem.h"
#include "media/answers.h"
#include "media/static_ip.h"
#include "media/unattend.h"

#include <stdio.h>
#include <string.h>

#define HEAD "AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYH"
#define TAIL "CAkKCwwNDg8QERITFBUWFxgZGhscHR4f"
#define KEY  "ssh-ed25519 " HEAD TAIL

static void test_templates(void **state)
{
	_cleanup_(login_free) struct login l = { .hostname = "web1.example.org", .user = "anna" };
	const struct answers_input in = { .login = &l,
					  .tree = "https://example.org:8443/os/dists/stable",
					  .agent = true };

	(void)state;
	assert_int_equal(login_add_keys(&l, KEY " anna@pc", NULL), 0);
	for (enum answers_kind kind = 0; kind < ANSWERS_KIND_MAX; kind++) {
		_cleanup_(buf_free) struct buf text = { 0 }, name = { 0 };

		if (!answers_ways[kind].write || kind == ANSWERS_UNATTEND)
			continue;
		answers_ways[kind].write(&in, &text);
		buf_printf(&name, "answers/%s", answers_ways[kind].name);
		kit_golden(name.data, text.data);
		assert_int_equal(answers_of_text(text.data, ANSWERS_OTHER), kind);
	}
}

static void test_windows(void **state)
{
	_cleanup_(login_free) struct login l = { .hostname = "desk", .user = "anna" };
	const struct answers_input desktop = { &l,           "",
					       "win11",      "Windows 11 Pro",
					       .uefi = true, .drivers = true };
	const struct answers_input server = { &l, "", "win2k22", "", .preview = true };
	_cleanup_(buf_free) struct buf text = { 0 };

	(void)state;
	assert_int_equal(login_set_password(&l, "<a&b>\n", NULL), 0);
	assert_null(unattend_obstacle(&desktop));
	unattend_write(&desktop, &text);
	kit_golden("answers/autounattend", text.data);
	assert_int_equal(answers_of_text(text.data, ANSWERS_OTHER), ANSWERS_UNATTEND);
	buf_clear(&text);
	unattend_write(&server, &text);
	kit_golden("answers/autounattend-server", text.data);
}

static void test_what_windows_refuses(void **state)
{
	const struct {
		struct login login;
		const char *os, *why;
	} rows[] = {
		{ { "desk", "anna", .password = (char[]){ "a" } }, "win7", "--answers" },
		{ { "desk", "anna", .password = NULL }, "win11", "not its hash" },
		{ { "desk", "anna", .password = (char[]){ "a\1" } }, "win11", "control" },
		{ { "sixteen-letters1", "anna", .password = (char[]){ "a" } },
		  "win11",
		  "--hostname" },
		{ { "101", "anna", .password = (char[]){ "a" } }, "win11", "--hostname" },
		{ { "Anna", "anna", .password = (char[]){ "a" } }, "win11", "--user" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct answers_input in = { &rows[i].login, "", rows[i].os, .edition = "" };

		assert_non_null(strstr(unattend_obstacle(&in) ?: "", rows[i].why));
	}
}

static void test_autoinstall_gets_its_header(void **state)
{
	static const char whole[] = "#cloud-config\nautoinstall:\n  version: 1\n";
	static const char *const rows[][2] = {
		{ whole, whole },
		{ "autoinstall:\n  version: 1\n", whole },
		{ "---\nversion: 1\n...\n", whole },
		{ "version: 1", whole },
		{ "#include\nhttp://example.org/\n", NULL },
		{ "## template: jinja\n#cloud-config\nautoinstall:\n", NULL },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		_cleanup_(buf_free) struct buf text = { 0 };

		buf_str(&text, rows[i][0]);
		answers_wrap_autoinstall(&text);
		assert_string_equal(text.data, rows[i][1] ?: rows[i][0]);
	}
}

static void test_seed_of_an_instance(void **state)
{
	static const struct static_ip good = { "192.0.2.7/24,2001:DB8::7/64", "fe80::1, 192.0.2.1",
					       "192.0.2.53" };
	static const struct static_ip bad[] = {
		{ "", NULL, NULL },
		{ "192.0.2.7", NULL, NULL },
		{ "192.0.2.7/33", NULL, NULL },
		{ "192.0.2.7/24,", NULL, NULL },
		{ "192.0.2.0/24", NULL, NULL },
		{ "192.0.2.127/25", NULL, NULL },
		{ "192.0.2.7/25", "192.0.2.129", NULL },
		{ "192.0.2.7/24", "192.0.2.7", NULL },
		{ "192.0.2.7/24", "192.0.2.1,192.0.2.2", NULL },
		{ "192.0.2.7/24", "fe80::1", NULL },
		{ "192.0.2.7/24", NULL, "ns.example.org" },
	};
	_cleanup_(buf_free) struct buf text = { 0 }, users = { 0 };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_int_equal(static_ip_write(&bad[i], "", &text, NULL), -EINVAL);
	assert_int_equal(static_ip_write(&good, "52:00:00:00:00:01", &text, NULL), 0);
	kit_golden("answers/network-config", text.data);
	answers_keep_users(&users);
	kit_golden("answers/cloud-init-instance", users.data);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_templates),
		cmocka_unit_test(test_windows),
		cmocka_unit_test(test_what_windows_refuses),
		cmocka_unit_test(test_autoinstall_gets_its_header),
		cmocka_unit_test(test_seed_of_an_instance),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
