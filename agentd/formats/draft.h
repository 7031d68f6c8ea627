/* SPDX-License-Identifier: Apache-2.0
 * What the formats share: a definition while it is being read, and tables of equivalent keys. */
#ifndef DOMUS_FORMATS_DRAFT_H
#define DOMUS_FORMATS_DRAFT_H

#include "foreign.h"
#include "item.h"

enum device_kind { DEVICE_DISK, DEVICE_CDROM, DEVICE_NIC, DEVICE_KIND_MAX };
extern const char *const device_lists[DEVICE_KIND_MAX]; /* their keys in a definition */
extern const char *const device_words[DEVICE_KIND_MAX]; /* and in its boot order */

struct device {
	enum device_kind kind;
	struct item *item;
	const char *address; /* the file's name for its place: disks of one bus are sorted by it */
	int place;           /* from 1, if the format counts places across buses; they sort too */
	int boot;            /* its rank in the boot order, from 1; 0: none */
	json_t *keys;
	json_t *source; /* of a drive: see foreign_read */
};

struct draft {
	const struct foreign_wishes *wishes;
	json_t *keys, *notes;
	json_t *lines;    /* from which each of @keys comes */
	json_t *networks; /* their names are the keys */
	VEC(struct device *) devices;
	struct device *boot_disk; /* what "disk" in the boot order means; NULL: the first one */
	struct err err;           /* the first failure; a reader may go on after it */
};

struct format {
	const char *name;
	int (*parse)(const char *text, struct item *root, struct err *ret_err);
	void (*print)(const struct item *root, struct buf *out);
	void (*read)(struct draft *d, struct item *root);
	/* @guest is a definition with all defaults, and path, format and size in its drives. */
	void (*write)(const json_t *guest, struct item *root);
	const char *minor; /* patterns of names that are bookkeeping */
};
extern const struct format format_xl, format_libvirt, format_proxmox, format_vmx, format_ovf;

/* One value that both sides have. A table of these serves reading and writing; NULL ends it. */
struct pair {
	const char *path, *key;
	const char
		*words; /* "theirs=ours theirs=ours"; the first that fits counts. NULL: the same */
	double unit;    /* of a number: how many of theirs are one of ours; 0: 1 */
};
#define SAME(path, key)         { path, key, NULL, 0 }
#define WORDS(path, key, words) { path, key, words, 0 }
#define SCALED(path, key, unit) { path, key, NULL, unit }
#define ONE_ZERO "1=true 0=false true=true false=false yes=true no=false on=true off=false"
#define MODELS   "e1000=e1000 e1000e=e1000e rtl8139=rtl8139 vmxnet3=vmxnet3 virtio=virtio"
#define CACHES   "none=none writeback=writeback writethrough=writethrough directsync=directsync"
#define MACHINES "q35=q35 pc=pc pc-q35-*=q35 pc-*=pc"
#define ENDINGS  "destroy=stop restart=restart"
#define MIB      (1024.0 * 1024)

/* pair.c. @keys is the draft's or a device's. A value without an equivalent stays unmarked. */
void pairs_read(struct draft *d, const struct pair *pairs, struct item *from, json_t *keys);
void pairs_write(const struct pair *pairs, const json_t *keys, struct item *to);
const struct spec_key *pair_key(const char *name);

/* draft.c. @at gives the line, and may be NULL. */
void draft_note(struct draft *d, const struct item *at, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
/* The guest will see something else than before. The text says what follows from that. */
void draft_warn(struct draft *d, const struct item *at, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
void draft_fail(struct draft *d, const struct item *at, const char *fmt, ...)
	__attribute__((format(printf, 3, 4)));
/* Marks @at, and sets the key, or notes why it cannot have that value. A flag is "true" or "false". */
void draft_set(struct draft *d, struct item *at, json_t *keys, const char *key, const char *value);
/* Rounds up. */
void draft_number(struct draft *d, struct item *at, json_t *keys, const char *key, double value);
/* The number in @at, which is marked; @missing without @at. Anything else fails the draft. */
double draft_value(struct draft *d, struct item *at, double missing);
struct device *draft_device(struct draft *d, struct item *at, enum device_kind kind,
			    const char *address);
/* A card on the network @name. @bridge is the host's bridge for it, or "" if that is not known. */
struct device *draft_nic(struct draft *d, struct item *at, const char *name, const char *bridge);
/* After all NICs: warns of each OLD in the wish "OLD=NEW" that no NIC has. */
void draft_check_bridges(struct draft *d);
/* Warns if the file names a @model that was not understood. */
void draft_check_model(struct draft *d, struct device *nic, struct item *model);
/* Warns that the disk's controller becomes virtio-scsi. */
void draft_warn_scsi(struct draft *d, struct item *at);
/* The drive is on a server that speaks @protocol; @resource is DRBD's name for it. */
void draft_on_server(struct device *drive, const char *protocol, const char *resource);
/* The disk with the lowest address on the first of @buses that has one, or NULL. Patterns; NULL ends them. */
struct device *draft_first_disk(const struct draft *d, const char *const *buses);
/* Appends a kind to the boot order; the same for Xen's and Proxmox's letters, such as "cdn". */
void draft_boot(struct draft *d, enum device_kind kind);
void draft_boot_letters(struct draft *d, struct item *at);
void draft_serial(struct draft *d, struct item *at);
/* The file says that the guest runs Windows: sets the local time and the enlightenments. */
void draft_windows(struct draft *d, struct item *at);

/* settle.c: puts the devices into the keys, and resolves what contradicts. Returns the sources. */
json_t *draft_settle(struct draft *d);

/* Members of objects: "" or 0 or false if they are missing. keys_put leaves an empty text out. */
const char *keys_text(const json_t *keys, const char *key);
long long keys_number(const json_t *keys, const char *key);
bool keys_flag(const json_t *keys, const char *key);
bool keys_are(const json_t *keys, const char *key, const char *patterns);
void keys_put(json_t *keys, const char *key, const char *text);
#define KEYS_EACH(i, element, keys, list) \
	size_t i = 0; \
	(element = json_array_get(json_object_get(keys, list), i)); \
	i++

/* write.c. How many disks before number @end are on a bus that fits @buses. */
int write_count(const json_t *guest, size_t end, const char *buses);
/* The rank of a device in the boot order, from 1; 0: it has none. */
int write_rank(const json_t *guest, enum device_kind kind, size_t index);
/* The index of the disk that boots first. */
size_t write_boot_disk(const json_t *guest);
/* Whether the boot order names a single device. */
bool write_boots_by_device(const json_t *guest);
/* The kinds of the boot order, in the format's @words. Nothing is put if there is no order. */
void write_boot(const json_t *guest, const char *const words[DEVICE_KIND_MAX], const char *between,
		struct item *to, const char *path);

/* xl_disk.c: makes the children target, format, vdev, access and so on of a disk's text. */
void xl_disk_split(struct item *disk);
/* Gives a disk of Xen its place and bus by its address. @ide: the emulated bus, or NULL without HVM. */
void xl_disk_attach(struct draft *d, struct device *disk, const char *ide);
/* settle_xen.c, if the guest is to run on Xen: leaves out what Xen lacks, and says so. */
void draft_settle_xen(struct draft *d);
/* For a file of Xen: keeps its @type, or notes that the guest leaves Xen. True: it stays on Xen. */
bool draft_keep_xen(struct draft *d, struct item *at, const char *type);
#define XL_NEEDS_LOADER \
	"the guest boots by its firmware now: its disk needs a boot loader such as GRUB"

#endif
