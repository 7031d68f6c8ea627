/* SPDX-License-Identifier: Apache-2.0
 * Every role tries every method of the table. So a new method shows in the golden matrix, and a
 * user with a group tries it on another group's guest. */
#include "api_kit.h"

#include "ctl/rights.h"
#include "ctl/sum.h"

#include <jansson.h>

#define SECRET "domus_1"

/* A name is that of the guest in question unless it has a value here. */
static const char *const values[][2] = {
	{ "size", "4096" },      { "after", "0" },
	{ "at", "0" },           { "index", "1" },
	{ "level", "1" },        { "device", "1" },
	{ "version", "1" },      { "node", "\"n1\"" },
	{ "facts", "{}" },       { "params", "{}" },
	{ "command", "{}" },     { "keys", "\"a\"" },
	{ "kind", "\"guest\"" }, { "path", "\"/etc/shadow\"" },
};

static void add_user(struct model *m, const char *name, enum user_role role, const char *groups)
{
	struct user *u = vec_add(&m->users);

	STRCPY(u->name, name);
	STRCPY(u->grant.groups, groups);
	u->grant.role = role;
	u->is_unix = true;
}

static void add_grouped(struct model *m, const char *name, const char *group)
{
	struct guest *g = add_guest(m, name, 1);

	STRCPY(g->group, group);
	free(g->spec);
	g->spec = mem_strdup("{\"cmdline\":\"password=sesame\"}");
	add_event(m, name, notice_store(9, NOTICE(GUEST_DEFINED)).text);
	add_volume(m, SAY("default/", name), name);
	vec_push(&m->past_tasks, ((struct task){ .id = m->past_tasks.n + 1,
						 .kind = TASK_MIGRATE,
						 .object.type = OBJECT_GUEST }));
	STRCPY(m->past_tasks.v[m->past_tasks.n - 1].object.name, name);
}

static struct fixture *begin(const char *account, enum role host_role)
{
	struct fixture *f;
	struct model *m;

	setup((void **)&f);
	m = f->engine.model;
	m->level = USER_LEVEL;
	for (enum user_role role = 0; role < USER_ROLE_MAX; role++)
		add_user(m, user_role_text(role), role, "");
	add_user(m, "limited", USER_USER, "shop,lab");
	add_grouped(m, "theirs", "bank");
	add_grouped(m, "ours", "shop");
	f->peer = (struct peer){ .uid = host_role == ROLE_ROOT ? 0 : 1000, .host_role = host_role };
	STRCPY(f->peer.account, account);
	return f;
}

static void end(struct fixture *f)
{
	teardown((void **)&f);
}

static void try_method(struct fixture *f, enum method method, const char *guest)
{
	_cleanup_(buf_free) struct buf params = { 0 };
	const char *quoted = SAY("\"", guest, "\"");

	buf_str(&params, "{");
	for (const char *const *name = method_params(method); *name; name++) {
		const char *value =
			strncmp(method_text(method), "task.", 5) != 0 || strcmp(*name, "id") != 0
				? quoted
				: "1";

		for (size_t i = 0; i < ARRAY_SIZE(values); i++)
			value = strcmp(values[i][0], *name) ? value : values[i][1];
		if (!strchr(*name, '?'))
			buf_printf(&params, "%s\"%s\":%s", params.len > 1 ? "," : "", *name, value);
	}
	buf_str(&params, "}");
	request(f, method_text(method), params.data);
}

static bool has(const struct fixture *f, const char *text)
{
	return strstr(buf_cstr(&f->reply), text);
}

static void test_matrix(void **state)
{
	static const struct {
		const char *account;
		enum role host_role;
	} callers[] = { { "nobody", 0 }, { "viewer", 0 },      { "limited", 0 },
			{ "user", 0 },   { "operator", 0 },    { "group", ROLE_HOSTS },
			{ "admin", 0 },  { "root", ROLE_ROOT } };
	_cleanup_(buf_free) struct buf matrix = { 0 };

	(void)state;
	buf_str(&matrix, "Who is not denied a method, if any path is /etc/shadow.\n");
	for (enum method method = 0; method < METHOD_MAX; method++) {
		buf_printf(&matrix, "%-22s", method_text(method));
		for (size_t i = 0; i < ARRAY_SIZE(callers); i++) {
			struct fixture *f = begin(callers[i].account, callers[i].host_role);

			try_method(f, method, "ours");
			if (!has(f, "\"code\":\"denied\""))
				buf_printf(&matrix, " %s", callers[i].account);
			if (i < 4 && has(f, "sesame"))
				fail_msg("%s shows a command line to %s", method_text(method),
					 callers[i].account);
			end(f);
		}
		buf_str(&matrix, "\n");
	}
	kit_golden("rights.txt", matrix.data);
}

