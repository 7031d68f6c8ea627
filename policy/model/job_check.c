/* SPDX-License-Identifier: Apache-2.0
 * What a job's settings mean, and which of them go together. */
#include "policy/job_spec.h"

#include "policy/lang/lang.h"
#include "policy/notice.h"
#include "policy/window.h"

#define WHEN_WORDS 6

static const char *const job_measure_names[JOB_MEASURE_MAX] = {
	[MEASURE_CPU] = "cpu",
	[MEASURE_CPU_WAIT] = "cpu_wait",
	[MEASURE_MEMORY] = "memory",
	[MEASURE_USED] = "used",
};
TABLE_DEFINE(job_measure, enum job_measure, JOB_MEASURE_MAX)

bool job_matches(const char *patterns, const char *text)
{
	struct set set = { .kind = SET_NAME };
	struct line pattern;

	while (list_next(&patterns, &pattern))
		if (STRCPY(set.text, pattern.text) == 0 &&
		    set_has(&set, &(struct subject){ text, NULL }))
			return true;
	return false;
}

/* As the last rule of the policy in force, so that it can name that policy's groups. */
static struct rules *parse_set(const struct model *m, enum object_type type, const char *set,
			       struct err *ret_err)
{
	_cleanup_(problems_free) struct problems problems = { 0 };
	_cleanup_(buf_free) struct buf text = { 0 };
	struct rules *rules = NULL;
	const struct problem *p;

	if (m->policies.n && type != OBJECT_POOL)
		buf_str(&text, m->policies.v[m->policies.n - 1].text);
	buf_str(&text,
		SAY("\ngroup the-set-of-a-job { ", type == OBJECT_NODE ? "nodes " : "guests "));
	buf_str(&text, SAY(set));
	buf_str(&text, " }\n");
	if (rules_parse(text.data, text.len, &problems, &rules) == 0)
		return rules;
	p = problems_error(&problems);
	err_set(ret_err, -EINVAL, "\"%s\" is no set such as 'web* db1' or 'where tier == web': %s",
		set, p ? p->text : "");
	return NULL;
}

static struct subject subject_of(enum object_type type, const void *record)
{
	const struct guest *g = record;
	const struct node *n = record;
	const struct pool *p = record;

	if (type == OBJECT_POOL)
		return (struct subject){ p->name, NULL };
	return type == OBJECT_NODE ? (struct subject){ n->name, &n->facts }
				   : (struct subject){ g->name, &g->facts };
}

int job_select(const struct model *m, enum object_type type, const char *set, job_names *ret,
	       struct err *ret_err)
{
	const struct map *all = type == OBJECT_POOL   ? m->pools
				: type == OBJECT_NODE ? m->nodes
						      : m->guests;
	_cleanup_(rules_freep) struct rules *rules = parse_set(m, type, set, ret_err);
	struct map_iter it = { 0 };
	const void *record;

	while (rules && (record = map_next(all, &it))) {
		const struct rule *group = &rules->v.v[rules->v.n - 1];
		const struct subject who = subject_of(type, record);

		if (type == OBJECT_GUEST && ((const struct guest *)record)->is_probe)
			continue;
		if (set_has(group->guests ?: group->nodes, &who))
			vec_push(ret, who.name);
	}
	return rules ? 0 : -EINVAL;
}

bool job_covers(const struct model *m, const struct job_spec *spec, const struct guest *g,
		const char *name)
{
	_cleanup_(rules_freep) struct rules *rules =
		*spec->guests ? parse_set(m, OBJECT_GUEST, spec->guests, NULL) : NULL;

	return rules &&
	       set_has(rules->v.v[rules->v.n - 1].guests, &(struct subject){ name, &g->facts });
}

static int check_set(const struct model *m, enum object_type type, const char *set,
		     struct err *ret_err)
{
	_cleanup_(rules_freep) struct rules *rules = *set ? parse_set(m, type, set, ret_err) : NULL;

	return rules || !*set ? 0 : -EINVAL;
}

