domus(8)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus - the command line of a Domus cluster

# SYNOPSIS

*domus* _NOUN_ _VERB_ [_ARGUMENTS_] [_OPTIONS_]

# DESCRIPTION

*domus* asks the agent of the node on which it runs. Any node may be asked: the answer is the
cluster's, and an order is carried out wherever it belongs. A node that cannot reach the majority
shows what it knew last and says so; orders are refused there. What is shown ends with the index of
the last change that the node knew: of two answers the one with the higher index is the newer.

Root may use it, and the members of the group *domus*. Such a member can stop, move and destroy every
guest, and can make an agent end: give the group to people whom you trust with that. What would let them read or run anything on the nodes is root's alone:
images, new pools, adopted volumes, fence devices, guests with a *kernel* of the host, and the ledger's export.

Text files are UTF-8, with or without a byte order mark, with the line ends of any system. UTF-16 is refused. An error names a
no-break space, a long dash or a curly quote that stands in place of the plain sign.

Options may stand anywhere after the noun.

*--json*
	Prints the answer as JSON, for programs: an object with *result*, which is what was asked for, and
	what the node knew that gave it. *index* and *term*: of the last change that is known there;
	*current*: false if the node cannot know whether more has happened elsewhere, since it cannot
	reach the majority or has not caught up; *age_ms*: how long ago it heard the majority, -1 for
	never. Times are microseconds since 1970, UTC. Errors are lines on standard error all the same.

*--current*
	Of all that lists or shows: the answer waits, for half a second at most as a rule, until it holds everything that
	anybody was told of as done before the question, on whichever node. A node that cannot show that within 5
	seconds says why (exit code 5): it is in a minority, has not caught up, or the agent of some node is older and
	takes no part in this.

*--socket* _SUFFIX_
	Asks the agent that was started with this socket suffix, where several run on one host. The
	environment variable *DOMUS_SOCKET* says the same.

*--host* [_USER_@]_NODE_
	Stands before the noun. Runs the whole command on that node, by *ssh*(1) or *DOMUS_SSH*. The variable *DOMUS_HOST* says the same. Files and
	ports are then the node's; the file "-" is the caller's standard input. If ssh fails, the exit status is 255.

*--help*
	Short help about what stands in front of it.

# THE CLUSTER

*status*
	The cluster at a glance: who leads, the term and the index of the last change that is known here,
	how long ago the majority was heard; the timing profile; nodes; guests that are in trouble or under way, and counts of the others (*guest list* and
	*--json* have them all); alarms, also for a lost node that is not proven off, and for a pool with less than 1 % and 256 MiB free. An alarm about the ledger's
	disk is told in full by the node that has it; all others tell that this node is silent.

*status --exit-code*
	For Nagios, Icinga and their like: one line with the worst problem, and other exit statuses than all other commands have. *0*: all is well. *1*: a node is absent, or not armed while the guard is on; the cluster is
	disarmed; or there is an alarm. *2*: this node has no majority, or a guest is lost, held, recovering, frozen, stopped by its disk, or waits for its start. *3*: the agent gives no status.
	*--json* adds _health_: {grade, problems}.

*alert set* _NAME_ *mail*|*webhook*|_PROGRAM_ [_KEY_=_VALUE_|_KEY_=@_FILE_]..., *alert remove* _NAME_, *alert list*, *alert test* [_NAME_]
	Who is told when a node is lost, fencing fails, a guest is given up or a pool is full: see *domus-alerts*(7).

*setup* [*--join* _TOKEN_ | *--leave*]
	Makes ring, bridge, pool and cluster on an empty host, or joins one. *domus-setup*(8) has its options. The commands below are for a ring that was made by hand.

*cluster init* _NAME_
	Makes a new cluster with this node as its only member. Once, on one node. It is refused, as *cluster join* is, while corosync.conf names a
	node in a way that other commands do not take (up to 63 letters, digits, '.', '-' and '\_'), has no provider of quorum, or has a setting under which
	quorum or encryption is not what it seems. The refusal says which line to write.

*cluster join* [*--arbiter*]
	Lets this node into the cluster whose members it can see. On each other node. Returns when the
	node is a member and knows all that the cluster knows. A node that has left joins again the same way,
	with the state that it has.

	*--arbiter*: as a node that votes and owns nothing. It needs no QEMU, KVM or storage, is never given a
	guest, never fences, and is not fenced for being away; it may lead. A small machine as the third vote
	makes two hosts survive the loss of either. To change what a node is, let it leave and join again. If the
	agent ends before it is a member, say it again with *--arbiter*: by itself it goes on as an ordinary node.

*cluster leave* [_NODE_] [*--force*] [*--no-wait*]
	Takes this node, or that one, out of the cluster. It must be there and empty: *node drain* it first,
	and stop what stays. Its vote, its record and its fence device go. Refused for the last node that can
	have guests, and while the remaining nodes would be no majority. Its agent takes no part from then on,
	over restarts too, until somebody says *cluster join* on it. Returns when it is out; an order that
	was given goes on if the node that carries it out is lost. If the node has the only copy of a volume, it needs *--force*, as do *node remove* and *node replace*.

*cluster restore* _DIRECTORY_ [*--passphrase-file* _FILE_] [*--old-cluster-is-off*] [*--configuration* _FILE_] [*--force*] [*--dry-run*]
	Brings a lost cluster back from its repository, on new hosts. See *domus-backup*(7).

*cluster update* [_NODE_...] [*--dry-run*] [*--only-domus*] [*--reboot* _WHEN_] [*--no-wait*] [*--follow*] [*--cancel*]
	Installs new packages on one host after the other. Guests stay, or leave and come back, as the packages
	need. It stops at the first trouble; the same command follows or resumes it. See *domus-update*(7).

*cluster timing* [steady|fast] [*--keep-token*]
	Shows the timing profile and how long a network outage the cluster survives, or changes the profile while guests run. See *domus-timing*(7).

*check*
	Checks the configuration: the ring's encryption, links, timings and quorum options; names of nodes; the number of voters; versions of agents; fence devices and
	watchdogs; programs, fence agents or pools that this node lacks; a ledger in memory only; the clock; KVM. It also says how long a network outage the cluster survives.
	Each finding says why it matters and what to do. An *error* or a *warning* names a fault; a *note* is advice. A node tells only what it sees, so run it on every node. It works
	without corosync and without a majority, as far as that goes. The exit status is 0 when there is nothing but notes, 1 with warnings, 2 with errors (besides 7, 8 and usage as always).

