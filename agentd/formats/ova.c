/* SPDX-License-Identifier: Apache-2.0
 * Members of an appliance's archive. */
#include "ova.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define MEMBERS_MAX 64

/* Of a member's header. */
enum { BLOCK = 512, NAME_END = 100, SIZE_AT = 124, SIZE_END = 136, TYPE_AT = 156, MAGIC_AT = 257 };

/* From 8 GiB on GNU tar writes bytes instead of octal digits. */
static int64_t size_of(char *head)
{
	int64_t size = 0;

	head[SIZE_END] = '\0';
	if (!(head[SIZE_AT] & 0x80))
		return strtoll(head + SIZE_AT, NULL, 8);
	for (int i = SIZE_END - 6; i < SIZE_END; i++)
		size = size << 8 | (unsigned char)head[i];
	return size;
}

static bool find(int fd, const char *name, struct ova_member *ret)
{
	char head[BLOCK];
	int64_t at = 0;

	for (int i = 0; i < MEMBERS_MAX && pread(fd, head, BLOCK, at) == BLOCK; i++) {
		int64_t size = size_of(head);

		if (memcmp(head + MAGIC_AT, "ustar", 5) || size < 0)
			return false;
		head[NAME_END] = '\0';
		at += BLOCK;
		if (strchr("0", head[TYPE_AT]) &&
		    (name ? !strcmp(basename(head), name)
			  : !fnmatch("*.ovf", basename(head), FNM_CASEFOLD | FNM_PERIOD))) {
			*ret = (struct ova_member){ at, size };
			return true;
		}
		at += (size + BLOCK - 1) / BLOCK * BLOCK;
	}
	return false;
}

bool ova_find(const char *path, const char *name, struct ova_member *ret)
{
	struct stat st;
	/* A named pipe can be opened only once. */
	int fd =
		stat(path, &st) == 0 && S_ISREG(st.st_mode) ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	bool found = fd >= 0 && find(fd, name, ret);

	if (fd >= 0)
		close(fd);
	return found;
}

bool ova_read_description(const char *path, size_t max, struct buf *out)
{
	struct ova_member m;
	bool whole;
	int fd;

	if (!ova_find(path, NULL, &m) || (uint64_t)m.size > max)
		return false;
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	whole = pread(fd, buf_extend(out, (size_t)m.size), (size_t)m.size, m.offset) == m.size;
	close(fd);
	if (!whole)
		buf_clear(out);
	return whole;
}
