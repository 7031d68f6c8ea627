/* SPDX-License-Identifier: Apache-2.0
 * What setup tells the person. */
#include "setup.h"

#include <stdio.h>

static json_t *any_string(const char *text)
{
	g_autofree char *valid = g_utf8_make_valid(text, -1);

	return json_string(valid);
}

/* Names of disks, mounts and nodes come from outside. */
static void print_safely(const char *text)
{
	for (; *text; text++)
		putchar(g_ascii_iscntrl(*text) && !strchr("\n\t", *text) ? ' ' : *text);
}

void report_add(json_t *table, const char *heading, const char *text)
{
	const char *before = text_at(table, heading);

	json_object_set_new(table, heading,
			    any_string(*before ? fmt("%s\n%s", before, text) : text));
}

void report_left(struct setup *s, const char *text)
{
	json_array_append_new(s->left, any_string(text));
}

static void print_table(const char *title, json_t *table)
{
	const char *heading;
	json_t *value;

	print_safely(fmt("%s\n", title));
	json_object_foreach(table, heading, value) {
		g_auto(GStrv) lines = g_strsplit(json_string_value(value), "\n", -1);

		for (char **line = lines; *line; line++)
			print_safely(fmt("  %-11s %s\n", line == lines ? heading : "", *line));
	}
	putchar('\n');
}

static void print_left(const struct setup *s, const char *title)
{
	json_t *text;
	size_t i;

	if (json_array_size(s->left))
		printf("\n%s\n", title);
	json_array_foreach(s->left, i, text)
		print_safely(fmt("- %s\n", json_string_value(text)));
}

void report_plan(const struct setup *s)
{
	if (json_object_size(s->proposal)) {
		print_table(fmt("This host, %s:", s->node), s->facts);
		print_table("Proposal (the options in brackets change it):", s->proposal);
	}
	puts("Steps:");
	for (int i = 0; i < PHASE_MAX; i++)
		print_safely(steps_text(&s->phases[i].forth));
	if (!s->options[OPTION_YES] && !s->options[OPTION_DRY_RUN])
		print_left(s, "Left to do afterwards:");
	putchar('\n');
}

/* Warnings that the third host's join will end by itself. */
static bool passes(const struct setup *s, const json_t *finding)
{
	const char *what = text_at(finding, "what");

	return s->voters < SETUP_VOTERS &&
	       (matches("quorum.two_node is set:.*|there are two voters.*", what) ||
		(matches("on|soft", s->wishes.guard) &&
		 g_str_equal(what, "it has no fence device")));
}

static void report_watchdogs(struct setup *s)
{
	json_auto_t *guard = look_ask_agent("guard", "status");
	const char *names = "";
	json_t *node;
	size_t i;

	json_array_foreach(json_object_get(guard, "nodes"), i, node) {
		const json_t *own = json_object_get(node, "guard");

		if (json_is_true(json_object_get(own, "armed")) &&
		    g_str_equal(text_at(json_object_get(own, "test"), "state"), "untested"))
			names = fmt("%s%s%s", names, *names ? ", " : "", text_at(node, "name"));
	}
	if (*names)
		report_left(s, fmt("test the watchdog of %s, one at a time; this resets the host\n"
				   "    domus guard test NODE",
				   names));
}

/* Notes are advice, and this one is best taken before there are guests. */
static bool is_worth_telling(const json_t *finding)
{
	return !g_str_equal(text_at(finding, "severity"), "note") ||
	       g_str_equal(text_at(finding, "what"), "the ring has one link only");
}

void report_check(struct setup *s)
{
	json_auto_t *check = look_ask_agent("check", NULL), *pools = look_ask_agent("pool", "list");
	json_t *f;
	size_t i;

	if (s->voters < SETUP_VOTERS)
		report_left(s, fmt("add %s: three survive the loss of any one%s\n    the third may "
				   "be a small machine (--arbiter); two alone need fence devices",
				   s->voters == 1 ? "two more hosts" : "one more host",
				   matches("on|soft", s->wishes.guard)
					   ? ", and the third switches the guard on"
					   : ""));
	if (pools && !json_array_size(pools))
		report_left(s,
			    "guests need a pool that all hosts reach\n    domus setup --pool "
			    "SERVER:/EXPORT, /DIRECTORY or /dev/DISK; without shared storage: man "
			    "domus-copies");
	report_watchdogs(s);
	s->has_pool = json_array_size(pools);
	if (!check)
		report_left(s, "the agent did not answer: domus check");
	json_array_foreach(json_object_get(check, "findings"), i, f)
		if (is_worth_telling(f) && !passes(s, f))
			report_left(s, fmt("%s: %s\n    %s", text_at(f, "about"),
					   text_at(f, "what"), text_at(f, "do")));
}

void report_end(const struct setup *s, const char *token)
{
	const char *seconds = s->options[OPTION_INVITE];

	print_left(s, "Left to do:");
	if (s->has_pool)
		puts("\nOnce all hosts have joined, try them and their storage with a test "
		     "guest:\n\n"
		     "domus selftest");
	if (token)
		printf("\nTo add a host, paste this line there. It works once, within %s:\n\n"
		       "domus setup --join %s\n",
		       seconds ? fmt("%s s", seconds) : "30 minutes", token);
}

void report_json(const struct setup *s, const char *token, int fd)
{
	json_t *list = json_array();
	json_auto_t *all = NULL;
	const struct step *step;

	for (int i = 0; i < PHASE_MAX; i++)
		vec_each(step, &s->phases[i].forth)
			json_array_append_new(list, any_string(step_title(step)));
	all = json_pack("{s:{s:s, s:s, s:O, s:O, s:o, s:O, s:s?}}", "result", "cluster", s->cluster,
			"node", s->node, "facts", s->facts, "proposal", s->proposal, "steps", list,
			"left", s->left, "token", token);
	json_dumpfd(all, fd, JSON_INDENT(2) | JSON_SORT_KEYS | JSON_ENSURE_ASCII);
	dprintf(fd, "\n");
}
