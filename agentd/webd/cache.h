/* SPDX-License-Identifier: Apache-2.0
 * Equal reads share one request to the agent. A reply serves one credential, at one ledger index,
 * for a second at most; then the agent checks the credential and its majority again. No call blocks. */
#ifndef DOMUS_WEBD_CACHE_H
#define DOMUS_WEBD_CACHE_H

#include "agent.h"

struct cache;
struct cache_entry;

/* One who waits for a reply. Zero is idle; it must not move otherwise. */
struct cache_reader {
	reply_fn *done;
	void *ctx;
	struct cache_entry *entry;
};

struct cache *cache_new(struct agent *agent, const struct env *env);
void cache_free(struct cache *c); /* all readers must be gone */

/* As agent_call, but the reader's `done` may be called at once. It must not change the result. */
void cache_read(struct cache *c, const struct caller *caller, enum method method, json_t *params,
		struct cache_reader *reader);
/* Accepts an idle one. */
void cache_leave(struct cache_reader *reader);

#endif
