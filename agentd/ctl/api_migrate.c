/* SPDX-License-Identifier: Apache-2.0
 * guest.migrate, and the differences between two nodes that are known before QEMU meets them. The planner
 * names the others: memory, and the processor model and the devices that the guest needs. */
#include "api_priv.h"
#include "definitions.h"

#include "policy/carry.h"
#include "policy/offer.h"
#include "policy/sites.h"

#include <stdio.h>
#include <string.h>

struct ends {
	const struct model *m;
	const struct guest *g;
	const struct node *from, *to;
};

static int check_hypervisor(const struct ends *e, struct err *ret_err)
{
	const char *here = offer_value(&e->from->offers, "qemu:"),
		   *there = offer_value(&e->to->offers, "qemu:");

	if (*there && strverscmp(there, here) < 0)
		return err_set(ret_err, -EINVAL,
			       "%s has QEMU %s, and %s the older %s: update it, or add --force",
			       e->from->name, here, e->to->name, there);
	here = offer_value(&e->from->offers, "accel:");
	there = offer_value(&e->to->offers, "accel:");
	if (*here && *there && strcmp(here, there))
		return err_set(ret_err, -EINVAL,
			       "%s runs guests with %s, and %s with %s: stop %s and start it there",
			       e->from->name, here, e->to->name, there, e->g->name);
	return 0;
}

/* A guest with the host's own processor needs all that its host offers. */
static int check_processor(const struct ends *e, struct err *ret_err)
{
	_cleanup_(spec_freep) struct guest_spec *spec = definition_spec(e->g);
	const struct offered *o;
	char model[80];
	bool all;

	if (!spec || !spec->cpu || !e->to->offers.n)
		return 0;
	snprintf(model, sizeof(model), "cpu:%.*s", (int)strcspn(spec->cpu, ","), spec->cpu);
	all = !strcmp(model, "cpu:host") || !strcmp(model, "cpu:max");
	vec_each(o, &e->from->offers) {
		bool used = all ? !strncmp(o->word, "cpu:", 4) || !strncmp(o->word, "flag:", 5)
				: !strcmp(o->word, model);

		if (used && !offer_has(&e->to->offers, o->word))
			return err_set(ret_err, -EINVAL,
				       "%s runs with %s, and %s lacks %s: stop it and start it "
				       "there, or add --force",
				       e->g->name, model, e->to->name, o->word);
	}
	return 0;
}

static int check_storage(const struct ends *e, bool with_disks, struct err *ret_err)
{
	for (size_t i = 0; i < e->g->volumes.n; i++) {
		const struct volume *v =
			model_volume(e->m, e->g->volumes.v[i].pool, e->g->volumes.v[i].name);
		const char *obstacle = v ? carry_obstacle(e->m, e->g, v, e->to->id) : NULL;

		if (!v || sites_reach(e->m, v, e->to->id))
			continue;
		if (with_disks && obstacle)
			return err_set(ret_err, -ENOSPC, "volume %s/%s cannot go along to %s: %s",
				       v->pool, v->name, e->to->name, obstacle);
		if (!with_disks && !obstacle)
			return err_set(ret_err, -ENOSPC,
				       "volume %s/%s lies on %s, and %s has a folder of its own: "
				       "add --with-disks",
				       v->pool, v->name, e->from->name, e->to->name);
	}
	return 0;
}

static int check_ends(const struct ends *e, const struct command *c, struct err *ret_err)
{
	if (c->streams > 1 && !c->plain)
		return err_set(ret_err, -EINVAL,
			       "several streams need --plain: if an encrypted one breaks, QEMU "
			       "cannot migrate that guest any more");
	if (e->m->level < 6 || !e->from || !e->to || e->from == e->to)
		return 0;
	if (!c->ok && (check_hypervisor(e, ret_err) < 0 || check_processor(e, ret_err) < 0))
		return -EINVAL;
	return check_storage(e, c->with_disks || carry_is_wanted(e->m, e->g), ret_err);
}

void api_guest_migrate(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct command c = api_command(api, call, CMD_GUEST_MIGRATE);
	struct ends e = { .m = engine_model(api->engine), .g = api_guest(api, call) };
	struct err err;

	if (!e.g || (call->params.node[0] && !(e.to = api_node(api, call))))
		return;
	e.from = model_node(e.m, e.g->owner.node);
	c.node = e.to ? e.to->id : 0;
	c.ok = call->params.force;
	c.with_disks = call->params.with_disks;
	c.plain = call->params.plain;
	c.mib_per_s = (uint32_t)call->params.size;
	c.streams = (uint32_t)call->params.max;
	if (check_ends(&e, &c, &err) < 0)
		call_fail_err(call, &err);
	else
		api_order(api, call, &c);
}
