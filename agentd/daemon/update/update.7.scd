domus-update(7)

# NAME

domus-update - update the hosts of a cluster, one at a time, while guests run

# SYNOPSIS

*domus cluster update* [_NODE_...] [*--dry-run*] [*--only-domus*] [*--reboot* auto|always|never] [*--no-wait*]

*domus cluster update* *--follow* | *--cancel*

# DESCRIPTION

All hosts, or the named ones, check for new packages. Then they are updated one at a time, in the order of the node ids:

```
new on the host                      its guests
Domus, most other packages           stay
QEMU, corosync, storage daemons      migrate away, and come back
kernel, microcode, firmware,         migrate away, and come back
  or /run/reboot-required exists       after the host's reboot
```

The update never stops a guest. A node that an operator has drained stays drained. A guest does not migrate back if rules or capacity prevent it, or if it is paused or busy then.

The cluster runs the update, and the command only follows it. So you can close the terminal, and its host can reboot. *domus status* shows the current step, and *domus events* all steps.

Agents of one version and of the next work together. The cluster enables new features when its last host is updated. All agents must support this command: update older ones manually once.

# OPTIONS

*--dry-run*
	Fetches the package lists, and shows what each host would do.

*--only-domus*
	Updates only Domus's packages and what they require.

*--reboot* auto|always|never
	With _never_, the result names the hosts that still need a reboot.

*--follow*
	Starts nothing. Follows the current update, or shows the last one.

*--cancel*
	Cancels the update. A host that has begun to install or reboot is finished first, unless the update has stopped or you cancel twice. Then that host stays drained, and its program runs to completion.

# FAILURES

The update does not start (exit code 4) when

- one of its hosts is absent, or cannot fetch its package lists;
- the cluster would lose quorum without a host;
- a host has to be drained, and a guest cannot leave it;
- such a host holds a replicated volume with a stale copy.

The cluster checks this again before each step, and also that a host with the guard (watchdog self-fencing) is armed again and sees the pools of its guests. It waits 2 minutes for these conditions, but 6 hours for replica copies and busy guests. A host has 15 minutes to check for packages, 2 hours to install, and 30 minutes to reboot.

When a timeout expires, a program fails, or a guest's migration back fails, the update stops (exit code 1). It raises an alarm and the alert _update-stopped_, and rolls no package back. Fix the cause and run *domus cluster update* again: it resumes with the same nodes and options. If a host is permanently lost, run *domus node remove* first.

A new agent that does not start counts as lost. A host that has kept its guests is then fenced, and they start elsewhere. To rule that out, drain one node and update it alone first.

A cluster of one or two nodes accepts no changes while an agent restarts. A single node needs its guests stopped for a new QEMU or a reboot. Two nodes refuse reboots: add an arbiter, or use *--reboot never* and reboot manually.

# UPGRADE STEPS

What a script or an operator may notice after an update from an earlier release:

*The ledger's level rises*
	The level (the format version of the cluster database) rises once all agents are updated, and *domus status --json* shows it as _level_. Older agents cannot take part from then on. Compare the level with "at least", not with "equal".

*A pool on NFS 4.2 is closed to other accounts*
	The first updated agent gives the pool's directory to root with mode 0700, so that guests can trim and write to qcow2 disks. Move other programs' files out of it first, such as libvirt's images. See *domus-storage*(7).

*pool create and repository create try their directory*
	They refuse one that cannot do what they need, such as a pool on an export with *root\_squash*, or a repository on an SMB share without *file\_mode=0600,dir\_mode=0700*. Existing pools and repositories stay, and *domus status* names a pool's fault.

*A guest goes on by itself after an error of a file*
	It stayed in _io-error_ before, unless the pool was full. Now it is resumed every 30 s while its file takes writes.

*A relay encrypts migrations*
	From level 9 on, a process *domus-relay* runs beside a migrating guest's QEMU, and the memory travels with TLS 1.3. The ports are the same.

*Help and messages are reworded*
	*domus help* shows one screen, and *domus help all* the full list. Human-readable texts have changed. Commands, options, exit codes and JSON keys have not, so scripts should use *--json*.

*Events have kinds, and are reworded*
	Once the level has risen, new events and reasons have a _kind_, _fields_ and an _actor_, and many have another sentence. A guest's _reason_ no longer begins with its state. Scripts should select by _kind_; see *domus-events*(7).

