domus(8)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus - manage a cluster of KVM and Xen guests

# SYNOPSIS

*domus* [*--host* [_USER_@]_NODE_|*--url* _URL_] _COMMAND_ [_SUBCOMMAND_] [_ARGUMENTS_] [_OPTIONS_]

# DESCRIPTION

*domus* manages the guests (virtual machines), nodes (hosts) and storage of a Domus cluster. It connects to the agent on the local node.
Run it on any node: results cover the whole cluster, and each request is executed on the node that it concerns.

The cluster's state is stored in the ledger (the replicated cluster database). A node without quorum refuses requests, and shows its last known
state with a warning. Output ends with the index of the last change that the node knows. Of two results, the one with the higher index is newer.

Root, members of the group *domus*, and users with a role or a token may run *domus*; see *domus-users*(7). A member of that group can stop, migrate and destroy every guest,
and can terminate an agent, so add only trusted accounts. Anything that could read files or run code on the nodes requires root.

Text files must be UTF-8, with or without a byte order mark, and may have any line endings. UTF-16 is refused, except in other hypervisors' definitions (*domus-formats*(7)). Error messages point out a
no-break space, long dash or curly quote that replaces the ASCII character.

Ctrl-C ends the wait for a start, stop, reboot, migration or drain; the request still stands. Commands that copy volumes are tasks: Ctrl-C cancels them, and a hang-up does not. See *domus-task*(7).

The subcommand *ls* is an alias for *list*, and *rm* for *delete* or *remove*. *domus ls* lists the guests.
For a mistyped subcommand, guest name or node name, *domus* suggests a similar one.

# OPTIONS

Options may appear anywhere after _COMMAND_.

*--json*
	Print a JSON object. *result* holds the requested data; *index* and *term* identify the last change that the node knows.
	*current* is false if the node has no quorum or has not caught up, so that newer changes may exist.
	*age_ms* is the time since its last contact with a quorum, or -1 for never.
	Times are microseconds since 1970, UTC.
	After a failure without a result, it prints {"error": {"code", "message"}} on one line. The codes are stable, and *domus-api*(7) lists them. If the outcome of a request is unknown, "request" has its id for *domus request*.
	The message is also on standard error. *setup*, and a failure of ssh, print only that.
	Ctrl-C during a task or the wait for a request is such a failure. Its code is _unknown_ if the work may go on.

*--current*
	For commands that list or show: wait until the result includes every change that any node had acknowledged before the query.
	This normally takes at most half a second. If the node cannot confirm it within 5 seconds, the command exits with 5 and gives the reason:
	the node has no quorum or has not caught up, or some node runs an older agent without this feature.

*--if-revision* _N_
	For *guest define*, *set*, *edit*, *disk*, *nic*, *media*, *rename*, *delete*, *undefine*, *migrate*, and those of *--idempotency-key*:
	refuse with 4 unless the guest still has this _revision_, which *guest show --json* gives.
	Every change raises it, also one of the guest's state.

*--only-new*
	For *guest define* and *guest create*: refuse with 4 if a guest of that name exists.

*--idempotency-key* _KEY_
	For *guest start*, *stop*, *shutdown*, *destroy*, *reboot* and *reset* of one guest. If you have made the same request with _KEY_ in the last 24 hours, on any node,
	the command changes nothing, waits for nothing, and exits with 0. So it can be run again after exit status 6. A different request with that key is refused with 4.
	For *guest install*, *guest clone*, *template create*, *instance* and *delete*, *backup restore*, *cluster restore* and *apply*, the repeated command waits for the first one's task, and exits with its code.
	It must have the same words, and a task that has failed keeps its key: give the next try a new one.

*--socket* _SUFFIX_
	Connect to the agent with this socket suffix, if several run on one host. The environment variable *DOMUS_SOCKET* does the same.

*--host* [_USER_@]_NODE_
	Run the whole command on that node, through *ssh*(1) or *DOMUS_SSH*. This option must precede _COMMAND_; the variable *DOMUS_HOST* does the same.
	Files and ports refer to that node, but the file "-" is the caller's standard input. If ssh fails, the exit status is 255.

*--url* https://_NODE_[:_PORT_]
	Run the command here, and reach that node over HTTPS; the usual port is 8443. This option must precede _COMMAND_. Files and ports refer to this machine.
	Token and certificate authority are those of *domus login*, unless *DOMUS_TOKEN* or *DOMUS_TOKEN_FILE*, and *DOMUS_CA_FILE*, are set. What needs root is refused.
	*apply* and *guest define --import* run without a task, since they read this machine's files.
	*guest delete --disks* asks about each guest first, and deletes none if you decline one.

*-h*, *--help*
	Show a one-screen overview. *domus* _COMMAND_ *--help* lists the command's subcommands and options, and *domus* _COMMAND_ _SUBCOMMAND_ *--help* describes one subcommand.

# HELP AND VERSION

*help* [*all*|_COMMAND_]
	Show the overview, list all subcommands, or show the help for one command.

*help* *qm*|*virsh*|*xl*|*xm*
	List the commands of Proxmox, libvirt or Xen with their Domus equivalents.

*version*, *--version*
	Print the version of *domus*.

# CLUSTER

*domus-cluster*(7) explains membership, status and alarms.

*status*
	Show the leader, quorum, timing profile, nodes and alarms. Guests with a problem or a running operation are listed, and the others are counted.
	*guest list* and *--json* show all guests.

*status --exit-code*
	Print one line with the worst problem, for Nagios, Icinga and similar monitors. Unlike other commands, it exits with *0* (ok), *1* (warning), *2* (critical)
	or *3* (unknown); *domus-cluster*(7) lists the conditions. *--json* adds _health_: {grade, problems}.

*device add* _NAME_ _ADDRESS_, *device remove* _NAME_ _NODE_ [_ADDRESS_], *device list*
	Manage the PCI devices that guests can ask for by name. Only root adds and removes them, and *add* runs on the host that has the device. See *domus-passthrough*(7).

*alert set* _NAME_ *mail*|*webhook*|_PROGRAM_ [_KEY_=_VALUE_|_KEY_=@_FILE_]..., *alert remove* _NAME_, *alert list*, *alert test* [_NAME_]
	Manage who is notified when a node is lost, fencing fails, a guest is held or a pool is full. See *domus-alerts*(7).

*setup* [*--join* _TOKEN_ | *--leave* | *--change-address* _IP_]
	Set up the corosync ring, bridge, pool and cluster on an empty host, or join an existing cluster. *domus-setup*(8) lists the options.
	Use *cluster init* and *cluster join* for a ring that you configured by hand.

