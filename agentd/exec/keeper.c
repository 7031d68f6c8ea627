/* SPDX-License-Identifier: Apache-2.0
 * Keeps this node's copies of replicated volumes up, and tells the ledger what DRBD knows of them
 * (rules R1 to R4 of docs/safety.md). */
#include "exec_priv.h"

#include "policy/copies.h"
#include "storage/drbd.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LOOK_US  (250 * US_PER_MS)
#define AGAIN_US (5 * US_PER_S) /* between two tries to bring a device up */

/* One device. The record stays for the next volume with its port. */
struct kept {
	struct exec *x;
	bool tending, reporting;
	struct mono tend_next;
	struct drbd_plea plea;      /* that the report under way answers; "": none */
	char trouble[ERR_TEXT_MAX]; /* the last one that was logged */
};

struct storage_copy keeper_copy(const struct exec *x, const struct volume *v)
{
	const struct pool *p = copies_pool(x->conf.model, v);
	struct storage_copy copy = { 0 };
	struct id cluster = { 0 };
	char text[ID_TEXT_SIZE];

	if (!p)
		return copy;
	copy.port = v->copies.port;
	copy.size = v->size;
	copy.stale = !copies_is_good(p, v, x->node);
	x->conf.events->cluster(x->conf.ctx, &cluster);
	snprintf(copy.label, sizeof(copy.label), "%u.%.8s.%" PRIu64, x->node,
		 id_text(&cluster, text), v->copies.made);
	return copy;
}

/* Both nodes must choose the same link of the ring, whichever links work now. */
static void choose_link(const struct exec *x, const struct pool *p, struct storage_link *link)
{
	struct hosts own, peer;
	const struct hosts *first = x->node == p->holders.first ? &own : &peer;
	size_t best = 0;

	x->conf.events->hosts(x->conf.ctx, x->node, copies_peer(p, x->node), &own);
	x->conf.events->hosts(x->conf.ctx, copies_peer(p, x->node), x->node, &peer);
	for (size_t i = 1; i < first->n; i++)
		if (strverscmp(first->v[i], first->v[best]) < 0)
			best = i;
	STRCPY(link->own, own.v[best]);
	STRCPY(link->peer, peer.v[best]);
}

static void tended(void *ctx, const struct err *err)
{
	struct kept *k = ctx;

	k->tending = false;
	k->tend_next = mono_add(env_now(&k->x->conf.env), AGAIN_US);
	if (err->code && strcmp(k->trouble, err->text))
		exec_log(k->x, 4, "a copy does not come up: %s", err->text);
	STRCPY(k->trouble, err->code ? err->text : "");
}

static bool needs_tending(const struct drbd_state *s, bool stale)
{
	return !s->seeks ||
	       (stale && (s->own == DRBD_FAILED || (!s->connected && (s->primary || s->held))));
}

static void tend(struct kept *k, const struct pool *p, const struct volume *v)
{
	struct storage_work w = { .op = STORAGE_TEND, .in_use = true, .size = v->size };

	if (k->tending || mono_diff_us(env_now(&k->x->conf.env), k->tend_next) < 0)
		return;
	STRCPY(w.volume, v->name);
	w.copy = keeper_copy(k->x, v);
	choose_link(k->x, p, &w.link);
	snprintf(w.link.secret, sizeof(w.link.secret), "%s%" PRIu64, p->holders.secret,
		 v->copies.made);
	k->tending = storage_work(k->x->conf.storage, v->pool, &w, NULL, tended, k, NULL) == 0;
}

static void reported(void *ctx, const struct err *err, uint64_t index)
{
	struct kept *k = ctx;

	(void)index;
	k->reporting = false;
	if (!err->code && k->plea.name[0])
		drbd_plea_grant(&k->plea);
}

static bool is_bad(enum drbd_disk disk)
{
	return disk == DRBD_FAILED || disk == DRBD_BEHIND;
}

/* A plea gets a commit of its own even if the copy is stale already: a report that it is good may be on its way. */
static void report(struct kept *k, const struct volume *v, uint32_t peer,
		   const struct drbd_state *s)
{
	struct command c = { .kind = CMD_COPY_STALE, .node = peer, .epoch = v->copies.turn };
	struct exec *x = k->x;
	struct err err;

	k->plea.name[0] = '\0';
	if (!s->connected && s->own >= DRBD_WHOLE && drbd_plea_find(v->copies.port, &k->plea))
		c.epoch = 0;
	else if (v->copies.stale == peer && s->equal)
		c.kind = CMD_COPY_GOOD;
	else if (!v->copies.stale && is_bad(s->own))
		c.node = x->node;
	else if (v->copies.stale || s->own != DRBD_CURRENT || !is_bad(s->peer))
		return;
	STRCPY(c.pool, v->pool);
	STRCPY(c.name, v->name);
	if (copies_check_report(x->conf.model, &c, NULL) == 0)
		k->reporting = x->conf.events->order(x->conf.ctx, &c, reported, k, &err) == 0;
}

static void keep(struct exec *x, const struct volume *v, const char *devices)
{
	const struct pool *p = copies_pool(x->conf.model, v);
	const struct drbd_state s = drbd_state_in(devices, v->copies.port);
	struct kept *k = map_get_u64(x->kept, v->copies.port);

	if (!p || !copies_peer(p, x->node))
		return;
	if (!k) {
		k = mem_new(struct kept);
		k->x = x;
		map_put_u64(x->kept, v->copies.port, k);
	}
	if (!k->reporting)
		report(k, v, copies_peer(p, x->node), &s);
	if (needs_tending(&s, v->copies.stale == x->node))
		tend(k, p, v);
}

static bool is_holder(const struct exec *x)
{
	struct map_iter it = { 0 };
	const struct pool *p;

	while ((p = map_next(x->conf.model->pools, &it)))
		if (copies_peer(p, x->node))
			return true;
	return false;
}

/* The model does not change during a look, so each report bears the turn from before the kernel was read. */
static void look(void *ctx)
{
	_cleanup_(buf_free) struct buf devices = { 0 };
	struct map_iter it = { 0 };
	struct exec *x = ctx;
	const struct volume *v;

	if (!is_holder(x))
		return;
	env_timer(&x->conf.env, &x->keeper_timer, LOOK_US, look, x);
	if (!exec_may_run(x))
		return;
	drbd_read(&devices);
	while ((v = map_next(x->conf.model->volumes, &it)))
		if (v->copies.port && v->state == VOLUME_READY)
			keep(x, v, buf_cstr(&devices));
}

void keeper_watch(struct exec *x)
{
	if (!x->keeper_timer)
		look(x);
}
