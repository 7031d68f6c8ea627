/* SPDX-License-Identifier: Apache-2.0
 * The file of an exported ledger: what is written is read back, and nothing else is. */
#include "kit/kit.h"

#include "base/mem.h"
#include "cli/cluster/export_file.h"

#include <dirent.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define STATE	 "{\"model\":{\"cluster\":\"lab\"},\"origins\":[18446744073709551615]}"
#define SNAPSHOT "0102030405"

struct fixture {
	char *dir, *path;
	struct export_head head;
};

static int setup(void **state)
{
	struct fixture *f = mem_new(struct fixture);

	f->dir = kit_mkdir();
	f->path = kit_path(f->dir, "x.json");
	f->head = (struct export_head){
		.cluster = "lab", .cluster_id = "c1", .node = "n1", .current = true, .time_us = 5000000, .index = 40, .term = 3,
		/* sha256sum of STATE */
		.digest = "213273c88027f9fbdf696dec5ae0d4513d02cc0cf82a44869f3a5f0e423131cb",
	};
	*state = f;
	return 0;
}

static int teardown(void **state)
{
	struct fixture *f = *state;

	kit_rmdir(f->dir);
	mem_freep(&f->path);
	mem_freep(&f);
	return 0;
}

static void write_file(struct fixture *f)
{
	struct export_file *x;
	struct err err;

	assert_int_equal(export_create(f->path, &f->head, &x, &err), 0);
	export_hex(x, "0102");
	export_hex(x, "030405");
	export_state(x, STATE, 10);
	export_state(x, STATE + 10, sizeof(STATE) - 1 - 10);
	assert_int_equal(export_finish(x, &err), 0);
}

static char *slurp(const char *path, size_t *ret_len)
{
	FILE *f = fopen(path, "r");
	char *text = mem_alloc0(8192);

	*ret_len = fread(text, 1, 8191, f);
	fclose(f);
	return text;
}

static void put(const char *path, const char *text, size_t len)
{
	FILE *f = fopen(path, "w");

	assert_int_equal(fwrite(text, 1, len, f), len);
	fclose(f);
}

/* As it looks, and who may read it: it holds passwords. Nothing else is left in the folder. */
static void test_written(void **state)
{
	struct fixture *f = *state;
	struct dirent *e;
	struct stat st;
	char *text;
	size_t len;
	int n = 0;
	DIR *dir;

	write_file(f);
	assert_int_equal(stat(f->path, &st), 0);
	assert_int_equal(st.st_mode & 0777, 0600);
	text = slurp(f->path, &len);
	kit_golden("export_file.txt", text);
	mem_freep(&text);
	dir = opendir(f->dir);
	while ((e = readdir(dir)))
		n += e->d_name[0] != '.';
	closedir(dir);
	assert_int_equal(n, 1);
}

static void test_read_back(void **state)
{
	struct fixture *f = *state;
	struct export_content c;
	struct err err = { 0 };

	write_file(f);
	if (export_read(f->path, &c, &err) < 0)
		fail_msg("%s", err.text);
	assert_string_equal(c.snapshot, SNAPSHOT);
	assert_string_equal(c.head.cluster, "lab");
	assert_string_equal(c.head.node, "n1");
	assert_string_equal(c.head.digest, f->head.digest);
	assert_true(c.head.current);
	assert_int_equal(c.head.index, 40);
	assert_int_equal(c.head.term, 3);
	assert_int_equal(c.head.time_us, 5000000);
	export_content_free(&c);
}

/* An agent that has no name for itself or its cluster yet, or that has applied nothing, is exported too. */
static void test_any_head(void **state)
{
	struct fixture *f = *state;
	const struct export_head full = f->head;
	struct export_content c;
	struct err err = { 0 };

	for (unsigned lacks = 0; lacks < 1u << 5; lacks++) {
		f->head.cluster = lacks & 1 ? "" : full.cluster;
		f->head.cluster_id = lacks & 2 ? "" : full.cluster_id;
		f->head.node = lacks & 4 ? "" : full.node;
		f->head.index = lacks & 8 ? 0 : full.index;
		f->head.current = !(lacks & 16);
		write_file(f);
		if (export_read(f->path, &c, &err) < 0)
			fail_msg("%s", err.text);
		assert_string_equal(c.head.cluster, f->head.cluster);
		assert_string_equal(c.head.cluster_id, f->head.cluster_id);
		assert_string_equal(c.head.node, f->head.node);
		assert_int_equal(c.head.index, f->head.index);
		assert_int_equal(c.head.current, f->head.current);
		export_content_free(&c);
	}
}

static void check_refused(struct fixture *f, int code, const char *why)
{
	struct export_content c;
	struct err err = { 0 };

	assert_int_equal(export_read(f->path, &c, &err), code);
	if (!strstr(err.text, why))
		fail_msg("%s", err.text);
	export_content_free(&c);
}

