/* SPDX-License-Identifier: Apache-2.0
 * What the driver and the relays of a migration agree on:
 *
 *	domus-relay source|target CGROUP		the memory: a connection, and a socket to QEMU
 *	domus-relay disks CGROUP HOST PORT	the source's disks: a hidden socket and its handle
 *	domus-relay disks CGROUP		the target's: a listener, and the handle of QEMU's server
 *
 * reads the key from its standard input, prints the relay's pid, and leaves it running. So a
 * migration survives a restart of the agent. CGROUP is a directory to join, or "". */
#ifndef DOMUS_HYPERVISOR_QEMU_RELAY_H
#define DOMUS_HYPERVISOR_QEMU_RELAY_H

enum { RELAY_FD_NETWORK = 3, RELAY_FD_QEMU, RELAY_FD_PIDFD };

#endif
