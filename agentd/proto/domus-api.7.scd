domus-api(7)

# NAME

domus-api - the local API of the agent

# DESCRIPTION

*domus-agentd*(8) answers requests on a local socket. Most subcommands of *domus*(8) call one method. Others are implemented in the client, so the API has no single method for them:
plans and comparisons, access to local files and consoles, and workflows such as *guest install*, *guest clone*, *backup restore* and *apply*.
For those, run *domus* with *--json*.

# TRANSPORT

The socket is libqb IPC (*qb_ipcc_connect*), type socket, service _domus_, or _domus-SUFFIX_ for an agent that was started with *--socket*. A message is a
libqb header and a JSON text. A reply comes in one or more messages: the header's _error_ is 1 in all but the last.

Only root and the group _domus_ can connect there. The abstract UNIX stream socket _SERVICE@stream_ is open to all accounts, and has one JSON text on each line.
A client must check by SO_PEERCRED that root listens there, before it sends a token.

	request: {"id":N, "method":"guest.start", "params":{"name":"web1"}}

	reply: {"id":N, "ok":true, "index":I, "term":T, "age_ms":A, "current":B, "now_us":W, "result":R}

	refusal: {"id":N, "ok":false, "code":"not-found", "error":"one line", "index":I, ...}

_index_, _term_
	The position in the ledger (the replicated cluster database) that the answering node had applied.

_age_ms_
	Milliseconds since that node last heard from a majority; -1: never.

_current_
	False when that node cannot know whether more has happened elsewhere.

_now_us_
	The clock from which ages are computed: the wall clock, or ledger time where that is ahead.

_request_
	In a refusal with the code _unknown_: the request's id, for the method *request*.

_unauthenticated_
	In a refusal with the code _denied_: the credential itself is missing, unknown or expired.

All times are microseconds since 1970, UTC.

# ROLES

Each method names the least role that it needs; see *domus-users*(7). _domus_ stands for an admin or a member of that Unix group, _any_ for each user, and _none_ for *domus-webd*(8) itself.
A request may have the keys _token_, and _sudo\_user_ and _from_ for the audit log, beside _method_. Without a token the caller is its Unix account.

# METHODS

All parameters are checked, and unknown ones are refused; "?" marks those that are optional. A request that changes state answers {"index":I} once it has been
applied, on whichever node.

A method that only reads takes _current_ (true) as well: then its answer holds every change that was acknowledged before the request arrived. The request is refused
with _not-quorate_ when that cannot be shown within 5 s.

_as_of_ is the index of the state from which a request was planned: the request is refused with _busy_ when a node or a guest has changed since.

_if_revision_ is the _revision_ of *guest.show*: the request is refused with _changed_ unless the guest still has it. With _only_new_, *guest.define* is refused with _exists_ if the
guest exists. Until all agents know ledger level 9, only the node that is asked checks that.

_idempotency_key_ is a line of up to 255 bytes, and belongs to the caller's user. A request that repeats an applied one, with the same method and parameters, changes nothing and answers
{index, name?, repeated: true}, on every node. A different request with that key is refused with _key-reused_. A refused request leaves its key free. The ledger keeps a key for
24 hours, and at most the newest 4,096. Keys need ledger level 9.

@METHODS@

# RECORDS

CLUSTER
	{cluster, node, id, role, current, why_not, leader, quorate, open, term, voters:[{name, votes, arbiter}], committed, applied, waiting, digest, version, level,
	nodes:[NODE], guests:[GUEST], operations:[{id, kind, node, subject, deadline_us}], alarms:[text], forced, disarmed}.
	_version_ and _level_ are versions of the agents' protocol: the one in use now, and the one that all agents have permanently agreed on. _forced_ is null or {at, off, index, time_us} of the last
	ledger.force; _disarmed_ is null or {by, index, time_us}.

UPDATE
	{state, text, index, dry_run, only_domus, reboot, hosts:[{node, step, packages, guests, empties, installs, reboots, installed, rebooted, needs_reboot}]}.
	_state_ is none, running, stopped, refused, cancelled or done. _step_ is looking, waiting, emptying, installing, rebooting, filling or done.
	_empties_, _installs_ and _reboots_ say what is still to come. CLUSTER has the key _update_ while one is running or stopped.

NODE
	{name, id, state, drain, since_us, guests, memory_mib, memory_used_mib, cpus, leader, facts, silent, incarnation, fence_agent, fence_wanted, proof, version,
	arbiter, going, successor, shutdown}.
	_going_ is null, or leaves, removed or replaced: a voter that is being removed. _shutdown_ is null, or migrate, stop or wait: what becomes of its guests.
	node.show adds _guard_, as guard.status has it; so do lists while the guard is on.

