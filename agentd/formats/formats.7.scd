domus-formats(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-formats - import and export Xen, libvirt, Proxmox and VMware guests; convert from Pacemaker

# SYNOPSIS

```
domus guest define /etc/xen/web1.cfg --dry-run
domus guest define /etc/xen/web1.cfg --adopt
virsh dumpxml db | domus guest define - --import --pool fast
domus guest create router.ova --import --bridge WAN=br0,LAN=br1
domus guest export web1 --format libvirt > web1.xml
```

# DESCRIPTION

*domus guest define* and *create* detect a file's format from its content. Domus's own JSON must be in UTF-8. Another hypervisor's file may be in UTF-8, UTF-16, Windows-1252, or the encoding that a .vmx or XML file declares, with any line endings.
*Stop the guest in the other hypervisor first*, and prevent it from starting there again. Domus cannot see it there.

Each setting that is dropped or changed is reported on standard error, with its line. Warnings come first: they concern what the guest sees, such as a disk controller
or a MAC address. The other program's internal metadata is only counted. With *define --json*, all of these are in the result's *notes*, marked *warning* or *minor*.
A dropped element is reported once, including everything in it. Passwords are not printed.

If a file does not specify the crash action or the disk cache mode, the Domus defaults apply. Containers and guests for architectures other than x86 are refused.

A file is limited to 1 MiB (JSON: 64 KiB), 10,000 values, 32 nesting levels and 256 devices. A .vmx or .conf is limited to 10,000 lines, and an .ova to 1,000 members.

A file can name any file on the node as a disk or a kernel, so inspect an untrusted file with *--dry-run* first. An OVF can name only files in its own directory.

# OPTIONS

*--dry-run*
	Print the definition and what would happen to each disk. A disk that would make the command fail is a warning here. With *--json* the result is {format, definition, sources, notes}.

*--adopt*
	Use the disks in place, as volumes. A logical volume in a pool's volume group, and _NAME_.raw or _NAME_.qcow2 in a pool's directory, keep their names. Any other raw or qcow2
	file on the same file system is hard-linked into the pool's directory; remove its old name when the guest works. ISO files are copied.

*--import*
	Copy the disks, like *image import*. A block device or a member of an .ova needs temporary space for a second copy: in the pool's directory, or else in
	$TMPDIR or /var/tmp. Together with *--adopt*, only disks that cannot be adopted are copied.

*--convert*
	With *--import*, let virt-v2v fit the copies to QEMU. See *CONVERSION*.

*--pool* _POOL_
	The pool for new volumes, which are named after the guest and the file. The default is the pool "default".

*--name* _NAME_
	Override the name. The uuid and the MAC addresses are kept.

*--bridge* _BRIDGE_|_OLD_=_NEW_,...
	Set the bridge of all NICs, or of those on the bridge or network _OLD_.

*--machine* _NAME_
	Choose one of several machines in an OVF, by id or name.

*--hypervisor* qemu|xen
	Without it, an existing guest keeps its hypervisor, and a new one gets Xen if all nodes run Xen. See *domus-xen*(7).

*--verbose*
	Also list the minor settings that are dropped.

A disk needs no option if it is already a volume, or if a previous *define* imported it for this guest. If a disk is not at its path, Domus looks
in the file's directory. A missing disk is an error; a missing ISO leaves its drive empty. After a failure or Ctrl-C, the new volumes and links are removed.
Snapshots, UEFI variables and TPM keys are not imported.

# CONVERSION

A guest from VMware or Xen may lack virtio drivers, or name its disks in a way that fails here. With *--convert*, *virt-v2v*(1) adds the drivers, and updates the initramfs, fstab and boot loader.
Disks and NICs then become virtio. Where virt-v2v finds no driver, they keep their bus or model, with a warning. The originals are only read. If the conversion fails, no volume or guest is created.

The node needs the packages virt-v2v, nbdkit and libnbd-bin. Run the command there as root, or use the web console or *convert* in the HTTPS API. It is not available with *--url*, with *--adopt*, or for Xen nodes.

virt-v2v runs under a user id of its own, without privileges or network. It sees the host's programs and the guest's disks; over HTTPS also the caller's other uploads.
It takes about 2 GiB of memory, and 1 GiB in /var/lib/domus. Its results need temporary space as for *--import*, plus 1 GiB. So does a copy of each disk that is packed, a device, or not readable for all users.

- The guest must have been shut down cleanly, and have one operating system on unencrypted disks.
- Its NICs may get other names, so check its network configuration. At its first boot, a script of virt-v2v tries to install qemu-guest-agent.
- For Windows, virt-v2v needs rhsrvany.exe in /usr/share/virt-tools, which Debian 12 does not package, and the drivers as /usr/share/virtio-win/virtio-win.iso.

# FORMATS

*xl*
	*xl.cfg*(5) and xm files, with both disk syntaxes. Python beyond plain values is refused with its line, and so are xend's S-expressions. Disks are sorted by
	drive letter: a comes first, whether the prefix is hd, sd or xvd. The first four disks of an HVM guest are attached to IDE (six to SATA with hdtype="ahci"), sd disks to SCSI, and all others
	to virtio. Under QEMU a paravirtual guest needs a kernel that runs without Xen, or a boot loader on its disk.

*libvirt*
	The network "default" becomes the bridge virbr0. The host CPU (host-passthrough, host-model) is replaced by the cluster's model, and a machine version by the
	cluster's version. The machine defaults to pc. Secure Boot is on only if the file shows that the firmware has keys. A disk of type volume is looked up in the Domus pool of the same name.

*proxmox*
	/etc/pve/qemu-server/_NUMBER_.conf, without its snapshots. Domus does not read storage.cfg. It looks for local, local-lvm and local-zfs in their default locations, for
	other files below /mnt/pve, and for other volumes in the volume group or Domus pool that has the storage's name. The default boot order is disk, CD, network.

*vmx*, *ovf*
	SCSI and NVMe disks are attached to SATA, and NICs of an unknown model become e1000, because such guests seldom have virtio drivers. ESXi's _NAME_-flat.vmdk is found through
	its descriptor. Merge a split disk with *qemu-img convert* first. For an appliance with several sizes, the default size is used.
	OVF versions 0.9, 1 and 2 are supported, including the oVirt and VirtualBox extensions for CPUs, buses and MAC addresses.

A guest gets *hyperv* if its file names Windows as the system, or has viridian or Hyper-V features.

# EXPORT

*domus guest export* refers to volumes by their paths on the node. For vmx and ovf, and for pools on storage servers, it prints the *image export* commands that create the files.
Proxmox accepts a file only in one of its storages, so the export prints the command for that too.
The command parses its own output, and reports each key that does not survive the round trip.

# PACEMAKER

*domus import pacemaker* _FILE_ [_DIRECTORY_] converts Pacemaker's configuration (CIB), as printed by *cibadmin -Q*. _FILE_ may be *-* for standard input. It is limited to 16 MiB, and must have no DOCTYPE.
The command needs no cluster and changes none.

It prints a definition for each VirtualDomain resource (for QEMU) and Xen resource (for Xen), the rules, the commands that set everything up, and
a list by id of what differs or has no equivalent. In JSON these are *guests*, *rules*, *commands* and *differences*.
With _DIRECTORY_, it writes _NAME_.json and *rules* there. If one of these files exists, none is written (exit code 4).

Run the command on a node of the old cluster, so that it can read the file that _config_ or _xmfile_ names, as *guest define* does.
Without that file, sizes come from the utilization attributes, and the list names each size that is a guess. Where the CIB sets
nothing, the Domus defaults apply. A fence parameter that may be a secret is printed as _KEY_=@_FILE_, never with its value.

```
Pacemaker                             Domus

location, symmetric-cluster           prefer, forbid
colocation                            together, apart
mandatory order of starts             order
group                                 together and order
priority, resource-stickiness         priority, stick
migration-limit                       migrate at most N per node
migration-threshold, failure-timeout  restart_max, restart_window_s
shutdown_timeout, timeout of stop     stop_timeout_s
node attributes, standby              node set, node drain
other utilization than sizes          node set, resources
target-role                           guest start, or no such line
stonith resource                      fence set
```

# SEE ALSO

*domus*(8), *domus-guest*(5), *domus-rules*(5), *domus-storage*(7), *domus-hypervisor*(7)
