domus-formats(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-formats - guests from Xen, libvirt, Proxmox and VMware, and back

# SYNOPSIS

```
domus guest define /etc/xen/web1.cfg --dry-run
domus guest define /etc/xen/web1.cfg --adopt
virsh dumpxml db | domus guest define - --import --pool fast
domus guest create router.ova --import --bridge WAN=br0,LAN=br1
domus guest export web1 --format libvirt > web1.xml
```

# DESCRIPTION

*domus guest define* and *create* recognise a file by its content. It may be in UTF-8, UTF-16, the encoding that a .vmx or XML file names, or Windows-1252, with any line ends.
*Stop the guest in the other program first*, and keep that program from starting it again: Domus cannot see it there.

Each setting that is left out or changed is named with its line on standard error. Warnings come first: they change what the guest will see, such as a disk's controller
or a MAC address. The other program's bookkeeping is only counted. With *define --json* all of these are the result's *notes*, with *warning* or *minor*.
An element that is left out stands for all within it. Passwords are not repeated. Where a file does not say what follows a crash or how disks are cached,
the defaults of Domus hold. Containers and guests for other CPUs than x86 are refused.

A file may have 1 MiB (JSON: 64 KiB), 10,000 values, 32 levels and 256 devices; a .vmx or .conf 10,000 lines; an .ova 1,000 members.

A file can name any file of the node as a disk or a kernel, so look at a stranger's file with *--dry-run* first. OVF can name only files beside itself.

# OPTIONS

*--dry-run*
	Prints the definition and what would become of each disk. With *--json* the result is {format, definition, sources, notes}.

*--adopt*
	Disks become volumes as they are. A logical volume of a pool's group, and _NAME_.raw or _NAME_.qcow2 in a pool's folder, keep their names. Another raw or qcow2
	file on the file system of the pool's folder gets a hard link there: remove its old name when the guest works. ISO files are copied.

*--import*
	Disks are copied, as by *image import*. A block device or a member of an .ova needs room for a second copy meanwhile: in the pool's folder, or else in
	$TMPDIR or /var/tmp. With *--adopt* too, only those disks are copied that cannot be adopted.

*--pool* _POOL_
	Takes the new volumes, which are named after the guest and the file. The default is the pool "default".

*--name* _NAME_
	Replaces the name. The uuid and the addresses of the cards stay.

*--bridge* _BRIDGE_|_OLD_=_NEW_,...
	Gives the bridge of all cards, or of those on the bridge or network _OLD_.

*--machine* _NAME_
	Chooses one of several machines in an OVF, by its id or name.

*--verbose*
	Also lists the minor settings that are left out.

A disk that is a volume already needs no option, and neither does one that an earlier *define* has brought for this guest. A disk that is not at its path is looked
for beside the file. A missing disk is an error; a missing ISO leaves its drive empty. After a failure or Ctrl-C the new volumes and links are gone again.
Snapshots, UEFI variables and the keys of a TPM are not taken over.

# FORMATS

*xl*
	*xl.cfg*(5) and the files of xm, with both forms of disks. Python beyond plain values is refused with its line, and so are xend's S-expressions. Disks are sorted by
	their places: hda, sda and xvda are the first. The first four disks of an HVM guest come to IDE (six to SATA with hdtype="ahci"), sd disks to SCSI, and all others
	to virtio. A paravirtual guest needs a kernel that runs without Xen, or a boot loader on its disk.

*libvirt*
	The network "default" is the bridge virbr0. The host's processor (host-passthrough, host-model) gives way to the cluster's model, and a machine's version to the
	cluster's. Without a machine it is pc. Secure Boot is on only if the file shows that the firmware has keys. A disk of the type volume is looked for in our pool of the same name.

*proxmox*
	/etc/pve/qemu-server/_NUMBER_.conf without its snapshots. Domus does not read storage.cfg. It looks for local, local-lvm and local-zfs at their usual places, for
	other files below /mnt/pve, and for other volumes in the volume group or our pool that has the storage's name. Without a boot order the guest
	tries disk, CD and network.

*vmx*, *ovf*
	SCSI and NVMe disks come to SATA, and cards of an unknown model become e1000, since such guests seldom have virtio's drivers. ESXi's _NAME_-flat.vmdk is found by
	its descriptor; a disk in several parts must be joined with *qemu-img convert*. Of an appliance with several sizes the default one counts.
	OVF may be of version 0.9, 1 or 2; what oVirt and VirtualBox add about CPUs, buses and MAC addresses is read too.

# WRITING

*domus guest export* names volumes by their paths on the node. For vmx and ovf, and for pools on servers, it tells the *image export* commands that make the files.
Proxmox takes a file only in one of its storages, and the export names the command for that.
It reads its own output, and names each key that does not come back as it was.

# SEE ALSO

*domus*(8), *domus-storage*(7), *domus-hypervisor*(7)
