/* SPDX-License-Identifier: Apache-2.0
 * A backup's files, as qemu-img checks and reads them. */
#include "kit/kit.h"

#include "backup/file_sums.h"
#include "backup_writer/nbd_sink.h"
#include "base/mem.h"

#include <errno.h>
#include <fcntl.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define SUMS   (FILE_SUMS_SHA256 | FILE_SUMS_GMAC)
#define BLOCK  ((size_t)QCOW2_BLOCK)
#define BLOCKS 41
#define SIZE   ((BLOCKS - 1) * BLOCK + 1536)

struct rig {
	char *dir;
	unsigned seed, n; /* @n backups are finished */
	char file[16], backing[16];
	struct disk_writer_options options;
	struct disk_writer *w;
	struct file_hasher *hasher;
	uint64_t in_order; /* bytes from the start of the file that were written once, in order */
	char disk[BLOCKS * BLOCK];
};

static int set_up(void **state)
{
	struct rig *r = *state = mem_new(struct rig);

	r->dir = kit_mkdir();
	r->options.file.size = SIZE;
	return chdir(r->dir);
}

static int tear_down(void **state)
{
	kit_rmdir(((struct rig *)*state)->dir);
	free(*state);
	return 0;
}

#define RUN(...) run((const char *const[]){ __VA_ARGS__, NULL })
static void run(const char *const *argv)
{
	int status = -1;
	pid_t pid;

	assert_int_equal(posix_spawnp(&pid, argv[0], NULL, NULL, (char *const *)argv, environ), 0);
	waitpid(pid, &status, 0);
	assert_int_equal(status, 0);
}

static size_t draw(struct rig *r, size_t below)
{
	return (size_t)rand_r(&r->seed) % below;
}

static FILE *open_log(unsigned number, const char *mode)
{
	char name[16];

	snprintf(name, sizeof(name), "%u.sums", number);
	return fopen(name, mode);
}

static int wrote(void *ctx, uint64_t at, size_t len)
{
	struct rig *r = ctx;

	if (at <= r->in_order)
		r->in_order = at + len;
	file_hasher_wrote(r->hasher, at, len);
	return 0;
}

static void begin(struct rig *r, enum disk_source source)
{
	struct disk_writer_options *o = &r->options;

	snprintf(r->backing, sizeof(r->backing), "%u", r->n - 1);
	snprintf(r->file, sizeof(r->file), "%u", r->n);
	o->source = source;
	o->file.fd = open(r->file, O_RDWR | O_CREAT | O_TRUNC, 0600);
	o->file.wrote = wrote;
	o->file.ctx = r;
	r->hasher = file_hasher_start(o->file.fd, SUMS);
	r->in_order = 0;
	o->file.backing = r->n ? r->backing : NULL;
	o->log = open_log(r->n, "w");
	o->sums = block_sums_new(howmany(o->file.size, BLOCK));
	for (unsigned i = 0; i < r->n; i++) {
		FILE *log = open_log(i, "r");

		assert_int_equal(source == DISK_CHANGED_BLOCKS ? block_sums_read_key(o->sums, log)
							       : block_sums_replay(o->sums, log),
				 0);
		fclose(log);
	}
	r->w = disk_writer_new(o);
}

static void check_file(const struct rig *r)
{
	struct file_sums written, read;

	assert_int_equal(file_hasher_finish(r->hasher, &written), 0);
	assert_int_equal(file_sums_read(AT_FDCWD, r->file, SUMS, &read, NULL), 0);
	assert_int_equal(written.bytes, read.bytes);
	assert_string_equal(written.sha256, read.sha256);
	assert_string_equal(written.gmac, read.gmac);
	RUN("qemu-img", "check", "-q", r->file);
}

/* Returns how many blocks were stored. */
static long finish(struct rig *r, int expected)
{
	long stored;

	assert_int_equal(disk_writer_finish(r->w), expected);
	stored = ftell(r->options.log) / 24;
	disk_writer_free(r->w);
	block_sums_free(r->options.sums);
	fclose(r->options.log);
	if (expected == 0)
		check_file(r);
	file_hasher_freep(&r->hasher);
	close(r->options.file.fd);
	r->n += expected == 0;
	return stored;
}

