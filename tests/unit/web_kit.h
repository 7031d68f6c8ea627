/* SPDX-License-Identifier: Apache-2.0
 * For the tests of the web's methods: commands are really applied, the helpers' code runs in this
 * process, and audit records are collected. For one file of a program. */
#ifndef DOMUS_TESTS_WEB_KIT_H
#define DOMUS_TESTS_WEB_KIT_H

#include "api_kit.h"

#include "auditor/auditor.h"
#include "base/jsonr.h"
#include "certify/steps.h"
#include "ctl/json_helper.h"
#include "login/verify.h"
#include "policy/apply.h"
#include "policy/user.h"
#include "policy/web.h"

#include <unistd.h>

#define WEBD    NULL /* callers besides a token or a session */
#define ROOT    "root"
#define BEGIN_S 1800000000

struct child {
	json_t *request;
	child_done_fn *done;
	void *ctx;
};

struct auditor {
	struct buf records;
};

static struct {
	struct fixture *f;
	struct model *m;
	char *directory, *file;
	VEC(struct child *) children;
	struct auditor auditor;
	json_t *reply;
	const char *from, *found; /* the client's address; one of the host's */
	int attached;
} web;

void auditor_add(struct auditor *a, const char *record)
{
	buf_printf(&a->records, "%s\n", record);
}

int auditor_find(struct auditor *a, uint32_t node, const char *query, side_answer_fn *done,
		 void *ctx)
{
	(void)a, (void)node, (void)query, (void)done, (void)ctx;
	return -EBUSY;
}

void auditor_forget(struct auditor *a, const void *ctx)
{
	(void)a, (void)ctx;
}

const char *auditor_problem(const struct auditor *a)
{
	(void)a;
	return NULL;
}

static inline int spawn_helper(void *ctx, const struct child_spec *spec, child_done_fn *done,
			       void *arg, struct child **ret, struct err *ret_err)
{
	(void)ctx, (void)ret_err;
	assert_null(spec->argv[1]);
	*ret = mem_dup(&(struct child){ json_loads(spec->input, 0, NULL), done, arg },
		       sizeof(**ret));
	vec_push(&web.children, *ret);
	return 0;
}

static inline void cancel_helper(void *ctx, struct child *child)
{
	(void)ctx;
	vec_drop(&web.children, child);
	json_decref(child->request);
	free(child);
}

static inline json_t *helper_answer(json_t *input)
{
	struct err err;
	json_t *answer;

	if (!json_object_get(input, "step"))
		return verify_request(input, web.directory);
	json_object_set_new(input, "found", json_pack("[s*]", web.found));
	answer = certify_step(input, &err) ?: json_pack("{s:s}", "error", err.text);
	json_object_set(answer, "nodes", json_object_get(input, "nodes"));
	return answer;
}

static inline void finish_helper(void)
{
	struct child *child = web.children.v[0];
	json_auto_t *answer = helper_answer(child->request);
	_cleanup_(mem_freep) char *text = json_dumps(answer, 0);

	child->done(child->ctx,
		    &(struct child_end){ .out = text, .out_len = strlen(text), .err = "" });
	cancel_helper(NULL, child);
}

static inline int apply(const struct command *c, struct err *ret_err)
{
	return model_apply(
		web.m,
		&(struct apply_at){ web.m->index + 1, web.m->term, web.f->engine.status.clock_us },
		c, ret_err);
}

/* Lets the majority answer. */
static inline void catch_up(void)
{
	web.f->engine.answered = web.f->engine.asked;
	web.f->engine.watch(web.f->engine.watch_ctx);
}

/* Lets all happen that is under way, and gives the last reply's result. */
static inline json_t *settle(void)
{
	struct err err = { 0 };

	catch_up();
	while (web.children.n)
		finish_helper();
	if (web.f->engine.done) {
		int rc = apply(&web.f->engine.submitted, &err);

		order_ends(web.f, rc, err.text, web.m->index);
	}
	catch_up();
	json_decref(web.reply);
	web.reply = json_loads(buf_cstr(&web.f->reply), 0, NULL);
	return json_object_get(web.reply, "result");
}

