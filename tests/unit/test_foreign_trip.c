/* SPDX-License-Identifier: Apache-2.0
 * Random definitions survive writing and reading in each format: all keys but those that the
 * format lacks, and all volumes. What a format has read once, it carries without any loss. */
#include "foreign_kit.h"

#include "spec/spec.h"

#define ROUNDS 200
#define VMWARE_LACKS \
	"*_max*|machine|cpu|kernel|cmdline|on_*|vnc|tablet|tpm*|balloon|guest_agent|serials|" \
	"clock|boot|" \
	"*.@(bus|cache|discard|readonly|iops|mib_per_s|serial|model|vlan|mbit_per_s)"

static const char *const lacks[][2] = {
	{ "libvirt", "" },
	{ "xl", "description|machine|cpu|secure_boot|tpm*|balloon|guest_agent|boot|*.@(bus|cache|"
		"iops|mib_per_s|serial|link)" },
	{ "proxmox", "memory_max_mib|cpu|kernel|cmdline|secure_boot|tpm*|on_crash|boot" },
	{ "vmx", VMWARE_LACKS },
	{ "ovf", VMWARE_LACKS "|uuid" },
};

/* Each key with the values that it may get; ' stands for ". */
static const char guest_values[] =
	"{'description':['a <b> & \\'c\\' 50%41 |22 \\\\ \u00e4 # "
	"d'],'uuid':['6f1c2a54-0b1d-4e0f-9a55-0123456789ab'],"
	"'memory_mib':[17,1000],'memory_max_mib':[16777216],'vcpus':[2,3],'vcpus_max':[255],"
	"'firmware':['uefi'],'secure_boot':[true],'tpm':[true],'machine':['pc','q35'],'clock':['"
	"local'],"
	"'cpu':['Nehalem','Westmere,+pcid,-aes'],'kernel':['/boot/a b'],'cmdline':['a=\\'b\\' "
	"\\\\n'],"
	"'vnc':[false],'tablet':[true],'balloon':[false],'guest_agent':[true],'serials':[2,4],"
	"'on_reboot':['stop'],'on_crash':['stop'],'boot':[['net','disk'],['cdrom0','disk1']]}";
static const char *const device_values[DEVICE_KIND_MAX] = {
	"{'bus':['scsi','sata','ide'],'cache':['writeback','directsync'],'discard':[false],"
	"'readonly':[true,false,false],'iops':[1,5000],'mib_per_s':[3,1000000],'serial':['S-1']}",
	"{}",
	"{'bridge':['vmbr1','br0.7'],'model':['e1000','e1000e','rtl8139','vmxnet3'],'vlan':[1,4094]"
	","
	"'mbit_per_s':[1,333],'link':['down'],'mac':['52:54:00:00:00:01','52:54:00:00:00:fe']}",
};

static json_t *draw_keys(json_t *object, const char *values)
{
	_cleanup_(mem_freep) char *text = mem_strdup(values);
	json_auto_t *all = NULL;
	const char *key;
	json_t *list;

	for (char *p = text; (p = strchr(p, '\''));)
		*p = '"';
	all = json_loads(text, 0, NULL);
	assert_non_null(all);
	json_object_foreach(all, key, list)
		if (random() % 2)
			json_object_set(
				object, key,
				json_array_get(list, (size_t)random() % json_array_size(list)));
	return object;
}

static json_t *draw_device(enum device_kind kind)
{
	json_t *device = json_object();

	if (kind == DEVICE_NIC)
		keys_put(device, "bridge", "br0");
	else if (kind == DEVICE_DISK || random() % 2)
		json_object_set_new(device, "volume", json_sprintf("g-%ld", random()));
	return draw_keys(device, device_values[kind]);
}

/* NULL: its keys contradict each other. */
static json_t *draw_guest(void)
{
	json_auto_t *guest =
		draw_keys(json_pack("{s:s, s:i}", "name", "g", "memory_mib", 64), guest_values);
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	_cleanup_(mem_freep) char *text = NULL;

	for (enum device_kind kind = 0; kind < DEVICE_KIND_MAX; kind++) {
		json_object_set_new(guest, device_lists[kind], json_array());
		for (long n = random() % 5; n > 0; n--)
			json_array_append_new(json_object_get(guest, device_lists[kind]),
					      draw_device(kind));
	}
	text = json_dumps(guest, 0);
	return spec_parse(text, strlen(text), &spec, NULL) == 0 ? json_incref(guest) : NULL;
}

/* Returns the definition that comes back. */
static json_t *trip(const char *format, const json_t *guest, const char *may_lose)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	json_auto_t *lost = write_as(format, guest, &text), *read = must_read(text.data);
	json_t *back = json_object_get(read, "definition"), *one;

	assert_string_equal(keys_text(read, "format"), format);
	assert_int_equal(keys_number(back, "memory_mib"), keys_number(guest, "memory_mib"));
	for (size_t i = 0; (one = json_array_get(lost, i)); i++)
		if (!item_fits(json_string_value(one), may_lose))
			fail_msg("%s loses %s of %s", format, json_string_value(one),
				 json_dumps(guest, 0));
	for (int kind = 0; kind < DEVICE_KIND_MAX; kind++) {
		const json_t *list = json_object_get(back, device_lists[kind]);

		assert_int_equal(json_array_size(list),
				 json_array_size(json_object_get(guest, device_lists[kind])));
		for (KEYS_EACH(i, one, guest, device_lists[kind]))
			assert_string_equal(keys_text(json_array_get(list, i), "volume"),
					    keys_text(one, "volume"));
	}
	return json_incref(back);
}

static void test_each_format(void **state)
{
	(void)state;
	for (int round = 0; round < ROUNDS;) {
		json_auto_t *guest = draw_guest();

		for (size_t i = 0; guest && i < ARRAY_SIZE(lacks); i++) {
			json_auto_t *once = trip(lacks[i][0], guest, lacks[i][1]);

			json_decref(trip(lacks[i][0], once, ""));
		}
		round += guest != NULL;
	}
}

static void test_a_loss_is_named(void **state)
{
	json_auto_t *guest =
		json_pack("{s:s, s:i, s:i, s:[{s:s, s:s, s:i}]}", "name", "g", "memory_mib", 64,
			  "restart_max", 9, "disks", "volume", "g", "bus", "ide", "iops", 5);
	_cleanup_(buf_free) struct buf text = { 0 };
	json_auto_t *lost = write_as("xl", guest, &text),
		    *expected = json_pack("[s, s]", "restart_max", "disks[0].iops");

	(void)state;
	assert_true(json_equal(lost, expected));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_each_format),
		cmocka_unit_test(test_a_loss_is_named),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
