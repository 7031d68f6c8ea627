/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver's part of a freeze: see slice.h. */
#include "qemu_int.h"
#include "hypervisor/slice.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

struct path {
	char text[PATH_MAX];
};

static struct path path_in(const char *dir, const struct domain *d, const char *suffix)
{
	_cleanup_(mem_freep) char *text = qemu_path(dir, &d->info.uuid, suffix);
	struct path p;

	STRCPY(p.text, text);
	return p;
}

#define RUN_FILE(d, suffix) (path_in((d)->q->dir, d, suffix).text)

/* Closes @fd. */
static int take_number(int fd)
{
	char text[16] = "";
	int number;

	if (fd < 0)
		return 0;
	number = read(fd, text, sizeof(text) - 1) > 0 ? atoi(text) : 0;
	close(fd);
	return number;
}

bool qemu_slice_freezes(const struct qemu *q)
{
	char path[PATH_MAX];

	if (!q->cgroup)
		return false;
	snprintf(path, sizeof(path), "%s/" SLICE_TOOLS "/cgroup.freeze", q->cgroup);
	return take_number(open(path, O_RDONLY | O_CLOEXEC));
}

void qemu_slice_take(const struct domain *d, int pid)
{
	int fd;

	if (!d->q->cgroup || pid <= 1)
		return;
	mkdir(path_in(d->q->cgroup, d, QEMU_CGROUP).text, 0755);
	fd = open(path_in(d->q->cgroup, d, QEMU_CGROUP "/cgroup.procs").text, O_WRONLY | O_CLOEXEC);
	if (fd < 0)
		return;
	dprintf(fd, "%d", pid);
	close(fd);
}

/* The pid is swtpm's for as long as its file is locked. */
void qemu_slice_take_tpm(const struct domain *d)
{
	int fd = open(RUN_FILE(d, QEMU_TPM_PIDFILE), O_RDONLY | O_CLOEXEC);
	bool lives = fd >= 0 && flock(fd, LOCK_EX | LOCK_NB) < 0;
	int pid = take_number(fd);

	if (lives)
		qemu_slice_take(d, pid);
}

bool qemu_slice_is_marked(const struct domain *d)
{
	return access(RUN_FILE(d, SLICE_MARK), F_OK) == 0 ||
	       access(RUN_FILE(d, SLICE_OLD_MARK), F_OK) == 0;
}

void qemu_slice_mark(const struct domain *d)
{
	mknod(RUN_FILE(d, SLICE_MARK), S_IFREG | 0600, 0);
}

void qemu_slice_age_mark(const struct domain *d)
{
	rename(RUN_FILE(d, SLICE_MARK), RUN_FILE(d, SLICE_OLD_MARK));
}

void qemu_slice_unmark(const struct domain *d, bool new_too)
{
	unlink(RUN_FILE(d, SLICE_OLD_MARK));
	if (new_too)
		unlink(RUN_FILE(d, SLICE_MARK));
}
