/* SPDX-License-Identifier: Apache-2.0
 * The other end of the local API: one question at a time, answered or explained. Blocks: for
 * programs without a loop. */
#ifndef DOMUS_CLIENT_CLIENT_H
#define DOMUS_CLIENT_CLIENT_H

#include "base/buf.h"
#include "base/err.h"
#include "proto/methods.h"

#include <stdint.h>

struct json_t;		/* jansson's */

/* How texts get to an agent and back. libqb in the product, canned answers in tests. */
struct client_ops {
	/*
	 * Sends a request and appends the whole reply to it to @ret_reply. -ETIMEDOUT when none has
	 * come after @timeout_ms, -ENOTCONN when the agent has gone.
	 */
	int (*exchange)(void *ctx, const char *request, size_t len, int timeout_ms,
			struct buf *ret_reply, struct err *ret_err);
	void (*close)(void *ctx);
	/* The descriptor that came with the last reply, which the caller then owns; or -1. May be NULL. */
	int (*take_fd)(void *ctx);
};

struct client {
	const struct client_ops *ops;
	void *ctx;
	char service[PROTO_SERVICE_SIZE];
	int64_t last_id;	/* of the last request */
	char token[96], sudo_user[64], from[64];	/* each request says these, unless they are "" */
	void (*on_gone)(void);	/* NULL, or called when a request finds the connection closed */
};

/*
 * Connects to the agent of this host (or network namespace). @suffix: NULL, or which one of
 * several. The token is that of DOMUS_TOKEN or DOMUS_TOKEN_FILE. REPLY_NO_AGENT or REPLY_DENIED with a sentence that says what to do.
 */
enum reply_code client_connect(const char *suffix, struct client *ret, struct err *ret_err);
void client_close(struct client *c);
/* Changes to the stream socket, unless @c has take_fd already. False: the agent has none, and @c is as it was. */
bool client_need_descriptors(struct client *c);
/* Connects to the stream socket, and takes nothing from the environment. False: no agent listens. */
bool client_connect_stream(const char *suffix, struct client *ret);
/* Starts a program that acts as the stream socket on its standard input. @c keeps its token. REPLY_OK or REPLY_NO_AGENT. */
enum reply_code client_connect_program(const char *const *argv, struct client *c, struct err *ret_err);
/* These set @c's token from @text, or from the environment if that has one. 0 or -EINVAL. */
int client_take_token(const char *variable, const char *text, struct client *c, struct err *ret_err);
int client_read_token(struct client *c, struct err *ret_err);
/* Asks whether the caller has any rights, and closes @c if not. */
enum reply_code client_log_in(struct client *c, struct err *ret_err);

/* Texts in it are the cluster's and may hold anything but zeros. */
struct reply {
	enum reply_code code;
	char error[512];		/* one line, unless REPLY_OK */
	char request[96];		/* what to ask again with, or "" */
	bool stamped;			/* the agent answered: what follows is known */
	bool current;
	uint64_t index, term;
	int64_t age_ms, now_us;
	struct json_t *root, *result;	/* result: borrowed from root; NULL unless REPLY_OK */
};

/*
 * Asks @method with @params (taken over; NULL: none) and waits for the answer, for events.wait as
 * long as it may take. Returns @ret's code. reply_clear it in any case.
 */
enum reply_code client_call(struct client *c, enum method method, struct json_t *params,
			    struct reply *ret);
void reply_clear(struct reply *r);

#endif
