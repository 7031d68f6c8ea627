/* SPDX-License-Identifier: Apache-2.0
 * An error that only the thread's sync is told of must reach the writer. */
#include "kit/kit.h"

#include "backup_writer/writeback.h"
#include "base/mem.h"

#include <errno.h>
#include <sched.h>
#include <semaphore.h>
#include <sys/mman.h>
#include <unistd.h>

#define MIB (UINT64_C(1) << 20)

static sem_t syncing, may_return;
static int sync_error;

int __wrap_fdatasync(int fd);
int __wrap_fdatasync(int fd)
{
	(void)fd;
	sem_post(&syncing);
	sem_wait(&may_return);
	errno = sync_error;
	return sync_error ? -1 : 0;
}

/* Returns while the thread's first sync hangs, which must not have stopped the writer. */
static struct writeback *write_beside_sync(int fd, int error)
{
	struct writeback *w = writeback_start(fd);

	sync_error = error;
	sem_init(&syncing, 0, 0);
	sem_init(&may_return, 0, 0);
	for (uint64_t end = MIB; end <= 40 * MIB; end += MIB)
		assert_int_equal(writeback_advance(w, end), 0);
	sem_wait(&syncing);
	assert_int_equal(writeback_advance(w, 48 * MIB), 0);
	sem_post(&may_return);
	return w;
}

static void test_the_end_reports_the_result_of_a_sync(void **state)
{
	static const int errors[] = { 0, EIO };
	int fd = memfd_create("file", 0);

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(errors); i++) {
		_cleanup_(writeback_freep) struct writeback *w = write_beside_sync(fd, errors[i]);

		assert_int_equal(writeback_finish(w), -errors[i]);
	}
	close(fd);
}

/* A full NFS server must not take the rest of the disk to fail the backup. */
static void test_a_failed_sync_stops_the_writer(void **state)
{
	int fd = memfd_create("file", 0), r = 0;
	_cleanup_(writeback_freep) struct writeback *w = write_beside_sync(fd, ENOSPC);

	(void)state;
	for (uint64_t end = 49 * MIB; r == 0; end += MIB) {
		r = writeback_advance(w, end);
		sched_yield();
	}
	assert_int_equal(r, -ENOSPC);
	assert_int_equal(writeback_finish(w), -ENOSPC);
	close(fd);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_the_end_reports_the_result_of_a_sync),
		cmocka_unit_test(test_a_failed_sync_stops_the_writer),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
