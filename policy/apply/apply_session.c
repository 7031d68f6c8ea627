/* SPDX-License-Identifier: Apache-2.0
 * Login links, sessions and console tickets. What may be used only once is used up here, so that
 * two nodes cannot both accept it. What has expired goes when the next of its kind is created. */
#include "apply_priv.h"

#include "policy/user.h"
#include "policy/web.h"

static int check_room(const struct model *m, struct err *ret_err)
{
	const struct web_session *s;
	size_t live = 0;

	if (!web_is_on(m))
		return err_set(ret_err, -EINVAL, WEB_IS_OFF);
	vec_each(s, &m->sessions)
		live += s->expires_us > m->time_us;
	return live < SESSIONS_MAX ? 0 : err_set(ret_err, -EBUSY, "there are too many sessions");
}

static bool are_alike(const struct web_session *a, const struct web_session *b)
{
	return !strcmp(a->user, b->user) && id_equal(&a->token, &b->token) &&
	       a->is_link == b->is_link;
}

/* The oldest of the same credential gives way: people close their browsers without logging out. */
static void add_session(struct model *m, const struct web_session *s)
{
	size_t alike = 0;

	for (size_t i = m->sessions.n; i-- > 0;)
		if (m->sessions.v[i].expires_us <= m->time_us ||
		    (are_alike(&m->sessions.v[i], s) && ++alike >= SESSIONS_PER_CREDENTIAL))
			vec_remove(&m->sessions, i);
	vec_push(&m->sessions, *s);
}

int apply_link_create(struct model *m, const struct command *c, struct err *ret_err)
{
	struct web_session s = { .sum = c->secret_sum,
				 .expires_us = m->time_us + LINK_LIFE_US,
				 .is_link = true };

	if (check_room(m, ret_err) < 0 || !apply_find_user(m, c->name, ret_err))
		return ret_err->code;
	STRCPY(s.user, c->name);
	add_session(m, &s);
	event_add(m, m->cluster, NOTICE(WEB_LINK_CREATED, c->name));
	return 0;
}

/* The password may have been changed, or the code used elsewhere, while the agent checked them. */
static int use_password(struct model *m, const struct command *c, struct web_session *s,
			struct err *ret_err)
{
	struct user *u = user_find(m, c->name);

	if (!u || u->login_revision != c->epoch || (u->totp[0] && c->size <= u->totp_step))
		return err_set(ret_err, -EACCES, WRONG_PASSWORD);
	u->totp_step = c->size;
	STRCPY(s->user, u->name);
	return 0;
}

static int use_link(struct model *m, const struct command *c, struct web_session *s,
		    struct err *ret_err)
{
	const struct web_session *link = link_with_sum(m, &c->credential, m->time_us);

	if (!link)
		return err_set(ret_err, -EACCES, WRONG_LINK);
	STRCPY(s->user, link->user);
	vec_remove(&m->sessions, (size_t)(link - m->sessions.v));
	return 0;
}

static int use_token(const struct model *m, const struct command *c, struct web_session *s,
		     struct err *ret_err)
{
	const struct user_token *t = token_with_sum(m, &c->credential);

	if (!t || t->expires_us <= m->time_us)
		return err_set(ret_err, -EACCES, "this token is deleted or has expired");
	STRCPY(s->user, t->user);
	s->token = t->sum;
	if (t->expires_us < s->expires_us)
		s->expires_us = t->expires_us;
	return 0;
}

int apply_session_begin(struct model *m, const struct command *c, struct err *ret_err)
{
	struct web_session s = { .sum = c->secret_sum, .expires_us = m->time_us + SESSION_LIFE_US };
	int rc = check_room(m, ret_err);

	if (rc < 0)
		return rc;
	if (id_is_none(&c->credential))
		rc = use_password(m, c, &s, ret_err);
	else
		rc = c->ok ? use_link(m, c, &s, ret_err) : use_token(m, c, &s, ret_err);
	if (rc == 0)
		add_session(m, &s);
	return rc;
}

int apply_session_end(struct model *m, const struct command *c, struct err *ret_err)
{
	const struct web_session *s = session_with_sum(m, &c->secret_sum, m->time_us);

	(void)ret_err;
	if (s)
		vec_remove(&m->sessions, (size_t)(s - m->sessions.v));
	return 0;
}

static bool has_room_for_ticket(const struct model *m, const char *user)
{
	size_t all = 0, own = 0;
	const struct console_ticket *t;

	vec_each(t, &m->tickets) {
		all += t->expires_us > m->time_us;
		own += t->expires_us > m->time_us && !strcmp(t->user, user);
	}
	return all < TICKETS_MAX && own < TICKETS_PER_USER;
}

int apply_ticket_create(struct model *m, const struct command *c, struct err *ret_err)
{
	const struct guest *g = apply_find_guest(m, c->name, ret_err);
	struct console_ticket t = { .sum = c->secret_sum,
				    .credential = c->credential,
				    .expires_us = m->time_us + TICKET_LIFE_US };

	if (!g)
		return -ENOENT;
	if (!web_is_on(m))
		return err_set(ret_err, -EINVAL, WEB_IS_OFF);
	if (!has_room_for_ticket(m, c->from))
		return err_set(ret_err, -EBUSY,
			       "there are too many unused console tickets; try again in 30 s");
	STRCPY(t.user, c->from);
	STRCPY(t.guest, g->name);
	STRCPY(t.console, c->detail);
	t.uuid = g->uuid;
	for (size_t i = m->tickets.n; i-- > 0;)
		if (m->tickets.v[i].expires_us <= m->time_us)
			vec_remove(&m->tickets, i);
	vec_push(&m->tickets, t);
	return 0;
}

int apply_ticket_use(struct model *m, const struct command *c, struct err *ret_err)
{
	const struct console_ticket *t = ticket_with_sum(m, &c->secret_sum, m->time_us);

	if (!t)
		return err_set(ret_err, -EACCES, WRONG_TICKET);
	vec_remove(&m->tickets, (size_t)(t - m->tickets.v));
	return 0;
}
