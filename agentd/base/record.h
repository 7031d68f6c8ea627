/* SPDX-License-Identifier: Apache-2.0
 * Records described by tables: one row for each member of a struct. From the rows come the bytes of
 * a record, its canonical JSON, its copies and its end, so a new member is one row.
 *
 * A record as bytes is a list of (number, value) pairs in the order of the rows, and a zero. A
 * member that is zero is not written, so equal records give equal bytes. */
#ifndef DOMUS_BASE_RECORD_H
#define DOMUS_BASE_RECORD_H

#include "jsonw.h"
#include "map.h"
#include "mem.h"
#include "wire.h"

#include <stddef.h>
#include <stdint.h>

enum field_type {
	FIELD_U32,
	FIELD_U64,
	FIELD_I64,
	FIELD_BOOL,
	FIELD_ENUM,
	FIELD_ID,
	FIELD_TEXT,    /* an array of characters */
	FIELD_STRING,  /* a char pointer that the record owns; always written, NULL as "" */
	FIELD_LIST,    /* a VEC of records */
	FIELD_NUMBERS, /* a VEC of uint32_t */
	FIELD_OPTION,  /* a pointer to a record that the owner owns, or NULL */
	FIELD_MAP,     /* a struct map of records that it frees by itself */
};

struct record_type;

/*
 * One member. Rows of records that are shown as JSON stand in the order of their keys: "owner.node"
 * is the key node in the object owner.
 */
struct field {
	uint8_t number; /* names the member in bytes: from 1, never used anew for something else */
	enum field_type type;
	const char *key;
	size_t offset;
	/* TEXT: the array's size; ENUM: how many values; STRING: most bytes; lists, maps: most elements */
	size_t max;
	uint8_t since; /* the ledger level that brought it; 0: it was there before levels */
	bool always;   /* JSON shows it even when it is zero, and so its object */
	const char *(*word)(int value); /* ENUM: its text in JSON */
	const struct record_type *of;   /* LIST, OPTION, MAP */
	void (*show)(struct jsonw *j, const char *key,
		     const void *member); /* JSON of its own, or NULL */
	bool (*put)(struct map *map,
		    void *record); /* MAP: adds it by its key; false: it has none */
};

struct record_type {
	size_t size;
	const struct field *fields;
	size_t n;
	bool (*fine)(const void *list,
		     size_t n); /* LIST: what must hold between elements, or NULL */
};

/* Appends @r's members. */
void record_out(const struct record_type *type, const void *r, struct buf *out);
/*
 * Fills @r, which was zero. False for what record_out would not have written: numbers unknown or
 * out of order, zeros, values out of range. @r owns what was read, on failure too.
 */
bool record_in(const struct record_type *type, void *r, struct wire *w);

/* Appends the elements of a VEC without their count, and reads @n of them. */
void record_list_out(const struct field *f, const void *list, struct buf *out);
bool record_list_in(const struct field *f, void *list, size_t n, struct wire *w);

/* One object. Equal records give equal text. */
void record_json(const struct record_type *type, const void *r, struct jsonw *j);

/* The highest @since of a member that is not zero; 0: none. */
uint8_t record_level(const struct record_type *type, const void *r);
bool field_is_zero(const struct field *f, const void *r);

/* Gives back what @r owns, not @r. */
void record_clear(const struct record_type *type, void *r);
/* @r is a plain copy of another record: from here on it owns memory of its own. Maps are left as they are. */
void record_own(const struct record_type *type, void *r);

#endif
