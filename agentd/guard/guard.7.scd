domus-guard(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-guard - watchdog self-fencing, for automatic failover without fence devices

# SYNOPSIS

```
domus guard on
domus guard test n1
domus guard status
domus plan fail n1
```

# DESCRIPTION

A lost node's guests may start elsewhere only when it is certain that they no longer write. The guard (watchdog self-fencing) proves that with a timeout.

A guarded node runs guests only while a majority of the voters renews its lease. When the lease has not been renewed for the *TTL*, *domus-guardd*(8) freezes the node's guests. If it cannot,
the watchdog resets the host. The other nodes *wait* longer than both can take, and then start the guests. A fence device or *domus node confirm-off* ends the wait early.

The guard needs three voters; two hosts need an arbiter (*domus cluster join --arbiter*). Each host needs domus-guardd and a hardware watchdog that no other program holds.
A host that is a virtual machine cannot be guarded: its watchdog stops when it is paused. *guard on --softdog* accepts the kernel's softdog, which may fail to reset a host whose kernel hangs.

The setting is cluster-wide. A node arms itself as soon as it can, also if it joins or boots later.

*The trade-off:* a guarded node that has no quorum for longer than the TTL runs no guests. Run *domus disarm* or *domus guard off* before you work on the ring's network.
A host that has been armed cannot be suspended or hibernated until its next boot.

# TESTING A WATCHDOG

Some watchdogs take twice their timeout, and some never reset the host. Test each one, preferably before there are guests, and again after a change of the board or its firmware:

```
domus node drain n1
domus guard test n1       # on another node, to see the result at once
domus node activate n1
```

domus-guardd stops feeding the watchdog, and the agent reports five times a second that the host still runs. The host is reset without a shutdown, so stop other programs on it first.
Do not touch the host or its network until it is back: Domus cannot tell a reset button or a pulled cable from the watchdog. Ctrl-C ends only the wait, not the test. The guard may be on or off. *domus guard status* shows the result:

untested
	The wait counts twice the timeout. A test is valid for the driver that it was made with.

reset after _N_ s
	The wait counts that time, but never less than the timeout. For a longer timeout, the excess grows in proportion.

failed
	The host still ran after three timeouts and 2 s. The node is not guarded, also after a reboot, until it passes a test or has another driver. Its guests need a fence device or an operator.

A test has no result if the node is fenced or shut down meanwhile, or disappears in the first half of the timeout. It is refused while the node has guests or operations in progress, during a cluster update,
and if the reset would cost quorum or the only good copy of a replicated volume.

# FAILURE SCENARIOS

A host crashes or hangs
	Its guests start elsewhere after the wait.

A node is isolated
	Its guests freeze; on that node *domus status* shows them as *frozen*. If the node is back within the wait, they resume. Otherwise they have started elsewhere, and the
	node is shown as *fenced*. When it returns, it kills its frozen guests and rejoins. It needs no reboot.

All nodes lose each other
	Nothing happens within the TTL. After it all guests freeze, and resume when the network returns. A node that returns later than the others is given as long as the outage took, up to a minute.

A guest's write hangs when its node's TTL expires
	That write could still arrive, so the host is reset. This is the usual case when the ring and the storage share one network, and with DRBD: an outage that outlasts the TTL
	then resets every host whose guests write.

All nodes lose the shared storage
	The ring still answers, so no node is frozen, reset or fenced.

The agent crashes or hangs
	systemd restarts it; domus-guardd kills an unresponsive agent first. If no agent is back within the TTL, the node counts as isolated. So does a node on which the disk of the ledger (the replicated cluster database) has failed.

A node has lost its ledger, and waits for *domus cluster join*
	Its guests stay frozen until it has joined.

# PLANNED RESTARTS AND SHUTDOWNS

An update of Domus's packages, or a reload of domus-guardd
	The node first gets a lease that is two minutes longer, and a watchdog timeout of 60 s.

A restart or stop of the agent
	The node keeps its guests for two minutes. Drain it first if the agent will be down for longer.

A restart of corosync
	The same, for 30 seconds, if systemctl or *corosync-cfgtool -H* stops it. Corosync gives no notice when a signal stops it.

A reboot of the host
	domus-node-shutdown.service drains the node. The cluster does not wait for a node that owns nothing.

So many nodes are shut down that quorum is lost
	Guests on the remaining nodes keep running for 30 minutes, so that *domus node shutdown --stop* can power them off. Then they freeze. Run *domus guard off* beforehand to keep them running.

If a host fails during such a time, the wait is that much longer; *domus node confirm-off* ends it.

# TIMEOUTS

```
TTL  = token + 2 x consensus + a qdevice's sync_timeout
       + 2 x the slowest percent of the ledger's writes + 0.7 s,
       but at least 40 s with the profile steady
wait = 1.1 x TTL + the watchdog's time + 0.5 s
```

The timing profile sets the token and the watchdog's timeout; see *domus-timing*(7). Each node reads its running corosync, and follows changes within 30 seconds. The wait begins when the others continue
without the node's agent: after a host's crash, that takes about 2.2 token times. *domus guard status*, *node show*, *check* and *plan fail* show the wait and its parts. For three nodes:

[[ *profile*
:- *watchdog resets on time*
:- *untested*
|  steady
:  54.5 s
:  64.5 s
|  fast
:  7.9 s
:  11.9 s

# LIMITS

A frozen QEMU still holds its locks on image files. So while its node is missing, that guest starts and migrates without such locks, and qemu-img does not see that its disks are in use.
*domus guest show* and *domus check* report that. The guest takes its locks while it runs, as soon as the frozen process has ended or the file server has dropped that host's locks.

The watchdog cannot be stopped, so it resets the host before kdump has written a crash dump. To get a dump, turn the guard off and reboot the host beforehand.

An expiry proves that Domus's guests are frozen, and nothing else. It is not passed on to Pacemaker.

# SEE ALSO

*domus*(8), *domus-timing*(7), *domus-guardd*(8)
