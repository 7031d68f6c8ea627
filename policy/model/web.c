/* SPDX-License-Identifier: Apache-2.0
 * The web, its sessions and console tickets: their rows, and questions about them. */
#include "policy/web.h"

#include "policy/records.h"
#include "policy/rows.h"

static const struct field pair_rows[] = {
	ROW(1, STRING, key_pair, certificate, .max = WEB_CHAIN_MAX, ALWAYS),
	ROW(2, I64, key_pair, expires_us, ALWAYS),
	TEXT(3, key_pair, fingerprint, ALWAYS),
	ROW(4, STRING, key_pair, key, .max = WEB_KEY_MAX, ALWAYS),
};
const struct record_type key_pair_record = RECORD(key_pair, pair_rows);

static const struct field web_rows[] = {
	ROW(1, OPTION, web_settings, authority, .of = &key_pair_record),
	TEXT(2, web_settings, names),
	ROW(3, BOOL, web_settings, on, ALWAYS),
	ROW(4, OPTION, web_settings, own, .of = &key_pair_record),
	ROW(5, U32, web_settings, port),
	TEXT(6, web_settings, proxies),
	ROW(7, U64, web_settings, revision, ALWAYS),
};
const struct record_type web_record = RECORD(web_settings, web_rows);

static const struct field session_rows[] = {
	ROW(1, I64, web_session, expires_us, ALWAYS), ROW(2, BOOL, web_session, is_link),
	ROW(3, ID, web_session, sum, ALWAYS),         ROW(4, ID, web_session, token),
	TEXT(5, web_session, user, ALWAYS),
};
const struct record_type session_record = RECORD(web_session, session_rows);

static const struct field ticket_rows[] = {
	TEXT(1, console_ticket, console, ALWAYS),
	ROW(2, ID, console_ticket, credential, ALWAYS),
	ROW(3, I64, console_ticket, expires_us, ALWAYS),
	TEXT(4, console_ticket, guest, ALWAYS),
	ROW(5, ID, console_ticket, sum, ALWAYS),
	TEXT(6, console_ticket, user, ALWAYS),
	ROW(7, ID, console_ticket, uuid, ALWAYS),
};
const struct record_type ticket_record = RECORD(console_ticket, ticket_rows);

bool web_is_on(const struct model *m)
{
	return m->web && m->web->on && m->web->authority;
}

static const struct web_session *find(const struct model *m, const struct id *sum, int64_t now_us,
				      bool is_link)
{
	const struct web_session *s;

	vec_each(s, &m->sessions)
		if (id_equal(&s->sum, sum) && s->is_link == is_link && s->expires_us > now_us)
			return s;
	return NULL;
}

const struct web_session *session_with_sum(const struct model *m, const struct id *sum,
					   int64_t now_us)
{
	return find(m, sum, now_us, false);
}

const struct web_session *link_with_sum(const struct model *m, const struct id *sum, int64_t now_us)
{
	return find(m, sum, now_us, true);
}

const struct console_ticket *ticket_with_sum(const struct model *m, const struct id *sum,
					     int64_t now_us)
{
	const struct console_ticket *t;

	vec_each(t, &m->tickets)
		if (id_equal(&t->sum, sum) && t->expires_us > now_us)
			return t;
	return NULL;
}

void sessions_end(struct model *m, const char *user, const struct id *token)
{
	for (size_t i = m->sessions.n; i-- > 0;)
		if (!strcmp(m->sessions.v[i].user, user) &&
		    (!token || id_equal(&m->sessions.v[i].token, token)))
			vec_remove(&m->sessions, i);
}
