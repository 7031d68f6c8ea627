/* SPDX-License-Identifier: Apache-2.0
 * The methods about saved memory, and what guests show of it. */
#include "api_priv.h"
#include "definitions.h"

#include "spec/spec_place.h"

void api_guest_save(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_GUEST_SAVE);

	STRCPY(c.at, call->params.snapshot);
	if (api_guest(ctx, call))
		api_order(ctx, call, &c);
}

void api_memory_discard(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_MEMORY_DISCARD);

	if (api_guest(ctx, call))
		api_order(ctx, call, &c);
}

static bool take_volume(struct spec_disk *drive, const struct guest_spec *clone)
{
	const struct spec_disk *copy;

	for (size_t i = 0; (copy = spec_volume(clone, i)); i++)
		if (copy->at.slot == drive->at.slot)
			return STRCPY(drive->pool, copy->pool) == 0 &&
			       STRCPY(drive->volume, copy->volume) == 0;
	return false;
}

/* The saved @machine gets the identity, the volumes and the cards of @clone. Returns why it cannot, or NULL. */
static const char *turn_into(struct guest_spec *machine, const struct guest_spec *clone)
{
	uint32_t ports = spec_ports(machine);
	const struct spec_nic *nic;

	if (machine->nics.n)
		return "it was saved with a NIC; see domus-backup(7)";
	STRCPY(machine->name, clone->name);
	STRCPY(machine->hostname, clone->hostname);
	machine->uuid = clone->uuid;
	for (size_t i = 0; spec_volume(machine, i); i++)
		if (!take_volume((struct spec_disk *)spec_volume(machine, i), clone))
			return "the clone lacks one of its volumes";
	vec_each(nic, &clone->nics) {
		if (!nic->at.port || nic->at.port > ports ||
		    spec_port_is_used(machine, nic->at.port))
			return "a NIC of the clone is not on a free port";
		vec_push(&machine->nics, *nic);
	}
	if (spec_ports(machine) != ports)
		machine->ports = ports;
	return NULL;
}

void api_memory_share(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct command c = api_command(api, call, CMD_MEMORY_SHARE);
	const struct guest *from = model_guest(engine_model(api->engine), call->params.from),
			   *g = api_guest(api, call);
	const struct memory *saved =
		from && from->saved && from->saved->layout >= 2 ? from->saved : NULL;
	_cleanup_(spec_freep) struct guest_spec *machine = definition_spec(saved ? saved->machine
										 : NULL),
						*clone = definition_spec(g);
	const char *why =
		machine && clone ? turn_into(machine, clone) : "it has none that a clone can use";

	if (g && why)
		call_fail(call, REPLY_REFUSED, "the memory of %s is not shared: %s",
			  call->params.from, why);
	if (why)
		return;
	STRCPY(c.from, from->name);
	c.epoch = saved->index;
	c.guest = definition_of_spec(machine, saved->machine->cpu);
	api_order(api, call, &c);
}

static void memory_json(struct jsonw *j, const struct memory *s)
{
	jsonw_object(j);
	jsonw_kv_u64(j, "bytes", s->bytes);
	jsonw_kv_str(j, "pool", s->pool);
	jsonw_kv_str(j, "snapshot", s->snapshot);
	jsonw_kv_str(j, "volume", s->volume);
	jsonw_object_end(j);
}

void api_memory_json(struct jsonw *j, const struct guest *g)
{
	if (g->save_failed[0])
		jsonw_kv_str(j, "save_failed", g->save_failed);
	if (g->saved) {
		jsonw_key(j, "saved");
		memory_json(j, g->saved);
	}
	if (!g->memories.n)
		return;
	jsonw_key(j, "memories");
	jsonw_array(j);
	for (size_t i = 0; i < g->memories.n; i++)
		memory_json(j, &g->memories.v[i]);
	jsonw_array_end(j);
}
