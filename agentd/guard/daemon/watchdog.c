/* SPDX-License-Identifier: Apache-2.0
 * Judges, takes and feeds the watchdog. */
#include "watchdog.h"

#include "file.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/watchdog.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/pidfd.h>
#include <sys/prctl.h>
#include <unistd.h>

#define OLD_NAME  "/dev/watchdog" /* of watchdog0 */
#define HELD_FD   0
#define LONGEST_S 65535
#define OTHER     "name another device with --watchdog of domus-guardd"

/* One attempt to take the device. */
struct attempt {
	char device[PATH_MAX]; /* without symbolic links */
	const char *pid;       /* that is being searched for it */
	struct file_text why;  /* it is refused */
};

#define REFUSE(a, ...)     ((a)->why = file_format(__VA_ARGS__), false)
#define ATTRIBUTE(a, name) FMT("/sys/class/watchdog/%s/" name, basename((a)->device))

static bool set_timeout(struct watchdog *w, int seconds)
{
	int wish = seconds;

	if (ioctl(w->fd, WDIOC_SETTIMEOUT, &wish) < 0)
		return false;
	if (ioctl(w->fd, WDIOC_GETTIMEOUT, &w->timeout_s) < 0)
		w->timeout_s = 0;
	return true;
}

/* True: the device was fed by that. One that rounds the new timeout up must not stay there. */
static bool change_timeout(struct watchdog *w)
{
	if (set_timeout(w, w->wanted_s) && w->timeout_s == w->wanted_s)
		return true;
	return w->kept_s && w->timeout_s != w->kept_s && set_timeout(w, w->kept_s);
}

void watchdog_feed(struct watchdog *w)
{
	if (w->fd < 0)
		return;
	if (w->timeout_s == w->wanted_s || !change_timeout(w))
		ioctl(w->fd, WDIOC_KEEPALIVE, NULL);
	if (w->timeout_s == w->wanted_s)
		w->kept_s = w->wanted_s;
}

void watchdog_set_shortest(struct watchdog *w)
{
	for (int s = 1; w->fd >= 0 && s < w->wanted_s && !set_timeout(w, s);)
		s++;
}

void watchdog_set_longest(struct watchdog *w)
{
	for (int s = LONGEST_S; w->fd >= 0 && s > w->wanted_s && !set_timeout(w, s);)
		s -= 1 + s / 32;
}

static bool is_of_hardware(void *ctx, const char *flag)
{
	(void)ctx;
	return strcmp(flag, "hypervisor") != 0;
}

static bool check_before_opening(const struct watchdog *w, struct attempt *a, bool softdog)
{
	const int timeout_s = w->wanted_s;

	if (!w->under_xen && !file_each_word("/proc/cpuinfo", is_of_hardware, NULL))
		return REFUSE(a, "this host is a virtual machine, whose watchdog stops when it is "
				 "paused: give the node a fence device");
	if (access(a->device, F_OK) < 0)
		return REFUSE(a,
			      "%s does not exist: load the driver of the board's watchdog "
			      "(iTCO_wdt, sp5100_tco, wdat_wdt), or softdog",
			      a->device);
	if (!*READ(ATTRIBUTE(a, "nowayout")))
		return REFUSE(a, "/sys/class/watchdog does not describe %s: " OTHER, a->device);
	if (!softdog && !strcmp(READ(ATTRIBUTE(a, "identity")), "Software Watchdog"))
		return REFUSE(a,
			      "%s is softdog, which a hung kernel can stop: load the board's "
			      "driver instead, or run `domus guard on --softdog`",
			      a->device);
	if (!softdog && !strcmp(READ(ATTRIBUTE(a, "identity")), "xen_wdt"))
		return REFUSE(a,
			      "%s is xen_wdt, which a hung Xen can stop: load the board's "
			      "driver instead, or run `domus guard on --softdog`",
			      a->device);
	if (atoi(READ(ATTRIBUTE(a, "min_timeout"))) > timeout_s)
		return REFUSE(a, "%s cannot be set to %d s: " OTHER, a->device, timeout_s);
	return true;
}