*ledger verify*
	Has all nodes compare their state after one and the same change, and tells of each whether it is the *same*
	as the majority's, *differs*, or gave *no answer* within 5 seconds (it is away, or lags). Exit code 1 if any differs. The
	nodes do so by themselves now and then: one that differs stops, takes the state of the majority and goes on; where no
	majority is equal all go on, and *status* shows an alarm.

*events* [*--follow*] [*--after* _N_] [*--since* _TIME_] [*--guest* _GUEST_] [*--node* _NODE_]
	What has happened, the newest last: the newest 50, or all after the event _N_ that are kept (the
	cluster keeps the newest 10,000); with *--follow* also what happens from now on. With *--json* and
	*--follow* each event is one line, an object with its own *index*.

	*--since*, *--guest* and *--node* choose among all that are kept. _TIME_ is an age (*90s*, *10min*, *2h*, *1d*) or local time (*14:05*,
	*2026-03-01*, *"2026-03-01 14:05"*). A node's events include what guests did there. When a guest or node goes through the same events
	again within 15 minutes, the list keeps the last round and says how often it came; the earlier rounds leave gaps in the numbers.

*why* _GUEST_|_NODE_
	The reasons of what was done with it, each with its number in *events*; of a guest also how it would stand on each node now.

*disarm*, *arm*
	Keeps policy's hands off while people work on the network or on storage: no node is fenced, nothing is recovered, restarted or moved by
	itself. What people order is done. *status* says so until *arm*; what is lost by then is seen to at once. The guard rests meanwhile, so no guest freezes.

*guard on* [*--softdog*], *guard off*, *guard status*
	With the guard on, a lost node's guests start elsewhere without a fence device and without a person: see *domus-guard*(7). *guard on* arms each node that has
	a watchdog, and says why the others cannot; its exit status is 1 while no node can. *--softdog* accepts the kernel's software watchdog.

*guard test* _NODE_ [*--yes*] [*--no-wait*]
	Lets the watchdog of an empty node reset it, waits for its boot, and records how long the reset took. Asks for the node's name; *--yes* is for scripts. The exit status is 1 if
	the host was not reset, or if the test has no result. See *domus-guard*(7).

*request* _ID_
	What became of an order whose outcome was not known in time (exit code 6). The id stands in the
	message that said so.

# A SITE IN A FOLDER

*domus-site*(5) describes the folder: definitions, rules, volumes and settings, which can live in git.

*apply* _FOLDER_ [*--dry-run*] [*--yes*]
	Shows what it would change, and makes the cluster so. On a terminal it asks first. The second time it changes nothing.

*diff* _FOLDER_
	Shows what differs, and changes nothing. The exit status is 1 if anything differs.

# WHAT WOULD HAPPEN

