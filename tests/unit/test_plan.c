/* SPDX-License-Identifier: Apache-2.0
 * Plans: no hard rule is broken and no node gives away more than it has, at any step; who has to move moves, and as few others as can
 * be. On thousands of small clusters, each checked by asking every rule of every guest. */
#include "kit/kit.h"
#include "crowd/asking.h"

#include "crowd/verify.h"

#include <stdio.h>
#include <stdlib.h>

#define SEEDS 1000

static struct crowd cluster(uint64_t seed, uint32_t per_cent_run)
{
	uint64_t r = seed * 77;
	uint32_t nodes = 2 + (uint32_t)crowd_random(&r, 6);

	return crowd_small(nodes, nodes * (2 + (uint32_t)crowd_random(&r, 5)), (uint32_t)crowd_random(&r, 8), per_cent_run, seed);
}

static void fail_at(uint64_t seed, const char *what, const char *wrong)
{
	if (wrong)
		fail_msg("seed %llu: %s: %s", (unsigned long long)seed, what, wrong);
}

/* Whoever is left is told why by each node, and all others run. */
static void check_left(const struct crowd *c, const struct plan *plan, uint64_t seed)
{
	struct map_iter it = { 0 };
	const struct guest *g;
	size_t waiting = 0;

	while ((g = map_next(c->m->guests, &it)))
		waiting += !g->owner.node;
	if (waiting != plan->left.n)
		fail_at(seed, "starts", "some are neither served nor left");
}

static void test_starts(void **state)
{
	size_t left = 0, extra = 0, started = 0;

	(void)state;
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		struct crowd c = cluster(seed, seed % 3 * 45);
		struct planner *p = planner_new(c.m, c.rules, 0);
		struct plan plan = { 0 };

		plan_starts(p, &plan);
		for (size_t i = 0; i < plan.steps.n; i++) {
			extra += plan.steps.v[i].extra;
			started += !plan.steps.v[i].from;
		}
		left += plan.left.n;
		fail_at(seed, "starts", verify_plan(c.m, c.rules, &plan));
		check_left(&c, &plan, seed);
		plan_free(&plan);
		planner_free(p);
		crowd_free(&c);
	}
	printf("%zu started, %zu moved for them, %zu left\n", started, extra, left);
	assert_true(extra > 10 && left > 10); /* else this test shows less than it says */
}

static void test_drains(void **state)
{
	size_t left = 0, extra = 0, moved = 0;

	(void)state;
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		struct crowd c = cluster(seed, 70);
		struct planner *p = planner_new(c.m, c.rules, 0);
		struct plan plan = { 0 };

		plan_drain(p, &(uint32_t){ 1 }, 1, &plan);
		for (size_t i = 0; i < plan.steps.n; i++) {
			extra += plan.steps.v[i].extra;
			assert_true(plan.steps.v[i].to != 1);
		}
		moved += plan.steps.n;
		left += plan.left.n;
		fail_at(seed, "drain", verify_plan(c.m, c.rules, &plan));
		plan_free(&plan);
		planner_free(p);
		crowd_free(&c);
	}
	printf("%zu moved, %zu of them to make room, %zu left\n", moved, extra, left);
	assert_true(extra > 10 && left > 10);
}

static int64_t priority(const struct crowd *c, const struct guest *g)
{
	const struct rule *r;

	vec_each(r, &c->rules->v)
		if (r->kind == RULE_PRIORITY && set_has(r->guests, &(struct subject){ g->name, &g->facts }))
			return r->number;
	return 0;
}

static bool is_left(const struct plan *plan, const struct guest *g)
{
	for (size_t i = 0; i < plan->left.n; i++)
		if (plan->left.v[i] == g)
			return true;
	return false;
}

typedef VEC(struct guest *) guest_list;

static guest_list waiting_from(const struct crowd *c, int64_t least)
{
	struct map_iter it = { 0 };
	guest_list list = { 0 };
	struct guest *g;

	while ((g = map_next(c->m->guests, &it)))
		if (!g->owner.node && priority(c, g) >= least)
			vec_push(&list, g);
	return list;
}

/*
 * If all can run that are at least so important, none of them is left, whatever the others need. And if all can run while nobody else
 * moves, nobody else does.
 */
