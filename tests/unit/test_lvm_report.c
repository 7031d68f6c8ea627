/* SPDX-License-Identifier: Apache-2.0
 * What lvm reports: volumes with all their pieces; one that is half made, missing, on a lost disk, or of another kind is told apart; and
 * whatever is no report is refused. */
#include "kit/kit.h"

#include "storage/lvm/lvm_report.h"

#include <stdlib.h>
#include <string.h>

#define SAMPLE "tests/fuzz/storage/lvm_volume"

#define UUIDS "\"vg_uuid\":\"3vpw02-qZIA-9YEa-yxPw-Oawl-8Bhm-Vz9otq\",\"lv_uuid\":\"7QXarx-LL5T-iTcm-uNUZ-mnQF-Uexw-Mrc32U\""
/* A volume of two extents; the last argument comes first in the row. */
#define ROW(name, start, first, length, size, tags, more)                                                                                  \
	"{" more "\"pv_major\":\"8\",\"pv_minor\":\"0\",\"pe_start\":\"2048\",\"vg_extent_size\":\"8192\"," UUIDS                          \
	",\"vg_lock_type\":\"\",\"lv_name\":\"" name "\",\"lv_size\":\"" size "\",\"lv_tags\":\"" tags                                     \
	"\",\"segtype\":\"linear\",\"seg_start_pe\":\"" start "\",\"pvseg_start\":\"" first "\",\"pvseg_size\":\"" length "\"}"
#define REPORT(rows) "{\"report\":[{\"pvseg\":[" rows "]}]}"

static int read_volume(const char *text, const char *name, struct lvm_volume *ret)
{
	struct err err = { 0 };
	json_auto_t *report = json_loads(text, JSON_REJECT_DUPLICATES, NULL);
	int r = lvm_volume_of(report, name, ret, &err);

	assert_int_equal(err.code, r);
	return r;
}

static int code_of(const char *text, const char *name)
{
	struct lvm_volume v;
	int r = read_volume(text, name, &v);

	if (r == 0)
		lvm_volume_clear(&v);
	return r;
}

static void test_real_one(void **state)
{
	char *text = kit_read(SAMPLE);
	struct buf table = { 0 };
	struct lvm_volume v;

	(void)state;
	assert_int_equal(read_volume(text, "a", &v), 0);
	assert_string_equal(v.uuid, "LVM-3vpw02qZIA9YEayxPwOawl8BhmVz9otq7QXarxLL5TiTcmuNUZmnQFUexwMrc32U");
	assert_int_equal(v.size, 204800);
	assert_int_equal(v.clean, v.size);
	lvm_volume_table(&v, v.size, &table);
	assert_string_equal(buf_cstr(&table), "0 131072 linear 8:0 2048\n131072 73728 linear 8:0 264192\n");
	lvm_volume_clear(&v);
	assert_int_equal(code_of(text, "b"), -ENOENT);
	buf_free(&table);
	free(text);
}

/* Only what is its own is shown to a guest. */
static void test_half_grown(void **state)
{
	struct buf table = { 0 };
	struct lvm_volume v;

	(void)state;
	assert_int_equal(read_volume(REPORT(ROW("a", "1", "7", "1", "16384", "x,domus.old-from=12288", "") "," ROW(
					     "a", "0", "3", "1", "16384", "x,domus.old-from=12288", "")),
				     "a", &v),
			 0);
	assert_int_equal(v.clean, 12288);
	lvm_volume_table(&v, v.clean, &table);
	assert_string_equal(buf_cstr(&table), "0 8192 linear 8:0 26624\n8192 4096 linear 8:0 59392\n");
	lvm_volume_clear(&v);
	buf_free(&table);
}

static void test_refused(void **state)
{
	(void)state;
	assert_int_equal(code_of(REPORT(""), "a"), -ENODEV);
	assert_int_equal(code_of(REPORT(ROW("b", "0", "0", "1", "8192", "", "")), "a"), -ENOENT);
	assert_int_equal(code_of(REPORT("{\"lv_name\":\"\",\"segtype\":\"free\"}"), ""), -ENOENT);
	assert_int_equal(code_of(REPORT("{\"lv_name\":\"a\",\"segtype\":\"thin\"}"), "a"), -ENOTSUP);
	assert_int_equal(code_of(REPORT("{\"lv_name\":\"a\",\"segtype\":\"linear\",\"pv_major\":\"-1\"}"), "a"), -EIO);
}

