/* SPDX-License-Identifier: Apache-2.0
 * Keeps a guest's record of the CPU and the hypervisor that its process really has. */
#include "cpu.h"

#include "apply_priv.h"
#include "policy/cpu_flags.h"
#include "policy/live.h"
#include "policy/offer.h"

#include <string.h>

static void add_all(offers *list, const offers *more)
{
	const struct offered *o;

	vec_each(o, more)
		offer_add(list, o->word);
}

static void drop_lacking(struct model *m, struct guest *g, const struct node *n)
{
	_cleanup_(buf_free) struct buf flags = { 0 };
	size_t before = g->dropped.n;
	const struct offered *o;
	struct notice what;

	cpu_flags_lacking(m, g, n, &g->dropped);
	if (g->dropped.n == before)
		return;
	vec_each(o, &g->dropped)
		buf_str(&flags, SAY(flags.len ? " " : "", strchr(o->word, ':') + 1));
	what = NOTICE(GUEST_CPU_FLAGS_DROPPED, g->name, n->name, buf_cstr(&flags));
	event_add(m, g->name, what);
	alert_raise_notice(m, ALERT_CPU_FLAGS, g->name, what);
}

void cpu_granted(struct model *m, struct guest *g)
{
	if (g->loading)
		add_all(&g->dropped, &g->loading->dropped);
	else
		drop_lacking(m, g, model_node(m, g->owner.node));
}

void cpu_released(struct guest *g)
{
	vec_free(&g->dropped);
	g->hypervisor[0] = '\0';
}

void cpu_saved(const struct model *m, const struct guest *g, struct memory *s)
{
	if (m->level < LIVE_LEVEL)
		return;
	live_host(m, g, &s->host);
	add_all(&s->dropped, &g->dropped);
}

void cpu_shared(const struct memory *from, struct memory *s)
{
	add_all(&s->host, &from->host);
	add_all(&s->dropped, &from->dropped);
}

/*
 * A process keeps its hypervisor when the host's packages are updated. A guest can also be started
 * just after a boot, before the node has reported that its new kernel lacks a flag. QEMU has left
 * that flag out then.
 */
void cpu_offers_changed(struct model *m, const struct node *n, const char *version)
{
	bool updated = strcmp(version, offer_value(&n->offers, "qemu:")) != 0;
	struct map_iter it = { 0 };
	struct guest *g;

	while (m->level >= LIVE_LEVEL && (g = map_next(m->lookup->awake, &it))) {
		if (!owner_is(&g->owner, n->id, &n->incarnation))
			continue;
		if (updated && !g->hypervisor[0])
			STRCPY(g->hypervisor, version);
		drop_lacking(m, g, n);
	}
}
