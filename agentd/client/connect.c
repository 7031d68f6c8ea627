/* SPDX-License-Identifier: Apache-2.0
 * Chooses the transport, and takes from the environment what a request says of its caller. */
#include "stream.h"

#include "base/mem.h"
#include "base/saved.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define BLANKS     " \t\r\n\"'" /* and quotes */
#define FILE_BYTES 4096

/* An empty one, as from an unset shell variable, must not leave root with all its rights. */
int client_take_token(const char *variable, const char *text, struct client *c, struct err *ret_err)
{
	size_t len;

	text += strspn(text, BLANKS);
	len = strcspn(text, BLANKS);
	if (len >= sizeof(c->token) ||
	    strncmp(text, PROTO_TOKEN_PREFIX, strlen(PROTO_TOKEN_PREFIX)) != 0 ||
	    len != strspn(text, "abcdefghijklmnopqrstuvwxyz0123456789_"))
		return err_set(ret_err, -EINVAL,
			       "%s holds no token; one begins with " PROTO_TOKEN_PREFIX, variable);
	snprintf(c->token, sizeof(c->token), "%.*s", (int)len, text);
	return 0;
}

int client_read_token(struct client *c, struct err *ret_err)
{
	const char *path = getenv("DOMUS_TOKEN_FILE"), *token = getenv("DOMUS_TOKEN");
	_cleanup_(buf_free) struct buf text = { 0 };
	char bytes[FILE_BYTES];
	struct err err;
	FILE *f;

	if (token)
		return client_take_token("DOMUS_TOKEN", token, c, ret_err);
	if (!path)
		return 0;
	f = fopen(path, "re");
	if (!f)
		return err_set(ret_err, -EINVAL, "DOMUS_TOKEN_FILE: %s", strerror(errno));
	buf_add(&text, bytes, fread(bytes, 1, sizeof(bytes), f));
	fclose(f);
	if (saved_clean(&text, &err) < 0)
		return err_set(ret_err, -EINVAL, "DOMUS_TOKEN_FILE: %s", err.text);
	return client_take_token("DOMUS_TOKEN_FILE", buf_cstr(&text), c, ret_err);
}

static void take_word(const char *variable, char *ret, size_t size)
{
	const char *value = getenv(variable) ?: "";

	snprintf(ret, size, "%.*s", (int)strcspn(value, BLANKS), value);
}

/* Any account can connect to the stream socket, so only a request tells whether it has rights. */
enum reply_code client_log_in(struct client *c, struct err *ret_err)
{
	struct reply r;
	enum reply_code code = client_call(c, METHOD_WHOAMI, NULL, &r);

	if (code != REPLY_OK) {
		err_set(ret_err, -EACCES, "%s", r.error);
		client_close(c);
	}
	reply_clear(&r);
	return code;
}

enum reply_code client_connect(const char *suffix, struct client *ret, struct err *ret_err)
{
	struct client caller = { 0 }, way = { 0 };
	char service[PROTO_SERVICE_SIZE];
	enum reply_code code;

	if (proto_service_name(suffix, service) < 0) {
		err_set(ret_err, -EINVAL, "socket: up to %d letters, digits, '.', '_' and '-'",
			PROTO_SUFFIX_MAX);
		return REPLY_BAD_REQUEST;
	}
	if (client_read_token(&caller, ret_err) < 0)
		return REPLY_DENIED;
	code = qb_connect(service, &way, ret_err);
	if (code != REPLY_OK && (code != REPLY_DENIED || !stream_connect(service, &way)))
		return code;
	take_word("SUDO_USER", caller.sudo_user, sizeof(caller.sudo_user));
	take_word("SSH_CONNECTION", caller.from, sizeof(caller.from));
	STRCPY(caller.service, service);
	caller.ops = way.ops;
	caller.ctx = way.ctx;
	*ret = caller;
	return code == REPLY_OK && !ret->token[0] ? REPLY_OK : client_log_in(ret, ret_err);
}

bool client_connect_stream(const char *suffix, struct client *ret)
{
	char service[PROTO_SERVICE_SIZE];

	return proto_service_name(suffix, service) == 0 && stream_connect(service, ret);
}

bool client_need_descriptors(struct client *c)
{
	struct client way;

	if (!c->ops->take_fd && stream_connect(c->service, &way)) {
		c->ops->close(c->ctx);
		c->ops = way.ops;
		c->ctx = way.ctx;
	}
	return c->ops->take_fd;
}
