/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver against the real QEMU: live migrations, good ones and ones that break at each
 * phase. Until the hand-over only the source may run, and it must run again whatever breaks. */
#include "qemu_kit.h"

#include <pthread.h>

static void send_to(struct node *n, const char *address, struct send_params params)
{
	struct answer answer = { 0 };
	struct err err = { 0 };

	params.address = address;
	if (n->driver.ops->send(n->driver.drv, n->domain, &params, on_done, &answer, &err) < 0)
		fail_msg("%s", err.text);
	wait_done(n->f, &answer, "send");
}

static const struct send_params fast = {
	.max_bytes_per_s = UINT64_C(1) << 33,
	.downtime_ms = 1000,
	.deadline_us = 20 * US_PER_S,
};

/* The guest writes faster than this goes, so the transfer never ends by itself. */
static const struct send_params endless = {
	.max_bytes_per_s = 1024 * 1024,
	.downtime_ms = 1,
	.deadline_us = 20 * US_PER_S,
};

static void begin_migration(struct fixture *f, struct send_params params)
{
	char address[96];

	run_to_work(&f->a);
	prepare_in(&f->b);
	mem_strcpy(address, sizeof(address),
		   f->b.driver.ops->incoming_address(f->b.driver.drv, f->b.domain));
	send_to(&f->a, address, params);
}

static void migrate_to_the_gate(struct fixture *f)
{
	begin_migration(f, fast);
	wait_event(&f->a, DOMAIN_EV_SENT);
	wait_event(&f->b, DOMAIN_EV_LOADED);
	assert_int_equal(state_of(&f->a), DOMAIN_SENT);
	assert_int_equal(state_of(&f->b), DOMAIN_LOADED);
}

/* Good: both stand still until the target is activated, then the source is killed. */
static void test_migrate(void **state)
{
	struct fixture *f = *state;
	struct domain_info info;

	migrate_to_the_gate(f);
	f->a.driver.ops->info(f->a.driver.drv, f->a.domain, &info);
	print_message("sent %.1f MiB in %u ms, downtime %u ms\n", (double)info.sent_bytes / 1048576,
		      info.total_ms, info.downtime_ms);
	assert_true(info.sent_bytes > 0);
	step(&f->b, f->b.driver.ops->activate, "activate");
	assert_int_equal(state_of(&f->b), DOMAIN_RUNNING);
	step(&f->a, f->a.driver.ops->kill, "kill the source");
	assert_int_equal(state_of(&f->b), DOMAIN_RUNNING);
}

/* An agent of the version before lets QEMU connect and listen by itself. */
static void finish_migration(struct fixture *f)
{
	wait_event(&f->a, DOMAIN_EV_SENT);
	wait_event(&f->b, DOMAIN_EV_LOADED);
	step(&f->b, f->b.driver.ops->activate, "activate");
	step(&f->a, f->a.driver.ops->kill, "kill the source");
	assert_int_equal(state_of(&f->b), DOMAIN_RUNNING);
}

static void test_from_an_older_agent(void **state)
{
	struct fixture *f = *state;
	const char *address;
	char by_name[64];

	run_to_work(&f->a);
	prepare_in(&f->b);
	address = f->b.driver.ops->incoming_address(f->b.driver.drv, f->b.domain);
	snprintf(by_name, sizeof(by_name), "tcp:localhost%s", strrchr(address, ':'));
	send_to(&f->a, by_name, fast);	/* a name is QEMU's to look up, so it connects */
	finish_migration(f);
}

static void test_to_an_older_agent(void **state)
{
	struct fixture *f = *state;
	char answer[4096], address[64];
	const char *port;

	run_to_work(&f->a);
	prepare_in(&f->b);
	ask_qemu(&f->b, "\"migrate-incoming\",\"arguments\":{\"uri\":\"tcp:127.0.0.1:0\"}", answer);
	port = strstr(ask_qemu(&f->b, "\"query-migrate\"", answer), "\"port\": \"");
	assert_non_null(port);
	snprintf(address, sizeof(address), "tcp:127.0.0.1:%ld", strtol(port + strlen("\"port\": \""), NULL, 10));
	send_to(&f->a, address, fast);
	finish_migration(f);
}

