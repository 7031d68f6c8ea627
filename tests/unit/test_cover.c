/* SPDX-License-Identifier: Apache-2.0
 * The cases of tests/sim/cases show all that tests/sim/cover lists, and each row of the state tables. A case claims what it
 * shows; of a row of the guests' or the nodes' table that is looked at in its story too. What a case says never to happen is
 * told in the story of another one: so that claim could fail. */
#include "kit/kit.h"

#include "base/map.h"
#include "explore/case.h"
#include "policy/apply/guest_states.h"
#include "policy/apply/node_states.h"

#include <ctype.h>
#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define CASES "tests/sim/cases"
#define COVER "tests/sim/cover"

enum mark { MUST_BE, NOT_BUILT, ELSEWHERE };

/* One thing that is to be shown. */
struct thing {
	char name[160];
	enum mark mark;
	size_t cases;
};

struct cover {
	struct map *things;	/* "KIND NAME" -> struct thing, owned */
	size_t kinds[TROUBLE_KIND_MAX];	/* in how many scripts */
	struct buf stories;	/* of all cases, with '#' in place of each number */
	size_t complaints;
};

static void complain(struct cover *c, const char *what, const char *about)
{
	print_error("%s: %s\n", about, what);
	c->complaints++;
}

static void add(struct cover *c, const char *name, enum mark mark)
{
	struct thing *t;

	if (map_get(c->things, name))
		return;
	t = mem_new(struct thing);
	STRCPY(t->name, name);
	t->mark = mark;
	map_put(c->things, t->name, t);
}

/* ---- what there is to be shown ---- */

static void add_line(struct cover *c, const char *line)
{
	char first[64], kind[64], name[64], path[128], both[160];
	enum mark mark;
	int n = sscanf(line, "%63s %63s %63s %127s", first, kind, name, path);

	if (n < 2 || *first == '#')
		return;
	mark = !strcmp(first, "not-built") ? NOT_BUILT : !strcmp(first, "elsewhere") ? ELSEWHERE : MUST_BE;
	if (mark == MUST_BE)
		snprintf(both, sizeof(both), "%s %s", first, kind);
	else
		snprintf(both, sizeof(both), "%s %s", kind, name);
	if (map_get(c->things, both))
		complain(c, "stands there twice", both);
	if (mark == ELSEWHERE && (n < 4 || access(path, R_OK)))
		complain(c, "there is no such test", line);
	add(c, both, mark);
}

static void add_list(struct cover *c)
{
	_cleanup_(mem_freep) char *text = kit_read(COVER);
	char *rest = text;

	for (char *line = strsep(&rest, "\n"); line; line = strsep(&rest, "\n"))
		add_line(c, line);
}

static void add_row(struct cover *c, const char *table, const char *a, const char *b)
{
	char name[128];

	snprintf(name, sizeof(name), "%s %s%s%s", table, a, b ? "/" : "", b ? b : "");
	add(c, name, MUST_BE);
}

static void add_tables(struct cover *c)
{
	for (size_t i = 0; i < guest_rows_n; i++)
		add_row(c, "guest", guest_state_text(guest_rows[i].state), guest_event_text(guest_rows[i].event));
	for (int s = 0; s < NODE_STATE_MAX; s++)
		for (int e = 0; e < NODE_EVENT_MAX; e++)
			add_row(c, "node", node_state_text(s), node_event_text(e));
	for (int k = 0; k < OP_KIND_MAX; k++) {
		add_row(c, "operation", op_kind_text(k), "done");
		add_row(c, "operation", op_kind_text(k), "failed");
	}
	for (int p = 0; p < SIM_POINT_MAX; p++)
		add_row(c, "host", sim_point_text(p), NULL);
	for (int o = 0; o < STORAGE_OP_MAX; o++)
		add_row(c, "storage", storage_op_text((enum storage_op)o), NULL);
	for (int f = 0; f < WORLD_FENCE_FATE_MAX; f++)
		add_row(c, "fence", world_fence_fate_text(f), NULL);
}

/* ---- what a case shows ---- */

/* "   12.3 s g1: running on n2": the number of the guest ('g') or node ('n') that is something then, and what; 0: no such line. */
static int state_of(const char *line, char letter, int (*parse)(const char *), int *ret)
{
	char subject[16], word[32];

	if (sscanf(line, " %*[0-9.] s %15[a-z0-9]: %31[a-z-]", subject, word) != 2 || *subject != letter)
		return 0;
	*ret = parse(word);
	return *ret < 0 ? 0 : atoi(subject + 1) % 100;
}

