/* SPDX-License-Identifier: Apache-2.0
 * Tasks: what an ended one leaves is removed, and nothing else ever is. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/task.h"

#define TRY(a, ...)   arena_apply(a, &(struct command){ __VA_ARGS__ })
#define APPLY(a, ...) assert_int_equal(TRY(a, __VA_ARGS__), 0)
#define PERSON        .actor = { .type = ACTOR_USER, .name = "ann" }
#define ALL           (N(1) | N(2) | N(3))

static struct volume *volume(const struct arena *a, const char *name)
{
	return model_volume(a->m, "default", name);
}

static struct guest *with(const char *name, const char *disk)
{
	struct guest *g = mem_new(struct guest);
	struct guest_volume *v = vec_add(&g->volumes);

	STRCPY(g->name, name);
	g->uuid.b[0] = (uint8_t)name[0];
	g->memory_mib = 64;
	g->spec = mem_strdup("{}");
	STRCPY(v->pool, "default");
	STRCPY(v->name, disk);
	return g;
}

static void finish(struct arena *a, const char *name)
{
	APPLY(a, .kind = CMD_REPORT_DONE, .ok = true, .operation = volume(a, name)->operation);
}

/* Policy decides, and the executors do all that it orders for volumes. */
static void settle(struct arena *a)
{
	for (int i = 0; i < 20; i++) {
		struct map_iter it = { 0 };
		const struct volume *v;

		arena_decide(a);
		while ((v = map_next(a->m->volumes, &it)) && !v->operation)
			;
		if (v)
			finish(a, v->name);
	}
}

static struct arena *begin(void)
{
	struct arena *a = arena_new(3, false);

	APPLY(a, .kind = CMD_LEVEL, .level = TASK_LEVEL);
	APPLY(a, .kind = CMD_POOL_DEFINE, .name = "default", .detail = "dir", .text = "/srv");
	APPLY(a, .kind = CMD_VOLUME_CREATE, .pool = "default", .name = "old", .size = 4096);
	finish(a, "old");
	return a;
}

static uint64_t submit_as(struct arena *a, uint32_t node, const char *kind)
{
	struct command c = {
		.kind = CMD_TASK_SUBMIT, PERSON, .node = node, .incarnation = arena_life(a, node)
	};

	STRCPY(c.detail, kind);
	assert_int_equal(arena_apply(a, &c), 0);
	return a->m->index;
}

static uint64_t submit(struct arena *a, uint32_t node)
{
	return submit_as(a, node, "clone");
}

static int claim(struct arena *a, uint64_t task)
{
	return TRY(a, .kind = CMD_TASK_CLAIM, .by_task = task, .detail = "guest", .name = "web",
		   .ok = true);
}

static void lose(struct arena *a, uint64_t task)
{
	APPLY(a, .kind = CMD_TASK_END, .operation = task, .node = task_find(a->m, task)->node);
}

/* The first @steps of an installation on n3. */
enum { CLAIMED, COPYING, COPIED, DEFINED, STARTED };
static uint64_t install(struct arena *a, int steps)
{
	uint64_t task = submit(a, 3);

	assert_int_equal(claim(a, task), 0);
	if (steps >= COPYING)
		APPLY(a, .kind = CMD_VOLUME_CLONE, .by_task = task, .pool = "default",
		      .name = "disk", .from = "old");
	if (steps >= COPIED)
		finish(a, "disk");
	if (steps >= DEFINED)
		APPLY(a, .kind = CMD_GUEST_DEFINE, .by_task = task, .guest = with("web", "disk"),
		      .only_new = true);
	if (steps >= STARTED)
		APPLY(a, .kind = CMD_GUEST_WANT, .by_task = task, .name = "web",
		      .desired = DESIRED_RUNNING);
	return task;
}

