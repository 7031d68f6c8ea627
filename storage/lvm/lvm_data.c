/* SPDX-License-Identifier: Apache-2.0
 * Steps of the `lvm` backend that read or write what volumes hold, on devices that are mapped for that. */
#include "lvm_priv.h"
#include "storage/image/image_probe.h"
#include "storage/tool_file.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#define QEMU_IMG   "/usr/bin/qemu-img"
#define BLKDISCARD "/sbin/blkdiscard"
#define SECTOR     512

#define ANY_TIME      (7 * 86400 * US_PER_S) /* a tool that hangs on a dead disk ends all the same */
#define LOOK_US       (1800 * US_PER_S)
#define TIDY_US       (30 * US_PER_S) /* the volume is busy meanwhile, and the folder may be one that hangs */
/* So much is cleared at a time: progress is told in between, and a slow disk has this long for it. */
#define CLEAR_SECTORS (UINT64_C(1) << 21)
#define CLEAR_US      (600 * US_PER_S)

static const char *format_of(const struct lvm_part *p)
{
	return lvm_is_image(p) ? "qcow2" : "raw";
}

/* ---- what a new volume is made of ---- */

struct source {
	struct tool_file file;
	const char *format;
	char kept[16 + STORAGE_NAME_MAX]; /* of an image: the snapshot in it; "" */
	bool in_use;
};

static void source_of(const struct lvm_job *j, struct source *ret)
{
	const struct storage_source *from = &j->work.from;
	const struct lvm_part *other = &j->parts[LVM_OTHER];
	char link[STORAGE_PATH_MAX];

	*ret = (struct source){ .format = from->path[0] ? from->format : format_of(other), .in_use = from->in_use };
	lvm_link(j->lvm, other->name, link);
	if (from->snapshot[0] && !strcmp(ret->format, "qcow2")) {
		STRCPY(ret->file.name, link);
		snprintf(ret->kept, sizeof(ret->kept), "snapshot.name=s-%s", from->snapshot);
		return;
	}
	tool_file_sized(from->path[0] ? from->path : link, ret->format, j->work.size, j->work.stale_locks, &ret->file);
	ret->format = "raw";
}

/* The last words of a qemu-img that reads it; returns how many there are then. */
static size_t add_source(const char **words, size_t n, const struct source *s)
{
	if (s->file.object[0]) {
		words[n++] = "--object";
		words[n++] = s->file.object;
	}
	if (s->in_use)
		words[n++] = "-U";
	if (s->kept[0]) {
		words[n++] = "-l";
		words[n++] = s->kept;
	}
	words[n++] = s->file.name;
	return n;
}

static int measure_begin(struct lvm_job *j, struct err *ret_err)
{
	const char *words[16] = { QEMU_IMG, "measure", "--output=json", "-O", "qcow2", "-f" };
	struct source s;

	if (!lvm_copies(j) || strcmp(j->work.format, "qcow2"))
		return 0;
	source_of(j, &s);
	words[6] = s.format;
	add_source(words, 7, &s);
	return lvm_run(j, words, LOOK_US, ret_err);
}

static int measure_ended(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	return image_need_in(end->out, end->out_len, &j->need, ret_err);
}

static void image_moves(void *arg, const struct storage_progress *p)
{
	lvm_progress(arg, p);
}

static void image_opened(void *arg, const struct err *err, uint64_t size, uint64_t need)
{
	struct lvm_job *j = arg;

	if (!err->code) {
		j->work.size = size;
		j->need = lvm_image_full(need);
		lvm_progress(j, &(struct storage_progress){ .size = size });
	}
	lvm_went(j, err);
}

/* Where what is packed is unpacked, since a group has no files. */
static int open_image_begin(struct lvm_job *j, struct err *ret_err)
{
	const struct image_conf conf = { .path = j->work.from.file,
					 .secrets = j->lvm->site->secrets,
					 .sha256 = j->work.from.sha256,
					 .chain = j->work.from.chain,
					 .scratch = j->scratch,
					 .progress = image_moves,
					 .elsewhere = true };
	int r;

	if (!j->work.from.file[0])
		return 0;
	snprintf(j->scratch, sizeof(j->scratch), "/var/tmp/domus-%s.unpacked", storage_salt(&j->lvm->site->env).text);
	r = image_open(j->lvm->site->children, &conf, image_opened, j, &j->image, ret_err);
	return r < 0 ? r : LVM_WAIT;
}

static int format_begin(struct lvm_job *j, struct err *ret_err)
{
	char link[STORAGE_PATH_MAX], base[STORAGE_PATH_MAX], size[24];
	const char *words[16] = { QEMU_IMG, "create", "-q", "-f", "qcow2" };
	size_t n = 5;

	if (!lvm_is_image(j->on))
		return 0;
	lvm_link(j->lvm, j->on->name, link);
	snprintf(size, sizeof(size), "%" PRIu64, j->work.size);
	if (j->work.from.thin) {
		lvm_link(j->lvm, j->parts[LVM_OTHER].name, base);
		/* -u: it need not be opened for that. */
		words[n++] = "-u";
		words[n++] = "-F";
		words[n++] = format_of(&j->parts[LVM_OTHER]);
		words[n++] = "-b";
		words[n++] = base;
	}
	words[n++] = link;
	words[n++] = size;
	return lvm_run(j, words, LOOK_US, ret_err);
}

