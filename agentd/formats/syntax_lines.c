/* SPDX-License-Identifier: Apache-2.0
 * The formats with one setting in each line, as items: VMware's and Proxmox's. */
#include "item.h"

#include "base/saved.h"

#include <ctype.h>
#include <stdlib.h>

/* Returns what is wrong with the line, or NULL. */
typedef const char *line_fn(char *text, int line, struct item *root);

static int read_lines(const char *text, line_fn *read_line, struct item *root, struct err *ret_err)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(text);
	char *rest = copy;

	for (int line = 1; rest; line++) {
		char *one = item_trim(strsep(&rest, "\n"));
		const char *wrong = *one ? read_line(one, line, root) : NULL;

		if (wrong || line > ITEM_COUNT_MAX)
			return syntax_error(line, text + (one - copy),
					    wrong ?: "the file has more than 10,000 lines",
					    ret_err);
	}
	return 0;
}

/* Both write a byte as @mark and two hexadecimal digits. */
static void unescape(const char *p, char mark, struct buf *out)
{
	while (*p) {
		bool escaped = *p == mark && isxdigit((unsigned char)p[1]) &&
			       isxdigit((unsigned char)p[2]);

		buf_char(out,
			 escaped ? (char)strtol((char[]){ p[1], p[2], 0 }, NULL, 16) ?: ' ' : *p);
		p += escaped ? 3 : 1;
	}
}

static void escape(const struct item *it, char mark, struct buf *out)
{
	for (const char *p = buf_cstr(&it->value); *p; p++)
		if (*p == mark || *p == '"')
			buf_printf(out, "%c%02X", mark, *p);
		else
			buf_char(out, *p);
}

/* The key "scsi0:0.fileName" becomes the path "scsi0:0/fileName". */
static void add_vmx(struct item *root, char *key, const char *value, int line)
{
	char *dot = strchr(key + 1, '.');

	if (dot) {
		*dot = '\0';
		root = item_find(root, key) ?: item_add(root, key, "", line);
		key = dot + 1;
	}
	unescape(value, '|', &item_add(root, key, "", line)->value);
}

static const char *read_vmx_line(char *text, int line, struct item *root)
{
	char *key = item_trim(strsep(&text, "=")), *value;

	if (*key == '#')
		return NULL;
	if (!text || !item_fits(key, "+([-a-z0-9_.:])"))
		return "a line of a .vmx is KEY = \"VALUE\"";
	text = item_trim(text);
	if (*text & 0x80)
		return "the value lacks its quotes";
	if (*text == '"') {
		text++;
		value = strsep(&text, "\"");
		if (!text || !strchr("#", *item_trim(text)))
			return "the value does not end with its closing quote";
	} else {
		value = item_trim(strsep(&text, "#"));
	}
	add_vmx(root, key, value, line);
	return NULL;
}

int syntax_vmx_in(const char *text, struct item *root, struct err *ret_err)
{
	return read_lines(text, read_vmx_line, root, ret_err);
}

void syntax_vmx_out(const struct item *root, struct buf *out)
{
	for (const struct item *it = root->first; it; it = it->next) {
		if (it->first) {
			syntax_vmx_out(it, out);
			continue;
		}
		buf_printf(out, "%s%s%s = \"", root->name, root->parent ? "." : "", it->name);
		escape(it, '|', out);
		buf_str(out, "\"\n");
	}
}

static void add_description(struct item *root, const char *text, int line)
{
	struct item *it = item_find(root, "description") ?: item_add(root, "description", "", line);

	buf_str(&it->value, it->value.len ? " " : "");
	unescape(text, '%', &it->value);
}

/* Comments are the guest's description. A section holds a snapshot or pending changes. */
static const char *read_proxmox_line(char *text, int line, struct item *root)
{
	char *key;

	if (*text == '[')
		item_add(root, text, "", line);
	if (root->last && *root->last->name == '[')
		return NULL;
	if (*text == '#') {
		add_description(root, item_trim(text + 1), line);
		return NULL;
	}
	key = item_trim(strsep(&text, ":"));
	if (!text || !item_fits(key, "+([-a-z0-9_.])"))
		return "a line of Proxmox's is KEY: VALUE";
	if (!strcmp(key, "description"))
		add_description(root, item_trim(text), line);
	else if (saved_sign_in(text, strlen(text)))
		return "the value holds a strange character";
	else
		item_add(root, key, item_trim(text), line);
	return NULL;
}

int syntax_proxmox_in(const char *text, struct item *root, struct err *ret_err)
{
	return read_lines(text, read_proxmox_line, root, ret_err);
}

void syntax_proxmox_out(const struct item *root, struct buf *out)
{
	for (const struct item *it = root->first; it; it = it->next) {
		if (!strcmp(it->name, "description")) {
			buf_char(out, '#');
			escape(it, '%', out);
		} else {
			buf_printf(out, "%s: ", it->name);
			item_join(it, out);
		}
		buf_char(out, '\n');
	}
}
