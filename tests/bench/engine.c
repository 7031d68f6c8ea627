/* SPDX-License-Identifier: Apache-2.0
 * domus-bench-engine: an agent without its API and its guests, which gives itself orders: real corosync, ledger, state, disk.
 *
 *	domus-bench-engine FOLDER found|join|follow VOTERS BYTES SECONDS ORDERS UNDER-WAY LOG
 *
 * FOLDER: of the store. It founds a cluster, asks to be let in, or has been in it before. Once VOTERS are there and it is current it
 * gives ORDERS (at most SECONDS long) of BYTES, so many under way, and prints what came of it; then it goes on until SIGTERM. With
 * `follow` it prints at once when it was current, and how far it had come. LOG: entries after which the log is cut; 0: the usual.
 * At its end it prints how long after they were given it had applied the orders of the others. */
#include "base/log.h"
#include "base/loop.h"
#include "cluster/corosync.h"
#include "engine/command.h"
#include "engine/engine.h"
#include "sim/sim.h"
#include "padded.h"
#include "store/store.h"
#include "timing.h"

#include <signal.h>

#define LOOK_US (2 * US_PER_MS)

struct bench;

/* A place for one order under way. */
struct slot {
	struct bench *b;
	int64_t asked;
};

struct bench {
	struct loop *loop;
	struct env env;
	struct store store;
	struct storage *storage;
	struct sim_world *world;
	struct driver driver;
	struct corosync *corosync;
	struct engine *engine;
	const char *how;
	size_t voters, bytes;
	int64_t us;
	uint64_t left;
	struct slot slots[4096];
	size_t n_slots, under_way;
	struct command order;
	int64_t up, began, until;
	bool asked, said;
	timings times, heard;
	struct env_timer *look, *more;
	int status;
};

static void fail(void *ctx, const struct err *err)
{
	struct bench *b = ctx;

	fprintf(stderr, "%s\n", err->text);
	b->status = EXIT_FAILURE;
	loop_quit(b->loop);
}

static void ready(void *ctx)
{
	corosync_start(((struct bench *)ctx)->corosync);
}

static void order_more(void *ctx);

static void done(void *ctx, const struct err *err, uint64_t index)
{
	struct slot *s = ctx;
	struct bench *b = s->b;

	(void)index;
	if (err->code)
		fail(b, err);
	vec_push(&b->times, now_us() - s->asked);
	s->asked = 0;
	b->under_way--;
	if (!b->more)
		env_defer(&b->env, &b->more, order_more, b);
}

static void finish(struct bench *b)
{
	if (b->said)
		return;
	b->said = true;
	timings_print(&b->times, now_us() - b->began);
}

/* When it was given stands in the order; all are on one machine. */
static void stamp(struct command *c)
{
	char text[24];
	int n = snprintf(text, sizeof(text), "%lld.", (long long)now_us());

	memcpy(c->params.v[0].value, text, (size_t)n);
}

static void applied(void *ctx, const struct ledger_entry *entry)
{
	struct bench *b = ctx;
	struct command c = { 0 };

	if (!b->began || command_in(entry->data, entry->len, &c, NULL) < 0)
		return;
	if (c.kind == CMD_NODE_FENCE_SET && c.params.n && strcmp(c.reason, b->order.reason))
		vec_push(&b->heard, now_us() - atoll(c.params.v[0].value));
	command_free(&c);
}

static void order_more(void *ctx)
{
	struct bench *b = ctx;
	struct err err = { 0 };
	struct command_id id;

	for (size_t i = 0; i < b->n_slots && b->left && now_us() < b->until; i++) {
		if (b->slots[i].asked)
			continue;
		b->slots[i].asked = now_us();
		stamp(&b->order);
		if (engine_submit(b->engine, &b->order, done, &b->slots[i], &id, &err) < 0) {
			fail(b, &err);
			return;
		}
		b->under_way++;
		b->left--;
	}
	if (!b->under_way)
		finish(b);
}

