/* SPDX-License-Identifier: Apache-2.0
 * What libosinfo knows of operating systems. Only domus-osinfo links this. */
#ifndef DOMUS_OSINFO_SYSTEMS_H
#define DOMUS_OSINFO_SYSTEMS_H

#include "base/err.h"

#include <jansson.h>

/* What may tell a system; the first that does counts. "": not given. */
struct system_clues {
	const char *os;   /* a person's word, such as "debian12" */
	const char *iso;  /* the path of an ISO */
	const char *name; /* of the file, the volume or the address */
};

struct systems;
/* Reads the host's database, which takes about a second. NULL: it cannot be read. */
struct systems *systems_load(struct err *ret_err);
void systems_free(struct systems *s);

/*
 * {os, name, distro, memory_mib, vcpus, disk_mib, virtio, q35, uefi, kernel, initrd, guessed_from}.
 * A key is missing where the database says nothing, so an unknown system gives {}. guessed_from is
 * the clue that showed only the family. NULL: @clues->os names no system and no family.
 */
json_t *systems_describe(struct systems *s, const struct system_clues *clues, struct err *ret_err);

#endif
