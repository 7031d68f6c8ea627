/* SPDX-License-Identifier: Apache-2.0
 * Orders to domus-dm over a socket, and its answers from its output. What passes between the two stands in dm/serve.h. */
#include "dm_client.h"

#include "base/buf.h"
#include "base/mem.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

/* So many are under way at a time; cuts do not count, and do not wait. */
#define AT_ONCE	    16
#define LINE_SIZE   4096 /* what a pipe takes in one piece */
#define AGAIN_US    1000 /* when the socket was full */
#define DEVICES_MAX 65536
#define STATUS_MAX  4095 /* the kernel's highest errno */

enum state { HELD, SENT, ANSWERED };

struct order {
	struct dm_client *client;
	uint64_t id;
	bool urgent;
	enum state state;
	struct buf packet;
	struct env_timer *late;
	struct err result;
	VEC(struct dm_device) devices;
	dm_done_fn *done; /* NULL: nobody wants an answer, so it goes when it is sent */
	void *arg;
};

struct dm_client {
	const struct children *children;
	struct env env;
	const char *helper;
	struct child *child; /* NULL: it does not run */
	int fd;		     /* our end of the socket, -1 without a child */
	uint64_t last_id;
	VEC(struct order *) orders; /* in the order in which they were given */
	struct env_timer *tell, *again;
	char line[LINE_SIZE];
	size_t len; /* of the line that is not whole yet; LINE_SIZE: it is too long, and skipped */
};

static const char *const verbs[DM_VERB_MAX] = { [DM_MAP] = "map", [DM_UNMAP] = "unmap", [DM_CUT] = "cut", [DM_LIST] = "list" };

static void order_free(struct order *o)
{
	env_cancel(&o->client->env, &o->late);
	buf_free(&o->packet);
	vec_free(&o->devices);
	mem_freep(&o);
}

/* ---- answers to whoever asked ---- */

/* One at a time, from the loop: whoever is told may give new orders, or free the client. */
static void tell(void *ctx)
{
	struct dm_client *c = ctx;
	struct order *first = NULL, **o;

	vec_each (o, &c->orders) {
		if ((*o)->state != ANSWERED)
			continue;
		if (first) {
			env_defer(&c->env, &c->tell, tell, c);
			break;
		}
		first = *o;
	}
	if (!first)
		return;
	vec_drop(&c->orders, first);
	env_cancel(&c->env, &first->late);
	first->done(first->arg, &first->result, first->devices.v, first->result.code ? 0 : first->devices.n);
	buf_free(&first->packet);
	vec_free(&first->devices);
	mem_freep(&first);
}

static void answered(struct order *o)
{
	o->state = ANSWERED;
	env_defer(&o->client->env, &o->client->tell, tell, o->client);
}

/* ---- sending ---- */

static void pump(void *ctx);

/* Returns false when the socket is full. */
static bool send_order(struct dm_client *c, struct order *o)
{
	ssize_t n = send(c->fd, o->packet.data, o->packet.len, MSG_DONTWAIT | MSG_NOSIGNAL);

	if (n < 0 && (errno == EAGAIN || errno == ENOBUFS || errno == EINTR)) {
		env_timer(&c->env, &c->again, AGAIN_US, pump, c);
		return false;
	}
	/* If it does not listen any more, it is about to end: then all that is open fails. */
	o->state = SENT;
	buf_free(&o->packet);
	return true;
}

static size_t under_way(const struct dm_client *c)
{
	struct order **o;
	size_t n = 0;

	vec_each (o, &c->orders)
		n += (*o)->state == SENT && !(*o)->urgent;
	return n;
}

static void send_held(struct dm_client *c, bool urgent)
{
	size_t room = urgent ? SIZE_MAX : AT_ONCE - under_way(c);

	for (size_t i = 0; i < c->orders.n && room; i++) {
		struct order *o = c->orders.v[i];

		if (o->state != HELD || o->urgent != urgent)
			continue;
		if (!send_order(c, o))
			return;
		room--;
		if (!o->done) {
			vec_remove(&c->orders, i--);
			order_free(o);
		}
	}
}

static void pump(void *ctx)
{
	struct dm_client *c = ctx;

	if (c->fd < 0)
		return;
	send_held(c, true);
	if (!c->again)
		send_held(c, false);
}

/* ---- what the helper says ---- */

static struct order *find(const struct dm_client *c, uint64_t id)
{
	struct order **o;

	vec_each (o, &c->orders)
		if ((*o)->id == id && (*o)->state == SENT)
			return *o;
	return NULL;
}

static int nonsense(struct order *o)
{
	return err_set(&o->result, -EBADMSG, "domus-dm gives an answer that makes no sense: is it of this version?");
}

/* "+ MINOR OPEN STATE UUID VOLUME LAYER" */
static void device_in(struct order *o, const char *text)
{
	struct dm_device d = { 0 };
	char state[16];
	int n = sscanf(text, "+ %u %u %15s %128s %127s %63s", &d.minor, &d.open, state, d.uuid, d.volume, d.layer);

	if (n < 5 || o->devices.n == DEVICES_MAX) {
		nonsense(o);
		return;
	}
	d.cut = strcmp(state, "cut") == 0;
	d.suspended = strcmp(state, "suspended") == 0;
	vec_push(&o->devices, d);
}

