/* SPDX-License-Identifier: Apache-2.0
 * What a fence device is found to be, by its agent's metadata and its status. The agents are pretended. */
#include "kit/kit.h"

#include "base/mem.h"
#include "fence/metadata.h"
#include "fence/trial.h"

#include <string.h>

#define AGENT(on, others, parameters) \
	"<?xml version=\"1.0\"?><resource-agent name=\"x\"><parameters>" parameters \
	"</parameters><actions>" on others "</actions></resource-agent>"
#define ON     "<action name=\"on\" automatic=\"0\"/>"
#define FABRIC "<action name=\"on\" on_target=\"1\" automatic=\"1\"/>"
#define OTHERS "<action name=\"off\"/><action name=\"status\"/>"
#define TIME(name, seconds) \
	"<parameter name=\"" name "\"><content type=\"second\" default=\"" seconds \
	"\"/></parameter>"
#define TIMES \
	TIME("delay", "0") \
	TIME("login_timeout", "5") TIME("power_wait", "2") TIME("power_timeout", "20")

struct answer {
	int status;
	const char *text;
};

/* What is answered to each question, in turn; and what the trial finds. */
static const struct story {
	const char *agent, *power_timeout;
	struct answer answers[3];
	const char *asked; /* the actions, and a program's arguments */
	enum fence_verdict verdict;
	bool off;
	uint32_t off_s;
	const char *why;
} stories[] = {
	{ "fence_ipmilan",
	  NULL,
	  { { 0, AGENT(ON, OTHERS, TIMES) }, { 0, "" } },
	  "metadata status ",
	  FENCE_VERDICT_ANSWERS,
	  false,
	  27,
	  "" },
	{ "fence_ipmilan",
	  "60",
	  { { 0, AGENT(ON, OTHERS, TIMES) }, { 2, "" } },
	  "metadata status ",
	  FENCE_VERDICT_ANSWERS,
	  true,
	  67,
	  "" },
	{ "fence_ipmilan",
	  NULL,
	  { { 0, AGENT(ON, OTHERS, TIMES) }, { 1, "Unable to connect" } },
	  "metadata status ",
	  FENCE_VERDICT_SILENT,
	  false,
	  27,
	  "Unable to connect" },
	{ "fence_ipmilan",
	  NULL,
	  { { -1, "killed at its timeout" } },
	  "metadata ",
	  FENCE_VERDICT_SILENT,
	  false,
	  0,
	  "killed" },
	{ "fence_ipmilan",
	  NULL,
	  { { 0, "no XML" } },
	  "metadata ",
	  FENCE_VERDICT_SILENT,
	  false,
	  0,
	  "cannot be read" },
	{ "fence_ipmilan",
	  NULL,
	  { { 0, "<html><actions/></html>" } },
	  "metadata ",
	  FENCE_VERDICT_SILENT,
	  false,
	  0,
	  "cannot be read" },
	{ "fence_scsi",
	  NULL,
	  { { 0, AGENT(FABRIC, OTHERS, TIMES) } },
	  "metadata ",
	  FENCE_VERDICT_UNFIT,
	  false,
	  0,
	  "the node runs on" },
	{ "fence_ping",
	  NULL,
	  { { 0, AGENT(ON, "<action name=\"off\"/>", "") } },
	  "metadata ",
	  FENCE_VERDICT_UNFIT,
	  false,
	  0,
	  "no action `status`" },
	{ "fence_sbd",
	  "80",
	  { { 0, AGENT(ON, OTHERS, TIMES) },
	    { 0, "Timeout (loop)     : 1\nTimeout (msgwait)  : 60\n" },
	    { 0, "" } },
	  "metadata /usr/sbin/sbd -d /dev/sdb -d /dev/sdc dump status ",
	  FENCE_VERDICT_ANSWERS,
	  false,
	  87,
	  "" },
	{ "fence_sbd",
	  "60",
	  { { 0, AGENT(ON, OTHERS, TIMES) },
	    { 0, "Timeout (msgwait)  : 10\nTimeout (msgwait)  : 60\n" } },
	  "metadata /usr/sbin/sbd -d /dev/sdb -d /dev/sdc dump ",
	  FENCE_VERDICT_UNFIT,
	  false,
	  67,
	  "power_timeout=70" },
	{ "fence_sbd",
	  NULL,
	  { { 0, AGENT(ON, OTHERS, TIMES) }, { 0, "Timeout (msgwait)  : 10\n" } },
	  "metadata /usr/sbin/sbd -d /dev/sdb -d /dev/sdc dump ",
	  FENCE_VERDICT_UNFIT,
	  false,
	  27,
	  "power_timeout=20" },
	{ "fence_sbd",
	  "60",
	  { { 0, AGENT(ON, OTHERS, TIMES) }, { 0, "==Header on disk /dev/sdb NOT dumped\n" } },
	  "metadata /usr/sbin/sbd -d /dev/sdb -d /dev/sdc dump ",
	  FENCE_VERDICT_SILENT,
	  false,
	  67,
	  "msgwait" },
};

