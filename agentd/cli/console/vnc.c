/* SPDX-License-Identifier: Apache-2.0
 * domus guest vnc: offers a guest's screen to the caller's viewer, on a port of loopback. */
#include "cli/guest/guest_verbs.h"
#include "guest_access.h"

#include "base/mem.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define FIRST_PORT 5900
#define LAST_PORT  5999

struct viewer {
	int in, out;
	int control; /* the standard input, whose end ends all; -1 if that is @in */
	bool ended;  /* @control has */
};

static void read_control(struct viewer *v)
{
	char chunk[256];

	v->ended = TEMP_FAILURE_RETRY(read(v->control, chunk, sizeof(chunk))) <= 0;
}

static void relay(struct viewer *v, int screen)
{
	/* ssh may ask for a password, so the terminal is left alone until the screen has greeted. */
	struct pollfd fds[] = { { screen, POLLIN, 0 }, { v->in, POLLIN, 0 }, { -1, POLLIN, 0 } };

	while (!v->ended && TEMP_FAILURE_RETRY(poll(fds, ARRAY_SIZE(fds), -1)) > 0) {
		if ((fds[0].revents && !reach_pass(screen, v->out)) ||
		    (fds[1].revents && !reach_pass(v->in, screen)))
			break;
		if (fds[2].revents)
			read_control(v);
		fds[2].fd = v->control;
	}
}

static int show_by_ssh(struct cli *cli, const char *node, struct viewer *v)
{
	int pair[2], ret;
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0)
		return cli_error(cli, 1, "guest vnc: %s", strerror(errno));
	ret = reach_start(cli, node, "-", pair[1], pair[1], &pid);
	close(pair[1]);
	if (ret == 0)
		relay(v, pair[0]);
	close(pair[0]);
	return ret ?: reach_wait(cli, node, pid);
}

/* Looks for the guest anew: it may have migrated since the last viewer. */
static int show(struct cli *cli, struct viewer *v)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	struct reach_socket screen;
	int ret = reach_find_screen(cli, &r);

	if (ret)
		return ret;
	if (!cli_bool(r.result, "here"))
		return show_by_ssh(cli, cli_str(r.result, "node"), v);
	ret = reach_connect(cli, cli_str(r.result, "vnc"), &screen);
	if (ret)
		return ret;
	relay(v, screen.fd);
	return reach_close(cli, screen);
}

/*
 * The user whose socket has connected from @peer to @port of loopback, or -1. A socket that was
 * closed has no inode, and the kernel shows it as root's.
 */
static long user_in(const char *table, const char *prefix, const struct sockaddr_in *peer,
		    long port)
{
	FILE *f = fopen(table, "re");
	char line[512], ends[128];
	long found = -1, user, inode;

	if (!f)
		return -1;
	snprintf(ends, sizeof(ends), ": %s%08X:%04X %s%08X:%04lX ", prefix, peer->sin_addr.s_addr,
		 ntohs(peer->sin_port), prefix, htonl(INADDR_LOOPBACK), port);
	while (found < 0 && fgets(line, sizeof(line), f))
		if (strstr(line, ends) &&
		    sscanf(line, "%*s %*s %*s %*s %*s %*s %*s %ld %*s %ld", &user, &inode) == 2 &&
		    inode)
			found = user;
	fclose(f);
	return found;
}

/* The screen asks for no password, and each user of the host can connect to loopback. */
static bool is_callers(const struct sockaddr_in *peer, long port)
{
	const char *sudo = getenv("SUDO_UID");
	long user = user_in("/proc/net/tcp", "", peer, port);

	if (user < 0)
		user = user_in("/proc/net/tcp6", "0000000000000000FFFF0000", peer, port);
	return user >= 0 && (user == 0 || user == getuid() || (sudo && user == atol(sudo)));
}

static int admit(struct cli *cli, int listener, long port, struct viewer *v)
{
	struct sockaddr_in peer = { 0 };
	int s = accept4(listener, (struct sockaddr *)&peer, &(socklen_t){ sizeof(peer) },
			SOCK_CLOEXEC);
	int ret = 0;

	if (s < 0)
		return errno == ECONNABORTED ? 0
					     : cli_error(cli, 1, "guest vnc: %s", strerror(errno));
	setsockopt(s, IPPROTO_TCP, TCP_NODELAY, &(int){ 1 }, sizeof(int));
	v->in = v->out = s;
	if (is_callers(&peer, port))
		ret = show(cli, v);
	else
		cli_error(cli, 0, "guest vnc: rejected a viewer of another user");
	close(s);
	return ret;
}

/* Takes the first free port from @port to @last. Returns the socket or -errno. */
static int listen_on(long *port, long last)
{
	struct sockaddr_in a = { .sin_family = AF_INET, .sin_addr.s_addr = htonl(INADDR_LOOPBACK) };
	int s = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), failure;

	if (s < 0)
		return -errno;
	setsockopt(s, SOL_SOCKET, SO_REUSEADDR, &(int){ 1 }, sizeof(int));
	for (; *port <= last; ++*port) {
		a.sin_port = htons((uint16_t)*port);
		if (bind(s, (struct sockaddr *)&a, sizeof(a)) == 0 && listen(s, 1) == 0)
			return s;
	}
	failure = errno;
	close(s);
	return -failure;
}

static int serve(struct cli *cli, long port, long last)
{
	struct viewer v = { .control = fileno(cli->io->in) };
	int listener = listen_on(&port, last), ret = 0;
	struct pollfd fds[] = { { listener, POLLIN, 0 }, { v.control, POLLIN, 0 } };

	if (listener < 0)
		return cli_error(cli, 1, "guest vnc: port %ld: %s", last, strerror(-listener));
	fprintf(cli->io->out, "the screen of %s is at vnc://127.0.0.1:%ld; Ctrl-D exits\n",
		cli->args[0], port);
	fflush(cli->io->out);
	while (!ret && !v.ended && TEMP_FAILURE_RETRY(poll(fds, ARRAY_SIZE(fds), -1)) > 0)
		if (fds[1].revents)
			read_control(&v);
		else
			ret = admit(cli, listener, port, &v);
	close(listener);
	return ret;
}

int guest_vnc(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	const char *where = cli->n_args > 1 ? cli->args[1] : "";
	bool piped = !strcmp(where, "-");
	char *end;
	long port = strtol(where, &end, 10);
	int ret;

	if (*where && !piped && (*end || port < 1 || port > UINT16_MAX))
		return cli_error(cli, EXIT_USAGE,
				 "guest vnc: the port is a number from 1 to 65535, or -");
	ret = reach_find_screen(cli, &r);
	if (ret || cli_json(cli, &r))
		return ret;
	if (piped)
		return show(cli, &(struct viewer){ fileno(cli->io->in), fileno(cli->io->out), -1,
						   false });
	return serve(cli, port ?: FIRST_PORT, port ?: LAST_PORT);
}
