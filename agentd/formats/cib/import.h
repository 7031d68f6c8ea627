/* SPDX-License-Identifier: Apache-2.0
 * Translates Pacemaker's configuration (the CIB) into definitions, rules and commands. */
#ifndef DOMUS_CIB_IMPORT_H
#define DOMUS_CIB_IMPORT_H

#include "base/buf.h"
#include "base/err.h"

#include <jansson.h>

/*
 * Reads the CIB at @path ("-": the standard input) and the guests' files that the CIB names.
 * The caller owns @ret: {guests: [definition], rules: text, commands: [line],
 * differences: [{id, reason}]}. Returns 0 or -errno. Blocks.
 */
int import_pacemaker(const char *path, json_t **ret, struct err *ret_err);

/* Appends such a result as people read it. */
void output_print(const json_t *result, struct buf *out);
/* Writes NAME.json and `rules` into @folder: all files or none, and never over another file. */
int output_save(const json_t *result, const char *folder, struct err *ret_err);

#endif
