/* SPDX-License-Identifier: Apache-2.0
 * pool.check: whether what lies in a pool is what the ledger says; volume.adopt: the ledger is to say what lies there. */
#include "api_priv.h"

#include "base/mem.h"
#include "policy/copies.h"
#include "policy/sites.h"
#include "policy/text.h"
#include "storage/drbd.h"

#include <string.h>

struct found {
	const struct volume_info *volumes;
	size_t n;
	uint32_t node;	/* which has looked */
	struct map *index;	/* "FORMAT/NAME" -> one of @volumes */
};

/* In whatever format. */
static const struct volume_info *find(const struct found *f, const char *name)
{
	for (size_t i = 0; i < f->n; i++)
		if (!strcmp(f->volumes[i].name, name))
			return &f->volumes[i];
	return NULL;
}

static struct map *index_of(const struct volume_info *volumes, size_t n)
{
	struct map *index = map_new(NULL);

	while (n-- > 0)
		map_put(index, SAY(volumes[n].format, "/", volumes[n].name), (void *)&volumes[n]);
	return index;
}

typedef bool is_wrong_fn(const struct volume *v, const struct volume_info *found);

static bool is_missing(const struct volume *v, const struct volume_info *found)
{
	(void)v;
	return !found;
}

static bool is_larger(const struct volume *v, const struct volume_info *found)
{
	return found && found->size > v->size;
}

static bool is_smaller(const struct volume *v, const struct volume_info *found)
{
	return found && found->size < v->size;
}

static bool lies_elsewhere(const struct model *m, const struct volume *v, uint32_t node)
{
	return !sites_reach(m, v, node) && sites_finder(m, v);
}

static void elsewhere_json(const struct model *m, const char *pool, uint32_t node, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct volume *v;

	jsonw_key(j, "elsewhere");
	jsonw_array(j);
	while ((v = map_next(m->volumes, &it)))
		if (!strcmp(v->pool, pool) && lies_elsewhere(m, v, node))
			jsonw_str(j, v->name);
	jsonw_array_end(j);
}

/* What is just being changed is as it should be in neither way. */
static void names_json(const struct model *m, const char *pool, const struct found *f, const char *key, is_wrong_fn *is_wrong, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct volume *v;

	jsonw_key(j, key);
	jsonw_array(j);
	while ((v = map_next(m->volumes, &it)))
		if (!strcmp(v->pool, pool) && v->state == VOLUME_READY && !volume_is_busy(v) && !lies_elsewhere(m, v, f->node) &&
		    is_wrong(v, map_get(f->index, SAY(v->format, "/", v->name))))
			jsonw_str(j, v->name);
	jsonw_array_end(j);
}

static void strange_json(const struct model *m, const char *pool, const struct found *f, struct jsonw *j)
{
	jsonw_key(j, "strange");
	jsonw_array(j);
	for (size_t i = 0; i < f->n; i++) {
		const struct volume_info *found = &f->volumes[i];
		const struct volume *v = model_volume(m, pool, found->name);

		/* One of a volume's name that is not the volume is told with its ending. */
		if (!v)
			jsonw_str(j, found->name);
		else if (strcmp(found->format, v->format) != 0 || (lies_elsewhere(m, v, f->node) && v->spare.node != f->node))
			jsonw_str(j, SAY(found->name, found->format[0] ? ".qcow2" : ".raw"));
	}
	jsonw_array_end(j);
}

static bool is_bare(const struct pool *p, uint32_t node)
{
	return p && p->path[0] == '/' && sites_lacks(p, node);
}

static void listed(void *ctx, const struct err *err, const struct volume_info *volumes, size_t n)
{
	struct call *call = ctx;
	struct api *api = call_ctx(call);
	const struct model *m = engine_model(api->engine);
	struct found found = { .volumes = volumes, .n = n };
	const char *pool = call->params.name;
	struct engine_status s;
	struct jsonw *j;

	call->abandon = NULL;
	if (err->code) {
		call_fail(call, reply_code_of_errno(err->code), "pool %s: %s", pool, err->text);
		return;
	}
	engine_status(api->engine, &s);
	if (!n && is_bare(model_pool(m, pool), s.node)) {
		call_fail(call, REPLY_FAILED, "pool %s: its directory on %s is empty and may be a bare mount point; mount the share", pool, s.node_name);
		return;
	}
	j = call_result(call);
	jsonw_object(j);
	found.node = s.node;
	found.index = index_of(volumes, n);
	elsewhere_json(m, pool, s.node, j);
	names_json(m, pool, &found, "larger", is_larger, j);
	names_json(m, pool, &found, "missing", is_missing, j);
	jsonw_kv_str(j, "node", s.node_name);
	jsonw_kv_str(j, "pool", pool);
	names_json(m, pool, &found, "smaller", is_smaller, j);
	strange_json(m, pool, &found, j);
	map_free(found.index);
	jsonw_kv_u64(j, "volumes", n);
	jsonw_object_end(j);
	call_answer(call);
}

static void abandon(void *ctx, struct call *call)
{
	struct api *api = ctx;

	engine_look_cancel(api->engine, call);
}

static void late(void *ctx, struct call *call)
{
	abandon(ctx, call);
	call->abandon = NULL;
	call_fail(call, REPLY_FAILED, "%s: the pool's storage does not answer; is it connected?", call->params.name);
}

