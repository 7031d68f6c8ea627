/* SPDX-License-Identifier: Apache-2.0
 * Plays a trace of CPU demand, minute by minute. A migration helps from the next minute on.
 *
 * The input is 32-bit numbers: struct trace_head, each guest's MiB, and each guest's demand in each
 * minute, in thousandths of a host. */
#include "week.h"

#include "policy/load_balance.h"

#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#define OVERLOAD   900
#define RULE       "balance when load > 90% for 3min\n"
#define RULE_MIN   3
#define GREEDY_MIN 5 /* between two of its looks */
#define MINUTE_US  (60 * US_PER_S)

struct trace_head {
	int32_t hosts, guests, minutes;
	int32_t begin;              /* the minutes before are only history */
	int32_t victim, fail, back; /* a host, and two minutes */
};

struct play {
	struct trace_head head;
	int32_t *memory_mib, *demand, *slots; /* @slots: the means of half hours */
	int32_t *moved;                       /* the minute of each guest's last move */
	struct world *w;
	uint32_t ask; /* a node that is current */
	int32_t minute;
	int64_t overload, moves, shortest_rest;
};

static const struct model *model_of(struct play *p)
{
	return week_model(p->w, (uint32_t)p->head.hosts, &p->ask);
}

static struct line name_of(int32_t guest)
{
	return LINE("g", NUM(1000 + guest));
}

static const struct guest *guest_of(const struct model *m, int32_t guest)
{
	return model_guest(m, name_of(guest).text);
}

static const int32_t *demand_of(const struct play *p, int32_t guest)
{
	return p->demand + (ptrdiff_t)guest * p->head.minutes;
}

static int32_t mean_of(const struct play *p, int32_t guest, int32_t from, int32_t minutes)
{
	int32_t sum = 0;

	for (int32_t t = from; t < from + minutes; t++)
		sum += demand_of(p, guest)[t];
	return sum / minutes;
}

static bool is_settled(struct world *w, void *ctx)
{
	const struct model *m = model_of(ctx);
	struct map_iter it = { 0 };
	const struct guest *g;

	while (m && (g = map_next(m->guests, &it)))
		if (g->state != GUEST_RUNNING || g->wants_move || !world_powered(w, g->owner.node))
			return false;
	return m;
}

static void settle(struct play *p)
{
	world_run(p->w, 20 * US_PER_MS);
	week_check(p->w, world_until(p->w, is_settled, p, 300 * US_PER_S), "not all guests run");
}

static int64_t ahead_us(const struct play *p)
{
	return (p->minute + 10) * MINUTE_US - world_now(p->w);
}

static void catch_up(struct play *p)
{
	for (uint32_t n = 1; n <= (uint32_t)p->head.hosts; n++)
		world_set_wall(p->w, n, ahead_us(p));
	world_run(p->w, 450 * US_PER_MS);
}

static void move(struct play *p, int32_t guest, struct command *c)
{
	uint32_t from = guest_of(model_of(p), guest)->owner.node;
	struct err err;

	catch_up(p);
	STRCPY(c->name, name_of(guest).text);
	world_order(p->w, p->ask, c, &err);
	settle(p);
	if (guest_of(model_of(p), guest)->owner.node == from)
		return;
	p->moves++;
	if (p->moved[guest])
		p->shortest_rest = MIN(p->shortest_rest, p->minute - p->moved[guest]);
	p->moved[guest] = p->minute;
}

struct loads {
	int32_t of[WORLD_NODES_MAX + 1], guests[WORLD_NODES_MAX + 1];
};

static struct loads loads_in(struct play *p, int32_t from, int32_t minutes)
{
	const struct model *m = model_of(p);
	struct map_iter it = { 0 };
	struct loads loads = { 0 };
	const struct guest *g;

	for (int32_t i = 0; (g = map_next(m->guests, &it)); i++) {
		loads.of[g->owner.node] += mean_of(p, i, from, minutes);
		loads.guests[g->owner.node]++;
	}
	return loads;
}

/* The guest that helps most leaves the lower peak on the two hosts. */
static void relieve_greedily(struct play *p, uint32_t host)
{
	const struct loads loads = loads_in(p, p->minute - GREEDY_MIN, GREEDY_MIN);
	int32_t best = -1, lowest = loads.of[host];
	uint32_t emptiest = host;

	for (uint32_t n = 1; n <= (uint32_t)p->head.hosts; n++)
		if (world_powered(p->w, n) && loads.of[n] < loads.of[emptiest])
			emptiest = n;
	for (int32_t i = 0; loads.of[host] > OVERLOAD && i < p->head.guests; i++) {
		int32_t own = mean_of(p, i, p->minute - GREEDY_MIN, GREEDY_MIN);
		int32_t peak = MAX(loads.of[host] - own, loads.of[emptiest] + own);

		if (peak < lowest && guest_of(model_of(p), i)->owner.node == host) {
			best = i;
			lowest = peak;
		}
	}
	if (best >= 0)
		move(p, best, &(struct command){ .kind = CMD_GUEST_MIGRATE, .node = emptiest });
}

/* Only what a history would hold by now. */
static void measure(const struct play *p, int32_t guest, int32_t cpus, struct guest_load *load)
{
	int32_t recent[RULE_MIN];

	memcpy(recent, demand_of(p, guest) + p->minute - RULE_MIN, sizeof(recent));
	load->now = load_median(recent, RULE_MIN) * cpus;
	load->resident_mib = (uint32_t)p->memory_mib[guest];
}

