domus-backup(7)

# NAME

domus-backup - backups of guests, and saved memory

# SYNOPSIS

```
domus backup create web1 --to /mnt/backup
domus backup schedule web1 daily=7 weekly=4 monthly=6 at=02:30
domus backup list
domus backup restore web1 --as web1-old
```

# MAKING BACKUPS

A _place_ is a folder that exists under the same path on each node that may have the guest. Name a folder below the mount point: then a missing mount is a failure, and fills no system disk. Without *--to* a backup goes to the place of the schedule, or else to that of the last backup. Only root makes and reads backups.

A backup holds the guest's disks and UEFI variables as they were at one moment, its definition, its facts, and the rules about it. The TPM's state is read just after that moment. Media in CD drives and volumes that guests share are left out.

If the guest has *guest_agent* and its agent answers, its file systems are frozen for that moment, and *backup list* says "frozen". They are thawed also if the node's agent dies. Otherwise the disks are as after a power cut.

A backup copies only the changes since the newest one in its place, also after a migration. It copies a whole disk after a stop or a crash, when the disk is new or has grown, with *--full*, and when a chain has 32 backups (7 for a schedule). A guest can take turns among four places. A stopped guest is always copied whole.

Old data go to the place before the guest overwrites them, so a slow place slows its writes. If a write has waited 5 s, the backup fails and the guest goes on. A backup also fails when the place has taken nothing for 30 s.

A backup gives way to a migration, a start, a stop and any change of the guest's devices or volumes, and begins anew afterwards. It also begins anew after a restart of the agent or the loss of the node. Ctrl-C and *backup cancel* give it up.

# SCHEDULES AND ALARMS

A schedule makes one backup at once, and then one each day at *at*, which is UTC and 00:00 unless given. A node makes one at a time, and tries a failed one again after an hour.

The last backup of each of the newest *daily* days, *weekly* weeks and *monthly* months is kept. A full backup and the changes after it are deleted together, when none of them is kept. A schedule never deletes a backup that was made by hand.

*domus status* has an alarm from a failure until the next success, *backup cancel* or the end of the schedule, and when a scheduled backup is 12 hours late. *guest show --json* has the key *backups*: the schedule, *due_us*, the id *last* with its place *last_in*, and why it *failed*. *wanted* is the index of the order under way (*to*, *full* and *scheduled* describe it), and *fulfilled* that of the last one that succeeded.

# RESTORING

*list*, *show*, *verify*, *restore* and *delete* read the place on the host where you run them. With *--in* they need no knowledge of the guest, so a new cluster can restore from the folder alone. Without _ID_ they mean the newest backup.

```
restore web1                       web1, stopped or missing, is as it was
restore web1 --as web2             a new guest, with new uuid and MACs
restore web1 --only disk1          the stopped web1 gets this disk back
restore web1 --only disk1 --as v   the disk becomes the volume v
```

A restore verifies the files first and overwrites nothing: it makes new volumes, in their old pools or in *--pool*, and the guest's former volumes stay until you delete them. It prints the rules, and sets neither rules nor facts nor a schedule.

A disk with changes is first joined into one file in $TMPDIR or /var/tmp, which may take an hour at most. For a larger disk use qemu-img as shown below, and *domus image import*.

The checksums cover the disks, not backup.json, and find damage, not forgery. Restore only from places that you trust as you trust root: a definition can name files of the host. Where *verify* finds damage it leaves a file _DISK_.damaged, and the next backup copies that disk whole.

Backups keep the name that the guest had. After *guest rename*, restore them by the old name with *--in* and *--as*.

# SAVED MEMORY

*guest save* pauses a guest, writes its memory, and ends its process. *guest start* goes on from there, on any node with a compatible CPU and QEMU (*domus-guest*(5)), with the definition, processor model and layout that the guest ran with. The guest has to set its clock then. If saving fails, the guest goes on. The rule *shutdown ... saved* of *domus-rules*(5) saves the guests of a node that is shut down.

The memory lies unencrypted in a volume _GUEST_-memory-_N_, in the first folder or volume group that has a disk of the guest, or else in the pool default. Domus makes and deletes that volume. No backup holds it.

Saved memory belongs to the disks as they were. So each of these deletes it, and the guest then boots as after a power cut:

- a start, unless that fails before the memory is read;
- resizing or reverting one of its volumes;
- a definition that lacks one of its volumes (as after *backup restore*), has less memory or fewer processors, or another *cpu=best*;
- *ledger import*, since the guest may have run after the export;
- *guest save --forget*. Say this before you rename the guest, or change a disk past Domus.

Other changes wait for the next boot. A guest cannot be saved if it writes a shared volume, or has *cpu* host or max.

*snapshot create --with-memory* pauses the guest while its disks are kept and its memory is written. Raw volumes are copied in that time, so prefer qcow2. After *snapshot revert* of the whole guest, its next start goes on from that moment. This memory is deleted with the snapshot.

# CLONES THAT NEED NO BOOT

A clone of a saved guest starts from that memory, if the original ran without a network card. The clone's cards are plugged in once it runs, so no two guests ever use one MAC address:

```
domus guest nic remove base net0
domus guest save base
domus guest nic add base br0
domus guest clone base web2 --thin
domus guest start web2
```

All clones begin with the same host name, keys and state of random numbers. Let the original renew them when a card appears. The instances of *domus-template*(7) boot, and renew them by themselves.

# FILES

_PLACE_/_GUEST_/_ID_/ holds backup.json and one qcow2 file for each disk. _ID_ is the time in UTC. A file with changes names its parent by a relative path, so this restores a disk without Domus:

```
qemu-img convert -O raw PLACE/web1/ID/disk0.qcow2 disk0.raw
```

A folder _ID_.partial is unfinished, and the next backup removes it. So give each cluster a place of its own.

# SEE ALSO

*domus*(8), *domus-guest*(5), *qemu-img*(1)
