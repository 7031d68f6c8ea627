/* SPDX-License-Identifier: Apache-2.0
 * The model's records about access by HTTPS; a part of model.h. Since level 9. */
#ifndef DOMUS_POLICY_MODEL_WEB_H
#define DOMUS_POLICY_MODEL_WEB_H

#include "base/id.h"
#include "policy/model/model_sizes.h"

#include <stdint.h>

/* Bytes of PEM; both together have to fit into one message. */
#define WEB_CHAIN_MAX 16384
#define WEB_KEY_MAX   8192

#define SESSIONS_MAX            4096
#define SESSIONS_PER_CREDENTIAL 16
#define TICKETS_MAX             1024
#define TICKETS_PER_USER        32

struct key_pair {
	char *certificate, *key; /* PEM; owned */
	char fingerprint[96];    /* SHA-256 of the first certificate, as browsers show it */
	int64_t expires_us;
};

/* Invariant: while it is on, it has an authority and a port. */
struct web_settings {
	bool on;
	uint32_t port;
	char names[MODEL_PATH_MAX], proxies[MODEL_PATH_MAX]; /* separated by commas */
	struct key_pair *authority, *own;                    /* owned, or NULL */
	uint64_t revision;                                   /* index of its last change */
};

/* A login, or a link that is good for one. It goes with its user, and when the web is turned off. */
struct web_session {
	struct id sum; /* as a token's */
	char user[MODEL_NAME_MAX];
	struct id token; /* the sum of the token whose rights it has; none: it has its user's */
	int64_t expires_us;
	bool is_link;
};

/* Good for opening one console, as long as its credential may do that. */
struct console_ticket {
	struct id sum;
	struct id credential; /* the sum of a token or a session */
	char user[MODEL_NAME_MAX], guest[MODEL_NAME_MAX];
	struct id uuid; /* of the guest */
	char console[8];
	int64_t expires_us;
};

#endif
