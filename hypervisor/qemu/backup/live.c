/* SPDX-License-Identifier: Apache-2.0
 * The disks of a running guest. While they are copied, each has these nodes:
 *
 *	device -> top -> filter -> disk        the filter copies old data to the file before the guest overwrites them
 *	   job -> view ----^  `--> file        the job copies the view, which is the disk as it was, to the same file
 *
 * One blockdev-reopen, which QEMU carries out as a transaction, puts the filters below all tops: that is the backup's moment.
 *
 * Invariant: the bitmap "backup-ID" holds all that has changed since the moment of backup ID. It is made before that moment and is
 * never cleared, so no failure can make it wrong. */
#include "worker.h"

#include "qemu/machine/qemu_argv.h"
#include "qemu/machine/qemu_parts.h"
#include "backup/backups.h"

#define OURS          "keep-"
#define BITMAP        "backup-"
#define BITMAPS_MAX   4           /* of a disk: one for each place */
#define WRITE_WAITS_S 4           /* QEMU 7.2 keeps it as nanoseconds in 32 bits */
#define SPEED_MIN     (256 << 10) /* bytes a second, at which a job still moves within STALL_S */
#define LOOK_MS       200         /* an event ends the wait earlier */
#define CLUSTER       65536

#define NODE(kind, disk) FMT("%s%u", kind, (unsigned)jsonr_u64(disk, "slot"))
#define NEW_BITMAP(k)    FMT(BITMAP "%s", jsonr_str((k)->manifest, "id"))

static const char *behind(const char *text, const char *prefix)
{
	return strncmp(text, prefix, strlen(prefix)) ? NULL : text + strlen(prefix);
}

static json_t *ask_nodes(struct keep *k)
{
	return monitor_ask(k, "query-named-block-nodes", "{s:b}", "flat", 1);
}

static struct words disk_node(const json_t *disk)
{
	struct spec_disk drive = { .at.slot = (uint32_t)jsonr_u64(disk, "slot") };
	char name[32];

	STRCPY(drive.pool, jsonr_str(disk, "pool"));
	STRCPY(drive.volume, jsonr_str(disk, "volume"));
	return keep_words("%s", qemu_node_name(&drive, name));
}

/* swtpm writes the TPM's state past QEMU: neither a bitmap nor a filter sees that. */
static bool is_tpm(const json_t *disk)
{
	return jsonr_u64(disk, "slot") == SPEC_SLOT_TPM;
}

static bool is_written(const json_t *disk)
{
	return !is_tpm(disk) && !HAS(disk, "readonly");
}

bool live_look(struct keep *k)
{
	json_auto_t *nodes = ask_nodes(k);

	each_disk(disk, k) {
		const json_t *node = shelf_find(nodes, "node-name", disk_node(disk).text);
		json_t *since = json_object();

		json_object_set_new(disk, "since", since);
		json_object_set(disk, "allocated",
				json_object_get(jsonr_object(node, "image"), "actual-size"));
		if (json_object_set(disk, "size",
				    json_object_get(jsonr_object(node, "image"), "virtual-size")) <
		    0)
			return keep_fail(k, "QEMU does not have %s", jsonr_str(disk, "name"));
		each_of(bitmap, json_object_get(node, "dirty-bitmaps"))
			json_object_set(since, behind(jsonr_str(bitmap, "name"), BITMAP),
					json_object_get(bitmap, "recording"));
	}
	return true;
}

/* The flash chip has a top of its own. */
static json_t *top_options(uint64_t slot, const char *below)
{
	if (slot == SPEC_SLOT_VARS)
		return json_pack("{s:s, s:s, s:s, s:i}", "driver", "raw", "node-name", "uefi-vars",
				 "file", below, "size", atoi(QEMU_VARS_BYTES));
	return json_pack("{s:s, s:s, s:s, s:s}", "driver", "raw", "node-name",
			 FMT(OURS "top%u", (unsigned)slot), "file", below, "discard", "unmap");
}

static bool attach(struct keep *k, const char *device, const char *node)
{
	return QMP(k, "qom-set", "{s:s, s:s, s:s}", "path", device, "property", "drive", "value",
		   node);
}

static bool add_bitmap(struct keep *k, const char *node, const char *name)
{
	return QMP(k, "block-dirty-bitmap-add", "{s:s, s:s, s:i}", "node", node, "name", name,
		   "granularity", CLUSTER);
}

static bool add_file(struct keep *k, json_t *disk, const char *node)
{
	int socket = server_start(k, disk);

	return socket >= 0 && monitor_give(k, node, socket) &&
	       QMP(k, "blockdev-add", "{s:s, s:s, s:{s:s, s:s}}", "driver", "nbd", "node-name",
		   node, "server", "type", "fd", "str", node);
}

