/* SPDX-License-Identifier: Apache-2.0
 * A new backup on its shelf. It gets its name when all of it is on the disk. All that touches it runs by keep_apart. */
#include "worker.h"

#include "backup/catalog.h"
#include "backup/durable.h"
#include "backup/file_sums.h"
#include "backup/request.h"
#include "backup/backups.h"

#include <fcntl.h>
#include <sys/stat.h>

/* Backups in one chain. Only a whole chain frees space, so a schedule's chains are short. */
#define CHAIN_SCHEDULED 7
#define CHAIN_MAX       32

static struct words shelf_path(const struct keep *k)
{
	return keep_words("%s/%s", jsonr_str(k->order, "place"), jsonr_str(k->manifest, "guest"));
}

static struct words partial(const struct keep *k)
{
	return keep_words("%s/%s" SHELF_PARTIAL, shelf_path(k).text, jsonr_str(k->manifest, "id"));
}

struct words place_file(const struct keep *k, const json_t *disk, const char *suffix)
{
	return keep_words("%s/%s%s", partial(k).text, jsonr_str(disk, "name"), suffix);
}

struct words place_sums(const struct keep *k, const char *id, const json_t *disk)
{
	return keep_words("%s/%s/%s" SHELF_SUMS, shelf_path(k).text, id, jsonr_str(disk, "name"));
}

