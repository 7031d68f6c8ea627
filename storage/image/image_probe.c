/* SPDX-License-Identifier: Apache-2.0
 * What a disk image is, from its bytes and from what the tools say of it. */
#include "image_probe.h"

#include "base/mem.h"
#include "base/saved.h"
#include "base/url.h"

#include <errno.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define INFO_MAX  (64 * 1024)
#define IMAGE_MAX (UINT64_C(1) << 50) /* 1 PiB, as for any volume */

static const char *const image_kind_names[IMAGE_KIND_MAX] = {
	[IMAGE_RAW] = "raw",   [IMAGE_QCOW2] = "qcow2", [IMAGE_VMDK] = "vmdk", [IMAGE_VPC] = "vpc",   [IMAGE_VHDX] = "vhdx",
	[IMAGE_VDI] = "vdi",   [IMAGE_TAR] = "tar",	[IMAGE_GZIP] = "gzip", [IMAGE_XZ] = "xz",     [IMAGE_ZSTD] = "zstd",
};
TABLE_DEFINE(image_kind, enum image_kind, IMAGE_KIND_MAX)

#define MAGIC(at, bytes, kind) { at, bytes, sizeof(bytes) - 1, kind }

static const struct {
	size_t at;
	const char *bytes;
	size_t len;
	enum image_kind kind;
} magics[] = {
	MAGIC(0, "QFI\xfb", IMAGE_QCOW2),
	MAGIC(0, "KDMV", IMAGE_VMDK),
	MAGIC(0, "COWD", IMAGE_VMDK),
	MAGIC(0, "# Disk DescriptorFile", IMAGE_KIND_INVALID),
	MAGIC(0, "conectix", IMAGE_VPC),
	MAGIC(0, "vhdxfile", IMAGE_VHDX),
	MAGIC(64, "\x7f\x10\xda\xbe", IMAGE_VDI),
	MAGIC(257, "ustar", IMAGE_TAR),
	MAGIC(0, "\x1f\x8b", IMAGE_GZIP),
	MAGIC(0, "\xfd" "7zXZ\0", IMAGE_XZ),
	MAGIC(0, "\x28\xb5\x2f\xfd", IMAGE_ZSTD),
};

/* A .vhd has its mark at the end; one that grows has it at the beginning too. */
static bool ends_as_vhd(const char *bytes, size_t len)
{
	return len >= IMAGE_TAIL && !memcmp(bytes + len - IMAGE_TAIL, "conectix", 8);
}

static uint32_t word_at(const char *bytes, size_t at)
{
	const unsigned char *b = (const unsigned char *)bytes + at;

	return b[0] | (uint32_t)b[1] << 8 | (uint32_t)b[2] << 16 | (uint32_t)b[3] << 24;
}

/* Its header says where the blocks begin, how large they are, and how many it has. */
static bool vdi_is_cut(const char *bytes, size_t len, uint64_t size)
{
	return len < IMAGE_TAIL || word_at(bytes, 0x158) + (uint64_t)word_at(bytes, 0x178) * word_at(bytes, 0x184) > size;
}

bool image_is_cut(enum image_kind kind, const void *text, size_t len, uint64_t size)
{
	return (kind == IMAGE_VPC && !ends_as_vhd(text, len)) || (kind == IMAGE_VDI && vdi_is_cut(text, len, size));
}

enum image_kind image_probe(const void *text, size_t len)
{
	const char *bytes = text;

	for (size_t i = 0; i < ARRAY_SIZE(magics); i++)
		if (len >= magics[i].at + magics[i].len && !memcmp(bytes + magics[i].at, magics[i].bytes, magics[i].len))
			return magics[i].kind;
	return ends_as_vhd(bytes, len) ? IMAGE_VPC : IMAGE_RAW;
}

static const struct {
	const char *suffix;
	enum image_kind kind;
} members[] = {
	{ ".vmdk", IMAGE_VMDK }, { ".qcow2", IMAGE_QCOW2 }, { ".vhdx", IMAGE_VHDX }, { ".vhd", IMAGE_VPC },
	{ ".vdi", IMAGE_VDI },   { ".img", IMAGE_RAW },	    { ".raw", IMAGE_RAW },
};

static bool ends_with(const char *line, size_t len, const char *end)
{
	size_t n = strlen(end);

	return len > n && !strncasecmp(line + len - n, end, n);
}

#define PAGE   "it is a web page or XML, not a disk image: check the URL, and download the image itself"
#define UNPACK ", which Domus does not read: unpack it first"

static const struct {
	const char *start, *text;
} others[] = {
	{ "<!doctype", PAGE }, { "<html", PAGE }, { "<head", PAGE }, { "<?xml", PAGE }, { "<!--", PAGE },
	{ "version https://git-lfs", "it is a pointer of Git LFS, no disk: fetch the image with git lfs pull" },
	{ "PK\3\4", "it is a zip archive" UNPACK },
	{ "7z\xbc\xaf", "it is a 7z archive" UNPACK },
	{ "Rar!\x1a", "it is a rar archive" UNPACK },
	{ "BZh", "it is packed with bzip2" UNPACK },
	{ "\x04\x22\x4d\x18", "it is packed with lz4" UNPACK },
};

