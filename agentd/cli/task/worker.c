/* SPDX-License-Identifier: Apache-2.0
 * The process of a task. It takes on its caller's user, directory, environment and input, and runs
 * the subcommand. Its standard input is the agent's JSON, and its standard output the task's result.
 * For a caller of domus-webd it enters a jail instead, and may also run a subcommand that is no task. */
#include "worker.h"

#include "jail.h"

#include "cli/job/part.h"

#include "base/mem.h"
#include "base/wire.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <pwd.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#define HELLO_S 30

/* Out of the way of the follower's descriptors, which keep their numbers. */
static int move_up(int fd)
{
	int moved = fcntl(fd, F_DUPFD_CLOEXEC, FRAME_FD_END);

	if (fd >= 0)
		close(fd);
	return moved;
}

static int fail(struct err *ret_err, const char *what)
{
	return err_set(ret_err, -EIO, "%s: %s", what, strerror(errno));
}

static int meet_follower(struct worker *w, const json_t *job, struct frame *ret_hello,
			 struct err *ret_err)
{
	const struct timeval limit = { .tv_sec = HELLO_S }, none = { 0 };
	struct sockaddr_un address;
	socklen_t len = frame_address(cli_str(job, "follower"), &address);

	w->follower = move_up(socket(AF_UNIX, SOCK_STREAM, 0));
	setsockopt(w->follower, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit));
	if (connect(w->follower, (struct sockaddr *)&address, len) < 0 ||
	    frame_peer(w->follower) != cli_int(job, "uid") ||
	    !frame_receive(w->follower, ret_hello) || !ret_hello->n_fds)
		return err_set(ret_err, -EIO, "the command was ended before its task began");
	setsockopt(w->follower, SOL_SOCKET, SO_RCVTIMEO, &none, sizeof(none));
	for (size_t i = 0; i < ret_hello->n_fds; i++)
		ret_hello->fds[i] = move_up(ret_hello->fds[i]);
	return 0;
}

static int become_caller(const json_t *job, struct err *ret_err)
{
	uid_t uid = (uid_t)cli_int(job, "uid");
	gid_t gid = (gid_t)cli_int(job, "gid");
	const struct passwd *account;

	if (uid == geteuid())
		return 0;
	account = getpwuid(uid);
	if ((account ? initgroups(account->pw_name, gid) : setgroups(0, NULL)) < 0 ||
	    setresgid(gid, gid, gid) < 0 || setresuid(uid, uid, uid) < 0)
		return fail(ret_err, "cannot become the caller's user");
	return 0;
}

static void take_environment(struct wire *w)
{
	clearenv();
	while (wire_left(w) && !w->failed) {
		_cleanup_(mem_freep) char *name = wire_str_dup(w, FRAME_MAX);
		char *value = strchr(name, '=');

		if (!value)
			continue;
		*value++ = '\0';
		setenv(name, value, 0);
	}
	/* The agent knows the task's credential. */
	unsetenv("DOMUS_TOKEN");
	unsetenv("DOMUS_TOKEN_FILE");
}

static void take_hello(const struct frame *hello, struct cli_io *io)
{
	struct wire w = wire_reader(hello->data.data, hello->data.len);

	umask(wire_u16(&w));
	io->in_tty = wire_u8(&w);
	io->out_tty = wire_u8(&w);
	for (size_t i = 1; i < hello->n_fds; i++) {
		int number = wire_u8(&w);

		if (number != STDOUT_FILENO && number != STDERR_FILENO)
			dup2(hello->fds[i], number);
	}
	for (size_t i = 0; i < hello->n_fds; i++)
		close(hello->fds[i]);
	take_environment(&w);
}

static void keep_open(void *ctx)
{
	(void)ctx;
}

static bool converts(const json_t *job)
{
	const json_t *word;
	size_t i;

	json_array_foreach(json_object_get(json_object_get(job, "command"), "words"), i, word)
		if (!strcmp(json_string_value(word) ?: "", cli_options[OPT_CONVERT].name))
			return true;
	return false;
}

/* The agent's socket is in the network namespace that the jail leaves. */
static int enter_jail(struct worker *w, const json_t *job, struct err *ret_err)
{
	const json_t *jail = json_object_get(job, "jail");
	const struct jail_conf conf = { cli_str(jail, "spool"), cli_str(jail, "user"),
					json_object_get(json_object_get(job, "command"), "files"),
					cli_int(job, "id") != 0,
					converts(job) ? &w->converter : NULL };

	if (!client_connect_stream(w->socket, &w->line))
		return fail(ret_err, "cannot connect to the agent");
	w->lent = *w->line.ops;
	w->lent.close = keep_open;
	w->line.ops = &w->lent;
	return jail_enter(&conf, ret_err);
}

