/* SPDX-License-Identifier: Apache-2.0
 * The history of three nodes, on real files: all know every guest's, and what one has missed or
 * lost comes back. Each guest uses 1,000 us of CPU a second, times the number of its node. */
#include "side_kit.h"

#include "history/serve.h"
#include "recorder/recorder.h"

#include <jansson.h>
#include <unistd.h>

#define MINUTE INT64_C(60)

struct host {
	struct fixture *f;
	struct recorder *recorder;
	char *file;
	/* Its domus-history: */
	struct buf request;
	child_done_fn *done;
	void *arg;
	struct env_timer *timer;
	bool hangs, full;
	int runs;
};

struct asked {
	struct visit visit;
	uint32_t node;
};

struct fixture {
	struct site site;
	char *dir;
	struct host hosts[NODES + 1];
	VEC(struct asked) visits;
	struct env_timer *answering;
	json_t *answer;
};

static void answer_visits(void *ctx)
{
	struct fixture *f = ctx;
	uint64_t age_us = (uint64_t)env_now(&f->site.env).us + 1000 * US_PER_S;

	for (; f->visits.n; f->visits.n--) {
		const struct asked *a = &f->visits.v[f->visits.n - 1];
		struct visit_result result = { .usage = { .pid = a->node, .age_us = age_us } };

		result.usage.counters[COUNTER_CPU_US] = age_us * a->node / 1000;
		a->visit.done(a->visit.ctx, &result);
	}
}

int engine_visit(struct engine *e, const char *guest, const struct visit *visit,
		 struct err *ret_err)
{
	struct fixture *f = container_of(e->site, struct fixture, site);

	(void)ret_err;
	if (!strcmp(guest, "hung"))
		return 0;
	vec_push(&f->visits, (struct asked){ *visit, e->node });
	env_defer(&f->site.env, &f->answering, answer_visits, f);
	return 0;
}

/* These guests are too small for a report of their memory. */
int engine_submit(struct engine *e, const struct command *c, engine_done_fn *done, void *ctx,
		  struct command_id *ret_id, struct err *ret_err)
{
	(void)e, (void)done, (void)ctx, (void)ret_id, (void)ret_err;
	fail_msg("%s is reported", c->name);
	return -EAGAIN;
}

static void run_helper(void *ctx)
{
	_cleanup_(buf_free) struct buf out = { 0 };
	struct child_end end = { .status = 1 };
	struct host *h = ctx;
	struct err err = { 0 };

	if (h->full && h->request.data[0] == HISTORY_STORE)
		err_set(&err, -ENOSPC, "the disk is full");
	else
		end.status = history_serve(h->file, h->request.data, h->request.len, &out, &err);
	end.out = buf_cstr(&out);
	end.out_len = out.len;
	end.err = err.text;
	end.err_len = strlen(err.text);
	TAKE_PTR(h->done)(h->arg, &end);
}

static int spawn(void *ctx, const struct child_spec *spec, child_done_fn *done, void *arg,
		 struct child **ret_child, struct err *ret_err)
{
	off_t size = lseek(spec->fds[0], 0, SEEK_END);
	struct host *h = ctx;

	(void)ret_err;
	assert_null(h->done);
	buf_clear(&h->request);
	assert_int_equal(pread(spec->fds[0], buf_extend(&h->request, size), size, 0), size);
	h->done = done;
	h->arg = arg;
	h->runs++;
	if (!h->hangs)
		env_timer(&h->f->site.env, &h->timer, 5 * US_PER_MS, run_helper, h);
	*ret_child = ctx;
	return 0;
}

static void cancel(void *ctx, struct child *child)
{
	struct host *h = ctx;

	(void)child;
	h->done = NULL;
	env_cancel(&h->f->site.env, &h->timer);
}

static void start(struct fixture *f, uint32_t node)
{
	static const struct child_ops ops = { spawn, cancel };
	struct engine *e = &f->site.engines[node];
	struct host *h = &f->hosts[node];

	h->recorder = recorder_new(&(struct recorder_conf){ f->site.env,
							    { &ops, h },
							    e,
							    &e->side,
							    "domus-history",
							    h->file,
							    f->dir,
							    MINUTE,
							    0 });
}

static void stop(struct fixture *f, uint32_t node)
{
	answer_visits(f);
	recorder_free(TAKE_PTR(f->hosts[node].recorder));
}

/* Time then stands 45 s into a minute, when all have stored the one before. */
static void begin(struct fixture *f)
{
	*f = (struct fixture){ .dir = kit_mkdir() };
	site_begin(&f->site);
	site_add_guest(&f->site, "web1", 1);
	site_add_guest(&f->site, "hung", 1);
	for (uint32_t node = 1; node <= NODES; node++) {
		f->hosts[node] =
			(struct host){ f, .file = kit_path(f->dir,
							   (char[]){ (char)('0' + node), 0 }) };
		start(f, node);
	}
	site_run(&f->site, 45);
}

