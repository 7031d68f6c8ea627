/* SPDX-License-Identifier: Apache-2.0
 * The API's methods about the ledger, and check: parts that come and go, whose they are, and who
 * may have them. */
#include "fake_engine.h"
#include "kit/kit.h"

#include "base/mem.h"
#include "ctl/api.h"
#include "proto/methods.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct fixture {
	struct venv *venv;
	struct engine engine;
	struct api *api;
	struct peer peer;
	struct buf reply;
	char other;	/* its address is another client's */
};

#define CLIENT(f) ((struct ipc_client *)&(f)->peer)
#define OTHER(f)  ((struct ipc_client *)&(f)->other)

static void on_reply(void *ctx, struct ipc_client *client, const char *text, size_t len)
{
	struct fixture *f = ctx;

	(void)client;
	buf_clear(&f->reply);
	buf_add(&f->reply, text, len);
}

static int setup(void **state)
{
	struct fixture *f = mem_new(struct fixture);
	struct env env;

	f->venv = venv_new(1);
	env = venv_env(f->venv);
	f->engine.model = model_new();
	STRCPY(f->engine.model->cluster, "lab");
	f->engine.voters = (struct ledger_voters){
		.v = { { .node = 1, .votes = 1, .name = "n1", .store = { { 1 } } }, { .node = 2, .votes = 1, .name = "n2", .store = { { 2 } } } }, .n = 2
	};
	f->engine.status = (struct engine_status){
		.ledger = { .role = LEDGER_VOTER, .open = true, .term = 2, .leader = 1, .applied = 10, .committed = 10, .last = 11, .snapshot = 4 },
		.node = 1, .node_name = "n1", .current = true
	};
	f->engine.details = (struct ledger_details){ .first = 5, .entries = 7, .bytes = 700, .durable = 11, .promised = 2, .snapshot_term = 1,
						     .snapshot_bytes = 300, .voters = { { .here = true, .acked = 11 } } };
	f->engine.alarm = "the disk is slow";
	f->peer = (struct peer){ .uid = 0, .account = "root", .host_role = ROLE_ROOT };
	f->api = api_new(&env, &f->engine, on_reply, f);
	*state = f;
	return 0;
}

static int teardown(void **state)
{
	struct fixture *f = *state;

	api_free(f->api);
	model_free(f->engine.model);
	venv_free(f->venv);
	buf_free(&f->engine.import);
	buf_free(&f->engine.notes);
	buf_free(&f->reply);
	mem_freep(&f);
	return 0;
}

static void request_of(struct fixture *f, struct ipc_client *client, const char *method, const char *params)
{
	struct buf text = { 0 };

	buf_clear(&f->reply);
	buf_str(&text, "{\"id\":1,\"method\":\"");
	buf_str(&text, method);
	buf_str(&text, "\",\"params\":");
	buf_str(&text, params);
	buf_str(&text, "}");
	api_request(f->api, client, &f->peer, buf_cstr(&text), text.len);
	buf_free(&text);
}

static void request(struct fixture *f, const char *method, const char *params)
{
	request_of(f, CLIENT(f), method, params);
}

static void assert_says(struct fixture *f, const char *text)
{
	if (!strstr(buf_cstr(&f->reply), text))
		fail_msg("no %s in %.500s", text, buf_cstr(&f->reply));
}

static void test_status(void **state)
{
	struct fixture *f = *state;

	request(f, "ledger.status", "{}");
	kit_golden("api_ledger.txt", buf_cstr(&f->reply));
}

/* All of it comes, in parts; more than there is does not. That it was exported is told to all. */
static void test_export(void **state)
{
	struct fixture *f = *state;

	f->engine.exported = PROTO_EXPORT_PART + 3;
	request(f, "ledger.export.part", "{\"at\":0}");
	assert_says(f, "\"code\":\"refused\"");
	request(f, "ledger.export", "{}");
	assert_says(f, "\"snapshot_bytes\":1048579,\"state_bytes\":2");
	assert_string_equal(buf_cstr(&f->engine.notes), "ledger exported at index 40, by root\n");
	request(f, "ledger.export.part", "{\"at\":0}");
	assert_true(f->reply.len > 2 * PROTO_EXPORT_PART);
	assert_says(f, "\"data\":\"00010203");
	request(f, "ledger.export.part", "{\"at\":1048576}");
	assert_says(f, "\"data\":\"000102\"");
	request(f, "ledger.export.part", "{\"at\":0,\"state\":true}");
	assert_says(f, "\"data\":\"7b7d\"");
	request(f, "ledger.export.part", "{\"at\":1048580}");
	assert_says(f, "\"code\":\"refused\"");
	f->engine.exported = 0;
	request(f, "ledger.export", "{}");
	assert_says(f, "knows of no cluster");
}

/* One client's is nobody else's, and ends with it. */
static void test_export_is_its_clients(void **state)
{
	struct fixture *f = *state;

	f->engine.exported = 3;
	request(f, "ledger.export", "{}");
	request_of(f, OTHER(f), "ledger.export", "{}");
	assert_says(f, "\"code\":\"busy\"");
	request_of(f, OTHER(f), "ledger.export.part", "{\"at\":0}");
	assert_says(f, "\"code\":\"refused\"");
	api_gone(f->api, CLIENT(f));
	request_of(f, OTHER(f), "ledger.export", "{}");
	assert_says(f, "\"ok\":true");
}

