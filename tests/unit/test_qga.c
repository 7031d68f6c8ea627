/* SPDX-License-Identifier: Apache-2.0
 * The dialogue with a guest's agent: an honest one, one that blocks commands, and a hostile one. */
#include "kit/kit.h"

#include "base/mem.h"
#include "qemu/qga.h"

#include <string.h>

#define SYNC    "{\"return\": 42}\n"
#define BLOCKED "{\"error\": {\"class\": \"CommandNotFound\"}}\n"

struct fixture {
	struct qga q;
	struct buf asked;
};

static void end(struct fixture *f)
{
	qga_clear(&f->q);
	buf_free(&f->asked);
}

static void begin(struct fixture *f)
{
	*f = (struct fixture){ 0 };
	qga_begin(&f->q, 42, false, &f->asked);
}

/* Byte by byte, as a slow guest writes. */
static bool says(struct fixture *f, const char *text)
{
	bool goes_on = true;

	buf_clear(&f->asked);
	for (; *text; text++)
		goes_on = qga_feed(&f->q, text, 1, &f->asked);
	return goes_on;
}

static void test_an_honest_agent(void **state)
{
	_cleanup_(end) struct fixture f;
	const struct guest_info *info = &f.q.info;
	char text[ADDRESS_TEXT_SIZE];

	(void)state;
	begin(&f);
	assert_true(says(&f, "{\"return\": {\"host-name\": \"late\"}}\n{\"return\": 41}\n"));
	assert_true(f.q.heard && !f.q.in_sync && !f.asked.len);
	assert_true(says(&f, SYNC));
	assert_string_equal(f.asked.data, "{\"execute\":\"guest-get-host-name\"}\n");
	says(&f, "{\"return\": {\"host-name\": \"web1\"}}\n");
	says(&f, "{\"return\": {\"pretty-name\": \"Debian 12\", \"kernel-release\": \"6.1\"}}\n");
	says(&f,
	     "{\"return\": [{\"ip-addresses\": [{\"ip-address\": \"127.0.0.1\"}, "
	     "{\"ip-address\": \"::1\"}]}, {\"hardware-address\": \"52:54:00:00:00:0A\", "
	     "\"ip-addresses\": [{\"ip-address\": \"10.0.0.5\"}, {\"ip-address\": \"fe80::1\"}, "
	     "{\"ip-address\": \"2001:db8::5\"}, {\"ip-address\": \"10.0.0.5\"}]}]}\n");
	assert_false(says(&f, "{\"return\": [{\"type\": \"squashfs\", \"total-bytes\": 5}, "
			      "{\"mountpoint\": \"/\", \"type\": \"ext4\", \"total-bytes\": 9, "
			      "\"used-bytes\": 4}]}\n"));
	assert_string_equal(info->hostname, "web1");
	assert_string_equal(info->os, "Debian 12");
	assert_string_equal(info->kernel, "6.1");
	assert_int_equal(info->n_addresses, 2);
	assert_string_equal(address_text(&info->addresses[0], text), "10.0.0.5");
	assert_string_equal(address_text(&info->addresses[1], text), "2001:db8::5");
	assert_int_equal(info->addresses[0].mac[5], 10);
	assert_int_equal(info->n_filesystems, 1);
	assert_int_equal(info->filesystems[0].used_bytes, 4);
}

static void test_a_blocked_command_costs_only_its_answer(void **state)
{
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	assert_false(says(&f, SYNC BLOCKED "{\"return\": {\"name\": \"BSD\"}}\n" BLOCKED BLOCKED));
	assert_string_equal(f.q.info.hostname, "");
	assert_string_equal(f.q.info.os, "BSD");
}

static void test_hostile_values(void **state)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	buf_str(&text, SYNC "{\"return\": {\"host-name\": \"\\u001b[2J\\u009b\\n.");
	for (int i = 0; i < 200; i++)
		buf_str(&text, "\xc3\xa4");
	buf_str(&text, "\"}}\n{\"return\": {\"name\": \"deep\", \"a\": [[[[[[[[1]]]]]]]]}}\n");
	buf_str(&text, "{\"return\": [{\"ip-addresses\": [{\"ip-address\": \"1.2.3.4; reboot\"}");
	for (int i = 1; i < 100; i++)
		buf_printf(&text, ", {\"ip-address\": \"10.0.0.%d\"}", i);
	buf_str(&text, "]}]}\n{\"return\": [{\"total-bytes\": -1}, "
		       "{\"total-bytes\": 5, \"used-bytes\": 6}]}\n");
	assert_false(says(&f, text.data));
	assert_memory_equal(f.q.info.hostname, "?[2J??.\xc3\xa4", 9);
	assert_int_equal(strlen(f.q.info.hostname), 127);
	assert_string_equal(f.q.info.os, "");
	assert_int_equal(f.q.info.n_addresses, GUEST_ADDRESSES_MAX);
	assert_int_equal(f.q.info.addresses[0].bytes[0], 10);
	assert_int_equal(f.q.info.n_filesystems, 1);
	assert_int_equal(f.q.info.filesystems[0].used_bytes, 5);
}

static void test_a_flood_ends_the_dialogue(void **state)
{
	static const char *const floods[] = { "x", "\n" };
	static const size_t limits[] = { QGA_BYTES_MAX, QGA_LINES_MAX };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(floods); i++) {
		_cleanup_(end) struct fixture f;

		begin(&f);
		for (size_t n = 0; says(&f, floods[i]); n++)
			assert_true(n < limits[i]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_an_honest_agent),
		cmocka_unit_test(test_a_blocked_command_costs_only_its_answer),
		cmocka_unit_test(test_hostile_values),
		cmocka_unit_test(test_a_flood_ends_the_dialogue),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
