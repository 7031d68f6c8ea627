/* SPDX-License-Identifier: Apache-2.0
 * Rolling back a volume that is still being created. */
#include "canned.h"

#include "cli/rollback.h"

#define IS(state) \
	ANSWER("volume.list", "[{\"pool\":\"default\",\"name\":\"v\",\"state\":\"" state "\"}]")
#define IS_GONE  ANSWER("volume.list", "[]")
#define TOO_LATE ANSWER("volume.cancel", "!refused nothing is being done to it")
#define DELETED  ANSWER("volume.delete", "{}")

static void expect(const struct canned_answer *answers, int code, const char *message)
{
	struct canned agent = { .next = answers };
	_cleanup_(mem_freep) char *printed = NULL;
	size_t len;
	FILE *out = open_memstream(&printed, &len);
	struct cli_io io = {
		.out = out, .err = out, .connect = canned_connect, .connect_ctx = &agent
	};
	struct cli cli = { .io = &io,
			   .noun = "backup",
			   .verb = &(struct cli_verb){ .name = "restore" } };

	assert_int_equal(volume_delete(&cli, &(struct volume_name){ "default", "v" }), code);
	cli_disconnect(&cli);
	fclose(out);
	assert_string_equal(printed, message);
	assert_null(agent.next->method);
	buf_free(&agent.asked);
}

static void test_creation_is_cancelled(void **state)
{
	const struct canned_answer answers[] = {
		IS("creating"), ANSWER("volume.cancel", "{}"), IS_GONE, { 0 }
	};

	(void)state;
	expect(answers, 0, "");
}

static void test_creation_ends_before_the_cancel(void **state)
{
	const struct canned_answer ends[] = { IS("ready"), IS("failed"), IS("deleting") };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(ends); i++) {
		const struct canned_answer answers[] = { IS("creating"), TOO_LATE, ends[i], ends[i],
							 DELETED,        IS_GONE,  { 0 } };

		expect(answers, 0, "");
	}
}

static void test_volume_disappears_meanwhile(void **state)
{
	const struct canned_answer answers[] = {
		IS("creating"), TOO_LATE, IS_GONE, IS_GONE, { 0 }
	};

	(void)state;
	expect(answers, 0, "");
}

static void test_refused_deletion_is_reported(void **state)
{
	const struct canned_answer answers[] = { IS("creating"),
						 TOO_LATE,
						 IS("ready"),
						 IS("ready"),
						 ANSWER("volume.delete", "!refused it is in use"),
						 { 0 } };

	(void)state;
	expect(answers, EXIT_REFUSED, "domus: backup restore: it is in use\n");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_creation_is_cancelled),
		cmocka_unit_test(test_creation_ends_before_the_cancel),
		cmocka_unit_test(test_volume_disappears_meanwhile),
		cmocka_unit_test(test_refused_deletion_is_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
