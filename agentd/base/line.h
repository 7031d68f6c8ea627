/* SPDX-License-Identifier: Apache-2.0
 * Reads a file that holds one line, as those in /sys and /proc do. */
#ifndef DOMUS_BASE_LINE_H
#define DOMUS_BASE_LINE_H

#include <stddef.h>

/* The first line, without its newline and cut to @size. False and "" if there is none. Blocks. */
bool line_read(const char *path, char *ret, size_t size);

#endif
