/* SPDX-License-Identifier: Apache-2.0
 * Passes one order to a self-test's guest on this node, by its serial port, for any node. */
#include "runner_priv.h"

#include "base/mem.h"
#include "base/wire.h"
#include "proto/probe.h"

#include <stdlib.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#define EXCHANGES_MAX 8
#define LOOK_US       (10 * US_PER_MS) /* the probe's own tick */
#define REPEAT        10               /* looks; a guest that boots loses orders */
/* Then the caller looks at the guest's state, and asks again. An answer between two connections is lost. */
#define LOOKS         400

struct exchange {
	struct runner *runner;
	struct side_caller from;
	struct env_timer *look;
	struct probe_reader reader;
	uint64_t order;
	int fd, looks;
};

static void exchange_free(struct exchange *x)
{
	env_cancel(&x->runner->conf.env, &x->look);
	if (x->fd >= 0)
		close(x->fd);
	free(x);
}

static void send_order(const struct exchange *x)
{
	char text[1 + PROBE_DIGITS];

	probe_format(x->order, text);
	if (x->fd >= 0)
		send(x->fd, text, sizeof(text), MSG_NOSIGNAL);
}

static bool has_answer(struct exchange *x)
{
	char text[256];
	ssize_t n = x->fd < 0 ? 0 : recv(x->fd, text, sizeof(text), 0);

	for (ssize_t i = 0; i < n; i++)
		if (probe_read(&x->reader, text[i]) &&
		    probe_tag(x->reader.message) == probe_tag(x->order))
			return true;
	return false;
}

static void look(void *ctx)
{
	_cleanup_(buf_free) struct buf answer = { 0 };
	struct exchange *x = ctx;
	struct runner *r = x->runner;

	if (has_answer(x)) {
		wire_put_u64(&answer, x->reader.message);
	} else if (x->fd >= 0 && ++x->looks < LOOKS) {
		if (x->looks % REPEAT == 0)
			send_order(x);
		env_timer(&r->conf.env, &x->look, LOOK_US, look, x);
		return;
	}
	vec_drop(&r->exchanges, x);
	side_answer(&r->calls, x->from, 0, buf_cstr(&answer), answer.len);
	exchange_free(x);
}

/* A failure here is like a lost order. No other guest than a probe ever gets one. */
static void open_port(struct exchange *x, const char *guest)
{
	const struct guest *g = model_guest(engine_model(x->runner->conf.engine), guest);
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	struct domain_info info;

	if (!g || !g->is_probe || engine_domain(x->runner->conf.engine, guest, &info) < 0 ||
	    STRCPY(address.sun_path, info.serial) < 0)
		return;
	x->fd = socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	if (x->fd >= 0 && connect(x->fd, (struct sockaddr *)&address, sizeof(address)) < 0) {
		close(x->fd);
		x->fd = -1;
	}
	send_order(x);
}

bool probes_serve(struct runner *r, struct side_caller from, struct wire *question)
{
	char guest[MODEL_NAME_MAX] = "";
	struct exchange *x;

	if (r->exchanges.n == EXCHANGES_MAX)
		return false;
	x = mem_new(struct exchange);
	*x = (struct exchange){ .runner = r, .from = from, .order = wire_u64(question), .fd = -1 };
	wire_str(question, guest, sizeof(guest));
	open_port(x, guest);
	env_timer(&r->conf.env, &x->look, LOOK_US, look, x);
	vec_push(&r->exchanges, x);
	return true;
}

int runner_ask_probe(struct runner *r, const struct guest *g, uint64_t order, side_answer_fn *done,
		     void *ctx)
{
	_cleanup_(buf_free) struct buf question = { 0 };

	wire_put_u8(&question, RUNNER_PROBE);
	wire_put_u64(&question, order);
	wire_put_str(&question, g->name);
	return side_call(&r->calls, g->owner.node, question.data, question.len, done, ctx);
}

void probes_close(struct runner *r)
{
	for (size_t i = 0; i < r->exchanges.n; i++)
		exchange_free(r->exchanges.v[i]);
	vec_free(&r->exchanges);
}
