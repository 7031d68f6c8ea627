domus-migration(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-migration - live migration of guests and their local disks

# DESCRIPTION

*domus guest migrate* _GUEST_ [_NODE_] moves a running guest to another node. If the migration fails, the guest keeps running on the source.
*guest show* reports the duration and the downtime of the last migration (*last_move* in JSON). The duration is that of the memory's stream, or of a whole storage migration. *plan history* includes the setup.

Guests in the same colocation group (a *together* rule in *domus-rules*(5)) migrate with the guest, and the command waits for all of them.

# ENCRYPTION

Memory and disks are encrypted in transit, with a new key for each migration. *--plain* turns encryption off, and so does the fact (node tag) *migration_plain=true* on both nodes.

# NETWORK

By default, a node receives migrations at its corosync ring addresses. To use a dedicated migration network, run:

```
domus node set n2 migration_address=10.0.5.2
```

*--bandwidth* limits one migration, separately for memory and disks. The *migrate* rule in *domus-rules*(5) sets a limit for all migrations.

*--streams* uses several connections. It requires *--plain*, because QEMU 7.2 can never migrate a guest again after the handshake of one of several encrypted streams fails.
QEMU before version 10 can crash when one of several streams breaks, so it sends a single stream. *node set n1 migration_streams=true* accepts that risk.

# TARGET CHECKS

A target that lacks memory, the CPU model, a device or a volume is refused with that reason.

A target is also refused if it has an older QEMU, a different accelerator or CPU vendor, or fewer features than the guest's own *cpu* setting (see *CPU* in *domus-guest*(5)).
*--force* tries such a node anyway. Drains and rules never do.

A node that lacks a bridge of the guest is refused. A missing address fails the migration before any data is sent.

# CONVERGENCE

If the guest dirties its memory faster than it can be sent, Domus escalates in this order:

. It doubles the allowed downtime every three passes, up to 1 s.
. It restarts the migration, with four streams if the migration is not encrypted.
. It throttles the guest.
. It fails the migration, and reports the reason.

# LOSS OF THE AGENT

If the source's agent dies and the migration reaches its last pass, the guest stays paused until the agent is back or the node is fenced.
Such a migration can be reported with 0 ms of time and downtime.

# STORAGE MIGRATION

*--with-disks* also moves volumes from a node's local directory to the target's directory of the same pool. *node drain --with-disks* does this for all guests of the node.
The source files are removed afterwards. A linked clone becomes a full clone.

Volumes with snapshots or linked clones cannot be moved, nor can ISOs that other guests also use.

# KNOWN FAULTS

Two faults were each seen once with QEMU 7.2, and hundreds of replays did not reproduce them. After a silent network cut and a cancel, a source did not resume within a minute, and the guest was restarted. On an overloaded host, a source exited without a message when a storage migration was reset.

# SEE ALSO

*domus*(8), *domus-guest*(5), *domus-rules*(5), *domus-cluster*(7), *domus-hypervisor*(7), *domus-storage*(7)
