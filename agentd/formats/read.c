/* SPDX-License-Identifier: Apache-2.0
 * Reads a file of any format, and names all that its reader has not understood. */
#include "draft.h"

#include "spec/spec.h"

#include <stdlib.h>

#define DEVICES_MAX 256
/* Other values may hold a password, and notes end up in logs. */
#define SHOWN_VALUE "+([-a-z0-9_./+!])"
#define SECRET_NAME \
	"*pass*|*pwd*|*secret*|*key?(s|safe)|*token*|*cookie*|*guestinfo*|*encryption*|*value"

/* What a guest would miss, by the name of the item and of its parent. */
static const struct {
	const char *parent, *name, *value, *follows;
} missed[] = {
	{ "*",
	  "hostdev|filesystem|hostpci+([0-9])|pci|usb+([0-9])|usbdev|virtiofs+([0-9])|p9|"
	  "pciPassthru+([0-9])",
	  "*", "the guest loses this device of the host" },
	{ "disk|source", "encryption", "*", "the guest would see the encrypted data" },
	{ "disk", "shareable", "*", "the disk belongs to this guest alone" },
	{ "disk", "transient", "*", "what the guest writes is kept" },
	{ "@(ide|sata|scsi|virtio)+([0-9])", "snapshot", "1|on|yes|true",
	  "what the guest writes is kept" },
	{ "*", "mode", "*nonpersistent", "what the guest writes is kept" },
	{ "interface|net+([0-9])", "vlan|trunks", "*", "the NIC loses these VLANs" },
	{ "net+([0-9])", "firewall", "1|on|yes|true", "no firewall of the host protects the NIC" },
	{ "interface", "filterref", "*", "no firewall of the host protects the NIC" },
};

static void add_label(const struct item *it, struct buf *out)
{
	if (*it->name && !item_fits(it->name, "domain|devices|Envelope|VirtualSystem|*Section"))
		buf_printf(out, "%s ", it->name + (*it->name == '@'));
	else if (!*it->name && it->parent)
		add_label(it->parent, out);
}

/* "graphics port=5900", "hostdev (pci)" */
static void describe(struct item *it, struct buf *out)
{
	const char *value = item_peek(it, "");
	const char *kind = item_peek(item_first(it, "@device|@key|ElementName|Caption")
					     ?: item_first(it, "@type|@name"),
				     "");

	if (*it->name)
		add_label(it->parent, out);
	else
		buf_str(out, "an entry of ");
	buf_str(out, *it->name ? it->name + (*it->name == '@') : it->parent->name);
	if (item_fits(value, SHOWN_VALUE) && !item_fits(buf_cstr(out), SECRET_NAME))
		buf_printf(out, "=%s", value);
	if (*kind)
		buf_printf(out, " (%s)", kind);
}

static void note_unused(struct draft *d, struct item *it, bool minor)
{
	_cleanup_(buf_free) struct buf what = { 0 };

	describe(it, &what);
	for (size_t i = 0; i < ARRAY_SIZE(missed); i++)
		if (item_fits(it->name, missed[i].name) &&
		    item_fits(it->parent->name, missed[i].parent) &&
		    item_fits(item_peek(it, ""), missed[i].value)) {
			draft_warn(d, it, "%s is left out: %s", buf_cstr(&what), missed[i].follows);
			return;
		}
	draft_note(d, it, "%s%s", buf_cstr(&what), minor ? "" : " is left out");
	if (minor)
		json_object_set_new(json_array_get(d->notes, json_array_size(d->notes) - 1),
				    "minor", json_true());
}

static void note_rest(struct draft *d, const struct format *format, struct item *parent,
		      bool in_minor)
{
	for (struct item *it = parent->first; it; it = it->next) {
		bool minor = in_minor || item_fits(it->name, format->minor);
		/* The keys of one of VMware's devices are strewn over the file. */
		bool descend = it->touched || (format == &format_vmx && it->first);

		if (!it->used && (it->value.len || !descend))
			note_unused(d, it, minor);
		if (descend)
			note_rest(d, format, it, minor);
	}
}

static int by_line(const void *a, const void *b)
{
	const json_t *x = *(json_t *const *)a, *y = *(json_t *const *)b;

	return (int)(keys_number(x, "line") - keys_number(y, "line"))
		       ?: strcmp(keys_text(x, "text"), keys_text(y, "text"));
}

static json_t *sorted(const json_t *notes)
{
	size_t n = json_array_size(notes);
	_cleanup_(mem_freep) json_t **all = mem_alloc0(n * sizeof(*all));
	json_t *list = json_array();

	for (size_t i = 0; i < n; i++)
		all[i] = json_array_get(notes, i);
	qsort(all, n, sizeof(*all), by_line);
	for (size_t i = 0; i < n; i++)
		json_array_append(list, all[i]);
	return list;
}

static void check_whole(struct draft *d)
{
	_cleanup_(mem_freep) char *text = json_dumps(d->keys, JSON_COMPACT);
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;

	spec_parse(text, strlen(text), &spec, &d->err);
}

static void draft_free(struct draft *d)
{
	struct device **p;

	vec_each(p, &d->devices) {
		json_decref((*p)->keys);
		json_decref((*p)->source);
		free(*p);
	}
	vec_free(&d->devices);
	json_decref(d->keys);
	json_decref(d->notes);
	json_decref(d->lines);
	json_decref(d->networks);
}

int foreign_read(const struct format *format, const struct buf *text,
		 const struct foreign_wishes *wishes, json_t **ret, struct err *ret_err)
{
	_cleanup_(item_freep) struct item *root = item_add(NULL, "", "", 0);
	_cleanup_(draft_free) struct draft d = { .wishes = wishes,
						 .keys = json_object(),
						 .notes = json_array(),
						 .lines = json_object(),
						 .networks = json_object() };
	json_auto_t *sources = NULL;

	if (strlen(buf_cstr(text)) != text->len)
		return err_set(ret_err, -EINVAL, "the file is no text: it holds a zero byte");
	if (format->parse(buf_cstr(text), root, ret_err) < 0)
		return -EINVAL;
	if (wishes->machine && format != &format_ovf)
		return err_set(ret_err, -EINVAL, "--machine is for OVF, and this file is %s",
			       format->name);
	format->read(&d, root);
	if (d.devices.n > DEVICES_MAX)
		draft_fail(&d, d.devices.v[DEVICES_MAX]->item, "the file has more than %d devices",
			   DEVICES_MAX);
	draft_check_bridges(&d);
	if (!d.err.code)
		sources = draft_settle(&d);
	if (!d.err.code)
		check_whole(&d);
	if (d.err.code)
		return err_set(ret_err, -EINVAL, "%s", d.err.text);
	note_rest(&d, format, root, false);
	*ret = json_pack("{s:s, s:O, s:O, s:o}", "format", format->name, "definition", d.keys,
			 "sources", sources, "notes", sorted(d.notes));
	return 0;
}
