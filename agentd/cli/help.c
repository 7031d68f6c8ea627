/* SPDX-License-Identifier: Apache-2.0
 * Help, made from the tables of nouns, verbs and options. */
#include "cli.h"

#include "base/mem.h"

#include <string.h>

const struct cli_option_info cli_options[OPT_MAX] = {
	[OPT_JSON] = { "--json", NULL, "print the result as JSON" },
	[OPT_SOCKET] = { "--socket", "SUFFIX", "connect to the agent with this socket suffix" },
	[OPT_HELP] = { "--help", NULL, "show this help" },
	[OPT_NOW] = { "--now", NULL, "power off at once, without a shutdown" },
	[OPT_LATER] = { "--later", NULL, "apply the change at the next start, not live" },
	[OPT_WITH_DISKS] = { "--with-disks", NULL, "also migrate disks on the node's local storage" },
	[OPT_PLAIN] = { "--plain", NULL, "do not encrypt the migration" },
	[OPT_BANDWIDTH] = { "--bandwidth", "SIZE", "limit the bytes per second, as in 100M" },
	[OPT_STREAMS] = { "--streams", "N", "for fast networks: 1 to 16 connections; needs --plain and QEMU 10" },
	[OPT_CANCEL] = { "--cancel", NULL, "cancel the running migration or update" },
	[OPT_DISKS] = { "--disks", NULL, "also delete the volumes that only this guest writes to" },
	[OPT_YES] = { "--yes", NULL, "do not ask for confirmation" },
	[OPT_NO_WAIT] = { "--no-wait", NULL, "return without waiting for completion; of a task, print its id" },
	[OPT_ON] = { "--on", "NODE", "on this node" },
	[OPT_LVM] = { "--lvm", "GROUP", "use this LVM volume group on shared disks" },
	[OPT_NBD] = { "--nbd", "HOST[:PORT]", "use the exports of this NBD server" },
	[OPT_DRBD] = { "--drbd", "GROUP:NODE,NODE", "replicate volumes between two nodes with DRBD" },
	[OPT_ISCSI] = { "--iscsi", "PORTAL[:PORT]/TARGET", "use the LUNs of this iSCSI target" },
	[OPT_RESERVATIONS] = { "--reservations", NULL, "fence the group's disks with SCSI persistent reservations" },
	[OPT_FOLLOW] = { "--follow", NULL, "keep printing what is new" },
	[OPT_AFTER] = { "--after", "N", "all events after this number, not just the newest 50" },
	[OPT_SINCE] = { "--since", "TIME", "since then: 10min, 2h, 1d, 14:05, 2026-03-01" },
	[OPT_UNTIL] = { "--until", "TIME", "up to then, written as for --since" },
	[OPT_CSV] = { "--csv", NULL, "print comma-separated values" },
	[OPT_KIND] = { "--kind", "KIND,...", "all events of these kinds, as in guest.crashed,fence.*; see domus-events(7)" },
	[OPT_GUEST] = { "--guest", "GUEST", "only those of this guest" },
	[OPT_NODE] = { "--node", "NODE", "only this node; events: and the guests on it" },
	[OPT_CURRENT] = { "--current", NULL, "fail unless a quorum confirms that the answer is up to date" },
	[OPT_SOFTDOG] = { "--softdog", NULL, "accept the kernel's software watchdog, which can hang with the kernel" },
	[OPT_KEEP_TOKEN] = { "--keep-token", NULL, "do not change the token timeout in corosync.conf" },
	[OPT_ONLY_DOMUS] = { "--only-domus", NULL, "update only Domus's own packages" },
	[OPT_REBOOT] = { "--reboot", "WHEN", "always, never, or auto: if the packages need it (default)" },
	[OPT_EXIT_CODE] = { "--exit-code", NULL, "for monitoring: one line; exit 0 ok, 1 warning, 2 critical, 3 unknown" },
	[OPT_ARBITER] = { "--arbiter", NULL, "join as an arbiter, which votes but runs no guests" },
	[OPT_VERIFIED_OFF] = { "--verified-off", "NODES", "the nodes that you have verified to be off, separated by commas" },
	[OPT_FROM] = { "--from", "FILE", "work offline, on the JSON file that domus export writes" },
	[OPT_APPLY] = { "--apply", NULL, "execute the plan, unless the cluster has changed meanwhile" },
	[OPT_FORCE] = { "--force", NULL, "override a safety check; the refusal names it, as does man 8 domus" },
	[OPT_RULES] = { "--rules", "FILE", "use these rules instead of the active ones" },
	[OPT_LOSSES] = { "--losses", "N", "how many fail together; default: from a reserve rule, else 1" },
	[OPT_MEDIA] = { "--media", "ISO", "install from this ISO: a file or a volume" },
	[OPT_IMAGE] = { "--image", "IMAGE", "copy this cloud image: a file, a URL or a volume" },
	[OPT_NETBOOT] = { "--netboot", "URL", "boot the installer from this installation source: a URL or a directory" },
	[OPT_OS] = { "--os", "NAME", "the operating system, such as debian12 or win11; default: detected" },
	[OPT_ANSWERS] = { "--answers", "FILE", "your own preseed, kickstart, AutoYaST, autounattend or cloud-init file" },
	[OPT_USER] = { "--user", "NAME", "of a new guest: the first user, who may use sudo (default: domus); of events and audit: only those that this user caused" },
	[OPT_PASSWORD_FILE] = { "--password-file", "FILE", "the user's password; for a guest also its hash" },
	[OPT_SSH_KEY] = { "--ssh-key", "FILE", "that user's public keys" },
	[OPT_HOSTNAME] = { "--hostname", "NAME", "default: the guest's name" },
	[OPT_NETWORK_CONFIG] = { "--network-config", "FILE", "cloud-init's network settings; default: DHCP" },
	[OPT_IP] = { "--ip", "ADDRESS/BITS,...|dhcp", "static addresses of the first NIC, set by cloud-init" },
	[OPT_GATEWAY] = { "--gateway", "ADDRESS,...", "with --ip: the default router" },
	[OPT_DNS] = { "--dns", "ADDRESS,...", "with --ip: the name servers" },
	[OPT_DRIVERS] = { "--drivers", "ISO", "a second ISO, such as virtio-win: a file or a volume" },
	[OPT_EDITION] = { "--edition", "NAME|NUMBER", "the image on a Windows ISO; default: the first" },
	[OPT_KERNEL_ARGS] = { "--kernel-args", "TEXT", "extra arguments for the installer's kernel" },
	[OPT_MEMORY] = { "--memory", "SIZE", "default: what the operating system needs" },
	[OPT_VCPUS] = { "--vcpus", "N", "default: what the operating system needs" },
	[OPT_DISK_SIZE] = { "--disk-size", "SIZE", "default: what the operating system needs" },
	[OPT_POOL] = { "--pool", "POOL", "the pool for new volumes; top: only this pool" },
	[OPT_BRIDGE] = { "--bridge", "BRIDGE", "the NICs' bridge or network; install: none for no NIC; define: OLD=NEW maps bridges" },
	[OPT_VLAN] = { "--vlan", "ID", "the VLAN, 1 to 4094" },
	[OPT_UEFI] = { "--uefi", NULL, "use UEFI instead of BIOS" },
	[OPT_TIMEOUT] = { "--timeout", "TIME", "cancel and remove the guest after 90s, 30min, 2h; default if unattended: 4h" },
	[OPT_STOP] = { "--stop", NULL, "shut the guests down instead of migrating them" },
	[OPT_TO] = { "--to", "REPOSITORY", "a repository; root may also name a directory on the guest's node" },
	[OPT_IN] = { "--in", "REPOSITORY", "a repository; root may also name a directory on this host" },
	[OPT_AS] = { "--as", "NEW", "restore as a new guest; with --only, to a new volume" },
	[OPT_ONLY] = { "--only", "NAME", "one disk, such as disk1; of a job, one guest or node" },
	[OPT_FULL] = { "--full", NULL, "a full backup; with repository check, verify all backup data" },
	[OPT_COMPRESS] = { "--compress", NULL, "compress the backup with zstd" },
	[OPT_WITH_MEMORY] = { "--with-memory", NULL, "include the guest's memory; the guest pauses meanwhile" },
	[OPT_FORGET] = { "--forget", NULL, "with save, discard the saved memory instead" },
	[OPT_ADOPT] = { "--adopt", NULL, "use the file's disks in place, as volumes" },
	[OPT_IMPORT] = { "--import", NULL, "copy the file's disks into new volumes" },
	[OPT_CONVERT] = { "--convert", NULL, "with --import, fit drivers and boot loader with virt-v2v" },
	[OPT_NAME] = { "--name", "NAME", "override the name in the file" },
	[OPT_TEXT] = { "--text", NULL, "type a text, as on a US keyboard; job show: print the program" },
	[OPT_FORMAT] = { "--format", "FORMAT", "raw or qcow2; for images also vmdk, vdi, vhdx, vpc; for imports also iso" },
	[OPT_SPARSE] = { "--sparse", NULL, "allocate space on demand (thin provisioning)" },
	[OPT_SHARED] = { "--shared", NULL, "allow several guests at once; safe only with a cluster file system" },
	[OPT_THIN] = { "--thin", NULL, "create a linked clone; its source cannot be changed or deleted then" },
	[OPT_ZERO] = { "--zero", NULL, "overwrite it with zeros first" },
	[OPT_DISCARD] = { "--discard", NULL, "discard (TRIM) its blocks first" },
	[OPT_SNAPSHOT] = { "--snapshot", "NAME", "clone this snapshot" },
	[OPT_SHA256] = { "--sha256", "SUM", "refuse the file if it has another checksum; login: the certificate's fingerprint" },
	[OPT_NOTE] = { "--note", "TEXT", "describe this version" },
	[OPT_TEMPLATE] = { "--template", "TEMPLATE", "in a site's file: the guest is an instance of it" },
	[OPT_ORIGIN] = { "--origin", "TEMPLATE@VERSION", "record the guest as created from that template" },
	[OPT_PASSPHRASE_FILE] = { "--passphrase-file", "FILE", "read the repository's passphrase from this file" },
	[OPT_READ_ONLY] = { "--read-only", NULL, "this cluster writes and deletes nothing there" },
	[OPT_OLD_CLUSTER_IS_OFF] = { "--old-cluster-is-off", NULL, "confirm that all old hosts are off; starts guests, fencing and backups" },
	[OPT_CONFIGURATION] = { "--configuration", "FILE", "use this stored configuration instead of the newest" },
	[OPT_FILESYSTEM] = { "--filesystem", "DEVICE", "read only this file system of the guest, such as /dev/sdb1" },
	[OPT_MACHINE] = { "--machine", "NAME", "choose one of several machines in an OVF" },
	[OPT_HYPERVISOR] = { "--hypervisor", "NAME", "qemu or xen; default: xen if all nodes run it" },
	[OPT_VERBOSE] = { "--verbose", NULL, "print more details" },
	[OPT_ONLY_NEW] = { "--only-new", NULL, "refuse if a guest of that name exists" },
	[OPT_IF_REVISION] = { "--if-revision", "N", "refuse unless the guest still has this revision (guest show --json)" },
	[OPT_KEY] = { "--idempotency-key", "KEY", "do nothing if this request was applied with KEY in the last 24 hours" },
	[OPT_ALL] = { "--all", NULL, "list all that are kept" },
	[OPT_REFUSED] = { "--refused", NULL, "only requests that were refused or have failed" },
	[OPT_MONTH] = { "--month", "MONTH", "as 2027-01, or last; default: this one" },
	[OPT_BY] = { "--by", "guest|group|outage", "one line for each; default: guest" },
	[OPT_FORECAST] = { "--forecast", NULL, "only estimate what runs out, and name guests of the wrong size" },
	[OPT_POWER_ON] = { "--power-on", NULL, "power the node on again after fencing" },
	[OPT_DRY_RUN] = { "--dry-run", NULL, "only show what would be done" },
};

