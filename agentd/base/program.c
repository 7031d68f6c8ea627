/* SPDX-License-Identifier: Apache-2.0
 * The programs that the agent runs and that a host may lack. */
#include "program.h"

#include <stdio.h>
#include <string.h>

#define ROW(folder, name, package) \
	{ name, folder name, name " is missing: install the package " package, \
	  "install the package " package " on this node" }

const struct program_info programs[PROGRAM_MAX] = {
	[PROGRAM_QEMU] = ROW("/usr/bin/", "qemu-system-x86_64", "qemu-system-x86"),
	[PROGRAM_QEMU_IMG] = ROW("/usr/bin/", "qemu-img", "qemu-utils"),
	[PROGRAM_QEMU_NBD] = ROW("/usr/bin/", "qemu-nbd", "qemu-utils"),
	[PROGRAM_BWRAP] = ROW("/usr/bin/", "bwrap", "bubblewrap"),
	[PROGRAM_CURL] = ROW("/usr/bin/", "curl", "curl"),
	[PROGRAM_XZ] = ROW("/usr/bin/", "xz", "xz-utils"),
	[PROGRAM_ZSTD] = ROW("/usr/bin/", "zstd", "zstd"),
	[PROGRAM_LVM] = ROW("/sbin/", "lvm", "lvm2"),
	[PROGRAM_DRBD] = ROW("/sbin/", "drbdmeta", "drbd-utils"),
	[PROGRAM_FENCE] = ROW("/usr/sbin/", "fence_ipmilan", "fence-agents"),
};

const char *program_missing_at(const char *path)
{
	for (int i = 0; i < PROGRAM_MAX; i++)
		if (!strcmp(path, programs[i].path))
			return programs[i].missing;
	return NULL;
}

const char *program_missing_in(const char *said)
{
	for (int i = 0; i < PROGRAM_MAX; i++) {
		char dash[64], bash[64], setpriv[64];

		snprintf(dash, sizeof(dash), " %s: not found", programs[i].name);
		snprintf(bash, sizeof(bash), " %s: command not found", programs[i].name);
		snprintf(setpriv, sizeof(setpriv), " %s: No such file", programs[i].path);
		if (strstr(said, dash) || strstr(said, bash) || strstr(said, setpriv))
			return programs[i].missing;
	}
	return NULL;
}
