/* SPDX-License-Identifier: Apache-2.0
 * What the files of `domus selftest` share. It runs only as a task, and the cluster removes what it
 * leaves (policy/selftest.h).
 *
 * All calls block. Those that return an int give 0, or not 0 after they have told why through
 * `quiet`; step_end makes that the problem of the step. */
#ifndef DOMUS_CLI_SELFTEST_H
#define DOMUS_CLI_SELFTEST_H

#include "cli/cli.h"

#include "policy/text.h"
#include "proto/probe.h"

struct selftest {
	struct cli *cli;

	/* survey.c: what there is to test, as the API lists it. */
	json_t *nodes;  /* those that can run a guest now, as node.show gives them */
	json_t *absent; /* the others, but for arbiters */
	json_t *pools, *repositories;
	json_t *networks; /* each with name and nodes */
	struct line own_node;

	/* results.c */
	struct cli quiet; /* for the steps: what it prints is kept in @said, and not shown */
	struct cli_io quiet_io;
	char *said, *unheard;
	size_t said_len, unheard_len, said_before;
	json_t *rows;
	int64_t began_us, step_began_us;
	struct line hint; /* of the present step; whoever knows better replaces it */
	size_t failed, skipped;

	uint32_t guests, orders; /* how many there have been */
	json_t *tried;           /* storage.c: the keys are "REPOSITORY NODE" */
	size_t rounds;           /* likewise: of pools and formats, so far */
};

/* ---- results.c ---- */

/* A row of the table. The texts are borrowed. */
struct step {
	const char *subject, *name, *node;
};

void results_open(struct selftest *t);
/* Prints the summary, or the JSON, and frees the rows. Returns the exit code. */
int results_close(struct selftest *t);
/* @hint: the setting to look at if it fails. */
void step_begin(struct selftest *t, const char *hint);
/* Adds the row; @ret is the step's outcome. True if it has passed. */
bool step_end(struct selftest *t, struct step step, int ret);
void step_skip(struct selftest *t, struct step step, const char *why);
/* Runs a subcommand, whose words end with NULL. */
int step_run(struct selftest *t, const char *const *words);
#define DOMUS(t, ...) step_run(t, (const char *const[]){ "domus", __VA_ARGS__, NULL })
int64_t selftest_now_us(void);

/* ---- survey.c ---- */

/* Fills the lists. Its errors are shown, and it returns the exit code. */
int survey_take(struct selftest *t);
/* Adds a row for each node that cannot be tested. */
void survey_tell_absent(struct selftest *t);
void survey_clear(struct selftest *t);
bool node_is_xen(const json_t *node);
/* What follows @prefix in its offers, or "". Borrowed. */
const char *node_offer(const json_t *node, const char *prefix);
/* Whether Domus can create volumes in it. */
bool pool_is_testable(const json_t *pool);
bool pool_is_replicated(const json_t *pool);
/* The number of its storage domain that @node is in; negative: it does not reach the pool. */
int pool_domain_of(const json_t *pool, const json_t *node);
/* The first testable pool that @node reaches, in a circle from the one behind @after, and not that; or NULL. */
const json_t *pool_for(const struct selftest *t, const json_t *node, const json_t *after);
bool names_have(const json_t *names, const char *name);

/* ---- probe.c ---- */

/* A test guest. Its user sets the members up to @network; all pointers are borrowed. */
struct probe {
	struct selftest *test;
	const json_t *pool;
	const char *format, *network; /* @network NULL: it has no NIC */
	struct line name;             /* "": it does not exist */
	const json_t *node;           /* where it runs; NULL: it is stopped */
	uint32_t data;                /* the value of the write that its disk must end with */
};

/* A name that belongs to this self-test, and is new. */
struct line probe_new_name(struct selftest *t);
/* Creates it if need be, lets it run on @node after a cold start if need be, and checks its data. */
int probe_run_on(struct probe *p, const json_t *node);
int probe_stop(struct probe *p);
/* After a failure: orders its stop and forgets it, so that probe_run_on makes another. */
void probe_abandon(struct probe *p);
/* Stops it, and deletes it with its disk. */
int probe_delete(struct probe *p);
/* Waits for the answer for as long as the guest runs. Any status of the guest's is a success here. */
int probe_ask(struct probe *p, enum probe_order order, uint32_t value, uint64_t *ret_answer);
/* The same, but only PROBE_OK is a success. @ret_value may be NULL. */
int probe_order(struct probe *p, enum probe_order order, uint32_t value, uint32_t *ret_value);
int probe_check(struct probe *p);
/* Writes new data, and checks all. */
int probe_write(struct probe *p);

/* ---- storage.c, networks.c: they add rows ---- */

void selftest_storage(struct selftest *t);
void selftest_networks(struct selftest *t);

#endif
