/* SPDX-License-Identifier: Apache-2.0
 * domus task. */
#include "task_show.h"

#include "cli/follow.h"
#include "cli/text.h"

#include "base/mem.h"
#include "policy/text.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define LISTED  20 /* of those that are over */
#define LOOK_US 300000

static bool is(const json_t *task, const char *state)
{
	return !strcmp(cli_str(task, "state"), state);
}

static json_t *params_of(int64_t id)
{
	return json_pack("{s:I}", "id", (json_int_t)id);
}

static int read_id(struct cli *cli, int64_t *ret)
{
	const char *text = cli->args[0];
	size_t digits = strspn(text, "0123456789");

	*ret = digits <= 18 && !text[digits] ? strtoll(text, NULL, 10) : 0;
	return *ret ? 0
		    : cli_error(cli, EXIT_USAGE,
				"task %s: \"%s\" is no task's id; see `domus task list`",
				cli->verb->name, text);
}

static struct line object_of(const json_t *task, const char *key)
{
	const json_t *o = json_object_get(task, key);

	return LINE(cli_str(o, "pool"), *cli_str(o, "pool") ? "/" : "", cli_str(o, "name"));
}

static const char *actor_of(const json_t *task)
{
	const json_t *actor = json_object_get(task, "actor");

	return *cli_str(actor, "name") ? cli_str(actor, "name") : cli_str(actor, "type");
}

static struct line state_of(const json_t *task)
{
	const json_t *progress = json_object_get(task, "progress");

	if (is(task, "running") && *cli_str(task, "cancelled_by"))
		return LINE("cancelling");
	if (json_is_object(progress))
		return LINE("running, ", NUM((uint64_t)cli_int(progress, "per_cent")), " %");
	return LINE(cli_str(task, "state"), cli_bool(task, "cleaning") ? ", cleaning up" : "");
}

static struct line duration_of(const json_t *task, int64_t now_us)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	text_duration(&text, (cli_int(task, "ended_us") ?: now_us) - cli_int(task, "began_us"));
	return LINE(buf_cstr(&text));
}

static void print_list(struct cli *cli, const struct reply *r)
{
	_cleanup_(text_table_free) struct text_table t = text_table((const char *const[]){
		"ID", "KIND", "OBJECT", "STATE", "BY", "NODE", "STARTED", "TIME", NULL });
	const json_t *task;
	size_t i;

	json_array_foreach(r->result, i, task) {
		text_cellf(&t, "%lld", (long long)cli_int(task, "id"));
		text_cell(&t, cli_str(task, "kind"));
		text_cell(&t, object_of(task, "object").text);
		text_cell(&t, state_of(task).text);
		text_cell(&t, actor_of(task));
		text_cell(&t, cli_str(task, "node"));
		text_cell(&t, text_time_line(cli_int(task, "began_us")).text);
		text_cell(&t, duration_of(task, r->now_us).text);
	}
	text_table_print(&t, cli->io->out);
}

static int run_list(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = cli_call(cli, METHOD_TASK_LIST,
			   cli_flag(cli, OPT_ALL) ? NULL : json_pack("{s:i}", "max", LISTED), &r);

	if (ret || cli_json(cli, &r))
		return ret;
	cli_warn_old(cli, &r);
	print_list(cli, &r);
	return 0;
}

static void print_field(struct cli *cli, const char *name, const char *value)
{
	if (*value)
		cli_say(cli, "%-14s%s", name, value);
}

static void print_task(struct cli *cli, const json_t *task, int64_t now_us)
{
	const json_t *volume;
	size_t i;

	print_field(cli, "task", NUM((uint64_t)cli_int(task, "id")));
	print_field(cli, "kind", cli_str(task, "kind"));
	print_field(cli, "object", object_of(task, "object").text);
	print_field(cli, "state", state_of(task).text);
	print_field(cli, "copying", object_of(task, "progress").text);
	print_field(cli, "by", actor_of(task));
	print_field(cli, "cancelled by", cli_str(task, "cancelled_by"));
	print_field(cli, "node", cli_str(task, "node"));
	print_field(cli, "started", text_time_line(cli_int(task, "began_us")).text);
	print_field(cli, "ended", text_time_line(cli_int(task, "ended_us")).text);
	print_field(cli, "time", duration_of(task, now_us).text);
	print_field(cli, "result", cli_str(task, "result"));
	json_array_foreach(json_object_get(task, "leftovers"), i, volume)
		print_field(cli, "to be deleted", json_string_value(volume) ?: "");
	if (cli_bool(task, "cleaning"))
		cli_say(cli, "the cleanup waits until its node is back or fenced, and until a node "
			     "reaches the volumes");
}

static int run_show(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int64_t id;
	int ret = read_id(cli, &id) ?: cli_call(cli, METHOD_TASK_SHOW, params_of(id), &r);

	if (ret || cli_json(cli, &r))
		return ret;
	cli_warn_old(cli, &r);
	print_task(cli, r.result, r.now_us);
	return 0;
}

void task_print_lines(struct cli *cli, const char *text)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(text);
	_cleanup_(buf_free) struct buf safe = { 0 };

	for (char *rest = copy; rest;) {
		char end = rest[strcspn(rest, "\t\n")];

		text_safe(&safe, strsep(&rest, "\t\n"));
		buf_add(&safe, &end, rest != NULL);
	}
	fputs(buf_cstr(&safe), cli->io->out);
	fflush(cli->io->out);
}

