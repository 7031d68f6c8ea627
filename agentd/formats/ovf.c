/* SPDX-License-Identifier: Apache-2.0
 * Reads OVF, versions 1 and 2, as VMware and VirtualBox write it. */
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
	WORDS("Machine/Hardware/Firmware/@type", "firmware", "EFI*=uefi"),
	{ 0 },
};

static const struct pair nic_pairs[] = {
	SAME("Address", "mac"),
	WORDS("ResourceSubType", "model", MODELS " virtio-net=virtio"),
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

static void read_source(struct draft *d, struct item *envelope, struct device *drive)
{
	const char *resource = item_take(drive->item, "HostResource");
	struct item *disk =
		child_with(item_find(envelope, "DiskSection"), "@diskId", basename(resource));
	double bytes;

	item_take(disk, "@diskId");
	if (item_find(disk, "@parentRef"))
		draft_fail(d, disk,
			   "the disk holds only the changes to another: export the guest without "
			   "snapshots");
	if (item_find(disk, "@fileRef")) {
		read_file(d, envelope, item_take(disk, "@fileRef"), drive);
	} else if (disk) {
		bytes = draft_value(d, item_find(disk, "@capacity"), 0) *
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

static void read_disk(struct draft *d, struct item *envelope, struct item *it)
{
	struct item *controller = child_with(it->parent, "InstanceID", item_peek(it, "Parent"));
	struct item *place =
		item_put(it, "AddressOnParent", "%s:%s", item_peek(controller, "Address"),
			 item_peek(it, "AddressOnParent"));
	struct device *disk = draft_device(d, it, DEVICE_DISK, item_peek(place, ""));
	bool virtio = item_is(controller, "ResourceSubType", "virtio*");

	read_source(d, envelope, disk);
	keys_put(disk->keys, "bus",
		 virtio                           ? "scsi"
		 : type_of(controller) == OVF_IDE ? "ide"
						  : "sata");
	if (keys_are(disk->keys, "bus", "sata") && !item_is(controller, "ResourceSubType", "*ahci"))
		draft_note(
			d, it,
			"the disk comes to SATA; virtio is faster once the guest has its drivers");
}

static void read_nic(struct draft *d, struct item *it)
{
	const char *network = item_take(it, "Connection");
	struct device *nic =
		draft_nic(d, it, network, item_fits(network, "*br*[0-9]") ? network : "");

	keys_put(nic->keys, "model", "e1000");
	pairs_read(d, nic_pairs, it, nic->keys);
}

static void read_item(struct draft *d, struct item *envelope, struct item *it)
{
	struct item *quantity = item_find(it, "VirtualQuantity"),
		    *unit = item_find(it, "AllocationUnits");

	switch (type_of(it)) {
	case OVF_PROCESSORS:
		item_take(unit, "");
		draft_number(d, it, d->keys, "vcpus", draft_value(d, quantity, 1));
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

static void read_ovf(struct draft *d, struct item *root)
{
	struct item *envelope = root->first,
		    *group = item_find(envelope, "VirtualSystemCollection");
	struct item *system = item_first(group ?: envelope, "VirtualSystem");
	struct item *hardware = item_first(system, "VirtualHardwareSection");
	int count = 0;

	if (!system)
		draft_fail(d, envelope, "the file has no VirtualSystem, as OVF 1 and 2 have it");
	else if (item_seek(system->next, "VirtualSystem"))
		draft_fail(d, item_seek(system->next, "VirtualSystem"),
			   "a second machine begins here: keep one in the file");
	pairs_read(d, guest_pairs, system, d->keys);
	read_configs(d, hardware);
	for (ITEM_EACH(it, hardware ?: system, ITEMS))
		if (++count > ITEMS_MAX)
			draft_fail(d, it, "the file has too many devices");
		else if (is_chosen(envelope, it))
			read_item(d, envelope, it);
}

const struct format format_ovf = {
	"ovf",
	syntax_xml_in,
	syntax_xml_out,
	read_ovf,
	ovf_write,
	"Info|System|References|DiskSection|NetworkSection|OperatingSystemSection|Config|"
	"AutomaticAllocation|"
	"@buildId|@version|@lang|@required|@schemaLocation",
};
