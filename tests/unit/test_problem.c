/* SPDX-License-Identifier: Apache-2.0
 * Problems as people see them, in the order of the text; and what they may have meant. */
#include "kit/kit.h"

#include "base/meant.h"
#include "policy/lang/problem.h"

#include <string.h>

static void test_print(void **state)
{
	static const char text[] = "first line\n\tK\xc3\xb6ln and more\nlast";
	struct problems p = { 0 };
	struct buf out = { 0 };

	(void)state;
	problem_add(&p, SEVERITY_WARNING, (struct spot){ 3, 0 }, 1, "no column", NULL);
	problem_add(&p, SEVERITY_ERROR, (struct spot){ 2, 7 }, 0, "a column,\nbehind a tab", "a hint");
	problem_add(&p, SEVERITY_ERROR, (struct spot){ 2, 2 }, 0, "before that", "");
	problem_add(&p, SEVERITY_ERROR, (struct spot){ 0, 0 }, 0, "all of it", NULL);
	problem_add(&p, SEVERITY_ERROR, (struct spot){ 9, 1 }, 0, "no such line", NULL);
	problems_print(&p, "x", text, sizeof(text) - 1, &out);
	assert_string_equal(out.data, "x: error: all of it\n"
				      "x:2:2: error: before that\n    \tK\xc3\xb6ln and more\n    \t^\n"
				      "x:2:7: error: a column, behind a tab\n    \tK\xc3\xb6ln and more\n    \t     ^\n    a hint\n"
				      "x:3: warning: no column (line 1)\n    last\n"
				      "x:9:1: error: no such line\n");
	assert_int_equal(p.errors, 4);
	assert_int_equal(p.warnings, 1);
	problems_free(&p);
	assert_int_equal(p.errors, 0);
	buf_free(&out);
}

static const char *meant(const char *typed)
{
	static const char *const words[] = { "apart", "at", "weight", "web1", "where", "a-word-that-is-longer-than-anything-else" };
	struct meant m = meant_begin(typed, strlen(typed));

	for (size_t i = 0; i < sizeof(words) / sizeof(*words); i++)
		meant_try(&m, words[i]);
	return m.best ? m.best : "";
}

static void test_meant(void **state)
{
	(void)state;
	assert_string_equal(meant("aprat"), "apart");
	assert_string_equal(meant("apartt"), "apart");
	assert_string_equal(meant("aprt"), "apart");
	assert_string_equal(meant("wieght"), "weight");
	assert_string_equal(meant("were"), "where");
	assert_string_equal(meant("wbe1"), "web1");
	assert_string_equal(meant("web2"), "");
	assert_string_equal(meant("web"), "");
	assert_string_equal(meant("x"), "");
	assert_string_equal(meant(""), "");
	assert_string_equal(meant("something"), "");
	assert_string_equal(meant("a-word-that-is-longer-than-anything-els"), "");
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_print), cmocka_unit_test(test_meant) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