static void compare(const struct rig *r)
{
	int fd = creat("raw", 0600);

	assert_int_equal(write(fd, r->disk, SIZE), SIZE);
	close(fd);
	RUN("qemu-img", "compare", "-q", "-f", "raw", "-F", "qcow2", "raw", r->file);
}

static size_t length_of(size_t block)
{
	return MIN(BLOCK, SIZE - block * BLOCK);
}

/* To zeroes, to noise, or to something that compresses. Tells whether that is a change. */
static bool overwrite(struct rig *r, size_t block)
{
	const size_t noise[] = { 0, 1, draw(r, BLOCK), BLOCK };
	char data[BLOCK] = { 0 };
	bool changed;

	for (size_t i = noise[draw(r, ARRAY_SIZE(noise))]; i > 0; i--)
		data[BLOCK - i] = (char)draw(r, 256);
	changed = memcmp(r->disk + block * BLOCK, data, length_of(block)) != 0;
	memcpy(r->disk + block * BLOCK, data, length_of(block));
	return changed;
}

static void send_blocks(struct rig *r, const bool *changed)
{
	for (size_t i = 0; i < BLOCKS; i++) {
		size_t block = i * 17 % BLOCKS, at = block * BLOCK;

		if (r->options.source == DISK_CHANGED_BLOCKS && !changed[block])
			continue;
		assert_false(disk_writer_has(r->w, at, 1));
		disk_writer_write(r->w, at, r->disk + at, length_of(block));
		assert_true(disk_writer_has(r->w, at, length_of(block)));
		disk_writer_write(r->w, at, NULL, length_of(block));
	}
}

static void send_extents(struct rig *r)
{
	for (size_t at = 0, len; at < SIZE; at += len) {
		len = r->disk[at] ? 1 + draw(r, 2 * BLOCK) : 1;
		len = MIN(len, SIZE - at);
		if (r->disk[at])
			disk_writer_write(r->w, at, r->disk + at, len);
	}
}

static void test_a_chain_stores_exactly_what_has_changed(void **state)
{
	struct rig *r = *state;

	while (r->n < 24) {
		bool changed[BLOCKS];
		long changes = 0;

		for (size_t i = 0; i < BLOCKS; i++)
			changes += changed[i] = r->n % 5 != 4 && draw(r, 2) && overwrite(r, i);
		r->options.file.compress = r->n % 2;
		r->options.file.least_bytes = draw(r, SIZE / 2);
		begin(r, (enum disk_source)(r->n % 3));
		if (r->options.source == DISK_EXTENTS)
			send_extents(r);
		else
			send_blocks(r, changed);
		assert_int_equal(finish(r, 0), changes);
		compare(r);
	}
}

static void test_any_guess_gives_a_file_of_the_same_size(void **state)
{
	struct rig *r = *state;
	const size_t stored = 6;
	struct stat st;

	for (size_t i = 0; i < stored * BLOCK; i++)
		r->disk[i] = (char)draw(r, 256);
	for (size_t guess = 0; guess < stored + 5; guess++) {
		r->n = 0;
		r->options.file.least_bytes = guess * BLOCK;
		begin(r, DISK_ALL_BLOCKS);
		send_blocks(r, NULL);
		assert_int_equal(finish(r, 0), stored);
		compare(r);
		assert_int_equal(stat(r->file, &st), 0);
		assert_int_equal(st.st_size, (stored + 5) * BLOCK);
		assert_true(guess > stored || r->in_order > guess * BLOCK);
	}
}

