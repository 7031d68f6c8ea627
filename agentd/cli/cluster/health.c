/* SPDX-License-Identifier: Apache-2.0
 * domus status --exit-code. */
#include "health.h"

#include "policy/text.h"
#include "cli/text.h"

enum grade { GRADE_OK, GRADE_WARNING, GRADE_CRITICAL, GRADE_UNKNOWN };
static const char *const grade_names[] = { "OK", "WARNING", "CRITICAL" };

struct health {
	enum grade grade;
	struct line worst; /* the first problem of that grade */
	json_t *all;       /* the problems' texts */
	size_t online, running;
};

/* States of nodes and of guests. What people have ordered, and what is under way, is no problem. */
static const struct {
	const char *state;
	enum grade grade;
} grades[] = {
	{ "away", GRADE_WARNING },        { "fenced", GRADE_WARNING },
	{ "lost", GRADE_CRITICAL },       { "held", GRADE_CRITICAL },
	{ "recovering", GRADE_CRITICAL }, { "io-error", GRADE_CRITICAL },
	{ "frozen", GRADE_CRITICAL },
};

static enum grade grade_of(const char *state)
{
	for (size_t i = 0; i < ARRAY_SIZE(grades); i++)
		if (!strcmp(grades[i].state, state))
			return grades[i].grade;
	return GRADE_OK;
}

static void note(struct health *h, enum grade grade, const char *text)
{
	if (grade != GRADE_OK)
		json_array_append_new(h->all, json_string(text));
	if (grade <= h->grade)
		return;
	h->grade = grade;
	STRCPY(h->worst.text, SAY(text));
}

/* A node's absence is critical only through its guests. */
static void judge_node(struct health *h, const json_t *node)
{
	if (grade_of(cli_str(node, "state")))
		note(h, GRADE_WARNING,
		     SAY("node ", cli_str(node, "name"), " is ", cli_str(node, "state")));
	else
		h->online++;
}

static void judge_guest(struct health *h, const json_t *guest)
{
	const char *state = cli_str(guest, "state");
	bool waits = !strcmp(state, "stopped") && !strcmp(cli_str(guest, "desired"), "running");

	h->running += !strcmp(state, "running") || !strcmp(state, "migrating");
	note(h, waits ? GRADE_CRITICAL : grade_of(state),
	     SAY("guest ", cli_str(guest, "name"), " is ", state, waits ? ", and should run" : ""));
}

static void judge_status(struct health *h, const struct reply *r)
{
	json_t *item;
	size_t i;

	if (!r->current)
		note(h, GRADE_CRITICAL,
		     SAY(cli_str(r->result, "node"), ": ", cli_str(r->result, "why_not")));
	json_array_foreach(json_object_get(r->result, "nodes"), i, item)
		judge_node(h, item);
	json_array_foreach(json_object_get(r->result, "guests"), i, item)
		judge_guest(h, item);
	json_array_foreach(json_object_get(r->result, "alarms"), i, item)
		note(h, GRADE_WARNING, json_string_value(item) ?: "");
	if (json_is_object(json_object_get(r->result, "disarmed")))
		note(h, GRADE_WARNING, "the cluster is disarmed");
}

/* A bar would begin the figures. */
static void print_line(struct cli *cli, struct health *h)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	size_t problems = json_array_size(h->all);

	for (char *bar; (bar = strchr(h->worst.text, '|'));)
		*bar = '/';
	text_safe(&text, problems ? h->worst.text : "all is well");
	if (problems > 1)
		buf_printf(&text, " (and %zu more)", problems - 1);
	fprintf(cli->io->out, "DOMUS %s - %s | nodes_online=%zu guests_running=%zu problems=%zu\n",
		grade_names[h->grade], buf_cstr(&text), h->online, h->running, problems);
}

int health_run(struct cli *cli)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	json_auto_t *all = json_array();
	struct health h = { .all = all };

	if (cli_call(cli, METHOD_STATUS, NULL, &r)) {
		if (!cli_flag(cli, OPT_JSON))
			fputs("DOMUS UNKNOWN - the agent of this node gives no status\n",
			      cli->io->out);
		return GRADE_UNKNOWN;
	}
	judge_status(&h, &r);
	json_object_set_new(
		r.result, "health",
		json_pack("{s:s, s:O}", "grade", grade_names[h.grade], "problems", all));
	if (!cli_json(cli, &r))
		print_line(cli, &h);
	return h.grade;
}
