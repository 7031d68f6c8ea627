/* SPDX-License-Identifier: Apache-2.0
 * Methods about an update of the hosts. */
#include "api_priv.h"

#include "policy/lookup.h"
#include "policy/update.h"

/* False: the call is answered. */
static bool check_nodes(struct api *api, struct call *call)
{
	char *rest = call->params.nodes[0] ? call->params.nodes : NULL;

	while (rest) {
		const char *name = strsep(&rest, ",");

		STRCPY(call->params.node, name);
		if (!api_node(api, call))
			return false;
	}
	return true;
}

void api_update_begin(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_UPDATE_BEGIN);
	const struct params *p = &call->params;

	c.update = (struct update_wish){ .dry_run = p->dry_run,
					 .only_domus = p->only_domus,
					 .reboots = p->reboot[0] ? reboots_parse(p->reboot)
								 : REBOOTS_AUTO };
	STRCPY(c.text, p->nodes);
	if (c.update.reboots == REBOOTS_INVALID)
		call_fail(call, REPLY_BAD_REQUEST, "reboot is auto, always or never");
	else if (check_nodes(ctx, call))
		api_order(ctx, call, &c);
}

void api_update_cancel(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_UPDATE_CANCEL);

	api_order(ctx, call, &c);
}

static void host_json(const struct model *m, const struct update_host *h, struct jsonw *j)
{
	bool booted = update_has_booted(m, h);
	struct map_iter it = { 0 };
	const struct guest *g;
	size_t guests = 0;

	while ((g = map_next(m->lookup->awake, &it)))
		guests += g->owner.node == h->node;
	jsonw_object(j);
	jsonw_kv_bool(j, "empties", update_empties(m, h));
	jsonw_kv_u64(j, "guests", guests);
	jsonw_kv_bool(j, "installed", h->installed != 0);
	jsonw_kv_bool(j, "installs", update_installs(h));
	jsonw_kv_bool(j, "needs_reboot", h->needs & NEEDS_REBOOT && !booted);
	api_node_json(j, "node", m, h->node);
	jsonw_kv_str(j, "packages", h->packages);
	jsonw_kv_bool(j, "rebooted", booted);
	jsonw_kv_bool(j, "reboots", update_reboots(m, h));
	jsonw_kv_str(j, "step", host_step_text(h->step));
	jsonw_object_end(j);
}

static void update_json(const struct model *m, struct jsonw *j)
{
	const struct update *u = &m->update;
	const struct update_host *h;

	jsonw_object(j);
	jsonw_kv_bool(j, "dry_run", u->wish.dry_run);
	jsonw_key(j, "hosts");
	jsonw_array(j);
	vec_each(h, &u->hosts)
		host_json(m, h, j);
	jsonw_array_end(j);
	jsonw_kv_u64(j, "index", u->index);
	jsonw_kv_bool(j, "only_domus", u->wish.only_domus);
	jsonw_kv_str(j, "reboot", reboots_text(u->wish.reboots));
	jsonw_kv_str(j, "state", update_state_text(u->state));
	jsonw_kv_str(j, "text", update_words(m).text);
	jsonw_object_end(j);
}

void api_update_show(void *ctx, struct call *call)
{
	update_json(engine_model(((struct api *)ctx)->engine), call_result(call));
	call_answer(call);
}

void api_update_json(const struct model *m, struct jsonw *j)
{
	if (!update_stands(&m->update))
		return;
	jsonw_key(j, "update");
	update_json(m, j);
}

void api_update_alarms(const struct model *m, struct jsonw *j)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	if (m->update.state != UPDATE_STOPPED)
		return;
	buf_printf(&text, "%s; `domus cluster update` resumes it, and --cancel ends it",
		   update_words(m).text);
	jsonw_str(j, buf_cstr(&text));
}