*cluster init* _NAME_
	Create a cluster with this node as its first member. Run it once, on one node.

*cluster join* [*--arbiter*]
	Join the cluster of this node's corosync ring; run it on each further node. The command returns when the node is a member and has caught up.
	*--arbiter* joins as an arbiter (a quorum witness), which votes but runs no guests.

*cluster leave* [_NODE_] [*--force*] [*--no-wait*]
	Remove an online, empty node (default: this one) from the cluster. Run *node drain* first, and stop the guests that remain.
	*--force* is required if the node has the only copy of a volume.

*cluster restore* _DIRECTORY_ [*--passphrase-file* _FILE_] [*--old-cluster-is-off*] [*--configuration* _FILE_] [*--force*] [*--dry-run*]
	Restore a lost cluster from its backup repository, on new hosts. See *domus-backup*(7).

*cluster update* [_NODE_...] [*--dry-run*] [*--only-domus*] [*--reboot* _WHEN_] [*--no-wait*] [*--follow*] [*--cancel*]
	Run a rolling update of the hosts' packages. Guests stay in place, or migrate away and back if the packages require it.
	The update stops at the first problem; run the same command to follow or resume it. See *domus-update*(7).

*cluster timing* [steady|fast] [*--keep-token*]
	Show the timing profile and how long a network outage the cluster tolerates, or change the profile while guests run. See *domus-timing*(7).

*check*
	Check this node's configuration; run it on every node. Each finding explains why it matters and how to fix it; *domus-cluster*(7) lists the checks.
	The exit status is 0 with notes only, 1 with warnings and 2 with errors. Usage errors, 7 and 8 apply as usual.

*selftest*
	Try each node, pool, network and repository with a test guest, and print a table of results and times. The exit status is 1 if a step fails. See *domus-selftest*(7).

*report* [_FILE_]
	Write one archive for a support request, with the versions, checks, configuration, events and logs of all nodes, and without secrets; see *domus-cluster*(7). Run it as root on a node. It needs no quorum.
	_FILE_ must not exist; the default is domus-report-_DATE_-_TIME_.tar.gz, in UTC. With *--json* the result is {file, nodes: [{name, included, problem}]}.

*events* [*--follow*] [*--after* _N_] [*--since* _TIME_] [*--until* _TIME_] [*--guest* _GUEST_] [*--node* _NODE_] [*--kind* _KIND_,...] [*--user* _NAME_]
	Show the event log, newest last: the last 50 events, or all after event _N_. *--follow* keeps printing new events.
	_TIME_ is an age (*90s*, *10min*, *2h*, *1d*) or a local time (*14:05*, *2026-03-01*, *"2026-03-01 14:05"*).
	See *domus-events*(7) for the filters and all kinds of events.

*why* _GUEST_|_NODE_|_JOB_
	Explain what was done with a guest, node or job, with the number of each event. For a guest, also show how each node rates as a placement.

*disarm*, *arm*
	Suspend and resume automatic fencing, recovery, restarts and migration, for example during work on the network or storage. Operators' requests are still executed.
	The guard (watchdog self-fencing) is suspended too, so no guest freezes. *status* shows the state until *arm*, which at once handles whatever is lost by then.

*guard on* [*--softdog*], *guard off*, *guard status*
	Manage the guard, which recovers a lost node's guests without a fence device or an operator; see *domus-guard*(7).
	*guard on* arms each node that has a watchdog, and reports why the others cannot be armed. It exits with 1 if no node can be armed.
	*--softdog* accepts the kernel's software watchdog.

*guard test* _NODE_ [*--yes*] [*--no-wait*]
	Let the watchdog of an empty node reset it, wait for the boot, and record how long the reset took. The command asks for the node's name unless *--yes* is given.
	It exits with 1 if the host was not reset or the test has no result. See *domus-guard*(7).

*request* _ID_
	Look up a request whose outcome was unknown (exit code 6). The error message contains the _ID_.

# TASKS

*domus-task*(7) lists the commands that run as tasks, and tells what a failed one leaves behind. They take *--no-wait*, which prints the task's id.

*task list* [*--all*], *task show* _ID_
	List the running tasks and the last 20 others, or with *--all* all that are kept; or show one.

*task log* _ID_ [*--follow*]
	Print the task's output. Its node must be online. *--follow* goes on until the task ends.

*task wait* _ID_
	Wait for the task's end, and exit with its exit code. That is 1 for a task that is cancelled or lost.

*task cancel* _ID_ [*--no-wait*]
	Cancel the task, and wait for its end.

# JOBS AND ACCOUNTING

*domus-job*(7) has the settings, and *domus-usage*(7) the columns and prices.

*job create* _NAME_ _FILE_|- [_KEY_=_VALUE_...]
	Store a script that runs on hosts or in guests: on request, by a schedule, or after an event. It needs root.

*job schedule* _NAME_ _KEY_=_VALUE_...
	Schedule snapshots, or the hours in which guests run, without a script.

*job run* _JOB_ [_PARAMETER_=_VALUE_...] [*--only* _NAME_] [*--no-wait*]
	Run it now, with *--only* for one guest or node, and print its output. The exit code is 1 unless all parts are done or skipped.

*job list*, *job show* _JOB_ [_RUN_] [*--text*], *job log* _JOB_ [_RUN_] [*--only* _NAME_]
	Show jobs, their runs and parts, and the output. *--text* prints the script.

*job pause* _JOB_, *job resume* _JOB_, *job delete* _JOB_
	Suspend or resume its schedule and triggers, or delete it. Its snapshots stay.

*usage* [*--month* _MONTH_] [*--by* *guest*|*group*|*outage*] [*--csv*], *usage* *on* [_WHAT_=_PRICE_...]|*off*
	Report what guests have used, their availability and their outages; or turn the counting on or off.

*discover* [*on*|*off*]
	List guests, images, volume groups and bridges that are not under Domus; or let nodes report their hardware and software as facts. See *domus-discover*(8).

# USERS AND AUDIT

*domus-users*(7) explains roles, groups, tokens and the audit log. The variables *DOMUS_TOKEN* and *DOMUS_TOKEN_FILE* give a token.

*user list*, *user whoami*
	List all users, or show your own role and groups.

*user create* _USER_ [*role=*_ROLE_] [*groups=*_GROUP_,...] [*unix=true*], *user set* _USER_ _KEY_=_VALUE_..., *user delete* _USER_
	Create, change or delete a user. _ROLE_ is viewer (the default), user, operator or admin. *groups=* limits a viewer or a user to those guests, and *groups=all* ends the limit.
	With *unix=true* the Unix account of that name is this user, on every node.