/*
 * The hand-over is cancelled at the gate: the source runs again, with its disk, although the target
 * still stands there loaded.
 */
static void test_resume_source(void **state)
{
	struct fixture *f = *state;

	migrate_to_the_gate(f);
	step(&f->a, f->a.driver.ops->resume_source, "resume_source");
	assert_int_equal(state_of(&f->a), DOMAIN_RUNNING);
	step(&f->b, f->b.driver.ops->kill, "kill");
	assert_int_equal(state_of(&f->a), DOMAIN_RUNNING);
}

/* Whatever breaks before the source has said "sent", the guest runs there again. */
static void assert_runs_at_source(struct fixture *f)
{
	const struct told *failed = wait_event(&f->a, DOMAIN_EV_FAILED);

	assert_string_equal(domain_state_text(failed->state), "running");
	assert_int_equal(state_of(&f->a), DOMAIN_RUNNING);
	assert_null(heard(&f->a, DOMAIN_EV_SENT));
}

static void test_cancel(void **state)
{
	struct fixture *f = *state;

	begin_migration(f, endless);
	wait_event(&f->a, DOMAIN_EV_PROGRESS);
	step(&f->a, f->a.driver.ops->cancel_send, "cancel");
	assert_runs_at_source(f);
}

/* migrate_cancel can leave a running guest with inactive disks. It follows only if the cut has had no effect for a while. */
static void test_cancel_cuts_the_stream(void **state)
{
	struct fixture *f = *state;
	struct answer cancelled = { 0 };
	char answer[4096];

	begin_migration(f, endless);
	wait_event(&f->a, DOMAIN_EV_PROGRESS);
	assert_int_equal(f->a.driver.ops->cancel_send(f->a.driver.drv, f->a.domain, on_done, &cancelled, NULL), 0);
	/* No timer of the driver fires meanwhile. */
	while (strstr(ask_qemu(&f->a, "\"query-migrate\"", answer), "\"active\""))
		;
	assert_non_null(strstr(answer, "\"failed\""));
	wait_done(f, &cancelled, "cancel");
	assert_runs_at_source(f);
}

/* No network answers yet: QEMU was told nothing, and the guest has never stopped. */
static void test_cancel_while_connecting(void **state)
{
	struct kit_deaf deaf = kit_deaf_open("127.0.0.2", 0);
	struct fixture *f = *state;
	char address[64];

	run(&f->a);
	snprintf(address, sizeof(address), "tcp:127.0.0.2:%u", deaf.port);
	send_to(&f->a, address, fast);
	assert_int_equal(state_of(&f->a), DOMAIN_SENDING);
	step(&f->a, f->a.driver.ops->cancel_send, "cancel");
	assert_runs_at_source(f);
	assert_string_equal(heard(&f->a, DOMAIN_EV_FAILED)->why, "cancelled");
	kit_deaf_close(&deaf);
}

/* Until QEMU says so, whose agent hears nothing meanwhile. */
static void wait_aside(const struct node *n, const char *command, const char *status)
{
	char answer[4096];

	while (!strstr(ask_qemu(n, command, answer), status))
		;
}

