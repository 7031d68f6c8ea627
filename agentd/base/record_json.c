/* SPDX-License-Identifier: Apache-2.0
 * Records as canonical JSON. Rows stand in the order of their keys, so the members of an inner
 * object ("owner.node") are neighbours. */
#include "record.h"

#include "id.h"
#include "vec.h"

#include <string.h>

#define KEY_MAX 32

static void list_json(const struct field *f, const void *m, struct jsonw *j)
{
	const VEC(char) *list = m;

	jsonw_array(j);
	for (size_t i = 0; i < list->n; i++)
		record_json(f->of, list->v + i * f->of->size, j);
	jsonw_array_end(j);
}

static void numbers_json(const void *m, struct jsonw *j)
{
	const VEC(uint32_t) *list = m;
	const uint32_t *number;

	jsonw_array(j);
	vec_each(number, list)
		jsonw_u64(j, *number);
	jsonw_array_end(j);
}

static void map_json(const struct field *f, const struct map *map, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const void *r;

	jsonw_array(j);
	while ((r = map_next(map, &it)))
		record_json(f->of, r, j);
	jsonw_array_end(j);
}

static void value_json(const struct field *f, const void *m, struct jsonw *j)
{
	char text[ID_TEXT_SIZE];

	switch (f->type) {
	case FIELD_U32:
		jsonw_u64(j, *(const uint32_t *)m);
		break;
	case FIELD_U64:
		jsonw_u64(j, *(const uint64_t *)m);
		break;
	case FIELD_I64:
		jsonw_i64(j, *(const int64_t *)m);
		break;
	case FIELD_BOOL:
		jsonw_bool(j, *(const bool *)m);
		break;
	case FIELD_ENUM:
		jsonw_str(j, f->word(*(const int *)m));
		break;
	case FIELD_ID:
		jsonw_str(j, id_text(m, text));
		break;
	case FIELD_TEXT:
		jsonw_str(j, m);
		break;
	case FIELD_STRING:
		jsonw_str(j, *(char *const *)m);
		break;
	case FIELD_OPTION:
		if (*(void *const *)m)
			record_json(f->of, *(void *const *)m, j);
		else
			jsonw_null(j);
		break;
	case FIELD_LIST:
		list_json(f, m, j);
		break;
	case FIELD_NUMBERS:
		numbers_json(m, j);
		break;
	case FIELD_MAP:
		map_json(f, *(struct map *const *)m, j);
		break;
	}
}

static void member_json(const struct field *f, const char *key, const void *r, struct jsonw *j)
{
	const void *m = (const char *)r + f->offset;

	if (f->show) {
		f->show(j, key, m);
		return;
	}
	jsonw_key(j, key);
	value_json(f, m, j);
}

/* The row behind those from @i on whose keys begin as that one's does, for @len characters. */
static size_t group_end(const struct record_type *type, size_t i, size_t len)
{
	size_t end = i + 1;

	while (end < type->n && strncmp(type->fields[end].key, type->fields[i].key, len) == 0)
		end++;
	return end;
}

static bool group_is_shown(const struct record_type *type, const void *r, size_t i, size_t end)
{
	for (; i < end; i++)
		if (type->fields[i].always || !field_is_zero(&type->fields[i], r))
			return true;
	return false;
}

/*
 * The rows from @i to @end, whose keys have @skip characters in common. An inner object is there
 * with all its members, or not at all.
 */
static void rows_json(const struct record_type *type, const void *r, size_t i, size_t end,
		      size_t skip, struct jsonw *j)
{
	while (i < end) {
		const struct field *f = &type->fields[i];
		const char *key = f->key + skip, *dot = strchr(key, '.');
		size_t next = dot ? group_end(type, i, (size_t)(dot + 1 - f->key)) : i + 1;
		char name[KEY_MAX] = "";

		if (!dot && (skip || f->always || !field_is_zero(f, r))) {
			member_json(f, key, r, j);
		} else if (dot && group_is_shown(type, r, i, next)) {
			memcpy(name, key, (size_t)(dot - key));
			jsonw_key(j, name);
			jsonw_object(j);
			rows_json(type, r, i, next, (size_t)(dot + 1 - f->key), j);
			jsonw_object_end(j);
		}
		i = next;
	}
}

void record_json(const struct record_type *type, const void *r, struct jsonw *j)
{
	jsonw_object(j);
	rows_json(type, r, 0, type->n, 0, j);
	jsonw_object_end(j);
}
