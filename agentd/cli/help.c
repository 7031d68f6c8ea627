/* SPDX-License-Identifier: Apache-2.0
 * Help, made from the tables of nouns, verbs and options. */
#include "cli.h"

#include <string.h>

const struct cli_option_info cli_options[OPT_MAX] = {
	[OPT_JSON] = { "--json", NULL, "the answer as JSON, for programs" },
	[OPT_SOCKET] = { "--socket", "SUFFIX", "ask the agent with this socket suffix" },
	[OPT_HELP] = { "--help", NULL, "this help" },
	[OPT_NOW] = { "--now", NULL, "at once: the guest is not asked, its process is ended" },
	[OPT_LATER] = { "--later", NULL, "at the guest's next start, also what could change at once" },
	[OPT_WITH_DISKS] = { "--with-disks", NULL, "disks in the node's own folders go along" },
	[OPT_PLAIN] = { "--plain", NULL, "do not encrypt" },
	[OPT_BANDWIDTH] = { "--bandwidth", "SIZE", "at most so much in a second, as in 100M" },
	[OPT_STREAMS] = { "--streams", "N", "for fast networks: 1 to 16 connections; needs --plain and QEMU 10" },
	[OPT_CANCEL] = { "--cancel", NULL, "give up the migration or update that is under way" },
	[OPT_DISKS] = { "--disks", NULL, "and the volumes that only this guest writes" },
	[OPT_YES] = { "--yes", NULL, "do not ask" },
	[OPT_NO_WAIT] = { "--no-wait", NULL, "return when it is ordered, not when it is done" },
	[OPT_ON] = { "--on", "NODE", "on this node" },
	[OPT_LVM] = { "--lvm", "GROUP", "of logical volumes, in this volume group on disks that all nodes reach" },
	[OPT_NBD] = { "--nbd", "HOST[:PORT]", "of the exports of this NBD server" },
	[OPT_DRBD] = { "--drbd", "GROUP:NODE,NODE", "of volumes with a copy on each of two nodes" },
	[OPT_ISCSI] = { "--iscsi", "PORTAL[:PORT]/TARGET", "of the LUNs of this iSCSI target" },
	[OPT_RESERVATIONS] = { "--reservations", NULL, "the group's disks refuse writes of nodes that count as off" },
	[OPT_FOLLOW] = { "--follow", NULL, "go on with what happens from now on" },
	[OPT_AFTER] = { "--after", "N", "all events after this number, not just the newest 50" },
	[OPT_SINCE] = { "--since", "TIME", "all events since then: 10min, 2h, 1d, 14:05, 2026-03-01" },
	[OPT_GUEST] = { "--guest", "GUEST", "all events of this guest" },
	[OPT_NODE] = { "--node", "NODE", "all events of this node, and of guests on it" },
	[OPT_CURRENT] = { "--current", NULL, "fail unless the majority confirms that the answer is up to date" },
	[OPT_SOFTDOG] = { "--softdog", NULL, "accept the kernel's software watchdog, which can hang with the kernel" },
	[OPT_KEEP_TOKEN] = { "--keep-token", NULL, "leave corosync.conf as it is" },
	[OPT_ONLY_DOMUS] = { "--only-domus", NULL, "only Domus's own packages" },
	[OPT_REBOOT] = { "--reboot", "WHEN", "always, never, or auto: if the packages need it (default)" },
	[OPT_EXIT_CODE] = { "--exit-code", NULL, "for monitoring: one line; exit 0 ok, 1 warning, 2 critical, 3 unknown" },
	[OPT_ARBITER] = { "--arbiter", NULL, "to vote and to own nothing: no guest is placed there" },
	[OPT_VERIFIED_OFF] = { "--verified-off", "NODES", "voters that you have seen to be off, by commas" },
	[OPT_FROM] = { "--from", "FILE", "about the cluster of an outline (see domus export), without any agent" },
	[OPT_APPLY] = { "--apply", NULL, "and order it, unless anything has changed since it was planned" },
	[OPT_FORCE] = { "--force", NULL, "override what speaks against it: rules, reserved room, a fence device that does not answer" },
	[OPT_RULES] = { "--rules", "FILE", "by these rules, not by those in force" },
	[OPT_LOSSES] = { "--losses", "N", "how many fail together; default: what a reserve rule says, else 1" },
	[OPT_MEDIA] = { "--media", "ISO", "install from this ISO: a file or a volume" },
	[OPT_IMAGE] = { "--image", "IMAGE", "copy this cloud image: a file, a URL or a volume" },
	[OPT_NETBOOT] = { "--netboot", "URL", "boot the installer's kernel of this tree: a URL or a folder" },
	[OPT_OS] = { "--os", "NAME", "the system, such as debian12 or win11; default: what the medium says" },
	[OPT_ANSWERS] = { "--answers", "FILE", "your own preseed, kickstart, AutoYaST, autounattend or cloud-init file" },
	[OPT_USER] = { "--user", "NAME", "the first user, who may use sudo; default: domus" },
	[OPT_PASSWORD_FILE] = { "--password-file", "FILE", "that user's password, or its hash" },
	[OPT_SSH_KEY] = { "--ssh-key", "FILE", "that user's public keys" },
	[OPT_HOSTNAME] = { "--hostname", "NAME", "default: the guest's name" },
	[OPT_NETWORK_CONFIG] = { "--network-config", "FILE", "cloud-init's network settings; default: DHCP" },
	[OPT_KERNEL_ARGS] = { "--kernel-args", "TEXT", "more words for the installer's kernel" },
	[OPT_MEMORY] = { "--memory", "SIZE", "default: what the system needs" },
	[OPT_VCPUS] = { "--vcpus", "N", "processors; default: what the system needs" },
	[OPT_DISK_SIZE] = { "--disk-size", "SIZE", "default: what the system needs" },
	[OPT_POOL] = { "--pool", "POOL", "the pool for new volumes" },
	[OPT_BRIDGE] = { "--bridge", "BRIDGE", "for the cards; install: also none, default the host's only bridge; define: also OLD=NEW" },
	[OPT_UEFI] = { "--uefi", NULL, "UEFI instead of a BIOS" },
	[OPT_TIMEOUT] = { "--timeout", "TIME", "give up and remove the guest after 90s, 30min, 2h; default with answers: 4h" },
	[OPT_STOP] = { "--stop", NULL, "do not wait for migrations: ask its guests to stop" },
	[OPT_TO] = { "--to", "REPOSITORY", "a repository; root may also name a directory on the guest's node" },
	[OPT_IN] = { "--in", "REPOSITORY", "a repository; root may also name a directory on this host" },
	[OPT_AS] = { "--as", "NEW", "as a new guest; with --only, as a new volume" },
	[OPT_ONLY] = { "--only", "DISK", "one disk, such as disk1" },
	[OPT_FULL] = { "--full", NULL, "a full backup, not an incremental one; check: read all backups" },
	[OPT_WITH_MEMORY] = { "--with-memory", NULL, "keep the guest's memory too; it pauses meanwhile" },
	[OPT_FORGET] = { "--forget", NULL, "delete its saved memory instead" },
	[OPT_ADOPT] = { "--adopt", NULL, "the disks that the file names become volumes as they are" },
	[OPT_IMPORT] = { "--import", NULL, "the disks that the file names are copied into volumes" },
	[OPT_NAME] = { "--name", "NAME", "instead of the name in the file" },
	[OPT_TEXT] = { "--text", NULL, "type a text, as on a US keyboard" },
	[OPT_FORMAT] = { "--format", "FORMAT", "of a volume raw or qcow2; of an image also vmdk, vdi, vhdx, vpc; of an import also iso" },
	[OPT_SPARSE] = { "--sparse", NULL, "take space only when it is written to" },
	[OPT_SHARED] = { "--shared", NULL, "for several guests at a time: safe only with a cluster file system on it" },
	[OPT_THIN] = { "--thin", NULL, "keep only what differs: the source can then neither be changed nor deleted" },
	[OPT_ZERO] = { "--zero", NULL, "overwrite it with zeros first" },
	[OPT_DISCARD] = { "--discard", NULL, "tell the disk that it is not needed any more" },
	[OPT_SNAPSHOT] = { "--snapshot", "NAME", "as it was at this snapshot" },
	[OPT_SHA256] = { "--sha256", "SUM", "refuse the file if it has another checksum" },
	[OPT_NOTE] = { "--note", "TEXT", "what is new in this version" },
	[OPT_TEMPLATE] = { "--template", "TEMPLATE", "in a site's file: the guest is an instance of it" },
	[OPT_ORIGIN] = { "--origin", "TEMPLATE@VERSION", "the guest counts as an instance of it" },
	[OPT_PASSPHRASE_FILE] = { "--passphrase-file", "FILE", "its first line is the repository's passphrase" },
	[OPT_READ_ONLY] = { "--read-only", NULL, "this cluster writes and deletes nothing there" },
	[OPT_OLD_CLUSTER_IS_OFF] = { "--old-cluster-is-off", NULL, "you have seen that all old hosts are off: start guests, fencing and backups" },
	[OPT_CONFIGURATION] = { "--configuration", "FILE", "this stored configuration instead of the newest one" },
	[OPT_FILESYSTEM] = { "--filesystem", "DEVICE", "one file system of the guest, such as /dev/sdb1, instead of its tree" },
	[OPT_MACHINE] = { "--machine", "NAME", "this one of several machines in an OVF" },
	[OPT_VERBOSE] = { "--verbose", NULL, "also list the minor settings that are left out" },
	[OPT_POWER_ON] = { "--power-on", NULL, "switch the node on again once it is proven off" },
	[OPT_DRY_RUN] = { "--dry-run", NULL, "only say what would be done" },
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
	fputs("usage: domus NOUN VERB [ARGUMENTS]\n\n", f);
	for (const struct cli_noun *n = cli_nouns; n->name; n++)
		for (const struct cli_verb *v = n->verbs; v->name; v++)
			verb_line(f, n, v);
	fputs("\nfor all:\n", f);
	option_lines(f, OPT(JSON) | OPT(SOCKET) | OPT(HELP));
	fputs("\nFrom another machine, by ssh: domus --host [USER@]NODE NOUN VERB ...\n", f);
	fputs("\nMore: domus NOUN --help, domus NOUN VERB --help, domus help xl|xm|virsh|qm, man 8 domus\n", f);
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
		fputs("\noptions of some of them:\n", f);
	option_lines(f, options);
}

void cli_help_verb(FILE *f, const struct cli_noun *noun, const struct cli_verb *verb)
{
	fprintf(f, "usage: domus %s%s%s%s%s [OPTIONS]\n\n  %s\n\noptions:\n", noun->name,
		verb->name[0] ? " " : "", verb->name, verb->args[0] ? " " : "", verb->args,
		verb->help);
	option_lines(f, verb->options | OPT(JSON) | OPT(SOCKET) | OPT(HELP));
}
