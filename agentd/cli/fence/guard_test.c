/* SPDX-License-Identifier: Apache-2.0
 * domus guard test: lets a watchdog reset its host, and tells how long that took. */
#include "guard_test.h"

#include "cli/follow.h"
#include "cli/node/node_verbs.h"
#include "cli/show.h"

#include "policy/timing.h"

#include <inttypes.h>
#include <string.h>

#define BOOT_S 1200 /* some servers' firmware takes many minutes */

void guard_test_text(const json_t *test, struct buf *out)
{
	const char *state = cli_str(test, "state");

	if (strcmp(state, "passed") == 0)
		buf_printf(out, "reset after %s of %" PRId64 " s",
			   timing_seconds(cli_int(test, "measured_ms")).text,
			   cli_int(test, "timeout_s"));
	else
		buf_str(out, state);
	if (*cli_str(test, "aborted"))
		buf_str(out, "; the last try had no result");
}

static const json_t *test_of(const struct reply *r)
{
	return json_object_get(json_object_get(r->result, "guard"), "test");
}

static enum verdict look(struct follow *f, const struct reply *r, struct buf *text)
{
	const json_t *test = test_of(r);
	const char *state = cli_str(test, "state");

	if (strcmp(state, "running") == 0) {
		buf_printf(text, "%s: %s", f->name,
			   strcmp(cli_str(r->result, "state"), "maintenance") == 0
				   ? "waiting for the reset"
				   : "down; waiting for it to boot");
		return FOLLOW_ON;
	}
	if ((uint64_t)cli_int(test, "index") < f->since)
		buf_printf(text, "the test of %s has no result, since %s", f->name,
			   cli_str(test, "aborted"));
	else if (strcmp(state, "passed") != 0)
		buf_printf(text,
			   "the watchdog %s did not reset %s within %s, so the guard does not use "
			   "it; check the firmware's settings, or load another driver",
			   cli_str(test, "watchdog"), f->name,
			   timing_seconds(cli_int(test, "measured_ms")).text);
	return text->len ? FOLLOW_FAILED : FOLLOW_DONE;
}

static int request(struct cli *cli, bool dry_run, struct reply *ret)
{
	reply_clear(ret);
	return cli_call(cli, METHOD_GUARD_TEST,
			json_pack("{s:s, s:b}", "node", cli->args[0], "dry_run", dry_run), ret);
}

static int await_result(struct cli *cli, struct reply *r)
{
	struct follow f = { .cli = cli,
			    .method = METHOD_NODE_SHOW,
			    .key = "node",
			    .name = cli->args[0],
			    .since = (uint64_t)cli_int(r->result, "index"),
			    .timeout_s = BOOT_S,
			    .wait_ms = 1000,
			    .look = look,
			    .failed_code = 1 };
	int rc;

	reply_clear(r);
	rc = follow(&f, r);
	if (rc == 0 && !cli_json(cli, r))
		fprintf(cli->io->out,
			"the watchdog of %s reset the host after %s, with a timeout of %" PRId64
			" s\n",
			f.name, timing_seconds(cli_int(test_of(r), "measured_ms")).text,
			cli_int(test_of(r), "timeout_s"));
	return rc;
}

int guard_test(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int rc = request(cli, true, &r);
	bool here = rc == 0 && cli_bool(r.result, "here");

	rc = rc
		     ?: node_confirm(cli, "test",
				     "this resets the host without a shutdown, as its reset button "
				     "would.");
	rc = rc ?: request(cli, false, &r);
	if (rc)
		return rc;
	if (!here && !cli_flag(cli, OPT_NO_WAIT))
		return await_result(cli, &r);
	if (!cli_json(cli, &r))
		fprintf(cli->io->out,
			"testing the watchdog of %s; after its boot, see `domus guard status`\n",
			cli->args[0]);
	return 0;
}
