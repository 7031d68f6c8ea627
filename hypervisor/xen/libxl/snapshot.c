/* SPDX-License-Identifier: Apache-2.0
 * Snapshots of valves, by dm-snapshot. The old data go to a file without a name on this host's disk.
 * If that is full, the snapshot breaks and the guest goes on. */
#include "valve.h"

#include <fcntl.h>
#include <linux/loop.h>
#include <stdio.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>

#define SCRATCH_DIR   "/var/tmp"
#define SCRATCH_SHARE 4   /* a backup reserves at most a quarter of its free space */
#define CHUNK_SECTORS 128 /* 64 KiB: each costs dom0 about 32 bytes */
#define CHUNK_BYTES   ((uint64_t)CHUNK_SECTORS * SECTOR)

struct part {
	struct shown valve;
	int scratch; /* a loop device, or -1 */
};

/* The space is reserved, since a write that fails later would not be told to the snapshot. */
static int open_scratch(uint64_t bytes, struct err *ret_err)
{
	_cleanup_(fd_close) int file = open(SCRATCH_DIR, O_TMPFILE | O_RDWR | O_CLOEXEC, 0600);
	const struct loop_config config = { .fd = (uint32_t)file,
					    .block_size = SECTOR,
					    .info.lo_flags =
						    LO_FLAGS_AUTOCLEAR | LO_FLAGS_DIRECT_IO };
	int fd = file < 0 || fallocate(file, 0, 0, (off_t)bytes) < 0 ? -1 : loop_attach(&config);

	return fd >= 0 ? fd
		       : err_set(ret_err, -EIO, "cannot reserve %llu MiB in " SCRATCH_DIR ": %s",
				 (unsigned long long)bytes >> 20, strerror(errno));
}

static int prepare(const struct snapshot *v, struct part *parts, size_t n, struct err *ret_err)
{
	struct statvfs fs = { 0 };
	double total = 0, room;

	for (size_t i = 0; i < n; i++) {
		if (valve_show(v[i].valve, &parts[i].valve, ret_err) < 0 ||
		    !parts[i].valve.below[0])
			return valve_failed(v[i].valve, "find", ret_err);
		total +=
			parts[i].valve.info.read_only ? 0 : (double)parts[i].valve.sectors * SECTOR;
	}
	statvfs(SCRATCH_DIR, &fs);
	room = (double)fs.f_bavail * (double)fs.f_frsize / SCRATCH_SHARE;
	for (size_t i = 0; i < n; i++) {
		double share =
			(double)parts[i].valve.sectors * SECTOR * (total > room ? room / total : 1);

		if (parts[i].valve.info.read_only)
			continue;
		parts[i].scratch =
			open_scratch(((uint64_t)share / CHUNK_BYTES + 2) * CHUNK_BYTES, ret_err);
		if (parts[i].scratch < 0)
			return parts[i].scratch;
	}
	return 0;
}

static int open_shown(const struct shown *s)
{
	char device[DEVICE_MAX];

	valve_device(s, device);
	return open(device, O_RDONLY | O_CLOEXEC);
}

/* What nobody writes is its own snapshot. */
static int take(struct snapshot *one, const struct part *part, struct err *ret_err)
{
	const struct shown *valve = &part->valve;
	struct table copy = { .sectors = valve->sectors, .target = "snapshot" };
	struct table origin = { .sectors = valve->sectors, .target = "snapshot-origin" };
	char name[DM_NAME_SIZE];
	struct stat loop = { 0 };
	struct shown made;

	if (valve->info.read_only) {
		one->fd = open_shown(valve);
		return one->fd < 0 ? valve_failed(one->valve, "open", ret_err) : 0;
	}
	fstat(part->scratch, &loop);
	snprintf(name, sizeof(name), "%s" SNAPSHOT_SUFFIX, one->valve);
	snprintf(copy.params, sizeof(copy.params), "%s %u:%u N %d", valve->below,
		 major(loop.st_rdev), minor(loop.st_rdev), CHUNK_SECTORS);
	STRCPY(origin.params, valve->below);
	if (valve_put_table(DM_DEVICE_CREATE, name, &copy) && valve_show(name, &made, NULL) == 0)
		one->fd = open_shown(&made);
	if (valve_remove_later(name) && one->fd >= 0 &&
	    valve_put_table(DM_DEVICE_RELOAD, one->valve, &origin))
		return 0;
	return valve_failed(one->valve, "take a snapshot of", ret_err);
}

int real_snapshots(void *h, struct snapshot *v, size_t n, struct err *ret_err)
{
	struct part parts[SPEC_DRIVES_MAX];
	int r;

	for (size_t i = 0; i < n; i++)
		v[i].fd = parts[i].scratch = -1;
	r = prepare(v, parts, n, ret_err);
	for (size_t i = 0; r == 0 && i < n; i++)
		r = real_valve_act(h, v[i].valve, VALVE_SUSPEND, ret_err);
	for (size_t i = 0; r == 0 && i < n; i++)
		r = take(&v[i], &parts[i], ret_err);
	for (size_t i = 0; i < n; i++) {
		fd_close(&parts[i].scratch);
		if (r < 0)
			fd_close(&v[i].fd);
	}
	return r;
}
