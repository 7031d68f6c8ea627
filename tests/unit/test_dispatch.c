/* SPDX-License-Identifier: Apache-2.0
 * The API's methods over an engine of our own: every method's parameters, what becomes of orders,
 * what is shown and what never is. */
#include "api_kit.h"

/* The clock of a reply is the one by which its times are stamped, whether that is ahead of the wall clock or not. */
static void test_ages_not_below_zero(void **state)
{
	struct fixture *f = *state;

	request(f, "guest.list", "{}");
	assert_reply(f, "\"now_us\":1767225600000000,");
	f->engine.status.clock_us = INT64_C(1767225600000000) + 3600 * US_PER_S;
	request(f, "guest.list", "{}");
	assert_reply(f, "\"now_us\":1767229200000000,");
	f->engine.status.clock_us = 1;
	request(f, "guest.list", "{}");
	assert_reply(f, "\"now_us\":1767225600000000,");
}

/* The fence device that is being asked says what the test has put there: that its node is on, unless told otherwise. */
static void device_answers(struct fixture *f)
{
	device_answer_fn *done = f->engine.device_done;

	f->engine.device_done = NULL;
	if (done)
		done(f->engine.device_ctx, &f->engine.device_answer);
}

/* Each order, from its parameters to the command that the engine gets. */
static void test_orders(void **state)
{
	static const struct {
		const char *method, *params;
		enum command_kind kind;
		const char *name;
		uint32_t node;
	} orders[] = {
		{ "node.drain", "{\"node\":\"n2\"}", CMD_NODE_DRAIN, "", 2 },
		{ "node.activate", "{\"node\":\"n2\"}", CMD_NODE_ACTIVATE, "", 2 },
		{ "node.shutdown", "{}", CMD_NODE_SHUTDOWN, "", 1 },
		{ "node.shutdown", "{\"node\":\"n2\",\"stop\":true}", CMD_NODE_SHUTDOWN, "", 2 },
		{ "node.fence", "{\"node\":\"n2\"}", CMD_NODE_FENCE, "", 2 },
		{ "node.confirm-off", "{\"node\":\"n2\"}", CMD_NODE_CONFIRM_OFF, "", 2 },
		{ "cluster.leave", "{}", CMD_NODE_LEAVE, "", 1 },
		{ "cluster.leave", "{\"node\":\"n2\"}", CMD_NODE_LEAVE, "", 2 },
		{ "node.remove", "{\"node\":\"n2\"}", CMD_NODE_REMOVE, "", 2 },
		{ "node.replace", "{\"node\":\"n2\",\"successor\":\"n9\"}", CMD_NODE_REMOVE, "n9",
		  2 },
		{ "fence.set", "{\"node\":\"n1\",\"agent\":\"fence_x\",\"params\":{\"a\":\"b\"}}",
		  CMD_NODE_FENCE_SET, "fence_x", 1 },
		{ "facts.set", "{\"node\":\"n2\",\"facts\":{\"rack\":\"r1\",\"gpu\":\"\"}}", CMD_FACTS_SET, "", 2 },
		{ "facts.set", "{\"guest\":\"web1\",\"facts\":{\"tier\":\"gold\"}}", CMD_FACTS_SET, "web1", 0 },
		{ "pool.create", "{\"name\":\"p\",\"path\":\"/srv\"}", CMD_POOL_DEFINE, "p", 0 },
		{ "pool.delete", "{\"name\":\"p\"}", CMD_POOL_DELETE, "p", 0 },
		{ "volume.create", "{\"name\":\"v\",\"size\":4096}", CMD_VOLUME_CREATE, "v", 0 },
		{ "volume.delete", "{\"pool\":\"p\",\"name\":\"v\"}", CMD_VOLUME_DELETE, "v", 0 },
		{ "volume.create", "{\"name\":\"v\",\"size\":4096,\"format\":\"qcow2\",\"sparse\":true}", CMD_VOLUME_CREATE, "v", 0 },
		{ "volume.create", "{\"name\":\"v\",\"size\":4096,\"shared\":true}", CMD_VOLUME_CREATE, "v", 0 },
		{ "volume.delete", "{\"name\":\"v\",\"wipe\":\"zero\"}", CMD_VOLUME_DELETE, "v", 0 },
		{ "volume.resize", "{\"name\":\"v\",\"size\":8192}", CMD_VOLUME_RESIZE, "v", 0 },
		{ "volume.rename", "{\"name\":\"v\",\"to\":\"w\"}", CMD_VOLUME_RENAME, "v", 0 },
		{ "volume.clone", "{\"name\":\"v\",\"from\":\"w\",\"snapshot\":\"s\"}", CMD_VOLUME_CLONE, "v", 0 },
		{ "volume.clone", "{\"name\":\"v\",\"from\":\"w\",\"from_pool\":\"q\"}", CMD_VOLUME_CLONE, "v", 0 },
		{ "volume.cancel", "{\"name\":\"v\"}", CMD_VOLUME_CANCEL, "v", 0 },
		{ "volume.forget", "{\"name\":\"v\"}", CMD_VOLUME_FORGET, "v", 0 },
		{ "snapshot.create", "{\"guest\":\"web1\",\"snapshot\":\"s\"}", CMD_SNAPSHOT_CREATE, "web1", 0 },
		{ "snapshot.delete", "{\"name\":\"v\",\"snapshot\":\"s\"}", CMD_SNAPSHOT_DELETE, "v", 0 },
		{ "snapshot.revert", "{\"name\":\"v\",\"snapshot\":\"s\"}", CMD_SNAPSHOT_REVERT, "v", 0 },
		{ "image.import", "{\"name\":\"v\",\"path\":\"/i\"}", CMD_IMAGE_IMPORT, "v", 1 },
		{ "image.export", "{\"name\":\"v\",\"path\":\"/i\",\"format\":\"vmdk\"}", CMD_IMAGE_EXPORT, "v", 1 },
		{ "guest.undefine", "{\"name\":\"web1\"}", CMD_GUEST_UNDEFINE, "web1", 0 },
		{ "guest.start", "{\"name\":\"web1\",\"on\":\"n1\"}", CMD_GUEST_WANT, "web1", 1 },
		{ "guest.stop", "{\"name\":\"web1\",\"now\":true}", CMD_GUEST_WANT, "web1", 0 },
		{ "guest.pause", "{\"name\":\"web1\"}", CMD_GUEST_WANT, "web1", 0 },
		{ "guest.resume", "{\"name\":\"web1\"}", CMD_GUEST_WANT, "web1", 0 },
		{ "guest.migrate", "{\"name\":\"web1\",\"to\":\"n2\"}", CMD_GUEST_MIGRATE, "web1",
		  2 },
		{ "guest.define", "{\"spec\":{\"name\":\"db1\",\"memory_mib\":64,\"vcpus\":1}}",
		  CMD_GUEST_DEFINE, "db1", 0 },
	};
	struct fixture *f = *state;

	add_guest(f->engine.model, "web1", 1);
	f->peer.host_role = ROLE_ROOT;
	for (size_t i = 0; i < ARRAY_SIZE(orders); i++) {
		request(f, orders[i].method, orders[i].params);
		if (f->engine.marked)
			look_ends(f, 0, NULL);
		device_answers(f);
		if (f->engine.n_submitted != (int)i + 1)
			fail_msg("%s: %s", orders[i].method, buf_cstr(&f->reply));
		assert_int_equal(f->engine.submitted.kind, orders[i].kind);
		assert_string_equal(f->engine.submitted.name, orders[i].name);
		assert_int_equal(f->engine.submitted.node, orders[i].node);
		assert_string_equal(f->engine.submitted.reason, "ordered by root on n1");
		assert_string_equal(buf_cstr(&f->reply), "");
		order_ends(f, 0, NULL, 20 + i);
		assert_reply(f, "\"ok\":true");
	}
	assert_int_equal(f->replies, (int)ARRAY_SIZE(orders));
}

