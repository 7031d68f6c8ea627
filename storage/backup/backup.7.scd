domus-backup(7)

# NAME

domus-backup - repositories, backups, restores, and saved memory

# SYNOPSIS

```
domus repository create nas /mnt/backup
domus backup job set nightly guests='*' at=02:30 daily=7 weekly=4
domus backup list
domus backup restore web1
domus cluster restore /mnt/backup
```

_/usr/share/doc/domus/docs/recovery.md_ shows the steps for a lost file, guest, storage or cluster.

# REPOSITORIES

A repository is a directory that the nodes mount under one path. NFS and SMB both work; mount SMB with *file\_mode=0600,dir\_mode=0700*. *repository create* tries to write, rename and delete there, refuses a new repository whose files every account could read, and then writes the marker file _.domus-repository_. A node that does not find the marker writes nothing there, and *domus status* shows an alarm. This keeps backups off the system disk when a share is not mounted. Backups that are already in the directory are unchanged.

*--to* and *--in* take a repository's name. Without *--to* a backup goes where the guest's schedule, last backup or job points, or to the only repository. Without *--in*, Domus searches all repositories and the target directory of the guest's schedule. It warns of a repository that it cannot read, and goes on with the others: *backup verify* may then succeed with an older backup. Any node can list, verify, delete and restore. A node that sees the repository does the work and records an event. Members of the group _domus_ may do all of this.

Root may also give a path. It need not be a repository. With *--in* _PATH_ the command reads the directory itself, and needs no quorum. With *--to* _PATH_, use a subdirectory of the mount point, so that the backup fails if the share is not mounted.

*repository check* looks for missing mounts, and for backups that lack a file or that a verification has found damaged. With *--full* it reads all backups. *repository delete* only unregisters the repository. If its storage is replaced, run *repository create* again with *--force*.

## Ownership of backups

A backup belongs to a guest's uuid and to the cluster that made it. *backup list* marks backups of another guest with the same name, of a deleted guest, and of another cluster. Retention ignores them.

Backups made by an earlier release have no cluster ID. They belong to this cluster if the guest had a backup schedule here before the upgrade.

*repository adopt* makes all existing backups count as this cluster's. It first shows what retention would delete then. Use it only when the other cluster is gone.

# CREATING BACKUPS

A backup holds the guest's disks and UEFI variables as they were at one moment, its cloud-init seed, definition, facts and schedule, and the rules that apply to it. The TPM's state is read just after that moment. ISOs, volumes that guests share, snapshots and saved memory are left out.

If *guest_agent* is on and the QEMU guest agent responds, the guest's file systems are frozen for that moment, and *backup list* says "frozen". They are thawed even if domus-agentd dies. Otherwise the backup is crash-consistent.

Windows counts that freeze as a full VSS backup, which breaks SQL Server's own differential backups. In the guest, set the DWORD _VssOption_ to 5 (copy only) in the registry key of the service "QEMU Guest Agent VSS Provider", as the answers of *guest install* do. Or run *domus guest set* _GUEST_ *backup_freeze=off*.

A backup is incremental, based on the guest's previous backup in that repository. While the guest keeps running, also through a migration, Domus reads only the blocks that it has written. These dirty bitmaps exist for up to four backup targets per guest. Such a backup does not read its chain, so give jobs a *verify* interval.

After a stop or a crash, for a stopped guest, and under Xen, Domus verifies the previous backup and reads the whole disk. It stores the blocks of 64 KiB whose checksums differ from the previous backup's. This also finds changes that were made outside Domus. It takes up to 416 MiB of the host's memory for each TiB of data.

A disk is copied in full when it is new or has grown, when the guest has a new name, with *--full*, and when a chain has 32 backups (7 for a schedule or job). Without a bitmap it is also copied in full if the previous backup belongs to another guest or cluster, or if its chain is from an earlier release or damaged. Zeroes and holes take no space. Use *--full* for a backup that must not depend on older ones.

A full backup is hashed while it is written if it is uncompressed, and at least 7/8 of the space of the disk's file holds data. Any other, and that of a block device, is read back for its SHA-256.

*backup delete* deletes a backup with the incremental ones up to the guest's next stop; these name it in their key *full*, and *--dry-run* lists them. One of these cannot be deleted alone. Later backups stay usable. The files that they need stay too, so space is freed only when the rest of the chain is deleted. To free it now, create a backup with *--full*, and delete all before it.

