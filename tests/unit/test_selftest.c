/* SPDX-License-Identifier: Apache-2.0
 * A self-test keeps to its own names, disturbs no other guest, and is removed after any end. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/configuration.h"
#include "policy/job.h"
#include "policy/node_capacity.h"
#include "policy/repository.h"
#include "policy/selftest.h"
#include "policy/task.h"

#define TRY(a, ...)   arena_apply(a, &(struct command){ __VA_ARGS__ })
#define APPLY(a, ...) assert_int_equal(TRY(a, __VA_ARGS__), 0)
#define PERSON        .actor = { .type = ACTOR_USER, .name = "ann" }

struct scene {
	struct arena *a;
	uint64_t task;
	struct line name; /* of its guest and its volume */
};

static int try_submit(struct arena *a)
{
	return TRY(a, .kind = CMD_TASK_SUBMIT, PERSON, .node = 3, .incarnation = arena_life(a, 3),
		   .detail = "selftest");
}

/* @task 0: a person requests it. */
static int try_named(struct arena *a, uint64_t task, const char *name, struct command c)
{
	c.actor = (struct actor){ .type = ACTOR_USER, .name = "ann" };
	c.by_task = task;
	STRCPY(c.name, name);
	return arena_apply(a, &c);
}

#define TRY_NAMED(a, task, name, ...) try_named(a, task, name, (struct command){ __VA_ARGS__ })

static int try_volume(struct arena *a, uint64_t task, const char *name)
{
	int rc = TRY_NAMED(a, task, name, .kind = CMD_VOLUME_CREATE, .pool = "default",
			   .size = 4096);

	if (rc == 0)
		APPLY(a, .kind = CMD_REPORT_DONE, .ok = true,
		      .operation = model_volume(a->m, "default", name)->operation);
	return rc;
}

static struct guest *definition(const char *name)
{
	struct guest *g = mem_new(struct guest);
	struct guest_volume *v = vec_add(&g->volumes);

	STRCPY(g->name, name);
	g->uuid.b[15] = 1;
	g->memory_mib = 32;
	g->spec = mem_strdup("{}");
	STRCPY(v->pool, "default");
	STRCPY(v->name, name);
	return g;
}

static struct arena *cluster(void)
{
	struct arena *a = arena_new(3, false);

	APPLY(a, .kind = CMD_LEVEL, .level = SELFTEST_LEVEL);
	APPLY(a, .kind = CMD_POOL_DEFINE, .name = "default", .detail = "dir", .text = "/srv");
	APPLY(a, .kind = CMD_REPOSITORY_SET, .name = "nas", .text = "/b", .node = 1,
	      .incarnation = { { 1 } });
	return a;
}

static struct scene begin(struct arena *a)
{
	struct scene s = { .a = a };

	assert_int_equal(try_submit(a), 0);
	s.task = a->m->index;
	s.name = LINE(selftest_prefix(s.task).text, "1");
	assert_int_equal(try_volume(a, s.task, s.name.text), 0);
	assert_int_equal(TRY_NAMED(a, s.task, s.name.text, .kind = CMD_GUEST_DEFINE,
				   .guest = definition(s.name.text)),
			 0);
	return s;
}

static int try_start(const struct scene *s, uint32_t node)
{
	return TRY_NAMED(s->a, s->task, s->name.text, .kind = CMD_GUEST_WANT,
			 .desired = DESIRED_RUNNING, .node = node);
}

static void start(const struct scene *s, uint32_t node)
{
	assert_int_equal(try_start(s, node), 0);
	arena_decide(s->a);
	assert_int_equal(arena_done(s->a, s->name.text, OP_START, NULL), 0);
	arena_is(s->a, s->name.text, GUEST_RUNNING, node);
}

static void decide(struct arena *a)
{
	for (int i = 0; i < 5; i++)
		arena_decide(a);
}

static void test_waits_for_its_level(void **)
{
	struct arena *a = arena_new(3, false);

	APPLY(a, .kind = CMD_LEVEL, .level = SELFTEST_LEVEL - 1);
	assert_int_equal(try_submit(a), -EINVAL);
	arena_free(a);
}

/* Else the cleanup would delete what a person has made. */
static void test_its_names_are_its_own(void **)
{
	struct arena *a = cluster();
	struct scene s;

	assert_int_equal(try_volume(a, 0, SAY(selftest_prefix(a->m->index + 3).text, "x")), 0);
	assert_int_equal(try_submit(a), -EBUSY);
	assert_int_equal(try_volume(a, 0, "mine"), 0);
	s = begin(a);
	assert_int_equal(try_volume(a, 0, SAY(s.name.text, "x")), -EBUSY);
	assert_int_equal(
		TRY_NAMED(a, 0, s.name.text, .kind = CMD_GUEST_RENAME, .guest = definition("kept")),
		-EBUSY);
	assert_int_equal(try_volume(a, 0, SAY(SELFTEST_PREFIX, NUM(s.task), "0-1")), 0);
	assert_int_equal(TRY_NAMED(a, s.task, "mine", .kind = CMD_VOLUME_DELETE, .pool = "default"),
			 -EINVAL);
	assert_int_equal(try_volume(a, s.task, "another"), -EINVAL);
	arena_free(a);
}

