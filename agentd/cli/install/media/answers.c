/* SPDX-License-Identifier: Apache-2.0
 * Answer files. All templates for Linux make the same system: the whole first disk, English, UTC, DHCP, an
 * ssh server, root locked, and one user with sudo. A user without a password needs none for sudo. */
#include "answers.h"

#include "autoyast.h"
#include "base/mem.h"
#include "identity.h"
#include "unattend.h"

#include <string.h>

static const char preseed[] =
	"d-i debian-installer/locale string en_US.UTF-8\n"
	"d-i keyboard-configuration/xkb-keymap select us\n"
	"d-i netcfg/choose_interface select auto\n"
	"d-i clock-setup/utc boolean true\n"
	"d-i time/zone string Etc/UTC\n"
	"d-i partman/early_command string debconf-set partman-auto/disk \"$(list-devices disk | "
	"head -n1)\"\n"
	"d-i partman-auto/method string regular\n"
	"d-i partman-auto/choose_recipe select atomic\n"
	"d-i partman-efi/non_efi_system boolean true\n"
	"d-i partman-partitioning/confirm_write_new_label boolean true\n"
	"d-i partman/choose_partition select finish\n"
	"d-i partman/confirm boolean true\n"
	"d-i partman/confirm_nooverwrite boolean true\n"
	"d-i apt-setup/cdrom/set-first boolean false\n"
	"d-i apt-setup/disable-cdrom-entries boolean true\n"
	"d-i apt-setup/use_mirror boolean true\n"
	"tasksel tasksel/first multiselect standard, ssh-server\n"
	"popularity-contest popularity-contest/participate boolean false\n"
	"d-i grub-installer/only_debian boolean true\n"
	"d-i grub-installer/bootdev string default\n"
	"d-i grub-installer/force-efi-extra-removable boolean true\n"
	"d-i debian-installer/add-kernel-opts string console=tty0 console=ttyS0,115200\n"
	"d-i cdrom-detect/eject boolean false\n"
	"d-i finish-install/reboot_in_progress note\n"
	"d-i passwd/root-login boolean false\n"
	"d-i mirror/country string manual\n";

static const char kickstart[] = "text\n"
				"lang en_US.UTF-8\n"
				"keyboard us\n"
				"timezone Etc/UTC --utc\n"
				"zerombr\n"
				"clearpart --all --initlabel\n"
				"autopart --nohome\n"
				"bootloader --append=\"console=tty0 console=ttyS0,115200\"\n"
				"firstboot --disable\n"
				"services --enabled=sshd\n"
				"rootpw --lock\n"
				"reboot\n";

/* No password matches "*", and yet sshd does not take the account for locked. */
static const char *hash_of(const struct login *l)
{
	return l->hash[0] ? l->hash : "*";
}

/* An installer that came from a mirror's dists/ takes its packages from that mirror. */
static void write_mirror(const char *tree, struct buf *out)
{
	const char *url = strstr(tree, "/dists/") ? tree : "http://deb.debian.org/debian/dists/";
	const char *protocol = strncmp(url, "https", 5) ? "http" : "https";
	const char *host = url + strlen(protocol) + strlen("://"),
		   *path = host + strcspn(host, "/");
	const char *end = strstr(path, "/dists/") ?: path;

	buf_printf(out, "d-i mirror/protocol string %s\n", protocol);
	buf_printf(out, "d-i mirror/%s/hostname string %.*s\n", protocol, (int)(path - host), host);
	buf_printf(out, "d-i mirror/%s/directory string %.*s/\n", protocol, (int)(end - path),
		   path);
	buf_printf(out, "d-i mirror/%s/proxy string\n", protocol);
}

static void write_preseed(const struct answers_input *in, struct buf *out)
{
	const struct login *l = in->login;
	int host = (int)strcspn(l->hostname, ".");

	buf_str(out, preseed);
	write_mirror(in->tree, out);
	buf_printf(out, "d-i netcfg/get_hostname string %.*s\n", host, l->hostname);
	buf_printf(out, "d-i netcfg/hostname string %.*s\n", host, l->hostname);
	buf_printf(out, "d-i netcfg/get_domain string %s\n",
		   l->hostname[host] ? l->hostname + host + 1 : "");
	buf_printf(out, "d-i passwd/user-fullname string %s\n", l->user);
	buf_printf(out, "d-i passwd/username string %s\n", l->user);
	buf_printf(out, "d-i passwd/user-password-crypted password %s\n", hash_of(l));
	buf_str(out, "d-i preseed/late_command string ");
	if (in->agent) /* pkgsel/include would stop the installer if the mirror lacks it */
		buf_str(out, "apt-install " ANSWERS_AGENT "; ");
	buf_printf(out, "in-target sh -ec 'umask 077; cd ~%s; mkdir -p .ssh; ", l->user);
	for (size_t i = 0; i < l->keys.n; i++)
		buf_printf(out, "echo %s >>.ssh/authorized_keys; ", l->keys.v[i]);
	if (!l->hash[0])
		buf_printf(out, "echo \"%s " ANSWERS_SUDO_FREE "\" >/etc/sudoers.d/domus; ",
			   l->user);
	buf_printf(out, "chown -R %s: .ssh'\n", l->user);
}

