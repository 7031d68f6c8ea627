/* SPDX-License-Identifier: Apache-2.0
 * A guest's process on this host, found and ended without the agent. */
#include "hypervisor/by_hand.h"

#include "qemu/machine/qemu_argv.h"
#include "qemu_proc.h"
#include "qemu_record.h"
#include "qmp.h"

#include <dirent.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <time.h>
#include <unistd.h>

#define ANSWER_MS 500
#define LOOK_MS   200
#define PRESS_MS  5000 /* a guest that was still booting has not heard the button */
#define STANDS_MS 2000 /* in which the agent lets the source of a cancelled migration go on */

/* ---- finding ---- */

/* A record without a pid was written just before its process was started. */
static int check_alive(const char *dir, struct guest_process *r)
{
	uint64_t start = 0;
	int rc;

	if (!r->pid)
		r->pid = qemu_proc_find(dir, &r->uuid, 0);
	if (r->pid <= 0)
		return r->pid ? r->pid : -ESRCH;
	rc = qemu_proc_start(r->pid, &start);
	if (rc == 0 && r->start && r->start != start)
		return -ESRCH;
	r->start = start;
	return rc;
}

static bool is_record_of(const char *dir, const char *file, const char *name,
			 struct guest_process *ret)
{
	const char *dot = strchr(file, '.');
	char text[ID_TEXT_SIZE] = "";
	struct qemu_record r;
	struct id uuid;

	if (!dot || dot - file != ID_TEXT_SIZE - 1 || strcmp(dot + 1, QEMU_RECORD) != 0)
		return false;
	memcpy(text, file, ID_TEXT_SIZE - 1);
	if (id_parse(text, &uuid) != 0 || qemu_record_read(dir, &uuid, &r, NULL) != 0)
		return false;
	*ret = (struct guest_process){ .uuid = r.uuid, .pid = r.pid, .start = r.start };
	STRCPY(ret->name, r.name);
	return !name || !strcmp(r.name, name);
}

/* A QEMU whose record is gone or damaged may be the guest that is looked for. */
static int check_no_stray(const char *dir, struct err *ret_err)
{
	struct qemu_record r;
	struct id uuid;
	uint64_t start;
	int pid = 0;

	while ((pid = qemu_proc_next(dir, pid, &uuid)) > 0)
		if (qemu_record_read(dir, &uuid, &r, NULL) < 0 &&
		    qemu_proc_start(pid, &start) != -ESRCH)
			return err_set(
				ret_err, -EBADMSG,
				"process %d is a guest whose run record in %s cannot be read", pid,
				dir);
	return pid ? err_set(ret_err, -EIO, "/proc: %s", strerror(-pid)) : -ESRCH;
}

int by_hand_any(const char *dir)
{
	struct id uuid;

	return qemu_proc_next(dir, 0, &uuid);
}

int by_hand_find(const char *dir, const char *name, struct guest_process *ret, struct err *ret_err)
{
	DIR *folder = opendir(dir);
	const struct dirent *file;
	int rc = -ESRCH;

	if (!folder && errno != ENOENT)
		return err_set(ret_err, -errno, "%s: %s", dir, strerror(errno));
	while (folder && rc == -ESRCH && (file = readdir(folder)))
		if (is_record_of(dir, file->d_name, name, ret))
			rc = check_alive(dir, ret);
	if (folder)
		closedir(folder);
	if (rc == -ESRCH)
		return check_no_stray(dir, ret_err);
	return rc ? err_set(ret_err, rc, "the process of %s: %s", ret->name, strerror(-rc)) : 0;
}

/* ---- ending ---- */

struct ending {
	const char *dir;
	const struct id *uuid;
	int pidfd;
	int64_t press_ms; /* when the button is pressed next */
	int64_t ran_ms;   /* when the guest was last seen running */
	char status[32];  /* QEMU's last answer; "": it gave none */
};

static int64_t now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static bool await_end(const struct ending *e, int64_t ms)
{
	return poll(&(struct pollfd){ .fd = e->pidfd, .events = POLLIN }, 1, (int)ms) > 0;
}

