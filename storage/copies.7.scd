domus-copies(7)

# NAME

domus-copies - volumes replicated with DRBD, for clusters without shared storage

# DESCRIPTION

A replicated pool has two nodes, its *holders*. Each holder keeps a copy (replica) of each volume in a volume group on its local disks. DRBD
acknowledges a write when both copies have it. A guest with such a volume runs only on the holders. It can live-migrate between
them, and starts on one holder when the other is proven off.

```
apt install lvm2 drbd-utils                 # on both nodes
vgcreate vg0 /dev/sdb                       # on both nodes
domus pool create pair --drbd vg0:n1,n2     # on one of them
domus volume create pair/data 20G
domus image import debian.qcow2 pair/web1   # on one of them
```

A new volume is usable as soon as its first copy exists. The second copy is stale until DRBD has synchronized it. One volume group can
serve several pools with different peers.

# GOOD AND STALE COPIES

*domus volume list* and *volume show* report each copy as *good* or *stale* (_copies_ in JSON). A stale copy may lack writes, and
no guest starts from it. While a copy is stale, *domus status* shows an alarm and *domus check* warns. _/proc/drbd_ shows the progress of the resync.

The other holder, or the link to it, is lost
	The guest's disk I/O is suspended until the ledger (the replicated cluster database) has recorded that copy as stale. DRBD detects the loss within about six
	seconds. The record needs the agent and quorum, so in a two-node cluster a lost node must be proven off first. A running migration is cancelled.
	When the holder is back, DRBD copies the changed blocks.

The guest's node is lost
	The guest starts on the other holder if that copy is good. Otherwise the guest waits for its node, as *domus why* shows.

A disk fails
	The guest continues with the other copy, over the network if necessary. The holder retries its disk every five seconds.
	Create a volume group of the same name on a new disk, and the holder rebuilds its stale copies. The ledger records a failed
	disk only while a holder's agent has quorum. The holder therefore also creates _/var/lib/domus/drbd-failed-NUMBER_,
	and does not use that copy alone, even after a reboot. The file is removed when both copies are in sync. A copy that
	does not come up within a minute is also stale.

A holder has rebooted, and cannot reach the other one
	Its copy may be the older one. While the other holder is online, no guest starts from this copy until DRBD has connected.
	Fix the link, or shut the other holder down.

Both holders lose power
	Start both before any guest starts. A disk with a volatile cache can lack the last flushed writes of the other holder's
	guests, and DRBD repairs that only when the holders reconnect.

A holder is rebooted on purpose
	It disconnects once its agent has stopped, so the other holder's guests wait only for the ledger's record.

The good copy is permanently lost
	No command promotes a stale copy. Its logical volume begins with an older state of the guest's disk, or with a mixture of old and
	new blocks if a resync had started. Copy it to a file with *dd*(1), and import that as a new volume.

*domus volume delete* deletes the copies one after the other. It waits for an absent holder, until *domus node remove* removes that node.

# HOST CONFIGURATION

Domus needs DRBD 8.4, which is in Debian's standard kernel. The agent configures the devices. They have no files in _/etc/drbd.d_, and
_drbd.service_ should stay disabled. The agent sets the module's _usermode_helper_ to _domus-drbd_, which forwards the events of
other resources to *drbdadm*(8).

Each volume has a number from 17000 to 17999. That is its TCP port on both holders, and its device is _/dev/drbdNUMBER_. Its logical volumes are named
_drbdLABEL+VOLUME_. If guests use LVM, add *"r|/dev/drbd.\*|"* to the _global_filter_ in the hosts' _lvm.conf_.

DRBD uses one corosync link: the one on which the pool's first node has its lowest address. The holders authenticate with a shared secret, which
the ledger stores like the passwords of fence devices. *The data is not encrypted.*

*domus node set n1 drbd_address=10.0.6.1* moves DRBD to a dedicated network, as soon as both holders have such an address. Guests keep running during the
change, and one copy is briefly stale. With a wrong address, it stays stale until you correct or remove the address (*drbd_address=*).

A resync uses up to 400 MiB/s of the link per volume. *domus node set n2 drbd_resync_mib=30* limits each copy that n2 receives to 30 MiB/s, with immediate effect. Set
it on both holders if the corosync ring has only this link.

# DISASTER RECOVERY

After the loss of the cluster, run *domus cluster restore* on a holder. It adopts each copy on that node that the stored configuration records as good. For the other volumes it names the second holder; run it there too.
If neither has a good copy, *--force* restores the backup. The configuration is stored a few seconds after a copy becomes stale, so if in doubt, begin on the holder where the guests last ran.

Without a backup repository, create the pool under its old name, and run *domus volume adopt* _POOL_/_NAME_ on that holder.

The adopted copy becomes the good one. The other holder creates a new copy, and needs space for it. Its old logical volume is neither used nor deleted; remove it with *lvremove* once the guest works. *lvs -o name,lv_time* shows which one is older.

# LIMITS

A replicated volume is raw, is fully allocated, and belongs to one guest. It cannot be resized, renamed, exported, forgotten,
snapshotted, or cloned within its pool. An ISO in such a pool serves only one guest. *domus volume clone* copies
from and to other pools, which is also how to move a volume to other holders. *domus pool list* shows the space of one holder.

Saved memory needs a pool of another kind. A new volume can be hot-plugged only when the copy on the guest's node is good. If *domus guest disk add* is refused,
create the volume first, and add it when both copies are good.

# SEE ALSO

*domus*(8), *domus-storage*(7)
