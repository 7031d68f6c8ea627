/* SPDX-License-Identifier: Apache-2.0
 * domus-webd as a whole. A request passes listener.c, tunnel.c, libmicrohttpd, exchange.c and one
 * file of serve/, which asks the agent. One thread runs it all, and no call blocks. */
#ifndef DOMUS_WEBD_SERVER_H
#define DOMUS_WEBD_SERVER_H

#include "cache.h"
#include "tls.h"

#include "base/vec.h"

/* One of its own calls, which it repeats. */
struct errand {
	struct agent_call *call;
	struct env_timer *pause;
};

struct server {
	struct loop *loop;
	struct env env;
	struct poller *poller;
	struct agent *agent;
	struct cache *cache;
	struct listener *listener;
	struct tls tls;
	json_t *config; /* the last result of web.config that was on; NULL: it is off */
	struct errand configuring, watching;
	uint64_t watched, last_event; /* what web.wait has answered last */
	char problem[256];            /* the last one that was logged */

	/* exchange.c */
	struct MHD_Daemon *http;
	struct loop_fd *http_watch;
	struct env_timer *http_turn;

	VEC(struct event_stream *) streams; /* serve/events.c */
	VEC(struct peer_link *) peer_links; /* peer.c */
};

/* Listens as soon as the agent of @service says so. NULL: libmicrohttpd cannot start. */
struct server *server_new(struct loop *loop, const char *service);
void server_free(struct server *s);

/* The member of the configuration's nodes, or NULL. */
const json_t *server_node(const struct server *s, const char *name);
bool server_is_proxy(const struct server *s, const char *address);
bool server_is_node(const struct server *s, const char *address);

#endif
