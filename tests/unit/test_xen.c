/* SPDX-License-Identifier: Apache-2.0
 * The Xen driver and domus-xen, on a host with Xen's traps (tests/xen/fake.h). After every test no
 * valve is left, and no write has outlasted its domain. */
#include "contract_kit.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/un.h>

#define FAST (UINT64_C(1) << 32)

static int rig_close(void **state)
{
	struct rig *r = *state;

	node_close(&r->a);
	node_close(&r->b);
	rig_free(r);
	return 0;
}

static struct fake_domain *web(const struct node *n)
{
	struct fake_domain *d = fake_domain(&n->fake, "web");

	assert_non_null(d);
	return d;
}

static bool runs(const struct node *n)
{
	const struct fake_domain *d = fake_domain(&n->fake, "web");

	return d && !d->pauses && !d->row.shutdown && fake_writing(&n->fake) > 0;
}

static void hang_at(struct node *n, const char *place)
{
	n->fake.world->waiting = 0;
	STRCPY(n->fake.world->hangs, place);
}

static void await_hang(struct node *n)
{
	kit_loop_until(n->rig->loop, is_set, &n->fake.world->waiting, PATIENCE_S,
		       n->fake.world->hangs);
}

/* The program that hangs dies, with or without its agent. */
static void kill_there(struct node *n, bool with_agent)
{
	await_hang(n);
	if (with_agent)
		stop_agent(n);
	else
		kill(n->fake.world->waiting, SIGKILL);
	n->fake.world->hangs[0] = '\0';
	if (with_agent) {
		start_agent(n);
		await(n, &n->adopted, "the adoption");
	}
}

static bool has_none(void *node)
{
	return !((struct node *)node)->domain;
}

static void await_gone(struct node *n)
{
	kit_loop_until(n->rig->loop, has_none, n, PATIENCE_S, "its end");
	assert_true(!fake_domain(&n->fake, "web") && fake_valves(&n->fake) == 0);
	memset(n->told, 0, sizeof(n->told));
}

static bool has_settled(void *node)
{
	return info_of(node).state != DOMAIN_SENDING;
}

/* As the executor does with a guest that it still owns. */
static void run_again(struct node *n)
{
	kit_loop_until(n->rig->loop, has_settled, n, PATIENCE_S, "the end of sending");
	if (info_of(n).state == DOMAIN_FROZEN)
		step(n, n->driver.ops->cont);
	assert_true(info_of(n).state == DOMAIN_RUNNING && runs(n));
}

static void test_it_is_not_gone_while_a_write_is_under_way(void **state)
{
	struct node *n = &((struct rig *)*state)->a;
	struct answer a = { 0 };

	start_guest(n);
	hang_at(n, "valve_cut");
	assert_int_equal(begin(n, n->driver.ops->kill, &a), 0);
	await_event(n, DOMAIN_EV_LINGERS);
	assert_true(n->domain && web(n)->pauses == 1 && fake_writing(&n->fake) == 1);
	hang_at(n, "");
	await_gone(n);
}

static void test_an_interrupted_creation_leaves_nothing(void **state)
{
	static const char *const places[] = { "valve_open", "create", "create-done" };
	struct node *n = &((struct rig *)*state)->a;

	for (size_t i = 0; i < 2 * ARRAY_SIZE(places); i++) {
		struct answer a = { 0 };

		hang_at(n, places[i / 2]);
		assert_int_equal(begin_create(n, &a), 0);
		kill_there(n, i % 2);
		await_gone(n);
		assert_true(i % 2 || (a.calls == 1 && a.err.code));
	}
}

static void test_an_interrupted_end_is_finished(void **state)
{
	static const char *const places[] = { "pause-done", "valve_cut", "destroy", "destroy-done",
					      "valve_remove" };
	struct node *n = &((struct rig *)*state)->a;

	for (size_t i = 0; i < 2 * ARRAY_SIZE(places); i++) {
		struct answer a = { 0 };

		start_guest(n);
		hang_at(n, places[i / 2]);
		assert_int_equal(begin(n, n->driver.ops->kill, &a), 0);
		kill_there(n, i % 2);
		await_gone(n);
	}
}

