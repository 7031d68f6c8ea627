/* SPDX-License-Identifier: Apache-2.0
 * A guest's two definitions in the ledger, and nodes that cannot run it. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/offer.h"

#include <string.h>

static int setup(void **state)
{
	struct arena *a = *state = arena_new(3, false);

	assert_int_equal(arena_apply(a, &(struct command){ .kind = CMD_LEVEL, .level = 6 }), 0);
	arena_run(a, "web", 128, 1);
	return 0;
}

static int teardown(void **state)
{
	arena_free(*state);
	return 0;
}

static struct guest *definition(const struct guest *g, const char *spec, uint32_t memory)
{
	struct guest *def = mem_new(struct guest);

	*def = (struct guest){ .name = "web",
			       .uuid = g->uuid,
			       .spec = mem_strdup(spec),
			       .memory_mib = memory,
			       .vcpus = 1,
			       .on_crash = AFTER_RESTART,
			       .restart_max = 3,
			       .restart_window_s = 600 };
	return def;
}

static struct command change(struct arena *a, uint32_t memory, bool devices)
{
	const struct guest *g = arena_guest(a, "web");
	struct command c = { .kind = CMD_GUEST_CHANGE,
			     .name = "web",
			     .devices = devices,
			     .epoch = g->owner.epoch,
			     .size = g->revision,
			     .guest = definition(g, "\"then\"", memory) };

	c.guest->change.now = definition(g, "\"now\"", g->memory_mib);
	return c;
}

static int order(struct arena *a, struct command c)
{
	return arena_apply(a, &c);
}

static void test_no_change_leaves_no_event(void **state)
{
	struct arena *a = *state;
	uint64_t next;

	assert_int_equal(order(a, (struct command){ .kind = CMD_LEVEL, .level = 9 }), 0);
	assert_int_equal(order(a, change(a, 256, false)), 0);
	next = a->m->next_event;
	assert_int_equal(order(a, change(a, 256, false)), 0);
	assert_int_equal(a->m->next_event, next);
	assert_int_equal(order(a, change(a, 300, false)), 0);
	assert_int_equal(a->m->next_event, next + 1);
}

static void test_next_start(void **state)
{
	struct arena *a = *state;
	const struct guest *g = arena_guest(a, "web");
	struct command late = change(a, 300, false);

	assert_int_equal(order(a, change(a, 2 * ARENA_MEMORY, false)), -ENOSPC);
	assert_int_equal(order(a, change(a, 256, false)), 0);
	assert_int_equal(order(a, late), -ESTALE);
	assert_int_equal(arena_kind(a, CMD_GUEST_MIGRATE, "web", 2), 0);
	arena_decide(a);
	assert_int_equal(order(a, change(a, 256, true)), -EBUSY);
	arena_migrate(a, "web");
	assert_true(g->memory_mib == 128 && g->layout == 2 && g->next);
	assert_int_equal(arena_ended(a, "web", END_CRASH), 0);
	assert_true(g->memory_mib == 256 && !g->next);
}

static void test_end_during_a_change(void **state)
{
	struct arena *a = *state;
	const struct guest *g = arena_guest(a, "web");

	assert_int_equal(order(a, change(a, 256, true)), 0);
	assert_int_equal(
		order(a, (struct command){ .kind = CMD_OPERATION_DROP, .operation = g->operation }),
		-EINVAL);
	assert_int_equal(order(a, (struct command){ .kind = CMD_REPORT_STATE,
						    .name = "web",
						    .epoch = g->owner.epoch,
						    .state = GUEST_IO_ERROR }),
			 -ESTALE);
	assert_int_equal(arena_ended(a, "web", END_CRASH), 0);
	assert_true(g->memory_mib == 128 && !g->change.now && g->change.failed[0]);
}

static void need_node_3_next(struct arena *a)
{
	struct command c = change(a, 128, false);

	for (uint32_t node = 1; node <= 3; node++) {
		struct command report = { .kind = CMD_REPORT_OFFERS, .node = node };

		offer_add(&report.offers, node == 3 ? "uefi tpm" : "tpm");
		assert_int_equal(order(a, report), 0);
	}
	offer_add(&c.guest->wants, "tpm uefi");
	assert_int_equal(order(a, c), 0);
}

static void test_only_some_nodes(void **state)
{
	struct arena *a = *state;

	need_node_3_next(a);
	assert_int_equal(arena_kind(a, CMD_GUEST_REBOOT, "web", 0), 0);
	assert_int_equal(arena_done(a, "web", OP_STOP, NULL), 0);
	arena_decide(a);
	assert_int_equal(arena_done(a, "web", OP_START, NULL), 0);
	arena_is(a, "web", GUEST_RUNNING, 3);
	assert_true(arena_kind(a, CMD_GUEST_MIGRATE, "web", 2) < 0);
	assert_non_null(strstr(a->err.text, "lacks uefi"));
}

static void stop_for_reboot(struct arena *a)
{
	assert_int_equal(order(a, (struct command){ .kind = CMD_LEVEL, .level = 9 }), 0);
	assert_int_equal(arena_kind(a, CMD_GUEST_REBOOT, "web", 0), 0);
	assert_int_equal(arena_done(a, "web", OP_STOP, NULL), 0);
	assert_int_equal(model_guest(a->m, "web")->wanted_node, 1);
}

static void test_a_reboot_leaves_a_drained_node(void **state)
{
	struct arena *a = *state;

	stop_for_reboot(a);
	assert_int_equal(order(a, (struct command){ .kind = CMD_NODE_DRAIN, .node = 1 }), 0);
	arena_decide(a);
	arena_is(a, "web", GUEST_STARTING, 2);
}

static int check_reboot(struct arena *a, const char *guest)
{
	return guest_check_reboot(a->m, arena_guest(a, guest), &a->err);
}

static void test_a_reboot_needs_a_node(void **state)
{
	struct arena *a = *state;

	assert_int_equal(order(a, (struct command){ .kind = CMD_LEVEL, .level = 9 }), 0);
	for (uint32_t node = 1; node <= 3; node++)
		assert_int_equal(arena_kind(a, CMD_NODE_DRAIN, "", node), 0);
	assert_int_equal(check_reboot(a, "web"), -ENOSPC);
	assert_non_null(strstr(a->err.text, "n1: maintenance"));
	arena_is(a, "web", GUEST_RUNNING, 1);
	assert_int_equal(arena_kind(a, CMD_NODE_ACTIVATE, "", 3), 0);
	assert_int_equal(check_reboot(a, "web"), 0);
}

static void test_a_reboot_checks_pending_changes(void **state)
{
	struct arena *a = *state;

	assert_int_equal(order(a, (struct command){ .kind = CMD_LEVEL, .level = 9 }), 0);
	need_node_3_next(a);
	assert_int_equal(arena_kind(a, CMD_NODE_DRAIN, "", 3), 0);
	assert_int_equal(check_reboot(a, "web"), -ENOSPC);
	assert_non_null(strstr(a->err.text, "lacks uefi"));
	assert_int_equal(arena_kind(a, CMD_NODE_ACTIVATE, "", 3), 0);
	assert_int_equal(check_reboot(a, "web"), 0);
}

static void test_a_reboot_checks_order_rules(void **state)
{
	struct arena *a = *state;

	assert_int_equal(order(a, (struct command){ .kind = CMD_LEVEL, .level = 9 }), 0);
	arena_run(a, "db", 128, 2);
	arena_rules(a, "order db stopped then web\n");
	assert_int_equal(check_reboot(a, "web"), -ENOSPC);
	arena_rules(a, "order db started then web\n");
	assert_int_equal(arena_kind(a, CMD_GUEST_REBOOT, "db", 0), 0);
	assert_int_equal(check_reboot(a, "web"), 0);
}

static void test_a_reboot_checks_readiness(void **state)
{
	struct arena *a = *state;
	struct guest *db;

	assert_int_equal(order(a, (struct command){ .kind = CMD_LEVEL, .level = 9 }), 0);
	arena_run(a, "db", 128, 2);
	arena_rules(a, "order db ready then web\n");
	db = model_guest(a->m, "db");
	db->guest_agent = true;
	assert_int_equal(check_reboot(a, "web"), -ENOSPC);
	assert_non_null(strstr(a->err.text, "line 1"));
	assert_int_equal(check_reboot(a, "db"), 0);
	db->ready = true;
	assert_int_equal(check_reboot(a, "web"), 0);
	assert_int_equal(arena_kind(a, CMD_GUEST_REBOOT, "db", 0), 0);
	assert_int_equal(check_reboot(a, "web"), 0);
	model_guest(a->m, "db")->guest_agent = false;
	assert_int_equal(check_reboot(a, "web"), -ENOSPC);
}

static void test_a_grown_guest_needs_room_for_qemu(void **state)
{
	struct arena *a = *state;

	assert_int_equal(order(a, (struct command){ .kind = CMD_LEVEL, .level = 9 }), 0);
	arena_rules(a, "forbid db on node n2\nforbid db on node n3\n");
	arena_run(a, "db", ARENA_MEMORY / 2, 1);
	assert_int_equal(order(a, change(a, ARENA_MEMORY / 2, false)), 0);
	assert_int_equal(arena_kind(a, CMD_GUEST_REBOOT, "web", 0), 0);
	assert_int_equal(arena_done(a, "web", OP_STOP, NULL), 0);
	arena_decide(a);
	arena_is(a, "web", GUEST_STARTING, 2);
}

/* "stays" and "leaves" each need most of a node, and only the node of "stays" is open. */
static void compete_for_node_2(struct arena *a)
{
	assert_int_equal(order(a, (struct command){ .kind = CMD_LEVEL, .level = 9 }), 0);
	assert_int_equal(arena_ended(a, "web", END_POWEROFF), 0);
	assert_int_equal(arena_kind(a, CMD_NODE_DRAIN, "", 1), 0);
	arena_run(a, "stays", ARENA_MEMORY * 2 / 3, 2);
	arena_run(a, "leaves", ARENA_MEMORY * 2 / 3, 3);
	assert_int_equal(arena_kind(a, CMD_NODE_DRAIN, "", 3), 0);
}

