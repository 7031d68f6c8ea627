/* SPDX-License-Identifier: Apache-2.0
 * Fencing through Pacemaker: its devices pass the trial of Domus's own, and its success is a proof only
 * for a node that had left the ring before. Its tools are pretended. */
#include "kit/kit.h"

#include "base/buf.h"
#include "fence/trial.h"

#define PAIR(name, value) "<nvpair name='" name "' value='" value "'/>"
#define DEVICE(id, type, pairs) \
	"<primitive id='" id "' class='stonith' type='" type "'><instance_attributes>" pairs \
	"</instance_attributes></primitive>"
#define CIB(devices) "<resources>" devices "</resources>"
#define AGENT(on) \
	"<resource-agent><actions><action name='on' automatic='" on \
	"'/><action name='status'/></actions></resource-agent>"

struct tools {
	fence_called_fn *done;
	void *ctx;
	struct buf asked; /* the last call */
	struct fence_finding finding;
	int result;
};

static int take_call(void *runner, const struct fence_call *c, fence_called_fn *done, void *ctx,
		     struct err *ret_err)
{
	struct tools *t = runner;

	(void)ret_err;
	t->done = done;
	t->ctx = ctx;
	buf_clear(&t->asked);
	for (size_t i = 1; c->argv && c->argv[i]; i++)
		buf_printf(&t->asked, "%s ", c->argv[i]);
	for (size_t i = 0; i < c->n_params; i++)
		buf_printf(&t->asked, "%s=%s ", c->params[i].key, c->params[i].value);
	return 0;
}

static const struct fence_runner_ops ops = { .call = take_call };

static void tried(void *ctx, const struct fence_finding *finding)
{
	((struct tools *)ctx)->finding = *finding;
}

static void test_trial(void **state)
{
	static const struct {
		const char *answers[6];
		enum fence_verdict verdict;
		const char *text; /* the last call's parameters, or a part of the sentence */
	} rows[] = {
		{ { "pdu\n1 fence device found\n",
		    CIB(DEVICE("pdu", "fence_apc",
			       PAIR("ip", "pdu1") PAIR("pcmk_host_map", "n1:3;n2:4;n20:5"))),
		    AGENT("0"), "" },
		  FENCE_VERDICT_ANSWERS,
		  "ip=pdu1 port=4 " },
		{ { "a\nb\n", CIB(DEVICE("a", "fence_apc", "") DEVICE("b", "fence_scsi", "")),
		    AGENT("1"), AGENT("0"), "" },
		  FENCE_VERDICT_UNFIT,
		  "fence_scsi: it cuts" },
		{ { "a\n", CIB(DEVICE("a", "fence_apc", PAIR("pcmk_off_action", "monitor"))) },
		  FENCE_VERDICT_UNFIT,
		  "does not cut the power" },
		{ { "watchdog\n", CIB("") }, FENCE_VERDICT_UNFIT, "cannot test it" },
		{ { "0 fence devices found\n", CIB("") },
		  FENCE_VERDICT_UNFIT,
		  "each side would wait" },
		{ { "", CIB(DEVICE("a", "fence_apc", "")) },
		  FENCE_VERDICT_SILENT,
		  "no device for n2" },
		{ { "a']\n", CIB("") }, FENCE_VERDICT_SILENT, "cannot be read" },
	};
	const struct fence_request request = { FENCE_PACEMAKER, .node = "n2",
					       .timeout_us = US_PER_S };

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct tools t = { 0 };

		assert_non_null(
			fence_try(&(struct fence_runner){ &ops, &t }, &request, tried, &t, NULL));
		for (const char *const *answer = rows[i].answers; *answer; answer++)
			t.done(t.ctx, 0, *answer);
		assert_true(t.finding.off_s > 0);
		assert_int_equal(t.finding.verdict, rows[i].verdict);
		assert_non_null(
			strstr(rows[i].verdict ? t.finding.why : buf_cstr(&t.asked), rows[i].text));
		buf_free(&t.asked);
	}
}

static void fenced(void *ctx, const struct err *err)
{
	((struct tools *)ctx)->result = err->code;
}

static void test_proof(void **state)
{
	static const struct {
		const char *action, *asked;
		bool in_ring;
		int status, result;
	} rows[] = {
		{ "reboot\n", "--reboot n2 --tag=domus ", false, 0, 0 },
		{ "off\n", "--fence n2 --tag=domus ", false, 0, 0 },
		{ "off\n", "--fence n2 --tag=domus ", true, 0, -EINPROGRESS },
		{ "off\n", "--fence n2 --tag=domus ", false, 1, -EIO },
		{ "off\n", "--fence n2 --tag=domus ", false, -1, -EIO },
	};
	struct venv *venv = venv_new(1);
	struct env env = venv_env(venv);

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct fence_request request = { FENCE_PACEMAKER, .node = "n2",
						       .in_ring = rows[i].in_ring,
						       .timeout_us = US_PER_S };
		struct tools t = { .result = 1 };

		assert_non_null(fence_start(&env, &(struct fence_runner){ &ops, &t }, &request,
					    fenced, &t, NULL));
		t.done(t.ctx, 0, rows[i].action);
		assert_string_equal(buf_cstr(&t.asked), rows[i].asked);
		t.done(t.ctx, rows[i].status, "");
		assert_int_equal(t.result, rows[i].result);
		buf_free(&t.asked);
	}
	venv_free(venv);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_trial),
		cmocka_unit_test(test_proof),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