/* One bit anywhere, and one byte less or more that is no white space at the end, is found. */
static void test_changed(void **state)
{
	struct fixture *f = *state;
	size_t len;
	char *text;

	write_file(f);
	text = slurp(f->path, &len);
	for (size_t i = 0; i < len; i++) {
		struct export_content c;
		struct err err = { 0 };
		int r;

		text[i] ^= 4;
		put(f->path, text, len);
		r = export_read(f->path, &c, &err);
		assert_true(r == -EBADMSG || r == -EPROTO);	/* its version's digit */
		export_content_free(&c);
		text[i] ^= 4;
		put(f->path, text, i);
		assert_int_equal(export_read(f->path, &c, &err), i == len - 1 ? 0 : -EBADMSG);
		export_content_free(&c);
	}
	text[len] = '}';
	put(f->path, text, len + 1);
	check_refused(f, -EBADMSG, "its checksum is wrong");
	mem_freep(&text);
}

static void test_white_space_at_the_end(void **state)
{
	static const char *const ends[] = { "", "\n\n", " \t\r\n\r\n" };
	struct fixture *f = *state;
	_cleanup_(mem_freep) char *text = NULL;
	size_t len;

	write_file(f);
	text = slurp(f->path, &len);
	for (size_t i = 0; i < ARRAY_SIZE(ends); i++) {
		struct export_content c;
		struct err err;

		strcpy(text + len - 1, ends[i]);
		put(f->path, text, strlen(text));
		if (export_read(f->path, &c, &err) < 0)
			fail_msg("%s", err.text);
		assert_string_equal(c.snapshot, SNAPSHOT);
		export_content_free(&c);
	}
}

/* The state that people read must be the one that the digest is of, though the file's sum be right. */
static void test_another_state(void **state)
{
	struct fixture *f = *state;

	f->head.digest = "0000000000000000000000000000000000000000000000000000000000000000";
	write_file(f);
	check_refused(f, -EBADMSG, "its checksum is wrong");
}

static void test_not_ours(void **state)
{
	struct fixture *f = *state;
	static const char newer[] = "{\"format\": \"domus-ledger-export\", \"version\": 2}";

	check_refused(f, -ENOENT, f->path);
	put(f->path, "", 0);
	check_refused(f, -EBADMSG, "not a ledger export");
	put(f->path, "[]", 2);
	check_refused(f, -EBADMSG, "not a ledger export");
	put(f->path, newer, sizeof(newer) - 2);
	check_refused(f, -EBADMSG, "is an export, but it is incomplete");
	put(f->path, newer, sizeof(newer) - 1);
	check_refused(f, -EPROTO, "newer version of Domus (format 2, this one reads up to 1)");
	assert_int_equal(unlink(f->path), 0);
	assert_int_equal(mkdir(f->path, 0700), 0);
	check_refused(f, -EBADMSG, "not a regular file");
}

/* What was there stays until the new one is whole; what is abandoned leaves nothing. */
static void test_replaced_at_the_end_only(void **state)
{
	struct fixture *f = *state;
	struct export_file *x;
	struct err err;
	size_t len;
	char *text;

	put(f->path, "before", 6);
	assert_int_equal(export_create(f->path, &f->head, &x, &err), 0);
	export_hex(x, "01");
	text = slurp(f->path, &len);
	assert_string_equal(text, "before");
	mem_freep(&text);
	export_abandon(x);
	write_file(f);
	text = slurp(f->path, &len);
	assert_non_null(strstr(text, "domus-ledger-export"));
	mem_freep(&text);
}

static void test_bad_places(void **state)
{
	struct fixture *f = *state;
	struct export_file *x;
	struct err err;

	assert_int_equal(export_create("/nonexistent/x", &f->head, &x, &err), -ENOENT);
	assert_int_equal(export_create("/dev/null", &f->head, &x, &err), -EEXIST);
	assert_non_null(strstr(err.text, "not a regular file"));
}

/* An export that went through Windows is read; as UTF-16 it is refused by that name. */
static void test_saved_on_windows(void **state)
{
	struct fixture *f = *state;
	_cleanup_(mem_freep) char *text = NULL;
	struct export_content c;
	char saved[8192] = "\ufeff";
	size_t len, n = 3;
	struct err err;

	write_file(f);
	text = slurp(f->path, &len);
	for (size_t i = 0; i < len; i++) {
		if (text[i] == '\n')
			saved[n++] = '\r';
		saved[n++] = text[i];
	}
	put(f->path, saved, n);
	assert_int_equal(export_read(f->path, &c, &err), 0);
	assert_string_equal(c.snapshot, SNAPSHOT);
	export_content_free(&c);
	put(f->path, "{\0\n\0", 4);
	assert_int_equal(export_read(f->path, &c, &err), -EBADMSG);
	assert_non_null(strstr(err.text, "UTF-16"));
}

int main(void)
{
#define WITH(test) cmocka_unit_test_setup_teardown(test, setup, teardown)
	const struct CMUnitTest tests[] = {
		WITH(test_written),
		WITH(test_saved_on_windows),
		WITH(test_read_back),
		WITH(test_any_head),
		WITH(test_changed),
		WITH(test_white_space_at_the_end),
		WITH(test_another_state),
		WITH(test_not_ours),
		WITH(test_replaced_at_the_end_only),
		WITH(test_bad_places),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
