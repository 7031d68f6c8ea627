/* SPDX-License-Identifier: Apache-2.0
 * Reads the domain XML or xl.cfg that a resource names, as domus guest define does. */
#include "import_priv.h"

#include "formats/foreign.h"

#include <sys/stat.h>

#define FILE_MAX_MIB 1

static int read_file(const char *path, const struct foreign_wishes *wishes, json_t **ret,
		     struct err *ret_err)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	const struct format *format;
	struct stat st;

	if (!*path)
		return err_set(ret_err, -EINVAL, "the resource names no file");
	if (*path != '/' || (stat(path, &st) == 0 && !S_ISREG(st.st_mode)))
		return err_set(ret_err, -EINVAL, "that is no absolute path of a plain file");
	if (xml_read_file(path, FILE_MAX_MIB, &text, ret_err) < 0 ||
	    foreign_decode(&text, ret_err) < 0)
		return -EINVAL;
	format = foreign_recognise(buf_cstr(&text), ret_err);
	return format ? foreign_read(format, &text, wishes, ret, ret_err) : -EINVAL;
}

json_t *machine_read(struct import *im, xmlNode *primitive, const char *path, bool xen)
{
	const struct foreign_wishes wishes = { .file = xml_attr(primitive, "id"), .xen = xen };
	json_t *read = NULL, *note;
	struct err err;
	size_t i;

	if (read_file(path, &wishes, &read, &err) < 0)
		report_difference(im, primitive, "the definition lacks disks and NICs: %s%s%s",
				  path, *path ? ": " : "", err.text);
	json_array_foreach(json_object_get(read, "notes"), i, note)
		if (!json_object_get(note, "minor"))
			report_difference(im, primitive, "%s: line %d: %s", path,
					  (int)json_integer_value(json_object_get(note, "line")),
					  json_string_value(json_object_get(note, "text")));
	return read;
}