static void test_an_interrupted_cont_unpauses_once(void **state)
{
	static const char *const places[] = { "valves", "unpause", "unpause-done" };
	struct node *n = &((struct rig *)*state)->a;

	start_guest(n);
	for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
		struct answer a = { 0 };

		step(n, n->driver.ops->pause);
		hang_at(n, places[i]);
		assert_int_equal(begin(n, n->driver.ops->cont, &a), 0);
		kill_there(n, true);
		assert_int_equal(info_of(n).state, DOMAIN_FROZEN);
		run_again(n);
	}
}

static void test_another_tool_s_pause_stays(void **state)
{
	struct node *n = &((struct rig *)*state)->a;
	struct answer a = { 0 };

	start_guest(n);
	web(n)->pauses = 2;
	await_state(n, DOMAIN_PAUSED);
	assert_int_equal(begin(n, n->driver.ops->cont, &a), 0);
	await(n, &a.calls, "the cont");
	assert_non_null(strstr(a.err.text, "xl unpause"));
	assert_true(info_of(n).state == DOMAIN_PAUSED && web(n)->pauses == 1);
}

static void test_a_stray_domain_is_left_alone(void **state)
{
	struct rig *r = *state;
	struct fake_domain *stray = &r->a.fake.world->domains[0];
	struct answer a = { 0 };

	*stray = (struct fake_domain){ .row = { r->spec->uuid, 55 }, .name = "by-xl" };
	assert_int_equal(begin_create(&r->a, &a), 0);
	await_gone(&r->a);
	assert_int_equal(a.err.code, -EEXIST);
	assert_true(stray->row.id == 55 && !stray->row.dying && !stray->pauses);
}

static struct fake_domain *lend_web(struct node *n)
{
	struct fake_domain *d =
		fake_domain(&n->fake, "web")
			?: fake_start_by_xl(&n->fake, "web", &n->rig->spec->uuid, 32);
	_cleanup_(buf_free) struct buf cfg = { 0 };
	char program[PATH_MAX];

	STRCPY(d->cfg, "name = 'web'");
	STRCPY(d->disk, n->rig->disk);
	assert_int_equal(xen_by_hand_describe(built("domus-xen-fake", program), n->run_dir, "web",
					      true, &cfg, NULL),
			 0);
	assert_string_equal(cfg.data, d->cfg);
	return d;
}

struct awaited_offers {
	struct node *node;
	const char *ending;
	uint64_t others_mib;
};

static bool has_offers(void *ctx)
{
	const struct awaited_offers *a = ctx;
	const struct driver *d = &a->node->driver;
	_cleanup_(buf_free) struct buf words = { 0 };
	uint64_t mib;

	return d->ops->offers(d->drv, &words) && d->ops->others_mib(d->drv, &mib) &&
	       mib == a->others_mib && !strcmp(strstr(words.data, "stray:") ?: "", a->ending);
}

static void await_strays(struct node *n, const char *words, uint64_t mib)
{
	kit_loop_until(n->rig->loop, has_offers, &(struct awaited_offers){ n, words, mib },
		       PATIENCE_S, words);
}

static void test_a_domain_of_xl_is_taken_over(void **state)
{
	struct node *n = &((struct rig *)*state)->a;
	struct fake_domain *d = fake_start_by_xl(&n->fake, "web", &n->rig->spec->uuid, 32);
	uint64_t memory = d->memory;
	struct answer a = { 0 };

	await_strays(n, "stray:web ", 32);
	lend_web(n);
	await_strays(n, "stray:web adoptable:web ", 0);
	start_guest(n);
	await_strays(n, "", 0);
	restart_agent(n);
	assert_true(runs(n) && web(n)->memory == memory && d->lent && !d->watched);
	assert_int_equal(begin(n, n->driver.ops->reset, &a), 0);
	await(n, &a.calls, "the refusal");
	assert_true(a.err.code == -ENOTSUP && runs(n));
	d->row.shutdown = SHUT_REBOOT;
	await_state(n, DOMAIN_POWERED_OFF);
	assert_true(info_of(n).rebooted);
}

