/* SPDX-License-Identifier: Apache-2.0
 * Valves, by libdevmapper: one linear table over a block device, or over a file's loop device. */
#include "valve.h"

#include "base/line.h"

#include <fcntl.h>
#include <linux/fs.h>
#include <linux/loop.h>
#include <linux/major.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#define LOOP_TRIES 20
#define BORROWED   "DOMUS-BORROWED-" /* begins the UUID of a borrowed valve */

static void task_free(struct dm_task **t)
{
	if (*t)
		dm_task_destroy(*t);
}

int valve_failed(const char *name, const char *what, struct err *ret_err)
{
	return err_set(ret_err, -EIO, "device-mapper cannot %s %s", what, name);
}

static struct dm_task *task_new(int type, const char *name)
{
	struct dm_task *t = dm_task_create(type);

	if (t && name && !dm_task_set_name(t, name)) {
		dm_task_destroy(t);
		return NULL;
	}
	return t;
}

/* udev must not look at what a guest has written, and nothing waits for it. */
static bool run_quietly(struct dm_task *t)
{
	uint32_t cookie = 0;

	dm_udev_set_sync_support(0);
	return dm_task_set_cookie(t, &cookie,
				  DM_UDEV_DISABLE_SUBSYSTEM_RULES_FLAG |
					  DM_UDEV_DISABLE_DISK_RULES_FLAG |
					  DM_UDEV_DISABLE_OTHER_RULES_FLAG |
					  DM_UDEV_DISABLE_LIBRARY_FALLBACK) &&
	       dm_task_run(t);
}

int valve_show(const char *name, struct shown *ret, struct err *ret_err)
{
	_cleanup_(task_free) struct dm_task *info = task_new(DM_DEVICE_INFO, name);
	_cleanup_(task_free) struct dm_task *t = task_new(DM_DEVICE_TABLE, name);
	char *type = NULL, *params = NULL;
	uint64_t start;

	*ret = (struct shown){ 0 };
	/* libdevmapper would log the table of a missing device as an error. */
	if (info && dm_task_run(info) && dm_task_get_info(info, &ret->info) && !ret->info.exists)
		return 0;
	*ret = (struct shown){ 0 };
	if (!t || !dm_task_run(t) || !dm_task_get_info(t, &ret->info))
		return t && dm_task_get_errno(t) == ENXIO ? 0 : valve_failed(name, "show", ret_err);
	dm_get_next_target(t, NULL, &start, &ret->sectors, &type, &params);
	if (type && strcmp(type, "error") != 0)
		snprintf(ret->below, sizeof(ret->below), "%.*s", (int)strcspn(params, " "), params);
	ret->is_origin = type && !strcmp(type, "snapshot-origin");
	ret->is_borrowed = !strncmp(dm_task_get_uuid(t) ?: "", BORROWED, strlen(BORROWED));
	return 0;
}

bool device_mapper_name(const char *number, char ret[static DM_NAME_SIZE])
{
	char path[64];

	snprintf(path, sizeof(path), "/sys/dev/block/%s/dm/name", number);
	return line_read(path, ret, DM_NAME_SIZE);
}

/* As valve_show, but of the device that a borrowed valve stands for. */
static int show_acting(const char *name, char ret_name[static DM_NAME_SIZE], struct shown *ret,
		       struct err *ret_err)
{
	int r = valve_show(name, ret, ret_err);

	mem_strcpy(ret_name, DM_NAME_SIZE, name);
	if (r < 0 || !ret->is_borrowed)
		return r;
	if (!device_mapper_name(ret->below, ret_name))
		return valve_failed(name, "find the device of", ret_err);
	return valve_show(ret_name, ret, ret_err);
}

bool valve_put_table(int type, const char *name, const struct table *table)
{
	_cleanup_(task_free) struct dm_task *t = task_new(type, name);

	return t && (!table->readonly || dm_task_set_ro(t)) &&
	       (!table->uuid || dm_task_set_uuid(t, table->uuid)) &&
	       dm_task_add_target(t, 0, table->sectors ?: 1, table->target, table->params) &&
	       (type == DM_DEVICE_CREATE ? run_quietly(t) : dm_task_run(t));
}

static struct table linear(const char *below, uint64_t sectors, bool readonly)
{
	struct table table = { .sectors = sectors, .target = "linear", .readonly = readonly };

	snprintf(table.params, sizeof(table.params), "%s 0", below);
	return table;
}

bool valve_remove_later(const char *name)
{
	_cleanup_(task_free) struct dm_task *t = task_new(DM_DEVICE_REMOVE, name);

	return t && dm_task_deferred_remove(t) && run_quietly(t);
}

/* dom0 has mounted nothing of it, so there is no file system to freeze. */
static bool suspend(const char *name, const struct shown *s)
{
	_cleanup_(task_free) struct dm_task *t = task_new(DM_DEVICE_SUSPEND, name);

	return s->info.suspended || (t && dm_task_skip_lockfs(t) && dm_task_run(t));
}

