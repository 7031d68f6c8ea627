/* SPDX-License-Identifier: Apache-2.0
 * Methods about templates. api_define.c makes their instances. */
#include "api_priv.h"
#include "definitions.h"

static struct command template_command(struct api *api, struct call *call, enum command_kind kind)
{
	struct command c = api_command(api, call, kind);

	c.size = call->params.version;
	return c;
}

void api_template_add(void *ctx, struct call *call)
{
	struct command c = template_command(ctx, call, CMD_TEMPLATE_ADD);
	_cleanup_(mem_freep) char *text = params_text(call->params.spec);
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	struct err err = { 0 };

	if (spec_parse(text, strlen(text), &spec, &err) < 0) {
		call_fail(call, REPLY_BAD_REQUEST, "%s", err.text);
		return;
	}
	/* Root may make an instance later, and QEMU would show it that file. */
	if (spec->kernel && call->peer.role < ROLE_ROOT) {
		call_fail(call, REPLY_DENIED,
			  "only root may give a template a \"kernel\" of this host");
		return;
	}
	STRCPY(c.text, call->params.path);
	STRCPY(c.from, call->params.guest);
	c.guest = definition_of_spec(spec, "");
	api_order(ctx, call, &c);
}

void api_template_use(void *ctx, struct call *call)
{
	struct command c = template_command(ctx, call, CMD_TEMPLATE_USE);

	api_order(ctx, call, &c);
}

static void interrupt_exports(struct api *api, const struct guest_template *t)
{
	const struct template_version *version;
	const struct guest_volume *used;

	vec_each(version, &t->versions)
		vec_each(used, &version->definition->volumes)
			api_interrupt_export(api, used->pool, used->name);
}

void api_template_delete(void *ctx, struct call *call)
{
	const struct model *m = engine_model(((struct api *)ctx)->engine);
	struct command c = template_command(ctx, call, CMD_TEMPLATE_DELETE);
	const struct guest_template *t;

	vec_each(t, &m->templates)
		if (!strcmp(t->name, c.name))
			interrupt_exports(ctx, t);
	api_order(ctx, call, &c);
}

void api_origin_json(struct jsonw *j, const struct model *m, const struct guest *g)
{
	if (!g->origin.name[0])
		return;
	jsonw_key(j, "template");
	jsonw_object(j);
	jsonw_kv_bool(j, "deleted", !model_has_origin(m, g));
	jsonw_kv_str(j, "name", g->origin.name);
	jsonw_kv_u64(j, "version", g->origin.version);
	jsonw_object_end(j);
}

static void instances_json(const struct model *m, const struct template_version *version,
			   struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	jsonw_key(j, "instances");
	jsonw_array(j);
	while ((g = map_next(m->guests, &it)))
		if (g->origin.index == version->index)
			jsonw_str(j, g->name);
	jsonw_array_end(j);
}

static void volumes_json(const struct model *m, const struct guest *definition, struct jsonw *j)
{
	const struct guest_volume *used;

	jsonw_key(j, "volumes");
	jsonw_array(j);
	vec_each(used, &definition->volumes) {
		const struct volume *v = model_volume(m, used->pool, used->name);

		jsonw_object(j);
		jsonw_kv_str(j, "name", used->name);
		jsonw_kv_str(j, "pool", used->pool);
		jsonw_kv_bool(j, "shared", v && v->shared);
		jsonw_kv_u64(j, "size", v ? v->size : 0);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

static void version_json(const struct model *m, const struct template_version *version, bool whole,
			 struct jsonw *j)
{
	jsonw_object(j);
	jsonw_kv_str(j, "by", version->by);
	jsonw_kv_str(j, "guest", version->guest);
	instances_json(m, version, j);
	jsonw_kv_str(j, "note", version->note);
	if (whole) {
		jsonw_key(j, "spec");
		jsonw_raw(j, version->definition->spec);
	}
	jsonw_kv_i64(j, "time_us", version->time_us);
	jsonw_kv_u64(j, "version", version->number);
	volumes_json(m, version->definition, j);
	jsonw_object_end(j);
}

void api_template_list(void *ctx, struct call *call)
{
	const struct model *m = engine_model(((struct api *)ctx)->engine);
	const struct template_version *version;
	const char *name = call->params.name;
	struct jsonw *j = call_result(call);
	const struct guest_template *t;

	jsonw_array(j);
	vec_each(t, &m->templates) {
		if (*name && strcmp(name, t->name))
			continue;
		jsonw_object(j);
		jsonw_kv_u64(j, "current", t->current);
		jsonw_kv_u64(j, "last", t->last);
		jsonw_kv_str(j, "name", t->name);
		jsonw_key(j, "versions");
		jsonw_array(j);
		vec_each(version, &t->versions)
			version_json(m, version, *name, j);
		jsonw_array_end(j);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
	call_answer(call);
}
