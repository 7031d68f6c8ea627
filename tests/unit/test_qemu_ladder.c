/* SPDX-License-Identifier: Apache-2.0
 * The ladder counts passes over the guest's memory, and not the events that QEMU 10 sends every
 * five seconds while the brake is on. */
#include "kit/kit.h"

#include "qemu/qemu_int.h"

#define MIB (UINT64_C(1) << 20)

/* Five seconds at 1 Gbit/s, and the event that follows them. */
static void five_seconds(struct domain *d)
{
	d->info.total_ms += 5000;
	d->info.remaining_bytes -= 500 * MIB;
	qemu_ladder_progress(d, d->send.covered + 500 * MIB);
	qemu_ladder_pass(d);
}

static void test_one_long_pass(void **state)
{
	struct domain d = { .way = { .epoch = 1, .brakes = true },
			    .info.remaining_bytes = 16000 * MIB,
			    .send.downtime_ms = QEMU_DOWNTIME_MAX_MS };

	(void)state;
	qemu_ladder_progress(&d, 0);
	for (int i = 0; i < 23; i++)
		five_seconds(&d);
	assert_int_equal(d.send.passes, 0);
	five_seconds(&d);
	assert_int_equal(d.send.passes, 1);

	/* A guest that writes all of it again does use up its passes. */
	for (int i = 0; i < 30; i++) {
		d.info.remaining_bytes = 16000 * MIB;
		five_seconds(&d);
	}
	assert_int_equal(d.send.passes, 2);
}

static void test_without_the_brake(void **state)
{
	struct domain d = { .way.epoch = 1, .info.remaining_bytes = 16000 * MIB };

	(void)state;
	five_seconds(&d);
	five_seconds(&d);
	assert_int_equal(d.send.passes, 2);
}

static bool advances(struct domain *d, uint64_t rest_mib, bool new_pass)
{
	d->info.remaining_bytes = rest_mib * MIB;
	d->send.pass_begins |= new_pass;
	return qemu_ladder_advance(d);
}

/* QEMU reports a rest of 0 until it has set the migration up. */
static void test_progress_after_a_slow_setup(void **state)
{
	struct domain d = { .send.least_start = UINT64_MAX };

	(void)state;
	assert_false(advances(&d, 0, true));
	assert_true(advances(&d, 900, false));
	assert_true(advances(&d, 100, false));
	assert_false(advances(&d, 100, false));
	assert_true(advances(&d, 800, true));

	/* A pass that begins with as much as the last one is no progress, however far it comes. */
	assert_false(advances(&d, 800, true));
	assert_false(advances(&d, 10, false));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_one_long_pass),
		cmocka_unit_test(test_without_the_brake),
		cmocka_unit_test(test_progress_after_a_slow_setup),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