static void write_kickstart(const struct answers_input *in, struct buf *out)
{
	const struct login *l = in->login;

	buf_str(out, kickstart);
	if (*in->tree)
		buf_printf(out, "url --url=\"%s\"\n", in->tree);
	buf_printf(out,
		   "network --bootproto=dhcp --device=link --activate --onboot=yes --hostname=%s\n",
		   l->hostname);
	buf_printf(out, "user --name=%s --groups=wheel --iscrypted --password=%s\n", l->user,
		   hash_of(l));
	for (size_t i = 0; i < l->keys.n; i++)
		buf_printf(out, "sshkey --username=%s \"%s\"\n", l->user, l->keys.v[i]);
	buf_str(out, in->agent ? "%packages --ignoremissing\n@core\n" ANSWERS_AGENT "\n%end\n"
			       : "%packages\n@core\n%end\n");
	if (!l->hash[0])
		buf_printf(out,
			   "%%post\necho \"%s " ANSWERS_SUDO_FREE
			   "\" >/etc/sudoers.d/domus\n%%end\n",
			   l->user);
}

static void write_cloud_user(const struct login *l, const char *indent, struct buf *out)
{
	buf_printf(out, "%sssh_pwauth: %s\n", indent, l->hash[0] ? "true" : "false");
	/* `user` changes the distribution's default user, and so keeps its shell and groups. */
	buf_printf(out, "%susers: [default]\n", indent);
	buf_printf(out, "%suser:\n", indent);
	buf_printf(out, "%s  name: \"%s\"\n", indent, l->user);
	buf_printf(out, "%s  sudo: \"%s\"\n", indent,
		   l->hash[0] ? "ALL=(ALL) ALL" : ANSWERS_SUDO_FREE);
	buf_printf(out, "%s  lock_passwd: false\n", indent);
	buf_printf(out, "%s  passwd: \"%s\"\n", indent, hash_of(l));
	if (l->keys.n)
		buf_printf(out, "%s  ssh_authorized_keys:\n", indent);
	for (size_t i = 0; i < l->keys.n; i++)
		buf_printf(out, "%s    - \"%s\"\n", indent, l->keys.v[i]);
}

/* cloud-init leaves a copy the machine-id of its original, and DHCP then gives both one address. */
static void write_cloud_identity(struct buf *out)
{
	buf_str(out, "bootcmd:\n- - cloud-init-per\n  - once\n  - domus-identity\n  - sh\n  - -c\n "
		     " - |\n");
	for (const char *line = identity_installer, *end; (end = strchr(line, '\n'));
	     line = end + 1)
		buf_printf(out, "    %.*s\n", (int)(end - line), line);
}

/* The hostname stands in the guest's definition, so that a clone gets its own. */
static void write_cloud_init(const struct answers_input *in, struct buf *out)
{
	const struct login *l = in->login;

	buf_str(out, "#cloud-config\nmanage_etc_hosts: localhost\n");
	write_cloud_user(l, "", out);
	write_cloud_identity(out);
}

/* Without `users` cloud-init adds the distribution's user. Its schema refuses an empty list. */
void answers_keep_users(struct buf *out)
{
	buf_str(out, "#cloud-config\nmanage_etc_hosts: localhost\nusers: {}\n");
	write_cloud_identity(out);
}

static void write_autoinstall(const struct answers_input *in, struct buf *out)
{
	const struct login *l = in->login;

	buf_str(out, "#cloud-config\nautoinstall:\n  version: 1\n  ssh: {install-server: true}\n  "
		     "storage: {layout: {name: direct}}\n");
	if (in->agent) /* the key "packages" would fail the installation without a mirror */
		buf_str(out,
			"  late-commands:\n  - curtin in-target --target=/target -- apt-get -y "
			"install " ANSWERS_AGENT " || true\n");
	buf_str(out, "  user-data:\n");
	buf_printf(out, "    hostname: \"%s\"\n", l->hostname);
	write_cloud_user(l, "    ", out);
}

