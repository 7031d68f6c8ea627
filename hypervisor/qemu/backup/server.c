/* SPDX-License-Identifier: Apache-2.0
 * A child writes each disk's files, and QEMU gets only a socket. Nobody can take back a write to a
 * directory that hangs, but a socket can be cut. */
#include "worker.h"

#include "backup/backups.h"
#include "backup/file_sums.h"
#include "backup_writer/nbd_sink.h"
#include "backup_writer/writeback.h"

#include <fcntl.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/param.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>

static int read_log(const char *path, struct block_sums *sums,
		    int (*how)(struct block_sums *, FILE *))
{
	FILE *log = fopen(path, "re");
	int r = log ? how(sums, log) : -errno;

	if (log)
		fclose(log);
	return r;
}

/* A bitmap needs no checksums, and its parent may have none. */
static int load_sums(const struct keep *k, const json_t *disk, const struct disk_writer_options *o)
{
	int r = 0;

	if (o->source == DISK_CHANGED_BLOCKS)
		read_log(place_sums(k, jsonr_str(k->manifest, "parent"), disk).text, o->sums,
			 block_sums_read_key);
	each_of(id, json_object_get(disk, "compare"))
		r = r
			    ?: read_log(place_sums(k, json_string_value(id), disk).text, o->sums,
					block_sums_replay);
	return r;
}

static enum disk_source source_of(const struct keep *k, const json_t *disk)
{
	if (!*jsonr_str(k->order, "stem"))
		return DISK_EXTENTS;
	return HAS(disk, "bitmap") ? DISK_CHANGED_BLOCKS : DISK_ALL_BLOCKS;
}

/* What follows the writes to a disk's file. */
struct followers {
	struct file_hasher *hasher;
	struct writeback *writeback;
};

static void followers_clear(struct followers *f)
{
	file_hasher_freep(&f->hasher);
	writeback_freep(&f->writeback);
}

static int wrote(void *followers, uint64_t at, size_t len)
{
	struct followers *f = followers;

	file_hasher_wrote(f->hasher, at, len);
	return writeback_advance(f->writeback, at + len);
}

static int finish_file(struct followers *f, json_t *ret)
{
	struct file_sums sums;
	int r = file_hasher_finish(f->hasher, &sums) ?: writeback_finish(f->writeback);

	return r
		       ?: json_object_update_new(ret, json_pack("{s:I, s:s, s:s}", "file_bytes",
								(json_int_t)sums.bytes, "sha256",
								sums.sha256, "gmac", sums.gmac));
}

/* NFS reports a failed write at the close. @ret gets the file's keys of the manifest. */
static int write_files(const struct keep *k, const json_t *disk, struct disk_writer_options *o,
		       int socket, json_t *ret)
{
	_cleanup_(followers_clear) struct followers f = { 0 };
	struct disk_writer *w;
	int r;

	o->file.fd = open(place_file(k, disk, ".qcow2").text, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC,
			  0600);
	if (o->file.fd < 0 || !(o->log = fopen(place_file(k, disk, SHELF_SUMS).text, "wxe")))
		return -errno;
	f.hasher =
		file_hasher_start(o->file.fd, FILE_SUMS_SHA256 | FILE_SUMS_GMAC | FILE_SUMS_SYNC);
	f.writeback = writeback_start(o->file.fd);
	o->file.ctx = &f;
	w = disk_writer_new(o);
	r = nbd_sink_serve(socket, w, o->file.size) ?: disk_writer_finish(w);
	disk_writer_free(w);
	r = r ?: finish_file(&f, ret);
	if (r == 0 && (fclose(o->log) || close(o->file.fd) < 0))
		return -errno;
	return r;
}

