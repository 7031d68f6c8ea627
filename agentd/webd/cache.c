/* SPDX-License-Identifier: Apache-2.0
 * An entry is stamped before its request is sent, so it never hides a write that a client has seen. */
#include "cache.h"

#include "base/jsonr.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/vec.h"

#define FRESH_US  US_PER_S
#define BYTES_MAX ((size_t)2 << 20) /* of the replies' texts; parsed they take ten times as much */

/* It lives while it is listed, or has readers. */
struct cache_entry {
	struct cache *cache;
	char *key; /* NULL: it is not listed any more */
	struct stamp stamp;
	struct mono asked;
	struct env_timer *expiry;
	struct agent_call *call;
	json_t *reply;
	size_t bytes;
	VEC(struct cache_reader *) readers;
	bool is_delivering;
};

struct cache {
	struct agent *agent;
	struct env env;
	struct map *entries;
	size_t bytes;
};

static void free_if_unused(struct cache_entry *e)
{
	if (e->key || e->readers.n || e->is_delivering)
		return;
	e->cache->bytes -= e->bytes;
	agent_call_end(e->call);
	json_decref(e->reply);
	vec_free(&e->readers);
	free(e);
}

static void unlist(void *ctx)
{
	struct cache_entry *e = ctx;

	if (e->key)
		map_remove(e->cache->entries, e->key);
	mem_freep(&e->key);
	env_cancel(&e->cache->env, &e->expiry);
	free_if_unused(e);
}

static void deliver(void *ctx, json_t *reply)
{
	struct cache_entry *e = ctx;

	agent_call_end(TAKE_PTR(e->call));
	e->reply = json_incref(reply);
	e->bytes = jsonr_u64(reply, "bytes");
	e->cache->bytes += e->bytes;
	e->is_delivering = true;
	if (!e->bytes || e->cache->bytes > BYTES_MAX)
		unlist(e);
	while (e->readers.n) {
		struct cache_reader *reader = e->readers.v[0];

		cache_leave(reader);
		reader->done(reader->ctx, reply);
	}
	e->is_delivering = false;
	free_if_unused(e);
}

static bool is_fresh(const struct cache *c, const struct cache_entry *e)
{
	const struct stamp now = agent_stamp(c->agent);

	return e->stamp.index == now.index && e->stamp.current == now.current &&
	       mono_diff_us(env_now(&c->env), e->asked) < FRESH_US;
}

static struct cache_entry *add(struct cache *c, const char *key)
{
	struct cache_entry *e = mem_new(struct cache_entry);

	if (map_get(c->entries, key))
		unlist(map_get(c->entries, key));
	*e = (struct cache_entry){ c, mem_strdup(key), agent_stamp(c->agent),
				   .asked = env_now(&c->env) };
	map_put(c->entries, key, e);
	env_timer(&c->env, &e->expiry, FRESH_US, unlist, e);
	return e;
}

/* The key has the address, so that a credential's use from a new one reaches the audit log. */
void cache_read(struct cache *c, const struct caller *caller, enum method method, json_t *params,
		struct cache_reader *reader)
{
	_cleanup_(mem_freep) char *text = json_dumps(params, JSON_COMPACT);
	json_auto_t *taken = params, *reply = NULL;
	_cleanup_(buf_free) struct buf key = { 0 };
	struct cache_entry *e;

	buf_printf(&key, "%s %s %d %s", caller->address, caller->token, method, text ?: "{}");
	e = map_get(c->entries, key.data);
	if (!e || !is_fresh(c, e)) {
		e = add(c, key.data);
		e->call = agent_call(c->agent, caller, method, TAKE_PTR(taken), deliver, e);
	}
	reply = json_incref(e->reply);
	if (reply) {
		reader->done(reader->ctx, reply);
		return;
	}
	reader->entry = e;
	vec_push(&e->readers, reader);
}

void cache_leave(struct cache_reader *reader)
{
	struct cache_entry *e = TAKE_PTR(reader->entry);

	if (!e)
		return;
	vec_drop(&e->readers, reader);
	free_if_unused(e);
}

struct cache *cache_new(struct agent *agent, const struct env *env)
{
	return mem_dup(&(struct cache){ agent, *env, map_new(NULL), 0 }, sizeof(struct cache));
}

void cache_free(struct cache *c)
{
	while (map_count(c->entries))
		unlist(map_first(c->entries));
	map_free(c->entries);
	free(c);
}