static int parse_guest(const char *word)
{
	return guest_state_parse(word);
}

static int parse_node(const char *word)
{
	return node_state_parse(word);
}

/* Whether one of them goes from @from to @to; below 0: to anything else. All are 0 before they are heard of. */
static bool story_goes(const char *story, char letter, int from, int to)
{
	int (*parse)(const char *) = letter == 'g' ? parse_guest : parse_node;
	int was[100] = { 0 };

	for (; *story; story += strcspn(story, "\n") + 1) {
		int now, n = state_of(story, letter, parse, &now);

		if (!n)
			continue;
		if (was[n] == from && now != from && (now == to || to < 0))
			return true;
		was[n] = now;
	}
	return false;
}

/* A row that leads to where it was says nothing by itself. */
static bool is_row_shown(const char *story, char letter, int from, int to)
{
	return from == to || story_goes(story, letter, from, to);
}

static bool is_shown(const char *claim, const char *story)
{
	char table[16], from[32], event[32];
	const struct guest_row *row;
	int state, ev;

	if (sscanf(claim, "%15s %31[^/]/%31s", table, from, event) != 3)
		return true;
	if (!strcmp(table, "guest")) {
		row = guest_row(guest_state_parse(from), guest_event_parse(event));
		return row && is_row_shown(story, 'g', (int)row->state, (int)row->next);
	}
	state = parse_node(from);
	ev = node_event_parse(event);
	return strcmp(table, "node") || (state >= 0 && ev >= 0 && is_row_shown(story, 'n', state, (int)node_next[state][ev]));
}

static void count_claims(struct cover *c, const struct case_file *file, const char *name)
{
	const struct must_line *line;

	vec_each(line, &file->must.lines) {
		struct thing *t = line->kind == MUST_COVERS ? map_get(c->things, line->text) : NULL;

		if (line->kind != MUST_COVERS)
			continue;
		if (!t)
			complain(c, line->text, "a case covers what there is not");
		else if (!is_shown(line->text, file->story))
			complain(c, line->text, name);
		else
			t->cases++;
	}
}

/* "g12: lost" becomes "g#: lost". */
static void add_without_numbers(struct buf *out, const char *text)
{
	for (; *text; text++)
		if (!isdigit((unsigned char)*text))
			buf_char(out, *text);
		else if (!isdigit((unsigned char)text[1]))
			buf_char(out, '#');
}

static void look_at_case(struct cover *c, const char *name)
{
	_cleanup_(mem_freep) char *path = kit_path(CASES, name);
	struct err err = { 0 };
	struct case_file file;
	const struct trouble *t;

	if (case_read(path, &file, &err) < 0) {
		complain(c, err.text, name);
		return;
	}
	count_claims(c, &file, name);
	vec_each(t, &file.script.troubles)
		c->kinds[t->kind]++;
	add_without_numbers(&c->stories, file.story);
	case_free(&file);
}

typedef void case_fn(struct cover *c, const char *name);

static void each_case(struct cover *c, case_fn *fn)
{
	DIR *dir = opendir(CASES);
	struct dirent *entry;

	assert_non_null(dir);
	while ((entry = readdir(dir)))
		if (entry->d_name[0] != '.')
			fn(c, entry->d_name);
	closedir(dir);
}

/* True when some case tells what @claim says, of whatever guest or node. */
static bool could_fail(const struct cover *c, const char *claim)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	struct err err = { 0 };
	struct must must;
	int rc;

	buf_str(&text, "then ");
	add_without_numbers(&text, claim);
	assert_int_equal(must_parse(buf_cstr(&text), &must, &err), 0);
	rc = must_check(&must, buf_cstr(&c->stories), &err);
	must_free(&must);
	return rc == 0;
}

static void look_at_nevers(struct cover *c, const char *name)
{
	_cleanup_(mem_freep) char *path = kit_path(CASES, name);
	const struct must_line *line;
	struct err err = { 0 };
	struct case_file file;

	if (case_read(path, &file, &err) < 0)
		return;	/* look_at_case has complained */
	vec_each(line, &file.must.lines)
		if (line->kind == MUST_NEVER && !could_fail(c, line->text))
			complain(c, line->text, "no story has what a case says never to happen");
	case_free(&file);
}

