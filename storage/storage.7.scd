domus-storage(7)

# NAME

domus-storage - pools and volumes of Domus, and what is safe when

# DESCRIPTION

A *volume* is a disk of a guest. It lies in a *pool*, a place that some or all nodes of the cluster can reach. Who may
use a volume is decided by the cluster and written in its ledger; a node opens a volume only with a *ticket* that names
the node and the *epoch* of the grant.

A volume is one of:

*not in use*
	no node may open it;
*private*
	its owner may, and no other node: the normal state of a running guest's disk;
*shared*
	its owner and the target of a live migration may, while that lasts; or several guests, see below.

Of two tickets the one with the higher epoch wins. A node that has seen a newer epoch of a volume refuses older ones, and
one that comes late finds that it is no longer the owner.

# VOLUMES OF SEVERAL GUESTS

A volume that was made, or adopted, with *--shared* can stand in the definitions of several guests, which may run at the same time, on one node or on several, and migrate:

```
domus volume create data 100G --shared
```

This is safe only with a file system that keeps its users apart (GFS2, OCFS2) in all these guests, or if all of them have it *readonly*; everything else destroys the data.
That file system has to cut off a guest that it has lost, by means of its own: the cluster fences nodes, not guests.

All guests of a node have such a volume by the same ticket, whose epoch is the volume's own, and the last one of them gives it back. After the loss of a node nothing is
different: its guests start elsewhere only when it is proven off. What was not made so belongs to one guest, and has never two writers.

# ONE PLACE, ONE POOL

A place can be reached by several names: a folder by a link or a second mount, a volume group by a new name. Two pools there would have two volumes of each disk, and
one that is deleted may be what a guest runs with. So a place says that it is a pool's, and *domus pool create* refuses it:

- A folder has the file _.domus-pool_. Nodes write it when they open the pool, and *domus pool delete* takes it away. A folder in a pool's, or around one, is refused too; what is
  mounted below is another disk, and is not looked at.
- A volume group is known by its UUID, as soon as all agents of the cluster know how to keep that.
- An iSCSI target is known by its name, whatever portal leads there, and its disks by their serial numbers, whatever target they are in. _tgt_ and FreeBSD's _ctld_ number the disks of each server alike:
  such a number counts only if you have given the disk one of its own. Disks that a target gets later are known from the next start of an agent on.
- *An NBD export has no identity.* Only the same server address is refused: see that no other name or address of the server is in a second pool, and that it does not export a disk twice.

A folder may have been left by a cluster that is no more. The refusal names the file then; remove that file, and the folder can be a pool again. Remove it in no other case.

The same file holds a random number, by which the cluster tells one folder that nodes share from a folder of each node's own disk, or from the empty mount point of a share that is
not mounted. Each agent reads it every 30 s, and every 5 to 10 s while the folder is missing; of a volume group it takes the UUID. *domus pool list* shows the result. A volume lies where it
was made, or where its guest has first run with it. Guests are started, migrated and foretold only on nodes that reach their volumes, and a new volume is made in the folder that most nodes
share. Do not copy the file to another node's own folder. Whether a node reaches an NBD or iSCSI server is not known beforehand.

# BARE MOUNT POINTS

A node does not use a directory without _.domus-pool_ and without volumes if it has found the pool there before, or if several other nodes share the pool. It reports that the pool
is not there, creates no volume in it, and looks again every 5 to 10 s. *domus status* has an alarm meanwhile. Guests start as soon as the share is mounted.

If the directory is empty on purpose, as on a new disk, run *domus pool accept* _POOL_ on that node. If the pool has volumes, it asks first, or needs *--yes*.
To undo that, stop the guests that use volumes there, move the volumes' files to the share, remove _.domus-pool_ from the directory, and mount the share.

*domus setup* mounts NFS with the option *bg*, so that systemd keeps trying when the server boots after the hosts, and with *x-systemd.before=domus-shares.service*, so that the share stays until the guests have left at a shutdown. It also makes the mount point immutable (*chattr +i*). Do the same
for a share that you have mounted yourself. A _.domus-pool_ that lies hidden under a mount makes the bare mount point look like a pool: unmount the share once and remove that file.

