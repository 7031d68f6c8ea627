domus-xen(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-xen - run guests as domUs on Xen hosts

# DESCRIPTION

A host that boots Xen and has the package _domus-xen_ is a node like any other. Xen and KVM nodes can be in one cluster and share pools. Each guest runs only on nodes of its own hypervisor; *plan*, *capacity* and recovery know that.

The agent chooses its driver when it starts. It stays with QEMU while guests of QEMU run on the host. It does not start if Xen guests may run and _domus-xen_ is missing.

# SETTING UP A HOST

. Install _domus-xen_. That brings the hypervisor.
. Give dom0 a fixed size: add *dom0_mem=2G,max:2G* to GRUB_CMDLINE_XEN_DEFAULT in _/etc/default/grub.d/xen.cfg_, and run *update-grub*. Domus never shrinks dom0.
. Reboot into Xen, and run *domus setup*. Where corosync runs already, use *domus cluster init* and *cluster join*.

Debian's service _xendomains_ saves all domains at shutdown and restores them at boot, so it could run a guest a second time. *setup* turns that off in _/etc/default/xendomains_. *domus check* reports it. *check* and *guest define* also name a guest's file in _/etc/xen/auto_ of the node on which they run.

# GUESTS

If all nodes run Xen, new guests get it. In a mixed cluster, give *--hypervisor xen* to *guest define*, and *hypervisor=xen* to *guest install*.

A guest of *xl* that may be stopped:

```
xl shutdown -w web1
rm -f /etc/xen/auto/web1.cfg
domus pool create default --lvm vg0
domus guest define /etc/xen/web1.cfg --adopt --hypervisor xen
domus guest start web1
```

Remove that link on every host, or xendomains starts a second copy at boot. The definition keeps the type and the names of the disks; a file without *type* gives a PV guest, as with *xl*. A kernel from the host must be on each node, under the same path. A file of VMware, Proxmox or KVM gives an HVM guest, and so does *guest install*.

These keys of *domus-guest*(5) are for Xen:

*hypervisor*
	*xen* or *qemu*. A definition without it keeps the guest's hypervisor.

*type*
	*pvh*, *pv* or *hvm*. The default is *pvh* with a *kernel*, else *hvm*. Without a *kernel*, a PV or PVH guest boots its own by _grub-xen-host_, and needs _/boot/grub/grub.cfg_. pygrub is not used, since it reads the guest's disk in dom0.

*vdev*, of a disk
	Its name in the guest, such as xvda1 or hda. The default for disk0 is xvda. The CD drives of an HVM guest count down from xvdd; an empty one is left out.

*tsc_mode*
	*default*, *native* or *emulated*; see *xen-tscmode*(7).

A reboot creates a new domain, which runs only while its node has quorum. A read-only disk of an HVM guest cannot be IDE, so disk0 to disk3 become xvdw to xvdz then, and need Xen's driver in the guest.

# DOMAINS OF OTHER TOOLS

Domus leaves a domain alone that it has not started. Its memory does not count for guests, and *domus check* names it. While it exists, a guest with the same name starts on no node. If its host is lost, that holds until the host is fenced, confirmed off, or back.

*domus guest adopt* _DOMAIN_, run on its host, takes over a domain of *xl* without a reboot. It defines the guest from Xen's own configuration, adopts its volumes, and ends the *xl* process that would restart it. If that fails, the domain keeps running under *xl*, and the command can be run again.

- Each disk must be a linear logical volume in a pool. Otherwise the command prints how to stop, define and start the guest.
- The domain must have no devices of the host, frame buffer or 9pfs, and no medium in a CD drive.
- libvirt's domains are refused. Remove a Pacemaker resource for the domain first, without stopping it.

Until its next reboot or migration, an adopted guest cannot be backed up while it runs, and *guest reset* is refused. An adopted HVM guest must reboot before it can migrate or be saved; until then it keeps the VNC port that *xl* gave it.

# WHAT EACH HYPERVISOR CAN DO

[[
:[ *QEMU*
:[ *Xen*
|  Failover by fence device or guard
:  yes
:  yes
|  Live migration, encrypted
:  yes
:  PVH and HVM
|  Migration with disks, in several streams, or of a paused guest
:  yes
:  no
|  Hot changes of memory, vCPUs, disks and NICs
:  yes
:  yes; media at the next start
|  Saved memory
:  yes
:  yes; a paused guest runs for a moment
|  Backups and snapshots
:  yes
:  backups read whole disks; snapshots of stopped guests
|  Raw files, LVM, DRBD
:  yes
:  yes
|  qcow2, NBD, iSCSI
:  yes
:  no
|  Console, *top*
:  yes
:  yes
|  VNC, cloud-init, *hyperv*
:  yes
:  HVM
|  Screenshots, *send-key*
:  yes
:  no
|  UEFI, TPM, CPU models, guest agent, watchdog, limits of disks and NICs
:  yes
:  no

A definition with a key that Xen lacks is refused, and the message names the key.

# MIGRATION

Xen sends the whole memory, then what has changed in at most five passes, and stops the guest for the rest. So there is no limit on the downtime, and a low *--bandwidth* lengthens it. The guest also stays stopped while the target sets up its devices; if that hangs, the migration times out and the guest resumes at the source. The target needs the same or a newer Xen, and every CPU feature of the source; *node show* lists them as bits of the *hw_caps* of *xl info*.

Debian's Xen cannot migrate PV guests. *migrate*, *plan* and *drain* say so; *node shutdown --stop* shuts such a guest down instead. Most Linux guests run unchanged with *type=pvh*.

# BACKUPS

A running guest is read from device-mapper snapshots of all its disks, taken at one moment. The backup is crash-consistent. It reads all of each disk, and stores what has changed.

The snapshots keep what the guest overwrites meanwhile in _/var/tmp_ of its node. They reserve the disks' size there, but at most a quarter of the free space. If the guest writes more, the backup fails and the guest goes on. During a backup the disks take no discards; a Linux guest that tries one stops using them until it reboots or migrates.

# SAFETY

Neither a pause nor Xen's destroy ends a guest's writes. So each disk reaches Xen through a device-mapper device, _domus-xen-UUID-SLOT_. Domus suspends it to wait for the last write: before a guest counts as stopped, before a migration ends, and when the guard (watchdog self-fencing) pauses the guests. A file lies on a loop device with direct I/O.

The guard needs the board's watchdog, with its driver in dom0. _xen_wdt_ counts as softdog, since a hung Xen stops it. If a write does not end, the watchdog resets the host.

If its storage fails or is full, a Xen guest gets I/O errors; it is not paused. Xen takes no locks on image files, so nothing protects a guest from a wrong *node confirm-off*. The device model of an HVM guest runs as root in dom0. If it dies, the guest counts as crashed.

# FILES

_/run/domus/guests/UUID.log_
	libxl's warnings and errors for a running guest.

# SEE ALSO

*domus-guest*(5), *domus-formats*(7), *domus-guard*(7), *domus-hypervisor*(7)
