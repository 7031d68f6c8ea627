/* SPDX-License-Identifier: Apache-2.0
 * domus backup job. */
#include "backup.h"
#include "cli/follow.h"
#include "cli/show.h"
#include "cli/text.h"

#include "policy/text.h"

#include <stdlib.h>

#define TIMEOUT_S (30 * 86400)

static bool read_text(const char *value, json_t **ret)
{
	*ret = json_string(value);
	return true;
}

/* "2:30" is "02:30". */
static bool read_times(const char *value, json_t **ret)
{
	_cleanup_(buf_free) struct buf times = { 0 };

	for (size_t len; *value; value += len + (value[len] == ',')) {
		len = strcspn(value, ",");
		buf_printf(&times, "%s%s%.*s", times.len ? "," : "",
			   strcspn(value, ":") == 1 ? "0" : "", (int)len, value);
	}
	return read_text(buf_cstr(&times), ret);
}

static bool is_off(const char *value)
{
	return !*value || !strcmp(value, "0") || !strcmp(value, "off");
}

static bool read_period(const char *value, int64_t unit_s, json_t **ret)
{
	int64_t s = 0;

	if (!is_off(value) && (text_parse_seconds(value, &s) < 0 || s % unit_s))
		return false;
	*ret = json_integer(s / unit_s);
	return true;
}

static bool read_minutes(const char *value, json_t **ret)
{
	return read_period(value, 60, ret);
}

static bool read_days(const char *value, json_t **ret)
{
	return read_period(value, 86400, ret);
}

static bool read_mib(const char *value, json_t **ret)
{
	uint64_t bytes = 0;

	if (!is_off(value) && (text_parse_bytes(value, &bytes) < 0 || bytes < 1 << 20))
		return false;
	*ret = json_integer((json_int_t)(bytes >> 20));
	return true;
}

static bool read_flag(const char *value, json_t **ret)
{
	bool yes = !strcmp(value, "yes") || !strcmp(value, "true") || !strcmp(value, "on");

	*ret = json_boolean(yes);
	return yes || !strcmp(value, "no") || !strcmp(value, "false") || !strcmp(value, "off");
}

static bool read_enabled(const char *value, json_t **ret)
{
	bool good = read_flag(value, ret);

	*ret = json_boolean(json_is_false(*ret));
	return good;
}

static const struct setting {
	const char *word, *key;
	bool (*read)(const char *value, json_t **ret);
	const char *unit; /* of a number */
	const char *example;
} settings[] = {
	{ "guests", "guests", read_text, NULL, "" },
	{ "except", "except", read_text, NULL, "" },
	{ "at", "at", read_times, NULL, "" },
	{ "every", "every_min", read_minutes, "min", "4h, 30min or off" },
	{ "zone", "zone", read_text, NULL, "" },
	{ "bandwidth", "mib_per_s", read_mib, "M", "at least 1M, such as 50M; or off" },
	{ "compress", "compress", read_flag, NULL, "yes or no" },
	{ "verify", "verify_days", read_days, "d", "whole days, such as 7d; or off" },
	{ "enabled", "disabled", read_enabled, NULL, "yes or no" },
};

int backup_job_take(struct cli *cli, const char *word, json_t *job)
{
	size_t len = strcspn(word, "=");
	json_t *value;

	if (backup_take_count(word, job))
		return 0;
	for (const struct setting *s = settings; s < settings + ARRAY_SIZE(settings); s++) {
		if (!word[len] || strlen(s->word) != len || strncmp(s->word, word, len) != 0)
			continue;
		if (!s->read(word + len + 1, &value))
			return cli_error(cli, EXIT_USAGE, "backup job: cannot read %s; write %s",
					 word, s->example);
		return json_object_set_new(job, s->key, value);
	}
	return cli_error(
		cli, EXIT_USAGE,
		"backup job: cannot read %s; the keys are guests, except, at, every, zone, "
		"bandwidth, compress, verify, enabled, and the counts last, hourly, daily, "
		"weekly and monthly",
		word);
}

static json_t *word_of(const struct setting *s, const json_t *job)
{
	int64_t n = cli_int(job, s->key);

	if (s->read == read_enabled)
		return json_sprintf("enabled=%s", cli_bool(job, s->key) ? "no" : "yes");
	if (s->read == read_flag)
		return cli_bool(job, s->key) ? json_sprintf("%s=yes", s->word) : NULL;
	if (!s->unit)
		return *cli_str(job, s->key) ? json_sprintf("%s=%s", s->word, cli_str(job, s->key))
					     : NULL;
	if (n && s->read == read_minutes && n % 60 == 0)
		return json_sprintf("%s=%dh", s->word, (int)n / 60);
	return n ? json_sprintf("%s=%d%s", s->word, (int)n, s->unit) : NULL;
}