*plan* plays the future on a copy: the same policy decides, and each step takes as long as is known of it (a guest's last migration tells of its next one).
Nothing is touched. It prints the steps in their order, with the reason of each and the seconds after which it begins and is done; then the guests for which it
makes a difference: where they would be, how long they would be down, and what is in the way of those that would be down in the end, or stay on a drained node (exit
code 4). What would be done without the order or the loss too is marked "anyway". It looks ahead for as long as rules wait before they act, but not for windows.

*plan drain* _NODE_ [*--apply*] [*--from* _FILE_] [*--rules* _FILE_]
	Its guests migrate. A migration that has failed lately is expected to fail again, until *guest clear*. Before such a failure the plan does not
	know that a node lacks a bridge, a kernel file or the way to a disk server.

*plan shutdown* _NODE_ [*--stop*] [*--apply*] [*--from* _FILE_] [*--rules* _FILE_]
	The node does not come back in this: guests that wait for it are among those that would not run.

*plan fail* _NODE_[,_NODE_]... [*--from* _FILE_] [*--rules* _FILE_]
	The loss of these nodes at the same time. If the other nodes would have no majority, nothing would be restarted: the plan says so
	(*majority* in JSON), with exit code 4.

*plan start* _GUEST_ [*--on* _NODE_] [*--force*] [*--apply*] [*--from* _FILE_] [*--rules* _FILE_]
	Where it would start. *--force*: as with *guest start*.

*plan migrate* _GUEST_ [_NODE_] [*--force*] [*--apply*] [*--from* _FILE_] [*--rules* _FILE_]
	Where it would go, and how long that takes.

*plan policy* _FILE_ [*--force*] [*--apply*] [*--from* _FILE_]
	What the rules in a file would move. *--force*: as with *policy apply*.

With *--apply* the plan is ordered as well, unless a guest or a node has changed since it was made: then it is refused, and nothing is done (exit code 4).
*--from* _FILE_ plans for the cluster of an outline, without any agent; "-" is the standard input. *--rules* _FILE_ plans with these rules in place of those in force.

*capacity* [_FACT_] [*--losses* _N_] [*--rules* _FILE_] [*--from* _FILE_]
	Which nodes may fail, alone or _N_ of them together, and which guests would stay down for lack of room, of a node that the rules allow, of their disks or of the majority (exit code 4). _FACT_ asks for places: all
	nodes of one *rack* fail at once. A fact that no node has is refused (exit code 3). Without these words it asks for what a *reserve* rule keeps free.

*export* [site _DIRECTORY_]
	With *site*, it writes the cluster's site into a new directory: see *domus-site*(5). Alone, it prints the cluster's outline, for *--from* and for other programs: nodes, guests and what they need, without secrets and specifications. A JSON object; *domus-api*(7) tells
	its members. One written by hand needs no more than names and memory:

```
{ "format": "domus-outline", "version": 1,
  "nodes":  [ { "name": "n1", "memory_mib": 65536 }, { "name": "n2", "memory_mib": 65536 } ],
  "guests": [ { "name": "web1", "memory_mib": 4096, "node": "n1" } ] }
```

# RULES

*domus-rules*(5) is their language.

*policy check* _FILE_ [*--from* _FILE_], *policy diff* _FILE_ [*--from* _FILE_]
	What is wrong with the rules in a file, for this cluster too; which rules would go and come. With *--from*: for the cluster of an outline.
	*check* judges as *apply* does, and ends with the same exit code.

*policy apply* _FILE_ [*--force*] [*--yes*]
	The cluster follows these rules from now on, in place of all others. Says how many rules come and go (in JSON *added* and *removed* list them).
	Rules that contradict (exit code 2) and a reserve that the cluster cannot keep (4) need *--force*.
	A file without rules removes all rules, with a warning. If standard input is a terminal, the command asks first, unless *--yes* or *--force* is given.

*policy show* [_VERSION_], *policy history*, *policy rollback* [_VERSION_] [*--force*]
	The rules in force or those of a version; the last ten versions, and who brought them; back to the version before, or to that one.
	A rollback is a new version, so a second one undoes it. Applying the text that is in force makes no new version.

# THE LEDGER

What the nodes have agreed on is a log of changes, each written to the disks of a majority before it counts; its beginning becomes a snapshot from time
to time. See *domus-agentd*(8) for what becomes of a damaged one.

*ledger status*
	The ledger as this node has it: its role, the term, and the highest that it has promised; the log's first and last index, and how far it is
	durable, committed and applied; the snapshot; the size on disk; how long the last 256 writes took until they were durable; the
	voters, with what each has acknowledged in this term; the digest of the state, the same on all nodes at the same index; alarms.

*ledger export* _FILE_
	Writes the whole state as of one index, as this node knows it, into a file; whole or not at all, readable by its owner only. An event tells
	of it. Root only: *the file holds all that the ledger holds, passwords of fence devices among it*, in clear. Keep it as you keep those. What
	guests have in memory and on disks is not in it.

	It is a JSON object: *format* and *version*; *cluster*, *cluster_id*, *node*, *current*, *time_us*, *index* and *term*, of the
	state; *state*, for people and programs; *snapshot*, the same in hex for *import*; *digest*, the SHA-256 of *state*; *sha256*, of all that stands before it. So
	it cannot be edited.

*ledger import* _FILE_ [*--dry-run*] [*--yes*]
	For the day when the ledgers of all nodes are lost: gives birth to a new cluster with the state of an export, with this node as its only member,
	as *cluster init* does without. Root only, on ONE blank node that has the id and the name that it had; refused where this node or another one in the ring has
	a ledger. The other nodes then say *cluster join*, with blank ledgers.

	What happened after the export is forgotten. Guests keep their owners: those of this node go on (or start, when it has booted since); those of another
	node stay where they are if it joins, and start elsewhere only when it is proven off: by its fence device, which is
	used 30 seconds after it was missed, or by *node confirm-off*. *Guests that were started or moved after the export may
	run where the state does not know of them*: see to it on all hosts first. A node that does not come back and owns nothing is forgotten, with its fence device.

	*--dry-run* checks the file and says what it holds, and does nothing. Else the name of the cluster is asked for; *--yes* is for scripts.

*ledger force* *--verified-off* _NODES_ [*--yes*]
	For the day when the majority does not come back: opens the ledger with those nodes that are here, be they ever so few, without _NODES_ (names, by commas),
	which must be all voters that are missing, or that are here with a lost ledger. Root only. Their guests are started here. *Say so only when you have
	seen that they are off*: else guests run twice. What only they knew is lost, acknowledged or not; *status* tells of it for good. They
	get their votes back by themselves when they come again. Of two nodes, one goes on by itself when the fence device of the other one has proven it
	off; this is for when the device cannot. corosync must be quorate here: *corosync-quorumtool -e* lowers what it expects.

# NODES

*node list*, *node show* _NODE_
	A node is *online*; in *maintenance*: it takes no guests; *away*: its agent is not there, but the
	node is, or it is there and silent for five seconds; *lost*; *fenced*: proven off; or an *arbiter*,
	which votes and owns nothing. A node that is away for thirty seconds is fenced if it owns guests.
	One whose corosync is restarted in an orderly way (*systemctl restart corosync*, an update of its package, *corosync-cfgtool -H*) keeps its guests and has thirty seconds to
	come back. A corosync that is ended by a signal says nothing beforehand.
	One that is lost otherwise is fenced at once; but when the cluster had no majority for a while, a node that is still missing
	is given that time once more, a minute at most.

*node drain* _NODE_ [*--with-disks*] [*--no-wait*]
	Moves its guests away while they run, and takes no new ones. Returns when the node is empty, or
	says which guests stay and why. It names the volumes that only this node has. That a node is drained outlives its restart.

*node shutdown* [_NODE_] [*--stop*] [*--no-wait*]
	Before this node, or that one, is switched off or rebooted: it takes no guests any more, and its guests migrate, or stop and start elsewhere,
	or stop and wait for it, as a rule says (*shutdown* in *domus-rules*(5)); without one they migrate. Returns when none is left there, or says
	which stay and why (exit code 4). The node takes guests again when it has booted, or after *node activate*.

	*--stop*: each guest that would migrate, or cannot, is asked to stop, and starts on another node if there is room, else on this one when it is
	back. One that is paused cannot hear that, and is ended.

	It works without the majority too, as when a whole site is switched off: the node then asks its own guests to power off, and what people want of
	them stays as it was, so that they start again when the cluster is back.

	The unit _domus-node-shutdown.service_ does both, one after the other, when the system shuts down: enable it on each node (*systemctl enable --now*). Without systemd say it
	yourself: guests that still run when their host goes down lose what they have not written.

*node activate* _NODE_
	Ends a drain, or a shutdown.

*node fence* _NODE_ [*--yes*] [*--no-wait*]
	Cuts its power by its fence device and has it proven off. Asks for the node's name first; *--yes*
	is for scripts.

*node confirm-off* _NODE_ [*--yes*]
	Your word that a lost node is switched off. Its guests are then started elsewhere. If it is not off,
	guests run twice and their disks are destroyed: look at the power supply, not at the network. Asks for
	the node's name first; *--yes* is for scripts.

*node set* _NODE_ _NAME_=_VALUE_..., *guest fact* _GUEST_ _NAME_=_VALUE_...
	Facts by which rules select nodes and guests: _rack=r1_, _ssd=true_, _disks=[ssd, 10g]_. A whole number is also how
	much a node has of a resource of that name: see _resources_ in *domus-guest*(5). _NAME_= takes a fact away. A guest's fact cannot be
	named like a key of its specification, such as _vcpus_: *guest set* changes those.

*node remove* _NODE_ [*--force*] [*--yes*] [*--no-wait*]
	Forgets a node that is gone for good: its vote, its record and its fence device. Only while it is not
	there, and when it owns nothing: what it owned needs the proof that it is off first, by its fence device
	or by *node confirm-off*. If it comes back all the same it takes no part; *cluster join* lets it in as
	a new one. Asks for the node's name first.

*node replace* _OLD_ _NEW_ [*--force*] [*--yes*] [*--no-wait*]
	Removes _OLD_, but not before _NEW_ is a member or asks to be one (*cluster join* on it, before
	or after) and has caught up: then _OLD_ goes, and _NEW_ votes in its place. *node list* shows what it
	waits for; *node remove* _OLD_ ends the waiting. A node with a new disk, and its old name, needs
	none of this: it says *cluster join*.

*fence set* _NODE_ _AGENT_ [_KEY_=_VALUE_|_KEY_=@_FILE_]... [*--power-on*] [*--force*]
	By which fence agent (of the package fence-agents) a node is switched off, and with which
	parameters. The device is asked for its status first. Domus refuses an agent that only cuts a node from its storage or network
	(fence_scsi, fence_mpath, fence_brocade), one that has no status, an outlet that another node's device switches, and a device that says "off"
	of a node that is in the ring. A device that does not answer is set with *--force* only, and *domus check* goes on naming it. *off* may
	take the sum of the parameters delay, login_timeout, power_wait and power_timeout, at least 20 s. fence_sbd needs a power_timeout above the msgwait that
	*sbd -d* _DISK_ *dump* shows. _KEY_=@_FILE_ takes the first line of a file: for passwords, which should not stand on a
	command line. They are kept in the cluster's state, and never shown again. _AGENT_ *none*: no
	device. *--power-on*: switch it on again once it is proven off. The node that is asked must have the
	agent; another node that lacks it shows an alarm in its *status*.

	_AGENT_ *pacemaker*: Pacemaker owns the node's devices, and Domus runs *stonith_admin* as the property stonith-action says. Each of these
	devices has to pass the same test; it is refused if Pacemaker has none for the node. With any other _AGENT_, and after *node confirm-off*,
	Domus tells Pacemaker of its proof (*stonith_admin --confirm*).

*fence add* _NODE_ _LEVEL_|*fabric* _AGENT_ [_KEY_=_VALUE_|_KEY_=@_FILE_]... [*--force*], *fence remove* _NODE_ _DEVICE_, *fence show* _NODE_
	Further devices of a node: a second power supply, or a power strip for when the board does not answer. See *domus-fencing*(7), also for the next three.

*fence tune* _NODE_ [*retries=*_N_] [*delay=*_TIME_] [*patience=*_TIME_]
	How often and when the node's devices are tried.

*fence outlets* _AGENT_ [_KEY_=_VALUE_|_KEY_=@_FILE_]...
	Asks a device which outlets it has, and what it calls them.

*fence history* [_NODE_]
	The last 100 proofs and failures: who, why, and how long it took.

*fence test* _NODE_
	Asks each of a node's devices whether the power is on; nothing is switched. Exit status 0: the device answers, and could prove that the node is
	off. The nodes ask each device every hour by themselves, and every ten minutes while it does not answer.

*fence list*
	All nodes' devices, and which outlet each switches: see that no two are swapped, for then the wrong node goes off, and a lost one counts as proven off while it runs (*node fence* on each
	new node, before it has guests, shows that). STATE is what their last answer was worth: *answers*; *silent*; *unfit*: whatever it says proves nothing, set another one;
	*untried*: not asked yet.

