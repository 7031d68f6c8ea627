/* SPDX-License-Identifier: Apache-2.0
 * A new backup on its shelf. It gets its name when all of it is on the disk. All but place_file run by keep_apart. */
#include "worker.h"

#include "backup/request.h"
#include "backup/backups.h"

#include <fcntl.h>
#include <sys/stat.h>

/* Backups in one chain. A schedule can delete only whole chains, so its chains are short. */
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

struct words place_file(const struct keep *k, const json_t *disk)
{
	return keep_words("%s/%s.qcow2", partial(k).text, jsonr_str(disk, "name"));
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

static bool may_follow(const struct keep *k, const json_t *list, const json_t *last)
{
	size_t longest = HAS(k->manifest, "scheduled") ? CHAIN_SCHEDULED : CHAIN_MAX;

	return !HAS(k->order, "full") &&
	       strcmp(jsonr_str(last, "id"), jsonr_str(k->manifest, "id")) < 0 &&
	       strcmp(jsonr_str(json_array_get(list, longest - 1), "full"),
		      jsonr_str(last, "full"));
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
	shelf_sweep(shelf);
	list = shelf_list(shelf);
	last = json_array_get(list, 0);
	each_disk(disk, k) {
		const json_t *old =
			shelf_find(json_object_get(last, "disks"), "name", jsonr_str(disk, "name"));
		bool changes =
			may_follow(k, list, last) &&
			HAS(jsonr_object(disk, "since"), jsonr_str(last, "id")) &&
			jsonr_u64(old, "size") == jsonr_u64(disk, "size") &&
			shelf_check(shelf, list, last, jsonr_str(disk, "name"), false, NULL) == 0;

		json_object_set_new(disk, "changes", json_boolean(changes));
		if (changes) {
			json_object_set(k->manifest, "parent", json_object_get(last, "id"));
			json_object_set(k->manifest, "full", json_object_get(last, "full"));
		}
	}
	return mkdir(partial(k).text, 0700) == 0 || refused(k);
}

static bool sync_folder(const char *path)
{
	return fsync(open(path, O_DIRECTORY | O_CLOEXEC)) == 0;
}

bool place_commit(struct keep *k)
{
	const char *parent = jsonr_str(k->manifest, "parent");
	int shelf = open_shelf(k);
	FILE *f;

	each_disk(disk, k) {
		char sum[SHELF_SUM_SIZE];
		json_int_t bytes = shelf_sum(shelf, place_file(k, disk).text, true, sum, &k->err);

		if (bytes < 0)
			return false;
		json_object_update_new(disk,
				       json_pack("{s:I, s:s}", "file_bytes", bytes, "sha256", sum));
		json_object_del(disk, "since");
		json_object_del(disk, "path");
	}
	if (*parent && faccessat(shelf, parent, F_OK, 0) < 0)
		return keep_fail(k, "backup %s, on which it builds, was deleted meanwhile", parent);
	f = fopen(FMT("%s/" SHELF_MANIFEST, partial(k).text), "wx");
	if (!f || json_dumpf(k->manifest, f, JSON_INDENT(2) | JSON_SORT_KEYS) < 0 || fflush(f) ||
	    fsync(fileno(f)) < 0 || !sync_folder(partial(k).text))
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

	if (request_run(request, &result, &k->err) < 0)
		return false;
	if (jsonr_u64(result, "deleted"))
		json_object_set(k->manifest, "pruned", json_object_get(result, "text"));
	return true;
}

bool place_sweep(struct keep *k)
{
	shelf_sweep(open_shelf(k));
	return true;
}
