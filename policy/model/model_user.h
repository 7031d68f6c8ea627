/* SPDX-License-Identifier: Apache-2.0
 * The model's records about who may do what; a part of model.h. Since level 9. */
#ifndef DOMUS_POLICY_MODEL_USER_H
#define DOMUS_POLICY_MODEL_USER_H

#include "base/id.h"
#include "base/table.h"
#include "policy/model/model_sizes.h"

#include <stdint.h>

#define USERS_MAX       1024
#define TOKENS_MAX      4096
#define TOKENS_PER_USER 32
#define ALLOWED_MAX     64
#define GROUPS_SIZE     256
#define TOTP_LENGTH     32 /* 160 bits, as RFC 4226 recommends */

/* A higher one includes the lower. The numbers are in every ledger. */
enum user_role {
	USER_VIEWER,
	USER_USER,
	USER_OPERATOR,
	USER_ADMIN,
	USER_ROLE_MAX,
	USER_ROLE_INVALID = -1
};
TABLE_DECLARE(user_role, enum user_role);

/* Invariant: only a viewer or a user has groups. */
struct grant {
	enum user_role role;
	char groups[GROUPS_SIZE]; /* names, separated by commas; "": all guests */
};

struct user {
	char name[MODEL_NAME_MAX];
	struct grant grant;
	bool is_unix; /* the Unix account of this name is this user, on every node */

	/* For logins to the web. Invariant: it has no @password while it @uses_pam. */
	char password[128]; /* a hash as in crypt(5); "": none */
	bool uses_pam;
	char totp[TOTP_LENGTH + 1]; /* the secret, in base 32; "": none */
	uint64_t totp_step;         /* of the last code that was used */
	uint64_t login_revision;    /* index at which @password, @uses_pam or @totp was last set */
};

/* It goes with its user, and never gives more than that user has now. */
struct user_token {
	char user[MODEL_NAME_MAX], name[MODEL_NAME_MAX];
	struct id sum; /* half the SHA-256 of its secret */
	struct grant grant;
	int64_t created_us, expires_us;
};

/* A URL prefix or a program that others than root may name. */
struct allowed {
	char text[MODEL_TEXT_MAX];
};

#endif
