/* SPDX-License-Identifier: Apache-2.0
 * Audit records that are dropped while the disk hangs are counted, in an alarm and in the log. */
#include "side_kit.h"

#include "auditor/auditor.h"
#include "base/log.h"

#include <stdarg.h>
#include <syslog.h>

#define LINE_BYTES 1024
#define LINES_KEPT 4096

static char last_warning[256];

void log_line(int priority, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	if (priority == LOG_WARNING)
		vsnprintf(last_warning, sizeof(last_warning), fmt, ap);
	va_end(ap);
}

/* The child hangs until the test calls what is left in @ctx. */
static int spawn(void *ctx, const struct child_spec *spec, child_done_fn *done, void *arg,
		 struct child **ret_child, struct err *ret_err)
{
	(void)spec, (void)arg, (void)ret_err;
	*(child_done_fn **)ctx = done;
	*ret_child = ctx;
	return 0;
}

static void test_dropped_records_are_counted(void **state)
{
	static const struct child_ops ops = { .spawn = spawn };
	const struct child_end success = { .out = "", .err = "" };
	char record[LINE_BYTES] = "";
	child_done_fn *done;
	struct auditor *a;
	struct site s;

	(void)state;
	site_begin(&s);
	a = auditor_new(&(struct auditor_conf){ .env = s.env,
						.children = { &ops, &done },
						.engine = &s.engines[1],
						.side = &s.engines[1].side });
	memset(record, ' ', sizeof(record) - 1);
	auditor_add(a, record);
	site_run(&s, 3);
	for (int i = 0; i < LINES_KEPT; i++)
		auditor_add(a, record);
	assert_null(auditor_problem(a));
	for (int i = 0; i < 3; i++)
		auditor_add(a, record);
	assert_string_equal(auditor_problem(a), "3 were dropped, since 4 MiB wait for the disk");
	assert_non_null(strstr(last_warning, "dropping audit records"));
	done(a, &success);
	site_run(&s, 3);
	assert_ptr_equal(strstr(last_warning, "3 audit records were not stored"), last_warning);
	done(a, &success);
	assert_null(auditor_problem(a));
	auditor_free(a);
	site_end(&s);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_dropped_records_are_counted) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
