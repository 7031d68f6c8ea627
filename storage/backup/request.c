/* SPDX-License-Identifier: Apache-2.0
 * Marks a repository, and lists, verifies, deletes and prunes its backups. */
#include "request.h"

#include "catalog.h"
#include "configuration.h"
#include "durable.h"
#include "backups.h"
#include "trial.h"

#include "base/id.h"
#include "base/mem.h"
#include "base/jsonr.h"
#include "policy/selftest.h"
#include "policy/text.h"

#include <dirent.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define MARK_TEXT "\nThis directory is a backup repository of Domus; see domus-backup(7).\n"

struct work {
	const json_t *request;
	const char *path, *guest; /* @guest NULL: all */
	int root;
	json_t *result;
	struct err *err;
	shelf_removals *removals;
};

static int read_mark(const char *path, char ret[static ID_TEXT_SIZE], struct err *ret_err)
{
	json_auto_t *file = json_sprintf("%s/" REQUEST_MARK, path);
	int fd = open(json_string_value(file), O_RDONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK);
	char text[ID_TEXT_SIZE] = "";
	struct id id;
	ssize_t n;

	if (fd < 0 && errno == ENOENT && access(path, F_OK) == 0)
		return err_set(ret_err, -ENODEV, "%s has no mark; is the share mounted?", path);
	if (fd < 0)
		return err_set(ret_err, -EIO, "%s: %s", path, strerror(errno));
	n = read(fd, text, sizeof(text) - 1);
	close(fd);
	if (n < 0)
		return err_set(ret_err, -EIO, "%s cannot be read", json_string_value(file));
	if (id_parse(text, &id) < 0)
		return err_set(ret_err, -EIO,
			       "%s is damaged; delete it, and run `domus repository create` with "
			       "--force for a new one",
			       json_string_value(file));
	id_text(&id, ret);
	return 0;
}

int request_check_mark(const char *path, const char *id, struct err *ret_err)
{
	char found[ID_TEXT_SIZE];

	if (read_mark(path, found, ret_err) < 0)
		return -ENODEV;
	return strcmp(found, id) ? err_set(ret_err, -EEXIST, "%s is another repository", path) : 0;
}

static void set_text(const struct work *w, const char *key, const char *text)
{
	json_object_set_new(w->result, key, json_string(text));
}

static int mark(const struct work *w)
{
	json_auto_t *text = json_sprintf("%s" MARK_TEXT, jsonr_str(w->request, "new_id"));
	bool read_only = json_is_true(json_object_get(w->request, "read_only"));
	char id[ID_TEXT_SIZE];
	int r = read_mark(w->path, id, w->err);

	if (r == -ENODEV && read_only)
		return 0;
	if ((r == 0 || r == -ENODEV) && !read_only &&
	    trial_run(w->root, w->path, jsonr_str(w->request, "new_id"), r == -ENODEV, w->err) < 0)
		return -EIO;
	if (r == -ENODEV)
		r = durable_write(w->root, REQUEST_MARK, json_string_value(text), w->err)
			    ?: read_mark(w->path, id, w->err);
	if (r == 0)
		set_text(w, "id", id);
	return r;
}

static json_t *read_catalog(const struct work *w)
{
	return catalog_read(w->root, w->guest, jsonr_object(w->request, "claims"));
}

static bool needs_more_claims(const struct work *w, const json_t *backups)
{
	const json_t *backup;
	size_t i;

	if (!w->guest || !json_is_true(json_object_get(w->request, "one_claim")))
		return false;
	json_array_foreach(backups, i, backup)
		if (strcmp(jsonr_str(backup, "owner"), w->guest) != 0 ||
		    strcmp(jsonr_str(backup, "directory"), w->guest) != 0)
			return true;
	return false;
}

