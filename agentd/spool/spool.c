/* SPDX-License-Identifier: Apache-2.0
 * The files of uploads. They may share a disk with the ledger, so they leave it space, and never
 * pile up dirty pages that its next sync would have to wait for. */
#include "spool.h"

#include "base/mem.h"

#include <dirent.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define RESERVE_BYTES (UINT64_C(1) << 30) /* or a tenth of a small file system */
#define CHUNK_BYTES   ((size_t)256 << 10)
#define FLUSH_BYTES   (UINT64_C(4) << 20)
#define OF_DIRECTORY  (O_RDONLY | O_DIRECTORY | O_CLOEXEC)

struct file_name {
	char text[112];
};

static struct file_name file_of(const struct spooled *u)
{
	struct file_name name;

	if (u->complete)
		STRCPY(name.text, u->name);
	else
		snprintf(name.text, sizeof(name.text), ".%" PRIu64 ".%" PRIu32 ".%s", u->size,
			 u->id, u->name);
	return name;
}

static int fail(struct err *ret_err)
{
	return err_set(ret_err, errno == ENOSPC ? -ENOSPC : -EIO, "the upload cannot be stored: %s",
		       strerror(errno));
}

/* A user's directory is readable for the user's confined commands, so the one above must be closed. */
int spool_open(const char *top, const char *user, struct err *ret_err)
{
	char path[PATH_MAX];
	int fd;

	mkdir(top, 0700);
	snprintf(path, sizeof(path), "%s/" SPOOL_USERS, top);
	mkdir(path, 0700);
	snprintf(path, sizeof(path), "%s/" SPOOL_USERS "/%s", top, user);
	if (mkdir(path, 0755) < 0 && errno != EEXIST)
		return fail(ret_err);
	fd = open(path, OF_DIRECTORY | O_NOFOLLOW);
	return fd < 0 ? fail(ret_err) : fd;
}

static bool read_entry(int directory, char *file, struct spooled *ret)
{
	struct stat st;

	if (fstatat(directory, file, &st, AT_SYMLINK_NOFOLLOW) < 0 || !S_ISREG(st.st_mode))
		return false;
	*ret = (struct spooled){ .size = (uint64_t)st.st_size,
				 .received = (uint64_t)st.st_size,
				 .expires = st.st_mtime + SPOOL_KEEP_S,
				 .complete = *file != '.' };
	if (!ret->complete) {
		ret->size = strtoull(file + 1, &file, 10);
		if (*file++ != '.')
			return false;
		ret->id = (uint32_t)strtoul(file, &file, 10);
		if (*file++ != '.')
			return false;
	}
	return STRCPY(ret->name, file) == 0;
}

static int by_name(const void *a, const void *b)
{
	return strcmp(((const struct spooled *)a)->name, ((const struct spooled *)b)->name);
}

void spool_list(int directory, spooled_list *ret)
{
	DIR *all = fdopendir(openat(directory, ".", OF_DIRECTORY));
	struct dirent *entry;
	struct spooled u;

	if (!all)
		return;
	while ((entry = readdir(all)))
		if (read_entry(directory, entry->d_name, &u))
			vec_push(ret, u);
	closedir(all);
	if (ret->n)
		qsort(ret->v, ret->n, sizeof(*ret->v), by_name);
}

static void expire_user(int users, const char *user, time_t now)
{
	int directory = *user == '.' ? -1 : openat(users, user, OF_DIRECTORY | O_NOFOLLOW);
	spooled_list all = { 0 };

	if (directory < 0)
		return;
	spool_list(directory, &all);
	for (size_t i = 0; i < all.n; i++)
		if (all.v[i].expires <= now)
			unlinkat(directory, file_of(&all.v[i]).text, 0);
	vec_free(&all);
	close(directory);
}

void spool_expire(const char *top, time_t now)
{
	const struct dirent *entry;
	char path[PATH_MAX];
	DIR *users;

	snprintf(path, sizeof(path), "%s/" SPOOL_USERS, top);
	users = opendir(path);
	if (!users)
		return;
	while ((entry = readdir(users)))
		expire_user(dirfd(users), entry->d_name, now);
	closedir(users);
}

int spool_find(int directory, const char *name, struct spooled *ret, struct err *ret_err)
{
	spooled_list all = { 0 };
	bool is_found = false;

	spool_list(directory, &all);
	for (size_t i = 0; i < all.n && !is_found; i++) {
		is_found = !strcmp(all.v[i].name, name);
		if (is_found)
			*ret = all.v[i];
	}
	vec_free(&all);
	if (!is_found)
		err_set(ret_err, -ENOENT, "%s: you have no such upload on this node", name);
	return is_found ? 0 : -ENOENT;
}

/* It may become complete between the look and the deletion. */
int spool_delete(int directory, const char *name, struct err *ret_err)
{
	struct spooled u;

	if (spool_find(directory, name, &u, ret_err) < 0)
		return -ENOENT;
	unlinkat(directory, file_of(&u).text, 0);
	unlinkat(directory, name, 0);
	return 0;
}

uint64_t spool_room(int fd)
{
	uint64_t available, reserve;
	struct statvfs space;

	if (fstatvfs(fd, &space) < 0)
		return 0;
	available = space.f_bavail * space.f_frsize;
	reserve = MIN(RESERVE_BYTES, space.f_blocks * space.f_frsize / 10);
	return available > reserve ? available - reserve : 0;
}