/* "ID STATUS TEXT", or a device of a list that goes on. */
static void line_in(struct dm_client *c, const char *line)
{
	char *end;
	struct order *o = find(c, strtoull(line, &end, 10));
	unsigned long status;

	if (!o || *end != ' ')
		return;
	line = end + 1;
	if (*line == '+') {
		device_in(o, line);
		return;
	}
	status = strtoul(line, &end, 10);
	if (end == line || *end != ' ' || status > STATUS_MAX)
		nonsense(o);
	else if (status)
		err_set(&o->result, -(int)status, "%s", end + 1);
	answered(o);
	pump(c);
}

static void said(void *arg, const char *text, size_t len)
{
	struct dm_client *c = arg;

	for (size_t i = 0; i < len; i++) {
		if (text[i] != '\n') {
			if (c->len < LINE_SIZE)
				c->line[c->len++] = text[i];
			continue;
		}
		if (c->len < LINE_SIZE) {
			c->line[c->len] = '\0';
			line_in(c, c->line);
		}
		c->len = 0;
	}
}

/* ---- its life ---- */

static void ended(void *arg, const struct child_end *end)
{
	struct dm_client *c = arg;

	(void)end;
	c->child = NULL;
	close(c->fd);
	c->fd = -1;
	for (size_t i = 0; i < c->orders.n; i++) {
		struct order *o = c->orders.v[i];

		if (!o->done) {
			vec_remove(&c->orders, i--);
			order_free(o);
		} else if (o->state != ANSWERED) {
			err_set(&o->result, -EIO, "domus-dm has ended too early");
			answered(o);
		}
	}
}

int dm_client_start(struct dm_client *c, struct err *ret_err)
{
	const char *words[] = { c->helper, "serve", NULL };
	struct child_spec spec = { .argv = words, .n_fds = 1, .said = said };
	int ends[2], r;

	if (c->child)
		return 0;
	if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0)
		return err_set(ret_err, -errno, "no socket for domus-dm: %s", strerror(errno));
	spec.fds = &ends[1];
	r = c->children->ops->spawn(c->children->ctx, &spec, ended, c, &c->child, ret_err);
	close(ends[1]);
	if (r < 0) {
		c->child = NULL;
		close(ends[0]);
		return r;
	}
	c->fd = ends[0];
	c->len = 0;
	return 0;
}

struct dm_client *dm_client_new(const struct children *children, const struct env *env, const char *helper)
{
	struct dm_client *c = mem_new(struct dm_client);

	c->children = children;
	c->env = *env;
	c->helper = helper;
	c->fd = -1;
	return c;
}

void dm_client_free(struct dm_client *c)
{
	struct order **o;

	if (!c)
		return;
	if (c->child)
		c->children->ops->cancel(c->children->ctx, c->child);
	if (c->fd >= 0)
		close(c->fd);
	env_cancel(&c->env, &c->tell);
	env_cancel(&c->env, &c->again);
	vec_each (o, &c->orders)
		order_free(*o);
	vec_free(&c->orders);
	mem_freep(&c);
}

/* ---- orders ---- */

static struct order *order_new(struct dm_client *c, uint64_t id, const char *verb, const struct dm_order *text)
{
	const char *const words[] = { verb, text->group, text->volume, text->link, text->uuid, text->table };
	struct order *o = mem_new(struct order);

	o->client = c;
	o->id = id;
	buf_printf(&o->packet, "%" PRIu64, id);
	buf_char(&o->packet, '\0');
	for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
		buf_str(&o->packet, words[i] ? words[i] : "");
		buf_char(&o->packet, '\0');
	}
	return o;
}

/* A cut goes on: nobody who gives up waiting for it wants the volume to be written to again. */
static void stop(struct dm_client *c, const struct order *o)
{
	struct order *end;

	if (o->state != SENT || o->urgent)
		return;
	end = order_new(c, o->id, "stop", &(struct dm_order){ 0 });
	end->urgent = true;
	vec_push(&c->orders, end);
}

static void order_late(void *ctx)
{
	struct order *o = ctx;

	stop(o->client, o);
	err_set(&o->result, -ETIMEDOUT, "device-mapper does not answer in time; do the disks answer?");
	answered(o);
	pump(o->client);
}

int dm_client_order(struct dm_client *c, const struct dm_order *order, int64_t deadline_us, dm_done_fn *done, void *arg, struct err *ret_err)
{
	struct order *o;
	int r;

	if (order->table && strlen(order->table) > DM_TABLE_MAX)
		return err_set(ret_err, -E2BIG, "%s/%s: it has too many pieces", order->group, order->volume);
	r = dm_client_start(c, ret_err);
	if (r < 0)
		return r;
	o = order_new(c, ++c->last_id, verbs[order->verb], order);
	o->urgent = order->verb == DM_CUT;
	o->done = done;
	o->arg = arg;
	vec_push(&c->orders, o);
	env_timer(&c->env, &o->late, deadline_us, order_late, o);
	pump(c);
	return 0;
}
