/* SPDX-License-Identifier: Apache-2.0
 * Finds backups, and works on them: through the agent in a repository, or in this process in a directory. */
#include "backup.h"
#include "cli/follow.h"
#include "cli/rollback.h"

#include "spec/spec.h"
#include "policy/repository.h"
#include "backup/catalog.h"
#include "backup/request.h"
#include "backup/backups.h"

#include <limits.h>
#include <stdlib.h>

#define TASK_TIMEOUT_S (30 * 86400)

char *backup_disk_path(const json_t *backup, const json_t *disk)
{
	struct buf path = { 0 };

	buf_printf(&path, "%s/%s/%s/%s.qcow2", cli_str(backup, "place"),
		   cli_str(backup, "directory"), cli_str(backup, "id"), cli_str(disk, "name"));
	return buf_take(&path);
}

void backup_view_clear(struct backup_view *view)
{
	json_decref(view->list);
	json_decref(view->repositories);
	json_decref(view->guests);
}

/* A new reference to the result; NULL: no agent answers, or it does not know the method. */
static json_t *ask_if_possible(struct cli *cli, struct backup_view *view, enum method method,
			       json_t *params)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	if (!cli_try(cli, method, params, &r)) {
		view->denied = cli->connected && r.code == REPLY_DENIED;
		return NULL;
	}
	view->current = r.current;
	return json_incref(r.result);
}

static json_t *fetch_claims(struct cli *cli, struct backup_view *view, const char *path)
{
	if (!view->repositories)
		return NULL;
	return ask_if_possible(cli, view, METHOD_BACKUP_CLAIMS, json_pack("{s:s}", "path", path));
}

void backup_view_begin(struct cli *cli, struct backup_view *view)
{
	view->list = json_array();
	view->repositories = ask_if_possible(cli, view, METHOD_REPOSITORY_LIST, NULL);
}

static const json_t *repository_of(const struct backup_view *view, const char *place)
{
	const json_t *r;
	size_t i;

	json_array_foreach(view->repositories, i, r)
		if (!strcmp(cli_str(r, "name"), place) ||
		    repository_same_path(cli_str(r, "path"), place))
			return r;
	return NULL;
}

static json_t *list_by_agent(struct cli *cli, const char *guest, const json_t *repository,
			     struct err *ret_err)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	if (cli_try(cli, METHOD_BACKUP_LIST,
		    json_pack("{s:s, s:s*, s:i}", "repository", cli_str(repository, "name"),
			      "guest", guest, "timeout_ms", PROTO_WAIT_MAX_MS),
		    &r))
		return json_incref(r.result);
	err_set(ret_err, -EIO, "%s", r.error);
	return NULL;
}

static json_t *list_directly(struct cli *cli, const char *guest, const char *path,
			     struct backup_view *view, struct err *ret_err)
{
	json_auto_t *request = json_pack("{s:s, s:s, s:s*, s:o*}", "action", "list", "path", path,
					 "guest", guest, "claims", fetch_claims(cli, view, path));
	json_t *result = NULL;

	if (request_run(request, &result, ret_err) < 0 || !*cli_str(result, "missing") ||
	    repository_of(view, path))
		return result;
	err_set(ret_err, -ENOENT,
		"this host cannot open %s/%s: %s; if the directory is not shared, use the node "
		"that ran the guest at the time",
		path, guest, cli_str(result, "missing"));
	json_decref(result);
	return NULL;
}

bool backup_add_place(struct cli *cli, const char *guest, const char *place,
		      struct backup_view *view, struct err *ret_err)
{
	const json_t *repository = repository_of(view, place);
	const char *path = repository ? cli_str(repository, "path") : place;
	json_auto_t *result = repository && !view->direct
				      ? list_by_agent(cli, guest, repository, ret_err)
				      : list_directly(cli, guest, path, view, ret_err);
	json_t *backup;
	size_t i;

	json_array_foreach(json_object_get(result, "backups"), i, backup) {
		json_object_set_new(backup, "place", json_string(path));
		json_object_del(backup, "repository");
		json_object_set(backup, "repository", json_object_get(repository, "name"));
		json_array_append(view->list, backup);
	}
	return result;
}