/* Waits for the next message, up to @until_ms or the end of the process. */
static bool receive(const struct ending *e, int fd, struct qmp_reader *reader, int64_t until_ms,
		    struct qmp_msg *ret)
{
	struct pollfd fds[] = { { .fd = fd, .events = POLLIN },
				{ .fd = e->pidfd, .events = POLLIN } };
	char bytes[4096];
	int rc;

	while ((rc = qmp_next(reader, ret, NULL)) == 0) {
		int64_t left = until_ms - now_ms();
		ssize_t n = left > 0 && poll(fds, 2, (int)left) > 0 ? read(fd, bytes, sizeof(bytes))
								    : 0;

		if (n <= 0 || qmp_feed(reader, bytes, (size_t)n, NULL) < 0)
			return false;
	}
	return rc > 0;
}

static void send_commands(struct ending *e, int fd)
{
	_cleanup_(buf_free) struct buf lines = { 0 };

	qmp_command(&lines, 1, "qmp_capabilities", NULL, false);
	if (now_ms() >= e->press_ms) {
		qmp_command(&lines, 2, "system_powerdown", NULL, false);
		e->press_ms = now_ms() + PRESS_MS;
	}
	qmp_command(&lines, 3, "query-status", NULL, false);
	send(fd, lines.data, lines.len, MSG_NOSIGNAL);
}

/* A monitor serves one client at a time, so this one holds it for a moment only. */
static bool ask_monitor(struct ending *e, const char *suffix)
{
	_cleanup_(mem_freep) char *path = qemu_path(e->dir, e->uuid, suffix);
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	struct sockaddr_un to = { .sun_family = AF_UNIX };
	bool connected = STRCPY(to.sun_path, path) >= 0 &&
			 connect(fd, (struct sockaddr *)&to, sizeof(to)) == 0;
	int64_t until_ms = now_ms() + ANSWER_MS;
	struct qmp_reader reader = { 0 };
	struct qmp_msg msg;

	e->status[0] = '\0';
	while (connected && !e->status[0] && receive(e, fd, &reader, until_ms, &msg)) {
		if (msg.kind == QMP_GREETING)
			send_commands(e, fd);
		else if (msg.kind == QMP_RETURN)
			STRCPY(e->status, jsonr_str(msg.data, "status"));
		qmp_msg_clear(&msg);
	}
	qmp_reader_free(&reader);
	if (fd >= 0)
		close(fd);
	return e->status[0];
}

/* Asks the guest once more. False when it is of no use to wait for it. */
static bool ask_guest(struct ending *e)
{
	if (!ask_monitor(e, QEMU_GUARD_SOCKET) && !ask_monitor(e, QEMU_AGENT_SOCKET))
		return true;
	if (!strcmp(e->status, "running"))
		e->ran_ms = now_ms();
	return strcmp(e->status, "shutdown") != 0 && now_ms() - e->ran_ms < STANDS_MS;
}

static int end_process(struct ending *e, unsigned grace_s, unsigned kill_s)
{
	int64_t until_ms = now_ms() + grace_s * INT64_C(1000);

	/* An agent that has the same order gets the first word, and can tell how the guest ended. */
	for (bool waits = true; waits && now_ms() < until_ms;) {
		waits = ask_guest(e);
		if (await_end(e, LOOK_MS))
			return 0;
	}
	pidfd_send_signal(e->pidfd, SIGKILL, NULL, 0);
	return await_end(e, kill_s * INT64_C(1000)) ? 0 : -ETIMEDOUT;
}

int by_hand_end(const char *dir, const struct guest_process *process, unsigned grace_s,
		unsigned kill_s, struct err *ret_err)
{
	struct ending e = { dir, &process->uuid, pidfd_open(process->pid, 0), .ran_ms = now_ms() };
	struct guest_process again = *process;
	int rc = check_alive(dir, &again); /* the descriptor must not be that of a later process */

	if (rc == 0)
		rc = e.pidfd < 0 ? -EBADF : end_process(&e, grace_s, kill_s);
	if (e.pidfd >= 0)
		close(e.pidfd);
	if (rc == 0 || rc == -ESRCH)
		return 0;
	return err_set(ret_err, rc, "process %d of %s does not end: %s", process->pid,
		       process->name,
		       rc == -ETIMEDOUT ? "it is killed, but hangs in the kernel" : strerror(-rc));
}
