/* SPDX-License-Identifier: Apache-2.0
 * The list of idempotency keys, the oldest first. */
#include "policy/request_keys.h"

static bool has_expired(const struct request_key *k, int64_t now_us)
{
	return now_us - k->time_us > REQUEST_KEY_US;
}

const struct request_key *request_key_find(const struct model *m, const struct id *key,
					   int64_t now_us)
{
	if (id_is_none(key))
		return NULL;
	for (size_t i = m->keys.n; i-- > 0 && !has_expired(&m->keys.v[i], now_us);)
		if (id_equal(&m->keys.v[i].key, key))
			return &m->keys.v[i];
	return NULL;
}

int request_key_check(const struct model *m, const struct command *c, struct err *ret_err)
{
	if (request_key_find(m, &c->key, m->time_us))
		return err_set(ret_err, -EALREADY,
			       "an earlier request had the same idempotency key");
	return 0;
}

void request_key_keep(struct model *m, const struct command *c)
{
	struct request_key k = {
		.key = c->key, .sum = c->key_sum, .index = m->index, .time_us = m->time_us
	};

	if (id_is_none(&c->key))
		return;
	STRCPY(k.name, c->name);
	while (m->keys.n == MODEL_KEYS_MAX || (m->keys.n && has_expired(m->keys.v, m->time_us)))
		vec_remove(&m->keys, 0);
	vec_push(&m->keys, k);
}
