/* SPDX-License-Identifier: Apache-2.0
 * The answers of an installation: from a person's files to the disc that carries them. */
#include "install.h"

#include "base/mem.h"
#include "base/url.h"
#include "cli/guest/definition.h"
#include "media/given.h"
#include "media/guest_agent.h"
#include "media/static_ip.h"
#include "media/unattend.h"

#include <string.h>

#define FILE_MAX     (4 * 1024 * 1024)
#define UNATTENDED_S (4 * 3600)

typedef int login_fn(struct login *l, const char *file, struct err *ret_err);

static int read_file(struct install *in, enum cli_option option, struct buf *out)
{
	const char *path = in->cli->options[option];
	struct err err;
	int ret = path ? cli_read_bytes(in->cli, path, FILE_MAX, out) : 0;

	if (ret || !path)
		return ret;
	if (given_clean(out, &err) < 0)
		return install_fail(in, path, &err);
	return 0;
}

static bool has_outer_blank(const char *line)
{
	size_t len = strcspn(line, "\n");

	return len && (strchr(" \t", line[0]) || strchr(" \t", line[len - 1]));
}

static int read_login_file(struct install *in, enum cli_option option, login_fn *take)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	int ret = read_file(in, option, &text);
	struct err err;

	if (ret == 0 && text.len && take(&in->login, text.data, &err) < 0)
		return install_fail(in, in->cli->options[option], &err);
	if (ret == 0 && option == OPT_PASSWORD_FILE && has_outer_blank(buf_cstr(&text)))
		cli_error(in->cli, 0,
			  "warning: the password in %s begins or ends with a blank, which is part "
			  "of it",
			  in->cli->options[option]);
	return ret;
}

static bool has_login(const struct install *in)
{
	return cli_flag(in->cli, OPT_PASSWORD_FILE) || cli_flag(in->cli, OPT_SSH_KEY);
}

int install_read_answers(struct install *in)
{
	const char *const *given = in->cli->options;
	bool is_image = in->source.option == OPT_IMAGE;
	struct err err;

	if (!has_login(in) && is_image && !given[OPT_ANSWERS])
		return install_error(in, EXIT_USAGE,
				     "a cloud image has no password: give --ssh-key, "
				     "--password-file or --answers");
	if (!has_login(in) && !is_image && (given[OPT_USER] || given[OPT_HOSTNAME]))
		return install_error(in, EXIT_USAGE,
				     "--user and --hostname are for Domus's own answers, which "
				     "need --ssh-key or --password-file");
	if ((has_login(in) || is_image) &&
	    login_set_hostname(&in->login, given[OPT_HOSTNAME] ?: in->name, &err) < 0)
		return install_fail(in, NULL, &err);
	return install_read_login(in);
}

int install_read_login(struct install *in)
{
	struct err err;

	if (login_set_user(&in->login, in->cli->options[OPT_USER] ?: "domus", &err) < 0)
		return install_fail(in, NULL, &err);
	return read_login_file(in, OPT_PASSWORD_FILE, login_set_password) ?: read_login_file(in, OPT_SSH_KEY, login_add_keys)
		?: read_file(in, OPT_ANSWERS, &in->answers) ?: read_file(in, OPT_NETWORK_CONFIG, &in->network);
}

static int fetch_installer(struct install *in)
{
	const struct disc_layout hint = { cli_str(in->system, "kernel"),
					  cli_str(in->system, "initrd"), ANSWERS_OTHER, NULL };
	struct err err;

	if (in->installer.kernel)
		return 0;
	if (!in->source.place)
		return install_error(in, EXIT_REFUSED,
				     "the installer's kernel cannot be read from volume %s now: "
				     "give the ISO's file",
				     in->source.given);
	if (disc_add_kernel(&in->scratch, in->source.place, *hint.kernel ? &hint : NULL,
			    &in->installer, &err) < 0)
		return install_fail(in, in->source.given, &err);
	return 0;
}

