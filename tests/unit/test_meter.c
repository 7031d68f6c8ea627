/* SPDX-License-Identifier: Apache-2.0
 * Two nodes' figures of use: many guests, rates, a silent node, and silence while nobody asks. */
#include "kit/kit.h"

#include "ctl/meter.h"

#include <stdio.h>
#include <stdlib.h>

#define GUESTS 600 /* their figures fill several messages */

/* A node, with all that the meter asks of an engine. All guests are on node 2. */
struct engine {
	struct side side;
	uint32_t node;
	struct model *model;
	struct engine *peer;
	struct meter *meter;
	VEC(struct visit) visits;
	bool cut;
	int sent, rounds;
};

struct fixture {
	struct venv *venv;
	struct env env;
	struct model model;
	struct engine asker, owner;
	uint64_t wait_us;
};

const struct model *engine_model(const struct engine *e)
{
	return e->model;
}

void engine_status(struct engine *e, struct engine_status *ret)
{
	*ret = (struct engine_status){ .node = e->node };
}

int engine_visit(struct engine *e, const char *guest, const struct visit *visit,
		 struct err *ret_err)
{
	(void)guest, (void)ret_err;
	vec_push(&e->visits, *visit);
	return 0;
}

static size_t send_to_peer(struct side *side, const void *data, size_t len)
{
	struct engine *e = container_of(side, struct engine, side);

	assert_true(len <= ORDER_MESSAGE_MAX);
	e->sent++;
	if (!e->cut)
		e->peer->side.message(e->peer->side.ctx, e->node, data, len);
	return 1;
}

static void gathered(void *ctx)
{
	((struct engine *)ctx)->rounds++;
}

static void begin_node(struct fixture *f, struct engine *e, uint32_t node, struct engine *peer)
{
	*e = (struct engine){
		.side.send = send_to_peer, .node = node, .model = &f->model, .peer = peer
	};
	e->meter = meter_new(&f->env, e, gathered, e);
	meter_connect(e->meter, &e->side);
}

static void begin(struct fixture *f)
{
	*f = (struct fixture){ .venv = venv_new(1), .model.guests = map_new(free) };
	f->env = venv_env(f->venv);
	for (int i = 0; i < GUESTS; i++) {
		struct guest *g = mem_new(struct guest);

		snprintf(g->name, sizeof(g->name), "g%03d", i);
		g->owner.node = 2;
		map_put(f->model.guests, g->name, g);
	}
	begin_node(f, &f->asker, 1, &f->owner);
	begin_node(f, &f->owner, 2, &f->asker);
}

static void end(struct fixture *f)
{
	meter_free(f->asker.meter);
	meter_free(f->owner.meter);
	vec_free(&f->owner.visits);
	map_free(f->model.guests);
	venv_free(f->venv);
}

/* The process of g000 never answers. */
static void ask(struct fixture *f, uint32_t pid, uint64_t age_s, uint64_t reads)
{
	struct visit_result result = { .usage = { pid, age_s * US_PER_S,
						  .counters[COUNTER_READS] = reads } };

	result.usage.has_cpu_wait = f->wait_us;
	result.usage.cpu_wait_us = f->wait_us;
	meter_ask(f->asker.meter);
	meter_ask(f->asker.meter);
	while (f->owner.visits.n > 1) {
		struct visit visit = f->owner.visits.v[--f->owner.visits.n];

		visit.done(visit.ctx, &result);
	}
	venv_run(f->venv, mono_add(env_now(&f->env), 60 * US_PER_S));
}

static void shows(struct fixture *f, const char *guest, const char *part)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	struct jsonw j = jsonw_begin(&text);

	meter_json(f->asker.meter, map_get(f->model.guests, guest), &j);
	if (!strstr(text.data, part))
		fail_msg("%s: %s lacks %s", guest, text.data, part);
}

static void test_rates(void **state)
{
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	ask(&f, 7, 10, 100);
	shows(&f, "g000", "null");
	shows(&f, "g001", "\"disk_reads_per_s\":10,");
	ask(&f, 7, 12, 200);
	shows(&f, "g599", "\"disk_reads_per_s\":50,");
	ask(&f, 7, 13, 20); /* a disk was unplugged */
	shows(&f, "g599", "\"disk_reads_per_s\":0,");
	ask(&f, 8, 20, 60); /* another process */
	shows(&f, "g599", "\"disk_reads_per_s\":3,");
}

/* An agent of the release before sends no CPU wait, and neither does Xen. */
static void test_cpu_wait_is_told_only_where_it_is_known(void **state)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	struct jsonw j = jsonw_begin(&text);
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	ask(&f, 7, 10, 100);
	meter_json(f.asker.meter, map_get(f.model.guests, "g001"), &j);
	assert_null(strstr(text.data, "cpu_wait"));
	f.wait_us = 5000;
	ask(&f, 7, 12, 100);
	shows(&f, "g001", "\"cpu_wait_us_per_s\":2500,");
}

static void test_nodes(void **state)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	struct jsonw j = jsonw_begin(&text);
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	ask(&f, 7, 10, 100);
	jsonw_array(&j);
	meter_node_json(f.asker.meter, &(struct node){ .id = 3 }, &j);
	meter_node_json(f.asker.meter, &(struct node){ .id = 2 }, &j);
	assert_non_null(strstr(text.data, "[null,{\"cpu_us\":"));
}

static void test_a_silent_node_has_no_figures(void **state)
{
	_cleanup_(end) struct fixture f;

	(void)state;
	begin(&f);
	ask(&f, 7, 10, 100);
	f.owner.cut = true;
	ask(&f, 7, 12, 200);
	shows(&f, "g001", "null");
	assert_int_equal(f.asker.rounds, 2);
	assert_int_equal(f.asker.sent, 6); /* a question, its host and its guests in each round */
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_rates),
		cmocka_unit_test(test_cpu_wait_is_told_only_where_it_is_known),
		cmocka_unit_test(test_nodes),
		cmocka_unit_test(test_a_silent_node_has_no_figures),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