*user password* [_USER_ [*pam*|*none*]] [*--password-file* _FILE_]
	Set your own or _USER_'s password for the web, leave it to PAM, or remove it. The user's sessions end. Anyone but an admin must give the present password first.
	Both come from the terminal, or from one line each of _FILE_, which may be *-*.

*user totp* [_USER_ [*none*]] [*--password-file* _FILE_]
	Print a new secret for an authenticator app, whose code each password login then needs; or remove it. Anyone but an admin must give the password.

*guest group* _GUEST_ _GROUP_|*none*
	Put a guest into a group, or take it out.

*token create* [_USER_/]_NAME_ [*role=*_ROLE_] [*groups=*_GROUP_,...] [*expires=*_TIME_], *token list*, *token delete* [_USER_/]_NAME_
	Print a new token, list tokens, or revoke one. _USER_ is by default yourself; root has to name one.

*allow add* _URL_/|_PROGRAM_, *allow remove* _URL_/|_PROGRAM_, *allow list*
	Manage the URL prefixes and programs that others than root may name. Only root changes the list.

*audit* [*--since* _TIME_] [*--until* _TIME_] [*--user* _NAME_] [*--guest* _GUEST_] [*--node* _NODE_] [*--refused*]
	Show the audit log of all nodes, newest last: the last 50 records, or all since _TIME_, which is written as for *events*. *--refused* shows only requests that did not succeed.

# WEB

*domus-web*(7) explains certificates, logins and their limits. Only root runs *web on*, *off*, *login* and *certificate*.

*web on* [*port=*_PORT_] [*names=*_NAME_,...] [*proxies=*_ADDRESS_,...] [*authority=new*] [*--no-wait*]
	Serve HTTPS on all nodes, and print the address, the certificate's fingerprint and a login link. It waits up to 3 s for the nodes to listen.
	A setting that you omit stays as it was, and *none* empties a list. The first port is 8443.

*web off*
	Close the port on all nodes, and end all sessions. Settings and certificates stay.

*web status*
	Show the settings and the certificate, and on which nodes the port answers at their corosync addresses.

*web login* [_USER_]
	Print a link that logs in once, within 15 minutes. By default it is for an admin; if there is none, the user *admin* is created.

*web certificate* _CERT_ _KEY_, *web certificate none*
	Install your own certificate for all nodes from PEM files, or remove it.

*web authority*
	Print the certificate of the cluster's authority, in PEM.

*login* _URL_ [*--sha256* _SUM_]
	Read a token from the terminal or the standard input, and store it in _~/.config/domus/logins.json_ with the cluster's certificate authority. Unless the system trusts the certificate, you confirm its fingerprint, or give it with *--sha256*.
	On a machine that is no node, later commands go to this URL without *--url*.

*logout* [_URL_]
	Forget that login. The token stays valid.

# SITE DIRECTORY

A site directory holds the desired state: definitions, rules, volumes and settings. It can be kept in git. See *domus-site*(5).

*apply* _DIRECTORY_ [*--dry-run*] [*--yes*]
	Show the changes that the directory requires, and apply them. On a terminal, the command asks first. A second run changes nothing.

*diff* _DIRECTORY_
	Compare the cluster with the directory, without changing anything. The exit status is 1 if they differ.

# PLANNING

*plan* simulates an operation or a failure, and prints the steps and the affected guests. It exits with 4 if a guest would stay down, or stay on a drained node.
*--apply* also executes the plan. *--from* works offline on an outline from *export*, and *--rules* replaces the active rules. See *domus-cluster*(7).

*plan drain* _NODE_ [*--apply*] [*--from* _FILE_] [*--rules* _FILE_]
	Preview draining a node.

*plan shutdown* _NODE_ [*--stop*] [*--apply*] [*--from* _FILE_] [*--rules* _FILE_]
	Preview shutting a node down.

*plan fail* _NODE_[,_NODE_]... [*--from* _FILE_] [*--rules* _FILE_]
	Preview the simultaneous failure of these nodes.

*plan start* _GUEST_ [*--on* _NODE_] [*--force*] [*--apply*] [*--from* _FILE_] [*--rules* _FILE_]
	Show where a guest would start. *--force* works as in *guest start*.

*plan migrate* _GUEST_ [_NODE_] [*--force*] [*--apply*] [*--from* _FILE_] [*--rules* _FILE_]
	Show where a guest would migrate, and how long that would take.

*plan policy* _FILE_ [*--force*] [*--apply*] [*--from* _FILE_]
	Show which guests the rules in _FILE_ would move. *--force* works as in *policy apply*.

*plan history* [*--from* _FILE_]
	List recent migrations, fencings, starts, boots and stops, each with its predicted and its actual time (*domus-cluster*(7)).

*plan balance* [*--rules* _FILE_]
	Show each node's measured and expected load, and which guests would move for it (*domus-rules*(5)).

*plan job* _JOB_
	Show a job's next times, and what a run would do now.