static void test_a_failed_takeover_leaves_the_domain_to_xl(void **state)
{
	static const char *const places[] = { "compare", "valve_open", "inherit" };
	struct node *n = &((struct rig *)*state)->a;
	struct fake_domain *d;
	struct answer a = { 0 };

	for (size_t i = 0; i < 2 * ARRAY_SIZE(places); i++) {
		a = (struct answer){ 0 };
		d = lend_web(n);
		succeeds(n, begin_create(n, &a), &a);
		hang_at(n, places[i / 2]);
		assert_int_equal(begin(n, n->driver.ops->cont, &a), 0);
		kill_there(n, i % 2);
		step(n, n->driver.ops->kill);
		assert_true(!d->row.dying && !d->pauses && d->watched &&
			    fake_valves(&n->fake) == 0);
		await_strays(n, "stray:web ", 32);
	}
	a = (struct answer){ 0 };
	STRCPY(lend_web(n)->disk, "/dev/vg/other");
	assert_int_equal(begin_create(n, &a), 0);
	await(n, &a.calls, "the refusal");
	assert_int_equal(a.err.code, -ENOTSUP);
	await_event(n, DOMAIN_EV_GONE);
	assert_false(d->row.dying);
}

static void on_kept(void *ctx, const struct err *err, const char *result)
{
	(void)result;
	on_done(ctx, err);
}

static void test_an_interrupted_backup_leaves_it_running(void **state)
{
	struct node *n = &((struct rig *)*state)->a;

	start_guest(n);
	for (int with_agent = 0; with_agent < 2; with_agent++) {
		struct answer a = { 0 };
		struct keeper *k;

		hang_at(n, "snapshots");
		assert_int_equal(n->driver.ops->keep(n->driver.drv, n->domain,
						     "{\"manifest\":{\"disks\":[{\"slot\":0}]}}",
						     on_kept, &a, &k, NULL),
				 0);
		await_hang(n);
		assert_false(runs(n));
		kill_there(n, with_agent);
		await_state(n, DOMAIN_FROZEN);
		run_again(n);
		assert_true(with_agent || a.err.code);
	}
}

static void test_what_a_guest_does_itself(void **state)
{
	struct node *n = &((struct rig *)*state)->a;
	uint64_t memory;

	start_guest(n);
	memory = web(n)->memory;
	web(n)->row.shutdown = SHUT_REBOOT;
	await_event(n, DOMAIN_EV_RESET);
	assert_true(info_of(n).state == DOMAIN_FROZEN && !runs(n) && web(n)->memory != memory);
	run_again(n);
	web(n)->row.shutdown = SHUT_SUSPEND; /* after the call had failed */
	await_state(n, DOMAIN_FROZEN);
	run_again(n);
	web(n)->row.shutdown = SHUT_WATCHDOG;
	await_state(n, DOMAIN_CRASHED);
	step(n, n->driver.ops->kill);
	start_guest(n);
	web(n)->lost_model = true;
	await_state(n, DOMAIN_CRASHED);
	assert_non_null(strstr(n->why, "device model"));
	step(n, n->driver.ops->kill);
	start_guest(n);
	step(n, n->driver.ops->shutdown);
	await_state(n, DOMAIN_POWERED_OFF);
	assert_false(info_of(n).rebooted);
	*web(n) = (struct fake_domain){ 0 };
	await_gone(n);
	assert_non_null(strstr(n->why, "outside Domus"));
}

static void test_the_target_is_not_loaded_before_the_source_s_last_write(void **state)
{
	struct rig *r = *state;
	uint64_t memory;

	start_guest(&r->a);
	memory = web(&r->a)->memory;
	hang_at(&r->a, "valve_suspend");
	hang_at(&r->b, "create-done");
	begin_migration(&r->a, &r->b, FAST);
	await_hang(&r->a);
	await_hang(&r->b);
	hang_at(&r->b, "");
	r->a.told[DOMAIN_EV_PROGRESS] = 0;
	await_event(&r->a, DOMAIN_EV_PROGRESS);
	await_event(&r->a, DOMAIN_EV_PROGRESS);
	assert_true(info_of(&r->b).state == DOMAIN_INCOMING && web(&r->b)->memory == memory);
	hang_at(&r->a, "");
	await_event(&r->b, DOMAIN_EV_LOADED);
	assert_int_equal(fake_writing(&r->a.fake) + fake_writing(&r->b.fake), 0);
}

