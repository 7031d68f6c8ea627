domus-agentd(8)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-agentd - the cluster agent that runs this node's guests

# SYNOPSIS

*domus-agentd* [_OPTION_...]

# DESCRIPTION

One agent runs on each node of a corosync ring, as root. The agents keep the ledger (the replicated cluster database). It records which guests exist,
which node may run each, and which nodes are lost or proven off. Each agent starts, migrates and stops the guests of its own node
according to the ledger. *domus*(8) is its client.

The agent can be restarted at any time. Its guests keep running, and the next agent adopts them. While it
is down they are not monitored. The other nodes wait 30 seconds for it, and then fence the node.

# OPTIONS

*--run-dir* _DIR_
	Runtime state: the id of this boot of the node, and the sockets and records of its guests. Must be on a tmpfs.
	Default: /run/domus.

*--state-dir* _DIR_
	The ledger (ledger.db), the history of load (history.db), the audit log (audit/) and the logs of tasks (tasks/). Keep it on a local disk. Default: /var/lib/domus.

*--fence-dir* _DIR_
	Where fence agents are found. Default: /usr/sbin.

*--secrets-dir* _DIR_
	Passwords and certificates for servers, Secure Boot variables (*domus-guest*(5)), and the program of *domus-update*(7). Default: /etc/domus.

*--accel* *auto*|*kvm*|*tcg*
	How guests run. auto detects once per boot whether KVM can run a stock guest. Default: auto.

*--cgroup* _DIR_
	Each new guest gets a cgroup in this directory of the cgroup2 tree, with its *cpu_weight* and no limit for memory. The systemd unit gives /sys/fs/cgroup/domus-guests.
	Adopted guests are moved there. Child processes that write to volumes run in its cgroup _tools_. *domus-guardd*(8) needs the same directory.

*--memory-mib* _N_
	Memory for guests and for their QEMU, which counts as up to 116 MiB beside each guest's own, and 32 MiB for each qcow2 image. Default: the
	machine's, less 512 MiB or a quarter, whichever is less; on a Xen host, what Xen has free.

*--history-interval* _SECONDS_
	The time between two samples of *domus-history*(7), whose other times scale with it. 0 turns the history off on this node. Only nodes with the same interval exchange samples. Default: 60.

*--xen* _PROGRAM_
	Run guests by this program instead of _domus-xen_, whatever the host runs. For tests; see *domus-xen*(7).

*--socket* _SUFFIX_
	Distinguishes this agent's local socket from others in the same network namespace.

*--web-user* _NAME_
	The account of *domus-webd*(8). Default: domus-web.

*--methods*
	Only lists the methods of the local API: see *domus-api*(7).

*--debug*
	Logs more. The log goes to standard error, and to syslog where there is one.

# FILES

/run/domus/agent.lock
	Locked while the agent runs, so a second agent with this run directory refuses to start. The kernel releases the lock when the process exits.

/run/domus/incarnation
	The id of this boot of the node. If it is lost while guests run, the agent refuses to start: a new id would prove
	to the others that those guests are gone.

/etc/domus/pools/_POOL_
	This node's credentials for the server of a pool of the kind _nbd_ or _iscsi_: see *domus-servers*(7). The agent only reads it.

/etc/domus/netrc
	User names and passwords for the web servers of *domus image import*, as for *curl*(1):

	```
	machine images.example.org login domus password ...
	```

	Only root may read it. They are also sent to http servers, unencrypted.

/var/lib/domus/certificate.json
	This node's certificate and key for HTTPS; see *domus-web*(7). If it is lost, the agent issues a new one.

/var/lib/domus/ledger.db
	The ledger. Each record in it has a checksum, and all are verified when the agent starts.

	A file of another program, or of a newer version of Domus, is refused and left unchanged. The agent stays out of the cluster, but
	*domus status* reports the cause and the fix. To reinitialize the node, stop the agent, move all ledger.db\* files away, start
	the agent and run *domus cluster join*.

	A damaged file is renamed to ledger.db.aside-_ID_, and the node starts with an empty ledger. The node loses its vote.
	It rejoins automatically as soon as the other nodes have quorum without it. If they do not
	(two voters, or two ledgers damaged at the same time), or this was the only node, an operator must decide: see *domus-cluster*(7).
	Three such files are kept; a fourth damaged ledger is refused, and the disk should be replaced. To clear the alarm, check the disk, delete the file and restart the agent.

	The other nodes detect a file that was rolled back (restored from a backup), if they remember what it had acknowledged. The node then has no vote
	until you run *domus cluster join* on it. Never restore a copy of ledger.db; use *domus ledger import* if all ledgers are lost.

# COROSYNC

The ring must use votequorum. The settings last_man_standing, auto_tie_breaker and allow_downscale are refused, and so is wait_for_all with three
nodes or more: under them quorate does not mean a majority. Corosync's token and consensus timeouts determine how soon a lost node is detected; see *domus-timing*(7).

The agent locks its memory and exempts itself from the OOM killer, since its node's lease depends on it. Guests and tools are not exempt.

Migrations use all links of the ring, at the TCP ports 61000 to 61099: see *domus-migration*(7). Firewalls between the nodes must allow them.

# EXIT STATUS

0 after SIGTERM or SIGINT, 2 for a usage error, 1 when the agent cannot start or continue (the log says why).

# SEE ALSO

*domus*(8), *domus-storage*(7), *domus-hypervisor*(7), *corosync.conf*(5)
