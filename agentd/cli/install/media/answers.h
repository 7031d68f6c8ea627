/* SPDX-License-Identifier: Apache-2.0
 * Answer files: their kinds, how each kind reaches its installer, and Domus's own templates. */
#ifndef DOMUS_MEDIA_ANSWERS_H
#define DOMUS_MEDIA_ANSWERS_H

#include "base/buf.h"
#include "media/login.h"

#include <stdbool.h>

enum answers_kind {
	ANSWERS_PRESEED,
	ANSWERS_KICKSTART,
	ANSWERS_AUTOINSTALL,
	ANSWERS_CLOUD_INIT,
	ANSWERS_AUTOYAST,
	ANSWERS_UNATTEND,
	ANSWERS_OTHER,
	ANSWERS_KIND_MAX
};

struct answers_way {
	const char *name;
	const char *label, *file; /* of the disc, and on it; @file NULL: the file keeps its name */
	bool in_initrd;           /* the file lies in the installer's initrd too */
	const char *kernel_args;  /* NULL: the installer finds the disc by itself */
	/* Appends Domus's own answers; NULL: there is no template. @tree: a URL or "". */
	void (*write)(const struct login *l, const char *tree, struct buf *out);
};
extern const struct answers_way answers_ways[ANSWERS_KIND_MAX];

/* The kind that the installer of libosinfo's @distro reads. */
enum answers_kind answers_of_distro(const char *distro);
/* The kind that a file's content shows; @otherwise if it shows none. */
enum answers_kind answers_of_text(const char *text, enum answers_kind otherwise);

#endif
