domus-agentd(8)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-agentd - keeps this node's guests alive, together with the agents of the other nodes

# SYNOPSIS

*domus-agentd* [_OPTION_...]

# DESCRIPTION

One agent runs on each node of a corosync ring, as root. The agents keep a replicated ledger of all that is agreed on: which guests there are,
which node may run which, what nodes are lost and proven off. Each agent starts, moves and ends the guests of its own node as
that ledger says. *domus*(8) is how people and programs talk to it.

The agent may end and be started again at any time: its guests go on, and the next agent finds and adopts them. While it
is away they are not watched; the rest of the cluster waits 30 seconds for it, then has the node fenced.

# OPTIONS

*--run-dir* _DIR_
	What goes with the boot: the identity of this life of the node, and the sockets and records of its guests. Must be on a tmpfs.
	Default: /run/domus.

*--state-dir* _DIR_
	The ledger (ledger.db). Keep it on a local disk. Default: /var/lib/domus.

*--fence-dir* _DIR_
	Where fence agents are found. Default: /usr/sbin.

*--secrets-dir* _DIR_
	Passwords and certificates for servers, and the program of *domus-update*(7). Default: /etc/domus.

*--accel* *auto*|*kvm*|*tcg*
	How guests run. auto finds out once per boot whether KVM can run a stock guest. Default: auto.

*--cgroup* _DIR_
	Each new guest gets a cgroup in this folder of the cgroup2 tree, with its *cpu_weight* and no limit for memory. The systemd unit gives /sys/fs/cgroup/domus-guests.
	Adopted guests are moved there. Children that write to volumes run in its cgroup _tools_. *domus-guardd*(8) needs the same folder.

*--memory-mib* _N_
	Memory for guests and for their QEMU, which counts as up to 116 MiB beside each guest's own, and 32 MiB for each qcow2 image. Default: the
	machine's, less 512 MiB or a quarter, whichever is less.

*--socket* _SUFFIX_
	Tells this agent's local socket from others' in one network namespace.

*--methods*
	Only list the methods of the local API: see *domus-api*(7).

*--debug*
	Logs more. The log goes to standard error, and to syslog where there is one.

# FILES

/run/domus/agent.lock
	Held by the agent while it runs: a second one for this run folder refuses to start. The kernel lets go of it with the process.

/run/domus/incarnation
	The identity of this life of the node. If it is lost while guests run, the agent refuses to start: a new identity would prove
	to the others that those guests are gone.

/etc/domus/pools/_POOL_
	What this node shows to the server of a pool of the kind _nbd_ or _iscsi_: see *domus-storage*(7). The agent only reads it.

/etc/domus/netrc
	Names and passwords for the web servers of *domus image import*, as for *curl*(1):

	```
	machine images.example.org login domus password ...
	```

	Only root may read it. Servers of http get them as well, for anybody to read on the way.

/var/lib/domus/ledger.db
	The ledger. Each record in it carries a sum; all of it is checked when the agent starts.

	One of another program, or of a newer version of Domus, is refused and left as it is. The agent stays out of the cluster, but
	answers: *domus status* says what is wrong and what to do. To let the node begin anew, stop the agent, move all ledger.db\* files away, start
	it and say *domus cluster join*.

	A damaged one is moved aside as it is, to ledger.db.aside-_ID_, and the node begins with a blank ledger. The others do not take it for
	the old one, whose vote is gone with it: the node is let in anew, by itself, as soon as the rest of the cluster has a majority without it. If it has not
	(two voters, or two ledgers damaged at once), or this was the only node, a person must decide: see *ledger* in *domus*(8).
	Three are kept, then a further one is refused: such a disk should be replaced. Look at the disk, delete the file, restart the agent: then the alarm ends.

	One that was set back (a backup was put back) is noticed by the other nodes, if they remember what it had acknowledged: the node has no vote
	until *domus cluster join* is said on it. Never put back a copy of ledger.db; use *domus ledger import* when all is lost.

# COROSYNC

The ring must use votequorum. The settings last_man_standing, auto_tie_breaker and allow_downscale are refused, and wait_for_all is with three
nodes or more: under them quorate does not mean a majority. How soon the loss of a node is noticed is corosync's token and consensus time; see *domus-timing*(7).

The agent locks its memory and exempts itself from the OOM killer, since its node's lease depends on it. Guests and tools are not exempt.

Migrations use all links of the ring, at the TCP ports 61000 to 61099: see *domus-hypervisor*(7). Firewalls between the nodes must let them through.

# EXIT STATUS

0 after SIGTERM or SIGINT, 2 for a usage error, 1 when the agent cannot start or go on (the log says why).

# SEE ALSO

*domus*(8), *domus-storage*(7), *domus-hypervisor*(7), *corosync.conf*(5)
