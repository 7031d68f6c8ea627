/* SPDX-License-Identifier: Apache-2.0
 * The memory of a guest that stands still, as a stream of migration between QEMU and a volume.
 * QEMU gets a socket, so it ends at once when the volume fails or hangs. */
#include "worker.h"

#include <fcntl.h>
#include <sys/socket.h>

#define STREAM   "memory"
#define CHUNK    (256 << 10)
#define UNSYNCED (64 << 20)
#define LOOK_MS  20

static bool write_all(int fd, const char *data, ssize_t len)
{
	for (ssize_t n; len > 0; data += n, len -= n)
		if ((n = write(fd, data, (size_t)len)) <= 0)
			return false;
	return true;
}

static bool pump_out(struct keep *k)
{
	_cleanup_(mem_freep) char *data = mem_alloc0(CHUNK);
	int volume = open(jsonr_str(k->order, "memory"), O_WRONLY);
	json_int_t at = 0;
	ssize_t n = -1;

	while (volume >= 0 && (n = recv(k->stream, data, CHUNK, MSG_WAITALL)) > 0) {
		at += n;
		if ((uint64_t)at > jsonr_u64(k->order, "bytes"))
			return keep_fail(k, "QEMU sends more than the guest's memory");
		if (!write_all(volume, data, n) || (at % UNSYNCED == 0 && fdatasync(volume) < 0))
			break;
	}
	if (n || fsync(volume) < 0)
		return keep_fail(k, "cannot write its memory: %s", strerror(errno));
	return json_object_set_new(k->manifest, "bytes", json_integer(at)) == 0;
}

/* If QEMU does not take all of it, its state tells why. */
static bool pump_in(struct keep *k)
{
	_cleanup_(mem_freep) char *data = mem_alloc0(CHUNK);
	int volume = open(jsonr_str(k->order, "memory"), O_RDONLY);
	ssize_t n;

	for (uint64_t left = jsonr_u64(k->order, "bytes"); left; left -= (uint64_t)n) {
		n = volume < 0 ? -1 : read(volume, data, left < CHUNK ? left : CHUNK);
		if (n <= 0)
			return keep_fail(k, "cannot read its saved memory: %s",
					 n ? strerror(errno) : "it is too short");
		if (!write_all(k->stream, data, n))
			break;
	}
	return true;
}

/* QEMU keeps what the last migration has set. */
static bool set_plain(struct keep *k)
{
	json_auto_t *all = monitor_ask(k, "query-migrate-capabilities", "{}");

	each_of(one, all)
		json_object_set_new(one, "state",
				    json_boolean(!strcmp(jsonr_str(one, "capability"), "events")));
	return all && QMP(k, "migrate-set-capabilities", "{s:O}", "capabilities", all) &&
	       QMP(k, "migrate-set-parameters", "{s:s, s:I}", "tls-creds", "", "max-bandwidth",
		   (json_int_t)1 << 40);
}

static bool await_end(struct keep *k)
{
	for (int64_t until = keep_now_ms() + STALL_S * 1000; keep_now_ms() < until;
	     keep_wait(k, k->monitor, LOOK_MS)) {
		json_auto_t *state = monitor_ask(k, "query-migrate", "{}");
		const char *status = jsonr_str(state, "status");

		if (!strcmp(status, "completed"))
			return true;
		if (!state || !strcmp(status, "failed") || !strcmp(status, "cancelled"))
			return keep_fail(k, "QEMU failed: %s", jsonr_str(state, "error-desc"));
	}
	return keep_fail(k, "QEMU does not come to an end");
}

bool keep_memory(struct keep *k)
{
	bool load = HAS(k->order, "load"), good;
	int ends[2];

	if (socketpair(AF_UNIX, SOCK_STREAM, 0, ends) < 0)
		return keep_fail(k, "socketpair: %s", strerror(errno));
	k->manifest = json_object();
	k->stream = ends[0];
	if (!monitor_open(k) || !set_plain(k) || !monitor_give(k, STREAM, ends[1]) ||
	    !QMP(k, load ? "migrate-incoming" : "migrate", "{s:s}", "uri", "fd:" STREAM))
		return false;
	close(ends[1]);
	good = keep_apart(k, load ? pump_in : pump_out);
	shutdown(k->stream, SHUT_RDWR);
	k->cleans = true;
	if (await_end(k) && good)
		return printf("%llu", (unsigned long long)jsonr_u64(k->manifest, "bytes")) > 0;
	if (load && good)
		err_set(&k->err, -EIO,
			"QEMU did not take its saved memory: see the log of that node");
	return false;
}
