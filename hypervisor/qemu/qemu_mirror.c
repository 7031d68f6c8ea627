/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: carries out the actions of hypervisor/mirror.h. */
#include "qemu_int.h"
#include "qemu_mirror_plan.h"

#include <jansson.h>
#include <string.h>

#define AGAIN_US   (2 * US_PER_MS)
#define PATIENCE_S 20 /* for jobs that were told to end; the guest may stand still meanwhile */
/* The mirror of a guest that writes without a break never becomes ready. */
#define LITTLE     (UINT64_C(1) << 20)

struct jobs {
	size_t all, caught_up, concluded;
	uint64_t done, total; /* bytes */
	const char *error;
};

static bool is_ours(const json_t *thing, const char *key)
{
	return !strncmp(jsonr_str(thing, key), QEMU_MIRROR, strlen(QEMU_MIRROR));
}

static bool has_status(const json_t *job, const char *status)
{
	return !strcmp(jsonr_str(job, "status"), status);
}

const char *qemu_mirror_error(const json_t *job)
{
	const char *io = jsonr_str(job, "io-status");

	if (*jsonr_str(job, "error"))
		return jsonr_str(job, "error");
	return strcmp(io, "ok") ? strerror(strcmp(io, "nospace") ? EIO : ENOSPC) : NULL;
}

static struct jobs count_jobs(const json_t *list)
{
	struct jobs jobs = { 0 };
	const json_t *job;
	size_t i;

	json_array_foreach(list, i, job) {
		uint64_t done = jsonr_u64(job, "offset"), total = jsonr_u64(job, "len");

		if (!is_ours(job, "device"))
			continue;
		jobs.all++;
		jobs.caught_up += (done || has_status(job, "ready")) && total <= done + LITTLE;
		jobs.concluded += has_status(job, "concluded");
		jobs.done += done;
		jobs.total += total;
		jobs.error = qemu_mirror_error(job) ?: jobs.error;
	}
	return jobs;
}

static void fail(struct domain *d, const char *why)
{
	struct err err;

	err_set(&err, -EIO, "%s", why);
	qemu_step_done(d, &err);
}

/* True: the step is answered, or the end of the process will answer it. */
static bool end_on_error(struct domain *d, const struct err *err)
{
	if (d->info.state == DOMAIN_ENDING)
		return true;
	if (err->code)
		qemu_step_done(d, err);
	return err->code;
}

static void ask_jobs(void *domain);

static void ask_again(struct domain *d)
{
	if (mono_diff_us(env_now(&d->q->env), d->mirror.until) > 0)
		fail(d, "the target is too slow, or does not answer");
	else
		env_timer(&d->q->env, &d->mirror.timer, AGAIN_US, ask_jobs, d);
}

/* ---- closing, after all jobs have gone ---- */

static void status_known(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	if (end_on_error(d, err))
		return;
	if (d->mirror.action == MIRROR_FINISH && !json_is_false(json_object_get(data, "running")))
		fail(d, "it did not stand still");
	else
		qemu_step_done(d, err);
}

/* QEMU before 9.1 keeps what was lent to a guest that stood still, and so the space of a deleted file. */
static void fdsets_known(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;
	const json_t *set;
	size_t i;

	if (end_on_error(d, err))
		return;
	json_array_foreach(data, i, set)
		qmp_conn_callf(d->qmp, "remove-fd", qmp_ignore, NULL, "{s:I}", "fdset-id",
			       (json_int_t)jsonr_u64(set, "fdset-id"));
	qmp_conn_call(d->qmp, "query-status", NULL, status_known, d);
}

static void nodes_known(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;
	const json_t *node;
	bool any = false;
	size_t i;

	if (end_on_error(d, err))
		return;
	json_array_foreach(data, i, node)
		if (is_ours(node, "node-name")) {
			any = true;
			qmp_conn_callf(d->qmp, "blockdev-del", qmp_ignore, NULL, "{s:s}",
				       "node-name", jsonr_str(node, "node-name"));
		}
	if (any)
		ask_again(d);
	else
		qmp_conn_call(d->qmp, "query-fdsets", NULL, fdsets_known, d);
}

/* ---- jobs ---- */

/* Gives @command to each of our jobs that has @status; NULL: to all. */
static void tell_jobs(struct domain *d, const json_t *list, const char *status, const char *command,
		      const char *key)
{
	const json_t *job;
	size_t i;

	json_array_foreach(list, i, job)
		if (is_ours(job, "device") && (!status || has_status(job, status)))
			qmp_conn_callf(d->qmp, command, qmp_ignore, NULL, "{s:s}", key,
				       jsonr_str(job, "device"));
}

