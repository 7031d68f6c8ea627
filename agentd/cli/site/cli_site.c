/* SPDX-License-Identifier: Apache-2.0
 * domus apply and domus diff. */
#include "site.h"

#include "cli/guest/change.h"
#include "cli/task/task.h"
#include "cli/text.h"

#include "policy/text.h"

static const struct {
	char mark;
	const char *word;
} actions[] = {
	[SITE_ADD] = { '+', "add" },           [SITE_CHANGE] = { '~', "change" },
	[SITE_REMOVE] = { '-', "remove" },     [SITE_DIFFERS] = { '*', "differs" },
	[SITE_OBSTACLE] = { '!', "obstacle" }, [SITE_OTHER] = { '?', "other" },
};

struct tally {
	size_t changes, done, differences, obstacles;
};

static struct tally count(const site_changes *changes)
{
	const struct site_change *c;
	struct tally t = { 0 };

	vec_each(c, changes) {
		t.changes += c->command.n != 0;
		t.done += c->done;
		t.differences += c->action == SITE_DIFFERS;
		t.obstacles += c->action == SITE_OBSTACLE;
	}
	return t;
}

static void print_safe(FILE *to, const char *before, const char *text)
{
	_cleanup_(buf_free) struct buf safe = { 0 };

	text_safe(&safe, text);
	fprintf(to, "%s%s", before, buf_cstr(&safe));
}

static void print_change(FILE *to, const struct site_change *c)
{
	json_auto_t *lines = machine_lines_json(&c->details);
	json_t *line;
	size_t i;

	fprintf(to, "%c %s", actions[c->action].mark, c->kind);
	print_safe(to, *c->name ? " " : "", c->name);
	json_array_foreach(lines, i, line)
		print_safe(to, json_array_size(lines) == 1 && *c->name ? ": " : "\n    ",
			   json_string_value(line));
	fputc('\n', to);
}

static void print_json(struct cli *cli, const struct reply *stamp, const site_changes *changes)
{
	json_auto_t *result = json_pack("{s:[]}", "changes");
	const struct site_change *c;

	vec_each(c, changes)
		json_array_append_new(json_object_get(result, "changes"),
				      json_pack("{s:s, s:s, s:s, s:o, s:b}", "action",
						actions[c->action].word, "kind", c->kind, "name",
						c->name, "details", machine_lines_json(&c->details),
						"done", (int)c->done));
	cli_print_json(cli, stamp, result);
}

static const char *plural(size_t n)
{
	return n == 1 ? "" : "s";
}

static void say(struct cli *cli, const char *text)
{
	if (!cli_flag(cli, OPT_JSON))
		fputs(text, cli->io->out);
}

static int apply(struct cli *cli, site_changes *changes, bool goes_on)
{
	const char *command = *cli->verb->name ? "cluster restore" : "apply";
	struct tally t = count(changes);
	char text[128];
	int ret;

	if (t.obstacles)
		return cli_error(cli, EXIT_REFUSED,
				 "%s: nothing was changed; fix what is marked with ! first",
				 command);
	if (!t.changes) {
		say(cli, t.differences
				 ? "nothing to change; what is marked with * stays different\n"
				 : "nothing to change\n");
		return 0;
	}
	if (cli_flag(cli, OPT_DRY_RUN))
		return 0;
	if (!cli_flag(cli, OPT_JSON) &&
	    !cli_agrees(cli, SAY("Make ", NUM(t.changes), " change", plural(t.changes), "?")))
		return cli_error(cli, EXIT_REFUSED, "%s: nothing was changed", command);
	say(cli, "\n");
	ret = site_run(cli, changes, goes_on);
	snprintf(text, sizeof(text), "made %zu of %zu change%s", count(changes).done, t.changes,
		 plural(t.changes));
	if (ret)
		return cli_error(cli, ret,
				 "%s: %s; fix the error and run the command again to continue",
				 command, text);
	say(cli, text);
	say(cli, "\n");
	return 0;
}

static int diff(struct cli *cli, site_changes *changes)
{
	struct tally t = count(changes);

	if (t.changes || t.differences || t.obstacles)
		return 1;
	say(cli, "no difference\n");
	return 0;
}

static void print_changes(struct cli *cli, const site_changes *changes)
{
	for (size_t i = 0; !cli_flag(cli, OPT_JSON) && i < changes->n; i++)
		print_change(cli->io->out, &changes->v[i]);
}

int site_apply(struct cli *cli, site_changes *changes, const struct reply *stamp, bool goes_on)
{
	int ret;

	print_changes(cli, changes);
	ret = apply(cli, changes, goes_on);
	if (cli_flag(cli, OPT_JSON))
		print_json(cli, stamp, changes);
	return ret;
}

static int plan(struct cli *cli, site_changes *ret, struct reply *ret_stamp)
{
	_cleanup_(site_clear) struct site site = { 0 };

	return site_read(cli, cli->args[0], &site) ?: site_plan(cli, &site, ret, ret_stamp);
}

static int run_apply(struct cli *cli)
{
	_cleanup_(site_changes_clear) site_changes changes = { 0 };
	struct reply stamp;

	return task_claim(cli, OBJECT_CLUSTER, NULL) ?: plan(cli, &changes, &stamp) ?: site_apply(cli, &changes, &stamp, false);
}

static int run_diff(struct cli *cli)
{
	_cleanup_(site_changes_clear) site_changes changes = { 0 };
	struct reply stamp;
	int ret = plan(cli, &changes, &stamp);

	if (ret)
		return ret;
	print_changes(cli, &changes);
	if (cli_flag(cli, OPT_JSON))
		print_json(cli, &stamp, &changes);
	return diff(cli, &changes);
}

const struct cli_verb cli_apply_verbs[] = {
	{ "", "DIRECTORY", 1, 1, OPT(YES) | OPT(DRY_RUN) | TASK_OPTIONS,
	  "apply the desired state from a site directory (man 5 domus-site)", run_apply, 0 },
	{ 0 }
};

const struct cli_verb cli_diff_verbs[] = {
	{ "", "DIRECTORY", 1, 1, 0,
	  "compare the cluster with a site directory; exit 1 if they differ", run_diff, 0 },
	{ 0 }
};