json_t *backup_job_words(const json_t *job)
{
	_cleanup_(buf_free) struct buf counts = { 0 };
	json_t *words = json_array();

	for (size_t i = 0; i < ARRAY_SIZE(settings); i++)
		json_array_append_new(words, word_of(&settings[i], job));
	backup_counts_out(job, &counts);
	for (char *rest = counts.data, *word; (word = strsep(&rest, " ")) && *word;)
		json_array_append_new(words, json_string(word));
	return words;
}

static void join(const json_t *list, const char *key, const char *between, struct buf *out)
{
	const json_t *item;
	size_t i;

	json_array_foreach(list, i, item)
		buf_printf(out, "%s%s", i ? between : "",
			   key ? cli_str(item, key) : json_string_value(item));
}

static void print_job(struct cli *cli, const json_t *job)
{
	_cleanup_(buf_free) struct buf words = { 0 }, guests = { 0 }, next = { 0 }, verify = { 0 };
	json_auto_t *all = backup_job_words(job);

	join(all, NULL, " ", &words);
	join(json_object_get(job, "covers"), "name", ", ", &guests);
	if (cli_int(job, "next_us"))
		text_time(&next, cli_int(job, "next_us"));
	if (cli_int(job, "verify_us"))
		text_time(&verify, cli_int(job, "verify_us"));
	show_line(cli, "job", cli_str(job, "name"));
	show_line(cli, "repository", cli_str(job, "repository"));
	show_line(cli, "settings", buf_cstr(&words));
	show_line(cli, "covers", guests.len ? guests.data : "no guest");
	show_linef(cli, "next run", "%s%s", next.len ? next.data : "-",
		   next.len ? " (this host's time)" : "");
	show_line(cli, "next verify", buf_cstr(&verify));
	if (*cli_str(job, "damaged"))
		show_line(cli, "found", cli_str(job, "damaged"));
}

static void add_row(struct text_table *t, const json_t *job)
{
	_cleanup_(buf_free) struct buf next = { 0 }, keeps = { 0 };

	text_time(&next, cli_int(job, "next_us"));
	backup_counts_out(job, &keeps);
	text_cell(t, cli_str(job, "name"));
	text_cell(t, cli_str(job, "repository"));
	text_cell(t, NUM(json_array_size(json_object_get(job, "covers"))));
	text_cell(t, cli_bool(job, "disabled") ? "disabled" : buf_cstr(&next));
	text_cellf(t, "%.*s", (int)keeps.len - 1, buf_cstr(&keeps));
}

static int run_list(struct cli *cli, const struct reply *jobs, const json_t *job)
{
	struct text_table t = text_table(
		(const char *const[]){ "JOB", "REPOSITORY", "GUESTS", "NEXT", "KEEPS", NULL });
	size_t i;

	cli_warn_old(cli, jobs);
	json_array_foreach(jobs->result, i, job)
		add_row(&t, job);
	if (!cli_json(cli, jobs) && i)
		text_table_print(&t, cli->io->out);
	else if (!i)
		cli_say(cli, "no backup jobs; see `domus backup job --help`");
	text_table_free(&t);
	return 0;
}

static int run_show(struct cli *cli, const struct reply *jobs, const json_t *job)
{
	cli_warn_old(cli, jobs);
	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, jobs, job);
	else
		print_job(cli, job);
	return 0;
}

static const char *only_repository(struct cli *cli, struct reply *r)
{
	if (!cli_try(cli, METHOD_REPOSITORY_LIST, NULL, r) || json_array_size(r->result) != 1)
		return "";
	return cli_str(json_array_get(r->result, 0), "name");
}

/* What is not named stays: a count that fell to zero unasked would delete backups. */
static int read_job(struct cli *cli, json_t *job)
{
	static const char *const results[] = { "covers", "damaged", "next_us", "verify_us" };
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = 0;

	for (size_t i = 0; i < ARRAY_SIZE(results); i++)
		json_object_del(job, results[i]);
	for (int i = 2; ret == 0 && i < cli->n_args; i++)
		ret = backup_job_take(cli, cli->args[i], job);
	if (cli_flag(cli, OPT_TO) || !*cli_str(job, "repository"))
		json_object_set_new(job, "repository",
				    json_string(cli->options[OPT_TO] ?: only_repository(cli, &r)));
	if (ret == 0 && !name_is_fine(cli_str(job, "repository")))
		return cli_error(
			cli, EXIT_USAGE,
			"backup job: name a repository with --to; `domus repository create` "
			"makes one of a directory");
	return ret;
}

static int run_set(struct cli *cli, const struct reply *jobs, const json_t *old)
{
	json_auto_t *job = old ? json_deep_copy(old)
			       : json_pack("{s:s, s:s}", "name", cli->args[1], "guests", "");
	_cleanup_(reply_clear) struct reply done = { 0 }, now = { 0 };
	int ret =
		read_job(cli, job) ?: cli_call(cli, METHOD_BACKUP_JOB_SET, json_incref(job), &done);

	(void)jobs;
	ret = ret ?: cli_call(cli, METHOD_BACKUP_JOB_LIST, NULL, &now);
	if (ret)
		return ret;
	run_show(cli, &now, cli_member(now.result, "name", cli->args[1]) ?: job);
	if (!old && !cli_bool(job, "disabled"))
		cli_say(cli, "its first backups begin now");
	return 0;
}

