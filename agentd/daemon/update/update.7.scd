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

Read the changelog in _/usr/share/doc/domus_ first: it says what each version needs from you.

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
