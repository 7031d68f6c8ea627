domus-selftest(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-selftest - try a cluster's nodes, pools, networks and repositories with a test guest

# DESCRIPTION

Run it after *domus setup*, and after a change of hosts, storage or switches. Other guests may run meanwhile.

```
$ domus selftest
SUBJECT                  STEP                   NODE         RESULT   TIME
pool default, raw        start (kvm)            n1           passed   640 ms
pool default, raw        write                  n1           passed   52 ms
...
pool default, qcow2      back up (nas)          n3           FAILED   310 ms
    backup create: ... Permission denied
    check that each node mounts /mnt/backup and that it has space; ...
```

The test guest comes with the package. It has 32 MiB of memory (64 under Xen), a sparse disk of 4 MiB, and no operating system. After each step it reads its data back.

The exit status is 1 if a step has failed. The test then goes on with a new guest, and leaves out the steps that build on the failed one. A *skipped* step is no failure, and its row says why. With *--json* the result is {passed, failed, skipped, ms, steps:[{subject, step, node, result, ms, why?, check?}]}.

It is a task (*domus-task*(7)), so *domus task log* shows the table again. *domus report* includes the last one.

# STEPS

Each pool is tested with raw and with qcow2, in each of its storage domains:

*start*, *write*, *zero*, *trim*
	On each node, with its own hypervisor and accelerator. Each write goes to a part of the disk that has no space allocated yet.

*migrate*
	Live, from each node to the next. Nodes with different accelerators or CPU vendors are skipped.

*snapshot*, *revert*, *clone*, *move*
	On one node. The disk moves to the next pool.

*back up*, *back up changes*, *restore*, *start restored*, *delete backup*
	A full and an incremental backup are restored in place, by other nodes than the guest's if there are any. The guest starts on its node at once, and then on another. Each node also writes one backup to each repository.

*reach*
	For each network, and for the bridge br0, a guest on each node exchanges a frame with a guest on the first. The frame is a broadcast with the EtherType 0x88b5. The step fails after 45 s without an answer. To have another bridge tested, name it with *domus network create*.

A node that is lost, or that reaches no pool, is a failure. Arbiters and drained nodes are not tested. Nor are NBD and iSCSI pools, in which Domus creates no volumes, and read-only repositories.
DRBD volumes are raw, and get no snapshot or clone. Under Xen the disk is raw and emulated: it is not zeroed or trimmed, and the guest is stopped for snapshots, clones and moves.

Fence devices and watchdogs have tests of their own: *domus fence test* and *domus guard test*.

# OTHER GUESTS

The test's guests, volumes and backups have names that begin with *selftest-*_TASK_*-*. The cluster lets the test change nothing else, and lets nobody else create such a name meanwhile.

No rule, job or backup job selects a test guest. Its events trigger no job and no alert, and it is in neither the accounts nor the stored configuration. No guest migrates to make room for it; on a full node its start fails.

When the task ends, the cluster deletes all that it has made, also if it was cancelled or killed or its node is lost. The test fences no node. Only a node that is lost while it has a test guest or works on its disk is fenced, as with any guest.

Only one *selftest*, *apply* or *cluster restore* runs at a time.

# SEE ALSO

*domus*(8), *domus-storage*(7), *domus-backup*(7), *domus-network*(7)
