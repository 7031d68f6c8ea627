/* SPDX-License-Identifier: Apache-2.0
 * A guest gets a PCI device only if that is bound to vfio-pci, and the host uses nothing in its
 * IOMMU group. A directory stands in for sysfs. */
#include "kit/kit.h"

#include "base/buf.h"
#include "base/mem.h"
#include "hypervisor/host_pci.h"

#include <stdlib.h>
#include <string.h>

/* `add ADDRESS DRIVER` puts a device into group 7. */
static const char setup[] =
	"mkdir -p bus/pci/devices class/net block groups/7/devices; top=$PWD; cd bus/pci/devices\n"
	"add() { mkdir $1; echo 0x10de >$1/vendor; echo 0x1eb8 >$1/device\n"
	"  ln -s $top/groups/7 $1/iommu_group; touch $1/iommu_group/devices/$1\n"
	"  [ -z \"$2\" ] || ln -s ../drivers/$2 $1/driver; }\n"
	"gpu=0000:03:00.0; add $gpu vfio-pci\n";

static int inspect(const char *change, struct host_pci *d, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf script = { 0 };
	char *dir = kit_mkdir();
	int r;

	buf_printf(&script, "set -e; cd '%s'; %s%s", dir, setup, change);
	/* NOLINTNEXTLINE(bugprone-command-processor): the script is the test's own */
	assert_int_equal(system(buf_cstr(&script)), 0);
	r = host_pci_inspect(dir, d, ret_err);
	kit_rmdir(dir);
	return r;
}

static void test_addresses(void **state)
{
	static const char *const bad[] = {
		"", "gpu", "3:00.0", "03:20.0", "03:00.8", "0000:03:00.0,x=1", "0000:03:00.0/.."
	};
	struct host_pci d;

	(void)state;
	assert_int_equal(host_pci_parse("AF:1f.7", &d, NULL), 0);
	assert_string_equal(d.address, "0000:af:1f.7");
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_int_equal(host_pci_parse(bad[i], &d, NULL), -EINVAL);
}

static void test_only_bound_functions_of_its_slot_go_along(void **state)
{
	struct host_pci d = { .address = "0000:03:00.0" };

	(void)state;
	assert_int_equal(inspect("add 0000:00:01.0 pcieport; add 0000:03:00.1 vfio-pci; add "
				 "0000:03:00.2; add 0000:04:00.3 vfio-pci",
				 &d, NULL),
			 0);
	assert_string_equal(d.id, "10de:1eb8");
	assert_string_equal(d.group, "/dev/vfio/7");
	assert_int_equal(d.companions, 1 << 1);
}

static void test_refusals(void **state)
{
	static const char *const rows[][2] = {
		{ "rm -r $gpu", "has no PCI device" },
		{ "echo 0x8086 >$gpu/vendor", "other hardware now (8086:1eb8" },
		{ "echo 0x060400 >$gpu/class", "is a bridge" },
		{ "rm $gpu/iommu_group", "has no IOMMU group" },
		{ "rm $gpu/driver", "is not bound" },
		{ "ln -sf nouveau $gpu/driver", "uses 0000:03:00.0 (driver nouveau);" },
		{ "add 0000:04:00.0 igb; ln -s ../0000:04:00.0/net/eno1 $top/class/net",
		  "uses 0000:04:00.0 (eno1), in the IOMMU group of 0000:03:00.0" },
		{ "add 0000:04:00.0 ahci; ln -s ../0000:04:00.0/ata1/sda $top/block", "(sda)" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct host_pci d = { .address = "0000:03:00.0", .id = "10de:1eb8" };
		struct err err = { 0 };

		if (inspect(rows[i][0], &d, &err) == 0 || !strstr(err.text, rows[i][1]))
			fail_msg("%s: %s", rows[i][0], err.text);
	}
}

int main(void)
{
	static const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_addresses),
		cmocka_unit_test(test_only_bound_functions_of_its_slot_go_along),
		cmocka_unit_test(test_refusals),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
