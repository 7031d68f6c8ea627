/* SPDX-License-Identifier: Apache-2.0
 * Saving a guest's memory, and starting a guest from it. A keeper moves the bytes. An agent that
 * finds one of these operations half done lets it fail, since it cannot know how far the keeper got. */
#include "exec_priv.h"

#include "spec/spec_place.h"

#include <stdlib.h>
#include <string.h>

#define TELL_US (20 * US_PER_S) /* well before the start is overdue */

typedef int step_fn(void *drv, struct domain *d, driver_done_fn *done, void *ctx,
		    struct err *ret_err);

static void ask(struct job *j, const struct local *l, step_fn *step)
{
	struct err err;
	int rc = step(j->x->conf.driver.drv, l->domain, job_called, j, &err);

	if (rc == -EALREADY || rc == -ENOTCONN || !job_begin(j, rc, &err))
		job_wait(j);
}

static void tell(struct job *j, struct command c)
{
	STRCPY(c.name, j->op.guest);
	j->told = env_now(&j->x->conf.env);
	j->x->conf.events->report(j->x->conf.ctx, &c);
}

static void still_loads(void *job)
{
	struct job *j = job;
	struct command c = { .kind = CMD_GUEST_WAITS };

	STRCPY(c.reason, notice_store(j->x->conf.model->level, NOTICE(MEMORY_LOADING)).text);
	tell(j, c);
	env_timer(&j->x->conf.env, &j->timer, TELL_US, still_loads, j);
}

static void mapped(void *job, const struct err *err, const char *path)
{
	struct job *j = job;

	if (!err->code)
		j->places[0] = mem_strdup(path);
	job_called(j, err);
}

static void moved(void *job, const struct err *err, const char *bytes)
{
	struct job *j = job;

	env_cancel(&j->x->conf.env, &j->timer);
	j->keeper = NULL;
	j->copied = true;
	j->size = strtoull(bytes, NULL, 10);
	job_called(j, err);
}

static void begin_keeper(struct job *j, const struct local *l, const struct memory *s)
{
	const struct driver *driver = &j->x->conf.driver;
	_cleanup_(buf_free) struct buf order = { 0 };
	struct jsonw w = jsonw_begin(&order);
	struct err err;

	jsonw_object(&w);
	jsonw_kv_str(&w, "memory", j->places[0]);
	jsonw_kv_bool(&w, "load", j->op.kind == OP_START);
	jsonw_kv_u64(&w, "bytes",
		     s->bytes ?: model_volume(j->x->conf.model, s->pool, s->volume)->size);
	jsonw_object_end(&w);
	if (job_begin(j,
		      driver->ops->keep(driver->drv, l->domain, buf_cstr(&order), moved, j,
					&j->keeper, &err),
		      &err) &&
	    j->op.kind == OP_START)
		env_timer(&j->x->conf.env, &j->timer, TELL_US, still_loads, j);
}

/* Maps the volume, or starts the keeper. The job is busy afterwards. */
static void move_bytes(struct job *j, const struct local *l, const struct memory *s)
{
	struct ticket t = volumes_ticket(j->x, s->pool, s->volume, j->op.epoch, ACCESS_SHARED);
	struct err err;
	int rc;

	j->asked = true;
	if (j->places[0])
		begin_keeper(j, l, s);
	else if ((rc = storage_map(j->x->conf.storage, &t, mapped, j, &err)) != -EBUSY &&
		 job_begin(j, rc, &err))
		vec_push(&j->tickets, t);
	if (!j->busy)
		job_wait(j);
}

/* Before the report, after which the volume may be deleted. True: the release steps the job again. */
static bool unmaps(struct job *j)
{
	if (!j->asked || !j->tickets.n || (!j->copied && !j->failure[0]))
		return false;
	job_release_volumes(j);
	return true;
}

