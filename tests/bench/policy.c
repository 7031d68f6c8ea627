/* SPDX-License-Identifier: Apache-2.0
 * domus-bench-policy: the planner on clusters by a seed, in processor time of one core: what else the machine does does not count.
 * Prints one line of JSON.
 *
 *	domus-bench-policy scratch NODES GUESTS RULES	all guests from nothing
 *	domus-bench-policy one NODES GUESTS RULES	one new guest after the other, with an index that is there
 *	domus-bench-policy decide NODES GUESTS RULES	the same, as the leader does it: all else is looked at too
 *	domus-bench-policy recover NODES GUESTS RULES	the loss of one node, some hundred times
 *	domus-bench-policy drain NODES GUESTS SEED	a node of a cluster that is nine tenths full
 *	domus-bench-policy quality NODES GUESTS SEED	against what is known to be possible; GUESTS on each node
 *	domus-bench-policy forecast NODES GUESTS NEEDS	the loss of one node under a balance rule; each guest has NEEDS needs
 *	domus-bench-policy failover NODES GUESTS CIB	one node lost, from nothing; the same cluster is written to the file CIB */
#include "crowd/crowd.h"
#include "crowd/asking.h"
#include "policy/foretell.h"
#include "policy/ha.h"
#include "policy/plan.h"
#include "policy/text.h"

#include <malloc.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

static const struct place_wish any;

static double now_us(void)
{
	struct timespec ts;

	clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &ts);
	return (double)ts.tv_sec * 1e6 + (double)ts.tv_nsec / 1e3;
}

/* Carries a plan out at once. */
static void settle(struct model *m, const struct plan *plan)
{
	for (size_t i = 0; i < plan->steps.n; i++)
		crowd_seat(m, model_guest(m, plan->steps.v[i].guest->name), plan->steps.v[i].to);
}

static void place_all(struct crowd *c)
{
	struct planner *p = planner_new(c->m, c->rules, 0);
	struct plan plan = { 0 };

	plan_starts(p, &plan);
	settle(c->m, &plan);
	plan_free(&plan);
	planner_free(p);
}

static void scratch(uint32_t nodes, uint32_t guests, const char *rules)
{
	struct crowd c = crowd_new(nodes, guests, (uint32_t)atoi(rules), 1);
	size_t before = mallinfo2().uordblks, bytes;
	double began = now_us(), indexed, done;
	struct planner *p = planner_new(c.m, c.rules, 0);
	struct plan plan = { 0 };

	indexed = now_us();
	bytes = mallinfo2().uordblks - before;
	plan_starts(p, &plan);
	done = now_us();
	printf("{\"seconds\": %.6f, \"index_seconds\": %.6f, \"bytes_per_guest\": %.1f, \"left\": %zu}\n", (done - began) / 1e6,
	       (indexed - began) / 1e6, (double)bytes / guests, plan.left.n);
	plan_free(&plan);
	planner_free(p);
	crowd_free(&c);
}

static int compare(const void *a, const void *b)
{
	double x = *(const double *)a, y = *(const double *)b;

	return (x > y) - (x < y);
}

#define TIMES 2000
#define DECISIONS 50

static void print_times(double *took, size_t n, const char *more, size_t value)
{
	qsort(took, n, sizeof(*took), compare);
	printf("{\"p50_us\": %.2f, \"p99_us\": %.2f, \"%s\": %zu}\n", took[n / 2], took[n * 99 / 100], more, value);
}