static enum answers_kind kind_of(const struct install *in)
{
	enum answers_kind kind = answers_of_distro(cli_str(in->system, "distro"));

	if (in->source.option == OPT_IMAGE)
		return ANSWERS_CLOUD_INIT;
	if (in->installer.kernel && in->installer.answers != ANSWERS_OTHER)
		kind = in->installer.answers;
	return answers_of_text(buf_cstr(&in->answers), kind);
}

static const char *tree_of(const struct install *in)
{
	return in->source.option == OPT_NETBOOT && url_is(in->source.place) ? in->source.place : "";
}

static int choose_way(struct install *in)
{
	in->way = &answers_ways[kind_of(in)];
	if (has_login(in) && !in->way->write)
		return install_error(in, EXIT_USAGE,
				     "Domus has no answers for this system: give yours with "
				     "--answers, or name the system with --os");
	if (has_login(in) && in->way == &answers_ways[ANSWERS_AUTOYAST] &&
	    !strncmp(cli_str(in->system, "distro"), "sle", 3))
		return install_error(in, EXIT_USAGE,
				     "SUSE Linux Enterprise needs a product and its modules; give "
				     "your AutoYaST file with --answers");
	in->timeout_s = in->timeout_s ?: UNATTENDED_S;
	return in->way->kernel_args ? fetch_installer(in) : 0;
}

bool install_has_static_ip(const struct install *in)
{
	return strcmp(in->cli->options[OPT_IP] ?: "dhcp", "dhcp") != 0;
}

static const char *disc_ending(const struct install *in)
{
	if (in->source.option != OPT_IMAGE)
		return "-answers";
	return install_has_static_ip(in) ? INSTALL_IP_SEED : "-seed";
}

int install_settle_answers(struct install *in)
{
	int ret = 0;

	if (in->source.option == OPT_NETBOOT || cli_flag(in->cli, OPT_KERNEL_ARGS))
		ret = fetch_installer(in);
	if (ret == 0 && (has_login(in) || in->answers.len))
		ret = choose_way(in);
	STRCPY(in->disc.pool, in->disk.pool);
	if (in->way || in->installer.kernel)
		snprintf(in->disc.name, sizeof(in->disc.name), "%s%s", in->name, disc_ending(in));
	return ret;
}

/* Without the driver Setup would find no disk. */
static int check_drivers(struct install *in, const char *os)
{
	char file[64];
	struct err err;
	int rc;

	snprintf(file, sizeof(file), "viostor/%s/amd64/viostor.inf", unattend_driver_version(os));
	rc = disc_find(&in->scratch, in->drivers.place, file, &err);
	if (rc == -ENOENT)
		return install_error(in, EXIT_USAGE, "%s has no %s; give a current virtio-win ISO",
				     in->drivers.given, file);
	return rc < 0 ? install_fail(in, in->drivers.given, &err) : 0;
}

static int write_own_answers(struct install *in)
{
	bool is_windows = in->way == &answers_ways[ANSWERS_UNATTEND];
	const struct answers_input input = {
		.login = &in->login,
		.tree = tree_of(in),
		.os = cli_str(in->system, "os"),
		.edition = in->cli->options[OPT_EDITION] ?: "",
		.uefi = !strcmp(cli_str(in->spec, "firmware"), "uefi"),
		.drivers = in->drivers.given && !in->xen,
		.preview = cli_flag(in->cli, OPT_DRY_RUN),
		.agent = cli_bool(in->spec, "guest_agent"),
	};

	if (is_windows && unattend_obstacle(&input))
		return install_error(in, EXIT_USAGE, "%s", unattend_obstacle(&input));
	in->way->write(&input, &in->answers);
	return is_windows && input.drivers && in->drivers.place ? check_drivers(in, input.os) : 0;
}