static bool parse_when(const char *when, struct job_threshold *t)
{
	struct line words[WHEN_WORDS + 1] = { 0 }, *w = words;
	size_t n = 0;

	for (; *(when += strspn(when, " ")) && n <= WHEN_WORDS; when += strlen(words[n++].text)) {
		words[n] = LINE(when);
		words[n].text[strcspn(words[n].text, " ")] = '\0';
	}
	t->of_mean = !strcmp(w->text, "mean");
	w += t->of_mean;
	t->measure = job_measure_parse(w[0].text);
	t->below = !strcmp(w[1].text, "<");
	return t->measure >= 0 && (t->below || !strcmp(w[1].text, ">")) &&
	       !strcmp(digits_parse(w[2].text, &t->percent) ?: "", "%") && t->percent <= 100 &&
	       !strcmp(w[3].text, "for") && duration_parse(w[4].text, &t->seconds) && t->seconds &&
	       t->seconds <= CALENDAR_DAY_S && !w[5].text[0];
}

int job_threshold_parse(const char *watch, const char *when, struct job_threshold *ret,
			struct err *ret_err)
{
	static const enum object_type types[] = { OBJECT_GUEST, OBJECT_NODE, OBJECT_POOL };
	struct job_threshold t = { .set = "" };

	for (size_t i = 0; i < ARRAY_SIZE(types); i++) {
		const struct line word = LINE(object_type_text(types[i]), "s ");

		if (!strncmp(watch, word.text, strlen(word.text)))
			t = (struct job_threshold){ .type = types[i],
						    .set = watch + strlen(word.text) };
	}
	if (!*t.set)
		return err_set(ret_err, -EINVAL,
			       "watch: expected 'guests SET', 'nodes SET' or 'pools SET'");
	if (!parse_when(when, &t))
		return err_set(
			ret_err, -EINVAL,
			"when: expected a condition such as 'cpu > 80%% for 10min', for up to 1d");
	if ((t.type == OBJECT_POOL) != (t.measure == MEASURE_USED))
		return err_set(ret_err, -EINVAL,
			       "when: pools have \"used\"; guests and nodes have \"cpu\", "
			       "\"cpu_wait\" and \"memory\"");
	*ret = t;
	return 0;
}

static struct calendar calendar_of(const struct job_spec *s)
{
	struct calendar c = { .at = s->at[0] ? s->at : "00:00",
			      .every_min = s->every / 60,
			      .tz = s->tz };

	calendar_parse_days(s->days, &c.days, NULL);
	return c;
}

bool job_window(const struct job_spec *spec, struct window *ret)
{
	struct line text = LINE(spec->window);
	char *dash = strchr(text.text, '-');
	int from, to;

	if (!dash)
		return false;
	*dash = '\0';
	from = calendar_minute(text.text);
	to = strcmp(dash + 1, "24:00") ? calendar_minute(dash + 1) : 0;
	*ret = (struct window){ .days = calendar_of(spec).days.of_week ?: 0x7f,
				.from_min = (uint16_t)from,
				.to_min = (uint16_t)to };
	STRCPY(ret->tz, spec->tz);
	return from >= 0 && to >= 0;
}

int64_t job_next_time(const struct job_spec *spec, int64_t after_us)
{
	const struct calendar calendar = calendar_of(spec);
	struct window window;
	int64_t change_us;

	if (!job_window(spec, &window))
		return spec->at[0] || spec->every ? calendar_next(&calendar, after_us) : 0;
	change_us = window_change(&window, after_us);
	return change_us == WINDOW_NEVER ? 0 : change_us;
}

/* @field NULL: whether there is such a kind at all. */
static bool events_have(const char *patterns, const char *field)
{
	for (enum event_kind kind = 0; kind < EVENT_KIND_MAX; kind++) {
		if (event_kind_severity(kind) == EVENT_SEVERITY_NONE ||
		    !job_matches(patterns, event_kind_text(kind)))
			continue;
		for (size_t i = 0; i < NOTICE_FIELDS_MAX; i++)
			if (!field || !strcmp(field, event_kind_field(kind, i).name ?: "subject"))
				return true;
	}
	return false;
}

