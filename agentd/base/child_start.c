/* SPDX-License-Identifier: Apache-2.0
 * Forks without the heap, whose page tables take 12 ms to copy and free in an agent with 3,000
 * guests. posix_spawn would hold up the loop until the program has been read from its disk.
 *
 * The child has its plan in a mapping of its own, and makes only raw system calls: the dynamic
 * linker or a preloaded library could use the heap in any other. */
#include "child_start.h"
#include "resident.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/filter.h>
#include <linux/sched.h>
#include <linux/seccomp.h>
#include <signal.h>
#include <stdint.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#define SIGSET_BYTES ((size_t)NSIG / 8) /* the kernel's set is smaller than libc's */

/* Without @base it only counts. */
struct arena {
	char *base;
	size_t used;
};

static void *keep(struct arena *a, const void *data, size_t size)
{
	void *copy = a->base ? memcpy(a->base + a->used, data, size) : NULL;

	a->used += roundup(size, sizeof(void *));
	return copy;
}

static const char *const *keep_words(struct arena *a, const char *const *words)
{
	const char **copy;
	size_t n = 0;

	while (words[n])
		n++;
	copy = keep(a, words, (n + 1) * sizeof(*words));
	for (size_t i = 0; i < n; i++) {
		const char *word = keep(a, words[i], strlen(words[i]) + 1);

		if (copy)
			copy[i] = word;
	}
	return copy;
}

static const struct sock_fprog *keep_filter(struct arena *a, const struct sock_fprog *filter)
{
	struct sock_fprog copy = *filter;

	copy.filter = keep(a, filter->filter, filter->len * sizeof(*filter->filter));
	return keep(a, &copy, sizeof(copy));
}

static struct child_plan keep_plan(struct arena *a, const struct child_plan *plan)
{
	struct child_plan copy = *plan;

	copy.argv = keep_words(a, plan->argv);
	copy.env = keep_words(a, plan->env);
	copy.fds = keep(a, plan->fds, plan->n_fds * sizeof(*plan->fds));
	copy.filter = plan->filter ? keep_filter(a, plan->filter) : NULL;
	return copy;
}

static void default_signals(void)
{
	static const long zeroes[8]; /* SIG_DFL as an action, and no signal as a set */

	for (int signo = 1; signo < NSIG; signo++)
		syscall(SYS_rt_sigaction, signo, zeroes, NULL, SIGSET_BYTES);
	syscall(SYS_rt_sigprocmask, SIG_SETMASK, zeroes, NULL, SIGSET_BYTES);
}

/* First all out of the way (a descriptor may stand where another must go), then into place. */
static long place_fds(const struct child_plan *p)
{
	for (size_t i = 0; i < p->n_fds; i++) {
		p->fds[i] = (int)syscall(SYS_fcntl, p->fds[i], F_DUPFD, p->n_fds);
		if (p->fds[i] < 0)
			return -1;
	}
	for (size_t i = 0; i < p->n_fds; i++)
		if (syscall(SYS_dup3, p->fds[i], i, 0) < 0)
			return -1;
	return syscall(SYS_close_range, p->n_fds, ~0U, 0);
}

static long confine(const struct sock_fprog *filter)
{
	return filter ? syscall(SYS_prctl, PR_SET_SECCOMP, (long)SECCOMP_MODE_FILTER, filter) : 0;
}

[[noreturn]] static void run(const struct child_plan *p)
{
	static const char text[] = "cannot run the program\n";

	syscall(SYS_setsid);
	resident_expose();
	default_signals();
	if (place_fds(p) == 0 && syscall(SYS_chdir, "/") == 0 && confine(p->filter) == 0)
		syscall(SYS_execve, p->argv[0], p->argv, p->env);
	syscall(SYS_write, STDERR_FILENO, text, sizeof(text) - 1);
	syscall(SYS_exit_group, 127);
	__builtin_trap();
}

/* A child that is born in a frozen cgroup runs no instruction, and nobody waits for it (rule G5). */
static pid_t fork_into(int cgroup)
{
	struct clone_args args = { .flags = CLONE_INTO_CGROUP,
				   .exit_signal = SIGCHLD,
				   .cgroup = (unsigned int)cgroup };

	return cgroup < 0 ? _Fork() : (pid_t)syscall(SYS_clone3, &args, sizeof(args));
}

/* Only for this fork: the libraries' own children need the heap. */
static pid_t fork_without(char *heap, int cgroup)
{
	char *from = heap + -(uintptr_t)heap % (uintptr_t)getpagesize(), *end = sbrk(0);
	size_t size = end > from ? (size_t)(end - from) : 0;
	pid_t pid;
	int error;

	syscall(SYS_madvise, from, size, MADV_DONTFORK); /* binds the symbol for the child */
	pid = fork_into(cgroup);
	if (pid == 0)
		return 0;
	error = errno;
	syscall(SYS_madvise, from, size, MADV_DOFORK);
	errno = error;
	return pid;
}

pid_t child_start(const struct child_plan *plan, char *heap)
{
	struct arena count = { 0 }, a = { 0 };
	struct child_plan copy;
	pid_t pid;

	keep_plan(&count, plan);
	a.base = mmap(NULL, count.used, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	if (!a.base || a.base == MAP_FAILED)
		return -1;
	copy = keep_plan(&a, plan);
	pid = fork_without(heap, copy.cgroup);
	if (pid == 0)
		run(&copy);
	munmap(a.base, count.used);
	return pid;
}
