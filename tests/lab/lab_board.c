/* SPDX-License-Identifier: Apache-2.0
 * Preloaded into domus-guardd: a server board in the folder $LAB_BOARD (see labboard.py).
 * The watchdog is a pipe. Each feed writes one line to it: the seconds until it has to bite. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/watchdog.h>
#include <sched.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/mount.h>
#include <sys/pidfd.h>
#include <sys/syscall.h>
#include <unistd.h>

#define SLEEP_SWITCH "/sys/power/state"

static int timeout_s = 30;

static const char *on_board(const char *name)
{
	static char path[PATH_MAX];

	snprintf(path, sizeof(path), "%s/%s", getenv("LAB_BOARD"), name);
	return path;
}

int open(const char *path, int flags, ...)
{
	mode_t mode;
	va_list ap;

	va_start(ap, flags);
	mode = flags & O_CREAT ? va_arg(ap, mode_t) : 0;
	va_end(ap);
	if (!strcmp(path, "/proc/cpuinfo") || !strcmp(path, SLEEP_SWITCH) ||
	    strstr(path, "/sys/class/watchdog/") == path)
		path = on_board(basename(path));
	return openat(AT_FDCWD, path, flags, mode);
}

/* domus-guardd mounts only the sleep switch. The board's is mounted instead, where nobody else sees it. */
int mount(const char *source, const char *target, const char *type, unsigned long flags,
	  const void *data)
{
	if (source && (unshare(CLONE_NEWNS) < 0 ||
		       syscall(SYS_mount, NULL, "/", NULL, MS_REC | MS_SLAVE, NULL) < 0))
		return -1;
	target = on_board(basename(target));
	return (int)syscall(SYS_mount, source ? target : NULL, target, type, flags, data);
}

/* The file "yama" denies it, as kernel.yama.ptrace_scope=3 does. */
int pidfd_getfd(int pidfd, int fd, unsigned int flags)
{
	if (access(on_board("yama"), F_OK) < 0)
		return (int)syscall(SYS_pidfd_getfd, pidfd, fd, flags);
	errno = EPERM;
	return -1;
}

/* While the file "slow-disk" is there, no program can be loaded. */
int execv(const char *path, char *const argv[])
{
	while (access(on_board("slow-disk"), F_OK) == 0)
		usleep(10000);
	return execve(path, argv, environ);
}

static int limit(const char *name)
{
	int fd = open(on_board(name), O_RDONLY);
	char text[16] = "";
	ssize_t n = read(fd, text, sizeof(text) - 1);

	close(fd);
	return n > 0 ? atoi(text) : 0;
}

/* The file "stall" stops the caller once, between its look at the clock and its feed. */
static int feed(int fd)
{
	char line[16];

	if (unlink(on_board("stall")) == 0)
		raise(SIGSTOP);
	return write(fd, line, (size_t)sprintf(line, "%d\n", timeout_s)) < 0 ? -1 : 0;
}

int ioctl(int fd, unsigned long request, ...)
{
	int *value;
	va_list ap;

	va_start(ap, request);
	value = va_arg(ap, int *);
	va_end(ap);
	switch (request) {
	case WDIOC_GETTIMEOUT:
		*value = timeout_s;
		return 0;
	case WDIOC_SETTIMEOUT:
		if (*value < limit("min_timeout") || *value > limit("max_timeout")) {
			errno = EINVAL;
			return -1;
		}
		timeout_s = *value;
		return feed(fd);
	case WDIOC_KEEPALIVE:
		return feed(fd);
	default:
		return (int)syscall(SYS_ioctl, fd, request, value);
	}
}
