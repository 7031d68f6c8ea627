/* SPDX-License-Identifier: Apache-2.0
 * A file means what it means to its own program: which disk boots, on which controller, with which
 * MAC address. Where the guest will see something else, a warning says so. */
#include "foreign_kit.h"

#define HVM(disks)       "memory=64;type='hvm';disk=[" disks "]"
#define DOMAIN(os, more) "<domain><memory>65536</memory><os>" os "</os>" more "</domain>"
#define DEVICES(all)     DOMAIN("", "<devices>" all "</devices>")
#define XEN(all) \
	"<domain type='xen'><memory>65536</memory><os><type>hvm</type></os><devices>" all \
	"</devices></domain>"
#define LOADER(code, vars) \
	DOMAIN("<type machine='q35'/><loader secure='yes' type='pflash'>" code "</loader>" vars, "")
#define ITEM(type, more) "<Item><ResourceType>" type "</ResourceType>" more "</Item>"
#define HARDWARE(items)  ITEM("4", "<VirtualQuantity>64</VirtualQuantity>") items
#define SYSTEM(id, items, more) \
	"<VirtualSystem id='" id \
	"'><VirtualHardwareSection>" HARDWARE(items) "</VirtualHardwareSection>" more \
						     "</VirtualSystem>"
#define OVF(disks, items, more) \
	"<Envelope><References><File id='f' href='a.vmdk'/></References><DiskSection>" disks \
	"</DiskSection>" SYSTEM("a", items, more) "</Envelope>"
#define DISK(id)   ITEM("17", "<HostResource>ovf:/disk/" id "</HostResource><Parent>7</Parent>")
#define VMX(place) place ".present=TRUE\n" place ".fileName=" place ".vmdk\n"

