/* SPDX-License-Identifier: Apache-2.0
 * The progress bar, its rate and the time left. */
#include "kit/kit.h"

#include "base/mem.h"
#include "base/mono.h"
#include "cli/progress.h"

static void expect(struct progress *p, const char *name, int per_cent, int seconds,
		   const char *text)
{
	json_auto_t *volume = json_pack("{s:s, s:i, s:i, s:i}", "name", name, "per_cent", per_cent,
					"size", 0, "work_bytes", 1000 << 20);
	_cleanup_(buf_free) struct buf out = { 0 };

	progress_out(p, volume, seconds * US_PER_S, &out);
	assert_string_equal(buf_cstr(&out), text);
}

static void test_rate_and_time_left(void **state)
{
	struct progress p = { 0 };

	(void)state;
	expect(&p, "a", 0, 100, "");
	expect(&p, "a", 20, 102, " [##........] 100 MiB/s, 9.0 s left");
	expect(&p, "a", 20, 105, " [##........] 100 MiB/s, 9.0 s left");
	expect(&p, "b", 50, 106, " [#####.....]");
	expect(&p, "b", 500, 107, "");
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_rate_and_time_left) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
