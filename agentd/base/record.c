/* SPDX-License-Identifier: Apache-2.0
 * Records described by tables: their bytes, copies and ends. */
#include "record.h"

#include "id.h"
#include "vec.h"

#include <stdlib.h>
#include <string.h>

#define FIELDS_END 0

/* What every VEC looks like. */
struct list {
	char *v;
	size_t n, cap;
};

static const void *member(const struct field *f, const void *r)
{
	return (const char *)r + f->offset;
}

static size_t count(const struct field *f, const void *m)
{
	struct map *const *map = m;

	return f->type == FIELD_MAP ? map_count(*map) : ((const struct list *)m)->n;
}

static bool is_zero(const struct field *f, const void *m)
{
	static const struct id none;

	switch (f->type) {
	case FIELD_U32:
		return *(const uint32_t *)m == 0;
	case FIELD_U64:
		return *(const uint64_t *)m == 0;
	case FIELD_I64:
		return *(const int64_t *)m == 0;
	case FIELD_BOOL:
		return !*(const bool *)m;
	case FIELD_ENUM:
		return *(const int *)m == 0;
	case FIELD_ID:
		return memcmp(m, &none, sizeof(none)) == 0;
	case FIELD_TEXT:
		return !*(const char *)m;
	case FIELD_STRING:
		return false;
	case FIELD_OPTION:
		return !*(void *const *)m;
	case FIELD_LIST:
	case FIELD_NUMBERS:
	case FIELD_MAP:
		return count(f, m) == 0;
	}
	return true;
}

bool field_is_zero(const struct field *f, const void *r)
{
	return is_zero(f, member(f, r));
}

/* ---- out ---- */

void record_list_out(const struct field *f, const void *m, struct buf *out)
{
	const struct list *list = m;

	for (size_t i = 0; i < list->n; i++)
		record_out(f->of, list->v + i * f->of->size, out);
}

static void numbers_out(const struct list *list, struct buf *out)
{
	for (size_t i = 0; i < list->n; i++)
		wire_put_u32(out, ((const uint32_t *)(const void *)list->v)[i]);
}

static void map_out(const struct field *f, const struct map *map, struct buf *out)
{
	struct map_iter it = { 0 };
	const void *r;

	while ((r = map_next(map, &it)))
		record_out(f->of, r, out);
}

static void many_out(const struct field *f, const void *m, struct buf *out)
{
	wire_put_u32(out, (uint32_t)count(f, m));
	if (f->type == FIELD_LIST)
		record_list_out(f, m, out);
	else if (f->type == FIELD_NUMBERS)
		numbers_out(m, out);
	else
		map_out(f, *(struct map *const *)m, out);
}

static void value_out(const struct field *f, const void *m, struct buf *out)
{
	switch (f->type) {
	case FIELD_U32:
		wire_put_u32(out, *(const uint32_t *)m);
		break;
	case FIELD_U64:
		wire_put_u64(out, *(const uint64_t *)m);
		break;
	case FIELD_I64:
		wire_put_i64(out, *(const int64_t *)m);
		break;
	case FIELD_BOOL:
		wire_put_u8(out, 1);
		break;
	case FIELD_ENUM:
		wire_put_u8(out, (uint8_t)*(const int *)m);
		break;
	case FIELD_ID:
		wire_put_id(out, m);
		break;
	case FIELD_TEXT:
		wire_put_str(out, m);
		break;
	case FIELD_STRING:
		wire_put_str(out, *(char *const *)m);
		break;
	case FIELD_OPTION:
		record_out(f->of, *(void *const *)m, out);
		break;
	case FIELD_LIST:
	case FIELD_NUMBERS:
	case FIELD_MAP:
		many_out(f, m, out);
		break;
	}
}

void record_out(const struct record_type *type, const void *r, struct buf *out)
{
	for (size_t i = 0; i < type->n; i++) {
		const struct field *f = &type->fields[i];

		if (field_is_zero(f, r))
			continue;
		wire_put_u8(out, f->number);
		value_out(f, member(f, r), out);
	}
	wire_put_u8(out, FIELDS_END);
}

/* ---- in ---- */

static void *list_add(struct list *list, size_t size)
{
	void *v = list->v;

	vec_reserve_(&v, &list->cap, list->n + 1, size);
	list->v = v;
	return memset(list->v + list->n++ * size, 0, size);
}

bool record_list_in(const struct field *f, void *m, size_t n, struct wire *w)
{
	struct list *list = m;

	if (n > f->max)
		return false;
	while (n-- > 0)
		if (!record_in(f->of, list_add(list, f->of->size), w))
			return false;
	return !w->failed && (!f->of->fine || f->of->fine(list->v, list->n));
}

static bool numbers_in(const struct field *f, void *m, size_t n, struct wire *w)
{
	if (n > f->max)
		return false;
	while (n-- > 0 && !w->failed)
		*(uint32_t *)list_add(m, sizeof(uint32_t)) = wire_u32(w);
	return !w->failed;
}