# GUESTS

_GUEST_... stands for several names or patterns as the shell has them: *guest start web1 web2*, *guest stop 'web\*'*. Nothing is ordered unless
each argument fits a guest. All orders go out first; then the command waits for each guest. A guest that fails keeps no other back, and the exit
status is that of the first failure. With *--json* the result is a list of {name, exit_code, result}.

*guest list*, *guest show* _GUEST_
	A guest is *stopped*, *starting*, *running*, *paused* (by a person), *stopping*, *migrating*,
	*io-error* (stopped by its disk), *lost* (its node is, and not yet proven off), *recovering*
	(about to be started again) or *held* (given up after too many failures; the reason says why, and
	*guest start* tries again). One that can say whether it is *ready* does so too: see *READINESS*.

*guest define* _FILE_ [*--force*] [*--dry-run*] [*--origin* _TEMPLATE_@_VERSION_] [*--adopt*] [*--import*] [*--name* _NAME_] [*--pool* _POOL_] [*--bridge* _BRIDGE_] [*--machine* _NAME_] [*--verbose*]
	Makes a guest of a specification, or changes one that is stopped. Never starts it. "-" is the
	standard input. See *domus-guest*(5). _FILE_ may also be an xl.cfg, a file of xm, libvirt's domain XML, Proxmox's .conf, a .vmx, an .ovf or an .ova:
	*domus-formats*(7) describes them and their options. *--dry-run* prints the definition, changes nothing, and needs no agent.
	With *--origin* a new guest counts as an instance of that template.
	*domus help xl*, *xm*, *virsh* and *qm* list our commands beside theirs.

*guest export* _GUEST_ [*--format* json|xl|libvirt|proxmox|vmx|ovf]
	Prints the definition for its next start, and names each key that the format does not carry.

*guest undefine* _GUEST_... [*--force*]
	Forgets a guest that is stopped. Its volumes are kept; its saved memory is deleted.

*guest start* _GUEST_... [*--on* _NODE_] [*--force*] [*--no-wait*]
	From now on the guest is to run: it is started, and started again elsewhere if its node is lost. Returns
	when it runs, or says why it does not. *--force* starts it although a rule speaks against it, or in room that a rule reserves.
	It also accepts the disks of a guest that *cluster restore* holds back, and lets *apply* start a guest of a drill from then on.
	*--on* is refused for a guest that is on another node: *guest migrate* moves it.

*guest stop* _GUEST_... [*--now*] [*--no-wait*] [*--force*]
	Asks it to power off, and ends it when it has not after the time that its specification allows.
	*--now* ends it at once, as by pulling its power cord.

*guest reboot* _GUEST_... [*--now*], *guest reset* _GUEST_... [*--force*]
	*reboot* stops the guest as *stop* does and starts it, on the same node if it fits there, with the changes that wait. *reset* presses the reset button.

*guest pause* _GUEST_... [*--force*], *guest resume* _GUEST_... [*--no-wait*] [*--force*]
	Lets it stand still where it is, and go on.

*guest migrate* _GUEST_ [_NODE_] [*--with-disks*] [*--bandwidth* _SIZE_] [*--streams* _N_] [*--plain*] [*--cancel*] [*--no-wait*] [*--force*]
	Moves it to another node while it runs; the cluster chooses which if none is given. A migration
	that fails leaves it running where it was. How long the last one took, and how long the guest stood
	still for it, *guest show* tells too (*last_move* in JSON). Guests that a rule keeps *together* with it
	go along, and the command waits for all of them. See *MIGRATION*.

*guest stay* _GUEST_
	As *migrate --cancel*: cancels its migration, unless the target has the guest already.

