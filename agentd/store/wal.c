/* SPDX-License-Identifier: Apache-2.0
 * SQLite's log, looked at without SQLite: https://www.sqlite.org/fileformat2.html#walformat */
#include "wal.h"

#include "base/mem.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdint.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define HEADER_SIZE	32
#define FRAME_HEAD_SIZE 24
#define MAGIC		0x377f0682 /* the lowest bit: sums are of big-endian words */
#define PAGE_MIN	512
#define PAGE_MAX	65536

struct wal {
	int fd;
	bool big;
	uint32_t page, salt[2], sum[2];
	unsigned char frame[FRAME_HEAD_SIZE + PAGE_MAX];
};

static uint32_t word(const unsigned char *p, bool big)
{
	if (!big)
		return (uint32_t)p[3] << 24 | (uint32_t)p[2] << 16 | (uint32_t)p[1] << 8 | p[0];
	return (uint32_t)p[0] << 24 | (uint32_t)p[1] << 16 | (uint32_t)p[2] << 8 | p[3];
}

/* Goes on from what is in @sum; @len is a multiple of eight. */
static void sum_up(const struct wal *w, const unsigned char *p, size_t len, uint32_t sum[2])
{
	for (size_t i = 0; i < len; i += 8) {
		sum[0] += word(p + i, w->big) + sum[1];
		sum[1] += word(p + i + 4, w->big) + sum[0];
	}
}

static bool same(const unsigned char *p, const uint32_t v[2])
{
	return word(p, true) == v[0] && word(p + 4, true) == v[1];
}

static bool take_header(struct wal *w, const unsigned char *h)
{
	uint32_t magic = word(h, true);

	w->big = magic & 1;
	w->page = word(h + 8, true);
	w->salt[0] = word(h + 16, true);
	w->salt[1] = word(h + 20, true);
	w->sum[0] = w->sum[1] = 0;
	sum_up(w, h, 24, w->sum);
	return (magic & ~1u) == MAGIC && w->page >= PAGE_MIN && w->page <= PAGE_MAX &&
	       (w->page & (w->page - 1)) == 0 && same(h + 24, w->sum);
}

static bool read_frame(struct wal *w, uint64_t n)
{
	size_t size = FRAME_HEAD_SIZE + w->page;

	return pread(w->fd, w->frame, size, (off_t)(HEADER_SIZE + n * size)) == (ssize_t)size;
}

/* Of this log, and not left over from the one that was in the same place before. */
static bool is_ours(const struct wal *w)
{
	return same(w->frame + 8, w->salt);
}

/* The last one of a write says how many pages the database has then. */
static bool ends_write(const struct wal *w)
{
	return is_ours(w) && word(w->frame + 4, true) != 0;
}

static bool frame_is_good(struct wal *w)
{
	uint32_t sum[2] = { w->sum[0], w->sum[1] };

	sum_up(w, w->frame, 8, sum);
	sum_up(w, w->frame + FRAME_HEAD_SIZE, w->page, sum);
	if (!is_ours(w) || !same(w->frame + 16, sum))
		return false;
	memcpy(w->sum, sum, sizeof(sum));
	return true;
}

/* Index of the first frame that is not good, and how many writes end there or behind it. */
static uint64_t first_broken(struct wal *w, unsigned int *ret_ends)
{
	uint64_t n = 0, broken;

	while (read_frame(w, n) && frame_is_good(w))
		n++;
	broken = n;
	for (*ret_ends = 0; read_frame(w, n); n++)
		*ret_ends += ends_write(w);
	return broken;
}

static int inspect(struct wal *w, const char *path, struct err *ret_err)
{
	static const unsigned char zeroes[HEADER_SIZE];
	unsigned char header[HEADER_SIZE];
	unsigned int ends;
	uint64_t broken;

	if (pread(w->fd, header, sizeof(header), 0) != sizeof(header) ||
	    memcmp(header, zeroes, sizeof(zeroes)) == 0)
		return 0;
	if (!take_header(w, header))
		return err_set(ret_err, -EUCLEAN, "%s is damaged (its head has changed by itself)", path);
	broken = first_broken(w, &ends);
	if (ends > 1)
		return err_set(ret_err, -EUCLEAN, "%s is damaged (frame %" PRIu64 " has changed by itself)",
			       path, broken);
	return 0;
}

int wal_inspect(const char *path, struct err *ret_err)
{
	struct wal *w;
	int r;

	w = mem_new(struct wal);
	w->fd = open(path, O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	if (w->fd < 0 && errno != ENOENT)
		r = err_set(ret_err, -errno, "%s: cannot be opened: %s", path, strerror(errno));
	else
		r = w->fd < 0 ? 0 : inspect(w, path, ret_err);
	if (w->fd >= 0)
		close(w->fd);
	mem_freep(&w);
	return r;
}
