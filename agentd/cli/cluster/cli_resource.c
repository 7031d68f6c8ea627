/* SPDX-License-Identifier: Apache-2.0
 * domus resource: what Pacemaker's resource agents call. Orders return when they are agreed on, and
 * answers are words that a shell can read. */
#include "cli/cli.h"

#include "hypervisor/by_hand.h"
#include "hypervisor/xen_names.h"
#include "xen/xen.h"
#include "cli/text.h"

#include <stdlib.h>
#include <time.h>

#define SPEC_MAX   (64 * 1024)
#define NUMBER_MAX 1000000
#define WAIT_MS    1000

static const struct reply no_agent = { .age_ms = -1 };

/* Reads @n numbers from the argument @first on. 0, or the exit code. */
static int read_numbers(struct cli *cli, int first, int n, unsigned *ret)
{
	for (int i = 0; i < n; i++) {
		const char *text = cli->args[first + i];
		char *end;
		unsigned long value = strtoul(text, &end, 10);

		if (end == text || *end || value > NUMBER_MAX)
			return cli_error(cli, EXIT_USAGE, "%s is not a number from 0 to %d", text,
					 NUMBER_MAX);
		ret[i] = (unsigned)value;
	}
	return 0;
}

/* Takes over @result. True when --json has asked for it. */
static bool print_json(struct cli *cli, json_t *result)
{
	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, &no_agent, result);
	json_decref(result);
	return cli_flag(cli, OPT_JSON);
}

/* ---- without the agent ---- */

static int run_read(struct cli *cli)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	struct err err;
	int rc = cli_read_file(cli, cli->args[0], SPEC_MAX, &text);

	if (rc)
		return rc;
	if (spec_parse(buf_cstr(&text), text.len, &spec, &err) < 0)
		return cli_error(cli, EXIT_USAGE, "%s: %s", cli->args[0],
				 strchr(buf_cstr(&text), '{')
					 ? err.text
					 : "it is not JSON; see domus-guest(5), or convert it with "
					   "`domus import pacemaker`");
	if (!print_json(cli, json_pack("{s:s, s:i, s:i}", "name", spec->name, "vcpus",
				       (int)spec->vcpus, "memory_mib", (int)spec->memory_mib)))
		fprintf(cli->io->out, "%s %u %u\n", spec->name, spec->vcpus, spec->memory_mib);
	return 0;
}

const char *cli_run_dir(void)
{
	return getenv("DOMUS_RUN_DIR") ?: "/run/domus";
}

const char *cli_xen_program(char ret[static PATH_MAX])
{
	return getenv("DOMUS_XEN") ?: cli_find_helper(XEN_PROGRAM, ret);
}

static const char *records_dir(struct buf *ret)
{
	buf_printf(ret, "%s/guests", cli_run_dir());
	return buf_cstr(ret);
}

/* Neither driver may have it. A domain of Xen has no pid. */
static int find_guest(const char *dir, const char *name, struct guest_process *ret,
		      struct err *ret_err)
{
	int rc = by_hand_find(dir, name, ret, ret_err);

	return rc == -ESRCH ? xen_by_hand_find(cli_run_dir(), name, ret, ret_err) : rc;
}

static int run_probe(struct cli *cli)
{
	_cleanup_(buf_free) struct buf dir = { 0 };
	struct guest_process process;
	struct err err;
	const char *name = strcmp(cli->args[0], "-") ? cli->args[0] : NULL; /* "-": any guest */
	int rc = find_guest(records_dir(&dir), name, &process, &err);

	if (rc == -ESRCH)
		return cli_error(cli, reply_exit_code(REPLY_NOT_FOUND),
				 "%s has %sprocess on this host", name ?: "no guest",
				 name ? "no " : "a ");
	if (rc < 0)
		return cli_error(cli, 1, "%s", err.text);
	if (!print_json(cli, json_pack("{s:i}", "pid", process.pid)))
		fprintf(cli->io->out, "%d\n", process.pid);
	return 0;
}

static int run_end(struct cli *cli)
{
	_cleanup_(buf_free) struct buf dir = { 0 };
	unsigned seconds[2] = { 0 };
	char program[PATH_MAX];
	struct guest_process process;
	struct err err;
	int rc = read_numbers(cli, 1, 2, seconds);

	if (rc)
		return rc;
	rc = find_guest(records_dir(&dir), cli->args[0], &process, &err);
	if (rc == 0 && !process.pid)
		rc = xen_by_hand_end(cli_xen_program(program), cli_run_dir(), &process, seconds[0],
				     seconds[1], &err);
	else if (rc == 0)
		rc = by_hand_end(buf_cstr(&dir), &process, seconds[0], seconds[1], &err);
	if (rc < 0 && rc != -ESRCH)
		return cli_error(cli, 1, "%s", err.text);
	print_json(cli, json_pack("{s:b}", "was_there", rc == 0));
	return 0;
}

/* ---- through the agent ---- */

/* "-" is the guest that the resource has. */
static json_t *params_of(const struct cli *cli)
{
	return json_pack("{s:s, s:s*}", "resource", cli->args[0], "name",
			 strcmp(cli->args[1], "-") ? cli->args[1] : NULL);
}

