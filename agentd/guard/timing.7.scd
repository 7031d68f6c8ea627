domus-timing(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-timing - timing profiles: tolerance of network outages against recovery time

# SYNOPSIS

```
domus cluster timing
domus cluster timing steady|fast [--keep-token]
```

# DESCRIPTION

A cluster cannot tell a crashed host from a network outage. The longer it waits, the later it recovers from a crash. The sooner it acts, the more often it powers off or resets a healthy host.
The timing profile sets that balance.

*steady*
	For ordinary networks, in which a switch restarts or a bond fails over now and then. *domus setup* chooses it.

*fast*
	For a ring with two dedicated links, and for tests. A cluster that was created by *domus cluster init*, or before there were profiles, has it until you choose.

[[ *setting*
:- *steady*
:- *fast*
|  corosync's token timeout
:  3000 ms
:  600 ms
|  fence delay, after the ring has lost a node
:  5 s
:  none
|  the guard's lease (TTL)
:  40 s or more
:  as the ring needs
|  watchdog timeout
:  10 s
:  4 s

The fence delay also applies to nodes with the guard (watchdog self-fencing), and to each node of a two-node cluster. *domus node fence* does not wait for it.

*domus cluster timing* and *domus check* show how long an outage this cluster survives. They compute it from the running ring:

```
without fencing  = consensus + fence delay
without a freeze = TTL - token - consensus - 0.7 s
```

corosync adds its _token_coefficient_ to the token for each node beyond two; *domus setup* sets it to 100 ms. Consensus is 1.2 times that sum.
With three nodes the outages are 8.7 s and 32.5 s for steady, and 0.8 s each for fast. A fence device is used only with quorum, or by one node of a two-node cluster. So an outage that separates all three nodes fences none.

A longer outage freezes the guests of guarded nodes; see *domus-guard*(7). If the storage is behind the same switch, their writes hang, and their hosts are reset. So give the ring a second link,
and run *domus disarm* before planned work on the network.

# CHANGING THE PROFILE

Run *domus cluster timing* _PROFILE_ as root on any node. Guests keep running. All hosts must be in the ring, and their agents must run.

For steady, the cluster first commits the longer lease and watchdog timeout, and waits until each guard has them. Then it raises the token in corosync.conf on all hosts, and reloads the ring.
A token above 3000 ms stays. For fast, the token is set first. If the command is interrupted, run it again: until then the hosts may have different tokens, and *domus check* warns of that.

*--keep-token* does not edit corosync.conf, and then needs neither root nor all hosts. Use it where Proxmox, Pacemaker's tools or a configuration manager owns that file, and set the token there:
after the change to steady, or before the change to fast.

The change is refused while an agent, or an armed domus-guardd, is of a version without profiles. Update all hosts first.

# OTHER TOKENS

Domus works with any token from 300 ms up, corosync's and SUSE's defaults included. The lease, the last step of a migration, the second node of a two-node cluster, reads with *--current* and
*domus node shutdown* all extend their timeouts by the time that the ring needs to form. The agents notice a changed token within 30 seconds.

# SEE ALSO

*domus*(8), *domus-guard*(7), *domus-fencing*(7), *corosync.conf*(5)
