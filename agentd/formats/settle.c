/* SPDX-License-Identifier: Apache-2.0
 * From what a file says to a definition that holds together. Each change gets a note. */
#include "draft.h"

#include "spec/spec.h"

#include <ctype.h>

#define IDE_MAX         4
#define SATA_MAX        6
#define STEM_MAX        56 /* of a volume's name: a number may follow */
#define LINE_OF(d, key) (&(struct item){ .line = (int)keys_number((d)->lines, key) })

/* Appends @len bytes of @text; a run of characters that no name can have becomes one dash. */
static void add_name(const char *text, size_t len, struct buf *out)
{
	bool gap = out->len;

	for (size_t i = 0; i < len && out->len < STEM_MAX; i++) {
		bool fits = isalnum((unsigned char)text[i]) || (out->len && strchr("._-", text[i]));

		if (fits)
			buf_printf(out, "%s%c", gap ? "-" : "", text[i]);
		gap = !fits && out->len;
	}
}

static void add_stem(const char *path, struct buf *out)
{
	const char *base = basename(path), *dot = strrchr(base, '.');

	add_name(base, dot && strlen(dot) <= strlen(".qcow2") ? (size_t)(dot - base) : strlen(base),
		 out);
}

static void settle_name(struct draft *d)
{
	const char *given = d->wishes->name ?: keys_text(d->keys, "name");
	_cleanup_(buf_free) struct buf name = { 0 };

	if (d->wishes->name || spec_name_ok(given)) {
		keys_put(d->keys, "name", given);
		return;
	}
	add_name(given, strlen(given), &name);
	if (!name.len)
		add_stem(d->wishes->file ?: "", &name);
	if (!name.len)
		draft_fail(d, NULL, "the file gives the guest no name; add --name NAME");
	draft_note(d, LINE_OF(d, "name"), "the guest is called %s%s", buf_cstr(&name),
		   d->wishes->has_options ? "; --name gives another name" : "");
	keys_put(d->keys, "name", buf_cstr(&name));
}

static void drop_key(struct draft *d, const char *key, const char *why)
{
	if (json_object_del(d->keys, key) == 0)
		draft_note(d, LINE_OF(d, key), "\"%s\" is left out: %s", key, why);
}

static void settle_limit(struct draft *d, const char *key, const char *limit)
{
	if (keys_number(d->keys, limit) == (keys_number(d->keys, key) ?: 1))
		json_object_del(d->keys, limit);
	else if (keys_number(d->keys, limit) < keys_number(d->keys, key))
		drop_key(d, limit, "the guest starts with more");
}

static void change_machine(struct draft *d)
{
	json_object_del(d->keys, "machine");
	draft_warn(d, LINE_OF(d, "secure_boot"),
		   "Secure Boot needs the machine q35 instead of pc: the guest may rename its "
		   "interfaces");
}

static void settle_keys(struct draft *d)
{
	if (!keys_number(d->keys, "memory_mib"))
		draft_fail(d, NULL, "the file does not say how much memory the guest has");
	settle_limit(d, "vcpus", "vcpus_max");
	settle_limit(d, "memory_mib", "memory_max_mib");
	if (keys_number(d->keys, "memory_max_mib") &&
	    json_is_false(json_object_get(d->keys, "balloon"))) {
		draft_note(d, LINE_OF(d, "memory_mib"),
			   "without a balloon the guest has all of its memory");
		json_object_set(d->keys, "memory_mib", json_object_get(d->keys, "memory_max_mib"));
		json_object_del(d->keys, "memory_max_mib");
	}
	if (!*keys_text(d->keys, "kernel")) {
		drop_key(d, "initrd", "the guest boots no kernel of the host");
		drop_key(d, "cmdline", "the guest boots no kernel of the host");
	}
	if (keys_flag(d->keys, "secure_boot") && !keys_are(d->keys, "firmware", "uefi"))
		drop_key(d, "secure_boot", "the guest has no UEFI");
	if (keys_flag(d->keys, "secure_boot") && keys_are(d->keys, "machine", "pc"))
		change_machine(d);
	if (keys_flag(d->keys, "tpm"))
		draft_warn(d, LINE_OF(d, "tpm"),
			   "the old TPM's keys are not taken over: keep the recovery key of an "
			   "encrypted disk at hand");
	if (keys_are(d->keys, "firmware", "uefi"))
		draft_warn(d, LINE_OF(d, "firmware"),
			   "the old UEFI variables are not taken over: the disk must boot by "
			   "EFI/BOOT/BOOTX64.EFI");
}

static bool comes_before(const struct device *b, const struct device *a)
{
	if (a->kind != b->kind)
		return false;
	if (a->place && b->place && a->place != b->place)
		return b->place < a->place;
	return a->kind == DEVICE_DISK &&
	       !strcmp(keys_text(a->keys, "bus"), keys_text(b->keys, "bus")) &&
	       strverscmp(b->address, a->address) < 0;
}

/* A file may list hdb before hda, and net10 before net2. */
static void sort_devices(struct draft *d)
{
	struct device **a, **b;

	vec_each(a, &d->devices)
		for (b = a + 1; b < d->devices.v + d->devices.n; b++) {
			struct device *first = *a;

			if (!comes_before(*b, first))
				continue;
			*a = *b;
			*b = first;
		}
}

static void move_disk(struct draft *d, struct device *disk, const char *bus, const char *why)
{
	draft_warn(
		d, disk->item,
		"the disk is on %s instead of %s, since %s: the guest needs that driver to find it",
		bus, keys_text(disk->keys, "bus"), why);
	keys_put(disk->keys, "bus", bus);
}

