/* SPDX-License-Identifier: Apache-2.0
 * With --json each verb of the tables succeeds and prints one JSON value, whether it waits or not.
 * A new verb is tried by itself, with arguments made of its usage line. */
#include "canned.h"

#include <unistd.h>

static const char outline[] =
	"{\"format\":\"domus-outline\",\"version\":1,\"nodes\":["
	"{\"name\":\"n1\",\"memory_mib\":8000},{\"name\":\"n2\",\"memory_mib\":8000},"
	"{\"name\":\"n3\",\"memory_mib\":8000}],"
	"\"guests\":[{\"name\":\"x\",\"memory_mib\":100,\"node\":\"n2\"}]}";

/* All other methods get one record, in which each order has come true. */
static const char *const answers[][2] = {
	{ "outline", outline },
	{ "update.show", "{\"state\":\"done\"}" },
	{ "task.show", "{\"state\":\"done\"}" },
	{ "guest.console", "{\"here\":true,\"vnc\":\"x.vnc\"}" },
	{ "guest.screenshot", "{\"png\":\"89504e47\"}" },
	{ "alert.list", "[{\"name\":\"x\",\"tested\":1}]" },
	{ "web.show", "{\"authority\":{}}" },
	{ "pool.list", "[{\"name\":\"x\"}]" },
	{ "policy.history", "[{\"index\":1}]" },
	{ "ledger.export.part", "{\"data\":\"7b7d\"}" },
	{ "ledger.export",
	  "{\"state_bytes\":2,\"digest\":"
	  "\"44136fa355b3678a1146ad16f7e8649e94fb4fc21fe77e8310c060f61caaff8a\"}" },
};

/* Verbs for which "x" and "n1" will not do. */
static const char *const arguments[][2] = {
	{ "fence add", "n1 2 x" },
	{ "fence remove", "n1 2" },
	{ "fence tune", "n1 delay=5s" },
	{ "node set", "n1 a=b" },
	{ "guest set", "x vcpus=2 a=b" },
	{ "guest fact", "x a=b" },
	{ "guest expire", "x 30d" },
	{ "job schedule", "x guests=x snapshots=1" },
	{ "guest disk", "add x x" },
	{ "guest nic", "add x br0" },
	{ "guest media", "x insert x" },
	{ "guest edit", "x guest.json" },
	{ "volume create", "x 1M" },
	{ "volume resize", "x 1M" },
	{ "pool create", "x /x" },
	{ "image describe", "x.ovf x" },
	{ "ledger export", "x.json" },
	{ "ledger import", "x.json" },
	{ "ledger force", "--verified-off n1" },
	{ "guest define", "guest.json" },
	{ "guest create", "guest.json" },
	{ "resource read", "guest.json" },
	{ "resource end", "x 0 1" },
	{ "resource stop", "x x 1" },
	{ "resource migrate", "x x 0 0" },
	{ "backup schedule", "x daily=1" },
	{ "task show", "1" },
	{ "task log", "1" },
	{ "task wait", "1" },
	{ "task cancel", "1" },
	{ "user set", "x role=user" },
	{ "user password", "x --password-file x" },
	{ "web certificate", "x x" },
	{ "backup job", "set x guests=x daily=1 --to x" },
};

struct agent {
	struct canned canned;
	const char *state, *node;
	bool deleted;
};

static void obey(struct agent *a, const char *method)
{
	if (!strcmp(method, "guest.stop"))
		a->state = "stopped";
	if (!strcmp(method, "guest.pause"))
		a->state = "paused";
	if (!strcmp(method, "guest.migrate"))
		a->node = "n3";
	a->deleted |= !strcmp(method, "volume.delete");
}

static int exchange(void *ctx, const char *request, size_t len, int timeout_ms,
		    struct buf *ret_reply, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf record = { 0 };
	json_t *root = json_loadb(request, len, 0, NULL);
	const char *method = cli_str(root, "method");
	struct canned_answer answer = { 0 };
	struct agent *a = ctx;

	(void)timeout_ms, (void)ret_err;
	if (a->canned.index > 20)
		fail_msg("the verb still waits, and asks for %s", method);
	obey(a, method);
	buf_printf(&record,
		   "{\"name\":\"x\",\"state\":\"%s\",\"node\":\"%s\",\"trust\":\"answers\","
		   "\"spec\":{\"name\":\"x\",\"memory_mib\":64},\"index\":1,"
		   "\"backups\":{\"fulfilled\":1},"
		   "\"outcome\":\"applied\",\"proof\":{\"index\":9}}",
		   a->state, a->node);
	answer.text = buf_cstr(&record);
	if (!strcmp(method, "volume.list") && !a->deleted)
		answer.text = "[{\"pool\":\"default\",\"name\":\"x\",\"state\":\"ready\"}]";
	for (size_t i = 0; i < ARRAY_SIZE(answers); i++)
		if (!strcmp(method, answers[i][0]))
			answer.text = answers[i][1];
	canned_reply(&a->canned, &answer, ret_reply);
	json_decref(root);
	return 0;
}

static enum reply_code connect_agent(void *ctx, const char *suffix, struct client *ret,
				     struct err *ret_err)
{
	static const struct client_ops ops = { .exchange = exchange, .close = canned_close };

	(void)suffix, (void)ret_err;
	*ret = (struct client){ .ops = &ops, .ctx = ctx };
	return REPLY_OK;
}

