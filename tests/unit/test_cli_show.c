/* SPDX-License-Identifier: Apache-2.0
 * What people see: every list and record, from answers written beforehand. */
#include "canned.h"

#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

#define NODE1 \
	"{\"name\":\"n1\",\"id\":1,\"state\":\"online\",\"drain\":false,\"guests\":1," \
	"\"memory_mib\":2048,\"memory_used_mib\":128,\"cpus\":2,\"leader\":true," \
	"\"since_us\":1767225500000000,\"fence_agent\":\"fence_lab\",\"proof\":null," \
	"\"incarnation\":\"a1\"}"
#define NODE2 \
	"{\"name\":\"n2\",\"id\":2,\"state\":\"online\",\"drain\":true,\"guests\":0," \
	"\"memory_mib\":2048,\"memory_used_mib\":0,\"cpus\":2,\"leader\":false,\"silent\":true," \
	"\"since_us\":1767225000000000,\"fence_agent\":null,\"proof\":null,\"incarnation\":" \
	"\"a2\"}"
#define NODE3 \
	"{\"name\":\"n3\",\"id\":3,\"state\":\"fenced\",\"drain\":false,\"guests\":0," \
	"\"memory_mib\":2048,\"memory_used_mib\":0,\"cpus\":2,\"leader\":false," \
	"\"since_us\":1767220000000000,\"fence_agent\":\"fence_lab\",\"incarnation\":\"a3\"," \
	"\"proof\":{\"kind\":\"fenced\",\"by\":\"fence_lab\",\"time_us\":1767220000000000}}"
#define NODES "[" NODE1 "," NODE2 "," NODE3 "]"

#define WEB1 \
	"{\"name\":\"web1\",\"state\":\"migrating\",\"desired\":\"running\",\"node\":\"n1\"," \
	"\"memory_mib\":128,\"since_us\":1767225588000000,\"reason\":\"n2 is being drained\"," \
	"\"move\":{\"phase\":\"sending\",\"from\":\"n1\",\"to\":\"n2\"}}"
#define DB1 \
	"{\"name\":\"db1\",\"state\":\"held\",\"desired\":\"running\",\"node\":null," \
	"\"memory_mib\":512,\"since_us\":1767225000000000,\"move\":null," \
	"\"reason\":\"kernel \\u001b[31mmissing\"}"
#define GUESTS "[" DB1 "," WEB1 "]"

#define STATUS(current, why) \
	"{\"cluster\":\"lab\",\"node\":\"n1\",\"role\":\"voter\",\"leader\":\"n1\"," \
	"\"quorate\":" current ",\"current\":" current ",\"why_not\":\"" why "\",\"nodes\":" NODES \
	",\"guests\":" GUESTS \
	",\"operations\":[{\"id\":99,\"kind\":\"send\",\"node\":\"n1\",\"subject\":\"web1\"}]," \
	"\"alarms\":[\"n2: clock is 5 s ahead\"]}"

#define VOLUMES \
	"[{\"pool\":\"default\",\"name\":\"a\",\"size\":10737418240,\"state\":\"ready\"," \
	"\"access\":\"not in use\",\"nodes\":[],\"guests\":[],\"reason\":\"\"}," \
	"{\"pool\":\"default\",\"name\":\"web1\",\"size\":4194304,\"state\":\"ready\"," \
	"\"access\":\"shared\",\"nodes\":[\"n1\",\"n2\"],\"guests\":[\"web1\"],\"reason\":\"\"}," \
	"{\"pool\":\"fast\",\"name\":\"db1\",\"size\":5000,\"state\":\"failed\"," \
	"\"access\":\"private\",\"nodes\":[\"n1\"],\"guests\":[\"db1\"],\"reason\":\"disk full\"}," \
	"{\"pool\":\"fast\",\"name\":\"gfs\",\"size\":4096,\"state\":\"ready\",\"shared\":true," \
	"\"access\":\"shared\",\"nodes\":[\"n1\",\"n3\"],\"guests\":[\"db1\",\"db2\"],\"reason\":\"\"}]"

#define REASONS \
	"[{\"index\":12,\"time_us\":1767225000000000," \
	"\"text\":\"is to run, ordered by root on n1\"}," \
	"{\"index\":13,\"time_us\":1767225588000000,\"text\":\"n1: memory 6 %\"}]"

#define OUTLINE \
	"{\"format\":\"domus-outline\",\"version\":1,\"nodes\":[{\"name\":\"n1\",\"memory_mib\":1000}," \
	"{\"name\":\"n2\",\"memory_mib\":100}],\"guests\":[{\"name\":\"web1\",\"memory_mib\":128,\"node\":\"n1\"}]}"