static void add_storage(struct model *m)
{
	static const char *const names[] = { "large", "gone" };
	struct pool *p = mem_new(struct pool);

	STRCPY(p->name, "pp");
	map_put(m->pools, p->name, p);
	for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
		struct volume *v = mem_new(struct volume);
		char key[VOLUME_KEY_SIZE];

		STRCPY(v->pool, "pp");
		STRCPY(v->name, names[i]);
		v->state = VOLUME_READY;
		v->size = 4;
		volume_key(v->pool, v->name, key);
		map_put(m->volumes, key, v);
	}
}

/* Beside what the ledger says: what is not there, what nobody knows, what has another size. */
static void test_pool_check(void **state)
{
	static const struct volume_info there[] = { { .name = "large", .size = 9 }, { .name = "strange", .size = 1 } };
	struct fixture *f = *state;
	struct err fine = { 0 };

	request(f, "pool.check", "{\"name\":\"none\"}");
	assert_reply(f, "\"code\":\"not-found\"");
	add_storage(f->engine.model);
	request(f, "pool.check", "{\"name\":\"pp\"}");
	f->engine.listed(f->engine.look_ctx, &fine, there, ARRAY_SIZE(there));
	assert_reply(f, "\"larger\":[\"large\"],\"missing\":[\"gone\"],\"node\":\"n1\",\"pool\":\"pp\",\"smaller\":[],"
			"\"strange\":[\"strange\"],\"volumes\":2");
}

