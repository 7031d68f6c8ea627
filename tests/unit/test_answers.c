/* SPDX-License-Identifier: Apache-2.0
 * Each template gives its golden file, which is recognised when a person hands it back. */
#include "kit/kit.h"

#include "base/mem.h"
#include "media/answers.h"

#include <stdio.h>
#include <string.h>

#define HEAD "AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYH"
#define TAIL "CAkKCwwNDg8QERITFBUWFxgZGhscHR4f"
#define KEY  "ssh-ed25519 " HEAD TAIL

static void test_templates(void **state)
{
	_cleanup_(login_free) struct login l = { .hostname = "web1.example.org", .user = "anna" };

	(void)state;
	assert_int_equal(login_add_keys(&l, KEY " anna@pc", NULL), 0);
	for (enum answers_kind kind = 0; kind < ANSWERS_KIND_MAX; kind++) {
		_cleanup_(buf_free) struct buf text = { 0 }, name = { 0 };

		if (!answers_ways[kind].write)
			continue;
		answers_ways[kind].write(&l, "https://example.org:8443/os/dists/stable", &text);
		buf_printf(&name, "answers/%s", answers_ways[kind].name);
		kit_golden(name.data, text.data);
		assert_int_equal(answers_of_text(text.data, ANSWERS_OTHER), kind);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_templates),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
