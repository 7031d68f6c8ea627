/* SPDX-License-Identifier: Apache-2.0
 * Lists the backups in a repository. */
#include "catalog.h"

#include "retention.h"
#include "backups.h"

#include "base/mem.h"
#include "base/mono.h"
#include "base/jsonr.h"
#include "spec/spec.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

const char *catalog_uuid(const json_t *backup)
{
	return jsonr_str(jsonr_object(backup, "definition"), "uuid");
}

json_t *catalog_in(const json_t *list, const char *directory)
{
	json_t *found = json_array(), *backup;
	size_t i;

	json_array_foreach(list, i, backup)
		if (!strcmp(jsonr_str(backup, "directory"), directory))
			json_array_append(found, backup);
	return found;
}

static int newest_first(const void *a, const void *b)
{
	return strcmp(jsonr_str(*(json_t *const *)b, "id"), jsonr_str(*(json_t *const *)a, "id"));
}

void catalog_sort(json_t *list)
{
	size_t n = json_array_size(list);
	_cleanup_(mem_freep) json_t **all = mem_alloc0((n + 1) * sizeof(json_t *));

	for (size_t i = 0; i < n; i++)
		all[i] = json_incref(json_array_get(list, i));
	qsort((void *)all, n, sizeof(json_t *), newest_first);
	for (size_t i = 0; i < n; i++)
		json_array_set_new(list, i, all[i]);
}

static void note_problem(int shelf, const json_t *list, json_t *backup)
{
	struct err err = { 0 };
	bool sound = !json_is_true(json_object_get(backup, "damaged"));
	const json_t *disk;
	size_t i;

	if (!sound)
		err_set(&err, -EIO, "%s is damaged, not UTF-8, or of a later version",
			shelf_manifest_name(shelf, jsonr_str(backup, "id")));
	json_array_foreach(json_object_get(backup, "disks"), i, disk)
		sound = sound &&
			shelf_check(shelf, list, backup, jsonr_str(disk, "name"), false, &err) == 0;
	json_object_del(backup, "problem");
	if (!sound)
		json_object_set_new(backup, "problem", json_string(err.text));
}

/* @uuid NULL: those of all guests. An unreadable manifest may be anybody's. */
static void add_directory(int root, const char *name, const char *uuid, json_t *all)
{
	int shelf = spec_name_ok(name) ? openat(root, name, O_DIRECTORY | O_CLOEXEC) : -1;
	json_auto_t *list = shelf < 0 ? NULL : shelf_list(shelf);
	json_t *backup;
	size_t i;

	json_array_foreach(list, i, backup) {
		if (json_object_get(backup, "deleted") ||
		    (uuid && *catalog_uuid(backup) && strcmp(catalog_uuid(backup), uuid) != 0))
			continue;
		note_problem(shelf, list, backup);
		json_object_set_new(backup, "directory", json_string(name));
		json_array_append(all, backup);
	}
	if (shelf >= 0)
		close(shelf);
}

/* @uuid NULL: those of all guests. @except has names as its keys, or is NULL. */
static void add_all(int root, const char *uuid, const json_t *except, json_t *all)
{
	struct dirent **names = NULL;
	int n = scandirat(root, ".", &names, NULL, alphasort);

	for (int i = 0; i < n; free(names[i++])) {
		const char *name = names[i]->d_name;

		if (spec_name_ok(name) && !json_object_get(except, name) &&
		    (!uuid || shelf_mentions(root, name, uuid)))
			add_directory(root, name, uuid, all);
	}
	free((void *)names);
}

static const char *uuid_named(const json_t *guests, const char *name)
{
	const char *uuid;
	json_t *claim;

	json_object_foreach((json_t *)guests, uuid, claim)
		if (!strcmp(jsonr_str(claim, "name"), name))
			return uuid;
	return NULL;
}

static bool has_last(const json_t *list, const json_t *claim)
{
	const char *last = jsonr_str(claim, "last");

	return *last && shelf_find(list, "id", last);
}

/* Adds those directories of the key former of @source that are not in @seen yet. */
static void add_former(int root, const json_t *source, const char *uuid, json_t *seen, json_t *all)
{
	const json_t *former;
	size_t i;

	json_array_foreach(json_object_get(source, "former"), i, former) {
		const char *name = json_string_value(former) ?: "";

		if (json_object_get(seen, name))
			continue;
		json_object_set(seen, name, json_true());
		add_directory(root, name, uuid, all);
	}
}

/*
 * The ledger lacks the names from before level 9, a deletion or a former cluster. A backup has the
 * earlier ones, but not the later. So unless the newest backup turns up, it may be anywhere.
 */
static void add_guest(int root, const char *guest, const json_t *guests, json_t *all)
{
	json_auto_t *seen = json_pack("{s:b}", guest, 1);
	const char *uuid = uuid_named(guests, guest);
	const json_t *backup;
	size_t i;

	add_directory(root, guest, NULL, all);
	if (!uuid)
		return;
	add_former(root, jsonr_object(guests, uuid), uuid, seen, all);
	json_array_foreach(all, i, backup) /* it grows meanwhile */
		if (!strcmp(catalog_uuid(backup), uuid))
			add_former(root, backup, uuid, seen, all);
	if (!has_last(all, jsonr_object(guests, uuid)))
		add_all(root, uuid, seen, all);
	catalog_sort(all);
}

/* Another guest may have taken the name of their directory. */
static void unmark_own(json_t *list, const char *guest)
{
	json_t *backup;
	size_t i;

	json_array_foreach(list, i, backup)
		if (!strcmp(jsonr_str(backup, "owner"), guest))
			json_object_del(backup, "namesake");
}

json_t *catalog_of(int root, const char *uuid)
{
	json_t *all = json_array();

	add_all(root, uuid, NULL, all);
	catalog_sort(all);
	return all;
}

json_t *catalog_read(int root, const char *guest, const json_t *claims)
{
	json_t *all = json_array();

	if (guest)
		add_guest(root, guest, jsonr_object(claims, "guests"), all);
	else
		add_all(root, NULL, NULL, all);
	retention_judge(all, claims, time(NULL) * US_PER_S);
	if (guest)
		unmark_own(all, guest);
	return all;
}
