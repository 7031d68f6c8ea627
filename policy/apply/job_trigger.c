/* SPDX-License-Identifier: Apache-2.0
 * Triggers. The entry that records an event also queues it, so no change of the leader loses one.
 * An event has a chain: the jobs that have led to it. It triggers none of them, so no loop closes. */
#include "apply_priv.h"
#include "jobs.h"

#include "policy/selftest.h"

uint64_t job_bit(const struct stored_job *job)
{
	return UINT64_C(1) << job->bit % JOBS_MAX;
}

uint64_t job_chain_of(const struct model *m, const struct actor *actor)
{
	const struct stored_job *job = actor->type == ACTOR_JOB ? job_named(m, actor->name) : NULL;
	const struct job_run *run = job_last_run(job);

	return run ? run->cause.chain : job ? job_bit(job) : 0;
}

static struct job_mark *mark_of(struct model *m, const char *subject)
{
	struct job_mark *mark;

	while (m->job_marks.n && m->job_marks.v[0].until_us <= m->time_us)
		vec_remove(&m->job_marks, 0);
	vec_each(mark, &m->job_marks)
		if (!strcmp(mark->subject, subject))
			return mark;
	return NULL;
}

/* A backup can take longer than a mark lasts, and a drain has effects on other subjects. */
static uint64_t chain_of_tasks(const struct model *m, const struct event *e)
{
	const struct guest *g = model_guest(m, e->subject);
	const struct task *t;
	uint64_t chain = 0;

	vec_each(t, &m->tasks)
		if (!strcmp(t->object.name, e->subject) ||
		    (t->kind == TASK_DRAIN && g &&
		     !strcmp(t->object.name, model_node_name(m, g->owner.node))))
			chain |= job_chain_of(m, &t->actor);
	return chain;
}

/* Follows the mark of its subject too: a job's request sets it, and another's ends it. */
static uint64_t trace(struct model *m, const struct event *e)
{
	const struct job_mark *old = mark_of(m, e->subject);
	bool is_effect = e->body.actor.type == ACTOR_CLUSTER;
	struct job_mark mark = { .chain = is_effect ? chain_of_tasks(m, e)
						    : job_chain_of(m, &e->body.actor),
				 .until_us = m->time_us + CALENDAR_HOUR_US };
	uint64_t own = mark.chain, earlier = old ? old->chain : 0;

	if (is_effect && !own)
		return earlier;
	if (old || m->job_marks.n == JOB_MARKS_MAX)
		vec_remove(&m->job_marks, old ? (size_t)(old - m->job_marks.v) : 0);
	STRCPY(mark.subject, e->subject);
	mark.chain |= earlier;
	if (own)
		vec_push(&m->job_marks, mark);
	return is_effect ? mark.chain : own;
}

static bool is_wanted(const struct job_spec *spec, const char *subject, const struct notice *what)
{
	struct line term;

	if (spec->paused || !job_matches(spec->event, event_kind_text(notice_kind(*what)) ?: ""))
		return false;
	for (const char *at = spec->match; list_next(&at, &term);) {
		char *pattern = term.text + strcspn(term.text, "=");

		if (*pattern)
			*pattern++ = '\0';
		if (!job_matches(pattern, strcmp(term.text, "subject")
						  ? notice_value(*what, term.text).text
						  : subject))
			return false;
	}
	return true;
}

/* A batch has the time of its first event, and all else of its last. */
static void enqueue(struct stored_job *job, struct job_cause cause)
{
	if (job->spec->batch && job->queue.n) {
		struct job_cause *last = &job->queue.v[job->queue.n - 1];

		cause.time_us = last->time_us;
		cause.chain |= last->chain;
		*last = cause;
	} else if (job->queue.n < JOB_QUEUE_MAX) {
		vec_push(&job->queue, cause);
	} else {
		job->dropped++;
	}
}

static bool any_listens(const struct model *m)
{
	for (size_t i = 0; i < m->jobs.n; i++)
		if (m->jobs.v[i].spec->event[0])
			return true;
	return false;
}

void triggers_see(struct model *m, const struct event *e)
{
	struct stored_job *job;
	struct job_cause cause;
	struct notice what;

	if (!any_listens(m) || selftest_owner(m, e->subject))
		return;
	what = notice_load(e->body.notice);
	cause = (struct job_cause){ .time_us = e->time_us, .chain = trace(m, e) };
	STRCPY(cause.subject, e->subject);
	STRCPY(cause.notice, e->body.notice);
	vec_each(job, &m->jobs)
		if (!(cause.chain & job_bit(job)) && is_wanted(job->spec, e->subject, &what))
			enqueue(job, cause);
}

static bool is_queued(const struct stored_job *job, const char *subject)
{
	for (size_t i = 0; i < job->queue.n; i++)
		if (!strcmp(job->queue.v[i].subject, subject))
			return true;
	return false;
}

int apply_job_threshold(struct model *m, const struct command *c, struct err *ret_err)
{
	struct stored_job *job = job_named(m, c->name);
	const struct job_run *last = job_last_run(job);
	struct job_cause cause = { .time_us = m->time_us };

	if (!job || !job->spec->when[0] || job->spec->paused || c->epoch != (last ? last->id : 0) ||
	    job_running(job) || m->disarmed.index || is_queued(job, c->from))
		return err_set(ret_err, -ESTALE, "job %s has changed since it was measured",
			       c->name);
	STRCPY(cause.subject, c->from);
	STRCPY(cause.notice,
	       notice_store(m->level, NOTICE(CAUSE_JOB_THRESHOLD, job->spec->when, NUM(c->size)))
		       .text);
	enqueue(job, cause);
	return 0;
}
