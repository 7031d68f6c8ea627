/* SPDX-License-Identifier: Apache-2.0
 * Single files of a backup. libguestfs takes seconds to start, so one domus-browse serves all
 * requests for a backup, in turn. Each caller gets a socket to it; no data passes through here. */
#include "api_priv.h"

#include "base/log.h"
#include "base/mem.h"
#include "policy/backup.h"
#include "policy/offer.h"
#include "policy/text.h"

#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define OPEN_MAX    2 /* each has a virtual machine */
#define PENDING_MAX 8
#define LIFE_US     (US_PER_S * 6 * 3600)

struct open_backup {
	struct api *api;
	struct child *child; /* NULL: it has ended */
	char *key;
	int requests;
	unsigned pending;
};

static void close_backup(struct open_backup *b)
{
	const struct children *children = &b->api->services.children;

	if (b->child)
		children->ops->cancel(children->ctx, b->child);
	vec_drop(&b->api->open_backups, b);
	close(b->requests);
	free(b->key);
	free(b);
}

void api_browse_close(struct api *api, bool only_idle)
{
	for (size_t i = api->open_backups.n; i-- > 0;)
		if (!only_idle || !api->open_backups.v[i]->pending)
			close_backup(api->open_backups.v[i]);
	if (!api->open_backups.n)
		vec_free(&api->open_backups);
}

static void ended(void *ctx, const struct child_end *end)
{
	struct open_backup *b = ctx;

	if (end->err_len)
		log_warning("domus-browse: %s", SAY(end->err));
	b->child = NULL;
	close_backup(b);
}

static void said(void *ctx, const char *text, size_t len)
{
	struct open_backup *b = ctx;

	for (size_t i = 0; i < len && b->pending; i++)
		b->pending -= !text[i];
}

static void listing_json(struct api *api, const struct repository *r, const char *guest,
			 struct jsonw *j)
{
	const struct model *m = engine_model(api->engine);
	struct engine_status s;

	engine_status(api->engine, &s);
	jsonw_object(j);
	jsonw_kv_str(j, "action", "list");
	jsonw_key(j, "claims");
	backup_claims_json(m, &s.ledger.cluster, r->path, model_guest(m, guest), s.clock_us, j);
	jsonw_kv_str(j, "guest", guest);
	api_id_json(j, "id", &r->id);
	jsonw_kv_str(j, "name", r->name);
	jsonw_kv_str(j, "path", r->path);
	jsonw_object_end(j);
}

static char *order_of(struct api *api, const struct params *p)
{
	const struct model *m = engine_model(api->engine);
	const struct node *self = model_node(m, api_own_node(api));
	const struct repository *r;
	struct buf order = { 0 };
	struct jsonw j = jsonw_begin(&order);

	jsonw_object(&j);
	jsonw_kv_str(&j, "filesystem", p->match);
	jsonw_kv_str(&j, "id", p->snapshot);
	jsonw_kv_bool(&j, "kvm", self && offer_has(&self->offers, "accel:kvm"));
	jsonw_kv_str(&j, "spool", api->services.uploads);
	jsonw_key(&j, "repositories");
	jsonw_array(&j);
	vec_each(r, &m->repositories)
		if (!p->repository[0] || !strcmp(p->repository, r->name))
			listing_json(api, r, p->name, &j);
	jsonw_array_end(&j);
	jsonw_object_end(&j);
	return buf_take(&order);
}

static bool pass_request(struct open_backup *b, const struct call *call, int client)
{
	union {
		struct cmsghdr head;
		char space[CMSG_SPACE(sizeof(int))];
	} control = { .head = { CMSG_LEN(sizeof(int)), SOL_SOCKET, SCM_RIGHTS } };
	const char *action = call->request.method == METHOD_BACKUP_FILES ? "list " : "read ";
	struct iovec text[] = { { (void *)action, strlen(action) },
				{ (void *)call->params.path, strlen(call->params.path) } };
	struct msghdr message = { .msg_iov = text,
				  .msg_iovlen = ARRAY_SIZE(text),
				  .msg_control = &control,
				  .msg_controllen = sizeof(control) };

	memcpy(CMSG_DATA(&control.head), &client, sizeof(client));
	if (sendmsg(b->requests, &message, MSG_NOSIGNAL | MSG_DONTWAIT) < 0)
		return false;
	b->pending++;
	return true;
}