static bool is_other_file(void *attempt, const char *fd)
{
	const struct attempt *a = attempt;
	char file[PATH_MAX] = "";

	return readlink(FMT("/proc/%s/fd/%s", a->pid, fd), file, sizeof(file) - 1) < 0 ||
	       strcmp(strcmp(file, OLD_NAME) ? file : OLD_NAME "0", a->device) != 0;
}

static bool blame_file(void *attempt, const char *fd)
{
	struct attempt *a = attempt;

	return is_other_file(a, fd) ||
	       REFUSE(a, "%s (pid %s) holds %s: %s, or " OTHER, READ(FMT("/proc/%s/comm", a->pid)),
		      a->pid, a->device,
		      strcmp(a->pid, "1") ? "stop that program" : "set RuntimeWatchdogSec=0");
}

static bool blame_process(void *attempt, const char *pid)
{
	((struct attempt *)attempt)->pid = pid;
	return !atoi(pid) || file_each_name(FMT("/proc/%s/fd", pid), blame_file, attempt);
}

static void start_holder(struct watchdog *w)
{
	sigset_t none;

	w->holder = fork();
	if (w->holder)
		return;
	prctl(PR_SET_NAME, "domus-watchdog");
	dup2(w->fd, HELD_FD);
	close_range(HELD_FD + 1, ~0U, 0);
	sigemptyset(&none);
	for (;;)
		sigsuspend(&none);
}

/* The pid may be another process's by now. */
static void ask_holder(struct watchdog *w, struct attempt *a)
{
	struct file_text pid = file_format("%d", w->holder);
	int pidfd = pidfd_open(w->holder, 0);

	a->pid = pid.text;
	if (!is_other_file(a, FMT("%d", HELD_FD)))
		w->fd = pidfd_getfd(pidfd, HELD_FD, 0);
	a->pid = NULL;
	close(pidfd);
}

static bool has_no_way_out(const struct attempt *a)
{
	return *READ(ATTRIBUTE(a, "nowayout")) == '1';
}

static bool check_open(struct watchdog *w, struct attempt *a)
{
	watchdog_feed(w);
	if (w->timeout_s != w->wanted_s) {
		if (w->wanted_s > w->kept_s)
			w->longest_s = w->kept_s;
		return REFUSE(a, "%s does not keep a timeout of %d s: " OTHER, a->device,
			      w->wanted_s);
	}
	file_write(ATTRIBUTE(a, "nowayout"), "1");
	return has_no_way_out(a) ||
	       REFUSE(a, "%s can be stopped: load its driver with nowayout=1", a->device);
}

static bool open_device(struct watchdog *w, struct attempt *a)
{
	w->fd = open(a->device, O_WRONLY | O_CLOEXEC);
	if (w->fd < 0) {
		bool busy = errno == EBUSY;

		a->why = file_format("%s cannot be opened (%m): " OTHER, a->device);
		if (busy)
			file_each_name("/proc", blame_process, a);
		return false;
	}
	if (!check_open(w, a) && !has_no_way_out(a) && write(w->fd, "V", 1) == 1) { /* V stops it */
		close(w->fd);
		*w = (struct watchdog){ .path = w->path, .fd = -1, .wanted_s = w->wanted_s };
		return false;
	}
	start_holder(w);
	return true;
}

void watchdog_take(struct watchdog *w, bool softdog, struct guard_state *s)
{
	struct attempt a = { 0 };
	bool good;

	if (!realpath(strcmp(w->path, OLD_NAME) ? w->path : OLD_NAME "0", a.device))
		snprintf(a.device, sizeof(a.device), "%s", w->path);
	good = check_before_opening(w, &a, softdog);
	w->longest_s = w->longest_s ?: atoi(READ(ATTRIBUTE(&a, "max_timeout")));
	if (w->fd < 0 && w->holder)
		ask_holder(w, &a);
	if (w->fd < 0 && (good || w->holder))
		good &= open_device(w, &a);
	good = good && check_open(w, &a);
	s->watchdog_s = good ? (uint32_t)w->wanted_s : 0;
	snprintf(s->text, sizeof(s->text), "%.*s", GUARD_TEXT_MAX - 1,
		 good ? READ(ATTRIBUTE(&a, "identity")) : a.why.text);
}