/* The guest powers off while it is sent, and all has been sent before anybody could stop that: it is off, whatever comes of the migration. */
static void test_powers_off_late(void **state)
{
	struct fixture *f = *state;
	char address[96], answer[4096];
	int fd;

	write_disk(f->disk, 'l');
	create(&f->a);
	fd = connect_serial(&f->a);
	step(&f->a, f->a.driver.ops->cont, "cont");
	prepare_in(&f->b);
	mem_strcpy(address, sizeof(address), f->b.driver.ops->incoming_address(f->b.driver.drv, f->b.domain));
	send_to(&f->a, address, (struct send_params){ .max_bytes_per_s = 4096, .downtime_ms = 1, .deadline_us = 20 * US_PER_S });
	wait_event(&f->a, DOMAIN_EV_PROGRESS);
	assert_int_equal(send(fd, "x", 1, 0), 1);
	wait_aside(&f->a, "\"query-status\"", "\"shutdown\"");
	ask_qemu(&f->a, "\"migrate-set-parameters\",\"arguments\":{\"max-bandwidth\":8589934592,\"downtime-limit\":1000}", answer);
	wait_aside(&f->a, "\"query-migrate\"", "\"completed\"");
	close(fd);
	wait_event(&f->a, DOMAIN_EV_SENT);
	step(&f->a, f->a.driver.ops->resume_source, "resume_source");
	assert_int_equal(state_of(&f->a), DOMAIN_POWERED_OFF);
}

static void test_target_dies(void **state)
{
	struct fixture *f = *state;

	begin_migration(f, endless);
	wait_event(&f->a, DOMAIN_EV_PROGRESS);
	kill_from_outside(&f->b);
	assert_runs_at_source(f);
	wait_event(&f->b, DOMAIN_EV_GONE);
	prepare_in(&f->b);
}

/* The target is never run by itself; QEMU ends it, or only its end is left. */
static void test_source_dies(void **state)
{
	struct fixture *f = *state;

	begin_migration(f, endless);
	wait_event(&f->a, DOMAIN_EV_PROGRESS);
	kill_from_outside(&f->a);
	wait_event(&f->a, DOMAIN_EV_GONE);
	wait_event(&f->b, DOMAIN_EV_GONE);
	assert_null(heard(&f->b, DOMAIN_EV_LOADED));
}

static void test_refused(void **state)
{
	struct fixture *f = *state;

	run(&f->a);
	send_to(&f->a, "tcp:127.0.0.1:1", fast);
	assert_runs_at_source(f);
}

/* Somebody who takes the connection and so many bytes, and then falls silent. */
struct silent_peer {
	int listener, conn;
	size_t takes;
	pthread_t thread;
};

static void *take_and_fall_silent(void *ctx)
{
	struct silent_peer *p = ctx;
	char chunk[16384];
	size_t taken = 0;
	ssize_t n = 1;

	p->conn = accept4(p->listener, NULL, NULL, SOCK_CLOEXEC);
	while (p->conn >= 0 && taken < p->takes && n > 0) {
		n = recv(p->conn, chunk, sizeof(chunk), 0);
		taken += n > 0 ? (size_t)n : 0;
	}
	return NULL;
}

static void peer_start(struct silent_peer *p, char *ret_address, size_t size)
{
	struct sockaddr_in addr = { .sin_family = AF_INET, .sin_addr = { htonl(INADDR_LOOPBACK) } };
	socklen_t len = sizeof(addr);
	int little = 4096;

	p->listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
	assert_true(p->listener >= 0);
	setsockopt(p->listener, SOL_SOCKET, SO_RCVBUF, &little, sizeof(little));
	assert_int_equal(bind(p->listener, (struct sockaddr *)&addr, sizeof(addr)), 0);
	assert_int_equal(listen(p->listener, 1), 0);
	assert_int_equal(getsockname(p->listener, (struct sockaddr *)&addr, &len), 0);
	snprintf(ret_address, size, "tcp:127.0.0.1:%u", ntohs(addr.sin_port));
	assert_int_equal(pthread_create(&p->thread, NULL, take_and_fall_silent, p), 0);
}

static void peer_stop(struct silent_peer *p)
{
	pthread_join(p->thread, NULL);
	close(p->conn);
	close(p->listener);
}