*With --json, a failure prints an object*
	It has the key _error_, where standard output was empty before. Exit codes and standard error are the same.

*Foreign files are read as their programs read them*
	For the same file, *guest define*, *image describe* and *import pacemaker* can give another disk order, bus, machine type, boot order or Secure Boot setting than before. Check with *--dry-run* before you define an existing guest again from its old file.

*There are more commands*
	*domus help all* and the completions list *cluster timing*, *cluster restore*, *guard test*, *pool accept*, *template define*, *repository*, *selftest*, *task*, *user*, *token*, *allow*, *audit*, and more subcommands of *backup*.

*Bridges*
	A node that lacks a guest's bridge is refused before a start or migration, with exit code 4. *domus setup --bridge-on* on a member disarms and arms the cluster itself. A new cluster's bridge is VLAN-aware; existing ones, and those of hosts that join them, are not. See *domus-network*(7).

*Running guests are cloned*
	*guest clone* and *template create* accept a running guest.

*Snapshots and clones freeze file systems*
	A guest whose agent answers is frozen for a snapshot, a clone or a template, as for a backup. Its freeze hooks run then too. *backup_freeze=off* turns off all of these.

*A stop asks the guest agent too*
	A guest that ignores its power button now shuts down if its agent runs.

*Installed guests have a guest agent*
	*guest install* sets *guest_agent*, installs qemu-guest-agent, and waits for it. A guest without the package is "not ready" and raises an alert. Give *guest_agent=off* for the old result.

*New NICs use vhost-net*
	Once all agents are updated, a new virtio NIC gets *"vhost": "auto"*, and its definition shows its address. Existing NICs stay as they are; *domus guest nic set* _GUEST_ net0 *vhost=auto* changes one at the next start.

*Imported Windows guests get hyperv*
	So does an existing guest that you define again from its old file. Under Xen this needs updated agents on all nodes.

*cloud-init waits for the network*
	From its next start, the serial number of a guest with *cloud_init* also holds "dsmode=net". Its bootcmd and write_files then run with the network up.

*Guests get layout 3*
	Once all agents are updated, each cold start adds a VM generation ID, and *guest show* has the _layout_ 3. No device changes its address. See *domus-guest*(5).

*A trim keeps reserved space*
	A guest's trim no longer shrinks a new file volume that was created without *--sparse*.

*A hang-up cancels nothing*
	Once all agents are updated, a clone, restore, installation, apply or backup goes on when its terminal is lost or *domus* is killed. Ctrl-C and SIGTERM still cancel. See *domus-task*(7).

*The group domus can import and restore*
	Its members can now install guests, import small images, and restore from a repository. Each of their changes is in the audit log; see *domus-users*(7).

*A restore keeps the volume names*
	The restored data has the old name, and the replaced volume is _NAME_-replaced. The guest gets its facts back too. If the newest backup is damaged, missing or belongs to another guest of the same name, a restore without _ID_ stops. A guest that an earlier release restored has other names than its site file, and *apply* marks that with !.

*apply swaps no disk for an older or empty one*
	It marks that with !, and changes nothing. Detach the old disk first with *domus guest disk remove*. It also refuses an empty disk for a missing guest that has a backup, and any new disk if the guest's file has that backup's uuid. For a new guest, remove the uuid.

*A resource's file swaps no disk for an older or a restored one*
	The start of *ocf:domus:guest* fails instead. Correct the file, or see CHANGING DISKS in *ocf_domus_guest*(7).
	If the file gives a defined guest an unknown volume, the start exits with 2 in place of 6, so that Pacemaker tries the other nodes.
	A file that the guest has never run with no longer makes the file before it an old copy.

*A backup after a stop is incremental*
	Once all agents are updated, it needs the files of earlier backups. *backup delete* and retention keep those files, so they free space later. A script that copies or removes a backup's directory by itself must create backups with *--full*.

*Retention keeps more*
	It deletes nothing younger than 24 hours, and nothing of another cluster. Changing a schedule no longer starts a backup. Make each backup directory a repository with *domus repository create*; its backups are unchanged.

*Saved memory is not deleted in passing*
	A resize, a rename or a definition that would delete it is refused. Run *domus guest save --forget* first.

*A guest's snapshot leaves shared volumes out*
	Take a snapshot of such a volume by its own name. A revert also brings back the definition, and detaches disks that were added since.

*A node with the only copy of a volume stays*
	*cluster leave*, *node remove*, *node replace* and *domus setup --leave* need *--force* for it. No disk is migrated from shared storage to local storage.

