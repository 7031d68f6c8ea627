/* SPDX-License-Identifier: Apache-2.0
 * What hypervisor/driver.h promises, for each driver: the simulated one, QEMU, and Xen on a fake host. */
#include "contract_kit.h"

#include "qemu/qemu.h"
#include "sim/sim.h"

#define SLOW_BYTES_PER_S 20000

static void start_sim(struct node *n)
{
	struct rig *r = n->rig;

	r->own =
		r->own ?: sim_world_new(&r->env, &sim_conf_default, &(struct sim_hooks){ 0 }, NULL);
	n->driver = sim_driver_new(r->own, n->name, &r->env, &node_events, n);
}

static void start_qemu(struct node *n)
{
	struct rig *r = n->rig;
	char launcher[PATH_MAX];
	const struct qemu_conf conf = { .launcher = built("domus-launch", launcher),
					.run_dir = n->run_dir,
					.accel = ACCEL_TCG,
					.cache_writeback = true };

	n->driver = qemu_driver_new(&conf, &r->env, r->loop, &r->children, &node_events, n, NULL);
}

static int rig_close(void **state)
{
	struct rig *r = *state;

	node_close(&r->a);
	node_close(&r->b);
	if (r->own)
		sim_world_free(r->own);
	rig_free(r);
	return 0;
}

static void test_a_life(void **state)
{
	struct node *n = &((struct rig *)*state)->a;
	const struct driver_ops *ops = n->driver.ops;
	struct answer a = { 0 }, second = { 0 };

	succeeds(n, begin_create(n, &a), &a);
	assert_int_equal(info_of(n).state, DOMAIN_CREATED);
	assert_false(info_of(n).was_running);
	assert_int_equal(begin_create(n, &second), -EEXIST);
	assert_int_equal(begin(n, ops->pause, &second), -EINVAL);
	assert_int_equal(begin(n, ops->cont, &a), 0);
	assert_int_equal(begin(n, ops->cont, &second), -EALREADY);
	succeeds(n, 0, &a);
	assert_int_equal(info_of(n).state, DOMAIN_RUNNING);
	step(n, ops->pause);
	assert_int_equal(info_of(n).state, DOMAIN_PAUSED);
	step(n, ops->cont);
	assert_true(info_of(n).state == DOMAIN_RUNNING && info_of(n).was_running);
	assert_int_equal(begin(n, ops->kill, &second), 0);
	step(n, ops->kill);
	assert_true(!n->domain && second.calls == 1 && n->told[DOMAIN_EV_GONE] == 1);
}

static void test_a_kill_ends_a_creation(void **state)
{
	struct node *n = &((struct rig *)*state)->a;
	struct answer a = { 0 };

	assert_int_equal(begin_create(n, &a), 0);
	step(n, n->driver.ops->kill);
	assert_true(!n->domain && a.calls == 1 && a.err.code);
	start_guest(n);
}

static void test_the_next_agent_adopts(void **state)
{
	struct node *n = &((struct rig *)*state)->a;

	start_guest(n);
	assert_int_equal(n->driver.ops->note(n->driver.drv, n->domain, 99, NULL), 0);
	restart_agent(n);
	await_state(n, DOMAIN_RUNNING);
	assert_true(info_of(n).epoch == 7 && info_of(n).note == 99);
	assert_string_equal(info_of(n).name, "web");
	step(n, n->driver.ops->pause);
	restart_agent(n);
	await_state(n, DOMAIN_PAUSED);
}

/* Neither end runs it by itself, also not under a new agent (rules H1, H2). */
static void test_a_migration(void **state)
{
	struct rig *r = *state;

	start_guest(&r->a);
	migrate(&r->a, &r->b);
	restart_agent(&r->a);
	restart_agent(&r->b);
	await_state(&r->a, DOMAIN_SENT);
	await_state(&r->b, DOMAIN_LOADED);
	step(&r->b, r->b.driver.ops->activate);
	assert_true(info_of(&r->b).state == DOMAIN_RUNNING && info_of(&r->b).epoch == 8);
}

static void test_the_source_takes_it_back(void **state)
{
	struct rig *r = *state;

	start_guest(&r->a);
	migrate(&r->a, &r->b);
	step(&r->b, r->b.driver.ops->kill);
	step(&r->a, r->a.driver.ops->resume_source);
	assert_int_equal(info_of(&r->a).state, DOMAIN_RUNNING);
}

static void test_a_cancel_leaves_it_running(void **state)
{
	struct rig *r = *state;

	start_guest(&r->a);
	begin_migration(&r->a, &r->b, SLOW_BYTES_PER_S);
	assert_int_equal(info_of(&r->a).state, DOMAIN_SENDING);
	step(&r->a, r->a.driver.ops->cancel_send);
	await_event(&r->a, DOMAIN_EV_FAILED);
	assert_int_equal(info_of(&r->a).state, DOMAIN_RUNNING);
	assert_int_equal(r->b.told[DOMAIN_EV_LOADED], 0);
}

static struct rig sim = { .start = start_sim, .keys = ONE_DISK },
		  qemu = { .start = start_qemu, .keys = ONE_DISK },
		  xen = { .start = start_xen, .keys = ON_XEN ONE_DISK };

#define ON(rig, test) { #test " on " #rig, test, rig_open, rig_close, &(rig) }
#define ON_ALL(test)  ON(sim, test), ON(qemu, test), ON(xen, test)

int main(void)
{
	const struct CMUnitTest tests[] = {
		ON_ALL(test_a_life),
		ON_ALL(test_a_kill_ends_a_creation),
		ON_ALL(test_the_next_agent_adopts),
		ON_ALL(test_a_migration),
		ON_ALL(test_the_source_takes_it_back),
		ON_ALL(test_a_cancel_leaves_it_running),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
