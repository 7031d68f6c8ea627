/* SPDX-License-Identifier: Apache-2.0
 * domus backup restore. It overwrites no volume: it makes new ones, and one last request gives them
 * their names and the guest its definition. Up to then an interruption leaves the guest as it was. */
#include "cli/guest/change.h"
#include "restore.h"
#include "cli/task/task.h"
#include "cli/text.h"

#include "base/mem.h"
#include "policy/text.h"

#define TIMEOUT_S (7 * 86400)

static void print_plan(struct restore *r)
{
	json_auto_t *lines = machine_lines_json(&r->plan);
	_cleanup_(buf_free) struct buf when = { 0 };
	const json_t *backup = r->view.chosen, *line;
	size_t i;

	text_time(&when, cli_int(backup, "time_us"));
	cli_say(r->cli, "restoring %s %s from backup %s/%s of %s:", r->request ? "guest" : "volume",
		r->name, cli_str(backup, "directory"), cli_str(backup, "id"), buf_cstr(&when));
	json_array_foreach(lines, i, line)
		cli_say(r->cli, "  %s", json_string_value(line));
}

static void add_if_reached(const struct restore *r, const struct volume_name *v, json_t *disks)
{
	if (!cli_bool(volume_find(r->volumes, v), "out_of_reach"))
		json_array_append_new(disks,
				      json_pack("{s:s, s:s}", "pool", v->pool, "volume", v->name));
}

/* Beside the volumes that stay, are replaced, or are made by now; but not beside those of a lost node. */
static json_t *place_beside(const struct restore *r, json_t *params)
{
	json_auto_t *used = definition_volumes(json_object_get(r->request, "spec")),
		    *drives = json_pack("{s:[]}", "disks");
	const struct restore_disk *d;
	const json_t *one;
	size_t i;

	json_array_foreach(used, i, one) {
		struct volume_name v = volume_name_of(one);

		add_if_reached(r, &v, json_object_get(drives, "disks"));
	}
	vec_each(d, &r->disks)
		add_if_reached(r, &d->made, json_object_get(drives, "disks"));
	return made_beside(params, drives);
}

/* A repository's verification can be interrupted, and a task that is lost takes its unverified volumes along. */
static bool verifies_meanwhile(const struct restore *r)
{
	return r->cli->io->worker && !r->before_swaps && !r->view.direct &&
	       *cli_str(r->view.chosen, "repository");
}

/* @disk: NULL for all. The damage may lie in an older backup on which this one builds. */
static int verify(struct restore *r, const char *disk)
{
	int ret = backup_check(r->cli, &r->view, disk);

	if (ret == 1 && !made_interrupted())
		cli_say(r->cli, "`domus backup list %s` shows which backups are damaged",
			r->cli->args[0]);
	return ret;
}

static int import(struct restore *r, const struct restore_disk *d, made_volumes *made)
{
	const json_t *backup = r->view.chosen;
	_cleanup_(mem_freep) char *file = backup_disk_path(backup, d->disk);
	json_t *params;
	int ret;

	if (r->before_swaps)
		return restore_import_joined(r, d, file, made);
	params = json_pack("{s:s, s:s, s:s, s:s, s:O*}", "pool", d->made.pool, "name", d->made.name,
			   "path", file, "format",
			   cli_bool(d->disk, "medium") ? "iso" : cli_str(d->disk, "format"),
			   "repository", json_object_get(backup, "repository"));
	ret = made_begin(r->cli, made, METHOD_BACKUP_IMPORT, place_beside(r, params));
	if (ret == 0 && verifies_meanwhile(r) && verify(r, cli_str(d->disk, "name")))
		return 1; /* never EXIT_UNKNOWN, which would keep the volume */
	return ret ?: made_await(r->cli, made);
}

/* Before the swap a backup may hold the old volumes. After it, their data is being renamed. */
static enum verdict idle_look(struct follow *f, const struct reply *reply, struct buf *text)
{
	const struct restore *r = f->ctx;
	const struct restore_disk *d;

	vec_each(d, &r->disks) {
		const json_t *kept = volume_find(reply->result, &d->kept),
			     *target = volume_find(reply->result, &d->target),
			     *busy = *cli_str(kept, "doing") ? kept : target;

		if (!f->since && made_interrupted()) {
			buf_str(text, "interrupted");
			return FOLLOW_FAILED;
		}
		if (!*cli_str(busy, "doing") && strcmp(cli_str(busy, "state"), "failed") != 0)
			continue;
		buf_printf(text, "%s/%s: ", cli_str(busy, "pool"), cli_str(busy, "name"));
		volume_state_out(text, busy);
		if (!f->since || !*cli_str(busy, "reason"))
			return FOLLOW_ON;
		buf_str(text, *cli_str(busy, "doing") ? "; the cluster keeps trying" : "");
		return FOLLOW_FAILED;
	}
	return FOLLOW_DONE;
}

/* @since: the index of the swap, or 0 before it. */
static int await_idle(struct restore *r, uint64_t since, struct reply *ret)
{
	struct follow f = { .cli = r->cli,
			    .method = METHOD_VOLUME_LIST,
			    .timeout_s = TIMEOUT_S,
			    .wait_ms = 250,
			    .look = idle_look,
			    .failed_code = 1,
			    .since = since,
			    .ctx = r };

	return follow(&f, ret);
}

static int swap(struct restore *r, struct reply *ret)
{
	if (r->before_swaps)
		return cli_call(r->cli, METHOD_GUEST_DEFINE,
				cli_forced(r->cli, json_pack("{s:O}", "spec",
							     json_object_get(r->request, "spec"))),
				ret);
	return cli_call(r->cli, METHOD_GUEST_RESTORE, json_incref(r->request), ret);
}

