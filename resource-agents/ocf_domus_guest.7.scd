ocf_domus_guest(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

ocf:domus:guest - Pacemaker resource agent for a Domus guest

# SYNOPSIS

```
pcs resource create web1 ocf:domus:guest config=/etc/domus/web1.json \\
    op migrate_to timeout=300s on-fail=block meta allow-migrate=true
```

# DESCRIPTION

Pacemaker decides where the guest runs. Domus starts, stops and migrates it, and lets it run on one node only. Each node runs *domus-agentd*(8) under the name
that it has in Pacemaker.

The first start defines the guest from *config*, with Pacemaker as its manager. A guest that already exists in Domus needs *domus guest manage* _GUEST_ *pacemaker*
before its resource is created. To return a running guest to Domus, run *domus guest manage* _GUEST_ *domus*, then delete the resource.

# CHANGING DISKS

The file can be out of date after *domus backup restore --pool*, or after *domus guest disk* with *--force*. *domus guest show* lists the disks that the guest has.

- A changed file detaches the disks that it does not name. Their data stays.
- An unchanged file, or a copy of an earlier one, is ignored. The guest starts with the disks that it has, and *domus why* names each volume of the file that it starts without.
- A start fails if a changed file would swap a writable disk for an older or a restored volume. Pacemaker then tries another node. Correct the file, and run *crm_resource --cleanup*.

To make such a swap on purpose, for example to undo a restore:

. Stop the resource, and wait until it has stopped. Step 3 would take the disks from a running guest.
. Name the volumes that you want in the file, on every node. Give it a text that it has never had, for example with more empty lines. An earlier text is ignored, and the guest would start without these disks.
. Run *domus guest disk remove* _GUEST_ _POOL_/_VOLUME_ *--force* for each disk that they replace. Its data stays.
. Run *crm_resource --cleanup -r* _RESOURCE_, and start the resource. Check its disks with *domus guest show*.

# PARAMETERS

*config* (or *xmfile*)
	Absolute path of the guest's definition, a JSON file as in *domus-guest*(5). A changed file takes effect at the next start. The ledger (the replicated cluster database) keeps the checksums of the last
	32 files, and ignores one that a later file has replaced: it is another node's old copy. To return to an earlier text, add an empty line to it.
	A file that the guest has never run with replaces no other. So after a typo on one node, a node with an unchanged file starts the guest with the definition that it had before.
	Until that start, the failed file is the guest's definition. A backup takes the disks that it names, and a change with *--force* makes it permanent. So correct the file and start the guest first.

*name*
	The guest's name. Default: the one in *config*, else the resource's. Without *config* the guest must be defined in Domus.

*shutdown_timeout*, *force_stop*
	Seconds between the power button and the kill; the default and the limit is 5 s less than the timeout of *stop*. With *force_stop* the guest is killed at once.

*monitor_scripts*
	Programs, separated by blanks, that check the guest's services. Unlike with VirtualDomain, only *start* and a *monitor* with *OCF_CHECK_LEVEL=10* run them.

*migration_speed*, *migration_downtime*
	MiB/s, and the milliseconds of downtime that a migration initially targets (5000 at most). 0 is Domus's default.

*migration_network_suffix*, *node_ip_attribute*
	The stream goes to the address of the target's name with this suffix (n2-fast.example.org), or to the address in this node attribute. Default: the ring's.

*cleanup_delay*
	Seconds from a failed migration to *crm_resource --cleanup*; default 10, 0 for never.

*autoset_utilization_cpu*, *autoset_utilization_host_memory*, *autoset_utilization_hv_memory*
	Set that utilization of the resource from the definition, at probes and starts. Default: true.

All but *config* and *name* can be changed without a restart of the guest.

If *config* names another guest by now, the resource keeps the one that it has started until its next stop. A stop also ends that guest after a change of *name*.

Each node records in _/run/domus/resources_ which guest a resource has there, from its start or arrival until its stop, or a probe that finds no process. The name stays afterwards, in case the file is gone.
Without the file, the record and the agent, any guest on the node could be this resource's. The action then waits for the agent, and fails with 1 at its timeout.
If the target's agent fails before *migrate_from*, only the file names the guest there, and a stop misses the guest if the file names another. *name* avoids both.
Delete the record of a resource that was removed without a stop: it keeps other resources from the guest.

# ACTIONS

*start*
	Waits until shortly before its timeout for the agent, quorum, and the proof that the last owner is off; then for the guest's readiness (*guest_agent*) and
	the scripts. A guest that runs on another node is migrated here.

*stop*
	Needs neither the agent nor quorum. It fails only if the process does not exit, or if a QEMU without a readable run record could be the guest. On the source
	of a migration it cancels that and stops the guest; on the target it only cancels. It leaves another resource's guest alone, and one that the agent knows to be
	Domus's.

*monitor*
	Checks the run record and the process. A paused or frozen guest counts as running; another resource's guest does not. At depth 10 it also runs the scripts, and asks the agent, if that answers, for
	the guest's readiness.

*migrate_to*, *migrate_from*
	A migration that fails, or would outlast the timeout, leaves the guest running at its source. Only with *on-fail=block* does Pacemaker leave it there too.
	The agent cleans the failure up once the migration is over; Pacemaker then retries for as long as its constraints ask for the move.
	Pacemaker 2.1.5 shows no exit reason for these two actions: *domus why* has it.

# EXIT CODES

[[ *code*
:[ *when*
:[ *Pacemaker then*
|  1
:  no agent, quorum or proof in time; no capacity; QEMU fails; a failed migration or script; not known whether the guest runs
:  recovers it
|  2
:  *config* is not a valid definition, or gives a defined guest an unknown volume
:  tries another node
|  4
:  not run as root
:  tries another node
|  5
:  *domus*, *config* or a script is missing; the node is not a member, or an arbiter
:  tries another node
|  6
:  unknown guest, or a new one with an unknown volume; bad parameter; a clone; another manager or another resource has the guest
:  waits for an operator
|  7
:  *monitor*: the guest certainly has no process here
:  starts it

# SEE ALSO

*ocf_domus_node*(7), *domus*(8), docs/pacemaker.md in the source
