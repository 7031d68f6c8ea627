/* SPDX-License-Identifier: Apache-2.0
 * The frames of a relay. Each has a letter, and the length of its payload in three bytes. */
#include "relay_link.h"

#include "base/clock.h"
#include "base/mem.h"

#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define HEAD        4
#define PAYLOAD_MAX ((size_t)256 * 1024 - HEAD)
#define ALIVE_US    US_PER_S
#define BURST_US    (100 * US_PER_MS) /* what a pause of the stream may be made up for */
#define FAILED      (-1)

enum frame { DATA = 'D', ALIVE = 'A', END = 'E', CONFIRM = 'C', REFUSE = 'R' };

/* One frame, of which @done of @len bytes have been moved. */
struct slot {
	uint8_t bytes[HEAD + PAYLOAD_MAX];
	size_t len, done;
};

struct relay {
	const struct relay_conf *conf;
	struct link link;
	struct slot out, in;
	size_t delivered; /* of the payload of @in, to the hypervisor */
	short local_events;
	bool greeted;     /* RELAY_MAGIC has passed */
	bool local_ended; /* the hypervisor sends, or takes, no more */
	bool ended;       /* END was queued, or has arrived */
	bool judged;
	bool closing; /* @out is the last frame */
	bool finished;
	struct err verdict, err;
	uint64_t bytes;
	struct mono now, heard, spoke, moved, ticked, may_send;
};

/* Each step returns 1 if it has done something, 0 if it has to wait, or FAILED with r->err. */
typedef int step_fn(struct relay *r);

#define FAIL(r, ...) (err_set(&(r)->err, __VA_ARGS__), FAILED)

static const char *peer(const struct relay *r)
{
	return r->conf->is_source ? "target" : "source";
}

static int link_failed(struct relay *r, ssize_t code)
{
	if (code == -EPROTO)
		return FAIL(r, -EPROTO, "TLS with the %s failed", peer(r));
	return FAIL(r, -ECONNRESET, "the connection to the %s was lost", peer(r));
}

static size_t payload_of(const struct slot *s)
{
	return (size_t)s->bytes[1] << 16 | (size_t)s->bytes[2] << 8 | s->bytes[3];
}

static int queue(struct relay *r, enum frame type, size_t len)
{
	const uint8_t head[HEAD] = { type, (uint8_t)(len >> 16), (uint8_t)(len >> 8),
				     (uint8_t)len };

	memcpy(r->out.bytes, head, HEAD);
	r->out.len = HEAD + len;
	r->spoke = r->now;
	return 1;
}

static int queue_data(struct relay *r)
{
	uint64_t rate = r->conf->max_bytes_per_s;
	size_t most = rate && rate / 10 < PAYLOAD_MAX ? rate / 10 + 1 : PAYLOAD_MAX;
	ssize_t n = recv(r->conf->local, r->out.bytes + HEAD, most, MSG_DONTWAIT);

	if (n < 0 && (errno == EAGAIN || errno == EINTR)) {
		r->local_events = POLLIN;
		return 0;
	}
	r->local_ended = n <= 0;
	if (n <= 0)
		return 1;
	if (mono_diff_us(r->now, r->may_send) > BURST_US)
		r->may_send = mono_add(r->now, -BURST_US);
	r->may_send = mono_add(r->may_send, rate ? (int64_t)((uint64_t)n * US_PER_S / rate) : 0);
	r->bytes += (uint64_t)n;
	r->moved = r->now;
	return queue(r, DATA, (size_t)n);
}

static int queue_last(struct relay *r)
{
	size_t len = r->verdict.code ? strlen(r->verdict.text) : 0;

	r->closing = true;
	memcpy(r->out.bytes + HEAD, r->verdict.text, len);
	return queue(r, r->verdict.code ? REFUSE : CONFIRM, len);
}

/* The source is silent after END: unread bytes would make the target's close a reset. */
static int fill(struct relay *r)
{
	bool source = r->conf->is_source;

	if (r->out.len || (source && r->ended))
		return 0;
	if (source && !r->greeted) {
		r->greeted = true;
		queue(r, ALIVE, 0);
		memcpy(r->out.bytes, RELAY_MAGIC, HEAD);
		return 1;
	}
	if (r->judged && (r->verdict.code || (!source && r->ended)))
		return queue_last(r);
	if (source && r->judged && r->local_ended) {
		r->ended = true;
		return queue(r, END, 0);
	}
	if (source && !r->local_ended && mono_diff_us(r->now, r->may_send) >= 0 && queue_data(r))
		return 1;
	return mono_diff_us(r->now, r->spoke) >= ALIVE_US ? queue(r, ALIVE, 0) : 0;
}

static int deliver(struct relay *r)
{
	size_t left = payload_of(&r->in) - r->delivered;
	ssize_t n = send(r->conf->local, r->in.bytes + HEAD + r->delivered, left,
			 MSG_DONTWAIT | MSG_NOSIGNAL);

	r->heard = r->now; /* nothing is read meanwhile */
	if (n < 0 && (errno == EAGAIN || errno == EINTR)) {
		r->local_events = POLLOUT;
		return 0;
	}
	/* A hypervisor that takes no more has a reason, which its verdict tells. */
	r->local_ended |= n < 0;
	r->delivered += n < 0 ? left : (size_t)n;
	r->bytes += n < 0 ? 0 : (uint64_t)n;
	r->moved = r->now;
	if (r->delivered == payload_of(&r->in))
		r->in.done = r->delivered = 0;
	return 1;
}

