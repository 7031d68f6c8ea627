/* SPDX-License-Identifier: Apache-2.0
 * The files of volumes that go along with a migration (policy/storage_migration.h). */
#include "exec_priv.h"

#include "policy/storage_migration.h"
#include "policy/sites.h"
#include "policy/text.h"

#include <string.h>

#define SWEEP_US (5 * US_PER_S) /* a removal is tried again */

static const struct volume *volume_at(const struct job *j)
{
	const struct guest *g = model_guest(j->x->conf.model, j->op.guest);

	return g && j->parts < g->volumes.n
		       ? model_volume(j->x->conf.model, g->volumes.v[j->parts].pool,
				      g->volumes.v[j->parts].name)
		       : NULL;
}

static void listed(void *job, const struct err *err, const struct volume_info *found, size_t n)
{
	struct job *j = job;
	const struct volume *v = volume_at(j);

	for (size_t i = 0; v && i < n; i++)
		if (!strcmp(found[i].name, v->name))
			job_fail(j,
				 SAY("its directory of pool ", v->pool,
				     " holds another file called ", v->name, ": move that away"));
	j->spare = SPARE_FREE;
	job_called(j, err);
}

static void made(void *job, const struct err *err)
{
	struct job *j = job;

	j->parts++;
	j->spare = SPARE_UNSEEN;
	job_called(j, err);
}

static void make(struct job *j, const struct volume *v)
{
	struct storage_work w = { .op = STORAGE_CREATE,
				  .size = v->size,
				  .sparse = v->sparse || v->format[0] };
	struct err err;

	STRCPY(w.volume, v->name);
	STRCPY(w.format, v->format);
	job_begin(j, storage_work(j->x->conf.storage, v->pool, &w, NULL, made, j, &err), &err);
}

/* A change of the model steps the job again. */
static void go_on(struct job *j, const struct guest *g, const struct volume *v)
{
	const char *obstacle = carry_obstacle(j->x->conf.model, g, v, j->x->node);
	struct command c = { .kind = CMD_SPARE_CLAIM, .epoch = j->op.epoch };
	struct err err;

	if (obstacle || marks_forbid(j->x, v->pool, &err)) {
		job_fail(j, SAY("volume ", v->pool, "/", v->name, ": ", obstacle ?: err.text));
	} else if (v->spare.epoch == j->op.epoch) {
		make(j, v);
	} else if (model_node(j->x->conf.model, v->spare.node)) {
		return; /* an older spare goes first */
	} else if (j->spare == SPARE_UNSEEN) {
		job_begin(j, storage_list(j->x->conf.storage, v->pool, listed, j, &err), &err);
	} else if (j->spare == SPARE_FREE) {
		j->spare = SPARE_CLAIMED;
		STRCPY(c.pool, v->pool);
		STRCPY(c.name, v->name);
		j->x->conf.events->report(j->x->conf.ctx, &c);
	}
}

bool carry_prepare(struct job *j, const struct guest *g)
{
	for (; j->parts < g->volumes.n; j->parts++)
		if (carry_takes(j->x->conf.model, g, volume_at(j))) {
			go_on(j, g, volume_at(j));
			return false;
		}
	return true;
}

static void swept(void *ctx, const struct err *err)
{
	struct exec *x = ctx;

	x->sweep.busy = false;
	x->sweep.next = mono_add(env_now(&x->conf.env), SWEEP_US);
	if (err->code && err->code != -ENOENT)
		exec_log(x, 4, "an old copy cannot be removed: %s", err->text);
	else
		x->conf.events->report(x->conf.ctx, &x->sweep.gone);
}

/* Only in the very folder in which the ledger has noted it, and not while the guest is being handed over. */
static bool is_to_go(const struct exec *x, const struct volume *v)
{
	const struct model *m = x->conf.model;
	const struct pool_sight *here =
		v->spare.node == x->node ? sites_sight(model_pool(m, v->pool), x->node) : NULL;
	const struct guest *g = here ? model_volume_user(m, v->pool, v->name) : NULL;

	if (!here || here->site != v->spare.site || here->site == v->site || carry_fills(m, v))
		return false;
	return !g || (!local_get(x, g->name) && g->move.phase != MOVE_ACTIVATING);
}

/* The last removal has failed, or the ledger has not heard of it yet. */
static bool was_just_tried(const struct exec *x, const struct volume *v)
{
	return v->spare.epoch == x->sweep.gone.epoch && !strcmp(v->name, x->sweep.gone.name) &&
	       mono_diff_us(env_now(&x->conf.env), x->sweep.next) < 0;
}

void carry_sweep(struct exec *x)
{
	struct map_iter it = { 0 };
	const struct volume *v;

	while (!x->sweep.busy && (v = map_next(x->conf.model->lookup->busy, &it))) {
		struct storage_work w = { .op = STORAGE_REMOVE };

		if (!is_to_go(x, v))
			continue;
		if (was_just_tried(x, v) || !exec_may_run(x))
			return;
		STRCPY(w.volume, v->name);
		STRCPY(w.stored, v->format[0] ? v->format : "raw");
		if (storage_work(x->conf.storage, v->pool, &w, NULL, swept, x, NULL) < 0)
			continue;
		x->sweep.busy = true;
		x->sweep.gone = (struct command){ .kind = CMD_SPARE_GONE, .epoch = v->spare.epoch };
		STRCPY(x->sweep.gone.pool, v->pool);
		STRCPY(x->sweep.gone.name, v->name);
	}
}
