/* SPDX-License-Identifier: Apache-2.0
 * Reaching a guest's process, here or by ssh. */
#include "guest_access.h"

#include "spec/spec.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#define SHELL_FAILED 126 /* from here on a status is the shell's or ssh's, not that of domus */

int reach_find(struct cli *cli, struct reply *ret)
{
	return cli_call(cli, METHOD_GUEST_CONSOLE, json_pack("{s:s}", "name", cli->args[0]), ret);
}

int reach_find_screen(struct cli *cli, struct reply *ret)
{
	int r = reach_find(cli, ret);

	if (r || !cli_bool(ret->result, "here") || *cli_str(ret->result, "vnc"))
		return r;
	return cli_error(cli, EXIT_REFUSED,
			 "guest %s: %s has no screen: it was started with \"vnc\": false, "
			 "or is a PV or PVH guest of Xen",
			 cli->verb->name, cli->args[0]);
}

/* The agent's copy of the socket does not block, and shares that with this one. */
static int ask_agent_to_connect(struct cli *cli, struct reach_socket *ret_socket)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	char what[16] = "vnc";
	int ret;

	if (strcmp(cli->verb->name, "vnc") != 0)
		snprintf(what, sizeof(what), "serial%s", cli->n_args > 1 ? cli->args[1] : "0");
	ret = cli_call(cli, METHOD_GUEST_CONSOLE,
		       json_pack("{s:s, s:s}", "name", cli->args[0], "open", what), &r);
	if (ret)
		return ret;
	*ret_socket = (struct reach_socket){ cli->client.ops->take_fd(cli->client.ctx), true };
	if (fcntl(ret_socket->fd, F_SETFL, 0) < 0)
		return cli_error(cli, 1,
				 "guest %s %s: it has left this node; run the command again",
				 cli->verb->name, cli->args[0]);
	return 0;
}

int reach_connect(struct cli *cli, const char *path, struct reach_socket *ret)
{
	const char *verb = cli->verb->name, *guest = cli->args[0];
	struct sockaddr_un a = { .sun_family = AF_UNIX };
	int s, failure;

	if (cli->io->url)
		return ask_agent_to_connect(cli, ret);
	if (STRCPY(a.sun_path, path) < 0)
		return cli_error(cli, 1, "guest %s %s: path too long: %s", verb, guest, path);
	s = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (s >= 0 && connect(s, (struct sockaddr *)&a, sizeof(a)) == 0) {
		*ret = (struct reach_socket){ .fd = s };
		return 0;
	}
	failure = errno;
	if (s >= 0)
		close(s);
	if (failure == EACCES && cli->connected && cli->client.ops->take_fd)
		return ask_agent_to_connect(cli, ret);
	if (failure == EACCES)
		return cli_error(cli, reply_exit_code(REPLY_DENIED),
				 "guest %s %s: permission denied: become root or join the "
				 "group " PROTO_GROUP,
				 verb, guest);
	return cli_error(cli, 1, "guest %s %s: %s: %s%s", verb, guest, path, strerror(failure),
			 failure == EAGAIN ? "; is someone else connected?" : "");
}

/* A socket that was cut looks like that of a guest that has stopped, so the agent is asked. */
int reach_close(struct cli *cli, struct reach_socket s)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	bool has_hung_up = poll(&(struct pollfd){ s.fd, POLLRDHUP, 0 }, 1, 0) > 0;

	close(s.fd);
	if (s.is_lent && has_hung_up)
		cli_try(cli, METHOD_GUEST_CONSOLE, json_pack("{s:s}", "name", cli->args[0]), &r);
	if (cli->io->url && (r.code == REPLY_NO_AGENT || r.code == REPLY_UNKNOWN))
		return cli_fail(cli, REPLY_NO_AGENT, "guest %s: lost the connection to %s",
				cli->verb->name, cli->io->url);
	if (r.code == REPLY_DENIED || r.code == REPLY_NOT_FOUND)
		return cli_fail(cli, REPLY_DENIED,
				"guest %s: disconnected, since your access to %s was revoked or "
				"has expired",
				cli->verb->name, cli->args[0]);
	if (cli_bool(r.root, "console_broke"))
		return cli_fail(cli, REPLY_NO_AGENT,
				"guest %s: lost the connection to the node of %s", cli->verb->name,
				cli->args[0]);
	return 0;
}

static int send_there(struct cli *cli, const char *node, const char *why)
{
	return cli_error(cli, EXIT_REFUSED, "%s runs on %s%s; run `domus guest %s %s` there",
			 cli->args[0], node, why, cli->verb->name, cli->args[0]);
}

/*
 * The other node's shell reads this, so it holds only checked names. The empty DOMUS_SSH keeps
 * that node from passing the call on, should the guest have just left it.
 */
static void far_command(const struct cli *cli, const char *more, struct buf *out)
{
	const char *suffix = cli->options[OPT_SOCKET] ?: cli->io->socket;

	buf_printf(out, "env DOMUS_SSH= domus guest %s %s %s", cli->verb->name, cli->args[0],
		   more ?: "");
	if (suffix && *suffix)
		buf_printf(out, " --socket=%s", suffix);
}

int reach_start(struct cli *cli, const char *node, const char *more, int in, int out,
		pid_t *ret_pid)
{
	_cleanup_(buf_free) struct buf script = { 0 }, command = { 0 };
	bool terminal = isatty(in) && !strcmp(cli->verb->name, "console");
	pid_t pid;

	if (!cli->io->ssh || !*cli->io->ssh || !spec_name_ok(node) || !spec_name_ok(cli->args[0]))
		return send_there(cli, node, "");
	buf_printf(&script, "exec %s \"$@\"", cli->io->ssh);
	far_command(cli, more, &command);
	pid = fork();
	if (pid < 0)
		return cli_error(cli, 1, "ssh cannot be started: %s", strerror(errno));
	if (pid == 0) {
		prctl(PR_SET_PDEATHSIG, SIGTERM);
		if (dup2(in, STDIN_FILENO) >= 0 && dup2(out, STDOUT_FILENO) >= 0)
			execl("/bin/sh", "sh", "-c", script.data, "domus", terminal ? "-t" : "-T",
			      "-enone", "-oConnectTimeout=10", "-oServerAliveInterval=10", node,
			      command.data, NULL);
		_exit(SHELL_FAILED);
	}
	*ret_pid = pid;
	return 0;
}

int reach_wait(struct cli *cli, const char *node, pid_t pid)
{
	int status;

	if (TEMP_FAILURE_RETRY(waitpid(pid, &status, 0)) == pid && WIFEXITED(status) &&
	    WEXITSTATUS(status) < SHELL_FAILED)
		return WEXITSTATUS(status);
	return send_there(cli, node, ", and ssh to it has failed (see DOMUS_SSH in domus(8))");
}

int reach_run(struct cli *cli, const char *node, const char *more, int in, int out)
{
	pid_t pid = 0;

	return reach_start(cli, node, more, in, out, &pid) ?: reach_wait(cli, node, pid);
}

bool reach_write(int fd, const void *data, size_t len)
{
	for (size_t done = 0; done < len;) {
		ssize_t n = TEMP_FAILURE_RETRY(write(fd, (const char *)data + done, len - done));

		if (n < 0)
			return false;
		done += (size_t)n;
	}
	return true;
}

bool reach_pass(int from, int to)
{
	char chunk[65536];
	ssize_t n = TEMP_FAILURE_RETRY(read(from, chunk, sizeof(chunk)));

	return n > 0 && reach_write(to, chunk, (size_t)n);
}