static void test_a_target_without_its_device_model_ends_before_the_hand_over(void **state)
{
	struct rig *r = *state;

	start_guest(&r->a);
	begin_migration(&r->a, &r->b, FAST);
	await_event(&r->b, DOMAIN_EV_LOADED);
	web(&r->b)->lost_model = true;
	await_gone(&r->b);
	assert_non_null(strstr(r->b.why, "device model"));
	await_state(&r->a, DOMAIN_SENT);
	step(&r->a, r->a.driver.ops->resume_source);
	assert_true(runs(&r->a));
}

/* At each place of either end the program fails, is killed, or dies with its agent. */
static void test_a_migration_is_cut_at_each_step(void **state)
{
	static const struct {
		bool at_target;
		const char *place;
	} cuts[] = { { false, "suspend" },       { false, "suspended" }, { false, "suspend-done" },
		     { false, "valve_suspend" }, { true, "create" },     { true, "create-done" } };
	struct rig *r = *state;
	uint64_t memory;

	start_guest(&r->a);
	memory = web(&r->a)->memory;
	for (size_t i = 0; i < 3 * ARRAY_SIZE(cuts); i++) {
		struct node *n = cuts[i / 3].at_target ? &r->b : &r->a;

		if (i % 3 == 2)
			STRCPY(n->fake.world->fails, cuts[i / 3].place);
		else
			hang_at(n, cuts[i / 3].place);
		begin_migration(&r->a, &r->b, FAST);
		if (i % 3 < 2)
			kill_there(n, i % 3);
		run_again(&r->a);
		n->fake.world->fails[0] = '\0';
		assert_int_equal(r->a.told[DOMAIN_EV_SENT] + r->b.told[DOMAIN_EV_LOADED], 0);
		if (r->b.domain)
			step(&r->b, r->b.driver.ops->kill);
		await_gone(&r->b);
	}
	assert_true(web(&r->a)->memory == memory);
	step(&r->a, r->a.driver.ops->shutdown);
	await_state(&r->a, DOMAIN_POWERED_OFF);
}

static void test_a_change_outlasts_a_reboot(void **state)
{
	struct rig *r = *state;
	struct node *n = &r->a;
	_cleanup_(spec_freep) struct guest_spec *more = spec_with(
		ON_XEN "\"memory_mib\":24,\"disks\":[{\"volume\":\"web\"},{\"volume\":\"data\"}]");
	struct domain_args to = { .spec = more,
				  .disk_paths = (const char *[]){ r->disk, r->disk } };
	struct answer a = { 0 };

	start_guest(n);
	succeeds(n,
		 n->driver.ops->change(n->driver.drv, n->domain, r->spec, &to, on_done, &a, &a.err),
		 &a);
	restart_agent(n);
	step(n, n->driver.ops->reset);
	run_again(n);
	assert_true(web(n)->disks == 2 && web(n)->memory_mib == 24 && info_of(n).epoch == 7);
	to.spec = r->spec;
	succeeds(n, n->driver.ops->change(n->driver.drv, n->domain, more, &to, on_done, &a, &a.err),
		 &a);
	assert_int_equal(fake_valves(&n->fake), 2);
}

static void test_what_xen_lacks_is_named(void **state)
{
	struct rig *r = *state;
	struct domain_args args = args_of(r, 7);
	struct domain *d;
	struct err err;

	args.disk_formats = (const char *[]){ "qcow2" };
	assert_int_equal(r->a.driver.ops->create(r->a.driver.drv, &args, on_done, NULL, &d, &err),
			 -ENOTSUP);
	assert_non_null(strstr(err.text, "default/web"));
	r->spec->hypervisor = SPEC_NO_HYPERVISOR;
	assert_int_equal(r->a.driver.ops->create(r->a.driver.drv, &args, on_done, NULL, &d, &err),
			 -ENOTSUP);
	assert_non_null(strstr(err.text, "QEMU"));
}

