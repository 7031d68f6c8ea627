/* SPDX-License-Identifier: Apache-2.0
 * Keeps the entries of all guests, and exchanges them with the other nodes. */
#include "inventory_priv.h"

#include <stdlib.h>

#define TICK_US       US_PER_S /* also bounds how often a guest can cause a message */
#define REFRESH_TICKS 60       /* all entries are sent, since a message may be lost */
#define MESSAGE_BYTES ((size_t)16 * 1024)

/* As bytes, which are a tenth of a struct entry. */
struct stored {
	bool is_news;
	size_t len;
	char bytes[];
};

static const struct guest *guest_named(const struct inventory *inv, const char *name)
{
	return model_guest(engine_model(inv->conf.engine), name);
}

static bool find(const struct inventory *inv, const struct guest *g, struct entry *ret)
{
	const struct stored *s = map_get(inv->entries, g->name);

	return s && entry_in(s->bytes, s->len, ret) && entry_describes(ret, g);
}

void inventory_get(const struct inventory *inv, const struct guest *g, struct entry *ret)
{
	if (!find(inv, g, ret))
		*ret = (struct entry){ .uuid = g->uuid };
	STRCPY(ret->guest, g->name);
	ret->epoch = g->owner.epoch;
}

void inventory_put(struct inventory *inv, const struct entry *e, bool is_news)
{
	const struct stored *old = map_get(inv->entries, e->guest);
	_cleanup_(buf_free) struct buf bytes = { 0 };
	struct stored *s;

	entry_out(e, &bytes);
	s = mem_alloc0(sizeof(*s) + bytes.len);
	s->is_news = is_news || (old && old->is_news);
	s->len = bytes.len;
	memcpy(s->bytes, bytes.data, bytes.len);
	map_put(inv->entries, e->guest, s);
}

void inventory_json(const struct inventory *inv, const struct guest *g, struct jsonw *j)
{
	struct entry e;

	if (find(inv, g, &e) && (e.told_us || e.n_seen))
		entry_json(&e, g, j);
	else
		jsonw_null(j);
}

/* The owner's word counts. Another node's only fills a gap: it gives a restarted owner its entries back. */
static void take_entry(struct inventory *inv, uint32_t node, const struct entry *e)
{
	const struct guest *g = guest_named(inv, e->guest);
	struct entry known;

	if (g && (g->owner.node == node || (entry_describes(e, g) && !find(inv, g, &known))))
		inventory_put(inv, e, false);
}

static void on_records(struct inventory *inv, uint32_t node, struct wire *w)
{
	while (wire_left(w)) {
		size_t len = 0;
		const void *bytes = wire_bytes(w, ENTRY_BYTES_MAX, &len);
		struct entry e;

		if (w->failed || !entry_in(bytes, len, &e))
			return;
		take_entry(inv, node, &e);
	}
}

static void on_message(void *ctx, uint32_t node, const void *data, size_t len)
{
	struct wire w = wire_reader(data, len);
	uint8_t kind = wire_u8(&w);
	struct inventory *inv = ctx;

	if (kind == SIDE_INFO_RECORDS) {
		on_records(inv, node, &w);
	} else if (kind == SIDE_INFO_HELLO) {
		vec_drop(&inv->greeters, node);
		vec_push(&inv->greeters, node);
	}
}

static void send_message(struct inventory *inv, struct buf *message)
{
	if (message->len)
		inv->conf.side->send(inv->conf.side, message->data, message->len);
	buf_clear(message);
}

static void add_to_message(struct inventory *inv, struct stored *s, struct buf *message)
{
	if (!message->len)
		wire_put_u8(message, SIDE_INFO_RECORDS);
	wire_put_bytes(message, s->bytes, s->len);
	s->is_news = false;
	if (message->len >= MESSAGE_BYTES)
		send_message(inv, message);
}

static bool is_wanted(const struct inventory *inv, const struct guest *g, bool all_own)
{
	for (size_t i = 0; i < inv->greeters.n; i++)
		if (g->owner.node == inv->greeters.v[i])
			return true;
	return all_own && g->owner.node == inv->status.node;
}

/* An entry from an epoch that the model has not reached yet stays. */
static void send_and_prune(struct inventory *inv)
{
	bool all_own = inv->greeters.n || inv->ticks % REFRESH_TICKS == 0;
	_cleanup_(buf_free) struct buf message = { 0 };
	struct map_iter it = { 0 };
	struct stored *s;
	struct entry e;

	while ((s = map_next(inv->entries, &it))) {
		const struct guest *g;

		if (!s->is_news && !all_own)
			continue;
		entry_in(s->bytes, s->len, &e);
		g = guest_named(inv, e.guest);
		if (!entry_describes(&e, g) && e.epoch <= engine_model(inv->conf.engine)->index)
			map_remove(inv->entries, e.guest);
		else if (g && (s->is_news || is_wanted(inv, g, all_own)))
			add_to_message(inv, s, &message);
	}
	send_message(inv, &message);
	vec_clear(&inv->greeters);
}

static void tick(void *ctx)
{
	const uint8_t hello = SIDE_INFO_HELLO;
	struct inventory *inv = ctx;

	env_timer(&inv->conf.env, &inv->timer, TICK_US, tick, inv);
	engine_status(inv->conf.engine, &inv->status);
	inv->ticks++;
	inv->greeted =
		inv->status.current &&
		(inv->greeted || inv->conf.side->send(inv->conf.side, &hello, sizeof(hello)));
	inventory_gather(inv);
	send_and_prune(inv);
}

struct inventory *inventory_new(const struct inventory_conf *conf)
{
	struct inventory *inv = mem_new(struct inventory);

	inv->conf = *conf;
	inv->entries = map_new(free);
	inv->locals = map_new(free);
	conf->side->message = on_message;
	conf->side->ctx = inv;
	env_timer(&conf->env, &inv->timer, TICK_US, tick, inv);
	return inv;
}

void inventory_free(struct inventory *inv)
{
	if (!inv)
		return;
	inv->conf.side->message = NULL;
	env_cancel(&inv->conf.env, &inv->timer);
	map_free(inv->entries);
	map_free(inv->locals);
	vec_free(&inv->greeters);
	free(inv);
}
