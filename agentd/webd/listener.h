/* SPDX-License-Identifier: Apache-2.0
 * Clients' connections: how many there may be, and how long each step may take. */
#ifndef DOMUS_WEBD_LISTENER_H
#define DOMUS_WEBD_LISTENER_H

#include "server.h"
#include "tunnel.h"

#include "base/err.h"

#define CONNECTIONS_MAX 1536

/* What a connection waits for. Each has a deadline that a trickle of bytes does not move. */
enum phase {
	PHASE_HEAD, /* the first one includes the TLS handshake */
	PHASE_BODY,
	PHASE_PIECE, /* the next part of an upload */
	PHASE_OURS,  /* the agent, or the end of a stream: no deadline */
	PHASE_READER,
	PHASE_IDLE,
	PHASE_CLOSING,
	PHASE_MAX
};

struct connection {
	struct listener *listener;
	struct tunnel tunnel;
	int http_fd; /* libmicrohttpd owns it, and may have closed it */
	char address[INET6_ADDRSTRLEN];
	enum phase phase;
	struct mono since;
	struct exchange *exchange; /* the request under way, or NULL */
};

struct listener *listener_new(struct server *s);
void listener_free(struct listener *l); /* its port must be 0 */
/* On all addresses; 0: on none, which also ends all connections. 0, or a negative errno. */
int listener_set_port(struct listener *l, uint16_t port, struct err *ret_err);

/* NULL: it has ended. */
struct connection *listener_find(const struct listener *l, int http_fd);
void connection_enter(struct connection *c, enum phase phase);
/* Answers without libmicrohttpd, which cannot in the middle of a request, and ends the connection. */
void connection_refuse(struct connection *c, unsigned status, const char *detail);

#endif
