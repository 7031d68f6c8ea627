/* SPDX-License-Identifier: Apache-2.0
 * Other programs' verbs are answered with commands that Domus has. */
#include "canned.h"

#include "cli/phrasebook.h"

static void test_each_command_exists(void **state)
{
	char line[128];

	(void)state;
	for (const struct phrase *p = phrasebook; p->ours; p++) {
		snprintf(line, sizeof(line), "%s --help", p->ours);
		canned_expect(NULL, line, NULL, 0, strstr(p->ours, "--disks") ?: "usage: domus");
	}
}

static void test_answers(void **state)
{
	(void)state;
	canned_expect(NULL, "help xl", NULL, 0, "mem-set");
	canned_expect(NULL, "help qm", NULL, 0, "importovf");
	canned_expect(NULL, "guest cd-eject web1", NULL, 2, "domus guest media");
	canned_expect(NULL, "dumpxml web1", NULL, 2, "domus guest export");
	canned_expect(NULL, "list --all", NULL, 2, "domus guest list");
	canned_expect(NULL, "stop web1", NULL, 2, "domus guest stop GUEST`\n");
	canned_expect(NULL, "destroy web1", NULL, 2, "domus guest stop GUEST --now");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_each_command_exists),
		cmocka_unit_test(test_answers),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
