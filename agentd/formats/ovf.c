/* SPDX-License-Identifier: Apache-2.0
 * Reads OVF 0.9, 1 and 2, as VMware, VirtualBox and oVirt write it. */
#include "ovf.h"

#include <stdlib.h>

#define ITEMS        "Item|StorageItem|EthernetPortItem"
#define ITEMS_MAX    256 /* each looks for its controller among all others */
#define CAPACITY_MAX 1e15

const struct pair ovf_config_pairs[] = {
	WORDS("firmware", "firmware", "bios=bios efi=uefi"),
	WORDS("bootOptions.efiSecureBootEnabled", "secure_boot", "true=true false=false"),
	{ 0 },
};

static const struct pair guest_pairs[] = {
	SAME("@id", "name"),
	SAME("Name", "name"),
	SAME("AnnotationSection/Annotation", "description"),
	WORDS("OperatingSystemSection/@osType", "clock", "win*=local"),
	WORDS("OperatingSystemSection/OSType", "clock", "win*=local"),
	WORDS("OperatingSystemSection/@osType", "hyperv", "win*=true"),
	WORDS("OperatingSystemSection/OSType", "hyperv", "win*=true"),
	WORDS("Machine/Hardware/Firmware/@type", "firmware", "EFI*=uefi"),
	{ 0 },
};

static const struct pair nic_pairs[] = {
	SAME("Address", "mac"),
	SAME("MACAddress", "mac"),
	/* The numbers are oVirt's. */
	WORDS("ResourceSubType", "model",
	      MODELS " virtio-net|0|3=virtio 1=rtl8139 2=e1000 6=e1000e"),
	WORDS("AutomaticAllocation", "link", "true=up false=down"),
	{ 0 },
};

static struct item *child_with(struct item *parent, const char *path, const char *value)
{
	for (ITEM_EACH(it, parent, "*"))
		if (*value && !strcmp(item_peek(it, path), value))
			return it;
	return NULL;
}

static long type_of(struct item *it)
{
	return strtol(item_peek(it, "ResourceType"), NULL, 10);
}

/* "byte * 2^20", or the words that older tools write. */
static double bytes_of_unit(struct draft *d, struct item *unit, double missing)
{
	static const char *const units[] = { "byte?(s)", "*2^10|KB|KiloBytes", "*2^20|MB|MegaBytes",
					     "*2^30|GB|GigaBytes", "*2^40" };

	for (size_t i = 0; i < ARRAY_SIZE(units); i++)
		if (item_is(unit, "", units[i]))
			return (double)(UINT64_C(1) << 10 * i);
	if (unit)
		draft_fail(d, unit, "the unit %s is unknown", item_peek(unit, ""));
	return missing;
}

/* Appliances come from strangers, so a reference can only name a file beside the description. */
static void read_file(struct draft *d, struct item *envelope, const char *id, struct device *drive)
{
	struct item *file = child_with(item_find(envelope, "References"), "@id", id);

	if (!*item_take(file, "@href"))
		draft_fail(d, drive->item, "the References have no file \"%s\"", id);
	item_take(file, "@id");
	item_take(file, "@compression");
	keys_put(drive->source, "path", basename(item_peek(file, "@href")));
}

/* "${size}" stands for the default of that property. */
static struct item *resolve(struct item *system, struct item *value)
{
	const char *text = item_peek(value, "");
	_cleanup_(mem_freep) char *key =
		item_fits(text, "${*}") ? mem_strndup(text + 2, strlen(text) - 3) : NULL;

	for (ITEM_EACH(section, key ? system : NULL, "ProductSection"))
		if (child_with(section, "@key", key) && item_take(value, ""))
			return item_find(child_with(section, "@key", key), "@value") ?: value;
	return value;
}

static struct item *system_of(struct item *it)
{
	while (it && !item_fits(it->name, "VirtualSystem"))
		it = it->parent;
	return it;
}

static struct item *disk_of(struct item *envelope, struct item *it)
{
	const char *resource = item_peek(it, "HostResource");
	struct item *disks = item_find(envelope, "DiskSection");

	return child_with(disks, "@diskId", basename(resource))
		       ?: child_with(disks, "@diskId", resource);
}