static void test_nothing_is_known_without_xen_s_list(void **state)
{
	struct node *n = &((struct rig *)*state)->a;

	start_guest(n);
	stop_agent(n);
	STRCPY(n->fake.world->fails, "list");
	start_agent(n);
	await(n, &n->not_adopted, "a complaint");
	assert_int_equal(n->adopted, 0);
	n->fake.world->fails[0] = '\0';
	await(n, &n->adopted, "the adoption");
	assert_int_equal(info_of(n).state, DOMAIN_RUNNING);
}

static void test_it_is_found_and_ended_without_the_agent(void **state)
{
	struct node *n = &((struct rig *)*state)->a;
	struct guest_process guest;
	char program[PATH_MAX];

	assert_int_equal(xen_by_hand_find(n->run_dir, NULL, &guest, NULL), -ESRCH);
	start_guest(n);
	stop_agent(n);
	assert_int_equal(xen_by_hand_find(n->run_dir, "db", &guest, NULL), -ESRCH);
	assert_int_equal(xen_by_hand_find(n->run_dir, "web", &guest, NULL), 0);
	STRCPY(n->fake.world->fails, "valve_cut");
	assert_int_equal(
		xen_by_hand_end(built("domus-xen-fake", program), n->run_dir, &guest, 60, 60, NULL),
		-EIO);
	assert_int_equal(xen_by_hand_find(n->run_dir, "web", &guest, NULL), 0);
	n->fake.world->fails[0] = '\0';
	assert_int_equal(xen_by_hand_end(program, n->run_dir, &guest, 0, 60, NULL), 0);
	assert_int_equal(xen_by_hand_find(n->run_dir, "web", &guest, NULL), -ESRCH);
	start_agent(n);
	await(n, &n->adopted, "the adoption");
	await_gone(n);
}

static bool is_readable(void *fd)
{
	return poll(&(struct pollfd){ *(int *)fd, POLLIN, 0 }, 1, 0) > 0;
}

static void passes(struct node *n, int from, int to)
{
	char byte = 0;

	assert_int_equal(write(from, "\r", 1), 1);
	kit_loop_until(n->rig->loop, is_readable, &to, PATIENCE_S, "a byte of the console");
	assert_true(read(to, &byte, 1) == 1 && byte == '\r');
}

static void test_the_console(void **state)
{
	struct node *n = &((struct rig *)*state)->a;
	int pty = posix_openpt(O_RDWR | O_NOCTTY), client = socket(AF_UNIX, SOCK_STREAM, 0);
	struct sockaddr_un at = { .sun_family = AF_UNIX };
	struct domain_info info;

	assert_int_equal(unlockpt(pty), 0);
	STRCPY(n->fake.world->console, ptsname(pty));
	start_guest(n);
	info = info_of(n);
	STRCPY(at.sun_path, info.serial);
	assert_int_equal(connect(client, (struct sockaddr *)&at, sizeof(at)), 0);
	passes(n, client, pty);
	passes(n, pty, client);
	close(client);
	close(pty);
}

static struct rig xen = { .start = start_xen, .keys = ON_XEN ONE_DISK };
#define TEST(test) cmocka_unit_test_prestate_setup_teardown(test, rig_open, rig_close, &xen)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_it_is_not_gone_while_a_write_is_under_way),
		TEST(test_an_interrupted_creation_leaves_nothing),
		TEST(test_an_interrupted_end_is_finished),
		TEST(test_an_interrupted_cont_unpauses_once),
		TEST(test_another_tool_s_pause_stays),
		TEST(test_a_stray_domain_is_left_alone),
		TEST(test_a_domain_of_xl_is_taken_over),
		TEST(test_a_failed_takeover_leaves_the_domain_to_xl),
		TEST(test_an_interrupted_backup_leaves_it_running),
		TEST(test_what_a_guest_does_itself),
		TEST(test_the_target_is_not_loaded_before_the_source_s_last_write),
		TEST(test_a_target_without_its_device_model_ends_before_the_hand_over),
		TEST(test_a_migration_is_cut_at_each_step),
		TEST(test_a_change_outlasts_a_reboot),
		TEST(test_what_xen_lacks_is_named),
		TEST(test_nothing_is_known_without_xen_s_list),
		TEST(test_it_is_found_and_ended_without_the_agent),
		TEST(test_the_console),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