/* Returns the time until the guest ran again. */
static int64_t send_to_the_silent(struct fixture *f, size_t takes, struct send_params params)
{
	struct silent_peer peer = { .takes = takes };
	struct mono begun;
	char address[64];

	peer_start(&peer, address, sizeof(address));
	run_to_work(&f->a); /* more than fits into the socket's buffers */
	send_to(&f->a, address, params);
	begun = env_now(&f->env);
	assert_runs_at_source(f);
	print_message("runs again %.2f s after the beginning: %s\n",
		      (double)mono_diff_us(env_now(&f->env), begun) / 1e6,
		      heard(&f->a, DOMAIN_EV_FAILED)->why);
	peer_stop(&peer);
	return mono_diff_us(env_now(&f->env), begun);
}

/* A peer that falls silent while the guest runs: the deadline ends it. */
static void test_silent_peer(void **state)
{
	struct send_params params = endless;

	params.deadline_us = US_PER_S;
	send_to_the_silent(*state, 4096, params);
}

/* The driver's children, with an eye on what they run. */
struct spy {
	struct children real;
	char flushed[256];		/* the last file that was */
	enum domain_state state;	/* of the guest then */
	struct fixture *f;
};

static int spy_spawn(void *ctx, const struct child_spec *spec, child_done_fn *done, void *arg, struct child **ret_child, struct err *ret_err)
{
	struct spy *s = ctx;

	if (strcmp(spec->argv[0], "/usr/bin/sync") == 0 && !s->flushed[0]) {
		mem_strcpy(s->flushed, sizeof(s->flushed), spec->argv[2]);
		s->state = state_of(&s->f->a);
	}
	return s->real.ops->spawn(s->real.ctx, spec, done, arg, ret_child, ret_err);
}

static void spy_cancel(void *ctx, struct child *child)
{
	struct spy *s = ctx;

	s->real.ops->cancel(s->real.ctx, child);
}

/* QEMU flushes a guest's disks while the guest stands still: most of that is done before. */
static void test_flushes_before(void **state)
{
	static const struct child_ops ops = { .spawn = spy_spawn, .cancel = spy_cancel };
	struct fixture *f = *state;
	struct qemu *q = f->a.driver.drv;
	struct spy spy = { .real = q->children, .f = f };

	q->children = (struct children){ &ops, &spy };
	migrate_to_the_gate(f);
	assert_string_equal(spy.flushed, f->disk);
	assert_int_equal(spy.state, DOMAIN_RUNNING);
	q->children = spy.real;
}

/*
 * A pass over 16 MiB takes four times the deadline here, and gets on all the while; the next ones begin with as much again, for the guest
 * writes it anew: then the deadline runs.
 */
static void test_deadline_of_a_slow_one(void **state)
{
	struct fixture *f = *state;
	struct send_params params = endless;
	struct domain_info info;
	struct mono begun;

	params.max_bytes_per_s = 4 << 20;
	params.deadline_us = US_PER_S;
	begun = env_now(&f->env);
	begin_migration(f, params);
	assert_runs_at_source(f);
	assert_true(mono_diff_us(env_now(&f->env), begun) > 3 * US_PER_S);
	f->a.driver.ops->info(f->a.driver.drv, f->a.domain, &info);
	assert_true(info.strides > 4);
	assert_non_null(strstr(heard(&f->a, DOMAIN_EV_FAILED)->why, "does not get less"));
}

/*
 * One that falls silent in the last pass, which is sent with QEMU's main lock held: it hears no
 * command any more but those out of band. The guest stands still, so this is ended sooner than the
 * deadline.
 */
static void test_silent_peer_in_last_pass(void **state)
{
	struct send_params params = fast;

	params.max_bytes_per_s = 32 << 20;
	params.downtime_ms = 1000000;
	params.outage_us = US_PER_S;
	assert_true(send_to_the_silent(*state, 5 << 20, params) > 3500 * US_PER_MS);
}