/* The answer is the same as for a guest that does not exist. */
static void test_another_groups_guest(void **state)
{
	(void)state;
	for (enum method method = 0; method < METHOD_MAX; method++) {
		struct fixture *f = begin("limited", ROLE_NONE),
			       *without = begin("limited", ROLE_NONE);
		struct model *m = without->engine.model;

		lookup_remove_guest(m, model_guest(m, "theirs"));
		map_remove(m->guests, "theirs");
		try_method(f, method, "theirs");
		try_method(without, method, "theirs");
		assert_string_equal(buf_cstr(&f->reply), buf_cstr(&without->reply));
		if (f->engine.done && method_role(method) != ROLE_OWN)
			fail_msg("%s makes a request for another group's guest",
				 method_text(method));
		if (has(f, "\"ok\":true") && (has(f, "theirs") || has(f, "bank")))
			fail_msg("%s shows %s", method_text(method), f->reply.data);
		end(f);
		end(without);
	}
}

static void test_own_guests_are_shown(void **state)
{
	static const enum method methods[] = { METHOD_GUEST_LIST, METHOD_GUEST_PAGE, METHOD_EVENTS,
					       METHOD_TASK_LIST };
	struct fixture *f = begin("limited", ROLE_NONE);

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(methods); i++) {
		try_method(f, methods[i], "ours");
		assert_reply(f, "\"ours\"");
	}
	model_guest(f->engine.model, "ours")->grouped = 11;
	try_method(f, METHOD_EVENTS, "ours");
	assert_reply(f, "\"events\":[],\"last\":2");
	try_method(f, METHOD_GUEST_SHOW, "ours");
	assert_false(has(f, "ordered by root"));
	request(f, "guest.start", "{\"name\":\"ours\",\"force\":true}");
	assert_refused(f, REPLY_DENIED, "role operator");
	f->engine.status.current = false;
	request(f, "guest.console", "{\"name\":\"ours\"}");
	assert_refused(f, REPLY_NOT_QUORATE, "");
	end(f);
}

static void test_the_time_before_the_group_is_hidden(void **state)
{
	(void)state;
	for (int is_limited = 0; is_limited <= 1; is_limited++) {
		struct fixture *f = begin(is_limited ? "limited" : "viewer", ROLE_NONE);
		struct guest *g = model_guest(f->engine.model, "ours");

		g->last_move = (struct last_move){ .index = 1, .time_us = 7001 };
		vec_push(&g->failures, ((struct failure){ .node = 1, .time_us = 7002 }));
		g->grouped_us = 7003;
		vec_push(&g->failures, ((struct failure){ .node = 1, .time_us = 7004 }));
		try_method(f, METHOD_GUEST_SHOW, "ours");
		assert_int_equal(has(f, ":7001"), !is_limited);
		assert_int_equal(has(f, ":7002"), !is_limited);
		assert_true(has(f, ":7004"));
		end(f);
	}
}

static void ask_with_token(struct fixture *f, const char *method, const char *params)
{
	send(f, SAY("{\"method\":\"", method, "\",\"token\":\"", SECRET, "\",\"params\":", params,
		    "}"));
}

