/* SPDX-License-Identifier: Apache-2.0
 * The differences between two definitions, in words. */
#include "spec_keys.h"
#include "spec_live.h"

#include <stdio.h>
#include <string.h>

bool spec_equal(const struct guest_spec *a, const struct guest_spec *b)
{
	json_auto_t *x = spec_object_write(spec_keys, a), *y = spec_object_write(spec_keys, b);

	return json_equal(x, y);
}

static const char *default_of(const struct spec_key *key)
{
	if (key->words)
		return key->words[0];
	if (key->type->json == JSON_TRUE)
		return key->type == &spec_unless ? "true" : "false";
	return "(none)";
}

static void put_value(const struct spec_key *key, const json_t *value, struct buf *out)
{
	_cleanup_(mem_freep) char *text = json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY);

	if (key->type == &spec_state && value)
		value = json_object_get(value, "volume");
	buf_str(out, json_string_value(value) ?: text ?: default_of(key));
}

/* Devices are told one by one. The number of empty ports is Domus's business. */
static bool is_told(const struct spec_key *key)
{
	return key->type != &spec_disks && key->type != &spec_nics && key->type != &spec_cdroms &&
	       strcmp(key->name, "ports");
}

static void diff_keys(const struct spec_key *key, const char *prefix, const void *a, const void *b,
		      struct buf *out)
{
	for (; key->name; key++) {
		json_auto_t *old = key->type->write(key, (const char *)a + key->offset);
		json_auto_t *new = key->type->write(key, (const char *)b + key->offset);

		if (!is_told(key) || old == new || json_equal(old, new))
			continue;
		buf_printf(out, "%s%s ", prefix, key->name);
		put_value(key, old, out);
		buf_str(out, " -> ");
		put_value(key, new, out);
		buf_char(out, '\n');
	}
}

static void diff_disk(uint32_t slot, const struct spec_disk *a, const struct spec_disk *b,
		      struct buf *out)
{
	char name[32];

	snprintf(name, sizeof(name), "disk%u ", slot);
	if (a && b)
		diff_keys(spec_disk_keys, name, a, b, out);
	else if (a || b)
		buf_printf(out, "%s(%s/%s) %s\n", name, (a ?: b)->pool, (a ?: b)->volume,
			   a ? "removed" : "added");
}

static void diff_nic(uint32_t slot, const struct spec_nic *a, const struct spec_nic *b,
		     struct buf *out)
{
	char name[32];

	snprintf(name, sizeof(name), "net%u ", slot);
	if (a && b)
		diff_keys(spec_nic_keys, name, a, b, out);
	else if (a || b)
		buf_printf(out, "%s(%s on %s) %s\n", name, (a ?: b)->mac, (a ?: b)->bridge,
			   a ? "removed" : "added");
}

static void put_medium(const struct guest_spec *spec, uint32_t i, struct buf *out)
{
	if (i < spec->cdroms.n && spec->cdroms.v[i].volume[0])
		buf_printf(out, "%s/%s", spec->cdroms.v[i].pool, spec->cdroms.v[i].volume);
	else
		buf_str(out, i < spec->cdroms.n ? "empty" : "no drive");
}

/* The order of the lists is the order of booting. */
static bool is_reordered(const struct guest_spec *a, const struct guest_spec *b)
{
	const struct spec_disk *disk, *last = NULL;

	vec_each(disk, &a->disks) {
		const struct spec_disk *there = spec_disk_at(b, disk->at.slot);

		if (there && last && there < last)
			return true;
		last = there ?: last;
	}
	return false;
}

void spec_diff(const struct guest_spec *a, const struct guest_spec *b, struct buf *out)
{
	diff_keys(spec_keys, "", a, b, out);
	for (uint32_t i = 0; i < SPEC_DISKS_MAX; i++)
		diff_disk(i, spec_disk_at(a, i), spec_disk_at(b, i), out);
	if (is_reordered(a, b))
		buf_str(out, "disks reordered\n");
	for (uint32_t i = 0; i < SPEC_CDROMS_MAX; i++) {
		_cleanup_(buf_free) struct buf old = { 0 }, new = { 0 };

		put_medium(a, i, &old);
		put_medium(b, i, &new);
		if (strcmp(buf_cstr(&old), buf_cstr(&new)))
			buf_printf(out, "cdrom%u %s -> %s\n", i, buf_cstr(&old), buf_cstr(&new));
	}
	for (uint32_t i = 0; i < SPEC_NICS_MAX; i++)
		diff_nic(i, spec_nic_at(a, i), spec_nic_at(b, i), out);
}
