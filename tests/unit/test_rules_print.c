/* SPDX-License-Identifier: Apache-2.0
 * What is printed is read as the same rules again: for rules of all kinds, drawn at random. */
#include "kit/kit.h"
#include "crowd/asking.h"

#include "policy/lang/lang.h"

#include <string.h>

#define ROUNDS	     1000
#define GROUPS	     4		/* of each kind */
#define DEPTH	     4

static uint64_t seed = 1;

static uint32_t draw(uint32_t n)
{
	seed = seed * 6364136223846793005u + 1442695040888963407u;
	return (uint32_t)(seed >> 33) % n;
}

#define DRAW_OF(list) (list)[draw(ARRAY_SIZE(list))]

/* Names that look like something else, too. */
static const char *const names[] = { "web1", "web*", "?b", "**", "db-1.example", "on", "weight", "nodes", "10min", "42", "-5", "01",
				     "g1", "n1", "true", "a b", "K\xc3\xb6ln", "*", "_x", ".x", "a#b", "where", "mondays", "02:00-04:00" };
static const char *const fact_names[] = { "rack", "site", "name", "weight", "node-1", "in", "mem_pressure", "guests" };
static const char *const texts[] = { "", "r1", "true", "42", "a b", "K\xc3\xb6ln", "#", "{", "fast*", "back\\slash", "on" };

/* @groups: those that may be named, "g" for guests, "n" for nodes; the definitions come before. */
static struct set *draw_member(const struct rules *r, bool guests, uint32_t groups)
{
	struct set *s = mem_new(struct set);
	uint32_t which = draw(4);

	s->kind = which == 0 ? SET_ANY : which == 1 && groups ? SET_GROUP : SET_NAME;
	if (s->kind == SET_NAME)
		strcpy(s->text, DRAW_OF(names));
	if (s->kind != SET_GROUP)
		return s;
	which = draw(groups) + (guests ? 0 : GROUPS);
	strcpy(s->text, r->v.v[which].name);
	s->a = guests ? r->v.v[which].guests : r->v.v[which].nodes;
	return s;
}

static struct set *draw_fact(void)
{
	struct set *s = mem_new(struct set);

	s->kind = SET_FACT;
	strcpy(s->text, DRAW_OF(fact_names));
	s->op = (enum set_op)draw(SET_OP_MAX);
	if (s->op >= OP_HAS) {
		strcpy(s->value.text, DRAW_OF(texts));
	} else {
		s->value.type = s->op <= OP_NE ? (enum fact_type)draw(FACT_LIST) : FACT_INTEGER;
		if (s->value.type == FACT_TEXT)
			strcpy(s->value.text, DRAW_OF(texts));
		else
			s->value.number = s->value.type == FACT_BOOL ? draw(2) : (int64_t)draw(2000) - 1000;
	}
	return s;
}

static struct set *draw_set(const struct rules *r, bool guests, uint32_t groups, int depth)
{
	struct set *s;

	if (draw(DEPTH) >= (uint32_t)depth)
		return draw(2) ? draw_fact() : draw_member(r, guests, groups);
	s = mem_new(struct set);
	s->kind = (enum set_kind)(SET_AND + draw(3));
	s->a = draw_set(r, guests, groups, depth - 1);
	if (s->kind != SET_NOT)
		s->b = draw_set(r, guests, groups, depth - 1);
	return s;
}

static struct rule *add(struct rules *r, enum rule_kind kind, const char *name)
{
	struct rule *rule = vec_add(&r->v);

	rule->kind = kind;
	strcpy(rule->name, name);
	return rule;
}

static void draw_groups(struct rules *r)
{
	for (uint32_t i = 0; i < 2 * GROUPS; i++) {
		bool guests = i < GROUPS;
		struct set *s = draw_set(r, guests, i % GROUPS, 2);
		struct rule *g = add(r, RULE_GROUP, (const char *[]){ "g1", "g2", "web", "all-guests", "n1", "n2", "blades", "x.y" }[i]);

		*(guests ? &g->guests : &g->nodes) = s;
	}
}

static void draw_window(struct rules *r)
{
	static const char *const zones[][2] = { { "Europe/Berlin", "CET-1CEST,M3.5.0,M10.5.0/3" }, { "UTC0", "UTC0" }, { "Nowhere", "<+03>-3" } };
	struct rule *w = add(r, RULE_WINDOW, "patch");
	uint32_t zone = draw(3);

	w->window = (struct window){ .days = (uint8_t)(1 + draw(127)), .from_min = (uint16_t)draw(1440), .to_min = (uint16_t)draw(1440) };
	strcpy(w->window.tz_name, zones[zone][0]);
	strcpy(w->window.tz, zones[zone][1]);
}

static uint32_t count(void)
{
	return 1 + draw(1000000);
}

static int64_t seconds(void)
{
	static const int64_t units[] = { 1, 60, 3600, 86400 };

	return draw(366) * DRAW_OF(units);
}

static void draw_topology(struct rule *r)
{
	strcpy(r->topology, draw(2) ? "node" : DRAW_OF(fact_names));
}

static void draw_limits(struct rule *r)
{
	r->count = draw(2) * count();
	r->per_node = draw(2) * count();
	r->mib_per_s = r->count + r->per_node ? draw(2) * count() : count();
}