#define EVENTS \
	"{\"events\":[{\"seq\":1,\"time_us\":1767225000000000,\"subject\":\"web1\",\"text\":" \
	"\"defined\"}," \
	"{\"seq\":2,\"time_us\":1767225588000000,\"subject\":\"\",\"text\":\"term " \
	"3\\n\"}],\"last\":2}"

#define LEDGER \
	"{\"node\":\"n1\",\"role\":\"voter\",\"open\":true,\"term\":7,\"promised\":7,\"committed\":900,\"applied\":900," \
	"\"why_not\":\"\",\"log\":{\"first\":801,\"last\":901,\"durable\":900,\"entries\":101,\"bytes\":20480}," \
	"\"snapshot\":{\"index\":800,\"term\":6,\"bytes\":4096},\"database_bytes\":1048576,\"digest\":\"d1\",\"store\":\"s1\"," \
	"\"cluster_id\":\"c1\",\"writes\":{\"count\":256,\"p50_us\":840,\"p99_us\":6200,\"max_us\":9000}," \
	"\"voters\":[{\"name\":\"n1\",\"node\":1,\"votes\":1,\"here\":true,\"leader\":true,\"acked\":900,\"store\":\"s1\"}," \
	"{\"name\":\"n2\",\"node\":2,\"votes\":1,\"here\":true,\"silent\":true,\"acked\":700,\"store\":\"s2\"}," \
	"{\"name\":\"n3\",\"node\":3,\"votes\":1,\"here\":false,\"acked\":0,\"store\":\"s3\"}],\"alarms\":[\"n2 is silent\"]}"
#define KEPT \
	"[{\"name\":\"web2\",\"pool\":\"default\",\"size\":10737418240,\"state\":\"ready\",\"access\":\"private\",\"nodes\":[\"n1\"]," \
	"\"guests\":[\"web2\"],\"format\":\"qcow2\",\"sparse\":true,\"base\":\"image\",\"doing\":\"image-export\",\"per_cent\":42,\"reason\":\"\"," \
	"\"snapshots\":[{\"name\":\"before\",\"size\":5368709120,\"time_us\":1767225000000000}]}," \
	"{\"name\":\"old\",\"pool\":\"p\",\"size\":4096,\"state\":\"ready\",\"access\":\"not in use\",\"nodes\":[],\"format\":\"raw\"," \
	"\"doing\":null,\"reason\":\"could not be resized: full\\u001b[31m\",\"snapshots\":[]}]"
#define CHECK \
	"{\"node\":\"n1\",\"errors\":1,\"warnings\":1,\"notes\":0,\"findings\":[" \
	"{\"severity\":\"error\",\"about\":\"pool p\",\"what\":\"not seen\\u001b[31m\",\"why\":\"guests\",\"do\":\"mount it\"}," \
	"{\"severity\":\"warning\",\"about\":\"corosync\",\"what\":\"one link\",\"why\":\"it breaks\",\"do\":\"add one\"}]}"

