/* SPDX-License-Identifier: Apache-2.0
 * On one bridge a MAC address belongs to one guest. The specifications here come from spec_print,
 * since policy relies on the form that it writes. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "spec/spec.h"

#include <string.h>

#define MAC "52:54:00:00:00:ab"

/* The address is that of the second NIC, and the kernel's command line looks like a NIC. */
static int define(struct arena *a, const char *name, const char *bridge, const char *mac)
{
	struct command c = { .kind = CMD_GUEST_DEFINE, .guest = mem_new(struct guest) };
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	struct buf text = { 0 };

	buf_printf(&text,
		   "{\"name\":\"%s\",\"memory_mib\":64,\"kernel\":\"/k\","
		   "\"cmdline\":\"{\\\"bridge\\\":\\\"x\\\",\\\"mac\\\":\\\"y\\\"}\","
		   "\"nics\":[{\"bridge\":\"br0\"}, {\"mac\": \"%s\", \"bridge\": \"%s\"}]}",
		   name, mac, bridge);
	assert_int_equal(spec_parse(buf_cstr(&text), text.len, &spec, &a->err), 0);
	spec->uuid.b[0] = (uint8_t)name[0];
	spec_complete(spec);
	buf_clear(&text);
	spec_print(spec, &text);
	*c.guest = (struct guest){ .uuid = spec->uuid, .memory_mib = 64, .spec = buf_take(&text) };
	STRCPY(c.guest->name, name);
	return arena_apply(a, &c);
}

static void test_taken_and_freed(void **state)
{
	struct arena *a = arena_new(3, false);

	(void)state;
	a->m->level = 5;
	assert_int_equal(define(a, "a", "br0", MAC), 0);
	assert_int_equal(define(a, "b", "br0", "52:54:00:00:00:AB"), -EEXIST);
	assert_non_null(strstr(a->err.text, "guest a has the MAC address " MAC " on br0"));
	assert_int_equal(define(a, "b", "br1", MAC), 0);
	assert_int_equal(define(a, "a", "br1", MAC), -EEXIST);
	assert_int_equal(define(a, "a", "br2", MAC), 0);
	assert_int_equal(define(a, "c", "br0", MAC), 0);
	assert_int_equal(arena_kind(a, CMD_GUEST_UNDEFINE, "b", 0), 0);
	assert_int_equal(define(a, "d", "br1", MAC), 0);
	arena_free(a);
}

static void test_twins_of_level_4_stay(void **state)
{
	struct arena *a = arena_new(3, false);

	(void)state;
	a->m->level = 4;
	assert_int_equal(define(a, "a", "br0", MAC), 0);
	assert_int_equal(define(a, "b", "br0", MAC), 0);
	a->m->level = 5;
	assert_int_equal(define(a, "b", "br0", MAC), 0);
	assert_int_equal(define(a, "c", "br0", MAC), -EEXIST);
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_taken_and_freed),
		cmocka_unit_test(test_twins_of_level_4_stay),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
