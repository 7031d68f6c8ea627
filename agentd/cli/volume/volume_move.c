/* SPDX-License-Identifier: Apache-2.0
 * domus volume move, and domus guest disk move. */
#include "volume_move.h"

#include "cli/rollback.h"

#include "base/mem.h"

#include <string.h>

#define TIMEOUT_S (30 * 86400) /* a large disk with a low rate limit */

struct awaited {
	const struct volume_name *from, *to;
	struct line *failure;
	bool has_cancelled;
};

json_t *move_options(struct cli *cli, const char *pool)
{
	json_auto_t *params = cli_forced(cli, json_pack("{s:s}", "to", pool));

	volume_add_format(cli, params);
	return cli_add_bandwidth(cli, params) ? NULL : json_incref(params);
}

/* A copy has the size that the ledger knows, and the old volume is deleted. */
static bool is_larger_than_recorded(struct cli *cli, const struct volume_name *v)
{
	_cleanup_(reply_clear) struct reply checked = { 0 };
	const json_t *name;
	size_t i;

	cli_try(cli, METHOD_POOL_CHECK, json_pack("{s:s}", "name", v->pool), &checked);
	json_array_foreach(json_object_get(checked.result, "larger"), i, name)
		if (!strcmp(json_string_value(name) ?: "", v->name))
			return true;
	return false;
}

bool move_request(struct cli *cli, const struct volume_name *v, const json_t *options,
		  struct reply *ret)
{
	json_t *params;

	if (is_larger_than_recorded(cli, v)) {
		*ret = (struct reply){ .code = REPLY_REFUSED };
		STRCPY(ret->error,
		       SAY(v->pool, "/", v->name,
			   " cannot move, since it is larger than recorded; see `domus pool check ",
			   v->pool, "`"));
		return false;
	}
	params = volume_params(v);
	json_object_update(params, (json_t *)options);
	return cli_try(cli, METHOD_VOLUME_MOVE, params, ret);
}

static bool has_state(const json_t *volume, const char *state)
{
	return !strcmp(cli_str(volume, "state"), state);
}

static void cancel_if_interrupted(struct cli *cli, struct awaited *a)
{
	if (a->has_cancelled || !made_interrupted())
		return;
	a->has_cancelled = true;
	volume_try_cancel(cli, a->to);
}

/* A node that is away cannot delete anything, and is not waited for. */
static bool is_being_deleted(const json_t *volume)
{
	return has_state(volume, "deleting") && !cli_bool(volume, "out_of_reach");
}

static enum verdict draft_look(struct follow *f, const struct reply *r, struct buf *text)
{
	struct awaited *a = f->ctx;
	const json_t *to = volume_find(r->result, a->to), *from = volume_find(r->result, a->from);
	bool abandoned = !strcmp(cli_str(to, "draft"), "abandoned");

	if (*cli_str(to, "draft") && !abandoned) {
		cancel_if_interrupted(f->cli, a);
		buf_printf(text, "copying to %s/%s", a->to->pool, a->to->name);
		progress_out(&f->progress, to, f->now_us, text);
		return FOLLOW_ON;
	}
	buf_printf(text, "%s: deleting the %s", a->to->name,
		   abandoned ? "incomplete copy" : "old volume");
	if (has_state(to, "creating") || is_being_deleted(to) || is_being_deleted(from) ||
	    !strcmp(cli_str(from, "doing"), "move"))
		return FOLLOW_ON;
	if (!to || abandoned || from)
		*a->failure = LINE("was not copied; see `domus events`");
	return FOLLOW_DONE;
}

/* The filter shows the old volume of a move, which has the same name, and no source of a clone. */
int move_await_draft(struct cli *cli, const struct volume_name *from, const struct volume_name *to,
		     struct line *ret_failure)
{
	json_auto_t *filter = json_pack("{s:s}", "name", to->name), *source = NULL;
	_cleanup_(reply_clear) struct reply r = { 0 };
	struct follow f = { .cli = cli,
			    .method = METHOD_VOLUME_LIST,
			    .name = to->name,
			    .filter = filter,
			    .timeout_s = TIMEOUT_S,
			    .wait_ms = 250,
			    .look = draft_look,
			    .ctx = &(struct awaited){ from, to, ret_failure, false } };
	int ret;

	*ret_failure = LINE("");
	ret = follow(&f, &r);
	if (ret || !ret_failure->text[0])
		return ret;
	ret = volume_fetch(cli, from, &source);
	*ret_failure =
		LINE(from->pool, "/", from->name,
		     has_state(source, "ready") || !source ? " "
							   : " has moved, but is not deleted yet; ",
		     *cli_str(source, "reason")      ? cli_str(source, "reason")
		     : has_state(source, "deleting") ? "its node is away"
						     : ret_failure->text);
	return ret;
}

void move_warn_if_local(struct cli *cli, const json_t *volume)
{
	_cleanup_(reply_clear) struct reply nodes = { 0 };

	if (*cli_str(volume, "only_on") && *cli_str(volume, "guest") &&
	    cli_try(cli, METHOD_NODE_LIST, NULL, &nodes) && json_array_size(nodes.result) > 1)
		cli_error(cli, 0, "warning: only %s reaches %s/%s, so %s cannot fail over",
			  cli_str(volume, "only_on"), cli_str(volume, "pool"),
			  cli_str(volume, "name"), cli_str(volume, "guest"));
}

static int follow_move(struct cli *cli, const struct volume_name *from,
		       const struct volume_name *to)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	struct line failure;
	int ret = move_await_draft(cli, from, to, &failure);

	if (ret || failure.text[0])
		return ret ?: cli_error(cli, 1, "%s", failure.text);
	ret = cli_call(cli, METHOD_VOLUME_LIST, volume_params(to), &r);
	if (ret)
		return ret;
	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &r, volume_find(r.result, to));
	cli_say(cli, "moved %s/%s to pool %s", from->pool, from->name, to->pool);
	move_warn_if_local(cli, volume_find(r.result, to));
	return 0;
}

int volume_move(struct cli *cli, const struct volume_name *v, const char *pool)
{
	json_auto_t *options = move_options(cli, pool);
	_cleanup_(reply_clear) struct reply r = { 0 };
	struct volume_name to = *v;
	int ret = options ? cli_connect(cli) : EXIT_USAGE;

	if (ret)
		return ret;
	STRCPY(to.pool, pool);
	made_hold_for_cancel(cli);
	if (!move_request(cli, v, options, &r))
		ret = cli_tell_refusal(cli, &r);
	else if (!cli_flag(cli, OPT_NO_WAIT))
		ret = follow_move(cli, v, &to);
	else if (!cli_json(cli, &r))
		cli_say(cli, "requested; see `domus task list`, or run `domus volume cancel %s/%s`",
			v->pool, v->name);
	made_release(cli);
	return ret;
}

int volume_run_move(struct cli *cli)
{
	struct volume_name v;

	return volume_name_in(cli, cli->args[0], &v) ?: volume_move(cli, &v, cli->args[1]);
}