/* Passwords are in it, and it makes clusters: root's alone. */
static void test_for_root_only(void **state)
{
	static const char *const methods[] = { "ledger.export", "ledger.export.part", "ledger.import", "ledger.import.part",
						 "ledger.force" };
	struct fixture *f = *state;

	f->peer.host_role = ROLE_HOSTS;
	for (size_t i = 0; i < ARRAY_SIZE(methods); i++) {
		request(f, methods[i], "{}");
		assert_says(f, "permission denied");
	}
	request(f, "ledger.status", "{}");
	assert_says(f, "\"ok\":true");
}

static void test_import(void **state)
{
	struct fixture *f = *state;

	request(f, "ledger.import", "{\"digest\":\"d1\"}");
	assert_says(f, "nothing was sent on this connection");
	request(f, "ledger.import.part", "{\"at\":0,\"data\":\"0001ff\"}");
	assert_says(f, "\"bytes\":3");
	request(f, "ledger.import.part", "{\"at\":3,\"data\":\"0a\"}");
	request(f, "ledger.import", "{\"digest\":\"d1\",\"dry_run\":true}");
	assert_says(f, "\"cluster\":\"lab\",\"digest\":\"d1\",\"guests\":2");
	assert_int_equal(f->engine.n_imported, 0);
	assert_int_equal(f->engine.import.len, 4);
	assert_memory_equal(f->engine.import.data, "\0\1\377\n", 4);
	request(f, "ledger.import", "{\"digest\":\"d2\"}");
	assert_says(f, "its two forms of the state differ");
	assert_int_equal(f->engine.n_imported, 0);
	request(f, "ledger.import.part", "{\"at\":0,\"data\":\"00\"}");
	request(f, "ledger.import", "{\"digest\":\"d1\"}");
	assert_says(f, "\"cluster\":\"lab\",\"node\":\"n1\"");
	assert_int_equal(f->engine.n_imported, 1);
	request(f, "ledger.import", "{\"digest\":\"d1\"}");
	assert_says(f, "nothing was sent on this connection");
	f->engine.init_result = -EEXIST;
	request(f, "ledger.import.part", "{\"at\":0,\"data\":\"00\"}");
	request(f, "ledger.import", "{\"digest\":\"d1\"}");
	assert_says(f, "\"code\":\"exists\"");
}

/* What is no part of an upload ends it. */
static void test_bad_parts(void **state)
{
	static const char *const bad[] = { "{\"at\":1,\"data\":\"00\"}", "{\"at\":0,\"data\":\"0\"}", "{\"at\":0,\"data\":\"0g\"}",
					   "{\"at\":0,\"data\":\"0G\"}", "{\"at\":0,\"data\":{}}" };
	struct fixture *f = *state;

	for (size_t i = 0; i < ARRAY_SIZE(bad); i++) {
		request(f, "ledger.import.part", bad[i]);
		assert_says(f, "\"code\":\"bad-request\"");
		request(f, "ledger.import", "{\"digest\":\"d1\"}");
		assert_says(f, "nothing was sent");
	}
	request(f, "ledger.import.part", "{\"at\":0,\"data\":\"00\"}");
	request_of(f, OTHER(f), "ledger.import.part", "{\"at\":0,\"data\":\"00\"}");
	assert_says(f, "\"code\":\"busy\"");
}

static void add_pool(struct fixture *f, const char *name, const char *path)
{
	struct pool *p = mem_new(struct pool);

	STRCPY(p->name, name);
	STRCPY(p->backend, "dir");
	STRCPY(p->path, path);
	map_put(f->engine.model->pools, name, p);
}

/* With what can be known without waiting; then with a pool that is not there, one that hangs, and a client that goes. */
static void test_check(void **state)
{
	struct fixture *f = *state;
	struct err gone = { .code = -ENODEV, .text = "the directory is not there" };

	request(f, "check", "{}");
	assert_says(f, "\"findings\":[{\"about\":\"corosync\"");
	assert_says(f, "\"errors\":1,\"node\":\"n1\",\"notes\":0,\"warnings\":1");
	add_pool(f, "p", "/srv");
	request(f, "check", "{}");
	assert_int_equal(f->reply.len, 0);
	f->engine.looked(f->engine.look_ctx, &gone);
	assert_says(f, "\"what\":\"this node does not see it: the directory is not there\"");
	request(f, "check", "{}");
	venv_run(f->venv, (struct mono){ 10 * US_PER_S });
	assert_says(f, "/srv does not answer: is its disk there?");
	assert_int_equal(f->engine.n_look_cancelled, 1);
	request(f, "check", "{}");
	api_gone(f->api, CLIENT(f));
	assert_int_equal(f->engine.n_look_cancelled, 2);
}

/* All names, or the ledger's word on why not. The answer comes when this node is current. */
static void test_force(void **state)
{
	struct fixture *f = *state;

	request(f, "ledger.force", "{}");
	assert_says(f, "\"code\":\"bad-request\"");
	request(f, "ledger.force", "{\"verified_off\":\",\"}");
	assert_says(f, "\"code\":\"bad-request\"");
	request(f, "ledger.force", "{\"verified_off\":\"n2\"}");
	assert_says(f, "node n3 is not here either");
	assert_false(f->engine.forced);
	request(f, "ledger.force", "{\"verified_off\":\"n2,n3\"}");
	assert_says(f, "\"ok\":true");
	assert_true(f->engine.forced);
}

int main(void)
{
#define WITH_API(test) cmocka_unit_test_setup_teardown(test, setup, teardown)
	const struct CMUnitTest tests[] = {
		WITH_API(test_status), WITH_API(test_export),	 WITH_API(test_export_is_its_clients), WITH_API(test_for_root_only),
		WITH_API(test_import), WITH_API(test_bad_parts), WITH_API(test_check),
		WITH_API(test_force),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
