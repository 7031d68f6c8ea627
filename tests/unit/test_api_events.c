/* SPDX-License-Identifier: Apache-2.0
 * Events are paged, filtered and waited for. */
#include "api_kit.h"

static void test_events(void **state)
{
	struct fixture *f = *state;

	add_event(f->engine.model, "web1", "one");
	add_event(f->engine.model, "web1", "two");
	add_event(f->engine.model, "n1", "three");
	request(f, "events", "{}");
	assert_reply(f, "one");
	assert_reply(f, "\"last\":3");
	request(f, "events", "{\"after\":1,\"max\":1}");
	assert_reply(f, "\"seq\":2");
	assert_reply(f, "\"last\":2");
	assert_null(strstr(buf_cstr(&f->reply), "three"));
	request(f, "events", "{\"max\":1}");
	assert_reply(f, "three");
	request(f, "events", "{\"after\":3}");
	assert_reply(f, "\"events\":[],\"last\":3");
}

static void test_events_are_filtered(void **state)
{
	static const char *const cases[][2] = {
		{ "{\"subject\":\"web*\"}", "123" },
		{ "{\"subject\":\"web*\",\"max\":2}", "23" },
		{ "{\"subject\":\"web1\",\"after\":1,\"max\":1}", "3" },
		{ "{\"kind\":\"guest.*\",\"max\":1}", "2" },
		{ "{\"severity\":\"error\"}", "2" },
		{ "{\"severity\":\"error\",\"subject\":\"web1\"}", "" },
	};
	struct fixture *f = *state;

	add_event(f->engine.model, "web1", "one");
	add_event(f->engine.model, "web2", NOTICE(GUEST_RESET_FAILED, "two").packed);
	add_event(f->engine.model, "web1", "three");
	add_event(f->engine.model, "n1", "four");
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		_cleanup_(buf_free) struct buf found = { 0 };

		request(f, "events", cases[i][0]);
		for (const char *at = f->reply.data; (at = strstr(at, "\"seq\":")); at++)
			buf_char(&found, at[strlen("\"seq\":")]);
		assert_string_equal(buf_cstr(&found), cases[i][1]);
	}
	assert_reply(f, "\"events\":[],\"last\":4");
}

/* A wait ends with an event, a newer index, another status, or its time. */
static void test_events_wait(void **state)
{
	struct fixture *f = *state;

	add_event(f->engine.model, "web1", "one");
	request(f, "events.wait", "{\"after\":0}");
	assert_reply(f, "one");
	request(f, "events.wait", "{\"after\":1,\"timeout_ms\":500}");
	f->engine.watch(f->engine.watch_ctx);
	assert_string_equal(buf_cstr(&f->reply), "");
	run_ms(f, 500);
	assert_reply(f, "\"events\":[]");

	request(f, "events.wait", "{\"after\":1,\"index\":10}");
	assert_string_equal(buf_cstr(&f->reply), "");
	f->engine.model->index = 11;
	f->engine.watch(f->engine.watch_ctx);
	assert_reply(f, "\"index\":11");

	request(f, "events.wait", "{\"after\":1}");
	f->engine.status.current = false;
	f->engine.watch(f->engine.watch_ctx);
	assert_reply(f, "\"current\":false");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_API(test_events),
		WITH_API(test_events_are_filtered),
		WITH_API(test_events_wait),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
