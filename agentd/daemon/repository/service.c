/* SPDX-License-Identifier: Apache-2.0
 * Follows the model's repositories and their tasks. */
#include "service_priv.h"

#include <stdlib.h>

#define TICK_US    (100 * US_PER_MS)
#define IDLE_US    US_PER_S /* while there is no repository */
#define PRESENT_US (30 * US_PER_S)
#define MISSING_US (5 * US_PER_S)
#define PROPOSE_US (2 * US_PER_S)

/* A task of this node, from its start until the model says that it has ended. */
struct running {
	struct service *s;
	uint64_t index;
	bool has_one_claim;    /* its child got only the claim of the task's guest */
	struct command report; /* its kind is set once the child has ended */
	struct mono report_at;
};

const struct model *service_model(const struct service *s)
{
	return engine_model(s->conf.engine);
}

bool service_is_time(const struct service *s, struct mono when)
{
	return mono_diff_us(env_now(&s->conf.env), when) >= 0;
}

struct mono service_in(const struct service *s, int64_t us)
{
	return mono_add(env_now(&s->conf.env), us);
}

static void applied(void *ctx, const struct err *err, uint64_t index)
{
	(void)ctx, (void)err, (void)index;
}

bool service_propose(struct service *s, const struct command *c)
{
	struct command_id id;
	struct err err;

	return engine_submit(s->conf.engine, c, applied, s, &id, &err) == 0;
}

static void watch_free(void *watch)
{
	struct watch *w = watch;

	helper_cancel(w->s, w);
	json_decref(w->missing);
	json_decref(w->given_up);
	free(w);
}

static void looked(void *ctx, const struct err *err, const char *result)
{
	struct watch *w = ctx;
	const struct repository *r = repository_named(service_model(w->s), w->name);
	json_auto_t *found = json_loads(result, 0, NULL);
	struct command c = { .kind = CMD_REPOSITORY_SEEN,
			     .node = w->s->status.node,
			     .epoch = w->revision };
	enum presence now;

	STRCPY(c.name, w->name);
	STRCPY(c.detail, found ? jsonr_str(found, "presence") : presence_text(PRESENCE_MISSING));
	STRCPY(c.text, found ? jsonr_str(found, "text") : err->text);
	now = presence_parse(c.detail);
	w->looks = false;
	w->look_at = service_in(w->s, now == PRESENCE_PRESENT ? PRESENT_US : MISSING_US);
	if (r && repository_presence(r, c.node) != now && !service_propose(w->s, &c))
		w->look_at = service_in(w->s, MISSING_US);
}

static void look(struct watch *w, const struct repository *r)
{
	_cleanup_(buf_free) struct buf request = { 0 };
	struct jsonw j = jsonw_begin(&request);
	struct err err;

	helper_begin(r, "look", &j);
	w->looks = true;
	if (helper_run(w->s, &j, looked, w, &err) < 0)
		looked(w, &err, "");
}

static void follow_repositories(struct service *s, const struct model *m)
{
	const struct repository *r;
	struct map_iter it = { 0 };
	struct watch *w;

	while ((w = map_next(s->watches, &it))) {
		r = repository_named(m, w->name);
		if (!r || r->revision != w->revision)
			map_remove(s->watches, SAY(w->name));
	}
	vec_each(r, &m->repositories) {
		w = map_get(s->watches, r->name);
		if (!w) {
			w = mem_new(struct watch);
			*w = (struct watch){ .s = s, .revision = r->revision };
			STRCPY(w->name, r->name);
			map_put(s->watches, w->name, w);
		}
		if (!w->looks && service_is_time(s, w->look_at))
			look(w, r);
		store_follow(w, r);
	}
}

static void running_free(void *running)
{
	struct running *run = running;

	helper_cancel(run->s, run);
	free(run);
}

static void run_task(struct running *run, const struct repository_task *t,
		     const struct guest *only);

static void task_ended(void *ctx, const struct err *err, const char *text)
{
	json_auto_t *result = json_loads(text, 0, NULL);
	struct running *run = ctx;
	const struct repository_task *t = repository_task(service_model(run->s), run->index);
	struct command *c = &run->report;

	if (run->has_one_claim && result && !json_object_size(result)) {
		if (t && !t->ended)
			run_task(run, t, NULL);
		return;
	}
	*c = (struct command){ .kind = CMD_REPORT_REPOSITORY, .operation = run->index };
	c->damaged = json_is_true(json_object_get(result, "damaged"));
	c->ok = result && !c->damaged;
	STRCPY(c->text, result ? jsonr_str(result, "text") : err->text);
	STRCPY(c->name, jsonr_str(result, "owner"));
	STRCPY(c->at, jsonr_str(result, "newest_deleted"));
	STRCPY(c->detail, jsonr_str(result, "newest_left"));
	service_propose(run->s, c);
	run->report_at = service_in(run->s, PROPOSE_US);
}

