/* SPDX-License-Identifier: Apache-2.0
 * The methods about repositories, and their alarms. */
#include "api_priv.h"

#include "policy/configuration.h"
#include "policy/records.h"
#include "policy/repository.h"
#include "policy/text.h"
#include "repository/service.h"

#include <jansson.h>

const struct repository *api_repository(struct api *api, struct call *call, const char *name)
{
	const struct repository *r = repository_named(engine_model(api->engine), name);

	if (!r)
		call_fail(call, REPLY_NOT_FOUND,
			  "there is no repository %s; see `domus repository list`", name);
	return r;
}

static void abandon(void *ctx, struct call *call)
{
	service_cancel(((struct api *)ctx)->repositories, call);
}

static void late(void *ctx, struct call *call)
{
	abandon(ctx, call);
	call->abandon = NULL;
	call_fail(call, REPLY_FAILED, "the repository does not answer; is its server running?");
}

void api_await_repository(struct call *call, int started, const struct err *err)
{
	if (started < 0) {
		call_fail_err(call, err);
		return;
	}
	call->abandon = abandon;
	call_wait(call, (int64_t)call->params.timeout_ms ?: PROTO_ORDER_MS, late);
}

/* The repository whose mark the directory must have, or NULL. */
static const struct repository *known(struct api *api, const struct params *p)
{
	return p->force ? NULL : repository_named(engine_model(api->engine), p->name);
}

static void marked(void *ctx, const struct err *err, const char *text)
{
	json_auto_t *result = json_loads(text, 0, NULL);
	struct call *call = ctx;
	struct api *api = call_ctx(call);
	struct command c = api_command(api, call, CMD_REPOSITORY_SET);
	const struct repository *r = known(api, &call->params);
	int rc = id_parse(json_string_value(json_object_get(result, "id")) ?: "", &c.incarnation);

	call->abandon = NULL;
	if (err->code) {
		call_fail(call, REPLY_FAILED, "%s", err->text);
		return;
	}
	if (r && (rc < 0 || !id_equal(&r->id, &c.incarnation))) {
		call_fail(call, REPLY_REFUSED,
			  "this node does not find repository %s in %s; mount the share, or add "
			  "--force if its storage was replaced for all nodes",
			  r->name, r->path);
		return;
	}
	if (rc < 0) {
		call_fail(call, REPLY_FAILED, "%s has no mark; is the share mounted?",
			  call->params.path);
		return;
	}
	STRCPY(c.text, call->params.path);
	c.node = api_own_node(api);
	c.ok = call->params.read_only;
	api_order(api, call, &c);
}

/* What the ledger would refuse must leave no mark behind. */
static void check_new(struct api *api, const struct params *p, struct err *ret_err)
{
	const struct model *m = engine_model(api->engine);
	const struct repository *named = repository_named(m, p->name),
				*there = repository_at(m, p->path);

	if (m->level < 9 || !api->repositories)
		err_set(ret_err, -EINVAL, "repositories need the present version on all nodes");
	else if (api_is_arbiter(api))
		err_set(ret_err, -EINVAL, "this node is an arbiter; run it on another node");
	else if (p->path[0] != '/' || !p->path[strspn(p->path, "/")] || strstr(p->path, "/../"))
		err_set(ret_err, -EBADMSG, "the path must be absolute, without .., and not /");
	else if (named != there)
		err_set(ret_err, -EEXIST, "repository %s exists already, in %s",
			(named ?: there)->name, (named ?: there)->path);
}

void api_repository_create(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct err err = { 0 };

	check_new(api, &call->params, &err);
	api_await_repository(
		call,
		err.code
			?: service_mark(api->repositories, call->params.path,
					call->params.read_only || known(api, &call->params), marked,
					call, &err),
		&err);
}

void api_repository_delete(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_REPOSITORY_DELETE);

	api_order(ctx, call, &c);
}

void api_repository_adopt(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_REPOSITORY_ADOPT);

	api_order(ctx, call, &c);
}

void api_repository_set_key(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_REPOSITORY_KEY);
	struct fence_conf_param *pair = vec_add(&c.params);

	STRCPY(pair->key, call->params.id);
	STRCPY(pair->value, call->params.digest);
	api_order(ctx, call, &c);
}

