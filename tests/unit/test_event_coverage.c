/* SPDX-License-Identifier: Apache-2.0
 * Every change leaves an event. The commands come from command_list.h, so a new one fails here until
 * it records an event or is listed as bookkeeping. */
#include "kit/kit.h"

#include "arena/walk.h"
#include "policy/events.h"
#include "policy/records.h"

#include <string.h>

#define WALKS_MIN 20
#define WALKS_MAX 300 /* if some command is still not reached */

/* These may change the model without an event, for this reason. */
static const char *const bookkeeping[COMMAND_KIND_MAX] = {
	[CMD_CHECKPOINT] = "changes nothing",
	[CMD_REPORT_DONE] = "a step within a migration or a volume's work has no event",
	[CMD_REPORT_LOADED] = "a step of a migration",
	[CMD_SPARE_CLAIM] = "a step of a migration",
	[CMD_SPARE_GONE] = "a step of a migration",
	[CMD_REPORT_STANDS] = "a step of saving memory",
	[CMD_REPORT_UNWRITTEN] = "a step of an installer's end",
	[CMD_BACKUP_DUE] = "a step of a backup, or a turn without data",
	[CMD_UPDATE_STEP] = "waiting is no step",
	[CMD_REPORT_UPDATE] = "a step of an update",
	[CMD_GUEST_WAITS] = "the same reason again only renews a start's deadline",
	[CMD_NODE_DOUBT] = "starts a rule's timer",
	[CMD_UNEVEN] = "starts a rule's timer",
	[CMD_REPORT_LOCKS] = "a process that had its locks from the start",
	[CMD_REPORT_BROKEN] = "may only wait for the source's report, which is the news",
	[CMD_POOL_LOCK] = "a lock",
	[CMD_POOL_UNLOCK] = "a lock",
	[CMD_GUARD_TERMS] = "the length of a lease",
	[CMD_GUARD_KEPT] = "the length of a lease",
	[CMD_ALERT_DUE] = "the queue of alerts",
	[CMD_ALERT_SENT] = "the queue of alerts",
	[CMD_REPORT_PROGRESS] = "a measurement",
	[CMD_REPORT_SPACE] = "a measurement",
	[CMD_REPORT_RING] = "a measurement",
	[CMD_REPORT_OFFERS] = "a measurement",
	[CMD_REPORT_WATCHDOG] = "a measurement",
	[CMD_REPORT_FACTS] = "an agent's first version is no news",
	[CMD_FENCE_TRIED] = "a check with the same result",
	[CMD_COPY_STALE] = "a check with the same result",
	[CMD_COPY_GOOD] = "a check with the same result",
	[CMD_POOL_KNOWN] = "a node's first look",
	[CMD_POOL_SEEN] = "a node's first look",
	[CMD_REPOSITORY_SEEN] = "a node's first look",
	[CMD_REPOSITORY_STORED] = "a routine copy of the configuration",
	[CMD_TASK_SUBMIT] = "a task's changes and its end are the news",
	[CMD_TASK_CLAIM] = "a lock",
	[CMD_TASK_CANCEL] = "of a task that has claimed nothing",
	[CMD_TASK_END] = "of a task that has changed nothing",
	[CMD_TASK_DISCARD] = "a step of a task",
	[CMD_TASK_KEEP] = "a step of a task",
	[CMD_SESSION_BEGIN] = "the audit log has it",
	[CMD_SESSION_END] = "the audit log has it",
	[CMD_TICKET_CREATE] = "the audit log has it",
	[CMD_TICKET_USE] = "the audit log has it",
	[CMD_JOB_STEP] = "a step of a run",
	[CMD_JOB_TAKE] = "a step of a run",
	[CMD_EXPIRY_DUE] = "may only renew its timer",
	[CMD_USAGE_TICK] = "a measurement",
	[CMD_USAGE_BACKUPS] = "a measurement",
	[CMD_REPORT_DISCOVERED] = "a measurement",
	[CMD_REPORT_USED] = "a measurement",
	[CMD_JOB_THRESHOLD] = "a measurement; the run is the news",
	[CMD_LOAD_ADVICE] = "a measurement; the migration is the news",
};

