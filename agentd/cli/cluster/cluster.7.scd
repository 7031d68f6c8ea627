domus-cluster(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-cluster - membership, maintenance, monitoring, planning and recovery of a Domus cluster

# DESCRIPTION

A cluster is a set of nodes (hosts) on one corosync ring. They share the ledger (the replicated cluster database), and change it only with quorum,
which is a majority of the voters. *domus*(8) has the syntax of the commands on this page.

# NODE STATES

*online*
	The node is working normally.

*maintenance*
	The node accepts no guests.

*away*
	The host is up but its agent is not running, or the agent has been silent for five seconds. After thirty seconds the node is fenced if it owns guests.

*lost*
	The node has dropped out of the cluster, and is not yet proven off.

*fenced*
	The node is proven off.

*arbiter*
	The node votes and owns nothing; see *ARBITERS*.

After a clean restart of corosync (*systemctl restart corosync*, a package update, *corosync-cfgtool -H*), a node keeps its guests and has thirty seconds to
return. A corosync that is terminated by a signal gives no notice. A node that is lost without notice is fenced after the fence delay of *domus-timing*(7).
After the cluster has been without quorum, a node that is still missing is not fenced for the length of that outage again, at most one minute.
After the whole cluster has booted, the delay is one minute.

# JOINING

*domus setup* creates or joins a cluster; see *domus-setup*(8). On a ring that you configured by hand, run *cluster init* on one node and *cluster join* on each other node.
Both commands are refused, with the line to write, if corosync.conf:

- has an invalid node name (valid names have up to 63 letters, digits, '.', '-' and '\_');
- has no quorum provider;
- has a setting that undermines quorum, or a *secauth* that is neither on nor off.

A node that has left rejoins with *cluster join*, using the state that it has. A node with a new disk and its old name also needs only *cluster join*.

# ARBITERS

An arbiter (quorum witness) joins with *cluster join --arbiter*. With a small machine as the third vote, a cluster of two hosts survives the loss of either one.

An arbiter needs no QEMU, KVM or storage. It never runs a guest, never fences, and is not fenced for being away. It can be the leader.
To change a node's role, let it leave and join again.

If the agent exits before the node is a member, run *cluster join --arbiter* again. Otherwise the node continues to join as an ordinary node.

# REMOVING A NODE

These commands delete the node's vote, its record and its fence device. Each requires *--force* if the node has the only copy of a volume.

*cluster leave* [_NODE_]
	For a node that is online and empty. The command is refused for the last node that can run guests, and if the remaining nodes would have no quorum.
	It returns when the node has left. An accepted request continues even if the node that executes it is lost.
	The node's agent stays out of the cluster, also across restarts, until you run *cluster join* on it.

*node remove* _NODE_
	For a node that is permanently gone. The node must be absent and own nothing. If it owns anything, first prove it off with its fence device
	or with *node confirm-off*. If it does come back, it stays out until *cluster join* admits it as a new node.

*node replace* _OLD_ _NEW_
	Removes _OLD_ only when _NEW_ is a member or has asked to join, and has caught up. _NEW_ then votes in its place.
	Run *cluster join* on _NEW_ before or after this command. *node list* shows what the replacement is waiting for, and *node remove* _OLD_ ends the wait.

# DRAIN AND SHUTDOWN

*node drain* puts a node into maintenance mode and live-migrates its guests away. It lists the volumes that exist only on this node.
Maintenance mode lasts until *node activate*: across reboots, and also if the drain exits with 4 because guests remain.

*node shutdown* prepares a node for power-off or reboot. The node accepts no more guests until it has booted again, or until *node activate*.
Its guests migrate by default. A *shutdown* rule (*domus-rules*(5)) can make them stop and start elsewhere, or stop and wait for the node.

With *--stop*, each guest that would migrate, or cannot migrate, is shut down. It starts on another node if there is capacity, or else on this node when it is back.
A paused guest cannot react to the shutdown request, and is powered off.

*node shutdown* also works without quorum, for example when all hosts are powered off. The node then shuts its own guests down.
Their desired state is unchanged, so they start again when the cluster is back.

At system shutdown, _domus-node-shutdown.service_ runs *node shutdown*, first without and then with *--stop*. Enable it on each node (*systemctl enable --now*).
Without systemd, run the commands yourself: guests that are still running when their host goes down lose unwritten data.

# MONITORING

## Status

*domus status* shows the leader, the term and index of the last change known on this node, and the time since the last contact with a quorum.
Its alarms include a lost node that is not proven off, and a pool with less than 1 % and less than 256 MiB free.
Only the affected node shows the details of an alarm about the ledger's disk; the other nodes report that node as silent.

*status --exit-code* exits with:

[[ *0*
:< All is well.
|  *1*
:< A node is absent, a node is not armed while the guard (watchdog self-fencing) is on, the cluster is disarmed, or there is an alarm.
|  *2*
:< This node has no quorum, or a guest is lost, held, recovering, frozen, paused by a disk error, or waiting to start.
|  *3*
:< The agent returns no status.

## Configuration check

*domus check* examines:

- the ring's encryption, links, timings and quorum options;
- node names, the number of voters, and agent versions;
- fence devices and watchdogs;
- programs, fence agents and pools that this node lacks;
- whether the ledger is stored only in memory;
- the clock and KVM.

It also reports how long a network outage the cluster tolerates. An *error* or a *warning* is a fault, and a *note* is advice.
Each node reports only what it sees. Without corosync or quorum, the command runs the checks that are still possible.

## Events

*domus events* shows what has happened, and who requested it. See *domus-events*(7).

## Support report

*domus report* writes a .tar.gz that only root can read. It has _summary.txt_ and a directory for each node:

- From each node: versions and packages, *status*, *check*, the state of its ledger, guard and corosync, its network, mounts and processes, and the journals of Domus, corosync and the kernel (the last 8000 lines of each, up to 1 MiB).
- From the node that runs it: the configuration with all definitions and rules, events, tasks, volumes, the fence history and the last *selftest*. If its agent is down, the other nodes supply these.

The parts travel through the corosync ring, which needs neither quorum nor ssh. A node is missing if it is outside the ring, or if its agent is down or too old. The command names it and still succeeds; run it there too.

The archive has no ledger, key file, answer file, log of another task, audit log, console output or arguments of processes. In everything else, each node replaces these with *[redacted]*:

- the values of fence devices' and recipients' parameters, except a device's address and outlet, and values of less than 8 bytes under a name that suggests no secret
- repositories' keys, and the passwords and pre-shared keys in /etc/domus
- guests' kernel command lines, and facts with names such as *db\_password*
- whatever has the form of a token, a password hash, a private key, *password=*_VALUE_, or a URL's login or query

Names and addresses stay, and so does a secret in a free text such as a description. Without its agent, a node cannot search its logs for the ledger's passwords, and the command warns of that.

# RESOURCE USAGE

For *top*, nodes measure themselves and their guests on request, at most twice a second for each requesting node. *domus-history*(7) describes the metrics, and their record of the past.
A guest has no figures ("-", or null in JSON) if its node does not answer within 0.3 s.

In *top --json* and *status --json*, each guest has *usage*. It holds resident_bytes and the counters cpu_us, disk_read_bytes, disk_written_bytes, disk_reads,
disk_writes, net_received_bytes and net_sent_bytes. Except for Xen guests, there is cpu_wait_us too. A start or a migration resets the counters. In *top --node '\*' --json*, each node has the same.
Each counter has a rate, such as cpu_us_per_s, which is the mean over interval_us. That interval is the time since this node was last queried, or else the lifetime of the process.

# PLANNING

*domus plan* runs the cluster's own policy on a copy of the state, and changes nothing.
It looks ahead as far as the delays in rules reach, but does not wait for maintenance windows.

The plan lists the steps in order, each with its reason and its start and end in seconds. Steps that would also happen without the request or failure are marked "anyway".
It then lists the affected guests, with their new node and their downtime. If a guest would stay down or stay on a drained node, the plan gives the cause and exits with 4.

The times come from the cluster's own history. The range in brackets is meant to hold nine times in ten. A time without enough history is marked as guessed (*guessed* in JSON), and its range reaches from a quarter to ten times the value. Later the range follows the errors of recent predictions. *plan history* lists the last 20 steps of each kind. Each has the time that was predicted from the history before it.

- A migration's time follows from the guest's memory in use, the rate at which it wrote memory in its last migration, and the speed of the last five migrations between these nodes, or else in the cluster. Parallel migrations share that speed. One of less than 16 MiB, or near its bandwidth limit, tells no speed. The plan does not tell whether a busy guest will be slowed down. Storage migrations are neither predicted nor recorded.
- That time runs from the order until the guest runs on the target. *guest migrate* prints a shorter one: the hypervisor's, for sending the memory.
- A migration in progress counts as if it began now. One that takes disks along is left out, with a warning.
- Memory in use is measured by each migration, and for guests of 512 MiB or more with the history of load. Until then all memory counts.
- A migration's downtime is the hypervisor's figure. A client also waits for the hand-over.
- A fencing takes as long as the last ones of that node, or else of the others. A stop and a boot take as long as the guest's last one. A boot ends when the guest agent answers, so it is known only with *guest_agent*. A guest that is not ready after the longest expected boot is assumed to stay so, and guests that wait for it stay down.

In JSON the ranges are *ends_low_ms* to *ends_high_ms*, and for each guest *down_low_ms* to *down_high_ms*. *boot_ms* comes on top of the downtime.

*plan drain*
	A migration that failed recently is expected to fail again, until *guest clear*. A cancelled one counts as failed only if Domus began it by itself. Before such a failure, the plan does not know that a node lacks a bridge, a kernel file or a route to a storage server.

*plan shutdown*
	The plan assumes that the node does not come back. Guests that wait for it count as not running.

*plan fail*
	If the remaining nodes would have no quorum, nothing would be restarted. The plan reports that (*majority* in JSON), and exits with 4.

*--apply* also executes the plan. If a guest or node has changed since the plan was made, nothing is done and the exit status is 4.

## Capacity

*domus capacity* shows which nodes may fail, alone or *--losses* _N_ at once. It exits with 4 if a guest would stay down because it lacks capacity, a node that the rules allow, its disks, or quorum.

With a _FACT_ (a node's tag), it checks failure domains: for *rack*, all nodes of one rack fail together. A fact that no node has is refused with exit code 3.
Without _FACT_ and *--losses*, it checks the failures that a *reserve* rule provides for.

## Outlines

*domus export* prints an outline: a JSON object with the nodes, the guests and their requirements, without secrets or definitions. *domus-api*(7) lists its members.
*--from* _FILE_ plans for the cluster of an outline, and needs no agent; "-" is standard input. The plan begins at the outline's *time_us*, the time of the cluster's last change. A hand-written outline needs only names and memory:

```
{ "format": "domus-outline", "version": 1,
  "nodes":  [ { "name": "n1", "memory_mib": 65536 }, { "name": "n2", "memory_mib": 65536 } ],
  "guests": [ { "name": "web1", "memory_mib": 4096, "node": "n1" } ] }
```

# THE LEDGER

The ledger is a log of changes. A change is committed when a majority of the voters have written it to disk. The older part of the log is periodically compacted into a snapshot.
*domus-agentd*(8) describes what happens to a damaged ledger.

*ledger status* shows, for this node:

- its role, the term, and the highest term that it has promised;
- the first and last index of the log, and how far the log is durable, committed and applied;
- the snapshot, the size on disk, and how long the last 256 writes took to become durable;
- the voters, with what each has acknowledged in this term;
- the digest of the state, which is the same on all nodes at the same index;
- alarms.

*ledger verify* compares the state of all nodes at the same index. Each node is reported as *same* as the majority, as *differs*, or as *no answer* if it is away or lags by more than 5 seconds.
The nodes also verify periodically. A node that differs stops, loads the majority's state, and continues. If no majority agrees, all nodes continue and *status* shows an alarm.

# DISASTER RECOVERY

To restore a cluster with its guests' disks on new hosts, see *cluster restore* in *domus-backup*(7). The commands below require root.

## Export

*ledger export* writes this node's whole state at one index, and logs an event. The file is written atomically, and only its owner can read it.
*It contains everything in the ledger, including the passwords of fence devices, in clear text.* Protect it like those passwords. It does not contain the guests' memory or disks.

The file is a JSON object. Its checksums prevent editing.

[[ *format*, *version*
:< identify the file format
|  *cluster*, *cluster_id*, *node*, *current*, *time_us*, *index*, *term*
:< identify the exported state
|  *state*
:< the state, for operators and programs
|  *snapshot*
:< the same state in hex, for *ledger import*
|  *digest*
:< the SHA-256 of *state*
|  *sha256*
:< the SHA-256 of everything before it

## All ledgers are lost

*ledger import* works like *cluster init*, but starts from the exported state. Run it on exactly *one* blank node that has its former id and name.
The import is refused if any node in the ring has a ledger. Then run *cluster join* on the other nodes, with blank ledgers.

Changes made after the export are lost. *Guests that were started or migrated after the export may be running on nodes where the state does not expect them.* Check all hosts first.

Guests keep their owners. This node's guests keep running, or are started if it has rebooted since. Another node's guests stay in place if that node joins.
They start elsewhere only when it is proven off, by *node confirm-off* or by its fence device, which is used after the node has been missing for 30 seconds.
A node that does not come back and owns nothing is removed, with its fence device.

## Quorum is permanently lost

*ledger force --verified-off* _NODES_ forces quorum with the nodes that are present, however few. _NODES_ is a comma-separated list.
It must name all voters that are missing, or that are present but have lost their ledger. Their guests are started on the remaining nodes.
*Verify first that these nodes are powered off*, or guests will run twice.

corosync must be quorate on this node; *corosync-quorumtool -e* lowers its expected votes.

Changes that only those nodes knew are lost, even acknowledged ones, and *status* reports this permanently. The nodes regain their votes automatically when they return.

In a two-node cluster, one node continues automatically once the other node's fence device has proven it off. Use *ledger force* only if the device cannot.

# SEE ALSO

*domus*(8), *domus-setup*(8), *domus-agentd*(8), *domus-rules*(5), *domus-backup*(7), *domus-fencing*(7), *domus-guard*(7), *domus-migration*(7)
