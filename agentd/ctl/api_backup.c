/* SPDX-License-Identifier: Apache-2.0
 * The methods about backups, and their alarms. */
#include "api_priv.h"

#include "policy/backup.h"
#include "policy/records.h"
#include "policy/text.h"

#define ALARMS_MAX 20 /* one missing folder can fail the backups of all guests */

void api_backup_create(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_BACKUP_CREATE);

	STRCPY(c.text, call->params.path);
	c.ok = call->params.full;
	if (api_guest(ctx, call))
		api_order(ctx, call, &c);
}

void api_backup_schedule(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_BACKUP_SCHEDULE);

	STRCPY(c.text, call->params.path);
	c.daily = (uint32_t)call->params.daily;
	c.weekly = (uint32_t)call->params.weekly;
	c.monthly = (uint32_t)call->params.monthly;
	c.size = call->params.at;
	if (api_guest(ctx, call))
		api_order(ctx, call, &c);
}

void api_backup_cancel(void *ctx, struct call *call)
{
	struct command c = api_command(ctx, call, CMD_BACKUP_CANCEL);

	if (api_guest(ctx, call))
		api_order(ctx, call, &c);
}

void api_backups_json(struct jsonw *j, const struct guest *g)
{
	if (!g->backups)
		return;
	jsonw_key(j, "backups");
	record_json(&backups_record, g->backups, j);
}

void api_backup_alarms(struct api *api, struct jsonw *j)
{
	int64_t now = env_wall(&api->env).us;
	struct map_iter it = { 0 };
	const struct guest *g;
	size_t n = 0;

	while ((g = map_next(engine_model(api->engine)->guests, &it))) {
		bool failed = g->backups && g->backups->failed[0];

		if ((failed || backup_is_overdue(g, now)) && ++n <= ALARMS_MAX)
			jsonw_str(j, SAY("the backup of ", g->name,
					 failed ? " failed " : " is overdue", g->backups->failed));
	}
	if (n > ALARMS_MAX)
		jsonw_str(j, SAY("the backups of ", NUM(n - ALARMS_MAX),
				 " more guests failed or are overdue"));
}