/* What is there is seen before it is recorded, with its size and format. */
static void test_adopt(void **state)
{
	static const struct volume_info there[] = { { .name = "strange", .size = 8192, .format = "qcow2", .base = "b" } };
	struct fixture *f = *state;
	struct err fine = { 0 }, gone = { .code = -EIO, .text = "no answer" };

	add_storage(f->engine.model);
	request(f, "volume.adopt", "{\"pool\":\"none\",\"name\":\"strange\"}");
	assert_reply(f, "\"code\":\"not-found\"");
	request(f, "volume.adopt", "{\"pool\":\"pp\",\"name\":\"other\"}");
	f->engine.listed(f->engine.look_ctx, &fine, there, ARRAY_SIZE(there));
	assert_reply(f, "the pool has nothing of that name");
	request(f, "volume.adopt", "{\"pool\":\"pp\",\"name\":\"strange\"}");
	f->engine.listed(f->engine.look_ctx, &gone, NULL, 0);
	assert_reply(f, "no answer");
	assert_int_equal(f->engine.n_submitted, 0);
	request(f, "volume.adopt", "{\"pool\":\"pp\",\"name\":\"strange\"}");
	f->engine.listed(f->engine.look_ctx, &fine, there, ARRAY_SIZE(there));
	assert_int_equal(f->engine.submitted.kind, CMD_VOLUME_ADOPT);
	assert_int_equal(f->engine.submitted.size, 8192);
	assert_string_equal(f->engine.submitted.format, "qcow2");
	assert_string_equal(f->engine.submitted.from, "b");
	order_ends(f, 0, NULL, 20);
	assert_reply(f, "\"ok\":true");
}

/* With these a member of the group could have the agent read, write or run anything. */
static void test_roots_alone(void **state)
{
	static const char *const orders[][2] = {
		{ "image.import", "{\"name\":\"v\",\"path\":\"/etc/shadow\"}" },
		{ "image.export", "{\"name\":\"v\",\"path\":\"/etc/shadow\"}" },
		{ "fence.set", "{\"node\":\"n1\",\"agent\":\"fence_ipmilan\",\"params\":{\"ipmitool_path\":\"/home/u/x\"}}" },
		{ "pool.create", "{\"name\":\"p\",\"path\":\"/home/u\"}" },
		{ "volume.adopt", "{\"name\":\"v\"}" },
		{ "guest.define", "{\"spec\":{\"name\":\"x\",\"memory_mib\":64,\"kernel\":\"/k\",\"initrd\":\"/var/lib/domus/ledger.db\"}}" },
	};
	struct fixture *f = *state;

	f->peer.host_role = ROLE_HOSTS;
	for (size_t i = 0; i < ARRAY_SIZE(orders); i++) {
		request(f, orders[i][0], orders[i][1]);
		assert_reply(f, "\"code\":\"denied\"");
	}
	assert_int_equal(f->engine.n_submitted, 0);
}

static void test_details_of_orders(void **state)
{
	struct fixture *f = *state;

	add_guest(f->engine.model, "web1", 1);
	request(f, "guest.stop", "{\"name\":\"web1\",\"now\":true}");
	assert_int_equal(f->engine.submitted.desired, DESIRED_STOPPED);
	assert_true(f->engine.submitted.stop_now);
	request(f, "guest.start", "{\"name\":\"web1\"}");
	assert_int_equal(f->engine.submitted.desired, DESIRED_RUNNING);
	assert_false(f->engine.submitted.stop_now);
	request(f, "volume.create", "{\"name\":\"v\",\"size\":8192}");
	assert_string_equal(f->engine.submitted.pool, "default");
	assert_int_equal(f->engine.submitted.size, 8192);
	request(f, "pool.create", "{\"name\":\"p\",\"path\":\"/srv/p\"}");
	look_ends(f, 0, NULL);
	assert_string_equal(f->engine.submitted.detail, "dir");
	assert_string_equal(f->engine.submitted.text, "/srv/p");
	request(f, "pool.create", "{\"backend\":\"lvm\",\"name\":\"q\",\"path\":\"vg0\"}");
	assert_string_equal(f->engine.look.backend, "lvm");
	look_ends(f, 0, NULL);
	assert_string_equal(f->engine.submitted.detail, "lvm");
	assert_string_equal(f->engine.submitted.text, "vg0");
	request(f, "node.confirm-off", "{\"node\":\"n2\"}");
	assert_int_equal(f->engine.submitted.incarnation.b[0], 2);
	assert_string_equal(f->engine.submitted.text, "root");
}

/*
 * A pool's place is looked at before it is ordered: one that is not there is refused. A folder that
 * hangs is not waited for for ever, nor one whose client has gone.
 */
static void test_pool_is_looked_at(void **state)
{
	static const char params[] = "{\"name\":\"p\",\"path\":\"/nonexist\"}";
	struct fixture *f = *state;

	request(f, "pool.create", params);
	assert_string_equal(f->engine.look.path, "/nonexist");
	assert_string_equal(f->engine.look.backend, "dir");
	look_ends(f, -ENODEV, "list /nonexist: the directory is not there: create it");
	assert_refused(f, REPLY_REFUSED, "pool p: list /nonexist: the directory is not there");
	request(f, "pool.create", params);
	run_ms(f, PROTO_ORDER_MS);
	assert_refused(f, REPLY_FAILED, "pool p: /nonexist does not answer after 30 s");
	assert_int_equal(f->engine.n_look_cancelled, 1);
	request(f, "pool.create", params);
	api_gone(f->api, CLIENT(f));
	assert_int_equal(f->engine.n_look_cancelled, 2);
	request(f, "pool.create", "{\"name\":\"p\",\"path\":\"/a/../b\"}");
	assert_refused(f, REPLY_REFUSED, "without ..");
	assert_int_equal(f->engine.n_submitted, 0);
}

