/* SPDX-License-Identifier: Apache-2.0
 * The writer's own calls move pages to the disk. A thread flushes the disk's cache meanwhile. */
#include "writeback.h"

#include "base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdlib.h>
#include <unistd.h>

#define STEP          (UINT64_C(4) << 20)
#define SYNC_STEP     (8 * STEP)
#define UNWRITTEN_MAX (16 * STEP) /* a repository of 3 MB/s takes that before it counts as hung */

struct writeback {
	int fd;
	uint64_t started; /* bytes from the start whose writeback has begun */
	pthread_t thread;
	bool has_thread;

	pthread_mutex_t lock; /* for all below */
	pthread_cond_t changed;
	bool is_due, ending;
	int error; /* the thread's; it ends after one */
};

static void *sync_when_due(void *writeback)
{
	struct writeback *w = writeback;

	pthread_mutex_lock(&w->lock);
	while (!w->ending && !w->error) {
		int r;

		if (!w->is_due) {
			pthread_cond_wait(&w->changed, &w->lock);
			continue;
		}
		w->is_due = false;
		pthread_mutex_unlock(&w->lock);
		r = fdatasync(w->fd) < 0 ? -errno : 0;
		pthread_mutex_lock(&w->lock);
		w->error = r;
	}
	pthread_mutex_unlock(&w->lock);
	return NULL;
}

/* Without its thread, the owner's sync only takes longer. */
struct writeback *writeback_start(int fd)
{
	struct writeback *w = mem_new(struct writeback);

	w->fd = fd;
	pthread_mutex_init(&w->lock, NULL);
	pthread_cond_init(&w->changed, NULL);
	w->has_thread = pthread_create(&w->thread, NULL, sync_when_due, w) == 0;
	return w;
}

/* Returns the error of an earlier sync. */
static int request_sync(struct writeback *w)
{
	int r;

	pthread_mutex_lock(&w->lock);
	w->is_due = true;
	r = w->error;
	pthread_cond_signal(&w->changed);
	pthread_mutex_unlock(&w->lock);
	return r;
}

int writeback_advance(struct writeback *w, uint64_t end)
{
	uint64_t at = w->started;

	if (end <= at + STEP)
		return 0;
	w->started += STEP;
	if (sync_file_range(w->fd, (off_t)at, STEP, SYNC_FILE_RANGE_WRITE) < 0)
		return -errno;
	if (at >= UNWRITTEN_MAX && sync_file_range(w->fd, (off_t)(at - UNWRITTEN_MAX), STEP,
						   SYNC_FILE_RANGE_WAIT_BEFORE) < 0)
		return -errno;
	return w->started % SYNC_STEP ? 0 : request_sync(w);
}

int writeback_finish(struct writeback *w)
{
	if (w->has_thread) {
		pthread_mutex_lock(&w->lock);
		w->ending = true;
		pthread_cond_signal(&w->changed);
		pthread_mutex_unlock(&w->lock);
		pthread_join(w->thread, NULL);
		w->has_thread = false;
	}
	return w->error;
}

void writeback_freep(struct writeback **writeback)
{
	struct writeback *w = TAKE_PTR(*writeback);

	if (!w)
		return;
	writeback_finish(w);
	pthread_cond_destroy(&w->changed);
	pthread_mutex_destroy(&w->lock);
	free(w);
}