static void test_a_task_is_lost_at_each_step(void **state)
{
	(void)state;
	for (int steps = CLAIMED; steps <= STARTED; steps++) {
		struct arena *a = begin();
		uint64_t task = install(a, steps);

		lose(a, task);
		settle(a);
		assert_int_equal(task_find(a->m, task)->state, TASK_LOST);
		assert_int_equal(a->m->tasks.n, 0);
		assert_non_null(volume(a, "old"));
		assert_int_equal(volume(a, "disk") != NULL, steps == STARTED);
		assert_int_equal(model_guest(a->m, "web") != NULL, steps == STARTED);
		assert_int_equal(TRY(a, .kind = CMD_VOLUME_CREATE, .by_task = task,
				     .pool = "default", .name = "late", .size = 4096),
				 -ESTALE);
		if (steps < STARTED)
			install(a, STARTED);
		arena_free(a);
	}
}

static void take_by_definition(struct arena *a, uint64_t task)
{
	(void)task;
	APPLY(a, .kind = CMD_GUEST_DEFINE, PERSON, .guest = with("other", "disk"));
	APPLY(a, .kind = CMD_GUEST_UNDEFINE, PERSON, .name = "other");
}

static void replace_volume(struct arena *a, uint64_t task)
{
	(void)task;
	APPLY(a, .kind = CMD_VOLUME_DELETE, PERSON, .pool = "default", .name = "disk");
	finish(a, "disk");
	APPLY(a, .kind = CMD_VOLUME_CREATE, PERSON, .pool = "default", .name = "disk",
	      .size = 4096);
	finish(a, "disk");
}

static void adopt_again(struct arena *a, uint64_t task)
{
	APPLY(a, .kind = CMD_VOLUME_FORGET, .by_task = task, .pool = "default", .name = "disk");
	APPLY(a, .kind = CMD_VOLUME_ADOPT, .by_task = task, .pool = "default", .name = "disk",
	      .size = 4096);
}

static void keep(struct arena *a, uint64_t task)
{
	APPLY(a, .kind = CMD_TASK_KEEP, .by_task = task);
}

static void import_ledger(struct arena *a, uint64_t task)
{
	(void)task;
	model_imported(a->m);
}

static void test_what_may_hold_data_stays(void **state)
{
	static void (*const ways[])(struct arena *, uint64_t) = {
		take_by_definition, replace_volume, adopt_again, keep, import_ledger,
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(ways); i++) {
		struct arena *a = begin();
		uint64_t task = install(a, COPIED);

		ways[i](a, task);
		if (task_find(a->m, task)->state == TASK_RUNNING)
			lose(a, task);
		settle(a);
		assert_int_equal(volume(a, "disk")->state, VOLUME_READY);
		assert_int_equal(a->m->tasks.n, 0);
		arena_free(a);
	}
}

static void test_a_guest_that_a_person_has_started_stays(void **state)
{
	struct arena *a = begin();
	uint64_t task = install(a, DEFINED);

	(void)state;
	lose(a, task);
	APPLY(a, .kind = CMD_GUEST_WANT, PERSON, .name = "web", .desired = DESIRED_RUNNING);
	APPLY(a, .kind = CMD_GUEST_WANT, PERSON, .name = "web", .desired = DESIRED_STOPPED);
	settle(a);
	assert_non_null(model_guest(a->m, "web"));
	assert_non_null(volume(a, "disk"));
	arena_free(a);
}

static void test_a_delete_is_all_or_nothing(void **state)
{
	(void)state;
	for (int undefined = 0; undefined <= 1; undefined++) {
		struct arena *a = begin();
		uint64_t task = submit(a, 1);

		APPLY(a, .kind = CMD_GUEST_DEFINE, .guest = with("web", "old"));
		APPLY(a, .kind = CMD_TASK_DISCARD, .by_task = task, .pool = "default",
		      .name = "old");
		/* Someone else's undefine keeps the volumes. */
		APPLY(a, .kind = CMD_GUEST_UNDEFINE, .by_task = undefined ? task : 0,
		      .name = "web");
		lose(a, task);
		settle(a);
		assert_int_equal(volume(a, "old") == NULL, undefined);
		arena_free(a);
	}
}

