domus-guardd(8)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-guardd - freeze the guests of a node that is cut off, or let the watchdog reset it

# SYNOPSIS

*domus-guardd* [*--run-dir* _DIR_] [*--cgroup* _DIR_] [*--watchdog* _DEVICE_]

# DESCRIPTION

domus-agentd.service starts this program. It does nothing until *domus guard on*; see *domus-guard*(7). Then it takes the watchdog, and feeds it for the rest of the boot,
also after *domus guard off*. It runs locked in memory, at real-time priority.

Before it arms, it tries the system calls of a freeze on a child process. It does not arm if one is denied, for example by kernel.yama.ptrace\_scope=3, or if the kernel lacks CONFIG\_INET\_DIAG\_DESTROY.
When it arms, it mounts /sys/power/state read-only, so that the host cannot sleep: the watchdog would stand still, and the guests would run again before domus-guardd could stop them.

The agent renews a lease for as long as the majority answers. When the lease runs out, domus-guardd stops feeding and

. kills the agent's children that write to volumes, such as qemu-img, lvm and backups,
. tells each QEMU to stop, and waits for the answer, which comes when the guest's writes are done,
. freezes the guests' cgroups, and writes out what the host has cached for their files,
. destroys TCP connections in which an ended process of theirs has left data.

Then it feeds again. If that takes longer than the watchdog's timeout, the host is reset; the log says after one second what is awaited. A QEMU whose guest has not
run in it yet is killed if it does not answer within that second.

The agent orders the thaw, and continues the guests that the node still owns. Work that was killed fails, and has to be ordered again.

An agent that is silent for half of the TTL is killed, but not before 25 s with the profile steady, or 1.5 s with fast. systemd starts the next one.

# OPTIONS

*--run-dir* _DIR_
	The agent's run folder. Default: /run/domus.

*--cgroup* _DIR_
	The agent's *--cgroup*. Default: /sys/fs/cgroup/domus-guests.

*--watchdog* _DEVICE_
	Default: /dev/watchdog0. *systemctl edit domus-guardd* changes it from the next boot on.

# THE WATCHDOG

The device has to appear in /sys/class/watchdog, keep the profile's timeout of 10 s or 4 s, and accept _nowayout_. The driver ipmi_watchdog does not appear there: use the chipset's.
A server whose firmware disables the chipset's timer needs a fence device, or softdog.
domus-guardd refuses a virtual machine's watchdog, one that another program holds, and softdog without *domus guard on --softdog*. *domus guard status* shows the reason
and the cure. A refused device is tried again every three seconds.

The kernel feeds a watchdog whenever it is opened or closed. So a second process, *domus-watchdog*, keeps the device open, and a crash of domus-guardd puts off no reset.

# SIGNALS

SIGHUP (*systemctl reload domus-guardd*)
	Runs the installed program in place of this one. Use it after an update. Nothing feeds while the program is loaded, so the reload waits until the cluster has granted a
	timeout of 60 s; that needs the agent and the majority. The lease and a freeze go on, as they do when systemd restarts a crashed domus-guardd.

SIGTERM, SIGINT
	For the host's shutdown. domus-guardd freezes the guests if a lease is in force, gives the watchdog its longest timeout, and ends. The host is reset after that
	timeout, so the unit refuses *systemctl stop* and *restart*.

# FILES

In the run directory:

guard.sock, guard.cgroup
	The agent's way to domus-guardd, for root only, and a link to *--cgroup*.

guard.state
	The lease and the phase, for the next domus-guardd.

guard.update
	While this file exists, the node has the longer lease and timeout of an update. Create it empty; domus-guardd writes into it when they are in force, and removes it after ten minutes.
	The packages' scripts use it.

guests/_UUID_.guard.qmp
	QEMU serves one client there. A program that stays connected during a freeze gets the host reset.

guests/_UUID_.frozen
	The guest was running when it was stopped.

# LIMITS

domus-guardd does not wait for data that a killed tool has left in the host's page cache. The kernel may write it later to the file that the tool had open.

A frozen node cannot undo its work in a volume group, so a creation that a freeze has ended may leave an unfinished logical volume.

# SEE ALSO

*domus-guard*(7), *domus-timing*(7), *domus-agentd*(8)
