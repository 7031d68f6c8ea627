/* SPDX-License-Identifier: Apache-2.0
 * The methods of the local API, bound to an engine. Their reference stands in proto/methods.h. */
#ifndef DOMUS_CTL_API_H
#define DOMUS_CTL_API_H

#include "base/child.h"
#include "base/env.h"
#include "cluster/side.h"
#include "engine/engine.h"

#include "json_helper.h"
#include "ipc.h"

typedef void api_reply_fn(void *ctx, struct ipc_client *client, const char *text, size_t len);

/*
 * @engine outlives it and has no other watcher. Replies go to @reply, one for each request whose
 * client is still there.
 */
struct api;
struct api *api_new(const struct env *env, struct engine *engine, api_reply_fn *reply, void *ctx);
/* @side: to the other nodes, for their guests' figures. Both outlive it; @repositories may be NULL. */
struct service;
void api_connect(struct api *api, struct side *side, struct service *repositories);
/* What the agent knows about load and about the inside of guests. Both outlive it; @recorder may be NULL. */
struct recorder;
struct inventory;
void api_connect_records(struct api *api, struct recorder *recorder, struct inventory *inventory);
/* What acts for callers. All outlive the API, and each may be NULL. */
struct api_services {
	struct runner *runner;
	struct auditor *auditor;
	const char *uploads, *spool;	/* the top of spool/spool.h, and the program domus-spool */
	const char *web_user;		/* the account of domus-webd */
	struct children children;
	struct helpers helpers;
	bool (*attach)(void *ctx, struct ipc_client *client, int fd);	/* as stream_attach, with the context of replies */
};
void api_connect_callers(struct api *api, const struct api_services *services);
void api_free(struct api *api);	/* abandons waiting requests, unanswered. Accepts NULL */

/* As ipc_ops.identify. */
void api_identify(struct api *api, struct peer *peer);
void api_request(struct api *api, struct ipc_client *client, const struct peer *peer,
		 const char *text, size_t len);
void api_gone(struct api *api, struct ipc_client *client);

#endif
