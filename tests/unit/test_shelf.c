/* SPDX-License-Identifier: Apache-2.0
 * Manifests and files that are not what they should be. */
#include "kit/kit.h"

#include "backup/backups.h"
#include "backup/catalog.h"
#include "base/jsonr.h"

#include <fcntl.h>
#include <string.h>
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

/* NFS keeps a file that is open under such a name, which nobody can remove. */
static void test_removals_are_counted(void **state)
{
	char *dir = kit_mkdir();
	shelf_removals removals = 0;

	(void)state;
	assert_int_equal(chdir(dir) ?: mkdir(ID SHELF_PARTIAL, 0700), 0);
	kit_write(ID SHELF_PARTIAL "/disk0.qcow2", "");
	kit_write(ID SHELF_PARTIAL "/disk0.sums", "");
	kit_write(ID SHELF_PARTIAL "/.nfs0001", "");
	shelf_sweep(AT_FDCWD, &removals);
	assert_int_equal(removals, 4);
	assert_int_equal(unlink(ID SHELF_PARTIAL "/.nfs0001"), 0);
	shelf_sweep(AT_FDCWD, NULL);
	assert_int_equal(access(ID SHELF_PARTIAL, F_OK), -1);
	kit_rmdir(dir);
}

static void test_a_damaged_manifest_is_named(void **state)
{
	static const char *const paths[] = { "web1/" ID "/" SHELF_MANIFEST,
					     "web1/" ID "/" SHELF_DELETED };
	char *dir = kit_mkdir();

	(void)state;
	assert_int_equal(chdir(dir) ?: mkdir("web1", 0700) ?: mkdir("web1/" ID, 0700), 0);
	for (size_t i = 0; i < sizeof(paths) / sizeof(*paths); i++) {
		json_auto_t *list = NULL;

		kit_write(paths[i], "{");
		list = catalog_read(AT_FDCWD, "web1", NULL);
		assert_non_null(strstr(jsonr_str(json_array_get(list, 0), "problem"),
				       strrchr(paths[i], '/') + 1));
		assert_int_equal(unlink(paths[i]), 0);
	}
	kit_rmdir(dir);
}

/* The checksums of "abc" are those of sha256sum and `openssl mac`. */
static void test_either_checksum_finds_damage(void **state)
{
	static const char *const sums[][2] = {
		{ "sha256", "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad" },
		{ "gmac", "258281014dcf7bc2eac3be27cc039fb4" },
	};
	char *dir = kit_mkdir();

	(void)state;
	assert_int_equal(chdir(dir) ?: mkdir(ID, 0700), 0);
	for (size_t i = 0; i < sizeof(sums) / sizeof(*sums); i++) {
		json_auto_t *disk = json_pack("{s:s, s:i, s:s}", "name", "disk0", "file_bytes", 3,
					      sums[i][0], sums[i][1]);

		kit_write(ID "/disk0.qcow2", "abd");
		assert_int_equal(shelf_check_file(AT_FDCWD, ID, disk, true, NULL), -EIO);
		kit_write(ID "/disk0.qcow2", "abc");
		assert_int_equal(shelf_check_file(AT_FDCWD, ID, disk, true, NULL), 0);
		json_object_del(disk, sums[i][0]);
		assert_int_equal(shelf_check_file(AT_FDCWD, ID, disk, true, NULL), -EIO);
	}
	kit_rmdir(dir);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_only_the_first_manifest_is_sound),
		cmocka_unit_test(test_removals_are_counted),
		cmocka_unit_test(test_a_damaged_manifest_is_named),
		cmocka_unit_test(test_either_checksum_finds_damage),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
