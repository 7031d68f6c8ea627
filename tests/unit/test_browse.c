/* SPDX-License-Identifier: Apache-2.0
 * Whatever the jail of a backup says, the client gets valid JSON and no more bytes than announced. */
#include "kit/kit.h"

#include "browse/browse.h"

#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>

#define CHECK(request, said, result, sent) check(request, said, sizeof(said) - 1, result, sent)

/* @sent NULL: the client has gone. */
static void check(const char *request, const char *said, size_t len, int result, const char *sent)
{
	struct browser b = { fmemopen((void *)said, len, "r"), -1 };
	char got[1024] = "";
	struct err err;
	int pair[2];

	assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM, 0, pair), 0);
	if (!sent)
		shutdown(pair[1], SHUT_RDWR);
	assert_int_equal(browse_answer(&b, request, pair[0], &err), result);
	close(pair[0]);
	assert_true(read(pair[1], got, sizeof(got) - 1) >= 0);
	assert_string_equal(got, sent ?: "");
	close(pair[1]);
	fclose(b.answers);
}

static void test_lists(void **state)
{
	(void)state;
	CHECK("list /", "0\0", 0, "{\"result\":[]}\n");
	CHECK("list /", "0f 1//p -5 99999999999999999999  a\"\n/\0", 0,
	      "{\"result\":[{\"name\":\" "
	      "a\\\"\\n\",\"size\":0,\"time_us\":8589934592000000,\"type\":\"other\"}]}\n");
	CHECK("list /", "3gone\0", 0, "{\"code\":\"not-found\",\"error\":\"gone\"}\n");
	CHECK("list /", "0f 1 1 cut", -EBUSY, NULL);
}

static void test_files(void **state)
{
	(void)state;
	CHECK("read /a", "02\0abc", 0, "{\"size\":2}\nab");
	CHECK("read /a", "04\0abc", -EBUSY, "{\"size\":4}\nabc");
	CHECK("read /a", "03\0abc", 0, NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_lists),
					    cmocka_unit_test(test_files) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
