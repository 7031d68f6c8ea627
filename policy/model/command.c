/* SPDX-License-Identifier: Apache-2.0
 * Commands: their names, and what they own. */
#include "policy/command.h"

#include "policy/copies.h"
#include "policy/job_spec.h"
#include "policy/lang/lang.h"
#include "policy/notice.h"
#include "policy/records.h"
#include "policy/rows.h"

#include <stdlib.h>

#define COMMAND(kind, handler, name, ...) [CMD_##kind] = name,
static const char *const command_kind_names[COMMAND_KIND_MAX] = {
#include "policy/command_list.h"
};
#undef COMMAND
TABLE_DEFINE(command_kind, enum command_kind, COMMAND_KIND_MAX)

static const struct {
	uint32_t level;
	const char *fields;
} kinds[COMMAND_KIND_MAX] = {
#define COMMAND(kind, handler, name, level, fields) [CMD_##kind] = { level, fields },
#include "policy/command_list.h"
#undef COMMAND
};

static const char *const end_cause_names[END_CAUSE_MAX] = {
	[END_POWEROFF] = "poweroff",
	[END_REBOOT] = "reboot",
	[END_CRASH] = "crash",
	[END_NODE_DOWN] = "node-down",
};
TABLE_DEFINE(end_cause, enum end_cause, END_CAUSE_MAX)

/* In the order of their numbers, which are in every ledger. */
static const struct field command_rows[] = {
	TEXT(1, command, name),
	TEXT(2, command, pool),
	ROW(3, U32, command, node),
	ROW(4, ID, command, incarnation),
	ROW(5, U32, command, executor),
	ROW(6, U64, command, operation),
	ROW(7, U64, command, epoch),
	ROW(8, BOOL, command, ok),
	ROW(9, BOOL, command, stop_now),
	ROW(10, BOOL, command, power_on),
	ENUM(11, command, desired, DESIRED_MAX, desired_text),
	ENUM(12, command, state, GUEST_STATE_MAX, guest_state_text),
	ENUM(13, command, cause, END_CAUSE_MAX, end_cause_text),
	ROW(14, U64, command, size),
	ROW(15, U64, command, memory_mib),
	ROW(16, U32, command, cpus),
	ROW(17, U32, command, downtime_ms),
	ROW(18, U32, command, total_ms),
	TEXT(19, command, detail),
	TEXT(20, command, text),
	TEXT(21, command, reason),
	ROW(22, U32, command, level),
	ROW(23, U64, command, as_of, .since = 4),
	ROW(24, U64, command, free),
	TEXT(25, command, format, .since = 4),
	TEXT(26, command, from),
	TEXT(27, command, at),
	ROW(28, BOOL, command, sparse, .since = 4),
	ENUM(29, command, wipe, WIPE_KINDS, wipe_text, .since = 4),
	ROW(30, BOOL, command, shared, .since = 4),
	ENUM(31, command, trust, FENCE_TRUST_MAX, fence_trust_text, .since = 5),
	ROW(32, BOOL, command, foreign, .since = 5),
	TEXT(33, command, resource, .since = 5),
	ROW(34, U32, command, sum, .since = 5),
	ROW(35, BOOL, command, devices, .since = 6),
	ROW(36, BOOL, command, freezes, .since = 6),
	ROW(37, BOOL, command, with_disks, .since = 6),
	ROW(38, BOOL, command, plain, .since = 6),
	ROW(39, BOOL, command, too_busy, .since = 6),
	ROW(40, U32, command, mib_per_s, .since = 6),
	ROW(41, U32, command, streams, .since = 6),
	ROW(45, BOOL, command, medium, .since = 6),
	ROW(60, U32, command, daily, .since = 6),
	ROW(61, U32, command, weekly, .since = 6),
	ROW(62, U32, command, monthly, .since = 6),
	ROW(67, U32, command, terms.away_s, .since = 7),
	ROW(68, U32, command, terms.disk_ms, .since = 7),
	ROW(69, U32, command, terms.lease_ms, .since = 7),
	ROW(70, BOOL, command, terms.leaves, .since = 7),
	ROW(71, U32, command, terms.ring_ms, .since = 7),
	TEXT(72, command, terms.text, .since = 7),
	ROW(73, U32, command, terms.watchdog_s, .since = 7),
	ROW(74, BOOL, command, softdog, .since = 7),
	ROW(75, U32, command, retries, .since = 7),
	ROW(76, U32, command, delay_s, .since = 7),
	ROW(77, U32, command, patience_s, .since = 7),
	ENUM(78, command, step, HOST_STEP_MAX, host_step_text, .since = 8),
	ROW(79, BOOL, command, update.dry_run, .since = 8),
	ROW(80, BOOL, command, update.only_domus, .since = 8),
	ENUM(81, command, update.reboots, REBOOTS_MAX, reboots_text, .since = 8),
	ENUM(82, command, terms.guardd, GUARDD_KIND_MAX, guardd_kind_text, .since = 9),
	ROW(83, U32, command, terms.least_ms, .since = 9),
	ROW(84, BOOL, command, terms.updates, .since = 9),
	ENUM(85, command, timing.profile, PROFILE_MAX, profile_text, .since = 9),
	ROW(86, U32, command, timing.ring_ms, .since = 9),
	ROW(87, U32, command, timing.token_ms, .since = 9),
	ROW(88, BOOL, command, force, .since = 9),
	TEXT(89, command, job.at, .since = 9),
	ROW(90, U32, command, job.daily, .since = 9),
	ROW(91, BOOL, command, job.disabled, .since = 9),
	ROW(92, U32, command, job.every_min, .since = 9),
	TEXT(93, command, job.except, .since = 9),
	TEXT(94, command, job.guests, .since = 9),
	ROW(95, U32, command, job.hourly, .since = 9),
	ROW(96, U32, command, job.keep_last, .since = 9),
	ROW(97, U32, command, job.mib_per_s, .since = 9),
	ROW(98, U32, command, job.monthly, .since = 9),
	TEXT(99, command, job.repository, .since = 9),
	TEXT(100, command, job.tz, .since = 9),
	ROW(101, U32, command, job.verify_days, .since = 9),
	ROW(102, U32, command, job.weekly, .since = 9),
	TEXT(103, command, job.zone, .since = 9),
	ENUM(104, command, task.action, REPOSITORY_ACTION_MAX, repository_action_text, .since = 9),
	TEXT(105, command, task.backup, .since = 9),
	TEXT(106, command, task.disk, .since = 9),
	TEXT(107, command, task.guest, .since = 9),
	TEXT(108, command, task.job, .since = 9),
	ROW(109, BOOL, command, damaged, .since = 9),
	ROW(110, BOOL, command, with_facts, .since = 9),
	ROW(111, BOOL, command, chain, .since = 9),
	ROW(112, U32, command, keep_last, .since = 9),
	ROW(113, U32, command, hourly, .since = 9),
	ROW(114, BOOL, command, only_new, .since = 9),
	ROW(115, ID, command, key, .since = 9),
	ROW(116, ID, command, key_sum, .since = 9),
	ENUM(117, command, actor.type, ACTOR_TYPE_MAX, actor_type_text, .since = 9),
	ROW(118, U32, command, actor.node, .since = 9),
	TEXT(119, command, actor.name, .since = 9),
	ROW(120, U64, command, by_task, .since = 9),
	ROW(121, ID, command, secret_sum, .since = 9),
	ROW(122, ID, command, credential, .since = 9),
	ROW(123, OPTION, command, web, .of = &web_record, .since = 9),
	ROW(124, OPTION, command, job_spec, .of = &job_spec_record, .since = 9),
	ROW(125, BOOL, command, job.compress, .since = 9),
	ROW(126, U32, command, sent_mib, .since = 9),
	ROW(127, U32, command, resent_mib, .since = 9),
};
const struct record_type command_record = RECORD(command, command_rows);

