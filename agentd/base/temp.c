/* SPDX-License-Identifier: Apache-2.0
 * Temporary directories. The owner of one holds a lock on it. */
#include "temp.h"

#include "tree.h"

#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define RANDOM "XXXXXX"
#define TRIES  3 /* another process may remove a new one before it is locked */

/* A descriptor, or a negative errno. */
static int lock_own(const char *path, int flags)
{
	int fd = open(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	struct stat st;

	if (fd < 0)
		return -errno;
	if (flock(fd, LOCK_EX | flags) == 0 && fstat(fd, &st) == 0 && st.st_nlink &&
	    (!(flags & LOCK_NB) || st.st_uid == geteuid()))
		return fd;
	close(fd);
	return -EBUSY;
}

static void remove_stale(const char *stem)
{
	char pattern[PATH_MAX];
	glob_t found = { 0 };

	if (strpbrk(stem, "*?[\\"))
		return;
	snprintf(pattern, sizeof(pattern), "%s??????", stem);
	glob(pattern, GLOB_NOSORT, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		int fd = lock_own(found.gl_pathv[i], LOCK_NB);

		if (fd < 0)
			continue;
		tree_remove(found.gl_pathv[i]);
		close(fd);
	}
	globfree(&found);
}

static int start_remover(struct temp *t)
{
	int fds[2];
	char c;

	if (pipe2(fds, O_CLOEXEC) < 0)
		return -errno;
	t->remover = fork();
	if (t->remover == 0) {
		setsid();
		dup2(fds[0], STDIN_FILENO);
		closefrom(STDIN_FILENO + 1);
		while (read(STDIN_FILENO, &c, 1) < 0 && errno == EINTR)
			continue;
		tree_remove(t->path);
		_exit(0);
	}
	close(fds[0]);
	t->line = fds[1];
	return t->remover < 0 ? -EAGAIN : 0;
}

/* The name has the host's, since other hosts do not see the lock on a shared file system. */
int temp_open(struct temp *t, const char *parent, const char *prefix)
{
	char host[HOST_NAME_MAX + 1] = "", stem[sizeof(t->path) - sizeof(RANDOM)];
	int rc;

	*t = (struct temp){ .lock = -EBUSY, .line = -1 };
	gethostname(host, sizeof(host) - 1);
	if (snprintf(stem, sizeof(stem), "%s/%s-%s-", parent, prefix, host) >= (int)sizeof(stem))
		return -ENAMETOOLONG;
	remove_stale(stem);
	for (int i = 0; i < TRIES && t->lock < 0; i++) {
		snprintf(t->path, sizeof(t->path), "%s" RANDOM, stem);
		if (!mkdtemp(t->path)) {
			t->path[0] = '\0';
			return -errno;
		}
		t->lock = lock_own(t->path, 0);
	}
	rc = t->lock < 0 ? t->lock : start_remover(t);
	if (rc < 0)
		temp_close(t);
	return rc;
}

void temp_close(struct temp *t)
{
	if (!t->path[0])
		return;
	tree_remove(t->path);
	if (t->line >= 0)
		close(t->line);
	if (t->remover > 0)
		waitpid(t->remover, NULL, 0);
	if (t->lock >= 0)
		close(t->lock);
	t->path[0] = '\0';
}
