/* SPDX-License-Identifier: Apache-2.0
 * What leaves the ledger: messages and alarms. */
#include "ledger_priv.h"

#include <stdarg.h>
#include <stdio.h>

/* An alarm of one kind about one node is not repeated sooner than this. */
#define ALARM_EVERY_US (60 * US_PER_S)

static bool may_say(const struct ledger *l, enum ledger_msg_type type)
{
	const struct member *me = ledger_member(l, l->conf.node);

	return type == MSG_STATE || (l->version.spoken <= l->conf.version && !(me && me->outdated));
}

/*
 * The one place where messages leave. What belongs to a view, round and term says so (rule L5). An agent that lacks the version of the round sends only its STATE.
 */
void ledger_say(struct ledger *l, struct step *s, enum ledger_class class, struct ledger_msg *m)
{
	struct ledger_effect *e;

	if (!may_say(l, m->type))
		return;
	e = vec_add(s->out);
	m->version = l->version.spoken;
	m->view = l->view.digest;
	m->round = l->view.round;
	m->term = l->view.number;
	e->kind = LEDGER_SEND;
	e->class = class;
	ledger_msg_out(m, &e->data);
}

/* Where this alarm is to be noted; NULL: it was given a short while ago. */
static struct alarmed *claim_alarm(struct ledger *l, struct mono now, enum ledger_alarm alarm,
				   uint32_t node)
{
	struct alarmed *a;

	vec_each(a, &l->out.alarmed) {
		if (a->alarm == alarm && a->node == node)
			return mono_diff_us(now, a->at) < ALARM_EVERY_US ? NULL : a;
	}
	a = vec_add(&l->out.alarmed);
	a->alarm = alarm;
	a->node = node;
	return a;
}

void ledger_alarm(struct ledger *l, struct step *s, enum ledger_alarm alarm, uint32_t node,
		  const char *fmt, ...)
{
	struct alarmed *a = claim_alarm(l, s->now, alarm, node);
	struct ledger_effect *e;
	va_list ap;

	if (!a)
		return;
	a->at = s->now;
	va_start(ap, fmt);
	vsnprintf(a->text, sizeof(a->text), fmt, ap);
	va_end(ap);
	e = vec_add(s->out);
	e->kind = LEDGER_ALARM;
	STRCPY(e->text, a->text);
}

void out_free(struct ledger *l)
{
	vec_free(&l->out.alarmed);
}
