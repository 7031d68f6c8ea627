/* SPDX-License-Identifier: Apache-2.0
 * A node's storage: pools by name, and the calls that are running. */
#include "storage_priv.h"

#include "ticket.h"

#define ALNUM "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

bool storage_name_ok(const char *name)
{
	size_t len = strspn(name, ALNUM "._-");

	return len > 0 && len < STORAGE_NAME_MAX && name[len] == '\0' && strspn(name, ALNUM) > 0;
}

static void volume_free(void *p)
{
	struct volume *v = p;

	mem_freep(&v->path);
	mem_freep(&v);
}

static void pool_free(void *p)
{
	struct pool *pool = p;

	if (pool->ctx)
		pool->backend->close(pool->ctx);
	map_free(pool->volumes);
	mem_freep(&pool);
}

static void call_free(struct call *c)
{
	env_cancel(&c->storage->site.env, &c->soon);
	mem_freep(&c->path);
	mem_freep(&c);
}

struct storage *storage_new(const struct env *env, const struct children *children,
			    const struct storage_backend *const *backends)
{
	struct storage *s = mem_new(struct storage);

	s->site = (struct storage_site){ .env = *env };
	if (children) {
		s->children = *children;
		s->site.children = &s->children;
	}
	s->backends = backends;
	s->pools = map_new(pool_free);
	return s;
}

void storage_set_locks(struct storage *s, const struct storage_locks *locks)
{
	s->site.locks = *locks;
}

void storage_set_secrets(struct storage *s, const char *dir)
{
	s->site.secrets = dir;
}

static void shut(const struct pool *pool)
{
	if (pool->backend->shut)
		pool->backend->shut(pool->ctx);
}

void storage_set_lives(struct storage *s, const struct storage_lives *lives)
{
	struct map_iter it = { 0 };
	struct pool *const *leaving, *pool;

	s->site.lives = *lives;
	if (lives->revision)
		return;
	while ((pool = map_next(s->pools, &it)))
		shut(pool);
	vec_each(leaving, &s->leaving)
		shut(*leaving);
}

void storage_free(struct storage *s)
{
	if (!s)
		return;
	map_free(s->pools);
	for (size_t i = 0; i < s->leaving.n; i++)
		pool_free(s->leaving.v[i]);
	vec_free(&s->leaving);
	for (size_t i = 0; i < s->calls.n; i++)
		call_free(s->calls.v[i]);
	vec_free(&s->calls);
	mem_freep(&s);
}

static const struct storage_backend *find_backend(const struct storage *s, const char *name)
{
	for (size_t i = 0; s->backends[i]; i++)
		if (strcmp(s->backends[i]->name, name) == 0)
			return s->backends[i];
	return NULL;
}

static bool pool_in_use(const struct pool *pool)
{
	struct map_iter it = { 0 };
	struct volume *v;

	if (pool->calls)
		return true;
	while ((v = map_next(pool->volumes, &it)))
		if (v->held)
			return true;
	return false;
}

static int pool_open(struct storage *s, const struct pool_conf *conf, struct pool **ret_pool,
		     struct err *ret_err)
{
	const struct storage_backend *backend = find_backend(s, conf->backend);
	struct pool *pool;
	void *ctx;
	int r;

	if (!storage_name_ok(conf->name))
		return err_set(ret_err, -EINVAL,
			       "pool: bad name (use letters, digits, . _ -, at most %d)",
			       STORAGE_NAME_MAX - 1);
	if (!backend)
		return err_set(ret_err, -EINVAL, "pool %s: no backend called '%s'", conf->name,
			       conf->backend);
	r = backend->open(backend->shared, conf, &s->site, &ctx, ret_err);
	if (r < 0)
		return r;
	pool = mem_new(struct pool);
	pool->conf = *conf;
	pool->backend = backend;
	pool->ctx = ctx;
	pool->volumes = map_new(volume_free);
	*ret_pool = pool;
	return 0;
}

