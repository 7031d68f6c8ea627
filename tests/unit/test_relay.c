/* SPDX-License-Identifier: Apache-2.0
 * A relay succeeds only if the source has finished and the target has taken everything. */
#include "kit/kit.h"

#include "base/clock.h"
#include "base/mem.h"
#include "net/relay.h"

#include <pthread.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define KEY   "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff"
#define BYTES (3 << 20)

/* A relay in its thread, and the ends that its hypervisor holds. */
struct end {
	struct relay_conf conf;
	int hypervisor, judge;
	pthread_t thread;
	struct err err;
};

struct pair {
	struct end source, target;
	pthread_t writer;
};

static void *run(void *arg)
{
	struct end *e = arg;

	relay_run(&e->conf, &e->err);
	close(e->conf.network);
	return NULL;
}

static void begin(struct end *e, int network)
{
	int local[2], verdict[2];

	assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, local), 0);
	assert_int_equal(pipe(verdict), 0);
	e->conf.network = network;
	e->conf.local = local[0];
	e->conf.verdict = verdict[0];
	e->conf.silence_us = e->conf.silence_us ?: 60 * US_PER_S;
	e->hypervisor = local[1];
	e->judge = verdict[1];
	assert_int_equal(pthread_create(&e->thread, NULL, run, e), 0);
}

static int finish(struct end *e)
{
	pthread_join(e->thread, NULL);
	close(e->conf.local);
	close(e->conf.verdict);
	close(e->hypervisor);
	close(e->judge);
	return e->err.code;
}

static void *write_all(void *arg)
{
	_cleanup_(mem_freep) uint8_t *data = mem_alloc0(BYTES);
	const struct end *e = arg;

	for (size_t i = 0; i < BYTES; i++)
		data[i] = (uint8_t)(i % 251);
	send(e->hypervisor, data, BYTES, MSG_NOSIGNAL);
	shutdown(e->hypervisor, SHUT_WR);
	return NULL;
}

static void connect_pair(struct pair *p, const char *source_key, const char *target_key)
{
	int network[2];

	assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, network), 0);
	p->source.conf.is_source = true;
	p->source.conf.key = source_key;
	p->target.conf.key = target_key;
	begin(&p->source, network[0]);
	begin(&p->target, network[1]);
	assert_int_equal(pthread_create(&p->writer, NULL, write_all, &p->source), 0);
}

static void read_all(struct pair *p)
{
	_cleanup_(mem_freep) uint8_t *data = mem_alloc0(BYTES);

	assert_int_equal(recv(p->target.hypervisor, data, BYTES, MSG_WAITALL), BYTES);
	for (size_t i = 0; i < BYTES; i++)
		if (data[i] != i % 251)
			fail_msg("byte %zu is wrong", i);
	pthread_join(p->writer, NULL);
}

static void succeed(struct pair *p)
{
	read_all(p);
	relay_judge(p->target.judge, &(struct err){ 0 });
	relay_judge(p->source.judge, &(struct err){ 0 });
	assert_int_equal(finish(&p->source), 0);
	assert_int_equal(finish(&p->target), 0);
}

static void test_plain_and_encrypted(void **state)
{
	(void)state;
	for (int tls = 0; tls <= 1; tls++) {
		struct pair p = { 0 };

		connect_pair(&p, tls ? KEY : "", tls ? KEY : "");
		succeed(&p);
	}
}

static void test_rate(void **state)
{
	struct pair p = { .source.conf.max_bytes_per_s = BYTES * 2L };
	struct mono began = clock_now();

	(void)state;
	connect_pair(&p, KEY, KEY);
	succeed(&p);
	assert_true(mono_diff_us(clock_now(), began) > 400 * US_PER_MS);
}

static void test_keys_must_match(void **state)
{
	static const char *const others[] = { "ff" KEY, "" };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(others); i++) {
		struct pair p = { 0 };
		char byte;

		connect_pair(&p, others[i], KEY);
		assert_int_equal(read(p.target.hypervisor, &byte, 1), 0);
		pthread_join(p.writer, NULL);
		assert_int_equal(finish(&p.target), -EPROTO);
		assert_int_not_equal(finish(&p.source), 0);
	}
}

