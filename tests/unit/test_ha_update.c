/* SPDX-License-Identifier: Apache-2.0
 * An update takes one host at a time, moves guests only if it has to, refuses what would cost the
 * majority or a guest, and stops at the first trouble. Each test begins with web1 on n1 of three nodes. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "policy/copies.h"
#include "policy/update.h"

#define ALL    (N(1) | N(2) | N(3))
#define MINUTE (60 * US_PER_S)
#define KEEP   NEEDS_INSTALL
#define QEMU   (NEEDS_INSTALL | NEEDS_EMPTY)
#define KERNEL (NEEDS_INSTALL | NEEDS_REBOOT)

#define APPLY(a, what, ...) arena_apply(a, &(struct command){ .kind = CMD_##what, __VA_ARGS__ })
#define ORDER(a, ...)       (assert_int_equal(APPLY(a, __VA_ARGS__), 0), arena_decide(a))

static void says(const struct arena *a, const char *text)
{
	if (!strstr(update_words(a->m).text, text))
		fail_msg("not \"%s\" but \"%s\"%s", text, update_words(a->m).text, arena_tail(a));
}

static void report(struct arena *a, uint32_t node, uint32_t needs)
{
	ORDER(a, REPORT_UPDATE, .node = node, .epoch = update_host(&a->m->update, node)->index,
	      .ok = true, .size = needs);
	arena_wait(a, 5 * US_PER_S);
}

static void all_find(struct arena *a, uint32_t needs)
{
	while (update_looking(&a->m->update))
		report(a, update_looking(&a->m->update)->node, needs);
}

static void update(struct arena *a, uint32_t needs)
{
	ORDER(a, UPDATE_BEGIN);
	all_find(a, needs);
}

static void boot(struct arena *a, uint32_t node)
{
	arena_reboot(a, node);
	arena_open(a, ALL, ALL);
	arena_wait(a, 5 * US_PER_S);
}

static void up_to_reboot(struct arena *a)
{
	update(a, KERNEL);
	says(a, "n1 (1 of 3) is being emptied");
	arena_migrate(a, "web1");
	says(a, "n1 (1 of 3) installs");
	report(a, 1, 0);
	arena_open(a, N(2) | N(3), N(2) | N(3));
	arena_decide(a);
	says(a, "n1 (1 of 3) reboots");
}

static struct arena *cluster(uint32_t nodes)
{
	struct arena *a = arena_new(nodes, false);

	a->m->level = 8;
	arena_run(a, "web1", 600, 1);
	arena_wait(a, MINUTE);
	return a;
}

static int begin(void **state)
{
	*state = cluster(3);
	return 0;
}

static int end(void **state)
{
	arena_free(*state);
	return 0;
}

static void test_guests_stay(void **state)
{
	struct arena *a = *state;

	update(a, KEEP);
	for (uint32_t node = 1; node <= 3; node++) {
		ORDER(a, UPDATE_BEGIN);
		says(a, SAY(NUM(node), " of 3) installs"));
		arena_is(a, "web1", GUEST_RUNNING, 1);
		report(a, node, 0);
	}
	says(a, "the update is done");
}

static void test_reboot_and_return(void **state)
{
	struct arena *a = *state;

	ORDER(a, ALERT_SET, .name = "ops", .text = "/bin/true");
	up_to_reboot(a);
	arena_open(a, ALL, ALL);
	arena_wait(a, MINUTE);
	says(a, "reboots");
	boot(a, 1);
	assert_int_equal(arena_migrate(a, "web1"), 1);
	says(a, "n2 (2 of 3) installs");
	assert_int_equal(a->m->recipients.v->box.queue.n, 0);
}

static void test_installation_asks_for_reboot(void **state)
{
	struct arena *a = *state;

	update(a, KEEP);
	report(a, 1, NEEDS_REBOOT);
	arena_migrate(a, "web1");
	says(a, "n1 (1 of 3) reboots");
}

static void test_host_comes_late(void **state)
{
	struct arena *a = *state;

	ORDER(a, ALERT_SET, .name = "ops", .text = "/bin/true");
	up_to_reboot(a);
	arena_wait(a, 31 * MINUTE);
	says(a, "stopped: n1 is not back");
	assert_int_equal(a->m->recipients.v->box.queue.v->kind, ALERT_UPDATE_STOPPED);
	ORDER(a, UPDATE_BEGIN);
	says(a, "stopped: n1 is lost");
	boot(a, 1);
	assert_int_equal(APPLY(a, UPDATE_BEGIN, .text = "n2"), -EBUSY);
	update(a, 0);
	assert_int_equal(arena_migrate(a, "web1"), 1);
	says(a, "the update is done");
}

static void test_host_is_removed(void **state)
{
	static const struct apply_voter rest[] = { { .node = 2, .name = "n2" },
						   { .node = 3, .name = "n3" } };
	struct arena *a = *state;

	up_to_reboot(a);
	model_voters(a->m, &(struct apply_at){ .index = ++a->index }, rest, 2);
	arena_decide(a);
	says(a, "stopped: one of its nodes has left");
	update(a, KEEP);
	says(a, "n2 (1 of 2) installs");
}

static void test_failed_return(void **state)
{
	struct arena *a = *state;

	up_to_reboot(a);
	boot(a, 1);
	arena_done(a, "web1", OP_PREPARE_IN, "no QEMU");
	arena_decide(a);
	says(a, "stopped: guest web1 failed to return");
	update(a, 0);
	assert_int_equal(arena_migrate(a, "web1"), 1);
}

static void test_guest_does_not_leave(void **state)
{
	struct arena *a = *state;

	update(a, QEMU);
	for (int i = 0; i < 30; i++) {
		if (arena_guest(a, "web1")->operation)
			arena_done(a, "web1", OP_PREPARE_IN, "no bridge");
		arena_wait(a, 10 * US_PER_S);
	}
	says(a, "stopped: guest web1 does not leave n1");
	ORDER(a, UPDATE_CANCEL);
	assert_int_equal(model_node(a->m, 1)->state, NODE_ONLINE);
}

static void test_refusals(void **state)
{
	struct arena *a = *state;

	arena_run(a, "web2", 600, 2);
	arena_open(a, N(1) | N(2), N(1) | N(2));
	ORDER(a, UPDATE_BEGIN);
	says(a, "cannot begin: n3 is lost");
	ORDER(a, UPDATE_BEGIN, .text = "n2,n1");
	all_find(a, KEEP);
	says(a, "cannot begin: the cluster has no majority without n1");
	boot(a, 3);
	arena_run(a, "web3", 600, 3);
	ORDER(a, UPDATE_BEGIN);
	report(a, 3, QEMU);
	all_find(a, KEEP);
	says(a, "cannot begin: guest web3 cannot leave n3");
}

static void test_one_and_two_nodes(void **state)
{
	(void)state;
	for (uint32_t nodes = 1; nodes <= 2; nodes++) {
		struct arena *a = cluster(nodes);

		update(a, KERNEL);
		says(a, nodes == 1 ? "there is no other node" : "add an arbiter");
		ORDER(a, UPDATE_BEGIN, .update.reboots = REBOOTS_NEVER);
		all_find(a, KERNEL);
		says(a, "installs");
		arena_free(a);
	}
}

static void test_maintenance_and_arbiter(void **state)
{
	struct arena *a = *state;

	model_node(a->m, 3)->arbiter = true;
	arena_open(a, ALL, ALL);
	ORDER(a, NODE_DRAIN, .node = 2);
	ORDER(a, UPDATE_BEGIN, .text = "n2,n3", .update.reboots = REBOOTS_ALWAYS);
	all_find(a, 0);
	for (uint32_t node = 2; node <= 3; node++) {
		says(a, "reboots");
		boot(a, node);
	}
	says(a, "the update is done");
	assert_int_equal(model_node(a->m, 2)->state, NODE_MAINTENANCE);
}

static void test_a_persons_drain_stays(void **state)
{
	struct arena *a = *state;

	up_to_reboot(a);
	ORDER(a, NODE_DRAIN, .node = 1);
	boot(a, 1);
	assert_true(arena_said(a, "1 of its guests cannot return"));
	assert_true(model_node(a->m, 1)->drain);
}

static void test_waits_for_copies(void **state)
{
	struct command pool = { .kind = CMD_POOL_DEFINE,
				.name = "p",
				.detail = COPIES_BACKEND,
				.text = "vg0:n1,n2",
				.node = 1,
				.executor = 2 };
	struct arena *a = *state;
	struct volume *v;

	vec_push(&pool.params, (struct fence_conf_param){ "secret", "hush" });
	assert_int_equal(arena_apply(a, &pool), 0);
	ORDER(a, VOLUME_CREATE, .pool = "p", .name = "v", .size = 4096);
	v = model_volume(a->m, "p", "v");
	ORDER(a, REPORT_DONE, .operation = v->operation, .ok = true);
	update(a, KERNEL);
	says(a, "cannot begin: the copy of p/v on n2");
	ORDER(a, COPY_GOOD, .pool = "p", .name = "v", .node = 2, .epoch = v->copies.turn);
	up_to_reboot(a);
	ORDER(a, COPY_STALE, .pool = "p", .name = "v", .node = 1);
	boot(a, 1);
	arena_wait(a, 60 * MINUTE);
	says(a, "waits: the copy of p/v on n1");
	ORDER(a, COPY_GOOD, .pool = "p", .name = "v", .node = 1, .epoch = v->copies.turn);
	says(a, "gets its guests back");
}

static void test_waits_for_a_late_mount(void **state)
{
	struct arena *a = *state;

	a->m->level = 9;
	ORDER(a, POOL_DEFINE, .name = "p", .detail = "dir", .text = "/p");
	for (uint32_t node = 1; node <= 3; node++)
		ORDER(a, POOL_SEEN, .name = "p", .node = node, .size = 7);
	ORDER(a, VOLUME_CREATE, .pool = "p", .name = "v", .size = 4096);
	ORDER(a, REPORT_DONE, .operation = model_volume(a->m, "p", "v")->operation, .ok = true);
	vec_push(&arena_guest(a, "web1")->volumes,
		 (struct guest_volume){ .pool = "p", .name = "v" });
	lookup_rebuild(a->m);
	up_to_reboot(a);
	ORDER(a, POOL_SEEN, .name = "p", .node = 1);
	boot(a, 1);
	says(a, "waits: n1 does not see pool p");
	ORDER(a, POOL_SEEN, .name = "p", .node = 1, .size = 7);
	assert_int_equal(arena_migrate(a, "web1"), 1);
}

static void test_guard_does_not_return(void **state)
{
	struct arena *a = *state;

	ORDER(a, GUARD_SET, .ok = true);
	model_node(a->m, 1)->guard.bound_ms = 3000;
	up_to_reboot(a);
	boot(a, 1);
	says(a, "waits: n1 is not guarded");
	arena_wait(a, 3 * MINUTE);
	says(a, "stopped: n1 is not guarded");
}

static void test_cancel_twice(void **state)
{
	struct arena *a = *state;

	up_to_reboot(a);
	ORDER(a, UPDATE_CANCEL);
	says(a, "ends after this host");
	ORDER(a, UPDATE_CANCEL);
	says(a, "cancelled: n1 stays in maintenance");
	assert_int_equal(APPLY(a, REPORT_UPDATE, .node = 1, .epoch = a->m->update.hosts.v->index),
			 -ESTALE);
}

static void test_an_import_reboots_nothing(void **state)
{
	struct arena *a = *state;

	up_to_reboot(a);
	model_imported(a->m);
	says(a, "no update");
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_guests_stay),
		TEST(test_reboot_and_return),
		TEST(test_installation_asks_for_reboot),
		TEST(test_host_comes_late),
		TEST(test_host_is_removed),
		TEST(test_failed_return),
		TEST(test_waits_for_a_late_mount),
		TEST(test_guest_does_not_leave),
		TEST(test_refusals),
		TEST(test_one_and_two_nodes),
		TEST(test_maintenance_and_arbiter),
		TEST(test_a_persons_drain_stays),
		TEST(test_waits_for_copies),
		TEST(test_guard_does_not_return),
		TEST(test_cancel_twice),
		TEST(test_an_import_reboots_nothing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
