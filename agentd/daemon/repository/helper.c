/* SPDX-License-Identifier: Apache-2.0
 * Runs domus-keep for one request in a repository. It gives up by itself when its I/O stands still. */
#include "service_priv.h"

#include "policy/backup.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

#define RESULT_MAX (12 << 20)

struct helper {
	struct service *s;
	struct child *child;
	int line; /* the child ends when this closes */
	service_done_fn *done;
	void *ctx;
	char repository[MODEL_NAME_MAX], guest[MODEL_NAME_MAX]; /* of a list with one claim */
};

void helper_begin(const struct repository *r, const char *action, struct jsonw *j)
{
	char id[ID_TEXT_SIZE];

	jsonw_object(j);
	jsonw_kv_str(j, "action", action);
	jsonw_kv_str(j, "id", id_text(&r->id, id));
	jsonw_kv_str(j, "path", r->path);
}

void helper_claims(struct service *s, const struct repository *r, const struct guest *only,
		   struct jsonw *j)
{
	engine_status(s->conf.engine, &s->status);
	jsonw_key(j, "claims");
	backup_claims_json(service_model(s), &s->status.ledger.cluster, r->path, only,
			   s->status.clock_us, j);
}

static void helper_free(struct helper *h)
{
	vec_drop(&h->s->helpers, h);
	close(h->line);
	free(h);
}

/* @only: the guest whose claim is expected to be enough, or NULL. */
static int run_list(const struct helper *how, const struct guest *only, struct err *ret_err)
{
	struct service *s = how->s;
	const struct repository *r = repository_named(service_model(s), how->repository);
	_cleanup_(buf_free) struct buf request = { 0 };
	struct jsonw j = jsonw_begin(&request);
	int rc;

	if (!r)
		return err_set(ret_err, -ENOENT, "it was deleted meanwhile");
	helper_begin(r, "list", &j);
	jsonw_kv_str(&j, "guest", how->guest);
	jsonw_kv_bool(&j, "one_claim", only);
	helper_claims(s, r, only, &j);
	rc = helper_run(s, &j, how->done, how->ctx, ret_err);
	if (rc == 0 && only) {
		struct helper *started = s->helpers.v[s->helpers.n - 1];

		STRCPY(started->repository, how->repository);
		STRCPY(started->guest, how->guest);
	}
	return rc;
}

int helper_list(struct service *s, const struct repository *r, const char *guest,
		service_done_fn *done, void *ctx, struct err *ret_err)
{
	struct helper how = { .s = s, .done = done, .ctx = ctx };

	STRCPY(how.repository, r->name);
	STRCPY(how.guest, guest);
	return run_list(&how, model_guest(service_model(s), guest), ret_err);
}

static void ended(void *ctx, const struct child_end *end)
{
	struct helper *h = ctx, was = *h;
	struct err err = { 0 };

	helper_free(h);
	if (end->status)
		err_set(&err, -EIO, "%s", end->out_len ? end->out : "domus-keep was killed");
	else if (end->out_len >= RESULT_MAX)
		err_set(&err, -EIO, "the list is longer than %d MiB; name a guest",
			RESULT_MAX >> 20);
	else if (was.guest[0] && !strncmp(end->out, "{}", 2) && run_list(&was, NULL, &err) == 0)
		return;
	was.done(was.ctx, &err, err.code ? "" : end->out);
}

int helper_run(struct service *s, struct jsonw *j, service_done_fn *done, void *ctx,
	       struct err *ret_err)
{
	const char *argv[] = { s->conf.program, "", NULL };
	struct child_spec spec = { .argv = argv, .n_fds = 1, .out_max = RESULT_MAX };
	const struct children *children = &s->conf.children;
	struct helper *h;
	int line[2], r;

	jsonw_object_end(j);
	if (pipe2(line, O_CLOEXEC) < 0)
		return err_set(ret_err, -EIO, "pipe: %s", strerror(errno));
	h = mem_new(struct helper);
	*h = (struct helper){ .s = s, .line = line[1], .done = done, .ctx = ctx };
	vec_push(&s->helpers, h);
	spec.input = buf_cstr(j->out);
	spec.fds = line;
	r = children->ops->spawn(children->ctx, &spec, ended, h, &h->child, ret_err);
	close(line[0]);
	if (r < 0)
		helper_free(h);
	return r;
}

void helper_cancel(struct service *s, const void *ctx)
{
	for (size_t i = s->helpers.n; i-- > 0;) {
		struct helper *h = s->helpers.v[i];

		if (ctx && h->ctx != ctx)
			continue;
		s->conf.children.ops->cancel(s->conf.children.ctx, h->child);
		helper_free(h);
	}
}

int service_mark(struct service *s, const char *path, bool read_only, service_done_fn *done,
		 void *ctx, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf request = { 0 };
	const struct id fresh = id_random(&s->conf.env);
	struct jsonw j = jsonw_begin(&request);
	char id[ID_TEXT_SIZE];

	jsonw_object(&j);
	jsonw_kv_str(&j, "action", "mark");
	jsonw_kv_str(&j, "new_id", id_text(&fresh, id));
	jsonw_kv_str(&j, "path", path);
	jsonw_kv_bool(&j, "read_only", read_only);
	return helper_run(s, &j, done, ctx, ret_err);
}