static bool resume(const char *name, const struct shown *s)
{
	_cleanup_(task_free) struct dm_task *t = task_new(DM_DEVICE_RESUME, name);

	(void)s;
	return t && dm_task_skip_lockfs(t) && run_quietly(t);
}

/* The resume suspends it first, and then switches to the new table. */
static bool cut(const char *name, const struct shown *s)
{
	const struct table error = { .sectors = s->sectors,
				     .target = "error",
				     .readonly = s->info.read_only };

	if (!s->below[0] && !s->info.suspended)
		return true;
	return valve_put_table(DM_DEVICE_RELOAD, name, &error) && resume(name, s);
}

/* A zombie's blkback may keep it open for ever. */
static bool remove_valve(const char *name, const struct shown *s)
{
	_cleanup_(task_free) struct dm_task *rename = task_new(DM_DEVICE_RENAME, name);
	char dead[VALVE_NAME_MAX];

	snprintf(dead, sizeof(dead), "domus-dead-%u", s->info.minor);
	if (s->info.open_count &&
	    !(rename && dm_task_set_newname(rename, dead) && run_quietly(rename)))
		return false;
	return valve_remove_later(s->info.open_count ? dead : name);
}

static bool make_linear(const char *name, const struct shown *s, uint64_t sectors)
{
	struct table table = linear(s->below, sectors, s->info.read_only);

	return valve_put_table(DM_DEVICE_RELOAD, name, &table) && resume(name, s);
}

static bool make_plain(const char *name, const struct shown *s)
{
	return !s->is_origin || s->info.suspended || make_linear(name, s, s->sectors);
}

void valve_device(const struct shown *s, char ret[static DEVICE_MAX])
{
	snprintf(ret, DEVICE_MAX, "/dev/dm-%u", s->info.minor);
}

static bool forget(const char *name, const struct shown *s)
{
	char device[DEVICE_MAX];
	_cleanup_(fd_close) int fd = -1;

	(void)name;
	valve_device(s, device);
	fd = open(device, O_RDONLY | O_CLOEXEC);
	return fd >= 0 && ioctl(fd, BLKFLSBUF) == 0;
}

int real_valve_act(void *h, const char *name, enum valve_act act, struct err *ret_err)
{
	static const struct {
		const char *verb;
		bool (*run)(const char *name, const struct shown *s);
	} acts[VALVE_ACT_MAX] = {
		[VALVE_SUSPEND] = { "suspend", suspend },
		[VALVE_RESUME] = { "resume", resume },
		[VALVE_CUT] = { "cut off", cut },
		[VALVE_REMOVE] = { "remove", remove_valve },
		[VALVE_FORGET] = { "drop the cache of", forget },
		[VALVE_PLAIN] = { "reload", make_plain },
	};
	char acting[DM_NAME_SIZE];
	struct shown s;
	int r = act == VALVE_REMOVE ? valve_show(name, &s, ret_err)
				    : show_acting(name, acting, &s, ret_err);

	(void)h;
	if (r < 0 || !s.info.exists || acts[act].run(act == VALVE_REMOVE ? name : acting, &s))
		return r;
	r = valve_show(name, &s, ret_err); /* another run may have removed it meanwhile */
	return r < 0 || !s.info.exists ? r : valve_failed(name, acts[act].verb, ret_err);
}

int real_valves(void *h, valve_list *ret, struct err *ret_err)
{
	_cleanup_(task_free) struct dm_task *t = task_new(DM_DEVICE_LIST, NULL);
	struct dm_names *n = t && dm_task_run(t) ? dm_task_get_names(t) : NULL;
	struct id owner;
	int r = n ? 0 : err_set(ret_err, -EIO, "device-mapper does not answer; modprobe dm_mod");

	(void)h;
	for (; r == 0 && n && n->dev;
	     n = n->next ? (struct dm_names *)((char *)n + n->next) : NULL) {
		struct shown s = { 0 };
		struct valve v = { 0 };
		char acting[DM_NAME_SIZE];

		if (xen_valve_owner(n->name, &owner) && STRCPY(v.name, n->name) == 0)
			r = show_acting(n->name, acting, &s, ret_err);
		v.suspended = s.info.suspended;
		v.cut = !s.below[0];
		if (s.info.exists)
			vec_push(ret, v);
	}
	return r;
}