static void read_source(struct draft *d, struct item *envelope, struct device *drive)
{
	const char *resource = item_take(drive->item, "HostResource");
	struct item *disk = disk_of(envelope, drive->item);
	double bytes;

	item_take(disk, "@diskId");
	if (*item_take(disk, "@parentRef"))
		draft_fail(d, disk,
			   "the disk holds only the changes to another: export the guest without "
			   "snapshots");
	if (item_find(disk, "@fileRef")) {
		read_file(d, envelope, item_take(disk, "@fileRef"), drive);
	} else if (disk) {
		bytes = draft_value(d,
				    resolve(system_of(drive->item), item_find(disk, "@capacity")),
				    0) *
			bytes_of_unit(d, item_find(disk, "@capacityAllocationUnits"), 1);
		json_object_set_new(drive->source, "size",
				    json_integer(bytes < CAPACITY_MAX ? (json_int_t)bytes : 0));
	} else if (*resource) {
		read_file(d, envelope, basename(resource), drive);
	}
}

/* Marks what only says where an item sits and what it is called. */
static void take_labels(struct item *it)
{
	for (ITEM_EACH(label, it,
		       "ResourceType|InstanceID|ElementName|Caption|Description|Parent|"
		       "AddressOnParent|@required|@configuration"))
		item_take(label, "");
}

/* oVirt names the bus at the disk. NULL: Domus has no such controller. */
static const char *bus_of(struct item *controller, struct item *disk)
{
	if (item_is(disk, "@disk-interface", "virtio_scsi"))
		return "scsi";
	if (item_is(disk, "@disk-interface", "virtio"))
		return "virtio";
	if (item_is(controller, "ResourceSubType", "virtio*"))
		return type_of(controller) == OVF_IDE ? "virtio" : "scsi";
	if (item_is(disk, "@disk-interface", "ide") || type_of(controller) == OVF_IDE)
		return "ide";
	return item_is(disk, "@disk-interface", "sata") ||
			       item_is(controller, "ResourceSubType", "*ahci")
		       ? "sata"
		       : NULL;
}

static void read_disk(struct draft *d, struct item *envelope, struct item *it)
{
	struct item *controller = child_with(it->parent, "InstanceID", item_peek(it, "Parent"));
	struct item *place =
		item_put(it, "AddressOnParent", "%s:%s", item_peek(controller, "Address"),
			 item_peek(it, "AddressOnParent"));
	struct device *disk = draft_device(d, it, DEVICE_DISK, item_peek(place, ""));
	const char *bus = bus_of(controller, disk_of(envelope, it));

	read_source(d, envelope, disk);
	keys_put(disk->keys, "bus", bus ?: "sata");
	if (!bus)
		draft_warn(
			d, it,
			"the disk becomes a SATA disk: the guest needs its AHCI driver to find it");
	if (item_is(disk_of(envelope, it), "@boot", "true"))
		d->boot_disk = disk;
}

/* VirtualBox keeps MAC addresses in a section of its own, in the order of the items. */
static struct item *adapter_of(const struct draft *d, struct item *it)
{
	struct device **p;
	int before = -1;

	vec_each(p, &d->devices)
		before += (*p)->kind == DEVICE_NIC;
	for (ITEM_EACH(adapter, item_find(system_of(it), "Machine/Hardware/Network"), "Adapter"))
		if (item_fits(item_peek(adapter, "@enabled"), "true") && before-- == 0)
			return adapter;
	return NULL;
}

static double vcpus_of(struct draft *d, struct item *it)
{
	double ovirt = draft_value(d, item_find(it, "num_of_sockets"), 1) *
		       draft_value(d, item_find(it, "cpu_per_socket"), 1) *
		       draft_value(d, item_find(it, "threads_per_cpu"), 1);

	return draft_value(d, item_find(it, "VirtualQuantity"), ovirt);
}

static void read_nic(struct draft *d, struct item *it)
{
	const char *network = item_take(it, "Connection");
	struct device *nic =
		draft_nic(d, it, network, item_fits(network, "*br*[0-9]") ? network : "");

	keys_put(nic->keys, "model", "e1000");
	pairs_read(d, (struct pair[]){ SAME("@MACAddress", "mac"), { 0 } }, adapter_of(d, it),
		   nic->keys);
	pairs_read(d, nic_pairs, it, nic->keys);
	draft_check_model(d, nic, item_find(it, "ResourceSubType"));
}

static void read_item(struct draft *d, struct item *envelope, struct item *it)
{
	struct item *quantity = item_find(it, "VirtualQuantity"),
		    *unit = item_find(it, "AllocationUnits");

	switch (type_of(it)) {
	case OVF_PROCESSORS:
		item_take(unit, "");
		draft_number(d, it, d->keys, "vcpus", vcpus_of(d, it));
		break;
	case OVF_MEMORY:
		draft_number(d, it, d->keys, "memory_mib",
			     draft_value(d, quantity, 0) * bytes_of_unit(d, unit, MIB) / MIB);
		break;
	case OVF_IDE:
	case OVF_SCSI:
	case OVF_SATA:
		item_take(it, "Address");
		break;
	case OVF_NETWORK:
		read_nic(d, it);
		break;
	case OVF_CD:
	case OVF_DVD:
		read_source(d, envelope, draft_device(d, it, DEVICE_CDROM, ""));
		break;
	case OVF_DISK:
	case OVF_LOGICAL_DISK:
		read_disk(d, envelope, it);
		break;
	case OVF_SERIAL:
		draft_serial(d, it);
		break;
	default:
		return;
	}
	take_labels(it);
}