/* What each method does not take is refused before anything is ordered. */
static void test_bad_params(void **state)
{
	static const char *const bad[][3] = {
		{ "guest.start", "{}", "\\\"name\\\" is missing" },
		{ "guest.start", "{\"name\":\"web1\",\"of\":\"n2\"}", "it takes name, on" },
		{ "guest.start", "{\"name\":7}", "must be a name" },
		{ "guest.start", "{\"name\":\"../etc\"}", "must be a name" },
		{ "guest.start", "{\"name\":\"\"}", "must be a name" },
		{ "guest.start", "{\"name\":\"a\\u001b[2J\"}", "must be a name" },
		{ "guest.stop", "{\"name\":\"web1\",\"now\":1}", "true or false" },
		{ "volume.create", "{\"name\":\"v\",\"size\":0}", "a whole number from 1" },
		{ "volume.create", "{\"name\":\"v\",\"size\":-1}", "a whole number from 1" },
		{ "volume.create", "{\"name\":\"v\",\"size\":4096.5}", "a whole number from 1" },
		{ "volume.create", "{\"name\":\"v\",\"size\":4097}", "multiple of 4096" },
		{ "pool.create", "{\"name\":\"p\",\"path\":\"srv\"}", "must be absolute" },
		{ "pool.create", "{\"name\":\"p\",\"path\":\"/a\\nb\"}", "must be one line" },
		{ "pool.create", "{\"name\":\"p\",\"path\":\"/a\",\"backend\":\"lvm\"}",
		  "must be" },
		{ "fence.set", "{\"node\":\"n1\",\"agent\":\"a\",\"params\":{\"k\":1}}",
		  "text of one line" },
		{ "fence.set", "{\"node\":\"n1\",\"agent\":\"a\",\"params\":{\"action\":\"off\"}}", "is set by Domus" },
		{ "facts.set", "{\"facts\":{\"rack\":\"r1\"}}", "either" },
		{ "facts.set", "{\"node\":\"n1\",\"guest\":\"web1\",\"facts\":{}}", "either" },
		{ "facts.set", "{\"node\":\"n1\",\"facts\":{\"a b\":\"x\"}}", "a b" },
		{ "fence.set", "{\"node\":\"n1\",\"agent\":\"a\",\"params\":{\"k\":\"a\\nb\"}}",
		  "one line" },
		{ "fence.set", "{\"node\":\"n1\",\"agent\":\"a\",\"params\":{\"\":\"b\"}}",
		  "no parameter" },
		{ "guest.define", "{\"spec\":7}", "an object, or its text" },
		{ "guest.define", "{\"spec\":{\"name\":\"x\",\"wheels\":4}}", "wheels" },
		{ "guest.define", "{\"spec\":\"{\"}", "\"code\"" },
		{ "events", "{\"max\":100000}", "from 1 to 200" },
		{ "events.wait", "{\"after\":0,\"timeout_ms\":9999999}", "from 1 to 60000" },
		{ "request", "{\"id\":\"what\"}", "expected an id" },
		{ "request", "{\"id\":\"1:ab000000-0000-0000-0000-000000000000:-77\"}",
		  "expected an id" },
		{ "request", "{\"id\":\"1:ab000000-0000-0000-0000-000000000000:77x\"}",
		  "expected an id" },
	};
	struct fixture *f = *state;

	add_guest(f->engine.model, "web1", 0);
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++) {
		request(f, bad[i][0], bad[i][1]);
		assert_refused(f, REPLY_BAD_REQUEST, bad[i][2]);
	}
	assert_int_equal(f->engine.n_submitted, 0);
}

static void test_not_found(void **state)
{
	static const char *const missing[][2] = {
		{ "guest.start", "{\"name\":\"nope\"}" },
		{ "guest.show", "{\"name\":\"nope\"}" },
		{ "why", "{\"guest\":\"nope\"}" },
		{ "guest.console", "{\"name\":\"nope\"}" },
		{ "node.show", "{\"node\":\"nope\"}" },
		{ "node.fence", "{\"node\":\"nope\"}" },
		{ "guest.migrate", "{\"name\":\"web1\",\"to\":\"nope\"}" },
	};
	struct fixture *f = *state;

	add_guest(f->engine.model, "web1", 1);
	for (size_t i = 0; i < ARRAY_SIZE(missing); i++) {
		request(f, missing[i][0], missing[i][1]);
		assert_refused(f, REPLY_NOT_FOUND, "nope: no such");
	}
	assert_int_equal(f->engine.n_submitted, 0);
}