static int gather_in(struct cli *cli, const char *guest, const char *in, struct backup_view *view)
{
	char here[PATH_MAX];
	struct err err;

	view->direct = !cli_member(view->repositories, "name", in);
	if (view->direct && in[0] != '/' && realpath(in, here))
		in = here;
	if (backup_add_place(cli, guest, in, view, &err))
		return 0;
	return cli_error(cli, 1, "%s %s: %s%s", cli->noun, cli->verb->name, err.text,
			 view->direct && !strchr(in, '/')
				 ? "; there is no repository of that name either"
				 : "");
}

static void add_or_warn(struct cli *cli, const char *guest, const char *place,
			struct backup_view *view)
{
	struct err err;

	if (backup_add_place(cli, guest, place, view, &err))
		return;
	view->incomplete = true;
	cli_error(cli, 0, "%s", err.text);
}

static const char *directory_of(const struct backup_view *view, const json_t *guest,
				const char *key)
{
	const char *place = cli_str(json_object_get(guest, "backups"), key);

	return repository_of(view, place) ? "" : place;
}

/* A backup by hand may lie beside the directory of the schedule. A restore does not guess which is meant. */
static int mind_newer(struct cli *cli, const struct backup_view *view, const json_t *guest)
{
	const char *last_in = directory_of(view, guest, "last_in"),
		   *place = cli_str(json_object_get(guest, "backups"), "place");

	if (!*last_in || !strcmp(last_in, place) || backup_id_given(cli))
		return 0;
	return cli_error(
		cli, cli->verb->run == backup_restore ? EXIT_REFUSED : 0,
		"the schedule of %s writes to %s, but its newest backup is in %s: choose with --in",
		cli_str(guest, "name"), place, last_in);
}

static int gather_everywhere(struct cli *cli, const char *name, struct backup_view *view)
{
	const json_t *one;
	size_t i, places = 0;
	int ret = 0;

	json_array_foreach(view->guests, i, one) {
		if (name && one != view->guest)
			continue;
		ret = ret ?: mind_newer(cli, view, one);
		if (ret == 0 && *directory_of(view, one, "place") && ++places)
			add_or_warn(cli, cli_str(one, "name"), directory_of(view, one, "place"),
				    view);
	}
	json_array_foreach(view->repositories, i, one)
		if (ret == 0 && ++places)
			add_or_warn(cli, name, cli_str(one, "name"), view);
	if (ret || !name)
		return ret;
	catalog_sort(view->list);
	if (!places)
		return cli_error(
			cli, EXIT_REFUSED,
			"backup %s: no backup of %s is known; name its repository with --in",
			cli->verb->name, name);
	return view->incomplete && !json_array_size(view->list);
}

int backup_gather(struct cli *cli, const char *guest, const char *in, struct backup_view *view)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	json_auto_t *only = guest ? json_pack("{s:s}", "guest", guest) : NULL;
	int ret = in ? 0 : cli_call_filtered(cli, METHOD_GUEST_LIST, json_copy(only), &r);

	if (ret)
		return ret;
	if (guest && !spec_name_ok(guest))
		return cli_error(cli, EXIT_REFUSED, "backup %s: %s is not a valid guest name",
				 cli->verb->name, guest);
	if (!in)
		cli_warn_old(cli, &r);
	backup_view_begin(cli, view);
	if (view->denied)
		return cli_fail(cli, REPLY_DENIED,
				"backup %s: permission denied: a user with groups sees no backups",
				cli->verb->name);
	if (in) /* an agent that knows repositories knows that filter */
		view->guests = ask_if_possible(cli, view, METHOD_GUEST_LIST,
					       view->repositories ? json_copy(only) : NULL);
	else
		view->guests = json_incref(r.result);
	view->guest = guest ? cli_member(view->guests, "name", guest) : NULL;
	return in ? gather_in(cli, guest, in, view) : gather_everywhere(cli, guest, view);
}

