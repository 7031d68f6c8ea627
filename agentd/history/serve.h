/* SPDX-License-Identifier: Apache-2.0
 * What domus-history does with a request (request.h). It blocks. */
#ifndef DOMUS_HISTORY_SERVE_H
#define DOMUS_HISTORY_SERVE_H

#include "base/buf.h"
#include "base/err.h"

/*
 * Returns the program's exit status: 0, HISTORY_EXIT_LOST, or 1 after a failure that @ret_err tells.
 * A damaged file is renamed to PATH.damaged, and the request is served from a new one; @ret_err
 * tells that too.
 */
int history_serve(const char *path, const void *request, size_t len, struct buf *out,
		  struct err *ret_err);

#endif