/* A refusal leaves the upload that would be replaced. */
static int check_room(int directory, const struct spooled *u, struct err *ret_err)
{
	uint64_t room = spool_room(directory);
	spooled_list all = { 0 };
	size_t others = 0;

	spool_list(directory, &all);
	for (size_t i = 0; i < all.n; i++)
		if (!strcmp(all.v[i].name, u->name))
			room += all.v[i].size;
		else
			others++;
	vec_free(&all);
	if (others >= SPOOL_UPLOADS_MAX)
		return err_set(ret_err, -ENOSPC,
			       "you have %d uploads on this node; delete one first",
			       SPOOL_UPLOADS_MAX);
	if (u->size > room)
		return err_set(ret_err, -ENOSPC,
			       "this node has room for an upload of %" PRIu64
			       " MiB; see UPLOADS in domus-users(7)",
			       room >> 20);
	return 0;
}

static int create(int directory, const struct spooled *u, struct err *ret_err)
{
	int file, rc = check_room(directory, u, ret_err);

	if (rc < 0)
		return rc;
	spool_delete(directory, u->name, NULL);
	file = openat(directory, file_of(u).text, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
	if (file < 0)
		return fail(ret_err);
	if (flock(file, LOCK_EX) == 0 &&
	    (fallocate(file, FALLOC_FL_KEEP_SIZE, 0, (off_t)u->size) == 0 || errno == EOPNOTSUPP))
		return file;
	rc = fail(ret_err);
	unlinkat(directory, file_of(u).text, 0);
	close(file);
	return rc;
}

static int reopen(int directory, const struct spooled *u, struct err *ret_err)
{
	int file = openat(directory, file_of(u).text, O_WRONLY | O_APPEND | O_CLOEXEC), rc;
	struct spooled has;

	if (file >= 0 && flock(file, LOCK_EX | LOCK_NB) < 0)
		rc = err_set(ret_err, -EBUSY,
			     "another piece of %s is still arriving; try again in a minute",
			     u->name);
	else if (spool_find(directory, u->name, &has, ret_err) < 0)
		rc = -ENOENT;
	else if (has.complete)
		rc = err_set(ret_err, -EINVAL,
			     "%s is complete, perhaps with another sender's file; import it with "
			     "your sha256, or begin at 0",
			     u->name);
	else if (has.id != u->id)
		rc = err_set(ret_err, -EINVAL,
			     "%s is now another sender's upload, or this piece lacks its id; use "
			     "another name, or begin again",
			     u->name);
	else if (file < 0 || has.received != u->received)
		rc = err_set(ret_err, -EINVAL,
			     "%s has %" PRIu64 " of %" PRIu64
			     " bytes; continue there, or begin at 0",
			     u->name, has.received, has.size);
	else
		return file;
	if (file >= 0)
		close(file);
	return rc;
}

/* The directory's lock covers each change of a name. */
int spool_begin(int directory, const struct spooled *upload, struct err *ret_err)
{
	int rc;

	flock(directory, LOCK_EX);
	rc = upload->received ? reopen(directory, upload, ret_err)
			      : create(directory, upload, ret_err);
	flock(directory, LOCK_UN);
	return rc;
}

static bool append(int file, const char *data, size_t len)
{
	for (ssize_t n; len; data += n, len -= (size_t)n)
		if ((n = write(file, data, len)) < 0)
			return false;
	return true;
}

/* Not every file system can reserve space, so the room is checked again. */
static bool flush(int file, const struct spooled *u)
{
	struct stat st;

	if (sync_file_range(file, 0, 0, SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE) < 0 ||
	    fstat(file, &st) < 0)
		return false;
	errno = ENOSPC;
	return (uint64_t)st.st_blocks * 512 >= u->size || spool_room(file);
}

static int copy(int from, int file, struct spooled *u, struct err *ret_err)
{
	_cleanup_(mem_freep) char *chunk = mem_alloc0(CHUNK_BYTES);
	ssize_t n;

	while (u->received < u->size &&
	       (n = read(from, chunk, MIN(CHUNK_BYTES, u->size - u->received))) > 0) {
		u->received += (uint64_t)n;
		if (!append(file, chunk, (size_t)n) ||
		    (u->received % FLUSH_BYTES < (uint64_t)n && !flush(file, u)))
			return fail(ret_err);
	}
	return fdatasync(file) < 0 ? fail(ret_err) : 0;
}

/* Its name may by now be that of a newer upload, which is not complete. */
static int settle(int directory, int file, struct spooled *u, struct err *ret_err)
{
	struct stat ours, named;

	if (fstat(file, &ours) < 0 || fstatat(directory, file_of(u).text, &named, 0) < 0 ||
	    ours.st_ino != named.st_ino)
		return err_set(ret_err, -EINVAL, "upload %s was deleted or replaced meanwhile",
			       u->name);
	if (u->received == u->size && renameat(directory, file_of(u).text, directory, u->name) < 0)
		return fail(ret_err);
	u->complete = u->received == u->size;
	u->id = u->complete ? 0 : u->id;
	u->expires = ours.st_mtime + SPOOL_KEEP_S;
	return 0;
}

int spool_receive(int directory, int file, int from, struct spooled *upload, struct err *ret_err)
{
	int rc = copy(from, file, upload, ret_err);

	/* After a failed write the length says nothing about the data. */
	if (rc < 0 && ftruncate(file, 0) < 0)
		spool_delete(directory, upload->name, NULL);
	flock(directory, LOCK_EX);
	rc = rc ?: settle(directory, file, upload, ret_err);
	close(file);
	flock(directory, LOCK_UN);
	return rc;
}
