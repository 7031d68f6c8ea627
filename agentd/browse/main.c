/* SPDX-License-Identifier: Apache-2.0
 * domus-browse: keeps one backup open while its files are asked for. Its input is
 *
 *	{id, filesystem, kvm, spool, repositories: [a "list" of backup/request.h, with a name]}
 *
 * Each packet on descriptor 3 is a request of browse.h with its client's socket. It prints a zero
 * byte for each one that is done. */
#include "backup/backups.h"
#include "backup/request.h"
#include "base/jsonr.h"
#include "base/mem.h"
#include "browse/browse.h"
#include "spec/spec.h"
#include "spool/spool.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define AGENT_FD  3
#define IDLE_MS   120000
#define CLIENT_S  60 /* in which it must take some bytes */
#define NICENESS  10
#define FIRST_UID 0x70000000 /* as in cli/task/jail.c */
#define JAIL      "domus-backup-jail"

/* A new manifest, with the path of its "shelf"; or NULL. */
static json_t *find_backup(const json_t *order, struct err *ret_err)
{
	const char *id = jsonr_str(order, "id");
	const json_t *request;
	size_t i;

	err_set(ret_err, -ENOENT, "this guest has no backup %s in a repository", id);
	json_array_foreach(json_object_get(order, "repositories"), i, request) {
		json_auto_t *listed = NULL;
		json_t *backup;
		struct err err;

		if (request_run(request, &listed, &err) < 0)
			err_set(ret_err, -EIO, "this node cannot read repository %s: %s",
				jsonr_str(request, "name"), err.text);
		backup = shelf_find(json_object_get(listed, "backups"), "id", id);
		if (*jsonr_str(backup, "problem")) {
			err_set(ret_err, -EIO, "backup %s is damaged: %s", id,
				jsonr_str(backup, "problem"));
		} else if (backup) {
			json_object_set_new(backup, "shelf",
					    json_sprintf("%s/%s", jsonr_str(request, "path"),
							 jsonr_str(backup, "directory")));
			return json_incref(backup);
		}
	}
	return NULL;
}

static void exec_jail(const json_t *order, const json_t *backup)
{
	char self[PATH_MAX] = "", program[PATH_MAX + sizeof(JAIL)], uid[16], room[24];
	const char *spool = jsonr_str(order, "spool");
	const char *argv[10 + SPEC_VOLUMES_MAX] = { program,
						    uid,
						    json_is_true(json_object_get(order, "kvm"))
							    ? "kvm"
							    : "tcg",
						    spool,
						    room,
						    jsonr_str(order, "filesystem"),
						    jsonr_str(backup, "shelf"),
						    jsonr_str(backup, "id") };
	const json_t *disk;
	size_t i, n = 0;

	if (!realpath("/proc/self/exe", self))
		return;
	*strrchr(self, '/') = '\0';
	mkdir(spool, 0700);
	snprintf(program, sizeof(program), "%s/" JAIL, self);
	snprintf(uid, sizeof(uid), "%d", FIRST_UID + getpid());
	snprintf(room, sizeof(room), "%llu",
		 (unsigned long long)spool_room(open(spool, O_PATH | O_CLOEXEC)));
	while (argv[n])
		n++;
	json_array_foreach(json_object_get(backup, "disks"), i, disk)
		if (jsonr_u64(disk, "slot") < SPEC_SLOT_CDROM &&
		    !json_is_true(json_object_get(disk, "medium")))
			argv[n++] = jsonr_str(disk, "name");
	execv(program, (char **)argv);
}

static int start_jail(const json_t *order, const json_t *backup, struct browser *ret,
		      struct err *ret_err)
{
	int pair[2];
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0 || (pid = fork()) < 0)
		return err_set(ret_err, -EIO, "cannot start " JAIL ": %s", strerror(errno));
	if (pid == 0) {
		close(AGENT_FD);
		dup2(pair[1], STDIN_FILENO);
		dup2(pair[1], STDOUT_FILENO);
		exec_jail(order, backup);
		perror(JAIL);
		_exit(1);
	}
	close(pair[1]);
	*ret = (struct browser){ fdopen(pair[0], "r"), pair[0] };
	return 0;
}

/* It returns in a child. The parent stays root, only to kill the jail when that child has ended. */
static int drop_privileges(struct err *ret_err)
{
	pid_t pid = fork();
	uid_t uid = FIRST_UID + (uid_t)getpid();

	if (pid > 0) {
		alarm(0);
		close(AGENT_FD);
		waitpid(pid, NULL, 0);
		kill(0, SIGKILL);
	}
	alarm(BROWSE_SILENCE_S);
	if (pid < 0 || setgroups(0, NULL) < 0 || setresgid(uid, uid, uid) < 0 ||
	    setresuid(uid, uid, uid) < 0)
		return err_set(ret_err, -EIO, "cannot drop privileges: %s", strerror(errno));
	return 0;
}

static int open_backup(struct browser *ret, struct err *ret_err)
{
	json_auto_t *order = json_loadf(stdin, 0, NULL), *backup = find_backup(order, ret_err);

	if (!backup)
		return ret_err->code;
	return start_jail(order, backup, ret, ret_err) ?: drop_privileges(ret_err) ?: browse_await(ret, ret_err);
}

/* The client's socket, or -1 at the end. After the shutdown the agent starts another process. */
static int next_request(int wait_ms, char ret[static PATH_MAX])
{
	union {
		struct cmsghdr head;
		char space[CMSG_SPACE(sizeof(int))];
	} control;
	struct iovec text = { memset(ret, 0, PATH_MAX), PATH_MAX - 1 };
	struct msghdr message = { .msg_iov = &text,
				  .msg_iovlen = 1,
				  .msg_control = &control,
				  .msg_controllen = sizeof(control) };
	const struct timeval patience = { .tv_sec = CLIENT_S };
	int client;

	alarm(0);
	if (!wait_ms || poll(&(struct pollfd){ .fd = AGENT_FD, .events = POLLIN }, 1, wait_ms) < 1)
		shutdown(AGENT_FD, SHUT_RD);
	if (recvmsg(AGENT_FD, &message, 0) <= 0 || !CMSG_FIRSTHDR(&message))
		return -1;
	memcpy(&client, CMSG_DATA(&control.head), sizeof(client));
	setsockopt(client, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
	return client;
}

int main(int argc, char **argv)
{
	struct browser browser = { 0 };
	char request[PATH_MAX];
	struct err err;
	int r, client;

	if (argc != 2 || strcmp(argv[1], "serve") != 0 || getsid(0) != getpid()) {
		fputs("domus-browse: only an agent runs this program; see domus-backup(7)\n",
		      stderr);
		return 2;
	}
	setpriority(PRIO_PROCESS, 0, NICENESS);
	alarm(BROWSE_SILENCE_S);
	r = open_backup(&browser, &err);
	for (; (client = next_request(r < 0 ? 0 : IDLE_MS, request)) >= 0; close(client)) {
		if (r < 0)
			browse_refuse(client, &err);
		else
			r = browse_answer(&browser, request, client, &err);
		dprintf(STDOUT_FILENO, "%c", 0);
	}
	return 0;
}
