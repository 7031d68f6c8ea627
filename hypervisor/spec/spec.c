/* SPDX-License-Identifier: Apache-2.0
 * The guest specification as a value: its devices, derived fields, copies. */
#include "spec.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *const spec_after_names[SPEC_AFTER_MAX] = {
	[SPEC_AFTER_STOP] = "stop",
	[SPEC_AFTER_RESTART] = "restart",
};
TABLE_DEFINE(spec_after, enum spec_after, SPEC_AFTER_MAX);

static bool alnum(char c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
}

bool spec_name_ok(const char *name)
{
	size_t n = strlen(name);

	if (n == 0 || n >= SPEC_NAME_MAX || !alnum(name[0]))
		return false;
	for (size_t i = 1; i < n; i++)
		if (!alnum(name[i]) && !strchr("._-", name[i]))
			return false;
	return true;
}

/*
 * 52 is a locally administered unicast prefix. Forty bits of a random uuid follow, so two guests
 * of one site do not meet; the index makes the guest's own NICs differ.
 */
static void derive_mac(const struct id *uuid, size_t index, char *ret, size_t size)
{
	const uint8_t *b = uuid->b;

	snprintf(ret, size, "52:%02x:%02x:%02x:%02x:%02x", b[0], b[1], b[2], b[3],
		 (unsigned int)(b[4] + index) & 0xff);
}

static void complete_nic(struct guest_spec *spec, size_t i)
{
	char mac[sizeof(spec->nics.v->mac)];
	size_t index = i;

	if (spec->nics.v[i].mac[0] || id_is_none(&spec->uuid))
		return;
	do
		derive_mac(&spec->uuid, index++, mac, sizeof(mac));
	while (spec_nic_with(spec, mac));
	STRCPY(spec->nics.v[i].mac, mac);
}

static void complete_state(const struct guest_spec *spec, const char *suffix,
			   struct spec_disk *state)
{
	char name[SPEC_NAME_MAX];

	if (state->volume[0])
		return;
	snprintf(name, sizeof(name), "%.52s-%s", spec->name, suffix);
	STRCPY(state->volume, name);
	STRCPY(state->pool, spec->disks.n ? spec->disks.v[0].pool : "default");
}

void spec_complete(struct guest_spec *spec)
{
	for (size_t i = 0; i < spec->nics.n; i++)
		complete_nic(spec, i);
	if (spec->firmware == SPEC_UEFI)
		complete_state(spec, spec->secure_boot ? "secureboot" : "uefi", &spec->uefi_vars);
	if (spec->tpm)
		complete_state(spec, "tpm", &spec->tpm_state);
}

const struct spec_disk *spec_volume(const struct guest_spec *spec, size_t i)
{
	const struct spec_disk *d;

	if (i < spec->disks.n)
		return &spec->disks.v[i];
	i -= spec->disks.n;
	vec_each(d, &spec->cdroms)
		if (d->volume[0] && !i--)
			return d;
	if (spec->uefi_vars.volume[0] && !i--)
		return &spec->uefi_vars;
	return spec->tpm_state.volume[0] && !i ? &spec->tpm_state : NULL;
}

const struct spec_disk *spec_drive_with(const struct guest_spec *spec, const char *pool,
					const char *volume)
{
	const struct spec_disk *d;

	for (size_t i = 0; (d = spec_volume(spec, i)); i++)
		if (!strcmp(d->pool, pool) && !strcmp(d->volume, volume))
			return d;
	return NULL;
}

const struct spec_nic *spec_nic_with(const struct guest_spec *spec, const char *mac)
{
	const struct spec_nic *nic;

	vec_each(nic, &spec->nics)
		if (!strcmp(nic->mac, mac))
			return nic;
	return NULL;
}

const struct spec_disk *spec_disk_at(const struct guest_spec *spec, uint32_t slot)
{
	const struct spec_disk *d;

	vec_each(d, &spec->disks)
		if (d->at.slot == slot)
			return d;
	return NULL;
}

const struct spec_nic *spec_nic_at(const struct guest_spec *spec, uint32_t slot)
{
	const struct spec_nic *nic;

	vec_each(nic, &spec->nics)
		if (nic->at.slot == slot)
			return nic;
	return NULL;
}

size_t spec_disks_on(const struct guest_spec *spec, enum spec_bus bus)
{
	size_t n = 0;

	for (size_t i = 0; i < spec->disks.n; i++)
		n += spec->disks.v[i].bus == bus;
	return n;
}

bool spec_is_pc(const struct guest_spec *spec)
{
	return spec->machine[0] ? !strstr(spec->machine, "q35") : spec_disks_on(spec, SPEC_IDE) > 0;
}

bool spec_has_balloon(const struct guest_spec *spec)
{
	return !spec->no_balloon && !spec->pci_devices.n;
}

uint32_t spec_memory_max(const struct guest_spec *spec)
{
	return spec->memory_max_mib ?: spec->memory_mib;
}

uint32_t spec_vcpus_max(const struct guest_spec *spec)
{
	return spec->vcpus_max ?: spec->vcpus;
}

void spec_cloud_serial(const struct guest_spec *spec, struct buf *out)
{
	char uuid[ID_TEXT_SIZE];

	/* Without dsmode this word would make cloud-init read its user-data before the network is up. */
	buf_str(out, "ds=nocloud;dsmode=net;i=");
	buf_str(out, id_text(&spec->uuid, uuid));
	buf_str(out, ";h=");
	buf_str(out, spec->hostname[0] ? spec->hostname : spec->name);
}

#define OWN_LIST(list) \
	((list).cap = (list).n, \
	 (list).v = (list).n ? mem_dup((list).v, (list).n * sizeof(*(list).v)) : NULL)

struct guest_spec *spec_copy(const struct guest_spec *spec)
{
	struct guest_spec *copy = mem_dup(spec, sizeof(*spec));
	char **const texts[] = { &copy->kernel, &copy->initrd, &copy->cmdline, &copy->cpu,
				 &copy->description };

	for (size_t i = 0; i < ARRAY_SIZE(texts); i++)
		if (*texts[i])
			*texts[i] = mem_strdup(*texts[i]);
	OWN_LIST(copy->disks);
	OWN_LIST(copy->cdroms);
	OWN_LIST(copy->nics);
	OWN_LIST(copy->boot);
	OWN_LIST(copy->resources);
	OWN_LIST(copy->pci_devices);
	return copy;
}

void spec_free(struct guest_spec *spec)
{
	if (!spec)
		return;
	free(spec->kernel);
	free(spec->initrd);
	free(spec->cmdline);
	free(spec->cpu);
	free(spec->description);
	vec_free(&spec->cdroms);
	vec_free(&spec->boot);
	vec_free(&spec->disks);
	vec_free(&spec->nics);
	vec_free(&spec->resources);
	vec_free(&spec->pci_devices);
	free(spec);
}

void spec_freep(struct guest_spec **spec)
{
	spec_free(*spec);
	*spec = NULL;
}
