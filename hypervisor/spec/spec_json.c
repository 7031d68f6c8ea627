/* SPDX-License-Identifier: Apache-2.0
 * The guest specification from JSON and to JSON, by the tables of its keys; the first fault is named. */
#include "spec_keys.h"
#include "spec_place.h"
#include "spec_vhost.h"

#include "base/saved.h"

#include <stdlib.h>
#include <string.h>

/* A key or a value that is refused may look right. @text NULL: the value is no text. */
static bool blame_sign(const char *key, const char *text, struct err *ret_err)
{
	const struct saved_sign *sign = text ? saved_sign_in(text, strlen(text)) : NULL;

	if (sign)
		err_set(ret_err, -EINVAL, "\"%.40s\" holds %s: type it anew", key, sign->name);
	return sign != NULL;
}

static bool takes_any_sign(const struct spec_key *key)
{
	return key->type == &spec_text || key->type == &spec_path;
}

int spec_object_read(const struct spec_key *keys, json_t *object, void *base, struct err *ret_err)
{
	const char *name;
	json_t *value;

	if (!json_is_object(object))
		return err_set(ret_err, -EINVAL, "must be an object");
	json_object_foreach(object, name, value)
	{
		const struct spec_key *key = spec_key_find(keys, name);
		int r;

		if (!key && blame_sign(name, name, ret_err))
			return -EINVAL;
		if (!key)
			return spec_key_unknown(keys, name, ret_err);
		r = key->type->read(key, value, (char *)base + key->offset, ret_err);
		if (r < 0 && !takes_any_sign(key) && blame_sign(name, json_string_value(value), ret_err))
			return -EINVAL;
		if (r < 0)
			return r;
	}
	for (size_t i = 0; keys[i].name; i++)
		if (keys[i].required && !json_object_get(object, keys[i].name))
			return err_set(ret_err, -EINVAL, "\"%s\" is missing", keys[i].name);
	return 0;
}

json_t *spec_object_write(const struct spec_key *keys, const void *base)
{
	json_t *object = json_object();

	for (; keys->name; keys++)
		json_object_set_new(object, keys->name, keys->type->write(keys, (const char *)base + keys->offset));
	return object;
}

static struct guest_spec *spec_new(void)
{
	struct guest_spec *spec = mem_new(struct guest_spec);

	spec->vcpus = 1;
	spec->vnc = true;
	spec->on_poweroff = SPEC_AFTER_STOP;
	spec->on_reboot = SPEC_AFTER_RESTART;
	spec->on_crash = SPEC_AFTER_RESTART;
	spec->stop_timeout_s = 60;
	spec->restart_max = 3;
	spec->restart_window_s = 600;
	spec->uefi_vars.at.slot = SPEC_SLOT_VARS;
	spec->tpm_state.at.slot = SPEC_SLOT_TPM;
	return spec;
}

static int read_root(json_t *root, struct guest_spec *spec, struct err *ret_err)
{
	int r = spec_object_read(spec_keys, root, spec, ret_err);

	if (r == 0 && spec->pci_devices.n && json_is_true(json_object_get(root, "balloon")))
		return err_set(ret_err, -EINVAL, SPEC_PINNED);
	spec_vhost_trim(spec);
	if (r == 0)
		r = spec_place_fill(spec, ret_err);
	return r < 0 ? r : spec_check(spec, ret_err);
}

int spec_parse(const char *text, size_t len, struct guest_spec **ret_spec, struct err *ret_err)
{
	_cleanup_(spec_freep) struct guest_spec *spec = spec_new();
	struct err err = { 0 };
	const struct saved_sign *sign;
	json_error_t je;
	json_t *root;
	int r;

	if (len > SPEC_JSON_MAX)
		return err_set(ret_err, -E2BIG, "guest specification: longer than %d bytes",
			       SPEC_JSON_MAX);
	root = json_loadb(text, len, JSON_REJECT_DUPLICATES, &je);
	sign = root ? NULL : saved_json_fault(text, len, (size_t)je.position);
	if (sign)
		return err_set(ret_err, -EINVAL, "guest specification: line %d, column %d: %s: %s",
			       je.line, je.column, sign->name, sign->remedy);
	if (!root && json_error_code(&je) == json_error_invalid_utf8)
		return err_set(ret_err, -EINVAL,
			       "guest specification: line %d is not UTF-8: save the file as UTF-8",
			       je.line);
	if (!root)
		return err_set(ret_err, -EINVAL, "guest specification: line %d, column %d: %s",
			       je.line, je.column, je.text);
	r = read_root(root, spec, &err);
	json_decref(root);
	if (r < 0)
		return err_set(ret_err, r, "guest specification: %s", err.text);
	*ret_spec = TAKE_PTR(spec);
	return 0;
}

static bool has_first_keys(const struct spec_key *keys, const json_t *object)
{
	for (; keys->name; keys++)
		if (!keys->first && json_object_get(object, keys->name))
			return false;
	return true;
}

/* Takes the places out of a list of devices. True when only keys of level 4 are left. */
static bool drop_places(const struct spec_key *keys, json_t *list)
{
	bool first = true;
	json_t *item;
	size_t i;

	json_array_foreach(list, i, item) {
		json_object_del(item, "address");
		json_object_del(item, "slot");
		first = first && has_first_keys(keys, item);
	}
	return first;
}

/* As agents of level 4 write it; NULL when that would lose something. */
static json_t *first_form(const struct guest_spec *spec)
{
	json_auto_t *root = spec_object_write(spec_keys, spec);

	if (spec_place_is_plain(spec) && has_first_keys(spec_keys, root) &&
	    drop_places(spec_disk_keys, json_object_get(root, "disks")) && drop_places(spec_nic_keys, json_object_get(root, "nics")))
		return json_incref(root);
	return NULL;
}

static bool has_devices_of_level_9(const struct guest_spec *spec)
{
	const struct spec_disk *disk;
	const struct spec_nic *nic;

	vec_each(disk, &spec->disks)
		if (disk->iothread)
			return true;
	vec_each(nic, &spec->nics)
		if (nic->queues || nic->vhost == SPEC_VHOST_ON || nic->mac_filter || nic->ips[0] || nic->trunk[0])
			return true;
	return false;
}

static bool has_keys_of_level_10(const struct guest_spec *spec)
{
	const struct spec_nic *nic;

	vec_each(nic, &spec->nics)
		if (nic->vhost == SPEC_VHOST_AUTO)
			return true;
	return spec->hypervisor == SPEC_XEN && spec->hyperv;
}

unsigned spec_level(const struct guest_spec *spec)
{
	json_auto_t *root = first_form(spec);

	if (has_keys_of_level_10(spec))
		return 10;
	if (spec->hypervisor || spec->hyperv || spec->no_backup_freeze || has_devices_of_level_9(spec))
		return 9;
	if (spec->pci_devices.n)
		return 9;
	if (spec->watchdog || spec->agent_timeout_s || spec->on_silence)
		return 7;
	return root ? 4 : 6;
}

void spec_print(const struct guest_spec *spec, struct buf *out)
{
	json_auto_t *root = first_form(spec) ?: spec_object_write(spec_keys, spec);
	_cleanup_(mem_freep) char *text = json_dumps(root, JSON_COMPACT | JSON_SORT_KEYS);

	buf_str(out, text);
}