/* The target's hypervisor has all data and is content. That is not enough. */
static void test_a_cut_is_no_end(void **state)
{
	struct pair p = { 0 };

	(void)state;
	connect_pair(&p, KEY, KEY);
	read_all(&p);
	relay_judge(p.target.judge, &(struct err){ 0 });
	shutdown(p.source.conf.network, SHUT_RDWR);
	assert_int_equal(finish(&p.target), -ECONNRESET);
	assert_int_equal(finish(&p.source), -ECONNRESET);
}

static void test_each_end_hears_the_other_one_s_reason(void **state)
{
	(void)state;
	for (int by_source = 0; by_source <= 1; by_source++) {
		struct pair p = { 0 };
		struct end *fails = by_source ? &p.source : &p.target,
			   *other = by_source ? &p.target : &p.source;

		connect_pair(&p, KEY, KEY);
		read_all(&p);
		relay_judge(other->judge, &(struct err){ 0 });
		relay_judge(fails->judge, &(struct err){ -EIO, "no disk" });
		assert_int_equal(finish(fails), -ECANCELED);
		assert_int_equal(finish(other), -ECANCELED);
		assert_non_null(strstr(other->err.text, "failed: no disk"));
	}
}

/* The target's signs of life show that its limit has passed. The source sends none after its end. */
static void test_a_target_may_load_longer_than_the_silence_limit(void **state)
{
	static const char stream[] = RELAY_MAGIC "D\0\0\1xE\0\0\0";
	struct end e = { .conf = { .key = "", .silence_us = 2 * US_PER_S } };
	char alive[3][4];
	int network[2];

	(void)state;
	assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, network), 0);
	assert_int_equal(write(network[1], stream, sizeof(stream) - 1), sizeof(stream) - 1);
	begin(&e, network[0]);
	assert_int_equal(recv(network[1], alive, sizeof(alive), MSG_WAITALL), sizeof(alive));
	relay_judge(e.judge, &(struct err){ 0 });
	assert_int_equal(finish(&e), 0);
	close(network[1]);
}

static void test_the_source_gives_up_on_a_target_that_never_loads(void **state)
{
	struct pair p = { .source.conf.stall_us = US_PER_S };
	char data[4096];

	(void)state;
	connect_pair(&p, "", "");
	relay_judge(p.source.judge, &(struct err){ 0 });
	while (read(p.target.hypervisor, data, sizeof(data)) > 0)
		continue;
	pthread_join(p.writer, NULL);
	assert_int_equal(finish(&p.source), -ETIMEDOUT);
	assert_int_equal(finish(&p.target), -ECONNRESET);
}

static void test_bad_peers(void **state)
{
	static const struct {
		const char *bytes;
		size_t len;
		int code;
	} peers[] = {
		{ "", 0, -ETIMEDOUT },
		{ "QEVM", 4, -EPROTO },
		{ RELAY_MAGIC "D\xff\xff\xff", 8, -EPROTO },
		{ RELAY_MAGIC "C\0\0\0", 8, -EPROTO },
		{ RELAY_MAGIC "E\0\0\0D\0\0\1x", 13, -EPROTO },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(peers); i++) {
		struct end e = { .conf = { .key = "", .silence_us = peers[i].len ? 0 : 1000 } };
		int network[2];

		assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, network), 0);
		assert_int_equal(write(network[1], peers[i].bytes, peers[i].len), peers[i].len);
		begin(&e, network[0]);
		assert_int_equal(finish(&e), peers[i].code);
		close(network[1]);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_plain_and_encrypted),
		cmocka_unit_test(test_rate),
		cmocka_unit_test(test_keys_must_match),
		cmocka_unit_test(test_a_cut_is_no_end),
		cmocka_unit_test(test_each_end_hears_the_other_one_s_reason),
		cmocka_unit_test(test_a_target_may_load_longer_than_the_silence_limit),
		cmocka_unit_test(test_the_source_gives_up_on_a_target_that_never_loads),
		cmocka_unit_test(test_bad_peers),
	};

	signal(SIGPIPE, SIG_IGN);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
