domus-install(7)

# NAME

domus-install - install a guest from an ISO, a cloud image or the network

# SYNOPSIS

*domus guest install* _NAME_ *--media* _ISO_|*--image* _IMAGE_|*--netboot* _URL_ [_OPTION_...] [_KEY_=_VALUE_...]

# DESCRIPTION

The command creates a disk and a definition that suit the operating system, starts the guest, and waits until the guest boots from its disk. Run it on any node, as root or as an operator (*domus-users*(7)).

```
domus guest install web1 --image debian-13-genericcloud-amd64.qcow2 --ssh-key key.pub
domus guest install db1 --media debian-13.1.0-amd64-netinst.iso --password-file pw --memory 4G
domus guest install desk --media Win11.iso --os win11 --drivers virtio-win.iso --password-file pw
domus guest install try --netboot https://deb.debian.org/debian/dists/stable
```

If all nodes run Xen, or with *hypervisor=xen*, the guest is an HVM guest with a raw disk; see *domus-xen*(7).

# SOURCES

*--media* _ISO_
	A file of this node, or a volume. A file becomes a volume that is named after the file and a checksum of its first MiB. The next installation from that ISO reuses it. *domus image import* creates such a volume from a file or URL that ends in .iso, or with *--format iso*. Any number of guests can have it in their drives, and no guest can write it.

	A volume of a volume group is copied to _$TMPDIR_ (default _/var/tmp_) for inspection. While a guest runs with it, Domus can detect its operating system only from its name, and cannot read its kernel. Give the file in that case.

*--image* _IMAGE_
	A cloud image: a file, a URL or a volume. The guest gets a copy, grown to the disk's size, and the NoCloud seed _NAME_-seed as a read-only disk. The seed stays, with the password's hash if you gave one, since cloud-init reads it at each boot.

*--netboot* _URL_
	An installer's tree on a web server, or a directory. Domus fetches kernel and initrd, and checks no signature: prefer https. For Debian give _MIRROR_/dists/_SUITE_. For Fedora, its relatives and SUSE give the directory that holds _images/pxeboot_ or _boot/x86\_64/loader_. Any directory with _linux_ and _initrd.gz_, or with _vmlinuz_ and _initrd.img_, also works.

*--drivers* _ISO_
	With *--media*: an ISO for a second CD drive, as a file or a volume. It stays in that drive. See WINDOWS.

*--sha256* _SUM_
	Refuses an ISO or an image with another checksum.

# THE GUEST

Domus asks libosinfo which operating system the source holds, and what that system needs. If the host's database is too old, Domus takes the newest known system of the family that the ISO's label or the file's name shows, and reports that. Windows and unknown ISOs get SATA and an Intel NIC, which need no extra drivers. Windows 11 gets UEFI, Secure Boot and a TPM.

*--os* _NAME_
	The operating system: debian12, ubuntu24.04, rocky9, win11, or generic. The ISOs of Windows 10 and 11 have the same label, so name these.

*--memory* _SIZE_, *--vcpus* _N_, *--disk-size* _SIZE_
	Default: what libosinfo recommends, and at least 1G, 1 and 20G.

*--pool* _POOL_, *--format* raw|qcow2
	Default: the only pool, or else "default". The disk is a sparse qcow2 file in a directory, and raw in a volume group.

*--bridge* _BRIDGE_|none
	Default: this host's only bridge. On a host with several bridges you have to choose.

*--uefi*
	UEFI instead of a BIOS. An ISO that boots in no other way gets UEFI automatically.

_KEY_=_VALUE_
	As for *domus guest set*. Keys of the disk and the NIC have a prefix: *tpm=on disk.bus=scsi nic.vlan=7*.

*--on* _NODE_
	The node of the first start.

*--dry-run*
	Prints the definition and Domus's answers, and creates nothing. It does not read an image, and compares no checksum.

# UNATTENDED INSTALLATION

Without an answer file the installer is interactive. Use *domus guest vnc* for an ISO, and *domus guest console* for *--netboot*.

With a key or a password Domus writes the answer file: the whole disk, English, UTC, DHCP, an ssh server, root locked, and one user with sudo. Debian takes its packages from the mirror of *--netboot*, or else from deb.debian.org, which it must reach even with a DVD. For a cloud image the answers also install *domus-identity*, by which copies of the guest get a machine-id of their own: see *domus-template*(7). For anything else, edit what *--dry-run* prints and give it with *--answers*. Files that were saved on Windows are accepted.

*--ssh-key* _FILE_
	One or more public keys, as OpenSSH or PuTTY saves them.

*--password-file* _FILE_
	One line: the password, or its hash. "-" is the standard input. Only the hash leaves the command, except for Windows. A user without a password needs none for sudo.

*--user* _NAME_, *--hostname* _NAME_
	Default: domus, and the guest's name.

*--answers* _FILE_
	Your own answer file. Domus detects its kind from the content, or else from the operating system. Ubuntu's _autoinstall.yaml_ gets the header and the top key that it needs on a disc.

