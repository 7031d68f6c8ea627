/* SPDX-License-Identifier: Apache-2.0
 * A CIB becomes rules and definitions that the real parsers accept; no secret comes along. */
#include "kit/kit.h"

#include "base/mem.h"
#include "spec/spec.h"
#include "cib/import.h"
#include "policy/lang/lang.h"

#include <string.h>
#include <unistd.h>

struct fixture {
	char *folder;
	json_t *result;
	struct buf path, text;
	struct err err;
};

static int setup(void **state)
{
	struct fixture *f = *state = mem_new(struct fixture);

	f->folder = kit_mkdir();
	return 0;
}

static int teardown(void **state)
{
	struct fixture *f = *state;

	kit_rmdir(f->folder);
	json_decref(f->result);
	buf_free(&f->path);
	buf_free(&f->text);
	free(f);
	return 0;
}

static const char *at(struct fixture *f, const char *name)
{
	buf_clear(&f->path);
	buf_printf(&f->path, "%s/%s", f->folder, name);
	return f->path.data;
}

static const char *put(struct fixture *f, const char *name, const char *text)
{
	FILE *file = fopen(at(f, name), "w");

	fputs(text, file);
	assert_int_equal(fclose(file), 0);
	return f->path.data;
}

static void import(struct fixture *f, const char *path)
{
	_cleanup_(problems_free) struct problems problems = { 0 };
	_cleanup_(rules_freep) struct rules *rules = NULL;
	const char *text;
	json_t *guest;
	size_t i;

	assert_int_equal(import_pacemaker(path, &f->result, &f->err), 0);
	text = json_string_value(json_object_get(f->result, "rules"));
	assert_int_equal(rules_parse(text, strlen(text), &problems, &rules), 0);
	json_array_foreach(json_object_get(f->result, "guests"), i, guest) {
		_cleanup_(spec_freep) struct guest_spec *spec = NULL;
		_cleanup_(mem_freep) char *json = json_dumps(guest, 0);

		assert_int_equal(spec_parse(json, strlen(json), &spec, &f->err), 0);
	}
	output_print(f->result, &f->text);
}

static void says(const struct fixture *f, const char *text)
{
	if (!strstr(f->text.data, text))
		fail_msg("%s is missing in:\n%s", text, f->text.data);
}

static void test_shop(void **state)
{
	struct fixture *f = *state;

	import(f, "tests/cib/shop.xml");
	assert_null(strstr(f->text.data, "hunter2"));
	kit_golden("import-shop.txt", f->text.data);
}

static void test_opt_in(void **state)
{
	struct fixture *f = *state;

	import(f, put(f, "cib",
		      "<configuration><crm_config><cluster_property_set>"
		      "<nvpair name='symmetric-cluster' value='no'/>"
		      "</cluster_property_set></crm_config><resources>"
		      "<primitive id='a' class='ocf' type='Xen'/>"
		      "<primitive id='b' class='ocf' type='Xen'/></resources><constraints>"
		      "<rsc_location rsc='a' node='n1' score='0'/>"
		      "<rsc_location rsc='a' node='n2' score='5'/>"
		      "</constraints></configuration>"));
	says(f, "forbid a on node where not (in n1 or in n2)");
	says(f, "guest start a");
	assert_null(strstr(f->text.data, "guest start b"));
}

/* Both kinds of file describe one machine. */
static void check_machine(struct fixture *f, const char *type, const char *key, const char *text)
{
	_cleanup_(buf_free) struct buf cib = { 0 };

	buf_printf(&cib,
		   "<configuration><resources><primitive id='vm' class='ocf' type='%s'>"
		   "<instance_attributes><nvpair name='%s' value='%s'/></instance_attributes>"
		   "</primitive></resources></configuration>",
		   type, key, put(f, "machine", text));
	import(f, put(f, "cib", cib.data));
	says(f, "\"name\": \"mail\",\n  \"memory_mib\": 2048,\n  \"vcpus\": 3,");
	says(f, "\"mac\": \"52:54:00:00:00:01\"");
	says(f, "domus image import '/srv/a b.img' mail-disk1");
	says(f, "/dev/vg/data is a device");
	says(f, "\"readonly\": true");
	says(f, "import a copy as mail-disk2");
	says(f, "which may be another network");
}

