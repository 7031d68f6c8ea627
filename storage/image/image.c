/* SPDX-License-Identifier: Apache-2.0
 * Disk images from elsewhere, step by step; each step is a child. */
#include "image.h"

#include "image_probe.h"
#include "sandbox.h"
#include "storage/progress.h"
#include "storage/secrets.h"
#include "storage/tool_file.h"

#include "base/jsonw.h"
#include "base/mem.h"
#include "base/url.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum image_step { STEP_FETCH, STEP_HEAD, STEP_SUM, STEP_UNPACK, STEP_LIST, STEP_INFO, STEP_CHAIN, STEP_COPY, IMAGE_STEP_MAX };

static const char script[] =
#include <storage/image/image.inc>
	;

static const struct {
	const char *what, *name;
	int64_t deadline_us;
} steps[IMAGE_STEP_MAX] = {
	[STEP_FETCH] = { "fetch", "fetch", 7 * 86400 * US_PER_S },
	[STEP_HEAD] = { "read", "head", 60 * US_PER_S },
	[STEP_SUM] = { "check", "sum", 86400 * US_PER_S },
	[STEP_UNPACK] = { "unpack", "unpack", 86400 * US_PER_S },
	[STEP_LIST] = { "list", "list", 600 * US_PER_S },
	[STEP_INFO] = { "look at", "info", 600 * US_PER_S },
	[STEP_CHAIN] = { "read", "chain", 0 },
	[STEP_COPY] = { "copy", "copy", 7 * 86400 * US_PER_S },
};

struct image {
	const struct children *children;
	char source[STORAGE_PATH_MAX];
	char path[STORAGE_PATH_MAX];    /* the image: @source, or @scratch once it is unpacked there */
	char scratch[STORAGE_PATH_MAX];
	char fetched[STORAGE_PATH_MAX]; /* "": @source is a file */
	char inside[STORAGE_PATH_MAX];  /* of a chain, whose @path is a directory: "/ID/DISK.qcow2"; else "" */
	char sha256[65];
	enum image_kind kind;
	uint64_t offset, length;        /* of the image in an archive; @length 0: it is the whole file */
	uint64_t size;                  /* of the disk, bytes; 0: not known yet */
	enum image_step step;
	struct child *child;
	unsigned per_cent;
	bool elsewhere;
	image_opened_fn *opened;
	storage_progress_fn *progress;
	storage_done_fn *done;
	void *arg;
};

/* Inside of what was there before, if anything was. */
static void layer(struct jsonw *w, const char *driver)
{
	if (w->depth)
		jsonw_key(w, "file");
	jsonw_object(w);
	jsonw_kv_str(w, "driver", driver);
}

/*
 * A name for qemu-img. What was looked at may be another file by now: with fewer bytes than the disk had it cannot be opened, so that nothing else shows
 * through in the copy.
 */
static char *name_of(const struct image *i)
{
	_cleanup_(buf_free) struct buf file = { 0 };
	struct buf name = { 0 };
	struct jsonw w;

	buf_printf(&file, "/in/image%s", i->inside);
	buf_str(&name, "json:");
	w = jsonw_begin(&name);
	if (i->size) {
		layer(&w, "raw");
		jsonw_kv_u64(&w, "size", i->size);
	}
	layer(&w, image_kind_text(i->kind));
	if (i->length) {
		layer(&w, "raw");
		jsonw_kv_u64(&w, "offset", i->offset);
		jsonw_kv_u64(&w, "size", i->length);
	}
	layer(&w, "file");
	jsonw_kv_str(&w, "filename", file.data);
	while (w.depth)
		jsonw_object_end(&w);
	return buf_take(&name);
}

static void ended(void *arg, const struct child_end *end);

static void said(void *arg, const char *text, size_t len)
{
	struct image *i = arg;
	int now = progress_in(text, len);

	if ((i->step != STEP_COPY && i->step != STEP_FETCH) || !i->progress)
		return;
	if (i->fetched[0])	/* the first half, and the second */
		now = (now + (i->step == STEP_COPY ? 100 : 0)) / 2;
	if (now <= (int)i->per_cent)
		return;
	i->per_cent = (unsigned)now;
	i->progress(i->arg, &(struct storage_progress){ .per_cent = i->per_cent });
}

