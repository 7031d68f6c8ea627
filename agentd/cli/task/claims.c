/* SPDX-License-Identifier: Apache-2.0
 * What a subcommand tells the ledger about its task. */
#include "worker.h"

#include "base/mem.h"
#include "base/mono.h"
#include "spec/spec.h"

#include <string.h>

#define CLEANING_S  120
#define PATIENCE_US (2 * US_PER_S)

static int call(struct cli *cli, enum method method, json_t *params)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	return cli_call(cli, method, params, &r);
}

static enum verdict cleaned_look(struct follow *f, const struct reply *r, struct buf *text)
{
	long long id = cli_int(r->result, "id");
	bool *has_told = f->ctx;

	if (!cli_bool(r->result, "cleaning"))
		return FOLLOW_DONE;
	if (f->now_us - f->began_us > PATIENCE_US && !*has_told) {
		*has_told = true;
		cli_error(f->cli, 0,
			  "waiting until the leftovers of task %lld are removed; if %s is lost, it "
			  "must first be back, fenced or confirmed off",
			  id, cli_str(r->result, "node"));
	}
	if (f->now_us - f->began_us < CLEANING_S * US_PER_S)
		return FOLLOW_ON;
	buf_printf(text,
		   "what task %lld has left behind is not removed yet; see `domus task show %lld`",
		   id, id);
	return FOLLOW_FAILED;
}

static int await_cleaning(struct cli *cli, int64_t id)
{
	json_auto_t *filter = json_pack("{s:I}", "id", (json_int_t)id);
	_cleanup_(reply_clear) struct reply r = { 0 };
	struct follow f = { .cli = cli,
			    .method = METHOD_TASK_SHOW,
			    .filter = filter,
			    .timeout_s = 2 * CLEANING_S,
			    .wait_ms = 1000,
			    .look = cleaned_look,
			    .failed_code = EXIT_REFUSED,
			    .ctx = &(bool){ false } };

	return follow(&f, &r);
}

/* The subcommand has better words for a bad name. */
static int claim(struct cli *cli, enum object_type type, const char *pool, const char *name,
		 bool is_new)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret;

	if (!cli->io->worker || (name && !spec_name_ok(name)) || (pool && !spec_name_ok(pool)))
		return 0;
	ret = cli_call(cli, METHOD_TASK_CLAIM,
		       json_pack("{s:s, s:s*, s:s*, s:b}", "type", object_type_text(type), "pool",
				 pool, "name", name, "new", (int)is_new),
		       &r);
	return ret || !cli_int(r.result, "cleaning")
		       ? ret
		       : await_cleaning(cli, cli_int(r.result, "cleaning"));
}

int task_claim(struct cli *cli, enum object_type type, const char *name)
{
	return claim(cli, type, NULL, name, false);
}

int task_claim_volume(struct cli *cli, const char *pool, const char *name)
{
	return claim(cli, OBJECT_VOLUME, pool, name, false);
}

int task_claim_new_guest(struct cli *cli, const char *name)
{
	return claim(cli, OBJECT_GUEST, NULL, name, true);
}

int task_discard(struct cli *cli, const made_volumes *volumes)
{
	int ret = 0;

	for (size_t i = 0; cli->io->worker && ret == 0 && i < volumes->n; i++)
		ret = call(cli, METHOD_TASK_DISCARD, volume_params(&volumes->v[i]));
	return ret;
}

int task_keep(struct cli *cli)
{
	return cli->io->worker ? call(cli, METHOD_TASK_KEEP, NULL) : 0;
}

void task_begun(const struct cli *cli)
{
	struct worker *w = cli->io->worker;

	if (!w || w->begun)
		return;
	w->begun = true;
	worker_send(w, FRAME_BEGUN, "", 0);
}

void task_note_failure(const struct cli *cli, const char *message)
{
	struct worker *w = cli->io->worker;

	if (w && !w->result[0])
		snprintf(w->result, sizeof(w->result), "%.*s", (int)strcspn(message, "\n"),
			 message);
}
