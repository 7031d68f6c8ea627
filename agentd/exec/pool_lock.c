/* SPDX-License-Identifier: Apache-2.0
 * The locks of pools that the storage here takes: asked of the ledger, and shared by all who want one at the same time.
 *
 * Only the model says who holds a lock. What an agent before us held is ours to give back, but its tools may still be writing: so it is taken anew,
 * and the pool listed, which has to wait for them (storage/backend.h). */
#include "exec_priv.h"

#include "policy/apply.h"

#include <stdlib.h>

#define LIST_AGAIN_US (5 * US_PER_S)

struct taker {
	storage_locked_fn *done;
	void *arg;
};

/* One pool's lock, as this agent sees it. */
struct lock {
	struct exec *x;
	char pool[MODEL_NAME_MAX];
	bool asked;			/* a command of ours is on its way: until it is applied nothing else is done */
	bool takes;			/* it is CMD_POOL_LOCK */
	uint64_t since;			/* index at which that was taken: holdings from then on are this agent's. 0: none is */
	uint64_t generation;		/* the last one that takers were given */
	size_t users;			/* takes that were not given back */
	VEC(struct taker) waiting;
	struct env_timer *soon, *list_again;
	bool inherited;			/* it is being taken back from an agent before us */
};

static struct owner me(const struct exec *x)
{
	return (struct owner){ .node = x->node, .incarnation = x->conf.incarnation };
}

/* What the model says of it; NULL: there is no such pool any more. */
static const struct pool_lock *record_of(const struct lock *l)
{
	const struct pool *p = model_pool(l->x->conf.model, l->pool);

	return p ? &p->lock : NULL;
}

static bool is_ours(const struct lock *l)
{
	const struct pool_lock *r = record_of(l);

	return r && l->since && exec_is_me(l->x, &r->holder) && r->holder.epoch >= l->since;
}

/* Who comes while another node waits has to wait behind that one. */
static bool is_shared(const struct lock *l)
{
	const struct pool_lock *r = record_of(l);

	return l->generation != r->holder.epoch || !r->next.node;
}

static void told(void *arg, const struct err *err, uint64_t index);

static void order(struct lock *l, struct command *c)
{
	struct err err;

	STRCPY(c->name, l->pool);
	l->takes = c->kind == CMD_POOL_LOCK;
	l->asked = l->x->conf.events->order(l->x->conf.ctx, c, told, l, &err) == 0;
}

/* Takes or gives back, if it is time to. */
static void ask(struct lock *l)
{
	const struct pool *p = model_pool(l->x->conf.model, l->pool);
	const struct owner life = me(l->x);

	if (l->asked || !p || !exec_may_run(l->x))
		return;
	if (is_ours(l)) {
		if (!l->users && (!l->waiting.n || !is_shared(l)))
			order(l, &(struct command){ .kind = CMD_POOL_UNLOCK, .epoch = p->lock.holder.epoch });
	} else if (l->waiting.n && !(l->since && exec_is_me(l->x, &p->lock.next)) && pool_would_lock(l->x->conf.model, p, &life)) {
		order(l, &(struct command){ .kind = CMD_POOL_LOCK, .node = life.node, .incarnation = life.incarnation });
	}
}

static struct taker first_of(struct lock *l)
{
	struct taker t = l->waiting.v[0];

	vec_remove(&l->waiting, 0);
	return t;
}

static void refuse_all(struct lock *l)
{
	struct err err;

	err_set(&err, -ENODEV, "pool %s: it was deleted", l->pool);
	while (l->waiting.n) {
		struct taker t = first_of(l);

		t.done(t.arg, &err, 0);
	}
}

static bool can_serve(const struct lock *l)
{
	if (!l->waiting.n || l->asked || !exec_may_run(l->x))
		return false;
	return !record_of(l) || (is_ours(l) && is_shared(l));
}

/* Those who wait now. Each may do anything with its lock at once, also give it back: then another node may have its turn. */
static void serve(void *arg)
{
	static const struct err fine;
	struct lock *l = arg;
	size_t n = l->waiting.n;

	if (!can_serve(l))
		return;
	if (!record_of(l)) {
		refuse_all(l);
		return;
	}
	l->generation = record_of(l)->holder.epoch;
	while (n-- > 0 && l->waiting.n && !l->asked) {
		struct taker t = first_of(l);

		l->users++;
		t.done(t.arg, &fine, l->generation);
	}
	ask(l);
}

