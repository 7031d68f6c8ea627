/* SPDX-License-Identifier: Apache-2.0
 * The mark that a copy's disk has failed: an empty file that outlives a crash of the host. */
#include "storage/drbd.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

struct mark_path {
	char text[sizeof(DRBD_FAILURE_MARK) + 10];
};

static struct mark_path path_of(uint32_t port)
{
	struct mark_path path;

	snprintf(path.text, sizeof(path.text), DRBD_FAILURE_MARK "%u", port);
	return path;
}

static int open_and_sync(const char *path, int flags)
{
	int fd = open(path, flags | O_CLOEXEC, 0600);
	int r = fd < 0 || fsync(fd) < 0 ? -errno : 0;

	if (fd >= 0)
		close(fd);
	return r;
}

int drbd_failure_mark(uint32_t port)
{
	return open_and_sync(path_of(port).text, O_WRONLY | O_CREAT)
		       ?: open_and_sync(DRBD_FAILURE_DIR, O_RDONLY | O_DIRECTORY);
}

bool drbd_failure_is_marked(uint32_t port)
{
	return access(path_of(port).text, F_OK) == 0;
}

void drbd_failure_unmark(uint32_t port)
{
	unlink(path_of(port).text);
}
