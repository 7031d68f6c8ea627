/* SPDX-License-Identifier: Apache-2.0
 * Guests that run here without image locks. Private to agentd/exec. */
#ifndef DOMUS_EXEC_RELOCK_H
#define DOMUS_EXEC_RELOCK_H

struct exec;

/* With each sync: tells the ledger of them, and has the driver try to take the locks. Does not block. */
void relock_follow(struct exec *x);

#endif
