/* SPDX-License-Identifier: Apache-2.0
 * All cases of tests/sim/cases: every promise is kept, and the story is the one that is written there.
 * `make golden` writes the stories anew: look at the difference. */
#include "kit/kit.h"

#include "base/mem.h"
#include "explore/case.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define CASES "tests/sim/cases"

static int is_case(const struct dirent *entry)
{
	return entry->d_name[0] != '.';
}

static void play(const char *name, bool update, size_t *failed)
{
	_cleanup_(mem_freep) char *path = kit_path(CASES, name);
	struct err err = { 0 };

	if (case_play(path, update, &err) == 0)
		return;
	print_error("%s\n", err.text);
	++*failed;
}

static void test_cases(void **state)
{
	bool update = getenv("DOMUS_GOLDEN_UPDATE") != NULL;
	struct dirent **entries;
	int n = scandir(CASES, &entries, is_case, alphasort);
	size_t failed = 0;

	(void)state;
	assert_true(n > 0);
	for (int i = 0; i < n; i++) {
		play(entries[i]->d_name, update, &failed);
		free(entries[i]);
	}
	free(entries);
	if (failed)
		fail_msg("%zu cases of %d (make golden writes their stories anew)", failed, n);
}

#define HEAD "A case of this test.\n\n"
#define TAIL "\nscript:\nguests 1\n0.000 heal\n\nstory:\n"

static int play_text(const char *path, const char *text, bool update)
{
	struct err err = { 0 };

	kit_write(path, text);
	return case_play(path, update, &err);
}

/* A case that cannot be read, whose claims do not hold, or whose story is another, is told apart. */
static void test_bad_cases(void **state)
{
	char *dir = kit_mkdir(), *path = kit_path(dir, "case");
	struct err err = { 0 };

	(void)state;
	assert_int_equal(case_play(path, false, &err), -EIO);
	assert_int_equal(play_text(path, "nonsense\n", false), -EINVAL);
	assert_int_equal(play_text(path, "then heal\n" TAIL, false), -EINVAL);
	assert_int_equal(play_text(path, HEAD TAIL, false), -EINVAL);
	assert_int_equal(play_text(path, HEAD "then heal\n\nscript:\nnonsense\n\nstory:\n", false), -EINVAL);
	assert_int_equal(play_text(path, HEAD "then heal\n\nstory:\n\nscript:\n", false), -EINVAL);
	assert_int_equal(play_text(path, HEAD "then n1: lost\n" TAIL, true), -ENOMSG);
	assert_int_equal(play_text(path, HEAD "then heal\nnever lost\n" TAIL "another story\n", false), -ESTALE);
	assert_int_equal(case_play(path, true, &err), 0);
	assert_int_equal(case_play(path, false, &err), 0);
	free(path);
	kit_rmdir(dir);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_cases), cmocka_unit_test(test_bad_cases) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