/* The request is queued first, since a process that fails answers only those that wait. */
static int open_backup(struct api *api, const struct call *call, const char *key, int client,
		       struct err *ret_err)
{
	_cleanup_(mem_freep) char *order = order_of(api, &call->params);
	const char *const argv[] = { api->services.helpers.browse, "serve", NULL };
	const struct children *children = &api->services.children;
	int pair[2], r;
	const struct child_spec spec = { .argv = argv,
					 .input = order,
					 .fds = &pair[1],
					 .n_fds = 1,
					 .deadline_us = LIFE_US,
					 .said = said };
	struct open_backup *b;

	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, pair) < 0)
		return err_set(ret_err, -EIO, "socketpair: %s", strerror(errno));
	b = mem_dup(&(struct open_backup){ api, .key = mem_strdup(key), .requests = pair[0] },
		    sizeof(*b));
	vec_push(&api->open_backups, b);
	r = pass_request(b, call, client)
		    ? children->ops->spawn(children->ctx, &spec, ended, b, &b->child, ret_err)
		    : err_set(ret_err, -EIO, "sendmsg: %s", strerror(errno));
	close(pair[1]);
	if (r < 0)
		close_backup(b);
	return r;
}

static bool make_room(struct api *api)
{
	for (size_t i = api->open_backups.n; i-- > 0 && api->open_backups.n == OPEN_MAX;)
		if (!api->open_backups.v[i]->pending)
			close_backup(api->open_backups.v[i]);
	return api->open_backups.n < OPEN_MAX;
}

static int submit(struct api *api, const struct call *call, int client, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf key = { 0 };
	const struct params *p = &call->params;

	buf_printf(&key, "%s %s %s %s", p->repository, p->name, p->snapshot, p->match);
	for (size_t i = 0; i < api->open_backups.n; i++) {
		struct open_backup *b = api->open_backups.v[i];

		if (strcmp(b->key, key.data) != 0)
			continue;
		if (b->pending == PENDING_MAX)
			return err_set(ret_err, -EBUSY,
				       "%d requests wait for this backup already; try again",
				       PENDING_MAX);
		if (pass_request(b, call, client))
			return 0;
	}
	if (!make_room(api))
		return err_set(ret_err, -EBUSY, "this node is reading %d other backups; try again",
			       OPEN_MAX);
	return open_backup(api, call, key.data, client, ret_err);
}

static int connect_caller(struct api *api, const struct call *call, struct err *ret_err)
{
	int pair[2], r;

	if (call->params.path[0] != '/')
		return err_set(ret_err, -EBADMSG,
			       "a path in the guest begins with /, also for Windows");
	if (!api->services.helpers.browse)
		return err_set(ret_err, -EIO, "this agent runs no helper programs");
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0)
		return err_set(ret_err, -EIO, "socketpair: %s", strerror(errno));
	r = submit(api, call, pair[1], ret_err);
	if (r == 0 && !api->services.attach(api->reply_ctx, call->client, pair[0]))
		r = err_set(ret_err, -EINVAL,
			    "only the stream socket can pass a descriptor; see domus-api(7)");
	close(pair[0]);
	close(pair[1]);
	return r;
}

void api_backup_files(void *ctx, struct call *call)
{
	struct err err;

	if (call->params.repository[0] && !api_repository(ctx, call, call->params.repository))
		return;
	if (connect_caller(ctx, call, &err) < 0) {
		call_fail_err(call, &err);
		return;
	}
	jsonw_raw(call_result(call), "{}");
	call_answer(call);
}

void api_backup_download(void *ctx, struct call *call)
{
	api_backup_files(ctx, call);
}