static bool prepare(struct keep *k, json_t *disk, json_t *tops)
{
	uint64_t slot = jsonr_u64(disk, "slot");

	if (!add_file(k, disk, NODE(OURS "file", disk)) ||
	    (!is_tpm(disk) && !HAS(disk, "medium") &&
	     !add_bitmap(k, NODE("disk", disk), NEW_BITMAP(k))))
		return false;
	if (!is_written(disk))
		return QMP(k, "blockdev-add", "{s:s, s:s, s:s, s:b}", "driver", "raw", "node-name",
			   NODE(OURS "view", disk), "file", disk_node(disk).text, "read-only", 1);
	if (slot != SPEC_SLOT_VARS &&
	    !(QMP(k, "blockdev-add", "o", top_options(slot, NODE("disk", disk))) &&
	      attach(k, NODE("/machine/peripheral/vdisk", disk), NODE(OURS "top", disk))))
		return false;
	json_array_append_new(tops, top_options(slot, NODE(OURS "filter", disk)));
	return QMP(k, "blockdev-add", "{s:s, s:s, s:s, s:s, s:s, s:s, s:i}", "driver",
		   "copy-before-write", "node-name", NODE(OURS "filter", disk), "file",
		   NODE("disk", disk), "target", NODE(OURS "file", disk), "discard", "unmap",
		   "on-cbw-error", "break-snapshot", "cbw-timeout", WRITE_WAITS_S);
}

static bool take_moment(struct keep *k, json_t *tops)
{
	bool frozen = guest_freeze(k),
	     taken = !json_array_size(tops) || QMP(k, "blockdev-reopen", "{s:O}", "options", tops);

	json_object_set_new(k->manifest, "frozen", json_boolean(frozen));
	if (!guest_thaw(k) && frozen)
		return keep_fail(k, THAW_UNCONFIRMED);
	return taken;
}

/* Bytes a second; 0: no limit. The disks are copied side by side, and share the limit by their sizes. */
static json_int_t speed_of(const struct keep *k, const json_t *disk)
{
	double limit = (double)(jsonr_u64(k->order, "mib_per_s") << 20), total = 1, share;

	each_disk(one, k)
		total += (double)jsonr_u64(one, "size");
	share = limit * (double)jsonr_u64(disk, "size") / total;
	return limit > 0 && share < SPEED_MIN ? SPEED_MIN : (json_int_t)share;
}

/* Few requests at a time leave the guest its share of the disk. */
static bool add_job(struct keep *k, const json_t *disk, json_t *actions)
{
	struct words view = keep_words("%s", NODE(OURS "view", disk));
	json_t *job =
		json_pack("{s:s, s:s, s:s, s:s, s:b, s:{s:i}}", "job-id", NODE(OURS "job", disk),
			  "device", view.text, "target", NODE(OURS "file", disk), "sync", "full",
			  "auto-dismiss", 0, "x-perf", "max-workers", 4);

	json_object_set_new(job, "speed", json_integer(speed_of(k, disk)));
	json_array_append_new(actions,
			      json_pack("{s:s, s:o}", "type", "blockdev-backup", "data", job));
	if (is_written(disk) &&
	    !QMP(k, "blockdev-add", "{s:s, s:s, s:s}", "driver", "snapshot-access", "node-name",
		 view.text, "file", NODE(OURS "filter", disk)))
		return false;
	if (!HAS(disk, "bitmap"))
		return true;
	json_object_update_new(job,
			       json_pack("{s:s, s:s}", "sync", "incremental", "bitmap", "changes"));
	return add_bitmap(k, view.text, "changes") &&
	       QMP(k, "block-dirty-bitmap-merge", "{s:s, s:s, s:[{s:s, s:s+}]}", "node", view.text,
		   "target", "changes", "bitmaps", "node", NODE("disk", disk), "name", BITMAP,
		   jsonr_str(k->manifest, "parent"));
}

/* Returns how many of our jobs go on, or -1. A view that the filter has given up refuses to be read. */
static int look_at_jobs(struct keep *k, uint64_t *done)
{
	json_auto_t *jobs = monitor_ask(k, "query-jobs", "{}");
	int running = 0;

	each_disk(disk, k) {
		const json_t *job = shelf_find(jobs, "id", NODE(OURS "job", disk));
		const char *error = job ? jsonr_str(job, "error") : "its job is gone";

		if (*error) {
			keep_fail(k, "cannot copy %s: %s", jsonr_str(disk, "name"),
				  strcmp(error, strerror(EACCES))
					  ? error
					  : "the repository failed, or was too "
					    "slow for the guest's writes");
			return -1;
		}
		running += strcmp(jsonr_str(job, "status"), "concluded") != 0;
		*done += jsonr_u64(job, "current-progress");
	}
	return running;
}

