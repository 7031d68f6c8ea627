/* SPDX-License-Identifier: Apache-2.0
 * The definition of a new guest: what its system needs, and then what the person has said. */
#include "install.h"

#include "base/mem.h"
#include "cli/guest/definition.h"
#include "cli/guest/settings.h"
#include "cli/text.h"
#include "spec/spec_xen.h"

#include <string.h>
#include <sys/param.h>

#define MEMORY_UNKNOWN_MIB 2048
#define MEMORY_LEAST_MIB   1024
#define HYPERV_LEVEL       9
#define VIRIDIAN_LEVEL     10
#define DISK_LEAST_MIB     (20 * 1024)

static void set_text(json_t *object, const char *key, const char *value)
{
	json_object_set_new(object, key, json_string(value));
}

bool install_is_windows(const struct install *in)
{
	return !strcmp(cli_str(in->system, "distro"), "win");
}

/* An ISO that nothing is known of gets devices that need no special drivers. */
static bool has_virtio(const struct install *in)
{
	if (in->source.option != OPT_MEDIA)
		return true;
	return install_is_windows(in) ? in->drivers.given != NULL : cli_bool(in->system, "virtio");
}

static bool is_old(const struct install *in)
{
	return in->source.option == OPT_MEDIA && json_is_false(json_object_get(in->system, "q35"));
}

/* With a uuid of its own the definition cannot replace a guest that was made meanwhile. */
void install_set_uuid(json_t *spec)
{
	char text[ID_TEXT_SIZE];
	struct id uuid;

	arc4random_buf(&uuid, sizeof(uuid));
	uuid = id_of_random(uuid);
	set_text(spec, "uuid", id_text(&uuid, text));
}

static bool all_agents_know_hyperv(struct install *in)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	return !cli_try(in->cli, METHOD_STATUS, NULL, &r) ||
	       cli_int(r.result, "level") >= (in->xen ? VIRIDIAN_LEVEL : HYPERV_LEVEL);
}

/* Domus's own answers set the time zone to UTC, so the host's local time would be wrong there. */
static void set_windows(struct install *in, bool needs_uefi)
{
	bool in_utc = in->way == &answers_ways[ANSWERS_UNATTEND] && in->login.hash[0];

	json_object_update_new(in->spec,
			       json_pack("{s:s, s:b, s:b}", "clock", in_utc ? "utc" : "local",
					 "secure_boot", needs_uefi, "tpm", needs_uefi));
	if (all_agents_know_hyperv(in))
		json_object_set_new(in->spec, "hyperv", json_true());
	else
		install_say(in, "once all nodes are updated, run `domus guest set %s hyperv=on`",
			    in->name);
}

static void set_machine(struct install *in)
{
	const struct iso *iso = &in->source.iso;
	bool needs_uefi = cli_bool(in->system, "uefi");

	json_object_set_new(
		in->spec, "memory_mib",
		json_integer(MAX(cli_int(in->system, "memory_mib") ?: MEMORY_UNKNOWN_MIB,
				 MEMORY_LEAST_MIB)));
	json_object_set_new(in->spec, "vcpus", json_integer(MAX(cli_int(in->system, "vcpus"), 1)));
	if (*cli_str(in->system, "os"))
		set_text(in->spec, "os", cli_str(in->system, "os"));
	if (needs_uefi || cli_flag(in->cli, OPT_UEFI) || (iso->uefi && !iso->bios))
		set_text(in->spec, "firmware", "uefi");
	else if (is_old(in) && !in->xen)
		set_text(in->spec, "machine", "pc");
	if (!in->xen)
		json_object_set_new(in->spec, "guest_agent", json_true());
	if (install_is_windows(in))
		set_windows(in, needs_uefi);
	if (in->source.option == OPT_MEDIA)
		json_object_set_new(in->spec, "tablet", json_true());
}

static json_t *add_drive(json_t *spec, const char *list, const struct volume_name *v)
{
	json_t *drive = json_pack("{s:s, s:s}", "pool", v->pool, "volume", v->name);

	if (!json_object_get(spec, list))
		json_object_set_new(spec, list, json_array());
	json_array_append_new(json_object_get(spec, list), drive);
	return drive;
}

/* The seed is a disk, since Debian's cloud kernel has no driver for SATA drives. */
static void set_seed(struct install *in)
{
	json_object_set_new(add_drive(in->spec, "disks", &in->disc), "readonly", json_true());
	json_object_set_new(in->spec, "cloud_init", json_true());
	if (cli_flag(in->cli, OPT_HOSTNAME))
		set_text(in->spec, "hostname", in->login.hostname);
}

static void set_drives(struct install *in)
{
	json_t *disk = add_drive(in->spec, "disks", &in->disk);

	if (!has_virtio(in) && !in->xen)
		set_text(disk, "bus", *cli_str(in->spec, "machine") ? "ide" : "sata");
	if (in->source.option == OPT_MEDIA)
		add_drive(in->spec, "cdroms", &in->source.volume);
	if (in->drivers.given)
		add_drive(in->spec, "cdroms", &in->drivers.volume);
	if (in->source.option == OPT_IMAGE)
		set_seed(in);
	else if (in->disc.name[0])
		add_drive(in->spec, "cdroms", &in->disc);
	if (in->source.option == OPT_MEDIA && in->installer.kernel)
		json_object_set_new(in->spec, "boot",
				    json_pack("[s, s, s]", "disk",
					      in->drivers.given ? "cdrom2" : "cdrom1", "cdrom0"));
}

/* Appends the names of this host's bridges, and counts them. */
static size_t list_bridges(const struct install *in, struct buf *names)
{
	json_t *bridge;
	size_t n;

	json_array_foreach(in->bridges, n, bridge)
		buf_printf(names, "%s%s", n ? ", " : "", json_string_value(bridge));
	return n;
}