/* An appliance may come in several sizes; its default one counts. */
static bool is_chosen(struct item *envelope, struct item *it)
{
	struct item *sizes = item_find(envelope, "DeploymentOptionSection");
	struct item *size =
		child_with(sizes, "@default", "true") ?: item_first(sizes, "Configuration");
	_cleanup_(buf_free) struct buf all = { 0 }, one = { 0 };

	buf_printf(&all, " %s ", item_peek(it, "@configuration"));
	buf_printf(&one, " %s ", item_peek(size, "@id"));
	return (!item_find(it, "@configuration") || strstr(all.data, one.data)) &&
	       item_is(it, "@bound", "|normal");
}

static void read_configs(struct draft *d, struct item *hardware)
{
	for (const struct pair *p = ovf_config_pairs; p->path; p++) {
		struct item *config = child_with(hardware, "@key", p->path);

		item_take(config, "@key");
		take_labels(config);
		pairs_read(d, (struct pair[]){ WORDS("@value", p->key, p->words), { 0 } }, config,
			   d->keys);
	}
}

/* OVF 0.9 and oVirt write <Section xsi:type="ovf:DiskSection_Type"> for <DiskSection>. */
static void name_by_types(struct item *parent)
{
	for (ITEM_EACH(it, parent, "Section|Content")) {
		const char *type = item_take(it, "@type"),
			   *name = strchr(type, ':') ? strchr(type, ':') + 1 : type;

		if (item_fits(name, "+([a-z])_Type")) {
			free(it->name);
			it->name = mem_strndup(name, strcspn(name, "_"));
		}
		name_by_types(it);
	}
}

static const char *name_of(struct item *system)
{
	return *item_peek(system, "@id") ? item_peek(system, "@id") : item_peek(system, "Name");
}

static struct item *choose_system(struct draft *d, struct item *parent)
{
	const char *wish = d->wishes->machine;
	_cleanup_(buf_free) struct buf names = { 0 };
	struct item *chosen = NULL;
	int count = 0, namesakes = 0;

	item_take(parent, "@id");
	for (ITEM_EACH(it, parent, "VirtualSystem")) {
		buf_printf(&names, "%s%s", count++ ? ", " : "", name_of(it));
		if (!chosen && (!wish || !strcmp(wish, name_of(it))))
			chosen = it;
	}
	for (ITEM_EACH(it, chosen || !wish ? NULL : parent, "VirtualSystem"))
		if (!strcmp(wish, item_peek(it, "Name")) && !namesakes++)
			chosen = it;
	if (!count)
		draft_fail(d, parent,
			   "the file describes no virtual machine: it has no VirtualSystem");
	else if (!chosen)
		draft_fail(d, NULL, "the file has no machine %s, only %s", wish, buf_cstr(&names));
	else if (namesakes > 1)
		draft_fail(d, NULL, "%d machines are called %s; give --machine an id: %s",
			   namesakes, wish, buf_cstr(&names));
	else if (count > 1 && !wish)
		draft_fail(d, NULL, "the file has %d machines; choose one with --machine: %s",
			   count, buf_cstr(&names));
	for (ITEM_EACH(it, parent, "VirtualSystem"))
		it->used = it != chosen;
	return chosen;
}

static void read_ovf(struct draft *d, struct item *root)
{
	struct item *envelope = root->first, *system, *hardware;
	int count = 0;

	name_by_types(envelope);
	system = choose_system(d, item_find(envelope, "VirtualSystemCollection") ?: envelope);
	hardware = item_first(system, "VirtualHardwareSection");
	pairs_read(d, guest_pairs, system, d->keys);
	read_configs(d, hardware);
	for (ITEM_EACH(it, hardware ?: system, ITEMS))
		if (++count > ITEMS_MAX)
			draft_fail(d, it, "the file has more than %d devices", ITEMS_MAX);
		else if (is_chosen(envelope, it))
			read_item(d, envelope, it);
}

const struct format format_ovf = {
	"ovf",
	syntax_xml_in,
	syntax_xml_out,
	read_ovf,
	ovf_write,
	"Info|Property|System|References|DiskSection|NetworkSection|OperatingSystemSection|Config|"
	"AutomaticAllocation|"
	"@buildId|@version|@lang|@required|@schemaLocation",
};
