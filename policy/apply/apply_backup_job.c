/* SPDX-License-Identifier: Apache-2.0
 * Backup jobs. Invariant: a guest has a turn in exactly the enabled jobs that cover it. */
#include "apply_priv.h"

#include "policy/backup.h"
#include "policy/backup_job.h"

static bool has_turn_in(const struct backup_job *job, const struct guest *g)
{
	return job && !job->disabled && backup_job_covers(job, g);
}

/* A backup under way deletes nothing for a job that has let go of its guest. */
static void drop_turns(const struct model *m, struct guest *g)
{
	struct backups *b = g->backups;

	for (size_t i = b ? b->turns.n : 0; i-- > 0;) {
		const struct backup_turn *turn = &b->turns.v[i];

		if (has_turn_in(backup_job_named(m, turn->job), g))
			continue;
		if (turn->retry_us)
			b->failed[0] = '\0';
		vec_remove(&b->turns, i);
	}
}

static void cover(const struct model *m, struct guest *g, bool at_once)
{
	const struct backup_job *job;

	drop_turns(m, g);
	vec_each(job, &m->backup_jobs) {
		struct backup_turn *turn;

		if (!has_turn_in(job, g) || backup_turn(g, job->name))
			continue;
		if (!g->backups)
			g->backups = mem_new(struct backups);
		turn = vec_add(&g->backups->turns);
		STRCPY(turn->job, job->name);
		turn->due_us = at_once ? m->time_us : backup_job_next(job, m->time_us);
	}
}

void backup_jobs_follow(const struct model *m, struct guest *g)
{
	cover(m, g, false);
}

/* A backup that is due stays due. */
static void cover_all(const struct model *m, const struct backup_job *job)
{
	struct map_iter it = { 0 };
	struct guest *g;

	while ((g = map_next(m->guests, &it))) {
		struct backup_turn *turn = job ? backup_turn(g, job->name) : NULL;

		if (turn && turn->due_us > m->time_us)
			turn->due_us = backup_job_next(job, m->time_us);
		cover(m, g, true);
	}
}

static int check_set(const struct model *m, const struct command *c, struct err *ret_err)
{
	const struct repository *r = apply_find_repository(m, c->job.repository, ret_err);

	if (!r)
		return -ENOENT;
	if (!name_is_fine(c->name))
		return err_set(ret_err, -EINVAL,
			       "a job's name is letters, digits, '.', '-' and '_'");
	if (!backup_job_named(m, c->name) && m->backup_jobs.n == MODEL_JOBS_MAX)
		return err_set(ret_err, -ENOSPC, "there are %d backup jobs already",
			       MODEL_JOBS_MAX);
	return backup_job_check(&c->job, ret_err)
		       ?: c->job.disabled ? 0
					  : repository_check_writable(r, ret_err);
}

int apply_backup_job_set(struct model *m, const struct command *c, struct err *ret_err)
{
	struct backup_job *job = backup_job_named(m, c->name), wanted = c->job;
	int64_t verify_us = m->time_us + wanted.verify_days * BACKUP_DAY_US;
	int rc = check_set(m, c, ret_err);

	if (rc < 0)
		return rc;
	if (!job)
		job = vec_add(&m->backup_jobs);
	STRCPY(wanted.name, c->name);
	if (wanted.verify_days && !wanted.disabled) {
		wanted.verify_us =
			job->verify_us && job->verify_us < verify_us ? job->verify_us : verify_us;
		STRCPY(wanted.damaged, job->damaged);
	}
	*job = wanted;
	cover_all(m, job);
	event_add(m, c->name,
		  job->disabled ? NOTICE(BACKUP_JOB_DISABLED, c->name)
				: NOTICE(BACKUP_JOB_SET, c->name, job->repository));
	return 0;
}

static struct backup_job *find(const struct model *m, const char *name, struct err *ret_err)
{
	struct backup_job *job = backup_job_named(m, name);

	if (!job)
		err_set(ret_err, -ENOENT, "there is no backup job %s; see `domus backup job list`",
			name);
	return job;
}

int apply_backup_job_delete(struct model *m, const struct command *c, struct err *ret_err)
{
	struct backup_job *job = find(m, c->name, ret_err);

	if (!job)
		return -ENOENT;
	vec_remove(&m->backup_jobs, (size_t)(job - m->backup_jobs.v));
	cover_all(m, NULL);
	event_add(m, c->name, NOTICE(BACKUP_JOB_DELETED, c->name));
	return 0;
}

int apply_backup_job_run(struct model *m, const struct command *c, struct err *ret_err)
{
	struct backup_job *job = find(m, c->name, ret_err);
	struct map_iter it = { 0 };
	const struct guest *g;

	if (!job)
		return -ENOENT;
	if (job->disabled)
		return err_set(ret_err, -EINVAL, "backup job %s is disabled", job->name);
	if (c->ok)
		job->verify_us = m->time_us;
	while (!c->ok && (g = map_next(m->guests, &it))) {
		struct backup_turn *turn = backup_turn(g, job->name);

		if (turn && turn->due_us > m->time_us)
			turn->due_us = m->time_us;
		if (turn && turn->retry_us)
			turn->retry_us = m->time_us;
	}
	event_add(m, c->name,
		  c->ok ? NOTICE(BACKUP_JOB_VERIFYING, c->name)
			: NOTICE(BACKUP_JOB_STARTED, c->name));
	return 0;
}
