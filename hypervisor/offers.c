/* SPDX-License-Identifier: Apache-2.0
 * What a definition asks of a node. */
#include "offers.h"

#include "spec/spec_xen.h"

#include <stdio.h>
#include <string.h>

#define VERSIONS_MAX 9

/* Only flags that switch a defence on. A flag that declares the host immune would tie the guest to such hosts. */
const char *const offers_flags[] = { "pcid", "spec-ctrl", "stibp",    "ssbd",      "md-clear",
				     "ibpb", "amd-stibp", "amd-ssbd", "virt-ssbd", NULL };

/* A host kernel may stop offering these on AMD, which has flags of its own for what it needs. */
static const char *const intel_spellings[] = { "spec-ctrl", "stibp", "ssbd", "md-clear" };

#define OLDEST_WITH_V3 "Haswell"

/* The newest first. AMD's hosts can run Intel's older models too. */
static const char *const models[] = {
	"GraniteRapids",      "SapphireRapids", "EPYC-Genoa", "Icelake-Server", "Cooperlake",
	"Cascadelake-Server", "Skylake-Server", "EPYC-Milan", "EPYC-Rome",      "EPYC",
	"Skylake-Client",     "Broadwell",      "Haswell",    "Opteron_G5",     "Opteron_G4",
	"IvyBridge",          "SandyBridge",    "Westmere",   "Nehalem",
};

/* With its version, since another QEMU may mean something else by the bare name. */
static bool best_model(offers_has_fn *has, const void *ctx, struct buf *out)
{
	char word[64];

	for (size_t i = 0; i < ARRAY_SIZE(models); i++)
		for (int version = VERSIONS_MAX; version > 0; version--) {
			snprintf(word, sizeof(word), "cpu:%s-v%d", models[i], version);
			if (has(ctx, word)) {
				buf_str(out, word + strlen("cpu:"));
				return true;
			}
		}
	return false;
}

static bool is_intel_spelling(const char *flag)
{
	for (size_t i = 0; i < ARRAY_SIZE(intel_spellings); i++)
		if (strcmp(flag, intel_spellings[i]) == 0)
			return true;
	return false;
}

bool offers_cpu_has_v3(const char *cpu)
{
	for (size_t i = 0; i == 0 || strcmp(models[i - 1], OLDEST_WITH_V3) != 0; i++)
		if (strncmp(cpu, models[i], strlen(models[i])) == 0)
			return true;
	return false;
}

void offers_best_cpu(offers_has_fn *has, const void *ctx, char ret[static OFFERS_CPU_MAX])
{
	_cleanup_(buf_free) struct buf cpu = { 0 };
	bool found = best_model(has, ctx, &cpu), amd = has(ctx, "vendor:AuthenticAMD");
	char word[64];

	for (const char *const *flag = offers_flags; found && *flag; flag++) {
		snprintf(word, sizeof(word), "flag:%s", *flag);
		if (has(ctx, word) && !(amd && is_intel_spelling(*flag)))
			buf_printf(&cpu, ",+%s", *flag);
	}
	mem_strcpy(ret, OFFERS_CPU_MAX, buf_cstr(&cpu));
}

static void put_word(const char *kind, const char *list, struct buf *out)
{
	buf_printf(out, "%s:%.*s ", kind, (int)strcspn(list, ","), list);
}

static bool needs_vhost(const struct guest_spec *spec)
{
	const struct spec_nic *nic;

	vec_each(nic, &spec->nics)
		if (nic->vhost == SPEC_VHOST_ON)
			return true;
	return false;
}

void offers_needed(const struct guest_spec *spec, const char *cpu, struct buf *out)
{
	if (spec->hypervisor == SPEC_XEN)
		buf_printf(out, "hypervisor:xen xen:%s ", spec_xen_type_text(spec));
	if (spec->firmware == SPEC_UEFI)
		buf_str(out, "uefi ");
	if (spec->tpm)
		buf_str(out, "tpm ");
	if (needs_vhost(spec))
		buf_str(out, "vhost ");
	if (strchr(spec->machine, '-'))
		put_word("machine", spec->machine, out);
	if (spec->cpu || !*cpu)
		return;
	put_word("cpu", cpu, out);
	while ((cpu = strchr(cpu, '+')))
		put_word("flag", ++cpu, out);
}

void offers_wished(const struct guest_spec *spec, struct buf *out)
{
	if (spec->cpu)
		put_word("cpu", spec->cpu, out);
}
