/* SPDX-License-Identifier: Apache-2.0
 * Which backups a schedule keeps, and manifests that are not what they should be. */
#include "kit/kit.h"

#include "shelf/shelf.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#define MONDAY 1704067200LL /* 1 January 2024 */

/* Ten weeks of daily backups. Each week is a chain, called a to j. */
static json_t *ten_weeks(void)
{
	json_t *list = json_array();

	for (int day = 70; day-- > 0;)
		json_array_append_new(list, json_pack("{s:o, s:I, s:b, s:{s:s}}", "full",
						      json_sprintf("%c", 'a' + day / 7), "time_us",
						      (MONDAY + day * 86400) * 1000000, "scheduled",
						      1, "definition", "uuid", "u"));
	return list;
}

static void expect_kept(const json_t *list, int daily, int weekly, int monthly, const char *chains)
{
	json_auto_t *keep = json_pack("{s:s, s:i, s:i, s:i}", "uuid", "u", "daily", daily, "weekly",
				      weekly, "monthly", monthly);
	char kept[11] = "", *at = kept;

	for (char full[] = "a"; *full <= 'j'; ++*full)
		if (shelf_keeps(list, full, keep))
			*at++ = *full;
	assert_string_equal(kept, chains);
}

static void test_keeping(void **state)
{
	json_auto_t *list = ten_weeks();

	(void)state;
	expect_kept(list, 0, 0, 0, "j");
	expect_kept(list, 7, 0, 0, "j");
	expect_kept(list, 8, 0, 0, "ij");
	expect_kept(list, 1, 4, 0, "ghij");
	expect_kept(list, 1, 0, 3, "eij");
	json_object_del(json_array_get(list, 68), "scheduled");
	json_object_del(json_array_get(list, 60), "definition"); /* another guest of that name */
	expect_kept(list, 1, 0, 0, "abj");
}

#define ID   "20240101-000000-000"
#define HEAD "{\"version\":1,\"definition\":{},\"id\":\"" ID "\",\"full\":\"" ID "\","

static void test_only_the_first_manifest_is_sound(void **state)
{
	static const char *const texts[] = { HEAD "\"disks\":[{\"name\":\"disk0\"}]}",
					     HEAD "\"disks\":[{\"name\":\"../disk0\"}]}",
					     HEAD
					     "\"disks\":[{\"name\":\"disk0\"}],\"parent\":\"" ID
					     "\"}",
					     HEAD "\"disks\":[]}",
					     HEAD,
					     "[]",
					     "" };
	char *dir = kit_mkdir();

	(void)state;
	assert_int_equal(chdir(dir) ?: mkdir(ID, 0700), 0);
	for (size_t i = 0; i < sizeof(texts) / sizeof(*texts); i++) {
		json_auto_t *list = NULL;

		kit_write(ID "/" SHELF_MANIFEST, texts[i]);
		list = shelf_list(AT_FDCWD);
		assert_int_equal(json_is_true(json_object_get(json_array_get(list, 0), "damaged")),
				 i > 0);
		assert_int_equal(
			shelf_check(AT_FDCWD, list, json_array_get(list, 0), "disk0", true, NULL),
			-EIO);
	}
	kit_rmdir(dir);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_keeping),
					    cmocka_unit_test(
						    test_only_the_first_manifest_is_sound) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