static void test_domain(void **state)
{
	check_machine(*state, "VirtualDomain", "config",
		      "<domain><name>mail</name><memory unit='GiB'>2</memory><vcpu>3</vcpu>"
		      "<devices><disk><source file='/srv/a b.img'/></disk><disk device='cdrom'/>"
		      "<disk type='block'><source dev='/dev/vg/data'/><readonly/></disk>"
		      "<interface><source bridge='br1'/><mac address='52:54:00:00:00:01'/>"
		      "</interface><interface type='user'/></devices></domain>");
}

static void test_xl(void **state)
{
	check_machine(*state, "Xen", "xmfile",
		      "name = \"mail\"\r\nmemory='2048' # it's not memory = 1\nvcpus=3\n"
		      "disk = [ 'file:/srv/a b.img,xvda,w',\n '/x.iso,,hdc,cdrom',\n"
		      "'vdev=xvdb, access=ro, target=/dev/vg/data' ]\n"
		      "vif = ['mac=52:54:00:00:00:01, bridge=br1', '']");
}

static void test_refused(void **state)
{
	static const char *const cases[][2] = {
		{ "", "empty" },
		{ "<cib>\n<a b='&hunter2;'/>", "line 2" },
		{ "<domain/>", "no CIB" },
		{ "<!DOCTYPE cib [<!ENTITY a 'b'>]><cib/>", "DOCTYPE" },
		{ "<configuration><rule id-ref='r'/></configuration>", "names no rule" },
		{ "<configuration><rule id='r'><rule id-ref='r'/></rule></configuration>",
		  "circle" },
	};
	struct fixture *f = *state;

	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		assert_int_equal(import_pacemaker(put(f, "cib", cases[i][0]), &f->result, &f->err),
				 -EINVAL);
		assert_non_null(strstr(f->err.text, cases[i][1]));
		assert_null(strstr(f->err.text, "hunter2"));
	}
	assert_int_equal(truncate(at(f, "cib"), 17 << 20), 0);
	assert_int_equal(import_pacemaker(at(f, "cib"), &f->result, &f->err), -EFBIG);
}

static void test_all_files_or_none(void **state)
{
	struct fixture *f = *state;

	import(f, "tests/cib/shop.xml");
	put(f, "rules", "mine");
	assert_int_equal(output_save(f->result, f->folder, &f->err), -EEXIST);
	assert_int_equal(access(at(f, "web1.json"), F_OK), -1);
	assert_int_equal(unlink(at(f, "rules")), 0);
	assert_int_equal(output_save(f->result, f->folder, &f->err), 0);
	assert_int_equal(access(at(f, "web1.json"), F_OK), 0);
}

#define STONITH(id, type, map) \
	"<primitive id='" id "' class='stonith' type='" type "'><instance_attributes>" \
	"<nvpair name='pcmk_host_map' value='" map "'/></instance_attributes></primitive>"

/* Half a level would prove "off" of a node with power, so level 2 is left out whole. */
static void test_levels(void **state)
{
	static const char cib[] =
		"<cib><configuration><nodes><node id='1' uname='n1'/></nodes><resources>" STONITH(
			"a", "fence_a", "n1:1") STONITH("b", "fence_b", "n1:2,3")
			STONITH("c", "fence_c",
				"n1:4") "</resources><fencing-topology>"
					"<fencing-level target='n1' index='3' devices='b'/>"
					"<fencing-level target='n1' index='2' devices='c,unknown'/>"
					"<fencing-level target='n1' index='1' devices='a'/>"
					"</fencing-topology></configuration></cib>";
	_cleanup_(mem_freep) char *text = NULL;
	struct fixture *f = *state;

	import(f, put(f, "cib.xml", cib));
	text = json_dumps(f->result, 0);
	assert_non_null(strstr(text, "fence set n1 fence_a plug=1"));
	assert_non_null(strstr(text, "fence add n1 2 fence_b plug=2"));
	assert_non_null(strstr(text, "fence add n1 2 fence_b plug=3"));
	assert_null(strstr(text, "fence_c plug"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(test_levels, setup, teardown),
		cmocka_unit_test_setup_teardown(test_shop, setup, teardown),
		cmocka_unit_test_setup_teardown(test_opt_in, setup, teardown),
		cmocka_unit_test_setup_teardown(test_domain, setup, teardown),
		cmocka_unit_test_setup_teardown(test_xl, setup, teardown),
		cmocka_unit_test_setup_teardown(test_refused, setup, teardown),
		cmocka_unit_test_setup_teardown(test_all_files_or_none, setup, teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
