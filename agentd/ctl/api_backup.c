/* SPDX-License-Identifier: Apache-2.0
 * The methods about backups, and their alarms. */
#include "api_priv.h"
#include "xen_limits.h"

#include "policy/backup.h"
#include "policy/backup_job.h"
#include "policy/records.h"
#include "policy/repository.h"
#include "policy/text.h"

#define ALARMS_MAX 20 /* one missing folder can fail the backups of all guests */

static bool has_place(const struct guest *g)
{
	return g->backups && g->backups->place[0];
}

/* "": the place of its schedule or its last backup, if it has one. */
static const char *usual_path(const struct model *m, const struct guest *g)
{
	if (has_place(g))
		return "";
	if (g->backups && g->backups->turns.n)
		return backup_job_path(m, g->backups->turns.v->job);
	return m->repositories.n == 1 ? m->repositories.v->path : "";
}

/* The parameter path is a directory, or a repository's name. Only root may name other directories. */
static void order_to_place(struct api *api, struct call *call, struct command *c)
{
	const struct model *m = engine_model(api->engine);
	const char *given = call->params.path;
	const struct guest *g = api_guest(api, call);
	const struct repository *r = repository_named(m, given);

	if (!g || (*given && !strchr(given, '/') && m->repositories.n &&
		   !api_repository(api, call, given)))
		return;
	if (c->kind == CMD_BACKUP_CREATE && xen_refuses(m, g, XEN_JOB_BACKUP, call))
		return;
	STRCPY(c->text, r ? r->path : *given ? given : usual_path(m, g));
	if (call->peer.role < ROLE_ROOT &&
	    !repository_at(m, c->text[0] || !g->backups ? c->text : g->backups->place))
		call_fail(call, REPLY_DENIED,
			  "only root may back up to a directory that is no repository");
	else if (c->kind == CMD_BACKUP_CREATE && !c->text[0] && !has_place(g) && m->repositories.n)
		call_fail(call, REPLY_REFUSED,
			  "there are several repositories; choose one for %s, such as --to %s",
			  g->name, m->repositories.v->name);
	else
		api_order(api, call, c);
}

void api_backup_create(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_BACKUP_CREATE);

	c.ok = call->params.full;
	c.job.compress = call->params.compress;
	order_to_place(ctx, call, &c);
}

void api_backup_schedule(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_BACKUP_SCHEDULE);

	c.keep_last = (uint32_t)call->params.keep_last;
	c.hourly = (uint32_t)call->params.hourly;
	c.daily = (uint32_t)call->params.daily;
	c.weekly = (uint32_t)call->params.weekly;
	c.monthly = (uint32_t)call->params.monthly;
	c.size = call->params.at;
	order_to_place(ctx, call, &c);
}

void api_backup_cancel(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_BACKUP_CANCEL);

	if (api_guest(ctx, call))
		api_order(ctx, call, &c);
}

static bool has_only_former_names(const struct backups *b)
{
	return b->former.n && !b->place[0] && !b->to[0] && !b->turns.n && !b->failed[0];
}

void api_backups_json(struct jsonw *j, const struct guest *g)
{
	if (!g->backups || has_only_former_names(g->backups))
		return;
	jsonw_key(j, "backups");
	record_json(&backups_record, g->backups, j);
}

/* Another job's success has cleared the guest's text. */
static const char *failing_job(const struct guest *g)
{
	for (size_t i = 0; g->backups && i < g->backups->turns.n; i++)
		if (g->backups->turns.v[i].retry_us)
			return g->backups->turns.v[i].job;
	return NULL;
}

void api_backup_alarms(struct api *api, struct jsonw *j)
{
	int64_t now = env_wall(&api->env).us;
	struct map_iter it = { 0 };
	const struct guest *g;
	size_t n = 0;

	while ((g = map_next(engine_model(api->engine)->guests, &it))) {
		bool failed = g->backups && g->backups->failed[0];
		const char *job = failed ? NULL : failing_job(g);

		if (!(failed || job || backup_is_overdue(g, now)) || ++n > ALARMS_MAX)
			continue;
		if (job)
			jsonw_str(j, SAY("the backup of ", g->name, " by job ", job,
					 " failed; see `domus events`"));
		else
			jsonw_str(j, SAY("the backup of ", g->name,
					 failed ? " failed " : " is overdue", g->backups->failed));
	}
	if (n > ALARMS_MAX)
		jsonw_str(j, SAY("the backups of ", NUM(n - ALARMS_MAX),
				 " more guests failed or are overdue"));
}
