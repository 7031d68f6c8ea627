/* SPDX-License-Identifier: Apache-2.0
 * Two nodes with any driver, and what each driver tells, for the tests of hypervisor/driver.h. */
#ifndef DOMUS_UNIT_CONTRACT_KIT_H
#define DOMUS_UNIT_CONTRACT_KIT_H

#include "kit/kit.h"

#include "net/stream_key.h"
#include "xen/xen.h"
#include "xenfake/fake.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define PATIENCE_S 120
#define GUEST_UUID "7b000000-0000-4000-8000-000000000001"

struct rig;

struct node {
	struct rig *rig;
	char name[4], *run_dir;
	struct driver driver;
	struct domain *domain; /* NULL again after its GONE */
	struct fake fake;      /* of Xen */
	unsigned told[DOMAIN_EVENT_MAX], adopted, not_adopted;
	char why[ERR_TEXT_MAX]; /* of the last FAILED, GONE or STATE */
};

struct rig {
	void (*start)(struct node *n); /* makes its driver */
	const char *keys;              /* of the guest, beyond the common ones */
	struct loop *loop;
	struct env env;
	struct child_runner *runner;
	struct children children;
	char *dir, *disk;
	struct guest_spec *spec;
	struct node a, b;
	void *own; /* the driver's */
};

struct answer {
	unsigned calls;
	struct err err;
};

static inline void on_event(void *ctx, struct domain *d, enum domain_event event, const char *why)
{
	struct node *n = ctx;

	assert_ptr_equal(d, n->domain);
	n->told[event]++;
	if (event == DOMAIN_EV_FAILED || event == DOMAIN_EV_GONE ||
	    (event == DOMAIN_EV_STATE && *why))
		STRCPY(n->why, why);
	if (event == DOMAIN_EV_GONE)
		n->domain = NULL;
}

static inline void on_found(void *ctx, struct domain *d)
{
	((struct node *)ctx)->domain = d;
}

static inline void on_adopted(void *ctx)
{
	((struct node *)ctx)->adopted++;
}

static inline void on_cannot_adopt(void *ctx, const char *why)
{
	(void)why;
	((struct node *)ctx)->not_adopted++;
}

static const struct driver_events node_events = { on_event, on_found, on_adopted, on_cannot_adopt,
						  NULL };

static inline void on_done(void *ctx, const struct err *err)
{
	struct answer *a = ctx;

	a->calls++;
	a->err = *err;
}

static inline bool is_set(void *counter)
{
	return *(unsigned *)counter > 0;
}

/* Waits until a counter is not 0, and resets it. */
static inline void await(struct node *n, unsigned *counter, const char *what)
{
	kit_loop_until(n->rig->loop, is_set, counter, PATIENCE_S, what);
	*counter = 0;
}

static inline void await_event(struct node *n, enum domain_event event)
{
	await(n, &n->told[event], domain_event_text(event));
}

static inline struct domain_info info_of(const struct node *n)
{
	struct domain_info info;

	assert_non_null(n->domain);
	n->driver.ops->info(n->driver.drv, n->domain, &info);
	return info;
}

static inline void await_state(struct node *n, enum domain_state state)
{
	while (info_of(n).state != state)
		await_event(n, DOMAIN_EV_STATE);
}

typedef int step_fn(void *drv, struct domain *d, driver_done_fn *done, void *ctx,
		    struct err *ret_err);

static inline int begin(struct node *n, step_fn *fn, struct answer *a)
{
	return fn(n->driver.drv, n->domain, on_done, a, &a->err);
}

static inline void succeeds(struct node *n, int begun, struct answer *a)
{
	if (begun == 0)
		await(n, &a->calls, "the end of a step");
	if (begun || a->err.code)
		fail_msg("%s", a->err.text);
}

static inline void step(struct node *n, step_fn *fn)
{
	struct answer a = { 0 };

	succeeds(n, begin(n, fn, &a), &a);
}

/* One that was built with this test. */
static inline const char *built(const char *program, char ret[static PATH_MAX])
{
	assert_non_null(realpath("/proc/self/exe", ret));
	snprintf(strrchr(ret, '/'), 64, "/../bin/%s", program);
	return ret;
}

static inline void start_xen(struct node *n)
{
	struct rig *r = n->rig;
	char program[PATH_MAX];
	const struct xen_conf conf = { .program = built("domus-xen-fake", program),
				       .run_dir = n->run_dir,
				       .offers = "" };

	n->driver = xen_driver_new(&conf, &r->env, r->loop, &r->children, &node_events, n, NULL);
}

static inline void start_agent(struct node *n)
{
	n->rig->start(n);
	assert_non_null(n->driver.ops);
	n->driver.ops->adopt(n->driver.drv);
}

static inline void stop_agent(struct node *n)
{
	n->driver.ops->free(n->driver.drv);
	n->domain = NULL;
	memset(n->told, 0, sizeof(n->told));
}

