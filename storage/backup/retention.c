/* SPDX-License-Identifier: Apache-2.0
 * Whose a backup is, and whether retention may delete it. */
#include "retention.h"

#include "catalog.h"

#include "base/mem.h"
#include "base/mono.h"
#include "base/jsonr.h"
#include "policy/zone.h"

#include <string.h>
#include <time.h>

#define DAY_US           (86400 * US_PER_S)
#define HAS(object, key) json_is_true(json_object_get(object, key))

/* A period is the time in which strftime gives one text. With no format each backup is one. */
static const struct period {
	const char *count, *format;
} periods[] = {
	{ "keep_last", NULL }, { "hourly", "%F %H" },  { "daily", "%F" },
	{ "weekly", "%G-%V" }, { "monthly", "%Y-%m" },
};

static int64_t time_of(const json_t *backup)
{
	return json_integer_value(json_object_get(backup, "time_us"));
}

static bool is_ours(const json_t *backup, const json_t *claims, const json_t *claim)
{
	const char *cluster = jsonr_str(backup, "cluster_id");

	if (time_of(backup) > 0 && time_of(backup) < (int64_t)jsonr_u64(claims, "adopted_us"))
		return true;
	if (*cluster)
		return !strcmp(cluster, jsonr_str(claims, "cluster_id"));
	return HAS(claim, "inherited") &&
	       !strcmp(jsonr_str(backup, "cluster"), jsonr_str(claims, "cluster"));
}

static bool is_made_by(const json_t *backup, const json_t *schedule)
{
	return HAS(backup, "ours") && HAS(backup, "scheduled") &&
	       !strcmp(jsonr_str(backup, "job"), jsonr_str(schedule, "job"));
}

static void name_period(const struct period *p, const json_t *backup, const struct zone *zone,
			char ret[static 32])
{
	time_t time = time_of(backup) / US_PER_S;
	struct tm tm = { 0 };

	time += zone_offset(zone, time);
	gmtime_r(&time, &tm);
#pragma GCC diagnostic ignored "-Wformat-nonliteral"
	if (!p->format || !strftime(ret, 32, p->format, &tm))
		mem_strcpy(ret, 32, jsonr_str(backup, "id"));
}

/* Keeps the last backup of each of the newest periods. The newest of all always stays. */
static void keep_periods(const json_t *made, const json_t *schedule, const struct period *p,
			 bool only_sound)
{
	uint64_t count = jsonr_u64(schedule, p->count) ?: !p->format;
	char before[32] = "", period[32];
	struct zone zone = { 0 };
	json_t *backup;
	size_t i;

	zone_parse(jsonr_str(schedule, "tz"), &zone);
	json_array_foreach(made, i, backup) {
		name_period(p, backup, &zone, period);
		if (!count || !strcmp(period, before) ||
		    (only_sound && json_object_get(backup, "problem")))
			continue;
		STRCPY(before, period);
		count--;
		json_object_del(backup, "expired");
	}
}

/*
 * A damaged backup takes no sound one's place. It stays where it would have been kept, since parts of it
 * may be the only copy. A backup from the future, by a wrong clock, neither counts nor expires.
 */
static void judge_schedule(const json_t *backups, const json_t *schedule, int64_t now_us)
{
	json_auto_t *made = json_array();
	json_t *backup;
	size_t i;

	json_array_foreach(backups, i, backup) {
		if (!is_made_by(backup, schedule) || time_of(backup) <= 0 ||
		    time_of(backup) > now_us + DAY_US)
			continue;
		json_array_append(made, backup);
		if (now_us - time_of(backup) >= DAY_US)
			json_object_set(backup, "expired", json_true());
	}
	catalog_sort(made);
	for (i = 0; i < ARRAY_SIZE(periods); i++) {
		keep_periods(made, schedule, &periods[i], true);
		keep_periods(made, schedule, &periods[i], false);
	}
}

static json_t *chain_key(const json_t *backup)
{
	return json_sprintf("%s/%s", jsonr_str(backup, "directory"), jsonr_str(backup, "full"));
}

/* A backup whose manifest cannot be read may build on the one before it. */
static void keep_whole_chains(const json_t *list)
{
	json_auto_t *needed = json_object(), *after_unreadable = json_object();
	json_t *backup;
	size_t i;

	json_array_foreach(list, i, backup) {
		const char *directory = jsonr_str(backup, "directory");
		json_auto_t *key = chain_key(backup);

		if (!HAS(backup, "expired") || HAS(after_unreadable, directory))
			json_object_set(needed, json_string_value(key), json_true());
		json_object_set(after_unreadable, directory, json_boolean(HAS(backup, "damaged")));
	}
	json_array_foreach(list, i, backup) {
		json_auto_t *key = chain_key(backup);

		if (HAS(needed, json_string_value(key)))
			json_object_del(backup, "expired");
	}
}

static json_t *uuids_by_name(const json_t *guests)
{
	json_t *by_name = json_object(), *claim;
	const char *uuid;

	json_object_foreach((json_t *)guests, uuid, claim)
		json_object_set_new(by_name, jsonr_str(claim, "name"), json_string(uuid));
	return by_name;
}

static void judge_owner(json_t *backup, const json_t *claims, const json_t *by_name)
{
	static const char *const keys[] = { "ours", "owner", "namesake", "expired" };
	const char *uuid = catalog_uuid(backup),
		   *named = jsonr_str(by_name, jsonr_str(backup, "directory"));
	const json_t *claim = jsonr_object(jsonr_object(claims, "guests"), uuid);

	for (size_t i = 0; i < ARRAY_SIZE(keys); i++)
		json_object_del(backup, keys[i]);
	if (!claims)
		return;
	json_object_set(backup, "ours", json_boolean(is_ours(backup, claims, claim)));
	json_object_set(backup, "owner", json_object_get(claim, "name"));
	if (*uuid && *named && strcmp(uuid, named) != 0)
		json_object_set(backup, "namesake", json_true());
}

void retention_judge(json_t *list, const json_t *claims, int64_t clock_us)
{
	int64_t now_us = (int64_t)jsonr_u64(claims, "now_us");
	const json_t *guests = jsonr_object(claims, "guests"), *schedule;
	json_auto_t *by_name = uuids_by_name(guests), *by_uuid = json_object();
	json_t *backup, *backups;
	const char *uuid;
	size_t i;

	json_array_foreach(list, i, backup) {
		judge_owner(backup, claims, by_name);
		if (!json_object_get(by_uuid, catalog_uuid(backup)))
			json_object_set_new(by_uuid, catalog_uuid(backup), json_array());
		json_array_append(json_object_get(by_uuid, catalog_uuid(backup)), backup);
	}
	json_object_foreach(by_uuid, uuid, backups)
		json_array_foreach(json_object_get(jsonr_object(guests, uuid), "schedules"), i,
				   schedule)
			judge_schedule(backups, schedule, clock_us < now_us ? clock_us : now_us);
	keep_whole_chains(list);
}
