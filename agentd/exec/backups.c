/* SPDX-License-Identifier: Apache-2.0
 * Backups on this node. A backup gives way to all else that is ordered for its guest: the keeper is
 * stopped, the job waits for its end, and the wish, which still stands, starts another one later. */
#include "exec_priv.h"

#include "policy/backup.h"
#include "policy/repository.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define LOOK_US (2 * US_PER_S)

/* Stands while its keeper runs, and after its report until the wish is gone. */
struct backup_run {
	struct exec *x;
	char guest[MODEL_NAME_MAX];
	uint64_t wish;
	struct keeper *keeper;
	struct job *job; /* of a stopped guest; busy while the keeper runs */
};

static uint64_t wish_of(const struct guest *g)
{
	return g && g->backups ? g->backups->wanted : 0;
}

static bool is_steady(const struct exec *x, const struct guest *g)
{
	const struct local *l = local_get(x, g->name);
	enum domain_state state = l ? local_state(x, l) : DOMAIN_STATE_INVALID;

	return (state == DOMAIN_RUNNING || state == DOMAIN_PAUSED || state == DOMAIN_IO_ERROR) &&
	       local_is_owner(x, g, l->epoch) && !g->operation && g->move.phase == MOVE_NONE &&
	       !model_busy_volume(x->conf.model, g) && strcmp(x->mending, g->name);
}

/* People may start the guest meanwhile, or define it anew with other volumes. */
static bool holds_guest(const struct job *j, const struct guest *g)
{
	const struct guest_volume *used;

	vec_each(used, &g->volumes) {
		const struct volume *v = model_volume(j->x->conf.model, used->pool, used->name);

		if (backup_holds(v) && v->operation != j->op.id)
			return false;
	}
	return guest_is_dormant(g) || g->state == GUEST_HELD;
}

static bool may_go_on(const struct backup_run *run)
{
	const struct guest *g = model_guest(run->x->conf.model, run->guest);

	return wish_of(g) == run->wish &&
	       (run->job ? holds_guest(run->job, g) : is_steady(run->x, g));
}

/* @result: the backup's id, and in a second line what retention has done. */
static void report(const struct backup_run *run, const char *result, const char *failure)
{
	size_t len = strcspn(result, "\n");
	struct command c = { .kind = CMD_REPORT_BACKUP,
			     .operation = run->wish,
			     .node = run->x->node,
			     .ok = !*failure };

	STRCPY(c.name, run->guest);
	snprintf(c.detail, sizeof(c.detail), "%.*s", (int)len, result);
	STRCPY(c.text, *failure || !result[len] ? failure : result + len + 1);
	run->x->conf.events->report(run->x->conf.ctx, &c);
}

static void ended(void *ctx, const struct err *err, const char *result)
{
	struct backup_run *run = ctx, was = *run;

	run->keeper = NULL;
	if (err->code && (err->code == -ECANCELED || !may_go_on(run)))
		map_remove(was.x->backups, was.guest);
	else
		report(run, result, err->text);
	if (was.job)
		job_called(was.job, &(struct err){ 0 });
	was.x->conf.events->moved(was.x->conf.ctx);
}

static struct backup_run *add_run(struct exec *x, const struct guest *g, struct job *j)
{
	struct backup_run *run = mem_new(struct backup_run);

	*run = (struct backup_run){ .x = x, .wish = wish_of(g), .job = j };
	STRCPY(run->guest, g->name);
	map_put(x->backups, g->name, run);
	return run;
}

static bool begin(struct backup_run *run, const struct guest *g, const struct guest_spec *spec,
		  struct domain *d)
{
	const struct driver *driver = &run->x->conf.driver;
	_cleanup_(buf_free) struct buf order = { 0 };
	struct err err = { .text = "its hypervisor makes no backups" };