int install_write_answers(struct install *in)
{
	if (cli_flag(in->cli, OPT_EDITION) && in->way != &answers_ways[ANSWERS_UNATTEND])
		return install_error(in, EXIT_USAGE,
				     "--edition is for Windows, with --password-file");
	if (has_login(in))
		return write_own_answers(in);
	if (strstr(buf_cstr(&in->answers), ANSWERS_NO_PASSWORD))
		return install_error(in, EXIT_USAGE, "%s: replace each " ANSWERS_NO_PASSWORD,
				     in->cli->options[OPT_ANSWERS]);
	if (in->way == &answers_ways[ANSWERS_AUTOINSTALL])
		answers_wrap_autoinstall(&in->answers);
	return 0;
}

/* The definition has its uuid, from which the agent will derive the same MAC address. */
int install_write_network(struct install *in)
{
	const char *const *given = in->cli->options;
	const struct static_ip ip = { given[OPT_IP], given[OPT_GATEWAY], given[OPT_DNS] };
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	struct err err;

	if (!install_has_static_ip(in))
		return 0;
	if (definition_parse(in->spec, &spec, &err) < 0)
		return install_fail(in, NULL, &err);
	if (!spec->nics.n)
		return install_error(in, EXIT_USAGE, "--ip needs a NIC, and %s would have none",
				     in->name);
	spec_complete(spec);
	if (static_ip_write(&ip, spec->nics.v[0].mac, &in->network, &err) < 0)
		return install_fail(in, NULL, &err);
	return 0;
}

/* cloud-init prefers the identity that QEMU shows it. Other readers of a seed take this one. */
static int add_seed(struct install *in, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf meta = { 0 }, vendor = { 0 };
	int rc;

	if (in->source.option == OPT_IMAGE && cli_bool(in->spec, "guest_agent"))
		buf_str(&vendor, guest_agent_installer);
	buf_printf(&meta, "{\"instance-id\": \"%s\", \"local-hostname\": \"%s\"}\n",
		   cli_str(in->spec, "uuid"),
		   in->login.hostname[0] ? in->login.hostname : in->name);
	rc = disc_add_file(&in->scratch, "meta-data", &meta, ret_err);
	if (rc == 0 && vendor.len)
		rc = disc_add_file(&in->scratch, "vendor-data", &vendor, ret_err);
	if (rc == 0 && in->network.len)
		rc = disc_add_file(&in->scratch, "network-config", &in->network, ret_err);
	return rc;
}

static int add_answers(struct install *in, struct err *ret_err)
{
	const char *file = in->way->file ?: basename(in->cli->options[OPT_ANSWERS]);
	int rc = disc_add_file(&in->scratch, file, &in->answers, ret_err);

	if (rc == 0 && in->way->in_initrd && in->installer.kernel)
		rc = disc_add_to_initrd(&in->scratch, file, &in->answers, ret_err);
	if (rc == 0 && !strcmp(in->way->label, "CIDATA"))
		rc = add_seed(in, ret_err);
	return rc;
}

static int write_disc(struct install *in, struct err *ret_err)
{
	const char *label = in->way ? in->way->label : "DOMUS";
	_cleanup_(buf_free) struct buf args = { 0 };

	if (!in->installer.kernel)
		return disc_make(&in->scratch, label, ret_err);
	buf_str(&args, "console=ttyS0,115200");
	if (in->installer.tree_arg && *tree_of(in))
		buf_printf(&args, " %s%s", in->installer.tree_arg, tree_of(in));
	if (in->way && in->way->kernel_args)
		buf_printf(&args, " %s", in->way->kernel_args);
	buf_printf(&args, " %s", in->cli->options[OPT_KERNEL_ARGS] ?: "");
	return disc_make_bootable(&in->scratch, label, args.data,
				  !strcmp(cli_str(in->spec, "firmware"), "uefi"), ret_err);
}

int install_make_disc(struct install *in)
{
	struct err err;

	if (in->disc.name[0] &&
	    ((in->way && add_answers(in, &err) < 0) || write_disc(in, &err) < 0))
		return install_fail(in, NULL, &err);
	return 0;
}
