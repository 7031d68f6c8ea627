/* SPDX-License-Identifier: Apache-2.0
 * The method that compares the parameters of a fence device or a recipient, and tells no value. */
#include "api_priv.h"

#include <jansson.h>

static const conf_params *params_of(struct api *api, const struct call *call)
{
	static const conf_params none;
	const struct model *m = engine_model(api->engine);
	const struct node *n = model_node_named(m, call->params.node);
	const struct recipient *r;

	vec_each(r, &m->recipients)
		if (!strcmp(r->name, call->params.name))
			return &r->params;
	return n ? &n->fence_params : &none;
}

void api_params_diff(void *ctx, struct call *call)
{
	json_auto_t *left = json_copy(call->params.params);
	struct jsonw *j = call_result(call);
	const struct fence_conf_param *p;
	const char *key;
	json_t *value;

	jsonw_array(j);
	vec_each(p, params_of(ctx, call)) {
		const char *given = json_string_value(json_object_get(left, p->key));

		if (!given || strcmp(given, p->value))
			jsonw_str(j, p->key);
		json_object_del(left, p->key);
	}
	json_object_foreach(left, key, value)
		jsonw_str(j, key);
	jsonw_array_end(j);
	call_answer(call);
}