static void ask_in(struct bench *b)
{
	struct err err = { 0 };

	if (b->asked || !strcmp(b->how, "follow"))
		return;
	b->asked = (!strcmp(b->how, "found") ? engine_cluster_init(b->engine, "bench", &err) : engine_cluster_join(b->engine, false, &err)) == 0;
}

static void begin(struct bench *b, const struct engine_status *s)
{
	b->began = now_us();
	b->until = b->began + b->us;
	if (!strcmp(b->how, "follow"))
		printf("{\"seconds\": %.6f, \"applied\": %llu}\n", (double)(b->began - b->up) / 1e6, (unsigned long long)s->ledger.applied);
	fflush(stdout);
	b->order = padded_command(s->node, s->node_name, b->bytes);
	order_more(b);
}

static void look(void *ctx)
{
	struct bench *b = ctx;
	struct engine_status s;

	engine_status(b->engine, &s);
	if (s.current && engine_voters(b->engine)->n == b->voters) {
		begin(b, &s);
		return;
	}
	ask_in(b);
	env_timer(&b->env, &b->look, LOOK_US, look, b);
}

static void asked_to_end(void *ctx)
{
	struct bench *b = ctx;

	if (b->heard.n)
		timings_print(&b->heard, now_us() - b->began);
	loop_quit(b->loop);
}

static int open_parts(struct bench *b, const char *folder, uint64_t log_entries, struct err *ret_err)
{
	static const struct storage_backend *const backends[] = { NULL };
	static const struct engine_news news = { .ready = ready, .failed = fail, .applied = applied };
	struct engine_conf conf = { .incarnation = id_random(&b->env), .memory_mib = 1024, .cpus = 1, .ha = ha_conf_default,
				    .log_entries = log_entries };
	struct engine_parts parts = { .env = b->env };

	if (store_open(folder, &b->env, b->loop, &b->store, ret_err) < 0)
		return ret_err->code;
	b->engine = engine_new(&conf);
	b->storage = storage_new(&b->env, NULL, backends);
	b->world = sim_world_new(&b->env, NULL, NULL, NULL);
	b->driver = sim_driver_new(b->world, "bench", &b->env, &engine_driver_events, b->engine);
	b->corosync = corosync_new(b->loop, &engine_order_events, b->engine);
	parts.order = corosync_order(b->corosync);
	parts.store = b->store;
	parts.storage = b->storage;
	parts.driver = b->driver;
	engine_start(b->engine, &parts, &news, b);
	return 0;
}

static void close_parts(struct bench *b)
{
	env_cancel(&b->env, &b->look);
	env_cancel(&b->env, &b->more);
	corosync_free(b->corosync);
	store_close(&b->store);
	if (b->driver.ops)
		b->driver.ops->free(b->driver.drv);
	storage_free(b->storage);
	engine_free(b->engine);
	if (b->world)
		sim_world_free(b->world);
	command_free(&b->order);
	vec_free(&b->times);
	vec_free(&b->heard);
	loop_free(b->loop);
}

int main(int argc, char **argv)
{
	static struct bench b;
	struct err err = { 0 };

	if (argc != 9)
		return 2;
	log_open("domus-bench-engine", false);
	b = (struct bench){ .loop = loop_new(), .how = argv[2], .voters = (size_t)atoi(argv[3]), .bytes = (size_t)atoi(argv[4]),
			    .us = atoll(argv[5]) * 1000000, .left = strtoull(argv[6], NULL, 10), .n_slots = (size_t)atoi(argv[7]),
			    .up = now_us() };
	b.env = loop_env(b.loop);
	for (size_t i = 0; i < ARRAY_SIZE(b.slots); i++)
		b.slots[i].b = &b;
	if (b.n_slots > ARRAY_SIZE(b.slots))
		b.n_slots = ARRAY_SIZE(b.slots);
	loop_signal(b.loop, SIGTERM, asked_to_end, &b);
	if (open_parts(&b, argv[1], strtoull(argv[8], NULL, 10), &err) < 0)
		fail(&b, &err);
	else
		look(&b);
	loop_run(b.loop);
	close_parts(&b);
	log_close();
	return b.status;
}
