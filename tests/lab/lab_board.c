/* SPDX-License-Identifier: Apache-2.0
 * Preloaded into domus-guardd: a server board in the folder $LAB_BOARD (see labboard.py).
 * The watchdog is a pipe. Each feed writes one line to it: the seconds until it has to bite. */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <linux/watchdog.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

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
	if (!strcmp(path, "/proc/cpuinfo") || strstr(path, "/sys/class/watchdog/") == path)
		path = on_board(basename(path));
	return openat(AT_FDCWD, path, flags, mode);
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