/* For those who draw: a case says which of the two it means. */
static bool is_toggle(enum trouble_kind kind)
{
	return kind == TROUBLE_POWER || kind == TROUBLE_AGENT || kind == TROUBLE_STAND;
}

static void judge(struct cover *c)
{
	struct map_iter it = { 0 };
	const struct thing *t;

	while ((t = map_next(c->things, &it))) {
		if (t->mark == MUST_BE && !t->cases)
			complain(c, "no case covers it", t->name);
		else if (t->mark == NOT_BUILT && t->cases)
			complain(c, "is built now: take its mark away", t->name);
	}
	for (int k = 0; k < TROUBLE_KIND_MAX; k++)
		if (!c->kinds[k] && !is_toggle(k))
			complain(c, "no case has this trouble", trouble_kind_text(k));
}

static void test_cover(void **state)
{
	struct cover c = { .things = map_new(free) };

	(void)state;
	add_list(&c);
	add_tables(&c);
	each_case(&c, look_at_case);
	each_case(&c, look_at_nevers);
	judge(&c);
	map_free(c.things);
	buf_free(&c.stories);
	assert_int_equal(c.complaints, 0);
}

/* ---- a claim that does not hold is told ---- */

static int check(const char *text, const char *story)
{
	struct err err = { 0 };
	struct must must;
	int rc = must_parse(text, &must, &err);

	if (rc == 0) {
		rc = must_check(&must, story, &err);
		must_free(&must);
	}
	return rc;
}

static void test_must(void **state)
{
	static const char story[] = "1.0 s n1: lost\n1.0 s g1: lost on n1\n2.0 s \"g1: running: by chance\"\n2.0 s g1: running on n2\n";

	(void)state;
	assert_int_equal(check("covers rule L1\nthen n1: lost\nthen g1: running\nnever n3\n", story), 0);
	assert_int_equal(check("then g1: running\nthen g1: lost\n", story), -ENOMSG);
	assert_int_equal(check("then n1: lost\nthen n1: lost\n", story), -ENOMSG);
	assert_int_equal(check("then n2: lost\n", story), -ENOMSG);
	assert_int_equal(check("then n1: lost\nnever g1: running\n", story), -ENOMSG);
	assert_int_equal(check("covers rule L1\n", story), -EINVAL);
	assert_int_equal(check("thenn1: lost\n", story), -EINVAL);
	assert_int_equal(check("then \n", story), -EINVAL);
}

/* A claim in quotes is about sentences only, and another one never is. */
static void test_sentences(void **state)
{
	static const char story[] = "1.0 s n1: lost\n2.0 s \"g1: running: by chance\"\n3.0 s \"g2: waits\"\n";
	struct buf kept = { 0 };
	struct err err = { 0 };
	struct must must;

	(void)state;
	assert_int_equal(check("then \"by chance\"\n", story), 0);
	assert_int_equal(check("then by chance\n", story), -ENOMSG);
	assert_int_equal(check("then \"n1: lost\"\n", story), -ENOMSG);
	assert_int_equal(check("then n1: lost\nnever \"waits\"\n", story), -ENOMSG);
	assert_int_equal(must_parse("then \"by chance\"\n", &must, &err), 0);
	must_keep(&must, story, &kept);
	assert_string_equal(buf_cstr(&kept), "1.0 s n1: lost\n2.0 s \"g1: running: by chance\"\n");
	must_free(&must);
	buf_free(&kept);
}

/* A story that does not show a row is told from one that does. */
static void test_rows(void **state)
{
	static const char story[] = "   1.0 s g1: running on n1\n   2.0 s n1: lost\n   2.0 s g1: lost on n1, was running\n"
				    "   2.0 s g2: starting on n2\n   3.0 s g1: recovering\n";

	(void)state;
	assert_true(is_shown("guest running/owner-lost", story));
	assert_true(is_shown("guest lost/again", story));
	assert_true(is_shown("guest stopped/granted", story));
	assert_false(is_shown("guest lost/owner-back", "   1.0 s g1: lost on n1, was running\n"));
	assert_false(is_shown("guest running/again", story));
	assert_false(is_shown("guest starting/owner-lost", story));
	assert_true(is_shown("node online/gone", story));
	assert_false(is_shown("node lost/here", story));
	assert_false(is_shown("node online/agent-gone", story));
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_cover), cmocka_unit_test(test_must), cmocka_unit_test(test_sentences),
					   cmocka_unit_test(test_rows) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
