/* SPDX-License-Identifier: Apache-2.0
 * No guest starts from memory that its disks have left behind; and the ledger's side of backups. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/backup.h"

#define TRY(a, ...)   arena_apply(a, &(struct command){ __VA_ARGS__ })
#define APPLY(a, ...) assert_int_equal(TRY(a, __VA_ARGS__), 0)
#define WEB(a)        arena_guest(a, "web")

static void volumes_end(struct arena *a, bool ok)
{
	const struct volume *v;

	while (arena_decide(a), (v = map_first(a->m->lookup->busy)))
		APPLY(a, .kind = CMD_REPORT_DONE, .operation = v->operation, .ok = ok || !v->task);
}

static void define(struct arena *a, bool disk)
{
	struct guest *g = mem_new(struct guest);

	*g = (struct guest){ .name = "web",
			     .uuid = { { 1 } },
			     .memory_mib = 64,
			     .vcpus = 1,
			     .restart_max = 3,
			     .restart_window_s = 600,
			     .spec = mem_strdup("{}") };
	if (disk)
		vec_push(&g->volumes, ((struct guest_volume){ "default", "disk", false }));
	APPLY(a, .kind = CMD_GUEST_DEFINE, .name = "web", .guest = g);
}

static void start(struct arena *a)
{
	arena_want(a, "web", DESIRED_RUNNING);
	arena_decide(a);
}

static struct arena *running(void)
{
	struct arena *a = arena_new(3, false);

	a->m->level = 6;
	APPLY(a, .kind = CMD_POOL_DEFINE, .name = "default", .detail = "dir", .text = "/srv");
	APPLY(a, .kind = CMD_VOLUME_CREATE, .pool = "default", .name = "disk", .size = 4096);
	volumes_end(a, true);
	define(a, true);
	start(a);
	arena_done(a, "web", OP_START, NULL);
	return a;
}

static struct arena *saved(struct arena *a)
{
	APPLY(a, .kind = CMD_GUEST_SAVE, .name = "web");
	volumes_end(a, true);
	arena_done(a, "web", OP_SAVE, NULL);
	arena_done(a, "web", OP_KILL, NULL);
	assert_non_null(WEB(a)->saved);
	return a;
}

static void nothing_is_left(struct arena *a)
{
	assert_false(WEB(a)->saved || WEB(a)->loading || WEB(a)->saving);
	volumes_end(a, true);
	assert_int_equal(map_count(a->m->volumes), 1);
	arena_free(a);
}

static void test_changes_of_disks(void **state)
{
	struct arena *a = saved(running());

	(void)state;
	APPLY(a, .kind = CMD_VOLUME_RESIZE, .pool = "default", .name = "disk", .size = 8192);
	nothing_is_left(a);
	a = saved(running());
	define(a, false);
	define(a, true);
	nothing_is_left(a);
	a = saved(running());
	model_imported(a->m);
	nothing_is_left(a);
}

static void test_a_clone_shares_it(void **state)
{
	struct arena *a = saved(running());
	struct guest *machine = mem_new(struct guest);

	(void)state;
	a->m->level = 9;
	assert_int_equal(arena_define(a, "clone", 64), 0);
	*machine = (struct guest){ .name = "clone",
				   .uuid = arena_guest(a, "clone")->uuid,
				   .memory_mib = 64,
				   .spec = mem_strdup("{}") };
	APPLY(a, .kind = CMD_MEMORY_SHARE, .name = "clone", .from = "web",
	      .epoch = WEB(a)->saved->index, .guest = machine);
	assert_non_null(arena_guest(a, "clone")->saved);
	assert_true(arena_said(a, "will resume from the memory of web"));
	arena_free(a);
}

static void test_a_start_that_may_have_run(void **state)
{
	struct arena *a = saved(running());
	uint32_t node;

	(void)state;
	start(a);
	APPLY(a, .kind = CMD_REPORT_DONE, .operation = WEB(a)->operation,
	      .detail = COMMAND_MEMORY_UNUSED);
	arena_decide(a);
	assert_non_null(WEB(a)->loading);
	node = WEB(a)->owner.node;
	arena_reboot(a, node);
	arena_open(a, N(1) | N(2) | N(3), N(1) | N(2) | N(3));
	nothing_is_left(a);
}

static void test_a_revert_that_fails(void **state)
{
	struct arena *a = running();

	(void)state;
	APPLY(a, .kind = CMD_GUEST_SAVE, .name = "web", .at = "s");
	volumes_end(a, true);
	APPLY(a, .kind = CMD_REPORT_STANDS, .name = "web", .operation = WEB(a)->operation);
	volumes_end(a, true);
	arena_done(a, "web", OP_SAVE, NULL);
	APPLY(saved(a), .kind = CMD_SNAPSHOT_REVERT, .name = "web", .detail = "s");
	assert_string_equal(WEB(a)->saved->volume, WEB(a)->memories.v[0].volume);
	volumes_end(a, false);
	APPLY(a, .kind = CMD_SNAPSHOT_DELETE, .name = "web", .detail = "s");
	nothing_is_left(a);
}

static void test_saves_that_fail(void **state)
{
	struct arena *a = running();

	(void)state;
	APPLY(a, .kind = CMD_GUEST_SAVE, .name = "web");
	arena_ended(a, "web", END_CRASH);
	nothing_is_left(a);
	a = running();
	arena_rules(a, "shutdown node * wait saved\n");
	arena_kind(a, CMD_NODE_SHUTDOWN, "", WEB(a)->owner.node);
	volumes_end(a, false);
	arena_done(a, "web", OP_SAVE, "no space");
	arena_done(a, "web", OP_STOP, NULL);
	nothing_is_left(a);
}

static void test_a_schedule_of_backups(void **state)
{
	struct arena *a = running();
	const int64_t hour = BACKUP_DAY_US / 24;

	(void)state;
	assert_int_equal(TRY(a, .kind = CMD_BACKUP_CREATE, .name = "web"), -EINVAL);
	APPLY(a, .kind = CMD_BACKUP_SCHEDULE, .name = "web", .text = "/b", .daily = 1);
	for (int i = 0; i <= 13; i++) {
		assert_int_equal(backup_is_overdue(WEB(a), a->now - hour / 2), i == 13);
		APPLY(a, .kind = CMD_BACKUP_DUE, .name = "web");
		APPLY(a, .kind = CMD_REPORT_BACKUP, .name = "web", .operation = a->m->index,
		      .ok = i == 13);
		assert_int_equal(TRY(a, .kind = CMD_BACKUP_DUE, .name = "web"), -ESTALE);
		arena_wait(a, hour);
	}
	assert_false(backup_is_overdue(WEB(a), a->now));
	assert_true(backup_is_due(a->m, WEB(a), a->now + BACKUP_DAY_US));
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_changes_of_disks),
					    cmocka_unit_test(test_a_clone_shares_it),
					    cmocka_unit_test(test_a_start_that_may_have_run),
					    cmocka_unit_test(test_a_revert_that_fails),
					    cmocka_unit_test(test_saves_that_fail),
					    cmocka_unit_test(test_a_schedule_of_backups) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