static void save_next(struct job *j, const struct guest *g, const struct local *l)
{
	const struct memory *s = g->saving;
	const struct volume *v = model_volume(j->x->conf.model, s->pool, s->volume);
	enum domain_state state = local_state(j->x, l);

	if (v->state == VOLUME_CREATING)
		return;
	if (v->state != VOLUME_READY)
		job_fail(j, v->reason);
	else if (state == DOMAIN_RUNNING)
		ask(j, l, j->x->conf.driver.ops->pause);
	else if (state != DOMAIN_PAUSED)
		job_fail(j, "it has stopped by itself");
	else if (!s->snapshot[0] || s->stands)
		move_bytes(j, l, s);
	else if (!j->told.us)
		tell(j, (struct command){ .kind = CMD_REPORT_STANDS, .operation = j->op.id });
}

/* QEMU takes its disks back only when the guest runs. Policy pauses a guest again that people want paused. */
static bool has_resumed(struct job *j, const struct guest *g, const struct local *l)
{
	const struct driver_ops *ops = j->x->conf.driver.ops;
	enum domain_state state = local_state(j->x, l);

	if (state == DOMAIN_SENDING || state == DOMAIN_BEING_CREATED || !exec_may_run(j->x))
		return false;
	if (j->tried || (state != DOMAIN_SENT &&
			 (state != DOMAIN_PAUSED || (g->state == GUEST_PAUSED && !j->copied))))
		return true;
	j->tried = true;
	ask(j, l, state == DOMAIN_SENT ? ops->resume_source : ops->cont);
	return false;
}

void step_save(struct job *j)
{
	const struct guest *g = model_guest(j->x->conf.model, j->op.guest);
	const struct local *l = local_get(j->x, j->op.guest);
	const struct volume *busy = g && l ? model_busy_volume(j->x->conf.model, g) : NULL;

	if (!g || g->operation != j->op.id || (busy && busy->operation))
		return;
	if (busy) /* its snapshot has failed, and is deleted only after this operation */
		job_fail(j, busy->reason);
	if (!j->x->conf.driver.ops->keep)
		job_fail(j, "its hypervisor saves no memory");
	else if (!l || j->inherited)
		job_fail(j, l ? "its node's agent restarted meanwhile" : "its process is gone");
	else if (!j->failure[0] && !j->copied)
		save_next(j, g, l);
	if (j->busy || (!j->failure[0] && !j->copied))
		return;
	if (l && (j->failure[0] || g->saving->snapshot[0]) && !has_resumed(j, g, l))
		return;
	if (!unmaps(j))
		job_report(j, "");
}

void memory_take_cards(struct guest_spec *spec)
{
	spec->ports = spec_ports(spec);
	vec_clear(&spec->nics);
}

/* The disks are open already, so the change needs no paths. */
static void plug_cards(struct job *j, const struct guest *g, const struct local *l)
{
	const struct driver *driver = &j->x->conf.driver;
	struct machine machine;
	struct err err;

	j->tried = true;
	spec_freep(&j->spec);
	if (job_parse(j, g, &j->spec) && job_parse(j, g, &j->from)) {
		memory_take_cards(j->from);
		machine_describe(j->x, g, j->spec, NULL, &machine);
		job_begin(j,
			  driver->ops->change(driver->drv, l->domain, j->from, &machine.args,
					      job_called, j, &err),
			  &err);
	}
	job_step(j);
}

void step_load(struct job *j, const struct guest *g)
{
	const struct local *l = local_get(j->x, j->op.guest);
	struct domain_info info;

	if (j->inherited && !j->created && (!l || local_state(j->x, l) == DOMAIN_INCOMING))
		job_fail(
			j,
			"its node's agent restarted meanwhile"); /* a process that is gone may have run */
	if (unmaps(j) || !job_make_process(j, ACCESS_PRIVATE, false))
		return;
	l = local_get(j->x, j->op.guest);
	exec_domain(j->x, j->op.guest, &info);
	if (info.state == DOMAIN_INCOMING && !j->copied)
		move_bytes(j, l, g->loading);
	else if (info.state == DOMAIN_LOADED && exec_may_run(j->x))
		ask(j, l, j->x->conf.driver.ops->activate);
	else if (info.was_running && g->loading->bare && !j->tried)
		plug_cards(j, g, l);
	else if (info.was_running)
		job_report(j, "");
}

bool memory_is_unused(const struct job *j)
{
	const struct guest *g = model_guest(j->x->conf.model, j->op.guest);

	return j->op.kind == OP_START && g && g->loading && !j->inherited && !j->asked;
}