static int list(const struct work *w)
{
	int refused = w->guest && faccessat(w->root, w->guest, R_OK | X_OK, 0) < 0 ? errno : 0;
	struct statvfs fs = { 0 };
	json_auto_t *backups = NULL;

	if (refused && refused != ENOENT)
		return err_set(w->err, -refused, "cannot read %s/%s: %s", w->path, w->guest,
			       strerror(refused));
	backups = read_catalog(w);
	if (needs_more_claims(w, backups))
		return 0;
	set_text(w, "missing", refused && !json_array_size(backups) ? strerror(refused) : "");
	fstatvfs(w->root, &fs);
	json_object_update_new(w->result,
			       json_pack("{s:O, s:I, s:I, s:o}", "backups", backups, "total",
					 (json_int_t)fs.f_blocks * (json_int_t)fs.f_frsize, "free",
					 (json_int_t)fs.f_bavail * (json_int_t)fs.f_frsize,
					 "configurations", configuration_list(w->root)));
	return 0;
}

static struct line name_of(const json_t *backup)
{
	return line_join((const char *const[]){ jsonr_str(backup, "directory"), "/",
						jsonr_str(backup, "id"), NULL });
}

static const json_t *find_named(const struct work *w, const json_t *all)
{
	const char *id = jsonr_str(w->request, "backup");
	json_auto_t *there = catalog_in(all, w->guest ?: "");
	const json_t *backup = shelf_find(there, "id", id);

	if (!backup)
		err_set(w->err, -ENOENT, "%s has no backup %s of %s", w->path, id, w->guest ?: "");
	json_object_set(w->result, "owner", json_object_get(backup, "owner"));
	return backup;
}

/* With @whole_chain false only the backup's own files are read. */
static int read_files(const struct work *w, const json_t *backup, bool whole_chain,
		      struct err *ret_err)
{
	const char *only = jsonr_str(w->request, "disk"),
		   *directory = jsonr_str(backup, "directory");
	int shelf = openat(w->root, directory, O_DIRECTORY | O_CLOEXEC), r = 0;
	json_auto_t *there = whole_chain && shelf >= 0 ? shelf_list(shelf) : NULL;
	const json_t *disk;
	struct err err;
	size_t i;

	if (shelf < 0)
		return err_set(ret_err, -EIO, "%s: %s", directory, strerror(errno));
	if (!json_object_get(backup, "disks"))
		r = err_set(ret_err, -EIO, "%s", jsonr_str(backup, "problem"));
	json_array_foreach(json_object_get(backup, "disks"), i, disk) {
		if (*only && strcmp(only, jsonr_str(disk, "name")) != 0)
			continue;
		if (whole_chain
			    ? shelf_check(shelf, there, backup, jsonr_str(disk, "name"), true, &err)
			    : shelf_check_file(shelf, jsonr_str(backup, "id"), disk, true, &err))
			r = err_set(ret_err, -EIO, "%s", err.text);
	}
	close(shelf);
	return r;
}

static int verify_one(const struct work *w, const json_t *all)
{
	const json_t *backup = find_named(w, all);
	struct err err;
	bool sound;

	if (!backup)
		return -ENOENT;
	sound = read_files(w, backup, true, &err) == 0;
	json_object_set(w->result, "damaged", json_boolean(!sound));
	set_text(w, "text",
		 sound ? SAY("verified backup ", name_of(backup).text, " in ", w->path)
		       : SAY("backup ", name_of(backup).text, " is damaged: ", err.text));
	return 0;
}

static bool is_to_verify(const struct work *w, const json_t *backup)
{
	const char *job = jsonr_str(w->request, "job");

	return !*job || !json_object_get(backup, "disks") ||
	       (!strcmp(job, jsonr_str(backup, "job")) &&
		json_is_true(json_object_get(backup, "ours")));
}

/* It is not if it was deleted, or belongs to another job. */
static bool is_parent_verified(const struct work *w, const json_t *all, const json_t *backup)
{
	json_auto_t *there = catalog_in(all, jsonr_str(backup, "directory"));
	const json_t *parent = shelf_find(there, "id", jsonr_str(backup, "parent"));

	return parent && is_to_verify(w, parent);
}

