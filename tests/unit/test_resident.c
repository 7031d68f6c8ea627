/* SPDX-License-Identifier: Apache-2.0
 * A child gives up the OOM killer's protection, and keeps any other score. Few test machines allow
 * the lowest score, so a plain file stands in for the kernel's. */
#include "kit/kit.h"

#include "base/mem.h"
#include "base/resident.h"

#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>

#define SCORE "/proc/self/oom_score_adj"

static void assert_exposed(const char *before, const char *after)
{
	_cleanup_(mem_freep) char *text = NULL;

	kit_write(SCORE, before);
	resident_expose();
	text = kit_read(SCORE);
	assert_string_equal(text, after);
}

static void test_only_the_lowest_score_is_reset(void **state)
{
	(void)state;
	if (unshare(CLONE_NEWNS) < 0 || mount(NULL, "/", NULL, MS_REC | MS_PRIVATE, NULL) < 0 ||
	    mount("none", "/proc", "tmpfs", 0, "size=1m") < 0) {
		print_message("skipped: no right to mount a small file system\n");
		skip();
	}
	assert_int_equal(mkdir("/proc/self", 0700), 0);
	assert_exposed("-1000\n", "01000\n"); /* "0" over the old text */
	assert_exposed("-999\n", "-999\n");
	assert_exposed("1000\n", "1000\n");
	assert_exposed("0\n", "0\n");
	assert_int_equal(umount("/proc"), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_only_the_lowest_score_is_reset) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
