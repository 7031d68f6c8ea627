/* SPDX-License-Identifier: Apache-2.0
 * As much of QMP as a freeze needs. QEMU escapes the quotes in a guest's texts, so no such text can
 * pass for one of the keys that are searched here. */
#include "monitor.h"

#include "file.h"
#include "guard/link.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#define PIECES_MAX 16 /* in one step */

/* QEMU may still answer an earlier client, so ids begin with the time. */
int monitor_open(struct monitor *m, const char *path)
{
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0), code;
	struct sockaddr_un to = { .sun_family = AF_UNIX };
	struct ucred peer;
	socklen_t len = sizeof(peer);

	snprintf(to.sun_path, sizeof(to.sun_path), "%s", path);
	if (connect(fd, (struct sockaddr *)&to, sizeof(to)) < 0 ||
	    getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &len) < 0) {
		code = -errno;
		close(fd);
		return code;
	}
	*m = (struct monitor){ .stage = MONITOR_CONNECTED, .fd = fd, .id = guard_now().boot_us };
	return peer.pid;
}

void monitor_close(struct monitor *m)
{
	if (m->stage != MONITOR_CLOSED)
		close(m->fd);
	m->stage = MONITOR_CLOSED;
}

static void say(struct monitor *m, const char *command, enum monitor_stage next)
{
	struct file_text t =
		file_format("{\"execute\":\"%s\",\"id\":\"%lld\"}\n", command, ++m->id);

	m->stage = next;
	if (send(m->fd, t.text, strlen(t.text), MSG_NOSIGNAL) != (ssize_t)strlen(t.text))
		monitor_close(m);
}

static void take_answer(struct monitor *m, const char *mark)
{
	if (!strstr(m->line, "\"return\": ")) {
		monitor_close(m);
	} else if (m->stage == MONITOR_GREETED) {
		say(m, "query-status", MONITOR_ASKED);
	} else if (m->stage == MONITOR_ASKED) {
		if (strstr(m->line, "\"running\": true") || strstr(m->line, "\"suspended\""))
			mknod(mark, S_IFREG | 0600, 0);
		say(m, "stop", MONITOR_TOLD);
	} else {
		m->stage = MONITOR_STOPPED;
	}
}

/* QEMU writes RESUME before its processors run. A `stop` that is on its way may then hit a running guest. */
static void take_line(struct monitor *m, const char *mark)
{
	if (m->stage == MONITOR_CONNECTED) {
		if (strstr(m->line, "\"QMP\": "))
			say(m, "qmp_capabilities", MONITOR_GREETED);
	} else if (strstr(m->line, "\"event\": \"RESUME\"") ||
		   strstr(m->line, "\"event\": \"WAKEUP\"")) {
		mknod(mark, S_IFREG | 0600, 0);
		say(m, "stop", MONITOR_TOLD);
	} else if (strstr(m->line, FMT("\"id\": \"%lld\"", m->id))) {
		take_answer(m, mark);
	}
}

bool monitor_step(struct monitor *m, const char *mark)
{
	char piece[4096];

	for (int i = 0; i < PIECES_MAX && m->stage != MONITOR_CLOSED; i++) {
		ssize_t n = recv(m->fd, piece, sizeof(piece), 0);

		if (n < 0 && errno == EAGAIN)
			return m->stage == MONITOR_STOPPED && !m->len;
		if (n <= 0)
			monitor_close(m);
		for (ssize_t at = 0; at < n && m->stage != MONITOR_CLOSED; at++) {
			if (piece[at] == '\n') {
				m->line[m->len] = '\0';
				m->len = 0;
				take_line(m, mark);
			} else if (m->len < sizeof(m->line) - 1) {
				m->line[m->len++] = piece[at];
			}
		}
	}
	return false;
}
