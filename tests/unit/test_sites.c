/* SPDX-License-Identifier: Apache-2.0
 * A guest goes only to nodes that reach its disks, and a wrong or outdated word of one node never
 * keeps it from the nodes that do. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/sites.h"

static void sees(struct arena *a, uint32_t node, uint32_t site)
{
	struct command c = { .kind = CMD_POOL_SEEN, .name = "p", .node = node, .size = site };

	assert_int_equal(arena_apply(a, &c), 0);
}

static struct volume *disk(const struct arena *a)
{
	return model_volume(a->m, "p", "v");
}

/* web1 runs with the volume p/v. @sites: what n1 to n3 find; NULL: they have not looked. */
static struct arena *begin(const uint32_t *sites)
{
	struct command pool = {
		.kind = CMD_POOL_DEFINE, .name = "p", .detail = "dir", .text = "/p"
	};
	struct command volume = {
		.kind = CMD_VOLUME_CREATE, .pool = "p", .name = "v", .size = 4096
	};
	struct command done = { .kind = CMD_REPORT_DONE, .ok = true };
	struct arena *a = arena_new(3, false);

	a->m->level = 5;
	assert_int_equal(arena_apply(a, &pool), 0);
	for (uint32_t i = 0; sites && i < 3; i++)
		sees(a, i + 1, sites[i]);
	assert_int_equal(arena_apply(a, &volume), 0);
	done.operation = disk(a)->operation;
	assert_int_equal(arena_apply(a, &done), 0);
	assert_int_equal(arena_define(a, "web1", 128), 0);
	vec_push(&arena_guest(a, "web1")->volumes, (struct guest_volume){ "p", "v", false });
	lookup_rebuild(a->m);
	assert_int_equal(arena_want(a, "web1", DESIRED_RUNNING), 0);
	arena_decide(a);
	assert_int_equal(arena_done(a, "web1", OP_START, NULL), 0);
	return a;
}

static void lose_n1(struct arena *a)
{
	arena_open(a, N(2) | N(3), N(2) | N(3));
	arena_decide(a);
	assert_int_equal(arena_fenced(a, 1, NULL), 0);
	arena_decide(a);
}

/* The guest waits for its node, until a person has restored the disk elsewhere and says so. */
static void test_own_disk(void **state)
{
	struct arena *a = begin((uint32_t[]){ 11, 12, 13 });

	(void)state;
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "web1", 0), -ENOSPC);
	lose_n1(a);
	arena_is(a, "web1", GUEST_RECOVERING, 0);
	assert_int_equal(arena_kind(a, CMD_GUEST_CLEAR, "web1", 0), 0);
	arena_decide(a);
	assert_int_equal(arena_done(a, "web1", OP_START, NULL), 0);
	assert_int_equal(disk(a)->site, 12);
	arena_free(a);
}

static int say_spare(struct arena *a, enum command_kind kind, uint64_t epoch)
{
	return arena_apply(
		a, &(struct command){ .kind = kind, .pool = "p", .name = "v", .epoch = epoch });
}

/* web1 is on its way to n2 with its disk. Returns the migration's epoch. */
static uint64_t begin_to_carry(struct arena *a)
{
	struct command order = {
		.kind = CMD_GUEST_MIGRATE, .name = "web1", .node = 2, .with_disks = true
	};
	uint64_t epoch;

	a->m->level = 6;
	assert_int_equal(arena_apply(a, &order), 0);
	arena_decide(a);
	epoch = arena_guest(a, "web1")->move.target.epoch;
	assert_int_equal(say_spare(a, CMD_SPARE_CLAIM, epoch - 1), -ESTALE);
	assert_int_equal(say_spare(a, CMD_SPARE_CLAIM, epoch), 0);
	assert_int_equal(say_spare(a, CMD_SPARE_GONE, epoch), -ESTALE);
	return epoch;
}

static void test_disk_goes_along(void **state)
{
	struct arena *a = begin((uint32_t[]){ 11, 12, 13 });
	uint64_t epoch = begin_to_carry(a);

	(void)state;
	assert_int_equal(disk(a)->site, 11);
	arena_migrate(a, "web1");
	assert_true(disk(a)->site == 12 && disk(a)->spare.site == 11 && disk(a)->spare.node == 1);
	assert_int_equal(say_spare(a, CMD_SPARE_GONE, epoch), 0);
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "web1", 1), -ENOSPC);
	arena_free(a);
}

/* Not even after a person has said that any node may try. */
static void test_half_a_copy_starts_nothing(void **state)
{
	struct arena *a = begin((uint32_t[]){ 11, 12, 13 });

	(void)state;
	begin_to_carry(a);
	lose_n1(a);
	arena_is(a, "web1", GUEST_RECOVERING, 0);
	assert_int_equal(arena_kind(a, CMD_GUEST_CLEAR, "web1", 0), 0);
	assert_true(!sites_reach(a->m, disk(a), 2) && sites_reach(a->m, disk(a), 3));
	arena_free(a);
}

