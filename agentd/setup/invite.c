/* SPDX-License-Identifier: Apache-2.0
 * The door: a process that knows a token's secret, and ends with the token. No file holds the secret. */
#include "ring.h"
#include "setup.h"

#include <fcntl.h>
#include <openssl/rand.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#define LOCK           "/run/domus-setup-door.lock"
#define LISTENER_FD    3
#define VISITS_MAX     16
#define VISIT_PAUSE_US 50000
#define CLOSING_S      5

/* The kernel names the holder of this kind of lock, and a child does not inherit it. */
static pid_t find_door(void)
{
	struct flock lock = { .l_type = F_WRLCK };
	int fd = open(LOCK, O_RDWR | O_CLOEXEC);

	if (fd < 0)
		return 0;
	fcntl(fd, F_GETLK, &lock);
	close(fd);
	return lock.l_pid;
}

static void end_door(void)
{
	gint64 deadline = system_deadline(CLOSING_S);
	pid_t door = find_door();

	if (door <= 0)
		return;
	kill(door, SIGKILL);
	while (system_pause(deadline) && find_door())
		continue;
}

static void visit(int fd, const struct token *t, pid_t door)
{
	g_autoptr(SSL) channel = NULL;

	close(LISTENER_FD);
	channel = channel_accept(fd, t);
	if (channel)
		admit_serve(channel, door);
}

/* Each visit has its own process, so a stranger who says nothing keeps no newcomer waiting. */
static G_NORETURN void serve(const struct token *t)
{
	pid_t door = getpid();

	for (int visits = 0;; g_usleep(VISIT_PAUSE_US)) {
		int fd = accept4(LISTENER_FD, NULL, NULL, SOCK_CLOEXEC);
		pid_t child = fd < 0 ? -1 : fork();

		if (child == 0) {
			visit(fd, t, door);
			_exit(EXIT_SUCCESS);
		}
		close(fd);
		visits += child > 0;
		while (waitpid(-1, NULL, visits < VISITS_MAX ? WNOHANG : 0) > 0)
			visits--;
	}
}

static G_NORETURN void be_door(int listener, const struct token *t, unsigned seconds)
{
	sigset_t none;

	dup2(listener, LISTENER_FD);
	closefrom(LISTENER_FD + 1);
	if (fcntl(open(LOCK, O_RDWR | O_CREAT | O_CLOEXEC, 0600), F_SETLK,
		  &(struct flock){ .l_type = F_WRLCK }) < 0)
		_exit(EXIT_FAILURE);
	/* The alarm has to end this process, whatever the caller had blocked or ignored. */
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	signal(SIGALRM, SIG_DFL);
	alarm(seconds);
	serve(t);
}

static int make_token(struct token *ret, struct err *ret_err)
{
	unsigned self = ring_self();
	struct conf c;

	if (ring_read(&c, ret_err) < 0)
		return ret_err->code;
	ret->address = "";
	for (size_t i = 0; i < c.n_nodes; i++) {
		const char *link = c.nodes[i].links[0];

		if (c.nodes[i].id == self && link)
			ret->address = g_hostname_is_ip_address(link) ? link : net_source(link);
	}
	if (matches("|127\\..*|::1", ret->address))
		return err_set(ret_err, -EIO,
			       "no host can be invited: corosync does not run, or " CONF_PATH
			       " gives this host no ring0_addr that others reach");
	if (RAND_priv_bytes(ret->secret, sizeof(ret->secret)) != 1)
		return err_set(ret_err, -EIO, "no host can be invited: no random numbers");
	return 0;
}

int invite(unsigned seconds, const char **ret_token, struct err *ret_err)
{
	struct token t;
	int listener;
	pid_t door;

	end_door();
	if (!seconds)
		return 0;
	listener = make_token(&t, ret_err) ?: channel_listen(&t, ret_err);
	if (listener < 0)
		return listener;
	door = system_detach("/dev/null");
	if (door == 0)
		be_door(listener, &t, seconds);
	close(listener);
	if (door < 0)
		return err_set(ret_err, -EIO, "no host can be invited: no process can be started");
	*ret_token = token_text(&t);
	return 0;
}
