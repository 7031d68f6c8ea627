domus-hypervisor(7)

# NAME

domus-hypervisor - the hypervisor driver contract, and the QEMU driver

# DESCRIPTION

A driver runs the guests of one node as processes. It performs single steps on request, and reports what
it sees. The agent decides which step comes next, and whether it is allowed at that instant. Three rules
make that safe:

- A driver never runs a guest's virtual CPUs by itself. The only exception is a migration's source that
  has not yet reported _sent_: if the migration fails it resumes, since no other node may.
- A process outlives the agent that started it. The next agent adopts it.
- Nothing blocks. Each call completes once, asynchronously, from the event loop.

There are three drivers: *qemu*, *xen* (*domus-xen*(7)), and *sim*, which implements the same contract in virtual time for tests.

# STATES

[[ *State*
:[ *Meaning*
:[ *Allowed steps*
|  being-created
:  The process is starting, or an adopted one has not answered yet.
:  kill
|  created
:  Loaded, never ran.
:  cont
|  running
:  The virtual CPUs run.
:  pause, shutdown, send, reset, change
|  paused
:  An operator paused it.
:  cont, send, change
|  incoming
:  Waits for a migration, or receives it.
:  kill
|  loaded
:  Has received everything and is paused.
:  activate, kill
|  sending
:  Runs while its state is sent; is paused in the last pass.
:  cancel_send, shutdown
|  sent
:  Everything is sent and confirmed; the guest is paused.
:  resume_source, kill
|  powered-off
:  The guest powered itself off. The process remains, so that the cause can be read.
:  kill
|  crashed
:  The guest's kernel panicked.
:  kill
|  io-error
:  A disk failed; the guest was stopped before it could notice. cont retries the failed I/O.
:  cont, change, kill
|  frozen
:  It ran, and *domus-guardd*(8) has stopped it.
:  cont, kill
|  ending
:  Killed by the driver, not yet gone.
:  kill

*resize* and *snapshot* are allowed in _created_, _running_, _paused_ and _io-error_. *kill* is allowed in every state and any number of times. A step that is requested in a state that does not allow it is
refused (EINVAL), and so is a second step while one is in progress (EALREADY); neither changes anything.

# EVENTS

*state*
	The state changed, by a step or by itself.

*reset*
	The guest rebooted in place.

*progress*
	A migration's progress, at most ten times a second.

*receives*
	On the target: the migration stream has begun.

*objects*
	The target reports why it cannot take the guest. *failed* or *gone* follows.

*loaded*, *sent*
	The two halves of a migration's end, on the target and on the source. Both guests are paused now.

*failed*
	On the source: the migration is over and the guest is back in its previous state, running or paused. On the target:
	the stream broke, and the process can only be killed.

*ready*
	The guest reports that it is ready, or no longer ready. Only for a guest with an agent port. After a migration the target reports it as soon as the guest
	runs there.

*fills*
	An image has nearly filled its block device, or the guest is paused for lack of space or by an error of a file.

*ejected*
	The guest may have ejected a device that it should have. The next *change* plugs it in again.

*lingers*
	The process has ended, but what it wrote to a storage server may still be in flight, and the kernel cannot stop it. The domain is
	_ending_ until that is over.

*gone*
	The process has exited, and none of its writes is in flight. This is the last event of a domain. It comes before the answer to *kill*, and after the
	answer to a *create* or *prepare_in* that failed.

# A LIVE MIGRATION

These are the driver's steps. *domus-migration*(7) describes migration for operators.

. The target: *prepare_in*. It starts a process for the guest and listens at the node's addresses on the ring, and at no other.
. The source: *send*. It connects to one of these addresses and gives the connection to QEMU. The guest keeps running.
. The source reports _sent_, the target reports _loaded_, in either order. Neither side runs.
. The cluster commits the hand-over. From here on the source may only be killed.
. The target: *activate*. It takes the disks and runs: about 2 ms.
. The source: *kill*.

If anything breaks before the source has reported _sent_, the source resumes. After that it stays paused until
it is told: *resume_source* when the cluster cancelled the hand-over, else *kill*.

After *cont* and *resume_source* the QEMU driver announces the guest's MAC addresses, since switches may remember them at another host.

An unresponsive peer (after a cut cable, for example) is detected in three ways: the deadline of *send*; three seconds in
the last pass, in which the guest is paused, plus the token of a ring that is slower than _fast_; and *cancel_send*. QEMU sends the last pass with its main lock held and then
accepts no command but *yank*, which its monitor thread executes. This driver yanks first, and cancels only
0.3 seconds later: a *migrate_cancel* at the start of the last pass can make QEMU 7.2 abort at the guest's next write.
A mirror that fails is paused, and cancelled later: if it ends by itself during a migration, QEMU 7.2 may refuse all further mirrors.

The target listens at one TCP port from 61000 to 61099, the same on each link of the ring. A firewall between the nodes must allow these
ports. The source tries the links that work first, each for 3 seconds.

Each node has an X25519 key for each boot in _RUN_/migration.key, and the ledger (the replicated cluster database) holds the public halves. Both agents derive the key of one migration from these.
So no secret is sent or stored; but a host that can write into an unencrypted corosync ring can issue any request, which *domus check* warns of. Several streams and disks use the target's first address only, and disks take a second port. A qemu-nbd on the source forwards each disk, so that the guest never waits for that connection.

At each end *domus-relay* encrypts the memory with TLS 1.3, because QEMU's own TLS is slow for single pages. It runs in the guest's cgroup as a user of its own, survives a restart of the agent, and ends with its QEMU. The target's confirmation passes through it, so a relay that dies fails the migration. A second relay at each end encrypts the disks. Below ledger level 9, and with several streams, QEMU itself (*tls-creds-psk*) encrypts both.

# THE QEMU DRIVER

*domus-launch* starts the process, so it is not a child of the agent. QEMU opens the files of its command line as root, and then runs as the user and group 1900000000 plus its pid, in a
sandbox that denies new processes. It gets each later file as a descriptor, and secrets in _UUID_.home, which it can only read. swtpm runs as root.
A pidfd reports QEMU's exit immediately. A guest's files are in _RUN_/guests:

_UUID_.json
	The run record: pid, start time of the process, epoch, what it was made for, whether it ever ran, which storage servers it was connected to. It is replaced
	atomically, and written before the process starts.

_UUID_.agent.qmp
	The agent's monitor.

_UUID_.guard.qmp
	A second monitor, for *domus-guardd*(8). It serves one client, so no other program may stay connected on a guarded node.

_UUID_.port
	The host's end of the guest's port, if its definition has *"guest_agent": true*. The driver connects only while it has a request for the guest's agent: QEMU reports whether the port is
	open in the guest. Programs on the host may connect to talk to the guest's agent.

_UUID_.pid
	QEMU's own pidfile. QEMU keeps it locked, so a second process for this guest exits immediately.

Serial console and screen are UNIX sockets too, _UUID_.serial and _UUID_.vnc in _RUN_/consoles. Members of the group *domus*, if it
exists when the agent starts, may connect to them. Only root may connect to the monitors, since they give root access to the host.

The name on the command line is _NAME_@_EPOCH_ (*-name guest=web1@42*): *ps* and *query-name* both show under which grant the
process was started.

Adoption takes a process only if its pid, its start time, its uuid and its run directory are all those of the record. A record
without a process is removed, and so is a process whose record was never completed: it never ran.

## Acceleration

With *auto*, KVM is used if the CPU offers VMX or SVM and a small 64-bit guest executes forty million
instructions within five seconds. There are hosts whose /dev/kvm opens and then emulates each instruction. The result is
cached in _RUN_/accel for this boot. Guests that are started before it is known wait for it. Without KVM guests run under TCG.

## Machine

The machine type is fixed with its version (*pc-q35-7.2*), and the ledger gives the layout and the CPU model (*domus-guest*(5)), so that every node can take every guest. All nodes must have a QEMU that knows both. A guest of more than 978 GiB gets as many address bits as its
memory needs, unless its *cpu* is *host* or names *phys-bits* itself. A guest with PCI devices gets the host's bits, so that its firmware has room for large BARs.

In layout 1 the order of the devices gives them their PCI addresses. From layout 2 on, disks and NICs have explicit addresses, and the other devices fill the gaps.

A *change* first asks QEMU for the current state, so it can be repeated after a crash of the agent, or rolled back. Limits, links, VLANs and the balloon are set before the guest first runs. A NIC with a rate limit has a second interface on the host, "dif...", which queues what the guest sends.

A guest with a TPM has a swtpm beside its QEMU, and is _gone_ only when both are. swtpm opens the volume itself, since a shared directory of its own could not be migrated.

Guests cannot suspend to RAM (ACPI S3), since nothing would wake them.
Linux also has a lighter sleep (s2idle), which no machine can forbid: such a guest looks running, and its first press of the power button only wakes it. So *shutdown* presses the button
every three seconds, up to sixteen times, for as long as the guest runs. While the guest's port is open, it also sends guest-shutdown there each time.

Disks are opened with O_DIRECT, unless their *cache* says otherwise, and with QEMU's image lock, which allows other writers (*share-rw*) only where guests share
a volume. NICs are on a tap that is a port of the bridge that the definition names. The tap is removed with the process. The administrator manages the bridges.

# SEE ALSO

*domus-migration*(7), *domus-storage*(7)
