/* SPDX-License-Identifier: Apache-2.0
 * The inputs from which fuzzing begins, and those that it found to break something, go through once more. */
#include "kit/kit.h"

#include "fuzz/fuzz.h"

#include <dirent.h>
#include <stdlib.h>
#include <sys/stat.h>

static void go_through(const char *folder, void (*fuzz)(const char *text, size_t len))
{
	DIR *dir = opendir(folder);
	struct dirent *entry;
	int n = 0;

	assert_non_null(dir);
	while ((entry = readdir(dir))) {
		char *path, *text;
		struct stat st;

		if (*entry->d_name == '.')
			continue;
		path = kit_path(folder, entry->d_name);
		text = kit_read(path);
		assert_int_equal(stat(path, &st), 0);
		fuzz(text, (size_t)st.st_size);
		free(text);
		free(path);
		n++;
	}
	closedir(dir);
	assert_true(n > 0);
}

static void test_rules(void **state)
{
	(void)state;
	go_through("tests/fuzz/rules", fuzz_rules);
}

static void test_storage(void **state)
{
	(void)state;
	go_through("tests/fuzz/storage", fuzz_storage);
}

static void test_load(void **state)
{
	(void)state;
	go_through("tests/fuzz/load", fuzz_load);
}

static void test_web(void **state)
{
	(void)state;
	go_through("tests/fuzz/web", fuzz_web);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_rules), cmocka_unit_test(test_storage), cmocka_unit_test(test_load), cmocka_unit_test(test_web) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