const struct answers_way answers_ways[ANSWERS_KIND_MAX] = {
	[ANSWERS_PRESEED] = { "preseed", "DOMUS", "preseed.cfg", true, "priority=critical",
			      write_preseed },
	[ANSWERS_KICKSTART] = { "kickstart", "OEMDRV", "ks.cfg", false, NULL, write_kickstart },
	[ANSWERS_AUTOINSTALL] = { "autoinstall", "CIDATA", "user-data", false, "autoinstall",
				  write_autoinstall },
	[ANSWERS_CLOUD_INIT] = { "cloud-init", "CIDATA", "user-data", false, NULL,
				 write_cloud_init },
	[ANSWERS_AUTOYAST] = { "AutoYaST", "OEMDRV", "autoinst.xml", false,
			       "autoyast=label://OEMDRV/autoinst.xml", autoyast_write },
	[ANSWERS_UNATTEND] = { "autounattend", "DOMUS", "autounattend.xml", false, NULL,
			       unattend_write },
	[ANSWERS_OTHER] = { "other", "OEMDRV", NULL, true, NULL, NULL },
};

struct sign {
	const char *text;
	enum answers_kind kind;
};

enum answers_kind answers_of_distro(const char *distro)
{
	static const struct sign distros[] = {
		{ "debian", ANSWERS_PRESEED },      { "ubuntu", ANSWERS_AUTOINSTALL },
		{ "fedora", ANSWERS_KICKSTART },    { "rhel", ANSWERS_KICKSTART },
		{ "centos", ANSWERS_KICKSTART },    { "rocky", ANSWERS_KICKSTART },
		{ "almalinux", ANSWERS_KICKSTART }, { "ol", ANSWERS_KICKSTART },
		{ "opensuse", ANSWERS_AUTOYAST },   { "sle", ANSWERS_AUTOYAST },
		{ "sles", ANSWERS_AUTOYAST },       { "win", ANSWERS_UNATTEND },
	};

	for (size_t i = 0; i < ARRAY_SIZE(distros); i++)
		if (!strcasecmp(distro, distros[i].text))
			return distros[i].kind;
	return ANSWERS_OTHER;
}

enum answers_kind answers_of_text(const char *text, enum answers_kind otherwise)
{
	static const struct sign signs[] = {
		{ "urn:schemas-microsoft-com:unattend", ANSWERS_UNATTEND },
		{ "suse.com/1.0/yast2ns", ANSWERS_AUTOYAST },
		{ "\n%packages", ANSWERS_KICKSTART },
		{ "\nrootpw ", ANSWERS_KICKSTART },
		{ "\nd-i ", ANSWERS_PRESEED },
		{ "\nd-i\t", ANSWERS_PRESEED },
		{ "\nautoinstall:", ANSWERS_AUTOINSTALL },
		{ "\nidentity:", ANSWERS_AUTOINSTALL },
		{ "\n#cloud-config", ANSWERS_CLOUD_INIT },
	};
	_cleanup_(buf_free) struct buf lines = { 0 };

	buf_printf(&lines, "\n%s", text);
	for (size_t i = 0; i < ARRAY_SIZE(signs); i++)
		if (strstr(lines.data, signs[i].text))
			return signs[i].kind;
	return otherwise;
}

static bool has_line(const char *text, const char *start)
{
	for (const char *at = text; (at = strstr(at, start)); at++)
		if (at == text || at[-1] == '\n')
			return true;
	return false;
}

/* YAML's directives, and its marks around a document. */
static bool is_marker(const char *line)
{
	return *line == '%' || !strncmp(line, "---", 3) || !strncmp(line, "...", 3);
}

/*
 * cloud-init skips a file without its header, and passes on only the key "autoinstall". The bare
 * form is known by "version". Other forms of user-data, such as MIME and Jinja, stay as they are.
 */
void answers_wrap_autoinstall(struct buf *text)
{
	static const char header[] = "#cloud-config";
	_cleanup_(mem_freep) char *given = mem_strdup(buf_cstr(text));
	bool has_key = has_line(given, "autoinstall:");

	if (has_key ? !strncmp(given, header, strlen(header)) : !has_line(given, "version:"))
		return;
	if (has_line(given, "## template:") || has_line(given, "Content-Type:"))
		return;
	buf_clear(text);
	buf_printf(text, "%s\n%s", header, has_key ? given : "autoinstall:\n");
	for (char *rest = given; !has_key && rest && *rest;) {
		const char *line = strsep(&rest, "\n");

		if (!is_marker(line))
			buf_printf(text, "  %s\n", line);
	}
}