static int set_card(struct install *in)
{
	const char *bridge = in->cli->options[OPT_BRIDGE];
	const char *model = in->xen          ? "e1000"
			    : has_virtio(in) ? "virtio"
			    : is_old(in)     ? "e1000"
					     : "e1000e";
	_cleanup_(buf_free) struct buf bridges = { 0 };

	if (!bridge && list_bridges(in, &bridges) > 1)
		return install_error(in, EXIT_USAGE,
				     "this host has several bridges (%s); choose one with "
				     "--bridge, or use --bridge none",
				     bridges.data);
	bridge = bridge ?: bridges.data;
	if (!bridge)
		install_say(in, "this host has no bridge, so the guest gets no NIC");
	else if (strcmp(bridge, "none"))
		json_object_set_new(in->spec, "nics",
				    json_pack("[{s:s, s:s}]", "bridge", bridge, "model", model));
	return 0;
}

/* "disk.bus=scsi" and "nic.vlan=7" are about the one disk and the one card. */
static int apply_word(struct install *in, const char *word)
{
	json_t *disk = json_array_get(json_object_get(in->spec, "disks"), 0);
	json_t *card = json_array_get(json_object_get(in->spec, "nics"), 0);
	struct err err;
	int rc;

	if (!strncmp(word, "disk.", 5) && disk)
		rc = settings_apply_to(spec_disk_keys, disk, word + 5, &err);
	else if (!strncmp(word, "nic.", 4) && card)
		rc = settings_apply_to(spec_nic_keys, card, word + 4, &err);
	else
		rc = settings_apply(in->spec, word, &err);
	return rc < 0 ? install_error(in, EXIT_USAGE, "%s", err.text) : 0;
}

static int apply_option(struct install *in, enum cli_option option)
{
	_cleanup_(buf_free) struct buf word = { 0 };

	if (!cli_flag(in->cli, option))
		return 0;
	buf_printf(&word, "%s=%s", cli_options[option].name + strlen("--"),
		   in->cli->options[option]);
	return apply_word(in, word.data);
}

/* Why this guest could never be installed; NULL: it can. */
static const char *obstacle(const struct install *in, const struct guest_spec *spec)
{
	const struct iso *iso = &in->source.iso;

	if (strcmp(spec->name, in->name) || !spec->disks.n ||
	    strcmp(spec->disks.v[0].pool, in->disk.pool) ||
	    strcmp(spec->disks.v[0].volume, in->disk.name))
		return "the guest's name and its disk follow from NAME and --pool";
	if (in->xen && cli_flag(in->cli, OPT_FORMAT) && strcmp(in->cli->options[OPT_FORMAT], "raw"))
		return "a Xen guest needs a raw disk";
	if (in->xen && in->source.option != OPT_IMAGE && spec_xen_type(spec) != SPEC_HVM)
		return "an installer needs type=hvm; set another type afterwards";
	if (spec->kernel)
		return "a guest with a \"kernel\" never boots from its disk: see --netboot";
	if (in->installer.kernel)
		return spec->secure_boot
			       ? "Secure Boot refuses the loader by which Domus starts this "
				 "installer: install with --uefi, then set secure_boot=on"
			       : NULL;
	if (spec->firmware == SPEC_UEFI)
		return iso->bios && !iso->uefi ? "this ISO does not boot under UEFI" : NULL;
	return iso->uefi && !iso->bios ? "this ISO boots under UEFI only" : NULL;
}

static int check_spec(struct install *in)
{
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	_cleanup_(buf_free) struct buf size = { 0 };
	struct err err;

	if (definition_parse(in->spec, &spec, &err) < 0)
		return install_error(in, EXIT_USAGE, "%s", err.text);
	if (obstacle(in, spec))
		return install_error(in, EXIT_USAGE, "%s", obstacle(in, spec));
	if (install_is_windows(in) && !has_virtio(in) && !in->xen &&
	    spec->disks.v[0].bus <= SPEC_SCSI)
		cli_error(in->cli, 0,
			  "warning: Microsoft's ISOs have no driver for this disk; add --drivers "
			  "virtio-win.iso");
	text_bytes(&size, in->disk_bytes);
	install_say(in, "%s: memory %u MiB, vcpus %u, disk %s, %s, bridge %s, answers: %s",
		    in->name, spec->memory_mib, spec->vcpus, size.data,
		    spec->firmware == SPEC_UEFI ? "UEFI" : "BIOS",
		    spec->nics.n ? spec->nics.v[0].bridge : "none",
		    in->way ? in->way->name : "none");
	return 0;
}

static bool wants_xen(const struct install *in)
{
	for (int i = in->cli->n_args; i-- > 1;)
		if (!strncmp(in->cli->args[i], "hypervisor=", strlen("hypervisor=")))
			return !strcmp(in->cli->args[i], "hypervisor=xen");
	return definition_defaults_to_xen(in->cli);
}

int install_make_spec(struct install *in)
{
	int ret;

	if (!in->disk_bytes)
		in->disk_bytes = (uint64_t)MAX(cli_int(in->system, "disk_mib"), DISK_LEAST_MIB)
				 << 20;
	in->xen = wants_xen(in);
	in->spec = json_pack("{s:s, s:s*}", "name", in->name, "hypervisor", in->xen ? "xen" : NULL);
	install_set_uuid(in->spec);
	set_machine(in);
	set_drives(in);
	ret = set_card(in) ?: apply_option(in, OPT_MEMORY) ?: apply_option(in, OPT_VCPUS);
	for (int i = 1; ret == 0 && i < in->cli->n_args; i++)
		ret = apply_word(in, in->cli->args[i]);
	return ret ?: check_spec(in);
}
