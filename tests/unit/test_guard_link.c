/* SPDX-License-Identifier: Apache-2.0
 * The agent's link finds each new domus-guardd, and trusts only one that freezes the agent's cgroup. */
#include "kit/kit.h"

#include "guard/link.h"
#include "guardd/file.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

static void meet(struct guard_link l, int listener, bool trusted)
{
	struct guard_order order = { .arm = true };
	struct guard_state s = { .watchdog_s = 4 };
	int fd;

	l.ops->order(l.link, &order);
	fd = accept(listener, NULL, NULL);
	assert_int_equal(read(fd, &order, sizeof(order)), sizeof(order));
	assert_int_equal(order.arm, trusted);
	assert_null(l.ops->state(l.link));
	for (s.freezes = 1; s.freezes <= 2; s.freezes++)
		assert_int_equal(write(fd, &s, sizeof(s)), sizeof(s));
	s = *l.ops->state(l.link);
	assert_int_equal(s.freezes, 2);
	assert_int_equal(s.watchdog_s, trusted ? 4 : 0);
	assert_int_equal(!strstr(s.text, "--cgroup"), trusted);
	close(fd);
	assert_null(l.ops->state(l.link));
}

/* @cgroup is what the agent was given; domus-guardd has "/". */
static void play(const char *cgroup, bool trusted)
{
	int listener = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_NONBLOCK, 0);
	struct sockaddr_un at = { .sun_family = AF_UNIX };
	char *dir = kit_mkdir();
	struct guard_link l = guard_link_new(dir, cgroup);

	assert_null(l.ops->state(l.link));
	snprintf(at.sun_path, sizeof(at.sun_path), "%s/" GUARD_SOCKET, dir);
	assert_int_equal(symlink("/", FMT("%s/" GUARD_SLICE, dir)), 0);
	assert_int_equal(bind(listener, (struct sockaddr *)&at, sizeof(at)), 0);
	assert_int_equal(listen(listener, 1), 0);
	meet(l, listener, trusted);
	meet(l, listener, trusted);
	guard_link_free(&l);
	close(listener);
	kit_rmdir(dir);
}

static void test_cgroups(void **state)
{
	(void)state;
	play("/.", true);
	play("/usr", false);
	play(NULL, false);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_cgroups) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
