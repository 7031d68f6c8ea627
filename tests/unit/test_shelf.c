/* SPDX-License-Identifier: Apache-2.0
 * Manifests that are not what they should be. */
#include "kit/kit.h"

#include "backup/backups.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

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
	const struct CMUnitTest tests[] = { cmocka_unit_test(
		test_only_the_first_manifest_is_sound) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