static int take_frame(struct relay *r)
{
	enum frame type = r->in.bytes[0];
	bool source = r->conf->is_source;

	if (type == DATA && !source && !r->ended)
		return deliver(r);
	r->in.done = 0;
	if (type == REFUSE)
		return FAIL(r, -ECANCELED, "the %s failed: %.*s", peer(r), (int)payload_of(&r->in),
			    r->in.bytes + HEAD);
	if (type == END && !source && !r->local_ended) {
		r->ended = true;
		shutdown(r->conf->local, SHUT_WR);
	} else if (type == CONFIRM && source && r->ended) {
		r->finished = true;
	} else if (type == END && !source) {
		return FAIL(r, -EPROTO, "the hypervisor did not take the whole stream");
	} else if (type != ALIVE) {
		return FAIL(r, -EPROTO, "the %s sent an unexpected frame", peer(r));
	}
	return 1;
}

static int take_greeting(struct relay *r)
{
	r->greeted = true;
	r->in.done = 0;
	return memcmp(r->in.bytes, RELAY_MAGIC, HEAD) == 0
		       ? 1
		       : FAIL(r, -EPROTO, "the source speaks another protocol");
}

static int receive(struct relay *r)
{
	struct slot *in = &r->in;
	ssize_t n;

	if (in->done == HEAD && !r->greeted)
		return take_greeting(r);
	in->len = HEAD + (in->done < HEAD ? 0 : payload_of(in));
	if (in->len > sizeof(in->bytes))
		return FAIL(r, -EPROTO, "the %s sent a frame that is too long", peer(r));
	if (in->done == in->len)
		return take_frame(r);
	n = link_read(&r->link, in->bytes + in->done, in->len - in->done);
	if (n < 0)
		return n == -EAGAIN ? 0 : link_failed(r, n);
	in->done += (size_t)n;
	r->heard = r->now;
	return 1;
}

/* The other end may have said why it closes. */
static int transmit(struct relay *r)
{
	struct slot *out = &r->out;
	ssize_t n = out->len ? link_write(&r->link, out->bytes + out->done, out->len - out->done)
			     : -EAGAIN;

	if (n == -EAGAIN)
		return 0;
	if (n < 0) {
		while (!r->finished && receive(r) > 0)
			continue;
		return r->err.code == -ECANCELED ? FAILED : link_failed(r, n);
	}
	out->done += (size_t)n;
	if (out->done == out->len) {
		out->len = out->done = 0;
		r->finished = r->closing;
	}
	return 1;
}

static int hear_verdict(struct relay *r)
{
	if (r->judged || poll(&(struct pollfd){ r->conf->verdict, POLLIN, 0 }, 1, 0) <= 0)
		return 0;
	r->judged = true;
	if (read(r->conf->verdict, &r->verdict, sizeof(r->verdict)) != sizeof(r->verdict))
		err_set(&r->verdict, -ECHILD, "the hypervisor has gone");
	return 1;
}

/* After END only the source limits the time that the target takes to load. */
static bool expects_signs_of_life(const struct relay *r)
{
	return r->conf->is_source || !r->ended;
}

static int watch_time(struct relay *r)
{
	const struct relay_conf *c = r->conf;

	r->now = clock_now();
	if (c->tick && mono_diff_us(r->now, r->ticked) >= RELAY_TICK_US) {
		r->ticked = r->now;
		c->tick(c->ctx, r->bytes);
	}
	if (expects_signs_of_life(r) && mono_diff_us(r->now, r->heard) > c->silence_us)
		return FAIL(r, -ETIMEDOUT, "the %s did not answer for %lld s", peer(r),
			    (long long)(c->silence_us / US_PER_S));
	if (c->stall_us && mono_diff_us(r->now, r->moved) > c->stall_us)
		return FAIL(r, -ETIMEDOUT, "the migration made no progress for %lld s",
			    (long long)(c->stall_us / US_PER_S));
	return 0;
}

static void await(const struct relay *r)
{
	struct pollfd fds[] = {
		{ r->link.waits_for ? r->link.fd : -1, r->link.waits_for, 0 },
		{ r->local_events ? r->conf->local : -1, r->local_events, 0 },
		{ r->judged ? -1 : r->conf->verdict, POLLIN, 0 },
	};
	int64_t us = mono_diff_us(r->may_send, r->now);

	poll(fds, ARRAY_SIZE(fds),
	     (int)((us > 0 && us < RELAY_TICK_US ? us : RELAY_TICK_US) / US_PER_MS) + 1);
}

static void pump(struct relay *r)
{
	static step_fn *const steps[] = { watch_time, hear_verdict, fill, transmit, receive };

	while (!r->finished && !r->err.code) {
		bool busy = false;

		r->link.waits_for = r->local_events = 0;
		for (size_t i = 0; i < ARRAY_SIZE(steps) && !r->finished && !r->err.code; i++)
			busy |= steps[i](r) != 0;
		if (!busy)
			await(r);
	}
}

int relay_run(const struct relay_conf *conf, struct err *ret_err)
{
	_cleanup_(mem_freep) struct relay *r = mem_new(struct relay);

	r->conf = conf;
	r->now = r->heard = r->spoke = r->moved = r->may_send = clock_now();
	if (link_open(&r->link, conf, &r->err) == 0)
		pump(r);
	link_close(&r->link);
	shutdown(conf->local, SHUT_RDWR);
	if (conf->tick)
		conf->tick(conf->ctx, r->bytes);
	if (r->verdict.code)
		return err_set(ret_err, -ECANCELED, "%s", r->verdict.text);
	return r->err.code ? err_set(ret_err, r->err.code, "%s", r->err.text) : 0;
}

void relay_judge(int fd, const struct err *verdict)
{
	if (write(fd, verdict, sizeof(*verdict)) < 0)
		return; /* the relay has ended already */
}