/* Damage leaves marks, which a second catalog finds; what retention has deleted meanwhile is not in that. */
static int verify_all(const struct work *w, const json_t *all)
{
	struct name_list damaged = { 0 };
	json_auto_t *after = NULL;
	const json_t *backup;
	size_t i, n = 0;

	json_array_foreach(all, i, backup)
		if (is_to_verify(w, backup) && ++n)
			read_files(w, backup, !is_parent_verified(w, all, backup), NULL);
	after = read_catalog(w);
	json_array_foreach(after, i, backup)
		if (is_to_verify(w, backup) && json_object_get(backup, "problem"))
			names_add(&damaged, name_of(backup).text);
	json_object_set(w->result, "damaged", json_boolean(damaged.n));
	set_text(w, "text",
		 damaged.n ? SAY("damaged backups: ", names_line(&damaged).text)
			   : SAY("verified ", NUM(n), n == 1 ? " backup in " : " backups in ",
				 w->path));
	return 0;
}

static int verify(const struct work *w)
{
	json_auto_t *all = read_catalog(w);

	if (needs_more_claims(w, all))
		return 0;
	return *jsonr_str(w->request, "backup") ? verify_one(w, all) : verify_all(w, all);
}

/* Deletes the chain of @backup, and adds the names of its backups to @deleted. */
static int delete_chain(const struct work *w, const json_t *all, const json_t *backup,
			struct name_list *deleted, struct err *ret_err)
{
	const char *directory = jsonr_str(backup, "directory"), *full = jsonr_str(backup, "full");
	int shelf = openat(w->root, directory, O_DIRECTORY | O_CLOEXEC), r;
	json_auto_t *there = catalog_in(all, directory);
	const json_t *one;
	size_t i;

	if (shelf < 0)
		return err_set(ret_err, -EIO, "%s: %s", directory, strerror(errno));
	r = shelf_delete(shelf, there, full, w->removals, ret_err);
	close(shelf);
	json_array_foreach(there, i, one)
		if (r == 0 && !strcmp(jsonr_str(one, "full"), full))
			names_add(deleted, name_of(one).text);
	return r;
}

/* The ledger names a guest's newest backup. */
static void name_newest(const struct work *w, const json_t *all, const json_t *deleted)
{
	const json_t *backup;
	size_t i;

	json_array_foreach(all, i, backup) {
		const char *key = strcmp(jsonr_str(backup, "full"), jsonr_str(deleted, "full"))
					  ? "newest_left"
					  : "newest_deleted";

		if (!strcmp(catalog_uuid(backup), catalog_uuid(deleted)) &&
		    !json_object_get(w->result, key))
			set_text(w, key, jsonr_str(backup, "id"));
	}
}

static int delete(const struct work *w)
{
	json_auto_t *all = read_catalog(w), *there = catalog_in(all, w->guest ?: "");
	const json_t *backup = find_named(w, all);
	const char *full = jsonr_str(backup, "full");
	struct name_list deleted = { 0 };
	json_auto_t *own = NULL;

	if (!backup)
		return -ENOENT;
	if (strcmp(full, jsonr_str(backup, "id")) != 0 && shelf_find(there, "id", full))
		return err_set(w->err, -EINVAL,
			       "%s is incremental, and can be deleted only with backup %s",
			       jsonr_str(backup, "id"), full);
	own = *catalog_uuid(backup) ? catalog_of(w->root, catalog_uuid(backup)) : json_incref(all);
	if (delete_chain(w, all, backup, &deleted, w->err) < 0)
		return -EIO;
	name_newest(w, own, backup);
	set_text(w, "text", SAY("deleted ", names_line(&deleted).text, " in ", w->path));
	return 0;
}

static bool is_meant(const struct work *w, const json_t *backup)
{
	return json_is_true(json_object_get(backup, "expired")) &&
	       (!w->guest || !strcmp(jsonr_str(backup, "owner"), w->guest));
}

