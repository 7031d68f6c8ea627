/* SPDX-License-Identifier: Apache-2.0
 * What `lvm --reportformat json` tells of a volume group. */
#include "lvm_report.h"

#include "base/jsonr.h"
#include "base/mem.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdckdint.h>
#include <stdlib.h>
#include <string.h>

#define ID_LEN     32 /* of a group's or volume's uuid, without its dashes */
#define DEVICE_MAX (1U << 20)
#define SECTOR     512

/* All of a report's values are strings. "" for what is not there. */
/* Digits only, as lvm prints them without units. */
static bool number_of(const json_t *row, const char *key, uint64_t *ret)
{
	const char *text = jsonr_str(row, key);
	size_t len = strlen(text);

	if (len == 0 || len > 18 || strspn(text, "0123456789") != len)
		return false;
	*ret = strtoull(text, NULL, 10);
	return true;
}

/* The rows of the one table that a report has; NULL: there is none. */
static const json_t *rows_of(const json_t *report, const char *table)
{
	const json_t *rows = json_object_get(json_array_get(json_object_get(report, "report"), 0), table);

	return json_is_array(rows) ? rows : NULL;
}

/* A new reference in @ret_root keeps them. */
static const json_t *rows_in(const char *text, size_t len, const char *table, json_t **ret_root)
{
	json_t *root = json_loadb(text, len, JSON_REJECT_DUPLICATES, NULL);
	const json_t *rows = rows_of(root, table);

	if (rows)
		*ret_root = root;
	else
		json_decref(root);
	return rows;
}

static int no_report(struct err *ret_err)
{
	return err_set(ret_err, -EBADMSG, "lvm's report cannot be read: is it cut off?");
}

/* What stands behind @key in "a,domus.size=8192,b"; false when it is not there, or too long. */
static bool tag_in(const json_t *row, const char *key, char *ret, size_t size)
{
	size_t len = strlen(key);

	for (const char *p = jsonr_str(row, "lv_tags"); *p; p += strcspn(p, ","), p += *p == ',') {
		size_t n = strcspn(p, ",");

		if (strncmp(p, key, len) || n - len >= size)
			continue;
		memcpy(ret, p + len, n - len);
		ret[n - len] = '\0';
		return true;
	}
	return false;
}

static bool tag_number(const json_t *row, const char *key, uint64_t *ret)
{
	char text[24];

	if (!tag_in(row, key, text, sizeof(text)) || !*text ||
	    strspn(text, "0123456789") != strlen(text) || strlen(text) > 18)
		return false;
	*ret = strtoull(text, NULL, 10);
	return true;
}

/* What the tags say; what they do not is as lvm has it. @size: bytes. */
static void tags_in(const json_t *row, uint64_t size, struct lvm_volume *ret)
{
	bool image = tag_in(row, LVM_TAG_FORMAT, ret->format, sizeof(ret->format));

	ret->whole = !tag_number(row, LVM_TAG_OLD, &ret->old);
	/* One that was made without this tag is as large as it was before it grew. */
	if (!tag_number(row, LVM_TAG_SIZE, &ret->seen) || !ret->seen || (!image && ret->seen > size))
		ret->seen = !ret->whole && !image && ret->old && ret->old < size / SECTOR ? ret->old * SECTOR : size;
	ret->clean = (image ? size : ret->seen) / SECTOR;
	if (!ret->whole && ret->old < ret->clean)
		ret->clean = ret->old;
	tag_in(row, LVM_TAG_BASE, ret->base, sizeof(ret->base));
	tag_in(row, LVM_TAG_OWNER, ret->owner, sizeof(ret->owner));
	if (!tag_number(row, LVM_TAG_STAMP, &ret->stamp_us))
		ret->stamp_us = 0;
}

/* Adds an id without its dashes. */
static bool add_id(const char *id, char *uuid)
{
	size_t n = strlen(uuid), end = n + ID_LEN;

	for (; *id; id++) {
		bool good = (*id >= '0' && *id <= '9') || (*id >= 'a' && *id <= 'z') ||
			    (*id >= 'A' && *id <= 'Z');

		if (*id == '-')
			continue;
		if (!good || n == end)
			return false;
		uuid[n++] = *id;
	}
	uuid[n] = '\0';
	return n == end;
}