/* Around the host's cache: then it is on the disk when it is done. Holes are written to a raw one, which may hold anything. */
static int convert(struct lvm_job *j, const struct source *from, const struct lvm_part *to,
		   struct err *ret_err)
{
	char link[STORAGE_PATH_MAX], rate[16];
	const char *words[28] = { QEMU_IMG, "convert", "-p", "-n",         "-t", "none",       "-W",
				  "-m",     "8",       "-f", from->format, "-O", format_of(to) };
	size_t n = 13;

	lvm_link(j->lvm, to->name, link);
	if (lvm_is_image(to))
		words[n++] = "--target-is-zero";
	if (j->work.from.mib_per_s) {
		snprintf(rate, sizeof(rate), "%uM", j->work.from.mib_per_s);
		words[n++] = "-r";
		words[n++] = rate;
	}
	n = add_source(words, n, from);
	words[n++] = link;
	return lvm_run(j, words, ANY_TIME, ret_err);
}

static int copy_begin(struct lvm_job *j, struct err *ret_err)
{
	struct source s;

	if (!lvm_copies(j))
		return 0;
	source_of(j, &s);
	return convert(j, &s, j->on, ret_err);
}

static void image_written(void *arg, const struct err *err)
{
	lvm_went(arg, err);
}

static int write_image_begin(struct lvm_job *j, struct err *ret_err)
{
	char link[STORAGE_PATH_MAX];
	int r;

	if (!j->image)
		return 0;
	lvm_link(j->lvm, j->on->name, link);
	r = image_write(j->image, link, format_of(j->on), true, image_moves, image_written,
			ret_err);
	return r < 0 ? r : LVM_WAIT;
}

/* ---- clearing ---- */

static int clear(struct lvm_job *j, uint64_t end, bool zero, struct err *ret_err)
{
	uint64_t room = end - j->at, size = room < CLEAR_SECTORS ? room : CLEAR_SECTORS;
	char link[STORAGE_PATH_MAX], from[24], length[24];

	if (j->at >= end)
		return 0;
	lvm_link(j->lvm, j->on->name, link);
	snprintf(from, sizeof(from), "%" PRIu64, j->at * SECTOR);
	snprintf(length, sizeof(length), "%" PRIu64, size * SECTOR);
	return lvm_run(j,
		       (const char *[]){ BLKDISCARD, "-f", "-o", from, "-l", length, link,
					 zero ? "-z" : NULL, NULL },
		       CLEAR_US, ret_err);
}

static int clear_ended(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	uint64_t size = j->on->found.size;

	(void)end;
	(void)ret_err;
	j->at += CLEAR_SECTORS;
	lvm_progress(j,
		     &(struct storage_progress){
			     .per_cent = (unsigned)((j->at < size ? j->at : size) * 100 / size) });
	return 1;
}

/* What is new of a raw volume, unless something is copied there. */
static int zero_begin(struct lvm_job *j, struct err *ret_err)
{
	uint64_t end = j->work.size / SECTOR, size = j->on->found.size;

	if (lvm_is_image(j->on) || lvm_copies(j) || j->image)
		return 0;
	if (j->at < j->on->found.clean)
		j->at = j->on->found.clean;
	return clear(j, end < size ? end : size, true, ret_err);
}

static int wipe_begin(struct lvm_job *j, struct err *ret_err)
{
	return j->work.wipe && j->on->there
		       ? clear(j, j->on->found.size, j->work.wipe == WIPE_ZERO, ret_err)
		       : 0;
}

/* ---- snapshots: of a raw volume a full copy, of an image a part of it ---- */

/* An image that is open is its hypervisor's alone. */
static int check_keep_begin(struct lvm_job *j, struct err *ret_err)
{
	(void)ret_err;
	return j->work.in_use && lvm_is_image(j->on) ? LVM_OVER : 0;
}

/* Of a raw one that is open the hypervisor makes the copy. Its place stays mapped until that has been told. */
static int place_begin(struct lvm_job *j, struct err *ret_err)
{
	char link[STORAGE_PATH_MAX];

	(void)ret_err;
	if (!j->work.in_use)
		return 0;
	lvm_note_mapped(j->lvm, j->on->name, true);
	lvm_link(j->lvm, j->on->name, link);
	lvm_progress(j, &(struct storage_progress){ .place = link });
	return LVM_OVER;
}