static void verb_line(FILE *f, const struct cli_noun *noun, const struct cli_verb *v)
{
	char usage[128];

	snprintf(usage, sizeof(usage), "%s%s%s%s%s", noun->name, v->name[0] ? " " : "", v->name,
		 v->args[0] ? " " : "", v->args);
	if (strlen(usage) > 36)
		fprintf(f, "  %s\n  %-36s  %s\n", usage, "", v->help);
	else
		fprintf(f, "  %-36s  %s\n", usage, v->help);
}

static void option_lines(FILE *f, cli_option_set options)
{
	for (int o = 0; o < OPT_MAX; o++) {
		char text[64];

		if (!(options & OPT_BIT(o)))
			continue;
		snprintf(text, sizeof(text), "%s%s%s", cli_options[o].name,
			 cli_options[o].argument ? " " : "",
			 cli_options[o].argument ? cli_options[o].argument : "");
		fprintf(f, "  %-36s  %s\n", text, cli_options[o].help);
	}
}

void cli_help(FILE *f)
{
	static const char *const rows[][3] = {
		{ "Guests", "guest, template, snapshot", "create, run, change and migrate VMs" },
		{ "", "backup, repository", "back up and restore" },
		{ "Storage", "pool, volume, image", "manage storage, disks and disk images" },
		{ "Cluster", "setup, cluster, ledger", "create, join, update or restore it" },
		{ "", "node, network, device", "manage hosts, VLANs and PCI devices" },
		{ "Availability", "fence, guard", "set up fence devices and watchdogs" },
		{ "", "policy", "set rules for placement and recovery" },
		{ "", "plan, capacity", "preview drains and failures" },
		{ "", "disarm, arm", "suspend and resume automatic recovery" },
		{ "Monitoring", "status, top, events, usage", "show state, load, history and cost" },
		{ "", "job, task, request", "schedule and follow long operations" },
		{ "", "check, why, audit, report", "diagnose, and see who did what" },
		{ "", "alert, selftest", "send mail or webhooks; test the site" },
		{ "Access", "user, token, allow", "give roles to people and programs" },
		{ "", "web, login, logout", "serve HTTPS, and use it from afar" },
		{ "Automation", "apply, diff, export", "keep the desired state in files" },
		{ "", "discover, import, resource", "take over hosts; work with Pacemaker" },
	};

	fputs("usage: domus [--host NODE|--url URL] COMMAND [SUBCOMMAND] [ARGUMENTS] [--json]\n\n", f);
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		fprintf(f, "%-13s%-27s%s\n", rows[i][0], rows[i][1], rows[i][2]);
	fputs("\ndomus COMMAND --help      its subcommands and options\n"
	      "domus help all            all subcommands; man 8 domus has the details\n"
	      "domus help qm|virsh|xl    Proxmox's, libvirt's or Xen's commands, and ours\n", f);
}

