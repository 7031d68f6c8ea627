/* SPDX-License-Identifier: Apache-2.0
 * When a guest's backup is due, and which node makes it. */
#include "policy/backup.h"

#include "base/jsonw.h"
#include "policy/apply/volume_again.h"
#include "policy/backup_job.h"
#include "policy/lookup.h"
#include "policy/repository.h"
#include "policy/sites.h"

#define OVERDUE_US (BACKUP_DAY_US / 2)

static int64_t later(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

struct backup_due backup_next(const struct model *m, const struct guest *g)
{
	struct backup_due next = { INT64_MAX, "", "" };
	const struct backups *b = g->backups;

	if (b && b->due_us)
		next = (struct backup_due){ later(b->due_us, b->retry_us), "", b->place };
	for (size_t i = 0; b && i < b->turns.n; i++) {
		const struct backup_turn *turn = &b->turns.v[i];
		int64_t us = later(turn->due_us, turn->retry_us);

		if (us < next.us)
			next = (struct backup_due){ us, turn->job, backup_job_path(m, turn->job) };
	}
	return next;
}

bool backup_is_due(const struct model *m, const struct guest *g, int64_t now_us)
{
	return g->backups && !g->backups->wanted && now_us >= backup_next(m, g).us;
}

bool backup_is_overdue(const struct guest *g, int64_t now_us)
{
	const struct backups *b = g->backups;

	for (size_t i = 0; b && i < b->turns.n; i++)
		if (now_us - b->turns.v[i].due_us > OVERDUE_US)
			return true;
	return b && b->due_us && now_us - b->due_us > OVERDUE_US;
}

struct backup_turn *backup_turn(const struct guest *g, const char *job)
{
	for (size_t i = 0; g->backups && i < g->backups->turns.n; i++)
		if (!strcmp(g->backups->turns.v[i].job, job))
			return &g->backups->turns.v[i];
	return NULL;
}

bool backup_holds(const struct volume *v)
{
	return v && !v->shared;
}

struct volume *backup_held(const struct model *m, const struct guest *g, size_t skip)
{
	const struct guest_volume *used;

	vec_each(used, &g->volumes) {
		struct volume *v = model_volume(m, used->pool, used->name);

		if (backup_holds(v) && !skip--)
			return v;
	}
	return NULL;
}

bool backup_names_seed(const char *name)
{
	const char *end = strrchr(name, '-');

	return end && !strcmp(end, "-seed");
}

bool backup_is_seed(const struct volume *v)
{
	return v && v->medium && backup_names_seed(v->name);
}

static uint32_t node_in_repository(const struct model *m, const struct guest *g)
{
	const struct backups *b = g->backups;
	const struct repository *r =
		repository_at(m, b && b->wanted ? b->to : backup_next(m, g).path);
	const struct node *n;
	struct map_iter it = { 0 };

	while (r && (n = repository_next_node(m, r, &it)))
		if (!sites_out_of_reach(m, g, n->id))
			return n->id;
	return 0;
}

uint32_t backup_node(const struct model *m, const struct guest *g)
{
	const struct volume *v;
	uint32_t node;

	if (g->owner.node || (!guest_is_dormant(g) && g->state != GUEST_HELD) ||
	    model_busy_volume(m, g))
		return g->owner.node;
	node = backup_held(m, g, 0) ? node_in_repository(m, g) : 0;
	for (size_t i = 0; !node && (v = backup_held(m, g, i)); i++) {
		const struct node *n = volume_worker(m, v);

		if (n && !sites_out_of_reach(m, g, n->id))
			node = n->id;
	}
	return node;
}

static void schedule_json(const struct backup_job *job, struct jsonw *j)
{
	jsonw_object(j);
	jsonw_kv_u64(j, "daily", job->daily);
	jsonw_kv_u64(j, "hourly", job->hourly);
	jsonw_kv_str(j, "job", job->name);
	jsonw_kv_u64(j, "keep_last", job->keep_last);
	jsonw_kv_u64(j, "monthly", job->monthly);
	jsonw_kv_str(j, "tz", job->tz);
	jsonw_kv_u64(j, "weekly", job->weekly);
	jsonw_object_end(j);
}

static void schedules_json(const struct model *m, const struct backups *b, const char *path,
			   struct jsonw *j)
{
	const struct backup_turn *turn;

	jsonw_key(j, "schedules");
	jsonw_array(j);
	if (b->due_us && repository_same_path(b->place, path))
		schedule_json(&(struct backup_job){ .keep_last = b->keep_last,
						    .hourly = b->hourly,
						    .daily = b->daily,
						    .weekly = b->weekly,
						    .monthly = b->monthly },
			      j);
	vec_each(turn, &b->turns)
		if (repository_same_path(backup_job_path(m, turn->job), path))
			schedule_json(backup_job_named(m, turn->job), j);
	jsonw_array_end(j);
}

void backup_former_json(const struct backups *b, struct jsonw *j)
{
	jsonw_key(j, "former");
	jsonw_array(j);
	for (size_t i = 0; i < b->former.n; i++)
		jsonw_str(j, b->former.v[i].name);
	jsonw_array_end(j);
}

static void claim_json(const struct model *m, const struct guest *g, const char *path,
		       struct jsonw *j)
{
	const struct backups *b = g->backups;
	char uuid[ID_TEXT_SIZE];

	jsonw_key(j, id_text(&g->uuid, uuid));
	jsonw_object(j);
	jsonw_kv_str(j, "name", g->name);
	if (b) {
		jsonw_kv_bool(j, "inherited", b->inherited || (m->level < 9 && b->due_us));
		jsonw_kv_str(j, "last", b->last);
		backup_former_json(b, j);
		schedules_json(m, b, path, j);
	}
	jsonw_object_end(j);
}

void backup_claims_json(const struct model *m, const struct id *cluster, const char *path,
			const struct guest *only, int64_t now_us, struct jsonw *j)
{
	const struct repository *r = repository_at(m, path);
	struct map_iter it = { 0 };
	char id[ID_TEXT_SIZE];
	const struct guest *g;

	jsonw_object(j);
	jsonw_kv_i64(j, "adopted_us", r ? r->adopted_us : 0);
	jsonw_kv_str(j, "cluster", m->cluster);
	jsonw_kv_str(j, "cluster_id", id_text(cluster, id));
	jsonw_key(j, "guests");
	jsonw_object(j);
	if (only)
		claim_json(m, only, path, j);
	while (!only && (g = map_next(m->guests, &it)))
		claim_json(m, g, path, j);
	jsonw_object_end(j);
	jsonw_kv_i64(j, "now_us", now_us);
	jsonw_object_end(j);
}