/* The result as compact JSON, with ' for ", has @has and lacks @lacks. */
static const struct {
	const char *file, *has, *lacks;
} cases[] = {
	/* the disk that boots */
	{ HVM("'/b,,xvde','/a,,hda'"), "'disks':[{'bus':'ide','pool':'default','volume':'file-a'}",
	  NULL },
	{ "memory=64;disk=['/b,,xvdaa','/a,,xvdz']",
	  "'disks':[{'pool':'default','volume':'file-a'}", NULL },
	{ XEN("<disk><source file='/b'/><target dev='xvde' bus='xen'/></disk><disk><source "
	      "file='/a'/><target dev='xvda' bus='xen'/></disk>"),
	  "'bus':'ide','pool':'default','volume':'file-a'},{", NULL },
	{ "memory: 64\nsata0: /a\nscsi0: /b", "'boot':['disk1','cdrom','net']", NULL },
	{ "memory: 64\nnet0: virtio,bridge=br0", "'boot':['disk','cdrom','net']", NULL },
	{ "memsize=64\n" VMX("scsi0:0") VMX("ide0:0"), "'boot':['disk1','cdrom']", NULL },
	{ "memsize=64\nbios.hddOrder=sata0:1\n" VMX("sata0:0") VMX("sata0:1"),
	  "'boot':['disk1','cdrom']", NULL },
	{ OVF("<Disk diskId='x' capacity='512'/><Disk diskId='y' fileRef='f' boot='true'/>",
	      DISK("x") DISK("y"), ""),
	  "'boot':['disk1','cdrom']", NULL },
	/* controllers */
	{ HVM("'/a,,xvda'"), "'bus':'ide'", NULL },
	{ HVM("'/a,,xvde'"), "needs the driver','warning':true", "'bus'" },
	{ HVM("'/a,,sda'"), "needs its driver to find the disk','warning':true", NULL },
	{ DEVICES("<disk><source file='/a'/><target dev='sda' bus='scsi'/></disk>"),
	  "needs its driver", NULL },
	{ DEVICES("<disk><source file='/a'/><target dev='sda' bus='usb'/></disk>"),
	  "virtio instead of usb", NULL },
	{ OVF("<Disk diskId='x' fileRef='f'/>",
	      ITEM("5", "<InstanceID>7</InstanceID><ResourceSubType>virtio</ResourceSubType>")
		      DISK("x"),
	      ""),
	  "'bus':'virtio'", "warning" },
	{ OVF("<Disk diskId='x' fileRef='f' disk-interface='VirtIO_SCSI'/>", DISK("x"), ""),
	  "'bus':'scsi'", "warning" },
	{ HVM("'/a,,xvdb,r'"), "/dev/vd*", "/dev/sd*" },
	/* what the other program did for the guest */
	{ DEVICES("<disk><source file='/a'/><encryption format='luks'/></disk>"),
	  "encrypted data','warning':true", NULL },
	{ DEVICES("<disk><source file='/a'/><transient/></disk>"), "is kept','warning':true",
	  NULL },
	{ "memory: 64\nscsi0: /a,snapshot=1", "is kept','warning':true", NULL },
	{ "memsize=64\nscsi0:0.mode=independent-nonpersistent\n" VMX("scsi0:0"),
	  "is kept','warning':true", NULL },
	{ "memory: 64\nnet0: virtio,bridge=br0,trunks=1;2", "VLANs','warning':true", NULL },
	{ "memory: 64\nnet0: virtio,bridge=br0,firewall=1", "protects the NIC','warning':true",
	  NULL },
	{ "memory: 64\nnet0: virtio,bridge=br0,firewall=0", "'nics'", "warning" },
	/* firmware and machine */
	{ LOADER("/OVMF_CODE.secboot.fd", "<nvram template='/OVMF_VARS.fd'/>"), "'firmware':'uefi'",
	  "secure_boot" },
	{ LOADER("/OVMF_CODE.secboot.fd", "<nvram template='/OVMF_VARS_4M.ms.fd'/>"),
	  "'secure_boot':true", NULL },
	{ LOADER("/OVMF_CODE.secboot.fd", ""), "Secure Boot is off", "'secure_boot'" },
	{ DOMAIN("<type>hvm</type>", ""), "'machine':'pc'", NULL },
	{ DOMAIN("<kernel>/tmp/k</kernel>", "<bootloader/>"), "needs a boot loader", "'kernel'" },
	/* CPUs and NICs */
	{ OVF("", ITEM("3", "<num_of_sockets>2</num_of_sockets><cpu_per_socket>3</cpu_per_socket>"),
	      ""),
	  "'vcpus':6", NULL },
	{ OVF("",
	      ITEM("10", "<ResourceSubType>3</ResourceSubType><MACAddress>02:00:00:00:00:07</"
			 "MACAddress>"),
	      ""),
	  "'model':'virtio','mac':'02:00:00:00:00:07'", NULL },
	{ OVF("", ITEM("10", ""),
	      "<Machine><Hardware><Network><Adapter MACAddress='080027000001'/><Adapter "
	      "enabled='true' MACAddress='080027000002'/></Network></Hardware></Machine>"),
	  "'mac':'08:00:27:00:00:02'", NULL },
	{ "memory: 64\nnet10: e1000,bridge=br10\nnet2: e1000,bridge=br2", "'nics':[{'bridge':'br2'",
	  NULL },
	{ "memory: 64\nnet0: pcnet=02:00:00:00:00:07,bridge=br0", "e1000 instead of pcnet", NULL },
	{ "memory=64;vif=['mac=01:00:00:00:00:07']", "gets a new MAC address", NULL },
	{ "memory: 64\nhostpci0: 01:00", "loses this device of the host','warning':true", NULL },
	/* Windows */
	{ HVM("") ";viridian=1", "'hyperv':true", "viridian" },
	{ HVM("") ";viridian=['defaults','!freq']", "'hyperv':true", "defaults" },
	{ HVM("") ";viridian=0", "'memory_mib'", "'hyperv':true" },
	{ DOMAIN("", "<features><hyperv><relaxed state='on'/></hyperv></features>"),
	  "'hyperv':true", "relaxed" },
	{ DOMAIN("", "<features><hyperv><relaxed state='off'/></hyperv></features>"),
	  "'memory_mib'", "'hyperv':true" },
	{ DOMAIN("", "<features><viridian/></features>"), "'hyperv':true", "viridian" },
	{ DOMAIN("", "<metadata><o:libosinfo xmlns:o='urn:o'><o:os "
		     "id='http://microsoft.com/win/10'/></o:libosinfo></metadata>"),
	  "'hyperv':true", NULL },
	{ "memory: 64\nostype: win11", "'hyperv':true", NULL },
	{ "memory: 64\nostype: l26", "'memory_mib'", "hyperv" },
	{ "memsize=64\nguestOS=windows9-64", "'hyperv':true", NULL },
	{ OVF("", "", "<OperatingSystemSection osType='windows9_64Guest'/>"), "'hyperv':true",
	  NULL },
	/* where disks are */
	{ OVF("<Disk diskId='x' fileRef='f' parentRef=''/>", DISK("x"), ""), "'path':'a.vmdk'",
	  NULL },
	{ OVF("<Disk diskId='x' capacity='${n}'/>", DISK("x"),
	      "<ProductSection><Property key='n' value='4096'/></ProductSection>"),
	  "'size':4096", NULL },
	{ "memory=64;disk=['drbd:r1,xvda,w']", "/dev/drbd/by-res/r1/0", NULL },
	{ "memory=64;disk=['script=block-iscsi,vdev=xvda,target=iqn=a,portal=b']", "--iscsi",
	  NULL },
	{ DEVICES("<disk type='network'><source protocol='rbd' name='a'/></disk>"),
	  "on a server (rbd)", NULL },
	{ "memory: 64\nide0: local:7/base-7-disk-0.qcow2/8/vm-8-disk-0.qcow2",
	  "'/var/lib/vz/images/8/vm-8-disk-0.qcow2'", NULL },
	{ "memory: 64\nide0: local-lvm:base-7-disk-0/vm-8-disk-0", "'/dev/pve/vm-8-disk-0'",
	  "needs its base" },
	/* syntax */
	{ ".encoding=\"windows-1251\"\nannotation=\"\xc4\xe0\"", "'description':'\u0414\u0430'",
	  NULL },
	{ "<?xml version='1.0' encoding='ISO-8859-2'?>" DOMAIN("",
							       "<description>\xb3</description>"),
	  "'description':'\u0142'", NULL },
	{ "<Envelope><Content type='ovf:VirtualSystem_Type'><Section "
	  "type='ovf:VirtualHardwareSection_Type'>" HARDWARE("") "</Section></Content></Envelope>",
	  "'memory_mib':64", NULL },
	{ "# a remark\nagent: 1", "'guest_agent':true", NULL },
	{ "memory=64;disk=[u'file:///srv/a,xvda,w', r'/b\\t,,xvdb']", "'path':'/srv/a'", "/b\\t'" },
};

