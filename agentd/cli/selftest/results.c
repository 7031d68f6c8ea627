/* SPDX-License-Identifier: Apache-2.0
 * A self-test's steps as rows: their times, what they say when they fail, the table and the JSON. */
#include "selftest.h"

#include "cli/task/worker.h"
#include "cli/text.h"

#include "base/mem.h"
#include "base/mono.h"

#include <time.h>

#define ROW     "%-24s %-22s %-12s %-8s %s"
#define SPEAKER "domus: "

int64_t selftest_now_us(void)
{
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	return now.tv_sec * US_PER_S + now.tv_nsec / 1000;
}

void results_open(struct selftest *t)
{
	t->quiet_io = *t->cli->io;
	t->quiet_io.in_tty = t->quiet_io.out_tty = t->quiet_io.is_outermost = false;
	t->quiet_io.out = open_memstream(&t->unheard, &t->unheard_len);
	t->quiet_io.err = open_memstream(&t->said, &t->said_len);
	if (!t->quiet_io.out || !t->quiet_io.err)
		abort();
	t->quiet = (struct cli){ .io = &t->quiet_io, .noun = t->cli->noun, .verb = t->cli->verb };
	t->rows = json_array();
	t->began_us = selftest_now_us();
	cli_say(t->cli, ROW, "SUBJECT", "STEP", "NODE", "RESULT", "TIME");
}

/* Warnings of what has succeeded are no part of a later problem. */
static void forget_said(struct selftest *t)
{
	fflush(t->quiet_io.err);
	t->said_before = t->said_len;
}

static void problem_out(struct selftest *t, struct buf *out)
{
	fflush(t->quiet_io.err);
	for (const char *at = t->said + t->said_before; *at; at += strspn(at, "\n")) {
		size_t len;

		at += strncmp(at, SPEAKER, strlen(SPEAKER)) ? 0 : strlen(SPEAKER);
		len = strcspn(at, "\n");
		buf_printf(out, "%s%.*s", out->len ? "; " : "", (int)len, at);
		at += len;
	}
}

int step_run(struct selftest *t, const char *const *words)
{
	int n = 0, ret;

	while (words[n])
		n++;
	ret = cli_main(n, (char **)words, &t->quiet_io);
	t->cli->io->worker->result[0] = '\0'; /* the task's result is the summary */
	if (ret == 0)
		forget_said(t);
	return ret;
}

void step_begin(struct selftest *t, const char *hint)
{
	forget_said(t);
	t->hint = LINE(hint);
	t->step_began_us = selftest_now_us();
}

/* Returns the row, borrowed. */
static json_t *add_row(struct selftest *t, struct step step, const char *result, int64_t us,
		       const char *last_cell)
{
	json_t *row =
		json_pack("{s:s, s:s, s:s?, s:s, s:I}", "subject", step.subject, "step", step.name,
			  "node", step.node, "result", result, "ms", (json_int_t)(us / US_PER_MS));

	cli_say(t->cli, ROW, step.subject, step.name, step.node ?: "-", result, last_cell);
	json_array_append_new(t->rows, row);
	return row;
}

bool step_end(struct selftest *t, struct step step, int ret)
{
	_cleanup_(buf_free) struct buf took = { 0 }, problem = { 0 };
	int64_t us = selftest_now_us() - t->step_began_us;
	json_t *row;

	text_duration(&took, us);
	row = add_row(t, step, ret ? "FAILED" : "passed", us, buf_cstr(&took));
	if (ret) {
		t->failed++;
		problem_out(t, &problem);
		json_object_update_new(row, json_pack("{s:s, s:s, s:s}", "result", "failed", "why",
						      buf_cstr(&problem), "check", t->hint.text));
		cli_say(t->cli, "    %s", buf_cstr(&problem));
		cli_say(t->cli, "    check %s", t->hint.text);
	}
	fflush(t->cli->io->out);
	return ret == 0;
}

void step_skip(struct selftest *t, struct step step, const char *why)
{
	t->skipped++;
	json_object_set_new(add_row(t, step, "skipped", 0, why), "why", json_string(why));
}

static int tell_failure(struct selftest *t)
{
	const json_t *first = cli_member(t->rows, "result", "failed");

	if (!first)
		return cli_error(t->cli, 1, "selftest: no node could be tested");
	return cli_error(t->cli, 1, "selftest: %zu failed, first \"%s\" of %s on %s; check %s",
			 t->failed, cli_str(first, "step"), cli_str(first, "subject"),
			 cli_str(first, "node"), cli_str(first, "check"));
}

static void print_json(struct selftest *t, size_t passed, int64_t us)
{
	_cleanup_(reply_clear) struct reply stamp = { 0 };
	json_auto_t *result =
		json_pack("{s:I, s:I, s:I, s:I, s:O}", "passed", (json_int_t)passed, "failed",
			  (json_int_t)t->failed, "skipped", (json_int_t)t->skipped, "ms",
			  (json_int_t)(us / US_PER_MS), "steps", t->rows);

	cli_try(t->cli, METHOD_WHOAMI, NULL, &stamp);
	cli_print_json(t->cli, &stamp, result);
}

int results_close(struct selftest *t)
{
	_cleanup_(buf_free) struct buf took = { 0 };
	size_t passed = json_array_size(t->rows) - t->failed - t->skipped;
	int64_t us = selftest_now_us() - t->began_us;
	int ret;

	text_duration(&took, us);
	if (cli_flag(t->cli, OPT_JSON))
		print_json(t, passed, us);
	cli_say(t->cli, "%zu passed, %zu failed, %zu skipped, in %s", passed, t->failed, t->skipped,
		buf_cstr(&took));
	ret = t->failed || !passed ? tell_failure(t) : 0;
	cli_disconnect(&t->quiet);
	fclose(t->quiet_io.out);
	fclose(t->quiet_io.err);
	free(t->unheard);
	free(t->said);
	json_decref(t->rows);
	return ret;
}
