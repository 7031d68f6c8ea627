/* SPDX-License-Identifier: Apache-2.0
 * Which encoding and which format a file has. */
#include "draft.h"

#include "base/saved.h"

#include <iconv.h>
#include <regex.h>
#include <stdlib.h>

#define UTF8_GROWTH 3 /* bytes for one byte of the other encodings, at most */
#define VMX_KEYS    "\\.encoding|config\\.version|virtualHW\\.version|memsize|displayName"
#define XL_KEYS     "name|memory|maxmem|disk|vif|kernel|builder|type|vcpus"

/* A line that gives the format away; the first row that fits counts. */
static const struct {
	const struct format *format;
	bool xml;
	const char *line;
} signs[] = {
	{ &format_ovf, true, "<([a-z0-9]{1,20}:)?Envelope" },
	{ &format_libvirt, true, "<" },
	{ &format_vmx, false, "^[^[:alnum:]#\"]*(" VMX_KEYS ")[^[:alnum:]=]*=" },
	{ &format_xl, false, "^[^[:alnum:]#\"]*((" XL_KEYS ")[^[:alnum:]=]*=|import |execfile)" },
	{ &format_proxmox, false,
	  "^[ \t]*(memory|cores|ostype|smbios1|bootdisk|(scsi|ide|sata|virtio|net)[0-9]+) *:" },
};

const struct format *foreign_named(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(signs); i++)
		if (!strcmp(signs[i].format->name, name))
			return signs[i].format;
	return NULL;
}

static bool has_line(const char *text, const char *pattern)
{
	regex_t regex;
	bool found;

	if (regcomp(&regex, pattern, REG_EXTENDED | REG_ICASE | REG_NEWLINE | REG_NOSUB))
		abort();
	found = regexec(&regex, text, 0, NULL, 0) == 0;
	regfree(&regex);
	return found;
}

const struct format *foreign_recognise(const char *text)
{
	char first = text[strspn(text, " \t\n")];

	for (size_t i = 0; !strchr("{/", first) && i < ARRAY_SIZE(signs); i++)
		if (signs[i].xml == (first == '<') && has_line(text, signs[i].line))
			return signs[i].format;
	return NULL;
}

/* A text that is not of that encoding stays as it is. */
static void convert(struct buf *text, const char *encoding)
{
	size_t left = text->len, room = UTF8_GROWTH * left;
	_cleanup_(mem_freep) char *utf8 = mem_alloc0(room);
	char *from = text->data, *to = utf8;
	iconv_t converter = iconv_open("UTF-8", encoding);

	if (converter == (iconv_t)-1)
		return;
	if (iconv(converter, &from, &left, &to, &room) != (size_t)-1) {
		buf_clear(text);
		buf_add(text, utf8, (size_t)(to - utf8));
	}
	iconv_close(converter);
}

void foreign_decode(struct buf *text)
{
	const char *p = buf_cstr(text);

	if (saved_is_wide(p, text->len))
		convert(text, !*p || *p == '\xfe' ? "UTF-16BE" : "UTF-16LE");
	else if (saved_bad_line(p))
		convert(text, "WINDOWS-1252");
	saved_clean(text, NULL);
}
