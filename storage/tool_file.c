/* SPDX-License-Identifier: Apache-2.0
 * Names of volumes for QEMU's tools. */
#include "tool_file.h"

#include "base/buf.h"
#include "base/jsonw.h"
#include "base/mem.h"
#include "base/program.h"

#include <stdlib.h>
#include <string.h>

/* "a=b,c=d" becomes two of them. No value has any of these characters. */
static void put_options(struct jsonw *w, const struct net_disk *d)
{
	struct buf options = { 0 };
	char *text, *rest, *value;

	net_disk_options(d, TOOL_OBJECT, &options);
	text = buf_take(&options);
	for (char *key = strtok_r(text, ",", &rest); key; key = strtok_r(NULL, ",", &rest)) {
		value = strchr(key, '=');
		*value = '\0';
		jsonw_kv_str(w, key, value + 1);
	}
	free(text);
}

/* What stands behind "json:" is a file's name to all of them. */
static struct jsonw begin_name(struct buf *name)
{
	struct jsonw w;

	buf_str(name, "json:");
	w = jsonw_begin(name);
	jsonw_object(&w);
	return w;
}

static void finish_name(struct jsonw *w, struct buf *name, struct tool_file *ret)
{
	jsonw_object_end(w);
	STRCPY(ret->name, buf_cstr(name));
}

void tool_file_of_disk(const struct net_disk *d, struct tool_file *ret)
{
	_cleanup_(buf_free) struct buf name = { 0 }, object = { 0 };
	struct jsonw w;

	*ret = (struct tool_file){ 0 };
	if (!net_disk_object(d, TOOL_OBJECT, &object)) {
		net_disk_uri(d, ret->name);
		return;
	}
	STRCPY(ret->object, buf_cstr(&object));
	w = begin_name(&name);
	put_options(&w, d);
	finish_name(&w, &name, ret);
}

void tool_file_sized(const char *path, const char *format, uint64_t size, bool unlocked,
		     struct tool_file *ret)
{
	_cleanup_(buf_free) struct buf name = { 0 }, object = { 0 };
	bool raw = !strcmp(format, "raw");
	struct net_disk d;
	struct jsonw w;

	*ret = (struct tool_file){ 0 };
	w = begin_name(&name);
	jsonw_kv_str(&w, "driver", "raw");
	jsonw_kv_u64(&w, "size", size);
	if (net_disk_in(path, &d)) {
		if (net_disk_object(&d, TOOL_OBJECT, &object))
			STRCPY(ret->object, buf_cstr(&object));
		put_options(&w, &d);
	} else {
		if (!raw)
			jsonw_kv_str(&w, "file.driver", format);
		jsonw_kv_str(&w, raw ? "file.filename" : "file.file.filename", path);
		if (unlocked)
			jsonw_kv_str(&w, raw ? "file.locking" : "file.file.locking", "off");
	}
	finish_name(&w, &name, ret);
}

void tool_file_of(const char *path, struct tool_file *ret)
{
	struct net_disk d;

	if (net_disk_in(path, &d)) {
		tool_file_of_disk(&d, ret);
		return;
	}
	*ret = (struct tool_file){ 0 };
	STRCPY(ret->name, path);
}

const char *tool_file_cause(const char *line)
{
	const char *name = strstr(line, "'json:{"), *end = name ? strstr(name, "}': ") : NULL;
	const char *missing = program_missing_in(line);

	if (missing)
		return missing;
	return end ? end + strlen("}': ") : line;
}