static bool head_in(const json_t *row, struct lvm_volume *ret)
{
	STRCPY(ret->uuid, "LVM-");
	if (!number_of(row, "lv_size", &ret->size) || !ret->size ||
	    !number_of(row, "vg_extent_size", &ret->extent))
		return false;
	if (ret->size > INT64_MAX / SECTOR)
		return false;
	tags_in(row, ret->size * SECTOR, ret);
	return add_id(jsonr_str(row, "vg_uuid"), ret->uuid) &&
	       add_id(jsonr_str(row, "lv_uuid"), ret->uuid);
}

/* @factor extents of a size in sectors; false when that is no offset of a disk. */
static bool extents(uint64_t factor, uint64_t size, uint64_t *ret)
{
	return !ckd_mul(ret, factor, size) && *ret <= INT64_MAX / 512;
}

static bool piece_in(const json_t *row, struct lvm_piece *ret)
{
	uint64_t size, start, from, length, first, major, minor;

	if (!number_of(row, "vg_extent_size", &size) || !number_of(row, "seg_start_pe", &start) ||
	    !number_of(row, "pvseg_start", &from) || !number_of(row, "pvseg_size", &length) ||
	    !number_of(row, "pe_start", &first) || !number_of(row, "pv_major", &major) ||
	    !number_of(row, "pv_minor", &minor) || major >= DEVICE_MAX || minor >= DEVICE_MAX)
		return false;
	ret->major = (unsigned)major;
	ret->minor = (unsigned)minor;
	if (!extents(start, size, &ret->start) || !extents(length, size, &ret->length) ||
	    !extents(from, size, &ret->disk_start))
		return false;
	ret->disk_start += first;
	return ret->length > 0;
}

static int compare_pieces(const void *a, const void *b)
{
	uint64_t one = ((const struct lvm_piece *)a)->start,
		 other = ((const struct lvm_piece *)b)->start;

	return (one > other) - (one < other);
}

static bool is_whole(struct lvm_volume *v)
{
	const struct lvm_piece *p;
	uint64_t end = 0;

	qsort(v->pieces.v, v->pieces.n, sizeof(*v->pieces.v), compare_pieces);
	vec_each(p, &v->pieces) {
		if (p->start != end)
			return false;
		end += p->length;
	}
	return end == v->size;
}

static int add_row(const json_t *row, const char *name, struct lvm_volume *v, struct err *ret_err)
{
	const char *type = jsonr_str(row, "segtype");
	struct lvm_piece piece;

	if (strcmp(type, "linear") != 0)
		return err_set(ret_err, -ENOTSUP,
			       "volume %s is of lvm's type %s: only linear ones are used here",
			       name, type);
	if (!*jsonr_str(row, "pv_major") || *jsonr_str(row, "pv_major") == '-')
		return err_set(ret_err, -EIO, "volume %s: one of its disks is missing on this node",
			       name);
	if (!piece_in(row, &piece) || !head_in(row, v))
		return no_report(ret_err);
	vec_push(&v->pieces, piece);
	return 0;
}

/* "NAME+SNAPSHOT", of which each piece has a row. */
static void add_kept(const char *found, const char *name, struct lvm_volume *v)
{
	size_t len = strlen(name);
	const struct lvm_name *known;
	struct lvm_name *kept;

	if (!len || strncmp(found, name, len) || found[len] != '+' ||
	    strlen(found) >= LVM_NAME_SIZE)
		return;
	vec_each(known, &v->kept)
		if (!strcmp(known->text, found))
			return;
	kept = vec_add(&v->kept);
	STRCPY(kept->text, found);
}

static int volume_of(const json_t *rows, const char *name, struct lvm_volume *v,
		     struct err *ret_err)
{
	const json_t *row;
	size_t i;
	int r;