/* Whoever may only read is told so, and nothing is ordered. */
static void test_role(void **state)
{
	struct fixture *f = *state;

	add_guest(f->engine.model, "web1", 1);
	f->peer.host_role = ROLE_READ;
	request(f, "guest.stop", "{\"name\":\"web1\"}");
	assert_refused(f, REPLY_DENIED, "permission denied");
	request(f, "guest.list", "{}");
	assert_reply(f, "\"ok\":true");
	assert_int_equal(f->engine.n_submitted, 0);
}

/* The engine's refusals, at once and after the order was applied, keep their kind and sentence. */
static void test_refusals(void **state)
{
	struct fixture *f = *state;

	add_guest(f->engine.model, "web1", 1);
	f->engine.refuse = -EAGAIN;
	request(f, "guest.start", "{\"name\":\"web1\"}");
	assert_refused(f, REPLY_NOT_QUORATE, "cannot reach the majority");
	f->engine.refuse = 0;
	request(f, "guest.start", "{\"name\":\"web1\"}");
	order_ends(f, -ENOSPC, "web1 fits on no node", 0);
	assert_refused(f, REPLY_REFUSED, "web1 fits on no node");
}

/* After 30 s the outcome is unknown; the id that is told can be asked for. */
static void test_order_without_answer(void **state)
{
	struct fixture *f = *state;
	const char id[] = "1:ab000000-0000-0000-0000-000000000000:77";
	char params[128];

	add_guest(f->engine.model, "web1", 1);
	request(f, "guest.start", "{\"name\":\"web1\"}");
	run_ms(f, PROTO_ORDER_MS - 1);
	assert_int_equal(f->replies, 0);
	run_ms(f, 1);
	assert_int_equal(f->replies, 1);
	assert_refused(f, REPLY_UNKNOWN, "check with `domus request ");
	assert_reply(f, id);
	assert_int_equal(f->engine.n_abandoned, 1);

	snprintf(params, sizeof(params), "{\"id\":\"%s\"}", id);
	request(f, "request", params);
	assert_reply(f, "\"outcome\":\"not-seen\"");
	f->engine.outcome = 1;
	request(f, "request", params);
	assert_reply(f, "\"index\":12,\"outcome\":\"applied\"");
	err_set(&f->engine.outcome_err, -EEXIST, "it is there already");
	request(f, "request", params);
	assert_refused(f, REPLY_EXISTS, "it is there already");
	request(f, "request", "{\"id\":\"9:ab000000-0000-0000-0000-000000000000:77\"}");
	assert_refused(f, REPLY_NOT_FOUND, "too old");
}

/* A client that goes takes its waiting requests with it; the others' go on. */
static void test_client_gone(void **state)
{
	struct fixture *f = *state;

	add_guest(f->engine.model, "web1", 1);
	request(f, "guest.start", "{\"name\":\"web1\"}");
	request(f, "events.wait", "{\"after\":0}");
	api_gone(f->api, (struct ipc_client *)f);
	assert_int_equal(f->engine.n_abandoned, 0);
	api_gone(f->api, CLIENT(f));
	assert_int_equal(f->engine.n_abandoned, 1);
	run_ms(f, 120000);
	assert_int_equal(f->replies, 0);
}

static void test_too_many_under_way(void **state)
{
	struct fixture *f = *state;

	for (int i = 0; i < PROTO_UNDER_WAY; i++)
		request(f, "events.wait", "{\"after\":0}");
	assert_int_equal(f->replies, 0);
	request(f, "status", "{}");
	assert_refused(f, REPLY_BUSY, "not yet answered");
	/* All of them wait for the same event. */
	add_event(f->engine.model, "web1", "started");
	f->engine.watch(f->engine.watch_ctx);
	assert_int_equal(f->replies, PROTO_UNDER_WAY + 1);
	request(f, "status", "{}");
	assert_reply(f, "\"ok\":true");
}

/* init and join answer when this node is a voter and current, or say what lacks. */
static void test_init(void **state)
{
	struct fixture *f = *state;

	f->engine.status.current = false;
	STRCPY(f->engine.status.why_not, "waiting for the others");
	request(f, "cluster.init", "{\"name\":\"lab\"}");
	f->engine.watch(f->engine.watch_ctx);
	assert_int_equal(f->replies, 0);
	f->engine.status.current = true;
	f->engine.watch(f->engine.watch_ctx);
	assert_int_equal(f->replies, 0);		/* its name is not applied yet */
	STRCPY(f->engine.model->cluster, "lab");
	f->engine.watch(f->engine.watch_ctx);
	assert_reply(f, "\"node\":\"n1\"");
	f->engine.init_result = -EEXIST;
	request(f, "cluster.init", "{\"name\":\"lab\"}");
	assert_refused(f, REPLY_EXISTS, "a cluster is here already");

	f->engine.init_result = 0;
	f->engine.status.ledger.role = LEDGER_LEARNER;
	request(f, "cluster.join", "{}");
	run_ms(f, PROTO_ORDER_MS);
	assert_refused(f, REPLY_UNKNOWN, "waiting for the others");
	assert_false(f->engine.joins_as_arbiter);
	request(f, "cluster.join", "{\"arbiter\":true}");
	assert_true(f->engine.joins_as_arbiter);
}

