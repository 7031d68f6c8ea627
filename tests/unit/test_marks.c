/* SPDX-License-Identifier: Apache-2.0
 * A node marks the places of the pools that it opens, and tells the ledger once the cluster knows of that. The place is a text here. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "base/mem.h"
#include "exec/exec.h"
#include "exec/place.h"
#include "storage/backend.h"

#include <stdio.h>
#include <string.h>

#define OLD "01020300-0000-0000-0000-000000000000:1"

struct fix {
	struct arena *a;
	struct venv *venv;
	struct storage *storage;
	struct storage_backend backend;
	const struct storage_backend *backends[2];
	struct exec *x;
	struct storage_mark mark; /* of the place */
	bool away;                /* the place is not there */
	bool nothing;             /* it has no mark, and cannot have any */
	storage_marks_fn *done;
	void *arg;
	struct env_timer *soon;
	unsigned asked;
	struct buf said;
};

static int fake_open(void *shared, const struct pool_conf *conf, const struct storage_site *site,
		     void **ret_ctx, struct err *ret_err)
{
	(void)conf, (void)site, (void)ret_err;
	*ret_ctx = shared;
	return 0;
}

static void fake_close(void *ctx)
{
	(void)ctx;
}

static int fake_space(void *ctx, storage_space_fn *done, void *arg, struct err *ret_err)
{
	(void)ctx, (void)done, (void)arg;
	return err_set(ret_err, -EIO, "nobody knows");
}

static void answer(void *ctx)
{
	struct fix *f = ctx;
	struct err err = { .code = f->away ? -ENODEV : 0 };

	f->done(f->arg, &err, &f->mark, f->away || f->nothing ? 0 : 1);
}

static int fake_identify(void *ctx, const char *ours, const char *instead, storage_marks_fn *done,
			 void *arg, struct err *ret_err)
{
	struct fix *f = ctx;
	struct env env = venv_env(f->venv);

	(void)ret_err;
	f->asked++;
	f->done = done;
	f->arg = arg;
	if (f->mark.where[0] && !f->away &&
	    (!f->mark.identity[0] || (instead && !strcmp(instead, f->mark.identity))))
		STRCPY(f->mark.identity, ours);
	env_defer(&env, &f->soon, answer, f);
	return 0;
}

static void fake_adopt(void *drv)
{
	(void)drv;
}

static const struct driver_ops driver_ops = { .name = "fake", .adopt = fake_adopt };

static bool always(void *ctx)
{
	(void)ctx;
	return true;
}

static bool cluster(void *ctx, struct id *ret)
{
	(void)ctx;
	*ret = (struct id){ { 1, 2, 3 } };
	return true;
}

static int64_t ledger_us(void *ctx)
{
	return ((struct fix *)ctx)->a->now;
}

static void nothing(void *ctx)
{
	(void)ctx;
}

static void log_nothing(void *ctx, int priority, const char *text)
{
	(void)ctx, (void)priority, (void)text;
}

static void take_report(void *ctx, const struct command *c)
{
	struct fix *f = ctx;
	struct command copy = *c;

	buf_printf(&f->said, "%s %s: %s\n", command_kind_text(c->kind), c->name, c->text);
	assert_int_equal(arena_apply(f->a, &copy), 0);
}

static const struct exec_events events = { .report = take_report,
					   .may_run = always,
					   .ledger_us = ledger_us,
					   .cluster = cluster,
					   .moved = nothing,
					   .log = log_nothing };

/* A node of a cluster that speaks version 4, and a pool whose place says @mark. */
static struct fix *begin(const char *mark, const char *where)
{
	struct fix *f = mem_new(struct fix);
	struct command pool = {
		.kind = CMD_POOL_DEFINE, .name = "p", .detail = "fake", .text = "/srv/p"
	};
	struct exec_conf conf = { .events = &events, .ctx = f, .driver = { &driver_ops, f } };

	f->a = arena_new(1, true);
	f->a->m->level = 4;
	assert_int_equal(arena_apply(f->a, &pool), 0);
	STRCPY(f->mark.identity, mark);
	STRCPY(f->mark.where, where);
	f->venv = venv_new(1);
	f->backend = (struct storage_backend){ .name = "fake",
					       .shared = f,
					       .open = fake_open,
					       .close = fake_close,
					       .space = fake_space,
					       .identify = fake_identify };
	f->backends[0] = &f->backend;
	conf.env = venv_env(f->venv);
	conf.model = f->a->m;
	conf.incarnation = arena_life(f->a, 1);
	conf.storage = f->storage = storage_new(&conf.env, NULL, f->backends);
	f->x = exec_new(&conf);
	exec_domains_adopted(f->x);
	return f;
}