static int check_event(const struct job_spec *s, struct err *ret_err)
{
	struct line term;

	for (const char *at = s->event; list_next(&at, &term);)
		if (!events_have(term.text, NULL))
			return err_set(ret_err, -EINVAL,
				       "event: there is no kind %s; see domus-events(7)",
				       term.text);
	for (const char *at = s->match; list_next(&at, &term);) {
		char *pattern = strchr(term.text, '=');

		if (!pattern || !pattern[1] || strlen(pattern) > RULE_NAME_MAX)
			return err_set(ret_err, -EINVAL,
				       "match: expected FIELD=PATTERN, such as subject=web*");
		*pattern = '\0';
		if (strcmp(term.text, "subject") != 0 && !events_have(s->event, term.text))
			return err_set(ret_err, -EINVAL,
				       "match: %s has no field %s; see domus-events(7)", s->event,
				       term.text);
	}
	return 0;
}

static bool lacks_values(const struct job_spec *s)
{
	for (size_t i = 0; i < s->params.n; i++)
		if (!s->params.v[i].has_value)
			return true;
	return false;
}

static const char *first_conflict(const struct job_spec *s)
{
	bool program = job_has_program(s), timed = *s->at || s->every,
	     triggered = *s->event || *s->when;
	const struct {
		bool applies;
		const char *text;
	} conflicts[] = {
		{ program && strncmp(s->program, "#!", 2) != 0,
		  "a job's program must begin with a line such as #!/bin/sh" },
		{ !!*s->node + !!*s->nodes + !!*s->guests + !!*s->template > 1,
		  "give only one of node=, nodes=, guests= and template=" },
		{ !program && !s->snapshots && !*s->window,
		  "a job without a program needs window= or snapshots=" },
		{ !program && (*s->check || *s->user || s->params.n),
		  "check=, user= and parameters need a program" },
		{ (s->snapshots || *s->window) && !*s->guests,
		  "window= and snapshots= need guests=" },
		{ *s->window && (program || s->snapshots || timed || triggered),
		  "window= starts and stops guests; it takes no program, snapshots, times or "
		  "triggers" },
		{ *s->window && !job_window(s, &(struct window){ 0 }),
		  "window: expected hours such as 08:00-18:00" },
		{ *s->window && calendar_of(s).days.of_month,
		  "window= takes only days of the week" },
		{ *s->days && !timed && !*s->window, "days= needs at=, every= or window=" },
		{ s->every % 60 != 0, "every: expected whole minutes" },
		{ *s->check && !*s->guests && !*s->template, "check= needs guests= or template=" },
		{ (s->instances > 1 || s->thin || s->refresh) && !*s->template,
		  "instances=, thin= and refresh= need template=" },
		{ s->refresh && s->instances > 1, "refresh= uses one instance" },
		{ s->idempotent && !s->retries, "idempotent= needs retries=" },
		{ *s->user && !name_is_fine(s->user + (*s->user == '_')),
		  "user: expected the name of an account" },
		{ user_role_parse(s->role) < 0, "role: expected viewer, user, operator or admin" },
		{ *s->match && !*s->event, "match= needs event=" },
		{ (s->batch || s->only_subject) && !triggered,
		  "batch= and only_subject= need event= or when=" },
		{ s->only_subject && ((!*s->guests && !*s->nodes) || s->batch),
		  "only_subject= needs guests= or nodes=, and no batch=" },
		{ (timed || triggered) && lacks_values(s),
		  "with a schedule or a trigger each parameter needs a default, as in "
		  "param.size=number:10" },
	};

	for (size_t i = 0; i < ARRAY_SIZE(conflicts); i++)
		if (conflicts[i].applies)
			return conflicts[i].text;
	return NULL;
}

int job_spec_check(const struct model *m, const struct job_spec *spec, struct err *ret_err)
{
	struct calendar calendar = calendar_of(spec);
	const char *conflict = first_conflict(spec);
	struct job_threshold t = { .set = "" };

	if (conflict)
		return err_set(ret_err, -EINVAL, "%s", conflict);
	if ((*spec->watch || *spec->when) &&
	    job_threshold_parse(spec->watch, spec->when, &t, ret_err) < 0)
		return -EINVAL;
	if (calendar_parse_days(spec->days, &calendar.days, ret_err) < 0 ||
	    calendar_check(&calendar, 1, ret_err) < 0 || check_set(m, t.type, t.set, ret_err) < 0 ||
	    check_set(m, OBJECT_GUEST, spec->guests, ret_err) < 0 ||
	    check_set(m, OBJECT_NODE, *spec->node ? spec->node : spec->nodes, ret_err) < 0)
		return -EINVAL;
	return check_event(spec, ret_err);
}