static void test_broken(void **state)
{
	static const char *const texts[] = {
		"",
		"{",
		"[]",
		"{\"report\":[]}",
		"{\"report\":[{\"pvseg\":{}}]}",
		REPORT(ROW("a", "0", "0", "1", "16384", "", "")),			/* a piece is missing */
		REPORT(ROW("a", "1", "0", "1", "8192", "", "")),			/* the first one */
		REPORT(ROW("a", "0", "0", "1", "-8192", "", "")),
		REPORT(ROW("a", "0", "99999999999999999", "1", "8192", "", "")),	/* behind the end of any disk */
		REPORT(ROW("a", "0", "0", "0", "0", "", "")),
		REPORT(ROW("a", "0", "0", "1", "8192", "", "\"lv_name\":\"a\",")),	/* twice */
		REPORT("{\"lv_name\":\"a\",\"segtype\":\"linear\",\"pv_major\":\"8\"}"),
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		assert_int_equal(code_of(texts[i], "a"), -EBADMSG);
}

static void test_list(void **state)
{
	static const char text[] = "{\"report\":[{\"lv\":[{\"lv_name\":\"web1\",\"lv_size\":\"8388608\",\"lv_tags\":\"\"},"
				   "{\"lv_name\":\"[lvol0_pmspare]\",\"lv_size\":\"4194304\",\"lv_tags\":\"\"},"
				   "{\"lv_name\":\"new\",\"lv_size\":\"4194304\",\"lv_tags\":\"domus.old-from=0\"},"
				   "{\"lv_name\":\"grows\",\"lv_size\":\"8388608\",\"lv_tags\":\"domus.old-from=8192\"}]}]}";
	lvm_infos infos = { 0 };
	struct err err;

	(void)state;
	assert_int_equal(lvm_list_in(text, strlen(text), &infos, &err), 0);
	assert_int_equal(infos.n, 2);
	assert_string_equal(infos.v[0].name, "web1");
	assert_int_equal(infos.v[0].size, 8388608);
	assert_int_equal(infos.v[1].size, 4194304);
	assert_int_equal(infos.v[1].used, 8388608);
	vec_free(&infos);
	assert_int_equal(lvm_list_in(text, strlen(text) - 1, &infos, &err), -EBADMSG);
	vec_free(&infos);
}

static void test_space(void **state)
{
	static const char good[] = "{\"report\":[{\"vg\":[{\"vg_size\":\"100\",\"vg_free\":\"40\"}]}]}";
	static const char bad[] = "{\"report\":[{\"vg\":[{\"vg_size\":\"100\",\"vg_free\":\"140\"}]}]}";
	struct storage_space space;
	struct err err;

	(void)state;
	assert_int_equal(lvm_space_in(good, strlen(good), &space, &err), 0);
	assert_int_equal(space.free, 40);
	assert_int_equal(lvm_space_in(bad, strlen(bad), &space, &err), -EBADMSG);
	assert_int_equal(lvm_space_in("{}", 2, &space, &err), -EBADMSG);
}

/* As the kernel has it, without dashes: lvm puts these where it likes. */
static void test_identity(void **state)
{
	static const char good[] = "{\"report\":[{\"vg\":[{\"vg_uuid\":\"ozxOBs-WEVD-FS2E-QLYK-Rkqy-cuCe-q9SPeP\"}]}]}";
	static const char bad[] = "{\"report\":[{\"vg\":[{\"vg_uuid\":\"ozxOBs\"}]}]}";
	struct storage_mark mark;
	struct err err;

	(void)state;
	assert_int_equal(lvm_identity_in(good, strlen(good), &mark, &err), 0);
	assert_string_equal(mark.identity, "ozxOBsWEVDFS2EQLYKRkqycuCeq9SPeP");
	assert_string_equal(mark.where, "");
	assert_int_equal(lvm_identity_in(bad, strlen(bad), &mark, &err), -EBADMSG);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_real_one), cmocka_unit_test(test_half_grown), cmocka_unit_test(test_refused),
		cmocka_unit_test(test_broken),	 cmocka_unit_test(test_list),	    cmocka_unit_test(test_space),
		cmocka_unit_test(test_identity),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
