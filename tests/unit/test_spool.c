/* SPDX-License-Identifier: Apache-2.0
 * An upload becomes complete only with all its own bytes, in order. A refusal loses nothing, and
 * expiry deletes only uploads. */
#include "kit/kit.h"

#include "base/mem.h"
#include "base/temp.h"
#include "spool/spool.h"

#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

struct fixture {
	struct temp top;
	int directory;
};

static int setup(void **state)
{
	struct fixture *f = mem_new(struct fixture);

	assert_int_equal(temp_open(&f->top, "/tmp", "test-spool"), 0);
	f->directory = spool_open(f->top.path, "anna", NULL);
	*state = f;
	return f->directory < 0;
}

static int teardown(void **state)
{
	_cleanup_(mem_freep) struct fixture *f = *state;

	close(f->directory);
	temp_close(&f->top);
	return 0;
}

static int receive(struct fixture *f, int file, struct spooled *u, const char *data)
{
	int ends[2], rc;

	assert_int_equal(pipe(ends), 0);
	dprintf(ends[1], "%s", data);
	close(ends[1]);
	rc = spool_receive(f->directory, file, ends[0], u, NULL);
	close(ends[0]);
	return rc;
}

static int put_piece(struct fixture *f, struct spooled u, const char *data)
{
	int file = spool_begin(f->directory, &u, NULL);

	return file < 0 ? file : receive(f, file, &u, data);
}

static int put(struct fixture *f, const char *name, uint64_t at, uint64_t size, const char *data)
{
	struct spooled u = { .size = size, .received = at };

	STRCPY(u.name, name);
	return put_piece(f, u, data);
}

static void expect_content(struct fixture *f, const char *name, const char *data)
{
	int fd = openat(f->directory, name, O_RDONLY);
	char text[64] = "";

	assert_int_equal(read(fd, text, sizeof(text) - 1), strlen(data));
	assert_string_equal(text, data);
	close(fd);
}

static void test_pieces(void **state)
{
	struct fixture *f = *state;
	struct spooled u;

	assert_int_equal(put(f, "a.iso", 3, 6, "def"), -ENOENT);
	assert_int_equal(put(f, "a.iso", 0, 6, "abc"), 0);
	assert_int_equal(faccessat(f->directory, "a.iso", F_OK, 0), -1);
	assert_int_equal(put(f, "a.iso", 2, 6, "x"), -EINVAL);
	assert_int_equal(put(f, "a.iso", 4, 6, "x"), -EINVAL);
	assert_int_equal(put(f, "a.iso", 3, 7, "x"), -EINVAL);
	assert_int_equal(put(f, "a.iso", 3, 6, "def and more"), 0);
	assert_int_equal(put(f, "a.iso", 6, 6, "x"), -EINVAL);
	assert_int_equal(put(f, "a.iso", 0, UINT64_C(1) << 50, "x"), -ENOSPC);
	assert_int_equal(spool_find(f->directory, "a.iso", &u, NULL), 0);
	assert_true(u.complete && u.size == 6);
	expect_content(f, "a.iso", "abcdef");
}

static void test_two_senders(void **state)
{
	struct spooled first = { .name = "a", .size = 4 };
	struct fixture *f = *state;
	int file = spool_begin(f->directory, &first, NULL);

	assert_int_equal(put(f, "a", 1, 4, "x"), -EBUSY);
	assert_int_equal(put(f, "a", 0, 4, "ne"), 0);
	assert_int_equal(receive(f, file, &first, "old!"), -EINVAL);
	assert_int_equal(put(f, "a", 2, 4, "w!"), 0);
	expect_content(f, "a", "new!");
}

static void test_senders_in_step(void **state)
{
	struct spooled first = { .name = "1.a", .size = 4, .id = 1 },
		       second = { .name = "1.a", .size = 4, .id = UINT32_MAX }, u;
	struct fixture *f = *state;
	struct err err;

	assert_int_equal(put_piece(f, first, "ol"), 0);
	assert_int_equal(put_piece(f, second, "ne"), 0);
	assert_int_equal(spool_find(f->directory, "1.a", &u, NULL), 0);
	assert_int_equal(u.id, second.id);
	first.received = second.received = 2;
	assert_int_equal(put_piece(f, first, "d!"), -EINVAL);
	assert_int_equal(put(f, "1.a", 2, 4, "xx"), -EINVAL);
	assert_int_equal(put_piece(f, second, "w!"), 0);
	assert_int_equal(spool_begin(f->directory, &first, &err), -EINVAL);
	assert_non_null(strstr(err.text, "another sender's file"));
	expect_content(f, "1.a", "new!");
}

static void test_number_and_expiry(void **state)
{
	struct fixture *f = *state;
	spooled_list left = { 0 };
	char name[16];

	for (int i = 0; i <= SPOOL_UPLOADS_MAX; i++) {
		snprintf(name, sizeof(name), "%d", i);
		assert_int_equal(put(f, name, 0, 1 + i % 2, "x"),
				 i < SPOOL_UPLOADS_MAX ? 0 : -ENOSPC);
	}
	close(openat(f->top.lock, "foreign", O_CREAT | O_WRONLY, 0600));
	spool_expire(f->top.path, time(NULL));
	expect_content(f, "0", "x");
	spool_expire(f->top.path, time(NULL) + SPOOL_KEEP_S + 1);
	spool_list(f->directory, &left);
	assert_int_equal(left.n, 0);
	assert_int_equal(faccessat(f->top.lock, "foreign", F_OK, 0), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_pieces, setup, teardown),
		cmocka_unit_test_setup_teardown(test_two_senders, setup, teardown),
		cmocka_unit_test_setup_teardown(test_senders_in_step, setup, teardown),
		cmocka_unit_test_setup_teardown(test_number_and_expiry, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
