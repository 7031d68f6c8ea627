/* SPDX-License-Identifier: Apache-2.0
 * Sends alerts. Without a majority nothing can be committed, so a node keeps the alerts about that
 * in mailboxes of its own, for the recipients that it knew last. */
#include "messenger.h"

#include "base/log.h"
#include "letter.h"
#include "policy/alert.h"
#include "policy/notice.h"
#include "policy/text.h"

#include <stdlib.h>

#define LOOK_US    (500 * US_PER_MS)
#define CUT_OFF_US (10 * US_PER_S)
#define BOOT_US    (60 * US_PER_S) /* the other nodes may only be later */

/* The way to one recipient. */
struct route {
	struct messenger *ms;
	struct recipient
		to; /* as it was when the last call began; its box has this node's own alerts */
	struct child *child;
	uint64_t id; /* of the alert in that call */
	bool own;
	enum { REPORT_NONE, REPORT_OWED, REPORT_PROPOSED } reporting;
	struct command report;
};

struct messenger {
	struct env env;
	struct children children;
	struct engine *engine;
	struct engine_status status; /* at the last look */
	struct map *routes;          /* name -> struct route */
	struct env_timer *timer;
	struct mono alone_at; /* the node counts as cut off from then on */
	bool cut_off, frozen; /* as it was told */
	bool proposes_due;
};

static void look(void *ctx);

static void route_free(void *route)
{
	struct route *r = route;

	if (r->child)
		r->ms->children.ops->cancel(r->ms->children.ctx, r->child);
	engine_abandon(r->ms->engine, r);
	mailbox_clear(&r->to.box);
	vec_free(&r->to.params);
	free(r);
}

static void follow_recipients(struct messenger *ms, const struct model *m)
{
	struct map_iter it = { 0 };
	const struct recipient *to;
	struct route *r;

	while ((r = map_next(ms->routes, &it)))
		if (!alert_recipient(m, r->to.name))
			map_remove(ms->routes, SAY(r->to.name));
	vec_each(to, &m->recipients) {
		if (map_get(ms->routes, to->name))
			continue;
		r = mem_new(struct route);
		r->ms = ms;
		STRCPY(r->to.name, to->name);
		map_put(ms->routes, to->name, r);
	}
}

static void end_call(struct route *r, const struct err *err)
{
	struct messenger *ms = r->ms;

	env_defer(&ms->env, &ms->timer, look, ms);
	if (err->code)
		log_error("an alert for %s failed: %s", r->to.name, err->text);
	if (r->own) {
		mailbox_tried(&r->to.box, mailbox_find(&r->to.box, r->id), !err->code,
			      ms->status.clock_us);
		return;
	}
	r->report = (struct command){
		.kind = CMD_ALERT_SENT, .node = ms->status.node, .epoch = r->id, .ok = !err->code
	};
	STRCPY(r->report.name, r->to.name);
	STRCPY(r->report.text, err->text);
	r->reporting = REPORT_OWED;
}

static void called(void *ctx, const struct child_end *end)
{
	struct route *r = ctx;
	struct err err = { 0 };

	r->child = NULL;
	letter_outcome(&r->to, end, &err);
	end_call(r, &err);
}

static void call(struct route *r, const struct recipient *to, const struct alert *a)
{
	struct alert shown = *a;
	const struct letter letter = { to, &shown, engine_model(r->ms->engine)->cluster,
				       r->ms->status.node_name };
	const struct fence_conf_param *p;
	struct err err = { 0 };

	STRCPY(shown.text, SAY(notice_sentence(notice_load(a->text)).text));
	r->id = a->id;
	STRCPY(r->to.program, to->program);
	vec_clear(&r->to.params);
	vec_each(p, &to->params)
		vec_push(&r->to.params, *p);
	if (letter_send(&letter, &r->ms->children, called, r, &r->child, &err) < 0)
		end_call(r, &err);
}

