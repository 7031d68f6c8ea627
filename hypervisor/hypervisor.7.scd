domus-hypervisor(7)

# NAME

domus-hypervisor - what a hypervisor driver of Domus must do, and how the QEMU driver does it

# DESCRIPTION

A driver runs the guests of one node as processes. It does single steps, when it is told, and reports what
it sees; which step comes next, and whether it is allowed at that instant, is decided above it. Three rules
make that safe:

- A driver never runs a guest's virtual CPUs by itself. The only exception is a migration's source that
  has not yet said _sent_: if the migration fails it runs again, since no other node may.
- A process outlives the agent that started it. The next agent adopts it.
- Nothing blocks. Each call answers once, later, from the loop.

There are two drivers: *qemu*, and *sim*, which keeps the same contract in virtual time for tests.

# STATES

[[ *State*
:[ *Meaning*
:[ *What may come*
|  being-created
:  The process is coming up, or an adopted one has not answered yet.
:  kill
|  created
:  Loaded, never ran.
:  cont
|  running
:  The virtual CPUs run.
:  pause, shutdown, send, reset, change
|  paused
:  A person paused it.
:  cont, send, change
|  incoming
:  Waits for a migration, or receives it.
:  abort_in
|  loaded
:  Has received everything and stands still.
:  activate, abort_in
|  sending
:  Runs while its state is sent; stands in the last pass.
:  cancel_send, shutdown
|  sent
:  Everything is sent and confirmed; stands still.
:  resume_source, kill
|  powered-off
:  The guest ended itself. The process still stands, so that the cause can be read.
:  kill
|  crashed
:  The guest's kernel panicked.
:  kill
|  io-error
:  A disk failed; the guest was stopped before it could notice. cont tries the failed I/O again.
:  cont, kill
|  ending
:  Killed by us, not yet gone.
:  kill

*kill* is allowed in every state and any number of times. Any other step that is asked for in another state is
refused (EINVAL), and so is a second step while one is under way (EALREADY); neither changes anything.

# EVENTS

*state*
	The state changed, by a step or by itself.

*reset*
	The guest rebooted in place.

*progress*
	A migration goes on; at most ten times a second.

*loaded*, *sent*
	The two halves of a migration's end, on the target and on the source. Both guests stand still now.

*failed*
	On the source: the migration is over and the guest is what it was before, running or paused. On the target:
	the stream broke, and only its end is left.

*ready*
	The guest says that it is ready, or not any more. For a guest with a port only; after a migration the target tells it as soon as the guest
	runs there.

*lingers*
	The process has ended, but what it wrote to a storage server may still be on its way there, and the kernel cannot stop it. The domain is
	_ending_ until that is over.

*gone*
	The process is no more, and nothing that it wrote is on its way. This is the last event of a domain. It comes before the answer to *kill*, and after the
	answer to a *create* or *prepare_in* that failed.

# A LIVE MIGRATION

. The target: *prepare_in*. It starts a process for the guest and listens at the node's addresses on the ring, and at no other.
. The source: *send*. It connects to one of these addresses and gives the connection to QEMU. The guest goes on.
. The source says _sent_, the target says _loaded_, in either order. Neither side runs.
. The hand-over is agreed on by the cluster. From here on the source may only be killed.
. The target: *activate*. It takes the disks and runs: about 2 ms.
. The source: *kill*.

If anything breaks before the source has said _sent_, the source runs again. After that it stands still until
it is told: *resume_source* when the cluster cancelled the hand-over, else *kill*.

After *cont* and *resume_source* the QEMU driver announces the guest's MAC addresses, since switches may remember them at another host.

A peer that falls silent (a cut cable sends no word) is noticed in three ways: the deadline of *send*; three seconds in
the last pass, in which the guest stands still, plus the token of a ring that is slower than _fast_; and *cancel_send*. QEMU sends the last pass with its main lock held and then
hears no command but *yank*, which its monitor's own thread carries out. This driver yanks first, and cancels only
0.3 seconds later: a *migrate_cancel* at the start of the last pass can make QEMU 7.2 abort at the guest's next write.

The target listens at one TCP port from 61000 to 61099, the same on each link of the ring. A firewall between the nodes must let these ports
through. The source tries the links that work first, each for 3 seconds. An agent of version 0.1.0 from before this listened at any free port,
and at the first link only: while such an agent runs, leave all TCP ports between the nodes open.

Each node has an X25519 key for its life in _RUN_/migration.key, and the ledger carries the public halves. Both agents derive the key of one migration from these, and give it to their QEMU (*tls-creds-psk*).
So no secret is sent or stored; but a host that can write into an open ring can give any order, which *domus check* warns of. Several streams and disks use the target's first address only, and disks take a second port. A qemu-nbd on the source carries each disk there, so that the guest never waits for that connection.

# THE QEMU DRIVER

*domus-launch* starts the process, so it is no child of the agent. QEMU opens the files of its command line as root, and then runs as the user and group 1900000000 plus its pid, in a
sandbox that denies new processes. It gets each later file as a descriptor, and secrets in _UUID_.home, which it can only read. A guest of an earlier version stays root until it
migrates or starts again; swtpm is root. A pidfd tells of its death at once. Its files are in _RUN_/guests:

_UUID_.json
	The run record: pid, start time of the process, epoch, what it was made for, whether it ever ran, which storage servers it was connected to. Replaced at once and
	whole. It stands before the process does.

_UUID_.agent.qmp
	The agent's monitor.

_UUID_.guard.qmp
	A second one, for *domus-guardd*(8). It serves one client, so no other program may stay connected on a guarded node.

_UUID_.port
	The host's end of the guest's port, if its specification has *"guest_agent": true*. The driver connects only for the pings of *agent_timeout_s*: QEMU says whether it is
	open in the guest. Programs of the host may, to speak with the guest's agent.

_UUID_.pid
	QEMU's own pidfile. QEMU keeps it locked, so a second process for this guest ends at once.

Serial console and screen are UNIX sockets too, _UUID_.serial and _UUID_.vnc in _RUN_/consoles. Members of the group *domus*, if it
exists when the agent starts, may connect to them; to the monitors, which are as good as root on this host, only root may.

The name on the command line is _NAME_@_EPOCH_ (*-name guest=web1@42*): *ps* and *query-name* both show under which grant the
process was made.

Adoption takes a process only if its pid, its start time, its uuid and its run folder are all those of the record. A record
without a process is cleared away, and so is a process whose record was never completed: it never ran.

## Acceleration

With *auto*, KVM is used if the CPU offers VMX or SVM and a little 64-bit guest gets through forty million
instructions within five seconds. There are hosts whose /dev/kvm opens and then emulates each instruction. The answer is
kept in _RUN_/accel for this boot. Guests that are started before it is known wait for it. Without KVM guests run under TCG.

## Machine

The machine type is fixed with its version (*pc-q35-7.2*), and the ledger gives the layout and the CPU model (*domus-guest*(5)), so that every node can take every guest. All nodes must have a QEMU that knows both. A guest of more than 978 GiB gets as many address bits as its
memory needs, unless its *cpu* is *host* or names *phys-bits* itself.

In layout 1 the order of the devices gives them their PCI addresses. In layout 2 disks and cards name their places, and the other devices fill the gaps.

A *change* first asks QEMU what is there, so it can be repeated after an agent's death, and taken back. Limits, links, VLANs and the balloon are set before the guest first runs. A card with a rate has a second interface on the host, "dif...", which queues what the guest sends.

A guest with a TPM has a swtpm beside its QEMU, and is _gone_ only when both are. swtpm opens the volume itself, since a shared folder of its own could not be migrated.

Guests cannot suspend themselves to memory (ACPI S3): nobody is there to wake them. One that was started by an agent of an earlier version can; it is woken before it is paused
or shut down. Linux also knows a lighter sleep (s2idle), which no machine can forbid: such a guest looks running, and its first press of the power button only wakes it. So *shutdown* presses the button
every three seconds, up to sixteen times, for as long as the guest runs.

Disks are opened with O_DIRECT, unless their *cache* says otherwise, and with QEMU's image lock, which lets others in (*share-rw*) only where guests share
a volume. NICs are on a tap that is a port of the bridge that the specification names; the tap goes with the process. The bridges are the administrator's.

# SEE ALSO

*domus-storage*(7)
