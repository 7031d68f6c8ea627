/* SPDX-License-Identifier: Apache-2.0
 * Keys, passwords and answers as people's editors save them. */
#ifndef DOMUS_MEDIA_GIVEN_H
#define DOMUS_MEDIA_GIVEN_H

#include "base/buf.h"
#include "base/err.h"

/*
 * As saved_clean, but UTF-16 with its mark becomes UTF-8: PowerShell's ">" writes that. -EINVAL for
 * a file that is empty or no text.
 */
int given_clean(struct buf *file, struct err *ret_err);

#endif
