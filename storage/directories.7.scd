domus-directories(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-directories - pools in a directory, local or on NFS

# DESCRIPTION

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

# NFS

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

# LOCKS

QEMU locks the files that it has open. A file server keeps a lost node's locks: NFS 4 until that node's lease expires, by default after 90 s, and NFS 3 until the node is back.

After a fence device's proof, the node's reboot or its guard's expiry, a guest that meets such locks starts without its own, and takes them once they are free. *domus guest show* and *domus check* report that meanwhile. Backups, snapshots and copies of its disks pass them too.
After *domus node confirm-off* the guest waits for the locks, as *domus why* shows: they are the last defence if that node still runs.
If that node will not return, restart the NFS 3 server's service, which frees them.

# UNMOUNTED SHARES

A directory without _.domus-pool_ and without volumes may be a bare mount point. A node does not use it if it has found the pool there before, or if several other nodes share the pool. The node reports the pool
as missing, creates no volume in it, and checks again every 5 to 10 s. *domus status* shows an alarm meanwhile. Guests start as soon as the share is mounted.

If the directory is empty on purpose, as on a new disk, run *domus pool accept* _POOL_ on that node. If the pool has volumes, the command asks first, or needs *--yes*.
To undo that, stop the guests that use volumes there, move the volumes' files to the share, remove _.domus-pool_ from the directory, and mount the share.

*domus setup* mounts NFS with two options. With *bg*, systemd keeps retrying if the server boots after the hosts. With *x-systemd.before=domus-shares.service*, the share stays mounted at shutdown until the guests have left.
Setup also makes the mount point immutable (*chattr +i*). Do the same for shares that you mount yourself.

A _.domus-pool_ that is hidden under a mount makes the bare mount point look like a pool. Unmount the share once and remove that file.

# SEE ALSO

*domus*(8), *domus-storage*(7), *domus-selftest*(7)
