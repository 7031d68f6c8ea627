/* SPDX-License-Identifier: Apache-2.0
 * What storing and searching share: the files of a log, and their lines. */
#ifndef DOMUS_AUDIT_LISTING_H
#define DOMUS_AUDIT_LISTING_H

#include <dirent.h>
#include <jansson.h>
#include <stdint.h>

/* The oldest day first. */
struct audit_listing {
	struct dirent **v;
	int n;
};

/* Blocks. A directory that cannot be read has no files. */
struct audit_listing audit_list(const char *directory);
void audit_listing_free(struct audit_listing *l);

/* A new reference; NULL: the line is no record. */
json_t *audit_parse(const char *line, size_t len);
/* In microseconds since 1970; 0 for NULL. */
int64_t audit_time_of(const json_t *record);
/* The name that a rename gives a guest, borrowed; "" for any other record. */
const char *audit_new_name(const json_t *record);

/* Whether less than AUDIT_RESERVE_BYTES are free there. Blocks. */
bool audit_lacks_space(const char *directory);

#endif
