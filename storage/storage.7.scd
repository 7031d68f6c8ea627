domus-storage(7)

# NAME

domus-storage - pools, volumes, snapshots and images, and their safety guarantees

# DESCRIPTION

A *volume* is a guest's disk. It is stored in a *pool*, which is storage that some or all nodes can reach. The cluster decides which node may
use a volume, and records that in the ledger (the replicated cluster database). A node opens a volume only with a *ticket*: an ownership token that names
the node and the *epoch* (generation number) of the grant.

Each kind of pool has a page of its own:

[[ *Kind*
:< *Storage*
:< *Page*
|  dir
:< a directory, local or on NFS
:< *domus-directories*(7)
|  lvm
:< a volume group on shared disks
:< *domus-lvm*(7)
|  nbd, iscsi
:< the disks of a server
:< *domus-servers*(7)
|  drbd
:< two hosts' own disks, replicated
:< *domus-copies*(7)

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
:< Yes. A node does not mistake a bare mount point for the pool; see *domus-directories*(7).
|  The file server does not answer
:< Yes. Guests wait, or get errors and are paused. Requests to the pool time out.
|  The server acknowledges writes that it has not stored (NFS export with *async*)
:< *No.* A server crash loses data that guests consider stored.

# LIMITS

Pools do not replace fencing: only a fence device stops *another* node that is still writing. A pool supports about 1,000 volumes, so use
several pools for more. On file systems without preallocation, creating a volume takes as long as writing it.

# SEE ALSO

*domus*(8), *domus-migration*(7), *domus-backup*(7)
