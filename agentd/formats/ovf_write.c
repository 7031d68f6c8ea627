/* SPDX-License-Identifier: Apache-2.0
 * Writes OVF 1. Its schema wants the parts of an Item in the order of the alphabet. */
#include "ovf.h"

#include <stdio.h>

#define CIM  "http://schemas.dmtf.org/wbem/wscim/1/cim-schema/2/"
#define VMDK "http://www.vmware.com/interfaces/specifications/vmdk.html#sparse"

/* The InstanceIDs of the first items. */
enum { ID_SATA = 1, ID_IDE };

struct writer {
	struct item *files, *disks, *networks, *hardware;
	int items;
};

/* What is NULL, empty or 0 is left out. */
struct resource {
	enum ovf_resource type;
	const char *name, *subtype, *address, *units, *connected, *network, *host;
	int parent, place;
	long long quantity;
};

static void add_text(struct item *it, const char *name, const char *text)
{
	if (text && *text)
		item_add(it, name, text, 0);
}

static void add_resource(struct writer *w, struct resource r)
{
	struct item *it = item_add(w->hardware, "Item", "", 0);

	add_text(it, "rasd:Address", r.address);
	if (r.parent)
		item_put(it, "rasd:AddressOnParent", "%d", r.place);
	add_text(it, "rasd:AllocationUnits", r.units);
	add_text(it, "rasd:AutomaticAllocation", r.connected);
	add_text(it, "rasd:Connection", r.network);
	add_text(it, "rasd:ElementName", r.name);
	add_text(it, "rasd:HostResource", r.host);
	item_put(it, "rasd:InstanceID", "%d", ++w->items);
	if (r.parent)
		item_put(it, "rasd:Parent", "%d", r.parent);
	add_text(it, "rasd:ResourceSubType", r.subtype);
	item_put(it, "rasd:ResourceType", "%d", r.type);
	if (r.quantity)
		item_put(it, "rasd:VirtualQuantity", "%lld", r.quantity);
}

static void add_drive(struct writer *w, const json_t *drive, enum ovf_resource type, bool ide,
		      int place)
{
	char host[48] = "";
	struct item *it;

	if (*keys_text(drive, "path")) {
		it = item_add(w->files, "File", "", 0);
		item_put(it, "@ovf:id", "file%d", w->items);
		item_put(it, "@ovf:href", "%s", keys_text(drive, "path"));
		snprintf(host, sizeof(host), "ovf:/file/file%d", w->items);
	}
	if (type == OVF_DISK) {
		it = item_add(w->disks, "Disk", "", 0);
		item_put(it, "@ovf:diskId", "disk%d", w->items);
		item_put(it, "@ovf:fileRef", "file%d", w->items);
		item_put(it, "@ovf:capacity", "%lld", keys_number(drive, "size"));
		item_put(it, "@ovf:format", VMDK);
		snprintf(host, sizeof(host), "ovf:/disk/disk%d", w->items);
	}
	add_resource(w, (struct resource){ type, "drive", .host = host,
					   .parent = ide ? ID_IDE + place / 2 : ID_SATA,
					   .place = ide ? place % 2 : place });
}

static void add_nic(struct writer *w, const json_t *nic)
{
	const char *bridge = keys_text(nic, "bridge");

	add_resource(w, (struct resource){
				OVF_NETWORK, "card",
				keys_are(nic, "model", "e1000e|vmxnet3") ? keys_text(nic, "model")
									 : "E1000",
				keys_text(nic, "mac"), .network = bridge,
				.connected = keys_are(nic, "link", "up") ? "true" : "false" });
	for (ITEM_EACH(it, w->networks, "Network"))
		if (!strcmp(item_peek(it, "@ovf:name"), bridge))
			return;
	item_put(item_add(w->networks, "Network", "", 0), "@ovf:name", "%s", bridge);
}

static void add_hardware(struct writer *w, const json_t *guest)
{
	const json_t *device;

	add_resource(w, (struct resource){ OVF_SATA, "SATA", "AHCI", .address = "0" });
	add_resource(w, (struct resource){ OVF_IDE, "IDE", .address = "0" });
	add_resource(w, (struct resource){ OVF_IDE, "IDE", .address = "1" });
	add_resource(w, (struct resource){ OVF_PROCESSORS, "processors",
					   .quantity = keys_number(guest, "vcpus") });
	add_resource(w, (struct resource){ OVF_MEMORY, "memory", .units = "byte * 2^20",
					   .quantity = keys_number(guest, "memory_mib") });
	for (KEYS_EACH(i, device, guest, "disks")) {
		bool ide = keys_are(device, "bus", "ide");

		add_drive(w, device, OVF_DISK, ide, write_count(guest, i, ide ? "ide" : "!(ide)"));
	}
	for (KEYS_EACH(i, device, guest, "cdroms"))
		add_drive(w, device, OVF_CD, true, write_count(guest, SIZE_MAX, "ide") + (int)i);
	for (KEYS_EACH(i, device, guest, "nics"))
		add_nic(w, device);
}

static void add_configs(struct item *hardware, const json_t *guest)
{
	for (const struct pair *p = ovf_config_pairs; p->path; p++)
		if (json_object_get(guest, p->key)) {
			struct item *it = item_add(hardware, "vmw:Config", "", 0);

			item_put(it, "@ovf:required", "false");
			item_put(it, "@vmw:key", "%s", p->path);
			pairs_write((struct pair[]){ WORDS("@vmw:value", p->key, p->words), { 0 } },
				    guest, it);
		}
}

static struct item *add_section(struct item *parent, const char *name, const char *info)
{
	return item_add(item_add(parent, name, "", 0), "Info", info, 0)->parent;
}

void ovf_write(const json_t *guest, struct item *root)
{
	struct item *envelope = item_add(root, "Envelope", "", 0), *system;
	struct writer w = { .files = item_add(envelope, "References", "", 0) };

	add_text(envelope, "@xmlns", "http://schemas.dmtf.org/ovf/envelope/1");
	add_text(envelope, "@xmlns:ovf", "http://schemas.dmtf.org/ovf/envelope/1");
	add_text(envelope, "@xmlns:rasd", CIM "CIM_ResourceAllocationSettingData");
	add_text(envelope, "@xmlns:vmw", "http://www.vmware.com/schema/ovf");
	w.disks = add_section(envelope, "DiskSection", "Disks");
	w.networks = add_section(envelope, "NetworkSection", "Networks");
	system = add_section(envelope, "VirtualSystem", "A guest of Domus");
	add_text(system, "@ovf:id", keys_text(guest, "name"));
	add_text(system, "Name", keys_text(guest, "name"));
	if (*keys_text(guest, "description"))
		add_text(add_section(system, "AnnotationSection", "Description"), "Annotation",
			 keys_text(guest, "description"));
	w.hardware = add_section(system, "VirtualHardwareSection", "Hardware");
	add_hardware(&w, guest);
	add_configs(w.hardware, guest);
}