static void test_a_rebooting_guest_keeps_its_room(void **state)
{
	struct arena *a = *state;

	compete_for_node_2(a);
	assert_int_equal(arena_ended(a, "leaves", END_CRASH), 0);
	arena_rules(a, "priority leaves 1\n");
	assert_int_equal(check_reboot(a, "stays"), -ENOSPC);
	arena_rules(a, "priority leaves 0\n");
	assert_int_equal(check_reboot(a, "stays"), 0);
	assert_int_equal(arena_kind(a, CMD_GUEST_REBOOT, "stays", 0), 0);
	assert_int_equal(arena_done(a, "stays", OP_STOP, NULL), 0);
	arena_decide(a);
	arena_is(a, "stays", GUEST_STARTING, 2);
}

static void test_two_reboots_count_room_once(void **state)
{
	struct arena *a = *state;

	compete_for_node_2(a);
	assert_int_equal(check_reboot(a, "stays"), 0);
	assert_int_equal(arena_kind(a, CMD_GUEST_REBOOT, "leaves", 0), 0);
	assert_int_equal(check_reboot(a, "stays"), -ENOSPC);
	arena_rules(a, "priority stays 1\n");
	assert_int_equal(check_reboot(a, "stays"), -EBUSY);
	assert_null(strstr(a->err.text, "leaves"));
}

