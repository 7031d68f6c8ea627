/* SPDX-License-Identifier: Apache-2.0
 * Repositories, and the tasks that nodes run in them. */
#include "apply_priv.h"

#include "policy/backup.h"
#include "policy/backup_job.h"
#include "policy/repository.h"

#define RUNNING_MAX (MODEL_TASKS_MAX / 2)

struct repository *apply_find_repository(const struct model *m, const char *name,
					 struct err *ret_err)
{
	struct repository *r = repository_named(m, name);

	if (!r)
		err_set(ret_err, -ENOENT, "there is no repository %s; see `domus repository list`",
			name);
	return r;
}

int repository_check_writable(const struct repository *r, struct err *ret_err)
{
	if (!r || !r->read_only)
		return 0;
	return err_set(ret_err, -EINVAL,
		       "repository %s is read-only in this cluster; see domus-backup(7)", r->name);
}

static void set_presence(const struct model *m, struct repository *r, uint32_t node,
			 enum presence presence)
{
	for (size_t i = r->sights.n; i-- > 0;)
		if (r->sights.v[i].node == node || !model_node(m, r->sights.v[i].node))
			vec_remove(&r->sights, i);
	vec_push(&r->sights, (struct repository_sight){ node, presence });
}

static int check_new(const struct model *m, const struct command *c, struct err *ret_err)
{
	const struct repository *r;

	if (!name_is_fine(c->name) || c->text[0] != '/' || id_is_none(&c->incarnation) ||
	    !model_node(m, c->node))
		return err_set(ret_err, -EINVAL, "a repository needs a name and an absolute path");
	vec_each(r, &m->repositories) {
		bool same_name = !strcmp(r->name, c->name),
		     same_path = repository_same_path(r->path, c->text);

		if (same_name != same_path || (!same_name && id_equal(&r->id, &c->incarnation)))
			return err_set(ret_err, -EEXIST, "repository %s exists already, in %s",
				       r->name, r->path);
	}
	if (!repository_named(m, c->name) && m->repositories.n == MODEL_REPOSITORIES_MAX)
		return err_set(ret_err, -ENOSPC, "there are %d repositories already",
			       MODEL_REPOSITORIES_MAX);
	return 0;
}

/* A directory that has lost its contents gets a new mark when it is created again. */
int apply_repository_set(struct model *m, const struct command *c, struct err *ret_err)
{
	struct repository *r = repository_named(m, c->name);
	int rc = check_new(m, c, ret_err);

	if (rc < 0)
		return rc;
	if (!r)
		r = vec_add(&m->repositories);
	if (!id_equal(&r->id, &c->incarnation)) {
		vec_clear(&r->sights);
		memset(&r->stored, 0, sizeof(r->stored));
	}
	STRCPY(r->name, c->name);
	STRCPY(r->path, c->text);
	r->id = c->incarnation;
	r->read_only = c->ok;
	r->revision = m->index;
	set_presence(m, r, c->node, PRESENCE_PRESENT);
	event_add(m, c->name, NOTICE(REPOSITORY_SET, c->name, r->path, FLAG_IF(r->read_only)));
	return 0;
}

int apply_repository_delete(struct model *m, const struct command *c, struct err *ret_err)
{
	struct repository *r = apply_find_repository(m, c->name, ret_err);
	const struct backup_job *job;

	if (!r)
		return -ENOENT;
	vec_each(job, &m->backup_jobs)
		if (!strcmp(job->repository, r->name))
			return err_set(ret_err, -EBUSY,
				       "backup job %s writes to %s; change or delete the job first",
				       job->name, r->name);
	for (size_t i = m->repository_tasks.n; i-- > 0;)
		if (!strcmp(m->repository_tasks.v[i].repository, r->name))
			vec_remove(&m->repository_tasks, i);
	vec_free(&r->sights);
	vec_remove(&m->repositories, (size_t)(r - m->repositories.v));
	event_add(m, c->name, NOTICE(REPOSITORY_DELETED, c->name));
	return 0;
}

static bool is_hex(const char *text, size_t len)
{
	return strlen(text) == len && strspn(text, "0123456789abcdef") == len;
}

int apply_repository_key(struct model *m, const struct command *c, struct err *ret_err)
{
	struct repository *r = apply_find_repository(m, c->name, ret_err);

	if (!r)
		return -ENOENT;
	if (c->params.n != 1 || !is_hex(c->params.v->key, sizeof(r->salt) - 1) ||
	    !is_hex(c->params.v->value, sizeof(r->key) - 1))
		return err_set(ret_err, -EINVAL, "the key has 64 hex digits, and its salt has 32");
	STRCPY(r->salt, c->params.v->key);
	STRCPY(r->key, c->params.v->value);
	r->stored.digest[0] = '\0';
	event_add(m, c->name, NOTICE(REPOSITORY_KEY_SET, c->name));
	return 0;
}

int apply_repository_adopt(struct model *m, const struct command *c, struct err *ret_err)
{
	struct repository *r = apply_find_repository(m, c->name, ret_err);
	int rc = r ? repository_check_writable(r, ret_err) : -ENOENT;

	if (rc < 0)
		return rc;
	r->adopted_us = m->time_us;
	event_add(m, c->name, NOTICE(REPOSITORY_ADOPTED, c->name));
	return 0;
}