/* With corosync set so that the cluster could not work it does not begin; one that is there already is left in peace. */
static void test_init_with_bad_settings(void **state)
{
	struct fixture *f = *state;

	f->engine.settings = (struct corosync_settings){ .known = true, .self = 1, .nodes = 1, .named = { { 1, "fd00::1" } }, .votequorum = true };
	f->engine.status.ledger.role = LEDGER_BLANK;
	request(f, "cluster.init", "{\"name\":\"lab\"}");
	assert_refused(f, REPLY_REFUSED, "node 1 is called fd00::1, which is no name: write a line like");
	request(f, "cluster.join", "{}");
	assert_refused(f, REPLY_REFUSED, "which is no name");
	f->engine.status.ledger.role = LEDGER_VOTER;
	request(f, "cluster.join", "{}");
	assert_reply(f, "\"node\":\"n1\"");
}

/* A node may have come into its cluster by a name that we would not take: it can be fenced all the same. */
static void test_node_of_any_name(void **state)
{
	struct fixture *f = *state;

	STRCPY(model_node(f->engine.model, 2)->name, "fd00::2");
	request(f, "node.fence", "{\"node\":\"fd00::2\"}");
	assert_int_equal(f->engine.n_submitted, 1);
	assert_int_equal(f->engine.submitted.node, 2);
	request(f, "node.fence", "{\"node\":\"\"}");
	assert_refused(f, REPLY_BAD_REQUEST, "must be a node's name");
}

/* Who has left says so; who is in no cluster, or in a minority, cannot ask for himself by name. */
static void test_leave(void **state)
{
	struct fixture *f = *state;

	f->engine.status.current = false;
	STRCPY(f->engine.status.why_not, "this node belongs to no cluster yet");
	request(f, "cluster.leave", "{}");
	assert_refused(f, REPLY_NOT_QUORATE, "belongs to no cluster yet");
	f->engine.status.ledger.role = LEDGER_LEFT;
	request(f, "cluster.leave", "{}");
	assert_refused(f, REPLY_REFUSED, "n1 has left the cluster already");
	request(f, "cluster.leave", "{\"node\":\"n7\"}");
	assert_refused(f, REPLY_NOT_FOUND, "n7: no such node");
	assert_int_equal(f->engine.n_submitted, 0);
}

/* An arbiter sees no storage, and never fences: it is asked for no place, and lacks no fence agent. */
static void test_arbiter(void **state)
{
	struct fixture *f = *state;

	model_node(f->engine.model, 1)->arbiter = true;
	STRCPY(model_node(f->engine.model, 2)->fence_agent, "fence_nosuch");
	request(f, "pool.create", "{\"name\":\"p\",\"path\":\"/srv/p\"}");
	assert_refused(f, REPLY_REFUSED, "pool p: this node is an arbiter and sees no storage");
	request(f, "status", "{}");
	assert_reply(f, "\"alarms\":[]");
	assert_reply(f, "\"arbiter\":true");
}

/* Nothing that shows nodes or devices ever tells a device's secret. */
static void test_no_secrets(void **state)
{
	static const char *const methods[] = { "status", "node.list", "fence.list", "events" };
	struct fixture *f = *state;

	for (size_t i = 0; i < ARRAY_SIZE(methods); i++) {
		request(f, methods[i], "{}");
		assert_reply(f, "\"ok\":true");
		assert_null(strstr(buf_cstr(&f->reply), "hunter2"));
	}
	request(f, "node.show", "{\"node\":\"n1\"}");
	assert_reply(f, "\"fence_agent\":\"fence_lab\"");
	assert_null(strstr(buf_cstr(&f->reply), "hunter2"));
	request(f, "fence.list", "{}");
	assert_reply(f, "\"params\":[\"password\"]");
}

/*
 * A fence agent that this node cannot run is refused when it is set, not found missing when a node
 * is lost; a node that lacks what was set elsewhere says so in its status, but not about itself.
 */
static void test_fence_agent_missing(void **state)
{
	struct fixture *f = *state;

	request(f, "fence.set", "{\"node\":\"n1\",\"agent\":\"fence_nosuch\"}");
	assert_refused(f, REPLY_REFUSED, "n1: /usr/sbin/fence_nosuch: no such");
	assert_int_equal(f->engine.n_submitted, 0);
	request(f, "fence.set", "{\"node\":\"n1\",\"agent\":\"\"}");
	assert_int_equal(f->engine.n_submitted, 1);
	STRCPY(model_node(f->engine.model, 1)->fence_agent, "fence_nosuch");
	request(f, "status", "{}");
	assert_reply(f, "\"alarms\":[]");
	STRCPY(model_node(f->engine.model, 2)->fence_agent, "fence_nosuch");
	request(f, "status", "{}");
	assert_reply(f, "\"alarms\":[\"n1 cannot fence n2: /usr/sbin/fence_nosuch: ");
}

