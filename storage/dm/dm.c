/* SPDX-License-Identifier: Apache-2.0
 * Volumes in the kernel, by libdevmapper. */
#include "dm.h"
#include "table.h"

#include "base/lent.h"

#include <libdevmapper.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define NAME_MAX_SIZE 128 /* the kernel's limit, with the zero */
#define LVM_PREFIX    "LVM-"

/* What the kernel has. */
struct device {
	char name[NAME_MAX_SIZE];
	struct dm_info info;
	char uuid[NAME_MAX_SIZE + 1];
	dm_table table;
	bool odd; /* it has a piece that is none of a disk: the error that a cut leaves, or another one's work */
	bool cut; /* there is nothing but that error */
	bool lent; /* base/lent.h */
};

/* What fails is told by its caller, in a sentence. */
static void say_nothing(int level, const char *file, int line, int code, const char *format, ...)
{
	(void)level;
	(void)file;
	(void)line;
	(void)code;
	(void)format;
}

static void task_free(struct dm_task **t)
{
	if (*t)
		dm_task_destroy(*t);
}

/* dashes are doubled: "a-b" in "vg" is vg-a--b */
static int find_name(const struct dm_place *at, char ret[static NAME_MAX_SIZE], struct err *ret_err)
{
	struct dm_pool *pool = dm_pool_create("name", 1024);
	char *name = pool ? dm_build_dm_name(pool, at->group, at->volume, NULL) : NULL;
	int n = name ? snprintf(ret, NAME_MAX_SIZE, "%s", name) : NAME_MAX_SIZE;

	if (pool)
		dm_pool_destroy(pool);
	if (n >= NAME_MAX_SIZE)
		return err_set(ret_err, -ENAMETOOLONG, "%s/%s: the names are too long for device-mapper", at->group, at->volume);
	return 0;
}

static struct dm_task *task_new(int type, const char *name)
{
	struct dm_task *t = dm_task_create(type);

	if (t && dm_task_set_name(t, name))
		return t;
	task_free(&t);
	return NULL;
}

static void read_table(struct dm_task *t, struct device *d)
{
	uint64_t start, length;
	char *type, *params;
	void *next = NULL;

	d->cut = true;
	do {
		struct dm_piece piece;

		next = dm_get_next_target(t, next, &start, &length, &type, &params);
		d->cut = d->cut && type && strcmp(type, "error") == 0;
		if (type && strcmp(type, "linear") == 0 && dm_piece_in(start, length, params, &piece))
			vec_push(&d->table, piece);
		else
			d->odd = true;
	} while (next);
}

static int no_answer(const struct device *d, struct err *ret_err)
{
	return err_set(ret_err, -EIO, "%s: device-mapper does not answer: is the module dm_mod loaded?", d->name);
}

struct mark {
	char path[sizeof(LENT_MARK) + NAME_MAX_SIZE];
};

static struct mark lent_mark(const struct device *d)
{
	struct mark mark;

	snprintf(mark.path, sizeof(mark.path), LENT_MARK "%s", d->name);
	return mark;
}

/* @d->name is set. */
static int look(struct device *d, struct err *ret_err)
{
	_cleanup_(task_free) struct dm_task *info = task_new(DM_DEVICE_INFO, d->name);
	_cleanup_(task_free) struct dm_task *t = task_new(DM_DEVICE_TABLE, d->name);
	const char *uuid;

	vec_clear(&d->table);
	d->odd = d->lent = false;
	if (!info || !t || !dm_task_run(info) || !dm_task_get_info(info, &d->info))
		return no_answer(d, ret_err);
	if (!d->info.exists)
		return 0;
	/* One that goes when it is closed may have gone just now. */
	if (!dm_task_run(t))
		return dm_task_run(info) && dm_task_get_info(info, &d->info) && !d->info.exists ? 0 : no_answer(d, ret_err);
	uuid = dm_task_get_uuid(info);
	snprintf(d->uuid, sizeof(d->uuid), "%s", uuid ? uuid : "");
	read_table(t, d);
	d->lent = d->info.open_count && !d->cut && access(lent_mark(d).path, F_OK) == 0;
	return 0;
}

/* Nothing is waited for: /dev/dm-N is the kernel's, and the link to it ours. */
static int run_quietly(struct dm_task *t)
{
	uint32_t cookie = 0;

	dm_udev_set_sync_support(0);
	return dm_task_set_cookie(t, &cookie,
				  DM_UDEV_DISABLE_SUBSYSTEM_RULES_FLAG | DM_UDEV_DISABLE_DISK_RULES_FLAG |
					  DM_UDEV_DISABLE_OTHER_RULES_FLAG | DM_UDEV_DISABLE_LIBRARY_FALLBACK) &&
	       dm_task_run(t);
}

static bool add_pieces(struct dm_task *t, const dm_table *table)
{
	const struct dm_piece *p;

	vec_each (p, table) {
		char params[64];

		snprintf(params, sizeof(params), "%u:%u %llu", p->major, p->minor, (unsigned long long)p->disk_start);
		if (!dm_task_add_target(t, p->start, p->length, "linear", params))
			return false;
	}
	return true;
}

