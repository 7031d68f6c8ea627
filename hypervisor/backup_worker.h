/* SPDX-License-Identifier: Apache-2.0
 * A keeper is one run of the program that writes backups and saved memory (hypervisor/qemu/backup):
 *
 *	domus-keep STEM <ORDER
 *
 * STEM begins the names of the sockets of the guest's process, and is "" for a stopped guest. ORDER is JSON, made by agentd/exec.
 * The keeper prints its result and ends with 0, or prints why it failed. When the pipe KEEPER_LINE closes, it clears up and ends.
 * With "if_unreadable" the disks are snapshots that may break; then that text is the reason.
 * The order {"sweep":true} only clears up after a keeper that was killed, and ends with 1.
 * With KEEPER_HOLD it freezes the guest's file systems, prints a line, and thaws them when the pipe closes. It prints nothing for a guest
 * that does not freeze, and fails only if a thaw is not confirmed. */
#ifndef DOMUS_HYPERVISOR_BACKUP_WORKER_H
#define DOMUS_HYPERVISOR_BACKUP_WORKER_H

#include "base/err.h"

#define KEEPER_LINE 3
#define KEEPER_HOLD "{\"freeze\":true,\"hold\":true}"

struct keeper;
/* Called once, from the loop, unless the driver is freed first. The keeper is invalid from then on. */
typedef void keeper_done_fn(void *ctx, const struct err *err, const char *result);

#endif