static const struct {
	const char *line;
	struct canned_answer answers[3];
} shown[] = {
	{ "status", { { "status", 0, STATUS("true", ""), false } } },
	{ "status",
	  { { "status", 0, STATUS("false", "this node cannot reach the majority (1 of 3 votes)"),
	      true } } },
	{ "status",
	  { { "status", 0, "{\"node\":\"n1\",\"role\":\"blank\",\"why_not\":\"no cluster yet\"}",
	      true } } },
	{ "node list", { { "node.list", 0, NODES, false } } },
	{ "node list", { { "node.list", 0, NODES, true } } },
	{ "node show n3", { { "node.show", 0, NODE3, false } } },
	{ "guest list", { { "guest.list", 0, GUESTS, false } } },
	{ "guest list", { { "guest.list", 0, "[]", false } } },
	{ "guest show web1",
	  { { "guest.show", 0,
	      "{\"name\":\"web1\",\"state\":\"running\",\"desired\":\"running\",\"node\":\"n1\",\"ready\":true,"
	      "\"memory_mib\":128,\"vcpus\":1,\"uuid\":\"u1\",\"volumes\":[{\"pool\":\"default\","
	      "\"name\":\"web1\",\"access\":\"private\",\"readonly\":false}],\"domain\":{\"pid\":"
	      "99,"
	      "\"state\":\"running\",\"kvm\":false,\"vnc\":\"/run/"
	      "v\"},\"failures\":[{\"node\":\"n2\","
	      "\"start\":true,\"time_us\":1767225000000000}],"
	      "\"last_move\":{\"from\":\"n2\",\"to\":\"n1\",\"total_ms\":840,"
	      "\"downtime_ms\":31,\"index\":90,\"time_us\":1767225000000000},"
	      "\"reasons\":" REASONS "}",
	      false } } },
	{ "volume list", { { "volume.list", 0, VOLUMES, false } } },
	{ "volume list", { { "volume.list", 0, KEPT, false } } },
	{ "volume show web2", { { "volume.list", 0, KEPT, false } } },
	{ "volume show none", { { "volume.list", 0, KEPT, false } } },
	{ "snapshot list", { { "volume.list", 0, KEPT, false } } },
	{ "snapshot list web9", { { "volume.list", 0, KEPT, false } } },
	{ "snapshot list default/web2", { { "volume.list", 0, KEPT, false } } },
	{ "pool list",
	  { { "pool.list", 0,
	      "[{\"name\":\"p\",\"backend\":\"dir\",\"path\":\"/srv\",\"total\":1099511627776,\"free\":549755813888,"
	      "\"promised\":2199023255552}]",
	      false } } },
	{ "pool show p", { { "pool.list", 0, "[{\"name\":\"q\"},{\"name\":\"p\",\"backend\":\"dir\",\"path\":\"/srv\"}]", false } } },
	{ "pool show none", { { "pool.list", 0, "[{\"name\":\"q\"}]", false } } },
	{ "pool check p",
	  { { "pool.check", 0,
	      "{\"pool\":\"p\",\"node\":\"n1\",\"volumes\":3,\"missing\":[\"a\"],\"strange\":[\"b\\u001b\"],\"larger\":[],\"smaller\":[\"c\"]}",
	      false } } },
	{ "pool check p",
	  { { "pool.check", 0, "{\"pool\":\"p\",\"node\":\"n1\",\"volumes\":3,\"missing\":[],\"strange\":[],\"larger\":[],\"smaller\":[]}",
	      false } } },
	{ "pool list", { { "pool.list", 0, "[]", false } } },
	{ "pool list",
	  { { "pool.list", 0, "[{\"name\":\"default\",\"backend\":\"dir\",\"path\":\"/srv\"}]",
	      false } } },
	{ "fence list",
	  { { "fence.list", 0,
	      "[{\"node\":\"n1\",\"agent\":\"fence_lab\",\"power_on\":true,\"params\":[\"ip\","
	      "\"password\"]},"
	      "{\"node\":\"n2\",\"agent\":null,\"power_on\":false,\"params\":[]}]",
	      false } } },
	{ "events", { { "events", 0, EVENTS, false } } },
	{ "ledger status", { { "ledger.status", 0, LEDGER, false } } },
	{ "ledger status", { { "ledger.status", 0, "{\"node\":\"n1\",\"role\":\"failed\",\"why_not\":\"it is damaged\"}", true } } },
	{ "check", { { "check", 0, CHECK, false } } },
	{ "check", { { "check", 0, "{\"node\":\"n1\",\"errors\":0,\"warnings\":2,\"notes\":0,\"findings\":[]}", false } } },
	{ "check", { { "check", 0, "{\"node\":\"n1\",\"errors\":0,\"warnings\":0,\"notes\":3,\"findings\":[]}", false } } },
	{ "why web1",
	  { { "outline", 0, OUTLINE, false }, { "why", 0,
	      "{\"name\":\"web1\",\"state\":\"running\",\"desired\":\"running\",\"node\":\"n1\",\"ready\":false,"
	      "\"reasons\":" REASONS "}",
	      false } } },
	{ "ledger verify",
	  { { "ledger.verify", 0,
	      "{\"index\":12,\"differs\":false,\"nodes\":[{\"node\":\"n1\",\"verdict\":\"same\","
	      "\"digest\":\"00112233445566778899aabbccddeeff\"},{\"node\":\"n2\",\"verdict\":\"no answer\","
	      "\"digest\":null}]}",
	      false } } },
	{ "ledger verify",
	  { { "ledger.verify", 0,
	      "{\"index\":12,\"differs\":true,\"nodes\":[{\"node\":\"n1\",\"verdict\":\"differs\","
	      "\"digest\":\"00112233445566778899aabbccddeeff\"}]}",
	      false } } },
	{ "request 1:x:2", { { "request", 0, "{\"outcome\":\"not-seen\"}", false } } },
	{ "guest console web1",
	  { { "guest.console", 0, "{\"node\":\"n2\",\"here\":false,\"path\":null}", false } } },
};