/* Its L1 table takes two clusters, and thousands of blocks share one. */
static void test_a_large_disk(void **state)
{
	struct rig *r = *state;

	r->options.file = (struct qcow2_options){ .size = 5ull << 40, .compress = true };
	memset(r->disk, 7, BLOCK);
	begin(r, DISK_CHANGED_BLOCKS);
	for (size_t i = 0; i < 9000; i++)
		disk_writer_write(r->w, (5000ull << 30) + i * BLOCK, r->disk, BLOCK);
	finish(r, 0);
	RUN("qemu-io", "-rc", "read -qP 7 5120510M 4M", "-c", "read -qP 0 904G 4M", r->file);
}

static void test_wrong_writes_fail_the_backup(void **state)
{
	static const struct {
		uint64_t at, len;
		enum disk_source source;
		int result;
	} cases[] = {
		{ 2 * BLOCK, SIZE - 2 * BLOCK, DISK_ALL_BLOCKS, -ENODATA },
		{ BLOCK, 512, DISK_CHANGED_BLOCKS, -EINVAL },
		{ 512, BLOCK - 512, DISK_CHANGED_BLOCKS, -EINVAL },
		{ BLOCK, -BLOCK, DISK_CHANGED_BLOCKS, -EINVAL },
		{ 512, 512, DISK_EXTENTS, -EINVAL },
		{ SIZE, 512, DISK_EXTENTS, -EINVAL },
	};
	struct rig *r = *state;

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		begin(r, cases[i].source);
		disk_writer_write(r->w, 0, NULL, BLOCK);
		disk_writer_write(r->w, cases[i].at, NULL, cases[i].len);
		finish(r, cases[i].result);
	}
}

static void test_a_full_repository_fails_the_backup(void **state)
{
	struct rig *r = *state;

	assert_int_equal(symlink("/dev/full", "0"), 0);
	r->disk[0] = 1;
	begin(r, DISK_ALL_BLOCKS);
	assert_int_equal(disk_writer_write(r->w, 0, r->disk, SIZE), -ENOSPC);
	assert_false(disk_writer_has(r->w, 0, BLOCK));
	finish(r, -ENOSPC);
}

static void test_damaged_logs_are_refused(void **state)
{
	struct block_sums *sums = block_sums_new(BLOCKS);
	char bytes[40] = { [23] = BLOCKS };

	(void)state;
	for (size_t len = 1; len <= sizeof(bytes); len++) {
		FILE *log = fmemopen(bytes, len, "r");

		assert_int_equal(block_sums_replay(sums, log) == 0, len == 16);
		fclose(log);
	}
	block_sums_free(sums);
}

/* Each is for 4 GiB at the end of the address space. */
static void test_bad_requests(void **state)
{
	static const int served[] = { 0, 0, 0, -EPROTO, -EPROTO, -EPROTO, 0, -EPROTO };
	struct rig *r = *state;

	for (size_t type = 0; type < ARRAY_SIZE(served); type++) {
		uint8_t request[28] = { 0x25, 0x60, 0x95, 0x13, [7] = (uint8_t)type },
			answer[200] = { 0 };
		bool answered = type == 0 || type == 6;
		int pair[2];

		memset(request + 16, 0xff, 12);
		socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
		assert_int_equal(write(pair[0], request, sizeof(request)), sizeof(request));
		shutdown(pair[0], SHUT_WR);
		begin(r, DISK_ALL_BLOCKS);
		assert_int_equal(nbd_sink_serve(pair[1], r->w, SIZE), served[type]);
		assert_int_equal(read(pair[0], answer, sizeof(answer)), 152 + 16 * answered);
		assert_int_equal(answer[159], answered ? 5 : 0);
		finish(r, type == 6 ? -EINVAL : -ENODATA);
		close(pair[0]);
		close(pair[1]);
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_a_chain_stores_exactly_what_has_changed),
		TEST(test_any_guess_gives_a_file_of_the_same_size),
		TEST(test_a_large_disk),
		TEST(test_wrong_writes_fail_the_backup),
		TEST(test_a_full_repository_fails_the_backup),
		TEST(test_damaged_logs_are_refused),
		TEST(test_bad_requests),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