# POOLS OF THE KIND dir

The volume _NAME_ is the plain file _NAME.raw_ or _NAME.qcow2_ in the pool's folder, by its format; a file with the other ending is not the volume, and *pool check* names it as
strange. A volume that could not be made because such a file was there already leaves that file alone when it is deleted. The folder may be local, or on a file system that
all nodes mount at the same path (NFS, a cluster file system). Guests can only be moved between, or recovered on, nodes
that share the folder.

QEMU locks the files that it has open. An NFSv4 server keeps the locks of a node that was lost until that node's lease is over, which is 90 seconds by default. A guest that
is started elsewhere waits for that, and *domus why* says so. The locks are never switched off: they are the last defence if somebody has confirmed a node off that is not. To wait less,
give the server a shorter lease in _/etc/nfs.conf_, and start it anew:

```
[nfsd]
lease-time=15
grace-time=15
```

Names of volumes have letters, digits, dot, underscore and dash, and begin with a letter or digit. Other files in the
folder are neither listed nor touched; a symbolic link is never followed.

Snapshots of a qcow2 are within it. Of a raw volume each is a file _NAME@SNAPSHOT.raw_, which shares its blocks with the volume on
file systems that can do that (XFS, Btrfs), and is a full copy on others. One that is taken while the guest runs is always a full copy, and takes the whole size of the
volume, even of a sparse one: QEMU makes it, at first under the name _.NAME@SNAPSHOT.domus-new_.

_Create_ allocates the whole size at once, unless it is to be sparse. The file is made under a hidden name and appears under its own name
only when it is complete and on the disk; it never replaces another. If the disk is full, nothing is left. If the node
dies meanwhile, a file called _.NAME.\*.domus-new_ may be left; it is no volume, and the next creation in this folder
after a day removes it.

