/* SPDX-License-Identifier: Apache-2.0
 * Members of an appliance's archive. */
#include "ova.h"

#include "foreign.h"

#include <archive.h>
#include <archive_entry.h>
#include <dlfcn.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define MEMBERS_MAX 1000
#define MAGIC_AT    257
#define BLOCK_BYTES (1 << 20)

/* libarchive is loaded only here: with the libraries that it needs it would double the time of each start of domus. */
#define CALLS(X) \
	X(read_new) \
	X(read_support_format_tar) \
	X(read_open_filename) \
	X(read_next_header) \
	X(read_data_block) X(read_free) X(entry_pathname) X(entry_filetype) X(entry_size)
#define DECLARE(name) typeof(archive_##name) *(name);
#define LOAD(name)    &&(lib->name = dlsym(handle, "archive_" #name))

struct library {
	CALLS(DECLARE)
};

static bool load(struct library *lib)
{
	void *handle = dlopen("libarchive.so.13", RTLD_NOW);

	return handle CALLS(LOAD);
}

bool ova_is_archive(const char *path)
{
	char magic[5] = "";
	struct stat st;
	/* A named pipe can be opened only once. */
	int fd =
		stat(path, &st) == 0 && S_ISREG(st.st_mode) ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	bool is_tar = fd >= 0 && pread(fd, magic, sizeof(magic), MAGIC_AT) > 0 &&
		      !memcmp(magic, "ustar", sizeof(magic));

	if (fd >= 0)
		close(fd);
	return is_tar;
}

static int damaged(struct err *ret_err)
{
	return err_set(ret_err, -EIO, "the archive is damaged or cut off");
}

static int find(const struct library *lib, struct archive *a, const char *name, int64_t *ret_size,
		struct err *ret_err)
{
	struct archive_entry *entry;

	for (int i = 0; i < MEMBERS_MAX; i++) {
		int r = lib->read_next_header(a, &entry);
		const char *base;

		if (r == ARCHIVE_EOF)
			return err_set(ret_err, -ENOENT, "the archive lacks %s",
				       name ?: "an .ovf file");
		if (r < ARCHIVE_WARN)
			return damaged(ret_err);
		base = basename(lib->entry_pathname(entry) ?: "");
		*ret_size = lib->entry_size(entry);
		if (lib->entry_filetype(entry) == AE_IFREG &&
		    (name ? !strcmp(base, name)
			  : !fnmatch("*.ovf", base, FNM_CASEFOLD | FNM_PERIOD)))
			return 0;
	}
	return err_set(ret_err, -ENOENT, "the archive has more than %d members", MEMBERS_MAX);
}

static int pass_on(const struct library *lib, struct archive *a, int64_t size, ova_data_fn *take,
		   void *ctx, struct err *ret_err)
{
	for (bool last = false; !last;) {
		const void *data = NULL;
		la_int64_t offset = 0;
		size_t len = 0;
		int r = lib->read_data_block(a, &data, &len, &offset);

		if (r < ARCHIVE_WARN)
			return damaged(ret_err);
		last = r == ARCHIVE_EOF;
		r = last ? take(ctx, "", 0, size) : len ? take(ctx, data, len, offset) : 0;
		if (r < 0)
			return err_set(ret_err, r, "%s", strerror(-r));
	}
	return 0;
}

int ova_read(const char *path, const char *name, ova_data_fn *take, void *ctx, struct err *ret_err)
{
	struct library lib;
	struct archive *a;
	int64_t size = 0;
	int r;

	if (!load(&lib))
		return err_set(ret_err, -ENOPKG,
			       "an .ova needs libarchive: apt-get install libarchive13");
	a = lib.read_new();
	if (!a || lib.read_support_format_tar(a) < 0 ||
	    lib.read_open_filename(a, path, BLOCK_BYTES) < 0)
		r = damaged(ret_err);
	else
		r = find(&lib, a, name, &size, ret_err);
	if (r == 0 && take)
		r = pass_on(&lib, a, size, take, ctx, ret_err);
	lib.read_free(a);
	return r;
}

static int collect(void *ctx, const void *data, size_t len, int64_t offset)
{
	if (offset > FOREIGN_MAX || (size_t)offset + len > FOREIGN_MAX)
		return -EFBIG;
	buf_add(ctx, data, len);
	return 0;
}

int ova_read_description(const char *path, struct buf *out, struct err *ret_err)
{
	int r = ova_read(path, NULL, collect, out, ret_err);

	return r == -EFBIG ? err_set(ret_err, r, "its .ovf file has more than 1 MiB") : r;
}