	if (json_array_size(rows) == 0)
		return err_set(ret_err, -ENODEV, "this node sees no such volume group");
	json_array_foreach(rows, i, row)
	{
		v->locked = *jsonr_str(row, "vg_lock_type") &&
			    strcmp(jsonr_str(row, "vg_lock_type"), "none");
		add_kept(jsonr_str(row, "lv_name"), name, v);
		r = !*name || strcmp(jsonr_str(row, "lv_name"), name)
			    ? 0
			    : add_row(row, name, v, ret_err);
		if (r < 0)
			return r;
	}
	if (v->pieces.n == 0)
		return err_set(ret_err, -ENOENT, "there is no such volume");
	return is_whole(v) ? 0 : no_report(ret_err);
}

int lvm_volume_of(const json_t *report, const char *name, struct lvm_volume *ret, struct err *ret_err)
{
	struct lvm_volume v = { 0 };
	const json_t *rows = rows_of(report, "pvseg");
	int r = rows ? volume_of(rows, name, &v, ret_err) : no_report(ret_err);

	if (r < 0)
		lvm_volume_clear(&v);
	else
		*ret = v;
	return r;
}

void lvm_volume_clear(struct lvm_volume *v)
{
	vec_free(&v->pieces);
	vec_free(&v->kept);
}

void lvm_volume_table(const struct lvm_volume *v, uint64_t size, struct buf *out)
{
	const struct lvm_piece *p;

	vec_each(p, &v->pieces) {
		uint64_t room = p->start < size ? size - p->start : 0;

		if (room)
			buf_printf(out, "%" PRIu64 " %" PRIu64 " linear %u:%u %" PRIu64 "\n",
				   p->start, room < p->length ? room : p->length, p->major,
				   p->minor, p->disk_start);
	}
}

/* One that is being made has no size yet, and one that grows its old one. */
static bool info_in(const json_t *row, struct volume_info *ret)
{
	struct lvm_volume v = { 0 };
	uint64_t size;

	if (!number_of(row, "lv_size", &size))
		return false;
	tags_in(row, size, &v);
	*ret = (struct volume_info){ .size = v.whole || v.clean ? v.seen : 0, .used = size };
	STRCPY(ret->format, v.format);
	STRCPY(ret->base, v.base);
	return true;
}

/* A snapshot's space is that of its volume. */
static void add_used(lvm_infos *infos, const char *name, uint64_t used)
{
	size_t len = strcspn(name, "+");
	struct volume_info *info;

	vec_each(info, infos)
		if (!strncmp(info->name, name, len) && !info->name[len])
			info->used += used;
}

int lvm_list_in(const char *text, size_t len, lvm_infos *ret, struct err *ret_err)
{
	json_t *root = NULL;
	const json_t *rows = rows_in(text, len, "lv", &root), *row;
	int r = rows ? 0 : no_report(ret_err);
	struct volume_info info;
	size_t i;

	json_array_foreach(rows, i, row)
	{
		if (!info_in(row, &info)) {
			r = no_report(ret_err);
			break;
		}
		if (storage_name_ok(jsonr_str(row, "lv_name")) && info.size) {
			STRCPY(info.name, jsonr_str(row, "lv_name"));
			vec_push(ret, info);
		}
	}
	json_array_foreach(rows, i, row) if (r == 0 && strchr(jsonr_str(row, "lv_name"), '+') &&
					     info_in(row, &info))
		add_used(ret, jsonr_str(row, "lv_name"), info.used);
	json_decref(root);
	return r;
}

int lvm_space_in(const char *text, size_t len, struct storage_space *ret, struct err *ret_err)
{
	struct storage_space space;
	json_t *root = NULL;
	const json_t *row = json_array_get(rows_in(text, len, "vg", &root), 0);
	bool good = number_of(row, "vg_size", &space.total) &&
		    number_of(row, "vg_free", &space.free) && space.free <= space.total;

	json_decref(root);
	if (!good)
		return no_report(ret_err);
	*ret = space;
	return 0;
}

int lvm_identity_in(const char *text, size_t len, struct storage_mark *ret, struct err *ret_err)
{
	char uuid[ID_LEN + 1] = "";
	json_t *root = NULL;
	const json_t *row = json_array_get(rows_in(text, len, "vg", &root), 0);
	bool good = add_id(jsonr_str(row, "vg_uuid"), uuid);

	json_decref(root);
	if (!good)
		return no_report(ret_err);
	*ret = (struct storage_mark){ 0 };
	STRCPY(ret->identity, uuid);
	return 0;
}