static void end(struct fix *f)
{
	storage_free(f->storage);
	exec_free(f->x);
	venv_free(f->venv);
	arena_free(f->a);
	buf_free(&f->said);
	mem_freep(&f);
}

/* The engine looks every few seconds. */
static void pass(struct fix *f, int seconds)
{
	struct env env = venv_env(f->venv);

	for (int i = 0; i < seconds; i += 5) {
		exec_sync(f->x, 1);
		venv_run(f->venv, mono_add(env_now(&env), 5 * US_PER_S));
	}
}

static void assert_said(struct fix *f, const char *text)
{
	assert_string_equal(buf_cstr(&f->said), text);
	buf_free(&f->said);
}

/* Once; the ledger hears of it when all agents are new enough. */
static void test_marks_once(void **state)
{
	struct fix *f = begin("", "/srv/p/.domus-pool");
	char ours[STORAGE_IDENTITY_MAX], text[200];
	struct id id;

	(void)state;
	cluster(NULL, &id);
	place_identity(&id, model_pool(f->a->m, "p"), ours);
	pass(f, 60);
	assert_string_equal(f->mark.identity, ours);
	assert_int_equal(f->asked, 1);
	assert_said(f, "");
	f->a->m->level = 5;
	pass(f, 60);
	snprintf(text, sizeof(text), "pool-known p: %s\n", ours);
	assert_said(f, text);
	assert_int_equal(f->asked, 1);
	end(f);
}

/* A folder that is mounted later, and one that a deleted pool had. */
static void test_later(void **state)
{
	struct fix *f = begin(OLD, "/srv/p/.domus-pool");

	(void)state;
	f->away = true;
	pass(f, 60);
	assert_string_equal(f->mark.identity, OLD);
	assert_int_equal(f->asked, 12);
	f->away = false;
	pass(f, 60);
	assert_string_not_equal(f->mark.identity, OLD);
	assert_said(f, "");
	end(f);
}

/* Another cluster's mark stays, and people hear of it once. */
static void test_not_ours(void **state)
{
	struct fix *f = begin("another", "/srv/p/.domus-pool");

	(void)state;
	pass(f, 120);
	assert_string_equal(f->mark.identity, "another");
	assert_non_null(strstr(buf_cstr(&f->said), "remove this file: /srv/p/.domus-pool\n"));
	assert_null(strstr(strchr(buf_cstr(&f->said), '\n') + 1, "remove"));
	f->mark.identity[0] = '\0';
	pass(f, 60);
	assert_string_not_equal(f->mark.identity, "");
	end(f);
}

/* A volume group has its own identity, which only the ledger can keep. */
static void test_group(void **state)
{
	struct fix *f = begin("AbCdEf", "");

	(void)state;
	f->a->m->level = 5;
	pass(f, 60);
	assert_said(f, "pool-known p: AbCdEf\n");
	assert_string_equal(model_pool(f->a->m, "p")->identity, "AbCdEf");
	end(f);
}

/* The ledger follows what is mounted under the pool's path. */
static void test_site(void **state)
{
	struct fix *f = begin("", "/srv/p/.domus-pool");
	const struct pool *p = model_pool(f->a->m, "p");

	(void)state;
	f->mark.site = 7;
	pass(f, 10);
	assert_int_equal(p->sights.n, 0);
	f->a->m->level = 5;
	pass(f, 5);
	assert_int_equal(p->sights.v[0].site, 7);
	f->away = true;
	pass(f, 35);
	assert_int_equal(p->sights.v[0].site, 0);
	f->away = false;
	f->mark.site = 8;
	pass(f, 10);
	assert_int_equal(p->sights.v[0].site, 8);
	buf_free(&f->said);
	pass(f, 120);
	assert_said(f, "");
	end(f);
}

/* Its disks say nothing of themselves: it is asked once. */
static void test_no_identity(void **state)
{
	struct fix *f = begin("", "");

	(void)state;
	f->nothing = true;
	pass(f, 120);
	assert_int_equal(f->asked, 1);
	assert_said(f, "");
	end(f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_marks_once),  cmocka_unit_test(test_later),
		cmocka_unit_test(test_not_ours),    cmocka_unit_test(test_group),
		cmocka_unit_test(test_no_identity), cmocka_unit_test(test_site),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
