/* SPDX-License-Identifier: Apache-2.0
 * A disk as xl-disk-configuration(5) has it: "/dev/vg/a,raw,xvda,rw" or with names, and xm's
 * "phy:/dev/vg/a,xvda,w". */
#include "draft.h"

#define FORMATS    "raw|qcow|qcow2|vhd|qed"
#define BACKENDS   "phy|file|tap|tap2|tapdisk|aio|ioemu"
#define FIELDS_MAX 32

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