static void nodes_json(const struct model *m, const struct repository *r, bool see, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct node *n;

	jsonw_key(j, see ? "seen_by" : "missing_on");
	jsonw_array(j);
	while ((n = map_next(m->nodes, &it))) {
		enum presence presence = repository_presence(r, n->id);

		if (presence != PRESENCE_UNKNOWN && see == (presence == PRESENCE_PRESENT))
			jsonw_str(j, n->name);
	}
	jsonw_array_end(j);
}

static void repository_json(const struct model *m, const struct repository *r, struct jsonw *j)
{
	jsonw_object(j);
	jsonw_kv_i64(j, "adopted_us", r->adopted_us);
	jsonw_key(j, "configuration");
	jsonw_object(j);
	jsonw_kv_bool(j, "complete", r->stored.digest[0]);
	jsonw_kv_str(j, "problem", r->stored.problem);
	jsonw_kv_i64(j, "time_us", r->stored.time_us);
	jsonw_object_end(j);
	api_id_json(j, "id", &r->id);
	nodes_json(m, r, false, j);
	jsonw_kv_str(j, "name", r->name);
	jsonw_kv_bool(j, "passphrase", r->key[0]);
	jsonw_kv_str(j, "path", r->path);
	jsonw_kv_bool(j, "read_only", r->read_only);
	nodes_json(m, r, true, j);
	jsonw_object_end(j);
}

void api_repository_list(void *ctx, struct call *call)
{
	const struct model *m = engine_model(((struct api *)ctx)->engine);
	struct jsonw *j = call_result(call);
	const struct repository *r;

	jsonw_array(j);
	vec_each(r, &m->repositories)
		repository_json(m, r, j);
	jsonw_array_end(j);
	call_answer(call);
}

void api_repository_task(void *ctx, struct call *call)
{
	const struct model *m = engine_model(((struct api *)ctx)->engine);
	const struct repository_task *t = repository_task(m, call->params.index);
	struct jsonw *j;

	if (!t) {
		call_fail(
			call, REPLY_NOT_FOUND,
			"that task is forgotten, or its repository is deleted; see `domus events`");
		return;
	}
	j = call_result(call);
	jsonw_object(j);
	jsonw_kv_str(j, "action", repository_action_text(t->action));
	jsonw_kv_bool(j, "ended", t->ended);
	api_node_json(j, "node", m, t->node);
	jsonw_kv_bool(j, "ok", t->ok);
	jsonw_kv_str(j, "result", t->result);
	jsonw_object_end(j);
	call_answer(call);
}

void api_configuration(void *ctx, struct call *call)
{
	const struct model *m = engine_model(((struct api *)ctx)->engine);
	struct jsonw *j = call_result(call);

	jsonw_object(j);
	jsonw_key(j, "configuration");
	configuration_json(m, j);
	jsonw_key(j, "secrets");
	configuration_secrets_json(m, j);
	jsonw_object_end(j);
	call_answer(call);
}

void api_repository_alarms(const struct model *m, struct jsonw *j)
{
	const struct repository *r;

	vec_each(r, &m->repositories) {
		struct name_list lacking = { 0 };
		struct map_iter it = { 0 };
		const struct node *n;

		while ((n = map_next(m->nodes, &it)))
			if (node_online(n) && repository_presence(r, n->id) > PRESENCE_PRESENT)
				names_add(&lacking, n->name);
		if (lacking.n)
			jsonw_str(j, SAY("repository ", r->name, " is missing on ",
					 names_line(&lacking).text,
					 ", so guests that run there cannot be backed up to it"));
		if (r->stored.problem[0])
			jsonw_str(j,
				  SAY("repository ", r->name,
				      " lacks the configuration, or a part; ", r->stored.problem));
	}
}

static bool is_export_to_repository(const struct model *m, const struct volume *v)
{
	const struct repository *r;

	if (!v || !v->task || v->task->kind != OP_IMAGE_EXPORT)
		return false;
	vec_each(r, &m->repositories)
		if (!strncmp(v->task->file, r->path, strlen(r->path)) &&
		    strstr(v->task->file, "/" REPOSITORY_CLUSTERS "/"))
			return true;
	return false;
}

void api_interrupt_export(struct api *api, const char *pool, const char *name)
{
	const struct model *m = engine_model(api->engine);
	struct command c = { .kind = CMD_VOLUME_CANCEL };

	STRCPY(c.pool, pool);
	STRCPY(c.name, name);
	if (is_export_to_repository(m, model_volume(m, pool, name)))
		api_propose(api, &c);
}