static void test_a_token_has_no_more_than_its_user(void **state)
{
	struct fixture *f = begin("root", ROLE_ROOT);
	struct model *m = f->engine.model;
	struct user *u = user_find(m, "operator");

	(void)state;
	ask_with_token(f, "whoami", "{}");
	assert_refused(f, REPLY_DENIED, "unknown");
	vec_push(&m->tokens, ((struct user_token){ "operator",
						   "t",
						   sum_of_text(SECRET),
						   { USER_USER, "shop,bank" },
						   0,
						   100 }));
	ask_with_token(f, "whoami", "{}");
	assert_reply(f, "\"groups\":[\"shop\",\"bank\"],\"name\":\"operator\",\"role\":\"user\"");
	ask_with_token(f, "token.create", "{\"name\":\"stronger\"}");
	assert_refused(f, REPLY_DENIED, "only delete itself");
	u->grant = (struct grant){ USER_VIEWER, "lab,bank" };
	ask_with_token(f, "whoami", "{}");
	assert_reply(f, "\"groups\":[\"bank\"],\"name\":\"operator\",\"role\":\"viewer\"");
	u->grant = (struct grant){ USER_VIEWER, "ban" };
	ask_with_token(f, "whoami", "{}");
	assert_refused(f, REPLY_DENIED, "none of this token's groups");
	f->engine.status.clock_us = 100;
	ask_with_token(f, "whoami", "{}");
	assert_refused(f, REPLY_DENIED, "has expired");
	end(f);
}

static void test_an_admin_names_no_path(void **state)
{
	static const struct {
		const char *method, *params;
		bool is_denied;
	} cases[] = {
		{ "image.import", "\"path\":\"https://m/pub/a.img\"", false },
		{ "image.import", "\"path\":\"https://m/pub/../a.img\"", true },
		{ "image.import", "\"path\":\"https://m/pub/%2e%2e/a.img\"", true },
		{ "image.import", "\"path\":\"https://m/public/a.img\"", true },
		{ "image.import", "\"path\":\"/bin/true\"", true },
		{ "backup.import", "\"repository\":\"nas\",\"path\":\"/nas/g/1/disk0.qcow2\"",
		  false },
		{ "backup.import", "\"repository\":\"nas\",\"path\":\"/nas/../x/disk0.qcow2\"",
		  true },
		{ "backup.import", "\"repository\":\"nas\",\"path\":\"/nasty/g/1/disk0.qcow2\"",
		  true },
		{ "backup.import", "\"path\":\"/nas/g/1/disk0.qcow2\"", true },
		{ "alert.set", "\"program\":\"/bin/true\"", false },
		{ "alert.set", "\"program\":\"/bin/true2\"", true },
		{ "alert.set",
		  "\"program\":\"mail\",\"params\":{\"to\":\"a\",\"sendmail\":\"/bin/sh\"}", true },
		{ "alert.set",
		  "\"program\":\"webhook\",\"params\":{\"url\":\"https://m/pub/hook\"}", false },
		{ "alert.set", "\"program\":\"webhook\",\"params\":{\"url\":\"https://other/\"}",
		  true },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct fixture *f = begin("admin", ROLE_NONE);
		struct model *m = f->engine.model;

		vec_push(&m->allowed, (struct allowed){ "https://m/pub/" });
		vec_push(&m->allowed, (struct allowed){ "/bin/true" });
		vec_push(&m->repositories, ((struct repository){ .name = "nas", .path = "/nas" }));
		request(f, cases[i].method, SAY("{\"name\":\"new\",", cases[i].params, "}"));
		if (has(f, "\"code\":\"denied\"") != cases[i].is_denied)
			fail_msg("%s %s: %s", cases[i].method, cases[i].params,
				 buf_cstr(&f->reply));
		end(f);
	}
}

static void test_an_admin_restores_no_kernel(void **state)
{
	struct fixture *f = begin("admin", ROLE_NONE);

	(void)state;
	request(f, "guest.restore",
		"{\"spec\":{\"name\":\"new\",\"memory_mib\":64,\"kernel\":\"/etc/shadow\"}}");
	assert_refused(f, REPLY_DENIED, "kernel");
	request(f, "guest.restore",
		"{\"spec\":{\"name\":\"new\",\"memory_mib\":64},\"schedule\":{\"place\":\"/"
		"etc\"}}");
	assert_refused(f, REPLY_DENIED, "no repository");
	end(f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_matrix),
		cmocka_unit_test(test_another_groups_guest),
		cmocka_unit_test(test_own_guests_are_shown),
		cmocka_unit_test(test_the_time_before_the_group_is_hidden),
		cmocka_unit_test(test_a_token_has_no_more_than_its_user),
		cmocka_unit_test(test_an_admin_names_no_path),
		cmocka_unit_test(test_an_admin_restores_no_kernel),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
