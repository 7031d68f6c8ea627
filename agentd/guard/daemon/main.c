/* SPDX-License-Identifier: Apache-2.0
 * domus-guardd: reads its options, and takes all that it will ever need. */
#include "guard/link.h"
#include "guardd/file.h"
#include "guardd/serve.h"
#include "hypervisor/xen_names.h"

#include <err.h>
#include <fcntl.h>
#include <getopt.h>
#include <limits.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#define STACK_BYTES (1024 * 1024) /* most of it is the table of guests */

static const char usage[] =
	"usage: domus-guardd [OPTION]...\n"
	"Freezes this node's guests when the majority no longer answers it.\n"
	"  --run-dir DIR      as for domus-agentd; default: /run/domus\n"
	"  --cgroup DIR       as for domus-agentd; default: /sys/fs/cgroup/domus-guests\n"
	"  --watchdog DEVICE  default: /dev/watchdog0\n"
	"  --xen PROGRAM      as for domus-agentd\n";

static void read_options(int argc, char **argv, struct serve_conf *c)
{
	static const struct option options[] = {
		{ "run-dir", required_argument, NULL, 0 },
		{ "cgroup", required_argument, NULL, 0 },
		{ "watchdog", required_argument, NULL, 0 },
		{ "xen", required_argument, NULL, 0 },
		{ "help", no_argument, NULL, 'h' },
		{ 0 },
	};
	const char **values[] = { &c->run_dir, &c->cgroup, &c->watchdog, &c->xen };
	int letter, at;

	while ((letter = getopt_long(argc, argv, "h", options, &at)) == 0) {
		if (optarg[0] != '/')
			errx(2, "--%s must be an absolute path", options[at].name);
		*values[at] = optarg;
	}
	if (letter == -1 && optind == argc)
		return;
	fputs(usage, letter == 'h' ? stdout : stderr);
	exit(letter == 'h' ? 0 : 2);
}

static void open_run_dir(struct serve_conf *c)
{
	struct sockaddr_un at = { .sun_family = AF_UNIX };

	if (snprintf(at.sun_path, sizeof(at.sun_path), "%s/" GUARD_SOCKET, c->run_dir) >=
	    (int)sizeof(at.sun_path))
		errx(2, "--run-dir is too long for a socket's path");
	mkdir(c->run_dir, 0755);
	c->memory = open(FMT("%s/guard.state", c->run_dir), O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (c->memory < 0)
		err(1, "cannot write to %s", c->run_dir);
	if (lockf(c->memory, F_TLOCK, 0) < 0)
		errx(1, "%s is in use by another domus-guardd", c->run_dir);
	unlink(at.sun_path);
	unlink(FMT("%s/" GUARD_SLICE, c->run_dir));
	c->listener = socket(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (symlink(c->cgroup, FMT("%s/" GUARD_SLICE, c->run_dir)) < 0 ||
	    bind(c->listener, (struct sockaddr *)&at, sizeof(at)) < 0 ||
	    chmod(at.sun_path, 0600) < 0 || listen(c->listener, 8) < 0)
		err(1, "cannot listen at %s", at.sun_path);
}

static int open_signals(void)
{
	sigset_t set;

	signal(SIGPIPE, SIG_IGN);
	signal(SIGCHLD, SIG_IGN); /* nothing waits for a child */
	sigemptyset(&set);
	sigaddset(&set, SIGHUP);
	sigaddset(&set, SIGINT);
	sigaddset(&set, SIGTERM);
	sigprocmask(SIG_BLOCK, &set, NULL);
	return signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
}

/* A guardd that starves is safe, but costs a reset. corosync runs at the same priority. */
__attribute__((noinline)) static void take_resources(void)
{
	const struct sched_param highest = { sched_get_priority_max(SCHED_RR) };
	char stack[STACK_BYTES];
	struct rlimit files;

	explicit_bzero(stack, sizeof(stack));
	if (mlockall(MCL_CURRENT | MCL_FUTURE) < 0)
		warn("continues without locked memory");
	if (sched_setscheduler(0, SCHED_RR | SCHED_RESET_ON_FORK, &highest) < 0) {
		warn("continues without real-time priority");
		setpriority(PRIO_PROCESS, 0, PRIO_MIN);
	}
	if (!file_write("/proc/self/oom_score_adj", "-1000"))
		warnx("continues without protection from the OOM killer");
	getrlimit(RLIMIT_NOFILE, &files);
	files.rlim_cur = files.rlim_max;
	setrlimit(RLIMIT_NOFILE, &files);
}

int main(int argc, char **argv)
{
	char program[PATH_MAX];
	struct file_text xen;
	struct serve_conf conf = {
		.run_dir = "/run/domus",
		.cgroup = "/sys/fs/cgroup/domus-guests",
		.watchdog = "/dev/watchdog0",
		.signals = open_signals(),
		.program = realpath("/proc/self/exe", program) ?: argv[0],
		.argv = argv,
	};

	read_options(argc, argv, &conf);
	xen = file_format("%.*s" XEN_PROGRAM, (int)(basename(conf.program) - conf.program),
			  conf.program);
	conf.xen_anywhere = conf.xen;
	conf.xen = conf.xen ?: xen.text;
	take_resources();
	open_run_dir(&conf);
	serve(&conf);
	return 0;
}
