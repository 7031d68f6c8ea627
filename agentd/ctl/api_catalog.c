/* SPDX-License-Identifier: Apache-2.0
 * The methods that list, verify, delete and prune the backups in a repository. */
#include "api_priv.h"

#include "policy/backup.h"
#include "policy/text.h"
#include "repository/service.h"

#define NOTE_US (60 * US_PER_S)

static void listed(void *ctx, const struct err *err, const char *result)
{
	struct call *call = ctx;

	call->abandon = NULL;
	if (err->code) {
		call_fail(call, REPLY_FAILED, "repository %s: %s", call->params.repository,
			  err->text);
		return;
	}
	jsonw_raw(call_result(call), result);
	call_answer(call);
}

/* Whoever may only read must not be able to fill the ledger, so this node notes one listing a minute. */
static void note_listing(struct api *api, const struct call *call)
{
	struct command c = api_command(api, call, CMD_REPORT_REPOSITORY);

	if (mono_diff_us(env_now(&api->env), api->note_listing_at) < 0)
		return;
	api->note_listing_at = mono_add(env_now(&api->env), NOTE_US);
	STRCPY(c.text, SAY("listed the backups in repository ", call->params.repository));
	c.ok = true;
	api_propose(api, &c);
}

void api_backup_list(void *ctx, struct call *call)
{
	struct api *api = ctx;
	const struct repository *r = api_repository(api, call, call->params.repository);
	struct err err = { .code = -EIO, .text = "this agent reads no repositories" };

	if (!r)
		return;
	note_listing(api, call);
	api_await_repository(
		call,
		api->repositories
			? service_list(api->repositories, r, call->params.guest, listed, call, &err)
			: err.code,
		&err);
}

static void order_task(struct api *api, struct call *call, enum repository_action action)
{
	struct command c = api_command(api, call, CMD_REPOSITORY_TASK);

	if (action != REPOSITORY_VERIFY)
		api_browse_close(api, true); /* NFS cannot remove a directory with an open file */
	STRCPY(c.name, call->params.repository);
	c.node = api_own_node(api);
	c.task.action = action;
	STRCPY(c.task.guest, call->params.guest);
	STRCPY(c.task.backup, call->params.snapshot);
	STRCPY(c.task.disk, call->params.from);
	api_order(api, call, &c);
}

void api_backup_verify(void *ctx, struct call *call)
{
	order_task(ctx, call, REPOSITORY_VERIFY);
}

void api_backup_delete(void *ctx, struct call *call)
{
	order_task(ctx, call, REPOSITORY_DELETE);
}

void api_backup_prune(void *ctx, struct call *call)
{
	order_task(ctx, call, REPOSITORY_PRUNE);
}

void api_backup_claims(void *ctx, struct call *call)
{
	struct api *api = ctx;
	struct engine_status s;

	engine_status(api->engine, &s);
	backup_claims_json(engine_model(api->engine), &s.ledger.cluster, call->params.path, NULL,
			   s.clock_us, call_result(call));
	call_answer(call);
}

void api_backup_note(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_REPORT_REPOSITORY);

	STRCPY(c.text, call->params.path);
	STRCPY(c.at, call->params.from);
	STRCPY(c.detail, call->params.to);
	c.damaged = call->params.refused;
	c.ok = !c.damaged;
	api_order(ctx, call, &c);
}
