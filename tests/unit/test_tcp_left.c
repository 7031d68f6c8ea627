/* SPDX-License-Identifier: Apache-2.0
 * Connections that ended processes have left are found by their far ends and destroyed; those of living processes, and
 * those to other servers, are not. */
#include "left_kit.h"

#include <errno.h>
#include <sys/pidfd.h>

static struct tcp_peers only(const struct deaf_server *s)
{
	struct tcp_peers peers = { 0 };

	assert_true(tcp_peers_add(&peers, &s->peer));
	return peers;
}

static void test_text(void **state)
{
	static const char *const good[] = { "10.0.0.1:3260", "[fd00::1]:10809", "[::1]:1",
					    "0.0.0.0:65535" };
	static const char *const bad[] = {
		"",
		"10.0.0.1",
		"10.0.0.1:",
		"10.0.0.1:65536",
		"10.0.0.1:1 ",
		"10.0.0:1",
		"[fd00::1]",
		"fd00::1:80",
		"[::ffff:10.0.0.1]:1",
		"[10.0.0.1]:80",
		"10.0.0.1:080",
		"san.example:80",
		"[fd00::1%eth0]:80",
	};
	char text[TCP_PEER_TEXT];
	struct tcp_peer peer;

	(void)state;
	for (size_t i = 0; i < sizeof(good) / sizeof(*good); i++) {
		assert_true(tcp_peer_in(good[i], &peer));
		tcp_peer_text(&peer, text);
		assert_string_equal(text, good[i]);
	}
	for (size_t i = 0; i < sizeof(bad) / sizeof(*bad); i++)
		if (tcp_peer_in(bad[i], &peer))
			fail_msg("taken: %s", bad[i]);
}

/* There is room for so many; the oldest is forgotten for a new one, and none stands there twice. */
static void test_places(void **state)
{
	struct tcp_peers peers = { 0 };
	struct tcp_peer peer = { .port = 0 };

	(void)state;
	for (peer.port = 1; peer.port <= TCP_PEERS_MAX + 1; peer.port++)
		assert_true(tcp_peers_add(&peers, &peer));
	assert_int_equal(peers.n, TCP_PEERS_MAX);
	assert_int_equal(peers.v[0].port, 2);
	peer.port = 2;
	assert_false(tcp_peers_add(&peers, &peer));
}

/* The far ends of a living process's connections, each once; sockets that are none are passed over. */
static void test_look(void **state)
{
	struct deaf_server a = deaf_server_new(AF_INET), b = deaf_server_new(AF_INET6);
	int to_a = write_to(&a), again = write_to(&a), to_b = write_to(&b),
	    self = pidfd_open(getpid(), 0);
	struct tcp_peers peers = { 0 };

	(void)state;
	assert_true(to_a >= 0 && again >= 0 && to_b >= 0 && self >= 0);
	assert_true(tcp_peers_look(getpid(), self, &peers));
	assert_false(tcp_peers_look(getpid(), self, &peers));
	assert_int_equal(peers.n, 2);
	assert_false(tcp_peers_add(&peers, &a.peer));
	assert_false(tcp_peers_add(&peers, &b.peer));
	close(to_a);
	close(again);
	close(to_b);
	close(self);
	close(a.listens);
	close(b.listens);
}

/* What an ended process wrote does not arrive any more; what a living one and one to another server wrote does. */
static void destroys(int family)
{
	struct deaf_server disk = deaf_server_new(family), other = deaf_server_new(family);
	struct tcp_peers peers = only(&disk);
	struct tcp_peer one;
	size_t late;
	int error, lives;

	write_and_end(&disk);
	write_and_end(&other);
	lives = write_to(&disk);
	assert_int_equal(tcp_left_destroy(&peers, &one, &error), 0);
	late = take_all(&disk);
	assert_true(take_all(&other) > 2 * late);
	/* It stands: it takes more, or its buffers are full. */
	assert_true(send(lives, "x", 1, MSG_NOSIGNAL | MSG_DONTWAIT) == 1 || errno == EAGAIN);
	assert_int_equal(shutdown(lives, SHUT_WR), 0);
	assert_true(take_all(&disk) > 2 * late);
	close(lives);
	close(disk.listens);
	close(other.listens);
}

static void test_destroys(void **state)
{
	(void)state;
	destroys(AF_INET);
	destroys(AF_INET6);
}

/* A kernel that does not end connections says so, and of which; when the data has arrived there is none any more. */
static void test_cannot_destroy(void **state)
{
	struct deaf_server disk = deaf_server_new(AF_INET);
	struct tcp_peers peers = only(&disk);
	struct tcp_peer one = { 0 };
	int error = 0;

	(void)state;
	write_and_end(&disk);
	let_destroy(false);
	assert_int_equal(tcp_left_destroy(&peers, &one, &error), 1);
	assert_memory_equal(&one.address, &disk.peer.address, sizeof(one.address));
	assert_int_equal(one.port, disk.peer.port);
	assert_int_equal(error, -EPERM);
	take_all(&disk);
	assert_int_equal(tcp_left_destroy(&peers, &one, &error), 0);
	let_destroy(true);
	close(disk.listens);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_text),           cmocka_unit_test(test_places),
		cmocka_unit_test(test_look),           cmocka_unit_test(test_destroys),
		cmocka_unit_test(test_cannot_destroy),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