static void end(struct fixture *f)
{
	for (uint32_t node = 1; node <= NODES; node++) {
		stop(f, node);
		free(f->hosts[node].file);
		buf_free(&f->hosts[node].request);
	}
	site_end(&f->site);
	vec_free(&f->visits);
	json_decref(f->answer);
	kit_rmdir(f->dir);
}

static void answered(void *ctx, const struct err *err, const char *series)
{
	assert_int_equal(err->code, 0);
	((struct fixture *)ctx)->answer = json_loads(series, 0, NULL);
}

static int ask(struct fixture *f, uint32_t node, struct history_series series, uint64_t since_s)
{
	struct history_time time = recorder_time(f->hosts[node].recorder);
	struct history_range range = history_range(&time, since_s, time.now_s, HISTORY_POINTS_MAX);

	return recorder_query(f->hosts[node].recorder, &range, &series, 1, answered, f, NULL);
}

static const json_t *values(struct fixture *f, uint32_t node, struct history_series series,
			    const char *metric, uint64_t since_s)
{
	json_decref(TAKE_PTR(f->answer));
	assert_int_equal(ask(f, node, series, since_s), 0);
	while (!f->answer)
		assert_true(venv_step(f->site.venv, (struct mono){ INT64_MAX }));
	return json_object_get(
		json_object_get(json_object_get(json_array_get(f->answer, 0), "metrics"), metric),
		"values");
}

/* A character for each minute since the beginning: the node that the guest ran on, or '-'. */
static void assert_story(struct fixture *f, uint32_t node, const char *guest, const char *expected)
{
	const json_t *list = values(f, node, series_of_guest(model_guest(&f->site.model, guest)),
				    "cpu_us_per_s", BEGINNING_S);
	_cleanup_(buf_free) struct buf story = { 0 };
	json_t *value;
	size_t i;

	json_array_foreach(list, i, value)
		buf_char(&story, json_is_null(value)
					 ? '-'
					 : (char)('0' + (json_integer_value(value) + 500) / 1000));
	assert_string_equal(buf_cstr(&story), expected);
}

/* The target's process is old here, so its first minute only sets the counters. */
static void test_history_follows_a_guest_and_outlives_its_node(void **state)
{
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	site_run(&f.site, 3 * MINUTE);
	model_guest(&f.site.model, "web1")->owner.node = 2;
	stop(&f, 1);
	site_run(&f.site, 3 * MINUTE);
	assert_story(&f, 2, "web1", "111-22");
	assert_story(&f, 3, "web1", "111-22");
	assert_story(&f, 3, "hung", "");
}

static void test_a_rename_keeps_it_and_a_namesake_gets_none(void **state)
{
	_cleanup_(end) struct fixture f;
	struct id uuid;

	(void)state;
	begin(&f);
	site_run(&f.site, 2 * MINUTE);
	uuid = model_guest(&f.site.model, "web1")->uuid;
	site_add_guest(&f.site, "web1", 1);
	site_add_guest(&f.site, "shop", 0)->uuid = uuid;
	site_run(&f.site, 2 * MINUTE);
	assert_story(&f, 2, "shop", "11--");
	assert_story(&f, 2, "web1", "---1");
}

static void test_both_sides_of_a_partition_catch_up(void **state)
{
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	site_add_guest(&f.site, "db1", 3);
	f.site.engines[3].cut = true;
	site_run(&f.site, 4 * MINUTE);
	assert_story(&f, 1, "db1", "");
	f.site.engines[3].cut = false;
	site_run(&f.site, 2 * MINUTE);
	assert_story(&f, 1, "db1", "-33333");
	assert_story(&f, 3, "web1", "111111");
	assert_false(recorder_is_catching_up(f.hosts[3].recorder));
}

/* The first hours are then only in the coarser tier. The clock jumps over the day. */
static void test_a_node_returns_after_more_than_a_day(void **state)
{
	_cleanup_(end) struct fixture f;
	struct history_series web1;
	json_auto_t *known = NULL;

	(void)state;
	begin(&f);
	web1 = series_of_guest(model_guest(&f.site.model, "web1"));
	stop(&f, 2);
	stop(&f, 3);
	site_run(&f.site, 3 * MINUTE);
	venv_set_wall(f.site.venv,
		      (struct wall){ env_wall(&f.site.env).us + US_PER_S * 30 * 3600 });
	site_run(&f.site, 3 * MINUTE);
	start(&f, 3);
	site_run(&f.site, MINUTE);
	known = json_deep_copy(values(&f, 1, web1, "cpu_us_per_s", BEGINNING_S));
	assert_int_equal(json_array_size(known), 61);
	assert_in_range(json_integer_value(json_array_get(known, 0)), 999, 1000);
	assert_true(json_equal(known, values(&f, 3, web1, "cpu_us_per_s", BEGINNING_S)));
}