static bool is_at(const struct pool *pool, const struct pool_conf *conf)
{
	return strcmp(pool->backend->name, conf->backend) == 0 &&
	       strcmp(pool->conf.path, conf->path) == 0;
}

int storage_pool(struct storage *s, const struct pool_conf *conf, struct err *ret_err)
{
	struct pool *pool, *old = map_get(s->pools, conf->name);
	int r;

	if (old && is_at(old, conf))
		return 0;
	if (old && pool_in_use(old))
		return err_set(ret_err, -EBUSY,
			       "pool %s: in use here, it cannot change its place now", conf->name);
	r = pool_open(s, conf, &pool, ret_err);
	if (r == 0)
		map_put(s->pools, conf->name, pool);
	return r;
}

/* Takes the pool out of the map without freeing it: the map frees its values, so a shell is left to
 * it. */
void storage_pool_forget(struct storage *s, const char *name)
{
	struct pool *pool = map_get(s->pools, name), *moved;

	if (!pool)
		return;
	if (pool->calls) {
		moved = mem_new(struct pool);
		*moved = *pool;
		moved->forgotten = true;
		for (size_t i = 0; i < s->calls.n; i++)
			if (s->calls.v[i]->pool == pool)
				s->calls.v[i]->pool = moved;
		vec_push(&s->leaving, moved);
		pool->ctx = NULL;
		pool->volumes = NULL;
	}
	map_remove(s->pools, name);
}

/* Starts the bookkeeping of a call; call_drop undoes it. */
struct call *storage_call_new(struct storage *s, struct pool *pool, enum call_kind kind,
			      const char *volume)
{
	struct call *c = mem_new(struct call);

	c->storage = s;
	c->pool = pool;
	c->kind = kind;
	if (volume)
		STRCPY(c->volume, volume);
	pool->calls++;
	vec_push(&s->calls, c);
	return c;
}

static void call_drop(struct call *c)
{
	struct storage *s = c->storage;
	struct pool *pool = c->pool;

	vec_drop(&s->calls, c);
	call_free(c);
	if (--pool->calls || !pool->forgotten)
		return;
	vec_drop(&s->leaving, pool);
	pool_free(pool);
}

/* The last thing that is done with a call: whoever is told may free the storage. */
void storage_answer(struct call *c)
{
	struct call end = *c;

	c->path = NULL;
	call_drop(c);
	if (end.kind == CALL_MAP)
		end.fn.mapped(end.arg, &end.result, end.result.code == 0 ? end.path : NULL);
	else
		end.fn.done(end.arg, &end.result);
	mem_freep(&end.path);
}

static void answer_now(void *arg)
{
	storage_answer(arg);
}

void storage_answer_soon(struct call *c)
{
	env_defer(&c->storage->site.env, &c->soon, answer_now, c);
}

struct pool *storage_find_pool(const struct storage *s, const char *name, struct err *ret_err)
{
	struct pool *pool = map_get(s->pools, name);

	if (!pool)
		err_set(ret_err, -ENODEV, "there is no storage pool %s on this node",
			storage_name_ok(name) ? name : "of that name");
	return pool;
}

struct volume *storage_get_volume(struct pool *pool, const char *name)
{
	struct volume *v = map_get(pool->volumes, name);

	if (!v) {
		v = mem_new(struct volume);
		map_put(pool->volumes, name, v);
	}
	return v;
}

int storage_refused(struct call *c, int r)
{
	if (r < 0)
		call_drop(c);
	return r;
}

int volume_info_order(const void *a, const void *b)
{
	return strcmp(((const struct volume_info *)a)->name, ((const struct volume_info *)b)->name);
}

static void listed(void *arg, const struct err *err, const struct volume_info *volumes, size_t n)
{
	struct call *c = arg;
	storage_list_fn *done = c->fn.list;
	void *done_arg = c->arg;

	call_drop(c);
	done(done_arg, err, volumes, n);
}

