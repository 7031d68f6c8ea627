/* SPDX-License-Identifier: Apache-2.0
 * Members of archives as tar writes them: with long names, pax headers and holes. */
#include "kit/kit.h"

#include "formats/ova.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

#define TEN       "0123456789"
#define LONG_NAME TEN TEN TEN TEN TEN TEN TEN TEN TEN TEN TEN ".vmdk"
#define HOLE      (1 << 20)

static int begin(void **state)
{
	*state = kit_mkdir();
	return 0;
}

static int end(void **state)
{
	kit_rmdir(*state);
	return 0;
}

/* The disk is a hole, one letter, and a hole. The path is on the heap. */
static char *pack(const char *dir, const char *options, const char *then)
{
	_cleanup_(buf_free) struct buf script = { 0 };

	buf_printf(&script,
		   "cd %s && echo '<Envelope/>' >a.ovf && d=" LONG_NAME
		   " && rm -f $d && truncate -s 1M $d && printf x >>$d && "
		   "truncate -s 2M $d && tar %s -cf a.ova $d a.ovf && %s",
		   dir, options, then);
	/* NOLINTNEXTLINE(bugprone-command-processor): the script is the test's own */
	assert_int_equal(system(script.data), 0);
	return kit_path(dir, "a.ova");
}

static int fill(void *ctx, const void *data, size_t len, int64_t offset)
{
	struct buf *disk = ctx;

	while (disk->len < (size_t)offset)
		buf_char(disk, 0);
	buf_add(disk, data, len);
	return 0;
}

static void test_forms_of_tar(void **state)
{
	static const char *const forms[] = { "--format=gnu", "--format=pax", "--format=gnu -S",
					     "--format=pax -S" };

	for (size_t i = 0; i < ARRAY_SIZE(forms); i++) {
		_cleanup_(mem_freep) char *path = pack(*state, forms[i], "true");
		_cleanup_(buf_free) struct buf text = { 0 }, disk = { 0 };

		assert_true(ova_is_archive(path));
		assert_int_equal(ova_read_description(path, &text, NULL), 0);
		assert_string_equal(buf_cstr(&text), "<Envelope/>\n");
		assert_int_equal(ova_read(path, LONG_NAME, fill, &disk, NULL), 0);
		assert_int_equal(disk.len, 2 * HOLE);
		assert_ptr_equal(memchr(disk.data, 'x', disk.len), disk.data + HOLE);
		assert_int_equal(ova_read(path, "b.vmdk", NULL, NULL, NULL), -ENOENT);
	}
}

static void test_cut_off(void **state)
{
	_cleanup_(mem_freep) char *path = pack(*state, "", "truncate -s 1M a.ova");
	_cleanup_(buf_free) struct buf disk = { 0 };

	assert_int_equal(ova_read(path, LONG_NAME, fill, &disk, NULL), -EIO);
}

static void test_huge_description(void **state)
{
	_cleanup_(mem_freep) char *path =
		pack(*state, "", "truncate -s 1G a.ovf && tar -Scf a.ova a.ovf");
	_cleanup_(buf_free) struct buf text = { 0 };

	assert_int_equal(ova_read_description(path, &text, NULL), -EFBIG);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_forms_of_tar),
		cmocka_unit_test(test_cut_off),
		cmocka_unit_test(test_huge_description),
	};

	return cmocka_run_group_tests(tests, begin, end);
}
