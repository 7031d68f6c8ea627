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
#define PROXMOX_KEYS \
	"memory|cores|sockets|ostype|smbios1|bootdisk|agent|onboot|bios|scsihw|vmgenid|numa|" \
	"balloon|vga|tablet|" \
	"(scsi|ide|sata|virtio|net|serial|efidisk)[0-9]+"
#define ENCODING_MAX 32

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
	{ &format_proxmox, false, "^[ \t]*(" PROXMOX_KEYS ") *:" },
};

const struct format *foreign_named(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(signs); i++)
		if (!strcmp(signs[i].format->name, name))
			return signs[i].format;
	return NULL;
}

/* @ret_group: where the pattern's last bracket is, of two at most; or NULL. */
static bool has_line(const char *text, const char *pattern, regmatch_t *ret_group)
{
	regmatch_t groups[3];
	regex_t regex;
	bool found;

	if (regcomp(&regex, pattern,
		    REG_EXTENDED | REG_ICASE | REG_NEWLINE | (ret_group ? 0 : REG_NOSUB)))
		abort();
	found = regexec(&regex, text, ARRAY_SIZE(groups), groups, 0) == 0;
	if (found && ret_group)
		*ret_group = groups[regex.re_nsub];
	regfree(&regex);
	return found;
}

const struct format *foreign_recognise(const char *text, struct err *ret_err)
{
	char first = text[strspn(text, " \t\n")];

	for (size_t i = 0; !strchr("{/", first) && i < ARRAY_SIZE(signs); i++)
		if (signs[i].xml == (first == '<') && has_line(text, signs[i].line, NULL))
			return signs[i].format;
	if (first == '(')
		err_set(ret_err, -EINVAL,
			"Domus does not read xend's S-expressions: use the guest's file for xm or "
			"xl");
	else
		err_set(ret_err, -EINVAL,
			"this is none of the known formats: JSON, xl.cfg, libvirt's domain XML, "
			"Proxmox's .conf, .vmx, OVF");
	return NULL;
}

/* False: the text is not of that encoding, and stays as it is. */
static bool convert(struct buf *text, const char *encoding)
{
	size_t left = text->len, room = UTF8_GROWTH * left;
	_cleanup_(mem_freep) char *utf8 = mem_alloc0(room);
	char *from = text->data, *to = utf8;
	iconv_t converter = iconv_open("UTF-8", encoding);
	bool done;

	if (converter == (iconv_t)-1)
		return false;
	done = iconv(converter, &from, &left, &to, &room) != (size_t)-1;
	if (done) {
		buf_clear(text);
		buf_add(text, utf8, (size_t)(to - utf8));
	}
	iconv_close(converter);
	return done;
}

/* A .vmx and XML can name their encoding. An editor keeps the name UTF-8, whatever it saves. */
static int convert_narrow(struct buf *text, struct err *ret_err)
{
	char name[ENCODING_MAX] = "";
	regmatch_t at;

	if (has_line(text->data, "^[ \t]*(\\.|<\\?xml[^>]*)encoding *= *[\"']?([-a-z0-9_]+)", &at))
		snprintf(name, sizeof(name), "%.*s", (int)(at.rm_eo - at.rm_so),
			 text->data + at.rm_so);
	if (item_fits(name, "|utf*|*ascii"))
		convert(text, "WINDOWS-1252");
	else if (!convert(text, name))
		return err_set(ret_err, -EINVAL,
			       "the file cannot be read in its encoding %s: save it as UTF-8",
			       name);
	return 0;
}

int foreign_decode(struct buf *text, struct err *ret_err)
{
	const char *p = buf_cstr(text);

	if (saved_is_wide(p, text->len))
		convert(text, !*p || *p == '\xfe' ? "UTF-16BE" : "UTF-16LE");
	else if (saved_bad_line(p) && convert_narrow(text, ret_err) < 0)
		return -EINVAL;
	saved_clean(text, NULL);
	return 0;
}
