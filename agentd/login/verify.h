/* SPDX-License-Identifier: Apache-2.0
 * What domus-login does for the agent. A request has one or more of these:
 *
 *   password, and hash or pam (an account) with from    the password must be right
 *   totp (the secret), code, now_s                      the code must be right
 *   new_password                                        is hashed, if all else is right
 *
 * The answer is {ok, step, hash} or {error}. Whether the code's step is used up is for the agent to
 * say. */
#ifndef DOMUS_LOGIN_VERIFY_H
#define DOMUS_LOGIN_VERIFY_H

#include <jansson.h>

#define LOGIN_PAM_SERVICE "domus"

/* Blocks. A new answer. @pam_directory: NULL for the host's. */
json_t *verify_request(const json_t *request, const char *pam_directory);

#endif
