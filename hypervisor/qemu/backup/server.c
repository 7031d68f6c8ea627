/* SPDX-License-Identifier: Apache-2.0
 * qemu-nbd writes a backup's file, and QEMU gets only a socket: nobody can take back a write to a folder that hangs, but a socket can be cut. */
#include "worker.h"

#include "qemu/machine/qemu_argv.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/socket.h>
#include <sys/un.h>

#define LISTEN_FD 3 /* as systemd passes sockets */

static struct words socket_path(const struct keep *k, const struct server *s)
{
	return keep_words("%s" QEMU_HOME "/k%td", jsonr_str(k->order, "stem"), s - k->servers);
}

static bool make_file(struct keep *k, const json_t *disk)
{
	struct words size = keep_words("%llu", (unsigned long long)jsonr_u64(disk, "size"));

	if (!HAS(disk, "changes"))
		return RUN(k, "qemu-img", "create", "-qf", "qcow2", place_file(k, disk).text,
			   size.text);
	return RUN(k, "qemu-img", "create", "-qf", "qcow2", "-uF", "qcow2", "-b",
		   FMT("../%s/%s.qcow2", jsonr_str(k->manifest, "parent"), jsonr_str(disk, "name")),
		   place_file(k, disk).text, size.text);
}

/*
 * QEMU writes whole clusters, so the parent stays closed. The tables stay in memory, because QEMU's filter
 * takes it for granted that its target can tell what is allocated. place_commit syncs the file.
 */
static void serve(const char *file, int listener)
{
	json_t *image = json_pack("{s:s, s:n, s:i, s:i, s:{s:s, s:s}}", "driver", "qcow2",
				  "backing", "l2-cache-size", 1 << 30, "cache-clean-interval", 0,
				  "file", "driver", "file", "filename", file);

	dup2(listener, LISTEN_FD);
	dup2(open("/dev/null", O_WRONLY | O_CLOEXEC), STDERR_FILENO);
	setenv("LISTEN_FDS", "1", 1);
	setenv("LISTEN_PID", FMT("%d", getpid()), 1);
	execlp("qemu-nbd", "qemu-nbd", "--persistent", "--cache=unsafe", "--detect-zeroes=on",
	       FMT("json:%s", json_dumps(image, 0)), NULL);
	_exit(1);
}

static bool spawn(struct keep *k, struct server *s, const char *file)
{
	int listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	struct sockaddr_un at = { .sun_family = AF_UNIX };
	pid_t pid = -1;

	unlink(socket_path(k, s).text);
	if (STRCPY(at.sun_path, socket_path(k, s).text) == 0 &&
	    bind(listener, (struct sockaddr *)&at, sizeof(at)) == 0 && listen(listener, 1) == 0)
		pid = keep_fork(k);
	if (pid == 0)
		serve(file, listener);
	if (pid > 0)
		*s = (struct server){ pid, keep_connect(at.sun_path) };
	close(listener);
	return pid > 0 || keep_fail(k, "cannot listen at %s: %s", at.sun_path, strerror(errno));
}

/* QEMU would stand still until the server greets, which that does once the file is open. */
bool server_start(struct keep *k, const json_t *disk, const char *node)
{
	struct server *s = k->servers;

	while (s->pid)
		s++;
	if (!make_file(k, disk) || !spawn(k, s, place_file(k, disk).text))
		return false;
	if (keep_wait(k, s->socket, STALL_S * 1000) <= 0)
		return keep_fail(k, "the place does not answer");
	setsockopt(s->socket, SOL_SOCKET, SO_SNDBUFFORCE, &(int){ 2 << 20 }, sizeof(int));
	return monitor_give(k, node, s->socket) &&
	       QMP(k, "blockdev-add", "{s:s, s:s, s:{s:s, s:s}}", "driver", "nbd", "node-name",
		   node, "server", "type", "fd", "str", node);
}

void servers_cut(struct keep *k)
{
	for (size_t i = 0; i < ARRAY_SIZE(k->servers) && k->servers[i].pid; i++)
		shutdown(k->servers[i].socket, SHUT_RDWR);
}

/* The server's exit status would not tell that its tables could not be written: the answer to a flush does. */
bool servers_end(struct keep *k, bool flush)
{
	for (size_t i = 0; i < ARRAY_SIZE(k->servers) && k->servers[i].pid; i++) {
		struct server *s = &k->servers[i];

		flush = flush && RUN(k, "qemu-io", "-f", "raw", "-c", "flush",
				     FMT("nbd:unix:%s", socket_path(k, s).text));
		kill(s->pid, flush ? SIGTERM : SIGKILL);
		flush = flush && keep_reap(k, s->pid, -1);
		unlink(socket_path(k, s).text);
	}
	return flush;
}
