/* SPDX-License-Identifier: Apache-2.0
 * Keys of a definition that contradict each other. */
#include "spec_keys.h"
#include "spec_xen.h"

#include <stdlib.h>
#include <string.h>

static size_t volumes_needed(const struct guest_spec *s)
{
	size_t n = s->disks.n + s->tpm + (s->firmware == SPEC_UEFI);

	for (size_t i = 0; i < s->cdroms.n; i++)
		n += s->cdroms.v[i].volume[0] != '\0';
	return n;
}

static bool has_readonly_ata(const struct guest_spec *s)
{
	const struct spec_disk *d;

	vec_each(d, &s->disks)
		if (d->readonly && (d->bus == SPEC_SATA || d->bus == SPEC_IDE))
			return true;
	return false;
}

static bool has_iothread_on_ata(const struct guest_spec *s)
{
	const struct spec_disk *d;

	vec_each(d, &s->disks)
		if (d->iothread && (d->bus == SPEC_SATA || d->bus == SPEC_IDE))
			return true;
	return false;
}

static bool has_tuned_emulated_nic(const struct guest_spec *s)
{
	const struct spec_nic *nic;

	vec_each(nic, &s->nics)
		if ((nic->vhost == SPEC_VHOST_ON || nic->queues > 1) &&
		    nic->model != SPEC_VIRTIO_NET)
			return true;
	return false;
}

static bool has_device(const struct guest_spec *s, const char *name)
{
	const char *digits = strpbrk(name, "0123456789");
	uint32_t n = digits ? (uint32_t)atoi(digits) : 0;

	if (!digits)
		return true;
	if (name[0] == 'c')
		return n < s->cdroms.n;
	return name[0] == 'd' ? spec_disk_at(s, n) != NULL : spec_nic_at(s, n) != NULL;
}

int spec_check(const struct guest_spec *s, struct err *ret_err)
{
	const bool uefi = s->firmware == SPEC_UEFI, pc = spec_is_pc(s);
	const size_t ide = spec_disks_on(s, SPEC_IDE);
	const struct {
		bool holds;
		const char *text;
	} faults[] = {
		{ s->initrd && !s->kernel, "\"initrd\" needs a \"kernel\"" },
		{ s->cmdline && !s->kernel, "\"cmdline\" needs a \"kernel\"" },
		{ s->secure_boot && !uefi, "\"secure_boot\" needs \"firmware\": \"uefi\"" },
		{ s->uefi_vars.volume[0] && !uefi, "\"uefi_vars\" needs \"firmware\": \"uefi\"" },
		{ s->tpm_state.volume[0] && !s->tpm, "\"tpm_state\" needs \"tpm\": true" },
		{ s->hostname[0] && !s->cloud_init, "\"hostname\" needs \"cloud_init\": true" },
		{ s->agent_timeout_s && !s->guest_agent,
		  "\"agent_timeout_s\" needs \"guest_agent\": true" },
		{ s->agent_timeout_s && s->agent_timeout_s < 5,
		  "\"agent_timeout_s\" must be 5 or more, or 0 for none" },
		{ s->secure_boot && pc,
		  "\"secure_boot\" needs the machine q35, which has no ide: use sata" },
		{ ide && !pc, "the machine q35 has no ide: use sata, or \"machine\": \"pc\"" },
		{ pc && ide + s->cdroms.n > 4, "ide takes 4 disks and CD drives together" },
		{ spec_disks_on(s, SPEC_SATA) > 6, "sata takes 6 disks" },
		{ has_readonly_ata(s),
		  "a disk on sata or ide cannot be \"readonly\": use virtio or scsi" },
		{ has_iothread_on_ata(s), "\"iothread\" needs a disk on virtio or scsi" },
		{ has_tuned_emulated_nic(s), "\"vhost\" and \"queues\" need the model virtio" },
		{ spec_vcpus_max(s) < s->vcpus,
		  "\"vcpus\" is more than \"vcpus_max\": raise that too" },
		{ spec_memory_max(s) < s->memory_mib,
		  "\"memory_mib\" is more than \"memory_max_mib\": raise that too" },
		{ s->pci_devices.n && spec_memory_max(s) > s->memory_mib,
		  SPEC_PINNED "; remove \"memory_max_mib\"" },
		{ s->pci_devices.n && pc,
		  "\"pci_devices\" need the machine q35, which has no ide" },
		{ s->pci_devices.n + s->resources.n > SPEC_RESOURCES_MAX,
		  "a guest has at most 16 \"resources\" and \"pci_devices\" together" },
		{ spec_memory_max(s) > s->memory_mib && s->no_balloon,
		  "\"memory_max_mib\" needs the \"balloon\"" },
		{ volumes_needed(s) > SPEC_VOLUMES_MAX,
		  "a guest has at most 16 volumes, with media, UEFI variables and TPM state" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(faults); i++)
		if (faults[i].holds)
			return err_set(ret_err, -EINVAL, "%s", faults[i].text);
	for (size_t i = 0; i < s->boot.n; i++)
		if (!has_device(s, s->boot.v[i].name))
			return err_set(ret_err, -EINVAL,
				       "\"boot\" names %s, which the guest would not have",
				       s->boot.v[i].name);
	return spec_xen_check(s, ret_err);
}