/* On a terminal, where verbs like to show their progress. */
static void expect_json(const char *line)
{
	_cleanup_(mem_freep) char *words = mem_strdup(line), *out = NULL;
	struct agent agent = { .state = "running",
			       .node = strstr(line, "guest delete") ? "" : "n2" };
	char *argv[16] = { (char *)"domus" };
	size_t len;
	struct cli_io io = { .out = open_memstream(&out, &len),
			     .err = stderr,
			     .out_tty = true,
			     .connect = connect_agent,
			     .connect_ctx = &agent };
	int argc = 1, code;
	json_t *root;

	for (char *w = strtok(words, " "); w; w = strtok(NULL, " "))
		argv[argc++] = w;
	code = cli_main(argc, argv, &io);
	fclose(io.out);
	root = json_loadb(out, len, 0, NULL);
	/* image describe prints a definition, and asks no agent. */
	if (code || !json_object_get(root, strstr(line, "image describe") ? "name" : "result"))
		fail_msg("domus %s: exit %d:\n%s", line, code, out);
	json_decref(root);
}

static void add_arguments(const struct cli_verb *verb, struct buf *line)
{
	for (size_t i = 0; i < ARRAY_SIZE(arguments); i++)
		if (!strcmp(buf_cstr(line), arguments[i][0])) {
			buf_printf(line, " %s", arguments[i][1]);
			return;
		}
	for (int i = 0; i < verb->min; i++)
		buf_str(line, strncmp(verb->args, "NODE", 4) ? " x" : " n1");
}

static void try_verb(const struct cli_noun *noun, const struct cli_verb *verb)
{
	static const enum cli_option ways[] = { OPT_NO_WAIT, OPT_APPLY, OPT_DRY_RUN };
	_cleanup_(buf_free) struct buf line = { 0 };

	/* This verb replaces the process, so tests/lab/test_plain.py checks its JSON. */
	if (noun->verbs == cli_import_verbs)
		return;
	if (noun->verbs == cli_setup_verbs) /* so does this one: see test_setup.py */
		return;
	if (noun->verbs == cli_report_verbs) /* needs a node: see test_report.py */
		return;
	if (noun->verbs == cli_selftest_verbs) /* likewise: see test_selftest.py */
		return;
	if (!strncmp(noun->name, "log", 3)) /* login and logout need a server: see web_clients.py */
		return;
	buf_printf(&line, "%s %s", noun->name, verb->name);
	if (!strcmp(buf_cstr(&line), "resource probe")) /* needs a process: test_ocf.py has one */
		return;
	if (!strcmp(buf_cstr(&line), "job create") ||
	    !strcmp(buf_cstr(&line), "job log")) /* need a script: see test_jobs.py */
		return;
	if (!strcmp(buf_cstr(&line), "pool accept")) /* needs an agent: see test_storage.py */
		return;
	if (verb->options & OPT(BANDWIDTH) &&
	    noun->verbs != cli_guest_verbs) /* need two pools: see test_move.py */
		return;
	if (!strcmp(buf_cstr(&line), "guard test")) /* needs a reset: see test_timing.py */
		return;
	if (!strcmp(buf_cstr(&line), "guest adopt")) /* needs a domain: see xenlab_host.py */
		return;
	if (!strcmp(buf_cstr(&line), "guest install")) /* runs tools: see test_install.py */
		return;
	if (!strcmp(buf_cstr(&line),
		    "guest clone")) /* needs a name that no guest has: see test_machine.py */
		return;
	if (noun->verbs == cli_template_verbs && verb->min) /* needs disks: see test_template.py */
		return;
	if (!strcmp(verb->args, "DIRECTORY")) /* needs a cluster: see test_site.py */
		return;
	if (noun->verbs == cli_repository_verbs && verb->min) /* see test_repository.py */
		return;
	if (verb->options & OPT(IN) && verb->min) /* needs a backup: see test_backup.py */
		return;
	add_arguments(verb, &line);
	buf_str(&line, verb->options & OPT(YES) ? " --json --yes" : " --json");
	expect_json(buf_cstr(&line));
	for (size_t i = 0; i < ARRAY_SIZE(ways); i++)
		if (verb->options >> ways[i] & 1 &&
		    strcmp(verb->name, "disk") != 0) { /* only its move waits */
			buf_printf(&line, " %s", cli_options[ways[i]].name);
			expect_json(buf_cstr(&line));
		}
}

static void test_every_verb(void **state)
{
	char *dir = kit_mkdir();

	(void)state;
	assert_int_equal(chdir(dir), 0);
	kit_write("x", "prefer x on node n2 weight 1\n");
	assert_int_equal(setenv("DOMUS_RUN_DIR", dir, 1), 0);
	kit_write("guest.json", "{\"name\":\"x\",\"memory_mib\":128}");
	kit_write("x.ovf",
		  "<Envelope><VirtualSystem><Item><ResourceType>4</ResourceType>"
		  "<VirtualQuantity>256</VirtualQuantity></Item>"
		  "<Item><ResourceType>3</ResourceType><VirtualQuantity>1</VirtualQuantity>"
		  "</Item></VirtualSystem></Envelope>");
	for (const struct cli_noun *noun = cli_nouns; noun->name; noun++)
		for (const struct cli_verb *verb = noun->verbs; verb->name; verb++)
			try_verb(noun, verb);
	kit_rmdir(dir);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_every_verb) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