static int resume(const struct device *d, struct err *ret_err)
{
	_cleanup_(task_free) struct dm_task *t = task_new(DM_DEVICE_RESUME, d->name);

	return t && run_quietly(t) ? 0 : err_set(ret_err, -EIO, "%s: cannot be resumed", d->name);
}

static int create(const struct device *d, const char *uuid, const dm_table *table, struct err *ret_err)
{
	_cleanup_(task_free) struct dm_task *t = task_new(DM_DEVICE_CREATE, d->name);

	if (!t || !dm_task_set_uuid(t, uuid) || !add_pieces(t, table) || !run_quietly(t))
		return err_set(ret_err, -EIO, "%s: cannot be mapped: do its disks answer?", d->name);
	return 0;
}

static int reload(const struct device *d, const dm_table *table, struct err *ret_err)
{
	_cleanup_(task_free) struct dm_task *t = task_new(DM_DEVICE_RELOAD, d->name);

	if (!t || !add_pieces(t, table) || !dm_task_run(t))
		return err_set(ret_err, -EIO, "%s: cannot be given another size", d->name);
	return resume(d, ret_err);
}

static int take_away(const struct device *d, struct err *ret_err)
{
	_cleanup_(task_free) struct dm_task *t = task_new(DM_DEVICE_REMOVE, d->name);

	/* Whoever looked at it for a moment (udev, lvm) must not make this fail. */
	if (!t || !dm_task_deferred_remove(t) || !run_quietly(t))
		return err_set(ret_err, -EIO, "%s: cannot be unmapped", d->name);
	return 0;
}

static int make_link(const struct dm_place *at, const struct device *d, struct err *ret_err)
{
	char target[32], draft[512];
	char *slash;

	snprintf(target, sizeof(target), "/dev/dm-%u", d->info.minor);
	if (snprintf(draft, sizeof(draft), "%s", at->link) >= (int)sizeof(draft) - 1)
		return err_set(ret_err, -ENAMETOOLONG, "%s: too long", at->link);
	for (slash = strchr(draft + 1, '/'); slash; slash = strchr(slash + 1, '/')) {
		*slash = '\0';
		mkdir(draft, 0755); /* if it cannot be made, the link says so */
		*slash = '/';
	}
	/* No volume's name ends with it. */
	strcat(draft, "~");
	unlink(draft);
	if (symlink(target, draft) < 0 || rename(draft, at->link) < 0)
		return err_set(ret_err, -errno, "%s: cannot be made: %s", at->link, strerror(errno));
	return 0;
}

static int busy(const struct device *d, struct err *ret_err)
{
	return err_set(ret_err, -EBUSY, "%s: still open on this node, by %d: see who has /dev/dm-%u open", d->name, d->info.open_count,
		       d->info.minor);
}

/* Open, and without a link of ours: nobody else may write to it, and no guest of ours has. */
static bool is_hosts_own(const struct dm_place *at, const struct device *d)
{
	return d->info.open_count && !d->lent && access(at->link, F_OK) < 0;
}

/*
 * Has the device show @table, whatever was there. One that shows
 * more is as good only for who has it open, since it has grown meanwhile: lvm maps all extents, and in the last one may stand what others have deleted.
 */
static int settle(const struct dm_place *at, const struct device *d, const char *uuid, const dm_table *table, struct err *ret_err)
{
	bool ours = strcmp(d->uuid, uuid) == 0 && !d->odd;
	bool grows = ours && dm_table_begins_with(table, &d->table), shrinks = ours && dm_table_begins_with(&d->table, table);
	int r;

	if (d->lent && (shrinks || !grows || d->info.suspended))
		return shrinks ? 0 : busy(d, ret_err);
	if (!d->lent)
		unlink(lent_mark(d).path);
	if (!d->info.exists)
		return create(d, uuid, table, ret_err);
	if (is_hosts_own(at, d))
		return busy(d, ret_err);
	if (shrinks && (grows || d->info.open_count))
		return d->info.suspended ? resume(d, ret_err) : 0;
	if (shrinks || grows)
		return reload(d, table, ret_err);
	if (d->info.open_count)
		return busy(d, ret_err);
	r = take_away(d, ret_err);
	return r < 0 ? r : create(d, uuid, table, ret_err);
}

static int map(const struct dm_place *at, struct device *d, const char *uuid, const dm_table *table, struct err *ret_err)
{
	int r = look(d, ret_err);

	if (r == 0)
		r = settle(at, d, uuid, table, ret_err);
	if (r == 0)
		r = look(d, ret_err);
	if (r < 0)
		return r;
	if (!d->info.exists || (d->info.suspended && !d->lent) || d->info.read_only || d->odd || !dm_table_begins_with(&d->table, table))
		return err_set(ret_err, -EIO, "%s: the kernel shows something else than what was asked for", d->name);
	return make_link(at, d, ret_err);
}

int dm_warm_up(void)
{
	struct device nobodys = { .name = "domus" };

	dm_log_with_errno_init(say_nothing);
	dm_udev_set_sync_support(0);
	look(&nobodys, NULL);
	vec_free(&nobodys.table);
	return 0;
}

