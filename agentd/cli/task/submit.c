/* SPDX-License-Identifier: Apache-2.0
 * Which subcommands are tasks, and their way from the submission to an exit code. */
#include "follower.h"
#include "task_show.h"
#include "worker.h"

#include "cli/url/url.h"

#include "base/mem.h"
#include "base/mono.h"

#include <string.h>

#define END_US      (15 * US_PER_S) /* from the worker's end to the ledger's knowing it */
#define CLEANING_US (60 * US_PER_S)

static const struct {
	const char *noun, *verb;
	enum task_kind kind;
	enum cli_option only_with; /* OPT_MAX: always */
	bool has_no_wait;          /* of its own: it returns once the guest is started */
} rows[] = {
	{ "guest", "install", TASK_INSTALL, OPT_MAX, true },
	{ "guest", "define", TASK_DEFINE, OPT_IMPORT, false },
	{ "guest", "create", TASK_DEFINE, OPT_IMPORT, true },
	{ "guest", "clone", TASK_CLONE, OPT_MAX, false },
	{ "guest", "delete", TASK_DELETE, OPT_DISKS, false },
	{ "template", "create", TASK_TEMPLATE_CREATE, OPT_MAX, false },
	{ "template", "instance", TASK_TEMPLATE_INSTANCE, OPT_MAX, false },
	{ "template", "delete", TASK_TEMPLATE_DELETE, OPT_MAX, false },
	{ "backup", "restore", TASK_RESTORE, OPT_MAX, false },
	{ "cluster", "restore", TASK_CLUSTER_RESTORE, OPT_MAX, false },
	{ "pool", "drain", TASK_POOL_DRAIN, OPT_MAX, false },
	{ "apply", "", TASK_APPLY, OPT_MAX, false },
	{ "selftest", "", TASK_SELFTEST, OPT_MAX, false },
};

static enum task_kind kind_of(const struct cli *cli, bool *ret_detaches)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows) && !cli_flag(cli, OPT_DRY_RUN); i++) {
		if (strcmp(rows[i].noun, cli->noun) != 0 ||
		    strcmp(rows[i].verb, cli->verb->name) != 0 ||
		    (rows[i].only_with != OPT_MAX && !cli_flag(cli, rows[i].only_with)))
			continue;
		*ret_detaches = cli_flag(cli, OPT_NO_WAIT) && !rows[i].has_no_wait;
		return rows[i].kind;
	}
	return TASK_KIND_INVALID;
}

/* The submission has taken the idempotency key. */
static int run_in_worker(struct cli *cli, enum task_kind kind)
{
	cli->options[OPT_KEY] = NULL;
	if (kind == cli->io->worker->kind)
		return TASK_RUN_HERE;
	return cli_error(cli, EXIT_USAGE, "this command is no task of kind %s",
			 task_kind_text(cli->io->worker->kind));
}

static int run_here(struct cli *cli, bool detaches, const char *why)
{
	if (cli_flag(cli, OPT_KEY))
		return cli_error(cli, EXIT_REFUSED,
				 "--idempotency-key needs a task, and none can run here: %s", why);
	if (detaches)
		cli_error(cli, 0, "waiting in spite of --no-wait, since no task can run here: %s",
			  why);
	return TASK_RUN_HERE;
}

static json_t *params_of(const struct cli *cli, enum task_kind kind, const char *follower)
{
	json_t *words = json_array();

	for (int i = 0; i < cli->n_words; i++)
		json_array_append_new(words, json_string(cli->words[i]));
	return json_pack("{s:s, s:{s:o}, s:s}", "kind", task_kind_text(kind), "command", "words",
			 words, "follower", follower);
}

static bool is_settled(const struct follower *f, const struct reply *r, int64_t waited_us)
{
	if (!strcmp(cli_str(r->result, "state"), "running"))
		return waited_us > END_US;
	if (!cli_bool(r->result, "cleaning") || waited_us > CLEANING_US)
		return true;
	/* Only a self-test leaves its cleanup to the cluster when it exits by itself. */
	return f->exit_code >= 0 && task_kind_parse(cli_str(r->result, "kind")) != TASK_SELFTEST;
}

