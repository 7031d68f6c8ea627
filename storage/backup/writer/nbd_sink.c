/* SPDX-License-Identifier: Apache-2.0
 * NBD with the oldstyle handshake and simple replies. That handshake is one message from the server,
 * so QEMU's main loop never waits for an answer in it. */
#include "nbd_sink.h"

#include "base/mem.h"

#include <endian.h>
#include <errno.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <unistd.h>

#define MAGIC_OLDSTYLE 0x00420281861253
#define MAGIC_REQUEST  0x25609513
#define MAGIC_REPLY    0x67446698
#define HAS_FLAGS      1
#define TAKES_ZEROES   64
#define PIECE          (256 << 10) /* whole blocks, which stay in the CPU's cache */

enum { NBD_READ, NBD_WRITE, NBD_DISCONNECT, NBD_WRITE_ZEROES = 6 };
enum { NBD_EIO = 5, NBD_ENOSPC = 28 };

struct greeting {
	uint64_t name, magic, size;
	uint32_t flags;
	char zeroes[124];
};

struct request {
	uint32_t magic;
	uint16_t flags, type;
	uint64_t cookie, at;
	uint32_t len;
} __attribute__((packed));

struct sink {
	int fd;
	struct disk_writer *writer;
	struct request request; /* in the host's byte order, but for the cookie */
	char piece[PIECE];
};

/* Unlike recv, read counts in /proc/PID/io, where the parent looks for progress. */
static size_t receive(const struct sink *s, void *data, size_t len)
{
	size_t done = 0;
	ssize_t n;

	while (done < len && (n = read(s->fd, (char *)data + done, len - done)) > 0)
		done += (size_t)n;
	return done;
}

/* A freeze or a stop interrupts a send. */
static bool transmit(const struct sink *s, const void *data, size_t len)
{
	size_t done = 0;
	ssize_t n;

	while (done < len &&
	       (n = send(s->fd, (const char *)data + done, len - done, MSG_NOSIGNAL)) > 0)
		done += (size_t)n;
	return done == len;
}

static bool reply(const struct sink *s, int result)
{
	uint32_t error =
		result == -ENOSPC || result == -EDQUOT || result == -EFBIG ? NBD_ENOSPC : NBD_EIO;
	const struct {
		uint32_t magic, error;
		uint64_t cookie;
	} message = { htobe32(MAGIC_REPLY), htobe32(result ? error : 0), s->request.cookie };

	return transmit(s, &message, sizeof(message));
}

/*
 * QEMU's job reads back what the copy-before-write filter has sent, only to write it again. The
 * writer ignores that second write, so zeroes serve. It may not even have stored the data.
 */
static bool answer_read(struct sink *s)
{
	bool good;

	if (!disk_writer_has(s->writer, s->request.at, s->request.len))
		return reply(s, -EIO);
	memset(s->piece, 0, PIECE);
	good = reply(s, 0);
	for (uint64_t done = 0; good && done < s->request.len; done += PIECE)
		good = transmit(s, s->piece, MIN(PIECE, s->request.len - done));
	return good;
}

static bool answer_write(struct sink *s)
{
	int r = 0;

	for (uint64_t done = 0; done < s->request.len; done += PIECE) {
		size_t len = MIN(PIECE, s->request.len - done);

		if (receive(s, s->piece, len) != len)
			return false;
		r = disk_writer_write(s->writer, s->request.at + done, s->piece, len);
	}
	return reply(s, r);
}

static bool answer_zeroes(struct sink *s)
{
	return reply(s, disk_writer_write(s->writer, s->request.at, NULL, s->request.len));
}

static bool (*const answers[])(struct sink *s) = {
	[NBD_READ] = answer_read,
	[NBD_WRITE] = answer_write,
	[NBD_WRITE_ZEROES] = answer_zeroes,
};

int nbd_sink_serve(int fd, struct disk_writer *w, uint64_t size)
{
	struct greeting greeting = { .magic = htobe64(MAGIC_OLDSTYLE),
				     .size = htobe64(size),
				     .flags = htobe32(HAS_FLAGS | TAKES_ZEROES) };
	_cleanup_(mem_freep) struct sink *s = mem_new(struct sink);
	struct request *r = &s->request;
	bool connected;

	s->fd = fd;
	s->writer = w;
	memcpy(&greeting.name, "NBDMAGIC", sizeof(greeting.name));
	connected = transmit(s, &greeting, sizeof(greeting));
	while (connected && receive(s, r, sizeof(*r)) == sizeof(*r)) {
		r->type = be16toh(r->type);
		r->at = be64toh(r->at);
		r->len = be32toh(r->len);
		if (be32toh(r->magic) != MAGIC_REQUEST || r->type >= ARRAY_SIZE(answers) ||
		    !answers[r->type])
			return r->type == NBD_DISCONNECT ? 0 : -EPROTO;
		connected = answers[r->type](s);
	}
	return 0;
}
