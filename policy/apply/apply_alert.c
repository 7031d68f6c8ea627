/* SPDX-License-Identifier: Apache-2.0
 * Alerts as they are raised, and the commands about their recipients. */
#include "apply_priv.h"
#include "downtime.h"

#include "policy/alert.h"
#include "policy/selftest.h"
#include "policy/watchdog.h"
#include "policy/update.h"

static struct alert alert_of(const struct model *m, enum alert_kind kind, const char *subject,
			     struct notice what)
{
	struct alert a = { .kind = kind, .time_us = m->time_us, .index = m->index };

	STRCPY(a.subject, subject);
	STRCPY(a.text, notice_store(m->level, what).text);
	return a;
}

void alert_raise_notice(struct model *m, enum alert_kind kind, const char *subject,
			struct notice what)
{
	struct recipient *r;

	if (selftest_owner(m, subject))
		return;
	vec_each(r, &m->recipients)
		mailbox_put(&r->box, alert_of(m, kind, subject, what));
}

void alert_raise(struct model *m, enum alert_kind kind, const char *subject, const char *text)
{
	alert_raise_notice(m, kind, subject, NOTICE(TEXT, text));
}

/* A planned end is no loss, as long as it keeps to its plan. */
static bool is_rebooted(const struct model *m, const struct node *n)
{
	const struct update_host *h = update_host(&m->update, n->id);

	return m->update.state == UPDATE_RUNNING && h && h->step == HOST_REBOOTING;
}

static bool is_newly_missed(const struct model *m, const struct node *n, int64_t now_us)
{
	bool overdue =
		n->state == NODE_AWAY && now_us - n->since_us >= ha_conf_default.agent_grace_us;

	if (n->missed || (n->state != NODE_LOST && !overdue) || id_is_none(&n->incarnation) ||
	    now_us < n->away_until_us)
		return false;
	return !(n->shutdown || n->leaving || n->going || is_rebooted(m, n) ||
		 watchdog_is_in_test(n)) ||
	       node_matters(m, n);
}

static void raise_lost(struct model *m, const struct node *n)
{
	struct line guests = downtime_node_lost(m, n);

	if (guests.text[0])
		alert_raise_notice(m, ALERT_NODE_LOST, n->name,
				   notice_because(NOTICE(CAUSE_HAD_GUESTS, guests.text),
						  apply_lost_cause(m, n)));
	else if (node_matters(m, n))
		alert_raise_notice(m, ALERT_NODE_LOST, n->name, apply_lost_cause(m, n));
	else
		alert_raise(m, ALERT_NODE_LOST, n->name,
			    SAY(n->name, " is ", node_state_text(n->state), ", and had no guests"));
}

void alert_follow_node(struct model *m, struct node *n)
{
	if (n->missed && node_online(n)) {
		n->missed = false;
		alert_raise(m, ALERT_NODE_BACK, n->name, "the node is back");
		downtime_node_back(m, n);
	} else if (m->recipients.n && is_newly_missed(m, n, m->time_us)) {
		n->missed = true;
		raise_lost(m, n);
	}
}

bool alert_is_due(const struct model *m, int64_t now_us)
{
	struct map_iter it = { 0 };
	const struct recipient *r;
	const struct node *n;

	vec_each(r, &m->recipients)
		if (mailbox_owes_sum(&r->box, now_us))
			return true;
	while (m->recipients.n && (n = map_next(m->nodes, &it)))
		if (is_newly_missed(m, n, now_us))
			return true;
	return m->recipients.n && (downtime_is_due(m, now_us) || backups_newly_overdue(m, now_us));
}

int apply_alert_due(struct model *m, const struct command *c, struct err *ret_err)
{
	struct map_iter it = { 0 };
	struct recipient *r;
	struct node *n;

	(void)c, (void)ret_err;
	vec_each(r, &m->recipients)
		mailbox_sum_up(&r->box, m->time_us);
	while ((n = map_next(m->nodes, &it)))
		alert_follow_node(m, n);
	downtime_raise(m);
	backups_raise_overdue(m);
	return 0;
}

/* What waits for a recipient of this name stays. */
int apply_alert_set(struct model *m, const struct command *c, struct err *ret_err)
{
	struct recipient *r = alert_recipient(m, c->name);
	const struct fence_conf_param *p;

	if (!name_is_fine(c->name) || !c->text[0] || c->params.n > MODEL_PARAMS_MAX)
		return err_set(ret_err, -EINVAL,
			       "a recipient has a name, a program, and up to %d parameters",
			       MODEL_PARAMS_MAX);
	if (!r && m->recipients.n == MODEL_RECIPIENTS_MAX)
		return err_set(ret_err, -EINVAL, "there are %d recipients already: remove one",
			       MODEL_RECIPIENTS_MAX);
	if (!r)
		r = vec_add(&m->recipients);
	STRCPY(r->name, c->name);
	STRCPY(r->program, c->text);
	vec_clear(&r->params);
	vec_each(p, &c->params)
		vec_push(&r->params, *p);
	r->box.retry_us = 0;
	r->box.failures = 0;
	r->failed[0] = '\0';
	event_add(m, m->cluster,
		  apply_wanted(m, c, NOTICE(ALERT_RECIPIENT_SET, r->name, r->program)));
	return 0;
}

static struct recipient *find(const struct model *m, const struct command *c, struct err *ret_err)
{
	struct recipient *r = alert_recipient(m, c->name);

	if (!r)
		err_set(ret_err, -ENOENT, "%s: there is no such recipient: see 'domus alert list'",
			c->name);
	return r;
}

int apply_alert_remove(struct model *m, const struct command *c, struct err *ret_err)
{
	struct recipient *r = find(m, c, ret_err);

	if (!r)
		return -ENOENT;
	vec_free(&r->params);
	mailbox_clear(&r->box);
	vec_remove(&m->recipients, (size_t)(r - m->recipients.v));
	event_add(m, m->cluster, apply_wanted(m, c, NOTICE(ALERT_RECIPIENT_REMOVED, c->name)));
	return 0;
}

int apply_alert_test(struct model *m, const struct command *c, struct err *ret_err)
{
	struct alert a =
		alert_of(m, ALERT_TEST, model_node_name(m, c->node),
			 NOTICE(TEXT, SAY("this is a test", c->reason[0] ? ", " : "", c->reason)));
	struct recipient *r = find(m, c, ret_err);

	if (!r)
		return -ENOENT;
	if (r->box.queue.n && r->box.queue.v->kind == ALERT_TEST)
		return err_set(ret_err, -EBUSY, "%s: another test is under way: try again",
			       r->name);
	a.node = c->node;
	mailbox_put(&r->box, a);
	event_add(m, m->cluster, NOTICE(ALERT_TEST_REQUESTED, r->name, a.subject));
	return 0;
}

int apply_alert_sent(struct model *m, const struct command *c, struct err *ret_err)
{
	struct recipient *r = alert_recipient(m, c->name);
	const struct alert *a = r ? mailbox_find(&r->box, c->epoch) : NULL;

	if (!a)
		return err_set(ret_err, -ESTALE, "that alert for %s waits no more", c->name);
	STRCPY(r->failed, c->ok ? "" : SAY("on ", model_node_name(m, c->node), ": ", c->text));
	if (!c->ok && !r->box.failures)
		event_add(m, m->cluster,
			  NOTICE(ALERT_FAILED, r->name, model_node_name(m, c->node), c->text));
	if (a->kind == ALERT_TEST)
		r->tested = a->index;
	else
		r->turn += !c->ok;
	mailbox_tried(&r->box, a, c->ok, m->time_us);
	return 0;
}