/* The second try for a busy guest is the last, and has a process and a file of its own. */
static void test_too_busy(void **state)
{
	struct arena *a = begin((uint32_t[]){ 11, 12, 13 });
	const struct guest *g = arena_guest(a, "web1");
	uint64_t epoch = begin_to_carry(a);

	(void)state;
	for (int rung = 0; rung < 2; rung++) {
		struct command busy = { .kind = CMD_REPORT_DONE,
					.too_busy = true,
					.text = "too busy" };

		assert_true(g->manner.brakes == rung && (g->move.target.epoch > epoch) == rung);
		assert_int_equal(arena_done(a, "web1", OP_PREPARE_IN, NULL), 0);
		busy.operation = g->operation;
		assert_int_equal(arena_apply(a, &busy), 0);
		assert_int_equal(say_spare(a, CMD_SPARE_GONE, epoch), rung ? -ESTALE : 0);
	}
	arena_is(a, "web1", GUEST_RUNNING, 1);
	assert_int_equal(disk(a)->site, 11);
	arena_free(a);
}

/* n1 has only the empty folder that the share should be mounted on. */
static void test_not_mounted(void **state)
{
	struct arena *a = begin((uint32_t[]){ 11, 7, 7 });

	(void)state;
	arena_is(a, "web1", GUEST_RUNNING, 2);
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "web1", 1), -ENOSPC);
	sees(a, 1, 7);
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "web1", 1), 0);
	arena_free(a);
}

/* The owner loses its mount and then its power: the disk is still where the others see it. */
static void test_owner_loses_mount(void **state)
{
	struct arena *a = begin((uint32_t[]){ 7, 0, 7 });

	(void)state;
	sees(a, 1, 11);
	lose_n1(a);
	arena_is(a, "web1", GUEST_STARTING, 3);
	arena_free(a);
}

/* A person has removed the shared folder's mark while n1 is off. */
static void test_marked_anew(void **state)
{
	struct arena *a = begin((uint32_t[]){ 7, 7, 7 });

	(void)state;
	lose_n1(a);
	sees(a, 2, 8);
	sees(a, 3, 8);
	assert_true(sites_reach(a->m, disk(a), 2));
	assert_true(sites_reach(a->m, disk(a), 3));
	arena_free(a);
}

/* A volume from before the update lies where its guest runs. */
static void test_old_volume(void **state)
{
	struct arena *a = begin(NULL);

	(void)state;
	sees(a, 2, 12);
	assert_true(sites_reach(a->m, disk(a), 2));
	sees(a, 1, 11);
	assert_false(sites_reach(a->m, disk(a), 2));
	assert_true(sites_reach(a->m, disk(a), 3));
	arena_free(a);
}

/* The last node to notice that a share is gone does not have its volumes on an own disk. */
static void test_lost_share_is_no_own_disk(void **state)
{
	struct arena *a = begin((uint32_t[]){ 11, 11, 11 });

	(void)state;
	a->m->level = 9;
	sees(a, 1, 12);
	sees(a, 2, 0);
	assert_string_equal(sites_only_holder(a->m, disk(a)), "n3");
	assert_null(sites_own_disk_holder(a->m, disk(a)));
	arena_free(a);

	a = begin((uint32_t[]){ 11, 12, 13 });
	a->m->level = 9;
	sees(a, 2, 0);
	assert_string_equal(sites_own_disk_holder(a->m, disk(a)), "n1");
	arena_free(a);
}

/* A node's trouble outlasts its next look for the directory, and is told once. */
static void test_trouble(void **state)
{
	struct command c = { .kind = CMD_POOL_TROUBLE, .name = "p", .node = 2, .size = POOL_STALE };
	struct arena *a = begin((const uint32_t[]){ 7, 7, 7 });
	uint64_t events;

	(void)state;
	a->m->level = SITES_TROUBLE_LEVEL;
	assert_int_equal(arena_apply(a, &c), 0);
	assert_true(arena_said(a, "has stale file handles on n2"));
	sees(a, 2, 0);
	events = a->m->next_event;
	assert_int_equal(arena_apply(a, &c), 0);
	assert_int_equal(a->m->next_event, events);
	c.size = POOL_TROUBLE_MAX;
	assert_int_equal(arena_apply(a, &c), -ENOENT);
	c.size = POOL_SOUND;
	assert_int_equal(arena_apply(a, &c), 0);
	assert_true(arena_said(a, "works again on n2"));
	arena_free(a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_trouble),
		cmocka_unit_test(test_own_disk),
		cmocka_unit_test(test_disk_goes_along),
		cmocka_unit_test(test_half_a_copy_starts_nothing),
		cmocka_unit_test(test_too_busy),
		cmocka_unit_test(test_not_mounted),
		cmocka_unit_test(test_owner_loses_mount),
		cmocka_unit_test(test_marked_anew),
		cmocka_unit_test(test_old_volume),
		cmocka_unit_test(test_lost_share_is_no_own_disk),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
