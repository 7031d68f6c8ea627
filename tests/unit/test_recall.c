/* SPDX-License-Identifier: Apache-2.0
 * A node touches the volumes of the guests that run on the node before it. The test is the storage.
 */
#include "kit/kit.h"

#include "arena/arena.h"
#include "base/mem.h"
#include "exec/exec_priv.h"
#include "storage/backend.h"

struct fix {
	struct arena *a;
	struct venv *venv;
	struct storage_backend backend;
	const struct storage_backend *backends[2];
	struct exec x;
	struct buf touched;
	storage_done_fn *done;
	void *arg;
};

static int fake_open(void *shared, const struct pool_conf *, const struct storage_site *,
		     void **ret_ctx, struct err *)
{
	*ret_ctx = shared;
	return 0;
}

static void fake_close(void *)
{
}

static int fake_touch(void *ctx, const char *files, storage_done_fn *done, void *arg, struct err *)
{
	struct fix *f = ctx;

	buf_str(&f->touched, files);
	f->done = done;
	f->arg = arg;
	return 0;
}

static bool always(void *)
{
	return true;
}

static const struct exec_events events = { .may_run = always };

static void run_on(struct fix *f, const char *name, uint32_t node)
{
	struct command volume = { .kind = CMD_VOLUME_CREATE, .pool = "p", .size = 1 << 20 };
	struct command made = { .kind = CMD_REPORT_DONE, .ok = true };

	STRCPY(volume.name, name);
	assert_int_equal(arena_apply(f->a, &volume), 0);
	made.operation = model_volume(f->a->m, "p", name)->operation;
	assert_int_equal(arena_apply(f->a, &made), 0);
	arena_run(f->a, name, 64, node);
}

/* Behind the arena's back, so no command may follow. */
static void attach_volumes(struct fix *f)
{
	struct map_iter it = { 0 };
	struct guest *g;

	while ((g = map_next(f->a->m->guests, &it))) {
		struct guest_volume *disk = vec_add(&g->volumes);

		STRCPY(disk->pool, "p");
		STRCPY(disk->name, g->name);
	}
}

/* Guest gN runs on node N. */
static struct fix *begin(uint32_t node)
{
	struct fix *f = mem_new(struct fix);
	struct command pool = {
		.kind = CMD_POOL_DEFINE, .name = "p", .detail = "dir", .text = "/srv/p"
	};

	f->a = arena_new(3, false);
	assert_int_equal(arena_apply(f->a, &pool), 0);
	run_on(f, "g1", 1);
	run_on(f, "g2", 2);
	run_on(f, "g3", 3);
	attach_volumes(f);
	f->venv = venv_new(1);
	f->backend = (struct storage_backend){ .name = "dir",
					       .shared = f,
					       .open = fake_open,
					       .close = fake_close,
					       .touch = fake_touch };
	f->backends[0] = &f->backend;
	f->x.node = node;
	f->x.conf =
		(struct exec_conf){ .env = venv_env(f->venv), .model = f->a->m, .events = &events };
	f->x.conf.storage = storage_new(&f->x.conf.env, NULL, f->backends);
	assert_int_equal(
		storage_pool(f->x.conf.storage,
			     &(struct pool_conf){ .name = "p", .backend = "dir", .path = "/srv/p" },
			     NULL),
		0);
	return f;
}

static void end(struct fix *f)
{
	storage_free(f->x.conf.storage);
	recall_free(&f->x);
	venv_free(f->venv);
	arena_free(f->a);
	buf_free(&f->touched);
	mem_freep(&f);
}

/* Of the guests' numbers, in any order, after a sync and so many seconds. */
static void expect(struct fix *f, int64_t seconds, const char *numbers)
{
	recall_follow(&f->x);
	venv_run(f->venv, mono_add(env_now(&f->x.conf.env), seconds * US_PER_S));
	assert_int_equal(f->touched.len, strlen(numbers) * strlen("g1.raw "));
	for (const char *n = numbers; *n; n++)
		assert_non_null(strstr(f->touched.data, (char[]){ 'g', *n, '.', 'r', 0 }));
	buf_free(&f->touched);
}

static void answer(struct fix *f)
{
	f->done(f->arg, &(struct err){ 0 });
}

static void change(struct fix *f, const char *name)
{
	arena_guest(f->a, name)->revision = f->a->m->index = ++f->a->index;
}

static void test_a_round_takes_its_own_and_its_neighbours_guests(void **)
{
	static const char *const due[] = { [1] = "13", [2] = "21", [3] = "32" };

	for (uint32_t node = 1; node <= 3; node++) {
		struct fix *f = begin(node);

		expect(f, 2, due[node]);
		answer(f);
		expect(f, 500, "");
		expect(f, 200, due[node]);
		end(f);
	}
}

static void test_a_change_waits_for_the_last_call_and_is_not_forgotten(void **)
{
	struct fix *f = begin(2);

	expect(f, 2, "12");
	change(f, "g1");
	change(f, "g2");
	change(f, "g3");
	expect(f, 60, "");
	answer(f);
	expect(f, 2, "1");
	end(f);
}

static void test_a_node_stands_in_for_one_that_is_away(void **)
{
	struct fix *f = begin(3);

	model_node(f->a->m, 2)->state = NODE_AWAY;
	expect(f, 2, "123");
	end(f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_round_takes_its_own_and_its_neighbours_guests),
		cmocka_unit_test(test_a_change_waits_for_the_last_call_and_is_not_forgotten),
		cmocka_unit_test(test_a_node_stands_in_for_one_that_is_away),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