static void test_shown(void **state)
{
	_cleanup_(buf_free) struct buf all = { 0 };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(shown); i++) {
		const struct canned_run run = { .answers = shown[i].answers };

		canned_run(&run, shown[i].line, &all);
	}
	assert_null(strchr(buf_cstr(&all), '\033'));
	kit_golden("cli_shown.txt", buf_cstr(&all));
}

/* Programs get the result as it is, and nothing else on stdout, whatever stands in it. */
static void test_json(void **state)
{
	_cleanup_(buf_free) struct buf all = { 0 };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(shown); i++) {
		const struct canned_run run = { .answers = shown[i].answers };
		char line[128];

		snprintf(line, sizeof(line), "%s --json", shown[i].line);
		canned_run(&run, line, &all);
	}
	assert_null(strchr(buf_cstr(&all), '\033'));
	kit_golden("cli_json.txt", buf_cstr(&all));
}

/* Answers of an agent of another version, or an insane one: an error, or dashes, never a crash. */
static void test_senseless_answers(void **state)
{
	static const char *const texts[] = { "7",
					     "null",
					     "[]",
					     "{}",
					     "[7,null,\"x\",[]]",
					     "{\"nodes\":7,\"guests\":{\"a\":1},\"alarms\":[7]}",
					     "{\"events\":{},\"reasons\":7,\"last\":\"x\"}" };
	_cleanup_(buf_free) struct buf all = { 0 };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(shown); i++)
		for (size_t t = 0; t < ARRAY_SIZE(texts); t++) {
			const struct canned_answer answers[] = {
				{ shown[i].answers[0].method, 0, texts[t], false }, { 0 }
			};
			const struct canned_run run = { .answers = answers };

			if (strcmp(shown[i].line, "guest console web1") != 0)
				canned_run(&run, shown[i].line, &all);
		}
	assert_true(all.len > 0);
}

/* In a process that is nobody: the status that "guest console" ends with, if it says why. */
static int console_as_nobody(const char *answer)
{
	const struct canned_answer answers[] = { { "guest.console", 0, answer, false }, { 0 } };
	const struct canned_run run = { .answers = answers };
	_cleanup_(buf_free) struct buf all = { 0 };
	int code;

	if (setgid(65534) < 0 || setuid(65534) < 0)
		return 255;
	code = canned_run(&run, "guest console web1", &all);
	return strstr(buf_cstr(&all), "guest console web1: permission denied: become root or join "
				      "the group domus")
		       ? code
		       : 254;
}

/* A console that the user may not use is a matter of rights, as an agent is that lets nobody in. */
static void test_console_denied(void **state)
{
	char *dir, answer[300];
	int status;
	pid_t pid;

	(void)state;
	if (getuid() != 0) {
		print_message("needs root, to become somebody else\n");
		skip();
	}
	dir = kit_mkdir();
	assert_int_equal(chmod(dir, 0700), 0);
	snprintf(answer, sizeof(answer), "{\"node\":\"n1\",\"here\":true,\"path\":\"%s/serial\"}",
		 dir);
	pid = fork();
	if (pid == 0)
		_exit(console_as_nobody(answer));
	assert_int_equal(waitpid(pid, &status, 0), pid);
	kit_rmdir(dir);
	assert_true(WIFEXITED(status));
	assert_int_equal(WEXITSTATUS(status), reply_exit_code(REPLY_DENIED));
}

/* A dash means "not known", and a full pool is known to have nothing free. */
static void test_full_pool(void **state)
{
	static const struct canned_answer full[] = { { "pool.list", 0, "[{\"total\":1048576,\"free\":0}]", false }, { 0 } };

	(void)state;
	canned_expect(full, "pool list", NULL, 0, "1 MiB  0 ");
}

static void test_fact_like_a_size(void **state)
{
	static const struct canned_answer noted[] = { { "facts.set", 0, "{}", false }, { 0 } };

	(void)state;
	canned_expect(noted, "guest fact web1 memory=4G", NULL, 0, "does not change what web1 has");
	canned_expect(noted, "node set n1 cpu=64", NULL, 0, "overcommit");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_shown),
		cmocka_unit_test(test_fact_like_a_size),
		cmocka_unit_test(test_full_pool),
		cmocka_unit_test(test_json),
		cmocka_unit_test(test_senseless_answers),
		cmocka_unit_test(test_console_denied),
	};

	setenv("TZ", "UTC", 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
