/* SPDX-License-Identifier: Apache-2.0
 * Names lead to systems of the host's database; a system that is too new leads to its family. */
#include "kit/kit.h"

#include "base/mem.h"
#include "osinfo/systems.h"

#include <stdio.h>
#include <string.h>

static void test_names(void **state)
{
	static const struct {
		const char *os, *name, *begins;
		bool guessed;
	} rows[] = {
		{ "", "debian-11.6.0-amd64-netinst.iso", "debian11", false },
		{ "", "ubuntu-22.04-server-cloudimg-amd64.img", "ubuntu22.04", false },
		{ "", "debian-99-genericcloud.qcow2", "debian1", true },
		{ "", "Fedora-S-dvd-x86_64-99", "fedora", true },
		{ "", "Rocky-99-1-x86_64-dvd", "rocky", true },
		{ "Win11", "debian-11.iso", "win11", false },
		{ "windows10", "", "win10", false },
		{ "", "openSUSE-Leap-99.0-DVD-x86_64", "opensuse1", true },
		{ "debian99", "", "debian1", true },
	};
	struct systems *s = systems_load(NULL);

	(void)state;
	assert_non_null(s);
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		json_auto_t *found = systems_describe(
			s, &(struct system_clues){ rows[i].os, "", rows[i].name }, NULL);
		const char *os = json_string_value(json_object_get(found, "os")) ?: "";

		if (strstr(os, rows[i].begins) != os ||
		    !json_object_get(found, "guessed_from") == rows[i].guessed)
			fail_msg("%s%s gives %s", rows[i].os, rows[i].name, json_dumps(found, 0));
	}
	assert_null(systems_describe(s, &(struct system_clues){ "debain11", "", "" }, NULL));
	systems_free(s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_names),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