/* @only: the guest whose claim is expected to be enough, or NULL. */
static void run_task(struct running *run, const struct repository_task *t, const struct guest *only)
{
	struct service *s = run->s;
	const struct repository *r = repository_named(service_model(s), t->repository);
	_cleanup_(buf_free) struct buf request = { 0 };
	struct jsonw j = jsonw_begin(&request);
	struct err err;

	run->has_one_claim = only;
	helper_begin(r, repository_action_text(t->action), &j);
	jsonw_kv_str(&j, "guest", t->guest);
	jsonw_kv_str(&j, "backup", t->backup);
	jsonw_kv_str(&j, "disk", t->disk);
	jsonw_kv_str(&j, "job", t->job);
	jsonw_kv_bool(&j, "one_claim", only);
	helper_claims(s, r, only, &j);
	if (helper_run(s, &j, task_ended, run, &err) < 0)
		task_ended(run, &err, "");
}

static void begin_task(struct service *s, const struct repository_task *t)
{
	bool verifies_one = t->action == REPOSITORY_VERIFY && t->backup[0];
	struct running *run = mem_new(struct running);

	*run = (struct running){ .s = s, .index = t->index };
	map_put_u64(s->tasks, t->index, run);
	run_task(run, t, verifies_one ? model_guest(service_model(s), t->guest) : NULL);
}

static bool is_to_begin(const struct service *s, const struct repository_task *t)
{
	return !t->ended && t->node == s->status.node &&
	       id_equal(&t->incarnation, &s->conf.incarnation) && !map_get_u64(s->tasks, t->index);
}

static void follow_tasks(struct service *s, const struct model *m)
{
	const struct repository_task *t;
	struct map_iter it = { 0 };
	struct running *run;

	while ((run = map_next(s->tasks, &it))) {
		t = repository_task(m, run->index);
		if (!t || t->ended) {
			map_remove_u64(s->tasks, run->index);
		} else if (run->report.kind && service_is_time(s, run->report_at)) {
			service_propose(s, &run->report);
			run->report_at = service_in(s, PROPOSE_US);
		}
	}
	vec_each(t, &m->repository_tasks)
		if (is_to_begin(s, t))
			begin_task(s, t);
}

/* An agent that only restarts begins its tasks again. */
static bool is_orphan(const struct model *m, const struct repository_task *t)
{
	const struct node *n = model_node(m, t->node);

	return !t->ended && (!n || !node_in_ring(n) || !id_equal(&n->incarnation, &t->incarnation));
}

/* The leader ends the tasks of lost nodes, and begins the verifications that are due. */
static bool find_duty(const struct service *s, const struct model *m, struct command *ret)
{
	const struct repository_task *t;
	const struct backup_job *job;

	vec_each(t, &m->repository_tasks) {
		if (!is_orphan(m, t))
			continue;
		*ret = (struct command){ .kind = CMD_REPORT_REPOSITORY, .operation = t->index };
		STRCPY(ret->text, SAY(model_node_name(m, t->node), " was lost during the ",
				      repository_action_text(t->action), "; run it again"));
		return true;
	}
	vec_each(job, &m->backup_jobs) {
		if (!job->verify_us || job->verify_us > s->status.clock_us ||
		    !repository_worker(m, repository_named(m, job->repository), 0))
			continue;
		*ret = (struct command){ .kind = CMD_REPOSITORY_TASK,
					 .task.action = REPOSITORY_VERIFY };
		STRCPY(ret->name, job->repository);
		STRCPY(ret->task.job, job->name);
		STRCPY(ret->reason, SAY("backup job ", job->name));
		return true;
	}
	return false;
}

static void tick(void *ctx)
{
	struct service *s = ctx;
	const struct model *m = service_model(s);
	const struct node *me;
	struct command c;

	env_timer(&s->conf.env, &s->timer, m->repositories.n ? TICK_US : IDLE_US, tick, s);
	engine_status(s->conf.engine, &s->status);
	me = model_node(m, s->status.node);
	listing_follow(s);
	if (!s->status.current || !me)
		return;
	if (!me->arbiter)
		follow_repositories(s, m);
	follow_tasks(s, m);
	if (s->status.ledger.leader == me->id && service_is_time(s, s->propose_at) &&
	    find_duty(s, m, &c) && service_propose(s, &c))
		s->propose_at = service_in(s, PROPOSE_US);
}

void service_poll(struct service *s)
{
	const struct repository_task *t;

	vec_each(t, &service_model(s)->repository_tasks)
		if (t->action == REPOSITORY_VERIFY && is_to_begin(s, t))
			env_timer(&s->conf.env, &s->timer, 0, tick, s);
}

void service_cancel(struct service *s, const void *ctx)
{
	helper_cancel(s, ctx);
	listing_cancel(s, ctx);
}

struct service *service_new(const struct service_conf *conf)
{
	struct service *s = mem_new(struct service);

	*s = (struct service){ .conf = *conf,
			       .watches = map_new(watch_free),
			       .tasks = map_new(running_free) };
	conf->side->message = listing_message;
	conf->side->ctx = s;
	env_timer(&s->conf.env, &s->timer, IDLE_US, tick, s);
	return s;
}

void service_free(struct service *s)
{
	if (!s)
		return;
	s->conf.side->message = NULL;
	env_cancel(&s->conf.env, &s->timer);
	engine_abandon(s->conf.engine, s);
	map_free(s->watches);
	map_free(s->tasks);
	service_cancel(s, NULL);
	vec_free(&s->helpers);
	vec_free(&s->questions);
	vec_free(&s->answers);
	free(s);
}
