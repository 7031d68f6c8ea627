/* SPDX-License-Identifier: Apache-2.0
 * How DRBD's fence-peer handler and the agent speak: an empty file asks, and a byte in it grants. */
#include "storage/drbd.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/random.h>
#include <sys/stat.h>
#include <unistd.h>

#define PAUSE_US         50000
/* A promotion keeps the device from connecting while it waits, so it gives up after 30 s. */
#define PROMOTION_PAUSES 600

bool drbd_plea_find(uint32_t port, struct drbd_plea *ret)
{
	DIR *dir = opendir(DRBD_PLEAS);
	char head[24];
	size_t len = (size_t)snprintf(head, sizeof(head), "plea-%u-", port);
	const struct dirent *entry;
	bool found = false;
	struct stat st;

	if (!dir)
		return false;
	while (!found && (entry = readdir(dir)))
		found = !strncmp(entry->d_name, head, len) &&
			fstatat(dirfd(dir), entry->d_name, &st, 0) == 0 && !st.st_size &&
			STRCPY(ret->name, entry->d_name) == 0;
	closedir(dir);
	return found;
}

void drbd_plea_grant(const struct drbd_plea *plea)
{
	char path[128];

	snprintf(path, sizeof(path), DRBD_PLEAS "/%s", plea->name);
	if (truncate(path, 1) < 0)
		return; /* the handler has ended */
}

static bool has_sense(uint32_t port, uint64_t pauses)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	struct drbd_state s;

	drbd_read(&text);
	s = drbd_state_in(buf_cstr(&text), port);
	return !s.connected && s.own >= DRBD_WHOLE && (s.held || pauses < PROMOTION_PAUSES);
}

bool drbd_plead(uint32_t port)
{
	bool granted = false;
	char path[128];
	uint64_t salt;
	int fd;

	if (!has_sense(port, 0) || getrandom(&salt, sizeof(salt), 0) != sizeof(salt))
		return false;
	snprintf(path, sizeof(path), DRBD_PLEAS "/plea-%u-%016" PRIx64, port, salt);
	fd = open(path, O_RDONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd < 0)
		return false;
	for (uint64_t pauses = 0; !granted && has_sense(port, pauses); pauses++) {
		usleep(PAUSE_US);
		granted = lseek(fd, 0, SEEK_END) > 0;
	}
	unlink(path);
	close(fd);
	return granted;
}