/* From its definition to the node that is chosen, and why: what the leader does for it. */
static void one(uint32_t nodes, uint32_t guests, const char *rules)
{
	struct crowd c = crowd_new(nodes, guests, (uint32_t)atoi(rules), 1);
	static double took[TIMES];
	struct planner *p;
	uint64_t seed = 5;
	size_t left = 0;

	place_all(&c);
	p = planner_new(c.m, c.rules, 0);
	for (size_t i = 0; i < TIMES; i++) {
		char name[MODEL_NAME_MAX], why[MODEL_TEXT_MAX];
		struct guest *g;
		uint32_t node;
		double began;

		snprintf(name, sizeof(name), "s%04u-new%zu", (unsigned int)crowd_random(&seed, guests / 25), i);
		g = crowd_guest(c.m, name, 4096 * (1 + (uint32_t)crowd_random(&seed, 8)), 0);
		crowd_fact(&g->facts, "tier", i % 4 ? "silver" : "gold");
		began = now_us();
		planner_guest(p, name);
		node = planner_place(p, name, &any, why);
		took[i] = now_us() - began;
		left += !node;
		crowd_seat(c.m, g, node);
		planner_guest(p, name);
	}
	print_times(took, TIMES, "left", left);
	planner_free(p);
	crowd_free(&c);
}

/* What the leader does when one more guest is to run: all of ha_step, with the index of the decisions before (@kept) or without. */
static double decide(struct model *m, const char *name, struct planner **kept)
{
	struct ha_out out;
	double began = now_us(), took;

	if (kept)
		ha_step(m, &ha_conf_default, kept, 0, &out);
	else
		ha_step_cold(m, &ha_conf_default, 0, &out);
	took = now_us() - began;
	if (out.commands.n != 1 || out.commands.v[0].kind != CMD_GUEST_START || strcmp(out.commands.v[0].name, name) != 0)
		exit(1);
	if (kept)
		crowd_seat(m, model_guest(m, name), out.commands.v[0].node);
	ha_out_free(&out);
	return took;
}

static void decisions(uint32_t nodes, uint32_t guests, const char *rules)
{
	struct crowd c = crowd_new(nodes, guests, (uint32_t)atoi(rules), 1);
	struct planner *kept = NULL;
	static double took[DECISIONS];
	double anew = 0;

	place_all(&c);
	c.m->rules = c.rules;
	for (size_t i = 0; i < DECISIONS; i++) {
		char name[MODEL_NAME_MAX];
		struct guest *g;

		snprintf(name, sizeof(name), "new%zu", i);
		g = crowd_guest(c.m, name, 4096, 0);
		g->revision = ++c.m->index;
		if (!i)
			anew = decide(c.m, name, NULL);
		took[i] = decide(c.m, name, &kept);
		g->revision = ++c.m->index;
	}
	print_times(took, DECISIONS, "anew_us", (size_t)anew);
	planner_free(kept);
	c.m->rules = NULL;
	crowd_free(&c);
}

/* The node is proven off: its guests are to run again. Gives what it took to plan that. */
static double lose(struct crowd *c, struct planner *p, uint32_t node, struct plan *plan)
{
	struct map_iter it = { 0 };
	VEC(struct guest *) victims = { 0 };
	struct guest *g, **v;
	double began, took;

	while ((g = map_next(c->m->guests, &it)))
		if (g->owner.node == node)
			vec_push(&victims, g);
	model_node(c->m, node)->state = NODE_FENCED;
	vec_each(v, &victims) {
		crowd_seat(c->m, *v, 0);
		(*v)->state = GUEST_RECOVERING;
	}
	began = now_us();
	planner_node(p, node);
	vec_each(v, &victims)
		planner_guest(p, (*v)->name);
	plan_starts(p, plan);
	took = now_us() - began;
	model_node(c->m, node)->state = NODE_ONLINE;
	planner_node(p, node);
	vec_each(v, &victims) {
		crowd_seat(c->m, *v, node);
		planner_guest(p, (*v)->name);
	}
	vec_free(&victims);
	return took;
}