/* A guest that a person paused stays paused when its migration fails. */
static void test_paused_stays_paused(void **state)
{
	struct fixture *f = *state;

	run(&f->a);
	step(&f->a, f->a.driver.ops->pause, "pause");
	vec_clear(&f->a.told);
	send_to(&f->a, "tcp:127.0.0.1:1", fast);
	assert_int_equal(wait_event(&f->a, DOMAIN_EV_FAILED)->state, DOMAIN_PAUSED);
	step(&f->a, f->a.driver.ops->cont, "cont");
}

static void test_adopt_at_the_gate(void **state)
{
	struct fixture *f = *state;

	migrate_to_the_gate(f);
	adopt_in_state(&f->a, DOMAIN_SENT);
	adopt_in_state(&f->b, DOMAIN_LOADED);
	step(&f->b, f->b.driver.ops->activate, "activate");
	step(&f->b, f->b.driver.ops->pause, "pause");
	adopt_in_state(&f->b, DOMAIN_PAUSED);
}

/* An agent that dies while it sends: its successor sees it, and can give it up. */
static void test_adopt_sending(void **state)
{
	struct fixture *f = *state;

	begin_migration(f, endless);
	wait_event(&f->a, DOMAIN_EV_PROGRESS);
	adopt_in_state(&f->a, DOMAIN_SENDING);
	step(&f->a, f->a.driver.ops->cancel_send, "cancel");
	wait_event(&f->a, DOMAIN_EV_FAILED);
	assert_int_equal(state_of(&f->a), DOMAIN_RUNNING);
}

/* Its successor lets a guest stand longer that writes too much for the limit that was set: else it would be sent for ever. */
static void test_adopt_sending_a_busy_one(void **state)
{
	struct fixture *f = *state;
	struct send_params busy = endless;

	busy.max_bytes_per_s = 64 << 20;
	begin_migration(f, busy);
	wait_event(&f->a, DOMAIN_EV_PROGRESS);
	adopt_in_state(&f->a, DOMAIN_SENDING);
	wait_event(&f->a, DOMAIN_EV_SENT);
	assert_int_equal(state_of(&f->a), DOMAIN_SENT);
}

/* The target builds another machine, and only its QEMU knows what is wrong. */
static void test_target_objects(void **state)
{
	struct fixture *f = *state;

	run_to_work(&f->a);
	f->spec->memory_mib *= 2;
	prepare_in(&f->b);
	send_to(&f->a, f->b.driver.ops->incoming_address(f->b.driver.drv, f->b.domain), fast);
	assert_non_null(strstr(wait_event(&f->b, DOMAIN_EV_OBJECTS)->why, "mismatch: pc.ram"));
	assert_runs_at_source(f);
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		QEMU_TEST(test_migrate),
		QEMU_TEST(test_from_an_older_agent),
		QEMU_TEST(test_to_an_older_agent),
		QEMU_TEST(test_cancel_while_connecting),
		QEMU_TEST(test_resume_source),
		QEMU_TEST(test_target_objects),
		QEMU_TEST(test_cancel),
		QEMU_TEST(test_cancel_cuts_the_stream),
		QEMU_TEST(test_powers_off_late),
		QEMU_TEST(test_target_dies),
		QEMU_TEST(test_source_dies),
		QEMU_TEST(test_refused),
		QEMU_TEST(test_silent_peer),
		QEMU_TEST(test_flushes_before),
		QEMU_TEST(test_deadline_of_a_slow_one),
		QEMU_TEST(test_silent_peer_in_last_pass),
		QEMU_TEST(test_paused_stays_paused),
		QEMU_TEST(test_adopt_at_the_gate),
		QEMU_TEST(test_adopt_sending),
		QEMU_TEST(test_adopt_sending_a_busy_one),
	};

	if (access(QEMU, X_OK) < 0) {
		print_message("[  SKIPPED ] %s is not installed\n", QEMU);
		return 0;
	}
	return cmocka_run_group_tests(tests, NULL, NULL);
}
