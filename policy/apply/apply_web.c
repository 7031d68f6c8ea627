/* SPDX-License-Identifier: Apache-2.0
 * The web's settings and certificates. The agent that proposes them has checked their form. */
#include "apply_priv.h"

#include "policy/records.h"
#include "policy/web.h"

#include <stdlib.h>

static struct web_settings *change_web(struct model *m)
{
	if (!m->web)
		m->web = mem_new(struct web_settings);
	m->web->revision = m->index;
	return m->web;
}

static void replace_pair(struct key_pair **pair, const struct key_pair *with)
{
	if (*pair)
		record_clear(&key_pair_record, *pair);
	free(*pair);
	*pair = with ? mem_dup(with, sizeof(*with)) : NULL;
	if (*pair)
		record_own(&key_pair_record, *pair);
}

/* Of two requests that each bring a first authority, the earlier one wins. */
int apply_web_on(struct model *m, const struct command *c, struct err *ret_err)
{
	bool takes_authority = c->force || !m->web || !m->web->authority;
	struct web_settings *w;

	if (!c->web || !c->web->port || c->web->port > UINT16_MAX ||
	    (takes_authority && !c->web->authority))
		return err_set(ret_err, -EINVAL, "the web needs a port and an authority");
	w = change_web(m);
	w->on = true;
	w->port = c->web->port;
	STRCPY(w->names, c->web->names);
	STRCPY(w->proxies, c->web->proxies);
	if (takes_authority) {
		replace_pair(&w->authority, c->web->authority);
		event_add(m, m->cluster, NOTICE(WEB_AUTHORITY, c->web->authority->fingerprint));
	}
	event_add(m, m->cluster, NOTICE(WEB_ON, NUM(w->port)));
	return 0;
}

int apply_web_off(struct model *m, const struct command *c, struct err *ret_err)
{
	(void)c, (void)ret_err;
	if (!web_is_on(m))
		return 0;
	change_web(m)->on = false;
	vec_clear(&m->sessions);
	vec_clear(&m->tickets);
	event_add(m, m->cluster, NOTICE(WEB_OFF));
	return 0;
}

int apply_web_certificate(struct model *m, const struct command *c, struct err *ret_err)
{
	const struct key_pair *own = c->web ? c->web->own : NULL;

	(void)ret_err;
	if (!own && !(m->web && m->web->own))
		return 0;
	replace_pair(&change_web(m)->own, own);
	event_add(m, m->cluster,
		  own ? NOTICE(WEB_CERTIFICATE_SET, own->fingerprint)
		      : NOTICE(WEB_CERTIFICATE_REMOVED));
	return 0;
}
