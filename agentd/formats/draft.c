/* SPDX-License-Identifier: Apache-2.0
 * A definition while it is being read. Each value is checked as it comes, while its line is known. */
#include "draft.h"

#include "spec/spec_keys.h"

#include <ctype.h>
#include <stdarg.h>
#include <stdlib.h>

#define NUMBER_MAX     1e18
#define DEFAULT_BRIDGE "br0"

const char *const device_lists[DEVICE_KIND_MAX] = { "disks", "cdroms", "nics" };
const char *const device_words[DEVICE_KIND_MAX] = { "disk", "cdrom", "net" };

static json_t *add_note(struct draft *d, const struct item *at, const char *fmt, va_list ap)
{
	json_t *note = json_pack("{s:i}", "line", at ? at->line : 0);
	char text[2 * ERR_TEXT_MAX];
	struct err cut;

	vsnprintf(text, sizeof(text), fmt, ap);
	err_set(&cut, 0, "%s", text);
	keys_put(note, "text", cut.text);
	json_array_append_new(d->notes, note);
	return note;
}

void draft_note(struct draft *d, const struct item *at, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	add_note(d, at, fmt, ap);
	va_end(ap);
}

void draft_warn(struct draft *d, const struct item *at, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	json_object_set_new(add_note(d, at, fmt, ap), "warning", json_true());
	va_end(ap);
}

void draft_fail(struct draft *d, const struct item *at, const char *fmt, ...)
{
	char text[2 * ERR_TEXT_MAX];
	va_list ap;

	if (d->err.code)
		return;
	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	if (at && at->line)
		syntax_error(at->line, buf_cstr(&at->value), text, &d->err);
	else
		err_set(&d->err, -EINVAL, "%s", text);
}

static int check(const char *name, json_t *value, struct err *ret_err)
{
	_cleanup_(spec_freep) struct guest_spec *guest = mem_new(struct guest_spec);
	const struct spec_key *key = pair_key(name);
	union {
		struct spec_disk disk;
		struct spec_nic nic;
	} device = { 0 };
	char *base = spec_key_find(spec_keys, name) ? (char *)guest : (char *)&device;

	return key->type->read(key, value, base + key->offset, ret_err);
}

static void set(struct draft *d, struct item *at, json_t *keys, const char *key, json_t *value)
{
	struct err err;

	item_take(at, "");
	/* draft_settle makes a name of any text. */
	if (!strcmp(key, "name") || check(key, value, &err) == 0) {
		json_object_set(keys, key, value);
		json_object_set_new(d->lines, key, json_integer(at ? at->line : 0));
	} else if (item_fits(key, "memory_mib|vcpus|vlan")) {
		draft_fail(d, at, "%s", err.text);
	} else if (!strcmp(key, "mac")) {
		draft_warn(d, at, "the NIC gets a new MAC address, and so a new lease: %s",
			   err.text);
	} else {
		draft_note(d, at, "a value is left out: %s", err.text);
	}
	json_decref(value);
}

/* libvirt and VMware put dashes and blanks anywhere. */
static void tidy_uuid(const char *text, struct buf *out)
{
	for (; *text; text++) {
		if (out->len == 8 || out->len == 13 || out->len == 18 || out->len == 23)
			buf_char(out, '-');
		if (!strchr("- ", *text))
			buf_char(out, (char)tolower((unsigned char)*text));
	}
}

/* VirtualBox and Hyper-V write no colons. */
static void tidy_mac(const char *text, struct buf *out)
{
	bool plain = strlen(text) == 12 && !strpbrk(text, ":-");

	for (size_t i = 0; text[i]; i++)
		buf_printf(out, "%s%c", plain && i && i % 2 == 0 ? ":" : "",
			   text[i] == '-' ? ':' : text[i]);
}

void draft_set(struct draft *d, struct item *at, json_t *keys, const char *key, const char *value)
{
	const struct spec_type *type = pair_key(key)->type;
	_cleanup_(buf_free) struct buf text = { 0 };

	if (type == &spec_uuid)
		tidy_uuid(value, &text);
	else if (type == &spec_mac)
		tidy_mac(value, &text);
	else
		for (const char *p = value; *p; p++)
			buf_char(&text,
				 type == &spec_text && isspace((unsigned char)*p) ? ' ' : *p);
	set(d, at, keys, key,
	    type->json == JSON_TRUE ? json_boolean(!strcmp(value, "true"))
				    : json_string(buf_cstr(&text)));
}

void draft_number(struct draft *d, struct item *at, json_t *keys, const char *key, double value)
{
	json_int_t whole = value >= 0 && value < NUMBER_MAX ? (json_int_t)value : -2;

	set(d, at, keys, key, json_integer(whole + ((double)whole < value)));
}

double draft_value(struct draft *d, struct item *at, double missing)
{
	const char *text = item_take(at, "");
	char *end;
	double value = strtod(text, &end);

	if (isdigit((unsigned char)*text) && !*end && value < NUMBER_MAX)
		return value;
	if (at)
		draft_fail(d, at, "%s must be a plain number", at->name + (*at->name == '@'));
	return missing;
}

