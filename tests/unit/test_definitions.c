/* SPDX-License-Identifier: Apache-2.0
 * A new guest whose CPU model lacks x86-64-v3 is reported, with the node that holds it back. */
#include "kit/kit.h"

#include "arena/arena.h"
#include "ctl/definitions.h"
#include "policy/offer.h"

#define NEW "cpu:Haswell-v4 cpu:IvyBridge-v2"
#define OLD "cpu:IvyBridge-v2"

#define CHOSEN "{\"name\":\"web\",\"memory_mib\":64}"
#define OWN    "{\"name\":\"web\",\"memory_mib\":64,\"cpu\":\"IvyBridge\"}"

static void check(const char *n1, const char *n2, const struct guest *g, const char *expected)
{
	_cleanup_(buf_free) struct buf out = { 0 };
	const char *const words[] = { n1, n2 };
	struct arena *a = arena_new(2, false);
	struct jsonw j = jsonw_begin(&out);

	for (uint32_t i = 0; i < 2; i++) {
		struct command c = { .kind = CMD_REPORT_OFFERS, .node = i + 1 };

		offer_add(&c.offers, words[i]);
		assert_int_equal(arena_apply(a, &c), 0);
	}
	jsonw_object(&j);
	definition_old_cpu_json(a->m, g, &j);
	jsonw_object_end(&j);
	assert_string_equal(buf_cstr(&out), expected);
	arena_free(a);
}

static void test_old_cpu(void **state)
{
	const struct guest old = { .cpu = "IvyBridge-v2", .spec = (char[]){ CHOSEN } };
	const struct guest own = { .cpu = "IvyBridge-v2", .spec = (char[]){ OWN } };
	const struct guest new = { .cpu = "Haswell-v4", .spec = (char[]){ CHOSEN } };

	(void)state;
	check(NEW, OLD, &old, "{\"old_cpu\":{\"model\":\"IvyBridge-v2\",\"node\":\"n2\"}}");
	check(OLD, OLD, &old, "{\"old_cpu\":{\"model\":\"IvyBridge-v2\",\"node\":null}}");
	check(NEW, OLD, &own, "{}");
	check(NEW, NEW, &new, "{}");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_old_cpu),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
