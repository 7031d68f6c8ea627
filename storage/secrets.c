/* SPDX-License-Identifier: Apache-2.0
 * The folder with a node's secrets: the one place that knows what its files mean. */
#include "secrets.h"

#include "base/mem.h"
#include "base/saved.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* QEMU finds them by these names. Of two that need each other neither has to be there. */
static const struct file {
	enum net_auth auth;
	const char *name, *with;
	bool secret;
	bool whole; /* QEMU takes all that is in it for the password, the end of a line too */
	bool bare;  /* its reader, QEMU or curl, takes a byte order mark for a part of the first word */
} files[] = {
	{ .auth = NET_CHAP, .name = "user" },
	{ .auth = NET_CHAP, .name = "password", .secret = true, .whole = true, .bare = true },
	{ .auth = NET_X509, .name = "ca-cert.pem" },
	{ .auth = NET_X509, .name = "client-cert.pem", .with = "client-key.pem" },
	{ .auth = NET_X509, .name = "client-key.pem", .with = "client-cert.pem", .secret = true },
	{ .auth = NET_PSK, .name = "keys.psk", .secret = true, .bare = true },
};

/* What cannot be looked at counts as there: nobody may be spared a secret by mistake. */
static bool is_there(const char *folder, const char *name)
{
	char path[PATH_MAX];
	struct stat st;

	snprintf(path, sizeof(path), "%s/%s", folder, name);
	return lstat(path, &st) == 0 || errno != ENOENT;
}

/* Others than root, or than whoever we are. */
static bool others_may(const struct stat *st, mode_t what)
{
	return (st->st_mode & what) || (st->st_uid && st->st_uid != geteuid());
}

/* What is wrong with an open file; NULL: nothing. */
static const char *fault_of(int fd, const struct file *f)
{
	struct stat st;
	char head[4], last;
	ssize_t n;

	if (fstat(fd, &st) < 0 || !S_ISREG(st.st_mode))
		return "is no plain file";
	if (f->secret && others_may(&st, 077))
		return "can be read by others than root: chown it to root, and chmod 600";
	if (others_may(&st, 022))
		return "can be changed by others than root";
	if (!st.st_size)
		return "is empty";
	n = pread(fd, head, sizeof(head), 0);
	if (n > 0 && saved_is_wide(head, (size_t)n))
		return "is saved as UTF-16 or UTF-32: save it as UTF-8, without a byte order mark";
	if (n > 0 && f->bare && saved_mark_length(head, (size_t)n))
		return "begins with a byte order mark, which would belong to the secret: save it without one";
	if (f->whole && (pread(fd, &last, 1, st.st_size - 1) != 1 || last == '\n' || last == '\r'))
		return "ends with a newline, which would belong to the password: write it with printf %s";
	return NULL;
}

/* @whose: "pool san". */
static int check_file(const char *whose, const char *folder, const struct file *f, struct err *ret_err)
{
	char path[PATH_MAX];
	const char *fault;
	int fd;

	snprintf(path, sizeof(path), "%s/%s", folder, f->name);
	fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	if (fd < 0)
		return err_set(ret_err, -EACCES, "%s: %s: %s", whose, path, strerror(errno));
	fault = fault_of(fd, f);
	close(fd);
	return fault ? err_set(ret_err, -EACCES, "%s: %s %s", whose, path, fault) : 0;
}

/* The first line of the file `user`. */
static void read_user(const char *folder, char *ret, int size)
{
	char path[PATH_MAX], line[256];
	FILE *file;

	snprintf(path, sizeof(path), "%s/user", folder);
	file = fopen(path, "re");
	if (!file)
		return;
	if (fgets(line, sizeof(line), file)) {
		const char *name = line + saved_mark_length(line, strlen(line));

		snprintf(ret, (size_t)size, "%.*s", (int)strcspn(name, "\r\n"), name);
	}
	fclose(file);
}

int secrets_find(const char *dir, const char *pool, struct net_disk *disk, struct err *ret_err)
{
	char folder[PATH_MAX - 32], whose[64], user[sizeof(disk->user) + 2] = "";
	enum net_auth auth;
	struct stat st;
	int r;

	snprintf(folder, sizeof(folder), "%s/pools", dir ? dir : "");
	if (!dir || !is_there(folder, pool))
		return 0;
	snprintf(folder, sizeof(folder), "%s/pools/%s", dir, pool);
	snprintf(whose, sizeof(whose), "pool %s", pool);
	if (stat(folder, &st) < 0 || !S_ISDIR(st.st_mode) || others_may(&st, 022))
		return err_set(ret_err, -EACCES, "pool %s: %s is no directory that only root can change", pool, folder);
	auth = disk->kind == NET_ISCSI ? NET_CHAP : is_there(folder, "keys.psk") ? NET_PSK : NET_X509;
	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		const struct file *f = &files[i];
		bool wanted = f->auth == auth && (!f->with || is_there(folder, f->name) || is_there(folder, f->with));

		r = wanted ? check_file(whose, folder, f, ret_err) : 0;
		if (r < 0)
			return r;
	}
	if (auth == NET_CHAP)
		read_user(folder, user, sizeof(user));
	return net_disk_secure(disk, auth, user, folder)
		       ? 0
		       : err_set(ret_err, -EACCES, "pool %s: %s: its path and the name in user may have letters, digits and . _ - only", pool, folder);
}

int secrets_web(const char *dir, char *ret, size_t size, struct err *ret_err)
{
	static const struct file netrc = { .name = "netrc", .secret = true, .bare = true };

	*ret = '\0';
	if (!dir || !is_there(dir, netrc.name))
		return 0;
	if ((size_t)snprintf(ret, size, "%s/%s", dir, netrc.name) >= size)
		return err_set(ret_err, -ENAMETOOLONG, "image: the path of %s is too long", netrc.name);
	return check_file("image", dir, &netrc, ret_err);
}
