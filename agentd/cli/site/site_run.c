/* SPDX-License-Identifier: Apache-2.0
 * Carries a site's changes out, each by the verb that a person would use. */
#include "site.h"

#include "cli/rollback.h"
#include "cli/show.h"
#include "cli/task/task.h"

#include "policy/text.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

#define START_S  1800 /* guests may wait for each other to be ready */
#define STILL_US 5000000

typedef VEC(const char *) arguments;

/* The verb's errors reach the caller; its other words only if @speaks. */
static int run_verb(struct cli *cli, const arguments *words, char *input, bool speaks)
{
	_cleanup_(mem_freep) char *unheard = NULL;
	struct cli_io io = *cli->io;
	size_t len;
	int ret;

	fflush(io.out);
	io.socket = cli->options[OPT_SOCKET] ?: io.socket;
	io.in_tty = io.out_tty = io.is_outermost = false;
	io.in = input ? fmemopen(input, strlen(input), "r") : io.in;
	if (!speaks || cli_flag(cli, OPT_JSON))
		io.out = open_memstream(&unheard, &len);
	if (!io.in || !io.out)
		abort();
	ret = cli_main((int)words->n, (char **)words->v, &io);
	if (input)
		fclose(io.in);
	if (io.out != cli->io->out)
		fclose(io.out);
	return ret;
}

static int grow(struct cli *cli, const struct site_change *c)
{
	struct number size = number_text(c->grows_to);
	const char *words[] = { "domus", "volume", "resize", c->name, size.text };
	json_auto_t *volume = NULL;
	struct volume_name v;
	int ret = volume_name_in(cli, c->name, &v) ?: volume_fetch(cli, &v, &volume);

	if (ret || (uint64_t)cli_int(volume, "size") >= c->grows_to)
		return ret;
	return run_verb(cli, &(arguments){ .v = words, .n = ARRAY_SIZE(words) }, NULL, false);
}

struct starting {
	const site_changes *changes;
	int64_t moved_us; /* when a guest was last seen on its way */
};

static bool is_awaited(const site_changes *changes, const json_t *guest)
{
	const struct site_change *c;

	vec_each(c, changes)
		if (c->starts && !strcmp(c->name, cli_str(guest, "name")))
			return !*cli_str(guest, "node") ||
			       !strcmp(cli_str(guest, "state"), "starting") ||
			       !strcmp(cli_str(guest, "state"), "paused");
	return false;
}

static bool is_on_its_way(const json_t *guest)
{
	return !strcmp(cli_str(guest, "state"), "starting") ||
	       (!strcmp(cli_str(guest, "state"), "running") &&
		json_is_false(json_object_get(guest, "ready")));
}

/* A guest that stands still may wait for another, which starts or is not yet ready. */
static enum verdict started_look(struct follow *f, const struct reply *r, struct buf *text)
{
	struct starting *s = f->ctx;
	bool held = false;
	json_t *g;
	size_t i;

	s->moved_us = s->moved_us ?: f->now_us;
	json_array_foreach(r->result, i, g) {
		bool is_held = !strcmp(cli_str(g, "state"), "held");

		if (is_on_its_way(g))
			s->moved_us = f->now_us;
		if (!is_awaited(s->changes, g) || (text->len && (held || !is_held)))
			continue;
		held = is_held;
		buf_clear(text);
		buf_printf(text, "%s is %s: %s", cli_str(g, "name"), cli_str(g, "state"),
			   show_reason(g));
	}
	if (!text->len)
		return FOLLOW_DONE;
	return held || f->now_us - s->moved_us > STILL_US ? FOLLOW_FAILED : FOLLOW_ON;
}

static int await_starts(struct cli *cli, const site_changes *changes)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	struct starting starting = { .changes = changes };
	struct follow f = { .cli = cli,
			    .method = METHOD_GUEST_LIST,
			    .timeout_s = START_S,
			    .wait_ms = 1000,
			    .look = started_look,
			    .failed_code = EXIT_REFUSED,
			    .ctx = &starting };

	return follow(&f, &r);
}

static int call_all(struct cli *cli, const json_t *calls)
{
	const json_t *call;
	int ret = 0;
	size_t i;

	json_array_foreach(calls, i, call) {
		_cleanup_(reply_clear) struct reply r = { 0 };

		ret = ret
			      ?: cli_call(cli,
					  (enum method)json_integer_value(json_array_get(call, 0)),
					  json_copy(json_array_get(call, 1)), &r);
	}
	return ret;
}

/* Runs @first, with the changes up to @end that join it. */
static int run_one(struct cli *cli, struct site_change *first, const struct site_change *end)
{
	struct site_change *last = first;
	arguments words = { 0 };
	char **word;
	int ret;

	vec_push(&words, "domus");
	vec_each(word, &first->command)
		vec_push(&words, *word);
	while (first->joins && last + 1 < end && last[1].joins)
		vec_push(&words, (++last)->name);
	if (first->unlinks)
		ret = unlink(first->unlinks) < 0
			      ? cli_error(cli, 1, "%s: %s", first->unlinks, strerror(errno))
			      : 0;
	else
		ret = first->calls ? call_all(cli, first->calls)
				   : run_verb(cli, &words, first->input, first->speaks);
	vec_free(&words);
	if (ret == 0 && first->grows_to)
		ret = grow(cli, first);
	ret = ret ?: task_keep(cli);
	for (struct site_change *c = first; ret == 0 && c <= last; c++)
		c->done = true;
	return ret;
}

static void tell(struct cli *cli, const struct site_change *c)
{
	if (cli_flag(cli, OPT_JSON))
		return;
	fprintf(cli->io->out, "%s %s%s%s\n", c->command.v[0],
		strcmp(c->command.v[1], "job") ? c->command.v[1] : SAY("job ", c->command.v[2]),
		*c->name ? " " : "", c->name);
}

int site_run(struct cli *cli, site_changes *changes, bool goes_on)
{
	const struct site_change *end = changes->v + changes->n;
	bool awaits = false;
	int ret = 0;

	for (struct site_change *c = changes->v; c < end; c++) {
		if (!c->command.n)
			continue;
		if (awaits && !c->starts && (ret == 0 || goes_on))
			ret = await_starts(cli, changes) ?: ret;
		if (ret && !goes_on)
			return ret;
		awaits = c->starts;
		tell(cli, c);
		if (!c->done)
			ret = run_one(cli, c, end) ?: ret;
		goes_on = goes_on && (c->done || strcmp(c->kind, "pool") != 0);
	}
	return awaits && (ret == 0 || goes_on) ? await_starts(cli, changes) ?: ret : ret;
}