static inline void restart_agent(struct node *n)
{
	stop_agent(n);
	start_agent(n);
	await(n, &n->adopted, "the adoption");
}

static inline struct domain_args args_of(struct rig *r, uint64_t epoch)
{
	static const struct hosts loopback = { { "127.0.0.1" }, 1 };

	return (struct domain_args){ .spec = r->spec,
				     .epoch = epoch,
				     .layout = 2,
				     .disk_paths = (const char *const *)&r->disk,
				     .listen_hosts = &loopback };
}

static inline int begin_create(struct node *n, struct answer *a)
{
	struct domain_args args = args_of(n->rig, 7);

	return n->driver.ops->create(n->driver.drv, &args, on_done, a, &n->domain, &a->err);
}

static inline void start_guest(struct node *n)
{
	struct answer a = { 0 };

	succeeds(n, begin_create(n, &a), &a);
	step(n, n->driver.ops->cont);
}

/* Encrypted, towards @peer. */
static inline struct stream_way way_to(const struct node *peer)
{
	_cleanup_(mem_freep) char *path = kit_path(peer->run_dir, "migration.key");
	struct stream_way way = { .epoch = 8 };
	struct stream_key key;

	assert_int_equal(stream_key_load(path, &key, NULL), 0);
	STRCPY(way.peer_key, key.shown);
	return way;
}

static inline void begin_migration(struct node *from, struct node *to, uint64_t bytes_per_s)
{
	struct domain_args args = args_of(from->rig, 8);
	struct send_params params = { .max_bytes_per_s = bytes_per_s,
				      .downtime_ms = 300,
				      .deadline_us = PATIENCE_S * US_PER_S,
				      .way = way_to(to) };
	struct answer a = { 0 };

	args.way = way_to(from);
	succeeds(
		to,
		to->driver.ops->prepare_in(to->driver.drv, &args, on_done, &a, &to->domain, &a.err),
		&a);
	assert_int_equal(info_of(to).state, DOMAIN_INCOMING);
	params.address = to->driver.ops->incoming_address(to->driver.drv, to->domain);
	succeeds(from,
		 from->driver.ops->send(from->driver.drv, from->domain, &params, on_done, &a,
					&a.err),
		 &a);
}

static inline void migrate(struct node *from, struct node *to)
{
	begin_migration(from, to, UINT64_C(1) << 32);
	await_event(from, DOMAIN_EV_SENT);
	await_event(to, DOMAIN_EV_LOADED);
}

static inline void node_open(struct rig *r, struct node *n, const char *name)
{
	*n = (struct node){ .rig = r, .run_dir = kit_path(r->dir, name) };
	STRCPY(n->name, name);
	assert_int_equal(mkdir(n->run_dir, 0700), 0);
	fake_open(&n->fake, n->run_dir);
	start_agent(n);
	await(n, &n->adopted, "the first adoption");
}

static inline struct guest_spec *spec_with(const char *keys)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	struct guest_spec *spec = NULL;
	struct err err;

	buf_printf(&text, "{\"name\":\"web\",\"uuid\":\"" GUEST_UUID "\",\"vnc\":false,%s}", keys);
	if (spec_parse(text.data, text.len, &spec, &err) < 0)
		fail_msg("%s", err.text);
	spec_complete(spec);
	return spec;
}

#define ONE_DISK "\"memory_mib\":32,\"disks\":[{\"volume\":\"web\"}]"
#define ON_XEN   "\"hypervisor\":\"xen\",\"type\":\"pvh\","

/* The state is a rig with @start and @keys. */
static inline int rig_open(void **state)
{
	struct rig *r = mem_dup(*state, sizeof(*r));

	*state = r;
	r->loop = loop_new();
	r->env = loop_env(r->loop);
	r->runner = child_runner_new(r->loop);
	r->children = child_runner_children(r->runner);
	r->dir = kit_mkdir();
	r->disk = kit_path(r->dir, "web.raw");
	kit_write(r->disk, "");
	assert_int_equal(truncate(r->disk, 1 << 20), 0);
	r->spec = spec_with(r->keys);
	node_open(r, &r->a, "a");
	node_open(r, &r->b, "b");
	return 0;
}

/* Nothing is left of a guest, and none of its writes has outlasted it. */
static inline void node_close(struct node *n)
{
	n->fake.world->hangs[0] = n->fake.world->fails[0] = '\0';
	if (n->domain)
		step(n, n->driver.ops->kill);
	stop_agent(n);
	assert_int_equal(n->fake.world->late_writes, 0);
	assert_int_equal(fake_valves(&n->fake), 0);
	fake_close(&n->fake);
	free(n->run_dir);
}

static inline void rig_free(struct rig *r)
{
	spec_free(r->spec);
	child_runner_free(r->runner);
	loop_free(r->loop);
	free(r->disk);
	kit_rmdir(r->dir);
	free(r);
}

#endif
