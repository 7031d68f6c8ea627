/* SPDX-License-Identifier: Apache-2.0
 * Starts domus-convert, and reads what it says. A guest's disk may have chosen those words. */
#include "converter.h"

#include "cli/rollback.h"

#include "base/mem.h"
#include "policy/text.h"

#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define LOOK_MS    200
#define LINE_BYTES 1024

struct listener {
	struct cli *cli;
	struct converted converted;
	struct err reason; /* the first error, or else the last line */
	bool has_error;
};

[[noreturn]] static void become_converter(const char *const *argv, int line)
{
	sigset_t none;

	setsid();
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	signal(SIGPIPE, SIG_DFL);
	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
		dup2(line, fd);
	closefrom(STDERR_FILENO + 1);
	execve(argv[0], (char **)argv, (char *[]){ NULL });
	dprintf(STDERR_FILENO, "%s: %s\n", argv[0], strerror(errno));
	_exit(1);
}

int converter_start(uid_t uid, const char *spool, const char *scratch, const char *const *binds,
		    struct converter *ret)
{
	const struct line user = LINE(NUM(uid));
	char program[PATH_MAX];
	int fds[2];
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds) < 0)
		return -errno;
	pid = fork();
	if (pid == 0) {
		VEC(const char *) argv = { 0 };

		vec_push(&argv, cli_find_helper("domus-convert", program));
		vec_push(&argv, user.text);
		vec_push(&argv, spool);
		vec_push(&argv, scratch);
		for (; *binds; binds++)
			vec_push(&argv, *binds);
		vec_push(&argv, NULL);
		become_converter(argv.v, fds[1]);
	}
	close(fds[1]);
	if (pid < 0) {
		close(fds[0]);
		return -EAGAIN;
	}
	*ret = (struct converter){ pid, fds[0] };
	return 0;
}

static void take_line(struct listener *l, const char *line)
{
	const char *error = strstr(line, ": error: ");

	l->converted.disks |= !strcmp(line, "virtio disk");
	l->converted.nics |= !strcmp(line, "virtio interface");
	if (strstr(line, ": warning: "))
		cli_error(l->cli, 0, "%s", line);
	else if (*line == '[') /* a step, after its time */
		cli_say(l->cli, "virt-v2v %s", line);
	else if (*line && !l->has_error)
		err_set(&l->reason, -EIO, "%s", error ? error + strlen(": error: ") : line);
	l->has_error |= error != NULL;
	fflush(l->cli->io->out);
}

static void listen_to_end(int fd, struct listener *l)
{
	_cleanup_(buf_free) struct buf line = { 0 };
	char c;

	while (!made_interrupted()) {
		if (poll(&(struct pollfd){ .fd = fd, .events = POLLIN }, 1, LOOK_MS) <= 0)
			continue;
		if (read(fd, &c, 1) != 1)
			return;
		if (c == '\n') {
			take_line(l, buf_cstr(&line));
			buf_clear(&line);
		} else if (line.len < LINE_BYTES) {
			buf_char(&line, c);
		}
	}
}

int converter_run(struct converter *c, struct cli *cli, const char *order, struct converted *ret,
		  struct err *ret_err)
{
	struct listener l = { .cli = cli, .reason.text = "virt-v2v has ended without a message" };
	int status = -1;

	dprintf(c->line, "%s\n", order);
	listen_to_end(c->line, &l);
	close(c->line);
	waitpid(c->pid, &status, 0);
	c->pid = 0;
	if (made_interrupted())
		return err_set(ret_err, -EINTR, "interrupted");
	if (status != 0)
		return err_set(ret_err, -EIO, "%s", l.reason.text);
	*ret = l.converted;
	return 0;
}