static enum verdict task_look(struct follow *f, const struct reply *r, struct buf *text)
{
	if (made_interrupted()) {
		buf_str(text, "interrupted");
		return FOLLOW_FAILED;
	}
	if (!cli_bool(r->result, "ended")) {
		buf_printf(text, "%s is running on %s", cli_str(r->result, "action"),
			   cli_str(r->result, "node"));
		return FOLLOW_ON;
	}
	buf_str(text, cli_str(r->result, "result"));
	buf_clear(f->ctx);
	buf_str(f->ctx, cli_str(r->result, "result"));
	return cli_bool(r->result, "ok") ? FOLLOW_DONE : FOLLOW_FAILED;
}

int backup_task(struct cli *cli, enum method method, json_t *params, struct buf *ret_text)
{
	_cleanup_(reply_clear) struct reply begun = { 0 }, ended = { 0 };
	int ret = cli_call(cli, method, params, &begun);
	json_auto_t *filter =
		json_pack("{s:I}", "index", (json_int_t)cli_int(begun.result, "index"));
	struct follow f = { .cli = cli,
			    .method = METHOD_REPOSITORY_TASK,
			    .filter = filter,
			    .timeout_s = TASK_TIMEOUT_S,
			    .wait_ms = 1000,
			    .look = task_look,
			    .failed_code = 1,
			    .ctx = ret_text };

	return ret ?: follow(&f, &ended);
}

static const char *text_or_null(const json_t *object, const char *key)
{
	return *cli_str(object, key) ? cli_str(object, key) : NULL;
}

static void record(struct cli *cli, const struct backup_view *view, const json_t *result)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	bool deleted = json_object_get(result, "newest_deleted") || cli_int(result, "deleted");
	json_t *note = json_pack("{s:s, s:s*, s:s*, s:s*}", "text", cli_str(result, "text"), "name",
				 text_or_null(result, "owner"), "deleted",
				 text_or_null(result, "newest_deleted"), "left",
				 text_or_null(result, "newest_left"));

	json_object_set_new(note, "damaged", json_boolean(cli_bool(result, "damaged")));
	if (!view->current)
		json_decref(note);
	if ((!view->current || !cli_try(cli, METHOD_BACKUP_NOTE, note, &r)) && deleted)
		cli_error(cli, 0, "no cluster has recorded this deletion");
}

static int act_directly(struct cli *cli, const struct backup_view *view, const json_t *request,
			struct buf *ret_text)
{
	json_auto_t *result = NULL;
	struct err err;
	int r = request_run(request, &result, &err);

	if (r < 0)
		return cli_error(cli, 1, "backup %s: %s", cli->verb->name, err.text);
	record(cli, view, result);
	if (cli_bool(result, "damaged"))
		return cli_error(cli, 1, "backup %s: %s", cli->verb->name, cli_str(result, "text"));
	buf_clear(ret_text);
	buf_str(ret_text, cli_str(result, "text"));
	return 0;
}

int backup_act(struct cli *cli, const struct backup_view *view, const json_t *backup,
	       const char *action, json_t *given, struct buf *ret_text)
{
	json_auto_t *request = given, *method = json_sprintf("backup.%s", action);
	const char *place = cli_str(backup, "place");
	struct backup_view now = *view;

	if (*cli_str(backup, "repository") && !view->direct) {
		json_object_set(request, "repository", json_object_get(backup, "repository"));
		json_object_set(request, "id", json_object_get(request, "backup"));
		json_object_del(request, "backup");
		return backup_task(cli, method_parse(json_string_value(method)),
				   json_incref(request), ret_text);
	}
	if (strcmp(action, "verify") != 0 && cli_bool(repository_of(view, place), "read_only"))
		return cli_error(cli, EXIT_REFUSED,
				 "backup %s: repository %s is read-only in this cluster",
				 cli->verb->name, cli_str(backup, "repository"));
	json_object_update_new(request, json_pack("{s:s, s:s, s:o*}", "action", action, "path",
						  place, "claims", fetch_claims(cli, &now, place)));
	return act_directly(cli, &now, request, ret_text);
}

int backup_check(struct cli *cli, const struct backup_view *view, const char *disk)
{
	_cleanup_(buf_free) struct buf outcome = { 0 };
	const json_t *backup = view->chosen;

	return backup_act(cli, view, backup, "verify",
			  json_pack("{s:s, s:s, s:s*}", "guest", cli_str(backup, "directory"),
				    "backup", cli_str(backup, "id"), "disk", disk),
			  &outcome);
}
