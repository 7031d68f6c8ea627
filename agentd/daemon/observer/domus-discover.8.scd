domus-discover(8)

; SPDX-License-Identifier: Apache-2.0

# NAME

domus-discover - the hosts' hardware and software, and what is not under Domus

# SYNOPSIS

*domus discover* [*on*|*off*]

The agent runs the program *domus-discover* for both.

# WHAT IS NOT UNDER DOMUS

*domus discover* asks each node, changes nothing, and prints the command that brings each thing in:

- guests in _/etc/libvirt_, _/etc/xen_ and _/etc/pve_, unless Domus has one of that name. Shut such a guest down and turn its autostart off first; see *domus-formats*(7);
- images in those managers' default directories that none of their guests names;
- volume groups that are no pool. The host's own is among them; see *domus-lvm*(7) before you use it;
- bridges without a network (*domus-network*(7)).

# FACTS

After *domus discover on* each node reports these facts every hour, and whenever you repeat the command. *node show* prints them. Rules and jobs select by them, as in nodes='where pending_updates > 0'.

```
cpu_model  cpu_sockets  cpu_cores  cpu_threads  numa_nodes  memory_mib
nic_count   nic_list (NAME:MBIT)        nic_mbit (the fastest)
disk_count  disk_list (NAME:SIZE:TYPE)  disk_gib (the sum)
gpu_count   gpu_list (VENDOR:DEVICE)
vendor  product  serial  kernel  os  pending_updates  reboot_required
```

Updates are counted by the package lists that the host has. Under Xen, CPUs and memory are those of dom0. A fact that you set with *node set* takes precedence, and only yours are exported. After *discover off* the last facts stay.

# A SITE'S OWN FACTS

Up to 16 executables in _/etc/domus/facts.d_ (below the agent's *--secrets-dir*) run as root, and print lines of _NAME_=_VALUE_, with values as for *node set*. Only root may be able to write them and the directory. Each has 10 seconds and 4,096 bytes. Discovery fills a node up to 56 facts.

A program that fails keeps its last facts, so that no rule moves guests for it. *domus discover* and the event *node.discovery-failed* name it. Delete a program to remove its facts.

# SEE ALSO

*domus*(8), *domus-rules*(5), *domus-job*(7)