	backup_order(run->x, g, spec, run->job ? run->job->paths.v : NULL, &order);
	if (!driver->ops->keep ||
	    driver->ops->keep(driver->drv, d, buf_cstr(&order), ended, run, &run->keeper, &err) < 0)
		report(run, "", err.text);
	return run->keeper;
}

static void begin_running(struct exec *x, const struct local *l)
{
	const struct guest *g = model_guest(x->conf.model, l->guest);
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;

	if (!wish_of(g) || map_get(x->backups, g->name) || !is_steady(x, g) ||
	    spec_parse(g->spec, strlen(g->spec), &spec, NULL) < 0)
		return;
	spec_complete(spec);
	begin(add_run(x, g, NULL), g, spec, l->domain);
}

/* True while the job is at work. */
static bool begin_stopped(struct job *j, const struct guest *g)
{
	if (!j->failure[0] && (j->spec || job_parse_as_defined(j, g, &j->spec)) &&
	    job_map_next(j, ACCESS_PRIVATE) && j->busy)
		return true;
	if (j->failure[0])
		report(add_run(j->x, g, j), "", j->failure);
	else
		j->busy = begin(add_run(j->x, g, j), g, j->spec, NULL);
	j->asked = true;
	return j->busy;
}

/* The epoch of an inherited job is too old for its volumes. It only ends, and the wish orders a new one. */
void step_backup(struct job *j)
{
	const struct guest *g = model_guest(j->x->conf.model, j->op.guest);

	if (!j->asked && !j->inherited && wish_of(g) && !map_get(j->x->backups, g->name) &&
	    holds_guest(j, g) && begin_stopped(j, g))
		return;
	j->asked = true;
	if (j->tickets.n)
		job_release_volumes(j); /* its end steps the job */
	else
		job_report(j, "");
}

bool backup_gives_way(struct exec *x, const char *guest)
{
	const struct backup_run *run = map_get(x->backups, guest);

	if (run && run->keeper)
		x->conf.driver.ops->keep_stop(run->keeper);
	return run && run->keeper;
}

/* A job passes over a stopped guest without volumes, for which no node could work. */
static uint32_t proposer(const struct model *m, const struct guest *g)
{
	const struct repository *r = repository_at(m, backup_next(m, g).path);
	const struct node *n = r && !backup_held(m, g, 0) && *backup_next(m, g).job
				       ? repository_worker(m, r, 0)
				       : NULL;

	return n ? n->id : backup_node(m, g);
}

/* A node begins one of these at a time. */
static void look(void *ctx)
{
	struct exec *x = ctx;
	int64_t now = x->conf.events->ledger_us(x->conf.ctx);
	struct command c = { .kind = CMD_BACKUP_DUE };
	struct map_iter it = { 0 };
	const struct guest *g;

	env_timer(&x->conf.env, &x->backups_timer, LOOK_US, look, x);
	while (!map_count(x->backups) && !c.name[0] && (g = map_next(x->conf.model->guests, &it)))
		if ((backup_is_due(x->conf.model, g, now) || (wish_of(g) && !g->owner.node)) &&
		    proposer(x->conf.model, g) == x->node)
			STRCPY(c.name, g->name);
	if (c.name[0] && exec_may_run(x))
		x->conf.events->report(x->conf.ctx, &c);
}

void backups_follow(struct exec *x)
{
	struct map_iter runs = { 0 }, locals = { 0 };
	struct backup_run *run;
	const struct local *l;

	if (!x->conf.driver.ops || !x->conf.driver.ops->keep)
		return;
	while ((run = map_next(x->backups, &runs))) {
		struct backup_run was = *run;

		if (run->keeper && !may_go_on(run))
			backup_gives_way(x, run->guest);
		if (!run->keeper && wish_of(model_guest(x->conf.model, run->guest)) != run->wish)
			map_remove(x->backups, was.guest);
	}
	while ((l = map_next(x->locals, &locals)))
		begin_running(x, l);
	if (!x->backups_timer)
		env_timer(&x->conf.env, &x->backups_timer, LOOK_US, look, x);
}
