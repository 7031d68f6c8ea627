domus-setup(8)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-setup - create, join or leave a cluster

# SYNOPSIS

*domus setup* [_OPTIONS_]++
*domus setup --join* _TOKEN_ [_OPTIONS_]++
*domus setup --leave*++
*domus setup --forget* _NODE_++
*domus setup --change-address* _IP_[,_IP_] [*--node* _NODE_ | *--force*]

# DESCRIPTION

On the first host, *domus setup* inspects networks, storage, CPUs, watchdog and clock. It proposes a cluster, shows each file and command, and asks for confirmation.
It ends with the warnings of *domus check*, the offer of *domus selftest* (*domus-selftest*(7)) and a join command to paste on the next host. That host prints the command for the one after it.

Setup does only what the host lacks. So a second run finishes one that failed, adds a pool, a bridge or the guard later, or just prints a new join command.

A node is named after its host, so give each host its own name first. A firewall between the hosts must allow UDP 5405 and 5406 (the links of the corosync ring), and TCP 61000 to 61100 (migrations and joins).

# OPTIONS

*--name* _NAME_
	The cluster's name. Default: that of an existing ring, else domus.

*--address* _IP_[,_IP_]
	This host's addresses in the ring, one for each link. Every later host needs an address in each of these networks. Default: the default route's network and one more; a joining host uses the addresses by which it reaches the others.

	knet 1.25 can report a repaired link as up before it sends on it. Before you unplug the other cable, look for "has 2 active links" in corosync's log on each host.

	To drop the second link later, delete the lines *ring1\_addr* from corosync.conf on all hosts, and run *corosync-cfgtool -R*.

*--timing* *steady*|*fast*
	The timing profile; see *domus-timing*(7). Default: steady for a new cluster. An existing cluster keeps its profile, and an existing ring its token, unless this option is given on a member.

*--ring-timeout* _MS_
	Corosync's _token_, 300 to 10000. Default: that of the profile. A join measures the round trip, and raises the timeout on all hosts if it is shorter than 40 of them.

*--bridge-on* _NIC_|*none*
	The NIC, bond or VLAN that carries the guests. Default: an existing bridge, else a new br0 on the interface of the default route. If the inviting host has chosen another interface, a joining host uses the one of that name.

*--vlans* *on*|*off*
	Whether the bridge is VLAN-aware. A new one is, unless its port is a VLAN itself, or the inviting host's bridge is not. *on* also converts an existing bridge; see *domus-network*(7).

*--pool* _STORAGE_|*none*
	Where the pool *default* keeps volumes. Default: a directory _domus_ on a mounted NFS, Ceph, Gluster, GFS2 or OCFS2, else none.

	_SERVER_:/_EXPORT_ is mounted at /srv/domus by NFS, with a line in /etc/fstab. The host retries the mount if the server boots later, and the bare mount point is made immutable. The server has to allow root (no\_root\_squash).

	/_DIRECTORY_ is a directory that all hosts see under that path.

	/dev/_DISK_ is an empty disk that all hosts reach. It becomes the volume group domus; see *domus-lvm*(7).

	Hosts that join later mount the pool's NFS export automatically. On existing members, repeat the option.

*--guard* *on*|*soft*|*off*
	Enables the guard (watchdog self-fencing), from the third host on; see *domus-guard*(7). *soft* loads and accepts softdog. Default: on if the first host has a hardware watchdog.

*--web*
	Runs *domus web on*, which prints a login link; see *domus-web*(7). Default: off. Without *--yes*, the first host asks on a terminal if it has the package domus-web.

*--arbiter*
	With *--join*: this host votes, and gets no guests, bridge or pool.

*--invite* _SECONDS_
	How long the next host's token is valid. The default and the maximum is 1800. With 0 no token is issued, and this host's previous token is revoked.

*--yes*, *--dry-run*
	*--yes* skips the confirmation. *--dry-run* only shows the plan.

*--json*
	Prints an object whose _result_ has _cluster_, _node_, _token_, and the texts _facts_, _proposal_, _steps_ and _left_. All else goes to the standard error.

The exit statuses are those of *domus*(8). Remaining manual steps are not a failure.

# JOINING

A token is an address and a secret of 256 bits. The secret is the pre-shared key of a TLS 1.3 connection, so it authenticates each host to the other. Only a process of the inviting host knows it.
The token expires after its time, when that host issues another token or reboots, or when a host joins with it. Declining the plan does not use it up.