*guest set refuses a mistyped key*
	A name that resembles a key, and that no fact or rule uses, exits with 2. Use *domus guest fact* for a new fact of such a name.

*The cluster keeps its timings*
	They are now called the profile _fast_, in which a network outage of a second or two can power off or reset a healthy host. When all hosts are updated, run *domus cluster timing steady*; see *domus-timing*(7). *domus setup* chooses steady for new clusters, and *--timing fast* gives the old result.

*An untested watchdog counts twice*
	Recovery by the guard takes one watchdog timeout longer until you have run *domus guard test* _NODE_, which *domus setup* now lists as a remaining step.

*domus-guardd arms fewer hosts*
	It refuses a host on which a freeze could only end in a reset, such as one with kernel.yama.ptrace\_scope=3. An armed host cannot be suspended. Check *domus guard status* after the first host's update.

*Advice is a note*
	*domus check* no longer warns of a ring with one link or a passive link mode, a long token timeout, a missing *cancel\_token\_hold\_on\_retransmit*, a long wait of the guard, a pair with fence devices, or a pool on local storage. These are notes or gone, and leave the exit status 0. It warns of a guest that runs without image locks, and of hosts with different tokens.

*A pool's directory holds a mark*
	The first release had no file _.domus-pool_. Let scripts that list or clean the directory skip it, and do not copy it into another pool.

*A pool cannot lie inside another*
	*domus pool create* refuses a directory inside or around that of another pool, which the first release allowed. Use a directory beside it.

*guest console reaches other nodes*
	For a guest on another node the first release printed that node's name and exited with 4. The command now runs *ssh*(1). Set *DOMUS_SSH* to the empty string for the old result.

*Drains and rules compare CPUs*
	No guest is migrated to a node with another accelerator, another CPU vendor or an older QEMU, or without the features of its own *cpu*. Such a guest used to move, and now stays on a drained node. Run *domus plan drain* _NODE_ before maintenance; stop and start the guest, or use *domus guest migrate --force*. Memory that is saved from now on resumes by the same rule.

*An empty directory is not taken for a pool*
	A node that had the pool before, or whose peers share it, no longer writes its marker file into an empty directory. Run *domus pool accept* _POOL_ on it after you have replaced its disk. *domus status* has an alarm while a node lacks a pool that it had. For an NFS pool, add *bg,x-systemd.before=domus-shares.service* to its line in _/etc/fstab_; see *domus-storage*(7).

*A DRBD copy waits for an online peer*
	After a reboot, a copy starts no guest while the other holder is online and DRBD cannot connect. Each holder records failed disks only after its next reboot.

*ocf:domus:guest fails when it cannot know*
	Without its *config* file and the agent, *monitor* and *stop* may fail with 1 where they used to report a stopped guest. Set *name* to avoid that.

*Running guests keep their old settings*
	A QEMU that an earlier version started stays root until the guest migrates or restarts. Such a guest can suspend to RAM (ACPI S3); Domus wakes it before a pause or a shutdown.

*Early agents use any port for migrations*
	Early agents of version 0.1.0 listen on any free TCP port, and on the first link only. While such an agent runs, leave all TCP ports between the nodes open.

*corosync is restarted after a crash*
	The package installs a drop-in with *Restart=on-failure* for _corosync.service_.

# THE HOST'S PROGRAM

Hosts send no commands to each other. Each host runs _/etc/domus/update_ if it exists, else *domus-update-apt*. The agent's *--secrets-dir* changes that directory. domus-update-apt is non-interactive, keeps changed configuration files, and removes no package. It restarts corosync for a new libknet. Other libraries take effect when a guest or a daemon is next started; *needrestart -r l* lists those that still use old ones. The arguments are:

*look* all|domus
	Prints a line for each new package: *keep* _NAME_, *empty* _NAME_ or *reboot* _NAME_. The word *reboot* alone means that a reboot is due anyway.

*install* all|domus keep|empty
	Installs the packages, and restarts the agent if that is new. With _keep_, guests may run on the host. The program may print the line *reboot*.

*reboot*
	Starts the reboot.

An exit status other than 0 is a failure. *domus-update-job* runs the program as root in a systemd scope of its own, so that it outlives the agent. The standard error of the last call is in _/run/domus/update/log_.

# SEE ALSO

*domus*(8), *domus-alerts*(7), *domus-guard*(7)
