/* SPDX-License-Identifier: Apache-2.0
 * A guest's memory to and from another node or a volume.
 *
 * Linux does not drain its disks before it suspends, but repeats open requests afterwards. So the
 * source suspends its valves before it ends the stream: an old write cannot land after the target's. */
#include "helper.h"

#include "base/clock.h"
#include "base/jsonr.h"
#include "hypervisor/slice.h"
#include "net/relay.h"
#include "spec/spec_xen.h"

#include <fcntl.h>
#include <pthread.h>
#include <sys/socket.h>
#include <unistd.h>

#define TELL_US      (500 * US_PER_MS)
#define SOCKET_BYTES (1 << 20)

/* Xen works in the main thread, and the relay in a second one. */
struct carrier {
	struct helper *h;
	struct relay_conf conf;
	int xen_end, judge;
	pthread_t thread;
	/* These are the relay's until it has ended: */
	struct err err;
	uint64_t bytes;
	struct mono told, last_ran;
	bool stands;
};

/* Xen does not say when the guest stops, so its list is watched once the first pass is nearly over. */
static void tick(void *ctx, uint64_t bytes)
{
	struct carrier *c = ctx;
	bool late = bytes > ((uint64_t)c->h->record.spec->memory_mib << 20) / 10 * 8;
	struct mono now = clock_now();
	struct listed d = { 0 };

	c->bytes = bytes;
	if (!c->stands && late && look_find(c->h, &d, NULL) == 0)
		c->stands = d.shutdown == SHUT_SUSPEND;
	if (!c->stands)
		c->last_ran = now;
	if (mono_diff_us(now, c->told) < TELL_US)
		return;
	c->told = now;
	helper_print(c->h, &(struct xen_status){ .state = DOMAIN_STATE_INVALID, .bytes = bytes });
}

static void *carry(void *ctx)
{
	struct carrier *c = ctx;

	relay_run(&c->conf, &c->err);
	return NULL;
}

static int carrier_begin(struct carrier *c, struct helper *h, bool is_source)
{
	int pair[2], verdict[2], size = SOCKET_BYTES;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0 ||
	    pipe2(verdict, O_CLOEXEC) < 0)
		return err_set(&h->status.err, -EIO, "cannot open a socket: %s", strerror(errno));
	setsockopt(pair[is_source], SOL_SOCKET, SO_SNDBUFFORCE, &size, sizeof(size));
	*c = (struct carrier){ .h = h, .xen_end = pair[1], .judge = verdict[1] };
	c->conf = (struct relay_conf){ .is_source = is_source,
				       .network = XEN_STREAM_FD,
				       .local = pair[0],
				       .verdict = verdict[0],
				       .key = jsonr_str(h->order, "key"),
				       .max_bytes_per_s = jsonr_u64(h->order, "rate"),
				       .silence_us = (int64_t)jsonr_u64(h->order, "silence_us"),
				       .stall_us = (int64_t)jsonr_u64(h->order, "stall_us"),
				       .tick = is_source ? tick : NULL,
				       .ctx = c };
	if (pthread_create(&c->thread, NULL, carry, c) != 0)
		return err_set(&h->status.err, -EAGAIN, "cannot start a thread");
	return 0;
}

/* @r is Xen's result. If the relay has failed first, Xen only knows that its socket was closed. */
static int carrier_end(struct carrier *c, int r)
{
	struct err *err = &c->h->status.err;

	relay_judge(c->judge, r < 0 ? err : &(struct err){ 0 });
	shutdown(c->xen_end, r < 0 ? SHUT_RDWR : SHUT_WR);
	pthread_join(c->thread, NULL);
	if (c->err.code)
		*err = c->err;
	return c->err.code ?: r;
}

/* Runs the guest again, and keeps the reason why that was needed. */
static int take_back(struct helper *h)
{
	struct err why = h->status.err;

	verb_cont(h);
	h->status.err = why;
	return why.code;
}

/* Its device model has other devices than ours would have, so the state might not load. */
static int refuse_borrowed_hvm(struct helper *h)
{
	if (h->life.borrowed && spec_xen_type(h->record.spec) == SPEC_HVM)
		return err_set(&h->status.err, -ENOTSUP,
			       "xl has started this HVM guest; run `domus guest reboot` first");
	return 0;
}

