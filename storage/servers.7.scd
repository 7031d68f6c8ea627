domus-servers(7)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-servers - pools of an NBD or iSCSI server's disks

# DESCRIPTION

The pool is a storage server, and its volumes are the server's disks. QEMU opens them directly, so the nodes need no device, daemon or configuration.

```
domus pool create far --nbd 10.0.0.7                # its exports
domus volume adopt far/web1
domus pool create san --iscsi 10.0.0.8/iqn.2026-01.org.example:disks
domus volume adopt san/lun1                         # its LUNs: lun0, lun1 ...
```

Disks are created, resized and deleted on the server, not by the cluster. *domus volume adopt* registers a disk with its current size, and *forget* unregisters it without changing anything on
the server. After a resize, forget the volume and adopt it again. These volumes are raw, and can be exported or cloned to other pools. They do not support snapshots.

An NBD server must list its exports, and allow several clients at once (_qemu-nbd --shared=0_), because a migrating guest has two. Each client must see the writes of all others;
one server process per disk ensures that. Exports whose names are not valid volume names are not shown.

If the NBD server fails, guests wait for a minute and then pause with an I/O error. They retry every 30 seconds, and resume when the server is back. They also retry after the server runs out of space.

For iSCSI, each node needs the package _qemu-block-extra_. A guest uses the initiator name _iqn.2008-11.org.linux-kvm:UUID_ on every node. The tools that inspect and copy disks use
_iqn.2008-11.org.linux-kvm_. LUNs are scanned from 0 until sixteen in a row are missing. If the target fails, guests wait until it is back.

If the server requires authentication, install the credentials on each node *before* you create the pool, in files that only root can read. The cluster does not distribute them, and the ledger does not store them:

```
install -d -m 700 /etc/domus/pools/san /etc/domus/pools/far
cd /etc/domus/pools/san                             # iSCSI with CHAP:
echo domus >user
(umask 077; read -rs secret; printf %s "$secret" >password)
cd /etc/domus/pools/far                             # NBD with TLS:
install -m 600 ~/ca-cert.pem ~/client-cert.pem ~/client-key.pem .
```

- *iscsi*: _user_ and _password_; the password has no trailing newline. Only the node authenticates (one-way CHAP), and the traffic is not encrypted.
- *nbd*: _ca-cert.pem_, plus _client-cert.pem_ and _client-key.pem_ if the server requires them. Alternatively use _keys.psk_, with a line USER:KEY from *psktool*(1) for the user _qemu_. All traffic is encrypted. The server's certificate must contain
  the name or address that the pool uses.

If the credentials directory exists, it must be complete and secure. If a file is missing, or a user other than root could read a secret or change anything, the node does not use the pool, and reports the file.
New files apply to guests that start or migrate afterwards.

Without authentication, any host that reaches the server can write to its disks. Use a dedicated network, or restrict the server to the nodes' addresses.

A write that was in flight when a guest's process exited could reach the server later, and overwrite newer data. The node therefore destroys the process's remaining connections before it
reports the exit. That needs _CONFIG_INET_DIAG_DESTROY_, which Debian's kernel has. Without it, the node waits until the connections close by themselves, which can take minutes; the agent's log names the server.

*These pools provide no I/O fencing.* Unmapping has no effect: a process that has a disk open keeps it. Only the tickets, and after the loss of a node
the proof that it is off, prevent two nodes from writing to one disk.

# SEE ALSO

*domus*(8), *domus-storage*(7)
