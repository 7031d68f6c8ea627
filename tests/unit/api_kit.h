/* SPDX-License-Identifier: Apache-2.0
 * For the API's tests: the API over an engine of our own, and what was replied. */
#ifndef DOMUS_TESTS_API_KIT_H
#define DOMUS_TESTS_API_KIT_H

#include "fake_engine.h"
#include "kit/kit.h"

#include "base/mem.h"
#include "ctl/api.h"
#include "policy/lookup.h"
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
	int replies;
};

/* Any address: the API only compares it. */
#define CLIENT(f) ((struct ipc_client *)&(f)->peer)

static inline void on_reply(void *ctx, struct ipc_client *client, const char *text, size_t len)
{
	struct fixture *f = ctx;

	assert_ptr_equal(client, CLIENT(f));
	buf_clear(&f->reply);
	buf_add(&f->reply, text, len);
	f->replies++;
}

static inline struct guest *add_guest(struct model *m, const char *name, uint32_t node)
{
	struct guest *g = mem_new(struct guest);
	struct reason r = { .index = 10,
			    .time_us = 5000000,
			    .body.notice = "ordered by root on n1" };
	struct guest_volume v = { .pool = "default" };

	STRCPY(g->name, name);
	STRCPY(v.name, name);
	g->uuid.b[0] = (uint8_t)name[0];
	g->spec = mem_strdup("{\"name\":\"x\"}");
	g->memory_mib = 128;
	g->vcpus = 1;
	g->owner.node = node;
	g->state = node ? GUEST_RUNNING : GUEST_STOPPED;
	g->desired = node ? DESIRED_RUNNING : DESIRED_STOPPED;
	vec_push(&g->reasons, r);
	vec_push(&g->volumes, v);
	map_put(m->guests, name, g);
	lookup_add_guest(m, g);
	return g;
}

static inline void add_node(struct model *m, uint32_t id, const char *name)
{
	struct node *n = mem_new(struct node);
	struct fence_conf_param p = { .key = "password", .value = "hunter2" };

	n->id = id;
	STRCPY(n->name, name);
	STRCPY(n->fence_agent, "fence_lab");
	n->incarnation.b[0] = (uint8_t)id;
	n->memory_mib = 1024;
	vec_push(&n->fence_params, p);
	map_put_u64(m->nodes, id, n);
}

static inline void add_volume(struct model *m, const char *key, const char *name)
{
	struct volume *v = mem_new(struct volume);

	STRCPY(v->pool, "default");
	STRCPY(v->name, name);
	v->size = 1 << 20;
	v->state = VOLUME_READY;
	map_put(m->volumes, key, v);
}

static inline void add_event(struct model *m, const char *subject, const char *text)
{
	struct event ev = { .seq = ++m->next_event, .index = 10, .time_us = 5000000 };

	STRCPY(ev.subject, subject);
	STRCPY(ev.body.notice, text);
	vec_push(&m->events, ev);
}

static inline int setup(void **state)
{
	struct fixture *f = mem_new(struct fixture);
	struct env env;

	f->venv = venv_new(1);
	env = venv_env(f->venv);
	f->engine.model = model_new();
	f->engine.model->index = 10;
	f->engine.model->term = 2;
	f->engine.model->next_event = 0;
	f->engine.voters =
		(struct ledger_voters){ .v = { { .node = 1, .votes = 1, .name = "n1" } }, .n = 1 };
	f->engine.status = (struct engine_status){ .ledger = { .role = LEDGER_VOTER,
							       .open = true,
							       .quorate = true,
							       .term = 2,
							       .leader = 1,
							       .age_us = 150000,
							       .applied = 10,
							       .committed = 10 },
						   .node = 1,
						   .node_name = "n1",
						   .current = true,
						   .why_not = "" };
	add_node(f->engine.model, 1, "n1");
	add_node(f->engine.model, 2, "n2");
	f->peer = (struct peer){ .uid = 0, .account = "root", .host_role = ROLE_ROOT };
	f->api = api_new(&env, &f->engine, on_reply, f);
	*state = f;
	return 0;
}

static inline int teardown(void **state)
{
	struct fixture *f = *state;

	api_free(f->api);
	command_free(&f->engine.submitted);
	model_free(f->engine.model);
	venv_free(f->venv);
	buf_free(&f->reply);
	free(f);
	return 0;
}

static inline void send(struct fixture *f, const char *text)
{
	buf_clear(&f->reply);
	api_request(f->api, CLIENT(f), &f->peer, text, strlen(text));
}

/* A request of @method with @params (JSON). */
static inline void request(struct fixture *f, const char *method, const char *params)
{
	char text[4096];

	snprintf(text, sizeof(text), "{\"id\":1,\"method\":\"%s\",\"params\":%s}", method, params);
	send(f, text);
}

static inline void assert_reply(struct fixture *f, const char *part)
{
	if (!strstr(buf_cstr(&f->reply), part))
		fail_msg("\"%s\" is not in \"%s\"", part, buf_cstr(&f->reply));
}

static inline void assert_refused(struct fixture *f, enum reply_code code, const char *part)
{
	char text[64];

	snprintf(text, sizeof(text), "\"ok\":false");
	assert_reply(f, text);
	snprintf(text, sizeof(text), "\"code\":\"%s\"", reply_code_text(code));
	assert_reply(f, text);
	assert_reply(f, part);
}

/* The order under way ends so. */
static inline void order_ends(struct fixture *f, int code, const char *text, uint64_t index)
{
	struct err err = { 0 };

	assert_non_null(f->engine.done);
	if (code)
		err_set(&err, code, "%s", text);
	f->engine.done(f->engine.done_ctx, &err, index);
	f->engine.done = NULL;
	f->engine.done_ctx = NULL;
}

/* The place that is looked at is fine, or not. */
static inline void look_ends(struct fixture *f, int code, const char *text)
{
	storage_marks_fn *done = f->engine.marked;
	struct err err = { 0 };

	assert_non_null(done);
	if (code)
		err_set(&err, code, "%s", text);
	f->engine.marked = NULL;
	done(f->engine.look_ctx, &err, NULL, 0);
}

static inline void run_ms(struct fixture *f, int64_t ms)
{
	struct env env = venv_env(f->venv);

	venv_run(f->venv, mono_add(env_now(&env), ms * US_PER_MS));
}

#define WITH_API(test) cmocka_unit_test_setup_teardown(test, setup, teardown)

#endif