static bool await_jobs(struct keep *k)
{
	uint64_t before = 0;

	for (int64_t moved = keep_now_ms(); keep_now_ms() - moved < STALL_S * 1000;) {
		uint64_t done = 0;
		int running = look_at_jobs(k, &done);

		if (running <= 0 || keep_wait(k, k->monitor, LOOK_MS) < 0)
			return !running;
		if (done > before)
			moved = keep_now_ms();
		before = done;
	}
	return keep_fail(k, "the place has taken nothing for %d s", STALL_S);
}

bool live_copy(struct keep *k)
{
	json_auto_t *tops = json_array(), *actions = json_array();
	bool good = true;

	each_disk(disk, k)
		good = good && prepare(k, disk, tops);
	good = good && take_moment(k, tops);
	each_disk(disk, k)
		good = good && add_job(k, disk, actions);
	return good && QMP(k, "transaction", "{s:O}", "actions", actions) && await_jobs(k);
}

/* A job may end between the look and the order, so a refusal is no failure. */
static bool end_jobs(struct keep *k)
{
	for (int64_t until = keep_now_ms() + STALL_S * 1000; keep_now_ms() < until;
	     keep_wait(k, -1, 1)) {
		json_auto_t *jobs = monitor_ask(k, "query-jobs", "{}");
		struct err before = k->err;
		bool any = false;

		each_of(job, jobs)
			if (behind(jsonr_str(job, "id"), OURS)) {
				any = true;
				QMP(k,
				    strcmp(jsonr_str(job, "status"), "concluded") ? "job-cancel"
										  : "job-dismiss",
				    "{s:s}", "id", jsonr_str(job, "id"));
			}
		k->err = before;
		if (!any)
			return jobs;
	}
	return keep_fail(k, "QEMU does not end the jobs of a backup");
}

static void delete_nodes(struct keep *k, json_t *nodes, const char *kind)
{
	each_of(node, nodes)
		if (behind(jsonr_str(node, "node-name"), kind))
			QMP(k, "blockdev-del", "{s:s}", "node-name", jsonr_str(node, "node-name"));
}

bool live_sweep(struct keep *k)
{
	json_auto_t *nodes = NULL, *devices = NULL;
	const char *slot;

	guest_thaw(k);
	if (!end_jobs(k))
		return false;
	nodes = ask_nodes(k);
	devices = monitor_ask(k, "query-block", "{}");
	delete_nodes(k, nodes, OURS "view");
	each_of(node, nodes)
		if ((slot = behind(jsonr_str(node, "node-name"), OURS "filter")))
			QMP(k, "blockdev-reopen", "{s:[o]}", "options",
			    top_options(strtoul(slot, NULL, 10), FMT("disk%s", slot)));
	delete_nodes(k, nodes, OURS "filter");
	each_of(device, devices)
		if ((slot = behind(jsonr_str(jsonr_object(device, "inserted"), "node-name"),
				   OURS "top")))
			attach(k, FMT("/machine/peripheral/vdisk%s", slot), FMT("disk%s", slot));
	delete_nodes(k, nodes, OURS "top");
	delete_nodes(k, nodes, OURS "file");
	return !k->err.code;
}

/* Ids sort by their time. */
static bool is_spent(const struct keep *k, json_t *bitmaps, const char *name, bool made)
{
	size_t newer = 0;

	if (!made)
		return !strcmp(name, NEW_BITMAP(k));
	each_of(other, bitmaps)
		newer += strcmp(jsonr_str(other, "name"), name) > 0;
	return newer >= BITMAPS_MAX ||
	       !strcmp(name, FMT(BITMAP "%s", jsonr_str(k->manifest, "parent")));
}

void live_settle_bitmaps(struct keep *k, bool made)
{
	json_auto_t *nodes = ask_nodes(k);

	each_of(node, nodes) {
		json_t *bitmaps = json_object_get(node, "dirty-bitmaps");

		each_of(b, bitmaps)
			if (behind(jsonr_str(b, "name"), BITMAP) &&
			    is_spent(k, bitmaps, jsonr_str(b, "name"), made))
				QMP(k, "block-dirty-bitmap-remove", "{s:s, s:s}", "node",
				    jsonr_str(node, "node-name"), "name", jsonr_str(b, "name"));
	}
}