/* A device is set only after it was asked: what proves nothing never, what does not answer when a person insists. */
static void test_fence_device_asked(void **state)
{
	static const struct {
		enum fence_trust trust;
		bool force, set;
	} cases[] = {
		{ FENCE_ANSWERS, false, true }, { FENCE_SILENT, false, false }, { FENCE_SILENT, true, true },
		{ FENCE_UNFIT, false, false },	{ FENCE_UNFIT, true, false },
	};
	struct fixture *f = *state;
	int submitted = 0;

	f->engine.model->level = 5;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		f->engine.device = (struct device_answer){ .trust = cases[i].trust, .off_s = 27, .why = "because" };
		request(f, "fence.set", cases[i].force ? "{\"node\":\"n1\",\"agent\":\"fence_x\",\"force\":true}" : "{\"node\":\"n1\",\"agent\":\"fence_x\"}");
		assert_int_equal(f->engine.n_submitted, submitted);
		device_answers(f);
		submitted += cases[i].set;
		assert_int_equal(f->engine.n_submitted, submitted);
		if (cases[i].set) {
			assert_int_equal(f->engine.submitted.trust, cases[i].trust);
			assert_int_equal(f->engine.submitted.size, 27);
			order_ends(f, 0, NULL, 20);
		} else {
			assert_refused(f, REPLY_REFUSED, "n1: because");
		}
	}
	request(f, "fence.test", "{\"node\":\"n1\"}");
	device_answers(f);
	assert_reply(f, "\"power\":null,\"trust\":\"unfit\",\"why\":\"because\"");
}

/* Corosync may still be coming up when a cluster is to begin: that is waited for, but not for ever. */
static void test_begins_early(void **state)
{
	struct fixture *f = *state;

	f->engine.init_result = -EAGAIN;
	f->engine.status.ledger.role = LEDGER_BLANK;
	for (int i = 0; i < 2; i++) {
		request(f, "cluster.init", "{\"name\":\"c1\"}");
		run_ms(f, 1000);
		assert_string_equal(buf_cstr(&f->reply), "");
		if (i == 0) {
			run_ms(f, 5000);
			assert_refused(f, REPLY_NOT_QUORATE, "here already");
		}
	}
	f->engine.init_result = -EEXIST;
	f->engine.watch(f->engine.watch_ctx);
	assert_refused(f, REPLY_EXISTS, "here already");
}

/* One that hangs is one that does not answer; a caller that has gone is forgotten. */
static void test_fence_device_hangs(void **state)
{
	struct fixture *f = *state;

	request(f, "fence.set", "{\"node\":\"n1\",\"agent\":\"fence_x\"}");
	run_ms(f, 21000);
	assert_refused(f, REPLY_REFUSED, "does not answer within 20 s; if it will answer later: --force");
	assert_null(f->engine.device_done);
	assert_int_equal(f->engine.n_submitted, 0);
}

static void test_console(void **state)
{
	struct fixture *f = *state;

	add_guest(f->engine.model, "web1", 2);
	add_guest(f->engine.model, "db1", 0);
	request(f, "guest.console", "{\"name\":\"web1\"}");
	assert_reply(f, "{\"here\":false,\"node\":\"n2\",\"path\":null,\"vnc\":null}");
	request(f, "guest.console", "{\"name\":\"db1\"}");
	assert_refused(f, REPLY_REFUSED, "db1 is stopped");
	f->engine.has_domain = true;
	STRCPY(f->engine.domain.name, "web1");
	STRCPY(f->engine.domain.serial, "/run/x");
	request(f, "guest.console", "{\"name\":\"web1\"}");
	assert_reply(f, "{\"here\":true,\"node\":\"n2\",\"path\":\"/run/x\",\"vnc\":null}");
}

/* "Resume" of a guest that is stopped is not a start. */
static void test_resume_is_no_start(void **state)
{
	struct fixture *f = *state;

	add_guest(f->engine.model, "web1", 0);
	request(f, "guest.resume", "{\"name\":\"web1\"}");
	assert_refused(f, REPLY_REFUSED, "web1 is stopped, not paused");
	assert_int_equal(f->engine.n_submitted, 0);
}

/* A guest keeps its uuid, and no two guests have the same. */
static void test_uuid(void **state)
{
	struct fixture *f = *state;

	add_guest(f->engine.model, "web1", 0);
	request(f, "guest.define",
		"{\"spec\":{\"name\":\"web1\",\"memory_mib\":64,\"vcpus\":1,"
		"\"uuid\":\"00000000-0000-0000-0000-000000000001\"}}");
	assert_refused(f, REPLY_REFUSED, "cannot be changed");
	request(f, "guest.define",
		"{\"spec\":{\"name\":\"web2\",\"memory_mib\":64,\"vcpus\":1,"
		"\"uuid\":\"77000000-0000-0000-0000-000000000000\"}}");
	assert_refused(f, REPLY_EXISTS, "that of web1");
	assert_int_equal(f->engine.n_submitted, 0);
	request(f, "guest.define", "{\"spec\":{\"name\":\"web1\",\"memory_mib\":64,\"vcpus\":1}}");
	assert_int_equal(f->engine.n_submitted, 1);
}

