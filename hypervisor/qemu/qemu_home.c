/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: the folder that a QEMU runs in, for secrets that it can only take by name. Its
 * group is that QEMU's, and only root can write there. */
#include "qemu_int.h"

#include "base/tree.h"

#include <dirent.h>
#include <fcntl.h>
#include <jansson.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define SECRET_MAX 65536

char *qemu_home_path(const struct domain *d, const char *name)
{
	char suffix[512];

	snprintf(suffix, sizeof(suffix), QEMU_HOME "/%s", name);
	return qemu_path(d->q->dir, &d->info.uuid, suffix);
}

json_t *qemu_home_name(const struct domain *d, const char *name)
{
	_cleanup_(mem_freep) char *path = qemu_home_path(d, name);

	return json_string(d->record.confined ? name : path);
}

int qemu_home_put(const struct domain *d, const char *name, const void *data, size_t len,
		  struct err *ret_err)
{
	_cleanup_(mem_freep) char *path = qemu_home_path(d, name);
	char *slash = strrchr(path, '/');
	int fd, r = 0;

	*slash = '\0';
	if (mkdir(path, 0700) == 0)
		chmod(path, 02750);
	*slash = '/';
	fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (fd < 0 || fchmod(fd, 0640) < 0 || write(fd, data, len) != (ssize_t)len)
		r = err_set(ret_err, -EIO, "cannot write %s: %s", path, strerror(errno));
	if (fd >= 0)
		close(fd);
	return r;
}

/* QEMU tells what it misses. */
static void copy_in(const struct domain *d, int folder, const char *file, const char *name)
{
	_cleanup_(mem_freep) char *data = mem_alloc0(SECRET_MAX);
	int fd = openat(folder, file, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	ssize_t len = read(fd, data, SECRET_MAX);

	if (len >= 0)
		qemu_home_put(d, name, data, (size_t)len, NULL);
	if (fd >= 0)
		close(fd);
}

void qemu_home_secrets(const struct domain *d, json_t *object)
{
	const char *id = jsonr_str(object, "id");
	DIR *dir = opendir(jsonr_str(object, "dir"));
	char name[320];

	for (const struct dirent *e; dir && (e = readdir(dir));) {
		snprintf(name, sizeof(name), "%s.d/%s", id, e->d_name);
		copy_in(d, dirfd(dir), e->d_name, name);
	}
	if (dir) {
		closedir(dir);
		json_object_set_new(object, "dir", json_sprintf("%s.d", id));
	} else if (json_object_get(object, "file")) {
		copy_in(d, AT_FDCWD, jsonr_str(object, "file"), id);
		json_object_set_new(object, "file", json_string(id));
	}
}

void qemu_home_remove(const struct qemu *q, const struct id *uuid)
{
	_cleanup_(mem_freep) char *home = qemu_path(q->dir, uuid, QEMU_HOME);
	_cleanup_(mem_freep) char *cgroup =
		q->cgroup ? qemu_path(q->cgroup, uuid, QEMU_CGROUP) : NULL;

	tree_remove(home);
	if (cgroup)
		rmdir(cgroup);
}
