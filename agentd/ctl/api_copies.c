/* SPDX-License-Identifier: Apache-2.0
 * What the API takes and tells of replicated volumes. */
#include "api_priv.h"
#include "check_priv.h"

#include "policy/copies.h"

#include <stdio.h>

static uint32_t node_id(const struct model *m, const char *name)
{
	const struct node *n = model_node_named(m, name);

	return n ? n->id : 0;
}

void api_copies_define(struct api *api, struct command *c)
{
	char first[MODEL_NAME_MAX] = "", second[MODEL_NAME_MAX] = "";
	struct fence_conf_param secret = { .key = "secret" };
	struct id random;

	sscanf(c->text, "%*[^:]:%63[^,],%63[^\n]", first, second);
	c->node = node_id(engine_model(api->engine), first);
	c->executor = node_id(engine_model(api->engine), second);
	env_random(&api->env, &random, sizeof(random));
	id_text(&random, secret.value);
	vec_push(&c->params, secret);
}

static void copy_json(const struct model *m, const struct volume *v, uint32_t node, struct jsonw *j)
{
	if (node == v->copies.deleted)
		return;
	jsonw_object(j);
	jsonw_kv_str(j, "node", model_node_name(m, node));
	jsonw_kv_u64(j, "port", v->copies.port);
	jsonw_kv_str(j, "state", node == v->copies.stale ? "stale" : "good");
	jsonw_object_end(j);
}

void api_copies_json(const struct model *m, const struct volume *v, struct jsonw *j)
{
	const struct pool *p = copies_pool(m, v);

	if (!p)
		return;
	jsonw_key(j, "copies");
	jsonw_array(j);
	copy_json(m, v, p->holders.first, j);
	copy_json(m, v, p->holders.second, j);
	jsonw_array_end(j);
}

static const struct volume *next_stale(const struct model *m, struct map_iter *it)
{
	const struct volume *v;

	while ((v = map_next(m->volumes, it)))
		if (v->copies.stale && v->state == VOLUME_READY)
			break;
	return v;
}

void api_copies_alarms(const struct model *m, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct volume *v;
	char text[512];

	while ((v = next_stale(m, &it))) {
		snprintf(text, sizeof(text),
			 "volume %s/%s has one good copy only: the copy on %s is stale", v->pool,
			 v->name, model_node_name(m, v->copies.stale));
		jsonw_str(j, text);
	}
}

void check_copies(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_WARNING, "its guest cannot migrate, and would not outlive the other node",
		"bring that node back, and wait; /proc/drbd and the agent's log there tell more"
	};
	char about[3 * MODEL_NAME_MAX];
	struct map_iter it = { 0 };
	const struct volume *v;

	while ((v = next_stale(f->model, &it))) {
		snprintf(about, sizeof(about), "volume %s/%s", v->pool, v->name);
		finding_add(ret, &advice, about, "its copy on %s is stale",
			    model_node_name(f->model, v->copies.stale));
	}
}
