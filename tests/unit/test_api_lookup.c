/* SPDX-License-Identifier: Apache-2.0
 * Methods that look records up: filtered answers hold only what was asked for, and a MAC address
 * that is taken is refused at any level. */
#include "api_kit.h"

#define NICS "\"nics\":[{\"bridge\":\"br0\",\"mac\":\"52:54:00:00:00:01\"}]"

static void test_filters(void **state)
{
	static const char *const names[] = { "db1", "mail1", "web1" };
	static const struct {
		const char *method, *params, *named;
	} rows[] = {
		{ "volume.list", "{}", "db1 mail1 web1" },
		{ "volume.list", "{\"pool\":\"default\",\"name\":\"db1\"}", "db1" },
		{ "volume.list", "{\"pool\":\"default\",\"name\":\"none\"}", "" },
		{ "volume.list", "{\"pool\":\"other\"}", "" },
		{ "volume.list", "{\"name\":\"db1\"}", "db1" },
		{ "volume.list", "{\"guest\":\"web1\"}", "web1" },
		{ "volume.list", "{\"guest\":\"none\"}", "" },
		{ "outline", "{}", "db1 mail1 web1" },
		{ "outline", "{\"brief\":true}", "web1" },
		{ "outline", "{\"brief\":true,\"guest\":\"db1\"}", "db1 web1" },
		{ "outline", "{\"brief\":true,\"guest\":\"none\"}", "web1" },
	};
	struct fixture *f = *state;
	char key[VOLUME_KEY_SIZE];

	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		volume_key("default", names[i], key);
		add_volume(f->engine.model, key, names[i]);
		add_guest(f->engine.model, names[i], strcmp(names[i], "web1") ? 0 : 1);
	}
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		request(f, rows[i].method, rows[i].params);
		assert_reply(f, "\"ok\":true");
		for (size_t k = 0; k < ARRAY_SIZE(names); k++)
			assert_int_equal(!strstr(buf_cstr(&f->reply), names[k]),
					 !strstr(rows[i].named, names[k]));
	}
}

static void test_mac_is_taken(void **state)
{
	struct fixture *f = *state;
	struct guest *g = add_guest(f->engine.model, "web1", 0);

	free(g->spec);
	g->spec = mem_strdup("{" NICS "}");
	lookup_rebuild(f->engine.model);
	request(f, "guest.define", "{\"spec\":{\"name\":\"db1\",\"memory_mib\":64," NICS "}}");
	assert_refused(f, reply_code_of_errno(-EEXIST), "guest web1 has the MAC address");
}

/* The pages hold each guest once, also if the name at which one ended is gone. */
static void test_pages(void **state)
{
	static const struct {
		const char *params;
		int first, last;
	} pages[] = {
		{ "{}", 100, 149 },
		{ "{\"name\":\"g149\"}", 150, 169 },
		{ "{\"name\":\"g149-gone\"}", 150, 169 },
		{ "{\"name\":\"g169\"}", 0, 0 },
	};
	struct fixture *f = *state;
	char name[16];

	for (int n = 100; n < 170; n++) {
		snprintf(name, sizeof(name), "g%d", n);
		add_guest(f->engine.model, name, 0);
	}
	for (size_t i = 0; i < ARRAY_SIZE(pages); i++) {
		request(f, "guest.page", pages[i].params);
		assert_reply(f, pages[i].first ? "\"next_spec\"" : "\"result\":[]");
		for (int n = 100; n < 170; n++) {
			snprintf(name, sizeof(name), "\"g%d\"", n);
			assert_int_equal(strstr(buf_cstr(&f->reply), name) != NULL,
					 n >= pages[i].first && n <= pages[i].last);
		}
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_filters, setup, teardown),
		cmocka_unit_test_setup_teardown(test_pages, setup, teardown),
		cmocka_unit_test_setup_teardown(test_mac_is_taken, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