static inline void begin_call(const char *who, const char *method, json_t *params)
{
	bool is_root = who && !strcmp(who, ROOT);
	json_auto_t *all = json_pack("{s:s, s:o, s:s*, s:s}", "method", method, "params", params,
				     "token", is_root ? NULL : who, "from", web.from);
	_cleanup_(mem_freep) char *text = json_dumps(all, 0);

	web.f->peer = is_root ? (struct peer){ .account = "root", .host_role = ROLE_ROOT }
			      : (struct peer){ .uid = 999, .account = "domus-web", .is_web = true };
	send(web.f, text);
}

/* The result of a call, or NULL; valid until the next one. The parameters are as for json_pack. */
#define TRY(who, method, ...) (begin_call(who, method, json_pack(__VA_ARGS__)), settle())
#define CALL(...)             succeeded(TRY(__VA_ARGS__))
#define TEXT_OF(result, key)  LINE(jsonr_str(result, key))

static inline json_t *succeeded(json_t *result)
{
	assert_reply(web.f, "\"ok\":true");
	return result;
}

static inline void assert_unauthenticated(const char *part)
{
	assert_refused(web.f, REPLY_DENIED, part);
	assert_reply(web.f, "\"unauthenticated\":true");
}

static inline size_t count_records(const char *part)
{
	size_t n = 0;

	for (const char *at = buf_cstr(&web.auditor.records); (at = strstr(at, part)); at++)
		n++;
	return n;
}

static inline void pass_s(int64_t seconds)
{
	web.f->engine.status.clock_us += seconds * US_PER_S;
	run_ms(web.f, seconds * 1000);
}

static inline bool attach(void *ctx, struct ipc_client *client, int fd)
{
	(void)ctx, (void)client;
	web.attached = dup(fd);
	return true;
}

static inline void take_reply(void *ctx, struct ipc_client *client, const char *text, size_t len)
{
	(void)client;
	on_reply(ctx, CLIENT(web.f), text, len);
}

static inline void restart_agent(void)
{
	static const struct child_ops ops = { spawn_helper, cancel_helper };
	const struct api_services services = { .auditor = &web.auditor,
					       .children = { &ops, NULL },
					       .helpers = { "domus-certify", "domus-login",
							    web.file },
					       .attach = attach };
	struct env env = venv_env(web.f->venv);

	api_free(web.f->api);
	web.f->api = api_new(&env, &web.f->engine, take_reply, web.f);
	api_connect_callers(web.f->api, &services);
}

/* The web is on, and anna is a user of the group shop. */
static inline int web_setup(void **state)
{
	setup(state);
	web = (typeof(web)){ .f = *state, .directory = kit_mkdir(), .from = "192.0.2.77" };
	web.file = kit_path(web.directory, "certificate.json");
	web.m = web.f->engine.model;
	web.m->level = USER_LEVEL;
	STRCPY(web.m->cluster, "lab");
	web.f->engine.status.clock_us = BEGIN_S * US_PER_S;
	venv_set_wall(web.f->venv, (struct wall){ BEGIN_S * US_PER_S });
	restart_agent();
	CALL(ROOT, "web.on", "{}");
	CALL(ROOT, "user.create", "{s:s, s:s, s:s}", "name", "anna", "role", "user", "groups",
	     "shop");
	return 0;
}

static inline int web_teardown(void **state)
{
	teardown(state);
	vec_free(&web.children);
	buf_free(&web.auditor.records);
	json_decref(web.reply);
	kit_rmdir(web.directory);
	free(web.file);
	return 0;
}

static inline struct line new_link(void)
{
	return TEXT_OF(CALL(ROOT, "web.link", "{s:s}", "name", "anna"), "secret");
}

static inline struct line new_session(void)
{
	return TEXT_OF(CALL(WEBD, "web.login", "{s:s}", "link", new_link().text), "secret");
}

#define WITH_WEB(test) cmocka_unit_test_setup_teardown(test, web_setup, web_teardown)

#endif
