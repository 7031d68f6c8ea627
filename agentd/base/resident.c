/* SPDX-License-Identifier: Apache-2.0
 * Locked memory, and the score by which the OOM killer chooses. */
#include "resident.h"

#include <fcntl.h>
#include <link.h>
#include <malloc.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#define SCORE       "/proc/self/oom_score_adj"
#define SPARED      "-1000"
#define LARGE_BYTES (512 * 1024)

/* Under a limit, locking all future pages would make a later malloc fail. Capabilities can mislead here. */
static bool may_lock_all(void)
{
	struct rlimit limit;
	void *probe;
	size_t size;
	bool may;

	if (getrlimit(RLIMIT_MEMLOCK, &limit) < 0)
		return false;
	if (limit.rlim_cur == RLIM_INFINITY)
		return true;
	size = limit.rlim_cur + (size_t)getpagesize();
	probe = mmap(NULL, size, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
	if (probe == MAP_FAILED)
		return false;
	may = mlock2(probe, size, MLOCK_ONFAULT) == 0;
	munmap(probe, size);
	return may;
}

/* The code for a lost node runs rarely, and must not have to come from a disk then. */
static int load_program(struct dl_phdr_info *program, size_t size, void *ctx)
{
	(void)size, (void)ctx;
	for (const ElfW(Phdr) *p = program->dlpi_phdr; p < program->dlpi_phdr + program->dlpi_phnum;
	     p++)
		if (p->p_type == PT_LOAD && !(p->p_flags & PF_W))
			mlock((const char *)program->dlpi_addr + p->p_vaddr, p->p_memsz);
	return 1; /* the program is the first of the list; its libraries follow */
}

/*
 * Once a large block has been freed, glibc would take the next ones from the heap. What is touched
 * there stays locked after it is freed: that was half of an agent's memory.
 */
static void map_large_blocks(void)
{
	mallopt(M_MMAP_THRESHOLD, LARGE_BYTES);
	mallopt(M_TRIM_THRESHOLD, LARGE_BYTES);
}

bool resident_lock(void)
{
	map_large_blocks();
	if (!may_lock_all() || mlockall(MCL_CURRENT | MCL_FUTURE | MCL_ONFAULT) < 0)
		return false;
	dl_iterate_phdr(load_program, NULL);
	return true;
}

/* By raw system calls, for a child without a heap: see child_start.c. */
static bool set_score(const char *score, size_t len)
{
	long fd = syscall(SYS_openat, AT_FDCWD, SCORE, O_WRONLY | O_CLOEXEC);
	bool good = fd >= 0 && syscall(SYS_write, fd, score, len) > 0;

	if (fd >= 0)
		syscall(SYS_close, fd);
	return good;
}

bool resident_protect(void)
{
	return set_score(SPARED, strlen(SPARED));
}

/* The lowest score is the only one of its length, with its newline. */
void resident_expose(void)
{
	long fd = syscall(SYS_openat, AT_FDCWD, SCORE, O_RDONLY | O_CLOEXEC);
	char score[sizeof(SPARED)];

	if (fd < 0)
		return;
	if (syscall(SYS_read, fd, score, sizeof(score)) == (long)sizeof(score))
		set_score("0", 1);
	syscall(SYS_close, fd);
}