static void call_next(struct route *r, const struct model *m)
{
	const struct recipient *to = alert_recipient(m, r->to.name);
	const struct engine_status *s = &r->ms->status;
	const struct alert *a;

	mailbox_sum_up(&r->to.box, s->clock_us);
	a = mailbox_next(&r->to.box, s->clock_us);
	r->own = a != NULL;
	if (!a && s->current && !r->reporting && alert_sender(m, to) == s->node)
		a = mailbox_next(&to->box, s->clock_us);
	if (a)
		call(r, to, a);
}

static void reported(void *ctx, const struct err *err, uint64_t index)
{
	struct route *r = ctx;

	(void)err, (void)index;
	r->reporting = REPORT_NONE;
	env_defer(&r->ms->env, &r->ms->timer, look, r->ms);
}

static bool propose(struct messenger *ms, const struct command *c, engine_done_fn *done, void *ctx)
{
	struct command_id id;
	struct err err;

	return ms->status.current && engine_submit(ms->engine, c, done, ctx, &id, &err) == 0;
}

static void raise_own(struct messenger *ms, enum alert_kind kind, const char *text)
{
	struct alert a = { .kind = kind, .time_us = ms->status.clock_us };
	struct map_iter it = { 0 };
	struct route *r;

	STRCPY(a.subject, ms->status.node_name);
	STRCPY(a.text, text);
	while ((r = map_next(ms->routes, &it)))
		mailbox_put(&r->to.box, a);
}

static void watch_self(struct messenger *ms, const struct node *me)
{
	const struct engine_status *s = &ms->status;
	bool cut_off;

	if (s->current)
		ms->alone_at = mono_add(env_now(&ms->env), CUT_OFF_US);
	cut_off = me && !me->going && !me->leaving &&
		  mono_diff_us(env_now(&ms->env), ms->alone_at) >= 0;
	if (s->frozen && !ms->frozen)
		raise_own(ms, ALERT_FROZEN,
			  "its guard has run out: its guests stand still, and may start on other "
			  "nodes");
	if (cut_off && !ms->cut_off)
		raise_own(ms, ALERT_CUT_OFF,
			  SAY("the node takes no part in the cluster: ", s->why_not));
	ms->frozen = s->frozen;
	ms->cut_off = cut_off;
}

static void due_applied(void *ctx, const struct err *err, uint64_t index)
{
	(void)err, (void)index;
	((struct messenger *)ctx)->proposes_due = false;
}

static void look(void *ctx)
{
	struct messenger *ms = ctx;
	const struct model *m = engine_model(ms->engine);
	struct map_iter it = { 0 };
	struct route *r;

	env_timer(&ms->env, &ms->timer, LOOK_US, look, ms);
	engine_status(ms->engine, &ms->status);
	follow_recipients(ms, m);
	watch_self(ms, model_node(m, ms->status.node));
	while ((r = map_next(ms->routes, &it))) {
		if (r->reporting == REPORT_OWED && propose(ms, &r->report, reported, r))
			r->reporting = REPORT_PROPOSED;
		if (!r->child)
			call_next(r, m);
	}
	if (!ms->proposes_due && alert_is_due(m, ms->status.clock_us) &&
	    alert_sender(m, m->recipients.v) == ms->status.node)
		ms->proposes_due =
			propose(ms, &(struct command){ .kind = CMD_ALERT_DUE }, due_applied, ms);
}

struct messenger *messenger_new(const struct env *env, const struct children *children,
				struct engine *engine)
{
	struct messenger *ms = mem_new(struct messenger);

	*ms = (struct messenger){ .env = *env,
				  .children = *children,
				  .engine = engine,
				  .routes = map_new(route_free),
				  .alone_at = mono_add(env_now(env), BOOT_US) };
	env_timer(env, &ms->timer, LOOK_US, look, ms);
	return ms;
}

void messenger_free(struct messenger *ms)
{
	if (!ms)
		return;
	env_cancel(&ms->env, &ms->timer);
	engine_abandon(ms->engine, ms);
	map_free(ms->routes);
	free(ms);
}
