/* SPDX-License-Identifier: Apache-2.0
 * Reading, checking and deleting the backups of one guest. */
#include "backups.h"

#include "base/mem.h"
#include "base/saved.h"
#include "base/jsonr.h"
#include "policy/text.h"
#include "spec/spec.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <openssl/evp.h>
#include <pthread.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define ID_LEN       19 /* 20261225-045611-123 */
#define MANIFEST_MAX (256 * 1024)
#define HASH_CHUNK   (128 << 10) /* it stays in the CPU's cache */
#define CHUNK        (1 << 20)
#define UNSYNCED     (64 * CHUNK) /* so that the last fsync is short, and a slow place shows progress */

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

static json_t *read_manifest(int shelf, const char *id)
{
	const int flags = O_RDONLY | O_CLOEXEC | O_NONBLOCK;
	_cleanup_(mem_freep) char *text = mem_alloc0(MANIFEST_MAX);
	int fd = openat(shelf, path_in(id, SHELF_MANIFEST).text, flags);
	bool deleted = fd < 0 && errno == ENOENT;
	json_auto_t *m = NULL;

	if (deleted)
		fd = openat(shelf, path_in(id, SHELF_DELETED).text, flags);
	if (fd >= 0 && read(fd, text, MANIFEST_MAX - 1) > 0)
		m = json_loads(text + saved_mark_length(text, strlen(text)), JSON_REJECT_DUPLICATES,
			       NULL);
	if (fd >= 0)
		close(fd);
	if (!is_sound(m, id))
		return json_pack("{s:s, s:s, s:b}", "id", id, "full", id, "damaged", 1);
	json_object_del(m, "deleted");
	if (deleted)
		json_object_set(m, "deleted", json_true());
	return json_incref(m);
}

json_t *shelf_list(int shelf)
{
	struct dirent **all = NULL;
	json_t *list = json_array();

	for (int i = scandirat(shelf, ".", &all, NULL, alphasort); i-- > 0; free(all[i]))
		if (is_id(all[i]->d_name, ""))
			json_array_append_new(list, read_manifest(shelf, all[i]->d_name));
	free(all);
	return list;
}

json_t *shelf_find(const json_t *list, const char *key, const char *value)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		if (!strcmp(jsonr_str(json_array_get(list, i), key), value))
			return json_array_get(list, i);
	return NULL;
}

static bool write_out(int fd, off_t at)
{
	return sync_file_range(fd, at, CHUNK, SYNC_FILE_RANGE_WRITE) == 0 &&
	       (at < UNSYNCED ||
		sync_file_range(fd, at - UNSYNCED, CHUNK, SYNC_FILE_RANGE_WAIT_BEFORE) == 0);
}

struct syncing {
	int fd, error;
};

/* The empty reads count as progress in /proc/PID/io. */
static void *sync_file(void *ctx)
{
	struct syncing *s = ctx;
	struct stat st;
	bool good = fstat(s->fd, &st) == 0;

	for (off_t at = 0; good && at < st.st_size; at += CHUNK)
		good = write_out(s->fd, at) && pread(s->fd, &(char){ 0 }, 0, 0) == 0;
	s->error = good && fsync(s->fd) == 0 ? 0 : errno;
	return NULL;
}

/* The size, or a negative errno. */
static json_int_t hash_file(int fd, char ret[static SHELF_SUM_SIZE])
{
	_cleanup_(mem_freep) unsigned char *data = mem_alloc0(HASH_CHUNK);
	EVP_MD_CTX *sum = EVP_MD_CTX_new();
	json_int_t size = 0;
	ssize_t n;

	posix_fadvise(fd, 0, 0, POSIX_FADV_SEQUENTIAL);
	EVP_DigestInit(sum, EVP_sha256());
	for (; (n = read(fd, data, HASH_CHUNK)) > 0; size += n)
		EVP_DigestUpdate(sum, data, (size_t)n);
	size = n ? -errno : size;
	EVP_DigestFinal(sum, data, NULL);
	EVP_MD_CTX_free(sum);
	for (size_t i = 0; i < SHELF_SUM_SIZE / 2; i++)
		snprintf(ret + 2 * i, 3, "%02x", data[i]);
	return size;
}

