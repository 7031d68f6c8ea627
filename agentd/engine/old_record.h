/* SPDX-License-Identifier: Apache-2.0
 * Records as level 4 writes them: members in the order of their numbers, in up to two parts. */
#ifndef DOMUS_ENGINE_OLD_RECORD_H
#define DOMUS_ENGINE_OLD_RECORD_H

#include "base/record.h"
#include "base/vec.h"

#define OLD_ROWS_MAX 99 /* a part has no more numbers */

/* One part of a record. Good while it is not copied. */
struct old_record {
	struct record_type type;
	struct field rows[OLD_ROWS_MAX];
};

/* Part 1 has the members with numbers up to 99, part 2 those from 101 to 149, as 1 to 49. */
void old_record(const struct record_type *of, int part, struct old_record *ret);

/* A member of @of that is a list, with its elements in the old order. */
struct old_list {
	struct field field;
	struct old_record element;
};
void old_list(const struct record_type *of, const char *key, struct old_list *ret);

/* Facts, needs, volumes, parameters: how many in one byte, then one after another. */
void old_short_list_out(const struct old_list *l, const void *owner, struct buf *out);
bool old_short_list_in(const struct old_list *l, void *owner, struct wire *w);
/* The others: how many in four bytes. */
void old_long_list_out(const struct old_list *l, const void *owner, struct buf *out);
bool old_long_list_in(const struct old_list *l, void *owner, struct wire *w);

#endif