int apply_repository_seen(struct model *m, const struct command *c, struct err *ret_err)
{
	struct repository *r = repository_named(m, c->name);
	enum presence before, now = presence_parse(c->detail);

	if (!r || r->revision != c->epoch || !model_node(m, c->node) || now <= PRESENCE_UNKNOWN)
		return err_set(ret_err, -ESTALE, "repository %s has changed", c->name);
	before = repository_presence(r, c->node);
	set_presence(m, r, c->node, now);
	if (now != before && (now != PRESENCE_PRESENT || before != PRESENCE_UNKNOWN))
		event_add(
			m, r->name,
			now == PRESENCE_PRESENT
				? NOTICE(REPOSITORY_BACK, model_node_name(m, c->node))
				: NOTICE(REPOSITORY_MISSING, model_node_name(m, c->node), c->text));
	return 0;
}

int apply_repository_stored(struct model *m, const struct command *c, struct err *ret_err)
{
	struct repository *r = repository_named(m, c->name);

	if (!r || r->revision != c->epoch)
		return err_set(ret_err, -ESTALE, "repository %s has changed", c->name);
	if (c->text[0] && strcmp(r->stored.problem, SAY(c->text)) != 0)
		event_add(m, r->name, NOTICE(REPOSITORY_STORE_FAILED, c->text));
	STRCPY(r->stored.digest, c->detail);
	STRCPY(r->stored.problem, SAY(c->text));
	if (c->ok)
		r->stored.time_us = m->time_us;
	return 0;
}

bool repository_has_room(const struct model *m)
{
	const struct repository_task *t;
	size_t running = 0;

	vec_each(t, &m->repository_tasks)
		running += !t->ended;
	return running < RUNNING_MAX;
}

/* Frees the place of the oldest task that has ended, if one is needed. */
static int make_room(struct model *m, struct err *ret_err)
{
	const struct repository_task *t, *oldest = NULL;

	vec_each(t, &m->repository_tasks)
		if (t->ended && !oldest)
			oldest = t;
	if (!repository_has_room(m))
		return err_set(ret_err, -EBUSY, "%d tasks are running in repositories; try again",
			       RUNNING_MAX);
	if (m->repository_tasks.n == MODEL_TASKS_MAX)
		vec_remove(&m->repository_tasks, (size_t)(oldest - m->repository_tasks.v));
	return 0;
}

static int check_task(const struct model *m, const struct repository *r, const struct command *c,
		      struct err *ret_err)
{
	const struct backup_job *job = backup_job_named(m, c->task.job);

	if (c->task.job[0] && (!job || !job->verify_us || job->verify_us > m->time_us))
		return err_set(ret_err, -ESTALE, "no verification of job %s is due", c->task.job);
	if (c->task.action == REPOSITORY_DELETE && (!c->task.guest[0] || !c->task.backup[0]))
		return err_set(ret_err, -EINVAL, "name the guest and the backup to delete");
	if (!repository_worker(m, r, 0))
		return err_set(ret_err, -EINVAL,
			       "no online node sees repository %s; mount %s, and see `domus "
			       "repository show %s`",
			       r->name, r->path, r->name);
	return c->task.action == REPOSITORY_VERIFY ? 0 : repository_check_writable(r, ret_err);
}

int apply_repository_task(struct model *m, const struct command *c, struct err *ret_err)
{
	const struct repository *r = apply_find_repository(m, c->name, ret_err);
	int rc = r ? check_task(m, r, c, ret_err) ?: make_room(m, ret_err) : -ENOENT;
	struct backup_job *job = backup_job_named(m, c->task.job);
	struct repository_task t = c->task;
	const struct node *n;

	if (rc < 0)
		return rc;
	n = repository_worker(m, r, c->node);
	t.index = m->index;
	t.node = n->id;
	t.incarnation = n->incarnation;
	STRCPY(t.repository, r->name);
	STRCPY(t.by, c->reason);
	vec_push(&m->repository_tasks, t);
	if (job)
		job->verify_us =
			job->verify_days ? m->time_us + job->verify_days * BACKUP_DAY_US : 0;
	if (job)
		event_assume_actor(m, ACTOR_BACKUP_JOB, job->name);
	event_add(m, r->name,
		  NOTICE(REPOSITORY_TASK_STARTED, repository_action_text(t.action), t.guest,
			 t.backup, n->name));
	return 0;
}

/* A verification that has not come to an end is repeated soon. */
static void end_verification(struct model *m, const struct repository_task *t,
			     const struct command *c)
{
	struct backup_job *job = backup_job_named(m, t->job);

	if (c->damaged)
		alert_raise(m, ALERT_BACKUP_DAMAGED, t->repository, t->result);
	if (job && (c->ok || c->damaged))
		STRCPY(job->damaged, c->ok ? "" : t->result);
	else if (job && job->verify_us)
		job->verify_us = m->time_us + BACKUP_DAY_US / 24;
}

int apply_report_repository(struct model *m, const struct command *c, struct err *ret_err)
{
	struct repository_task *t = repository_task(m, c->operation);
	struct guest *g = model_guest(m, c->name);

	if (c->operation && (!t || t->ended))
		return err_set(ret_err, -ESTALE, "that task in a repository is over");
	if (t) {
		t->ended = true;
		t->ok = c->ok;
		STRCPY(t->result, SAY(c->text));
		end_verification(m, t, c);
	}
	if (g && g->backups && c->at[0] && !strcmp(g->backups->last, c->at))
		STRCPY(g->backups->last, c->detail);
	event_add(m,
		  c->name[0] ? c->name
		  : t        ? t->repository
			     : m->cluster,
		  c->ok ? NOTICE(REPOSITORY_TASK_DONE, c->text)
			: NOTICE(REPOSITORY_TASK_FAILED, c->text, FLAG_IF(c->damaged)));
	return 0;
}