/* A caller may stand in a directory that only root can enter, or on NFS in one that root cannot. */
static int prepare(struct worker *w, const json_t *job, struct cli_io *io, struct err *ret_err)
{
	_cleanup_(frame_clear) struct frame hello = { 0 };
	bool has_follower = *cli_str(job, "follower"), has_entered;
	pid_t agent = getppid();

	if (!freopen("/dev/null", "r", stdin))
		return fail(ret_err, "/dev/null");
	if (w->kind == TASK_JOB_PART)
		w->log = move_up(part_log_open(job));
	else if (cli_int(job, "id"))
		w->log = move_up(worker_log_open(cli_str(job, "logs"), cli_int(job, "id")));
	if (has_follower && meet_follower(w, job, &hello, ret_err) < 0)
		return -EIO;
	has_entered = !has_follower || fchdir(hello.fds[0]) == 0;
	if ((io->is_jailed ? enter_jail(w, job, ret_err) : become_caller(job, ret_err)) < 0)
		return -EIO;
	if (!has_entered && fchdir(hello.fds[0]) < 0)
		return fail(ret_err, "cannot enter the caller's directory");
	if (prctl(PR_SET_PDEATHSIG, SIGKILL) < 0 || getppid() != agent)
		return err_set(ret_err, -EIO, "the agent has exited");
	if (has_follower)
		take_hello(&hello, io);
	return 0;
}

/*
 * An agent that dies closes its sockets a moment before the kernel kills its workers. The follower
 * gets no exit code in either case, and so reports which task is lost.
 */
static void exit_without_agent(void)
{
	fputs("its connection to the agent was closed", stderr);
	_exit(reply_exit_code(REPLY_NO_AGENT));
}

/* Only its own agent knows this process as the task's. */
static enum reply_code connect_agent(void *ctx, const char *suffix, struct client *ret,
				     struct err *ret_err)
{
	const struct worker *w = ctx;
	enum reply_code code;

	(void)suffix;
	*ret = w->line;
	code = w->line.ops ? REPLY_OK : client_connect(w->socket, ret, ret_err);
	if (w->follower < 0)
		return code;
	if (code == REPLY_NO_AGENT)
		exit_without_agent();
	ret->on_gone = exit_without_agent;
	return code;
}

static int run_words(const json_t *words, const struct cli_io *io)
{
	size_t n = json_array_size(words);
	_cleanup_(mem_freep) const char **argv = mem_alloc0((n + 2) * sizeof(*argv));

	argv[0] = "domus";
	for (size_t i = 0; i < n; i++)
		argv[i + 1] = json_string_value(json_array_get(words, i)) ?: "";
	return cli_main((int)n + 1, (char **)argv, io);
}

static int run(const json_t *job, const struct cli_io *io)
{
	const json_t *commands = json_object_get(job, "commands");
	int code = 0;

	if (!commands)
		return run_words(json_object_get(json_object_get(job, "command"), "words"), io);
	for (size_t i = 0; code == 0 && i < json_array_size(commands); i++)
		code = run_words(json_array_get(commands, i), io);
	return code;
}

static int run_task(struct worker *w, const json_t *job, struct cli_io *io)
{
	int code;

	if (json_object_get(job, "program"))
		return (json_object_get(job, "port") ? part_run_in_guest
						     : part_run_on_host)(job, w->log);
	io->worker = w;
	io->is_outermost = w->kind != TASK_JOB_PART;
	worker_streams_open(w, io);
	code = run(job, io);
	worker_streams_close(w, io, code);
	fputs(w->result, stdout);
	return code;
}

int worker_main(void)
{
	json_auto_t *job =
		isatty(STDIN_FILENO) ? NULL : json_loadfd(STDIN_FILENO, 0, &(json_error_t){ 0 });
	struct worker w = { .kind = task_kind_parse(cli_str(job, "kind")),
			    .id = cli_int(job, "id"),
			    .socket = cli_str(job, "socket"),
			    .follower = -1 };
	struct cli_io io = { stdin,
			     stdout,
			     stderr,
			     .connect = connect_agent,
			     .connect_ctx = &w,
			     .is_jailed = json_object_get(job, "jail") };
	struct err err;
	int code;

	if (!cli_int(job, "id") && !io.is_jailed) {
		fputs("domus: only an agent runs " PROTO_TASK_OPTION "; see domus-task(7)\n",
		      stderr);
		return EXIT_USAGE;
	}
	if (prepare(&w, job, &io, &err) < 0) {
		fputs(err.text, stderr);
		code = err.code == -EINVAL ? EXIT_USAGE : 1;
	} else {
		code = cli_int(job, "id") ? run_task(&w, job, &io) : run(job, &io);
	}
	/* A sanitizer's exit handler needs /proc. */
	if (io.is_jailed && fflush(NULL) == 0)
		_exit(code);
	return code;
}
