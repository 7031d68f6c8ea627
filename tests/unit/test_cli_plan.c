/* SPDX-License-Identifier: Apache-2.0
 * domus plan and export: what people see of plans, from an agent's outline and from a file; and that --apply orders just that. */
#include "canned.h"

#define OFFICE \
	"{\"format\":\"domus-outline\",\"version\":1,\"cluster\":\"office\",\"index\":40,\"time_us\":1767225600000000," \
	"\"nodes\":[{\"name\":\"n1\",\"memory_mib\":16384,\"fenced_by\":\"fence_ipmilan\"}," \
	"{\"name\":\"n2\",\"memory_mib\":16384,\"fenced_by\":\"fence_ipmilan\"},{\"name\":\"n3\",\"memory_mib\":16384}]," \
	"\"guests\":[{\"name\":\"web1\",\"memory_mib\":4096,\"node\":\"n1\"}," \
	"{\"name\":\"db1\",\"memory_mib\":8192,\"node\":\"n1\",\"last_move\":{\"total_ms\":12000,\"downtime_ms\":40}}," \
	"{\"name\":\"mail\",\"memory_mib\":6000,\"node\":\"n3\"},{\"name\":\"web2\",\"memory_mib\":4096,\"node\":\"n2\"}," \
	"{\"name\":\"new\",\"memory_mib\":9000,\"desired\":\"stopped\"}]}"
#define THREE_NODES \
	"{\"format\":\"domus-outline\",\"version\":1,\"index\":40,\"level\":9,\"time_us\":1767225600000000,\"nodes\":[" \
	"{\"name\":\"n1\",\"memory_mib\":4096,\"fenced_by\":\"fence_ipmilan\"},{\"name\":\"n2\",\"memory_mib\":4096},{\"name\":\"n3\",\"memory_mib\":4096}],"
#define WITH_DISKS THREE_NODES \
	"\"pools\":[{\"name\":\"local\",\"seen\":[{\"node\":\"n1\",\"site\":1},{\"node\":\"n2\",\"site\":2}]}]," \
	"\"guests\":[{\"name\":\"web\",\"memory_mib\":128,\"node\":\"n1\",\"migrates_to\":\"n2\",\"disks\":[{\"pool\":\"local\",\"site\":1}]}]}"
#define UNREADY THREE_NODES \
	"\"policy\":\"order db ready then web\",\"guests\":[{\"name\":\"web\",\"memory_mib\":128,\"node\":\"n1\"}," \
	"{\"name\":\"db\",\"memory_mib\":128,\"node\":\"n2\",\"guest_agent\":true,\"ready\":false,\"since_us\":1767225600000000}]}"

static const struct canned_answer ten_minutes_later[] = { { "outline", 600000, UNREADY, false }, { 0 } };
static const struct canned_answer told[] = { { "outline", 0, OFFICE, false }, { 0 } };
static const struct canned_answer told_old[] = { { "outline", 0, OFFICE, true }, { 0 } };
static const struct canned_answer first_release[] = {
	{ "outline", 0, "!bad-request unknown parameter", false }, { "outline", 0, OFFICE, false }, { 0 }
};
static const struct canned_answer drained[] = {
	{ "outline", 0, OFFICE, false }, { "node.drain", 0, "{\"index\":41}", false }, { 0 }
};
static const struct canned_answer changed[] = {
	{ "outline", 0, OFFICE, false },
	{ "node.drain", 0, "!busy a guest or a node has changed since this was planned: plan again", false }, { 0 }
};

/* Each line as people would type it, and all that comes of it. */
static void test_plans(void **state)
{
	static const struct {
		const struct canned_answer *answers;
		const char *line, *typed;
	} rows[] = {
		{ told, "plan drain n1", NULL },
		{ told, "plan shutdown n1", NULL },
		{ told, "plan shutdown n1 --stop", NULL },
		{ told, "plan fail n1", NULL },
		{ told, "plan fail n1,n2", NULL },
		{ told, "plan fail n3", NULL },
		{ told, "plan start new", NULL },
		{ first_release, "plan start new", NULL },
		{ told, "plan start new --on n3", NULL },
		{ told, "plan migrate db1 n2", NULL },
		{ told, "plan migrate new", NULL },
		{ told, "plan drain n9", NULL },
		{ told_old, "plan drain n2", NULL },
		{ told, "plan drain n2 --json", NULL },
		{ drained, "plan drain n1 --apply", NULL },
		{ changed, "plan drain n1 --apply", NULL },
		{ NULL, "plan fail n2 --from -", OFFICE },
		{ NULL, "plan fail n2 --from -", "{}" },
		{ NULL, "plan fail n2 --from /nowhere", NULL },
		{ told, "export", NULL },
		{ NULL, "plan drain n2 --from -", WITH_DISKS },
		{ NULL, "plan fail n1 --from -", UNREADY },
		{ ten_minutes_later, "plan fail n1", NULL },
	};
	_cleanup_(buf_free) struct buf all = { 0 };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct canned_run run = { .answers = rows[i].answers, .typed = rows[i].typed };

		canned_run(&run, rows[i].line, &all);
	}
	kit_golden("cli_plan.txt", buf_cstr(&all));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_plans) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
