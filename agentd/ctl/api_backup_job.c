/* SPDX-License-Identifier: Apache-2.0
 * The methods about backup jobs, and the guests that none covers. */
#include "api_priv.h"

#include "base/zoneinfo.h"
#include "policy/backup.h"
#include "policy/backup_job.h"
#include "policy/text.h"

static int read_zone(const char *name, struct backup_job *job, struct err *ret_err)
{
	STRCPY(job->zone, *name ? name : "UTC");
	if (strcmp(job->zone, "UTC") != 0)
		return zoneinfo_read(job->zone, job->tz, sizeof(job->tz), ret_err);
	return STRCPY(job->tz, "UTC0");
}

void api_backup_job_set(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_BACKUP_JOB_SET);
	const struct params *p = &call->params;
	struct err err;

	c.job = (struct backup_job){ .every_min = (uint32_t)p->every_min,
				     .keep_last = (uint32_t)p->keep_last,
				     .hourly = (uint32_t)p->hourly,
				     .daily = (uint32_t)p->daily,
				     .weekly = (uint32_t)p->weekly,
				     .monthly = (uint32_t)p->monthly,
				     .mib_per_s = (uint32_t)p->size,
				     .verify_days = (uint32_t)p->verify_days,
				     .compress = p->compress,
				     .disabled = p->disabled };
	STRCPY(c.job.repository, p->repository);
	STRCPY(c.job.guests, p->guests);
	STRCPY(c.job.except, p->except);
	STRCPY(c.job.at, *p->times ? p->times : "00:00");
	if (read_zone(p->zone, &c.job, &err) < 0 || backup_job_check(&c.job, &err) < 0)
		call_fail(call, REPLY_BAD_REQUEST, "%s", err.text);
	else
		api_order(ctx, call, &c);
}

void api_backup_job_delete(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_BACKUP_JOB_DELETE);

	api_order(ctx, call, &c);
}

void api_backup_job_run(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_BACKUP_JOB_RUN);

	c.ok = call->params.full;
	api_order(ctx, call, &c);
}

static void covered_json(const struct model *m, const struct backup_job *job, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	jsonw_key(j, "covers");
	jsonw_array(j);
	while ((g = map_next(m->guests, &it))) {
		const struct backup_turn *turn = backup_turn(g, job->name);

		if (!backup_job_covers(job, g))
			continue;
		jsonw_object(j);
		jsonw_kv_i64(j, "due_us", turn ? turn->due_us : 0);

		jsonw_kv_str(j, "name", g->name);
		jsonw_kv_i64(j, "retry_us", turn ? turn->retry_us : 0);
		jsonw_object_end(j);
	}
	jsonw_array_end(j);
}

static void job_json(const struct model *m, const struct backup_job *job, int64_t now_us,
		     struct jsonw *j)
{
	jsonw_object(j);
	jsonw_kv_str(j, "at", job->at);
	covered_json(m, job, j);
	jsonw_kv_u64(j, "daily", job->daily);
	jsonw_kv_str(j, "damaged", job->damaged);
	jsonw_kv_bool(j, "disabled", job->disabled);
	jsonw_kv_u64(j, "every_min", job->every_min);
	jsonw_kv_str(j, "except", job->except);
	jsonw_kv_str(j, "guests", job->guests);
	jsonw_kv_u64(j, "hourly", job->hourly);
	jsonw_kv_u64(j, "keep_last", job->keep_last);
	jsonw_kv_u64(j, "mib_per_s", job->mib_per_s);
	jsonw_kv_bool(j, "compress", job->compress);
	jsonw_kv_u64(j, "monthly", job->monthly);
	jsonw_kv_str(j, "name", job->name);
	jsonw_kv_i64(j, "next_us", job->disabled ? 0 : backup_job_next(job, now_us));
	jsonw_kv_str(j, "repository", job->repository);
	jsonw_kv_u64(j, "verify_days", job->verify_days);
	jsonw_kv_i64(j, "verify_us", job->verify_us);
	jsonw_kv_u64(j, "weekly", job->weekly);
	jsonw_kv_str(j, "zone", job->zone);
	jsonw_object_end(j);
}

void api_backup_job_list(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct model *m = engine_model(api->engine);
	struct jsonw *j = call_result(call);
	const struct backup_job *job;

	jsonw_array(j);
	vec_each(job, &m->backup_jobs)
		job_json(m, job, env_wall(&api->env).us, j);
	jsonw_array_end(j);
	call_answer(call);
}

void api_uncovered_json(const struct model *m, struct jsonw *j)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	if (!m->backup_jobs.n)
		return;
	jsonw_key(j, "without_backups");
	jsonw_array(j);
	while ((g = map_next(m->guests, &it)))
		if (backup_next(m, g).us == INT64_MAX && backup_held(m, g, 0) && !g->is_probe)
			jsonw_str(j, g->name);
	jsonw_array_end(j);
}

void api_backup_job_alarms(const struct model *m, struct jsonw *j)
{
	const struct backup_job *job;

	vec_each(job, &m->backup_jobs)
		if (job->damaged[0])
			jsonw_str(j, SAY("the last verification of backup job ", job->name,
					 " found ", job->damaged));
}
