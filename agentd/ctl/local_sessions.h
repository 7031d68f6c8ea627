/* SPDX-License-Identifier: Apache-2.0
 * Sessions that began on a node without a majority. They are only in its memory, and end with any
 * change of their user's login. */
#ifndef DOMUS_CTL_LOCAL_SESSIONS_H
#define DOMUS_CTL_LOCAL_SESSIONS_H

#include "policy/web.h"

#define LOCAL_SESSION_LIFE_US (3600 * US_PER_S)

struct local_session {
	struct web_session session;
	uint64_t login_revision, web_revision, totp_step;
};
/* The newest last. Zero-initialised is empty; vec_free it. */
typedef VEC(struct local_session) local_sessions;

/* The web must be on. @totp_step: of the code that was used, or 0. */
void local_session_begin(local_sessions *all, const struct model *m, const struct user *u,
			 const struct id *sum, uint64_t totp_step, int64_t now_us);
/* NULL: there is none, or it has ended. */
const struct web_session *local_session_find(const local_sessions *all, const struct model *m,
					     const struct id *sum, int64_t now_us);
void local_session_end(local_sessions *all, const struct id *sum);
/* The last TOTP step that @u has used, here or by the ledger. */
uint64_t local_sessions_step(const local_sessions *all, const struct user *u);

#endif
