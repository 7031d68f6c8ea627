/* SPDX-License-Identifier: Apache-2.0
 * The steps of a freeze, one after the other, on a process that stands in for a QEMU. */
#include "rehearsal.h"

#include "cgroup.h"
#include "file.h"
#include "orphans.h"

#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <unistd.h>

#define CGROUP(slice) FMT("%s/rehearsal", slice)

/* Like a QEMU of another user, it can be looked into only with CAP_SYS_PTRACE. */
static pid_t start_stand_in(int file)
{
	pid_t pid;

	prctl(PR_SET_DUMPABLE, 0);
	pid = fork();
	if (pid == 0) {
		close_range(0, (unsigned)file - 1, 0);
		close_range((unsigned)file + 1, ~0U, 0);
		alarm(10);
		for (;;)
			pause();
	}
	prctl(PR_SET_DUMPABLE, 1);
	return pid;
}

static bool can_reach_monitors(void)
{
	return close(socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0)) == 0;
}

static const char *try_steps(const char *slice, pid_t pid, int file)
{
	if (!can_reach_monitors())
		return "domus-guardd cannot open a socket to stop the guests";
	if (!cgroup_can_settle(pid, file))
		return "domus-guardd may not flush the guests' files: it needs CAP_SYS_PTRACE, and "
		       "kernel.yama.ptrace_scope below 3";
	if (!cgroup_take(CGROUP(slice), pid) || !cgroup_set_frozen(CGROUP(slice), true) ||
	    !cgroup_set_frozen(CGROUP(slice), false))
		return "domus-guardd may not move processes into its cgroup, or freeze them there";
	if (!orphans_can_be_ended())
		return "domus-guardd cannot destroy TCP connections: it needs CAP_NET_ADMIN, and a "
		       "kernel with CONFIG_INET_DIAG_DESTROY";
	return NULL;
}

const char *rehearse_freeze(const char *slice)
{
	int file = memfd_create("rehearsal", MFD_CLOEXEC);
	pid_t pid = file < 0 ? -1 : start_stand_in(file);
	const char *why_not = "domus-guardd cannot start a process";

	if (pid > 0)
		why_not = try_steps(slice, pid, file);
	if (pid > 0 && kill(pid, SIGKILL) < 0)
		why_not = "domus-guardd may not kill processes";
	close(file);
	return why_not;
}