/* @volumes: all of the cluster after the restore; NULL: it is only planned. */
static json_t *result_of(const struct restore *r, const json_t *volumes)
{
	json_t *restored = json_array(), *replaced = json_array();
	const struct restore_disk *d;

	vec_each(d, &r->disks) {
		json_array_append_new(restored, volume_params(&d->target));
		if (d->kept.name[0] && (!volumes || volume_find(volumes, &d->kept)))
			json_array_append_new(replaced, volume_params(&d->kept));
	}
	return json_pack("{s:s, s:s?, s:o, s:o, s:o}", "id", cli_str(r->view.chosen, "id"), "guest",
			 r->request ? r->name : NULL, "volumes", restored, "replaced", replaced,
			 "plan", machine_lines_json(&r->plan));
}

static void print_result(const struct restore *r, const json_t *volumes)
{
	json_auto_t *result = result_of(r, volumes);
	const struct restore_disk *d;

	if (backup_json(r->cli, result))
		return;
	vec_each(d, &r->disks) {
		cli_say(r->cli, "%s/%s is restored from %s", d->target.pool, d->target.name,
			cli_str(result, "id"));
		if (d->kept.name[0] && !volume_find(volumes, &d->kept))
			cli_say(r->cli, "the pool had no data of it to keep");
	}
	if (json_array_size(json_object_get(result, "replaced")))
		cli_say(r->cli, "the replaced volumes stay until you delete them");
	if (r->request && cli_flag(r->cli, OPT_ONLY) &&
	    !strcmp(cli_str(r->old.result, "recovery"), "pending"))
		cli_say(r->cli,
			"%s stays held back; run `domus cluster restore` again to see what it "
			"lacks",
			r->name);
	else if (r->request && cli_int(r->old.result, "expires_us") &&
		 cli_int(r->old.result, "expires_us") <= r->old.now_us)
		cli_say(r->cli,
			"it has expired; run `domus guest expire %s never` before you start it",
			r->name);
	else if (r->request && !strcmp(cli_str(r->old.result, "manager"), "pacemaker"))
		cli_say(r->cli, "to start the guest, %senable its resource in Pacemaker",
			cli_flag(r->cli, OPT_POOL)
				? "correct the disks in its file on each host, and "
				: "");
	else if (r->request)
		cli_say(r->cli, "start the guest with `domus guest start %s`", r->name);
	if (r->request && !r->old.result)
		backup_print_rules(r->cli, r->view.chosen);
}

/* All that comes before the swap. */
static int prepare(struct restore *r, made_volumes *made)
{
	_cleanup_(reply_clear) struct reply volumes = { 0 };
	int ret = verifies_meanwhile(r) ? 0 : verify(r, r->cli->options[OPT_ONLY]);

	for (size_t i = 0; ret == 0 && i < r->disks.n; i++)
		ret = import(r, &r->disks.v[i], made);
	if (ret == 0 && r->request && !r->before_swaps)
		ret = await_idle(r, 0, &volumes);
	return ret;
}

static int restore(struct restore *r)
{
	_cleanup_(reply_clear) struct reply swapped = { 0 }, volumes = { 0 };
	made_volumes made = { 0 };
	int ret = prepare(r, &made);
	bool may_swap = ret == 0 && r->request;

	if (may_swap)
		ret = swap(r, &swapped);
	if ((may_swap ? ret == EXIT_REFUSED : ret != 0) && r->request && r->old.result)
		cli_say(r->cli, "%s is unchanged", r->name);
	ret = made_end(r->cli, &made, ret) ?: await_idle(r, swapped.index ?: 1, &volumes);
	if (ret == 0)
		print_result(r, volumes.result);
	return ret;
}

static int confirm_and_restore(struct restore *r)
{
	json_auto_t *planned = result_of(r, NULL);

	print_plan(r);
	if (cli_flag(r->cli, OPT_DRY_RUN)) {
		backup_json(r->cli, planned);
		return 0;
	}
	if (r->old.result && !cli_flag(r->cli, OPT_JSON) && !cli_agrees(r->cli, "Restore it?"))
		return cli_error(r->cli, EXIT_REFUSED, "backup restore: nothing was changed");
	fflush(r->cli->io->out);
	task_begun(r->cli);
	return restore(r);
}

static int claim(struct cli *cli, const char *name)
{
	if (cli_flag(cli, OPT_ONLY) && cli_flag(cli, OPT_AS))
		return task_claim_volume(cli, cli->options[OPT_POOL] ?: "default", name);
	return task_claim(cli, OBJECT_GUEST, name);
}

/*
 * The plan must know all that was committed before the command. A worker's claim is such a commit,
 * and this node has applied it. Any other process waits for the ticks of a majority (rule L14).
 */
static int await_current(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	if (cli->io->worker)
		return 0;
	return cli_call(cli, METHOD_POOL_LIST, json_pack("{s:b}", "current", 1), &r);
}

int backup_restore(struct cli *cli)
{
	struct restore r = { .cli = cli, .name = cli->options[OPT_AS] ?: cli->args[0] };
	int ret;

	if (!spec_name_ok(r.name))
		return cli_error(cli, EXIT_USAGE,
				 "backup restore: a name is of letters, digits, '.', '-' and '_'");
	ret = cli_connect(cli) ?: claim(cli, r.name) ?: await_current(cli);
	ret = ret ?: backup_choose(cli, backup_id_given(cli), &r.view);
	ret = ret ?: restore_plan(&r) ?: confirm_and_restore(&r);
	backup_view_clear(&r.view);
	reply_clear(&r.old);
	json_decref(r.volumes);
	json_decref(r.pools);
	json_decref(r.request);
	vec_free(&r.disks);
	buf_free(&r.plan);
	return ret;
}
