/* SPDX-License-Identifier: Apache-2.0
 * One backup from its beginning to its end. */
#include "worker.h"

#include "base/net_disk.h"
#include "qemu/machine/qemu_parts.h"
#include "backup/backups.h"

#include <fcntl.h>
#include <time.h>

static void begin_manifest(struct keep *k)
{
	json_auto_t *id = NULL;
	struct timespec now;
	char second[32];

	clock_gettime(CLOCK_REALTIME, &now);
	strftime(second, sizeof(second), "%Y%m%d-%H%M%S", gmtime(&now.tv_sec));
	id = json_sprintf("%s-%03ld", second, now.tv_nsec / 1000000);
	k->manifest = json_pack("{s:i, s:O, s:O, s:n, s:b, s:I}", "version", SHELF_VERSION, "id",
				id, "full", id, "parent", "frozen", 0, "time_us",
				(json_int_t)now.tv_sec * 1000000 + now.tv_nsec / 1000);
	json_object_update(k->manifest, json_object_get(k->order, "manifest"));
	json_object_set_new(k->manifest, "definition",
			    json_loads(jsonr_str(k->order, "definition"), 0, NULL));
}

/* The arguments by which qemu-img opens a disk. @secret stays empty if it needs none. */
static void describe(const struct keep *k, const json_t *disk, struct buf *source,
		     struct buf *secret)
{
	struct net_disk net;

	buf_printf(source, "driver=%s,", jsonr_str(disk, "format"));
	if (net_disk_in(jsonr_str(disk, "path"), &net)) {
		net_disk_options(&net, "secret", source);
		net_disk_object(&net, "secret", secret);
	} else {
		if (HAS(k->order, "stale_locks"))
			buf_str(source, "file.locking=off,");
		buf_str(source, "file.filename=");
		qemu_put_value(source, jsonr_str(disk, "path"));
	}
}

/* A device or a server's disk may be larger than the ledger knows. A warning may precede the answer. */
static bool measure(struct keep *k, json_t *disk)
{
	_cleanup_(buf_free) struct buf source = { 0 }, secret = { 0 };
	json_auto_t *answer = NULL;
	struct words output;

	describe(k, disk, &source, &secret);
	if (!RUN(k, &output, "qemu-img", "measure", "-O", "raw", "--output=json", "--image-opts",
		 buf_cstr(&source), secret.len ? "--object" : NULL, buf_cstr(&secret)))
		return false;
	answer = json_loads(strchrnul(output.text, '{'), JSON_DISABLE_EOF_CHECK, NULL);
	return json_object_set(disk, "size", json_object_get(answer, "fully-allocated")) == 0 ||
	       keep_fail(k, "qemu-img does not tell the size of %s", jsonr_str(disk, "name"));
}

static bool convert(struct keep *k, json_t *disk)
{
	_cleanup_(buf_free) struct buf source = { 0 }, secret = { 0 };
	int socket = server_start(k, disk);
	bool good;

	describe(k, disk, &source, &secret);
	good = socket >= 0 && fcntl(socket, F_SETFD, 0) == 0 &&
	       RUN(k, NULL, "qemu-img", "convert", "-n", "--target-is-zero", "-r",
		   FMT("%uM", (unsigned)jsonr_u64(k->order, "mib_per_s")), "--image-opts",
		   buf_cstr(&source), "--target-image-opts",
		   FMT("driver=nbd,server.type=fd,server.str=%d", socket),
		   secret.len ? "--object" : NULL, buf_cstr(&secret));
	return servers_end(k, good);
}

/* A snapshot that overflows fails every later read, but one that is under way may return newer data. */
static bool read_again(struct keep *k)
{
	each_disk(disk, k) {
		int fd = open(jsonr_str(disk, "path"), O_RDONLY | O_CLOEXEC);
		char byte;

		if (posix_fadvise(fd, 0, 0, POSIX_FADV_DONTNEED) != 0 || read(fd, &byte, 1) != 1)
			return keep_fail(k, "%s", jsonr_str(k->order, "if_unreadable"));
	}
	return true;
}

static bool copy_stopped(struct keep *k)
{
	struct err first;
	bool good = true;

	each_disk(disk, k)
		good = good && measure(k, disk);
	good = good && keep_apart(k, place_prepare);
	each_disk(disk, k)
		good = good && convert(k, disk);
	if (!*jsonr_str(k->order, "if_unreadable") || keep_wait(k, -1, 1) < 0)
		return good && !k->err.code;
	first = k->err;
	k->err.code = 0;
	if (!keep_apart(k, read_again))
		return false;
	k->err = first;
	return good;
}

static bool copy_running(struct keep *k)
{
	bool good;

	k->cleans = true;
	if (!monitor_open(k) || !live_sweep(k))
		return false;
	k->cleans = false;
	good = live_look(k) && keep_apart(k, place_prepare) && live_copy(k);
	servers_cut(k);
	k->cleans = true;
	good = live_sweep(k) && good;
	k->cleans = false;
	return servers_end(k, good);
}

/* The id, and in a second line what retention has done. Its failure does not fail the backup. */
static void print_result(struct keep *k)
{
	k->cleans = false;
	k->err = (struct err){ 0 };
	printf("%s\n", jsonr_str(k->manifest, "id"));
	fflush(stdout);
	if (HAS(k->manifest, "scheduled") && !keep_apart(k, place_prune))
		printf("retention failed: %s", k->err.text);
	else
		fputs(jsonr_str(k->manifest, "pruned"), stdout);
}

bool keep_backup(struct keep *k)
{
	bool runs = *jsonr_str(k->order, "stem"), made;

	begin_manifest(k);
	if (!json_array_size(json_object_get(k->manifest, "disks")))
		return keep_fail(k, "the guest has no disk of its own");
	made = (runs ? copy_running(k) : copy_stopped(k)) && keep_apart(k, place_commit);
	k->cleans = true;
	if (runs)
		live_settle_bitmaps(k, made);
	if (!made)
		keep_apart(k, place_sweep);
	else
		print_result(k);
	return made;
}