static void recall(const struct play *p, int32_t guest, int32_t cpus, struct guest_load *load)
{
	const int32_t *slots = p->slots + (ptrdiff_t)guest * (p->head.minutes / LOAD_SLOT_MIN);

	for (int d = 0; d < LOAD_DAYS; d++)
		for (int s = 0; s < LOAD_DAY_SLOTS; s++) {
			int slot = p->minute / LOAD_SLOT_MIN - (d + 1) * LOAD_DAY_SLOTS + s;

			load->past[d][s] = slot < 0 ? LOAD_UNKNOWN : slots[slot] * cpus;
		}
}

static void balance(struct play *p)
{
	struct model now = *model_of(p);
	int32_t cpus = (int32_t)model_node(&now, 1)->cpus;
	struct load_view view = { 0 };
	struct load_plan plan = { 0 };
	uint32_t percent = rules_first(now.rules, RULE_BALANCE)->percent;

	now.time_us = env_wall(world_env(p->w)).us + ahead_us(p);
	for (int32_t i = 0; i < p->head.guests; i++) {
		vec_add(&view.guests)->guest = guest_of(&now, i);
		measure(p, i, cpus, &view.guests.v[i]);
	}
	if (load_needs_plan(&now, percent, &view)) {
		for (int32_t i = 0; i < p->head.guests; i++)
			recall(p, i, cpus, &view.guests.v[i]);
		load_balance(&now, percent, &view, &plan);
	}
	for (const struct load_step *s = plan.steps; s < plan.steps + plan.n_steps; s++) {
		struct command c = { .kind = CMD_LOAD_ADVICE,
				     .executor = s->guest->owner.node,
				     .node = s->to };

		STRCPY(c.reason, notice_store(now.level, s->cause).text);
		move(p, (int32_t)strtol(s->guest->name + 1, NULL, 10) - 1000, &c);
	}
	vec_free(&view.guests);
}

static void switch_victim(struct play *p)
{
	catch_up(p);
	(p->minute == p->head.fail ? world_crash : world_boot)(p->w, (uint32_t)p->head.victim);
	week_check(p->w, cluster_all_current(p->w, 60 * US_PER_S), "the cluster does not form");
	settle(p);
}

static void play_minute(struct play *p, const char *balancer)
{
	bool looks = p->minute && p->minute % GREEDY_MIN == 0;
	const struct loads loads = loads_in(p, p->minute, 1);

	for (uint32_t n = 1; n <= (uint32_t)p->head.hosts; n++) {
		p->overload += loads.of[n] > OVERLOAD ? loads.guests[n] : 0;
		if (looks && !strcmp(balancer, "greedy"))
			relieve_greedily(p, n);
	}
	if (p->minute >= RULE_MIN && !strcmp(balancer, "domus"))
		balance(p);
	if (p->head.victim && (p->minute == p->head.fail || p->minute == p->head.back))
		switch_victim(p);
}

static int32_t *read_numbers(size_t n)
{
	int32_t *numbers = mem_alloc0(n * sizeof(*numbers));

	if (fread(numbers, sizeof(*numbers), n, stdin) != n)
		exit(2);
	return numbers;
}

static void read_trace(struct play *p)
{
	int32_t slots;

	if (fread(&p->head, sizeof(p->head), 1, stdin) != 1 || p->head.hosts < 1)
		exit(2);
	slots = p->head.minutes / LOAD_SLOT_MIN;
	p->memory_mib = read_numbers((size_t)p->head.guests);
	p->demand = read_numbers((size_t)p->head.guests * (size_t)p->head.minutes);
	p->moved = mem_alloc0((size_t)p->head.guests * sizeof(int32_t));
	p->slots = mem_alloc0((size_t)p->head.guests * (size_t)slots * sizeof(int32_t));
	for (int32_t i = 0; i < p->head.guests * slots; i++)
		p->slots[i] = mean_of(p, i / slots, i % slots * LOAD_SLOT_MIN, LOAD_SLOT_MIN);
}

/* The guests take half the memory, and are placed as any others. */
static void set_up(struct play *p, uint64_t seed)
{
	struct command rules = { .kind = CMD_POLICY_SET, .policy = mem_strdup(RULE) };
	uint64_t mib = 0;
	struct err err;

	for (int32_t i = 0; i < p->head.guests; i++)
		mib += (uint64_t)p->memory_mib[i];
	p->w = world_new(seed, (size_t)p->head.hosts);
	world_set_memory(p->w, 2 * mib / (uint64_t)p->head.hosts + 8192);
	cluster_begin(p->w, (uint32_t)p->head.hosts);
	for (int32_t i = 0; i < p->head.guests; i++) {
		cluster_define(p->w, name_of(i).text, (uint32_t)p->memory_mib[i]);
		cluster_want(p->w, 1, name_of(i).text, DESIRED_RUNNING);
	}
	settle(p);
	week_check(p->w, world_order(p->w, 1, &rules, &err) == 0, err.text);
}

void week_of_load(uint64_t seed, const char *balancer)
{
	struct play p = { .shortest_rest = INT32_MAX };

	read_trace(&p);
	set_up(&p, seed);
	for (p.minute = p.head.begin; p.minute < p.head.minutes; p.minute++)
		play_minute(&p, balancer);
	printf("{\"overload\": %lld, \"moves\": %lld, \"shortest_rest\": %lld}\n",
	       (long long)p.overload, (long long)p.moves, (long long)p.shortest_rest);
	world_free(p.w);
	free(p.memory_mib);
	free(p.demand);
	free(p.moved);
	free(p.slots);
}
