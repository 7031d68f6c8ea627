domus-helpers(8)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-helpers - programs that domus and domus-agentd start

# DESCRIPTION

You may see these programs in a process list. Do not run them by hand: their arguments change between versions. Each must be in the directory of the program that starts it.

*domus-audit*
	Does all I/O on the audit log. See *domus-users*(7).

*domus-https*
	Connects *domus --url* to a node. See *domus*(8).

*domus-spool*
	Does all I/O on uploads. See *domus-users*(7).

*domus-certify*
	Issues and checks the certificates for HTTPS. See *domus-web*(7).

*domus-convert*
	Runs virt-v2v in a sandbox. See *domus-formats*(7).

*domus-dm*
	Maps and unmaps the volumes of a volume group. See *domus-lvm*(7).

*domus-drbd*
	Connects the copies of a replicated volume, and answers DRBD's calls. See *domus-copies*(7).

*domus-history*
	Does all I/O on the history of load. See *domus-history*(7).

*domus-import*
	Reads a configuration for *domus import pacemaker*.

*domus-relay*
	Encrypts the memory or the disks of one migration. See *domus-hypervisor*(7).

*domus-keep*
	Writes a backup or a guest's saved memory, and does all I/O in a repository. See *domus-backup*(7).

*domus-launch*
	Starts a guest's QEMU, with a user and a cgroup of its own. The Debian package confines both by the AppArmor profile _/etc/apparmor.d/usr.sbin.domus-launch_. See *domus-hypervisor*(7).

*domus-login*
	Checks one password and its TOTP code, or hashes a new password. See *domus-web*(7).

*domus-luns*
	Asks an iSCSI server for its disks.

*domus-xen*, *domus-xen-hotplug*
	Do each step of a Xen guest, and connect its disks and NICs. See *domus-xen*(7).

*domus-osinfo*
	Detects which operating system an ISO holds. See *domus-install*(7).

# SEE ALSO

*domus*(8), *domus-agentd*(8)