static int run(struct image *i, enum image_step step, const char *target, const char *format, bool device, struct err *ret_err)
{
	_cleanup_(mem_freep) char *name = name_of(i);
	/* What is not written to a raw device keeps what stood there; a qcow2 was made on it just now. */
	const char *known = !device ? "" : strcmp(format, "qcow2") ? "-n" : "-n --target-is-zero";
	const char *argv[] = { "/bin/sh", "-c", script, steps[step].name, i->path, target, name, format, known, NULL };
	int filter = sandbox_filter(step == STEP_FETCH), r;
	struct child_spec spec = { .argv = argv, .fds = &filter, .n_fds = 1, .deadline_us = i->inside[0] ? 0 : steps[step].deadline_us, .said = said, .writes = true };

	if (filter < 0)
		return err_set(ret_err, -errno, "cannot %s an image: no sandbox can be made", steps[step].what);
	i->step = step;
	r = i->children->ops->spawn(i->children->ctx, &spec, ended, i, &i->child, ret_err);
	close(filter);
	return r;
}

static void tell(struct image *i, const struct err *err)
{
	if (i->step == STEP_COPY)
		i->done(i->arg, err);
	else
		i->opened(i->arg, err, 0, 0);
}

static void fail(struct image *i, int code, const char *why)
{
	struct err err;

	err_set(&err, code, "image %s: %s", i->source, why);
	tell(i, &err);
}

/* The next step, or the end with what hinders it. */
static void go_on(struct image *i, enum image_step step, const char *packer)
{
	struct err err;

	if (run(i, step, step == STEP_UNPACK || step == STEP_INFO ? i->scratch : "", packer, false, &err) < 0)
		fail(i, err.code, err.text);
}

static void fetched(struct image *i, const struct child_end *end)
{
	(void)end;
	STRCPY(i->path, i->fetched);
	go_on(i, STEP_HEAD, "");
}

/* The file's size, a line's end, and bytes of it. After the first look, and again after what was packed is unpacked. */
static void head_read(struct image *i, const struct child_end *end)
{
	static const char *const packers[IMAGE_KIND_MAX] = { [IMAGE_GZIP] = "gzip", [IMAGE_XZ] = "xz", [IMAGE_ZSTD] = "zstd" };
	bool unpacked = !strcmp(i->path, i->scratch);
	const char *text = strchr(end->out, '\n') ? strchr(end->out, '\n') + 1 : end->out;
	size_t len = end->out_len - (size_t)(text - end->out);
	struct err err;

	i->kind = image_probe(text, len);
	if (image_is_cut(i->kind, text, len, strtoull(end->out, NULL, 10)))
		fail(i, -EINVAL, "its end is missing");
	else if (i->kind == IMAGE_KIND_INVALID)
		fail(i, -EINVAL, "it only names other files: give the one with the data, or an archive of all");
	else if (i->kind == IMAGE_RAW && image_check_raw(i->source, text, len, &err) < 0)
		fail(i, err.code, err.text);
	else if (packers[i->kind] && unpacked)
		fail(i, -EINVAL, "it is packed more than once");
	else if (i->sha256[0] && !unpacked)
		go_on(i, STEP_SUM, "");
	else
		go_on(i, packers[i->kind] ? STEP_UNPACK : i->kind == IMAGE_TAR ? STEP_LIST : STEP_INFO,
		      packers[i->kind] ? packers[i->kind] : "");
}

static void sum_read(struct image *i, const struct child_end *end)
{
	if (end->out_len < 64 || strncasecmp(end->out, i->sha256, 64)) {
		fail(i, -EBADMSG, "it has another checksum than it should");
		return;
	}
	i->sha256[0] = '\0';
	go_on(i, STEP_HEAD, "");
}

static void unpacked(struct image *i, const struct child_end *end)
{
	(void)end;
	STRCPY(i->path, i->scratch);
	go_on(i, STEP_HEAD, "");
}

static void listed(struct image *i, const struct child_end *end)
{
	struct err err;

	if (image_member_in(end->out, &i->offset, &i->length, &i->kind, &err) < 0)
		fail(i, -EINVAL, err.text);
	else
		go_on(i, STEP_INFO, "");
}

/* A raw copy of a chain needs just its size. */
static int size_in(const struct image *i, const char *text, uint64_t *ret, struct err *ret_err)
{
	return (i->inside[0] ? image_need_in : image_info_in)(text, strlen(text), ret, ret_err);
}

