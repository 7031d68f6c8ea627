/* SPDX-License-Identifier: Apache-2.0
 * Answer files: their kinds, how each kind reaches its installer, and Domus's own templates. */
#ifndef DOMUS_MEDIA_ANSWERS_H
#define DOMUS_MEDIA_ANSWERS_H

#include "base/buf.h"
#include "media/login.h"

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

#define ANSWERS_AGENT       "qemu-guest-agent" /* the package, in each distribution */
#define ANSWERS_SUDO_FREE   "ALL=(ALL) NOPASSWD:ALL"
#define ANSWERS_NO_PASSWORD "PUT-THE-PASSWORD-HERE" /* stands for a clear one in a preview */

/* What Domus's own answers are written from. All is borrowed, and no text is NULL. */
struct answers_input {
	const struct login *login;
	const char *tree;    /* the installer's URL, or "" */
	const char *os;      /* libosinfo's name, or "" */
	const char *edition; /* of Windows: an image's name or number; "": the first */
	bool uefi;
	bool drivers; /* the second CD drive holds virtio-win */
	bool preview; /* the text is shown to a person */
	bool agent;   /* the guest has the port for a guest agent */
};

struct answers_way {
	const char *name;
	const char *label, *file; /* of the disc, and on it; @file NULL: the file keeps its name */
	bool in_initrd;           /* the file lies in the installer's initrd too */
	const char *kernel_args;  /* NULL: the installer finds the disc by itself */
	/* Appends Domus's own answers; NULL: there is no template. */
	void (*write)(const struct answers_input *in, struct buf *out);
};
extern const struct answers_way answers_ways[ANSWERS_KIND_MAX];

/* The kind that the installer of libosinfo's @distro reads. */
enum answers_kind answers_of_distro(const char *distro);
/* The kind that a file's content shows; @otherwise if it shows none. */
enum answers_kind answers_of_text(const char *text, enum answers_kind otherwise);
/* Puts a person's autoinstall file into the form that Ubuntu reads from a disc. */
void answers_wrap_autoinstall(struct buf *text);
/* Appends cloud-init's user-data for a copy that keeps the users of its original. */
void answers_keep_users(struct buf *out);

#endif
