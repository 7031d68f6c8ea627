/* SPDX-License-Identifier: Apache-2.0
 * Sums of the replicated state, taken by all nodes at the same entries, for the ledger to compare (rule L13).
 *
 * A sum costs a walk over the whole state, in which the loop stands still: 4 ms for each thousand guests, a fifth of them for
 * SHA-256. So it is taken as rarely as a snapshot; at each OPEN, so that the nodes of a new view know that they begin with the same; and
 * when somebody asks (CMD_CHECKPOINT). */
#include "engine/engine_priv.h"

#include <openssl/evp.h>
#include <string.h>

#define SUM_EACH LEDGER_LOG_ENTRIES

static bool is_checkpoint(const struct ledger_entry *entry)
{
	return entry->kind == ENTRY_COMMAND && command_kind_of(entry->data, entry->len) == CMD_CHECKPOINT;
}

static bool due(const struct engine *e, const struct ledger_entry *entry)
{
	return ledger_digest_wanted(e->ledger, entry->term) &&
	       (entry->kind == ENTRY_OPEN || entry->index % SUM_EACH == 0 || is_checkpoint(entry));
}

/* The first half of a SHA-256 of the state's bytes. */
static bool sum_up(const struct state *s, struct id *ret)
{
	unsigned char sum[EVP_MAX_MD_SIZE];
	struct buf bytes = { 0 };
	bool well;

	state_out(s, &bytes);
	well = EVP_Digest(bytes.data, bytes.len, sum, NULL, EVP_sha256(), NULL) == 1;
	buf_free(&bytes);
	memcpy(ret->b, sum, sizeof(ret->b));
	return well;
}

void compare_on_applied(struct engine *e, const struct ledger_entry *entry)
{
	struct ledger_digest d = { .index = entry->index };

	if (due(e, entry) && sum_up(e->state, &d.sum))
		vec_push(&e->digests, d);
}

void compare_hand_over(struct engine *e)
{
	const struct ledger_digest *d;

	vec_each(d, &e->digests)
		ledger_digest(e->ledger, d);
	vec_clear(&e->digests);
}

/* A replica that took the others' state says so by having all compare again. */
void compare_turn(struct engine *e, bool current)
{
	struct command c = { .kind = CMD_CHECKPOINT };
	struct ledger_status s;
	struct err err;

	if (!e->ledger)
		return;
	ledger_status(e->ledger, env_now(&e->parts.env), &s);
	if (s.differs)
		e->compare = true;
	else if (e->compare && current)
		e->compare = !engine_propose(e, &c, &err).node;
}

enum ledger_verdict engine_compared(const struct engine *e, uint32_t node, uint64_t index, struct id *ret_sum)
{
	return e->ledger ? ledger_compared(e->ledger, node, index, ret_sum) : LEDGER_NO_ANSWER;
}
