/* SPDX-License-Identifier: Apache-2.0
 * The agent's end of the socket of domus-guardd. */
#include "guard/link.h"

#include "base/mem.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

struct link {
	const char *run_dir, *cgroup;
	int fd;     /* -1: not connected */
	bool heard; /* @state has come over this connection */
	bool same_slice;
	struct guard_state state;
};

static bool has_same_slice(const struct link *l)
{
	struct stat ours, theirs;
	char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/" GUARD_SLICE, l->run_dir);
	return l->cgroup && stat(l->cgroup, &ours) == 0 && stat(path, &theirs) == 0 &&
	       ours.st_dev == theirs.st_dev && ours.st_ino == theirs.st_ino;
}

static void hang_up(struct link *l)
{
	if (l->fd >= 0)
		close(l->fd);
	l->fd = -1;
	l->heard = false;
}

static void dial(struct link *l)
{
	struct sockaddr_un to = { .sun_family = AF_UNIX };

	snprintf(to.sun_path, sizeof(to.sun_path), "%s/" GUARD_SOCKET, l->run_dir);
	l->fd = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (connect(l->fd, (struct sockaddr *)&to, sizeof(to)) < 0)
		hang_up(l);
	else
		l->same_slice = has_same_slice(l);
}

static void take_state(struct link *l, const struct guard_state *state)
{
	l->heard = true;
	l->state = *state;
	l->state.text[GUARD_TEXT_MAX - 1] = '\0';
	if (l->same_slice)
		return;
	l->state.watchdog_s = 0;
	STRCPY(l->state.text, "domus-guardd could not freeze this agent's guests: give both "
			      "programs the same --cgroup, in a tree of cgroup2");
}

static const struct guard_state *link_state(void *link)
{
	struct link *l = link;

	while (l->fd >= 0) {
		struct guard_state state = { 0 };
		ssize_t n = recv(l->fd, &state, sizeof(state), 0);

		if (n > 0)
			take_state(l, &state);
		else if (n < 0 && errno == EAGAIN)
			break;
		else
			hang_up(l);
	}
	return l->heard ? &l->state : NULL;
}

static void link_order(void *link, const struct guard_order *order)
{
	struct guard_order sent = *order;
	struct link *l = link;

	link_state(l);
	if (l->fd < 0)
		dial(l);
	sent.arm = order->arm && l->same_slice;
	if (l->fd >= 0)
		send(l->fd, &sent, sizeof(sent), MSG_NOSIGNAL);
}

static struct guard_stamp link_now(void *link)
{
	(void)link;
	return guard_now();
}

struct guard_link guard_link_new(const char *run_dir, const char *cgroup)
{
	static const struct guard_ops ops = { link_now, link_order, link_state };
	struct link *l = mem_new(struct link);

	l->run_dir = run_dir;
	l->cgroup = cgroup;
	dial(l);
	return (struct guard_link){ &ops, l };
}

void guard_link_free(struct guard_link *link)
{
	if (link->link)
		hang_up(link->link);
	free(link->link);
	*link = (struct guard_link){ 0 };
}