/* QEMU does not say whether its last flush went well. */
static int settle_begin(struct lvm_job *j, struct err *ret_err)
{
	char link[STORAGE_PATH_MAX];

	lvm_link(j->lvm, j->on->name, link);
	return j->on->found.whole ? LVM_OVER
				  : lvm_run(j, (const char *[]){ "/bin/sync", "--", link, NULL }, LOOK_US, ret_err);
}

static const char steps[] =
#include <storage/lvm/lvm_data.inc>
	;

/* $1: the device, $2: the snapshot's name. */
static int script(struct lvm_job *j, const char *step, struct err *ret_err)
{
	char link[STORAGE_PATH_MAX];

	lvm_link(j->lvm, j->on->name, link);
	return lvm_run(j,
		       (const char *[]){ "/bin/sh", "-c", steps, step, link, j->work.name,
					 NULL },
		       LOOK_US, ret_err);
}

static int keep_begin(struct lvm_job *j, struct err *ret_err)
{
	struct source s = { .format = "raw" };

	if (lvm_is_image(j->on))
		return script(j, "snapshot", ret_err);
	lvm_link(j->lvm, j->on->name, s.file.name);
	return convert(j, &s, &j->parts[LVM_OTHER], ret_err);
}

static int forget_begin(struct lvm_job *j, struct err *ret_err)
{
	return lvm_is_image(j->on) ? script(j, "drop", ret_err) : 0;
}

static int revert_begin(struct lvm_job *j, struct err *ret_err)
{
	struct source s = { .format = "raw" };

	if (lvm_is_image(j->on))
		return script(j, "revert", ret_err);
	lvm_link(j->lvm, j->parts[LVM_OTHER].name, s.file.name);
	return convert(j, &s, j->on, ret_err);
}

/* It may have had another one then: it stands in the image's header. */
static int read_size_begin(struct lvm_job *j, struct err *ret_err)
{
	return lvm_is_image(j->on)
		       ? script(j, "size", ret_err)
		       : 0;
}

static int read_size_ended(struct lvm_job *j, const struct child_end *end, struct err *ret_err)
{
	j->work.size = strtoull(end->out, NULL, 10);
	return j->work.size ? 0 : err_set(ret_err, -EIO, "its image does not say how large it is");
}

static int resize_begin(struct lvm_job *j, struct err *ret_err)
{
	char link[STORAGE_PATH_MAX], size[24];

	if (!lvm_is_image(j->on) || j->work.in_use)
		return 0;
	lvm_link(j->lvm, j->on->name, link);
	snprintf(size, sizeof(size), "%" PRIu64, j->work.size);
	return lvm_run(
		j, (const char *[]){ QEMU_IMG, "resize", "-q", "-f", "qcow2", link, size, NULL },
		LOOK_US, ret_err);
}

/* ---- out ---- */

static int export_script(struct lvm_job *j, const char *step, int64_t deadline_us,
			 struct err *ret_err)
{
	char link[STORAGE_PATH_MAX];

	lvm_link(j->lvm, j->work.volume, link);
	return lvm_run(j,
		       (const char *[]){ "/bin/sh", "-c", steps, step, link,
					 format_of(&j->parts[LVM_SELF]), j->work.file,
					 j->work.format, j->salt.text, NULL },
		       deadline_us, ret_err);
}

static int export_begin(struct lvm_job *j, struct err *ret_err)
{
	j->salt = storage_salt(&j->lvm->site->env);
	return export_script(j, "export", ANY_TIME, ret_err);
}

static int unexport_begin(struct lvm_job *j, struct err *ret_err)
{
	return j->salt.text[0]
		       ? export_script(j, "unexport", TIDY_US, ret_err)
		       : 0;
}

#define SLOW .slow = true

const struct lvm_step lvm_measure = { .begin = measure_begin, .ended = measure_ended },
		      lvm_open_image = { .begin = open_image_begin, SLOW };
const struct lvm_step lvm_format = { .begin = format_begin },
		      lvm_copy = { .begin = copy_begin, SLOW },
		      lvm_write_image = { .begin = write_image_begin, SLOW };
const struct lvm_step lvm_zero = { .begin = zero_begin, .ended = clear_ended },
		      lvm_wipe = { .begin = wipe_begin, .ended = clear_ended };
const struct lvm_step lvm_wipe_other = { .begin = wipe_begin,
					 .ended = clear_ended,
					 .which = LVM_OTHER };
const struct lvm_step lvm_place = { .begin = place_begin, .which = LVM_OTHER },
		      lvm_settle = { .begin = settle_begin, .which = LVM_OTHER };
const struct lvm_step lvm_check_keep = { .begin = check_keep_begin },
		      lvm_keep = { .begin = keep_begin, SLOW },
		      lvm_forget = { .begin = forget_begin };
const struct lvm_step lvm_revert = { .begin = revert_begin },
		      lvm_read_size = { .begin = read_size_begin, .ended = read_size_ended },
		      lvm_resize = { .begin = resize_begin };
const struct lvm_step lvm_export = { .begin = export_begin, SLOW },
		      lvm_unexport = { .begin = unexport_begin, .may_fail = true };
