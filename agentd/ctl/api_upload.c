/* SPDX-License-Identifier: Apache-2.0
 * Uploads, for callers who may not name a host's file. domus-spool does each step, since a disk can
 * hang. A sender gets a socket to it and never the file, so it cannot write more than it has said. */
#include "api_priv.h"

#include "base/mem.h"
#include "policy/text.h"
#include "spool/spool.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define STEPS_MAX 32 /* at once */
#define ANSWER_MS 25000
#define EXPIRE_US (3600 * US_PER_S)

struct spool_step {
	struct api *api;
	struct call *call; /* NULL: nobody waits for it */
	struct child *child;
	int sender; /* the caller's end of the socket, until it is passed; else -1 */
};

static void remove_step(struct spool_step *s)
{
	if (s->sender >= 0)
		close(s->sender);
	vec_drop(&s->api->uploads.steps, s);
	free(s);
}

static void ended(void *ctx, const struct child_end *end)
{
	struct call *call = ((struct spool_step *)ctx)->call;

	remove_step(ctx);
	if (call && end->status == 0 && end->out_len) {
		jsonw_raw(call_result(call), end->out);
		call_answer(call);
	} else if (call) {
		call_fail(call,
			  end->status > 0 && end->status < REPLY_CODE_MAX ? end->status
									  : REPLY_FAILED,
			  "%s", end->err_len ? end->err : "domus-spool has failed");
	}
}

static void said(void *ctx, const char *text, size_t len)
{
	struct spool_step *s = ctx;
	struct api *api = s->api;
	struct call *call;

	if (s->sender < 0 || !len || *text != '\n')
		return;
	call = TAKE_PTR(s->call);
	if (call && api->services.attach(api->reply_ctx, call->client, s->sender)) {
		jsonw_raw(call_result(call), "{}");
		call_answer(call);
	} else if (call) {
		call_fail(call, REPLY_REFUSED,
			  "only the stream socket can pass a descriptor; see domus-api(7)");
	}
	close(s->sender);
	s->sender = -1;
}

/* @piece: NULL, or the parameters of a write. NULL: it cannot be started. */
static struct spool_step *start(struct api *api, const char *step, const char *user,
				const char *name, const struct params *piece, struct err *ret_err)
{
	const struct number at = number_text(piece ? piece->at : 0),
			    size = number_text(piece ? piece->size : 0),
			    id = number_text(piece ? piece->index : 0);
	const char *const argv[] = { api->services.spool,
				     step,
				     api->services.uploads,
				     user,
				     name,
				     at.text,
				     size.text,
				     id.text,
				     NULL };
	const struct children *children = &api->services.children;
	int pair[2] = { -1, -1 }, rc;
	const struct child_spec spec = {
		.argv = argv, .fds = &pair[1], .n_fds = piece != NULL, .said = said
	};
	struct spool_step *s;

	if (piece && socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0) {
		err_set(ret_err, -EIO, "upload: %s", strerror(errno));
		return NULL;
	}
	s = mem_dup(&(struct spool_step){ .api = api, .sender = pair[0] }, sizeof(*s));
	vec_push(&api->uploads.steps, s);
	rc = children->ops->spawn(children->ctx, &spec, ended, s, &s->child, ret_err);
	if (piece)
		close(pair[1]);
	if (rc < 0)
		remove_step(TAKE_PTR(s));
	return s;
}

static void abandon(void *ctx, struct call *call)
{
	struct api *api = ctx;

	for (size_t i = 0; i < api->uploads.steps.n; i++)
		if (api->uploads.steps.v[i]->call == call)
			api->uploads.steps.v[i]->call = NULL;
}

static void late(void *ctx, struct call *call)
{
	abandon(ctx, call);
	call_fail(call, REPLY_FAILED, "the disk with this node's uploads does not answer");
}

/* False: the call is answered. */
static bool answer_by(struct api *api, struct call *call, const char *step)
{
	struct err err = { -EBUSY, "this node is busy with other uploads; try again" };
	struct spool_step *s = NULL;

	if (api->services.spool && api->uploads.steps.n < STEPS_MAX)
		s = start(api, step, call->peer.user, call->params.name,
			  call->params.size ? &call->params : NULL, &err);
	if (!s) {
		call_fail_err(call, &err);
		return false;
	}
	s->call = call;
	call->abandon = abandon;
	call_wait(call, ANSWER_MS, late);
	return true;
}

void api_upload_list(void *ctx, struct call *call)
{
	answer_by(ctx, call, "list");
}

void api_upload_show(void *ctx, struct call *call)
{
	answer_by(ctx, call, "show");
}

void api_upload_delete(void *ctx, struct call *call)
{
	answer_by(ctx, call, "delete");
}

void api_upload_write(void *ctx, struct call *call)
{
	struct temporary_upload u = { .client = call->client };
	struct api *api = ctx;

	if (!answer_by(api, call, "write") || !call->params.temporary || call->params.at)
		return;
	api_uploads_gone(api, call->client);
	STRCPY(u.user, call->peer.user);
	STRCPY(u.name, call->params.name);
	vec_push(&api->uploads.temporary, u);
}

void api_upload_path(const struct api *api, const struct call *call, char *ret, size_t size)
{
	snprintf(ret, size, "%s/" SPOOL_USERS "/%s/%s", api->services.uploads ?: "",
		 call->peer.user, call->params.upload);
}

void api_uploads_gone(struct api *api, const struct ipc_client *client)
{
	for (size_t i = api->uploads.temporary.n; i-- > 0;) {
		const struct temporary_upload *u = &api->uploads.temporary.v[i];

		if (u->client != client)
			continue;
		start(api, "delete", u->user, u->name, NULL, &(struct err){ 0 });
		vec_remove(&api->uploads.temporary, i);
	}
}

static void expire(void *ctx)
{
	struct api *api = ctx;

	if (api->uploads.steps.n < STEPS_MAX)
		start(api, "expire", "", "", NULL, &(struct err){ 0 });
	api_uploads_open(api);
}

void api_uploads_open(struct api *api)
{
	if (api->services.spool)
		env_timer(&api->env, &api->uploads.expiry, EXPIRE_US, expire, api);
}

void api_uploads_close(struct api *api)
{
	const struct children *children = &api->services.children;

	while (api->uploads.steps.n) {
		children->ops->cancel(children->ctx, api->uploads.steps.v[0]->child);
		remove_step(api->uploads.steps.v[0]);
	}
	vec_free(&api->uploads.steps);
	vec_free(&api->uploads.temporary);
	env_cancel(&api->env, &api->uploads.expiry);
}