/* Appends what is new to @all, and prints it. */
static int read_log(struct cli *cli, int64_t id, int64_t *at, struct buf *all)
{
	for (bool more = true; more;) {
		_cleanup_(reply_clear) struct reply r = { 0 };
		int ret = cli_call(
			cli, METHOD_TASK_LOG,
			json_pack("{s:I, s:I}", "id", (json_int_t)id, "at", (json_int_t)*at), &r);

		if (ret)
			return ret;
		buf_str(all, cli_str(r.result, "text"));
		if (!cli_flag(cli, OPT_JSON))
			task_print_lines(cli, cli_str(r.result, "text"));
		more = cli_bool(r.result, "more") && cli_int(r.result, "next") > *at;
		*at = cli_int(r.result, "next");
	}
	return 0;
}

/* The state is asked first, so that the last reading has all. */
static int run_log(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	_cleanup_(buf_free) struct buf all = { 0 };
	json_auto_t *result = NULL;
	int64_t id, at = 0;
	int ret = read_id(cli, &id);

	while (ret == 0) {
		reply_clear(&r);
		ret = cli_call(cli, METHOD_TASK_SHOW, params_of(id), &r)
			      ?: read_log(cli, id, &at, &all);
		if (!cli_flag(cli, OPT_FOLLOW) || !is(r.result, "running"))
			break;
		usleep(LOOK_US);
	}
	result = json_pack("{s:s}", "text", buf_cstr(&all));
	if (ret == 0 && cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &r, result);
	return ret;
}

static struct line title_of(const json_t *task)
{
	struct line object = object_of(task, "object");

	return LINE("task ", NUM((uint64_t)cli_int(task, "id")), " (", cli_str(task, "kind"),
		    object.text[0] ? " " : "", object.text, ")");
}

int task_tell_end(struct cli *cli, const json_t *task)
{
	const char *result = cli_str(task, "result");
	int code = (int)cli_int(task, "exit_code");

	if (is(task, "done"))
		return 0;
	if (is(task, "cancelled"))
		return cli_error(cli, code, "%s was cancelled by %s%s%s", title_of(task).text,
				 cli_str(task, "cancelled_by"), *result ? ": " : "", result);
	return cli_error(cli, code, "%s %s%s%s", title_of(task).text,
			 is(task, "lost") ? "is lost" : "failed", *result ? ": " : "", result);
}

static enum verdict ended_look(struct follow *f, const struct reply *r, struct buf *text)
{
	const json_t *volume = json_object_get(r->result, "progress");

	if (!is(r->result, "running"))
		return FOLLOW_DONE;
	buf_printf(text, "%s: %s", title_of(r->result).text, state_of(r->result).text);
	progress_out(&f->progress, volume, f->now_us, text);
	return FOLLOW_ON;
}

int task_await_end(struct cli *cli, int64_t id, struct reply *ret)
{
	json_auto_t *filter = params_of(id);
	struct follow f = { .cli = cli,
			    .method = METHOD_TASK_SHOW,
			    .filter = filter,
			    .timeout_s = INT_MAX,
			    .wait_ms = 1000,
			    .look = ended_look };

	return follow(&f, ret);
}

int task_wait(struct cli *cli, int64_t id)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = task_await_end(cli, id, &r);

	if (ret)
		return ret;
	if (!cli_json(cli, &r) && is(r.result, "done"))
		cli_say(cli, "%s is done", title_of(r.result).text);
	return task_tell_end(cli, r.result);
}

static int run_wait(struct cli *cli)
{
	int64_t id;

	return read_id(cli, &id) ?: task_wait(cli, id);
}

static int run_cancel(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply asked = { 0 }, r = { 0 };
	int64_t id;
	int ret = read_id(cli, &id) ?: cli_call(cli, METHOD_TASK_CANCEL, params_of(id), &asked);

	if (ret == 0)
		ret = cli_flag(cli, OPT_NO_WAIT)
			      ? cli_call(cli, METHOD_TASK_SHOW, params_of(id), &r)
			      : task_await_end(cli, id, &r);
	if (ret || cli_json(cli, &r))
		return ret;
	if (is(r.result, "running") || is(r.result, "cancelled"))
		cli_say(cli, "%s %s%s%s", is(r.result, "running") ? "cancelling" : "cancelled",
			title_of(r.result).text, *cli_str(r.result, "result") ? ": " : "",
			cli_str(r.result, "result"));
	else
		cli_say(cli, "%s ended before it was cancelled: it is %s", title_of(r.result).text,
			cli_str(r.result, "state"));
	return 0;
}

const struct cli_verb cli_task_verbs[] = {
	{ "list", "", 0, 0, OPT(CURRENT) | OPT(ALL),
	  "list the running tasks, and the last 20 others", run_list, 0 },
	{ "show", "ID", 1, 1, OPT(CURRENT), "show one task", run_show, 0 },
	{ "log", "ID", 1, 1, OPT(FOLLOW), "print its output", run_log, 0 },
	{ "wait", "ID", 1, 1, 0, "wait for its end, and exit with its exit code", run_wait, 0 },
	{ "cancel", "ID", 1, 1, OPT(NO_WAIT), "cancel it, and remove what it has not finished",
	  run_cancel, 0 },
	{ 0 }
};