/*
 * A node that says nothing any more is an alarm at all others, which nobody has to be told of. At
 * itself the reason, where it is known, says it better.
 */
static void test_silent_node(void **state)
{
	struct fixture *f = *state;
	struct engine_status *s = &f->engine.status;

	request(f, "status", "{}");
	assert_reply(f, "\"alarms\":[],");
	s->ledger.silent[s->ledger.n_silent++] = 2;
	request(f, "status", "{}");
	assert_reply(f, "\"alarms\":[\"n2 is silent: its agent or its disk hangs: "
			"see its log\"],");
	s->node = 2;
	f->engine.alarm = "no space left";
	request(f, "status", "{}");
	assert_reply(f, "\"alarms\":[\"no space left\"],");
}

/* Everything that shows, whole: the shapes that clients rely on. */
static void test_shown(void **state)
{
	static const char *const requests[][2] = {
		{ "status", "{}" },
		{ "node.list", "{}" },
		{ "guest.list", "{}" },
		{ "volume.list", "{}" },
		{ "fence.list", "{}" },
		{ "pool.list", "{}" },
		{ "guest.show", "{\"name\":\"web1\"}" },
		{ "guest.show", "{\"name\":\"db1\"}" },
		{ "why", "{\"guest\":\"web1\"}" },
	};
	_cleanup_(buf_free) struct buf all = { 0 };
	struct fixture *f = *state;
	struct guest *g = add_guest(f->engine.model, "web1", 1);

	g->guest_agent = g->ready = true;
	g->state = GUEST_MIGRATING;
	g->move = (struct move){ .phase = MOVE_SENDING, .target.node = 2, .began_us = 4000000 };
	add_guest(f->engine.model, "db1", 2)->last_move = (struct last_move){
		.from = 1, .to = 2, .downtime_ms = 31, .total_ms = 840, .index = 9,
		.time_us = 4500000
	};
	f->engine.has_domain = true;
	f->engine.domain = (struct domain_info){ .name = "web1",
						 .state = DOMAIN_SENDING,
						 .pid = 99,
						 .sent_bytes = 50,
						 .total_bytes = 200,
						 .remaining_bytes = 150 };
	add_volume(f->engine.model, "default/web1", "web1");
	for (size_t i = 0; i < ARRAY_SIZE(requests); i++) {
		request(f, requests[i][0], requests[i][1]);
		buf_printf(&all, "%s %s\n%s\n\n", requests[i][0], requests[i][1],
			   buf_cstr(&f->reply));
	}
	kit_golden("api_shown.txt", buf_cstr(&all));
}

static void test_progress_of_a_migration(void **state)
{
	struct task t = { .id = 5, .kind = TASK_MIGRATE, .object = { OBJECT_GUEST, "", "web1" } };
	struct fixture *f = *state;

	vec_push(&f->engine.model->tasks, t);
	f->engine.has_domain = true;
	f->engine.domain = (struct domain_info){ .name = "web1", .state = DOMAIN_SENDING };
	request(f, "task.list", "{}");
	assert_reply(f, "\"progress\":null");
	f->engine.domain.total_bytes = 200;
	f->engine.domain.remaining_bytes = 150;
	request(f, "task.list", "{}");
	assert_reply(f, "{\"name\":\"web1\",\"per_cent\":25,\"pool\":null,\"size\":200}");
	f->engine.model->tasks.v[0].state = TASK_FAILED; /* an earlier try */
	request(f, "task.list", "{}");
	assert_reply(f, "\"progress\":null");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		WITH_API(test_ages_not_below_zero),
		WITH_API(test_progress_of_a_migration),
		WITH_API(test_orders),
		WITH_API(test_roots_alone),
		WITH_API(test_pool_check),
		WITH_API(test_adopt),
		WITH_API(test_details_of_orders),
		WITH_API(test_pool_is_looked_at),
		WITH_API(test_bad_params),
		WITH_API(test_not_found),
		WITH_API(test_role),
		WITH_API(test_refusals),
		WITH_API(test_order_without_answer),
		WITH_API(test_client_gone),
		WITH_API(test_too_many_under_way),
		WITH_API(test_init),
		WITH_API(test_init_with_bad_settings),
		WITH_API(test_node_of_any_name),
		WITH_API(test_leave),
		WITH_API(test_arbiter),
		WITH_API(test_no_secrets),
		WITH_API(test_fence_agent_missing),
		WITH_API(test_fence_device_asked),
		WITH_API(test_fence_device_hangs),
		WITH_API(test_begins_early),
		WITH_API(test_console),
		WITH_API(test_resume_is_no_start),
		WITH_API(test_uuid),
		WITH_API(test_silent_node),
		WITH_API(test_shown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
