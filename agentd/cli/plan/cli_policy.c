/* SPDX-License-Identifier: Apache-2.0
 * domus policy: the rules as text, from files and of the cluster. */
#include "plan.h"
#include "cli/show.h"

#include "base/mem.h"
#include "base/zoneinfo.h"
#include "policy/lang/lang.h"
#include "policy/text.h"
#include "cli/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* ---- files ---- */

/* Each one made safe. */
static void print_lines(FILE *to, const char *text)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(text);
	char *rest = copy, *line;

	while (rest && (line = strsep(&rest, "\n")) && (rest || *line)) {
		_cleanup_(buf_free) struct buf safe = { 0 };

		text_safe(&safe, line);
		fprintf(to, "%s\n", buf_cstr(&safe));
	}
}

static void tell_problems(struct cli *cli, const char *path, const struct problems *problems, const struct buf *text)
{
	_cleanup_(buf_free) struct buf out = { 0 };

	problems_print(problems, path, text->data, text->len, &out);
	fflush(cli->io->out);
	print_lines(cli->io->err, buf_cstr(&out));
}

static bool removes_all(const struct model *m, const struct rules *rules)
{
	return !rules->v.n && m->rules && m->rules->v.n;
}

/* The file may be empty by mistake. Returns the exit code. */
static int judge_removal(enum policy_use use, struct problems *problems)
{
	bool refused = use == POLICY_OF_SITE;

	problem_add(problems, refused ? SEVERITY_ERROR : SEVERITY_WARNING, (struct spot){ 0 }, 0,
		    "the file holds no rule, so applying it removes all rules",
		    refused ? "if that is intended, run `domus policy apply FILE`" : "domus policy rollback restores them");
	return refused ? EXIT_REFUSED : 0;
}

/* Returns the exit code. */
static int judge(const struct model *m, const struct rules *rules, enum policy_use use, struct problems *problems)
{
	int rc;

	if (use == POLICY_TRIED || use == POLICY_COMPARED) {
		policy_check(m, rules, problems);
		return problems->errors && use == POLICY_COMPARED ? EXIT_USAGE : 0;
	}
	rc = policy_judge(m, rules, problems);
	if (rc == -EINVAL)
		return EXIT_USAGE;
	if (rc < 0)
		return EXIT_REFUSED;
	return use != POLICY_PLANNED && removes_all(m, rules) ? judge_removal(use, problems) : 0;
}

/* The caller frees @problems, in any case. */
static int read_policy(struct cli *cli, const char *path, const struct model *m, enum policy_use use, struct buf *ret_text,
		       struct problems *problems)
{
	struct rules *rules = NULL;
	int rc = cli_read_file(cli, path, cli_flag(cli, OPT_FROM) ? RULES_TEXT_MAX : MODEL_POLICY_MAX, ret_text);

	if (rc)
		return rc;
	if (ret_text->len > MODEL_POLICY_MAX)
		cli_error(cli, 0, "%s is too long for a cluster, which takes 24 KiB of rules", path);
	if (rules_add_zones(ret_text, zoneinfo_read, problems) < 0 ||
	    rules_parse(buf_cstr(ret_text), ret_text->len, problems, &rules) < 0)
		rc = EXIT_USAGE;
	else
		rc = judge(m, rules, cli_flag(cli, OPT_FORCE) ? POLICY_TRIED : use, problems);
	tell_problems(cli, path, problems, ret_text);
	if (rc == EXIT_REFUSED && rules->v.n)
		cli_error(cli, rc, "policy apply takes these rules only with --force");
	rules_free(rules);
	return rc;
}

int plan_read_policy(struct cli *cli, const char *path, const struct model *m, enum policy_use use, struct buf *ret_text)
{
	_cleanup_(problems_free) struct problems problems = { 0 };

	return read_policy(cli, path, m, use, ret_text, &problems);
}

/* What is to be done with the policy of the file that was named, once it is read and has no errors. */
typedef int policy_fn(struct cli *cli, const struct model *m, const struct buf *text, const struct reply *stamp);

static int with_policy(struct cli *cli, enum policy_use use, policy_fn *then)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	struct model *m = NULL;
	struct reply stamp;
	int rc = plan_model(cli, &m, &stamp);

	if (rc == 0)
		rc = plan_read_policy(cli, cli->args[0], m, use, &text);
	if (rc == 0)
		rc = then(cli, m, &text, &stamp);
	model_free(m);
	return rc;
}

static json_t *problem_json(const struct problem *p)
{
	return json_pack("{s:s, s:s, s:s, s:I, s:I}", "severity", problem_severity_text(p->severity), "text", p->text, "hint", p->hint, "line",
			 (json_int_t)p->spot.line, "column", (json_int_t)p->spot.column);
}

static void print_problems(struct cli *cli, const struct reply *stamp, const struct problems *problems)
{
	json_t *list = json_array(), *all;
	const struct problem *p;

	vec_each(p, &problems->v)
		json_array_append_new(list, problem_json(p));
	all = json_pack("{s:I, s:I, s:o}", "errors", (json_int_t)problems->errors, "warnings", (json_int_t)problems->warnings, "problems", list);
	cli_print_json(cli, stamp, all);
	json_decref(all);
}

