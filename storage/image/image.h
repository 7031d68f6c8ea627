/* SPDX-License-Identifier: Apache-2.0
 * Disk images from elsewhere: looked at, then copied into a file or a device, by tools that can reach nothing else.
 *
 * Image formats are hostile: each tool that reads one runs as nobody, in namespaces of its own in which there are that file, the
 * target and /usr, without network, with limits on memory and size, and with few system calls. What a file only refers to is refused. */
#ifndef DOMUS_STORAGE_IMAGE_H
#define DOMUS_STORAGE_IMAGE_H

#include "storage/storage.h"

struct image;

struct image_conf {
	const char *path;    /* absolute, or the address of one on a web server (base/url.h) */
	const char *secrets; /* the folder of storage/secrets.h, or NULL: what is in it is shown to web servers that ask */
	const char *sha256;  /* that the file must have; "": any */
	/* a path where it may be unpacked; the caller removes it, and what is called so with more behind */
	const char *scratch;
	storage_progress_fn *progress; /* of fetching it; may be NULL */
	/* @path is GUEST/ID/DISK.qcow2 of a backup. The tools see all of GUEST, where its backing files are, and have no time limit */
	bool chain;
	bool elsewhere;	     /* the copy goes to another place than @scratch, where the caller sees to the room */
};

/* @size: of the disk, bytes; @need: that a copy with holes takes. */
typedef void image_opened_fn(void *arg, const struct err *err, uint64_t size, uint64_t need);

/*
 * Looks at an image. All is copied. 0, and @done once, later, from the loop; or a negative errno. -EINVAL: it is none that can
 * be taken; -ENOSPC: what it holds does not fit there; -EBADMSG: another checksum.
 */
int image_open(const struct children *children, const struct image_conf *conf, image_opened_fn *done, void *arg, struct image **ret,
	       struct err *ret_err);
/*
 * Copies it to @target, which is there and is written over, as @format. @device: that is a device, large enough. One call at a
 * time, once it is open.
 */
int image_write(struct image *i, const char *target, const char *format, bool device, storage_progress_fn *progress,
		storage_done_fn *done, struct err *ret_err);
/* What runs is ended, and its done function not called. From inside of one, too. Accepts NULL. */
void image_free(struct image *i);

#endif
