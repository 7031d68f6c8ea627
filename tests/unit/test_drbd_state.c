/* SPDX-License-Identifier: Apache-2.0
 * Two copies are equal only if the kernel says exactly that. */
#include "kit/kit.h"

#include "storage/drbd.h"

static const char text[] =
	"version: 8.4.11 (api:1/proto:86-101)\n"
	"17000: cs:Unconfigured\n"
	"17001: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----\n"
	"17002: cs:StandAlone ro:Primary/Unknown ds:UpToDate/DUnknown   s-----\n"
	"17003: cs:WFBitMapS ro:Primary/Secondary ds:UpToDate/UpToDate C r-----\n"
	"17004: cs:Connected ro:Primary/Secondary ds:UpToDate/Diskless C r-----\n"
	"117005: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----\n"
	"17006: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate";

static void test_states(void **state)
{
	const struct drbd_state alone = drbd_state_in(text, 17002);

	(void)state;
	for (uint32_t port = 17000; port <= 17007; port++)
		assert_int_equal(drbd_state_in(text, port).equal, port == 17001);
	assert_true(alone.held && alone.primary && !alone.seeks && !alone.connected);
	assert_false(drbd_state_in(text, 17000).seeks);
	assert_int_equal(drbd_state_in(text, 17004).peer, DRBD_FAILED);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_states) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
