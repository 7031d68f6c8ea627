/* SPDX-License-Identifier: Apache-2.0
 * A copy that may be the older one never gets its peer recorded as stale. */
#include "kit/kit.h"

#include "exec/copy_report.h"

#define RETURNED .drbd = { .seeks = true, .own = DRBD_WHOLE }
#define RUNNING  .drbd = { .primary = true, .held = true, .own = DRBD_CURRENT }
#define EQUAL \
	.drbd = { .connected = true, .equal = true, .own = DRBD_CURRENT, .peer = DRBD_CURRENT }

static void test_reports(void **state)
{
	static const struct {
		struct copy_view view;
		enum copy_report expected;
	} rows[] = {
		{ { RUNNING, .pleads = true, .peer_online = true }, COPY_REPORT_PLEA },
		{ { RUNNING, .pleads = true, .record = COPY_OWN_STALE }, COPY_REPORT_NOTHING },
		{ { RETURNED, .pleads = true }, COPY_REPORT_PLEA },
		{ { RETURNED, .pleads = true, .peer_online = true }, COPY_REPORT_NOTHING },
		{ { RETURNED, .pleads = true, .marked = true }, COPY_REPORT_OWN_STALE },
		{ { RETURNED, .marked = true, .peer_online = true }, COPY_REPORT_OWN_STALE },
		/* The only good copy has nobody to wait for. */
		{ { RETURNED, .pleads = true, .marked = true, .peer_online = true,
		    .record = COPY_PEER_STALE },
		  COPY_REPORT_PLEA },
		{ { EQUAL, .marked = true }, COPY_REPORT_NOTHING },
		{ { EQUAL, .record = COPY_PEER_STALE }, COPY_REPORT_PEER_GOOD },
		{ { .drbd.own = DRBD_FAILED }, COPY_REPORT_OWN_STALE },
		{ { .drbd = { .own = DRBD_CURRENT, .peer = DRBD_FAILED } },
		  COPY_REPORT_PEER_STALE },
		{ { .peer_online = true }, COPY_REPORT_NOTHING },
		{ { .stays_down = true }, COPY_REPORT_OWN_STALE },
		{ { RETURNED, .stays_down = true }, COPY_REPORT_NOTHING },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		if (copy_report_for(&rows[i].view) != rows[i].expected)
			fail_msg("row %zu: %d", i, copy_report_for(&rows[i].view));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_reports) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