/* The next command must not find the task still running. False: no agent answers. */
static bool await_end(const struct follower *f, struct reply *ret)
{
	for (int64_t began_us = 0;; reply_clear(ret)) {
		_cleanup_(reply_clear) struct reply more = { 0 };

		if (!cli_try(f->cli, METHOD_TASK_SHOW,
			     json_pack("{s:I}", "id", (json_int_t)f->task), ret))
			return false;
		began_us = began_us ?: ret->now_us;
		if (!ret->current || is_settled(f, ret, ret->now_us - began_us))
			return true;
		cli_try(f->cli, METHOD_EVENTS_WAIT,
			json_pack("{s:I, s:I, s:i}", "after", (json_int_t)INT64_MAX, "index",
				  (json_int_t)ret->index, "timeout_ms", 1000),
			&more);
		if (ret->now_us > began_us)
			cli_breathe();
	}
}

int task_print_id(struct cli *cli, const struct reply *submitted)
{
	json_auto_t *result =
		json_pack("{s:O}", "task", json_object_get(submitted->result, "index"));

	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, submitted, result);
	cli_say(cli, "%lld", (long long)cli_int(result, "task"));
	return 0;
}

static int follow_to_end(struct follower *f, const struct reply *submitted)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	struct cli *cli = f->cli;
	bool is_known;

	follower_run(f);
	is_known = !f->detached && await_end(f, &r);
	if (f->signal)
		return is_known && !strcmp(cli_str(r.result, "state"), "cancelled")
			       ? task_tell_end(cli, r.result)
			       : 1;
	if (f->detaches && (f->detached || f->exit_code == 0))
		return task_print_id(cli, submitted);
	if (f->exit_code == 0 && ferror(cli->io->out))
		return cli_error(cli, 1, "cannot write the output");
	if (f->exit_code >= 0)
		return f->exit_code;
	if (is_known && strcmp(cli_str(r.result, "state"), "running") != 0)
		return task_tell_end(cli, r.result);
	return cli_fail(
		cli, is_known ? REPLY_UNKNOWN : REPLY_NO_AGENT,
		"task %lld has lost its %s; see `domus task show %lld` before you run the command "
		"again",
		(long long)f->task, is_known ? "process" : "agent", (long long)f->task);
}

static int follow_repeated(struct cli *cli, bool detaches, const struct reply *submitted)
{
	int64_t id = cli_int(submitted->result, "index");

	cli_error(cli, 0, "this request was already submitted as task %lld", (long long)id);
	return detaches ? task_print_id(cli, submitted) : task_wait(cli, id);
}

/* An agent of an earlier release does not know the method. Without any, the subcommand says what is wrong. */
static bool cannot_run(const struct cli *cli, const struct reply *r)
{
	return !cli->connected || r->code == REPLY_REFUSED || r->code == REPLY_BAD_REQUEST;
}

int task_submit(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	bool detaches = false, is_repeated;
	enum task_kind kind = kind_of(cli, &detaches);
	struct follower f;
	int ret = 0;

	if (cli->io->worker)
		return run_in_worker(cli, kind);
	if (kind == TASK_KIND_INVALID)
		return TASK_RUN_HERE;
	if (cli->io->url && (kind == TASK_APPLY || kind == TASK_DEFINE))
		return run_here(cli, detaches, "the node does not have this machine's files");
	if (cli->io->url)
		return url_task(cli, kind, detaches);
	if (!follower_open(&f, cli))
		ret = run_here(cli, detaches, "this process cannot listen for its output");
	else if (!cli_try(cli, METHOD_TASK_SUBMIT, params_of(cli, kind, f.name), &r))
		ret = cannot_run(cli, &r) ? run_here(cli, detaches, r.error)
					  : cli_tell_refusal(cli, &r);
	f.task = ret ? 0 : cli_int(r.result, "index");
	f.detaches = detaches;
	is_repeated = !ret && cli_bool(r.result, "repeated");
	if (!ret && !is_repeated)
		ret = follow_to_end(&f, &r);
	follower_close(&f);
	return is_repeated ? follow_repeated(cli, detaches, &r) : ret;
}