static int open_shelf(const struct keep *k)
{
	return open(shelf_path(k).text, O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
}

static bool refused(struct keep *k)
{
	return keep_fail(k, "cannot write to %s: %s", jsonr_str(k->order, "place"),
			 strerror(errno));
}

static size_t chain_length(const json_t *list, const json_t *backup)
{
	size_t n = 0;

	for (; backup; backup = shelf_find(list, "id", jsonr_str(backup, "parent")))
		n++;
	return n;
}

static bool may_follow(const struct keep *k, const json_t *list, const json_t *last)
{
	size_t longest = HAS(k->manifest, "scheduled") ? CHAIN_SCHEDULED : CHAIN_MAX;

	return last && !HAS(last, "deleted") && !HAS(k->order, "full") &&
	       strcmp(jsonr_str(last, "id"), jsonr_str(k->manifest, "id")) < 0 &&
	       chain_length(list, last) < longest;
}

static const json_t *disk_in(const json_t *backup, const json_t *disk)
{
	return shelf_find(json_object_get(backup, "disks"), "name", jsonr_str(disk, "name"));
}

/* Another cluster may run a release that deletes a base unasked. */
static bool has_same_owner(const json_t *one, const json_t *other)
{
	return !strcmp(catalog_uuid(one), catalog_uuid(other)) &&
	       !strcmp(jsonr_str(one, "cluster_id"), jsonr_str(other, "cluster_id"));
}

/* The ids of @backup and of those that @disk needs in it, the oldest first. NULL: one lacks intact checksums. */
static json_t *chain_with_sums(const struct keep *k, const json_t *list, const json_t *backup,
			       const json_t *disk)
{
	json_auto_t *ids = json_array();
	struct file_sums log;

	for (; backup; backup = shelf_find(list, "id", jsonr_str(backup, "parent"))) {
		if (file_sums_read(AT_FDCWD, place_sums(k, jsonr_str(backup, "id"), disk).text,
				   FILE_SUMS_SHA256, &log, NULL) < 0 ||
		    strcmp(log.sha256, jsonr_str(disk_in(backup, disk), "sums_sha256")) != 0)
			break;
		json_array_insert(ids, 0, json_object_get(backup, "id"));
		if (!HAS(disk_in(backup, disk), "changes"))
			return json_incref(ids);
	}
	return NULL;
}

/*
 * False: @disk cannot build on the newest backup. Equal checksums say nothing of a file that has decayed since,
 * so a comparison verifies the chain. That costs no more than the full backup that it saves.
 */
static bool choose_method(const struct keep *k, int shelf, const json_t *list, json_t *disk)
{
	const json_t *last = json_array_get(list, 0);
	json_auto_t *chain = NULL;

	if (HAS(jsonr_object(disk, "since"), jsonr_str(last, "id")))
		return json_object_set(disk, "bitmap", json_true()) == 0;
	return HAS(k->order, "may_compare") && has_same_owner(last, k->manifest) &&
	       (chain = chain_with_sums(k, list, last, disk)) &&
	       shelf_check(shelf, list, last, jsonr_str(disk, "name"), true, NULL) == 0 &&
	       json_object_set(disk, "compare", chain) == 0;
}

bool place_prepare(struct keep *k)
{
	const char *mark = jsonr_str(k->order, "mark");
	json_auto_t *list = NULL;
	const json_t *last;
	int shelf;

	if (*mark && request_check_mark(jsonr_str(k->order, "place"), mark, &k->err) < 0)
		return false;
	shelf = mkdir(shelf_path(k).text, 0700) == 0 || errno == EEXIST ? open_shelf(k) : -1;
	if (shelf < 0)
		return refused(k);
	shelf_sweep(shelf, k->removals);
	list = shelf_list(shelf);
	last = json_array_get(list, 0);
	each_disk(disk, k) {
		bool changes =
			may_follow(k, list, last) &&
			jsonr_u64(disk_in(last, disk), "size") == jsonr_u64(disk, "size") &&
			shelf_check(shelf, list, last, jsonr_str(disk, "name"), false, NULL) == 0 &&
			choose_method(k, shelf, list, disk);

		json_object_set_new(disk, "changes", json_boolean(changes));
		if (changes)
			json_object_set(k->manifest, "parent", json_object_get(last, "id"));
		/* Scripts expect a backup after a stop to outlast the one before. */
		if (HAS(disk, "bitmap"))
			json_object_set(k->manifest, "full", json_object_get(last, "full"));
	}
	return mkdir(partial(k).text, 0700) == 0 || refused(k);
}

static bool sync_folder(const char *path)
{
	int fd = open(path, O_DIRECTORY | O_CLOEXEC);

	return fd >= 0 && durable_close(fd) == 0;
}

static bool write_manifest(const struct keep *k)
{
	_cleanup_(mem_freep) char *text = json_dumps(k->manifest, JSON_INDENT(2) | JSON_SORT_KEYS);
	FILE *f = text ? fopen(FMT("%s/" SHELF_MANIFEST, partial(k).text), "wxe") : NULL;
	bool synced = f && fputs(text, f) >= 0 && fflush(f) == 0 && fsync(fileno(f)) == 0;

	return f && fclose(f) == 0 && synced;
}

/* Syncs its checksums, and completes its part of the manifest. */
static bool seal_disk(struct keep *k, json_t *disk)
{
	static const char *const temporary[] = { "since", "path", "bitmap", "compare",
						 "allocated" };
	struct file_sums log;

	if (file_sums_read(AT_FDCWD, place_file(k, disk, SHELF_SUMS).text,
			   FILE_SUMS_SHA256 | FILE_SUMS_SYNC, &log, &k->err) < 0)
		return false;
	json_object_set_new(disk, "sums_sha256", json_string(log.sha256));
	for (size_t i = 0; i < ARRAY_SIZE(temporary); i++)
		json_object_del(disk, temporary[i]);
	return true;
}

bool place_commit(struct keep *k)
{
	const char *parent = jsonr_str(k->manifest, "parent");
	int shelf = open_shelf(k);

	each_disk(disk, k)
		if (!seal_disk(k, disk))
			return false;
	if (*parent && faccessat(shelf, parent, F_OK, 0) < 0)
		return keep_fail(k, "backup %s, on which it builds, was deleted meanwhile", parent);
	/* SMB renames no directory with an open file in it. */
	if (!write_manifest(k) || !sync_folder(partial(k).text))
		return refused(k);
	if (renameat(shelf, partial(k).text, shelf, jsonr_str(k->manifest, "id")) < 0 ||
	    fsync(shelf) < 0)
		return refused(k);
	return sync_folder(jsonr_str(k->order, "place")) || refused(k);
}

bool place_prune(struct keep *k)
{
	json_auto_t *result = NULL,
		    *request = json_pack("{s:s, s:s, s:s, s:s, s:O}", "action", "prune", "path",
					 jsonr_str(k->order, "place"), "id",
					 jsonr_str(k->order, "mark"), "guest",
					 jsonr_str(k->manifest, "guest"), "claims",
					 json_object_get(k->order, "claims"));

	if (request_run_counted(request, k->removals, &result, &k->err) < 0)
		return false;
	if (jsonr_u64(result, "deleted"))
		json_object_set(k->manifest, "pruned", json_object_get(result, "text"));
	return true;
}

bool place_sweep(struct keep *k)
{
	shelf_sweep(open_shelf(k), k->removals);
	return true;
}
