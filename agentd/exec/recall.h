/* SPDX-License-Identifier: Apache-2.0
 * Keeps running guests' files free of NFS delegations. Private to agentd/exec.
 *
 * A server that has delegated a file to a node lets no other node open it for writing until the
 * holder answers, or its lease expires. So a failover would wait for 90 s. A client cannot decline
 * or return every delegation, but another client can have it recalled while its holder lives. */
#ifndef DOMUS_EXEC_RECALL_H
#define DOMUS_EXEC_RECALL_H

#include "base/env.h"

struct exec;

/* All zero before the first sync. */
struct recalls {
	struct env_timer *soon;  /* armed after a change of the model */
	struct env_timer *round; /* armed from the first pass on */
	uint64_t seen;    /* the model's index at the last pass; 0: the next takes all guests */
	unsigned running; /* calls of the storage */
};

/* With each sync. Does not block. */
void recall_follow(struct exec *x);
/* After the storage has forgotten what is under way. */
void recall_free(struct exec *x);

#endif
