/* SPDX-License-Identifier: Apache-2.0
 * Volumes that a verb makes on its way. While there are any, the signals that would end the
 * program are blocked: a wait notices them, and they arrive once the volumes are gone. */
#include "rollback.h"

#include "cli/guest/definition.h"
#include "cli/task/task.h"
#include "failure.h"
#include "upload.h"

#include <signal.h>
#include <string.h>

#define TIMEOUT_S (24 * 3600) /* a copy takes as long as its volume is large */

static const int endings[] = { SIGINT, SIGTERM, SIGHUP };

static void mask_endings(int how)
{
	sigset_t set;

	sigemptyset(&set);
	for (size_t i = 0; i < ARRAY_SIZE(endings); i++) {
		struct sigaction now;

		if (sigaction(endings[i], NULL, &now) == 0 && now.sa_handler != SIG_IGN)
			sigaddset(&set, endings[i]);
	}
	sigprocmask(how, &set, NULL);
}

bool made_interrupted(void)
{
	sigset_t pending;

	sigpending(&pending);
	for (size_t i = 0; i < ARRAY_SIZE(endings); i++)
		if (sigismember(&pending, endings[i]))
			return true;
	return false;
}

void made_hold(struct cli *cli)
{
	mask_endings(SIG_BLOCK);
	cli->n_made++;
}

void made_hold_for_cancel(struct cli *cli)
{
	sigset_t hangup;

	sigemptyset(&hangup);
	sigaddset(&hangup, SIGHUP);
	made_hold(cli);
	sigprocmask(SIG_UNBLOCK, &hangup, NULL);
}

/* A worker's follower prints the error itself. */
static void admit_endings(struct cli *cli)
{
	if (made_interrupted() && cli_flag(cli, OPT_JSON) && !cli->io->worker)
		failure_print_interrupted(cli->failure);
	mask_endings(SIG_UNBLOCK);
}

void made_release(struct cli *cli)
{
	if (!--cli->n_made)
		admit_endings(cli);
}

static enum verdict made_look(struct follow *f, const struct reply *r, struct buf *text)
{
	if (made_interrupted()) {
		buf_str(text, "interrupted");
		return FOLLOW_FAILED;
	}
	return volume_create_look(f, r, text);
}

static int await(struct cli *cli, struct volume_name v, volume_look_fn *look)
{
	json_auto_t *filter = volume_params(&v);
	struct follow f = { .cli = cli,
			    .method = METHOD_VOLUME_LIST,
			    .name = v.name,
			    .filter = filter,
			    .timeout_s = TIMEOUT_S,
			    .wait_ms = 250,
			    .look = look,
			    .failed_code = 1,
			    .ctx = &v };
	struct reply r;
	int ret = follow(&f, &r);

	reply_clear(&r);
	return ret;
}

static int order(struct cli *cli, enum method method, json_t *params)
{
	struct reply r;
	int ret = cli_call(cli, method, params, &r);

	reply_clear(&r);
	return ret;
}

int volume_fetch(struct cli *cli, const struct volume_name *v, json_t **ret_volume)
{
	struct reply r;
	int ret = cli_call_filtered(cli, METHOD_VOLUME_LIST, volume_params(v), &r);

	if (ret == 0)
		*ret_volume = json_deep_copy(volume_find(r.result, v));
	reply_clear(&r);
	return ret;
}

static bool is_unfinished(const json_t *volume)
{
	return !strcmp(cli_str(volume, "state"), "creating");
}

/* How the creation ends does not matter for a volume that is to be deleted. */
static enum verdict finished_look(struct follow *f, const struct reply *r, struct buf *text)
{
	return is_unfinished(volume_find(r->result, f->ctx)) ? volume_create_look(f, r, text)
							     : FOLLOW_DONE;
}

bool volume_try_cancel(struct cli *cli, const struct volume_name *v)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	return cli_try(cli, METHOD_VOLUME_CANCEL, volume_params(v), &r);
}

int volume_delete(struct cli *cli, const struct volume_name *v)
{
	json_auto_t *volume = NULL;
	int ret = volume_fetch(cli, v, &volume);

	if (is_unfinished(volume)) {
		if (volume_try_cancel(cli, v))
			return await(cli, *v, volume_delete_look);
		json_decref(TAKE_PTR(volume));
		ret = await(cli, *v, finished_look) ?: volume_fetch(cli, v, &volume);
	}
	if (ret || !volume)
		return ret;
	return order(cli, METHOD_VOLUME_DELETE, volume_params(v))
		       ?: await(cli, *v, volume_delete_look);
}

static void add_beside(json_t *params, const char *pool, const char *name)
{
	const char *before = cli_str(params, "beside");

	if (*name)
		json_object_set_new(params, "beside",
				    json_sprintf("%s%s%s/%s", before, *before ? "," : "",
						 *pool ? pool : "default", name));
}

json_t *made_beside(json_t *params, const json_t *spec)
{
	json_auto_t *volumes = definition_volumes(spec);
	const json_t *v;
	size_t i;

	json_array_foreach(volumes, i, v)
		add_beside(params, cli_str(v, "pool"), cli_str(v, "name"));
	return params;
}

/* A copy is made where its source is. An agent of an earlier release does not know "beside". */
static int order_placed(struct cli *cli, const made_volumes *made, enum method method,
			json_t *params)
{
	if (method == METHOD_VOLUME_CLONE)
		return order(cli, method, params);
	if (!json_object_get(params, "beside") && made->n)
		add_beside(params, made->v[made->n - 1].pool, made->v[made->n - 1].name);
	if (!json_object_get(params, "beside"))
		add_beside(params, cli_str(params, "pool"), cli_str(params, "name"));
	return cli_call_optional(cli, method, params, "beside");
}

void made_note(struct cli *cli, made_volumes *made, const struct volume_name *v)
{
	vec_push(made, *v);
	made_hold(cli);
}

int made_begin(struct cli *cli, made_volumes *made, enum method method, json_t *params)
{
	struct volume_name v = { 0 };
	int ret;

	STRCPY(v.pool, cli_str(params, "pool"));
	STRCPY(v.name, cli_str(params, "name"));
	ret = method == METHOD_IMAGE_IMPORT ? upload_if_needed(cli, params) : 0;
	if (ret) {
		json_decref(params);
		return ret;
	}
	mask_endings(SIG_BLOCK);
	ret = order_placed(cli, made, method, params);
	if (ret == 0)
		made_note(cli, made, &v);
	return ret;
}

int made_await(struct cli *cli, const made_volumes *made)
{
	return await(cli, made->v[made->n - 1], made_look);
}

int made_add(struct cli *cli, made_volumes *made, enum method method, json_t *params)
{
	return made_begin(cli, made, method, params) ?: made_await(cli, made);
}

int made_end(struct cli *cli, made_volumes *made, int exit_code)
{
	for (size_t i = made->n; exit_code && exit_code != EXIT_UNKNOWN && i-- > 0;)
		volume_delete(cli, &made->v[i]);
	cli->n_made -= made->n;
	vec_free(made);
	if (!cli->n_made && !exit_code)
		exit_code = task_keep(cli);
	if (!cli->n_made)
		admit_endings(cli);
	return exit_code;
}