static void test_frames_larger_than_a_message_come_at_a_bounded_rate(void **state)
{
	_cleanup_(end) struct fixture f;
	char name[16];
	size_t before;

	(void)state;
	begin(&f);
	stop(&f, 2);
	stop(&f, 3);
	for (int i = 0; i < 3000; i++) {
		snprintf(name, sizeof(name), "g%d", i);
		site_add_guest(&f.site, name, 1);
	}
	site_run(&f.site, 3 * MINUTE);
	before = f.site.engines[1].sent_bytes;
	start(&f, 3);
	site_run(&f.site, 4);
	assert_in_range(f.site.engines[1].sent_bytes - before, HISTORY_PARTS_BYTES,
			5 * ORDER_MESSAGE_MAX);
	site_run(&f.site, MINUTE - 4);
	for (int i = 0; i < 3000; i += 300) {
		snprintf(name, sizeof(name), "g%d", i);
		assert_story(&f, 3, name, "-111");
	}
}

static void test_nothing_is_pulled_during_a_failover(void **state)
{
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	stop(&f, 3);
	site_run(&f.site, 2 * MINUTE);
	map_put_u64(f.site.model.operations, 1,
		    mem_dup(&(struct operation){ .kind = OP_FENCE }, sizeof(struct operation)));
	start(&f, 3);
	site_run(&f.site, MINUTE);
	assert_story(&f, 3, "web1", "--1");
	assert_true(recorder_is_catching_up(f.hosts[3].recorder));
	map_remove_u64(f.site.model.operations, 1);
	site_run(&f.site, MINUTE);
	assert_story(&f, 3, "web1", "1111");
}

static void test_a_full_disk_and_a_damaged_file_heal(void **state)
{
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	f.hosts[1].full = true;
	site_run(&f.site, 2 * MINUTE + 20);
	assert_string_equal(recorder_problem(f.hosts[1].recorder), "the disk is full");
	f.hosts[1].full = false;
	site_run(&f.site, 2 * MINUTE - 20);
	assert_null(recorder_problem(f.hosts[1].recorder));
	assert_story(&f, 1, "web1", "1111");
	kit_write(f.hosts[2].file,
		  "This is no database, and it is longer than the header of one would be. Really.");
	site_run(&f.site, 2 * MINUTE);
	assert_story(&f, 2, "web1", "111111");
}

static void test_a_hung_disk_holds_one_process_and_spares_the_others(void **state)
{
	_cleanup_(end) struct fixture f;
	int runs, queued = 0;

	(void)state;
	begin(&f);
	f.hosts[1].hangs = true;
	runs = f.hosts[1].runs;
	site_run(&f.site, 3 * MINUTE);
	while (ask(&f, 1, (struct history_series){ 0 }, BEGINNING_S) == 0)
		assert_true(++queued < 100);
	recorder_cancel(f.hosts[1].recorder, &f);
	assert_int_equal(ask(&f, 1, (struct history_series){ 0 }, BEGINNING_S), 0);
	assert_int_equal(f.hosts[1].runs, runs + 1);
	assert_story(&f, 2, "web1", "111");
}

static void test_pools(void **state)
{
	const struct pool pool = { .name = "default", .total = 1000, .free = 400 };
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	map_put(f.site.model.pools, pool.name, mem_dup(&pool, sizeof(pool)));
	site_run(&f.site, MINUTE);
	assert_int_equal(json_integer_value(
				 json_array_get(values(&f, 2, series_of_pool(&f.site.model, &pool),
						       "used_bytes", BEGINNING_S),
						0)),
			 600);
}

static void test_malformed_messages_do_no_harm(void **state)
{
	_cleanup_(end) struct fixture f;
	uint8_t bytes[64];

	(void)state;
	begin(&f);
	for (size_t i = 0; i < 3000; i++) {
		env_random(&f.site.env, bytes, sizeof(bytes));
		memcpy(bytes,
		       (uint8_t[]){ SIDE_HISTORY_SAMPLES + i % 3, MINUTE, 0, 0, 0, 2, 0, 0, 0 }, 9);
		site_send(&f.site.engines[1].side, bytes, 1 + i % sizeof(bytes));
	}
	site_run(&f.site, 2 * MINUTE);
	assert_story(&f, 2, "web1", "11");
	assert_null(recorder_problem(f.hosts[2].recorder));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_history_follows_a_guest_and_outlives_its_node),
		cmocka_unit_test(test_a_rename_keeps_it_and_a_namesake_gets_none),
		cmocka_unit_test(test_both_sides_of_a_partition_catch_up),
		cmocka_unit_test(test_a_node_returns_after_more_than_a_day),
		cmocka_unit_test(test_frames_larger_than_a_message_come_at_a_bounded_rate),
		cmocka_unit_test(test_nothing_is_pulled_during_a_failover),
		cmocka_unit_test(test_a_full_disk_and_a_damaged_file_heal),
		cmocka_unit_test(test_a_hung_disk_holds_one_process_and_spares_the_others),
		cmocka_unit_test(test_pools),
		cmocka_unit_test(test_malformed_messages_do_no_harm),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