GUEST
	{name, state, desired, node, memory_mib, vcpus, wants_move, wanted_node, since_us, drains_again_us, reason, reason_kind, ready, move, manager, resource}.
	A Xen guest also has _hypervisor_ ("xen"), and while it is on a node _cannot_: the reason for each of migrate, migrate_disks, snapshot, backup, reset and keys
	(with screenshots) that Xen cannot do with it now.
	Only the guest's own node gives the _state_ frozen. _manager_ is domus, pacemaker or nobody; _resource_ is null or the resource of Pacemaker that made the last request.
	_ready_ is null for a guest without guest_agent. _move_ is null or {phase, from, to, sent, loaded, began_us, downtime_ms, total_ms, progress}, and
	_progress_, which only the source reports, {sent_bytes, total_bytes, remaining_bytes}. _drains_again_us_ is 0, or the time at which a migration away from a
	drained node is retried.
	guest.list and guest.show add _info_, which is INFO or null.

INFO
	{addresses, addresses_from, hostname, os, kernel, filesystems:[{mountpoint, type, used_bytes, total_bytes}], reported_us}; see ADDRESSES in *domus-guest*(5).
	The first address is the one to log in to. _addresses\_from_ is agent or network. _reported\_us_ is when the guest agent last answered, or 0.
	The guest chooses all of it: escape the texts, and base no decision on them.

HISTORY
	{series:[SERIES], next, catching_up, problem}, for the time from _since\_us_ to _until\_us_; by default the last day. _points_ limits the values of a metric.
	_catching\_up_ is true while this node may lack samples that others have. _problem_ is null, or why it stores none.

SERIES
	{kind, name, since_us, step_s, metrics:{NAME:{mean, peak, peak_us, seconds, values}}}. Value number N, from 0, is the mean of the step that begins N steps after _since\_us_, or null.
	A metric without any value is left out. *domus-history*(7) lists the names.

VOLUME
	{pool, name, size, state, reason, access, guest, guests, nodes, format, sparse, shared, base, doing, per_cent, snapshots:[{name, size, time_us}]}.
	_base_ is null or the volume of its pool that it is a linked clone of. _doing_ is null or its current task. _guests_ are all that are defined with
	it, and _guest_ is null or one of them. Where they apply it has _created_ (a ledger index), _created\_empty_, _moved_, _draft_ (it is incomplete: move, clone or abandoned), _work\_bytes_ (what _per\_cent_ is of), and _out\_of\_reach_ (no online node reaches it).

EVENT
	{seq, index, time_us, subject, kind, severity, actor, fields, cause?, nodes, state, text, count?, first_us?}; see *domus-events*(7).

JOB
	{name, settings, has_program, paused, next_us, queued, runs:[{id, state, began_us, ended_us, cause, cause_us, subject, result, parts:[{target, state, step, exit_code, result, logs:[{task, node, step}]}]}]}; see *domus-job*(7).

TASK
	{id, kind, state, actor, node, object, part, began_us, ended_us, cancelled_by, exit_code, result, progress, cleaning, leftovers:[POOL/NAME]}; see *domus-task*(7).
	_object_ is null or {type, pool, name}, and _part_ is the last further object that it has claimed. _progress_ is null or the volume that is being copied, as {pool, name, size, per_cent}. On a migration's source it is the guest, and _pool_ is null.
	_node_ is null for a task without a process. _cleaning_ is true while the leftovers of an ended task are being removed.

UPLOAD
	{name, id, size, received, complete, expires_us}. id is 0 once it is complete; see *domus-users*(7).

AUDIT
	{time_us, node, user, account, sudo_user, credential, from, task, method, params, outcome, skipped?}. The method of a login is _login_. _skipped_ counts the refusals before it that have no record.

