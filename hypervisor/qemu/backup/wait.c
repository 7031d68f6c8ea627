/* SPDX-License-Identifier: Apache-2.0
 * Waiting with limits: for descriptors, and for children that may hang in a file system. */
#include "worker.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/pidfd.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <time.h>

#define LOOK_MS 500
#define CLEAN_S 2 /* a migration may be waiting */

struct words keep_words(const char *fmt, ...)
{
	struct words w;
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(w.text, sizeof(w.text), fmt, ap);
	va_end(ap);
	return w;
}

json_t *keep_next(const json_t *list, const json_t *item)
{
	size_t i = 0;

	while (item && json_array_get(list, i++) != item)
		continue;
	return json_array_get(list, i);
}

bool keep_fail(struct keep *k, const char *fmt, ...)
{
	struct words w;
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(w.text, sizeof(w.text), fmt, ap);
	va_end(ap);
	if (!k->err.code)
		err_set(&k->err, -EIO, "%s", w.text);
	return false;
}

int64_t keep_now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

int keep_wait(struct keep *k, int fd, int64_t ms)
{
	struct pollfd fds[] = { { fd, POLLIN, 0 }, { k->cleans ? -1 : KEEPER_LINE, POLLIN, 0 } };

	if (ms <= 0 || poll(fds, ARRAY_SIZE(fds), (int)ms) <= 0)
		return 0;
	if (!fds[1].revents)
		return 1;
	keep_fail(k, "it was cancelled");
	return -1;
}

static struct words read_words(int fd)
{
	struct words w = { "" };

	if (pread(fd, w.text, sizeof(w.text) - 1, 0) < 0)
		w.text[0] = '\0';
	return w;
}

static struct words read_io(pid_t pid)
{
	int fd = open(FMT("/proc/%d/io", pid), O_RDONLY | O_CLOEXEC);
	struct words counts = read_words(fd);

	close(fd);
	return counts;
}

static unsigned removals(const struct keep *k)
{
	return k->removals ? *k->removals : 0;
}

static int limit_s(const struct keep *k)
{
	return k->cleans ? CLEAN_S : removals(k) % 2 ? REMOVE_S : STALL_S;
}

/*
 * Progress is a change in the kernel's count of reads and writes, or a removed file. qemu-img's sockets
 * count only at its server.
 */
bool keep_await(struct keep *k, pid_t pid, int fd)
{
	int64_t moved = keep_now_ms();
	int limit = limit_s(k);
	struct words before = { "" };
	int r;

	while (!(r = keep_wait(k, fd, LOOK_MS))) {
		struct words now = keep_words("%u%s%s", removals(k), read_io(pid).text,
					      read_io(k->servers[0].pid).text);

		if (strcmp(now.text, before.text)) {
			moved = keep_now_ms();
			limit = limit_s(k);
		} else if (keep_now_ms() - moved >= limit * 1000L) {
			break;
		}
		before = now;
	}
	return r > 0 || keep_fail(k, "nothing could be read or written for %d s", limit);
}

static bool await_end(struct keep *k, pid_t pid)
{
	int fd = pidfd_open(pid, 0);
	bool ended = keep_await(k, pid, fd);

	if (!ended && kill(pid, SIGKILL) == 0)
		poll(&(struct pollfd){ fd, POLLIN, 0 }, 1, LOOK_MS);
	close(fd);
	return ended;
}

bool keep_reap(struct keep *k, pid_t pid, int words)
{
	struct words said;
	int status = -1;

	if (pid < 0 || !await_end(k, pid))
		return false;
	waitpid(pid, &status, 0);
	said = read_words(words);
	said.text[strcspn(said.text, "\n")] = '\0';
	return !status ||
	       keep_fail(k, "%s", said.text[0] ? said.text : "a file could not be written");
}

/* A child that hangs must not hold the monitor, which takes one client at a time. */
pid_t keep_fork(struct keep *k)
{
	pid_t pid = fork();

	if (pid < 0)
		keep_fail(k, "fork: %s", strerror(errno));
	if (pid == 0) {
		prctl(PR_SET_PDEATHSIG, SIGKILL);
		close(k->monitor);
	}
	return pid;
}

static bool run_apart(struct keep *k, bool (*fn)(struct keep *k))
{
	int words = memfd_create("words", MFD_CLOEXEC);
	pid_t pid = keep_fork(k);
	FILE *f = fdopen(words, "r+");
	bool good;

	if (pid == 0) {
		good = fn(k);
		if (good)
			json_dumpf(k->manifest, f, 0);
		else
			fputs(k->err.text, f);
		_exit(fflush(f) || !good);
	}
	good = keep_reap(k, pid, words);
	if (good) {
		rewind(f);
		json_decref(k->manifest);
		k->manifest = json_loadf(f, 0, NULL);
	}
	fclose(f);
	return good;
}

bool keep_apart(struct keep *k, bool (*fn)(struct keep *k))
{
	void *shared = mmap(NULL, sizeof(*k->removals), PROT_READ | PROT_WRITE,
			    MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	bool good;

	if (shared == MAP_FAILED)
		return keep_fail(k, "mmap: %s", strerror(errno));
	k->removals = shared;
	good = run_apart(k, fn);
	k->removals = NULL;
	munmap(shared, sizeof(*k->removals));
	return good;
}

bool keep_run(struct keep *k, const char *const *argv, struct words *ret_output)
{
	int words = memfd_create("words", MFD_CLOEXEC);
	pid_t pid = keep_fork(k);
	bool good;

	if (pid == 0) {
		dup2(words, STDOUT_FILENO);
		dup2(words, STDERR_FILENO);
		execvp(argv[0], (char *const *)argv);
		fprintf(stderr, "cannot run %s: apt-get install qemu-utils", argv[0]);
		_exit(1);
	}
	good = keep_reap(k, pid, words);
	if (good && ret_output)
		*ret_output = read_words(words);
	close(words);
	return good;
}
