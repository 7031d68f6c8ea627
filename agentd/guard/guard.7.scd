domus-guard(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-guard - fail over by watchdogs, without fence devices and without a person

# SYNOPSIS

```
domus guard on
domus guard status
domus plan fail n1
```

# DESCRIPTION

A lost node's guests may start elsewhere only when they are certain to write no more. The guard gives that proof by time.

A guarded node runs guests only while the majority answers it. When no answer has come for the *TTL*, *domus-guardd*(8) freezes the node's guests. If it cannot,
the watchdog resets the host. The other nodes *wait* longer than both can take, and then start the guests. A fence device or *domus node confirm-off* ends the wait early.

The guard needs three voters; two hosts need an arbiter (*domus cluster join --arbiter*). Each host needs domus-guardd and a hardware watchdog that no other program holds.
A host that is a virtual machine cannot be guarded: its watchdog stops when it is paused. *guard on --softdog* accepts the kernel's softdog; that one may fail to reset a host whose kernel hangs.

The setting is the cluster's. A node arms itself as soon as it can, also one that joins or boots later.

*The price:* a guarded node without a majority runs no guests. Say *domus disarm* or *domus guard off* before you work on the ring's network.

# WHAT HAPPENS

A host crashes or hangs
	Its guests start elsewhere after the wait.

A node is cut off
	Its guests freeze; on that node *domus status* shows them as *frozen*. If the node is back within the wait, they go on. Otherwise they have started elsewhere, and the
	node is shown as *fenced*. When it returns, it ends its frozen guests and takes part again. It needs no reboot.

All nodes lose each other
	All guests freeze, and go on when the network returns. A node that comes later than the others is given as long as the outage took, up to a minute.

A guest's write hangs while its node is cut off
	That write could still arrive, so the host is reset.

All nodes lose the shared storage
	The ring still answers, so no node is frozen, reset or fenced.

The agent crashes or hangs
	systemd starts the next one; domus-guardd ends a silent one first. If no agent is back within the TTL, the node counts as cut off. So does a node whose ledger's disk has failed.

A node has lost its ledger, and waits for *domus cluster join*
	Its guests stay frozen until it has joined.

# PLANNED ENDS

An update, restart or stop of the agent
	The node keeps its guests for two minutes. Drain it first if the agent is to stay away for longer.

A restart of corosync
	The same, for 30 seconds, if systemctl or *corosync-cfgtool -H* ends it. After a signal corosync tells nobody.

A reboot of the host
	domus-node-shutdown.service empties the node. Nobody waits for a node that owns nothing.

So many nodes are shut down that no majority is left
	Guests on the remaining nodes run on for 30 minutes, so that *domus node shutdown --stop* can power them off. Then they freeze. Say *domus guard off* beforehand to keep them running.

If a host fails during such a time, the wait is that much longer; *domus node confirm-off* ends it.

# TIMES

```
TTL  = token + 2 x consensus + a qdevice's sync_timeout
       + 2 x the slowest percent of the ledger's writes + 0.7 s
wait = 1.1 x TTL + the watchdog's 4 s + 0.5 s
```

Each node takes these from its running corosync, and follows changes within 30 seconds. The wait begins when the others go on without the node's agent: after a host's crash, that takes about 2.2 token times.
*domus guard status*, *node show*, *check* and *plan fail* show the wait and its parts. These lines in the section totem of corosync.conf give three nodes a wait of 7.9 s:

```
token: 600
token_coefficient: 100
```

# LIMITS

A frozen QEMU still holds its locks on image files. So while its node is missing, that guest starts and migrates without such locks, and qemu-img will not see that its disks are in use.

An expiry proves that Domus's guests stand still, and nothing else. It is not passed on to Pacemaker.

# SEE ALSO

*domus*(8), *domus-guardd*(8)
