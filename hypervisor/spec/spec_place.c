/* SPDX-License-Identifier: Apache-2.0
 * Where disks and cards sit. */
#include "spec_place.h"

#include "spec_keys.h"
#include "spec_vhost.h"

#define BIT(n) (UINT64_C(1) << (n))

/* A disk or a card, as far as places go. */
struct device {
	struct spec_place *at;
	bool card, pci;
	uint32_t index; /* in its list */
};

/* A bit for each place that is given away. */
struct taken {
	uint64_t slots[2], ports, addresses;
};

/* Counts the disks, then the cards. False behind the last. */
static bool device_at(const struct guest_spec *s, uint32_t i, struct device *ret)
{
	if (!s || i >= s->disks.n + s->nics.n)
		return false;
	if (i < s->disks.n)
		*ret = (struct device){ &s->disks.v[i].at, false, s->disks.v[i].bus <= SPEC_SCSI,
					i };
	else
		*ret = (struct device){ &s->nics.v[i - s->disks.n].at, true, true, i - s->disks.n };
	return true;
}

/* False when a part of the place was taken before. */
static bool take(struct taken *t, bool card, const struct spec_place *at)
{
	uint64_t slot = at->slot == SPEC_NO_SLOT ? 0 : BIT(at->slot);
	uint64_t port = at->port ? BIT(at->port) : 0, address = at->address ? BIT(at->address) : 0;

	if (t->slots[card] & slot || t->ports & port || t->addresses & address)
		return false;
	t->slots[card] |= slot;
	t->ports |= port;
	t->addresses |= address;
	return true;
}

/* Takes the first free number from @first on; one of @shunned only if no other is left up to @last. */
static uint32_t take_free(uint64_t *taken, uint64_t shunned, uint32_t first, uint32_t last)
{
	uint32_t n = first;

	while ((*taken | shunned) & BIT(n))
		n++;
	if (n > last && shunned)
		return take_free(taken, 0, first, last);
	*taken |= BIT(n);
	return n;
}

/* Behind the host bridge, the random number generator and the screen. */
static uint32_t first_address(const struct guest_spec *s)
{
	return 2 + s->vnc;
}

/* Drops the parts of a place that the device's bus or the machine does not have. */
static void trim(const struct guest_spec *s, const struct device *d)
{
	if (!d->pci)
		d->at->port = 0;
	if (!d->pci || d->at->port || spec_is_pc(s))
		d->at->address = 0;
}

static void fill(struct guest_spec *s, struct taken *t, const struct taken *shunned, bool on_ports)
{
	struct device d;

	for (uint32_t i = 0; device_at(s, i, &d); i++) {
		if (d.at->slot == SPEC_NO_SLOT)
			d.at->slot = take_free(&t->slots[d.card], shunned->slots[d.card], 0,
					       (d.card ? SPEC_NICS_MAX : SPEC_DISKS_MAX) - 1);
		if (!d.pci || d.at->port || d.at->address)
			continue;
		if (on_ports)
			d.at->port = take_free(&t->ports, shunned->ports, 1, SPEC_PORTS_MAX);
		else
			d.at->address = take_free(&t->addresses, 0, first_address(s), 0);
	}
}

int spec_place_fill(struct guest_spec *s, struct err *ret_err)
{
	struct taken t = { 0 };
	struct device d;

	for (uint32_t i = 0; device_at(s, i, &d); i++) {
		trim(s, &d);
		d.at->given = d.at->port || d.at->address || d.at->slot != SPEC_NO_SLOT;
		if (!take(&t, d.card, d.at))
			return err_set(ret_err, -EINVAL,
				       "\"%s\"[%u]: another device has this \"slot\", \"port\" or "
				       "\"address\": leave these keys out",
				       d.card ? "nics" : "disks", d.index);
	}
	fill(s, &t, &(struct taken){ 0 }, spec_is_pc(s));
	return 0;
}

bool spec_place_is_plain(const struct guest_spec *s)
{
	struct device d;

	for (uint32_t i = 0; device_at(s, i, &d); i++)
		if (d.at->slot != d.index || d.at->address != first_address(s) + i)
			return false;
	return true;
}