*Anyone who has the token can join, and then controls the cluster.* Setup wipes it from its command line at once, but sudo and the shell's history keep it. *--join -* reads it from standard input.

The inviting host has the new host added to every corosync.conf, reloads the ring, and sends the key. The ring does not stop. All listed hosts have to be in the ring, with their agents.
If the new host is not in the ring after 60 s, both sides roll their changes back. *two\_node* is set for two hosts and removed for three.

A host that was reinstalled joins the same way, with its old name and addresses.

## An existing ring

Setup replaces no corosync.conf but Debian's sample. Run *domus setup* on one host of the ring, and *--join* on the others. Setup adds further hosts to a ring that was written by hand.
It edits no ring of Pacemaker or Proxmox, and none with a quorum device: add the host with their tools first.

# THE BRIDGE

The bridge takes over the interface's MAC address, addresses and routes. With ifupdown, setup rewrites the interface's stanza. With systemd-networkd it adds the files 0-domus-\* to /etc/systemd/network.

*The old network returns after 30 s unless you type yes*, also if your terminal has died. With *--yes* setup confirms automatically, once the address is back and the gateway or the inviting host answers.

Setup prints what to do instead if NetworkManager, netplan or cloud-init manages the interface, if it has aliases, drop-in files or commands that name it, or if its files do not name the address and gateway in use.

To add a bridge later, run *domus setup --bridge-on* _NIC_ on one host after the other. The move takes a member out of the ring for a moment. So setup disarms the cluster, and arms it again when all nodes are online, also after a rollback. Beside Pacemaker or Proxmox, which would fence the host, setup does not create the bridge.

# CHANGING AN ADDRESS

*--change-address* gives this host other addresses in the ring: one for each link, also for a link that stays. The node keeps its name, id, facts and fence devices, and its guests keep running.

. Add the new address beside the old one, in the host's permanent network configuration too.
. Run *domus setup --change-address* _IP_ on that host.
. Update what names the old address, such as DNS, NFS exports, iSCSI ACLs and firewalls. Then remove it. Connections to storage that use it break, so drain the node first if it has any.

All hosts have to be in the ring, with agents of this version, and no operation may be in progress. Each host first tries the new address on corosync's UDP port, unless corosync.conf sets *mcastport* or *knet\_transport*. If one cannot reach it, nothing is changed.

Then setup disarms the cluster, waits until no watchdog is armed, changes every corosync.conf, and restarts corosync on this host only. It arms the cluster when all nodes are online, unless it was disarmed before. Do not run *domus arm* meanwhile.
If the new links do not work within 45 s, all hosts return to the old address, which takes another minute. The change goes on after Ctrl-C or the loss of its terminal.

Setup refuses while DLM or Pacemaker uses the ring, since they fence by themselves. Both holders of a replicated pool need the fact *drbd\_address* first; see *domus-copies*(7). Change that fact too if it names the old address.

## A host that is out of the ring

A host may have lost its old address already, or have crashed during the change. Run both of these, with the address that it has now:

```
domus setup --change-address 10.0.0.12 --force      # on that host, n2
domus setup --change-address 10.0.0.12 --node n2    # on another host
```

They change the files and nothing else. So drain a host before you move it to another network, or it is fenced like any lost node. After a crash of any host during the change the cluster stays disarmed, and recovers no guest until you run *domus arm*.

# LEAVING

*--leave* migrates this host's guests away and removes it from the cluster. It stops no guest: if one cannot migrate, the host stays a drained member. The last host leaves only when no guest runs.
Then setup disables the services, and removes the ring and the NFS mount if it created them. The ledger (the replicated cluster database) moves to /var/lib/domus/left-_DATE_. Volumes stay. So does the bridge, which carries the host's address.

*--forget* _NODE_, on a member, removes a host that is permanently lost from the cluster and from every corosync.conf. If it had guests, it has to be proven off first.
A forgotten host still has the ring's key. If it ever runs again, run *--leave --force* there. That cleans up a host without quorum, provided that no guest runs on it.

# FILES

/var/lib/domus/setup.json
	The choices that this host passes to the next one.

/var/backups/domus-setup/
	Each file that setup has replaced.

/run/domus-setup-address.log
	Why a change of an address was rolled back. It is on the first other host of corosync.conf.

/run/domus-setup-bridge.log
	The output of the network tools.

# SEE ALSO

*domus*(8), *domus-guard*(7), *corosync.conf*(5)