static void test_a_start_request_waits_for_its_node(void **state)
{
	struct arena *a = *state;
	struct command start = {
		.kind = CMD_GUEST_WANT, .name = "web", .desired = DESIRED_RUNNING, .node = 3
	};

	stop_for_reboot(a);
	assert_int_equal(order(a, start), 0);
	assert_int_equal(order(a, (struct command){ .kind = CMD_NODE_DRAIN, .node = 3 }), 0);
	arena_decide(a);
	arena_is(a, "web", GUEST_STOPPED, 0);
}

/* The other offers are the best guess until the next report; older agents keep the key too. */
static void test_a_boot_ends_the_migration_key(void **state)
{
	struct arena *a = *state;
	const offers *offered = &model_node(a->m, 2)->offers;

	for (uint32_t level = 8; level <= 9; level++) {
		struct command report = { .kind = CMD_REPORT_OFFERS, .node = 2 };

		assert_int_equal(order(a, (struct command){ .kind = CMD_LEVEL, .level = level }),
				 0);
		offer_add(&report.offers, "cpu:EPYC key:old uefi");
		assert_int_equal(order(a, report), 0);
		arena_open(a, 7, 7);
		assert_string_equal(offer_value(offered, "key:"), "old");
		arena_reboot(a, 2);
		arena_open(a, 7, 7);
		assert_string_equal(offer_value(offered, "key:"), level == 8 ? "old" : "");
		assert_true(offer_has(offered, "cpu:EPYC") && offer_has(offered, "uefi"));
	}
}

static int rename_to(struct arena *a, const char *name)
{
	struct command c = change(a, 128, false);

	c.kind = CMD_GUEST_RENAME;
	c.epoch = 0;
	STRCPY(c.guest->name, name);
	return order(a, c);
}

static void test_rename_keeps_rules(void **state)
{
	struct arena *a = *state;

	arena_rules(a, "prefer web* on node n1 weight 1\n");
	assert_int_equal(rename_to(a, "web2"), -EBUSY);
	assert_int_equal(arena_ended(a, "web", END_POWEROFF), 0);
	assert_int_equal(rename_to(a, "www"), -EBUSY);
	assert_int_equal(rename_to(a, "web2"), 0);
	assert_true(model_guest(a->m, "web2") && !model_guest(a->m, "web"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_no_change_leaves_no_event, setup, teardown),
		cmocka_unit_test_setup_teardown(test_next_start, setup, teardown),
		cmocka_unit_test_setup_teardown(test_end_during_a_change, setup, teardown),
		cmocka_unit_test_setup_teardown(test_only_some_nodes, setup, teardown),
		cmocka_unit_test_setup_teardown(test_a_reboot_leaves_a_drained_node, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_a_reboot_needs_a_node, setup, teardown),
		cmocka_unit_test_setup_teardown(test_a_reboot_checks_pending_changes, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_a_reboot_checks_order_rules, setup, teardown),
		cmocka_unit_test_setup_teardown(test_a_reboot_checks_readiness, setup, teardown),
		cmocka_unit_test_setup_teardown(test_a_grown_guest_needs_room_for_qemu, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_a_rebooting_guest_keeps_its_room, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_two_reboots_count_room_once, setup, teardown),
		cmocka_unit_test_setup_teardown(test_a_start_request_waits_for_its_node, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_a_boot_ends_the_migration_key, setup,
						teardown),
		cmocka_unit_test_setup_teardown(test_rename_keeps_rules, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