/* A walk seldom gets to these. That test looks at their event. */
static const char *const rare[COMMAND_KIND_MAX] = {
	[CMD_MOVE_HAND_OVER] = "test_ha_move",
	[CMD_MEMORY_SHARE] = "test_saved_memory",
	[CMD_GUARD_EXPIRED] = "test_expiry",
	[CMD_TASK_CLEAN] = "test_tasks",
	[CMD_GUEST_CLONE_VOLUMES] = "test_mirror",
	[CMD_PCI_REMOVE] = "test_pci",
	[CMD_JOB_SET] = "test_jobs",
	[CMD_JOB_DELETE] = "test_jobs",
	[CMD_JOB_PAUSE] = "test_jobs",
	[CMD_JOB_RUN] = "test_jobs",
	[CMD_JOB_DUE] = "test_jobs",
	[CMD_POOL_TROUBLE] = "test_sites",
};

struct tally {
	size_t told[COMMAND_KIND_MAX], silent[COMMAND_KIND_MAX];
};

static void check_event(const struct walk_step *step, const struct event *e)
{
	const char *command = command_kind_text(step->command->kind);
	enum event_kind kind = event_kind_of(&e->body);

	if (event_kind_severity(kind) == EVENT_SEVERITY_NONE)
		fail_msg("%s records %s, which is only a cause", command, event_kind_text(kind));
	if (step->by_policy && kind == EVENT_TEXT)
		fail_msg("policy's %s leaves an event without a kind: %s", command, e->body.notice);
	if (step->command->actor.type == ACTOR_USER && strcmp(e->body.actor.name, "ann") != 0)
		fail_msg("%s records %s without its user", command, event_kind_text(kind));
}

static void count(void *ctx, const struct walk_step *step)
{
	const struct model *m = step->m;
	struct tally *tally = ctx;

	if (m->next_event > step->events_of)
		tally->told[step->command->kind]++;
	else if (step->changed)
		tally->silent[step->command->kind]++;
	for (size_t i = events_after(m, step->events_of - 1); i < m->events.n; i++)
		check_event(step, &m->events.v[i]);
}

static const char *fault_of(const struct tally *tally, enum command_kind kind)
{
	if (bookkeeping[kind])
		return NULL;
	if (tally->silent[kind])
		return "has changed the model without an event";
	if (!tally->told[kind] && !rare[kind])
		return "never left an event; if it was never accepted, see arena/draw.c";
	return NULL;
}

static bool is_complete(const struct tally *tally)
{
	for (enum command_kind kind = 0; kind < COMMAND_KIND_MAX; kind++)
		if (fault_of(tally, kind) && !tally->silent[kind])
			return false;
	return true;
}

static void test_every_change(void **state)
{
	struct tally tally = { 0 };
	size_t faults = 0;

	(void)state;
	for (uint64_t seed = 1; seed <= WALKS_MAX && (seed <= WALKS_MIN || !is_complete(&tally));
	     seed++)
		walk(seed, NOTICE_LEVEL, count, &tally);
	for (enum command_kind kind = 0; kind < COMMAND_KIND_MAX; kind++) {
		if (!fault_of(&tally, kind))
			continue;
		print_error("%s %s\n", command_kind_text(kind), fault_of(&tally, kind));
		faults++;
	}
	assert_int_equal(faults, 0);
}

static void check_untyped(void *ctx, const struct walk_step *step)
{
	const struct model *m = step->m;
	_cleanup_(buf_free) struct buf json = { 0 };
	size_t *steps = ctx;

	if (step->by_policy)
		assert_in_range(command_level(step->command), 0, m->level);
	if (++*steps % 50)
		return;
	model_json(m, &json);
	assert_null(strstr(buf_cstr(&json), "\"actor\""));
	assert_null(strstr(buf_cstr(&json), ":\"\\n"));
}

/* Agents of level 8 replay the same ledger, and compare their states with ours. */
static void test_level_8_has_only_sentences(void **state)
{
	size_t steps = 0;

	(void)state;
	for (uint64_t seed = 1; seed <= WALKS_MIN / 2; seed++)
		walk(seed, NOTICE_LEVEL - 1, check_untyped, &steps);
	assert_true(steps > 1000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_every_change),
		cmocka_unit_test(test_level_8_has_only_sentences),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