static int run_check(struct cli *cli)
{
	_cleanup_(problems_free) struct problems problems = { 0 };
	_cleanup_(buf_free) struct buf text = { 0 };
	_cleanup_(model_freep) struct model *m = NULL;
	struct reply stamp;
	int rc = plan_model(cli, &m, &stamp);

	if (rc)
		return rc;
	rc = read_policy(cli, cli->args[0], m, POLICY_APPLIED, &text, &problems);
	if (cli_flag(cli, OPT_JSON) && (rc == 0 || problems.errors))
		print_problems(cli, &stamp, &problems);
	else if (rc == 0)
		fprintf(cli->io->out, "%s: no errors\n", cli->args[0]);
	return rc;
}

/* ---- what changes ---- */

typedef VEC(char *) lines;

/* In the one way that there is to write them, so that only what is different differs. Of @text the lines stay the caller's. */
static void split(char *text, lines *ret)
{
	char *line;

	while ((line = strsep(&text, "\n")))
		if (*line)
			vec_push(ret, line);
}

static bool has(const lines *list, const char *line)
{
	char *const *p;

	vec_each(p, list)
		if (!strcmp(*p, line))
			return true;
	return false;
}

static json_t *missing_json(const lines *from, const lines *in)
{
	json_t *list = json_array();
	char *const *p;

	vec_each(p, from)
		if (!has(in, *p))
			json_array_append_new(list, json_string(*p));
	return list;
}

static void print_rules(const struct rules *r, struct buf *out)
{
	if (r)
		rules_print(r, out);
}

json_t *plan_policy_diff(const struct model *m, const struct buf *text)
{
	_cleanup_(buf_free) struct buf old = { 0 }, new = { 0 };
	struct problems problems = { 0 };
	struct rules *rules = NULL;
	lines before = { 0 }, after = { 0 };
	json_t *diff;

	rules_parse(buf_cstr(text), text->len, &problems, &rules);
	print_rules(m->rules, &old);
	print_rules(rules, &new);
	split(old.data, &before);
	split(new.data, &after);
	diff = json_pack("{s:o, s:o}", "added", missing_json(&after, &before), "removed", missing_json(&before, &after));
	vec_free(&before);
	vec_free(&after);
	problems_free(&problems);
	rules_free(rules);
	return diff;
}

/* Says whether any line was printed. */
static bool print_marked(struct cli *cli, const json_t *list, char mark)
{
	json_t *line;
	size_t i;

	json_array_foreach(list, i, line) {
		_cleanup_(buf_free) struct buf safe = { 0 };

		text_safe(&safe, json_string_value(line));
		fprintf(cli->io->out, "%c %s\n", mark, buf_cstr(&safe));
	}
	return i > 0;
}

static void show_lines(struct cli *cli, const json_t *diff)
{
	bool any = print_marked(cli, json_object_get(diff, "removed"), '-');

	any |= print_marked(cli, json_object_get(diff, "added"), '+');
	if (!any)
		fputs("the same rules\n", cli->io->out);
}

static int show_diff(struct cli *cli, const struct model *m, const struct buf *text, const struct reply *stamp)
{
	json_t *diff = plan_policy_diff(m, text);

	if (cli_flag(cli, OPT_JSON))
		cli_print_json(cli, stamp, diff);
	else
		show_lines(cli, diff);
	json_decref(diff);
	return 0;
}

static int run_diff(struct cli *cli)
{
	return with_policy(cli, POLICY_COMPARED, show_diff);
}

/* ---- the cluster's ---- */

static json_t *set_params(const struct cli *cli, const char *text)
{
	return json_pack("{s:s, s:b}", "text", text, "force", (int)cli_flag(cli, OPT_FORCE));
}

static int set_policy(struct cli *cli, const char *text, const char *done)
{
	return cli_order(cli, METHOD_POLICY_SET, set_params(cli, text), done);
}

/* A line about a time zone is no rule: Domus has added it. */
static size_t count_rules(const json_t *list)
{
	size_t i, n = 0;
	json_t *line;

	json_array_foreach(list, i, line)
		n += strncmp(json_string_value(line), "zone ", 5) != 0;
	return n;
}

bool plan_confirm_removal(struct cli *cli, const struct model *m, const struct buf *text)
{
	_cleanup_(problems_free) struct problems problems = { 0 };
	struct rules *rules = NULL;
	bool all = rules_parse(buf_cstr(text), text->len, &problems, &rules) == 0 && removes_all(m, rules);

	rules_free(rules);
	if (cli->io->in_tty)
		clearerr(cli->io->in);	/* the rules may have been typed, up to an end of file */
	return !all || cli_flag(cli, OPT_FORCE) || cli_agrees(cli, "Remove all rules?");
}