static void test_cases(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		json_auto_t *read = must_read(cases[i].file);
		_cleanup_(mem_freep) char *text = json_dumps(read, JSON_COMPACT);

		for (char *p = text; (p = strchr(p, '"'));)
			*p = '\'';
		if (!strstr(text, cases[i].has) || (cases[i].lacks && strstr(text, cases[i].lacks)))
			fail_msg("case %zu, %s:\n%s", i, cases[i].has, text);
	}
}

static void test_refusals_name_the_way(void **state)
{
	static const char *const refused[][2] = {
		{ "(domain (name a))", "S-expressions" },
		{ ".encoding=\"martian\"\nannotation=\"\xc4\"", "encoding martian" },
		{ "<Envelope>" SYSTEM("a", "", "") SYSTEM("b", "", "") "</Envelope>",
		  "--machine: a, b" },
	};
	struct err err;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(refused); i++) {
		assert_null(try_read(refused[i][0], strlen(refused[i][0]), &err));
		assert_non_null(strstr(err.text, refused[i][1]));
	}
}

static void test_one_of_several_machines(void **state)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	json_auto_t *read = NULL;

	(void)state;
	buf_str(&text, "<Envelope><VirtualSystemCollection>" SYSTEM("a", "", "")
			       SYSTEM("b", "", "") "</VirtualSystemCollection></Envelope>");
	assert_int_equal(foreign_read(&format_ovf, &text,
				      &(struct foreign_wishes){ .machine = "c" }, &read, NULL),
			 -EINVAL);
	assert_int_equal(foreign_read(&format_ovf, &text,
				      &(struct foreign_wishes){ .machine = "b" }, &read, NULL),
			 0);
	assert_string_equal(keys_text(json_object_get(read, "definition"), "name"), "b");
	assert_int_equal(json_array_size(json_object_get(read, "notes")), 0);
}