static void test_nothing_selects_its_guest(void **)
{
	_cleanup_(buf_free) struct buf stored = { 0 };
	struct jsonw j = jsonw_begin(&stored);
	struct arena *a = cluster();
	job_names names = { 0 };
	struct scene s;

	arena_rules(a, "forbid * on node n1\n");
	APPLY(a, .kind = CMD_BACKUP_JOB_SET, .name = "night",
	      .job = { .repository = "nas",
		       .guests = "*",
		       .at = "02:00",
		       .tz = "UTC0",
		       .daily = 1 });
	s = begin(a);
	start(&s, 1);
	assert_null(arena_guest(a, s.name.text)->backups);
	assert_int_equal(job_select(a->m, OBJECT_GUEST, "*", &names, NULL), 0);
	assert_int_equal(names.n, 0);
	configuration_json(a->m, &j);
	assert_null(strstr(buf_cstr(&stored), SELFTEST_PREFIX));
	arena_free(a);
}

static void test_its_failures_alert_nobody(void **)
{
	struct scene s = begin(cluster());
	struct arena *a = s.a;

	APPLY(a, .kind = CMD_ALERT_SET, .name = "pager", .text = "/bin/true");
	start(&s, 1);
	assert_int_equal(TRY_NAMED(a, s.task, s.name.text, .kind = CMD_BACKUP_CREATE, .text = "/b"),
			 0);
	assert_int_equal(TRY_NAMED(a, s.task, s.name.text, .kind = CMD_REPORT_BACKUP, .node = 1,
				   .operation = a->m->index, .text = "full"),
			 0);
	assert_true(arena_guest(a, s.name.text)->backups->failed[0]);
	assert_int_equal(a->m->recipients.v[0].box.queue.n, 0);
	arena_free(a);
}

static void test_no_guest_makes_room_for_it(void **)
{
	struct arena *a = cluster();
	struct scene s;

	arena_run(a, "large", ARENA_MEMORY - ROOM_QEMU_MIB - 16, 1);
	s = begin(a);
	assert_int_equal(try_start(&s, 1), -ENOSPC);
	assert_int_equal(arena_define(a, "small", 32), 0);
	APPLY(a, .kind = CMD_GUEST_WANT, .name = "small", .desired = DESIRED_RUNNING, .node = 1);
	arena_free(a);
}

/* Its node is lost in the middle of a backup. Nobody is fenced for that, and nothing waits for a proof. */
static void test_all_goes_after_the_loss_of_its_node(void **)
{
	struct scene s = begin(cluster());
	struct arena *a = s.a;
	const struct repository_task *purge;

	assert_int_equal(try_volume(a, 0, "mine"), 0);
	start(&s, 2);
	assert_int_equal(TRY_NAMED(a, s.task, s.name.text, .kind = CMD_BACKUP_CREATE, .text = "/b"),
			 0);
	arena_open(a, N(1) | N(2), N(1) | N(2));
	arena_wait(a, 2 * a->conf.agent_grace_us);
	decide(a);
	assert_int_equal(task_find(a->m, s.task)->state, TASK_LOST);
	assert_int_equal(arena_done(a, s.name.text, OP_KILL, NULL), 0);
	decide(a);
	assert_null(model_guest(a->m, s.name.text));
	assert_int_equal(a->m->repository_tasks.n, 0);
	APPLY(a, .kind = CMD_REPORT_DONE, .ok = true,
	      .operation = model_volume(a->m, "default", s.name.text)->operation);
	decide(a);
	assert_int_equal(a->m->repository_tasks.n, 1);
	purge = a->m->repository_tasks.v;
	assert_int_equal(purge->action, REPOSITORY_PURGE);
	assert_string_equal(purge->guest, selftest_prefix(s.task).text);
	assert_true(task_has_leftovers(task_find(a->m, s.task)));
	APPLY(a, .kind = CMD_REPORT_REPOSITORY, .operation = purge->index, .ok = true);
	assert_int_equal(a->m->tasks.n, 0);
	assert_int_equal(map_count(a->m->volumes), 1);
	assert_int_equal(model_node(a->m, 3)->state, NODE_LOST);
	assert_int_equal(map_count(a->m->operations), 0);
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_waits_for_its_level),
		cmocka_unit_test(test_its_names_are_its_own),
		cmocka_unit_test(test_nothing_selects_its_guest),
		cmocka_unit_test(test_its_failures_alert_nobody),
		cmocka_unit_test(test_no_guest_makes_room_for_it),
		cmocka_unit_test(test_all_goes_after_the_loss_of_its_node),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
