/* SPDX-License-Identifier: Apache-2.0
 * Valves, by libdevmapper: one linear table over a block device, or over a file's loop device. */
#include "real.h"

#include <fcntl.h>
#include <libdevmapper.h>
#include <linux/fs.h>
#include <linux/loop.h>
#include <linux/major.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#define SECTOR     512
#define LOOP_TRIES 20

/* What the kernel has of a valve. */
struct shown {
	struct dm_info info;
	uint64_t sectors;
	char below[32]; /* MAJOR:MINOR; "": it is cut */
};

struct table {
	uint64_t sectors;
	const char *below; /* NULL: the target error */
	bool readonly;
};

static void task_free(struct dm_task **t)
{
	if (*t)
		dm_task_destroy(*t);
}

static void fd_close(const int *fd)
{
	if (*fd >= 0)
		close(*fd);
}

static int failed(const char *name, const char *what, struct err *ret_err)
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

static int show(const char *name, struct shown *ret, struct err *ret_err)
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
		return t && dm_task_get_errno(t) == ENXIO ? 0 : failed(name, "show", ret_err);
	dm_get_next_target(t, NULL, &start, &ret->sectors, &type, &params);
	if (type && strcmp(type, "error") != 0)
		snprintf(ret->below, sizeof(ret->below), "%.*s", (int)strcspn(params, " "), params);
	return 0;
}

static bool put_table(int type, const char *name, const struct table *table)
{
	_cleanup_(task_free) struct dm_task *t = task_new(type, name);
	char params[48];

	snprintf(params, sizeof(params), "%s 0", table->below ?: "");
	return t && (!table->readonly || dm_task_set_ro(t)) &&
	       dm_task_add_target(t, 0, table->sectors ?: 1, table->below ? "linear" : "error",
				  table->below ? params : "") &&
	       (type == DM_DEVICE_CREATE ? run_quietly(t) : dm_task_run(t));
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
	const struct table error = { s->sectors, NULL, s->info.read_only };

	if (!s->below[0] && !s->info.suspended)
		return true;
	return put_table(DM_DEVICE_RELOAD, name, &error) && resume(name, s);
}

/* A zombie's blkback may keep it open for ever. */
static bool remove_valve(const char *name, const struct shown *s)
{
	_cleanup_(task_free) struct dm_task *rename = task_new(DM_DEVICE_RENAME, name);
	_cleanup_(task_free) struct dm_task *t = NULL;
	char dead[VALVE_NAME_MAX];

	snprintf(dead, sizeof(dead), "domus-dead-%u", s->info.minor);
	if (s->info.open_count &&
	    !(rename && dm_task_set_newname(rename, dead) && run_quietly(rename)))
		return false;
	t = task_new(DM_DEVICE_REMOVE, s->info.open_count ? dead : name);
	return t && dm_task_deferred_remove(t) && run_quietly(t);
}

static void name_device(const struct shown *s, char ret[static DEVICE_MAX])
{
	snprintf(ret, DEVICE_MAX, "/dev/dm-%u", s->info.minor);
}

static bool forget(const char *name, const struct shown *s)
{
	char device[DEVICE_MAX];
	_cleanup_(fd_close) int fd = -1;

	(void)name;
	name_device(s, device);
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
	};
	struct shown s;
	int r = show(name, &s, ret_err);

	(void)h;
	if (r < 0 || !s.info.exists || acts[act].run(name, &s))
		return r;
	r = show(name, &s, ret_err); /* another run may have removed it meanwhile */
	return r < 0 || !s.info.exists ? r : failed(name, acts[act].verb, ret_err);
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

		if (xen_valve_owner(n->name, &owner) && STRCPY(v.name, n->name) == 0)
			r = show(n->name, &s, ret_err);
		v.suspended = s.info.suspended;
		v.cut = !s.below[0];
		if (s.info.exists)
			vec_push(ret, v);
	}
	return r;
}

/* Another program may take the free device first. */
static int attach_loop(const struct loop_config *config)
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
	int fd = file < 0 ? -1 : attach_loop(&config);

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

static int make(const char *name, const char *path, bool readonly, struct err *ret_err)
{
	_cleanup_(fd_close) int fd = path ? open_below(path, readonly, ret_err) : -1;
	struct table table = { .readonly = readonly };
	uint64_t bytes = 0;
	char below[32];
	struct stat st;

	if (path && fd < 0)
		return fd;
	if (path) {
		if (fstat(fd, &st) < 0 || ioctl(fd, BLKGETSIZE64, &bytes) < 0)
			return err_set(ret_err, -EIO, "%s is no block device", path);
		snprintf(below, sizeof(below), "%u:%u", major(st.st_rdev), minor(st.st_rdev));
		table.below = below;
		table.sectors = bytes / SECTOR;
	}
	return put_table(DM_DEVICE_CREATE, name, &table) ? 0 : failed(name, "create", ret_err);
}

/* One that an interrupted removal has cut is made anew. */
int real_valve_open(void *h, const char *name, const char *path, bool readonly,
		    char ret_device[static DEVICE_MAX], struct err *ret_err)
{
	struct shown s;
	int r = show(name, &s, ret_err);

	if (r == 0 && s.info.exists && path && !s.below[0])
		r = real_valve_act(h, name, VALVE_REMOVE, ret_err) ?: show(name, &s, ret_err);
	if (r == 0 && !s.info.exists)
		r = make(name, path, readonly, ret_err) ?: show(name, &s, ret_err);
	name_device(&s, ret_device);
	return r;
}

int real_valve_grow(void *h, const char *name, uint64_t bytes, struct err *ret_err)
{
	_cleanup_(fd_close) int loop = -1;
	char path[48], *after_major;
	struct shown s;
	int r = show(name, &s, ret_err);

	(void)h;
	if (r < 0 || !s.below[0])
		return r ?: failed(name, "find", ret_err);
	if (strtoul(s.below, &after_major, 10) == LOOP_MAJOR) {
		snprintf(path, sizeof(path), "/dev/block/%s", s.below);
		loop = open(path, O_RDONLY | O_CLOEXEC);
		ioctl(loop, LOOP_SET_CAPACITY);
	}
	if (put_table(DM_DEVICE_RELOAD, name,
		      &(struct table){ bytes / SECTOR, s.below, s.info.read_only }) &&
	    resume(name, &s))
		return 0;
	return failed(name, "grow", ret_err);
}
