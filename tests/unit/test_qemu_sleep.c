/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver against the real QEMU: guests that suspend themselves, and that such guests and those that cannot do so migrate to each other's
 * machines: agents of earlier versions let them. */
#include "qemu_kit.h"

#include <sys/stat.h>

static bool is_suspended(void *ctx)
{
	char answer[4096];

	return strstr(ask_qemu(ctx, "\"query-status\"", answer), "\"suspended\"") != NULL;
}

static void suspends(struct fixture *f)
{
	write_disk(f->disk, 's');
	run(&f->a);
	kit_loop_until(f->loop, is_suspended, &f->a, LIMIT_S, "the guest's sleep");
	assert_int_equal(state_of(&f->a), DOMAIN_RUNNING);
}

/* It is woken, and pressed again until it hears: it powers off by itself. */
static void test_shut_down(void **state)
{
	struct fixture *f = *state;

	suspends(f);
	step(&f->a, f->a.driver.ops->shutdown, "shutdown");
	wait_state(&f->a, DOMAIN_POWERED_OFF);
}

/* Linux can sleep so lightly that QEMU does not know: the first press only ends that. */
static void test_hears_late(void **state)
{
	struct fixture *f = *state;

	write_disk(f->disk, 'h');
	run(&f->a);
	step(&f->a, f->a.driver.ops->shutdown, "shutdown");
	wait_state(&f->a, DOMAIN_POWERED_OFF);
}

/* Without being woken it would only look paused, and run on when something wakes it. */
static void test_paused(void **state)
{
	struct fixture *f = *state;
	char answer[4096];

	suspends(f);
	step(&f->a, f->a.driver.ops->pause, "pause");
	assert_int_equal(state_of(&f->a), DOMAIN_PAUSED);
	assert_non_null(strstr(ask_qemu(&f->a, "\"query-status\"", answer), "\"paused\""));
	step(&f->a, f->a.driver.ops->cont, "cont");
	step(&f->a, f->a.driver.ops->shutdown, "shutdown");
	assert_int_equal(state_of(&f->a), DOMAIN_RUNNING);
}

/* QEMU as earlier agents started it: whatever stands behind -global is left out. */
static void become_old(struct node *n)
{
	char *path = kit_path(n->f->dir, "old-qemu");

	kit_write(path, "#!/bin/sh\n"
			"n=$#\n"
			"while [ $n -gt 0 ]; do\n"
			"	word=$1 n=$((n - 1))\n"
			"	shift\n"
			"	if [ \"$word\" = -global ]; then shift; n=$((n - 1)); else set -- "
			"\"$@\" \"$word\"; fi\n"
			"done\n"
			"exec " QEMU " \"$@\"\n");
	assert_int_equal(chmod(path, 0700), 0);
	stop_agent(n);
	n->binary = path; /* freed at the end */
	start_agent(n);
}

static void migrate(struct node *from, struct node *to)
{
	struct send_params params = { .max_bytes_per_s = UINT64_C(1) << 33,
				      .downtime_ms = 1000,
				      .deadline_us = 20 * US_PER_S };
	struct answer answer = { 0 };
	struct err err = { 0 };

	run_to_work(from);
	prepare_in(to);
	params.address = to->driver.ops->incoming_address(to->driver.drv, to->domain);
	if (from->driver.ops->send(from->driver.drv, from->domain, &params, on_done, &answer,
				   &err) < 0)
		fail_msg("%s", err.text);
	wait_done(from->f, &answer, "send");
	wait_event(from, DOMAIN_EV_SENT);
	wait_event(to, DOMAIN_EV_LOADED);
	step(to, to->driver.ops->activate, "activate");
}

/* The guest says 1, 2, 3 ... and begins with 'w' when it boots. */
struct count {
	int fd;
	size_t bytes, leaps;
	unsigned char last;
};

static void listen_to(struct count *c)
{
	unsigned char next;

	while (recv(c->fd, &next, 1, MSG_DONTWAIT) == 1) {
		c->leaps += c->bytes && next != (unsigned char)(c->last + 1);
		c->last = next;
		c->bytes++;
	}
}

static bool has_counted(void *ctx)
{
	struct count *c = ctx;

	listen_to(c);
	return c->bytes >= 3;
}

static bool has_leapt(void *ctx)
{
	struct count *c = ctx;

	listen_to(c);
	return c->leaps > 0;
}

/* It goes on, and boots anew there, which is when its firmware reads the new machine's settings. */
static void goes_on(struct node *n)
{
	struct count count = { .fd = connect_serial(n) };
	char answer[4096];

	kit_loop_until(n->f->loop, has_counted, &count, LIMIT_S,
		       "the guest's word after its migration");
	assert_int_equal(count.leaps, 0);
	assert_non_null(strstr(ask_qemu(n, "\"system_reset\"", answer), "\"return\""));
	kit_loop_until(n->f->loop, has_leapt, &count, LIMIT_S, "the guest's reboot");
	count.bytes = 0;
	kit_loop_until(n->f->loop, has_counted, &count, LIMIT_S,
		       "the guest's word after its reboot");
	close(count.fd);
}

static void test_comes_from_an_old_agent(void **state)
{
	struct fixture *f = *state;

	become_old(&f->a);
	migrate(&f->a, &f->b);
	goes_on(&f->b);
}

static void test_goes_to_an_old_agent(void **state)
{
	struct fixture *f = *state;

	become_old(&f->b);
	migrate(&f->a, &f->b);
	goes_on(&f->b);
}

static int end(void **state)
{
	struct fixture *f = *state;
	char *old = (char *)(f->a.binary ? f->a.binary : f->b.binary);
	int r = tear_down(state);

	free(old);
	return r;
}

#define SLEEP_TEST(fn) cmocka_unit_test_setup_teardown(fn, set_up, end)

int main(void)
{
	const struct CMUnitTest tests[] = {
		SLEEP_TEST(test_shut_down),
		SLEEP_TEST(test_hears_late),
		SLEEP_TEST(test_paused),
		SLEEP_TEST(test_comes_from_an_old_agent),
		SLEEP_TEST(test_goes_to_an_old_agent),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
