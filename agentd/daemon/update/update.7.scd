domus-update(7)

# NAME

domus-update - update the hosts of a cluster, one at a time, while guests run

# SYNOPSIS

*domus cluster update* [_NODE_...] [*--dry-run*] [*--only-domus*] [*--reboot* auto|always|never] [*--no-wait*]

*domus cluster update* *--follow* | *--cancel*

# DESCRIPTION

All hosts, or the named ones, look for new packages. Then each host takes its turn, in the order of the node ids:

```
new on the host                      its guests
Domus, most other packages           stay
QEMU, corosync, storage daemons      migrate away, and come back
kernel, microcode, firmware,         migrate away, and come back
  or /run/reboot-required is there     after the host's reboot
```

The update never stops a guest. A node that a person has drained stays drained. A guest stays away if rules or room forbid its way back, or if it is paused or busy then.

The cluster carries the update out, and the command only watches. So the terminal may close, and its host may reboot. *domus status* shows the present step, and *domus events* all steps.

Agents of one version and of the next work together. The cluster uses what is new when its last host is updated. All agents must know this command: update older ones by hand once.

# OPTIONS

*--dry-run*
	Fetches the package lists, and shows what each host would do.

*--only-domus*
	Updates only Domus's packages and what they require.

*--reboot* auto|always|never
	With _never_, the result names the hosts that still need a reboot.

*--follow*
	Orders nothing: watches the present update, or shows the last one.

*--cancel*
	Ends the update. A host that has begun to install or reboot is finished first, unless the update has stopped or you cancel twice. Then that host stays drained, and its program runs to its end.

# TROUBLE

The update does not begin (exit code 4) when

- one of its hosts is absent, or cannot fetch its package lists;
- the cluster would have no majority without a host;
- a host has to be emptied, and a guest cannot leave it;
- such a host holds a replicated volume with a stale copy.

The cluster checks this again before each step, and also that a guarded host is guarded again, and sees the pools of its guests. It then waits 2 minutes, but 6 hours for copies and busy guests. A host has 15 minutes to look, 2 hours to install, and 30 minutes to reboot.

When a time is over, a program fails, or a guest's migration back fails, the update stops (exit code 1). It raises an alarm and the alert _update-stopped_, and takes no package back. Mend the cause, then say *domus cluster update* again: it goes on with its nodes and options. If a host is gone for good, *domus node remove* it first.

A new agent that does not start is a lost agent: a host that has kept its guests is then fenced, and they start elsewhere. To rule that out, drain one node and update it alone first.

One or two nodes take no orders while an agent restarts. A single node needs its guests stopped for a new QEMU or a reboot. Two nodes refuse reboots: add an arbiter, or say *--reboot never* and reboot by hand.

# UPGRADE STEPS

What a script or an operator may notice after an update from an earlier release:

*The ledger's level rises*
	It does so once all agents are updated, and *domus status --json* shows it as _level_. Older agents cannot take part from then on. Compare the level with "at least", not with "equal".

*There are more commands*
	*domus --help* and the completions list *cluster timing*, *cluster restore*, *guard test*, *pool accept*, *template define*, *repository*, and more subcommands of *backup*.

*A restore keeps the volume names*
	The restored data has the old name, and the replaced volume is _NAME_-replaced. The guest gets its facts back too. If the newest backup is damaged, missing or a namesake's, a restore without _ID_ stops. A guest that an earlier release restored has other names than its site file, and *apply* marks that with !.

*apply swaps no disk for an older or empty one*
	It marks that with !, and changes nothing. Detach the old disk first with *domus guest disk remove*. It also refuses an empty disk for a missing guest that has a backup, and any new disk if the guest's file has that backup's uuid. For a new guest, take the uuid out.

*Retention keeps more*
	It deletes nothing younger than 24 hours, and nothing of another cluster. A change of a schedule makes no backup any more. Make each backup directory a repository with *domus repository create*; its backups stay as they are.

*Saved memory is not deleted in passing*
	A resize, a rename or a definition that would delete it is refused. Run *domus guest save --forget* first.

*A guest's snapshot leaves shared volumes out*
	Take a snapshot of such a volume by its own name. A revert also brings back the definition, and detaches disks that were added since.

