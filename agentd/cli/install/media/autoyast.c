/* SPDX-License-Identifier: Apache-2.0
 * Domus's answers for openSUSE. Without a word on them, YaST takes the medium's only product, and
 * proposes partitions for the empty disk. */
#include "autoyast.h"

#include "base/mem.h"
#include "xml.h"

#define LIST " config:type=\"list\""
#define FLAG " config:type=\"boolean\""

/* The disc with the answers is gone after the first reboot, so there is no second stage. */
static void put_general(struct xml *x)
{
	xml_open(x, "general");
	xml_open(x, "mode");
	xml_leaf(x, "confirm" FLAG, "false");
	xml_leaf(x, "second_stage" FLAG, "false");
	xml_close(x, 2);
	xml_open(x, "language");
	xml_leaf(x, "language", "en_US");
	xml_close(x, 1);
	xml_open(x, "timezone");
	xml_leaf(x, "hwclock", "UTC");
	xml_leaf(x, "timezone", "Etc/UTC");
	xml_close(x, 1);
	xml_open(x, "bootloader");
	xml_open(x, "global");
	xml_leaf(x, "append", "console=tty0 console=ttyS0,115200");
	xml_close(x, 2);
}

/* NetworkManager asks for DHCP on each NIC that has no settings, whatever its name is. */
static void put_network(struct xml *x, const char *hostname)
{
	xml_open(x, "networking");
	xml_leaf(x, "backend", "network_manager");
	xml_open(x, "dns");
	xml_leaf(x, "hostname", hostname);
	xml_leaf(x, "dhcp_hostname" FLAG, "false");
	xml_close(x, 2);
	xml_open(x, "firewall");
	xml_leaf(x, "default_zone", "public");
	xml_open(x, "zones" LIST);
	xml_open(x, "zone");
	xml_leaf(x, "name", "public");
	xml_open(x, "services" LIST);
	xml_leaf(x, "service", "ssh");
	xml_leaf(x, "service", "dhcpv6-client");
	xml_close(x, 4);
}

static void put_software(struct xml *x, bool agent)
{
	xml_open(x, "software");
	xml_open(x, "patterns" LIST);
	xml_leaf(x, "pattern", "base");
	xml_close(x, 1);
	xml_open(x, "packages" LIST);
	xml_leaf(x, "package", "NetworkManager");
	xml_leaf(x, "package", "openssh");
	xml_leaf(x, "package", "sudo");
	if (agent)
		xml_leaf(x, "package", ANSWERS_AGENT);
	xml_close(x, 2);
	xml_open(x, "services-manager");
	xml_open(x, "services");
	xml_open(x, "enable" LIST);
	xml_leaf(x, "service", "sshd");
	xml_close(x, 3);
}

static void open_user(struct xml *x, const char *name, const char *hash)
{
	xml_open(x, "user");
	xml_leaf(x, "username", name);
	xml_leaf(x, "encrypted" FLAG, "true");
	xml_leaf(x, "user_password", hash);
}

static void put_users(struct xml *x, const struct login *l)
{
	xml_open(x, "users" LIST);
	open_user(x, "root", "!");
	xml_close(x, 1);
	open_user(x, l->user, l->hash[0] ? l->hash : "*");
	xml_open(x, "authorized_keys" LIST);
	for (size_t i = 0; i < l->keys.n; i++)
		xml_leaf(x, "listentry", l->keys.v[i]);
	xml_close(x, 3);
}

/* SUSE's sudo would ask for the password of root, which has none. */
static void put_sudo(struct xml *x, const struct login *l)
{
	_cleanup_(buf_free) struct buf script = { 0 };

	buf_printf(&script,
		   "umask 027; mkdir -p /etc/sudoers.d; printf '%%s\\n' 'Defaults:%s !targetpw' "
		   "'%s %s' >/etc/sudoers.d/domus",
		   l->user, l->user, l->hash[0] ? "ALL=(ALL) ALL" : ANSWERS_SUDO_FREE);
	xml_open(x, "scripts");
	xml_open(x, "chroot-scripts" LIST);
	xml_open(x, "script");
	xml_leaf(x, "filename", "domus-sudo.sh");
	xml_leaf(x, "chrooted" FLAG, "true");
	xml_leaf(x, "source", script.data);
	xml_close(x, 3);
}

void autoyast_write(const struct answers_input *in, struct buf *out)
{
	struct xml x = xml_begin(out, "profile xmlns=\"http://www.suse.com/1.0/yast2ns\" "
				      "xmlns:config=\"http://www.suse.com/1.0/configns\"");

	put_general(&x);
	put_network(&x, in->login->hostname);
	put_software(&x, in->agent);
	put_users(&x, in->login);
	put_sudo(&x, in->login);
	xml_close(&x, 1);
}
