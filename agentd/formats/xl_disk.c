/* SPDX-License-Identifier: Apache-2.0
 * A disk as xl-disk-configuration(5) has it: "/dev/vg/a,raw,xvda,rw" or with names, and xm's
 * "phy:/dev/vg/a,xvda,w". */
#include "draft.h"

#include <stdlib.h>

#define FORMATS    "raw|qcow|qcow2|vhd|qed"
#define BACKENDS   "phy|file|tap|tap2|tapdisk|aio|ioemu"
#define FIELDS_MAX 32

#define EMULATED_IDE  4
#define EMULATED_SATA 6

static const char *const positions[] = { "target", "format", "vdev", "access" };

static char *cut_prefixes(struct item *disk, char *field)
{
	for (char *colon; (colon = strchr(field, ':')); field = colon + 1) {
		_cleanup_(mem_freep) char *prefix = mem_strndup(field, (size_t)(colon - field));

		if (item_fits(prefix, FORMATS))
			item_put(disk, "format", "%s", prefix);
		else if (!item_fits(prefix, BACKENDS))
			break;
	}
	return field;
}

static void add_positional(struct item *disk, char *field)
{
	bool had_target = item_find(disk, "target");
	const char *name = "field";

	/* xm's form has no format. */
	if (had_target && *field && !item_find(disk, "format") &&
	    !item_fits(field, FORMATS "|empty"))
		item_put(disk, "format", "raw");
	for (size_t i = ARRAY_SIZE(positions); i-- > 0;)
		if (!item_find(disk, positions[i]))
			name = positions[i];
	if (!strcmp(name, "vdev") && strchr(field, ':')) {
		item_put(disk, "devtype", "%s", strchr(field, ':') + 1);
		*strchr(field, ':') = '\0';
	}
	if (*field || strcmp(name, "field"))
		item_add(disk, name, field, disk->line);
}

static void add_field(struct item *disk, char *field)
{
	bool below_dev = item_fits(field, "phy:[!/]*"); /* as xm understood "phy:vg/a" */
	char *equals;

	field = cut_prefixes(disk, field);
	if (!strncmp(field, "///", 3)) /* file:///srv/a */
		field += 2;
	equals = field + strspn(field, "abcdefghijklmnopqrstuvwxyz-");
	if (*equals == '=' && equals > field) {
		*equals = '\0';
		item_put(disk, field, "%s", equals + 1);
	} else if (below_dev) {
		item_put(disk, "target", "/dev/%s", field);
	} else if (!strcmp(field, "cdrom")) {
		item_put(disk, "devtype", "cdrom");
	} else if (item_fits(field, "discard|no-discard")) {
		item_put(disk, "discard", "%d", *field == 'd');
	} else if (item_fits(field, "direct-io-safe|colo|no-colo|trusted|untrusted")) {
		item_add(disk, field, "", disk->line);
	} else {
		add_positional(disk, field);
	}
}

void xl_disk_split(struct item *disk)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(item_take(disk, ""));
	char *rest = copy;

	for (int n = 1; rest; n++) {
		rest += strspn(rest, " \t");
		/* A named target takes all the rest, commas too. */
		add_field(disk, item_trim(strsep(
					&rest,
					n < FIELDS_MAX && strncmp(rest, "target=", 7) ? "," : "")));
	}
}

/* hdb, sdb, xvdb and d1 are place 2. 0: the address is a plain number. */
static int place_of(const char *vdev)
{
	int place = 0;

	if (item_fits(vdev, "d[0-9]?([0-9])?(p*)"))
		return (int)strtol(vdev + 1, NULL, 10) + 1;
	if (!item_fits(vdev, "@(hd|sd|xvd)[a-z]?([a-z])*([0-9])"))
		return 0;
	for (const char *p = strchr(vdev, 'd') ?: ""; *p && p[1] >= 'a'; p++)
		place = place * 26 + p[1] - 'a' + 1;
	return place;
}

/* Xen shows an HVM guest its first whole disks on an emulated controller too, whatever they are called. */
void xl_disk_attach(struct draft *d, struct device *disk, const char *ide)
{
	const char *vdev = disk->address;
	bool whole = !item_fits(vdev, "*d[a-z]+([0-9])");
	int emulated = !ide ? 0 : strcmp(ide, "ide") ? EMULATED_SATA : EMULATED_IDE;

	disk->place = place_of(vdev);
	if (d->wishes->xen) {
		draft_set(d, disk->item, disk->keys, "vdev", vdev);
		return;
	}
	if (item_fits(vdev, "sd*")) {
		keys_put(disk->keys, "bus", "scsi");
		draft_warn_scsi(d, disk->item);
	} else if (whole && disk->place && disk->place <= emulated &&
		   !keys_flag(disk->keys, "readonly")) {
		keys_put(disk->keys, "bus", ide);
		if (!item_fits(vdev, "hd*"))
			draft_warn(d, disk->item,
				   "%s becomes an emulated disk, /dev/sd* in Linux: check fstab "
				   "and root=",
				   vdev);
	} else {
		draft_warn(d, disk->item,
			   "%s becomes a virtio disk, /dev/vd* in Linux: check fstab and root=; "
			   "Windows needs the driver",
			   vdev);
	}
	if (!whole)
		draft_warn(d, disk->item,
			   "the partition %s becomes a whole disk: check fstab and root=", vdev);
}
