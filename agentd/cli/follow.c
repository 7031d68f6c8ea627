/* SPDX-License-Identifier: Apache-2.0
 * Waiting for what was ordered to happen. */
#include "follow.h"

#include "base/mem.h"
#include "failure.h"
#include "text.h"

#include <signal.h>
#include <string.h>
#include <unistd.h>

#define ALONE_US    10000000 /* without the majority for so long: the wait ends */
#define STALL_MS    1000     /* five ticks without an answer: the ring stands still */
#define CATCH_UP_US 2000000  /* in which the leader acts on what has waited */

static void progress(struct follow *f, const struct buf *text)
{
	_cleanup_(buf_free) struct buf safe = { 0 };

	if (!f->cli->io->out_tty || cli_flag(f->cli, OPT_JSON))
		return;
	text_safe(&safe, buf_cstr(text));
	fprintf(f->cli->io->out, "\r\033[K%s", buf_cstr(&safe));
	fflush(f->cli->io->out);
}

static int ask(struct follow *f, struct reply *ret)
{
	int r = f->key ? cli_call(f->cli, f->method, json_pack("{s:s}", f->key, f->name), ret)
		       : cli_call_filtered(f->cli, f->method, json_deep_copy(f->filter), ret);

	if (r == 0) {
		f->now_us = ret->now_us;
		if (!f->began_us)
			f->began_us = ret->now_us;
	}
	return r;
}

/* Until the model has moved past @index, whatever it was that moved. */
static int wait_for_more(struct follow *f, uint64_t index)
{
	struct reply r;
	int ret = cli_call(f->cli, METHOD_EVENTS_WAIT,
			   json_pack("{s:I, s:I, s:i}", "after", (json_int_t)INT64_MAX, "index",
				     (json_int_t)index, "timeout_ms", f->wait_ms),
			   &r);

	reply_clear(&r);
	cli_breathe();
	return ret;
}

/* How far it is, or what it is about. */
static const char *so_far(const struct follow *f, const struct buf *text)
{
	return text->len ? buf_cstr(text) : f->name ? f->name : "it";
}

static void note_age(struct follow *f, const struct reply *r)
{
	const struct buf nothing = { 0 };

	if (r->current == f->cli->warned)
		progress(f, &nothing);
	cli_watch_current(f->cli, r);
	if (r->current)
		f->old_since_us = 0;
	else if (!f->old_since_us)
		f->old_since_us = f->now_us;
}

static enum verdict judge(struct follow *f, const struct reply *r, struct buf *text)
{
	enum verdict v;

	note_age(f, r);
	buf_clear(text);
	v = f->look(f, r, text);
	if (r->current && r->age_ms > STALL_MS)
		f->stalled_us = f->now_us;
	if (v == FOLLOW_FAILED && f->stalled_us && f->now_us - f->stalled_us < CATCH_UP_US)
		return FOLLOW_ON;
	return v == FOLLOW_FAILED && !r->current ? FOLLOW_ON : v;
}

/* Whether waiting on makes no sense any more: 0, or the exit code, with the reason told. */
static int given_up(struct follow *f, const struct buf *text)
{
	bool alone = f->old_since_us && f->now_us - f->old_since_us > ALONE_US;
	const struct buf nothing = { 0 };

	if (!alone && f->now_us - f->began_us <= f->timeout_s * INT64_C(1000000))
		return 0;
	progress(f, &nothing);
	if (alone)
		return cli_error(f->cli, EXIT_UNKNOWN,
				 "%s %s: %s: outcome not known, since this node has lost quorum; "
				 "check on another node",
				 f->cli->noun, f->cli->verb->name, so_far(f, text));
	return cli_error(
		f->cli, EXIT_UNKNOWN,
		"%s %s: %s: not done after %d s; the cluster keeps trying, see `domus events`",
		f->cli->noun, f->cli->verb->name, so_far(f, text), f->timeout_s);
}

static int follow_to_end(struct follow *f, struct reply *ret)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	const struct buf nothing = { 0 };
	enum verdict v;
	int r;

	for (;;) {
		r = ask(f, ret);
		if (r)
			return r;
		v = judge(f, ret, &text);
		if (v != FOLLOW_ON)
			break;
		progress(f, &text);
		r = given_up(f, &text);
		if (r == 0)
			r = wait_for_more(f, ret->index);
		if (r)
			return r;
		reply_clear(ret);
	}
	progress(f, &nothing);
	if (v == FOLLOW_DONE)
		return 0;
	return cli_error(f->cli, f->failed_code, "%s%s%s: %s", f->cli->noun,
			 *f->cli->verb->name ? " " : "", f->cli->verb->name, buf_cstr(&text));
}

#define STOPPED "stopped waiting; the request still stands"

static char last_words[160], last_json[160]; /* of the signal handler */

static void interrupted(int number)
{
	ssize_t words = write(STDERR_FILENO, last_words, strlen(last_words));
	ssize_t json = write(STDOUT_FILENO, last_json, strlen(last_json));

	(void)words, (void)json;
	raise(number);
}

static void prepare_last_json(const struct cli *cli)
{
	_cleanup_(buf_free) struct buf line = { 0 };
	struct failure stopped = { 0 };

	if (cli_flag(cli, OPT_JSON) && cli->failure && cli->failure->out == stdout &&
	    !cli->failure->has_result)
		failure_add(&stopped, REPLY_UNKNOWN, STOPPED);
	failure_out(&stopped, &line);
	STRCPY(last_json, buf_cstr(&line));
	buf_free(&stopped.message);
}

int follow(struct follow *f, struct reply *ret)
{
	const struct sigaction mine = { .sa_handler = interrupted, .sa_flags = (int)SA_RESETHAND };
	struct sigaction before;
	int r;

	if (sigaction(SIGINT, NULL, &before) < 0 || before.sa_handler != SIG_DFL)
		return follow_to_end(f, ret);
	snprintf(last_words, sizeof(last_words), "\ndomus: " STOPPED "%s%s\n",
		 f->cancel ? "; to cancel it, run the command with " : "", f->cancel ?: "");
	prepare_last_json(f->cli);
	sigaction(SIGINT, &mine, NULL);
	r = follow_to_end(f, ret);
	sigaction(SIGINT, &before, NULL);
	return r;
}