/* The map owns even what is wrong, since that is freed with it. Keys rise, so none comes twice. */
static bool map_in(const struct field *f, struct map *map, size_t n, struct wire *w)
{
	if (n > f->max)
		return false;
	for (size_t i = 0; i < n; i++) {
		void *r = mem_alloc0(f->of->size);
		bool good = record_in(f->of, r, w);

		if (!f->put(map, r) || !good || map_count(map) != i + 1 || map_last(map) != r)
			return false;
	}
	return !w->failed;
}

static bool enum_in(const struct field *f, int *m, struct wire *w)
{
	uint8_t v = wire_u8(w);

	if (v >= f->max)
		return false;
	*m = v;
	return true;
}

static bool option_in(const struct field *f, void **m, struct wire *w)
{
	*m = mem_alloc0(f->of->size);
	return record_in(f->of, *m, w);
}

static bool value_in(const struct field *f, void *m, struct wire *w)
{
	switch (f->type) {
	case FIELD_U32:
		*(uint32_t *)m = wire_u32(w);
		return true;
	case FIELD_U64:
		*(uint64_t *)m = wire_u64(w);
		return true;
	case FIELD_I64:
		*(int64_t *)m = wire_i64(w);
		return true;
	case FIELD_BOOL:
		*(bool *)m = wire_u8(w) == 1;
		return true;
	case FIELD_ENUM:
		return enum_in(f, m, w);
	case FIELD_ID:
		*(struct id *)m = wire_id(w);
		return true;
	case FIELD_TEXT:
		wire_str(w, m, f->max);
		return true;
	case FIELD_STRING:
		*(char **)m = wire_str_dup(w, f->max);
		return true;
	case FIELD_OPTION:
		return option_in(f, m, w);
	case FIELD_LIST:
		return record_list_in(f, m, wire_u32(w), w);
	case FIELD_NUMBERS:
		return numbers_in(f, m, wire_u32(w), w);
	case FIELD_MAP:
		return map_in(f, *(struct map **)m, wire_u32(w), w);
	}
	return false;
}

/* False for a value that only its absence may say (zero), or that is out of range. */
static bool field_in(const struct field *f, void *r, struct wire *w)
{
	void *m = (char *)r + f->offset;

	return value_in(f, m, w) && !w->failed && !is_zero(f, m);
}

bool record_in(const struct record_type *type, void *r, struct wire *w)
{
	uint8_t number;
	size_t i = 0;

	while ((number = wire_u8(w)) != FIELDS_END) {
		while (i < type->n && type->fields[i].number != number &&
		       type->fields[i].type != FIELD_STRING)
			i++;
		if (i == type->n || type->fields[i].number != number ||
		    !field_in(&type->fields[i], r, w))
			return false;
		i++;
	}
	while (i < type->n && type->fields[i].type != FIELD_STRING)
		i++;
	return !w->failed && i == type->n;
}

/* ---- levels, ends and copies ---- */

uint8_t record_level(const struct record_type *type, const void *r)
{
	uint8_t level = 0;

	for (size_t i = 0; i < type->n; i++)
		if (type->fields[i].since > level && !field_is_zero(&type->fields[i], r))
			level = type->fields[i].since;
	return level;
}

static void list_clear(const struct field *f, struct list *list)
{
	for (size_t i = 0; f->type == FIELD_LIST && i < list->n; i++)
		record_clear(f->of, list->v + i * f->of->size);
	vec_free(list);
}

static void option_clear(const struct field *f, void **m)
{
	if (*m)
		record_clear(f->of, *m);
	mem_freep(m);
}

void record_clear(const struct record_type *type, void *r)
{
	for (size_t i = 0; i < type->n; i++) {
		const struct field *f = &type->fields[i];
		void *m = (char *)r + f->offset;

		if (f->type == FIELD_STRING)
			mem_freep(m);
		else if (f->type == FIELD_OPTION)
			option_clear(f, m);
		else if (f->type == FIELD_LIST || f->type == FIELD_NUMBERS)
			list_clear(f, m);
	}
}

static void list_own(const struct field *f, struct list *list)
{
	size_t size = f->type == FIELD_LIST ? f->of->size : sizeof(uint32_t);

	list->v = list->n ? mem_dup(list->v, list->n * size) : NULL;
	list->cap = list->n;
	for (size_t i = 0; f->type == FIELD_LIST && i < list->n; i++)
		record_own(f->of, list->v + i * size);
}

static void option_own(const struct field *f, void **m)
{
	if (!*m)
		return;
	*m = mem_dup(*m, f->of->size);
	record_own(f->of, *m);
}

void record_own(const struct record_type *type, void *r)
{
	for (size_t i = 0; i < type->n; i++) {
		const struct field *f = &type->fields[i];
		void *m = (char *)r + f->offset;

		if (f->type == FIELD_STRING)
			*(char **)m = mem_strdup(*(char **)m);
		else if (f->type == FIELD_OPTION)
			option_own(f, m);
		else if (f->type == FIELD_LIST || f->type == FIELD_NUMBERS)
			list_own(f, m);
	}
}