static void print_words(struct cli *cli, const struct reply *r)
{
	_cleanup_(buf_free) struct buf line = { 0 }, safe = { 0 };
	const json_t *g = r->result;

	buf_printf(&line, "%llu %s %s %s %s %s %s %s %s", (unsigned long long)r->index,
		   r->current ? "current" : "old", cli_str(g, "name"), cli_str(g, "state"),
		   cli_str(g, "place"), cli_str(g, "manager"),
		   *cli_str(g, "resource") ? cli_str(g, "resource") : "-",
		   json_is_false(json_object_get(g, "ready")) ? "unready" : "ready",
		   cli_str(g, "reason"));
	text_safe(&safe, buf_cstr(&line));
	fprintf(cli->io->out, "%s\n", buf_cstr(&safe));
}

static int64_t now_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static int show_after(struct cli *cli, uint64_t index, int64_t wait_ms, struct reply *ret)
{
	_cleanup_(reply_clear) struct reply waited = { 0 };

	reply_clear(ret);
	return cli_call(cli, METHOD_EVENTS_WAIT,
			json_pack("{s:I, s:I, s:I}", "after", (json_int_t)INT64_MAX, "index",
				  (json_int_t)index, "timeout_ms", (json_int_t)wait_ms),
			&waited)
		       ?: cli_call(cli, METHOD_RESOURCE_SHOW, params_of(cli), ret);
}

/* A new process for each step of a migration would take CPU time from the hand-over. */
static int show_change(struct cli *cli, uint64_t index, struct reply *ret)
{
	int64_t end_ms = now_ms() + WAIT_MS, left_ms;
	int rc = show_after(cli, index, WAIT_MS, ret);

	while (rc == 0 && !strcmp(cli_str(ret->result, "state"), "migrating") &&
	       (left_ms = end_ms - now_ms()) > 0) {
		index = ret->index;
		cli_breathe();
		rc = show_after(cli, index, left_ms, ret);
	}
	return rc;
}

static int run_show(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int rc = cli->n_args > 2 ? show_change(cli, (uint64_t)atoll(cli->args[2]), &r)
				 : cli_call(cli, METHOD_RESOURCE_SHOW, params_of(cli), &r);

	if (rc == 0 && !cli_json(cli, &r))
		print_words(cli, &r);
	return rc;
}

static int run_define(struct cli *cli)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	int rc = cli_read_file(cli, cli->args[1], SPEC_MAX, &text);

	return rc ? rc
		  : cli_order(cli, METHOD_RESOURCE_DEFINE,
			      json_pack("{s:s, s:s}", "resource", cli->args[0], "spec",
					buf_cstr(&text)),
			      NULL);
}

static int run_start(struct cli *cli)
{
	return cli_order(cli, METHOD_RESOURCE_START, params_of(cli), NULL);
}

static int run_stop(struct cli *cli)
{
	unsigned seconds = 0;
	int rc = read_numbers(cli, 2, 1, &seconds);
	json_t *params;

	if (rc)
		return rc;
	params = params_of(cli);
	json_object_set_new(params, "timeout_s", json_integer(seconds));
	return cli_order(cli, METHOD_RESOURCE_STOP, params, NULL);
}

static int run_migrate(struct cli *cli)
{
	unsigned limits[2] = { 0 };
	int rc = read_numbers(cli, 2, 2, limits);
	json_t *params;

	if (rc)
		return rc;
	params = params_of(cli);
	json_object_set_new(params, "mib_per_s", json_integer(limits[0]));
	json_object_set_new(params, "downtime_ms", json_integer(limits[1]));
	if (cli->n_args > 4)
		json_object_set_new(params, "to", json_string(cli->args[4]));
	if (cli->n_args > 5)
		json_object_set_new(params, "address", json_string(cli->args[5]));
	return cli_order(cli, METHOD_RESOURCE_MIGRATE, params, NULL);
}

const struct cli_verb cli_resource_verbs[] = {
	{ "read", "FILE", 1, 1, 0, "print a definition's name, vCPUs and memory; works offline",
	  run_read, 0 },
	{ "probe", "GUEST", 1, 1, 0, "print the pid of the guest's local process; works offline",
	  run_probe, 0 },
	{ "end", "GUEST GRACE WAIT", 3, 3, 0,
	  "shut the local process down, then kill it; works offline", run_end, 0 },
	{ "show", "RESOURCE GUEST|- [INDEX]", 2, 3, 0, "print the guest's state in one line",
	  run_show, 0 },
	{ "define", "RESOURCE FILE", 2, 2, 0,
	  "define the guest, unless the cluster's definition is newer", run_define, 0 },
	{ "start", "RESOURCE GUEST", 2, 2, 0, "request its start on this node", run_start, 0 },
	{ "stop", "RESOURCE GUEST GRACE", 3, 3, 0, "request its stop, if it is on this node",
	  run_stop, 0 },
	{ "migrate", "RESOURCE GUEST SPEED DOWNTIME [NODE [ADDRESS]]", 4, 6, 0,
	  "request its migration", run_migrate, 0 },
	{ 0 }
};
