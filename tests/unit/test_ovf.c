/* SPDX-License-Identifier: Apache-2.0
 * Machines' descriptions from other products: what a definition needs, and no more; and any part of one does no harm. */
#include "kit/kit.h"

#include "cli/import/ovf.h"

#include "base/mem.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define ITEM(type, quantity, more) \
	"<Item><rasd:InstanceID>1</rasd:InstanceID>" more "<rasd:ResourceType>" type "</rasd:ResourceType>" \
	"<rasd:VirtualQuantity>" quantity "</rasd:VirtualQuantity></Item>\n"
#define MACHINE(items) \
	"<?xml version=\"1.0\"?><Envelope xmlns=\"http://schemas.dmtf.org/ovf/envelope/1\"><VirtualSystem ovf:id=\"vm\">" \
	"<Info>A machine</Info><Name>Web server (old)</Name><VirtualHardwareSection>" items \
	"</VirtualHardwareSection></VirtualSystem></Envelope>"

static const char good[] = MACHINE(ITEM("3", "2", "") ITEM("4", "4", "<rasd:AllocationUnits>byte * 2^30</rasd:AllocationUnits>")
				   ITEM("10", "", "") ITEM("17", "", ""));

static void test_good(void **state)
{
	struct err err = { 0 };
	struct ovf o;

	(void)state;
	assert_int_equal(ovf_parse(good, strlen(good), &o, &err), 0);
	assert_string_equal(o.name, "Web-server--old-");
	assert_int_equal(o.vcpus, 2);
	assert_int_equal(o.memory_mib, 4096);
	assert_int_equal(o.nics, 1);
}

static void test_bad(void **state)
{
	static const char *const bad[] = {
		"", "<", "<VirtualSystem>", "</VirtualSystem><VirtualSystem>", "{}", MACHINE(""), MACHINE(ITEM("3", "2", "")),
		MACHINE(ITEM("3", "999", "") ITEM("4", "512", "")), MACHINE(ITEM("3", "2", "") ITEM("4", "99999999999999999999", "")),
	};
	struct err err;
	struct ovf o;

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(bad); i++)
		assert_int_equal(ovf_parse(bad[i], strlen(bad[i]), &o, &err), -EBADMSG);
}

/* Cut off anywhere, in memory that ends there. */
static void test_cut(void **state)
{
	struct err err;
	struct ovf o;

	(void)state;
	for (size_t len = 0; len < strlen(good); len++) {
		char *part = mem_dup(good, len + !len);

		ovf_parse(part, len, &o, &err);
		free(part);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_good),
		cmocka_unit_test(test_bad),
		cmocka_unit_test(test_cut),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