/* Whoever waits is never told from inside a call. */
static void look(struct lock *l)
{
	ask(l);
	if (can_serve(l))
		env_defer(&l->x->conf.env, &l->soon, serve, l);
}

/* It was refused because somebody was faster, or nobody knows what came of it: the model says how it is now. */
static void told(void *arg, const struct err *err, uint64_t index)
{
	struct lock *l = arg;

	l->asked = false;
	l->since = l->takes && !err->code ? index : 0;
	look(l);
}

static struct lock *lock_of(struct exec *x, const char *pool)
{
	struct lock *l = map_get(x->locks, pool);

	if (l)
		return l;
	l = mem_new(struct lock);
	l->x = x;
	STRCPY(l->pool, pool);
	map_put(x->locks, pool, l);
	return l;
}

/* ---- for the storage ---- */

static int lock_take(void *ctx, const char *pool, storage_locked_fn *done, void *arg, struct err *ret_err)
{
	struct lock *l = lock_of(ctx, pool);

	(void)ret_err;
	vec_push(&l->waiting, (struct taker){ done, arg });
	look(l);
	return 0;
}

static bool lock_holds(void *ctx, const char *pool, uint64_t generation)
{
	const struct exec *x = ctx;
	const struct pool *p = model_pool(x->conf.model, pool);

	if (!p || !exec_may_run(x))
		return false;
	return exec_is_me(x, &p->lock.holder) && p->lock.holder.epoch == generation;
}

/* Of whatever generation: its tools may have written up to now, so what is held here is not given back before. */
static void lock_give(void *ctx, const char *pool, uint64_t generation)
{
	struct lock *l = lock_of(ctx, pool);

	(void)generation;
	l->users--;
	look(l);
}

static void lock_forget(void *ctx, const void *arg)
{
	struct exec *x = ctx;
	struct map_iter it = { 0 };
	struct lock *l;

	while ((l = map_next(x->locks, &it)))
		for (size_t i = l->waiting.n; i-- > 0;)
			if (l->waiting.v[i].arg == arg)
				vec_remove(&l->waiting, i);
}

static const struct storage_lock_ops lock_ops = { .take = lock_take, .holds = lock_holds, .give = lock_give, .forget = lock_forget };

/* ---- what an agent before us held ---- */

static void list(void *arg);

static void listed(void *arg, const struct err *err, const struct volume_info *volumes, size_t n)
{
	struct lock *l = arg;

	(void)volumes, (void)n;
	if (err->code && record_of(l)) {
		exec_log(l->x, 4, "pool %s stays locked: who began to change it may not be through: %s", l->pool, err->text);
		env_timer(&l->x->conf.env, &l->list_again, LIST_AGAIN_US, list, l);
		return;
	}
	l->inherited = false;
	lock_give(l->x, l->pool, l->generation);
}

static void list(void *arg)
{
	struct lock *l = arg;
	struct err err;

	if (storage_list(l->x->conf.storage, l->pool, listed, l, &err) < 0)
		listed(l, &err, NULL, 0);
}

static void inherited(void *arg, const struct err *err, uint64_t generation)
{
	struct lock *l = arg;

	(void)generation;
	if (err->code)
		l->inherited = false;
	else
		list(l);
}

static void take_back(struct exec *x, const struct pool *p)
{
	struct lock *l = lock_of(x, p->name);

	if (l->inherited || l->asked || is_ours(l))
		return;
	l->inherited = true;
	lock_take(x, p->name, inherited, l, NULL);
}

/* ---- for the executor ---- */

void locks_follow(struct exec *x)
{
	struct map_iter pools = { 0 }, locks = { 0 };
	const struct pool *p;
	struct lock *l;

	while ((p = map_next(x->conf.model->pools, &pools)))
		if (exec_is_me(x, &p->lock.holder))
			take_back(x, p);
	while ((l = map_next(x->locks, &locks)))
		look(l);
}

static void lock_free(void *p)
{
	struct lock *l = p;

	env_cancel(&l->x->conf.env, &l->soon);
	env_cancel(&l->x->conf.env, &l->list_again);
	vec_free(&l->waiting);
	free(l);
}

void locks_new(struct exec *x)
{
	x->locks = map_new(lock_free);
	storage_set_locks(x->conf.storage, &(struct storage_locks){ &lock_ops, x });
}