*capacity* [_FACT_] [*--losses* _N_] [*--rules* _FILE_] [*--from* _FILE_]
	Show which nodes may fail, alone or _N_ at once, and which guests would stay down (exit code 4). With a _FACT_ (a node's tag) such as *rack*, all nodes of one rack fail together.

*capacity* *--forecast*
	Estimate when memory and pools run out, and name guests that are far too large or too small (*domus-history*(7)). Plain *capacity* adds this once there is enough history, but not to its JSON.

*export* [site _DIRECTORY_]
	Print the cluster's outline as JSON, for *--from* and for other programs; see *domus-cluster*(7).
	With *site*, write the cluster's desired state to a new site directory; see *domus-site*(5).

# RULES

Rules control placement and recovery. *domus-rules*(5) describes the language.

*policy check* _FILE_ [*--from* _FILE_], *policy diff* _FILE_ [*--from* _FILE_]
	Validate the rules in _FILE_ against this cluster, or show which rules would be removed and added. *--from* uses the cluster of an outline instead.
	*check* makes the same checks as *apply*, and exits with the same code.

*policy apply* _FILE_ [*--force*] [*--yes*]
	Replace all active rules with those in _FILE_, and report how many were added and removed (JSON lists them in *added* and *removed*).
	Conflicting rules (exit code 2) and a reserve that the cluster cannot keep (exit code 4) require *--force*.
	A file without rules removes all rules, with a warning; if standard input is a terminal, the command asks first, unless *--yes* or *--force* is given.

*policy show* [_VERSION_], *policy history*, *policy rollback* [_VERSION_] [*--force*]
	Show the active rules or those of _VERSION_; list the last ten versions and who applied them; return to the previous version or to _VERSION_.
	A rollback creates a new version, so a second rollback undoes it. Applying the active text again creates no version.

# LEDGER

*domus-cluster*(7) explains the ledger and disaster recovery. Read it before you run *ledger import* or *ledger force*.

*ledger status*
	Show this node's ledger: role, log, snapshot, disk, voters and alarms.

*ledger verify*
	Compare the state of all nodes at the same index. The exit status is 1 if any node differs.

*ledger export* _FILE_
	Write the whole state to a file, for disaster recovery. Requires root. *The file contains the passwords of fence devices in clear text.*

*ledger import* _FILE_ [*--dry-run*] [*--yes*]
	Create a cluster from an export, after the ledgers of all nodes are lost. Requires root.
	*--dry-run* only verifies the file and summarizes its contents; it needs a blank node too. Otherwise the command asks for the cluster's name unless *--yes* is given.

*ledger force* *--verified-off* _NODES_ [*--yes*]
	Force quorum with the remaining nodes, and start the guests of _NODES_ on them. Requires root.
	*Verify first that these nodes are powered off*, or guests will run twice.

# NODES

*domus-cluster*(7) explains node states, maintenance and removal. *node fence*, *confirm-off*, *remove* and *replace* ask for the node's name unless *--yes* is given.

*node list*, *node show* _NODE_
	List all nodes, or show one. A node is *online*, in *maintenance*, *away*, *lost*, *fenced*, or an *arbiter*.

*node drain* _NODE_ [*--with-disks*] [*--no-wait*]
	Enter maintenance mode: live-migrate the node's guests away, and accept no new ones. The command returns when the node is empty, or reports which guests remain and why.
	It warns of guests that should run but have no node. *--with-disks* also migrates disks on local storage.

*node shutdown* [_NODE_] [*--stop*] [*--no-wait*]
	Evacuate a node (default: this one) before it is powered off or rebooted. The command returns when the node is empty, or reports which guests remain and why (exit code 4).
	It warns like *drain*. *--stop* shuts the guests down instead of migrating them.

*node activate* _NODE_
	Leave maintenance mode, after a drain or a shutdown.

*node fence* _NODE_ [*--yes*] [*--no-wait*]
	Power the node off with its fence device, and obtain proof that it is off.

*node confirm-off* _NODE_ [*--yes*]
	Confirm that a lost node is powered off, so that its guests are started elsewhere.
	If the node is not off, guests run twice and their disks are destroyed. Check the power supply, not the network.
	Run it on a node of the majority. If no majority is left, as in a cluster of two, see *ledger force*.

*node set* _NODE_ _NAME_=_VALUE_..., *guest fact* _GUEST_ _NAME_=_VALUE_...
	Set facts (tags) by which rules select nodes and guests, such as _rack=r1_, _ssd=true_ or _disks=[ssd, 10g]_; _NAME_= removes one.
	An integer fact is also the node's amount of the resource with that name; see _resources_ in *domus-guest*(5).
	A guest's fact cannot have the name of a definition key such as _vcpus_; change those with *guest set*.

*node remove* _NODE_ [*--force*] [*--yes*] [*--no-wait*]
	Remove a node that is permanently gone, with its vote and its fence device. The node must be absent and own nothing.

*node replace* _OLD_ _NEW_ [*--force*] [*--yes*] [*--no-wait*]
	Replace the permanently gone voter _OLD_ with _NEW_, as soon as _NEW_ has caught up.

# FENCING

*domus-fencing*(7) explains fence (STONITH) devices, levels and device states.

*fence set* _NODE_ _AGENT_ [_KEY_=_VALUE_|_KEY_=@_FILE_]... [*--power-on*] [*--force*]
	Set the fence agent that powers the node off, and its parameters. _AGENT_ is a program from the package fence-agents, *pacemaker*, or *none*.
	_KEY_=@_FILE_ reads a value, such as a password, from the first line of a file. *--power-on* powers the node on again after fencing.

*fence add* _NODE_ _LEVEL_|*fabric* _AGENT_ [_KEY_=_VALUE_|_KEY_=@_FILE_]... [*--force*], *fence remove* _NODE_ _DEVICE_, *fence show* _NODE_
	Add, remove or show a node's further devices, such as for a second power supply, or a PDU as a fallback for the BMC.

*fence tune* _NODE_ [*retries=*_N_] [*delay=*_TIME_] [*patience=*_TIME_]
	Set how often and when the node's devices are tried.

*fence outlets* _AGENT_ [_KEY_=_VALUE_|_KEY_=@_FILE_]...
	List the outlets of a device, with their names.

*fence history* [_NODE_]
	Show the last 100 proofs and failures: who fenced, why, and how long it took.

*fence test* _NODE_
	Query the power state from each of the node's devices, without changing it. Exit status 0 means that the device answers and could prove the node off.

*fence list*
	List all nodes' fence devices, with their outlets and states.

# GUESTS

_GUEST_... accepts several names or shell patterns: *guest start web1 web2*, *guest stop 'web\*'*. No request is sent unless every argument matches a guest.
The command sends all requests first, and then waits for each guest. One guest's failure does not block the others, and the exit
status is that of the first failure. With *--json* the result is a list of {name, exit_code, result}.

*guest list* [*--verbose*], *guest show* _GUEST_
	List all guests, or show one. A guest is *stopped*, *starting*, *running*, *paused* (by an operator), *stopping*, *migrating*,
	*io-error* (paused by a disk error), *lost* (its node is lost and not yet proven off), *recovering* (about to be restarted)
	or *held* (failed too often; the reason gives the cause, and *guest start* retries).

	The list has each running guest's first IP address, once any is known. *--verbose* and *guest show* add the other addresses, the host name, the operating system and the use of file systems. See *ADDRESSES* in *domus-guest*(5).
	A guest that reports readiness also shows whether it is *ready*; see *READINESS* in *domus-guest*(5).

*guest define* _FILE_ [*--force*] [*--dry-run*] [*--origin* _TEMPLATE_@_VERSION_] [*--adopt*] [*--import*] [*--convert*] [*--name* _NAME_] [*--pool* _POOL_] [*--bridge* _BRIDGE_] [*--machine* _NAME_] [*--hypervisor* _NAME_] [*--verbose*]
	Create a guest from a definition (*domus-guest*(5)), or change a stopped one, without starting it.
	_FILE_ may also be "-" for standard input, an xl.cfg or xm file, libvirt domain XML, a Proxmox .conf, a .vmx, an .ovf or an .ova; see *domus-formats*(7) for these and their options.
	*--dry-run* only prints the definition, and needs no agent. With *--origin*, a new guest counts as an instance of that template.

*guest adopt* _DOMAIN_ [*--dry-run*] [*--force*]
	Define a guest for a domain that *xl* has started on this host, and take it over while it runs. Its disks must be logical volumes in a pool; see *domus-xen*(7).
	*--dry-run* only prints the definition. *--force* is that of *start*.

*guest export* _GUEST_ [*--format* json|xl|libvirt|proxmox|vmx|ovf]
	Print the definition for the guest's next start, and name each key that the format cannot express.

*guest undefine* _GUEST_... [*--force*]
	Remove a stopped guest. Its volumes are kept, and its saved memory is deleted.

*guest start* _GUEST_... [*--on* _NODE_] [*--force*] [*--no-wait*]
	Start the guest and keep it running, on another node if its node is lost. The command returns when the guest runs, or reports why it does not.
	*--on* is refused for a guest that is on another node; use *guest migrate*.
	*--force* overrides rules and reserved capacity, accepts the disks of a guest that *cluster restore* holds back, and lets *apply* start a guest of a recovery drill from then on.

*guest stop* _GUEST_... [*--now*] [*--no-wait*] [*--force*]
	Shut the guest down by ACPI and through its guest agent, and power it off after the timeout in its definition. *--now* powers it off at once.

*guest reboot* _GUEST_... [*--now*], *guest reset* _GUEST_... [*--force*]
	*reboot* stops the guest like *stop*, and starts it with its pending changes, on the same node if it fits there. It is refused if the guest would not start again: for example with a local disk on a node in maintenance, if a waiting guest of higher priority would take its room, or if an order rule makes it wait for a guest that is not ready. This check needs ledger level 9. If that other guest is itself starting or rebooting, the guest stops, and is down until the other is ready. *reset* presses the reset button.

*guest pause* _GUEST_... [*--force*], *guest resume* _GUEST_... [*--no-wait*] [*--force*]
	Pause the guest, or resume it.

*guest migrate* _GUEST_ [_NODE_] [*--with-disks*] [*--bandwidth* _SIZE_] [*--streams* _N_] [*--plain*] [*--cancel*] [*--no-wait*] [*--force*]
	Live-migrate the guest to _NODE_, or to a node that the cluster chooses. If the migration fails, the guest keeps running on the source. See *domus-migration*(7).

*guest stay* _GUEST_
	Cancel the guest's migration, unless the target has already taken over. Same as *migrate --cancel*.

*guest manage* _GUEST_ *domus*|*pacemaker*|*nobody*
	Choose who manages the guest; a running guest keeps running. Domus restarts, recovers, drains and balances only guests managed by *domus*, the default,
	but it accounts for the memory of all guests and lets none run twice. With *nobody*, the guest follows only operators' requests, and stays stopped after it exits.
	With *pacemaker*, it follows its resource (*ocf_domus_guest*(7)): no rule applies, *node shutdown* ignores it, and operators' requests require *--force*.

*guest clear* _GUEST_...
	Clear the guest's failure history. A *held* guest is started again, and other guests may return to nodes where they failed.
	A guest that waits for disks on a lost node is tried on the other nodes; run this after you have restored the disks there.

*guest create* _FILE_ [*--on* _NODE_] [*--force*] [*--adopt*] [*--import*] [*--convert*] [*--name* _NAME_] [*--pool* _POOL_] [*--bridge* _BRIDGE_] [*--machine* _NAME_] [*--hypervisor* _NAME_] [*--verbose*], *guest shutdown* _GUEST_... [*--now*] [*--force*], *guest destroy* _GUEST_... [*--force*]
	*create* is *define* followed by *start*. *shutdown* is the same as *stop*, and *destroy* is the same as *stop --now*.

# CHANGING A GUEST

These subcommands report which changes took effect at once and which wait for the next start (*changed* and *pending* in JSON).
*--later* defers all changes to the next start. *domus-guest*(5) lists the keys.

*guest set* _GUEST_ _NAME_=_VALUE_... [*--later*] [*--force*]
	Change settings, as in *memory=2G vcpus=4*. A name that is not a key is stored as a fact; see *KEYS AND FACTS* in *domus-guest*(5).

*guest disk* add|remove|set|move _GUEST_ _SIZE_|_VOLUME_|_DISK_ [_KEY_=_VALUE_...|_POOL_] [*--bandwidth* _SIZE_] [*--format* raw|qcow2] [*--sparse*] [*--later*] [*--force*]
	*add* attaches a volume, or creates one of a size such as 10G in the pool of the first disk (or in *pool=*). _DISK_ is a name such as disk1, or the volume.
	*remove* keeps the volume. To grow a disk, use *volume resize*.
	*move* is *volume move* for that disk; _DISK_ may also be uefi\_vars or tpm\_state.

*guest expire* _GUEST_ _DATE_|_TIME_|*never*
	Stop the guest at 2027-03-01 (midnight, local time), at '2027-03-01 18:00', or after 30d. Alerts warn a week and a day before. It then cannot start until you change the date, and is never deleted. A disarmed cluster waits, and a guest of Pacemaker only gets the alerts. Clones and backups have no expiry date.

*guest nic* add|remove|set _GUEST_ _BRIDGE_|_NIC_ [_KEY_=_VALUE_...] [*--later*] [*--force*]
	Add, remove or change a NIC. _NIC_ is a name such as net0, or the MAC address.

*guest media* _GUEST_ insert _VOLUME_|eject [_DRIVE_] [*--later*] [*--force*]
	Insert or eject an ISO; *image import* creates the volume. _DRIVE_ is cdrom0 to cdrom3, by default the first empty drive for *insert* and the first loaded one for *eject*.
	A guest without a drive gets one at its next start.

*guest edit* _GUEST_ [_FILE_|-] [*--later*] [*--force*]
	Edit the definition in $VISUAL or $EDITOR, or replace it with _FILE_. The edit is refused if the definition has changed meanwhile.

*guest rename* _GUEST_ _NEW_ [*--force*]
	Rename a stopped guest. Its uuid, addresses and volumes are kept. *--force* is required if a rule or a job would treat the new name differently. It warns if a backup job no longer covers the guest.

*guest clone* _GUEST_ _NEW_ [_KEY_=_VALUE_...] [*--thin*] [*--snapshot* _NAME_]
	Clone a guest, or a snapshot of it. A running guest pauses for a moment at the end; its clone has all disks as of that moment. A guest agent freezes the file systems for it (*domus-guest*(5)). A Xen guest must be stopped.
	The clone has its own uuid, MAC addresses and cloud-init identity, and no facts. ISOs and shared volumes are not copied.
	*--thin* creates a linked clone of a stopped guest, which takes no time and no space; the original cannot start until its linked clones are deleted.

*guest delete* _GUEST_... [*--disks*] [*--force*]
	Same as *undefine*. *--disks* also deletes the volumes that only this guest writes to, their snapshots, and the guest's cloud-init seed. On a terminal, the command asks first.

# TEMPLATES

See *domus-template*(7). _TEMPLATE_ without a version means the current version.

*template create* _TEMPLATE_ _GUEST_ [*--note* _TEXT_] [*--snapshot* _NAME_]
	Copy a guest, as *guest clone* does, into a new template, or into the next version of an existing one.

*template define* _TEMPLATE_[@_VERSION_] _FILE_ [*--note* _TEXT_]
	Create a version from a definition. The template takes over the volumes that the definition names, without copying them.

*template instance* _TEMPLATE_[@_VERSION_] _NEW_ [_KEY_=_VALUE_...] [*--thin*] [*--ip* _ADDRESS_/_BITS_] [*--gateway* _ADDRESS_] [*--dns* _ADDRESS_] [*--network-config* _FILE_] [*--user* _NAME_] [*--ssh-key* _FILE_] [*--password-file* _FILE_] [*--answers* _FILE_]
	Create a guest with copies of the template's disks and its own identity.

*template list*, *template show* _TEMPLATE_[@_VERSION_], *template diff* _TEMPLATE_ [_FROM_ [_TO_]]
	List all templates; show the versions of one, with notes and instances; compare two versions.

*template refresh* _TEMPLATE_ _JOB_ [_PARAMETER_=_VALUE_...] [*--no-wait*]
	Run a job in a copy, check that it still boots, and make it the next version.

*template rollback* _TEMPLATE_ [_VERSION_], *template delete* _TEMPLATE_[@_VERSION_]
	Make an earlier version the current one; delete all versions, or one, with the disks.

*template script*
	Print a script to install in the guest, so that its clones regenerate their machine-id, host name and ssh keys.

# CONSOLE, SCREEN AND RESOURCE USAGE

*console*, *vnc*, *screenshot* and *send-key* work on every node, for the role *user* and above. An agent that was started before
the group *domus* existed must be restarted to admit its members.

For a guest on another node, these subcommands run *ssh* _NODE_ *domus* ... as the caller; the agents open no port.
_NODE_ is the node's name in the cluster, which *ssh_config*(5) can map to an address and a user. The variable *DOMUS_SSH* replaces the ssh command, as in
DOMUS_SSH='ssh -l root'. If it is empty or ssh fails, the subcommand names the node and exits with 4.

*guest console* _GUEST_ [_PORT_]
	Attach to the guest's serial console, or to serial port 1, 2 or 3; each port takes one user at a time. *Ctrl-]*, a migration or the end of
	standard input ends the session. After piped input, the guest's output is shown until it is silent for half a second, for at most 3 s.

*guest vnc* _GUEST_ [_PORT_|-]
	Forward the guest's screen to _PORT_ on 127.0.0.1 (default: the first free port from 5900) until standard input ends; with "-", use standard input and output for VNC.
	Only viewers run by the caller (including the user who ran *sudo*) or by root may connect, one at a time. The viewer must reconnect after a migration.
	From a desktop, run: ssh -L 5900:127.0.0.1:5900 n1 domus guest vnc web1 5900

*guest screenshot* _GUEST_ [_FILE_|-]
	Save the guest's screen as PNG, by default to _GUEST_.png.

*guest send-key* _GUEST_ _KEYS_...|- [*--text*]
	Press keys, one argument after the other (*ctrl-alt-del*, *alt-sysrq-s*, *down down ret*), by QEMU's names: letters, digits, f1 to f12, ret, spc, tab, esc,
	backspace, up, pgdn, minus, dot and so on. Arguments such as KEY_LEFTALT KEY_F2 are pressed together, as in *virsh*.
	*--text* types the arguments as on a US keyboard, and "-" reads standard input instead, which keeps a password off the command line. Keys are never written to the ledger or a log.

*top* [_GUEST_...|*--node* _NODE_], *guest top* [_GUEST_...|*--node* _NODE_]
	Show the nodes and their guests, busiest first, with their use of CPU (100 is one full CPU), resident memory, disks and network, and their wait for a CPU. Names may be patterns.
	A terminal is refreshed every second; a pipe and *--json* get one second's figures. *--json* lists the guests, or with *--node* the nodes; see *RESOURCE USAGE* in *domus-cluster*(7).

*top* *--since* _TIME_ [*--until* _TIME_] [_GUEST_...] [*--node* _NODE_] [*--pool* _POOL_] [*--csv*], *guest top* *--since* _TIME_ ...
	Draw the history of load: a line for each node, guest and pool, or for those that you name. A single one gets a chart of each metric. _TIME_ is written as for *events*.
	*--json* and *--csv* print every stored value, by the minute for the last day. See *domus-history*(7).

# INSTALLING

*guest install* _NAME_ *--media* _ISO_|*--image* _IMAGE_|*--netboot* _URL_ [*--sha256* _SUM_] [*--os* _NAME_] [*--ssh-key* _FILE_] [*--password-file* _FILE_] [*--user* _NAME_] [*--hostname* _NAME_] [*--answers* _FILE_] [*--drivers* _ISO_] [*--edition* _NAME_] [*--ip* _ADDRESS_/_BITS_] [*--gateway* _ADDRESS_] [*--dns* _ADDRESS_] [*--network-config* _FILE_] [*--kernel-args* _TEXT_] [*--memory* _SIZE_] [*--vcpus* _N_] [*--disk-size* _SIZE_] [*--pool* _POOL_] [*--format* raw|qcow2] [*--bridge* _BRIDGE_] [*--uefi*] [*--on* _NODE_] [*--timeout* _TIME_] [*--dry-run*] [_KEY_=_VALUE_...]
	Create a guest with its disk, and install an operating system on it. See *domus-install*(7).

# VOLUMES, SNAPSHOTS AND IMAGES

A volume is a guest's disk. _POOL_ defaults to *default*. *domus-storage*(7) has the details and limits of these commands.

*volume list*
	List all volumes. A volume is *not in use*, *private* to the node that runs its guest, or *shared* during a migration or between several guests.

*volume show* [_POOL_/]_NAME_
	Show one volume with its snapshots.

*volume create* [_POOL_/]_NAME_ _SIZE_ [*--format* raw|qcow2] [*--sparse*] [*--shared*] [*--no-wait*]
	Create an empty volume, by default raw and fully allocated; _SIZE_ is in bytes, or as in 512M or 10G. *--sparse* allocates space on demand (thin provisioning).
	*--shared* allows several guests at once. They must use a cluster file system (GFS2, OCFS2): *any other file system destroys the data.*

*volume resize* [_POOL_/]_NAME_ [+]_SIZE_
	Grow a volume to _SIZE_, or with + by it; a running guest sees the new size at once. Grow its partitions and file systems inside the guest. Volumes cannot shrink.

*volume rename* [_POOL_/]_NAME_ _NEW_
	Rename a volume that no guest's definition refers to.

*volume clone* [_POOL_/]_NAME_ [_POOL_/]_NEW_ [*--snapshot* _SNAPSHOT_] [*--thin*] [*--format* raw|qcow2]
	Clone a volume whose guest is stopped, within its pool or to a pool of any kind. A snapshot is cloned within its pool, also while the guest runs.
	*--thin* creates a linked clone, whose source cannot be written or deleted while the clone exists.

*volume delete* [_POOL_/]_NAME_ [*--zero* | *--discard*] [*--no-wait*]
	Delete a volume and its data. *--zero* overwrites it first, which takes time. *--discard* discards (TRIM) its blocks first.

*volume adopt* [_POOL_/]_NAME_ [*--shared*] [*--format* iso]
	Register a disk that is already in the pool as a volume, unchanged. Adopt only trusted disks, because an image can name other files as its backing file.

*volume forget* [_POOL_/]_NAME_
	Unregister a volume, and keep its data. A linked clone stays intact only while its base is unchanged. Use this for NBD and iSCSI disks, which cannot be deleted.

*volume move* [_POOL_/]_NAME_ _POOL_ [*--bandwidth* _SIZE_] [*--format* raw|qcow2] [*--force*]
	Move a volume to another pool, also while its guest runs, and delete the old one. *--force* tries it although the pool has less free space than the volume's size.
	Ctrl-C cancels the move; after a hang-up it goes on. See MOVING VOLUMES in *domus-storage*(7).

*volume cancel* [_POOL_/]_NAME_
	Cancel a clone, a move, a snapshot, an import or an export.

*snapshot create* _GUEST_|_POOL_/_VOLUME_ _NAME_
	Create a snapshot of a volume, or of all volumes that only this guest writes to. A guest agent freezes the file systems for it (*domus-guest*(5)). A guest's snapshot includes its definition.

*snapshot list* [_GUEST_|_POOL_/_VOLUME_], *snapshot delete* _GUEST_|_POOL_/_VOLUME_ _NAME_
	List snapshots, or delete one.

*snapshot revert* _GUEST_|_POOL_/_VOLUME_ _NAME_
	Revert disks and definition to a snapshot; the guest must be stopped. *All writes since the snapshot are lost.* Later snapshots are kept.

*image import* _FILE_|_URL_ [_POOL_/]_NAME_ [*--format* raw|qcow2|iso] [*--sha256* _SUM_]
	Create a volume from a disk image on this node or at an http or https URL. Others than root can import only files that they can read, and the URLs of *allow list*.
	The image may be raw, qcow2, vmdk, vhd, vhdx, vdi or an archive with a disk (ova), also compressed with gzip, xz or zstd.
	A name that ends in .iso, or *--format iso*, creates a read-only volume for any number of guests.

*image describe* _FILE_ [_POOL_/]_NAME_ [*--machine* _NAME_] [*--verbose*]
	Print the definition that *guest define* reads from an .ova or .ovf, with that volume as its only disk. Needs no agent.

*image export* [_POOL_/]_NAME_ _FILE_ [*--format* _FORMAT_]
	Write a volume to a new disk image file; the guest must be stopped. The file's extension selects the format.

# POOLS

A pool is the storage that holds volumes. See *domus-storage*(7).

*pool list*, *pool show* _POOL_
	List all pools with their usage and the nodes that share them, or show one.

*pool create* _NAME_ _PATH_
	Create a pool of plain files in an existing directory that has the same path on all nodes.

*pool create* _NAME_ *--lvm* _GROUP_ [*--reservations*]
	Create a pool in an existing LVM volume group on shared disks. Read *domus-lvm*(7) first: no other tool may change the group while the cluster runs.

*pool create* _NAME_ *--drbd* _GROUP_:_NODE_,_NODE_
	Create a pool of volumes replicated with DRBD. Each of the two nodes keeps a copy in its own volume group of that name. See *domus-copies*(7).

*pool create* _NAME_ *--nbd* _HOST_[:_PORT_], *pool create* _NAME_ *--iscsi* _PORTAL_[:_PORT_]/_TARGET_
	Create a pool from the disks of an NBD or iSCSI server, which must be reachable. The cluster adopts these disks, and never creates or deletes any.
	See *domus-servers*(7) for server requirements, passwords and certificates.

*pool accept* _POOL_ [*--yes*]
	Use this node's empty directory for the pool, for example after a disk replacement. Otherwise the node treats the directory as the mount point of an unmounted share.

*pool check* _POOL_
	Compare the pool's contents on this node with the ledger. The exit status is 1 if anything is missing, is unknown to the ledger, or has a different size.
	Volumes on another node's local storage are listed but not checked.

*pool drain* _POOL_ _TARGET_ [*--bandwidth* _SIZE_] [*--force*]
	Move each volume to the pool _TARGET_, and list those that stay, with the reason. The exit status is 1 if any stays. Run it again to continue.

*pool delete* _POOL_
	Remove a pool that has no volumes and that no guest uses. Its directory is kept.

# NETWORKS

See *domus-network*(7).

*network create* _NAME_ _BRIDGE_ [*--vlan* _ID_]
	Give a name to a bridge, or to a VLAN on it. NICs take that name in place of a bridge.

*network list* [*--current*], *network show* _NETWORK_ [*--current*]
	Show networks, the nodes that have them, and their guests.

*network delete* _NETWORK_
	Delete a network that no guest or template uses. Its bridge is kept.

# BACKUPS AND SAVED MEMORY

See *domus-backup*(7).

*repository create* _NAME_ _PATH_ [*--passphrase-file* _FILE_] [*--read-only*] [*--force*]
	Create a repository for backups and the cluster's configuration, in a directory that the nodes mount. Run it again to change *--read-only*, or with *--force* after the storage was replaced.

*repository list*, *repository show* _REPOSITORY_, *repository check* _REPOSITORY_ [*--full*]
	Show which nodes see a repository, and the state of its stored configuration. *check* exits with 1 for a missing mount or a damaged backup.

*repository passphrase* _REPOSITORY_ [*--passphrase-file* _FILE_]
	Set the passphrase for configurations that are stored from then on.

*repository adopt* _REPOSITORY_ [*--dry-run*], *repository delete* _REPOSITORY_
	*adopt* takes over a former cluster's backups, so that retention applies to them. *delete* removes the repository from the cluster, and keeps its files.

*backup create* _GUEST_ [*--to* _REPOSITORY_] [*--full*] [*--compress*], *backup cancel* _GUEST_
	Back up a running or stopped guest, or cancel its backup.

*backup job* list|show|set|run|verify|delete [_JOB_] [_KEY_=_VALUE_...] [*--to* _REPOSITORY_]
	Manage scheduled backups of a set of guests.

*backup schedule* _GUEST_ [_KEY_=_VALUE_...|*off*] [*--to* _REPOSITORY_]
	Schedule a daily backup of one guest. The keys are last, hourly, daily, weekly, monthly and at; omitted keys keep their values. Without keys, the command shows the schedule.

*backup list* [_GUEST_] [*--in* _REPOSITORY_], *backup show* _GUEST_ [_ID_] [*--in* _REPOSITORY_]
	List backups, or show one.

*backup verify* _GUEST_ [_ID_] [*--in* _REPOSITORY_], *backup delete* _GUEST_ _ID_ [*--in* _REPOSITORY_] [*--dry-run*]
	Verify the checksums of a backup; delete a backup, with the incremental ones up to the guest's next stop.

*backup prune* [_GUEST_] [*--in* _REPOSITORY_] [*--dry-run*]
	Delete what retention no longer keeps.

*backup restore* _GUEST_ [_ID_] [*--in* _REPOSITORY_] [*--as* _NEW_] [*--only* _DISK_] [*--pool* _POOL_] [*--force*] [*--dry-run*]
	Restore a guest or one disk, and keep the replaced volumes. A guest managed by Pacemaker requires *--force*.

*backup files* _GUEST_ [_ID_] _PATH_ [*--in* _REPOSITORY_] [*--filesystem* _DEVICE_]
	List a directory inside a backup.

*backup extract* _GUEST_ [_ID_] _PATH_ _TARGET_ [*--in* _REPOSITORY_] [*--filesystem* _DEVICE_]
	Copy a file or a directory out of a backup, into the directory _TARGET_.

*guest save* _GUEST_... [*--forget*]
	Hibernate the guest: save its memory and stop it. *guest start* resumes from the saved memory, and *--forget* deletes it.

*snapshot create* _GUEST_ _NAME_ *--with-memory*
	Include the guest's memory, so that the guest resumes from this point after *snapshot revert*.

# IMPORT

*import pacemaker* _FILE_ [_DIRECTORY_]
	Convert Pacemaker's CIB to definitions, rules and the commands that set them up. The command needs no cluster and changes none. See *PACEMAKER* in *domus-formats*(7).

# FOR RESOURCE AGENTS

*ocf_domus_guest*(7) runs these as root. Requests return when the cluster has committed them. _GRACE_ and _WAIT_ are in seconds.

*resource read* _FILE_, *resource probe* _GUEST_, *resource end* _GUEST_ _GRACE_ _WAIT_
	*read* prints a definition's name, vCPUs and memory. *probe* prints the pid of the guest's local process, or with "-" of any guest's;
	it exits with 3 if there is certainly none, and with 1 if it cannot tell. *end* presses the power button, kills the process after _GRACE_, and fails
	if the process still exists _WAIT_ later. These need no agent; set *DOMUS_RUN_DIR* if the agent's runtime directory is not _/run/domus_.

*resource show* _RESOURCE_ _GUEST_|*-* [_INDEX_]
	Print one line: the ledger's index, *current* or *old*, name, state, location, manager, resource, *ready* or *unready*, and reason (*resource.show* in
	*domus-api*(7)). With _INDEX_, first wait up to a second for a later index at which the guest is not migrating.