Images are read by qemu-img in a box of its own (bubblewrap): as nobody (on NFS with the uid 0, but without root's powers), without network, with that one file, a limit on memory and
few system calls; what it makes is written as a new volume, so that nothing of the image's own format is left.

_Delete_ removes the file if no guest names it. A folder that is missing is an error, not a deleted volume.

# POOLS OF THE KIND lvm

The pool is an LVM volume group on disks that all nodes reach (a LUN of a SAN, iSCSI, a shared SAS box); its volumes are linear
logical volumes. Make the group once, on one node, and then the pool:

```
vgcreate vg0 /dev/disk/by-id/wwn-...
domus pool create fast --lvm vg0
```

Each node needs the package _lvm2_. No node activates these volumes by itself when it starts. How _lvm.conf_ has things printed does not matter. Which disks lvm may see does: a node
whose filter or devices file leaves one out does not see the group.

*While the cluster runs no other tool may change the group* (_lvcreate_, _lvextend_, _vgextend_ ...): nodes do not see each other's locks, and one
would undo what another one writes. To look (_lvs_, _vgs_) does no harm. To change it by hand, see that no volume of the pool is being created,
deleted or changed (*domus volume list*), and let nobody order such a thing meanwhile. Among themselves the nodes take turns: one at a time holds the
cluster's lock of the pool, for as long as lvm writes. If that node is lost, orders to the pool wait until it is proven off.

A group that _lvmlockd_ manages is used through it: each volume is activated exclusively, or shared while its guest migrates, and other tools may
change the group at any time.

A volume is mapped only on the node that has the ticket for it, as _/dev/domus/POOL/VOLUME_; _lvs_ shows it as active there. Nothing on the host looks
at what is on it: file systems and volume groups that a guest has made are the guest's.

When a ticket ends, the volume is unmapped. A process that still has it open then is cut off: its writes fail, and none of them reaches the disks.
_domus-dm_ does that for the agent. Three or more processes of that name run for each pool, so that one is ready at any time.

Each node looks twice a minute for volumes of the group that somebody has activated by hand, and for disks with lost paths; *domus events* tells when
that begins and when it is over.

A disk with several paths needs _multipathd_ (package _multipath-tools_) on each node. *multipath -ll* has to show it there before the group is made, on
_/dev/mapper/NAME_. Guests do not notice that a path is lost or comes back. One that was taken away for good counts as lost until the agent starts anew.
When all paths are lost guests wait as long as *no_path_retry* in _/etc/multipath.conf_ says; give it a number, such as 12 (one minute). With *queue* a volume cannot be
taken from such a node before it is off, since writes that wait could still reach the disk.

With *--reservations* the disks themselves keep nodes out (SCSI-3 persistent reservations; package _sg3-utils_): each life of a node has a key there,
and before a volume is used the keys of all lives that are over are taken away. Writes of such a life that the disk has not carried out yet are aborted, if the disk can do that
(PREEMPT AND ABORT). So a node that somebody has confirmed off by mistake cannot write to any volume,
nor to the group's metadata. In _corosync.conf_ the nodes need a _nodeid_ below 65536 for that. It is an extra cut, not a proof: guests are recovered when a fence device or a person says so, as ever. The disks must know
reservations. Each of several paths needs the key for itself, also one that was away when the node got it: multipathd gives it to such a path before it is used, if
_/etc/multipath.conf_ says so on each node; volumes cannot be used otherwise:

```
defaults {
	reservation_key file
}
```

lvm reserves names that begin with _snapshot_ or _pvmove_, and names that hold one of its own endings, such as \_tmeta. Domus refuses them.

*Raw* volumes have all their space from the start. _Create_ overwrites it with zeros, so that no guest sees what another one has deleted. Disks that can do
that by themselves are quick; others take as long as writing. *Sparse* volumes are qcow2 images on a logical volume that starts with an eighth of the size
(64 MiB to 1 GiB) and grows by as much whenever its guest has filled half of the last piece. Thin copies are such images too; what they are copies of is mapped
wherever one of them is used, and never changes. LVM's own thin pools and snapshots are not used: they can be active on one node only, and all volumes of such a pool with them.

Snapshots of a qcow2 are within it, and can be taken while its guest runs. Of a raw volume each is a full copy, the logical volume _VOLUME+SNAPSHOT_; while its guest runs
QEMU makes that. Until the copy is whole it has the tag _domus.old-from=0_, and is no snapshot.

What the cluster knows of a volume stands in its tags, for _lvs -o +tags_ and for people who have lost the ledger:

[[ *Tag*
:< *What it says*
|  _domus.size=BYTES_
:< how large its guest sees it; the group's extents (4 MiB) may make it a little larger
|  _domus.format=qcow2_
:< it is an image
|  _domus.base=VOLUME_
:< it is a thin copy of that one
|  _domus.owner=NODE:EPOCH_
:< the number of the node that had it last, and the epoch; written a moment after the volume is mapped
|  _domus.old-from=SECTOR_
:< it is still being made, or grown: what comes behind that sector is shown to no guest

# POOLS OF THE KINDS nbd AND iscsi

The pool is a server in the network, and its volumes are the disks that it has. QEMU opens them itself: no node needs a device, a daemon or a
configuration for that.

```
domus pool create far --nbd 10.0.0.7                # its exports
domus volume adopt far/web1
domus pool create san --iscsi 10.0.0.8/iqn.2026-01.org.example:disks
domus volume adopt san/lun1                         # its LUNs: lun0, lun1 ...
```

The server makes, enlarges and deletes its disks, not the cluster. *domus volume adopt* takes one in, with the size that it has then; *forget* ends that, and nothing on
the server changes. For another size: forget it, and adopt it again. Volumes are raw, can be exported, and can be copied into other pools. They have no snapshots here.

An NBD server has to list its exports, and to allow several clients at a time (_qemu-nbd --shared=0_): there are two while a guest migrates. All clients must see what any of them has
written; one server process for each disk does that. Exports whose names are no names of volumes are not shown. If the server goes, guests wait for it for a minute, then
stand with an error. They try again each half minute, and go on where they were when it is back; the same when it had no space left.

For iSCSI each node needs the package _qemu-block-extra_. A guest is the initiator _iqn.2008-11.org.linux-kvm:UUID_ on whatever node; tools that look and copy are
_iqn.2008-11.org.linux-kvm_. LUNs are looked for from 0 on, until sixteen in a row are not there. If the target goes, guests wait until it is back.

If the server asks who a node is, each node needs the answer *before* the pool is created, in files that only root reads. The cluster does not carry them from node to node, and the ledger does not hold them:

```
install -d -m 700 /etc/domus/pools/san /etc/domus/pools/far
cd /etc/domus/pools/san                             # iSCSI with CHAP:
echo domus >user
(umask 077; read -rs secret; printf %s "$secret" >password)
cd /etc/domus/pools/far                             # NBD with TLS:
install -m 600 ~/ca-cert.pem ~/client-cert.pem ~/client-key.pem .
```

- *iscsi*: _user_ and _password_, which ends without a newline. Only the node shows a password (one-way CHAP), and what follows is not encrypted.
- *nbd*: _ca-cert.pem_, and if the server wants them _client-cert.pem_ and _client-key.pem_; or instead of these _keys.psk_, a line USER:KEY as *psktool*(1) makes it, for the user _qemu_. All is encrypted. The server's certificate has to have
  the name or address that the pool has.

A folder that is there is used as a whole: when a file is missing, or others than root could read a secret or change anything, this node does not use the pool, and tells which file it is. New files hold for guests that start, or migrate, from then on.

Without them any host that reaches the server can write to its disks: give it a network of its own, or let it take only the nodes' addresses.

A write that was under way when a guest's process ended would reach the server later, over newer data. So the node destroys the connections that the process has left, and only then
says that the process has ended. If the node's kernel cannot do that (it takes _CONFIG_INET_DIAG_DESTROY_, which Debian has), the node waits until they are over by themselves, which can take minutes; the agent's log names the server.

*Such a pool has no means to cut a node off.* Unmapping does nothing: a process that has a disk open keeps it. What keeps two nodes from writing to one disk are the tickets, and after the loss of a node
the proof that it is off.

# WHAT IS SAFE WHEN

[[ *Situation*
:< *Is the data safe?*
|  An agent ends, crashes or is upgraded
:< Yes. Guests and their disks go on; the next agent takes up the same tickets.
|  A guest migrates and the migration breaks at any point
:< Yes. One side runs; the other may only be ended.
|  A node crashes or loses power
:< Yes. Its guests start elsewhere after a proof that it is off. What a guest had not flushed is lost, as on any
   computer that loses power.
|  A node is cut off from the others but still reaches the folder
:< Yes, as long as guests are recovered only after a fence device or a person has proved that node off. A *dir*, *nbd* or *iscsi* pool
   has no means of its own to keep a node out.
|  An agent, or lvm, is killed while it changes a volume group
:< Yes. lvm writes its metadata whole or not at all, and the next agent begins anew what was half done.
|  Guests share a volume (*--shared*)
:< Only with a cluster file system in all of them.
|  Somebody confirms a node off that is not
:< *No.* Two nodes may write to the same file. Nothing in the pool prevents that.
|  The folder is not mounted on one node
:< Yes. A node does not take a bare mount point for the pool; see *BARE MOUNT POINTS*.
|  The folder's server does not answer
:< Yes. Guests wait, or get errors and are paused. Orders to the pool end after a time limit.
|  The server acknowledges writes that it has not stored (NFS export with *async*)
:< *No.* A crash of the server loses what guests believe is stored.

# LIMITS

No pool can cut off *another* node that still writes: that is what fence devices are for. It lists about a thousand volumes; use
several pools for more. On file systems that cannot allocate space ahead, creating a volume takes as long as writing it.

# SEE ALSO

*domus*(8); *domus-copies*(7) for pools of the kind *drbd*