/* An option that would choose by chance is refused, and one that matches nothing is reported. */
static void test_options_that_do_not_fit(void **state)
{
	_cleanup_(buf_free) struct buf twins = { 0 }, conf = { 0 };
	json_auto_t *read = NULL;
	struct err err;

	(void)state;
	buf_str(&twins,
		"<Envelope><VirtualSystemCollection>" SYSTEM("a", "", "<Name>x</Name>")
			SYSTEM("b", "", "<Name>x</Name>") "</VirtualSystemCollection></Envelope>");
	assert_int_equal(foreign_read(&format_ovf, &twins,
				      &(struct foreign_wishes){ .machine = "x" }, &read, &err),
			 -EINVAL);
	assert_non_null(strstr(err.text, "an id: a, b"));
	buf_str(&conf, "name: a\nmemory: 64\nnet0: virtio,bridge=lan");
	assert_int_equal(foreign_read(&format_proxmox, &conf,
				      &(struct foreign_wishes){ .bridge = "lna=br1,lan=br2" },
				      &read, NULL),
			 0);
	assert_int_equal(json_array_size(json_object_get(read, "notes")), 1);
	assert_non_null(strstr(keys_text(json_array_get(json_object_get(read, "notes"), 0), "text"),
			       "no NIC is on lna"));
}

/* A guest that stays on Xen keeps its type and the names of its disks. */
static void test_for_xen(void **state)
{
	static const struct {
		const char *file, *has, *lacks;
	} rows[] = {
		{ "name='a';memory=64;bootloader='pygrub';disk=['/a,,xvda2','/"
		  "b,,xvda1'];vif=['bridge=br0']",
		  "\"type\":\"pv\",\"", "virtio" },
		{ "name='a';memory=64;disk=['/a,,xvda2']", "\"vdev\":\"xvda2\"", "warning" },
		{ "name='a';memory=64;type='pvh';kernel='/k';tsc_mode='native'",
		  "\"tsc_mode\":\"native\"", "warning" },
		{ HVM("'/a,,hda'") ";name='a';vif=['bridge=br0'];serial='pty'",
		  "\"model\":\"rtl8139\"", "left out" },
		{ "name='a';memory=64;vif=['bridge=br0,rate=1Mb/s']", "mbit_per_s\\\" is left out",
		  NULL },
		{ XEN("<disk><source file='/a'/><target dev='xvda' bus='xen'/></disk>"),
		  "\"vdev\":\"xvda\"", "machine" },
		{ "memsize=64\n" VMX("scsi0:0"), "IDE", "\"bus\"" },
		{ HVM("") ";viridian=1", "\"hyperv\":true", "left out" },
		{ "memory: 64\nostype: win11", "\"hyperv\":true", NULL },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct foreign_wishes wishes = { .file = "a", .xen = true };
		_cleanup_(buf_free) struct buf text = { 0 };
		_cleanup_(mem_freep) char *all = NULL;
		json_auto_t *read = NULL;
		struct err err;

		buf_str(&text, rows[i].file);
		if (foreign_read(foreign_recognise(text.data, NULL), &text, &wishes, &read, &err) <
		    0)
			fail_msg("%s: %s", rows[i].file, err.text);
		all = json_dumps(read, JSON_COMPACT);
		if (!strstr(all, rows[i].has) || (rows[i].lacks && strstr(all, rows[i].lacks)))
			fail_msg("%s: %s", rows[i].file, all);
	}
}

static void test_writers_name_the_boot_disk(void **state)
{
	json_auto_t *guest =
		json_pack("{s:s, s:i, s:[{s:s}, {s:s, s:s}]}", "name", "a_1", "memory_mib", 64,
			  "disks", "volume", "a", "volume", "b", "bus", "ide");
	_cleanup_(buf_free) struct buf proxmox = { 0 }, vmx = { 0 };

	(void)state;
	json_decref(write_as("proxmox", guest, &proxmox));
	json_decref(write_as("vmx", guest, &vmx));
	assert_non_null(strstr(proxmox.data, "boot: order=virtio0\n"));
	assert_non_null(strstr(proxmox.data, "name: a-1\n"));
	assert_non_null(strstr(vmx.data, "bios.hddOrder = \"sata0:0\""));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_cases),
		cmocka_unit_test(test_refusals_name_the_way),
		cmocka_unit_test(test_one_of_several_machines),
		cmocka_unit_test(test_options_that_do_not_fit),
		cmocka_unit_test(test_for_xen),
		cmocka_unit_test(test_writers_name_the_boot_disk),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
