/* SPDX-License-Identifier: Apache-2.0
 * Learns about the guests of this node: from their guest agents, and from their frames. */
#include "inventory_priv.h"

#include "net/tap.h"
#include "policy/offer.h"
#include "policy/text.h"

#include <stdio.h>
#include <sys/param.h>

/* The pause between two questions doubles, since a guest's addresses change most after its boot. */
#define PAUSE_FIRST_S   2
#define PAUSE_USUAL_S   60
#define PAUSE_SILENT_S  600 /* the program that holds the port may be no guest agent */
#define PAUSE_BUSY_S    3
#define ASKS_PER_TICK   16
#define FRAMES_PER_TICK 1024

/* Invariant: it is not freed while it @asks. */
struct local_guest {
	struct inventory *inventory;
	char name[MODEL_NAME_MAX];
	char port_prefix[IF_NAMESIZE]; /* of its NICs' names on the host; "": it has no process */
	uint64_t epoch;
	unsigned seen_tick; /* the last one at which this node owned it */
	unsigned ask_tick, pause_s;
	bool asks, was_ready;
};

/* NULL if the guest has gone since, or has another process. */
static const struct guest *guest_of(const struct local_guest *l)
{
	const struct guest *g = model_guest(engine_model(l->inventory->conf.engine), l->name);

	return g && g->owner.node && g->owner.epoch == l->epoch ? g : NULL;
}

/* The use of file systems changes all the time, and waits for the next refresh. */
static bool is_news(const struct guest_info *old, const struct guest_info *info)
{
	return strcmp(old->hostname, info->hostname) != 0 || strcmp(old->os, info->os) != 0 ||
	       old->n_filesystems != info->n_filesystems || old->n_addresses != info->n_addresses ||
	       memcmp(old->addresses, info->addresses,
		      info->n_addresses * sizeof(*info->addresses)) != 0;
}

static void set_told(struct inventory *inv, const struct guest *g, const struct guest_info *info,
		     int64_t time_us)
{
	struct entry e;
	bool news;

	inventory_get(inv, g, &e);
	news = is_news(&e.told, info);
	e.told = *info;
	e.told_us = time_us;
	inventory_put(inv, &e, news);
}

/* While a backup has frozen its file systems, the agent refuses all questions. */
static bool says_anything(const struct guest_info *info)
{
	return info->hostname[0] || info->os[0] || info->n_addresses || info->n_filesystems;
}

static void answered(void *ctx, const struct visit_result *result)
{
	struct local_guest *l = ctx;
	struct inventory *inv = l->inventory;
	const struct guest *g = guest_of(l);

	l->asks = false;
	if (result->err.code == -EBUSY)
		return;
	l->pause_s = MIN(MAX(2 * l->pause_s, PAUSE_FIRST_S),
			 result->err.code ? PAUSE_SILENT_S : PAUSE_USUAL_S);
	l->ask_tick = inv->ticks + l->pause_s;
	if (g && g->ready && !result->err.code && says_anything(result->info))
		set_told(inv, g, result->info, inv->status.clock_us);
}

/* A backup needs the port, which serves one program at a time. */
static bool may_ask(const struct local_guest *l, const struct guest *g)
{
	return g->ready && g->state == GUEST_RUNNING && !g->operation &&
	       !(g->backups && g->backups->wanted) && !l->asks &&
	       l->ask_tick <= l->inventory->ticks;
}

static void ask(struct local_guest *l)
{
	const struct visit visit = { .kind = VISIT_INFO, .done = answered, .ctx = l };

	l->ask_tick = l->inventory->ticks + PAUSE_BUSY_S;
	l->asks = engine_visit(l->inventory->conf.engine, l->name, &visit, NULL) == 0;
}

/* Xen names a NIC by its domain's id, which changes with each boot. */
static void name_ports(struct local_guest *l, const struct guest *g, bool xen)
{
	struct domain_info domain;

	if (!xen) {
		qemu_tap_name(&g->uuid, 0, l->port_prefix);
		l->port_prefix[strlen(l->port_prefix) - 1] = '\0';
	} else if (engine_domain(l->inventory->conf.engine, g->name, &domain) == 0) {
		snprintf(l->port_prefix, sizeof(l->port_prefix), "vif%d.", domain.pid);
	} else {
		l->port_prefix[0] = '\0';
	}
}

/* What an agent has told ends with it: the guest may be rebooting into another system. */
static void follow_agent(struct local_guest *l, const struct guest *g)
{
	if (l->was_ready && !g->ready)
		set_told(l->inventory, g, &(struct guest_info){ 0 }, 0);
	if (l->was_ready != g->ready) {
		l->pause_s = 0;
		l->ask_tick = MIN(l->ask_tick, l->inventory->ticks + PAUSE_FIRST_S);
	}
	l->was_ready = g->ready;
}

/* NULL while the answer of an earlier process is awaited. */
static struct local_guest *local_of(struct inventory *inv, const struct guest *g)
{
	struct local_guest *l = map_get(inv->locals, g->name);

	if (l && l->epoch == g->owner.epoch)
		return l;
	if (l && l->asks)
		return NULL;
	l = mem_dup(&(struct local_guest){ .inventory = inv, .epoch = g->owner.epoch }, sizeof(*l));
	STRCPY(l->name, g->name);
	map_put(inv->locals, g->name, l);
	return l;
}

static void follow_guests(struct inventory *inv)
{
	const struct model *m = engine_model(inv->conf.engine);
	const struct node *n = model_node(m, inv->status.node);
	bool xen = n && offer_has(&n->offers, OFFER_XEN);
	struct map_iter it = { 0 };
	const struct guest *g;
	unsigned asked = 0;

	while (n && (g = map_next(m->guests, &it))) {
		struct local_guest *l = g->owner.node == n->id ? local_of(inv, g) : NULL;

		if (!l)
			continue;
		l->seen_tick = inv->ticks;
		name_ports(l, g, xen);
		follow_agent(l, g);
		if (may_ask(l, g) && asked++ < ASKS_PER_TICK)
			ask(l);
	}
}

static void forget_departed(struct inventory *inv)
{
	struct map_iter it = { 0 };
	const struct local_guest *l;

	while ((l = map_next(inv->locals, &it)))
		if (l->seen_tick != inv->ticks && !l->asks)
			map_remove(inv->locals, SAY(l->name));
}

/* By the interface, which a guest cannot forge; it can forge another's MAC address. */
static const struct guest *guest_behind(const struct inventory *inv, const char *interface)
{
	struct map_iter it = { 0 };
	const struct local_guest *l;

	while (*interface && (l = map_next(inv->locals, &it)))
		if (l->port_prefix[0] &&
		    !strncmp(interface, l->port_prefix, strlen(l->port_prefix)))
			return guest_of(l);
	return NULL;
}

static void see(struct inventory *inv, const struct sighting *s)
{
	const struct guest *g = guest_behind(inv, s->interface);
	struct entry e;

	if (!g)
		return;
	inventory_get(inv, g, &e);
	inventory_put(inv, &e, entry_see(&e, g, &s->address, inv->status.clock_us));
}

void inventory_gather(struct inventory *inv)
{
	struct sniffer *sniffer = inv->conf.sniffer;
	struct sighting s;

	follow_guests(inv);
	forget_departed(inv);
	for (int i = 0; i < FRAMES_PER_TICK && sniffer->next(sniffer, &s); i++)
		see(inv, &s);
}