int storage_list(struct storage *s, const char *pool_name, storage_list_fn *done, void *arg,
		 struct err *ret_err)
{
	struct pool *pool = storage_find_pool(s, pool_name, ret_err);
	struct call *c;

	if (!pool)
		return -ENODEV;
	c = storage_call_new(s, pool, CALL_LIST, NULL);
	c->fn.list = done;
	c->arg = arg;
	return storage_refused(c, pool->backend->list(pool->ctx, listed, c, ret_err));
}

static void measured(void *arg, const struct err *err, const struct storage_space *space)
{
	struct call *c = arg;
	storage_space_fn *done = c->fn.space;
	void *done_arg = c->arg;

	call_drop(c);
	done(done_arg, err, space);
}

int storage_space(struct storage *s, const char *pool_name, storage_space_fn *done, void *arg, struct err *ret_err)
{
	struct pool *pool = storage_find_pool(s, pool_name, ret_err);
	struct call *c;

	if (!pool)
		return -ENODEV;
	c = storage_call_new(s, pool, CALL_SPACE, NULL);
	c->fn.space = done;
	c->arg = arg;
	return storage_refused(c, pool->backend->space(pool->ctx, measured, c, ret_err));
}

static void watched(void *arg, const struct err *err, const struct storage_finding *findings, size_t n)
{
	struct call *c = arg;
	storage_watch_fn *done = c->fn.watch;
	void *done_arg = c->arg;

	call_drop(c);
	done(done_arg, err, findings, n);
}

int storage_watch(struct storage *s, const char *pool_name, storage_watch_fn *done, void *arg, struct err *ret_err)
{
	struct pool *pool = storage_find_pool(s, pool_name, ret_err);
	struct call *c;

	if (!pool)
		return -ENODEV;
	if (!pool->backend->watch)
		return err_set(ret_err, -ENOTSUP, "pool %s: there is nothing to watch", pool_name);
	c = storage_call_new(s, pool, CALL_WATCH, NULL);
	c->fn.watch = done;
	c->arg = arg;
	return storage_refused(c, pool->backend->watch(pool->ctx, watched, c, ret_err));
}

static void touched(void *arg, const struct err *err)
{
	struct call *c = arg;

	c->result = *err;
	storage_answer(c);
}

int storage_touch(struct storage *s, const char *pool_name, const char *files, storage_done_fn *done, void *arg, struct err *ret_err)
{
	struct pool *pool = storage_find_pool(s, pool_name, ret_err);
	struct call *c;

	if (!pool)
		return -ENODEV;
	if (!pool->backend->touch)
		return err_set(ret_err, -ENOTSUP, "pool %s: it has no files", pool_name);
	c = storage_call_new(s, pool, CALL_TOUCH, NULL);
	c->fn.done = done;
	c->arg = arg;
	return storage_refused(c, pool->backend->touch(pool->ctx, files, touched, c, ret_err));
}

static void unmarked(void *arg, const struct err *err, const struct storage_mark *marks, size_t n)
{
	(void)err;
	(void)marks;
	(void)n;
	call_drop(arg);
}

static void unmark(struct storage *s, struct pool *pool, const char *identity)
{
	struct call *c = storage_call_new(s, pool, CALL_IDENTIFY, NULL);

	storage_refused(c, pool->backend->identify(pool->ctx, NULL, identity, unmarked, c, NULL));
}

static void identified(void *arg, const struct err *err, const struct storage_mark *marks, size_t n)
{
	struct call *c = arg;
	storage_marks_fn *done = c->fn.marks;
	void *done_arg = c->arg;

	if (c->unmark[0])
		unmark(c->storage, c->pool, c->unmark);
	call_drop(c);
	done(done_arg, err, marks, n);
}