*resource define* _RESOURCE_ _FILE_, *resource start* _RESOURCE_ _GUEST_, *resource stop* _RESOURCE_ _GUEST_ _GRACE_
	Like the *guest* subcommands, but for this node only.

*resource migrate* _RESOURCE_ _GUEST_ _SPEED_ _DOWNTIME_ [_NODE_ [_ADDRESS_]]
	Migrate the guest to _NODE_, or to this node. _SPEED_ is in MiB/s and _DOWNTIME_ in ms; 0 selects the default.
	If a running guest cannot migrate there, the request succeeds without a migration, and the guest's reason gives the cause.

# EXIT STATUS

These codes are stable.

[[ *0*
:< success
|  *1*
:< failure; the message says what failed
|  *2*
:< usage error, or an invalid definition
|  *3*
:< no such guest, node, volume or pool
|  *4*
:< refused in this state, no capacity, busy, or already exists; or the guest failed to start
|  *5*
:< this node has no quorum or has not caught up; no request was made
|  *6*
:< outcome unknown: the wait timed out, or the node lost quorum for more than 10 s during it. The request may
   still complete; the message says how or where to check
|  *7*
:< no agent answers on this node. If it went away during a wait, the accepted request may still complete; see
   *domus task list* and *domus events*
|  *8*
:< permission denied
|  *130*, *143*
:< in a shell: ended by Ctrl-C or SIGTERM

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

*domus-guest*(5), *domus-rules*(5), *domus-site*(5), *domus-alerts*(7), *domus-api*(7), *domus-backup*(7), *domus-cluster*(7), *domus-copies*(7), *domus-events*(7), *domus-fencing*(7), *domus-formats*(7), *domus-guard*(7), *domus-history*(7), *domus-install*(7), *domus-job*(7), *domus-migration*(7), *domus-selftest*(7), *domus-storage*(7), *domus-task*(7), *domus-template*(7), *domus-timing*(7), *domus-update*(7), *domus-usage*(7), *domus-users*(7)