struct fixture {
	const struct story *story;
	size_t n; /* answered so far */
	char asked[256];
	fence_called_fn *answer;
	void *answer_ctx;
	int calls, cancels;
	struct fence_finding found;
};

static int run_call(void *runner, const struct fence_call *call, fence_called_fn *done, void *ctx,
		    struct err *ret_err)
{
	struct fixture *f = runner;

	(void)ret_err;
	assert_int_equal(call->output, strcmp(call->action, "status") != 0);
	for (size_t i = 0; call->argv && call->argv[i]; i++)
		strcat(strcat(f->asked, call->argv[i]), " ");
	if (!call->argv)
		strcat(strcat(f->asked, call->action), " ");
	f->answer = done;
	f->answer_ctx = ctx;
	return 0;
}

static void run_cancel(void *runner, void *ctx)
{
	struct fixture *f = runner;

	assert_ptr_equal(ctx, f->answer_ctx);
	f->cancels++;
}

static const struct fence_runner_ops runner_ops = { .call = run_call, .cancel = run_cancel };

static void on_tried(void *ctx, const struct fence_finding *found)
{
	struct fixture *f = ctx;

	f->calls++;
	f->found = *found;
}

static struct fence_trial *begin(struct fixture *f, const char *agent, const char *power_timeout)
{
	struct fence_request request = { .timeout_us = US_PER_S,
					 .n_params = 1,
					 .params = { { "devices", "/dev/sdb, /dev/sdc" } } };
	struct fence_runner runner = { &runner_ops, f };
	struct err err;

	STRCPY(request.agent, agent);
	if (power_timeout) {
		STRCPY(request.params[1].key, "power_timeout");
		STRCPY(request.params[1].value, power_timeout);
		request.n_params = 2;
	}
	return fence_try(&runner, &request, on_tried, f, &err);
}

static void test_findings(void **state)
{
	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(stories); i++) {
		const struct story *s = &stories[i];
		struct fixture f = { .story = s };

		assert_non_null(begin(&f, s->agent, s->power_timeout));
		while (!f.calls && f.n < ARRAY_SIZE(s->answers)) {
			const struct answer *a = &s->answers[f.n++];

			f.answer(f.answer_ctx, a->status, a->text);
		}
		assert_int_equal(f.calls, 1);
		assert_string_equal(f.asked, s->asked);
		assert_int_equal(f.found.verdict, s->verdict);
		assert_int_equal(f.found.off, s->off);
		assert_int_equal(f.found.off_s, s->off_s);
		assert_non_null(strstr(f.found.why, s->why));
	}
}

static void test_cancel(void **state)
{
	struct fixture f = { 0 };

	(void)state;
	fence_try_cancel(begin(&f, "fence_ipmilan", NULL));
	assert_int_equal(f.cancels, 1);
	assert_int_equal(f.calls, 0);
	fence_try_cancel(NULL);
	assert_null(begin(&f, "ipmilan", NULL));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_findings),
		cmocka_unit_test(test_cancel),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
