/* SPDX-License-Identifier: Apache-2.0
 * Keeps this node's copies of replicated volumes up, and tells the ledger what DRBD knows of them
 * (rules R1 to R5 of docs/safety.md). */
#include "exec/copy_report.h"
#include "exec_priv.h"

#include "base/hosts.h"
#include "policy/copies.h"
#include "storage/drbd.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LOOK_US  (250 * US_PER_MS)
#define AGAIN_US (5 * US_PER_S) /* between two tries to bring a device up */
#define TRIES    12             /* after so many failures the copy counts as stale */

/* One device. The record stays for the next volume with its port. */
struct kept {
	struct exec *x;
	bool tending, reporting;
	bool was_tended;           /* by this agent */
	struct storage_link named; /* the addresses that facts named then; no secret */
	struct mono tend_next;
	unsigned failures;          /* of tending, in a row */
	uint32_t resync_mib;        /* that it was last tended with while connected */
	struct drbd_plea plea;      /* that the report under way answers; "": none */
	char trouble[ERR_TEXT_MAX]; /* the last one that was logged */
};

/* The node's fact drbd_resync_mib; 0: it has none. */
static uint32_t resync_mib(const struct exec *x)
{
	const struct node *n = model_node(x->conf.model, x->node);
	const struct fact *f = n ? fact_find(&n->facts, "drbd_resync_mib") : NULL;

	if (!f || f->type != FACT_INTEGER || f->number < 1)
		return 0;
	return f->number > DRBD_RESYNC_MIB_MAX ? DRBD_RESYNC_MIB_MAX : (uint32_t)f->number;
}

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
	copy.resync_mib = resync_mib(x);
	copy.stale = !copies_is_good(p, v, x->node);
	x->conf.events->cluster(x->conf.ctx, &cluster);
	snprintf(copy.label, sizeof(copy.label), "%u.%.8s.%" PRIu64, x->node,
		 id_text(&cluster, text), v->copies.made);
	if (v->copies.adopted_on == x->node)
		STRCPY(copy.label, v->copies.label);
	return copy;
}

static const char *drbd_address(const struct exec *x, uint32_t node)
{
	const struct node *n = model_node(x->conf.model, node);
	const struct fact *f = n ? fact_find(&n->facts, "drbd_address") : NULL;

	return f && hosts_is_address(f->text) ? f->text : NULL;
}

/* Empty unless both holders have an address, so that one ledger entry moves both ends. */
static struct storage_link named_link(const struct exec *x, const struct pool *p)
{
	const char *own = drbd_address(x, x->node);
	const char *peer = drbd_address(x, copies_peer(p, x->node));
	struct storage_link link = { 0 };

	if (own && peer) {
		STRCPY(link.own, own);
		STRCPY(link.peer, peer);
	}
	return link;
}

/* Both nodes must choose the same link of the ring, whichever links work now. */
static void choose_ring_link(const struct exec *x, const struct pool *p, struct storage_link *link)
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
	k->failures = err->code ? k->failures + 1 : 0;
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

/* If the facts changed while no agent ran here, the peer has left the old addresses. */
static bool needs_other_link(const struct kept *k, const struct pool *p, const struct drbd_state *s)
{
	const struct storage_link named = named_link(k->x, p);

	return strcmp(named.own, k->named.own) != 0 || strcmp(named.peer, k->named.peer) != 0 ||
	       (!k->was_tended && !s->connected);
}

static void tend(struct kept *k, const struct pool *p, const struct volume *v,
		 const struct drbd_state *s)
{
	struct storage_work w = { .op = STORAGE_TEND, .in_use = true, .size = v->size };

	if (k->tending || mono_diff_us(env_now(&k->x->conf.env), k->tend_next) < 0)
		return;
	STRCPY(w.volume, v->name);
	w.copy = keeper_copy(k->x, v);
	if (s->connected)
		k->resync_mib = w.copy.resync_mib;
	k->was_tended = true;
	w.link = k->named = named_link(k->x, p);
	if (!w.link.own[0])
		choose_ring_link(k->x, p, &w.link);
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

static struct copy_view view_of(struct kept *k, const struct volume *v, uint32_t peer,
				const struct drbd_state *s)
{
	const struct node *n = model_node(k->x->conf.model, peer);
	struct copy_view view = {
		.drbd = *s,
		.pleads = !s->connected && drbd_plea_find(v->copies.port, &k->plea),
		.marked = drbd_failure_is_marked(v->copies.port),
		.stays_down = k->failures >= TRIES,
		.peer_online = n && node_online(n),
	};

	if (v->copies.stale)
		view.record = v->copies.stale == peer ? COPY_PEER_STALE : COPY_OWN_STALE;
	return view;
}

/* @s was read before the mark was seen, and the disk may have failed in between. */
static void unmark_if_equal(uint32_t port, const struct drbd_state *s)
{
	_cleanup_(buf_free) struct buf devices = { 0 };

	if (!s->equal || !drbd_failure_is_marked(port))
		return;
	drbd_read(&devices);
	if (drbd_state_in(buf_cstr(&devices), port).equal)
		drbd_failure_unmark(port);
}

/* A plea gets a commit of its own even if the copy is stale already: a report that it is good may be on its way. */
static void report(struct kept *k, const struct volume *v, uint32_t peer,
		   const struct drbd_state *s)
{
	struct command c = { .kind = CMD_COPY_STALE, .node = peer, .epoch = v->copies.turn };
	const struct copy_view view = view_of(k, v, peer, s);
	enum copy_report what = copy_report_for(&view);
	struct exec *x = k->x;
	struct err err;

	if (what == COPY_REPORT_NOTHING)
		return;
	if (what == COPY_REPORT_PLEA)
		c.epoch = 0;
	else
		k->plea.name[0] = '\0';
	if (what == COPY_REPORT_PEER_GOOD)
		c.kind = CMD_COPY_GOOD;
	if (what == COPY_REPORT_OWN_STALE)
		c.node = x->node;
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
	if (s.own != DRBD_UNKNOWN)
		k->failures = 0;
	unmark_if_equal(v->copies.port, &s);
	if (!k->reporting)
		report(k, v, copies_peer(p, x->node), &s);
	if (needs_tending(&s, v->copies.stale == x->node) || needs_other_link(k, p, &s) ||
	    (s.connected && k->resync_mib != resync_mib(x)))
		tend(k, p, v, &s);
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