/* One chain that cannot be deleted does not keep the others. */
static int prune(const struct work *w)
{
	json_auto_t *all = read_catalog(w), *done = json_object();
	struct name_list deleted = { 0 };
	struct err failure = { 0 };
	const json_t *backup;
	size_t i;

	json_array_foreach(all, i, backup) {
		struct line chain = line_join((const char *const[]){
			jsonr_str(backup, "directory"), "/", jsonr_str(backup, "full"), NULL });

		if (!is_meant(w, backup) || json_object_get(done, chain.text))
			continue;
		json_object_set(done, chain.text, json_true());
		delete_chain(w, all, backup, &deleted, &failure);
	}
	if (failure.code)
		return err_set(w->err, -EIO, "%s%s%s", failure.text, deleted.n ? "; deleted " : "",
			       names_line(&deleted).text);
	json_object_set_new(w->result, "deleted", json_integer((json_int_t)deleted.n));
	set_text(w, "text",
		 deleted.n ? SAY("retention deleted ", names_line(&deleted).text, " in ", w->path)
			   : SAY("retention deleted nothing in ", w->path));
	return 0;
}

static int purge(const struct work *w)
{
	struct dirent **all = NULL;
	int n, r = 0;

	if (!w->guest || fnmatch(SELFTEST_PREFIX "+([0-9])-", w->guest, FNM_EXTMATCH) != 0)
		return err_set(w->err, -EINVAL, "only a self-test's backups can be purged");
	n = scandirat(w->root, ".", &all, NULL, NULL);
	if (n < 0)
		return err_set(w->err, -EIO, "cannot read %s: %s", w->path, strerror(errno));
	for (int i = 0; i < n; free(all[i++]))
		if (!strncmp(all[i]->d_name, w->guest, strlen(w->guest)) &&
		    shelf_remove(w->root, all[i]->d_name, w->removals) < 0)
			r = err_set(w->err, -EIO, "cannot delete %s/%s: %s", w->path,
				    all[i]->d_name, strerror(errno));
	free(all);
	set_text(w, "text", SAY("deleted the self-test's backups in ", w->path));
	return r;
}

static int store(const struct work *w)
{
	return configuration_store(w->root, w->request, w->result, w->err);
}

static const struct action {
	const char *name;
	int (*run)(const struct work *w);
} actions[] = {
	{ "mark", mark },   { "list", list },   { "verify", verify }, { "delete", delete },
	{ "prune", prune }, { "store", store }, { "purge", purge },
};

static int run_action(struct work *w)
{
	const char *name = jsonr_str(w->request, "action");
	int r = -EINVAL;

	w->root = open(w->path, O_DIRECTORY | O_CLOEXEC);
	if (w->root < 0)
		return err_set(w->err, -EIO, "cannot open %s: %s", w->path, strerror(errno));
	err_set(w->err, r, "no such action: %s", name);
	for (size_t i = 0; i < ARRAY_SIZE(actions); i++)
		if (!strcmp(actions[i].name, name))
			r = actions[i].run(w);
	close(w->root);
	return r;
}

static json_t *look_result(int r, const struct err *err)
{
	const char *absent = r == -EEXIST ? "other" : "missing";

	return json_pack("{s:s, s:s}", "presence", r ? absent : "present", "text",
			 r ? err->text : "");
}

int request_run(const json_t *request, json_t **ret_result, struct err *ret_err)
{
	return request_run_counted(request, NULL, ret_result, ret_err);
}

int request_run_counted(const json_t *request, shelf_removals *removals, json_t **ret_result,
			struct err *ret_err)
{
	const char *id = jsonr_str(request, "id"), *guest = jsonr_str(request, "guest");
	json_auto_t *result = json_object();
	struct err err = { 0 };
	struct work w = {
		request, jsonr_str(request, "path"), *guest ? guest : NULL, -1, result, &err,
		removals
	};
	int r = *id ? request_check_mark(w.path, id, &err) : 0;

	if (!strcmp(jsonr_str(request, "action"), "look")) {
		*ret_result = look_result(r, &err);
		return 0;
	}
	r = r ?: run_action(&w);
	if (r < 0)
		return err_set(ret_err, r, "%s", err.text);
	*ret_result = json_incref(result);
	return 0;
}