/* block-job-cancel lets a ready mirror copy its rest and flush it. job-cancel does not. */
static void end_jobs(struct domain *d, const json_t *list, const struct jobs *jobs)
{
	if (jobs->concluded == jobs->all) {
		tell_jobs(d, list, NULL, "job-dismiss", "id");
		d->mirror.jobs = 0;
		qmp_conn_call(d->qmp, "query-named-block-nodes", "{\"flat\":true}", nodes_known, d);
		return;
	}
	if (d->mirror.action == MIRROR_FINISH)
		tell_jobs(d, list, "ready", "block-job-cancel", "device");
	else
		tell_jobs(d, list, NULL, "job-cancel", "id");
	ask_again(d);
}

static void jobs_known(void *ctx, const struct err *err, const struct json_t *data)
{
	struct jobs jobs = count_jobs(data);
	struct domain *d = ctx;
	bool looks = d->mirror.action == MIRROR_LOOK;

	if (end_on_error(d, err))
		return;
	if (d->mirror.action != MIRROR_CLEAR &&
	    (jobs.error || jobs.all != d->mirror.jobs || (looks && jobs.concluded))) {
		fail(d, jobs.error ?: "QEMU has ended the copy");
	} else if (looks) {
		d->info.mirror.caught_up = jobs.caught_up == jobs.all;
		d->info.mirror.per_cent = (unsigned)(jobs.done / (jobs.total / 100 + 1));
		qemu_step_done(d, err);
	} else {
		end_jobs(d, data, &jobs);
	}
}

static void ask_jobs(void *domain)
{
	struct domain *d = domain;

	if (d->qmp)
		qmp_conn_call(d->qmp, "query-block-jobs", NULL, jobs_known, d);
	else
		ask_again(d);
}

/* ---- the actions ---- */

static void planned(struct domain *d, const struct err *err)
{
	if (err->code || d->mirror.action == MIRROR_BEGIN || d->mirror.action == MIRROR_SWITCH)
		qemu_step_done(d, err);
	else
		ask_jobs(d);
}

static void plan_switch(struct domain *d, const struct mirror_params *p)
{
	bool devices[SPEC_DRIVES_MAX];
	struct qemu_argv_args a = qemu_args_of(d->q, p->machine, devices);
	uint32_t slot = p->targets[0].drive->at.slot;

	a.unlocked = d->info.unlocked;
	d->device_size[slot] = 0;
	d->info.fills[slot] = d->info.state == DOMAIN_IO_ERROR && d->info.fills[slot];
	qemu_mirror_plan_switch(&a, p->targets[0].drive, &d->change.plan);
}

static void thawed(struct domain *d, const struct err *err)
{
	d->mirror.until = mono_add(env_now(&d->q->env), PATIENCE_S * US_PER_S);
	planned(d, err);
}

/* True: the action goes on from there. Only a guest that runs can confirm its thaw. */
static bool freeze_or_thaw(struct domain *d)
{
	if (d->mirror.action == MIRROR_FREEZE) {
		qemu_quiesce_begin(d, qemu_step_done);
		return true;
	}
	qemu_quiesce_release(d);
	if (d->mirror.action != MIRROR_CLEAR || d->info.state != DOMAIN_RUNNING)
		return false;
	qemu_quiesce_end(d, &(struct err){ 0 }, thawed);
	return true;
}

int qemu_mirror(void *drv, struct domain *d, const struct mirror_params *params,
		driver_done_fn *done, void *ctx, struct err *ret_err)
{
	bool must_stand = params->action == MIRROR_FINISH || params->action == MIRROR_SWITCH;
	const struct qemu *q = drv;
	int r;

	if (must_stand && state_runs(d->info.state))
		return err_set(ret_err, -EINVAL, "guest %s does not stand still", d->info.name);
	r = qemu_step_begin(d, STEP_MIRROR, done, ctx, ret_err);
	if (r < 0)
		return r;
	d->mirror.action = params->action;
	d->mirror.until = mono_add(env_now(&q->env), PATIENCE_S * US_PER_S);
	if (freeze_or_thaw(d))
		return 0;
	if (params->action == MIRROR_BEGIN) {
		d->info.mirror = (struct mirror_progress){ 0 };
		d->mirror.jobs =
			qemu_mirror_plan_begin(params, q->cache_writeback, &d->change.plan);
	} else if (params->action == MIRROR_FINISH) {
		d->mirror.jobs = params->n_targets;
		qemu_mirror_plan_finish(params, &d->change.plan);
	} else if (params->action == MIRROR_SWITCH) {
		plan_switch(d, params);
	}
	qemu_change_run(d, planned);
	return 0;
}
