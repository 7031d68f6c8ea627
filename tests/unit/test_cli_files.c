/* SPDX-License-Identifier: Apache-2.0
 * Files as people save them: each verb reads what was meant, or names what is in the way. */
#include "canned.h"

#define OUTLINE \
	"{\"format\":\"domus-outline\",\"version\":1,\"nodes\":[{\"name\":\"n1\",\"memory_mib\":" \
	"1024}],\"guests\":[]}"

static const struct canned_answer outline[] = { { "outline", 0, OUTLINE, false }, { 0 } };

static void test_marks_and_line_ends(void **state)
{
	static const struct canned_answer defined[] = { { "guest.define", 0, "{}", false }, { 0 } };
	static const struct canned_answer set[] = { { "fence.set", 0, "{}", false }, { 0 } };

	(void)state;
	canned_expect(defined, "guest define -", "\ufeff{\r\n}", 0, "\"spec\":\"{\\n}\"");
	canned_expect(set, "fence set n1 f password=@-", "\ufeffsesame\r\n", 0, ":\"sesame\"");
	canned_expect(NULL, "fence set n1 f password=@-", "\nsesame\n", 2, "first line is empty");
	canned_expect(outline, "policy diff -", "\ufeff# rules\rapart a b\r", 0, "+ apart");
	canned_expect(NULL, "capacity --from -", "\ufeff" OUTLINE, 0, "1 of 1");
}

static void test_encodings(void **state)
{
	(void)state;
	canned_expect(NULL, "guest define -", "\xff\xfe{", 2, "UTF-16");
	canned_expect(NULL, "capacity --from -", "\xfe\xff{", 2, "UTF-16");
	canned_expect(NULL, "fence set n1 f password=@-", "\xff\xfex", 2, "UTF-16");
	canned_expect(outline, "policy check -", "\xff\xfe#", 2, "UTF-16");
	canned_expect(NULL, "guest define -", "{\n\"B\xfcro\"", 2, "line 2 is not UTF-8");
	canned_expect(NULL, "capacity --from -", "{\n\"B\xfcro\"", 2, "line 2 is not UTF-8");
}

/* In a comment such a sign does no harm. */
static void test_signs(void **state)
{
	(void)state;
	canned_expect(outline, "policy check -", "apart\u00a0a b", 2, "a no-break space");
	canned_expect(outline, "policy check -", "window w saturdays 02:00\u201304:00", 2,
		      "a long dash");
	canned_expect(outline, "policy check -", "window w saturdays 02:00 \u2013 04:00", 2,
		      "a long dash");
	canned_expect(outline, "policy check -", "apart a b #\u2013", 0, "no errors");
	canned_expect(NULL, "capacity --from -", "{\u00a0}", 2, "column 2: a no-break space");
}

/* No order goes out, so no volume is left. */
static void test_mistyped_image(void **state)
{
	(void)state;
	canned_expect(NULL, "image import /nowhere.qcow2 v", NULL, 1, "this node has no such file");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_marks_and_line_ends),
		cmocka_unit_test(test_mistyped_image),
		cmocka_unit_test(test_encodings),
		cmocka_unit_test(test_signs),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
