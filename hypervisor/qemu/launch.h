/* SPDX-License-Identifier: Apache-2.0
 * What the driver and its launcher agree on:
 *
 *	domus-launch HOME MONITOR CGROUP WEIGHT QEMU [ARGUMENT...]
 *
 * starts QEMU in a session of its own and in the folder HOME, and ends with 0 once QEMU answers at the
 * socket MONITOR. Otherwise it prints QEMU's words. CGROUP is a folder to make and to join, or "". */
#ifndef DOMUS_QEMU_LAUNCH_H
#define DOMUS_QEMU_LAUNCH_H

enum { LAUNCH_HOME = 1, LAUNCH_MONITOR, LAUNCH_CGROUP, LAUNCH_WEIGHT, LAUNCH_QEMU };

/* User and group of a QEMU. No two processes have one pid, and neither Debian nor systemd gives these numbers away. */
#define LAUNCH_USER(pid) (1900000000u + (unsigned)(pid))

/* QEMU's standard error is a file in memory of this size: a guest can make QEMU complain without end. */
#define LAUNCH_WORDS_MAX 16384

#endif