*guest manage* _GUEST_ *domus*|*pacemaker*|*nobody*
	Says which side decides about the guest; a running guest runs on. Domus restarts, recovers, drains and balances only its own guests, the
	default. It counts the memory of all, and lets none run twice. A guest of *nobody* follows people's orders alone, and stays stopped once it
	has ended. A guest of *pacemaker* follows its resource (*ocf_domus_guest*(7)): no rule applies to it, *node shutdown* leaves it alone, and
	people's orders need *--force*.

*guest clear* _GUEST_...
	Forgets what has failed before: a guest that is *held* is tried anew, others may come back to a node where they had failed.
	A guest that waits because its disks lie on a lost node is tried on the other nodes: say this once you have restored the disks there.

*guest create* _FILE_ [*--on* _NODE_] [*--force*] [*--adopt*] [*--import*] [*--name* _NAME_] [*--pool* _POOL_] [*--bridge* _BRIDGE_] [*--machine* _NAME_] [*--verbose*], *guest shutdown* _GUEST_... [*--now*] [*--force*], *guest destroy* _GUEST_... [*--force*]
	The same as *define* and *start*; as *stop*; as *stop --now*.

# MIGRATION

Memory and disks travel encrypted, with a key for this one migration. *--plain* switches that off, and so does the fact *migration_plain=true* on both nodes. A cluster that still has an agent of an earlier version sends in the clear.

A node receives at its addresses on the ring. *node set n2 migration_address=10.0.5.2* gives it a network of its own. *--bandwidth* limits this migration, memory and disks each; *domus-rules*(5) has a limit for all. *--streams* uses several connections. It needs *--plain*: if the handshake of one of several encrypted streams breaks, QEMU 7.2 can never migrate that guest again.
A QEMU before 10 can crash when one of several streams breaks, so it sends by one stream, unless *node set n1 migration_streams=true* accepts that risk.

A node that lacks memory, the processor model, a device or a volume is refused with that reason. So is a node with an older QEMU, another accelerator, another CPU vendor, or less than the guest's own *cpu* (*domus-guest*(5)); *--force* tries that node all the same. Drains and rules never do. A missing bridge or address fails the migration before anything is sent.

If the guest writes its memory faster than that is sent, the downtime is doubled every three passes, up to 1 s. Then the migration begins anew, with four streams if it is plain; then the guest is slowed down, and then Domus gives up and says why.

*--with-disks* takes volumes along that lie in a node's own folder, into the target's folder of the same pool; *node drain --with-disks* does so for all guests. The old files are removed afterwards, and a thin copy becomes a whole one. Volumes with snapshots or thin copies, and ISOs that other guests have too, cannot go along. If the source's agent dies in the last pass of such a migration, the guest stands still until the agent is back.

# CHANGING A GUEST

These verbs say what has changed at once and what waits for the next start (*changed* and *pending* in JSON). With *--later* all of it waits. *domus-guest*(5) has the keys.

*guest set* _GUEST_ _NAME_=_VALUE_... [*--later*] [*--force*]
	As in *memory=2G vcpus=4*. A name that is no key is noted as by *guest fact*. One that resembles a key exits with 2, unless a guest or a rule has such a fact already. A key is noted as a fact too, whatever its value, if the guest or the rules have such a fact already, and so are *os*, *description* and *hostname*.

*guest disk* add|remove|set _GUEST_ _SIZE_|_VOLUME_|_DISK_ [_KEY_=_VALUE_...] [*--format* raw|qcow2] [*--sparse*] [*--later*] [*--force*]
	*add* takes a volume, or makes one of a size such as 10G in the pool of the first disk (or *pool=*). _DISK_ is a name such as disk1, or the volume. *remove* keeps the volume. *volume resize* makes a disk larger.

*guest nic* add|remove|set _GUEST_ _BRIDGE_|_CARD_ [_KEY_=_VALUE_...] [*--later*] [*--force*]
	_CARD_ is a name such as net0, or the MAC address.

*guest media* _GUEST_ insert _VOLUME_|eject [_DRIVE_] [*--later*] [*--force*]
	*image import* makes a volume of an ISO. _DRIVE_ is cdrom0 to cdrom3; by default the first empty one, or the first full one. A guest without a drive gets one at its next start.

*guest edit* _GUEST_ [_FILE_|-] [*--later*] [*--force*]
	Opens the definition in $VISUAL or $EDITOR, or takes it from _FILE_. It is refused if another change came between.

*guest rename* _GUEST_ _NEW_ [*--force*]
	Of a stopped guest. Its uuid, addresses and volumes stay. If a rule would treat the new name differently, it takes *--force*.

*guest clone* _GUEST_ _NEW_ [_KEY_=_VALUE_...] [*--thin*] [*--snapshot* _NAME_]
	Copies a stopped guest. The clone has its own uuid, MAC addresses and cloud-init identity, and no facts. ISOs and shared volumes are not copied. With *--thin* the copy takes no time and no space, and the original cannot start until its thin clones are deleted.

*guest delete* _GUEST_... [*--disks*] [*--force*]
	As *undefine*. *--disks* also deletes the volumes that only this guest writes, with their snapshots, and its cloud-init seed. On a terminal it asks first.

# TEMPLATES

*domus-template*(7) explains these. _TEMPLATE_ alone means its current version.

*template create* _TEMPLATE_ _GUEST_ [*--note* _TEXT_] [*--snapshot* _NAME_]
	Copies a stopped guest into a new template, or into the next version of one.

*template define* _TEMPLATE_[@_VERSION_] _FILE_ [*--note* _TEXT_]
	Makes a version of a definition. The volumes that it names become the template's, and are not copied.

*template instance* _TEMPLATE_[@_VERSION_] _NEW_ [_KEY_=_VALUE_...] [*--thin*]
	Defines a guest with copies of the disks, and an identity of its own.

*template list*, *template show* _TEMPLATE_[@_VERSION_], *template diff* _TEMPLATE_ [_FROM_ [_TO_]]
	All templates; the versions of one, with notes and instances; what differs between two versions.

*template rollback* _TEMPLATE_ [_VERSION_], *template delete* _TEMPLATE_[@_VERSION_]
	Makes an earlier version the current one; deletes all versions, or one, with the disks.

*template script*
	Prints a script for the guest, by which its copies renew machine-id, host name and ssh keys.

# CONSOLE, SCREEN AND USE