/* All that its kind has, and nothing else. */
static void fill(struct rule *r)
{
	enum rule_kind k = r->kind;

	if (k == RULE_APART || k == RULE_TOGETHER || k == RULE_RESERVE)
		draw_topology(r);
	if (k == RULE_APART || k == RULE_TOGETHER)
		r->weight = draw(2) * count();
	if (k == RULE_PREFER || k == RULE_STICK)
		r->weight = count();
	if (k == RULE_RESTART || k == RULE_RESERVE || k == RULE_BALANCE)
		r->count = count();
	if (k == RULE_RESTART || k == RULE_FAILBACK || k == RULE_BALANCE || k == RULE_EVACUATE)
		r->seconds = seconds();
	if (k == RULE_OVERCOMMIT || k == RULE_BALANCE)
		r->percent = count();
	if (k == RULE_OVERCOMMIT)
		strcpy(r->name, DRAW_OF(fact_names));
	if (k == RULE_PRIORITY)
		r->number = (int64_t)count() - 500000;
	if (k == RULE_MIGRATE)
		draw_limits(r);
	if (k == RULE_DRAIN)
		strcpy(r->name, "patch");
	if (k == RULE_ORDER)
		r->until = (enum rule_until)draw(RULE_UNTIL_MAX);
	if (k == RULE_RESTART)
		r->then = draw(2) ? THEN_RELOCATE : THEN_HOLD;
	if (k == RULE_SHUTDOWN)
		r->then = (enum rule_then)(THEN_MIGRATE + draw(3));
}

static void draw_rule(struct rules *r, enum rule_kind kind)
{
	bool guests = kind <= RULE_FAILBACK;
	bool nodes = kind == RULE_PREFER || kind == RULE_FORBID || kind == RULE_EVACUATE || kind == RULE_DRAIN || kind == RULE_SHUTDOWN ||
		     (kind == RULE_OVERCOMMIT && draw(2));
	struct rule *rule = add(r, kind, "");

	fill(rule);
	if (guests)
		rule->guests = draw_set(r, true, GROUPS, DEPTH);
	if (kind == RULE_ORDER)
		rule->after = draw_set(r, true, GROUPS, DEPTH);
	if (nodes)
		rule->nodes = draw_set(r, false, GROUPS, DEPTH);
}

static void assert_read_again(const struct rules *r)
{
	struct buf text = { 0 }, again = { 0 };
	struct problems problems = { 0 };
	struct rules *read = NULL;

	rules_print(r, &text);
	if (rules_parse(text.data, text.len, &problems, &read) < 0) {
		problems_print(&problems, "printed", text.data, text.len, &again);
		fail_msg("%s", buf_cstr(&again));
	}
	assert_int_equal(read->v.n, r->v.n);
	for (size_t i = 0; i < r->v.n; i++)
		if (!rule_equal(&read->v.v[i], &r->v.v[i]))
			fail_msg("line %zu is read as another rule:\n%s", i + 1, text.data);
	rules_print(read, &again);
	assert_string_equal(again.data, text.data);
	rules_free(read);
	problems_free(&problems);
	buf_free(&text);
	buf_free(&again);
}

static void test_read_again(void **state)
{
	(void)state;
	for (int i = 0; i < ROUNDS; i++) {
		struct rules *r = mem_new(struct rules);

		draw_groups(r);
		draw_window(r);
		for (enum rule_kind k = RULE_APART; k < RULE_KIND_MAX; k++)
			if (k != RULE_WINDOW)
				draw_rule(r, k);
		assert_read_again(r);
		rules_free(r);
	}
}

/* The shortest and plainest form there is. */
static void test_form(void **state)
{
	static const char *const forms[][2] = {
		{ "apart guests web* on node", "apart web*\n" },
		{ "apart where rack==r1", "" },
		{ "apart guests where (rack == r1)", "apart guests where rack == \"r1\"\n" },
		{ "apart guests where (in a or in b) and (c == 1)", "apart a b where c == 1\n" },
		{ "evacuate nodes * for 120s", "evacuate node * for 2min\n" },
		{ "evacuate node * for 0h", "evacuate node * for 0s\n" },
		{ "window w tuesday", "" },
		{ "window w tuesdays mondays wednesdays 2:00-24:00 tz \"UTC0\"", "window w mondays tuesdays wednesdays 02:00-00:00 tz \"UTC0\"\n" },
		{ "window w weekdays sundays saturdays 00:00 - 1:30 tz \"UTC0\"", "window w daily 00:00-01:30 tz \"UTC0\"\n" },
		{ "migrate at most 5MiB/s,1 per node", "migrate at most 1 per node, 5 MiB/s\n" },
		{ "", "" },
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(forms); i++) {
		struct problems problems = { 0 };
		struct rules *r = NULL;
		struct buf out = { 0 };

		if (rules_parse(forms[i][0], strlen(forms[i][0]), &problems, &r) == 0)
			rules_print(r, &out);
		assert_string_equal(buf_cstr(&out), forms[i][1]);
		rules_free(r);
		problems_free(&problems);
		buf_free(&out);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_read_again), cmocka_unit_test(test_form) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
