/* SPDX-License-Identifier: Apache-2.0
 * Domus reads xl.cfg as Xen's own libxlutil does: values, disks and rates. libxlutil also reads
 * what Domus writes. */
#include "foreign_kit.h"

#include <libxl.h>
#include <libxlutil.h>

static void same_value(XLU_Config *xen, XLU_ConfigList *list, struct item *ours)
{
	int i = 0;

	for (struct item *it = ours->first; it; it = it->next, i++) {
		XLU_ConfigList *inner;

		assert_non_null(xlu_cfg_get_listitem2(list, i));
		if (xlu_cfg_value_get_list(xen, xlu_cfg_get_listitem2(list, i), &inner, 1) == 0)
			same_value(xen, inner, it);
		else
			assert_string_equal(item_peek(it, ""), xlu_cfg_get_listitem(list, i));
	}
	assert_null(xlu_cfg_get_listitem2(list, i));
}

static void same_disk(XLU_Config *xen, const char *text)
{
	json_auto_t *file = json_sprintf("memory=64\ndisk=['%s']", text),
		    *read = must_read(json_string_value(file));
	const json_t *definition = json_object_get(read, "definition"),
		     *source = json_array_get(json_object_get(read, "sources"), 0);
	const json_t *disk = json_array_get(json_object_get(definition, "disks"), 0);
	_cleanup_(item_freep) struct item *fields = item_add(NULL, "", text, 1);
	libxl_device_disk theirs;

	libxl_device_disk_init(&theirs);
	assert_int_equal(xlu_disk_parse(xen, 1, &text, &theirs), 0);
	xl_disk_split(fields);
	assert_string_equal(item_peek(fields, "vdev"), theirs.vdev);
	assert_string_equal(keys_text(source, "path"), theirs.pdev_path ?: "");
	assert_string_equal(source ? keys_text(source, "format") : "empty",
			    libxl_disk_format_to_string(theirs.format));
	assert_int_equal(!disk, theirs.is_cdrom);
	assert_int_equal(disk && !keys_flag(disk, "readonly"), theirs.readwrite);
	libxl_defbool_setdefault(&theirs.discard_enable, true);
	if (disk)
		assert_int_equal(!json_object_get(disk, "discard"),
				 libxl_defbool_val(theirs.discard_enable));
	libxl_device_disk_dispose(&theirs);
}

static void same_file(const char *text)
{
	_cleanup_(item_freep) struct item *root = item_add(NULL, "", "", 0);
	XLU_Config *xen = xlu_cfg_init(stderr, "text");
	json_auto_t *read = must_read(text);
	XLU_ConfigList *list;
	const char *value;
	long memory;

	assert_int_equal(xlu_cfg_readdata(xen, text, (int)strlen(text)), 0);
	assert_int_equal(syntax_xl_in(text, root, NULL), 0);
	for (ITEM_EACH(it, root, "*"))
		if (xlu_cfg_get_list(xen, it->name, &list, NULL, 1) == 0) {
			same_value(xen, list, item_find(root, it->name));
		} else {
			assert_int_equal(xlu_cfg_get_string(xen, it->name, &value, 0), 0);
			assert_string_equal(item_peek(root, it->name), value);
		}
	assert_int_equal(xlu_cfg_get_long(xen, "memory", &memory, 0), 0);
	assert_int_equal(keys_number(json_object_get(read, "definition"), "memory_mib"), memory);
	for (ITEM_EACH(it, item_find(root, "disk"), "*"))
		same_disk(xen, item_peek(it, ""));
	xlu_cfg_destroy(xen);
}

static void test_syntax(void **state)
{
	(void)state;
	same_file("memory=0x100;name='a#b' # c\n\n");
	same_file("memory = 64\nmemory = '0100'\n");
	same_file("memory=64\nextra='a\\tb\\\\c\"'\nextra += ' d'\n");
	same_file("memory=64\nvnuma=[['a','b'],\n[ 1 , 2, ], # "
		  "c\n[]\n]\nvif=['']\nvif+=['bridge=b']\n");
}

static void test_samples_and_what_is_written(void **state)
{
	static const char *const paths[] = { "tests/formats/shop.cfg", "tests/formats/mail.xm",
					     "tests/formats/db.xml", "tests/formats/104.conf" };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(paths); i++) {
		_cleanup_(mem_freep) char *text = kit_read(paths[i]);
		_cleanup_(buf_free) struct buf written = { 0 };
		json_auto_t *read = must_read(text);

		if (keys_are(read, "format", "xl"))
			same_file(text);
		json_decref(write_as("xl", json_object_get(read, "definition"), &written));
		same_file(written.data);
	}
}

static void test_disks(void **state)
{
	static const char *const starts[] = { "/a,,",
					      "/a b,raw,",
					      " /a, qcow2, ",
					      "/by-path/ip-1:3260,vhd,",
					      "phy:/dev/a,",
					      "file:/a,",
					      "raw:/a,",
					      "tap:aio:/a,",
					      "tap2:tapdisk:vhd:/a,",
					      "tap:qcow2:/a,",
					      "file:/a,ioemu:",
					      "backendtype=qdisk,a.img,raw," };
	static const char *const ends[] = { "xvda",
					    "hda,w",
					    "sdb1,r",
					    "xvdb,ro",
					    "xvda,rw,no-discard",
					    "hda,,discard",
					    "hdc,r,cdrom",
					    "hdc,devtype=cdrom",
					    "vdev=xvdc,access=ro" };
	static const char *const whole[] = { ",hdc:cdrom,r",      "file:/a.iso,hdc:cdrom,r",
					     ",,hdc,cdrom",       "vdev=hdc,cdrom",
					     "phy:/a,hda:disk,w", "vdev=xvda, target=/a,b=c" };
	XLU_Config *xen = xlu_cfg_init(stderr, "disk");
	char text[128];

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(starts); i++)
		for (size_t k = 0; k < ARRAY_SIZE(ends); k++) {
			snprintf(text, sizeof(text), "%s%s", starts[i], ends[k]);
			same_disk(xen, text);
		}
	for (size_t i = 0; i < ARRAY_SIZE(whole); i++)
		same_disk(xen, whole[i]);
	xlu_cfg_destroy(xen);
}

static void test_rates(void **state)
{
	static const char *const rates[] = { "10Mb/s", "1GB/s", "250KB/s", "3MB/s@20ms",
					     "8000000b/s" };
	XLU_Config *xen = xlu_cfg_init(stderr, "rate");

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rates); i++) {
		json_auto_t *file = json_sprintf("memory=64\nvif=['rate=%s']", rates[i]),
			    *read = must_read(json_string_value(file));
		const json_t *nics = json_object_get(json_object_get(read, "definition"), "nics");
		libxl_device_nic theirs = { 0 };

		assert_int_equal(xlu_vif_parse_rate(xen, rates[i], &theirs), 0);
		assert_int_equal(keys_number(json_array_get(nics, 0), "mbit_per_s"),
				 8 * theirs.rate_bytes_per_interval / theirs.rate_interval_usecs);
	}
	xlu_cfg_destroy(xen);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_syntax),
		cmocka_unit_test(test_samples_and_what_is_written),
		cmocka_unit_test(test_disks),
		cmocka_unit_test(test_rates),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