static void look_at(struct api *api, struct call *call, const struct pool_conf *conf, storage_list_fn *done)
{
	struct err err = { 0 };

	if (engine_look_list(api->engine, conf, done, call, &err) < 0) {
		call_fail_err(call, &err);
		return;
	}
	call->abandon = abandon;
	call_wait(call, PROTO_ORDER_MS, late);
}

/* Lists @pool as this node sees it now, for @done with the call. */
static void look(struct api *api, struct call *call, const char *pool, storage_list_fn *done)
{
	const struct pool *p = model_pool(engine_model(api->engine), pool);
	struct pool_conf conf = { 0 };

	if (!p) {
		call_fail(call, REPLY_NOT_FOUND, "pool %s: there is none of this name; see `domus pool list`", pool);
		return;
	}
	STRCPY(conf.name, p->name);
	STRCPY(conf.backend, p->backend);
	STRCPY(conf.path, p->path);
	look_at(api, call, &conf, done);
}

static void probed(void *ctx, const struct err *err, const struct volume_info *volumes, size_t n)
{
	struct call *call = ctx;
	struct jsonw *j;

	call->abandon = NULL;
	if (err->code) {
		call_fail(call, reply_code_of_errno(err->code), "%s", err->text);
		return;
	}
	j = call_result(call);
	jsonw_array(j);
	for (size_t i = 0; i < n; i++)
		jsonw_str(j, volumes[i].name);
	jsonw_array_end(j);
	call_answer(call);
}

void api_pool_probe(void *ctx, struct call *call)
{
	struct pool_conf conf = { 0 };

	STRCPY(conf.name, call->params.name);
	STRCPY(conf.backend, call->params.backend);
	STRCPY(conf.path, call->params.path);
	look_at(ctx, call, &conf, probed);
}

void api_pool_check(void *ctx, struct call *call)
{
	look(ctx, call, call->params.name, listed);
}

static bool has_port(const struct model *m, uint32_t port)
{
	struct map_iter it = { 0 };
	const struct volume *v;

	while ((v = map_next(m->volumes, &it)))
		if (v->copies.port == port)
			return true;
	return false;
}

/* A device that a former cluster has left up holds its copy open, and could be taken for the new volume's. 0: there is none. */
static uint32_t stray_device(const struct model *m)
{
	_cleanup_(buf_free) struct buf devices = { 0 };

	drbd_read(&devices);
	for (uint32_t port = COPIES_FIRST_PORT; port < COPIES_FIRST_PORT + COPIES_MAX; port++)
		if (drbd_state_in(buf_cstr(&devices), port).own != DRBD_UNKNOWN && !has_port(m, port))
			return port;
	return 0;
}

/* @found is the first of its name in @f. False: the call has failed. */
static bool check_copy(struct call *call, const struct command *c, const struct found *f, const struct volume_info *found)
{
	const struct model *m = engine_model(((struct api *)call_ctx(call))->engine);
	const struct found rest = { found + 1, (size_t)(f->volumes + f->n - found) - 1, 0, NULL };
	const struct volume_info *other = find(&rest, c->name);
	uint32_t stray = stray_device(m);

	if (other && !model_volume(m, c->pool, c->name))
		call_fail(call, REPLY_REFUSED, "volume %s/%s: this node has two copies, drbd%s+%s and drbd%s+%s; remove the outdated one with lvremove",
			  c->pool, c->name, found->label, c->name, other->label, c->name);
	else if (stray)
		call_fail(call, REPLY_REFUSED, "volume %s/%s: a former cluster's device drbd%u is still up; reboot both nodes of the pool", c->pool, c->name,
			  stray);
	else
		return true;
	return false;
}

static void seen(void *ctx, const struct err *err, const struct volume_info *volumes, size_t n)
{
	struct call *call = ctx;
	struct api *api = call_ctx(call);
	const struct found all = { .volumes = volumes, .n = n };
	const struct volume_info *found = find(&all, call->params.name);
	struct command c = api_volume_command(api, call, CMD_VOLUME_ADOPT);

	call->abandon = NULL;
	if (err->code) {
		call_fail(call, reply_code_of_errno(err->code), "volume %s/%s: %s", c.pool, c.name, err->text);
	} else if (!found) {
		call_fail(call, REPLY_NOT_FOUND, "volume %s/%s: the pool has nothing of that name; see `domus pool check %s`", c.pool, c.name, c.pool);
	} else if (!found->label[0] || check_copy(call, &c, &all, found)) {
		c.node = engine_model(api->engine)->level >= 9 ? api_own_node(api) : 0;
		c.medium = c.node && !strcmp(c.format, "iso");
		c.size = found->size;
		STRCPY(c.detail, c.node ? found->label : "");
		STRCPY(c.format, found->format);
		STRCPY(c.from, found->base);
		c.sparse = found->format[0] != '\0'; /* an image: it may grow into its size */
		api_order(api, call, &c);
	}
}

void api_volume_adopt(void *ctx, struct call *call)
{
	const struct command c = api_volume_command(ctx, call, CMD_VOLUME_ADOPT);

	if (api_is_arbiter(ctx))
		call_fail(call, REPLY_REFUSED, "volume %s/%s: this node is an arbiter and sees no storage; run it on another node", c.pool, c.name);
	else
		look(ctx, call, c.pool, seen);
}
