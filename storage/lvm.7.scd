domus-lvm(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-lvm - pools in a volume group on shared disks

# DESCRIPTION

The pool is an LVM volume group on disks that all nodes reach (a SAN LUN, iSCSI, a shared SAS enclosure). Its volumes are linear
logical volumes. Create the group once, on one node, and then the pool:

```
vgcreate vg0 /dev/disk/by-id/wwn-...
domus pool create fast --lvm vg0
```

Each node needs the package _lvm2_. Nodes do not auto-activate these volumes at boot. Output settings in _lvm.conf_ do not matter, but device filters do: a node
whose filter or devices file excludes a disk does not see the group.

*While the cluster runs, no other tool may change the group* (_lvcreate_, _lvextend_, _vgextend_ ...). Nodes do not see each other's LVM locks, so one
would overwrite another's changes. Read-only commands (_lvs_, _vgs_) are safe. To change the group by hand, check with *domus volume list* that no volume of the pool is being created,
deleted or changed, and make sure that nobody requests that meanwhile.

The nodes serialize their own changes: a node holds the cluster's lock on the pool while lvm writes. If that node is lost, requests to the pool wait until it is fenced or confirmed off.

If _lvmlockd_ manages the group, Domus uses it. Each volume is then activated exclusively, or shared while its guest migrates, and other tools may
change the group at any time.

A volume is mapped only on the node that has its ticket, as _/dev/domus/POOL/VOLUME_; _lvs_ shows it as active there. The host does not scan
its contents, so file systems and volume groups that a guest creates stay private to the guest.

When the ticket is released, the volume is unmapped. A process that still has it open is cut off: its writes fail, and none reaches the disks.
The helper _domus-dm_ does this for the agent. Three or more of its processes run for each pool, so that one is always ready.

Twice a minute, each node checks for manually activated volumes of the group, and for disks with failed paths. *domus events* shows when such a condition begins and ends.

lvm reserves names that begin with _snapshot_ or _pvmove_, and names that contain one of its own suffixes, such as \_tmeta. Domus refuses them.

*Raw* volumes are fully allocated. A new one is zeroed, so that no guest sees another guest's deleted data. This is fast on disks that offload zeroing, and takes as long as a full write on others.

*Sparse* volumes are qcow2 images on a logical volume that starts at an eighth of the size (64 MiB to 1 GiB). It grows by the same amount whenever the guest has filled half of the last increment.
Linked clones are such images too. Their base is mapped wherever one of them is used, and never changes.
LVM's own thin pools and snapshots are not used, because they can be active on only one node, which would tie all their volumes to that node.

qcow2 snapshots are internal, and can be taken while the guest runs. Each snapshot of a raw volume is a full copy, the logical volume _VOLUME+SNAPSHOT_. QEMU makes the copy if the guest runs.
Until the copy is complete, it has the tag _domus.old-from=0_ and does not count as a snapshot.

# MULTIPATH

A disk with several paths needs _multipathd_ (package _multipath-tools_) on each node. *multipath -ll* must show the disk there before you create the group on
_/dev/mapper/NAME_. Guests do not notice when a path fails or returns. A permanently removed path counts as failed until the agent restarts.

When all paths have failed, guests wait as long as *no_path_retry* in _/etc/multipath.conf_ specifies. Set it to a number, such as 12 (one minute). With *queue*, such a node cannot
release its volumes until it is off, because queued writes could still reach the disk.

# PERSISTENT RESERVATIONS

With *--reservations*, the disks themselves lock nodes out, using SCSI-3 persistent reservations. The disks must support them, and the nodes need the package _sg3-utils_ and a _nodeid_ below 65536 in _corosync.conf_.

A node registers a new reservation key at each boot. Stale keys of previous boots are removed before a volume is used. Their pending writes are aborted, if the disk supports that
(PREEMPT AND ABORT). A node that was confirmed off by mistake therefore cannot write to any volume, or to the group's metadata.
This is an extra safeguard, not a substitute for fencing: recovery still waits for a fence device or an operator.

With multipath, each path needs the key, including a path that was down when the node registered it. multipathd registers the key before it uses such a path, if
_/etc/multipath.conf_ on each node has this setting. Without it, the volumes cannot be used.

```
defaults {
	reservation_key file
}
```

# TAGS

Each logical volume carries the cluster's metadata as tags, for _lvs -o +tags_ and for recovery after the loss of the ledger:

[[ *Tag*
:< *Meaning*
|  _domus.size=BYTES_
:< the size that the guest sees; the group's extents (4 MiB) may make the logical volume slightly larger
|  _domus.format=qcow2_
:< the volume is a qcow2 image
|  _domus.base=VOLUME_
:< the volume is a linked clone of that one
|  _domus.owner=NODE:EPOCH_
:< the id of the last owner, and the epoch; written once the volume has been mapped for 20 s
|  _domus.stamp=NUMBER_
:< identifies the copy or import that created it, so that a cancelled one deletes only its own volume
|  _domus.old-from=SECTOR_
:< the volume is still being created or grown; no guest sees the data after that sector

# SEE ALSO

*domus*(8), *domus-storage*(7), *lvm*(8)
