/* SPDX-License-Identifier: Apache-2.0
 * Keys, passwords and answers as people's editors save them. */
#include "given.h"

#include "base/mem.h"
#include "base/saved.h"

#include <iconv.h>
#include <string.h>

/* XML names its encoding in its first line. */
static void rename_encoding(char *text)
{
	char *name = strncmp(text, "<?xml", 5) ? NULL : strcasestr(text, "utf-16");

	if (name && name < text + strcspn(text, ">") && name[6] == name[-1])
		memcpy(name + 4, (char[]){ '8', name[-1], ' ' }, 3);
}

/* Leaves @file as it is unless all of it can be converted. */
static void convert(struct buf *file)
{
	size_t left = file->len, room = 2 * file->len;
	_cleanup_(mem_freep) char *text = mem_alloc0(room + 1);
	iconv_t converter = iconv_open("UTF-8", "UTF-16");
	char *from = file->data, *to = text;

	if (converter == (iconv_t)-1)
		return;
	if (iconv(converter, &from, &left, &to, &room) != (size_t)-1) {
		rename_encoding(text);
		buf_clear(file);
		buf_add(file, text, (size_t)(to - text));
	}
	iconv_close(converter);
}

int given_clean(struct buf *file, struct err *ret_err)
{
	if (!strncmp(buf_cstr(file), "\xff\xfe", 2) || !strncmp(buf_cstr(file), "\xfe\xff", 2))
		convert(file);
	if (saved_clean(file, NULL) < 0 || strlen(buf_cstr(file)) != file->len)
		return err_set(ret_err, -EINVAL, "it is not a text file; save it as UTF-8");
	return file->len ? 0 : err_set(ret_err, -EINVAL, "the file is empty");
}
