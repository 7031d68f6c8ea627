/* SPDX-License-Identifier: Apache-2.0
 * Small files, folders and the log, by system calls alone. */
#include "file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

struct file_text file_format(const char *fmt, ...)
{
	struct file_text t;
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(t.text, sizeof(t.text), fmt, ap);
	va_end(ap);
	return t;
}

struct file_text file_read(const char *path)
{
	struct file_text t = { "" };
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	ssize_t n = read(fd, t.text, sizeof(t.text) - 1);

	if (n > 0 && t.text[n - 1] == '\n')
		t.text[n - 1] = '\0';
	close(fd);
	return t;
}

bool file_write(const char *path, const char *text)
{
	int fd = open(path, O_WRONLY | O_CLOEXEC);
	bool good = write(fd, text, strlen(text)) > 0;

	close(fd);
	return good;
}

bool file_each_name(const char *path, file_each_fn *fn, void *ctx)
{
	int fd = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	alignas(struct dirent64) char piece[4096];
	const struct dirent64 *entry;
	bool all = true;
	ssize_t n;

	if (fd < 0)
		return errno == ENOENT;
	while ((n = getdents64(fd, piece, sizeof(piece))) > 0)
		for (ssize_t at = 0; at < n; at += entry->d_reclen) {
			entry = (const void *)(piece + at);
			all &= entry->d_name[0] == '.' || fn(ctx, entry->d_name);
		}
	close(fd);
	return all && n == 0;
}

bool file_each_word(const char *path, file_each_fn *fn, void *ctx)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC);
	char piece[4096], word[32];
	bool all = true;
	size_t len = 0;
	ssize_t n;

	if (fd < 0)
		return errno == ENOENT;
	while ((n = read(fd, piece, sizeof(piece))) > 0)
		for (ssize_t at = 0; at < n; at++) {
			if (piece[at] <= ' ') {
				word[len] = '\0';
				all &= !len || fn(ctx, word);
				len = 0;
			} else if (len < sizeof(word) - 1) {
				word[len++] = piece[at];
			}
		}
	close(fd);
	return all && n == 0;
}

void file_log(const char *line)
{
	struct pollfd out = { .fd = STDERR_FILENO, .events = POLLOUT };
	struct file_text t = file_format("domus-guardd: %s\n", line);

	if (poll(&out, 1, 0) > 0)
		(void)!write(out.fd, t.text, strlen(t.text));
}
