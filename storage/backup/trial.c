/* SPDX-License-Identifier: Apache-2.0
 * A backup's life in small: a directory, a durable file in it, a rename, a read, and the deletion. */
#include "trial.h"

#include "durable.h"

#include "base/mem.h"
#include "policy/text.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define FILE_NAME "file"
#define CONTENT   "Domus tries this directory.\n"

struct trial {
	int root;
	struct line name, renamed;
	bool is_exposed;
};

static bool create_directory(struct trial *t)
{
	return mkdirat(t->root, t->name.text, 0700) == 0;
}

static bool write_file(struct trial *t)
{
	int dir = openat(t->root, t->name.text, O_DIRECTORY | O_CLOEXEC);
	bool written = dir >= 0 && durable_write(dir, FILE_NAME, CONTENT, NULL) == 0;

	if (dir >= 0)
		close(dir);
	return written;
}

static bool rename_directory(struct trial *t)
{
	if (renameat(t->root, t->name.text, t->root, t->renamed.text) < 0)
		return false;
	t->name = t->renamed;
	return true;
}

static bool read_file(struct trial *t)
{
	int fd = openat(t->root, SAY(t->name.text, "/" FILE_NAME), O_RDONLY | O_CLOEXEC);
	char text[sizeof(CONTENT)] = "";

	if (fd < 0)
		return false;
	errno = EIO;
	if (read(fd, text, sizeof(text) - 1) < 0)
		text[0] = '\0';
	close(fd);
	return strcmp(text, CONTENT) == 0;
}

/* SMB and FAT give each file the modes of the mount. */
static bool look_at_modes(struct trial *t)
{
	struct stat root, file;

	if (fstat(t->root, &root) < 0 ||
	    fstatat(t->root, SAY(t->name.text, "/" FILE_NAME), &file, 0) < 0)
		return false;
	t->is_exposed = root.st_mode & S_IXOTH && file.st_mode & S_IROTH;
	return true;
}

static bool remove_directory(struct trial *t)
{
	return (unlinkat(t->root, SAY(t->name.text, "/" FILE_NAME), 0) == 0 || errno == ENOENT) &&
	       unlinkat(t->root, t->name.text, AT_REMOVEDIR) == 0;
}

static const struct {
	const char *what;
	bool (*run)(struct trial *t);
} steps[] = {
	{ "create a directory", create_directory }, { "write a file", write_file },
	{ "rename a directory", rename_directory }, { "read a file back", read_file },
	{ "look at a file", look_at_modes },        { "delete files", remove_directory },
};

static const char *advice_for(int code)
{
	switch (code) {
	case EROFS:
		return "; export and mount it with rw";
	case EACCES:
		return "; export it with no_root_squash, or give the share's account full rights";
	case EPERM:
		return "; is the share mounted?";
	default:
		return "";
	}
}

int trial_run(int root, const char *path, const char *salt, bool is_new, struct err *ret_err)
{
	struct trial t = { .root = root };

	STRCPY(t.name.text, SAY(".trial-", salt));
	STRCPY(t.renamed.text, SAY(t.name.text, "-renamed"));
	for (size_t i = 0; i < ARRAY_SIZE(steps); i++) {
		int code;

		if (steps[i].run(&t))
			continue;
		code = errno;
		remove_directory(&t);
		return err_set(ret_err, -EIO, "cannot %s in %s: %s%s", steps[i].what, path,
			       strerror(code), advice_for(code));
	}
	if (is_new && t.is_exposed)
		return err_set(ret_err, -EIO,
			       "every account could read the backups in %s; mount an SMB share "
			       "with file_mode=0600,dir_mode=0700, and FAT or NTFS with umask=077",
			       path);
	return 0;
}