static int apply(struct cli *cli, const struct model *m, const struct buf *text, const struct reply *stamp)
{
	struct reply r;
	json_t *diff;
	int rc;

	(void)stamp;
	if (!plan_confirm_removal(cli, m, text))
		return cli_error(cli, EXIT_REFUSED, "policy apply: cancelled; the rules are unchanged");
	diff = plan_policy_diff(m, text);
	rc = cli_call(cli, METHOD_POLICY_SET, set_params(cli, buf_cstr(text)), &r);
	if (rc == 0)
		json_object_update(r.result, diff);
	if (rc == 0 && !cli_json(cli, &r))
		fprintf(cli->io->out, "these rules are in force: %zu added, %zu removed; `domus policy rollback` restores the previous ones\n",
			count_rules(json_object_get(diff, "added")), count_rules(json_object_get(diff, "removed")));
	reply_clear(&r);
	json_decref(diff);
	return rc;
}

static int run_apply(struct cli *cli)
{
	return with_policy(cli, POLICY_APPLIED, apply);
}

static json_t *which_version(const struct cli *cli)
{
	char *end;
	long long version = cli->n_args ? strtoll(cli->args[0], &end, 10) : 0;

	return cli->n_args && version > 0 && !*end ? json_pack("{s:I}", "version", (json_int_t)version) : NULL;
}

/* The text of one, or EXIT_USAGE for what is no number. */
static int get_version(struct cli *cli, struct reply *ret)
{
	json_t *params = which_version(cli);

	if (cli->n_args && !params)
		return cli_error(cli, EXIT_USAGE, "policy %s: %s is not a version number; see `domus policy history`", cli->verb->name,
				 cli->args[0]);
	return cli_call(cli, METHOD_POLICY_SHOW, params, ret);
}

static int run_show(struct cli *cli)
{
	struct reply r = { 0 };
	int rc = get_version(cli, &r);

	if (rc == 0)
		cli_warn_old(cli, &r);
	if (rc == 0 && !cli_json(cli, &r))
		print_lines(cli->io->out, *cli_str(r.result, "text") ? cli_str(r.result, "text") : "# no rules\n");
	reply_clear(&r);
	return rc;
}

static void show_history(struct cli *cli, const struct reply *r)
{
	static const char *const headers[] = { "VERSION", "SINCE", "BY", NULL };
	struct text_table t = text_table(headers);
	json_t *v;
	size_t i;

	json_array_foreach(r->result, i, v) {
		_cleanup_(buf_free) struct buf when = { 0 };

		text_time(&when, cli_int(v, "time_us"));
		text_cellf(&t, "%" PRId64, cli_int(v, "index"));
		text_cell(&t, buf_cstr(&when));
		text_cell(&t, cli_str(v, "by"));
	}
	if (i)
		text_table_print(&t, cli->io->out);
	else
		fputs("no policy yet\n", cli->io->out);
	text_table_free(&t);
}

static int run_history(struct cli *cli)
{
	struct reply r;
	int rc = cli_call(cli, METHOD_POLICY_HISTORY, NULL, &r);

	if (rc == 0)
		cli_warn_old(cli, &r);
	if (rc == 0 && !cli_json(cli, &r))
		show_history(cli, &r);
	reply_clear(&r);
	return rc;
}

static int roll_back_to(struct cli *cli)
{
	struct reply r = { 0 };
	int rc = get_version(cli, &r);

	if (rc == 0)
		rc = set_policy(cli, cli_str(r.result, "text"), SAY("the rules of version ", cli->args[0], " are in force again"));
	reply_clear(&r);
	return rc;
}

/* Before the first rules there were none. */
static int run_rollback(struct cli *cli)
{
	struct reply r = { 0 };
	char number[24];
	char *args[] = { number };
	size_t n;
	int rc;

	if (cli->n_args)
		return roll_back_to(cli);
	rc = cli_call(cli, METHOD_POLICY_HISTORY, NULL, &r);
	n = rc ? 0 : json_array_size(r.result);
	if (n > 1)
		snprintf(number, sizeof(number), "%" PRId64, cli_int(json_array_get(r.result, n - 2), "index"));
	reply_clear(&r);
	if (rc)
		return rc;
	if (n == 0)
		return cli_error(cli, EXIT_REFUSED, "policy rollback: there have never been any rules");
	if (n == 1)
		return set_policy(cli, "", "there are no rules any more, as before the first ones");
	cli->args = args;
	cli->n_args = 1;
	return roll_back_to(cli);
}

const struct cli_verb cli_policy_verbs[] = {
	{ "check", "FILE", 1, 1, OPT(FROM) | OPT(CURRENT), "validate rules against this cluster", run_check, 0 },
	{ "diff", "FILE", 1, 1, OPT(FROM) | OPT(CURRENT), "compare a file with the active rules", run_diff, 0 },
	{ "apply", "FILE", 1, 1, OPT(FORCE) | OPT(YES), "activate these rules", run_apply, 0 },
	{ "show", "[VERSION]", 0, 1, OPT(CURRENT), "show the active rules, or an earlier version", run_show, 0 },
	{ "history", "", 0, 0, OPT(CURRENT), "list the last ten versions, and who applied them", run_history, 0 },
	{ "rollback", "[VERSION]", 0, 1, OPT(FORCE), "return to the previous rules, or to that version", run_rollback, 0 },
	{ 0 }
};