static const struct field list_rows[] = {
	LIST(1, command, params, MODEL_PARAMS_MAX, fence_param_record),
	LIST(2, command, facts, FACTS_MAX, fact_record),
	LIST(3, command, unset, FACTS_MAX, fact_record),
	LIST(4, command, offers, MODEL_OFFERS_MAX, offer_record),
};
const struct record_type command_lists = RECORD(command, list_rows);

/* Older agents know no lock: several nodes would write to one volume group (pool_lock.c). They know no servers either. */
static bool is_new_pool(const struct command *c)
{
	return c->kind == CMD_POOL_DEFINE && (!strcmp(c->detail, "lvm") || !strcmp(c->detail, "nbd") || !strcmp(c->detail, "iscsi"));
}

/* A text with errors waits too: agents of different versions would refuse it in different words. */
static uint32_t policy_level(const char *text)
{
	_cleanup_(rules_freep) struct rules *rules = NULL;
	struct problems problems = { 0 };
	int rc = rules_parse(text, strlen(text), &problems, &rules);

	problems_free(&problems);
	if (rc < 0)
		return strstr(text, "balance") ? 9 : strstr(text, "shutdown") ? 6 : 5;
	return rules_level(rules);
}

uint32_t command_level(const struct command *c)
{
	const uint32_t levels[] = {
		c->kind >= 0 && c->kind < COMMAND_KIND_MAX ? kinds[c->kind].level : 0,
		record_level(&command_record, c),
		c->guest ? record_level(&guest_record, c->guest) : 0,
		c->guest ? c->guest->spec_level : 0,
		c->policy ? policy_level(c->policy) : 0,
		notice_is_typed(c->reason) || (c->kind == CMD_NOTE && notice_is_typed(c->text)) ? NOTICE_LEVEL : 0,
		is_new_pool(c) ? 4 : 0,
		c->kind == CMD_POOL_DEFINE && !strcmp(c->detail, COPIES_BACKEND) ? 6 : 0,
		c->kind == CMD_REPORT_ENDED && c->cause == END_NODE_DOWN ? 5 : 0,
	};
	uint32_t level = 0;

	for (size_t i = 0; i < ARRAY_SIZE(levels); i++)
		if (levels[i] > level)
			level = levels[i];
	return level;
}

void command_sign(struct command *c, uint32_t level, const char *user, uint32_t node, const char *node_name)
{
	STRCPY(c->reason, SAY("ordered by ", user ?: "Pacemaker", " on ", node_name));
	if (level < NOTICE_LEVEL)
		return;
	c->actor = (struct actor){ .type = user ? ACTOR_USER : ACTOR_PACEMAKER, .node = node };
	STRCPY(c->actor.name, user ?: "");
}

static bool is_named(const char *fields, const char *key)
{
	size_t len = strlen(key);

	for (const char *at = fields; (at = strstr(at, key)); at += len)
		if ((at == fields || at[-1] == ' ') && (!at[len] || at[len] == ' '))
			return true;
	return false;
}

bool command_names(enum command_kind kind, const char *field)
{
	return is_named(kinds[kind].fields, field);
}

void command_free(struct command *c)
{
	if (c->guest)
		record_clear(&guest_record, c->guest);
	mem_freep(&c->guest);
	if (c->web)
		record_clear(&web_record, c->web);
	mem_freep(&c->web);
	job_spec_freep(&c->job_spec);
	record_clear(&command_lists, c);
	mem_freep(&c->policy);
}
