/* SPDX-License-Identifier: Apache-2.0
 * Moves bytes between a hypervisor's socket and a TLS connection, in large blocks. */
#include "tunnel.h"
#include "relay_link.h"

#include "base/mem.h"

#include <poll.h>
#include <sys/socket.h>

#define BLOCK        ((size_t)256 * 1024)
#define LINGER_MS    5000
#define LINGER_READS 64

/* One direction. Of the block's @len bytes, @done are passed on. */
struct flow {
	struct link *from, *to;
	size_t len, done;
	ssize_t end; /* the error with which @from has ended; 0: it has not */
	char block[BLOCK];
};

struct tunnel {
	struct link network, local;
	struct flow out, in;
};

static bool fill(struct flow *f)
{
	if (f->len)
		return false;
	while (!f->end && f->len < BLOCK) {
		ssize_t n = link_read(f->from, f->block + f->len, BLOCK - f->len);

		if (n == -EAGAIN)
			break;
		if (n < 0)
			f->end = n;
		else
			f->len += (size_t)n;
	}
	return f->len || f->end;
}

/* After a failed write the stream has a gap, so that side must get nothing more. */
static bool drain(struct flow *f)
{
	ssize_t n = 0;

	if (!f->len)
		return false;
	while (f->done < f->len &&
	       (n = link_write(f->to, f->block + f->done, f->len - f->done)) > 0)
		f->done += (size_t)n;
	if (n == -EAGAIN)
		return false;
	if (n < 0)
		shutdown(f->to->fd, SHUT_RDWR);
	f->len = f->done = 0;
	return true;
}

static bool advance(struct flow *f)
{
	bool has_read = fill(f);

	return drain(f) || has_read;
}

static bool is_over(const struct flow *f)
{
	return f->end && !f->len;
}

/* False: the owner has ended. */
static bool await(const struct tunnel *t, int owner, int ms)
{
	struct pollfd fds[] = {
		{ owner, POLLIN, 0 },
		{ t->network.waits_for ? t->network.fd : -1, t->network.waits_for, 0 },
		{ t->local.waits_for ? t->local.fd : -1, t->local.waits_for, 0 },
	};

	return poll(fds, ARRAY_SIZE(fds), ms) != 0 && !fds[0].revents;
}

/* Only reads drive the handshake. A write that did might read ahead, where poll sees nothing. */
static void pump(struct tunnel *t, int owner)
{
	while (!is_over(&t->out) && !is_over(&t->in)) {
		bool busy;

		t->network.waits_for = t->local.waits_for = 0;
		busy = advance(&t->in);
		busy |= link_is_ready(&t->network) && advance(&t->out);
		if (!busy && !await(t, owner, -1))
			return;
	}
}

/* A close with unread bytes is a reset, which could overtake the target's confirmation. */
static void linger(struct tunnel *t, int owner)
{
	t->local.waits_for = 0;
	t->network.waits_for = POLLIN;
	shutdown(t->network.fd, SHUT_WR);
	for (int i = 0; i < LINGER_READS && await(t, owner, LINGER_MS); i++)
		if (recv(t->network.fd, t->in.block, BLOCK, 0) <= 0)
			return;
}

int tunnel_run(const struct tunnel_conf *conf, struct err *ret_err)
{
	const struct relay_conf network = { .is_source = conf->is_source,
					    .network = conf->network,
					    .key = conf->key };
	const struct relay_conf local = { .network = conf->local, .key = "" };
	_cleanup_(mem_freep) struct tunnel *t = mem_new(struct tunnel);
	int r = *conf->key ? link_open(&t->network, &network, ret_err)
			   : err_set(ret_err, -EINVAL, "a tunnel needs a key");

	t->out.from = t->in.to = &t->local;
	t->out.to = t->in.from = &t->network;
	if (r == 0 && link_open(&t->local, &local, NULL) == 0)
		pump(t, conf->owner);
	shutdown(conf->local, SHUT_RDWR);
	if (r == 0)
		linger(t, conf->owner);
	link_close(&t->network);
	return t->in.end == -EPROTO ? err_set(ret_err, -EPROTO, "TLS with the other node failed")
				    : r;
}
