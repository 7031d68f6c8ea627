/* SPDX-License-Identifier: Apache-2.0
 * domus-guardd's end of the talk with `domus-xen hold` (hypervisor/xen_names.h). */
#include "xen_hold.h"

#include "base/mono.h"
#include "file.h"
#include "guard/link.h"
#include "hypervisor/xen_names.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/socket.h>
#include <unistd.h>

#define RESTART_US US_PER_S

static bool is_no_record(void *ctx, const char *name)
{
	(void)ctx;
	return strcmp(strchrnul(name, '.'), "." XEN_RECORD) != 0;
}

/* A record counts also if the program was removed, and so does a directory that cannot be read. */
static bool is_wanted(struct xen_hold *x)
{
	x->wanted = x->wanted || x->anywhere ||
		    (strstr(READ(XEN_CAPABILITIES), XEN_DOM0) && access(x->program, X_OK) == 0) ||
		    !file_each_name(FMT("%s/guests", x->run_dir), is_no_record, NULL);
	return x->wanted;
}

static void start(struct xen_hold *x)
{
	int pair[2], pid;

	x->started = guard_now();
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) < 0)
		return;
	pid = fork();
	if (pid == 0) {
		dup2(pair[1], STDIN_FILENO);
		dup2(pair[1], STDOUT_FILENO);
		close_range(STDERR_FILENO + 1, ~0u, 0);
		execl(x->program, x->program, "hold", x->run_dir, NULL);
		_exit(1);
	}
	close(pair[1]);
	x->fd = pair[0];
	x->pidfd = pid > 0 ? pidfd_open(pid, 0) : -1;
	x->runs = true;
}

void xen_hold_stop(struct xen_hold *x)
{
	if (!x->runs)
		return;
	pidfd_send_signal(x->pidfd, SIGKILL, NULL, 0);
	close(x->pidfd);
	close(x->fd);
	x->runs = x->greeted = x->asked = false;
}

static void hear(struct xen_hold *x)
{
	char text[sizeof(x->said)] = "";
	ssize_t n = recv(x->fd, text, sizeof(text) - 1, MSG_DONTWAIT);

	if (n < 0 && errno == EAGAIN)
		return;
	if (n <= 0) {
		snprintf(x->said, sizeof(x->said), "%s has ended", x->program);
		xen_hold_stop(x);
	} else if (!x->greeted) {
		x->greeted = true;
		x->nested = strcmp(text, XEN_ON_HARDWARE) != 0;
		x->said[0] = '\0';
	} else {
		x->still = x->asked && !strcmp(text, XEN_STILL);
		x->asked = false;
		memcpy(x->said, text, sizeof(text));
	}
}

void xen_hold_keep(struct xen_hold *x)
{
	if (x->runs)
		hear(x);
	else if (x->wanted && guard_held_us(x->started, guard_now()) >= RESTART_US)
		start(x);
}

const char *xen_hold_prepare(struct xen_hold *x, bool trusts)
{
	if (!is_wanted(x))
		return NULL;
	xen_hold_keep(x);
	if (x->greeted && x->nested)
		return "this Xen runs in a virtual machine, whose watchdog stops when it is "
		       "paused: "
		       "give the node a fence device";
	return x->greeted || trusts ? NULL : "domus-xen has not answered yet";
}

bool xen_hold_step(struct xen_hold *x, bool no_tools)
{
	if (!is_wanted(x))
		return true;
	if (no_tools && x->greeted && !x->asked && !x->still)
		x->asked = send(x->fd, "h", 1, MSG_DONTWAIT | MSG_NOSIGNAL) == 1;
	return x->still;
}

/* One that is at work could suspend a valve after the agent has resumed it. */
void xen_hold_thaw(struct xen_hold *x)
{
	if (x->asked)
		xen_hold_stop(x);
	x->still = false;
}
