/* SPDX-License-Identifier: Apache-2.0
 * Facts of nodes and guests: showing and setting them. */
#include "api_priv.h"

#include "spec/spec.h"

#include <string.h>

void api_facts_json(struct jsonw *j, const facts *list)
{
	const struct fact *f;

	jsonw_key(j, "facts");
	jsonw_object(j);
	vec_each(f, list)
		jsonw_kv_str(j, f->name, fact_show(f).text);
	jsonw_object_end(j);
}

/* Nothing is no value: it takes the fact away. */
static int add(void *ctx, const char *name, const char *value, struct err *ret_err)
{
	struct command *c = ctx;
	struct fact f = { 0 };
	int r = fact_parse(name, *value ? value : "x", &f, ret_err);

	if (r < 0)
		return r;
	if (*value && !c->node && strcmp(name, "name") != 0 && spec_has_key(name))
		return err_set(ret_err, -EINVAL,
			       "%s is a key of the definition, which no fact changes; see `domus "
			       "guest set %s %s=VALUE`",
			       name, c->name, name);
	return fact_set(*value ? &c->facts : &c->unset, &f, ret_err);
}

void api_facts_set(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct node *n = NULL;
	struct err err = { 0 };
	struct command c;

	if (!call->params.name[0] == !call->params.node[0]) {
		call_fail(call, REPLY_BAD_REQUEST, "either \"node\" or \"guest\" is expected");
		return;
	}
	if (call->params.name[0] ? !api_guest(api, call) : !(n = api_node(api, call)))
		return;
	c = api_command(api, call, CMD_FACTS_SET);
	c.node = n ? n->id : 0;
	if (params_each(call->params.facts, add, &c, &err) == 0) {
		api_order(api, call, &c);
		return;
	}
	command_free(&c);
	call_fail(call, REPLY_BAD_REQUEST, "%s", err.text);
}
