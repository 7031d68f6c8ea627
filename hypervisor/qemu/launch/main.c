/* SPDX-License-Identifier: Apache-2.0
 * domus-launch: see hypervisor/qemu/launch.h. QEMU's own -daemonize forks, which its sandbox would have to allow. */
#include "qemu/launch.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

static void put(const char *folder, const char *name, const char *text)
{
	char path[PATH_MAX];
	int fd;

	snprintf(path, sizeof(path), "%s/%s", folder, name);
	fd = open(path, O_WRONLY | O_CLOEXEC);
	if (fd < 0 || write(fd, text, strlen(text)) < 0)
		fprintf(stderr, "warning: %s: %s\n", path, strerror(errno));
	close(fd);
}

/* A guest runs without its weight rather than not at all. */
static void join_cgroup(const char *cgroup, const char *weight)
{
	char *all = dirname(strdupa(cgroup));

	mkdir(all, 0755);
	put(all, "../cgroup.subtree_control", "+cpu");
	put(all, "cgroup.subtree_control", "+cpu");
	mkdir(cgroup, 0755);
	put(cgroup, "cpu.weight", weight);
	put(cgroup, "cgroup.procs", "0");
}

/* QEMU opens the files of its command line as root, and then becomes its user. That user may only read HOME. */
[[noreturn]] static void become_qemu(int argc, char **argv, int words, bool newer)
{
	const char **all = calloc((size_t)argc + 3, sizeof(*all));
	unsigned user = LAUNCH_USER(getpid());
	bool root = geteuid() == 0;
	char ids[48];

	setsid();
	dup2(words, STDOUT_FILENO);
	dup2(words, STDERR_FILENO);
	if (*argv[LAUNCH_CGROUP])
		join_cgroup(argv[LAUNCH_CGROUP], argv[LAUNCH_WEIGHT]);
	umask(027);
	snprintf(ids, sizeof(ids), "%s%u:%u", newer ? "user=" : "", user, user);
	mkdir(argv[LAUNCH_HOME], 0700);
	if (!all || chdir(argv[LAUNCH_HOME]) < 0 || (root && chown(".", 0, user) < 0) ||
	    chmod(".", 02750) < 0) {
		perror(argv[LAUNCH_HOME]);
		_exit(1);
	}
	memcpy(all, argv, (size_t)argc * sizeof(*all));
	if (root)
		all[argc] = newer ? "-run-with" : "-runas";
	all[argc + 1] = ids;
	execv(all[LAUNCH_QEMU], (char *const *)all + LAUNCH_QEMU);
	perror(all[LAUNCH_QEMU]);
	_exit(1);
}

/* QEMU greets early, but carries out a command only when it is up. */
static bool answers(const char *monitor)
{
	static const char hello[] = "{\"execute\":\"qmp_capabilities\"}";
	struct sockaddr_un to = { .sun_family = AF_UNIX };
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	FILE *in = fdopen(fd, "r");
	char line[1024];
	bool up;

	snprintf(to.sun_path, sizeof(to.sun_path), "%s", monitor);
	up = in && connect(fd, (struct sockaddr *)&to, sizeof(to)) == 0 &&
	     fgets(line, sizeof(line), in) && send(fd, hello, strlen(hello), MSG_NOSIGNAL) > 0 &&
	     fgets(line, sizeof(line), in);
	if (in)
		fclose(in);
	return up;
}

/* Takes what QEMU has said so far out of its file. */
static void take_words(int words, char ret[static LAUNCH_WORDS_MAX])
{
	if (pread(words, ret, LAUNCH_WORDS_MAX - 1, 0) < 0)
		ret[0] = '\0';
	fallocate(words, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, LAUNCH_WORDS_MAX);
	lseek(words, 0, SEEK_SET);
}

/* Returns the exit status. The agent sets the deadline. */
static int launch(int argc, char **argv, int words, bool newer)
{
	pid_t pid = fork();
	int status = 0;

	if (pid == 0)
		become_qemu(argc, argv, words, newer);
	while (pid > 0 && waitpid(pid, &status, WNOHANG) == 0) {
		if (answers(argv[LAUNCH_MONITOR]))
			return 0;
		usleep(1000);
	}
	return WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status) ?: 1;
}

int main(int argc, char **argv)
{
	int words = memfd_create("qemu-stderr", MFD_CLOEXEC | MFD_ALLOW_SEALING), status;
	char said[LAUNCH_WORDS_MAX] = "";

	if (argc <= LAUNCH_QEMU) {
		fputs("domus-launch is started by domus-agentd\n", stderr);
		return 2;
	}
	if (ftruncate(words, LAUNCH_WORDS_MAX) < 0 || fcntl(words, F_ADD_SEALS, F_SEAL_GROW) < 0) {
		perror("domus-launch");
		return 1;
	}
	status = launch(argc, argv, words, false);
	take_words(words, said);
	if (status && strstr(said, "-runas: invalid option")) { /* QEMU 10 */
		status = launch(argc, argv, words, true);
		take_words(words, said);
	}
	fputs(said, stderr);
	return status;
}