static int find_running(struct helper *h, struct listed *ret)
{
	struct err *err = &h->status.err;
	int r = helper_expect(h, 1u << XEN_STARTED) ?: refuse_borrowed_hvm(h) ?: look_find(h, ret, err);

	if (r == 0 && (ret->paused || ret->shutdown))
		r = err_set(err, -EINVAL, "Xen can only migrate a guest that is running");
	if (r == 0 && spec_xen_type(h->record.spec) == SPEC_PV)
		r = err_set(err, -ENOTSUP, "a PV guest cannot migrate live; type=pvh can");
	return r;
}

int verb_send(struct helper *h)
{
	struct xen_status *s = &h->status;
	struct mono began = clock_now();
	struct carrier c = { 0 };
	struct listed d = { 0 };
	int r = find_running(h, &d) ?: carrier_begin(&c, h, true);

	if (r < 0)
		return r;
	r = HOST(h, suspend, d.id, c.xen_end, true, &s->err)
		    ?: valves_act(h, VALVE_SUSPEND, &s->err);
	r = carrier_end(&c, r) ?: helper_set_phase(h, XEN_SENT);
	s->bytes = c.bytes;
	s->total_ms = (uint32_t)(mono_diff_us(clock_now(), began) / US_PER_MS);
	s->downtime_ms = (uint32_t)(mono_diff_us(clock_now(), c.last_ran) / US_PER_MS);
	return r < 0 ? take_back(h) : 0;
}

/* A device model reads its disks as it starts, which is before the source's last writes have ended. */
int verb_receive(struct helper *h)
{
	struct carrier c = { 0 };
	int r = helper_expect(h, 1u << XEN_INCOMING) ?: carrier_begin(&c, h, false);

	r = r ?: carrier_end(&c, life_create(h, c.xen_end));
	return r ?: valves_act(h, VALVE_FORGET, &h->status.err) ?: helper_set_phase(h, XEN_LOADED);
}

static int open_memory(struct helper *h, int flags)
{
	const char *path = jsonr_str(h->order, "memory");
	int fd = open(path, flags | O_CLOEXEC);

	return fd >= 0 ? fd : err_set(&h->status.err, -EIO, "%s: %s", path, strerror(errno));
}

static int write_memory(struct helper *h, uint32_t id, int fd)
{
	struct xen_status *s = &h->status;
	int r = HOST(h, suspend, id, fd, false, &s->err) ?: valves_act(h, VALVE_SUSPEND, &s->err);

	s->bytes = (uint64_t)lseek(fd, 0, SEEK_CUR);
	if (r == 0 && s->bytes > jsonr_u64(h->order, "bytes"))
		r = err_set(&s->err, -ENOSPC, "its memory is larger than the volume for it");
	if (r == 0 && fsync(fd) < 0)
		r = err_set(&s->err, -EIO, "cannot write its memory: %s", strerror(errno));
	return r;
}

/* A guest has to run in order to suspend itself. */
int verb_save(struct helper *h)
{
	struct listed d = { 0 };
	int fd = open_memory(h, O_WRONLY), r = fd < 0 ? fd : refuse_borrowed_hvm(h) ?: verb_cont(h);

	r = r ?: look_find(h, &d, &h->status.err);
	if (r == 0 && (write_memory(h, d.id, fd) ?: helper_set_phase(h, XEN_SENT)) < 0)
		r = take_back(h);
	if (fd >= 0)
		close(fd);
	return r;
}

int verb_load(struct helper *h)
{
	int fd = open_memory(h, O_RDONLY), r = fd < 0 ? fd : helper_expect(h, 1u << XEN_INCOMING);

	r = r ?: life_create(h, fd);
	if (r == 0 && (uint64_t)lseek(fd, 0, SEEK_CUR) != jsonr_u64(h->order, "bytes"))
		r = err_set(&h->status.err, -EIO, "its saved memory is incomplete");
	if (fd >= 0)
		close(fd);
	return r ?: helper_set_phase(h, XEN_LOADED);
}