static void recover(uint32_t nodes, uint32_t guests, const char *rules)
{
	struct crowd c = crowd_new(nodes, guests, (uint32_t)atoi(rules), 1);
	static double took[TIMES];
	struct planner *p;
	size_t extra = 0, n = 0;

	place_all(&c);
	p = planner_new(c.m, c.rules, 0);
	for (uint32_t node = 1; node <= nodes && n < TIMES; node += 1 + nodes / 200) {
		struct plan plan = { 0 };

		took[n++] = lose(&c, p, node, &plan);
		for (size_t i = 0; i < plan.steps.n; i++)
			extra += plan.steps.v[i].extra;
		extra += plan.left.n;
		plan_free(&plan);
	}
	print_times(took, n, "extra", extra);
	planner_free(p);
	crowd_free(&c);
}

/* Nine tenths of what the others have together: there is room for all, but little. */
static void drain(uint32_t nodes, uint32_t guests, const char *seed)
{
	struct crowd c = crowd_planted(nodes, guests, 900 * (nodes - 1) / nodes, (uint64_t)atoi(seed));
	struct plan plan = { 0 };
	struct planner *p;
	size_t extra = 0, there = 0;
	struct map_iter it = { 0 };
	const struct guest *g;

	place_all(&c);
	while ((g = map_next(c.m->guests, &it)))
		there += g->owner.node == 1;
	p = planner_new(c.m, c.rules, 0);
	plan_drain(p, &(uint32_t){ 1 }, 1, &plan);
	for (size_t i = 0; i < plan.steps.n; i++)
		extra += plan.steps.v[i].extra;
	printf("{\"guests\": %zu, \"extra\": %zu, \"left\": %zu}\n", there, extra, plan.left.n);
	plan_free(&plan);
	planner_free(p);
	crowd_free(&c);
}

/* What rules add to the cost of a guest where it is. */
static double penalty(struct planner *p, const struct guest *g)
{
	const struct place_wish here = { .only = g->owner.node };
	place_candidates all = { 0 };
	const struct place_term *t;
	double sum = 0;

	planner_explain(p, g->name, &here, &all);
	vec_each(t, &all.v->terms)
		sum += strcmp(t->what, "load") ? t->per_mille : 0;
	place_candidates_free(&all);
	return sum;
}

/*
 * A placement costs each MiB of a guest the load of its node, in per mille, and what rules add. It can cost no less than the load of all
 * nodes taken as one; and here it is known that it need not cost more.
 */
static void quality(uint32_t nodes, uint32_t guests, const char *seed)
{
	struct crowd c = crowd_planted(nodes, guests, 800, (uint64_t)atoi(seed));
	double *used = calloc(nodes + 1, sizeof(*used)), all = 0, cost = 0, most = 0, memory = (double)model_node(c.m, 1)->memory_mib;
	struct map_iter it = { 0 };
	const struct guest *g;
	struct planner *p;

	place_all(&c);
	/* As much room again, so that its own size, which is asked for once more, does not matter. */
	p = planner_new(c.m, c.rules, 0);
	while ((g = map_next(c.m->guests, &it))) {
		used[g->owner.node] += g->memory_mib;
		all += g->memory_mib;
	}
	it = (struct map_iter){ 0 };
	while ((g = map_next(c.m->guests, &it)))
		cost += g->memory_mib * (1000 * used[g->owner.node] / memory + penalty(p, g));
	for (uint32_t i = 1; i <= nodes; i++)
		most = used[i] > most ? used[i] : most;
	printf("{\"cost\": %.3f, \"bound\": %.3f, \"fullest\": %.3f, \"left\": %d}\n", cost / all, 1000 * all / nodes / memory,
	       1000 * most / memory, used[0] > 0);
	free(used);
	planner_free(p);
	crowd_free(&c);
}