int storage_identify(struct storage *s, const char *pool_name, const char *ours, const char *instead, storage_marks_fn *done, void *arg,
		     struct err *ret_err)
{
	struct pool *pool = storage_find_pool(s, pool_name, ret_err);
	struct call *c;

	if (!pool)
		return -ENODEV;
	if (!pool->backend->identify)
		return err_set(ret_err, -ENOTSUP, "pool %s: nothing tells its place from others", pool_name);
	c = storage_call_new(s, pool, CALL_IDENTIFY, NULL);
	c->fn.marks = done;
	c->arg = arg;
	return storage_refused(c, pool->backend->identify(pool->ctx, ours, instead, identified, c, ret_err));
}

void storage_unmark(struct storage *s, const char *pool_name, const char *identity)
{
	struct pool *pool = storage_find_pool(s, pool_name, NULL);

	if (!pool || !pool->backend->identify)
		return;
	for (size_t i = 0; i < s->calls.n; i++)
		if (s->calls.v[i]->pool == pool && s->calls.v[i]->kind == CALL_IDENTIFY)
			STRCPY(s->calls.v[i]->unmark, identity);
	unmark(s, pool, identity);
}

static void looked(void *arg, const struct err *err, const struct volume_info *volumes, size_t n)
{
	struct call *c = arg;

	(void)volumes;
	(void)n;
	c->result = *err;
	storage_answer(c);
}

/* It is there: now whose it is. */
static void looked_first(void *arg, const struct err *err, const struct volume_info *volumes, size_t n)
{
	struct call *c = arg;
	const struct pool *pool = c->pool;
	struct err failed = *err;
	int r = failed.code;

	(void)volumes;
	(void)n;
	if (r == 0)
		r = pool->backend->identify ? pool->backend->identify(pool->ctx, NULL, NULL, identified, c, &failed) : -ENOTSUP;
	if (r == -ENOTSUP)
		failed = (struct err){ 0 };
	if (r < 0)
		identified(c, &failed, NULL, 0);
}

/* A pool that nobody else knows. */
static struct call *look_new(struct storage *s, const struct pool_conf *conf, void *arg, struct err *ret_err)
{
	struct pool *pool;
	struct call *c;

	if (pool_open(s, conf, &pool, ret_err) < 0)
		return NULL;
	pool->forgotten = true;
	vec_push(&s->leaving, pool);
	c = storage_call_new(s, pool, CALL_LOOK, NULL);
	c->arg = arg;
	return c;
}

int storage_look(struct storage *s, const struct pool_conf *conf, storage_done_fn *done, void *arg,
		 struct err *ret_err)
{
	struct call *c = look_new(s, conf, arg, ret_err);

	if (!c)
		return -EINVAL;
	c->fn.done = done;
	return storage_refused(c, c->pool->backend->list(c->pool->ctx, looked, c, ret_err));
}

int storage_look_marks(struct storage *s, const struct pool_conf *conf, storage_marks_fn *done, void *arg, struct err *ret_err)
{
	struct call *c = look_new(s, conf, arg, ret_err);

	if (!c)
		return -EINVAL;
	c->fn.marks = done;
	return storage_refused(c, c->pool->backend->list(c->pool->ctx, looked_first, c, ret_err));
}

int storage_look_list(struct storage *s, const struct pool_conf *conf, storage_list_fn *done, void *arg, struct err *ret_err)
{
	struct call *c = look_new(s, conf, arg, ret_err);

	if (!c)
		return -EINVAL;
	c->fn.list = done;
	return storage_refused(c, c->pool->backend->list(c->pool->ctx, listed, c, ret_err));
}

/* Its pool goes with it, and what the backend runs for that. */
void storage_look_cancel(struct storage *s, const void *arg)
{
	for (size_t i = 0; i < s->calls.n; i++)
		if (s->calls.v[i]->kind == CALL_LOOK && s->calls.v[i]->arg == arg) {
			call_drop(s->calls.v[i]);
			return;
		}
}