/* The ending of @name, if it promises a format with a header; or NULL. VMware's NAME-flat.vmdk is raw. */
static const char *promised_by(const char *name)
{
	static const char *const packed[] = { ".gz", ".xz", ".zst" };
	size_t len = strcspn(name, url_is(name) ? "?#" : "");

	for (size_t i = 0; i < ARRAY_SIZE(packed); i++)
		if (ends_with(name, len, packed[i]))
			len -= strlen(packed[i]);
	for (size_t i = 0; i < ARRAY_SIZE(members); i++)
		if (members[i].kind != IMAGE_RAW && ends_with(name, len, members[i].suffix))
			return ends_with(name, len, "-flat.vmdk") ? NULL : members[i].suffix;
	return ends_with(name, len, ".ova") ? ".ova" : NULL;
}

int image_check_raw(const char *name, const char *text, size_t len, struct err *ret_err)
{
	size_t at = saved_mark_length(text, len);
	const char *ending = promised_by(name);

	if (len >= 512 && !memcmp(text + 510, "\x55\xaa", 2)) /* a boot sector, or a partition table */
		return 0;
	while (at < len && memchr(" \t\r\n", text[at], 4))
		at++;
	for (size_t i = 0; i < ARRAY_SIZE(others); i++)
		if (len - at >= strlen(others[i].start) && !strncasecmp(text + at, others[i].start, strlen(others[i].start)))
			return err_set(ret_err, -EINVAL, "%s", others[i].text);
	if (ending)
		return err_set(ret_err, -EINVAL, "its content is no %s: fetch it anew, or name it .raw if it is a raw disk", ending);
	return 0;
}

/* "block 2: -rw-r--r-- 64/64   68608 2020-01-01 00:00 disk1.vmdk": that is where its header is. */
static bool line_in(const char *line, uint64_t *ret_offset, uint64_t *ret_size)
{
	unsigned long long block, size;

	if (sscanf(line, "block %19llu: -%*9s %*s %19llu ", &block, &size) != 2 || block > IMAGE_MAX / 512 || !size || size > IMAGE_MAX)
		return false;
	*ret_offset = (block + 1) * 512;
	*ret_size = size;
	return true;
}

int image_member_in(const char *listing, uint64_t *ret_offset, uint64_t *ret_size, enum image_kind *ret_kind, struct err *ret_err)
{
	size_t n = 0;

	for (const char *line = listing; *line; line += strcspn(line, "\n"), line += *line == '\n') {
		size_t len = strcspn(line, "\n");

		for (size_t i = 0; i < ARRAY_SIZE(members); i++)
			if (ends_with(line, len, members[i].suffix) && line_in(line, ret_offset, ret_size)) {
				*ret_kind = members[i].kind;
				n++;
				break;
			}
	}
	if (n > 1)
		return err_set(ret_err, -EINVAL, "there are %zu disks in this archive: unpack it, and import each of them", n);
	return n ? 0 : err_set(ret_err, -ENOENT, "there is no disk in this archive");
}

static json_t *object_in(const char *json, size_t len, struct err *ret_err)
{
	json_t *object = len <= INFO_MAX ? json_loadb(json, len, JSON_REJECT_DUPLICATES, NULL) : NULL;

	if (json_is_object(object))
		return object;
	json_decref(object);
	err_set(ret_err, -EBADMSG, "qemu-img says what cannot be understood");
	return NULL;
}

/* A member of the object, or of what stands there about its format. */
static const json_t *told(const json_t *info, const char *key)
{
	const json_t *more = json_object_get(json_object_get(info, "format-specific"), "data"), *value = json_object_get(info, key);

	return value ? value : json_object_get(more, key);
}

static const struct {
	const char *key, *text;
} obstacles[] = {
	{ "backing-filename", "it is only a part: the rest is in another file. Make it whole first (qemu-img convert)" },
	{ "full-backing-filename", "it is only a part: the rest is in another file. Make it whole first (qemu-img convert)" },
	{ "data-file", "its content is in another file. Make it whole first (qemu-img convert)" },
	{ "encrypted", "it is encrypted: decrypt it first" },
	{ "encrypt", "it is encrypted: decrypt it first" },
	{ "corrupt", "it is marked as corrupt: see what qemu-img check says" },
};

static int positive_in(const json_t *object, const char *key, uint64_t *ret, struct err *ret_err)
{
	json_int_t value = json_integer_value(json_object_get(object, key));

	if (value <= 0 || (uint64_t)value > IMAGE_MAX)
		return err_set(ret_err, -EINVAL, "it says that its disk has %lld bytes", (long long)value);
	*ret = (uint64_t)value;
	return 0;
}

int image_info_in(const char *json, size_t len, uint64_t *ret_size, struct err *ret_err)
{
	json_t *info = object_in(json, len, ret_err);
	int r = info ? 0 : -EBADMSG;

	for (size_t i = 0; i < ARRAY_SIZE(obstacles) && r == 0; i++) {
		const json_t *value = told(info, obstacles[i].key);

		if (value && !json_is_false(value) && !json_is_null(value))
			r = err_set(ret_err, -EINVAL, "%s", obstacles[i].text);
	}
	if (r == 0)
		r = positive_in(info, "virtual-size", ret_size, ret_err);
	json_decref(info);
	return r;
}

int image_need_in(const char *json, size_t len, uint64_t *ret_bytes, struct err *ret_err)
{
	json_t *need = object_in(json, len, ret_err);
	json_int_t value = json_integer_value(json_object_get(need, "required"));

	if (!need)
		return -EBADMSG;
	json_decref(need);
	*ret_bytes = value > 0 ? (uint64_t)value : 0;
	return 0;
}