*console*, *vnc*, *screenshot* and *send-key* work on each node, for root and the members of the group *domus* (an agent that was started before
the group was made lets them in after a restart). For a guest on another node they run *ssh* _NODE_ *domus* ... as the caller; the agents open no port.
_NODE_ is the node's name in the cluster: *ssh_config*(5) can give it an address and a user. The variable *DOMUS_SSH* replaces the command, as in
DOMUS_SSH='ssh -l root'. If it is empty, or ssh fails, the node is named and the exit status is 4.

*guest console* _GUEST_ [_PORT_]
	Its serial console, or its serial port 1, 2 or 3. One caller at a time can be on a port. *Ctrl-]* ends, and so do a migration and the end of the
	standard input. After piped input the guest's answer is shown until it is silent for half a second, for 3 s at most.

*guest vnc* _GUEST_ [_PORT_|-]
	Offers its screen on that port of 127.0.0.1, or on the first free one from 5900, until the standard input ends. Only viewers of the caller (also from
	before *sudo*) and of root are let in, one at a time. After a migration the viewer connects again. With "-" VNC is spoken on standard input and output.
	From a desktop: ssh -L 5900:127.0.0.1:5900 n1 domus guest vnc web1 5900

*guest screenshot* _GUEST_ [_FILE_|-]
	Writes its screen as PNG, by default to _GUEST_.png.

*guest send-key* _GUEST_ _KEYS_...|- [*--text*]
	Presses keys, one argument after the other: *ctrl-alt-del*, *alt-sysrq-s*, *down down ret*. The names are QEMU's: letters, digits, f1 to f12, ret, spc, tab, esc,
	backspace, up, pgdn, minus, dot and so on. Arguments such as KEY_LEFTALT KEY_F2 are pressed together, as *virsh* does. *--text* types the arguments
	as on a US keyboard. "-" reads the standard input instead, which keeps a password off the command line. Keys enter neither the ledger nor a log.

*top* [_GUEST_...], *guest top* [_GUEST_...]
	What the guests of all nodes use, the busiest first: processor (100 is one whole processor), memory that the process holds on its node, disks and network.
	A terminal shows it anew each second; a pipe and *--json* get one second's figures. A guest has none ("-", null) if its node does not answer within
	0.3 s or runs version 0.1. Nodes measure only when they are asked, at most twice a second for each node that asks, and the ledger keeps nothing of it.

	In *top --json* and *status --json* each guest has *usage*: resident_bytes, and the counters cpu_us, disk_read_bytes, disk_written_bytes, disk_reads,
	disk_writes, net_received_bytes and net_sent_bytes, which begin anew at a start or a migration. Each has a rate, such as cpu_us_per_s: the mean
	over interval_us, which is the time since this node was last asked, or else the life of the process.

# INSTALLING

*guest install* _NAME_ *--media* _ISO_|*--image* _IMAGE_|*--netboot* _URL_ [*--sha256* _SUM_] [*--os* _NAME_] [*--ssh-key* _FILE_] [*--password-file* _FILE_] [*--user* _NAME_] [*--hostname* _NAME_] [*--answers* _FILE_] [*--network-config* _FILE_] [*--kernel-args* _TEXT_] [*--memory* _SIZE_] [*--vcpus* _N_] [*--disk-size* _SIZE_] [*--pool* _POOL_] [*--format* raw|qcow2] [*--bridge* _BRIDGE_] [*--uefi*] [*--on* _NODE_] [*--timeout* _TIME_] [*--dry-run*] [_KEY_=_VALUE_...]
	Makes a new guest with its disk, and installs a system on it: see *domus-install*(7).

# VOLUMES

*volume list*
	Each is *not in use*, *private* to the node that runs its guest, or *shared*: by two nodes while the guest
	migrates, or by all that run a guest with it if it was made for several.

*volume show* [_POOL_/]_NAME_
	All about one, its snapshots too.

*volume create* [_POOL_/]_NAME_ _SIZE_ [*--format* raw|qcow2] [*--sparse*] [*--shared*] [*--no-wait*]
	The pool is *default* unless one is given. Sizes are bytes, or 512M, 10g, 10GB, 1.5T (all are powers of 1024), and a
	multiple of 4096, to which a fraction is rounded up. All space is taken at once, unless it is *--sparse*. A qcow2 keeps its snapshots itself, in no time, and
	is a little slower than raw, the default.

	With *--shared* several guests may have it at the same time, on one node or on several. They must run a cluster file system on it (GFS2, OCFS2):
	*any other file system destroys the data.* It is raw, and can be resized, copied, kept in snapshots or exported only while none of them runs.

*volume resize* [_POOL_/]_NAME_ _SIZE_
	To a larger size, whether its guest runs or not; a guest that runs sees it at once. What is in it (partitions, file systems) is
	the guest's to enlarge. No volume is ever made smaller.

*volume rename* [_POOL_/]_NAME_ _NEW_
	Of one that no guest's definition names.

*volume clone* [_POOL_/]_NAME_ [_POOL_/]_NEW_ [*--snapshot* _SNAPSHOT_] [*--thin*] [*--format* raw|qcow2]
	A copy in the same pool, or in another one of whatever kind, of a volume whose guest is stopped. Where the file system can, both share their blocks until one of
	them is written to. Of a snapshot in an image on _lvm_ only while the volume has the size that it had then. A *--thin* copy holds only what differs, on any file system: as long as there is one, its source can neither be
	written nor deleted.

*volume delete* [_POOL_/]_NAME_ [*--zero* | *--discard*] [*--no-wait*]
	What was on it is gone; with *--zero* it is overwritten first, which takes its time. A volume that *failed* can be deleted even if
	its pool's folder is not there any more; if its file turns up again, remove it by hand. Of a volume that was never ready, Domus
	removes only what is half made: a whole disk of that name may be another's. That disk stays, and *pool check* names it.

*volume adopt* [_POOL_/]_NAME_ [*--shared*] [*--format* iso]
	What lies in the pool by that name becomes a volume as it is: a server's disk, or a file or logical volume that *pool check* calls strange. For a replicated pool see *domus-copies*(7). The node that
	is asked looks at its size and format first. Adopt only what you trust: an image can name other files as its base. What comes from elsewhere is safer with *image import*.

*volume forget* [_POOL_/]_NAME_
	It is no volume of the cluster any more, and what is on it stays; but of a thin copy only as long as nobody changes its base. For disks of servers there is no *delete*.

*volume cancel* [_POOL_/]_NAME_
	Gives up a copy, a snapshot, an import or an export. Of what was being made nothing is left, but for a disk that became whole at
	that very moment: see *volume delete*.