/* Another program may take the free device first. */
int loop_attach(const struct loop_config *config)
{
	_cleanup_(fd_close) int control = open("/dev/loop-control", O_RDWR | O_CLOEXEC);
	char path[32];

	for (int i = 0, error = EBUSY; control >= 0 && error == EBUSY && i < LOOP_TRIES; i++) {
		int fd;

		snprintf(path, sizeof(path), "/dev/loop%d", ioctl(control, LOOP_CTL_GET_FREE));
		fd = open(path, O_RDWR | O_CLOEXEC);
		if (fd < 0 || ioctl(fd, LOOP_CONFIGURE, config) == 0)
			return fd;
		error = errno;
		close(fd);
		errno = error;
	}
	return -1;
}

/* The loop device goes with the valve's table. Without direct I/O dom0 would cache what another node writes. */
static int open_loop(const char *path, bool readonly, struct err *ret_err)
{
	_cleanup_(fd_close) int file =
		open(path, (readonly ? O_RDONLY : O_RDWR) | O_DIRECT | O_CLOEXEC);
	struct loop_config config = { .fd = (uint32_t)file,
				      .block_size = SECTOR,
				      .info.lo_flags = LO_FLAGS_AUTOCLEAR | LO_FLAGS_DIRECT_IO |
						       (readonly ? LO_FLAGS_READ_ONLY : 0) };
	int fd = file < 0 ? -1 : loop_attach(&config);

	if (fd < 0)
		return err_set(ret_err, -EIO, "%s gets no loop device: %s", path, strerror(errno));
	if (ioctl(fd, LOOP_GET_STATUS64, &config.info) == 0 &&
	    config.info.lo_flags & LO_FLAGS_DIRECT_IO)
		return fd;
	close(fd);
	return err_set(ret_err, -EIO,
		       "%s: its file system has no direct I/O in blocks of 512 bytes", path);
}

static int open_below(const char *path, bool readonly, struct err *ret_err)
{
	struct stat st;
	int fd;

	if (stat(path, &st) == 0 && S_ISREG(st.st_mode))
		return open_loop(path, readonly, ret_err);
	fd = open(path, (readonly ? O_RDONLY : O_RDWR) | O_CLOEXEC);
	return fd >= 0 ? fd : err_set(ret_err, -EIO, "%s: %s", path, strerror(errno));
}

/* @uuid may be NULL. */
static int make(const char *name, const char *uuid, const char *path, bool readonly,
		struct err *ret_err)
{
	_cleanup_(fd_close) int fd = path ? open_below(path, readonly, ret_err) : -1;
	struct table table = { .target = "error", .readonly = readonly };
	uint64_t bytes = 0;
	char below[32];
	struct stat st;

	if (path && fd < 0)
		return fd;
	if (path) {
		if (fstat(fd, &st) < 0 || ioctl(fd, BLKGETSIZE64, &bytes) < 0)
			return err_set(ret_err, -EIO, "%s is no block device", path);
		snprintf(below, sizeof(below), "%u:%u", major(st.st_rdev), minor(st.st_rdev));
		table = linear(below, bytes / SECTOR, readonly);
	}
	table.uuid = uuid;
	return valve_put_table(DM_DEVICE_CREATE, name, &table)
		       ? 0
		       : valve_failed(name, "create", ret_err);
}

/* One that an interrupted removal has cut is made anew. */
int real_valve_open(void *h, const char *name, const char *path, bool readonly,
		    char ret_device[static DEVICE_MAX], struct err *ret_err)
{
	struct shown s;
	int r = valve_show(name, &s, ret_err);

	if (r == 0 && s.info.exists && path && !s.below[0])
		r = real_valve_act(h, name, VALVE_REMOVE, ret_err) ?: valve_show(name, &s, ret_err);
	if (r == 0 && !s.info.exists)
		r = make(name, NULL, path, readonly, ret_err) ?: valve_show(name, &s, ret_err);
	valve_device(&s, ret_device);
	return r;
}

int real_valve_borrow(void *h, const char *name, const char *path, struct err *ret_err)
{
	char uuid[sizeof(BORROWED) + VALVE_NAME_MAX];
	struct shown s;
	int r = valve_show(name, &s, ret_err);

	(void)h;
	snprintf(uuid, sizeof(uuid), BORROWED "%s", name);
	return r < 0 || s.info.exists ? r : make(name, uuid, path, true, ret_err);
}

int real_valve_grow(void *h, const char *name, uint64_t bytes, struct err *ret_err)
{
	_cleanup_(fd_close) int loop = -1;
	char path[48], *after_major;
	struct shown s;
	int r = valve_show(name, &s, ret_err);

	(void)h;
	if (r < 0 || !s.below[0])
		return r ?: valve_failed(name, "find", ret_err);
	if (strtoul(s.below, &after_major, 10) == LOOP_MAJOR) {
		snprintf(path, sizeof(path), "/dev/block/%s", s.below);
		loop = open(path, O_RDONLY | O_CLOEXEC);
		ioctl(loop, LOOP_SET_CAPACITY);
	}
	return make_linear(name, &s, bytes / SECTOR) ? 0 : valve_failed(name, "grow", ret_err);
}
