domus-storage(7)

# NAME

domus-storage - pools, volumes, snapshots and images, and their safety guarantees

# DESCRIPTION

A *volume* is a guest's disk. It is stored in a *pool*, which is storage that some or all nodes can reach. The cluster decides which node may
use a volume, and records that in the ledger (the replicated cluster database). A node opens a volume only with a *ticket*: an ownership token that names
the node and the *epoch* (generation number) of the grant.

A volume is in one of these states:

*not in use*
	No node may open it.
*private*
	Only its owner may open it. This is the normal state of a running guest's disk.
*shared*
	Its owner and the target of a running live migration may open it, or the nodes of several guests; see *SHARED VOLUMES*.

Of two tickets, the one with the higher epoch wins. A node that has seen a newer epoch of a volume refuses older ones.
A node with a stale ticket is denied access.

# VOLUMES

*domus volume create*
	Sizes are in bytes, or as in 512M, 10g, 10GB or 1.5T; all units are powers of 1024. A size must be a multiple of 4096, and a fractional size is rounded up to one.
	All space is allocated at once, unless *--sparse* is given. qcow2 has instant internal snapshots, and is slightly slower than raw, the default.

*domus volume clone*
	If the file system supports reflinks, source and clone share their blocks until one is written. A linked clone (*--thin*) stores only the differences, on any file system.
	On _lvm_, a snapshot inside an image can be cloned only while the volume has the size that it had at the snapshot.

*domus volume adopt*
	Registers an NBD export, an iSCSI LUN, or a file or logical volume that *pool check* reports as unknown to the ledger. The node on which you run the command first checks its size and format.
	Adopt only trusted disks, because an image can name other files as its backing file; use *image import* for all others. For replicated pools, see *domus-copies*(7).

*domus volume delete*
	A *failed* volume can be deleted even if its pool's directory is missing. If its file reappears, remove it by hand.
	For a volume that never became ready, Domus removes only incomplete data, because a complete disk of that name may belong to something else. Such a disk is kept, and *pool check* reports it.

*domus volume cancel*
	Removes the partial result. A disk that was completed at that very moment is kept, as with *volume delete*. In a directory both commands recognise such a copy as their own, and remove it, if the file system keeps times to the microsecond.

While an operation runs on a volume, its guest is not started or migrated; *domus why* shows what it is waiting for. If the node that runs the operation is lost, another
node restarts it. Operations that depend on a file on the lost node are not restarted, nor are snapshots, whose point in time has passed.

# MOVING VOLUMES

*guest disk move*, *volume move* and *pool drain* move volumes into a directory, LVM or DRBD pool. A volume keeps its name, and its guest's definition follows. The old volume is deleted afterwards, without being overwritten; an NBD or iSCSI disk is only forgotten.

A running guest copies its disk itself, and pauses for a moment at the end. The move does not end while the guest writes faster than the target or *--bandwidth* allows. Meanwhile:

- The guest cannot be migrated, changed, paused or rebooted, and gets no snapshot. Its backups and a drain of its node wait.
- A stop, a crash, a full target, a shutdown of its node, or a restart of that node's agent cancels the move. The guest keeps its old disk, and no failover waits.
- If its disk stops it, its state shows that only after the move.

The same holds while a running guest is cloned. A stopped guest does not start until its move has ended.

These volumes stay: those with snapshots or linked clones, those of templates, shared ones, and saved memory with its guest's disks. So do those of a guest that Pacemaker manages, since its file names the pool. ISOs, the TPM state, SCSI disks with *iothread=on* and a Xen guest's disks move only while their guests are stopped.

*plan* ignores a move in progress, during which the guest cannot migrate.

A linked clone becomes a full volume. On DRBD a volume becomes raw, and a running guest switches once both copies are good. On LVM it stays sparse only if it is qcow2 and its guest is stopped.

After a move the disk's next backup is full. Older backups restore into the new pool while the guest exists. *domus apply* refuses a site that still names the old pool.

Both volumes are kept in two cases. If the guest cannot open the new one, it is restarted with it, and the old one is outdated. After *ledger force* or *ledger import* during a move, the ledger may lack its end: see with *pool check* whether the old file still exists. If not, *volume forget* and *volume adopt* the new one, and attach it.

# SNAPSHOTS

A running guest's agent freezes its file systems for a snapshot; see CONSISTENT COPIES in *domus-guest*(5). A guest's snapshot includes its definition and all volumes that only this guest writes to. Shared volumes are skipped and reported.

A raw volume is copied in full. Its guest keeps running, but is not migrated until the copy is complete or cancelled (*volume cancel*). If the guest stops meanwhile, the snapshot fails.

*domus snapshot revert* restores a guest's definition and disks. Disks that were added after the snapshot are detached, and keep their data.
A snapshot from an earlier release has no definition; it reverts those of the guest's current disks that have this snapshot.