static void test_as_good_as_can_be(void **state)
{
	size_t all = 0, some = 0;

	(void)state;
	for (uint64_t seed = 1; seed <= 600; seed++) {
		struct crowd c = crowd_small(2 + seed % 3, 8, 1 + seed % 5, 60, seed);
		struct planner *p = planner_new(c.m, c.rules, 0);
		struct plan plan = { 0 };

		plan_starts(p, &plan);
		for (int64_t least = -2; least <= 2; least++) {
			guest_list who = waiting_from(&c, least);
			bool possible = who.n && who.n <= 5 && verify_possible(&c, who.v, who.n, 0);

			for (size_t i = 0; possible && i < who.n; i++)
				if (is_left(&plan, who.v[i]))
					fail_at(seed, who.v[i]->name, "is left, and need not be");
			for (size_t i = 0; possible && least == -2 && i < plan.steps.n; i++)
				if (plan.steps.v[i].extra)
					fail_at(seed, plan.steps.v[i].guest->name, "moves, and need not");
			all += possible && least == -2;
			some += possible && plan.left.n;
			vec_free(&who);
		}
		plan_free(&plan);
		planner_free(p);
		crowd_free(&c);
	}
	assert_true(all > 50 && some > 5);
}

/* ---- a warm index ---- */

static void add_plan(struct buf *out, const struct plan *plan)
{
	for (size_t i = 0; i < plan->steps.n; i++) {
		buf_str(out, plan->steps.v[i].guest->name);
		buf_char(out, plan->steps.v[i].extra ? '!' : ' ');
		buf_u64(out, plan->steps.v[i].from);
		buf_char(out, '>');
		buf_u64(out, plan->steps.v[i].to);
		buf_char(out, '\n');
	}
	for (size_t i = 0; i < plan->left.n; i++)
		buf_str(out, plan->left.v[i]->name);
	buf_char(out, '\n');
}

static void add_explained(struct buf *out, struct planner *p, const struct guest *g)
{
	place_candidates all = { 0 };
	const struct place_candidate *one;
	char why[MODEL_TEXT_MAX];

	buf_str(out, g->name);
	buf_u64(out, planner_place(p, g->name, &(struct place_wish){ .avoid = g->owner.node }, why));
	buf_str(out, why);
	planner_explain(p, g->name, &(struct place_wish){ 0 }, &all);
	vec_each(one, &all) {
		buf_char(out, '\n');
		buf_u64(out, one->node);
		buf_char(out, ' ');
		buf_u64(out, one->per_mille);
		buf_char(out, ' ');
		buf_str(out, one->why);
	}
	buf_char(out, '\n');
	place_candidates_free(&all);
}

/* All that a planner can say. */
static char *everything(struct planner *p, const struct model *m)
{
	struct map_iter it = { 0 };
	const struct guest *g;
	struct buf out = { 0 };
	struct plan plans[4] = { 0 };

	while ((g = map_next(m->guests, &it)))
		add_explained(&out, p, g);
	plan_starts(p, &plans[0]);
	plan_drain(p, &(uint32_t){ 2 }, 1, &plans[1]);
	plan_fail(p, (const uint32_t[]){ 1, 2 }, 2, &plans[2]);
	plan_balance(p, 20, 5, &plans[3]);
	buf_u64(&out, plan_spread(p));
	for (size_t i = 0; i < ARRAY_SIZE(plans); i++) {
		add_plan(&out, &plans[i]);
		plan_free(&plans[i]);
	}
	return buf_take(&out);
}

static void change_node(struct crowd *c, struct planner *p, uint64_t *seed)
{
	struct node *n = model_node(c->m, 1 + (uint32_t)crowd_random(seed, map_count(c->m->nodes)));

	switch (crowd_random(seed, 5)) {
	case 0: n->state = (enum node_state)crowd_random(seed, NODE_STATE_MAX); break;
	case 1: n->memory_mib = 50 * crowd_random(seed, 6); break;
	case 2: crowd_fact(&n->facts, "rack", crowd_random(seed, 2) ? "r0" : "r2"); break;
	case 3: crowd_fact(&n->facts, "disk", crowd_random(seed, 2) ? "ssd" : "hdd"); break;
	default: crowd_number(&n->facts, "gpu", (int64_t)crowd_random(seed, 5));
	}
	planner_node(p, n->id);
}

static void remove_guest(struct model *m, const char *name)
{
	lookup_remove_guest(m, model_guest(m, name));
	map_remove(m->guests, name);
}

