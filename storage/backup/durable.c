/* SPDX-License-Identifier: Apache-2.0
 * Small files that appear whole or not at all. */
#include "durable.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

int durable_close(int fd)
{
	int synced = fsync(fd), code = errno;

	if (close(fd) < 0)
		return -1;
	errno = code;
	return synced;
}

/* Closes @fd. */
static bool write_all(int fd, const char *text)
{
	for (size_t left = strlen(text); left;) {
		ssize_t n = write(fd, text, left);

		if (n <= 0) {
			close(fd);
			return false;
		}
		text += n;
		left -= (size_t)n;
	}
	return durable_close(fd) == 0;
}

int durable_write(int dir, const char *name, const char *text, struct err *ret_err)
{
	char partial[NAME_MAX];
	int fd, r = 0;

	snprintf(partial, sizeof(partial), "%s.partial", name);
	unlinkat(dir, partial, 0);
	fd = openat(dir, partial, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0 || !write_all(fd, text) || renameat(dir, partial, dir, name) < 0 ||
	    fsync(dir) < 0) {
		int code = errno;

		r = err_set(ret_err, -EIO, "cannot write %s: %s", name, strerror(code));
		unlinkat(dir, partial, 0);
		errno = code;
	}
	return r;
}
