/* SPDX-License-Identifier: Apache-2.0
 * How load and what guests say about themselves look: top, its history, guest list and guest show. */
#include "canned.h"

#include <time.h>

#define METRIC(key, mean, peak, values) \
	"\"" key "\":{\"mean\":" #mean ",\"peak\":" #peak \
	",\"peak_us\":1767225420000000,\"values\":[" values "]}"
#define SERIES(kind, name, metrics) \
	"{\"kind\":\"" kind "\",\"name\":\"" name \
	"\",\"since_us\":1767225300000000,\"step_s\":60,\"metrics\":{" metrics "}}"
#define PAGE(next, series) \
	"{\"catching_up\":false,\"problem\":null,\"next\":" #next ",\"series\":[" series "]}"

#define CPU METRIC("cpu_us_per_s", 450000, 1200000, "0,100000,1200000,null,500000")
#define MEMORY \
	METRIC("resident_bytes", 134217728, 134217728, \
	       "134217728,134217728,134217728,null,134217728")
#define WEB1 \
	SERIES("guest", "web1", \
	       CPU "," MEMORY "," METRIC("disk_writes_per_s", 10, 40, "0,0,40,null,0"))
#define IDLE SERIES("guest", "idle", METRIC("cpu_us_per_s", 1500, 3000, "1000,3000,1000,1000,1500"))
#define POOL \
	SERIES("pool", "default", \
	       METRIC("used_bytes", 600, 900, "300,900") "," METRIC("total_bytes", 1000, 1000, \
								    "1000,1000"))

#define USAGE \
	"\"usage\":{\"cpu_us_per_s\":500000,\"cpu_wait_us_per_s\":20000,\"resident_bytes\":" \
	"1048576}"
#define GUEST \
	"{\"name\":\"web1\",\"state\":\"running\",\"node\":\"n1\",\"memory_mib\":64," USAGE \
	",\"info\":{\"addresses\":[\"10.0.0.5\",\"2001:db8::5\"],\"addresses_from\":\"agent\"," \
	"\"hostname\":\"\\u001b[2J\\u202eevil\",\"os\":\"Debian 12\",\"kernel\":\"6.1\"," \
	"\"reported_us\":1767225590000000,\"filesystems\":[{\"mountpoint\":\"/" \
	"\",\"type\":\"ext4\"," \
	"\"used_bytes\":1073741824,\"total_bytes\":4294967296}]}}"
#define GUESTS "[" GUEST ",{\"name\":\"db1\",\"state\":\"stopped\",\"info\":null}]"
#define NODE_LIST \
	"[{\"name\":\"n1\",\"state\":\"online\",\"cpus\":4," USAGE \
	"},{\"name\":\"n2\",\"state\":\"lost\",\"usage\":null}]"

#define ANSWERS(...)          ((const struct canned_answer[]){ __VA_ARGS__, { 0 } })
#define SAYS(method, text)    { method, 0, text, false }
#define HISTORY(next, series) SAYS("history", PAGE(next, series))
#define CLOCK                 HISTORY(0, "")

static void run(struct buf *all, const char *line, const struct canned_answer *answers)
{
	canned_run(&(struct canned_run){ .answers = answers }, line, all);
}

static void test_history(void **state)
{
	const struct canned_answer *everything =
		ANSWERS(CLOCK, HISTORY(0, SERIES("node", "n,1", CPU)), HISTORY(1, IDLE),
			HISTORY(0, WEB1 "," SERIES("guest", "off", "")), HISTORY(0, POOL));
	_cleanup_(buf_free) struct buf all = { 0 };

	(void)state;
	setenv("LC_ALL", "C.UTF-8", 1);
	run(&all, "top --since 5min", everything);
	run(&all, "top --since 5min --csv", everything);
	run(&all, "top --since 5min web1", ANSWERS(CLOCK, HISTORY(0, WEB1)));
	run(&all, "top --since 23:00 --until 23:58 --json idle i*",
	    ANSWERS(CLOCK, HISTORY(0, IDLE), HISTORY(0, IDLE)));
	setenv("LC_ALL", "C", 1);
	run(&all, "top --since 5min --pool default", ANSWERS(CLOCK, HISTORY(0, POOL)));
	run(&all, "top --since 1d x*",
	    ANSWERS(CLOCK, SAYS("history", "{\"problem\":\"the disk is full\",\"series\":[]}")));
	run(&all, "top --since 1d --node n9", ANSWERS(CLOCK, CLOCK));
	run(&all, "top --since yesterday", NULL);
	run(&all, "top --csv", NULL);
	run(&all, "top --since 1d --csv --json", NULL);
	kit_golden("cli_top_history.txt", buf_cstr(&all));
}

/* An agent of the release before refuses to measure nodes. */
static void test_now(void **state)
{
	_cleanup_(buf_free) struct buf all = { 0 };

	(void)state;
	run(&all, "top",
	    ANSWERS(SAYS("guest.list", GUESTS), SAYS("node.list", NODE_LIST),
		    SAYS("guest.list", GUESTS), SAYS("node.list", NODE_LIST)));
	run(&all, "top",
	    ANSWERS(SAYS("guest.list", "[]"), SAYS("node.list", "!bad-request usage: unknown"),
		    SAYS("guest.list", "[]"), SAYS("node.list", "!bad-request usage: unknown")));
	run(&all, "top --node n1 --json",
	    ANSWERS(SAYS("node.list", NODE_LIST), SAYS("node.list", NODE_LIST)));
	run(&all, "guest list", ANSWERS(SAYS("guest.list", GUESTS)));
	run(&all, "guest list --verbose", ANSWERS(SAYS("guest.list", GUESTS)));
	run(&all, "guest show web1", ANSWERS(SAYS("guest.show", GUEST)));
	kit_golden("cli_top_now.txt", buf_cstr(&all));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_history),
					    cmocka_unit_test(test_now) };

	setenv("TZ", "UTC", 1);
	tzset();
	return cmocka_run_group_tests(tests, NULL, NULL);
}