# IMAGES

*domus image import* refuses:

- an image that needs other files, or is encrypted, damaged or truncated;
- a web page;
- a file that has neither the format that its name implies nor a partition table.

The pool needs room for the image's allocated data, not for its virtual size. After a failed import, a new volume may reuse the name.

The node on which you run the command downloads a URL. A URL with a user name and password is refused, because it would appear in logs. Put them into /etc/domus/netrc on that node; see *domus-agentd*(8).
A token in the URL does appear in logs and in the ledger, so use a short-lived one. Use *--sha256* for downloads without TLS.

A name that ends in .iso, or *--format iso*, creates a raw volume that any number of guests may read and none may write. *--format raw* creates an ordinary disk instead.

Images are read by qemu-img in a bubblewrap sandbox. It runs as nobody (on NFS as uid 0, without root's privileges), without network, with access to that one file, a memory limit and
few system calls. Its output is written as a new volume, so nothing of the image's own format remains.

*domus image export* selects the format by the file's extension, ignoring case: .qcow2, .vmdk, .vhd, .vhdx, .vdi, or else raw. With .gz, .xz or .zst, the file is compressed.
Without *--format*, an extension that implies something else (.ova, .zip, .tar) is refused. The file must not exist, and appears only when it is complete.

# SHARED VOLUMES

A volume that was created or adopted with *--shared* can be in the definitions of several guests. They may run at the same time, on one node or on several, and may migrate:

```
domus volume create data 100G --shared
```

This is safe only if all these guests use a cluster file system (GFS2, OCFS2), or if all attach the volume *readonly*. Anything else destroys the data.
The file system must fence a failed guest by its own means, because Domus fences nodes, not guests.

A shared volume is raw. It can be resized, cloned, snapshotted or exported only while none of its guests runs.

All guests on a node use the volume under one ticket, which has the volume's own epoch. The last of them releases it. After the loss of a node,
its guests start elsewhere only when it is fenced or confirmed off, as always. A volume without *--shared* belongs to one guest, and never has two writers.

# POOL USAGE

*domus pool list* shows:

[[ SIZE, FREE
:< The size and free space of the underlying storage, including other uses. The first node that has the pool measures them every 30 s.
|  PROMISED
:< The space that all volumes and snapshots may grow to.
|  SHARED BY
:< The nodes that have the pool, by storage domain. "n1,n2 | n3" means that n3 has a separate directory at that path.

An event is logged when a pool is more than 80, 90 and 95 % full. While a node changes a volume group, *--json* shows that node ("lock"), since when it holds the lock, and which node waits for it.

# POOL IDENTITY

The same storage can have several names: a directory through a symbolic link or a second mount, and a volume group after a rename. With two pools on it, each disk would be two volumes, and
deleting one could destroy a running guest's disk. *domus pool create* therefore refuses storage that already belongs to a pool:

- A directory is identified by the file _.domus-pool_. Nodes write it when they open the pool, and *domus pool delete* removes it. A directory inside or above a pool's directory is refused too.
  File systems mounted below it count as other disks, and are not examined.
- A volume group is identified by its UUID, once all agents of the cluster support that.
- An iSCSI target is identified by its name, whatever the portal, and its disks by their serial numbers, whatever the target. _tgt_ and FreeBSD's _ctld_ assign the same default serial numbers on every server,
  so their default serial numbers are ignored. Disks that are added to a target later are recognized from the next start of an agent.
- *An NBD export has no identity.* A duplicate is detected only if the server address is identical. Make sure that no second pool uses another name or address of the server, and that the server does not export a disk twice.

If the directory is left over from a cluster that no longer exists, the refusal names the file. Remove that file to use the directory again. Never remove it to bypass any other refusal.

# STORAGE DOMAINS

A storage domain is the set of nodes that see the same directory or volume group. _.domus-pool_ holds a random number, which distinguishes a shared directory from each node's local storage and from the mount point of an unmounted share.
Do not copy the file to another node's local directory. Each agent reads it every 30 s, and every 5 to 10 s while the directory is missing. For a volume group, the agent uses the UUID. *domus pool list* shows the result.

A volume belongs to the storage domain where it was created, or where its guest first ran with it. Guests are started, migrated and planned only on nodes that reach their volumes.
A new volume is created in the directory that most nodes share. Domus does not know in advance whether a node reaches an NBD or iSCSI server.

# UNMOUNTED SHARES

A directory without _.domus-pool_ and without volumes may be a bare mount point. A node does not use it if it has found the pool there before, or if several other nodes share the pool. The node reports the pool
as missing, creates no volume in it, and checks again every 5 to 10 s. *domus status* shows an alarm meanwhile. Guests start as soon as the share is mounted.

If the directory is empty on purpose, as on a new disk, run *domus pool accept* _POOL_ on that node. If the pool has volumes, the command asks first, or needs *--yes*.
To undo that, stop the guests that use volumes there, move the volumes' files to the share, remove _.domus-pool_ from the directory, and mount the share.

*domus setup* mounts NFS with two options. With *bg*, systemd keeps retrying if the server boots after the hosts. With *x-systemd.before=domus-shares.service*, the share stays mounted at shutdown until the guests have left.
Setup also makes the mount point immutable (*chattr +i*). Do the same for shares that you mount yourself.

A _.domus-pool_ that is hidden under a mount makes the bare mount point look like a pool. Unmount the share once and remove that file.

# DIRECTORY POOLS (dir)

The directory may be local, or on a file system that all nodes mount at the same path (NFS, a cluster file system). It must exist.
The node on which you run *pool create* first tries what volumes need there: a durable write, a hard link, a lock, and modes that keep other accounts out. A refusal names the export or mount option.
Guests can be migrated or recovered only on nodes that share the directory.

The volume _NAME_ is the plain file _NAME.raw_ or _NAME.qcow2_ in the directory, according to its format. A file with the other extension is not the volume, and *pool check* reports it.
If such a file prevented the creation of a volume, deleting that volume leaves the file alone.

Volume names consist of letters, digits, dots, underscores and dashes, and begin with a letter or digit. Other files in the
directory are neither listed nor changed. Symbolic links are never followed.

qcow2 snapshots are internal. Each snapshot of a raw volume is a file _NAME@SNAPSHOT.raw_. It is a reflink on
file systems that support that (XFS, Btrfs), and a full copy on others. A snapshot of a running guest is always a full copy, and takes the whole size of the
volume, even a sparse one. QEMU writes it under the temporary name _.NAME@SNAPSHOT.domus-new_.

A new volume is written under a hidden name, and gets its own name only when it is complete and on disk. It never replaces another file. If the disk is full, nothing is left behind.
If the node dies meanwhile, a file _.NAME.ID.domus-new_ may remain, with 16 characters for ID. That file is not a volume; after a day, the next volume creation in this directory removes it.

Deleting a volume removes its file, if no guest refers to it. A missing directory is an error, and does not count as a deleted volume.

## NFS

NFS 3, 4.1 and 4.2 work; only 4.2 passes a guest's trims on. Export the share with *rw*, *no\_root\_squash* and *sync*, and mount it *hard*.

An NFS 4.2 server checks a file's mode at each trim, and each QEMU runs under an account of its own. So Domus gives the pool's directory to root with mode 0700, and then its volumes the mode 0666. It closes the directory again if somebody opens it. A volume with a second hard link keeps its mode.

An NFS 4 server may delegate an open file to a node, and would keep it from others for a whole lease after that node's loss. So a second after a guest has started or changed, and every ten minutes, the next node sets the access time of its volumes, which recalls such delegations.

Each node tries the directory every 30 s. *domus status* and the events name what is wrong, and on which nodes:

[[ *The server*
:< *Guests*
|  reboots, or does not answer
:< wait in their reads and writes, and go on when it is back
|  is full
:< pause at a write that needs space, and go on when 16 MiB are free
|  is read-only, refuses root, or has stopped exporting the share
:< pause at their next error, and go on when their files take writes again
|  exports the share with other file handles
:< are restarted, since no open file survives that. Each node first mounts the share again, with the same options

## Locks

QEMU locks the files that it has open. A file server keeps a lost node's locks: NFS 4 until that node's lease expires, by default after 90 s, and NFS 3 until the node is back.

After a fence device's proof, the node's reboot or its guard's expiry, a guest that meets such locks starts without its own, and takes them once they are free. *domus guest show* and *domus check* report that meanwhile. Backups, snapshots and copies of its disks pass them too.
After *domus node confirm-off* the guest waits for the locks, as *domus why* shows: they are the last defence if that node still runs.

# LVM POOLS (lvm)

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

## Multipath

A disk with several paths needs _multipathd_ (package _multipath-tools_) on each node. *multipath -ll* must show the disk there before you create the group on
_/dev/mapper/NAME_. Guests do not notice when a path fails or returns. A permanently removed path counts as failed until the agent restarts.

When all paths have failed, guests wait as long as *no_path_retry* in _/etc/multipath.conf_ specifies. Set it to a number, such as 12 (one minute). With *queue*, such a node cannot
release its volumes until it is off, because queued writes could still reach the disk.

## Persistent reservations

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

## Tags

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

# NBD AND ISCSI POOLS (nbd, iscsi)

The pool is a storage server, and its volumes are the server's disks. QEMU opens them directly, so the nodes need no device, daemon or configuration.

```
domus pool create far --nbd 10.0.0.7                # its exports
domus volume adopt far/web1
domus pool create san --iscsi 10.0.0.8/iqn.2026-01.org.example:disks
domus volume adopt san/lun1                         # its LUNs: lun0, lun1 ...
```

Disks are created, resized and deleted on the server, not by the cluster. *domus volume adopt* registers a disk with its current size, and *forget* unregisters it without changing anything on
the server. After a resize, forget the volume and adopt it again. These volumes are raw, and can be exported or cloned to other pools. They do not support snapshots.

An NBD server must list its exports, and allow several clients at once (_qemu-nbd --shared=0_), because a migrating guest has two. Each client must see the writes of all others;
one server process per disk ensures that. Exports whose names are not valid volume names are not shown.

If the NBD server fails, guests wait for a minute and then pause with an I/O error. They retry every 30 seconds, and resume when the server is back. They also retry after the server runs out of space.

For iSCSI, each node needs the package _qemu-block-extra_. A guest uses the initiator name _iqn.2008-11.org.linux-kvm:UUID_ on every node. The tools that inspect and copy disks use
_iqn.2008-11.org.linux-kvm_. LUNs are scanned from 0 until sixteen in a row are missing. If the target fails, guests wait until it is back.

If the server requires authentication, install the credentials on each node *before* you create the pool, in files that only root can read. The cluster does not distribute them, and the ledger does not store them:

```
install -d -m 700 /etc/domus/pools/san /etc/domus/pools/far
cd /etc/domus/pools/san                             # iSCSI with CHAP:
echo domus >user
(umask 077; read -rs secret; printf %s "$secret" >password)
cd /etc/domus/pools/far                             # NBD with TLS:
install -m 600 ~/ca-cert.pem ~/client-cert.pem ~/client-key.pem .
```

- *iscsi*: _user_ and _password_; the password has no trailing newline. Only the node authenticates (one-way CHAP), and the traffic is not encrypted.
- *nbd*: _ca-cert.pem_, plus _client-cert.pem_ and _client-key.pem_ if the server requires them. Alternatively use _keys.psk_, with a line USER:KEY from *psktool*(1) for the user _qemu_. All traffic is encrypted. The server's certificate must contain
  the name or address that the pool uses.

If the credentials directory exists, it must be complete and secure. If a file is missing, or a user other than root could read a secret or change anything, the node does not use the pool, and reports the file.
New files apply to guests that start or migrate afterwards.

Without authentication, any host that reaches the server can write to its disks. Use a dedicated network, or restrict the server to the nodes' addresses.

A write that was in flight when a guest's process exited could reach the server later, and overwrite newer data. The node therefore destroys the process's remaining connections before it
reports the exit. That needs _CONFIG_INET_DIAG_DESTROY_, which Debian's kernel has. Without it, the node waits until the connections close by themselves, which can take minutes; the agent's log names the server.

*These pools provide no I/O fencing.* Unmapping has no effect: a process that has a disk open keeps it. Only the tickets, and after the loss of a node
the proof that it is off, prevent two nodes from writing to one disk.

# DATA SAFETY

[[ *Situation*
:< *Is the data safe?*
|  An agent exits, crashes or is upgraded
:< Yes. Guests and their disks keep running, and the next agent takes over the same tickets.
|  A migration fails at any point
:< Yes. The guest runs on the source or on the target; the other instance can never resume.
|  A node crashes or loses power
:< Yes. Its guests start elsewhere after it is fenced or confirmed off. Unflushed writes are lost, as on any
   computer that loses power.
|  A node is isolated from the others but still reaches the directory
:< Yes, as long as guests are recovered only after that node is fenced or confirmed off. A *dir*, *nbd* or *iscsi* pool
   cannot lock a node out by itself.
|  An agent or lvm is killed while it changes a volume group
:< Yes. lvm writes its metadata atomically, and the next agent restarts the unfinished operation.
|  Guests share a volume (*--shared*)
:< Only with a cluster file system in all of them.
|  An operator confirms a running node as off
:< *No.* Two nodes may write to the same file. Nothing in the pool prevents that.
|  The directory is not mounted on one node
:< Yes. A node does not mistake a bare mount point for the pool; see *UNMOUNTED SHARES*.
|  The file server does not answer
:< Yes. Guests wait, or get errors and are paused. Requests to the pool time out.
|  The server acknowledges writes that it has not stored (NFS export with *async*)
:< *No.* A server crash loses data that guests consider stored.

# LIMITS

Pools do not replace fencing: only a fence device stops *another* node that is still writing. A pool supports about 1,000 volumes, so use
several pools for more. On file systems without preallocation, creating a volume takes as long as writing it.

# SEE ALSO

*domus*(8), *domus-migration*(7); *domus-copies*(7) for *drbd* pools