struct device *draft_device(struct draft *d, struct item *at, enum device_kind kind,
			    const char *address)
{
	struct device *device = mem_new(struct device);

	*device = (struct device){ kind, at, address, .keys = json_object(),
				   .source = json_object() };
	item_take(at, "");
	vec_push(&d->devices, device);
	return device;
}

/* What the caller wants for the network @name, on the heap; or NULL. */
static char *wished_bridge(const struct draft *d, const char *name)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(d->wishes->bridge);
	const char *for_all = NULL;

	for (char *rest = copy, *new; (new = strsep(&rest, ","));) {
		const char *old = strsep(&new, "=");

		if (!new)
			for_all = old;
		else if (!strcmp(old, name))
			return mem_strdup(new);
	}
	return mem_strdup(for_all);
}

struct device *draft_nic(struct draft *d, struct item *at, const char *name, const char *bridge)
{
	struct device *nic = draft_device(d, at, DEVICE_NIC, at->name);
	_cleanup_(mem_freep) char *wished = wished_bridge(d, name);
	json_auto_t *value = json_string(wished ?: bridge);
	struct err err;

	if (check("bridge", value, &err) < 0) {
		bridge = DEFAULT_BRIDGE;
		if (wished)
			draft_fail(d, NULL, "--bridge: %s", err.text);
	}
	keys_put(nic->keys, "bridge", wished ?: bridge);
	json_object_set_new(d->networks, name, json_true());
	if (!wished && strcmp(name, bridge))
		draft_warn(d, at, "the NIC%s%s gets bridge %s, which may be another network%s",
			   *name ? " on " : "", name, bridge,
			   d->wishes->has_options ? "; --bridge names another" : "");
	return nic;
}

void draft_check_bridges(struct draft *d)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(d->wishes->bridge);

	for (char *rest = copy, *new; (new = strsep(&rest, ","));) {
		const char *old = strsep(&new, "=");

		if (new && !json_object_get(d->networks, old))
			draft_warn(d, NULL, "--bridge %s=%s has no effect: no NIC is on %s", old,
				   new, old);
	}
}

void draft_check_model(struct draft *d, struct device *nic, struct item *model)
{
	if (model && !model->used && *item_take(model, ""))
		draft_warn(d, model,
			   "the NIC is %s instead of %s: the guest needs that driver, and may "
			   "rename the interface",
			   *keys_text(nic->keys, "model") ? keys_text(nic->keys, "model")
							  : "virtio",
			   item_peek(model, ""));
}

void draft_warn_scsi(struct draft *d, struct item *at)
{
	draft_warn(d, at,
		   "the SCSI controller becomes virtio-scsi: the guest needs its driver to find "
		   "the disk");
}

void draft_on_server(struct device *drive, const char *protocol, const char *resource)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	if (item_fits(protocol, "drbd"))
		buf_printf(&text,
			   "the disk is the DRBD resource %s: name its device instead, such as "
			   "/dev/drbd/by-res/%s/0",
			   resource, resource);
	else if (item_fits(protocol, "iscsi|nbd"))
		buf_printf(&text,
			   "the disk is on an %s: run `domus pool create POOL --%s ...` and `domus "
			   "volume adopt`, then "
			   "name that volume in the output of --dry-run, and define the guest from "
			   "that",
			   item_fits(protocol, "nbd") ? "NBD server" : "iSCSI target",
			   item_fits(protocol, "nbd") ? "nbd" : "iscsi");
	else
		buf_printf(&text,
			   "the disk is on a server (%s): copy it to a file with `qemu-img "
			   "convert`, and name that file",
			   protocol);
	keys_put(drive->source, "obstacle", text.data);
}

struct device *draft_first_disk(const struct draft *d, const char *const *buses)
{
	struct device **p, *first = NULL;

	for (; *buses && !first; buses++)
		vec_each(p, &d->devices)
			if ((*p)->kind == DEVICE_DISK && item_fits((*p)->address, *buses) &&
			    (!first || strverscmp((*p)->address, first->address) < 0))
				first = *p;
	return first;
}

void draft_boot(struct draft *d, enum device_kind kind)
{
	json_t *word;

	for (KEYS_EACH(i, word, d->keys, "boot"))
		if (!strcmp(json_string_value(word), device_words[kind]))
			return;
	if (!json_object_get(d->keys, "boot"))
		json_object_set_new(d->keys, "boot", json_array());
	json_array_append_new(json_object_get(d->keys, "boot"), json_string(device_words[kind]));
}

void draft_boot_letters(struct draft *d, struct item *at)
{
	static const char letters[] = "cdn";

	for (const char *p = item_peek(at, ""); *p; p++)
		if (strchr(letters, *p))
			draft_boot(d, (enum device_kind)(strchr(letters, *p) - letters));
	if (!item_is(at, "", "*([cdn])"))
		draft_note(d, at, "of the boot order %s only c, d and n count", item_take(at, ""));
}

void draft_serial(struct draft *d, struct item *at)
{
	draft_number(d, at, d->keys, "serials", (double)keys_number(d->keys, "serials") + 1);
}

void draft_windows(struct draft *d, struct item *at)
{
	draft_set(d, at, d->keys, "clock", "local");
	draft_set(d, at, d->keys, "hyperv", "true");
}