static void test_a_lost_node_needs_its_proof(void **state)
{
	struct arena *a = begin();
	uint64_t task = install(a, COPIED);

	(void)state;
	arena_open(a, ALL & ~N(3), ALL & ~N(3));
	arena_wait(a, a->conf.agent_grace_us + US_PER_S);
	assert_int_equal(task_find(a->m, task)->state, TASK_LOST);
	assert_int_equal(volume(a, "disk")->state, VOLUME_READY);
	assert_int_equal(TRY(a, .kind = CMD_TASK_CLEAN, .operation = task), -ESTALE);
	assert_int_equal(arena_fenced(a, 3, NULL), 0);
	settle(a);
	assert_null(volume(a, "disk"));
	assert_true(arena_said(a, "left volume default/disk behind"));
	arena_free(a);
}

static void test_the_second_task_is_refused(void **state)
{
	struct arena *a = begin();
	uint64_t first = install(a, COPIED), second = submit(a, 1);

	(void)state;
	assert_int_equal(claim(a, second), -EBUSY);
	assert_non_null(strstr(a->err.text, SAY("task ", NUM(first), " (clone, by ann)")));
	assert_int_equal(TRY(a, .kind = CMD_VOLUME_DELETE, .by_task = second, .pool = "default",
			     .name = "disk"),
			 -EBUSY);
	assert_int_equal(
		TRY(a, .kind = CMD_GUEST_DEFINE, .by_task = second, .guest = with("web", "old")),
		-EBUSY);
	APPLY(a, .kind = CMD_TASK_END, .operation = first, .node = 3, .ok = true);
	assert_int_equal(claim(a, second), 0);
	arena_free(a);
}

static struct sentence result_after(const char *kind, enum command_kind step, bool is_cancelled)
{
	struct arena *a = begin();
	struct command end = { .kind = CMD_TASK_END, .node = 1 };
	struct notice result;

	if (step == CMD_TEMPLATE_DELETE)
		APPLY(a, .kind = CMD_TEMPLATE_ADD, .name = "web", .size = 1,
		      .guest = with("web", "old"));
	else
		APPLY(a, .kind = CMD_GUEST_DEFINE, .guest = with("web", "old"));
	end.operation = submit_as(a, 1, kind);
	APPLY(a, .kind = step, .by_task = end.operation, .detail = "guest", .name = "web");
	if (is_cancelled)
		APPLY(a, .kind = CMD_TASK_CANCEL, PERSON, .operation = end.operation);
	STRCPY(end.reason, notice_store(TASK_LEVEL, NOTICE(CAUSE_TASK_KILLED, "9")).text);
	assert_int_equal(arena_apply(a, &end), 0);
	result = notice_load(task_find(a->m, end.operation)->result);
	arena_free(a);
	return notice_sentence(result);
}

static void test_an_interrupted_task_tells_what_stays(void **state)
{
	(void)state;
	assert_string_equal(result_after("delete", CMD_TASK_CLAIM, true).text, "");
	assert_string_equal(result_after("delete", CMD_TASK_CLAIM, false).text,
			    "its process was killed by signal 9");
	assert_string_equal(result_after("delete", CMD_GUEST_UNDEFINE, true).text,
			    "the deletion had already begun, and the cluster completes it");
	assert_string_equal(result_after("template-delete", CMD_TEMPLATE_DELETE, true).text,
			    "the deletion had already begun, and the cluster completes it");
	assert_string_equal(result_after("clone", CMD_GUEST_UNDEFINE, true).text, "");
	assert_string_equal(result_after("apply", CMD_TASK_KEEP, false).text,
			    "its process was killed by signal 9; what it had finished stays");
}