/* Three texts, with a zero byte between them: about the disk; about its need, unless it is damaged; and the room that there is. */
static void looked(struct image *i, const struct child_end *end)
{
	const char *need = end->out + strlen(end->out) + 1, *last = end->out + end->out_len, *room;
	uint64_t size, bytes, block, blocks;
	struct err err = { 0 };

	room = need < last ? need + strlen(need) + 1 : last;
	if (size_in(i, end->out, &size, &err) < 0)
		fail(i, err.code, err.text);
	else if (room >= last || image_need_in(need, strlen(need), &bytes, &err) < 0 ||
		 sscanf(room, "%" SCNu64 " %" SCNu64, &block, &blocks) != 2)
		fail(i, -EINVAL, "it is damaged, or cut off: see what qemu-img check says");
	else if (!i->elsewhere && block && bytes / block >= blocks)
		fail(i, -ENOSPC, "what it holds does not fit there");
	else
		i->opened(i->arg, &err, i->size = (size + 511) / 512 * 512, bytes);
}

static void copied(struct image *i, const struct child_end *end)
{
	static const struct err fine;

	(void)end;
	i->done(i->arg, &fine);
}

static void (*const after[IMAGE_STEP_MAX])(struct image *i, const struct child_end *end) = {
	[STEP_FETCH] = fetched,	 [STEP_HEAD] = head_read, [STEP_SUM] = sum_read, [STEP_UNPACK] = unpacked,
	[STEP_LIST] = listed,	 [STEP_INFO] = looked,	[STEP_CHAIN] = looked,	[STEP_COPY] = copied,
};

static void ended(void *arg, const struct child_end *end)
{
	struct image *i = arg;
	const char *text = tool_file_cause(end->err), *line;
	size_t len = strlen(text);
	char why[200];

	i->child = NULL;
	if (end->status == 0) {
		after[i->step](i, end);
		return;
	}
	while (len && text[len - 1] == '\n')
		len--;
	if (i->step == STEP_FETCH)	/* its last line; before that it has shown how far it was */
		while ((line = memchr(text, '\n', len))) {
			len -= (size_t)(line + 1 - text);
			text = line + 1;
		}
	snprintf(why, sizeof(why), "cannot %s it: %.*s", steps[i->step].what, (int)len,
		 end->timed_out ? "it took too long" : len ? text : "it is no good image");
	fail(i, strstr(end->err, "No space left") || strstr(end->err, "File too large") ? -ENOSPC : -EINVAL, why);
}

static int open_chain(struct image *i, struct err *ret_err)
{
	char *id = memrchr(i->path, '/', (size_t)((strrchr(i->path, '/') ?: i->path) - i->path));

	if (i->path[0] != '/' || !id || id == i->path)
		return err_set(ret_err, -EINVAL, "image %s: it is no file of a backup", i->source);
	STRCPY(i->inside, id);
	*id = '\0';
	i->kind = IMAGE_QCOW2;
	return run(i, STEP_CHAIN, i->scratch, "", false, ret_err);
}

int image_open(const struct children *children, const struct image_conf *conf, image_opened_fn *done, void *arg, struct image **ret,
	       struct err *ret_err)
{
	struct image *i = mem_new(struct image);
	char netrc[STORAGE_PATH_MAX] = "";
	int r;

	i->children = children;
	i->elsewhere = conf->elsewhere;
	i->opened = done;
	i->progress = conf->progress;
	i->arg = arg;
	STRCPY(i->sha256, conf->sha256);
	if (STRCPY(i->source, conf->path) < 0 || STRCPY(i->path, conf->path) < 0 || STRCPY(i->scratch, conf->scratch) < 0)
		r = err_set(ret_err, -ENAMETOOLONG, "image: its path is too long");
	else if (url_is(conf->path) && (!url_ok(conf->path) || (size_t)snprintf(i->fetched, sizeof(i->fetched), "%s.fetched", conf->scratch) >=
								      sizeof(i->fetched)))
		r = err_set(ret_err, -EINVAL, "image: no address that could be fetched: it needs a host, and no name and password");
	else
		r = i->fetched[0] ? secrets_web(conf->secrets, netrc, sizeof(netrc), ret_err) : 0;
	if (r == 0)
		r = conf->chain ? open_chain(i, ret_err) : run(i, i->fetched[0] ? STEP_FETCH : STEP_HEAD, i->fetched, netrc, false, ret_err);
	if (r < 0)
		image_free(i);
	else
		*ret = i;
	return r;
}

int image_write(struct image *i, const char *target, const char *format, bool device, storage_progress_fn *progress,
		storage_done_fn *done, struct err *ret_err)
{
	i->progress = progress;
	i->done = done;
	return run(i, STEP_COPY, target, format, device, ret_err);
}

void image_free(struct image *i)
{
	if (!i)
		return;
	if (i->child)
		i->children->ops->cancel(i->children->ctx, i->child);
	mem_freep(&i);
}
