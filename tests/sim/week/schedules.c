/* SPDX-License-Identifier: Apache-2.0
 * Scheduled runs under faults that strike as they fall due. Each time must be recorded once. */
#include "week.h"

#include "policy/job.h"

#include <stdio.h>
#include <stdlib.h>

#define NODES 3
#define JOBS  4

const struct model *week_model(struct world *w, uint32_t nodes, uint32_t *ret_node)
{
	for (*ret_node = 1; *ret_node <= nodes; ++*ret_node) {
		struct engine_status s = { 0 };

		if (world_engine(w, *ret_node))
			engine_status(world_engine(w, *ret_node), &s);
		if (s.current)
			return engine_model(world_engine(w, *ret_node));
	}
	return NULL;
}

void week_check(struct world *w, bool holds, const char *what)
{
	const char *story = world_story(w);

	if (holds && !world_broken(w))
		return;
	fprintf(stderr, "%s%s\n", story + (strlen(story) > 3000 ? strlen(story) - 3000 : 0),
		world_broken(w) ?: what);
	exit(1);
}

static uint32_t draw(struct world *w, uint32_t below)
{
	uint32_t n;

	env_random(world_env(w), &n, sizeof(n));
	return n % below;
}

static struct engine_status status_of(struct world *w)
{
	struct engine_status s;

	engine_status(world_engine(w, 1), &s);
	return s;
}

/* Their set is empty, so a run ends in the entry that records it. */
static void define_jobs(struct world *w)
{
	for (int i = 0; i < JOBS; i++) {
		struct command c = { .kind = CMD_JOB_SET, .job_spec = job_spec_new() };
		struct err err;

		STRCPY(c.name, SAY("job", NUM(i)));
		job_spec_set(c.job_spec, "guests", "none", NULL);
		job_spec_set(c.job_spec, "snapshots", "1", NULL);
		job_spec_set(c.job_spec, "every", "1h", NULL);
		week_check(w, world_order(w, 1, &c, &err) == 0, err.text);
	}
}

static void cut_off(struct world *w, uint32_t node)
{
	world_split(w, 1U << (node - 1));
}

static void crash_all(struct world *w, uint32_t node)
{
	for (node = 1; node <= NODES; node++)
		world_crash(w, node);
}

static void heal(struct world *w)
{
	world_split(w, 0);
	for (uint32_t n = 1; n <= NODES; n++)
		if (!world_powered(w, n))
			world_boot(w, n);
		else if (world_suspended(w, n))
			world_resume(w, n);
		else if (!world_engine(w, n))
			world_agent_start(w, n);
	week_check(w, cluster_all_current(w, 120 * US_PER_S), "the cluster does not heal");
	world_run(w, US_PER_S);
}

static void set_clocks(struct world *w, int64_t ahead_us)
{
	for (uint32_t n = 1; n <= NODES; n++)
		world_set_wall(w, n, ahead_us);
}

/* An entry makes the leader look at the clock. Then one fault hits, mostly the leader. */
static void strike_when_due(struct world *w, int64_t due_us, int64_t *ahead_us)
{
	static void (*const faults[])(struct world *w, uint32_t node) = {
		world_crash,      world_agent_kill, world_suspend, world_disconnect,
		world_token_loss, cut_off,          crash_all,
	};
	struct err err;

	set_clocks(w, *ahead_us += due_us - US_PER_S - status_of(w).clock_us);
	world_run(w, 600 * US_PER_MS);
	world_order(w, 1, &(struct command){ .kind = CMD_CHECKPOINT }, &err);
	world_run(w, due_us - status_of(w).clock_us - 500 + draw(w, 6000));
	faults[draw(w, ARRAY_SIZE(faults))](w, draw(w, 4) ? status_of(w).ledger.leader
							  : 1 + draw(w, NODES));
	if (draw(w, 3) == 0)
		set_clocks(w, *ahead_us - draw(w, 7200) * US_PER_S);
	world_run(w, draw(w, 3000) * US_PER_MS);
	heal(w);
	set_clocks(w, *ahead_us);
	world_run(w, 12 * US_PER_S);
}

/* Exactly one run is newer than @index, and it is for @due_us. */
static bool ran_once(const struct stored_job *job, uint64_t index, int64_t due_us)
{
	size_t n = job->runs.n;

	return n && job->runs.v[n - 1].cause.time_us == due_us &&
	       (n == 1 || job->runs.v[n - 2].id <= index);
}

void week_of_schedules(uint64_t seed, uint32_t hours)
{
	struct world *w = cluster_new(seed, NODES);
	int64_t ahead_us = 0, due_us;
	unsigned wrong = 0;
	uint32_t node;

	heal(w);
	set_clocks(w, ahead_us += CALENDAR_HOUR_US - status_of(w).clock_us % CALENDAR_HOUR_US);
	world_run(w, 2 * US_PER_S);
	define_jobs(w);
	due_us = (status_of(w).clock_us / CALENDAR_HOUR_US + 1) * CALENDAR_HOUR_US;
	for (uint32_t hour = 0; hour < hours; hour++, due_us += CALENDAR_HOUR_US) {
		uint64_t index = week_model(w, NODES, &node)->index;

		strike_when_due(w, due_us, &ahead_us);
		for (size_t i = 0; i < JOBS; i++)
			wrong += !ran_once(&week_model(w, NODES, &node)->jobs.v[i], index, due_us);
	}
	printf("{\"runs\": %u, \"wrong\": %u}\n", hours * JOBS, wrong);
	world_free(w);
}
