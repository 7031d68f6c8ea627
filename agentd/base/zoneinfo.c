/* SPDX-License-Identifier: Apache-2.0
 * Reading zone files (RFC 8536): only their last line matters. */
#include "zoneinfo.h"

#include "mem.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define PATH_SIZE 256
#define FILE_MAX  65536	/* the largest zone has some 3 KiB */

/* Parts of letters, digits, _, + and -, with one slash between: so no dots, and no way out. */
static bool is_name(const char *name)
{
	char before = '/';

	for (; *name; before = *name++) {
		bool slash = *name == '/';

		if (slash && before == '/')
			return false;
		if (!slash && !strchr("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_+-", *name))
			return false;
	}
	return before != '/';
}

/* Gives the file's text, ended by a zero, and its length; NULL: it is none that could be a zone. */
static char *read_file(const char *path, size_t *ret_len)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	struct stat st;
	char *text = NULL;
	ssize_t n = -1;

	if (fd < 0)
		return NULL;
	if (fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && st.st_size < FILE_MAX) {
		text = mem_alloc0((size_t)st.st_size + 1);
		n = read(fd, text, (size_t)st.st_size);
	}
	close(fd);
	if (n < 0)
		mem_freep(&text);
	*ret_len = n < 0 ? 0 : (size_t)n;
	return text;
}

/* Since version 2 the file ends with a newline, the TZ text and another newline. */
static const char *last_line(char *text, size_t len)
{
	char *begin;

	if (len < 6 || memcmp(text, "TZif", 4) != 0 || text[4] < '2' || text[len - 1] != '\n')
		return NULL;
	text[len - 1] = '\0';
	begin = memrchr(text, '\n', len - 1);
	return begin && begin[1] ? begin + 1 : NULL;
}

int zoneinfo_read_in(const char *dir, const char *name, char *ret, size_t size, struct err *ret_err)
{
	_cleanup_(mem_freep) char *text = NULL;
	char path[PATH_SIZE];
	const char *tz;
	size_t len;

	if (!is_name(name) || strlen(dir) + strlen(name) + 2 > sizeof(path))
		return err_set(ret_err, -EINVAL, "%.64s is no name of a time zone: they are like Europe/Berlin", name);
	stpcpy(stpcpy(stpcpy(path, dir), "/"), name);
	text = read_file(path, &len);
	tz = text ? last_line(text, len) : NULL;
	if (!tz)
		return err_set(ret_err, -ENOENT, "there is no time zone %s in %s", name, dir);
	if (mem_strcpy(ret, size, tz) < 0)
		return err_set(ret_err, -ENAMETOOLONG, "time zone %s: %s has a rule that is too long", name, path);
	return 0;
}

int zoneinfo_read(const char *name, char *ret, size_t size, struct err *ret_err)
{
	return zoneinfo_read_in(ZONEINFO_DIR, name, ret, size, ret_err);
}
