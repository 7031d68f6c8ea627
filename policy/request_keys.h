/* SPDX-License-Identifier: Apache-2.0
 * Idempotency keys: the ledger remembers the requests that had one, so each is applied once. Pure. */
#ifndef DOMUS_POLICY_REQUEST_KEYS_H
#define DOMUS_POLICY_REQUEST_KEYS_H

#include "policy/command.h"

/* A key is kept so long, unless MODEL_KEYS_MAX newer ones come first. */
#define REQUEST_KEY_US (US_PER_S * 24 * 3600)

/* The applied request that had @key, unless that has expired at @now_us. Valid until the next command. */
const struct request_key *request_key_find(const struct model *m, const struct id *key,
					   int64_t now_us);

/* Before @c is applied: 0, also without a key; -EALREADY if its key is taken. */
int request_key_check(const struct model *m, const struct command *c, struct err *ret_err);
/* After @c was applied. A refused command has changed nothing, and leaves its key free. */
void request_key_keep(struct model *m, const struct command *c);

#endif
