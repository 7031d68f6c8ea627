/* SPDX-License-Identifier: Apache-2.0
 * Reading, checking and deleting the backups of one guest. */
#include "backups.h"

#include "file_sums.h"

#include "base/mem.h"
#include "base/saved.h"
#include "base/jsonr.h"
#include "policy/text.h"
#include "spec/spec.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define ID_LEN       19 /* 20261225-045611-123 */
#define MANIFEST_MAX (256 * 1024)

static bool is_id(const char *name, const char *suffix)
{
	return strspn(name, "0123456789-") == ID_LEN && !strcmp(name + ID_LEN, suffix);
}

/* A parent is older than its child, so no chain is a loop. */
static bool is_sound(const json_t *m, const char *id)
{
	const json_t *disks = json_object_get(m, "disks");

	for (size_t i = 0; i < json_array_size(disks); i++)
		if (!spec_name_ok(jsonr_str(json_array_get(disks, i), "name")))
			return false;
	return jsonr_u64(m, "version") == SHELF_VERSION && !strcmp(jsonr_str(m, "id"), id) &&
	       is_id(jsonr_str(m, "full"), "") && strcmp(jsonr_str(m, "parent"), id) < 0 &&
	       jsonr_object(m, "definition") && json_array_size(disks) &&
	       json_array_size(disks) <= SPEC_VOLUMES_MAX;
}

static struct line path_in(const char *id, const char *file)
{
	return line_join((const char *const[]){ id, "/", file, NULL });
}

/* False: it cannot be read. NFS notices another node's renames and marks only when the directory is opened. */
static bool read_text(int shelf, const char *id, const char *file, char ret[static MANIFEST_MAX])
{
	int dir = openat(shelf, id, O_DIRECTORY | O_CLOEXEC);
	int fd = dir < 0 ? -1 : openat(dir, file, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	ssize_t n = fd < 0 ? -1 : read(fd, ret, MANIFEST_MAX - 1);

	if (fd >= 0)
		close(fd);
	if (dir >= 0)
		close(dir);
	ret[n < 0 ? 0 : n] = '\0';
	return n >= 0;
}

static json_t *read_manifest(int shelf, const char *id, char text[static MANIFEST_MAX])
{
	bool deleted = !read_text(shelf, id, SHELF_MANIFEST, text) && errno == ENOENT;
	json_auto_t *m = NULL;

	if (deleted)
		read_text(shelf, id, SHELF_DELETED, text);
	m = json_loads(text + saved_mark_length(text, strlen(text)), JSON_REJECT_DUPLICATES, NULL);
	if (!is_sound(m, id))
		return json_pack("{s:s, s:s, s:b}", "id", id, "full", id, "damaged", 1);
	json_object_del(m, "deleted");
	if (deleted)
		json_object_set(m, "deleted", json_true());
	return json_incref(m);
}

const char *shelf_manifest_name(int shelf, const char *id)
{
	return faccessat(shelf, path_in(id, SHELF_DELETED).text, F_OK, 0) == 0 ? SHELF_DELETED
									       : SHELF_MANIFEST;
}

json_t *shelf_list(int shelf)
{
	_cleanup_(mem_freep) char *text = mem_alloc0(MANIFEST_MAX);
	struct dirent **all = NULL;
	json_t *list = json_array();

	for (int i = scandirat(shelf, ".", &all, NULL, alphasort); i-- > 0; free(all[i]))
		if (is_id(all[i]->d_name, ""))
			json_array_append_new(list, read_manifest(shelf, all[i]->d_name, text));
	free(all);
	return list;
}

bool shelf_mentions(int root, const char *name, const char *word)
{
	int shelf = openat(root, name, O_DIRECTORY | O_CLOEXEC);
	_cleanup_(mem_freep) char *text = mem_alloc0(MANIFEST_MAX);
	struct dirent **all = NULL;
	bool found = false;

	if (shelf < 0)
		return false;
	for (int i = scandirat(shelf, ".", &all, NULL, NULL); i-- > 0; free(all[i]))
		found = found || (is_id(all[i]->d_name, "") &&
				  read_text(shelf, all[i]->d_name, SHELF_MANIFEST, text) &&
				  strstr(text, word));
	free(all);
	close(shelf);
	return found;
}

json_t *shelf_find(const json_t *list, const char *key, const char *value)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		if (!strcmp(jsonr_str(json_array_get(list, i), key), value))
			return json_array_get(list, i);
	return NULL;
}

/* Leaves the mark by which the next backup knows not to build on this file, if the place can be written. */
static int check_sum(int shelf, const char *file, const char *mark, const json_t *disk,
		     struct err *ret_err)
{
	const char *gmac = jsonr_str(disk, "gmac"); /* earlier releases wrote none */
	unsigned flags = FILE_SUMS_UNCACHED | (*gmac ? FILE_SUMS_GMAC : FILE_SUMS_SHA256);
	struct file_sums sums;
	bool read = file_sums_read(shelf, file, flags, &sums, ret_err) == 0;
	int fd;

	if (read &&
	    (*gmac ? !strcmp(sums.gmac, gmac) : !strcmp(sums.sha256, jsonr_str(disk, "sha256")))) {
		unlinkat(shelf, mark, 0);
		return 0;
	}
	fd = openat(shelf, mark, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd >= 0)
		close(fd);
	return read ? err_set(ret_err, -EIO, "%s is damaged: it has another checksum", file) : -EIO;
}

int shelf_check_file(int shelf, const char *id, const json_t *disk, bool thorough,
		     struct err *ret_err)
{
	char file[PATH_MAX], mark[PATH_MAX];
	struct statx st;

