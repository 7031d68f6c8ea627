/* SPDX-License-Identifier: Apache-2.0
 * Questions about the web, its sessions and console tickets; see domus-web(7). Results are valid
 * until the next command is applied, and NULL means none. */
#ifndef DOMUS_POLICY_WEB_H
#define DOMUS_POLICY_WEB_H

#include "policy/model.h"

#define WEB_USUAL_PORT  8443
#define SESSION_LIFE_US (US_PER_S * 12 * 3600)
#define LINK_LIFE_US    (US_PER_S * 15 * 60)
#define TICKET_LIFE_US  (US_PER_S * 30)

/* Refusals that tell nothing about what exists. */
#define WRONG_PASSWORD "wrong user name, password or code"
#define WRONG_LINK \
	"this login link is unknown, used or expired; root gets one with `domus web login`"
#define WRONG_TICKET "this console ticket is unknown, used or expired"
#define WEB_IS_OFF   "the web is off; root turns it on with `domus web on`"

bool web_is_on(const struct model *m);

/* Each finds only what has not expired at @now_us. */
const struct web_session *session_with_sum(const struct model *m, const struct id *sum,
					   int64_t now_us);
const struct web_session *link_with_sum(const struct model *m, const struct id *sum,
					int64_t now_us);
const struct console_ticket *ticket_with_sum(const struct model *m, const struct id *sum,
					     int64_t now_us);

/* For policy/apply: ends the sessions and links of @user; with @token, only those made from it. */
void sessions_end(struct model *m, const char *user, const struct id *token);

#endif
