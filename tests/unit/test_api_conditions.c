/* SPDX-License-Identifier: Apache-2.0
 * Idempotency keys, if_revision and only_new, through the API and the real apply. */
#include "api_kit.h"

#include "policy/apply.h"
#include "policy/request_keys.h"

#define STOP     "{\"name\":\"web1\",\"idempotency_key\":\"k\"}"
#define NEW_WEB1 "{\"spec\":{\"name\":\"web1\",\"memory_mib\":64},\"only_new\":true}"

static int apply(struct fixture *f, const struct command *c, struct err *ret_err)
{
	struct model *m = f->engine.model;
	const struct apply_at at = { .index = m->index + 1,
				     .term = m->term,
				     .time_us = f->engine.status.clock_us };

	return model_apply(m, &at, c, ret_err);
}

static void commit(struct fixture *f)
{
	struct err err = { 0 };

	apply(f, &f->engine.submitted, &err);
	order_ends(f, err.code, err.text, f->engine.model->index);
}

static struct guest *begin(struct fixture *f)
{
	f->engine.model->level = 9;
	return add_guest(f->engine.model, "web1", 0);
}

static void test_a_request_is_applied_once(void **state)
{
	struct fixture *f = *state;

	begin(f);
	request(f, "guest.undefine", STOP);
	assert_int_equal(command_level(&f->engine.submitted), 9);
	commit(f);
	assert_reply(f, "\"result\":{\"index\":11,\"name\":\"web1\"}");
	request(f, "guest.undefine", "{\"idempotency_key\":\"k\",\"name\":\"web1\"}");
	assert_reply(f, "\"result\":{\"index\":11,\"name\":\"web1\",\"repeated\":true}");
	request(f, "guest.stop", STOP);
	assert_refused(f, REPLY_KEY_REUSED, "different request");
	assert_int_equal(f->engine.n_submitted, 1);
	STRCPY(f->peer.account, "other");
	request(f, "guest.undefine", STOP);
	assert_null(strstr(buf_cstr(&f->reply), "repeated"));
}

/* The first one was proposed by another node, and this one had not applied it yet. */
static void test_two_nodes_propose_one_request(void **state)
{
	struct fixture *f = *state;
	struct guest *g = begin(f);

	request(f, "guest.start", STOP);
	assert_int_equal(apply(f, &f->engine.submitted, NULL), 0);
	assert_int_equal(apply(f,
			       &(struct command){ .kind = CMD_GUEST_WANT,
						  .name = "web1",
						  .desired = DESIRED_STOPPED },
			       NULL),
			 0);
	commit(f);
	assert_reply(f, "\"index\":11,\"name\":\"web1\",\"repeated\":true");
	assert_int_equal(g->desired, DESIRED_STOPPED);
}

static void test_a_refusal_leaves_the_key_free(void **state)
{
	struct fixture *f = *state;
	struct guest *g = begin(f);

	g->desired = DESIRED_RUNNING;
	request(f, "guest.undefine", STOP);
	commit(f);
	assert_refused(f, REPLY_BUSY, "stop it first");
	g->desired = DESIRED_STOPPED;
	request(f, "guest.undefine", STOP);
	commit(f);
	assert_null(model_guest(f->engine.model, "web1"));
}

static void test_keys_are_bounded(void **state)
{
	struct fixture *f = *state;
	const struct model *m = f->engine.model;
	struct command c = { .kind = CMD_CHECKPOINT, .key.b[15] = 1 };

	begin(f);
	for (unsigned i = 0; i <= MODEL_KEYS_MAX; i++) {
		memcpy(c.key.b, &i, sizeof(i));
		assert_int_equal(apply(f, &c, NULL), 0);
	}
	assert_int_equal(m->keys.n, MODEL_KEYS_MAX);
	f->engine.status.clock_us += REQUEST_KEY_US;
	assert_int_equal(apply(f, &c, NULL), -EALREADY);
	f->engine.status.clock_us++;
	assert_int_equal(apply(f, &c, NULL), 0);
	assert_int_equal(m->keys.n, 1);
}

static void test_only_if_unchanged(void **state)
{
	struct fixture *f = *state;
	struct guest *g = begin(f);

	g->revision = 7;
	request(f, "guest.start", "{\"name\":\"web1\",\"if_revision\":7}");
	g->revision = 8;
	commit(f);
	assert_refused(f, REPLY_CHANGED, "its revision is 8, not 7");
	assert_int_equal(g->desired, DESIRED_STOPPED);
	request(f, "guest.start", "{\"name\":\"web1\",\"if_revision\":8}");
	commit(f);
	assert_int_equal(g->desired, DESIRED_RUNNING);
	request(f, "facts.set", "{\"node\":\"n1\",\"facts\":{\"a\":\"b\"},\"if_revision\":8}");
	assert_refused(f, REPLY_BAD_REQUEST, "needs a guest");
}

static void test_only_if_new(void **state)
{
	struct fixture *f = *state;
	struct guest late = { .name = "web1" };
	struct command c;

	request(f, "guest.define", NEW_WEB1);
	assert_true(command_level(&f->engine.submitted) < 9);
	order_ends(f, 0, "", 11);
	f->engine.model->level = 9;
	request(f, "guest.define", NEW_WEB1);
	c = f->engine.submitted;
	c.guest = &late;
	begin(f);
	assert_int_equal(apply(f, &c, NULL), -EEXIST);
	request(f, "guest.define", NEW_WEB1);
	assert_refused(f, REPLY_EXISTS, "guest web1 already exists");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_a_request_is_applied_once, setup, teardown),
		cmocka_unit_test_setup_teardown(test_two_nodes_propose_one_request, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_a_refusal_leaves_the_key_free, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_keys_are_bounded, setup, teardown),
		cmocka_unit_test_setup_teardown(test_only_if_unchanged, setup, teardown),
		cmocka_unit_test_setup_teardown(test_only_if_new, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