static void failover(uint32_t nodes, uint32_t guests, const char *path)
{
	struct crowd c = crowd_new(nodes, guests, 0, 1);
	FILE *cib = fopen(path, "w");
	struct plan plan = { 0 };
	struct planner *p;
	double began, done;

	place_all(&c);
	if (!cib)
		exit(1);
	crowd_cib(c.m, 1, cib);
	fclose(cib);
	began = now_us();
	p = planner_new(c.m, c.rules, 0);
	plan_fail(p, (const uint32_t[]){ 1 }, 1, &plan);
	done = now_us();
	printf("{\"us\": %.2f, \"starts\": %zu, \"left\": %zu}\n", done - began, plan.steps.n, plan.left.n);
	plan_free(&plan);
	planner_free(p);
	crowd_free(&c);
}

/* The linker sends each decision of a forecast through here. */
typeof(ha_step) __real_ha_step, __wrap_ha_step;
static double longest_decision_us;

void __wrap_ha_step(const struct model *m, const struct ha_conf *conf, struct planner **kept, int64_t at_us, struct ha_out *out)
{
	double began = now_us(), took;

	__real_ha_step(m, conf, kept, at_us, out);
	took = now_us() - began;
	if (took > longest_decision_us)
		longest_decision_us = took;
}

/* The guests are dealt out in turn, and need about half of each resource. */
static struct model *needy_cluster(uint32_t nodes, uint32_t guests, uint32_t needs)
{
	struct model *m = model_new();
	uint64_t seed = 1;

	m->level = 5;
	m->index = m->term = m->time_us = 1;
	for (uint32_t id = 1; id <= nodes; id++) {
		struct node *n = crowd_node(m, id, 131072, 32);

		STRCPY(n->fence_agent, "fence_any");
		n->last_term = m->term;
		vec_push(&m->members, (struct model_member){ id, n->incarnation });
		vec_push(&m->ring, id);
		for (uint32_t k = 0; k < needs; k++)
			crowd_number(&n->facts, SAY("res", NUM(k)), 10 * guests / nodes);
	}
	for (uint32_t i = 0; i < guests; i++) {
		struct guest *g = crowd_guest(m, SAY("g", NUM(i)), 1024u << crowd_random(&seed, 3), 1 + i % nodes);

		for (uint32_t k = 0; k < needs; k++)
			crowd_need(g, SAY("res", NUM(k)), 1 + (uint32_t)crowd_random(&seed, 9));
	}
	vec_add(&m->policies)->text = mem_strdup("balance when spread > 5% for 10s, at most 2 moves at once\n");
	if (model_take_rules(m) < 0)
		exit(1);
	return m;
}

static void forecast(uint32_t nodes, uint32_t guests, const char *needs)
{
	struct model *m = needy_cluster(nodes, guests, (uint32_t)atoi(needs));
	const struct whatif loss = { .lost = (const uint32_t[]){ 1 }, .n_lost = 1 };
	double began = now_us();
	struct foretold f;
	struct err err;

	if (foretell(m, &ha_conf_default, m->time_us, &loss, &f, &err) < 0 || f.refused || f.steps.n <= guests / nodes)
		exit(1);
	printf("{\"us\": %.2f, \"longest_us\": %.2f, \"steps\": %zu}\n", now_us() - began, longest_decision_us, f.steps.n);
	foretold_free(&f);
	model_free(m);
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		void (*run)(uint32_t nodes, uint32_t guests, const char *more);
	} what[] = {
		{ "scratch", scratch }, { "one", one }, { "decide", decisions }, { "recover", recover }, { "drain", drain }, { "quality", quality },
		{ "failover", failover }, { "forecast", forecast },
	};

	for (size_t i = 0; argc == 5 && i < ARRAY_SIZE(what); i++)
		if (!strcmp(argv[1], what[i].name) && atoi(argv[2]) > 1 && atoi(argv[3]) > 0) {
			what[i].run((uint32_t)atoi(argv[2]), (uint32_t)atoi(argv[3]), argv[4]);
			return 0;
		}
	fprintf(stderr, "usage: domus-bench-policy WHAT NODES GUESTS MORE: see tests/bench/policy.c\n");
	return 2;
}