*--compress*, or a job's *compress=yes*, compresses each block with zstd, which takes up to one CPU for each disk. A chain may mix compressed and uncompressed backups; *backup show* tells which one is. *backup schedule* does not compress.

Backups use copy-before-write: a block is backed up before the guest may overwrite it, so a slow repository slows the guest's writes. If a write has waited 4 s, the backup fails and the guest keeps running. A backup also fails when the repository has accepted no data for 30 s. Removing one file may take ten minutes.

A migration, a start, a stop or any change of the guest's devices or volumes interrupts a backup, which restarts afterwards. It also restarts after a restart of domus-agentd or the loss of the node. So a *backup create* that loses its agent exits with 7 while the backup continues; find it in *task list*, and wait for it with *task wait*. If the guest is renamed, the command and its task fail, but the backup restarts under the new name. Ctrl-C and *backup cancel* cancel a backup.

# JOBS AND SCHEDULES

*backup job set* _JOB_ _KEY_=_VALUE_... [*--to* _REPOSITORY_] creates or changes a job. Other keys are unchanged.

*guests*=_TERMS_, *except*=_TERMS_
	A comma-separated list. Each term is a name pattern with \* and ?, or _FACT_=_VALUE_. Guests that match later are covered from the next run on.

*at*=_TIMES_, *every*=_PERIOD_, *zone*=_ZONE_
	_at=02:30,14:30_ runs twice a day. _at=00:15 every=4h_ runs six times; the period divides a day, and is at least 15 min. The default is 00:00, and the zone UTC. The time zone's daylight saving rules are read when the job is set.

*last*=_N_, *hourly*=_N_, *daily*=_N_, *weekly*=_N_, *monthly*=_N_
	What to keep; at least one is needed.

*bandwidth*=_SIZE_
	The limit per second for each backup, such as 50M. It applies to what is read from the disks, which in a full backup of a running guest includes their holes. A node runs one scheduled backup at a time.

*compress*=yes|no
	The default is no.

*verify*=_DAYS_*d*
	The interval at which all backups of the job are verified. Damage raises the alert *backup-damaged*.

*enabled*=yes|no

A new job runs immediately; changing a job does not run it. *backup job run* runs it now and waits, or refuses if it covers no guest; *backup job verify* starts a verification. Once a job exists, *domus status* names the guests that no job or schedule covers.

*backup schedule* does the same for one guest, once a day. It takes the retention counts, and *at* in UTC.

A failed backup is retried after an hour. *domus status* shows an alarm from a failure until the next success, *backup cancel* or the end of the schedule. A backup that is 12 hours late has an alarm too, and raises the alert _backup-overdue_.

