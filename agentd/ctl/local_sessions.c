/* SPDX-License-Identifier: Apache-2.0
 * Sessions on one node. One that has ended stays until it expires, for the step of its code. */
#include "local_sessions.h"

#include "base/mem.h"
#include "policy/user.h"

#include <string.h>

void local_session_begin(local_sessions *all, const struct model *m, const struct user *u,
			 const struct id *sum, uint64_t totp_step, int64_t now_us)
{
	struct local_session s = {
		.session = { .sum = *sum, .expires_us = now_us + LOCAL_SESSION_LIFE_US },
		.login_revision = u->login_revision,
		.web_revision = m->web->revision,
		.totp_step = totp_step,
	};
	size_t own = 0;

	for (size_t i = all->n; i-- > 0;)
		if (all->v[i].session.expires_us <= now_us ||
		    (!strcmp(all->v[i].session.user, u->name) && ++own >= SESSIONS_PER_CREDENTIAL))
			vec_remove(all, i);
	STRCPY(s.session.user, u->name);
	vec_push(all, s);
}

static bool is_valid(const struct local_session *s, const struct model *m, int64_t now_us)
{
	const struct user *u = user_find(m, s->session.user);

	return u && u->login_revision == s->login_revision && web_is_on(m) &&
	       m->web->revision == s->web_revision && s->session.expires_us > now_us;
}

const struct web_session *local_session_find(const local_sessions *all, const struct model *m,
					     const struct id *sum, int64_t now_us)
{
	const struct local_session *s;

	vec_each(s, all)
		if (!id_is_none(sum) && id_equal(&s->session.sum, sum) && is_valid(s, m, now_us))
			return &s->session;
	return NULL;
}

void local_session_end(local_sessions *all, const struct id *sum)
{
	struct local_session *s;

	vec_each(s, all)
		if (id_equal(&s->session.sum, sum))
			s->session.sum = (struct id){ 0 };
}

uint64_t local_sessions_step(const local_sessions *all, const struct user *u)
{
	const struct local_session *s;
	uint64_t step = u->totp_step;

	vec_each(s, all)
		if (s->login_revision == u->login_revision && s->totp_step > step)
			step = s->totp_step;
	return step;
}
