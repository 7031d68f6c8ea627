/* SPDX-License-Identifier: Apache-2.0
 * The memory that QEMU takes beside its guest's: it needs room since level 5. A node that was filled before that neither sends its guests
 * away nor refuses them. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "base/mem.h"
#include "policy/node_capacity.h"

#include <string.h>

#define GUESTS 8
#define EACH   (ARENA_MEMORY / GUESTS) /* together they are promised all that a node has */

static void name_of(unsigned int i, char ret[static 3])
{
	ret[0] = 'g';
	ret[1] = (char)('0' + i);
	ret[2] = '\0';
}

/* Full by the count of older agents, which are all updated then. */
static struct arena *full_node(uint32_t n_nodes)
{
	struct arena *a = arena_new(n_nodes, false);
	char name[3];

	a->m->level = 4;
	for (uint32_t node = 2; node <= n_nodes; node++)
		arena_kind(a, CMD_NODE_DRAIN, "", node);
	for (unsigned int i = 0; i < GUESTS; i++) {
		name_of(i, name);
		arena_run(a, name, EACH, 1);
	}
	a->m->level = 5;
	return a;
}

static void test_overfull_node_is_left_in_peace(void **state)
{
	struct arena *a = full_node(1);

	(void)state;
	assert_true(model_memory_used(a->m, 1) + room_overhead_at(a->m, 1) > ARENA_MEMORY);
	arena_wait(a, 3600 * US_PER_S);
	assert_int_equal(arena_decide(a), 0);
	arena_free(a);
}

/* Its guests come back to it: after a crash, and when a person has stopped them. */
static void test_overfull_node_refuses_no_guest(void **state)
{
	struct arena *a = full_node(1);

	(void)state;
	assert_int_equal(arena_ended(a, "g3", END_CRASH), 0);
	arena_decide(a);
	arena_done(a, "g3", OP_START, NULL);
	arena_is(a, "g3", GUEST_RUNNING, 1);
	assert_int_equal(arena_want(a, "g4", DESIRED_STOPPED), 0);
	arena_decide(a);
	arena_done(a, "g4", OP_STOP, NULL);
	assert_int_equal(arena_want(a, "g4", DESIRED_RUNNING), 0);
	arena_decide(a);
	arena_done(a, "g4", OP_START, NULL);
	arena_is(a, "g4", GUEST_RUNNING, 1);
	arena_free(a);
}

/* The guests of a lost node go where QEMU fits too; one that would be too much waits and says for what. */
static void test_lost_guests_need_all_their_room(void **state)
{
	struct arena *a = arena_new(3, false);

	(void)state;
	a->m->level = 5;
	arena_run(a, "a", 750, 1);
	arena_run(a, "b", 750, 2);
	arena_run(a, "c", 250, 3);
	arena_open(a, N(1) | N(2), N(1) | N(2));
	arena_decide(a);
	arena_fenced(a, 3, NULL);
	arena_decide(a);
	arena_is(a, "c", GUEST_RECOVERING, 0); /* by memory alone 274 MiB are free on each node */
	assert_true(arena_said(a, "366 needed (116 for QEMU)"));
	a->m->level = 4;
	arena_wait(a, 60 * US_PER_S);
	arena_is(a, "c", GUEST_STARTING, 1);
	arena_free(a);
}

static void test_new_guest_needs_all_its_room(void **state)
{
	struct arena *a = arena_new(1, false);

	(void)state;
	a->m->level = 5;
	assert_int_equal(arena_define(a, "big", ARENA_MEMORY - ROOM_QEMU_MIB + 1), 0);
	assert_int_equal(arena_want(a, "big", DESIRED_RUNNING), -ENOSPC);
	assert_non_null(strstr(a->err.text, "1024 MiB free, 1025 needed (116 for QEMU)"));
	a->m->level = 4; /* agents of the version before have to decide the same */
	assert_int_equal(arena_want(a, "big", DESIRED_RUNNING), 0);
	arena_free(a);
}

static void test_overhead(void **state)
{
	static const char *const formats[] = { "", "qcow2", "qcow2" };
	struct model *m = model_new();
	struct guest g = { 0 };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(formats); i++) {
		struct volume *v = mem_new(struct volume);
		char key[] = { 'p', '/', (char)('a' + i), '\0' };

		STRCPY(v->format, formats[i]);
		map_put(m->volumes, key, v);
		vec_push(&g.volumes, (struct guest_volume){ .pool = "p", .name = { key[2] } });
	}
	assert_int_equal(room_overhead(m, &g), ROOM_QEMU_MIB + 2 * ROOM_QCOW2_MIB);
	vec_free(&g.volumes);
	model_free(m);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_overfull_node_is_left_in_peace),
		cmocka_unit_test(test_overfull_node_refuses_no_guest),
		cmocka_unit_test(test_lost_guests_need_all_their_room),
		cmocka_unit_test(test_new_guest_needs_all_its_room),
		cmocka_unit_test(test_overhead),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
