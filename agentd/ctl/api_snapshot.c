/* SPDX-License-Identifier: Apache-2.0
 * The methods about snapshots, and what guests show of them. */
#include "api_priv.h"
#include "definitions.h"
#include "xen_limits.h"

#include "policy/snapshot.h"

static bool is_gone(const struct model *m, const struct spec_disk *drive)
{
	return drive->volume[0] && !model_volume(m, drive->pool, drive->volume);
}

/* The guest may have another name by now, and an ISO may be deleted. NULL: it cannot be read. */
static struct guest *definition_to_revert_to(const struct model *m, const struct guest *g,
					     const struct guest_snapshot *s)
{
	_cleanup_(spec_freep) struct guest_spec *spec = definition_spec(s->definition);
	struct spec_disk *drive;

	if (!spec)
		return NULL;
	STRCPY(spec->name, g->name);
	vec_each(drive, &spec->cdroms)
		if (is_gone(m, drive))
			drive->pool[0] = drive->volume[0] = '\0';
	return definition_of_spec(spec, s->definition->cpu);
}

static void order_snapshot(struct api *api, struct call *call, enum command_kind kind)
{
	const struct model *m = engine_model(api->engine);
	const struct guest *g = model_guest(m, call->params.guest);
	const struct guest_snapshot *s = g ? snapshot_find(g, call->params.snapshot) : NULL;
	struct command c = api_volume_command(api, call, kind);

	if (!call->params.name[0] == !call->params.guest[0]) {
		call_fail(call, REPLY_BAD_REQUEST,
			  "either \"name\" (of a volume) or \"guest\" is expected");
		return;
	}
	if (kind == CMD_SNAPSHOT_CREATE &&
	    xen_refuses(m, g ?: model_volume_user(m, c.pool, c.name), XEN_JOB_SNAPSHOT, call))
		return;
	if (call->params.guest[0]) {
		c.pool[0] = '\0';
		STRCPY(c.name, call->params.guest);
	}
	STRCPY(c.detail, call->params.snapshot);
	if (s && kind == CMD_SNAPSHOT_REVERT)
		c.guest = definition_to_revert_to(m, g, s);
	if (s && c.guest) {
		c.kind = CMD_GUEST_REVERT;
		c.epoch = s->index;
	}
	api_order(api, call, &c);
}

void api_snapshot_create(void *ctx, struct call *call)
{
	order_snapshot(ctx, call, CMD_SNAPSHOT_CREATE);
}

void api_snapshot_delete(void *ctx, struct call *call)
{
	order_snapshot(ctx, call, CMD_SNAPSHOT_DELETE);
}

void api_snapshot_revert(void *ctx, struct call *call)
{
	order_snapshot(ctx, call, CMD_SNAPSHOT_REVERT);
}

static void snapshot_json(struct jsonw *j, const struct model *m, const struct guest_snapshot *s)
{
	const struct guest_volume *used;

	jsonw_object(j);
	jsonw_kv_str(j, "name", s->name);
	jsonw_key(j, "volumes");
	jsonw_array(j);
	vec_each(used, &s->definition->volumes) {
		if (!snapshot_part(m, s, used))
			continue;
		jsonw_object(j);
		jsonw_kv_str(j, "name", used->name);
		jsonw_kv_str(j, "pool", used->pool);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
	jsonw_object_end(j);
}

void api_snapshots_json(struct jsonw *j, const struct model *m, const struct guest *g)
{
	const struct guest_snapshot *s;

	if (!g->snapshots.n)
		return;
	jsonw_key(j, "snapshots");
	jsonw_array(j);
	vec_each(s, &g->snapshots)
		if (snapshot_remains(m, g, s))
			snapshot_json(j, m, s);
	jsonw_array_end(j);
}
