/* SPDX-License-Identifier: Apache-2.0
 * The parts of domus-guardd that need no root: files, and a monitor whose QEMU the test plays.
 * tests/lab/test_guardd.py has the whole program. */
#include "kit/kit.h"

#include "guardd/file.h"
#include "guardd/monitor.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

struct fixture {
	char *dir;
	struct file_text mark;
	struct monitor monitor;
	int qemu;
};

static bool says(struct fixture *f, const char *text)
{
	assert_int_equal(write(f->qemu, text, strlen(text)), strlen(text));
	return monitor_step(&f->monitor, f->mark.text);
}

static bool answers(struct fixture *f, const char *command, const char *value)
{
	char heard[256] = "";

	assert_true(read(f->qemu, heard, sizeof(heard) - 1) > 0);
	assert_non_null(strstr(heard, command));
	return says(f, FMT("{\"return\": %s, \"id\": \"%lld\"}\r\n", value, f->monitor.id));
}

/* The guest was paused, and QEMU has been told to stop. */
static int set_up(void **state)
{
	struct fixture *f = *state = calloc(1, sizeof(*f));
	int ends[2];

	assert_int_equal(socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends), 0);
	f->dir = kit_mkdir();
	f->mark = file_format("%s/mark", f->dir);
	f->monitor = (struct monitor){ .stage = MONITOR_CONNECTED, .fd = ends[0] };
	f->qemu = ends[1];
	assert_false(says(f, "{\"QMP\": {}}\r\n"));
	assert_false(answers(f, "qmp_capabilities", "{}"));
	assert_false(answers(f, "query-status", "{\"running\": false}"));
	return 0;
}

static int tear_down(void **state)
{
	struct fixture *f = *state;

	monitor_close(&f->monitor);
	close(f->qemu);
	kit_rmdir(f->dir);
	free(f);
	return 0;
}

/* Neither the event, nor an answer to another client, nor a guest's text stands for the answer. */
static void test_only_the_answer_counts(void **state)
{
	assert_false(says(*state, "{\"event\": \"STOP\"}\r\n{\"return\": {}, \"id\": \"33\"}\r\n"));
	assert_false(says(*state,
			  FMT("{\"x\": \"\\\"return\\\": \\\"id\\\": \\\"3\\\"%1500s\"}\r\n", "")));
	assert_true(answers(*state, "stop", "{}"));
}

/* Half a line is enough to doubt. */
static void test_a_guest_that_resumes_is_marked_and_stopped_again(void **state)
{
	struct fixture *f = *state;

	assert_true(answers(f, "stop", "{}"));
	assert_int_equal(access(f->mark.text, F_OK), -1);
	assert_false(says(f, "{\"event\": \"RES"));
	assert_false(says(f, "UME\"}\r\n"));
	assert_int_equal(access(f->mark.text, F_OK), 0);
	assert_true(answers(f, "stop", "{}"));
}

static void test_a_refusal_ends_the_connection(void **state)
{
	struct fixture *f = *state;

	assert_false(says(f, "{\"id\": \"3\", \"error\": {}}\r\n"));
	assert_int_equal(f->monitor.stage, MONITOR_CLOSED);
}

static void test_a_qemu_that_ends_is_not_still(void **state)
{
	struct fixture *f = *state;

	assert_true(answers(f, "stop", "{}"));
	shutdown(f->qemu, SHUT_WR);
	assert_false(monitor_step(&f->monitor, f->mark.text));
}

static bool add(void *sum, const char *word)
{
	*(int *)sum += atoi(word);
	return atoi(word) != 7;
}

/* A list of processes is longer than one read, and one failure does not end the walk. */
static void test_each_word(void **state)
{
	struct fixture *f = *state;
	FILE *file = fopen(f->mark.text, "w");
	int sum = 0;

	for (int i = 1; i <= 5000; i++)
		fprintf(file, "%d\n", i);
	fclose(file);
	assert_false(file_each_word(f->mark.text, add, &sum));
	assert_int_equal(sum, 5000 * 5001 / 2);
	assert_true(file_each_word(FMT("%s/none", f->dir), add, &sum));
	assert_false(file_each_word(f->dir, add, &sum));
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(test_only_the_answer_counts),
		TEST(test_a_guest_that_resumes_is_marked_and_stopped_again),
		TEST(test_a_refusal_ends_the_connection),
		TEST(test_a_qemu_that_ends_is_not_still),
		TEST(test_each_word),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
