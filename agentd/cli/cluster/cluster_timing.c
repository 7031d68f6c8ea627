/* SPDX-License-Identifier: Apache-2.0
 * domus cluster timing. The agents change leases and watchdogs, and domus-setup changes the token. The
 * leases grow before the token does and shrink after it, so they outlast the forming of a ring at each
 * step (rule G3). Every step can be repeated. */
#include "cluster_timing.h"

#include "cli/follow.h"
#include "cli/show.h"

#include "policy/timing.h"

#include <inttypes.h>
#include <string.h>

#define FOLLOW_S 60

void cluster_timing_line(struct cli *cli, const json_t *timing)
{
	enum profile profile = profile_parse(cli_str(timing, "profile"));

	if (profile != PROFILE_INVALID)
		fprintf(cli->io->out, "timing profile: %s (domus cluster timing)\n",
			profile_text(profile));
}

static void show_outage(struct cli *cli, const char *label, const json_t *ms, const char *otherwise)
{
	if (json_is_integer(ms))
		show_linef(cli, label, "after a network outage of more than %s",
			   timing_seconds(json_integer_value(ms)).text);
	else
		show_linef(cli, label, "never; %s", otherwise);
}

static void show_timing(struct cli *cli, const json_t *t)
{
	int64_t ttl_ms = cli_int(t, "least_ttl_ms");

	show_linef(cli, "profile", "%s", cli_str(t, "profile"));
	show_linef(cli, "token", "%" PRId64 " ms, with corosync's token_coefficient",
		   cli_int(t, "token_ms"));
	show_linef(cli, "lease", "%s%s", ttl_ms ? "at least " : "as the ring needs",
		   ttl_ms ? timing_seconds(ttl_ms).text : "");
	show_linef(cli, "watchdog", "%" PRId64 " s", cli_int(t, "watchdog_s"));
	show_linef(cli, "fence delay", "%" PRId64 " s", cli_int(t, "fence_delay_s"));
	show_outage(cli, "fences", json_object_get(t, "unfenced_ms"), "no fence device is in use");
	show_outage(cli, "freezes", json_object_get(t, "unfrozen_ms"), "no node is guarded");
}

static enum verdict look(struct follow *f, const struct reply *r, struct buf *text)
{
	const char *node =
		json_string_value(json_array_get(json_object_get(r->result, "lagging"), 0));

	if (strcmp(cli_str(r->result, "profile"), f->cli->args[0]) != 0) {
		buf_str(text, "another profile was chosen in the meantime");
		return FOLLOW_FAILED;
	}
	if (!node && cli_int(r->result, "token_ms"))
		return FOLLOW_DONE;
	if (node)
		buf_printf(text, "waiting for the guard of %s", node);
	else
		buf_str(text, "waiting for corosync");
	return FOLLOW_ON;
}

static int request(struct cli *cli, bool dry_run)
{
	_cleanup_(reply_clear) struct reply r = { 0 };

	return cli_call(cli, METHOD_CLUSTER_SET_TIMING,
			json_pack("{s:s, s:b}", "profile", cli->args[0], "dry_run", dry_run), &r);
}

/* Answers in @ret as cluster.timing does, when all guards have followed. */
static int commit(struct cli *cli, struct reply *ret)
{
	struct follow f = { .cli = cli,
			    .method = METHOD_CLUSTER_TIMING,
			    .timeout_s = FOLLOW_S,
			    .wait_ms = 250,
			    .look = look,
			    .failed_code = 1 };

	reply_clear(ret);
	return request(cli, false) ?: follow(&f, ret);
}

/* @step is --check-token or --set-token. */
static int run_setup(struct cli *cli, const char *step)
{
	if (cli_flag(cli, OPT_KEEP_TOKEN))
		return 0;
	return cli_setup_run(cli, (const char *[]){ step, cli->args[0], NULL });
}

static int change(struct cli *cli, enum profile profile, struct reply *ret)
{
	int rc = request(cli, true) ?: run_setup(cli, "--check-token");

	if (rc == 0 && profile == PROFILE_STEADY)
		rc = commit(cli, ret);
	return rc ?: run_setup(cli, "--set-token") ?: commit(cli, ret);
}

int cluster_timing(struct cli *cli)
{
	enum profile profile = cli->n_args ? profile_parse(cli->args[0]) : PROFILE_INVALID;
	_cleanup_(reply_clear) struct reply r = { 0 };
	int rc;

	if (profile == PROFILE_INVALID && (cli->n_args || cli_flag(cli, OPT_KEEP_TOKEN)))
		return cli_error(cli, EXIT_USAGE, "cluster timing: name a profile, steady or fast");
	rc = cli->n_args ? change(cli, profile, &r)
			 : cli_call(cli, METHOD_CLUSTER_TIMING, NULL, &r);
	if (rc)
		return rc;
	cli_warn_old(cli, &r);
	if (!cli_json(cli, &r))
		show_timing(cli, r.result);
	return 0;
}
