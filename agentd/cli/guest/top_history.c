/* SPDX-License-Identifier: Apache-2.0
 * domus top --since: fetches the history of load, and prints it as JSON or CSV, or has it drawn. */
#include "top.h"

#include "base/mono.h"
#include "cli/cluster/event_filter.h"
#include "cli/several.h"

#include <inttypes.h>
#include <sys/param.h>
#include <time.h>

struct fetch {
	struct cli *cli;
	json_t *span;   /* the parameters of all requests */
	json_t *series; /* fetched so far */
	json_t *known;  /* "KIND NAME" of these, since patterns may overlap */
	struct reply last;
};

static void fetch_clear(struct fetch *f)
{
	json_decref(f->span);
	json_decref(f->series);
	json_decref(f->known);
	reply_clear(&f->last);
}

static int set_time(struct fetch *f, enum cli_option option, const char *key)
{
	int64_t us = 0;
	int ret = event_filter_option(f->cli, option, f->last.now_us, &us);

	if (ret == 0 && cli_flag(f->cli, option))
		json_object_set_new(f->span, key, json_integer(MAX(us, 1)));
	return ret;
}

static int set_span(struct fetch *f)
{
	return set_time(f, OPT_SINCE, "since_us") ?: set_time(f, OPT_UNTIL, "until_us");
}

static int ask(struct fetch *f, const char *kind, const char *match, int64_t after)
{
	json_t *params = json_pack("{s:s, s:s, s:I}", "kind", kind, "match", match, "after",
				   (json_int_t)after);

	if (!params)
		return cli_error(f->cli, EXIT_USAGE, "top: %s is not valid UTF-8", match);
	json_object_update(params, f->span);
	reply_clear(&f->last);
	return cli_call(f->cli, METHOD_HISTORY, params, &f->last);
}

static void take_page(struct fetch *f)
{
	json_t *one;
	size_t i;

	json_array_foreach(json_object_get(f->last.result, "series"), i, one) {
		char key[160];

		snprintf(key, sizeof(key), "%s %s", cli_str(one, "kind"), cli_str(one, "name"));
		if (!json_object_get(f->known, key))
			json_array_append(f->series, one);
		json_object_set_new(f->known, key, json_true());
	}
}

static int fetch(struct fetch *f, const char *kind, const char *match)
{
	int64_t after = 0;
	int ret = 0;

	while (match && (ret = ask(f, kind, match, after)) == 0) {
		if (!several_is_pattern(match) &&
		    !json_array_size(json_object_get(f->last.result, "series")))
			return cli_fail(f->cli, REPLY_NOT_FOUND,
					"%s: no such %s; see `domus %s list`", match, kind, kind);
		take_page(f);
		if (cli_int(f->last.result, "next") <= after)
			break;
		after = cli_int(f->last.result, "next");
	}
	return ret;
}

static int fetch_chosen(struct fetch *f)
{
	const struct cli *cli = f->cli;
	const char *all =
		cli->n_args || cli_flag(cli, OPT_NODE) || cli_flag(cli, OPT_POOL) ? NULL : "*";
	int ret = fetch(f, "node", all ?: cli->options[OPT_NODE]) ?: fetch(f, "guest", all);

	for (int i = 0; ret == 0 && i < cli->n_args; i++)
		ret = fetch(f, "guest", cli->args[i]);
	return ret ?: fetch(f, "pool", all ?: cli->options[OPT_POOL]);
}

/* A node's name may have a comma or a quote. */
static void put_field(struct buf *line, const char *text)
{
	_cleanup_(buf_free) struct buf safe = { 0 };
	const char *quote = strpbrk(text, ",\"") ? "\"" : "";

	text_safe(&safe, text);
	buf_printf(line, ",%s", quote);
	for (const char *c = buf_cstr(&safe); *c; c++)
		buf_add(line, *c == '"' ? "\"\"" : c, *c == '"' ? 2 : 1);
	buf_str(line, quote);
}

/* A point without any value gets no line. False: the series has no such point. */
static bool print_point(FILE *out, const json_t *one, size_t point)
{
	time_t time = cli_int(one, "since_us") / US_PER_S + (int64_t)point * cli_int(one, "step_s");
	_cleanup_(buf_free) struct buf line = { 0 };
	bool exists = false, has_value = false;
	struct tm tm = { 0 };
	char stamp[40];

	gmtime_r(&time, &tm);
	strftime(stamp, sizeof(stamp), "%FT%TZ", &tm);
	put_field(&line, cli_str(one, "kind"));
	put_field(&line, cli_str(one, "name"));
	for (size_t i = 0; top_metric_key(i); i++) {
		const json_t *metric =
			json_object_get(json_object_get(one, "metrics"), top_metric_key(i));
		const json_t *value = json_array_get(json_object_get(metric, "values"), point);

		exists |= value != NULL;
		has_value |= json_is_integer(value);
		buf_char(&line, ',');
		if (json_is_integer(value))
			buf_i64(&line, json_integer_value(value));
	}
	if (has_value)
		fprintf(out, "%s%s\n", stamp, line.data);
	return exists;
}

static void print_csv(FILE *out, const json_t *series)
{
	json_t *one;
	size_t i;

	fputs("time,kind,name", out);
	for (i = 0; top_metric_key(i); i++)
		fprintf(out, ",%s", top_metric_key(i));
	fputc('\n', out);
	json_array_foreach(series, i, one)
		for (size_t point = 0; print_point(out, one, point); point++)
			;
}

static void warn(struct cli *cli, const struct reply *r)
{
	cli_warn_old(cli, r);
	if (*cli_str(r->result, "problem"))
		cli_error(cli, 0, "warning: this node stores no new history (%s); ask another node",
			  cli_str(r->result, "problem"));
	else if (cli_bool(r->result, "catching_up"))
		cli_error(cli, 0,
			  "this node is still fetching history from others, so gaps may close");
}

static void print(struct fetch *f)
{
	struct cli *cli = f->cli;

	warn(cli, &f->last);
	json_object_set(f->last.result, "series", f->series);
	json_object_del(f->last.result, "next");
	if (cli_json(cli, &f->last))
		return;
	if (cli_flag(cli, OPT_CSV))
		print_csv(cli->io->out, f->series);
	else if (json_array_size(f->series) == 1)
		top_print_detail(cli, json_array_get(f->series, 0));
	else
		top_print_overview(cli, f->series);
}

/* The first request matches no name. It brings the cluster's clock, from which "1d" counts back. */
int top_history(struct cli *cli)
{
	_cleanup_(fetch_clear) struct fetch f = {
		cli, json_object(), json_array(), json_object(), { 0 }
	};
	int ret = set_span(&f);

	json_object_clear(f.span);
	if (!cli_flag(cli, OPT_JSON) && !cli_flag(cli, OPT_CSV))
		json_object_set_new(f.span, "points", json_integer(top_chart_points(cli)));
	ret = ret ?: ask(&f, "guest", "/", 0) ?: set_span(&f) ?: fetch_chosen(&f);
	if (ret == 0)
		print(&f);
	return ret;
}
