/* SPDX-License-Identifier: Apache-2.0
 * domus-relay: see hypervisor/qemu/relay.h. */
#include "qemu/launch.h"
#include "qemu/relay.h"

#include "net/stream.h"
#include "net/tunnel.h"
#include "net/tunnel_server.h"

#include <fcntl.h>
#include <grp.h>
#include <linux/sched.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#define UNSENT_BYTES (128 * 1024) /* TCP would queue megabytes, which all add to the downtime */

/* Joining a cgroup later takes tens of milliseconds. As QEMU does, it runs outside rather than not at all. */
static pid_t fork_into(const char *path)
{
	int cgroup = open(path, O_DIRECTORY);
	struct clone_args args = { .flags = CLONE_INTO_CGROUP,
				   .exit_signal = SIGCHLD,
				   .cgroup = (unsigned)cgroup };
	pid_t pid = (pid_t)syscall(SYS_clone3, &args, sizeof(args));

	close(cgroup);
	return pid < 0 ? fork() : pid;
}

/*
 * Its user is not QEMU's, so that neither can take over the other. Without root it shares a user,
 * whose other processes would count against @threads.
 */
static bool drop_privileges(rlim_t threads)
{
	unsigned user = LAUNCH_USER(getpid());

	if (geteuid() == 0 && (setgroups(0, NULL) < 0 || setgid(user) < 0 || setuid(user) < 0))
		return false;
	return prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0 && prctl(PR_SET_DUMPABLE, 0) == 0 &&
	       ((threads && geteuid() != user) ||
		setrlimit(RLIMIT_NPROC, &(struct rlimit){ threads, threads }) == 0);
}

static int relay(bool is_source, const char *key)
{
	const struct tunnel_conf conf = { is_source, RELAY_FD_NETWORK, RELAY_FD_QEMU,
					  RELAY_FD_PIDFD, key };

	setsockopt(conf.network, IPPROTO_TCP, TCP_USER_TIMEOUT, &(int){ STREAM_SILENT_MS },
		   sizeof(int));
	setsockopt(conf.network, IPPROTO_TCP, TCP_NOTSENT_LOWAT, &(int){ UNSENT_BYTES },
		   sizeof(int));
	return !drop_privileges(0) || tunnel_run(&conf, NULL) < 0;
}

/* @target: a host and a port, or NULL. */
static int relay_disks(char **target, const char *key)
{
	const struct addrinfo hints = { .ai_socktype = SOCK_STREAM };
	struct addrinfo *found = NULL;

	if ((*target && getaddrinfo(target[0], target[1], &hints, &found) != 0) ||
	    !drop_privileges(TUNNEL_SERVER_MAX + 1))
		return 1;
	tunnel_server_run(&(struct tunnel_server_conf){ RELAY_FD_NETWORK, found, RELAY_FD_QEMU,
							RELAY_FD_PIDFD, key });
}

int main(int argc, char **argv)
{
	char key[128];
	pid_t pid;

	if ((argc != 3 && argc != 5) || !fgets(key, sizeof(key), stdin)) {
		fputs("domus-relay is started by domus-agentd\n", stderr);
		return 2;
	}
	pid = fork_into(argv[2]);
	if (pid == 0) {
		setsid();
		signal(SIGPIPE, SIG_IGN);
		_exit(strcmp(argv[1], "disks") != 0 ? relay(!strcmp(argv[1], "source"), key)
						    : relay_disks(argv + 3, key));
	}
	if (pid < 0)
		perror("fork");
	return pid < 0 || printf("%d\n", pid) < 0;
}
