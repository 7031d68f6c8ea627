/* SPDX-License-Identifier: Apache-2.0
 * A private folder for the files of one installation, and the tools that work in it.
 *
 * From open to close, SIGINT, SIGTERM and SIGHUP are held back, so that the caller can clear
 * up. All calls block; those that fail return a negative errno. */
#ifndef DOMUS_MEDIA_SCRATCH_H
#define DOMUS_MEDIA_SCRATCH_H

#include "base/buf.h"
#include "base/err.h"
#include "base/temp.h"

#include <signal.h>

struct scratch {
	struct temp directory;
	sigset_t held, before;
};

struct scratch_path {
	char text[2048];
};

/* Makes the folder in $TMPDIR, or in /var/tmp. */
int scratch_open(struct scratch *s, struct err *ret_err);
/* Removes the folder with all in it. Both calls accept a zeroed @s. */
void scratch_remove(const struct scratch *s);
/* The same, and a signal that was held back arrives. */
void scratch_close(struct scratch *s);
/* A signal that is held back; 0: none came. */
int scratch_signal(const struct scratch *s);

struct scratch_path scratch_path(const struct scratch *s, const char *name);
/* Adds @data to the file @name, which is made with its folders if it is missing. */
int scratch_append(const struct scratch *s, const char *name, const struct buf *data,
		   struct err *ret_err);

#define SCRATCH_OUTPUT "output" /* the file with the last tool's standard output */
/*
 * Runs a tool in the folder, for at most an hour. -ENOPKG: it is missing, and the text names
 * @packages; -EIO: it failed, and the text is its last line; -EINTR: a signal came.
 */
int scratch_run(struct scratch *s, const char *const *argv, const char *packages,
		struct err *ret_err);

#endif