*snapshot create* _GUEST_|_POOL_/_VOLUME_ _NAME_
	Keeps what a volume, or all that only this guest writes, holds at this moment: as if the power had been cut, since
	the guest is not asked. A raw volume is copied as a whole: its guest goes on, but is not
	migrated before that is done, or given up (*volume cancel*). If it ends meanwhile, the snapshot has failed.
	A guest's snapshot also keeps its definition. Shared volumes are left out, and named.

*snapshot list* [_GUEST_|_POOL_/_VOLUME_], *snapshot delete* _GUEST_|_POOL_/_VOLUME_ _NAME_
	Lists snapshots, and deletes one.

*snapshot revert* _GUEST_|_POOL_/_VOLUME_ _NAME_
	The guest must be stopped. *What was written since is lost*; later snapshots stay. A guest gets the definition and the disks of that moment back.
	Disks that were added since are detached, and keep their data. A snapshot of an earlier release has no definition, and reverts the guest's present disks that have it.

*image import* _FILE_|_URL_ [_POOL_/]_NAME_ [*--format* raw|qcow2|iso] [*--sha256* _SUM_]
	A new volume from a file on the node that is asked: raw, qcow2, vmdk, vhd, vhdx, vdi; an archive with a disk in it (ova); any of
	them packed with gzip, xz or zstd. For root only, since the agent reads the file. One that needs other files, is encrypted, damaged or
	cut off is refused. So is a web page, and a file that has neither the format that its name promises nor a partition table. After a failed import
	the next new volume may take the name. What it holds, not its size, must fit into the pool. From a web server (http, https) that node fetches it; an address
	with a name and a password in it is refused, since it would stand in logs: write them into /etc/domus/netrc on that node (*domus-agentd*(8)). A token in the
	address does stand in logs, and in the ledger: give one that ends soon. Give *--sha256* with what comes without TLS.

	A name that ends in .iso, or *--format iso*, gives a raw volume that any number of guests may read and no guest may write. *--format raw* makes an ordinary disk of it.

*image describe* _FILE_ [_POOL_/]_NAME_ [*--machine* _NAME_] [*--verbose*]
	Prints the definition that *guest define* reads from an .ova or .ovf, with that volume as its only disk. Needs no agent.

*image export* [_POOL_/]_NAME_ _FILE_ [*--format* _FORMAT_]
	The other way, while the guest is stopped. The file's name says what it becomes: .qcow2, .vmdk, .vhd, .vhdx, .vdi, else raw, with
	.gz, .xz or .zst packed; capitals count alike. Without *--format*, an ending that promises something else (.ova, .zip, .tar) is refused. The file must not exist, and is there only when it is whole.

While any of this is done to a volume its guest is not started or migrated: *why* says what it waits for. If the node that does it is lost another
one begins it again, but for what hangs on a file of that node, and for snapshots, whose moment is over.

*pool list*, *pool show* _POOL_
	SIZE and FREE are those of the pool's place, whatever else uses it, as the first node that has the pool measures them every 30 s.
	PROMISED is what all its volumes and snapshots may come to take. An
	event tells when a pool is more than 80, 90 and 95 % full. SHARED BY names the nodes that have the pool; "n1,n2 | n3" means that n3
	finds a folder of its own under that path. A new volume goes to the folder that most nodes share.
	While a node changes a volume group, *--json* says which one ("lock"), since when, and which node waits for it.

*pool create* _NAME_ _PATH_
	A pool of plain files in a folder that all nodes see under the same path. It must be there: the
	node that is asked looks first. A place that is another pool's already is refused, by whatever name it is reached: see *domus-storage*(7).

*pool accept* _POOL_ [*--yes*]
	Makes this node use its empty directory for the pool, as after a change of its disk. Without this a node takes such a directory for a bare mount point; see *domus-storage*(7).

*pool check* _POOL_
	Compares what the node that is asked finds there with the ledger. Exit status 1 if anything is missing, strange, or of another size.
	Volumes on another node's own disk are named, and not checked.

*pool create* _NAME_ *--lvm* _GROUP_ [*--reservations*]
	A pool of logical volumes in a volume group that is there already, on disks that all nodes reach. Read about it in
	*domus-storage*(7) before: no other tool may change the group while the cluster runs.

*pool create* _NAME_ *--drbd* _GROUP_:_NODE_,_NODE_
	A pool of replicated volumes: each of the two nodes keeps a copy in its own volume group of that name. See *domus-copies*(7).

*pool create* _NAME_ *--nbd* _HOST_[:_PORT_], *pool create* _NAME_ *--iscsi* _PORTAL_[:_PORT_]/_TARGET_
	A pool of the disks that a server in the network has, which has to answer. The cluster adopts them, and neither makes nor deletes any. *domus-storage*(7) says
	what that server has to do, and where each node keeps passwords and certificates for it.

*pool delete* _POOL_
	Forgets a pool that no volume is in and no guest uses. Its folder is kept.

# BACKUPS AND SAVED MEMORY

*domus-backup*(7) explains these.

*repository create* _NAME_ _PATH_ [*--passphrase-file* _FILE_] [*--read-only*] [*--force*]
	Keeps backups and the cluster's configuration in a directory that the nodes mount. Run it again to change *--read-only*, or with *--force* after its storage was replaced.

*repository list*, *repository show* _REPOSITORY_, *repository check* _REPOSITORY_ [*--full*]
	The nodes that see it, and the state of its configuration. *check* exits with 1 for a missing mount or a damaged backup.

*repository passphrase* _REPOSITORY_ [*--passphrase-file* _FILE_]
	Sets the passphrase for configurations that are stored from now on.

*repository adopt* _REPOSITORY_ [*--dry-run*], *repository delete* _REPOSITORY_
	Lets retention delete a former cluster's backups; forgets the repository, and keeps its files.

*backup create* _GUEST_ [*--to* _REPOSITORY_] [*--full*], *backup cancel* _GUEST_
	Copies a running or stopped guest, or cancels that.

*backup job* list|show|set|run|verify|delete [_JOB_] [_KEY_=_VALUE_...] [*--to* _REPOSITORY_]
	Scheduled backups of a set of guests.

*backup schedule* _GUEST_ [_KEY_=_VALUE_...|*off*] [*--to* _REPOSITORY_]
	Makes a backup of one guest each day. The keys are last, hourly, daily, weekly, monthly and at; those not named stay as they are. Without any, it shows the schedule.

*backup list* [_GUEST_] [*--in* _REPOSITORY_], *backup show* _GUEST_ [_ID_] [*--in* _REPOSITORY_]
	Shows the backups, or one.