*A node with the only copy of a volume stays*
	*cluster leave*, *node remove*, *node replace* and *domus setup --leave* need *--force* for it. No disk is carried from shared storage to a node's own directory.

*guest set refuses a mistyped key*
	A name that resembles a key, and that no fact or rule uses, exits with 2. Use *domus guest fact* for a new fact of such a name.

*The cluster keeps its timings*
	They are now called the profile _fast_, in which a network outage of a second or two can power off or reset a healthy host. When all hosts are updated, run *domus cluster timing steady*; see *domus-timing*(7). *domus setup* chooses steady for new clusters, and *--timing fast* gives the old result.

*An untested watchdog counts twice*
	Recovery by the guard takes one watchdog timeout longer until you have run *domus guard test* _NODE_, which *domus setup* now lists as left to do.

*domus-guardd arms fewer hosts*
	It refuses a host on which a freeze could only end in a reset, such as one with kernel.yama.ptrace\_scope=3. An armed host cannot be suspended. Check *domus guard status* after the first host's update.

*Advice is a note*
	*domus check* no longer warns of a ring with one link or a passive link mode, a long token timeout, a missing *cancel\_token\_hold\_on\_retransmit*, a long wait of the guard, a pair with fence devices, or a pool on each node's own disk. These are notes or gone, and leave the exit status 0. It warns of a guest that runs without image locks, and of hosts with different tokens.

*A pool's directory holds a mark*
	The first release had no file _.domus-pool_. Let scripts that list or clean the directory skip it, and do not copy it into another pool.

*A pool cannot lie inside another*
	*domus pool create* refuses a directory inside or around that of another pool, which the first release allowed. Use a directory beside it.

*guest console reaches other nodes*
	For a guest on another node the first release printed that node's name and exited with 4. The command now runs *ssh*(1). Set *DOMUS_SSH* to the empty string for the old result.

*Drains and rules compare CPUs*
	No guest is migrated to a node with another accelerator, another CPU vendor or an older QEMU, or without the features of its own *cpu*. Such a guest used to move, and now stays on a drained node. Run *domus plan drain* _NODE_ before maintenance; stop and start the guest, or use *domus guest migrate --force*. Memory that is saved from now on resumes by the same rule.

*An empty directory is not taken for a pool*
	A node that had the pool before, or whose peers share it, no longer marks an empty directory. Run *domus pool accept* _POOL_ on it after you have replaced its disk. *domus status* has an alarm while a node lacks a pool that it had. For an NFS pool, add *bg,x-systemd.before=domus-shares.service* to its line in _/etc/fstab_; see *domus-storage*(7).

*A DRBD copy waits for an online peer*
	After a reboot, a copy starts no guest while the other holder is online and DRBD cannot connect. Each holder notes failed disks only after its next reboot.

*ocf:domus:guest fails when it cannot know*
	Without its *config* file and the agent, *monitor* and *stop* may fail with 1 where they used to report a stopped guest. Set *name* to avoid that.

*corosync is restarted after a crash*
	The package installs a drop-in with *Restart=on-failure* for _corosync.service_.

# THE HOST'S PROGRAM

No command travels between hosts. Each host runs _/etc/domus/update_ if that is there, else *domus-update-apt*. The agent's *--secrets-dir* moves that folder. domus-update-apt asks nothing, keeps changed configuration files, and removes no package. It restarts corosync for a new libknet. Other libraries take effect when a guest or a daemon is next started; *needrestart -r l* lists those that still use old ones. The arguments are:

*look* all|domus
	Prints a line for each new package: *keep* _NAME_, *empty* _NAME_ or *reboot* _NAME_. The word *reboot* alone says that a reboot is due anyway.

*install* all|domus keep|empty
	Installs the packages, and restarts the agent if that is new. With _keep_, guests may run on the host. The program may print the line *reboot*.

*reboot*
	Begins the reboot.

An exit status other than 0 is a failure. *domus-update-job* runs the program as root in a systemd scope of its own, so that it outlives the agent. The standard error of the last call is in _/run/domus/update/log_.

# SEE ALSO

*domus*(8), *domus-alerts*(7), *domus-guard*(7)