/* A disk is known by its volume, a card by its MAC. */
static const struct spec_place *place_in(const struct guest_spec *old, const struct guest_spec *s,
					 const struct device *d)
{
	const struct spec_disk *disk = NULL;
	const struct spec_nic *nic = NULL;

	if (old && d->card)
		nic = spec_nic_with(old, s->nics.v[d->index].mac);
	else if (old)
		disk = spec_drive_with(old, s->disks.v[d->index].pool, s->disks.v[d->index].volume);
	if (disk && disk->at.slot < SPEC_DISKS_MAX)
		return &disk->at;
	return nic ? &nic->at : NULL;
}

static struct taken given_places(const struct guest_spec *s)
{
	struct taken t = { 0 };
	struct device d;

	for (uint32_t i = 0; device_at(s, i, &d); i++)
		if (d.at->given)
			take(&t, d.card, d.at);
	return t;
}

static void inherit_places(struct guest_spec *s, const struct guest_spec *runs,
			   const struct guest_spec *next)
{
	static const struct spec_place nowhere = { .slot = SPEC_NO_SLOT };
	struct taken t = given_places(s), running = { 0 };
	struct device d;

	for (uint32_t i = 0; device_at(runs, i, &d); i++)
		take(&running, d.card, d.at);
	for (uint32_t i = 0; device_at(s, i, &d); i++) {
		if (d.at->given)
			continue;
		*d.at = *(place_in(next, s, &d) ?: place_in(runs, s, &d) ?: &nowhere);
		trim(s, &d);
		if (!take(&t, d.card, d.at))
			*d.at = nowhere;
	}
	fill(s, &t, &running, true);
}

static bool has_disk(const struct guest_spec *s, const struct spec_disk *d)
{
	return s && spec_drive_with(s, d->pool, d->volume);
}

void spec_replace_disks(struct guest_spec *s, const struct guest_spec *runs,
			const struct guest_spec *next)
{
	struct taken t = given_places(s);
	struct device d;

	for (uint32_t i = 0; next && i < next->disks.n && device_at(s, i, &d) && !d.card; i++) {
		const struct spec_disk *old = &next->disks.v[i], *new = &s->disks.v[i];

		if (new->at.given || new->bus != old->bus || has_disk(s, old) ||
		    has_disk(next, new) || has_disk(runs, new) || !take(&t, false, &old->at))
			continue;
		*d.at = old->at;
		d.at->given = true;
		trim(s, &d);
	}
}

/* The variables hold the keys of Secure Boot, or none: they cannot serve the other mode. */
static void inherit_state(struct guest_spec *s, const struct guest_spec *old)
{
	if (!old)
		return;
	if (s->secure_boot != old->secure_boot &&
	    spec_drive_with(old, s->uefi_vars.pool, s->uefi_vars.volume))
		s->uefi_vars.volume[0] = '\0';
	if (s->firmware == SPEC_UEFI && !s->uefi_vars.volume[0] &&
	    s->secure_boot == old->secure_boot)
		s->uefi_vars = old->uefi_vars;
	if (s->tpm && !s->tpm_state.volume[0])
		s->tpm_state = old->tpm_state;
}

void spec_inherit(struct guest_spec *s, const struct guest_spec *runs,
		  const struct guest_spec *next)
{
	inherit_state(s, next);
	inherit_state(s, runs);
	spec_complete(s);
	inherit_places(s, runs, next);
	spec_vhost_inherit(s, next);
}

bool spec_port_is_used(const struct guest_spec *s, uint32_t port)
{
	struct device d;

	for (uint32_t i = 0; device_at(s, i, &d); i++)
		if (d.at->port == port)
			return true;
	return false;
}

uint32_t spec_ports(const struct guest_spec *s)
{
	uint32_t last = SPEC_PORTS_MAX;

	if (spec_is_pc(s))
		return last;
	while (last && !spec_port_is_used(s, last))
		last--;
	if (s->ports && s->ports >= last)
		return s->ports;
	return last + SPEC_PORTS_SPARE < SPEC_PORTS_MAX ? last + SPEC_PORTS_SPARE : SPEC_PORTS_MAX;
}
