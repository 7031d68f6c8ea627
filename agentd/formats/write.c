/* SPDX-License-Identifier: Apache-2.0
 * Writes a definition in any format. What the text cannot carry is found by reading it back. */
#include "draft.h"

#include "spec/spec_keys.h"

#include <stdlib.h>

/* The other program chooses places by itself, and knows volumes by their paths. */
#define NOT_COMPARED "slot|port|ports|address|pool|volume|path|format|size|disks|nics|cdroms|boot"

int write_count(const json_t *guest, size_t end, const char *buses)
{
	const json_t *disk;
	int n = 0;

	for (KEYS_EACH(i, disk, guest, "disks"))
		n += i < end && keys_are(disk, "bus", buses);
	return n;
}

int write_rank(const json_t *guest, enum device_kind kind, size_t index)
{
	const json_t *device = json_array_get(json_object_get(guest, device_lists[kind]), index),
		     *word;
	const json_t *slot = json_object_get(device, "slot");
	char names[48];

	if (!json_object_get(guest, "boot"))
		return index || kind == DEVICE_NIC ? 0 : (int)kind + 1;
	/* A kind without a number stands for its first device. */
	snprintf(names, sizeof(names), "%s%s(%lld)", device_words[kind], index ? "@" : "?",
		 slot ? json_integer_value(slot) : (long long)index);
	for (KEYS_EACH(i, word, guest, "boot"))
		if (item_fits(json_string_value(word), names))
			return (int)i + 1;
	return 0;
}

size_t write_boot_disk(const json_t *guest)
{
	const json_t *disk;

	for (int rank = 1; rank <= SPEC_BOOT_MAX; rank++)
		for (KEYS_EACH(i, disk, guest, "disks"))
			if (write_rank(guest, DEVICE_DISK, i) == rank)
				return i;
	return 0;
}

bool write_boots_by_device(const json_t *guest)
{
	const json_t *word;

	for (KEYS_EACH(i, word, guest, "boot"))
		if (item_fits(json_string_value(word), "*[0-9]"))
			return true;
	return false;
}

void write_boot(const json_t *guest, const char *const words[DEVICE_KIND_MAX], const char *between,
		struct item *to, const char *path)
{
	bool written[DEVICE_KIND_MAX] = { false };
	const json_t *word;

	for (KEYS_EACH(i, word, guest, "boot"))
		for (int kind = 0; kind < DEVICE_KIND_MAX; kind++)
			if (!written[kind] && strstr(json_string_value(word), device_words[kind])) {
				item_put(to, path, "%s%s%s", item_peek(to, path), i ? between : "",
					 words[kind]);
				written[kind] = true;
			}
}

static void add_defaults(json_t *object, const struct spec_key *key)
{
	for (; key->name; key++)
		if (!json_object_get(object, key->name) &&
		    (key->words || key->type == &spec_unless))
			json_object_set_new(object, key->name,
					    key->words ? json_string(key->words[0]) : json_true());
}

static void add_file(json_t *drive, const json_t *files)
{
	json_auto_t *name =
		json_sprintf("%s/%s", keys_text(drive, "pool"), keys_text(drive, "volume"));

	json_object_update(drive, json_object_get(files, json_string_value(name)));
}

/* A new object that has each key in one form only; NULL if @definition is none. */
static json_t *spelled_out(const json_t *definition, const json_t *files)
{
	_cleanup_(mem_freep) char *text = json_dumps(definition, JSON_COMPACT);
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	json_t *guest, *device;

	if (!text || spec_parse(text, strlen(text), &spec, NULL) < 0)
		return NULL;
	guest = spec_object_write(spec_keys, spec);
	add_defaults(guest, spec_keys);
	json_object_update_new(
		guest, json_pack("{s:s, s:i, s:i, s:i}", "machine", spec_is_pc(spec) ? "pc" : "q35",
				 "serials", spec->serials ?: 1, "vcpus_max", spec_vcpus_max(spec),
				 "memory_max_mib", spec_memory_max(spec)));
	for (KEYS_EACH(i, device, guest, "disks")) {
		add_defaults(device, spec_disk_keys);
		add_file(device, files);
	}
	for (KEYS_EACH(i, device, guest, "cdroms"))
		add_file(device, files);
	for (KEYS_EACH(i, device, guest, "nics")) {
		add_defaults(device, spec_nic_keys);
		if (keys_are(device, "vhost", "auto")) /* as other programs do unasked */
			json_object_del(device, "vhost");
	}
	return guest;
}

static void compare(json_t *ours, json_t *theirs, const char *prefix, json_t *lost)
{
	json_auto_t *both = json_copy(ours);
	const char *key;
	json_t *value;

	json_object_update(both, theirs);
	json_object_foreach(both, key, value)
		if (!item_fits(key, NOT_COMPARED) &&
		    !json_equal(json_object_get(ours, key), json_object_get(theirs, key)))
			json_array_append_new(lost, json_sprintf("%s%s", prefix, key));
}

/* The devices that the guest has, in the order in which they boot. */
static json_t *boot_devices(const json_t *guest)
{
	json_t *list = json_array();
	const json_t *device;

	for (int rank = 1; rank <= SPEC_BOOT_MAX; rank++)
		for (enum device_kind kind = 0; kind < DEVICE_KIND_MAX; kind++)
			for (KEYS_EACH(i, device, guest, device_lists[kind]))
				if (write_rank(guest, kind, i) == rank)
					json_array_append_new(
						list, json_sprintf("%s%zu", device_words[kind], i));
	return list;
}

static json_t *losses(json_t *ours, json_t *theirs)
{
	json_t *lost = json_array(), *device;
	json_auto_t *boots = boot_devices(ours), *will_boot = boot_devices(theirs);
	char prefix[48];

	compare(ours, theirs, "", lost);
	if (!json_equal(boots, will_boot))
		json_array_append_new(lost, json_string("boot"));
	for (int kind = 0; kind < DEVICE_KIND_MAX; kind++)
		for (KEYS_EACH(i, device, ours, device_lists[kind])) {
			snprintf(prefix, sizeof(prefix), "%s[%zu].", device_lists[kind], i);
			compare(device,
				json_array_get(json_object_get(theirs, device_lists[kind]), i),
				prefix, lost);
		}
	return lost;
}

json_t *foreign_write(const struct format *format, const json_t *definition, const json_t *files,
		      struct buf *out)
{
	_cleanup_(item_freep) struct item *root = item_add(NULL, "", "", 0);
	json_auto_t *ours = spelled_out(definition, files), *back = NULL, *theirs = NULL;
	json_t *lost;

	format->write(ours, root);
	format->print(root, out);
	foreign_read(format, out, &(struct foreign_wishes){ 0 }, &back, NULL);
	theirs = spelled_out(json_object_get(back, "definition"), NULL);
	lost = losses(ours, theirs);
	if (keys_are(definition, "machine", "pc-*"))
		json_array_append_new(lost, json_string("the machine's version"));
	return lost;
}