static void settle_buses(struct draft *d)
{
	bool has_ide = !keys_flag(d->keys, "secure_boot") && !keys_are(d->keys, "machine", "q35");
	size_t ide = 0, sata = 0;
	struct device **p;

	vec_each(p, &d->devices)
		ide += (*p)->kind == DEVICE_CDROM;
	vec_each(p, &d->devices) {
		const json_t *keys = (*p)->keys;

		if ((*p)->kind != DEVICE_DISK)
			continue;
		if (keys_flag(keys, "readonly") && keys_are(keys, "bus", "ide|sata"))
			move_disk(d, *p, "virtio", "it is read-only");
		if (keys_are(keys, "bus", "ide") && (!has_ide || ++ide > IDE_MAX))
			move_disk(d, *p, "sata",
				  has_ide ? "ide is full" : "the machine q35 has no ide");
		if (keys_are(keys, "bus", "sata") && ++sata > SATA_MAX)
			move_disk(d, *p, "scsi", "sata is full");
	}
}

static void settle_macs(struct draft *d)
{
	struct device **nic, **earlier;

	vec_each(nic, &d->devices)
		for (earlier = d->devices.v; earlier < nic; earlier++)
			if (!strcasecmp(keys_text((*nic)->keys, "mac"),
					keys_text((*earlier)->keys, "mac")) &&
			    json_object_del((*nic)->keys, "mac") == 0)
				draft_warn(d, (*nic)->item,
					   "the NIC gets a new MAC address: the NIC of line %d has "
					   "the same one",
					   (*earlier)->item->line);
}

/* After the guest and the file, so that the name stays if the file lists its disks otherwise. */
static void name_volume(struct draft *d, struct device *drive, json_t *taken)
{
	const char *guest = keys_text(d->keys, "name"),
		   *volume = keys_text(drive->source, "volume");
	const char *from = *volume ? volume : keys_text(drive->source, "path");
	_cleanup_(buf_free) struct buf stem = { 0 }, name = { 0 };

	if (strncmp(basename(from), guest, strlen(guest)))
		add_name(guest, strlen(guest), &stem);
	add_stem(*from ? from : "disk", &stem);
	buf_str(&name, buf_cstr(&stem));
	for (int n = 2; json_object_get(taken, buf_cstr(&name)); n++) {
		buf_clear(&name);
		buf_printf(&name, "%s-%d", buf_cstr(&stem), n);
	}
	json_object_set_new(taken, buf_cstr(&name), json_true());
	keys_put(drive->keys, "pool", d->wishes->pool ?: "default");
	keys_put(drive->keys, "volume", buf_cstr(&name));
}

static bool has_volume(const struct device *device)
{
	return device->kind == DEVICE_DISK || *keys_text(device->source, "path") ||
	       *keys_text(device->source, "volume");
}

/* False: the guest has no room for it. */
static bool list_device(struct draft *d, struct device *device)
{
	static const size_t most[DEVICE_KIND_MAX] = { SPEC_DISKS_MAX, SPEC_CDROMS_MAX,
						      SPEC_NICS_MAX };
	const char *key = device_lists[device->kind];
	size_t index = json_array_size(json_object_get(d->keys, key));

	if (index == most[device->kind]) {
		if (device->kind == DEVICE_DISK)
			draft_fail(d, device->item, "a guest has at most %zu disks", index);
		draft_warn(d, device->item, "the device is left out: a guest has at most %zu %s",
			   index, key);
		device->boot = 0;
		return false;
	}
	if (!index)
		json_object_set_new(d->keys, key, json_array());
	if (device->kind == DEVICE_CDROM)
		json_object_clear(device->keys);
	json_array_append(json_object_get(d->keys, key), device->keys);
	json_object_update_new(device->source, json_pack("{s:s, s:i, s:i}", "list", key, "index",
							 (int)index, "line", device->item->line));
	return true;
}

static struct device *next_to_boot(const struct draft *d)
{
	struct device **p, *next = NULL;

	vec_each(p, &d->devices)
		if ((*p)->boot && (!next || (*p)->boot < next->boot))
			next = *p;
	return next;
}

static void name_boot_disk(struct draft *d)
{
	long long index = d->boot_disk ? keys_number(d->boot_disk->source, "index") : 0;
	json_t *word;

	if (index && !json_object_get(d->keys, "boot"))
		json_object_set_new(d->keys, "boot", json_pack("[s, s]", "disk", "cdrom"));
	for (KEYS_EACH(i, word, d->keys, "boot"))
		if (index && !strcmp(json_string_value(word), "disk"))
			json_array_set_new(json_object_get(d->keys, "boot"), i,
					   json_sprintf("disk%lld", index));
}

static void settle_boot(struct draft *d)
{
	json_auto_t *order = json_array();

	for (struct device *next; (next = next_to_boot(d)); next->boot = 0)
		if (json_array_size(order) == SPEC_BOOT_MAX)
			draft_note(d, next->item, "the boot order has no room for this device");
		else
			json_array_append_new(order,
					      json_sprintf("%s%lld", device_words[next->kind],
							   keys_number(next->source, "index")));
	if (json_array_size(order))
		json_object_set(d->keys, "boot", order);
	else
		name_boot_disk(d);
}

json_t *draft_settle(struct draft *d)
{
	json_auto_t *taken = json_object();
	json_t *sources = json_array();
	struct device **p;

	settle_name(d);
	if (d->wishes->xen)
		draft_settle_xen(d);
	settle_keys(d);
	sort_devices(d);
	settle_buses(d);
	settle_macs(d);
	vec_each(p, &d->devices)
		if (list_device(d, *p) && has_volume(*p)) {
			name_volume(d, *p, taken);
			json_array_append(sources, (*p)->source);
		}
	settle_boot(d);
	return sources;
}
