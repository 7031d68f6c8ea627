/* SPDX-License-Identifier: Apache-2.0
 * A guest of this node copies its disks (rules M1 to M3 of docs/safety.md). OP_MIRROR ends with the
 * guest standing still. Only OP_MIRROR_END lets it go on, with the disks that the ledger names then. */
#include "exec_priv.h"

#include "policy/mirror.h"

#define LOOK_US      (20 * US_PER_MS)
#define PROGRESS_US  US_PER_S /* each report is an entry of the ledger */
#define RETRY_US     US_PER_S
#define SWITCH_TRIES 5

bool mirror_holds(const struct exec *x, const struct guest *g)
{
	const struct job *j = g->mirror ? job_of(x, g->name, OP_MIRROR) : NULL;

	return g->mirror && (!j || j->inherited || j->mirror.holds);
}

/* True: the call is under way. Else the job has failed, or tries again in a moment. */
static bool note_call(struct job *j, int rc, const struct err *err)
{
	if (rc != -EALREADY && rc != -ENOTCONN && rc != -EBUSY)
		return job_begin(j, rc, err);
	job_wait_for(j, LOOK_US);
	return false;
}

static void set_running(struct job *j, const struct local *l, bool runs)
{
	const struct driver *driver = &j->x->conf.driver;
	struct err err;

	note_call(j,
		  (runs ? driver->ops->cont : driver->ops->pause)(driver->drv, l->domain,
								  job_called, j, &err),
		  &err);
}

static bool act(struct job *j, const struct local *l, const struct mirror_params *params)
{
	const struct driver *driver = &j->x->conf.driver;
	struct err err;

	return note_call(
		j, driver->ops->mirror(driver->drv, l->domain, params, job_called, j, &err), &err);
}

/* Its ticket goes to the process, which may have it open for longer than this job lasts. */
static void map_next_target(struct job *j, const struct guest *g, struct local *l)
{
	const struct volume *v = mirror_target(j->x->conf.model, &g->mirror->disks.v[j->paths.n]);
	struct ticket t = volumes_ticket(j->x, v->pool, v->name, l->epoch, ACCESS_PRIVATE);
	struct err err;

	if (v->state == VOLUME_FAILED)
		job_fail(j, v->reason);
	if (v->state != VOLUME_READY ||
	    !note_call(j, storage_map(j->x->conf.storage, &t, job_mapped, j, &err), &err))
		return;
	vec_push(&j->tickets, t);
	volumes_hand_over(&j->tickets, l);
}

/* False: the job has failed. */
static bool describe(struct job *j, const struct guest *g, struct mirror_params *ret)
{
	const struct model *m = j->x->conf.model;
	const struct mirror_disk *disk;

	if (!j->spec && !job_parse(j, g, &j->spec))
		return false;
	ret->bytes_per_s = (uint64_t)g->mirror->mib_per_s << 20;
	vec_each(disk, &g->mirror->disks) {
		const struct volume *from = mirror_source(m, disk), *to = mirror_target(m, disk);
		const struct volume *named = ret->action == MIRROR_SWITCH ? to : from;
		const struct spec_disk *drive = spec_drive_with(j->spec, named->pool, named->name);

		if (!drive || (g->mirror->moves && !mirror_can_switch(drive))) {
			job_fail(j, "it is none of the guest's disks");
			return false;
		}
		ret->targets[ret->n_targets] = (struct mirror_target){
			.drive = drive,
			.path = j->paths.v[ret->n_targets],
			.format = to->format[0] ? to->format : "raw",
			.size = from->size,
			.sparse = to->sparse,
		};
		ret->n_targets++;
	}
	return true;
}

static bool act_on_targets(struct job *j, const struct guest *g, const struct local *l,
			   enum mirror_action action)
{
	struct mirror_params params = { .action = action };

	return describe(j, g, &params) && act(j, l, &params);
}

/* The process of the job's guest, if a step may be taken now. Its end is reported for itself. */
static struct local *process_of(const struct job *j, const struct guest *g)
{
	struct local *l = g && g->operation == j->op.id ? local_get(j->x, g->name) : NULL;

	return l && !l->ending && local_state(j->x, l) != DOMAIN_BEING_CREATED && exec_may_run(j->x)
		       ? l
		       : NULL;
}

/* ---- OP_MIRROR ---- */

static void report_progress(struct job *j, unsigned per_cent)
{
	struct command c = { .kind = CMD_REPORT_PROGRESS, .operation = j->op.id, .size = per_cent };
	struct mono now = env_now(&j->x->conf.env);

	if (per_cent == j->mirror.per_cent || per_cent > 99 ||
	    (j->told.us && mono_diff_us(now, j->told) < PROGRESS_US))
		return;
	j->told = now;
	j->mirror.per_cent = per_cent;
	j->x->conf.events->report(j->x->conf.ctx, &c);
}

/* A disk that moves stays with its guest, so only a clone needs clean file systems. */
static void finish(struct job *j, const struct guest *g, const struct local *l)
{
	j->mirror.holds = true;
	if (local_state(j->x, l) != DOMAIN_RUNNING)
		j->copied = act_on_targets(j, g, l, MIRROR_FINISH);
	else if (!g->mirror->moves && !j->mirror.has_frozen && guest_wants_freeze(g))
		j->mirror.has_frozen =
			act(j, l, &(struct mirror_params){ .action = MIRROR_FREEZE });
	else
		set_running(j, l, false);
}

