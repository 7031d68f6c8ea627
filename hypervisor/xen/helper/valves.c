/* SPDX-License-Identifier: Apache-2.0
 * The valves of one guest (hypervisor/xen_names.h), and the verbs that change them. */
#include "helper.h"

#include "base/jsonr.h"

#include <stdio.h>

struct valve_name valve_name(const struct id *uuid, const char *last)
{
	char text[ID_TEXT_SIZE];
	struct valve_name name;

	snprintf(name.text, sizeof(name.text), XEN_VALVE "%s-%s", id_text(uuid, text), last);
	return name;
}

struct valve_name valve_at(const struct helper *h, unsigned slot)
{
	char number[12];

	snprintf(number, sizeof(number), "%u", slot);
	return valve_name(&h->files.uuid, number);
}

int valves_claim(struct helper *h)
{
	char device[DEVICE_MAX];

	return HOST(h, valve_open, valve_name(&h->files.uuid, XEN_CLAIM).text, NULL, true, device,
		    &h->status.err);
}

int valves_open(struct helper *h, const struct xen_record *record, struct machine *ret)
{
	const struct spec_disk *drive;
	char uuid[ID_TEXT_SIZE];
	int r = 0;

	*ret = (struct machine){ .spec = record->spec, .cgroup = h->record.cgroup };
	snprintf(ret->vnc, sizeof(ret->vnc), "%s/../consoles/%s." XEN_SCREEN, h->files.dir,
		 id_text(&h->files.uuid, uuid));
	for (size_t i = 0; r == 0 && (drive = spec_volume(record->spec, i)); i++)
		r = HOST(h, valve_open, valve_at(h, drive->at.slot).text,
			 record->paths[drive->at.slot], drive->readonly,
			 ret->devices[drive->at.slot], &h->status.err);
	return r;
}

/* By the kernel's list, since a change may have been interrupted. */
int valves_act(struct helper *h, enum valve_act act, struct err *ret_err)
{
	struct valve_name claim = valve_name(&h->files.uuid, XEN_CLAIM);
	valve_list all = { 0 };
	const struct valve *v;
	struct id owner;
	int r = HOST(h, valves, &all, ret_err);

	vec_each(v, &all)
		if (r == 0 && xen_valve_owner(v->name, &owner) &&
		    id_equal(&owner, &h->files.uuid) && strcmp(v->name, claim.text) != 0 &&
		    (act != VALVE_RESUME || v->suspended))
			r = HOST(h, valve_act, v->name, act, ret_err);
	vec_free(&all);
	return r;
}

int valves_drop_snapshots(struct helper *h)
{
	struct err *err = &h->status.err;
	const struct spec_disk *drive;
	int r = 0;

	for (size_t i = 0; r == 0 && (drive = spec_volume(h->record.spec, i)); i++) {
		char name[VALVE_NAME_MAX + sizeof(SNAPSHOT_SUFFIX)];

		snprintf(name, sizeof(name), "%s" SNAPSHOT_SUFFIX,
			 valve_at(h, drive->at.slot).text);
		r = HOST(h, valve_act, name, VALVE_CUT, err)
			    ?: HOST(h, valve_act, name, VALVE_REMOVE, err);
	}
	return r;
}

static int close_unused(struct helper *h, const struct machine *m)
{
	int r = 0;

	for (unsigned slot = 0; r == 0 && slot < SPEC_DRIVES_MAX; slot++)
		if (!m->devices[slot][0])
			r = HOST(h, valve_act, valve_at(h, slot).text, VALVE_CUT, &h->status.err)
				    ?: HOST(h, valve_act, valve_at(h, slot).text, VALVE_REMOVE,
					    &h->status.err);
	return r;
}

int verb_change(struct helper *h)
{
	_cleanup_(xen_record_clear) struct xen_record to = { 0 };
	struct err *err = &h->status.err;
	struct listed d = { 0 };
	struct machine m;
	int r = helper_expect(h, 1u << XEN_STARTED) ?: xen_record_in(h->order, &to, err);

	r = r ?: look_find(h, &d, err) ?: valves_drop_snapshots(h) ?: valves_open(h, &to, &m);
	return r ?: HOST(h, change, d.id, &m, err) ?: close_unused(h, &m);
}

/* The new table would pass a snapshot by. */
int verb_resize(struct helper *h)
{
	return helper_expect(h, 1u << XEN_CREATED | 1u << XEN_STARTED) ?: valves_drop_snapshots(h)
		       ?: HOST(h, valve_grow,
			       valve_at(h, (unsigned)jsonr_u64(h->order, "slot")).text,
			       jsonr_u64(h->order, "bytes"), &h->status.err);
}