static json_t *name_params(const struct cli *cli)
{
	return json_pack("{s:s}", "name", cli->args[1]);
}

static int run_delete(struct cli *cli, const struct reply *jobs, const json_t *job)
{
	(void)jobs;
	return cli_order(cli, METHOD_BACKUP_JOB_DELETE, name_params(cli),
			 SAY("deleted job ", cli_str(job, "name"),
			     "; its backups stay until you delete them"));
}

/* A guest is through when it is due later than at the request, or is to be tried later. */
static enum verdict run_look(struct follow *f, const struct reply *r, struct buf *text)
{
	const json_t *job = cli_member(r->result, "name", f->name), *guest;
	struct name_list waiting = { 0 }, failed = { 0 };
	const int64_t *ordered_us = f->ctx;
	size_t i;

	json_array_foreach(json_object_get(job, "covers"), i, guest) {
		if (cli_int(guest, "retry_us") > *ordered_us)
			names_add(&failed, cli_str(guest, "name"));
		else if (cli_int(guest, "due_us") && cli_int(guest, "due_us") <= *ordered_us)
			names_add(&waiting, cli_str(guest, "name"));
	}
	if (waiting.n) {
		buf_printf(text, "waiting for %s", names_line(&waiting).text);
		return FOLLOW_ON;
	}
	buf_printf(text, "the backups of %s failed; see `domus events`", names_line(&failed).text);
	return failed.n ? FOLLOW_FAILED : FOLLOW_DONE;
}

static int run_now(struct cli *cli, const struct reply *jobs, const json_t *job)
{
	_cleanup_(reply_clear) struct reply begun = { 0 }, ended = { 0 };
	struct follow f = { .cli = cli,
			    .method = METHOD_BACKUP_JOB_LIST,
			    .name = cli_str(job, "name"),
			    .timeout_s = TIMEOUT_S,
			    .wait_ms = 1000,
			    .look = run_look,
			    .failed_code = 1,
			    .ctx = &begun.now_us };
	bool waits = !cli_flag(cli, OPT_NO_WAIT);
	int ret;

	(void)jobs;
	if (!json_array_size(json_object_get(job, "covers")))
		return cli_error(
			cli, EXIT_REFUSED,
			"backup job run: %s covers no guest; see `domus backup job show %s`",
			f.name, f.name);
	ret = cli_call(cli, METHOD_BACKUP_JOB_RUN, name_params(cli), &begun);
	if (ret == 0 && waits)
		ret = follow(&f, &ended);
	if (ret == 0 && !cli_json(cli, &begun))
		cli_say(cli, waits ? "job %s has made its backups" : "job %s runs now", f.name);
	return ret;
}

static int run_verify(struct cli *cli, const struct reply *jobs, const json_t *job)
{
	json_t *params = name_params(cli);

	(void)jobs;
	json_object_set(params, "verify", json_true());
	return cli_order(cli, METHOD_BACKUP_JOB_RUN, params,
			 SAY("job ", cli_str(job, "name"),
			     " verifies its backups now; `domus events` will have the result"));
}

static const struct action {
	const char *name;
	int min, max; /* of the arguments behind it; max -1: any */
	bool needs_job;
	int (*run)(struct cli *cli, const struct reply *jobs, const json_t *job);
} actions[] = {
	{ "list", 0, 0, false, run_list },    { "show", 1, 1, true, run_show },
	{ "set", 1, -1, false, run_set },     { "run", 1, 1, true, run_now },
	{ "verify", 1, 1, true, run_verify }, { "delete", 1, 1, true, run_delete },
};

static const struct action *find_action(const struct cli *cli)
{
	for (const struct action *a = actions; a < actions + ARRAY_SIZE(actions); a++)
		if (!strcmp(a->name, cli->args[0]) && cli->n_args > a->min &&
		    (a->max < 0 || cli->n_args - 1 <= a->max))
			return a;
	return NULL;
}

int backup_job(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply jobs = { 0 };
	const struct action *a = find_action(cli);
	const json_t *job;
	int ret;

	if (!a)
		return cli_error(cli, EXIT_USAGE, "usage: domus backup job %s", cli->verb->args);
	ret = cli_call(cli, METHOD_BACKUP_JOB_LIST, NULL, &jobs);
	job = cli->n_args > 1 ? cli_member(jobs.result, "name", cli->args[1]) : NULL;
	if (ret == 0 && a->needs_job && !job)
		return cli_error(cli, reply_exit_code(REPLY_NOT_FOUND),
				 "there is no backup job %s; see `domus backup job list`",
				 cli->args[1]);
	return ret ?: a->run(cli, &jobs, job);
}
