/* SPDX-License-Identifier: Apache-2.0
 * The local API's second socket: a stream with one JSON text on each line, open to all accounts.
 *
 * libqb shares a mapped file with each client, who could end the agent by truncating it. So only
 * root and the group domus get in there. */
#ifndef DOMUS_CTL_STREAM_H
#define DOMUS_CTL_STREAM_H

#include "ipc.h"

struct loop;
struct stream;

/*
 * As ipc_new. While another process has the socket's name, it tries again every few seconds. Its
 * clients are valid for @ops and for the calls here, but not for ipc_reply.
 */
struct stream *stream_new(struct loop *loop, const char *service, const struct ipc_ops *ops,
			  void *ctx);
void stream_free(struct stream *s); /* disconnects all, each `gone`. Accepts NULL */

/* As ipc_reply. False: @client is not one of @s, which may be NULL. */
bool stream_reply(struct stream *s, struct ipc_client *client, const char *text, size_t len);
/* A copy of @fd goes along with the next reply. False: as above, or one is still waiting. */
bool stream_attach(struct stream *s, struct ipc_client *client, int fd);

#endif