*backup verify* _GUEST_ [_ID_] [*--in* _REPOSITORY_], *backup delete* _GUEST_ _ID_ [*--in* _REPOSITORY_]
	Compares the checksums; deletes a full backup with its incremental ones.

*backup prune* [_GUEST_] [*--in* _REPOSITORY_] [*--dry-run*]
	Deletes what retention no longer keeps.

*backup restore* _GUEST_ [_ID_] [*--in* _REPOSITORY_] [*--as* _NEW_] [*--only* _DISK_] [*--pool* _POOL_] [*--force*] [*--dry-run*]
	Brings a guest or one disk back, and keeps the replaced volumes. A guest of Pacemaker needs *--force*.

*backup files* _GUEST_ [_ID_] _PATH_ [*--in* _REPOSITORY_] [*--filesystem* _DEVICE_]
	Lists a directory inside a backup.

*backup extract* _GUEST_ [_ID_] _PATH_ _TARGET_ [*--in* _REPOSITORY_] [*--filesystem* _DEVICE_]
	Copies a file or a directory out of a backup, into the directory _TARGET_.

*guest save* _GUEST_... [*--forget*]
	Ends the guest and keeps its memory, from which *guest start* goes on. *--forget* deletes that memory.

*snapshot create* _GUEST_ _NAME_ *--with-memory*
	After *snapshot revert* the guest goes on from this moment.

# IMPORT

*import pacemaker* _FILE_ [_FOLDER_]
	Translates Pacemaker's configuration, as *cibadmin -Q* prints it (*-*: the standard input; at most 16 MiB, no DOCTYPE). The verb needs no
	cluster and changes none. It prints a definition for each VirtualDomain and Xen resource, rules, the commands that set all of it up, and
	a list of what differs or has no equivalent, by id. In JSON these are *guests*, *rules*, *commands* and *differences*.
	_FOLDER_ receives _NAME_.json and *rules*; if one of these files exists, none is written (exit code 4).

	Run it on a node of the old cluster: the file that _config_ or _xmfile_ names is read as *guest define*
	reads it. Without that file the sizes come from the utilization; the list names each size that is a guess. Where the CIB sets
	nothing, the defaults of Domus hold. A fence parameter that may be a secret is printed as _KEY_=@_FILE_, never with its value.

```
location, symmetric-cluster           prefer, forbid
colocation                            together, apart
mandatory order of starts             order
group                                 together and order
priority, resource-stickiness         priority, stick
migration-limit                       migrate at most N per node
migration-threshold, failure-timeout  restart_max, restart_window_s
shutdown_timeout, timeout of stop     stop_timeout_s
node attributes, standby              node set, node drain
other utilization than sizes          node set, resources
target-role                           guest start, or no such line
stonith resource                      fence set
```

# READINESS

A guest runs long before what it is there for does. With *"guest_agent": true* in its specification it has a port by which it says itself that it is *ready*, so
that others can wait for it (*order* _GUESTS_ *ready* *then* _GUESTS_ in *domus-rules*(5)): the virtio serial port _org.qemu.guest_agent.0_, the one of the QEMU guest
agent. The guest is ready while any program in it has that port open. Its word outlives migrations and agents, and ends when it reboots.

The guest agent of a distribution opens the port early in the boot. For the guest to be ready when its database is, let that agent start after it; or let any
other program hold the port open, such as this unit of systemd in the guest:

```
[Unit]
After=postgresql.service
Requires=postgresql.service
[Service]
ExecStart=sleep infinity
StandardInput=file:/dev/virtio-ports/org.qemu.guest_agent.0
[Install]
WantedBy=multi-user.target
```

The port is a device: a guest gets it when it is defined with it and started the next time. Without the key a guest has none, since with one it would be
another machine than before, which agents that are still to be updated could not take over.

# FOR RESOURCE AGENTS

*ocf_domus_guest*(7) calls these as root. Orders return when the cluster has agreed on them. _GRACE_ and _WAIT_ are seconds.

*resource read* _FILE_, *resource probe* _GUEST_, *resource end* _GUEST_ _GRACE_ _WAIT_
	These need no agent. *read* prints a definition's name, processors and memory. *probe* prints the pid of the guest's process on this host, with - of any guest's;
	exit code 3: there certainly is none, 1: that cannot be told. *end* presses the power button, kills the process after _GRACE_, and fails
	if it is still there _WAIT_ later. *DOMUS_RUN_DIR* names the agent's run folder, if that is not _/run/domus_.

*resource show* _RESOURCE_ _GUEST_|*-* [_INDEX_]
	One line: the ledger's index, *current* or *old*, name, state, place, manager, resource, *ready* or *unready*, reason (*resource.show* in
	*domus-api*(7)). With _INDEX_ it first waits up to a second for a later one.

*resource define* _RESOURCE_ _FILE_, *resource start* _RESOURCE_ _GUEST_, *resource stop* _RESOURCE_ _GUEST_ _GRACE_
	As the verbs of *guest*, for this node alone.

*resource migrate* _RESOURCE_ _GUEST_ _SPEED_ _DOWNTIME_ [_NODE_ [_ADDRESS_]]
	To that node or this one. _SPEED_ is in MiB/s, _DOWNTIME_ in ms; 0 is the default. If a running guest cannot go there, the order
	succeeds without a move, and the guest's reason says why.

# EXIT STATUS

These are stable.

[[ *0*
:< done
|  *1*
:< failed; the message says at what
|  *2*
:< wrong usage, or a specification that makes no sense
|  *3*
:< no such guest, node, volume, pool
|  *4*
:< refused in this state, no room, busy, there already; or the guest did not come to run
|  *5*
:< this node cannot reach the majority, or has not caught up: nothing was ordered
|  *6*
:< not known in time, or the node lost the majority for more than 10 s while it was waited for: it may
   still happen; the message says how, or where, to ask again
|  *7*
:< no agent answers here
|  *8*
:< permission denied

# EXAMPLES

```
domus cluster init office                  # on n1; then on n2 and n3: domus cluster join
domus fence set n1 fence_ipmilan ip=10.0.9.1 username=admin password=@/root/ipmi.n1
domus pool create default /srv/domus
domus volume create web1 10G
domus guest create web1.json
domus guest migrate web1 n2
domus node drain n1 && echo "n1 is empty"
```

# SEE ALSO

*domus-guest*(5), *domus-site*(5), *domus-install*(7), *domus-template*(7), *domus-backup*(7), *domus-alerts*(7), *domus-fencing*(7), *domus-guard*(7), *domus-timing*(7), *domus-rules*(5), *domus-storage*(7), *domus-update*(7); *domus-api*(7): the API that stands behind these commands