void cli_help_all(FILE *f)
{
	fputs("usage: domus [--host NODE|--url URL] COMMAND [SUBCOMMAND] [ARGUMENTS]\n\n", f);
	for (const struct cli_noun *n = cli_nouns; n->name; n++)
		for (const struct cli_verb *v = n->verbs; v->name; v++)
			verb_line(f, n, v);
	fputs("\ncommon options:\n", f);
	option_lines(f, OPT(JSON) | OPT(SOCKET) | OPT(HELP));
	fputs("\nls stands for list, and rm for delete or remove. --host runs the command there by ssh; --url uses HTTPS.\n", f);
}

void cli_help_noun(FILE *f, const struct cli_noun *noun)
{
	cli_option_set options = 0;

	fprintf(f, "domus %s: %s\n\n", noun->name, noun->help);
	for (const struct cli_verb *v = noun->verbs; v->name; v++) {
		verb_line(f, noun, v);
		options |= v->options;
	}
	if (options)
		fputs("\noptions (see domus COMMAND SUBCOMMAND --help for which apply):\n", f);
	option_lines(f, options);
}

void cli_help_verb(FILE *f, const struct cli_noun *noun, const struct cli_verb *verb)
{
	fprintf(f, "usage: domus %s%s%s%s%s [OPTIONS]\n\n  %s\n\noptions:\n", noun->name,
		verb->name[0] ? " " : "", verb->name, verb->args[0] ? " " : "", verb->args,
		verb->help);
	option_lines(f, verb->options | OPT(JSON) | OPT(SOCKET) | OPT(HELP));
}
