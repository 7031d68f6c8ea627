/* SPDX-License-Identifier: Apache-2.0
 * Streams of migrations: of several networks one that works is found, and who is no QEMU does not disturb. */
#include "kit/kit.h"

#include "base/mem.h"
#include "net/stream.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define LIMIT_S 20

struct fixture {
	struct loop *loop;
	struct env env;
	struct stream_in *in;
	struct stream_out *out;
	int in_fd, out_fd;
	bool in_came, out_came;
	struct err err;
};

static int set_up(void **state)
{
	struct fixture *f = mem_new(struct fixture);

	f->loop = loop_new();
	f->env = loop_env(f->loop);
	f->in_fd = f->out_fd = -1;
	*state = f;
	return 0;
}

static void drop(int *fd)
{
	if (*fd >= 0)
		close(*fd);
	*fd = -1;
}

static int tear_down(void **state)
{
	struct fixture *f = *state;

	stream_in_close(f->in);
	stream_out_close(f->out);
	drop(&f->in_fd);
	drop(&f->out_fd);
	loop_free(f->loop);
	mem_freep(&f);
	return 0;
}

static void on_in(void *ctx, int fd)
{
	struct fixture *f = ctx;

	stream_in_close(TAKE_PTR(f->in));
	f->in_fd = fd;
	f->in_came = true;
}

static void on_out(void *ctx, int fd, const struct err *err)
{
	struct fixture *f = ctx;

	stream_out_close(TAKE_PTR(f->out));
	f->out_fd = fd;
	f->err = *err;
	f->out_came = true;
}

static bool in_came(void *ctx)
{
	return ((struct fixture *)ctx)->in_came;
}

static bool out_came(void *ctx)
{
	return ((struct fixture *)ctx)->out_came;
}

static void listen_at(struct fixture *f, const struct hosts *hosts)
{
	struct err err;

	if (stream_in_open(f->loop, hosts, 7, on_in, f, &f->in, &err) < 0)
		fail_msg("%s", err.text);
}

static void call(struct fixture *f, const struct hosts *hosts, uint16_t port)
{
	f->out_came = false;
	f->out = stream_out_open(f->loop, hosts, port, on_out, f);
	kit_loop_until(f->loop, out_came, f, LIMIT_S, "a connection, or its failure");
}

static int dial(const char *host, uint16_t port)
{
	struct sockaddr_in to = { .sin_family = AF_INET, .sin_port = htons(port) };
	int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);

	inet_pton(AF_INET, host, &to.sin_addr);
	assert_int_equal(connect(fd, (struct sockaddr *)&to, sizeof(to)), 0);
	return fd;
}

/* The first address refuses; at the second one the target listens, on a port of the range. */
static void test_second_network(void **state)
{
	static const struct hosts target = { { "127.0.0.2", "127.0.0.3" }, 2 };
	static const struct hosts tried = { { "127.0.0.4", "127.0.0.3" }, 2 };
	struct fixture *f = *state;
	uint16_t port;
	int closed;

	listen_at(f, &target);
	assert_string_equal(stream_in_host(f->in), "127.0.0.2");
	assert_in_range(stream_in_port(f->in), STREAM_PORT_FIRST,
			STREAM_PORT_FIRST + STREAM_PORTS - 1);
	closed = kit_refusing("127.0.0.4", stream_in_port(f->in), &port);
	call(f, &tried, port);
	assert_int_equal(f->err.code, 0);
	assert_int_equal(fcntl(f->out_fd, F_GETFL) & O_NONBLOCK, 0);
	assert_int_equal(write(f->out_fd, "QEVM....", 8), 8);
	kit_loop_until(f->loop, in_came, f, LIMIT_S, "the stream");
	assert_int_equal(fcntl(f->in_fd, F_GETFL) & O_NONBLOCK, 0);
	close(closed);
}

/* One that answers nothing costs three seconds, not minutes. */
static void test_silent_network(void **state)
{
	static const struct hosts target = { { "127.0.0.3" }, 1 },
				  tried = { { "127.0.0.2", "127.0.0.3" }, 2 };
	struct fixture *f = *state;
	struct kit_deaf deaf;
	struct mono begun;

	listen_at(f, &target);
	deaf = kit_deaf_open("127.0.0.2", stream_in_port(f->in));
	begun = env_now(&f->env);
	call(f, &tried, deaf.port);
	assert_int_equal(f->err.code, 0);
	assert_in_range(mono_diff_us(env_now(&f->env), begun), STREAM_TRY_US, 2 * STREAM_TRY_US);
	kit_deaf_close(&deaf);
}

static void test_no_network(void **state)
{
	static const struct hosts tried = { { "127.0.0.2", "127.0.0.3" }, 2 }, none = { 0 };
	static const struct hosts foreign = { { "192.0.2.1" },
					      1 }; /* only bound to, never called */
	struct fixture *f = *state;
	uint16_t port;
	int first = kit_refusing("127.0.0.2", 0, &port),
	    second = kit_refusing("127.0.0.3", port, &port);
	char wanted[128];
	struct err err;

	call(f, &tried, port);
	assert_int_equal(f->out_fd, -1);
	snprintf(wanted, sizeof(wanted),
		 "127.0.0.2 port %u: Connection refused; 127.0.0.3 port %u: Connection refused",
		 port, port);
	assert_string_equal(f->err.text, wanted);
	call(f, &none, port);
	assert_non_null(strstr(f->err.text, "no address of the target is known"));
	assert_int_equal(stream_in_open(f->loop, &foreign, 0, on_in, f, &f->in, &err),
			 -EADDRNOTAVAIL);
	close(first);
	close(second);
}

/* Others knock, speak another language, or hang up: the stream still gets through. More of them than are remembered, too. */
static void test_strangers(void **state)
{
	static const struct hosts target = { { "127.0.0.1" }, 1 };
	struct fixture *f = *state;
	int strangers[12];
	uint16_t port;

	listen_at(f, &target);
	port = stream_in_port(f->in);
	for (size_t i = 0; i < ARRAY_SIZE(strangers); i++) {
		strangers[i] = dial("127.0.0.1", port);
		if (i % 3 == 0)
			assert_int_equal(write(strangers[i], "GET / HTTP/1.0\n", 15), 15);
		if (i % 3 == 1)
			drop(&strangers[i]);
	}
	call(f, &target, port);
	assert_int_equal(write(f->out_fd, "QEVM....", 8), 8);
	kit_loop_until(f->loop, in_came, f, LIMIT_S, "the stream");
	for (size_t i = 0; i < ARRAY_SIZE(strangers); i++)
		drop(&strangers[i]);
}

/* Two targets of one node: each has a port of its own. */
static void test_ports(void **state)
{
	static const struct hosts target = { { "127.0.0.1" }, 1 };
	struct fixture *f = *state;
	struct stream_in *other;
	struct err err;

	listen_at(f, &target);
	assert_int_equal(stream_in_open(f->loop, &target, 7, on_in, f, &other, &err), 0);
	assert_int_not_equal(stream_in_port(other), stream_in_port(f->in));
	stream_in_close(other);
}

int main(void)
{
#define WITH(test) cmocka_unit_test_setup_teardown(test, set_up, tear_down)
	const struct CMUnitTest tests[] = {
		WITH(test_second_network), WITH(test_silent_network), WITH(test_no_network),
		WITH(test_strangers),      WITH(test_ports),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