BACKUP
	Its backup.json, with _directory_, _ours_, and where they apply _owner_ (the guest's current name), _namesake_, _expired_ and _problem_.

LEDGER
	{node, role, term, promised, open, why_not, committed, applied, digest, cluster_id, store, log:{first, last, durable, entries, bytes},
	snapshot:{index, term, bytes}, database_bytes, writes:{count, p50_us, p99_us, max_us}, voters:[{name, node, votes, store, here, leader, silent, regressed,
	acked}], alarms:[text]}

Later versions may add members to any of them, and never remove one.

# OUTLINES

An outline holds what planning needs to know of a cluster. *domus export* prints it, and *--from* reads it; other programs may generate one. It holds no secrets, no
guest definitions and no operations in progress. "?" marks members that are optional or null; unknown ones are refused.

	{"format":"domus-outline", "version":1, cluster?, index?, time_us?, policy?, level?, disarmed?, steady?, ring_ms?, nodes:[...], pools?:[...], guests:[...]}

_steady_: the cluster has that timing profile. _ring_ms_: corosync's token timeout plus twice its consensus, where that is more than 4000.

A node
	{name, memory_mib, id?, cpus?, state?, ruled?, since_us?, fenced_by?, facts?, guard_lease_ms?, guard_ring_ms?, guard_disk_ms?, guard_watchdog_s?, guard_least_ms?, guard_bite_ms?, guard_tested?, offers?, pci_devices?}.
	_state_ is online (the default), maintenance, away, lost, fenced or arbiter. _ruled_: a rule, not an operator, keeps it in maintenance mode. Without _fenced_by_ and _guard_lease_ms_ an
	operator has to confirm that the node is off.

A guest
	{name, memory_mib, vcpus?, desired?, state?, node?, since_us?, facts?, needs?, restart_max?, restart_window_s?, ran?, guest_agent?, ready?, qcow2_disks?,
	last_node?, home?, manager?, disks?:[{pool, site?}], failed_moves?:[{node, until_us}], failures?:[{node, time_us, start}], last_move?:{total_ms, downtime_ms},
	cpu?, wants?, dropped?, hypervisor?, saved?:{cpu?, host?, dropped?}, unrestored?, expired?, moved_us?, starts_on?, migrates_to?, migrates_mib_per_s?, timed?:{used_mib?, dirty_kib_per_s?, retry_ms?, boot_ms?, stop_ms?}}.
	_state_ is running (the default for a guest with a node), paused, io-error, stopped (the default for others), recovering or held. An operation in progress is written as
	its result. A migration before its hand-over is written as the node _migrates_to_, with its bandwidth limit. _starts_on_ is the node of a reboot or of *start --on*. _desired_ is running (the default), stopped or paused.

A recorded step, in the outline's list _timed_
	{step, subject, time_us?, ms?, predicted_ms?, guessed?}, as in *plan history*. A migration also has from? and to? (ids of nodes), plain?, downtime_ms?,
	predicted_downtime_ms?, setup_ms? (outside the stream), sent_mib? and link_ms? (for these MiB on a free link).

A pool
	{name, seen:[{node, site}]}. A replicated pool also has holders:[{node}], and a disk of it may name a node as _stale_.
	Only pools that are not the same on all nodes are listed, and only their _disks_. Nodes with equal _site_ are one storage domain: they share one directory or
	volume group. 0 means that the node lacks the pool. A guest runs only on nodes that are in the storage domains of its disks.

_offers_, _wants_, _dropped_ and _host_ are arrays of words as *node show --json* lists them, such as "vendor:GenuineIntel". Words that all nodes offer are left out. _pci\_devices_ has a name for each usable PCI device; a guest needs one as "pci:NAME".
"feature:avx2" is a feature of the host's CPU, which counts for guests with a model of their own; "flag:pcid" is one that the cluster may add to the model that it chooses.
_cpu_ is the guest's own model, _hypervisor_ the version of its QEMU if that is not its node's, and _host_ what the node offered on which the memory was _saved_.

_facts_ are {name:value}: true, false, a whole number, or a text as *domus node set* takes it. _needs_ are {name:number}. _policy_ is the text of the rules. From _level_ 5
on the memory that QEMU itself uses counts too, also for each of _qcow2_disks_, but not on _last_node_, where the guest's last process was. Guests that must be
together migrate as one, and a guest remembers its _home_ (*failback* in *domus-rules*(5)), from _level_ 5 on too.

# CODES

[[ *code*
:[ *exit status of domus*
:[ *meaning*
|  ok
:  0
:  done
|  failed
:  1
:  anything without a code of its own
|  bad-request
:  2
:  malformed, or used wrongly
|  not-found
:  3
:  no object has that name
|  exists, refused, busy
:  4
:  not possible in this state, or not now
|  changed, key-reused
:  4
:  _if_revision_ or _idempotency_key_ does not fit
|  not-quorate
:  5
:  the node has no quorum, or has not caught up
|  unknown
:  6
:  timed out: it may still happen
|  no-agent
:  7
:  generated by the client: no agent answers here
|  denied
:  8
:  the caller's role does not allow it

# LIMITS

A request has at most 128 KiB and 16 nested levels. A client may have 16 unanswered requests and sends at most 500 in a second; 64 clients of root and 64 of the group _domus_ can be connected.
The stream socket takes 256 clients, and of one account 16 with 500 requests a second and a fifth of the agent's time together. *domus-webd* has 192 connections more, at that rate.
A request whose outcome is not known after 30 s is answered with _unknown_.

# SEE ALSO

*domus*(8), *domus-agentd*(8), *domus-rules*(5)