	snprintf(file, sizeof(file), "%s/%s.qcow2", id, jsonr_str(disk, "name"));
	/* An NFS client remembers a file that it has written for up to a minute after its deletion. */
	if (statx(shelf, file, AT_SYMLINK_NOFOLLOW | AT_STATX_FORCE_SYNC, STATX_TYPE | STATX_SIZE,
		  &st) < 0 ||
	    !S_ISREG(st.stx_mode) || st.stx_size != jsonr_u64(disk, "file_bytes"))
		return err_set(ret_err, -EIO, "%s is missing, or has another size", file);
	snprintf(mark, sizeof(mark), "%s/%s.damaged", id, jsonr_str(disk, "name"));
	if (thorough)
		return check_sum(shelf, file, mark, disk, ret_err);
	if (faccessat(shelf, mark, F_OK, 0) == 0)
		return err_set(ret_err, -EIO, "%s was found damaged", file);
	return 0;
}

int shelf_check(int shelf, const json_t *list, const json_t *backup, const char *disk,
		bool thorough, struct err *ret_err)
{
	for (const char *id = jsonr_str(backup, "id");; id = jsonr_str(backup, "parent")) {
		const json_t *part;

		backup = shelf_find(list, "id", id);
		part = shelf_find(json_object_get(backup, "disks"), "name", disk);
		if (!part)
			return err_set(ret_err, -EIO,
				       "%s needs backup %s, which is missing or damaged", disk, id);
		if (shelf_check_file(shelf, id, part, thorough, ret_err) < 0)
			return -EIO;
		if (!json_is_true(json_object_get(part, "changes")))
			return 0;
	}
}

/* 0, or an errno. NFS gives a file that is still open here a name of its own, and removes that at the close. */
static int remove_file(int dir, const char *name, shelf_removals *removals)
{
	int code;

	if (name[0] == '.' && (!name[strspn(name, ".")] || !strncmp(name, ".nfs", strlen(".nfs"))))
		return 0;
	if (removals)
		++*removals;
	code = unlinkat(dir, name, 0) < 0 && errno != ENOENT ? errno : 0;
	if (removals)
		++*removals;
	return code;
}

/* While a reader on a share keeps one of its files, the directory stays for a later sweep. */
static int remove_folder(int shelf, const char *name, shelf_removals *removals)
{
	int dir = openat(shelf, name, O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC), code = 0;
	struct dirent **all = NULL;

	if (dir < 0)
		return -1;
	for (int i = scandirat(dir, ".", &all, NULL, NULL); i-- > 0; free(all[i]))
		code = remove_file(dir, all[i]->d_name, removals) ?: code;
	free(all);
	close(dir);
	if (!code && unlinkat(shelf, name, AT_REMOVEDIR) < 0 && errno != ENOTEMPTY)
		code = errno;
	errno = code;
	return code ? -1 : 0;
}

void shelf_sweep(int shelf, shelf_removals *removals)
{
	struct dirent **all = NULL;

	for (int i = scandirat(shelf, ".", &all, NULL, NULL); i-- > 0; free(all[i]))
		if (is_id(all[i]->d_name, SHELF_PARTIAL))
			remove_folder(shelf, all[i]->d_name, removals);
	free(all);
}

int shelf_remove(int root, const char *name, shelf_removals *removals)
{
	int shelf = openat(root, name, O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	struct dirent **all = NULL;

	if (shelf < 0)
		return -1;
	for (int i = scandirat(shelf, ".", &all, NULL, NULL); i-- > 0; free(all[i]))
		if (is_id(all[i]->d_name, "") || is_id(all[i]->d_name, SHELF_PARTIAL))
			remove_folder(shelf, all[i]->d_name, removals);
	free(all);
	close(shelf);
	return remove_folder(root, name, removals);
}

static int remove_backup(int shelf, const char *id, shelf_removals *removals)
{
	char partial[NAME_MAX];

	snprintf(partial, sizeof(partial), "%s" SHELF_PARTIAL, id);
	return renameat(shelf, id, shelf, partial) ?: remove_folder(shelf, partial, removals);
}

static int mark_deleted(int shelf, const json_t *backup)
{
	const char *id = jsonr_str(backup, "id");

	if (json_object_get(backup, "deleted"))
		return 0;
	return renameat(shelf, path_in(id, SHELF_MANIFEST).text, shelf,
			path_in(id, SHELF_DELETED).text);
}

/* A backup whose manifest cannot be read may build on the one before it. */
static const char *parent_of(const json_t *all, size_t i)
{
	const json_t *backup = json_array_get(all, i);

	return json_object_get(backup, "damaged") ? jsonr_str(json_array_get(all, i + 1), "id")
						  : jsonr_str(backup, "parent");
}

int shelf_delete(int shelf, const json_t *list, const char *full, shelf_removals *removals,
		 struct err *ret_err)
{
	json_auto_t *all = shelf_list(shelf), *needed = json_object();
	const json_t *backup;
	size_t i;

	if (!json_array_size(all))
		return err_set(ret_err, -EIO, "cannot delete %s: its directory lists no backup",
			       full);
	json_array_foreach(all, i, backup) {
		const char *id = jsonr_str(backup, "id");
		const json_t *listed = shelf_find(list, "id", id);
		bool goes = json_object_get(backup, "deleted") ||
			    !strcmp(jsonr_str(listed, "full"), full);
		bool is_base = json_object_get(needed, id) && !json_object_get(listed, "damaged");

		if (goes && (is_base ? mark_deleted(shelf, backup)
				     : remove_backup(shelf, id, removals)) < 0)
			return err_set(ret_err, -EIO, "cannot delete %s: %s", id, strerror(errno));
		if (!goes || is_base)
			json_object_set(needed, parent_of(all, i), json_true());
	}
	return 0;
}
