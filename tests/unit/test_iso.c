/* SPDX-License-Identifier: Apache-2.0
 * The head of an ISO tells its firmware; wrong numbers in it are refused or lead nowhere. */
#include "kit/kit.h"

#include "base/mem.h"
#include "media/iso.h"

#include <stdio.h>
#include <string.h>

static int read_as_file(const void *image, size_t len, struct iso *ret)
{
	FILE *f = tmpfile();
	char path[32];
	int rc;

	assert_int_equal(fwrite(image, 1, len, f), len);
	fflush(f);
	snprintf(path, sizeof(path), "/proc/self/fd/%d", fileno(f));
	rc = iso_read(path, ret, NULL);
	fclose(f);
	return rc;
}

static void test_head(void **state)
{
	uint8_t image[19][2048] = { [16] = "\1CD001",
				    [17] = "\0CD001\1EL TORITO SPECIFICATION",
				    [18] = { 1, 0xef, [32] = 0x88 } };
	struct iso iso, other;

	(void)state;
	image[16][80] = 19;
	image[17][71] = 18;
	assert_int_equal(read_as_file(image, sizeof(image), &iso), 0);
	assert_true(iso.uefi && !iso.bios);
	memset(&image[17][71], 0xff, 4);
	assert_int_equal(read_as_file(image, sizeof(image), &other), 0);
	assert_false(other.uefi || other.bios);
	assert_string_not_equal(iso.mark, other.mark);
	assert_int_equal(read_as_file(image, sizeof(image) - 1, &iso), -EINVAL);
	assert_int_equal(read_as_file(image, 0, &iso), -EINVAL);
	assert_int_equal(iso_read("/", &iso, NULL), -EINVAL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_head),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
