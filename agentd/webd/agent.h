/* SPDX-License-Identifier: Apache-2.0
 * Requests to this node's agent. Each has a connection to itself while it is under way, so closing
 * that cancels it. No call blocks. */
#ifndef DOMUS_WEBD_AGENT_H
#define DOMUS_WEBD_AGENT_H

#include "poller.h"

#include "proto/methods.h"
#include "rest/headers.h"

#include <jansson.h>

/* Who a request is for. Zero: domus-webd itself. */
struct caller {
	char token[SECRET_SIZE], address[INET6_ADDRSTRLEN];
	char user[64]; /* "" until the agent has accepted the token */
};

/* What the agent's last reply has said of itself. */
struct stamp {
	uint64_t index;
	bool current;
};

struct agent;
struct agent_call;

/* @reply is borrowed. Without an agent, or with too many requests, it is a refusal that is made here. */
typedef void reply_fn(void *ctx, json_t *reply);

struct agent *agent_new(struct poller *poller, const struct env *env, const char *service);
void agent_free(struct agent *a); /* all calls must be gone */
struct stamp agent_stamp(const struct agent *a);

/*
 * Takes over @params, which may be NULL. @done is called once, from the loop, unless the call is
 * ended first. Requests of one user, or of one address without a user, wait for each other beyond a
 * share of the connections.
 */
struct agent_call *agent_call(struct agent *a, const struct caller *caller, enum method method,
			      json_t *params, reply_fn *done, void *ctx);
/* Frees it, answered or not; also from within @done. Accepts NULL. */
void agent_call_end(struct agent_call *call);
/*
 * The descriptor that came with the reply, which the caller then owns; or -1. It is shut down when
 * the call is ended, or when the agent goes away: then nobody would revoke it.
 */
int agent_call_take_fd(struct agent_call *call);

#endif