/* A replicated target counts only when its second copy has caught up too. */
static void follow_copy(struct job *j, const struct guest *g, const struct local *l)
{
	struct domain_info info;

	if (!j->mirror.has_looked) {
		j->mirror.has_looked = act(j, l, &(struct mirror_params){ .action = MIRROR_LOOK });
		return;
	}
	j->mirror.has_looked = false;
	exec_domain(j->x, g->name, &info);
	if (info.mirror.caught_up &&
	    !mirror_target(j->x->conf.model, g->mirror->disks.v)->copies.stale) {
		finish(j, g, l);
		return;
	}
	job_wait_for(j, LOOK_US);
	report_progress(j, info.mirror.per_cent);
}

static void copy_next(struct job *j, const struct guest *g, struct local *l)
{
	if (j->mirror.holds)
		finish(j, g, l);
	else if (local_state(j->x, l) == DOMAIN_FROZEN)
		set_running(j, l, true);
	else if (j->paths.n < g->mirror->disks.n)
		map_next_target(j, g, l);
	else if (!j->asked)
		j->asked = act_on_targets(j, g, l, MIRROR_BEGIN);
	else
		follow_copy(j, g, l);
}

/* An earlier agent may have reported success already. The ledger takes the first of the two reports. */
void step_mirror(struct job *j)
{
	const struct guest *g = model_guest(j->x->conf.model, j->op.guest);
	struct local *l = process_of(j, g);

	if (!l)
		return;
	j->with_guest = true;
	if (!j->x->conf.driver.ops->mirror)
		job_fail(j, "its hypervisor cannot copy a disk that is in use");
	if (j->inherited)
		job_fail(j, "its node's agent restarted meanwhile");
	if (mirror_why_cancelled(j->x->conf.model, g))
		job_fail(j, mirror_why_cancelled(j->x->conf.model, g));
	if (!j->failure[0] && !j->copied)
		copy_next(j, g, l);
	if (!j->busy && (j->failure[0] || j->copied))
		job_report(j, "");
}

/* ---- OP_MIRROR_END ---- */

static bool switch_drive(struct job *j, const struct guest *g, const struct local *l)
{
	struct machine machine;
	struct mirror_params params = { .action = MIRROR_SWITCH, .machine = &machine.args };
	char *paths[SPEC_DRIVES_MAX], none[] = "";

	if (!describe(j, g, &params))
		return false;
	for (size_t i = 0; i < SPEC_DRIVES_MAX; i++)
		paths[i] =
			spec_volume(j->spec, i) == params.targets[0].drive ? j->paths.v[0] : none;
	machine_keep_reserved(j->x, j->spec);
	machine_describe(j->x, g, j->spec, paths, &machine);
	return act(j, l, &params);
}

/* It runs only if an earlier agent has switched it already; that is simply done again. */
static void switch_next(struct job *j, const struct guest *g, struct local *l)
{
	if (!j->paths.n)
		map_next_target(j, g, l);
	else if (local_state(j->x, l) == DOMAIN_RUNNING)
		set_running(j, l, false);
	else
		j->mirror.is_switching = switch_drive(j, g, l);
}

static bool should_go_on(const struct job *j, const struct guest *g, const struct local *l)
{
	enum guest_state wanted = g->state == GUEST_LOST ? g->before_loss : g->state;
	enum domain_state state = local_state(j->x, l);

	return state == DOMAIN_FROZEN || (state == DOMAIN_PAUSED && wanted != GUEST_PAUSED);
}

static bool needs_switch(const struct job *j, const struct guest *g)
{
	return g->mirror->moves && g->mirror->phase == MIRROR_COMMITTED && !j->mirror.has_switched;
}

/* The guest goes on first, since a failed target may take long to close. */
static void end_next(struct job *j, const struct guest *g, struct local *l)
{
	if (needs_switch(j, g))
		switch_next(j, g, l);
	else if (should_go_on(j, g, l))
		set_running(j, l, true);
	else if (!j->asked && j->x->conf.driver.ops->mirror)
		j->asked = act(j, l, &(struct mirror_params){ .action = MIRROR_CLEAR });
	else if (!j->released)
		job_release_rest(j, g, l);
	else
		job_report(j, "");
}

static void retry(struct job *j, const struct guest *g)
{
	if (needs_switch(j, g) && ++j->mirror.failures == SWITCH_TRIES) {
		job_report(j, "");
		return;
	}
	exec_log(j->x, 4, "%s", j->failure);
	j->failure[0] = '\0';
	j->asked = false;
	job_wait_for(j, RETRY_US);
}

void step_mirror_end(struct job *j)
{
	const struct guest *g = model_guest(j->x->conf.model, j->op.guest);
	struct local *l = process_of(j, g);

	if (!l)
		return;
	j->with_guest = true;
	j->mirror.has_switched |= j->mirror.is_switching && !j->failure[0];
	j->mirror.is_switching = false;
	if (g->mirror->phase == MIRROR_BROKEN) {
		STRCPY(l->why, "it could not open its moved disk");
		local_end(j->x, l);
	} else if (!j->failure[0]) {
		end_next(j, g, l);
	}
	if (j->failure[0])
		retry(j, g);
}