*--ip* _ADDRESS_/_BITS_, *--gateway* _ADDRESS_, *--dns* _ADDRESS_
	For *--image*: static IPv4 or IPv6 addresses of the first NIC; separate several with commas. The seed is then _NAME_-ip-seed. It names the NIC's MAC address, so a copy by *guest clone* or *backup restore --as* gets no address from it. Use a template for copies.

*--network-config* _FILE_
	For *--image*: cloud-init's network settings, for what *--ip* cannot express.

*--kernel-args* _TEXT_
	Additional arguments for the installer's kernel.

The answer file is on a small ISO, the volume _NAME_-answers:

```
KIND          DOMUS WRITES IT  LABEL   FILE              DOMUS BOOTS THE KERNEL
preseed       yes              DOMUS   preseed.cfg       yes, with the file in its initrd
kickstart     yes              OEMDRV  ks.cfg            no
autoinstall   yes (Ubuntu)     CIDATA  user-data         yes
cloud-init    yes              CIDATA  user-data         no
AutoYaST      yes (openSUSE)   OEMDRV  autoinst.xml      yes
autounattend  yes              DOMUS   autounattend.xml  no
any other     no               OEMDRV  its own name      no
```

Domus also boots the kernel for *--netboot* and *--kernel-args*. The installer then uses the serial console, and Secure Boot has to stay off until the end.

# THE GUEST AGENT

Jobs and consistent backups, snapshots and clones need the QEMU guest agent. Each guest gets its port, except under Xen or with *guest_agent=off*.

A cloud image installs qemu-guest-agent from its own package mirror, unless it has it already. The script is the seed's vendor-data, so it also runs beside your own *--answers*. If the mirror cannot be reached, the guest tries again at each boot. Domus's answers for installers add the package too; after any other installation, install it yourself.

The command warns if the guest has no agent at its end. Such a guest runs, but is shown as "not ready", and raises the alert _guest-not-ready_.

# WINDOWS

The guest gets *hyperv* (*domus-guest*(5)). Domus answers the ISO's "Press any key": it presses x twice a second until the guest has read 32 MiB or written to its disk, for at most five minutes. Under Xen, use *domus guest send-key*.

*--drivers* _virtio-win.iso_
	Gives the guest a virtio disk and a virtio NIC, except under Xen. Without an answer file, choose "Load driver" in Setup.

*--password-file* _FILE_
	Domus writes the answers for the US English ISOs of Windows 10 and 11, and of Server 2016 and later. They accept the licence, and set up the whole disk, UTC, DHCP and one local administrator. A server's built-in Administrator gets the same password. They hold no product key, so Setup may ask for one.

	With *--drivers* they install the virtio drivers, and the QEMU guest agent during one automatic logon.

	Windows takes no hash, so the password is in clear on _NAME_-answers until Setup's first reboot. *--dry-run* prints a placeholder. If you change Windows' time zone to that of the hosts, set *clock=local*.

*--edition* _NAME_|_NUMBER_
	The image that those answers install, such as "Windows 11 Pro". Default: the first on the ISO, which is usually Home or Server Core.

The command returns at Setup's first reboot. Windows then needs several minutes more.

# HOW AN INSTALLATION ENDS

The guest boots from its disk first and from the CD second. The ledger (the replicated cluster database) marks it as being installed, and *domus guest show* shows the phase. The cluster handles the following cases automatically, also after *--no-wait* or when the terminal is closed.

The installer reboots or powers off, or you reboot or reset the guest
	The installation is *done*. The guest is paused until the ledger has recorded that, and then starts from its disk. The ISO stays in its drive.

The same, before the guest has written to a disk
	The installer starts again with its answers. The fifth time, the installation has *failed*. This needs QEMU and updated agents on all nodes, and does not apply after a migration.

The node is lost, or is shut down without a migration
	The installation restarts on an empty disk, at most twice. The installer may have finished unnoticed, so Domus wipes nothing: the old disk is kept as the volume _NAME_-unfinished-_NUMBER_. The pool needs room for both until you delete that volume.

You stop the guest, or it crashes
	The installation is *stopped*, or has *failed*. The guest stays stopped, and its disk is unchanged.

When the installation is over, the answer ISO is ejected, and its volume is overwritten and deleted.

The command then waits up to 45 s for the guest's IP address, and prints it with the user to log in as. Once there is one, it waits up to 90 s for the guest agent of a cloud image, and 10 s for that of an installer. Neither wait is longer than *--timeout*. It does not wait with *--no-wait*, or without a NIC. The exit status is 0 either way; see ADDRESSES in *domus-guest*(5).

The waiting command cancels the installation on Ctrl-C, on SIGTERM, when the guest cannot start, and after *--timeout* _TIME_ (90s, 30min, 2h; default: 4h with answers, none without). It then removes the guest and the volumes that it created, unless the installation is done by then. After a hang-up it goes on as a task; see *domus-task*(7).

# PACKAGES

The node that runs the command needs osinfo-db and xorriso. To boot a kernel it needs grub-common, grub-pc-bin, grub-efi-amd64-bin and mtools too, and curl for a URL.

# SEE ALSO

*domus*(8), *domus-hypervisor*(7), *domus-storage*(7)
