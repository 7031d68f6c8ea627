/* SPDX-License-Identifier: Apache-2.0
 * How the rows of a record are written (base/record.h). For the files that hold such tables only. */
#ifndef DOMUS_POLICY_ROWS_H
#define DOMUS_POLICY_ROWS_H

#include "base/record.h"

#define ROW(number_, type_, owner, member, ...) \
	{ .number = number_, \
	  .type = FIELD_##type_, \
	  .key = #member, \
	  .offset = offsetof(struct owner, member), \
	  __VA_ARGS__ }
#define TEXT(number, owner, member, ...) \
	ROW(number, TEXT, owner, member, .max = sizeof(((struct owner *)0)->member), __VA_ARGS__)
#define ENUM(number, owner, member, values, text, ...) \
	ROW(number, ENUM, owner, member, .max = values, .word = text, __VA_ARGS__)
#define LIST(number, owner, member, most, record, ...) \
	ROW(number, LIST, owner, member, .max = most, .of = &record, __VA_ARGS__)
#define ALWAYS              .always = true
#define RECORD(owner, rows) { sizeof(struct owner), rows, ARRAY_SIZE(rows), NULL }

#endif
