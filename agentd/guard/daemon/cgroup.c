/* SPDX-License-Identifier: Apache-2.0
 * Freezing and killing by the files of cgroup2. */
#include "cgroup.h"

#include "file.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/stat.h>
#include <unistd.h>

#define PF_KTHREAD    0x00200000 /* among the flags of /proc/PID/stat */
#define PROCS(cgroup) FMT("%s/cgroup.procs", cgroup)

bool cgroup_set_frozen(const char *cgroup, bool frozen)
{
	return file_write(FMT("%s/cgroup.freeze", cgroup), frozen ? "1" : "0");
}

static bool is_other(void *pid, const char *word)
{
	return atoi(word) != *(int *)pid;
}

/* A move takes the kernel milliseconds, even one that changes nothing. */
bool cgroup_take(const char *cgroup, int pid)
{
	mkdir(cgroup, 0755);
	return !file_each_word(PROCS(cgroup), is_other, &pid) ||
	       file_write(PROCS(cgroup), FMT("%d", pid));
}

static bool reports(const char *cgroup, const char *event)
{
	return strstr(READ(FMT("%s/cgroup.events", cgroup)), event) ||
	       (access(cgroup, F_OK) < 0 && errno == ENOENT);
}

static bool kill_process(void *ctx, const char *pid)
{
	(void)ctx;
	return atoi(pid) > 0 && kill(atoi(pid), SIGKILL) == 0;
}

bool cgroup_kill(const char *cgroup)
{
	file_each_word(PROCS(cgroup), kill_process, NULL);
	return reports(cgroup, "populated 0");
}

/*
 * Older kernels put threads of their own into the cgroup of a KVM guest, and then never report it as
 * frozen. The order to freeze interrupts each sleep, so a thread that sleeps now does so in the freezer.
 */
static bool stands(void *ctx, const char *thread)
{
	struct file_text stat = file_read(FMT("/proc/%s/task/%s/stat", thread, thread));
	unsigned flags;
	char state;

	(void)ctx;
	return sscanf(strrchr(stat.text, ')') ?: "", ") %c %*d %*d %*d %*d %*d %u", &state,
		      &flags) == 2 &&
	       (strchr("STt", state) || flags & PF_KTHREAD);
}

/* Unlike fsync this asks nothing of the storage when the cache is clean. */
static bool write_out_file(void *pidfd, const char *theirs)
{
	int fd = pidfd_getfd(*(int *)pidfd, atoi(theirs), 0);

	sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WRITE_AND_WAIT);
	return close(fd) == 0;
}

static bool write_out_process(void *ctx, const char *pid)
{
	int pidfd = pidfd_open(atoi(pid), 0);
	bool all = file_each_name(FMT("/proc/%s/fd", pid), write_out_file, &pidfd);

	(void)ctx;
	close(pidfd);
	return all;
}

bool cgroup_can_settle(int pid, int fd)
{
	struct file_text t = file_read(FMT("/proc/%d/task/%d/stat", pid, pid));
	int pidfd = pidfd_open(pid, 0), ours = pidfd_getfd(pidfd, fd, 0);
	bool good = t.text[0] && ours >= 0 &&
		    sync_file_range(ours, 0, 0, SYNC_FILE_RANGE_WRITE_AND_WAIT) == 0;

	close(ours);
	close(pidfd);
	return good;
}

bool cgroup_settle(const char *cgroup)
{
	return (reports(cgroup, "frozen 1") ||
		file_each_word(FMT("%s/cgroup.threads", cgroup), stands, NULL)) &&
	       file_each_word(PROCS(cgroup), write_out_process, NULL);
}

bool cgroup_has_id(const char *cgroup, uint64_t id)
{
	struct stat st;

	return stat(cgroup, &st) == 0 && st.st_ino == id;
}