static json_int_t hash_and_sync(int fd, char ret[static SHELF_SUM_SIZE])
{
	struct syncing s = { .fd = fd };
	pthread_t thread;
	json_int_t size = -pthread_create(&thread, NULL, sync_file, &s);

	if (size < 0)
		return size;
	size = hash_file(fd, ret);
	pthread_join(thread, NULL);
	return s.error ? -s.error : size;
}

json_int_t shelf_sum(int shelf, const char *file, bool sync, char ret[static SHELF_SUM_SIZE],
		     struct err *ret_err)
{
	int fd = openat(shelf, file, O_RDONLY | O_CLOEXEC | O_NOFOLLOW);
	json_int_t size;

	if (fd < 0)
		return err_set(ret_err, -EIO, "%s: %s", file, strerror(errno));
	size = sync ? hash_and_sync(fd, ret) : hash_file(fd, ret);
	close(fd);
	return size < 0 ? err_set(ret_err, -EIO, "%s: %s", file, strerror((int)-size)) : size;
}

/* Leaves the mark by which the next backup knows not to build on this file, if the place can be written. */
static int check_sum(int shelf, const char *file, const char *mark, const char *wanted,
		     struct err *ret_err)
{
	char sum[SHELF_SUM_SIZE];
	bool read = shelf_sum(shelf, file, false, sum, ret_err) >= 0;
	int fd;

	if (read && !strcmp(sum, wanted)) {
		unlinkat(shelf, mark, 0);
		return 0;
	}
	fd = openat(shelf, mark, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	if (fd >= 0)
		close(fd);
	return read ? err_set(ret_err, -EIO, "%s is damaged: it has another SHA-256", file) : -EIO;
}

int shelf_check_file(int shelf, const char *id, const json_t *disk, bool thorough,
		     struct err *ret_err)
{
	char file[PATH_MAX], mark[PATH_MAX];
	struct stat st;

	snprintf(file, sizeof(file), "%s/%s.qcow2", id, jsonr_str(disk, "name"));
	if (fstatat(shelf, file, &st, AT_SYMLINK_NOFOLLOW) < 0 || !S_ISREG(st.st_mode) ||
	    (uint64_t)st.st_size != jsonr_u64(disk, "file_bytes"))
		return err_set(ret_err, -EIO, "%s is missing, or has another size", file);
	snprintf(mark, sizeof(mark), "%s/%s.damaged", id, jsonr_str(disk, "name"));
	if (thorough)
		return check_sum(shelf, file, mark, jsonr_str(disk, "sha256"), ret_err);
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

static int remove_folder(int shelf, const char *name)
{
	DIR *dir = fdopendir(openat(shelf, name, O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));

	if (!dir)
		return -1;
	for (const struct dirent *e; (e = readdir(dir));)
		unlinkat(dirfd(dir), e->d_name, 0);
	closedir(dir);
	return unlinkat(shelf, name, AT_REMOVEDIR);
}

void shelf_sweep(int shelf)
{
	struct dirent **all = NULL;

	for (int i = scandirat(shelf, ".", &all, NULL, NULL); i-- > 0; free(all[i]))
		if (is_id(all[i]->d_name, SHELF_PARTIAL))
			remove_folder(shelf, all[i]->d_name);
	free(all);
}

static int remove_backup(int shelf, const char *id)
{
	char partial[NAME_MAX];

	snprintf(partial, sizeof(partial), "%s" SHELF_PARTIAL, id);
	return renameat(shelf, id, shelf, partial) ?: remove_folder(shelf, partial);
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

int shelf_delete(int shelf, const json_t *list, const char *full, struct err *ret_err)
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

		if (goes && (is_base ? mark_deleted(shelf, backup) : remove_backup(shelf, id)) < 0)
			return err_set(ret_err, -EIO, "cannot delete %s: %s", id, strerror(errno));
		if (!goes || is_base)
			json_object_set(needed, parent_of(all, i), json_true());
	}
	return 0;
}
