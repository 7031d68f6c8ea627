/* SPDX-License-Identifier: Apache-2.0
 * For the tests of foreign files: reading a text, and the files of a definition's volumes. */
#ifndef DOMUS_UNIT_FOREIGN_KIT_H
#define DOMUS_UNIT_FOREIGN_KIT_H

#include "kit/kit.h"

#include "formats/draft.h"

#include <stdlib.h>

/* NULL: the text is refused. */
static inline json_t *try_read(const char *bytes, size_t len, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	const struct format *format;
	json_t *read = NULL;

	buf_add(&text, bytes, len);
	format = foreign_decode(&text, ret_err) < 0 ? NULL
						    : foreign_recognise(buf_cstr(&text), ret_err);
	if (format)
		foreign_read(format, &text, &(struct foreign_wishes){ .file = "file" }, &read,
			     ret_err);
	return read;
}

static inline json_t *must_read(const char *text)
{
	struct err err;
	json_t *read = try_read(text, strlen(text), &err);

	if (!read)
		fail_msg("%s:\n%s", err.text, text);
	return read;
}

/* Writes with each volume as /srv/NAME.raw. Returns what is lost. */
static inline json_t *write_as(const char *format, const json_t *definition, struct buf *out)
{
	json_auto_t *files = json_object();
	const json_t *drive;
	char name[160];

	for (int kind = DEVICE_DISK; kind <= DEVICE_CDROM; kind++)
		for (KEYS_EACH(i, drive, definition, device_lists[kind])) {
			snprintf(name, sizeof(name), "default/%s", keys_text(drive, "volume"));
			if (*keys_text(drive, "volume"))
				json_object_set_new(files, name,
						    json_pack("{s:s++, s:s, s:i}", "path", "/srv/",
							      keys_text(drive, "volume"), ".raw",
							      "format", "raw", "size", 1 << 20));
		}
	return foreign_write(foreign_named(format), definition, files, out);
}

#endif
