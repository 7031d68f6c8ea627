domus-copies(7)

# NAME

domus-copies - replicated volumes, for sites without shared storage

# DESCRIPTION

A replicated pool has two nodes, its *holders*. Each holder keeps a copy of each volume in a volume group on its own disks. DRBD
acknowledges a write when both copies have it. A guest with such a volume runs only on the holders. It migrates live between
them, and starts on one holder when the other is proven off.

```
apt install lvm2 drbd-utils                 # on both nodes
vgcreate vg0 /dev/sdb                       # on both nodes
domus pool create pair --drbd vg0:n1,n2     # on one of them
domus volume create pair/data 20G
domus image import debian.qcow2 pair/web1   # on one of them
```

A new volume can be used as soon as its first copy is made. The second copy is stale until DRBD has filled it. One group can
serve several pools with different partners.

# GOOD AND STALE COPIES

*domus volume list* and *volume show* call each copy *good* or *stale* (in JSON: _copies_). A stale copy may lack writes, and
never starts a guest. While there is one, *domus status* shows an alarm and *domus check* warns. _/proc/drbd_ tells how far the
resynchronisation is.

The other holder, or the link to it, is lost
	The guest's disk stands still until the ledger has recorded that copy as stale. DRBD notices the loss within about six
	seconds. The record needs the agent and the majority: in a cluster of two, a lost node must be proven off first. When the
	holder is back, DRBD copies what has changed. A migration that is under way is cancelled.

The guest's node is lost
	The guest starts on the other holder if that copy is good. Otherwise the guest waits for its node, and *domus why* says so.

A disk fails
	The guest goes on with the other copy, over the network if need be. The holder tries its disk again every five seconds.
	Make a group of the same name on a new disk, and the holder makes its stale copies anew. The ledger learns of a failed
	disk only while an agent of a holder has the majority. So the holder also creates _/var/lib/domus/drbd-failed-NUMBER_,
	and does not use that copy alone, even after a reboot. The file is removed when both copies are equal. A copy that
	does not come up for a minute is stale too.

A holder has rebooted, and does not reach the other one
	Its copy may be the older one. While the other holder is online, the copy starts no guest until DRBD has connected.
	Fix the link, or shut the other holder down.

Both holders lose their power
	Start both before any guest starts. A disk with a volatile cache can lack the last flushed writes of the other holder's
	guests, and DRBD repairs that only when the copies meet.

A holder is rebooted on purpose
	It cuts its links once its agent has stopped, so the other holder's guests wait only for the ledger's record.

The good copy is lost for ever
	No command makes a stale copy good. Its logical volume begins with the guest's disk as it was, or with a mixture of old and
	new blocks if a resynchronisation had begun. Copy it to a file with *dd*(1), and import that as a new volume.

*domus volume delete* deletes one copy after the other, and waits for a holder that is away, until *domus node remove* takes
that node out.

# ON THE HOLDERS

Domus needs DRBD 8.4, which is in Debian's usual kernel. The agent sets the devices up; they have no files in _/etc/drbd.d_, and
_drbd.service_ should stay disabled. The agent makes _domus-drbd_ the module's _usermode_helper_, which passes the events of
other resources on to *drbdadm*(8).

Each volume has a number from 17000 to 17999. That is its TCP port on both holders, and its device is _/dev/drbdNUMBER_. Its logical volumes are called
_drbdLABEL+VOLUME_. If guests use LVM, put *"r|/dev/drbd.\*|"* into the _global_filter_ of the hosts' _lvm.conf_.

DRBD uses one link of corosync: that in which the pool's first node has its lowest address. The holders know each other by a secret, which
the ledger carries as it does the passwords of fence devices. *The data is not encrypted.*

*domus node set n1 drbd_address=10.0.6.1* gives DRBD a network of its own, as soon as both holders have such an address. The guests go on while the links
move; one copy is stale for a moment. After a wrong address it stays stale until the address is corrected or removed (*drbd_address=*).

A resynchronisation takes up to 400 MiB/s of the link for each volume. *domus node set n2 drbd_resync_mib=30* limits each copy that n2 receives to 30 MiB/s, at once. Set
it on both holders if the ring has only this link.

# AFTER THE LOSS OF THE CLUSTER

Run *domus cluster restore* on a holder. It adopts each copy on that node that the stored configuration calls good. For the other volumes it names the second holder: run it there too. If neither has a good copy, *--force* takes the backup. The configuration is stored a few seconds after a copy has become stale, so if in doubt, begin on the holder where the guests ran last.

Without a repository, create the pool under its old name, and run *domus volume adopt* _POOL_/_NAME_ on that holder.

The adopted copy is the good one. The other holder makes a new copy, and needs room for it. Its old logical volume is neither used nor deleted: remove it with *lvremove* once the guest works. *lvs -o name,lv_time* shows which one is older.

# LIMITS

A replicated volume is raw, has all its space, and belongs to one guest. Domus refuses to resize, rename, export or
forget it, to take a snapshot of it, and to clone it within its pool. An ISO in such a pool serves one guest only. *domus volume clone* copies
from and to other pools; that is also the way to other holders. *domus pool list* shows the space of one holder.

Saved memory needs a pool of another kind. A running guest takes a new volume only when the copy on its node is good: if *domus guest disk add* refuses,
create the volume first, and add it when both copies are good.

# SEE ALSO

*domus*(8), *domus-storage*(7)