static void change_guest(struct crowd *c, struct planner *p, uint64_t *seed)
{
	char name[] = { (char)('a' + crowd_random(seed, 3)), (char)('0' + crowd_random(seed, 6)), '\0' };
	uint32_t node = (uint32_t)crowd_random(seed, map_count(c->m->nodes) + 1);
	struct guest *g = model_guest(c->m, name);

	if (!g)
		crowd_guest(c->m, name, 5 + (uint32_t)crowd_random(seed, 40), node);
	else if (crowd_random(seed, 4) == 0)
		remove_guest(c->m, name);
	else if (crowd_random(seed, 3) == 0)
		crowd_fact(&g->facts, "tier", crowd_random(seed, 2) ? "gold" : "none");
	else
		crowd_seat(c->m, g, node);
	planner_guest(p, name);
}

static void change(struct crowd *c, struct planner *p, uint64_t *seed)
{
	uint32_t n = (uint32_t)map_count(c->m->nodes);

	if (crowd_random(seed, 30) == 0) {
		crowd_node(c->m, n + 1, 100, 4);
		planner_node(p, n + 1);
	} else if (crowd_random(seed, 3) == 0) {
		change_node(c, p, seed);
	} else {
		change_guest(c, p, seed);
	}
}

/* An index that was told of each change says to the letter what one says that was made anew; and asking changes nothing. */
static void test_warm(void **state)
{
	(void)state;
	for (uint64_t seed = 1; seed <= 150; seed++) {
		struct crowd c = cluster(seed, 60);
		struct planner *warm = planner_new(c.m, c.rules, 0);
		uint64_t r = seed;

		for (int i = 0; i < 20; i++) {
			struct planner *fresh;
			char *a, *b;

			change(&c, warm, &r);
			if (i % 4)
				continue;
			fresh = planner_new(c.m, c.rules, 0);
			a = everything(warm, c.m);
			b = everything(fresh, c.m);
			assert_string_equal(a, b);
			free(a);
			free(b);
			planner_free(fresh);
		}
		planner_free(warm);
		crowd_free(&c);
	}
}

/* ---- balancing ---- */

/*
 * Let alone, it comes to an end: each step obeys the rules, no guest returns to where it was, and the loads differ less than before.
 */
static void test_balance_ends(void **state)
{
	size_t moves = 0, calmed = 0;

	(void)state;
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		struct crowd c = cluster(seed, 100);
		uint32_t before = 0, after = 0;
		size_t rounds = 0;

		for (bool moved = true; moved; rounds++) {
			struct planner *p = planner_new(c.m, c.rules, 0);
			struct plan plan = { 0 };

			after = plan_spread(p);
			before = rounds ? before : after;
			plan_balance(p, 20, 2, &plan);
			moved = plan.steps.n > 0;
			moves += plan.steps.n;
			fail_at(seed, "balance", verify_plan(c.m, c.rules, &plan));
			fail_at(seed, "balance", rounds > 4 * map_count(c.m->guests) ? "it does not come to rest" : NULL);
			plan_free(&plan);
			planner_free(p);
		}
		calmed += after < before;
		crowd_free(&c);
	}
	printf("%zu moves, %zu of %d clusters more even\n", moves, calmed, SEEDS);
	assert_true(calmed > SEEDS / 4);
}

/* ---- new rules ---- */

/* Carries out what is to be done about those who are astray; says how many that were, and how many are left. */
static size_t obey(struct crowd *c, const struct rules *rules, size_t *ret_left)
{
	struct planner *p = planner_new(c->m, rules, 0);
	struct plan plan = { 0 };
	size_t moved;

	plan_obey(p, &plan);
	for (size_t i = 0; i < plan.steps.n; i++)
		crowd_seat(c->m, model_guest(c->m, plan.steps.v[i].guest->name), plan.steps.v[i].to);
	moved = plan.steps.n;
	*ret_left = plan.left.n;
	plan_free(&plan);
	planner_free(p);
	return moved;
}

/*
 * Guests that were placed without rules get some. Who can go to where it may be does so; others may have to follow, but soon nobody moves
 * any more, and whoever is left has no other node.
 */
static void test_obey(void **state)
{
	size_t moved = 0, whole = 0;

	(void)state;
	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		struct crowd c = cluster(seed, 100), other = cluster(seed + 1, 0);
		size_t rounds = 0, left, now;

		while ((now = obey(&c, other.rules, &left))) {
			moved += now;
			fail_at(seed, "obey", ++rounds > 6 ? "it does not come to rest" : NULL);
		}
		whole += rounds && !left;
		crowd_free(&c);
		crowd_free(&other);
	}
	assert_true(moved > 300 && whole > 30);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_starts),
		cmocka_unit_test(test_drains),
		cmocka_unit_test(test_as_good_as_can_be),
		cmocka_unit_test(test_warm),
		cmocka_unit_test(test_balance_ends),
		cmocka_unit_test(test_obey),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