int dm_map(const struct dm_place *at, const char *uuid, const char *text, struct err *ret_err)
{
	struct device d = { 0 };
	dm_table table = { 0 };
	int r = find_name(at, d.name, ret_err);

	if (r == 0 && !dm_table_in(text, &table))
		r = err_set(ret_err, -EINVAL, "%s: no table to map it with", d.name);
	if (r == 0)
		r = map(at, &d, uuid, &table, ret_err);
	vec_free(&table);
	vec_free(&d.table);
	return r;
}

/* From the resume on nothing reaches the disks. The suspend lets go first what is under way, and does not wait for a queue of lost paths. */
static int cut_off(const struct device *d, uint64_t size, struct err *ret_err)
{
	_cleanup_(task_free) struct dm_task *load = task_new(DM_DEVICE_RELOAD, d->name);
	_cleanup_(task_free) struct dm_task *stop = task_new(DM_DEVICE_SUSPEND, d->name);

	if (!load || !stop || !dm_task_add_target(load, 0, size, "error", "") || !dm_task_run(load) || !dm_task_no_flush(stop) ||
	    !dm_task_skip_lockfs(stop) || !dm_task_run(stop))
		return err_set(ret_err, -EIO, "%s: cannot be cut off", d->name);
	return resume(d, ret_err);
}

/* Takes the device away, and looks what is left of it: something if it is open. */
static int try_away(struct device *d, struct err *ret_err)
{
	int r = take_away(d, ret_err);

	return r < 0 ? r : look(d, ret_err);
}

static int unmap(struct device *d, bool cut, struct err *ret_err)
{
	int r = 0;

	if (strncmp(d->uuid, LVM_PREFIX, strlen(LVM_PREFIX)) != 0)
		return err_set(ret_err, -EBUSY, "%s: a device of this name is there that is no volume", d->name);
	if (!d->info.open_count)
		r = try_away(d, ret_err);
	if (r < 0 || !d->info.exists || d->cut)
		return r;
	if (!cut)
		return busy(d, ret_err);
	r = cut_off(d, dm_table_size(&d->table), ret_err);
	if (r == 0)
		r = try_away(d, ret_err);
	if (r == 0 && d->info.exists && !d->cut)
		return err_set(ret_err, -EIO, "%s: cut off, and still there", d->name);
	return r;
}

int dm_unmap(const struct dm_place *at, bool cut, struct err *ret_err)
{
	struct device d = { 0 };
	int r = find_name(at, d.name, ret_err);

	if (r == 0)
		r = look(&d, ret_err);
	if (r == 0 && d.info.exists && !(cut && (d.lent || is_hosts_own(at, &d))))
		r = unmap(&d, cut, ret_err);
	if (r == 0 && unlink(at->link) < 0 && errno != ENOENT)
		r = err_set(ret_err, -errno, "%s: cannot be removed: %s", at->link, strerror(errno));
	if (r == 0)
		unlink(lent_mark(&d).path);
	vec_free(&d.table);
	return r;
}

/* ---- what is there ---- */

/* Whoever made it gave it a name by lvm's rules; anything else is none of ours. */
static int tell_found(struct dm_pool *pool, struct device *d, const char *group, void (*each)(void *arg, const struct dm_found *d), void *arg,
		      struct err *ret_err)
{
	char *of = NULL, *volume = NULL, *layer = NULL;
	struct dm_found found;
	int r;

	if (!dm_split_lvm_name(pool, d->name, &of, &volume, &layer) || strcmp(of, group) != 0 || !*volume)
		return 0;
	r = look(d, ret_err);
	if (r < 0 || !d->info.exists || strncmp(d->uuid, LVM_PREFIX, strlen(LVM_PREFIX)) != 0)
		return r;
	found = (struct dm_found){ .volume = volume,
				   .layer = layer,
				   .uuid = d->uuid,
				   .open = (unsigned)d->info.open_count,
				   .minor = d->info.minor,
				   .cut = d->cut,
				   .suspended = d->info.suspended };
	each(arg, &found);
	return 0;
}

int dm_list(const char *group, void (*each)(void *arg, const struct dm_found *d), void *arg, struct err *ret_err)
{
	_cleanup_(task_free) struct dm_task *t = dm_task_create(DM_DEVICE_LIST);
	struct dm_names *n = t && dm_task_run(t) ? dm_task_get_names(t) : NULL;
	struct dm_pool *pool = dm_pool_create("names", 1024);
	struct device d = { 0 };
	int r = n && pool ? 0 : err_set(ret_err, -EIO, "device-mapper does not answer: is the module dm_mod loaded?");

	/* With no device at all there is one without a number. */
	while (r == 0 && n->dev) {
		snprintf(d.name, sizeof(d.name), "%s", n->name);
		r = tell_found(pool, &d, group, each, arg, ret_err);
		if (!n->next)
			break;
		n = (struct dm_names *)((char *)n + n->next);
	}
	vec_free(&d.table);
	if (pool)
		dm_pool_destroy(pool);
	return r;
}