static void test_a_restore_refuses_starts_and_renames(void **state)
{
	struct arena *a = begin();
	uint64_t task;

	(void)state;
	APPLY(a, .kind = CMD_GUEST_DEFINE, .guest = with("web", "old"));
	task = submit_as(a, 1, "restore");
	APPLY(a, .kind = CMD_TASK_CLAIM, .by_task = task, .detail = "guest", .name = "web");
	assert_int_equal(
		TRY(a, .kind = CMD_GUEST_WANT, PERSON, .name = "web", .desired = DESIRED_RUNNING),
		-EBUSY);
	assert_non_null(strstr(a->err.text, SAY("task ", NUM(task), " (restore, by ann)")));
	assert_int_equal(TRY(a, .kind = CMD_GUEST_RENAME, PERSON, .name = "web",
			     .guest = with("www", "old")),
			 -EBUSY);
	assert_non_null(strstr(a->err.text, "(restore, by ann)"));
	assert_int_equal(TRY(a, .kind = CMD_GUEST_RENAME, PERSON, .name = "www",
			     .guest = with("web", "old")),
			 -EBUSY);
	APPLY(a, .kind = CMD_GUEST_WANT, PERSON, .name = "web", .desired = DESIRED_STOPPED);
	arena_run(a, "other", 64, 1);
	lose(a, task);
	APPLY(a, .kind = CMD_GUEST_WANT, PERSON, .name = "web", .desired = DESIRED_RUNNING);
	arena_free(a);
}

static void test_records_are_bounded(void **state)
{
	struct arena *a = begin();
	uint64_t first = submit(a, 1);

	(void)state;
	a->quick = true;
	lose(a, first);
	for (int i = 0; i < TASKS_KEPT; i++)
		lose(a, submit(a, 1));
	assert_int_equal(a->m->past_tasks.n, TASKS_KEPT);
	assert_null(task_find(a->m, first));
	for (int i = 0; i < TASKS_PER_NODE; i++)
		submit(a, 1);
	assert_int_equal(TRY(a, .kind = CMD_TASK_SUBMIT, .detail = "clone", .node = 1,
			     .incarnation = arena_life(a, 1)),
			 -EBUSY);
	arena_free(a);
}

static void test_migrations_and_drains_are_tracked(void **state)
{
	struct arena *a = begin();
	uint64_t drain, migration;

	(void)state;
	arena_run(a, "web", 64, 1);
	APPLY(a, .kind = CMD_GUEST_MIGRATE, PERSON, .name = "web", .node = 2);
	migration = a->m->index;
	APPLY(a, .kind = CMD_TASK_CANCEL, PERSON, .operation = migration);
	assert_int_equal(task_find(a->m, migration)->state, TASK_CANCELLED);
	APPLY(a, .kind = CMD_NODE_DRAIN, PERSON, .node = 1);
	drain = a->m->index;
	arena_decide(a);
	assert_int_equal(a->m->tasks.n, 2);
	migration = a->m->tasks.v[1].id;
	arena_migrate(a, "web");
	assert_int_equal(task_find(a->m, migration)->state, TASK_DONE);
	assert_int_equal(task_find(a->m, drain)->state, TASK_DONE);
	arena_free(a);
}

static void test_a_drain_waits_for_an_arriving_guest(void **state)
{
	struct arena *a = begin();
	uint64_t drain;

	(void)state;
	arena_run(a, "web", 64, 1);
	APPLY(a, .kind = CMD_GUEST_MIGRATE, PERSON, .name = "web", .node = 2);
	arena_decide(a);
	APPLY(a, .kind = CMD_NODE_DRAIN, PERSON, .node = 2);
	drain = a->m->index;
	assert_non_null(task_find(a->m, drain));
	arena_migrate(a, "web");
	assert_int_equal(task_find(a->m, drain)->state, TASK_RUNNING);
	arena_decide(a);
	arena_migrate(a, "web");
	assert_int_equal(task_find(a->m, drain)->state, TASK_DONE);
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_a_task_is_lost_at_each_step),
		cmocka_unit_test(test_what_may_hold_data_stays),
		cmocka_unit_test(test_a_guest_that_a_person_has_started_stays),
		cmocka_unit_test(test_a_delete_is_all_or_nothing),
		cmocka_unit_test(test_a_lost_node_needs_its_proof),
		cmocka_unit_test(test_the_second_task_is_refused),
		cmocka_unit_test(test_an_interrupted_task_tells_what_stays),
		cmocka_unit_test(test_a_restore_refuses_starts_and_renames),
		cmocka_unit_test(test_records_are_bounded),
		cmocka_unit_test(test_migrations_and_drains_are_tracked),
		cmocka_unit_test(test_a_drain_waits_for_an_arriving_guest),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