*guest show --json* has the key *backups*: the schedule, *due_us* (the next run), *last* (the last backup's id), *last_in* (its repository) and *failed* (the last error). *wanted* is the number of the ledger entry that requested the running backup, which *to*, *full*, *compress* and *scheduled* describe. *fulfilled* is that number for the last successful backup.

# RETENTION

*last=*_N_ keeps the _N_ newest backups of each guest. *daily=*_N_ keeps the newest backup of each of the last _N_ days that have one; likewise *hourly*, *weekly* and *monthly*. A job or schedule deletes the others after each of its backups. *backup prune* does so at once, and *--dry-run* shows what would be deleted. A failed deletion is an event, and does not fail the backup.

Retention never deletes:

- a backup that is younger than 24 hours, or that was made by hand;
- one of another job, guest or cluster, or of a job or schedule that is gone or disabled;
- backups that can only be deleted together, while one of them is kept.

A damaged backup does not count for its period, so an intact one is kept as well.

# RESTORING

```
restore web1                       restores web1 (stopped or missing)
restore web1 --as web2             a new guest, with new uuid and MACs
restore web1 --only disk1          restores one disk of the stopped web1
restore web1 --only disk1 --as v   restores the disk as the volume v
```

Without _ID_, or with *latest*, the newest backup is used. If that is known to be damaged, is missing or belongs to another guest of the same name, the restore stops and names an older one.

A renamed guest is restored by its current name. A backup keeps the name that its guest had then, and a deleted guest is found only by that name: if it was renamed after its last backup, its last name finds nothing, or an earlier guest of that name. An old name stands for the newest backup under that name, and a warning names a newer one in any repository that is searched. Once a guest is restored under an old name and backed up again, *backup list* _NAME_ may omit those under the later name; an _ID_ finds them.

A restore prints its plan first: what becomes of each volume, and what changes in the definition. On a terminal it asks for confirmation, and *--dry-run* stops there. It copies the files into new volumes, in their old pools or in *--pool*. It verifies them meanwhile, or with *--in* _PATH_ beforehand; if one is damaged, no new volume stays. One last step renames the new volumes to the original names, and restores the guest's definition and facts (tags). An interruption before that leaves the guest unchanged.

Nothing is overwritten. A replaced volume stays as _NAME_-replaced, with its snapshots, until you delete it. Disks that were added since the backup are detached. Saved memory is deleted, as the plan says. In a replicated pool, and while linked clones or a template need the old volume, the restored one gets a new name instead.

A missing guest also gets its schedule back; an existing one keeps its own. A guest restored with *--as* has no schedule. Placement rules are shown but not applied.

The checksums cover the disks, not backup.json, and find damage, not forgery. Restore only from directories that you trust as you trust root: a definition can refer to files on the host. Where *verify* finds damage it leaves a file _DISK_.damaged, and the next backup copies that disk whole.

## Single files

```
domus backup files web1 /etc/nginx
domus backup extract web1 /etc/nginx/nginx.conf /root
```

Run them as root on a node that sees the repository and has the package guestfish. libguestfs opens the disks in a small virtual machine, so the host's kernel never mounts them. Use paths as seen inside the guest, with forward slashes on Windows too. If no operating system is detected, or several, choose with *--filesystem*. Encrypted file systems cannot be read.

*extract* replaces no file. What it copies belongs to root, and loses set-uid bits and device files.

Over HTTPS, operators can list directories and download single files of an undamaged backup in a repository. For that the agent starts *domus-browse*, and *domus-backup-jail* runs libguestfs with a user id of its own, without network and without the host's data. Its system image takes about 400 MiB in _/var/lib/domus/uploads/domus-guestfs_, and is built again if you delete it.

A node keeps at most two backups open, each with 512 MiB of memory and up to as much for temporary files. It closes one after two idle minutes, after five minutes without progress, and after six hours. A listing holds about 40,000 short names. Use *extract* for a file whose name has control characters or is not UTF-8.

# RESTORING A CLUSTER

Each repository gets the cluster's configuration a few seconds after each change: pools, volumes, guests, templates with their disks, facts, rules, jobs, alerts and fence devices. It keeps the ten newest, and the last of each of 30 earlier days.

The repository's passphrase encrypts the parameters of fence devices and alerts, and authenticates the configuration. Without a passphrase these parameters are not stored. It does not encrypt or authenticate the backups of guests. Set it with *repository create* or *repository passphrase*, and keep it outside the cluster. It must be UTF-8; leading and trailing blanks are ignored.

*cluster restore* _DIRECTORY_ runs as root on a new cluster whose hosts mount the repository and the pools. It shows a plan in the diff notation of *domus-site*(5), and asks for confirmation on a terminal. The plan lists every external program that the configuration would run.

- A volume that is still in its pool is adopted as it is. The others come from their guests' newest backups, or are left out. No volume is created empty.
- A guest that lacks a volume is defined without it, and is not started. The exit status is 1 then.
- Guests, volumes, alerts and fence devices that already exist in this cluster are unchanged, including a guest that was renamed. Rules and facts are set.
- A guest is not started if one of its disks was created empty, cloned, imported, or restored from an older backup on the new cluster. The plan shows the restore command to run.
- With *--old-cluster-is-off*, guests that lack a volume or have such a disk are held back (blocked from starting). Their backups are suspended, so that a backup of the wrong disks does not become the newest. *status* lists them, and a start is refused. One that runs already keeps running. Restoring any whole backup of the guest unblocks it; *--only* does not. *guest start --force* accepts the present disks instead.
- Once a run with *--old-cluster-is-off* has ended, further runs change neither the guests that it restored nor the rules.
- Facts and fence devices go to the nodes of the same names.
- Users, tokens, the groups of guests and the settings of the web are not restored; see *domus-users*(7) and *domus-web*(7).
- A failure does not stop the other steps. Run the command again to continue.

*--old-cluster-is-off*
	Confirms that no old host is running. Without it no guest starts, no fence device or schedule is set, jobs stay disabled, and the repository is read-only. You can run the command without it first, unless a pool's directory still belongs to the old cluster.

*--passphrase-file* _FILE_, *--force*
	On a terminal the command prompts for the passphrase. If it is lost, *--force* restores without secrets and without authentication. *--force* also restores a replicated volume from backup although another node may still hold a replica.

*--configuration* _FILE_
	Takes an earlier configuration, or chooses among several clusters. A cluster is ignored if another cluster has adopted its backups.

To restore volumes on local storage, run the command on the node that has the name of their original node. For replicated pools see *domus-copies*(7). Adopted volumes lose their snapshots and saved memory, whose files stay in the pool until the volume is moved or deleted, or gets a snapshot of the same name.

# SAVED MEMORY

*guest save* pauses a guest, writes its memory, and ends its process. *guest start* resumes it, on any node with a compatible CPU and QEMU (*domus-guest*(5)), with the definition, CPU model and layout that the guest ran with. The guest has to set its clock then. If saving fails, the guest keeps running. The rule *shutdown ... saved* of *domus-rules*(5) saves the guests of a node that is shut down.

The memory is stored unencrypted in a volume _GUEST_-memory-_N_, in the first directory or volume group that has a disk of the guest, or else in the pool default. Domus creates and deletes that volume. No backup holds it.

Saved memory is valid only with unchanged disks. The following delete it and report that, and the guest then boots as after a power failure:

- a start, unless that fails before the memory is read;
- a revert, a restore, *guest undefine* and *guest delete*;
- *ledger import*, since the guest may have run after the export;
- *guest save --forget*. Run it before you change a disk outside Domus.

While a guest has saved memory, you cannot rename it, resize or detach a volume, reduce its memory or vCPUs, or change the CPU model that *cpu=best* selected.

Other changes wait for the next boot. A guest cannot be saved if it writes a shared volume, or has *cpu* host or max.

*snapshot create --with-memory* pauses the guest while its disks are snapshotted and its memory is written. Raw volumes are copied in that time, so prefer qcow2. After *snapshot revert* of the whole guest, its next start resumes from that moment. This memory is deleted with the snapshot.

# CLONING A SAVED GUEST

A clone of a saved guest starts from that memory, if the original ran without a NIC. The clone's NICs are hot-plugged once it runs, so no two guests ever use one MAC address:

```
domus guest nic remove base net0
domus guest save base
domus guest nic add base br0
domus guest clone base web2 --thin
domus guest start web2
```

All clones begin with the same host name and keys. They share the random number state too, unless the guest reads its generation ID (*domus-guest*(5)). Configure the original to regenerate them when a NIC appears. The instances of *domus-template*(7) boot, and regenerate them automatically.

# FILES

_REPOSITORY_/_GUEST_/_ID_/ holds backup.json and one qcow2 file for each disk. _ID_ is the time in UTC. An incremental file names its backing file by a relative path, so this restores a disk without Domus:

```
qemu-img convert -O raw REPOSITORY/web1/ID/disk0.qcow2 disk0.raw
```

backup.json has two checksums of each qcow2 file: *sha256*, and *gmac* (AES-128-GMAC with a key and a nonce of zeroes). Domus verifies with the faster *gmac* where a backup has it. The optional key *former* lists the guest's earlier names, under which it may have older backups.

Compressed files need QEMU 5.1 or later.

A directory with deleted.json in place of backup.json is a deleted backup whose files a later one needs. Do not remove it.

_DISK_.sums serves the next backup only; a restore does not need it. It has a key of 16 bytes, and a record for each block that the qcow2 file holds. A record is the block's number (8 bytes, big-endian) and its AES-128-GMAC with a nonce of zeroes (16 bytes, all 0 for a block of zeroes). Whoever knows the key and writes in the guest can hide a change from the comparison.

A directory _ID_.partial is unfinished, and the next backup of that name removes it. So give each running cluster a repository of its own.

_REPOSITORY_/.domus/_CLUSTER-ID_/ holds the configurations as _TIME_.json, and the templates' disks. Each file has the keys *version* (1), *content* (not encrypted) and *sealed*. The last is hex: a nonce of 12 bytes, a tag of 16, and the secrets in AES-256-GCM. The associated data is *content* as compact ASCII JSON with sorted keys. The key is scrypt (N=131072, r=8, p=1) of the passphrase and *salt*.

# SEE ALSO

*domus*(8), *domus-guest*(5), *domus-site*(5), *qemu-img*(1)