/* Some of what a file has allocated is zeroes, or metadata. A device tells nothing. */
static uint64_t guess_data_bytes(const json_t *disk)
{
	uint64_t allocated = jsonr_u64(disk, "allocated");
	struct stat st;

	if (!allocated && stat(jsonr_str(disk, "path"), &st) == 0)
		allocated = (uint64_t)st.st_blocks * DEV_BSIZE;
	return HAS(disk, "changes") ? 0 : MIN(allocated, jsonr_u64(disk, "size")) / 8 * 7;
}

static int serve(const struct keep *k, const json_t *disk, int socket, json_t *ret)
{
	struct words backing = keep_words("../%s/%s.qcow2", jsonr_str(k->manifest, "parent"),
					  jsonr_str(disk, "name"));
	struct disk_writer_options o = {
		.file.size = jsonr_u64(disk, "size"),
		.file.backing = HAS(disk, "changes") ? backing.text : NULL,
		.file.compress = HAS(k->manifest, "compressed"),
		.file.least_bytes = guess_data_bytes(disk),
		.file.wrote = wrote,
		.source = source_of(k, disk),
	};

	if (o.file.size > QCOW2_SIZE_MAX)
		return -EFBIG;
	o.sums = block_sums_new(howmany(o.file.size, QCOW2_BLOCK));
	return o.sums ? load_sums(k, disk, &o) ?: write_files(k, disk, &o, socket, ret) : -ENOMEM;
}

/* Its words are why it has failed, or else the file's keys of the manifest. */
static void run_child(const struct keep *k, const json_t *disk, int socket, int words)
{
	json_t *keys = json_object();
	int r;

	prctl(PR_SET_NAME, "backup-writer");
	r = serve(k, disk, socket, keys);
	if (r < 0)
		dprintf(words, "cannot write %s to %s: %s", jsonr_str(disk, "name"),
			jsonr_str(k->order, "place"), strerror(-r));
	_exit(r < 0 || json_dumpfd(keys, words, 0) < 0);
}

static bool take_keys(struct keep *k, const struct server *s)
{
	return (lseek(s->words, 0, SEEK_SET) == 0 &&
		json_object_update_new(s->disk, json_loadfd(s->words, 0, NULL)) == 0) ||
	       keep_fail(k, "the checksums of %s are lost", jsonr_str(s->disk, "name"));
}

static bool spawn(struct keep *k, json_t *disk, struct server *ret)
{
	int pair[2], words = memfd_create("words", MFD_CLOEXEC);
	pid_t pid;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0)
		return keep_fail(k, "socketpair: %s", strerror(errno));
	setsockopt(pair[0], SOL_SOCKET, SO_SNDBUFFORCE, &(int){ 2 << 20 }, sizeof(int));
	pid = keep_fork(k);
	if (pid == 0)
		run_child(k, disk, pair[1], words);
	close(pair[1]);
	if (pid > 0)
		*ret = (struct server){ pid, pair[0], words, disk };
	return pid > 0;
}

/* QEMU would stand still until the server greets, which that does once its files are open. */
int server_start(struct keep *k, json_t *disk)
{
	struct server *s = k->servers;

	while (s->pid)
		s++;
	if (!spawn(k, disk, s) || !keep_await(k, s->pid, s->socket))
		return -1;
	if (recv(s->socket, &(char){ 0 }, 1, MSG_PEEK) == 1)
		return s->socket;
	keep_reap(k, s->pid, s->words);
	s->pid = 0;
	return -1;
}

void servers_cut(struct keep *k)
{
	for (size_t i = 0; i < ARRAY_SIZE(k->servers) && k->servers[i].pid; i++)
		shutdown(k->servers[i].socket, SHUT_RDWR);
}

bool servers_end(struct keep *k, bool good)
{
	servers_cut(k);
	for (size_t i = 0; i < ARRAY_SIZE(k->servers) && k->servers[i].pid; i++) {
		struct server *s = &k->servers[i];

		if (good)
			good = keep_reap(k, s->pid, s->words) && take_keys(k, s);
		else
			kill(s->pid, SIGKILL);
		close(s->socket);
		close(s->words);
		s->pid = 0;
	}
	return good;
}
