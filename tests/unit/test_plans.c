/* SPDX-License-Identifier: Apache-2.0
 * All cases of tests/plans: what `domus plan` tells of a small cluster and its rules; and that together they show all that tests/plans/cover
 * lists. `make golden` writes them anew: look at the difference. */
#include "canned.h"

#include "base/map.h"
#include "outline/outline.h"
#include "policy/lang/lang.h"

#include <dirent.h>
#include <stdio.h>
#include <unistd.h>

#define PLANS "tests/plans"

/*
 * A case is one file: what it shows, in one sentence; claims; parts, each behind a line with its name and a colon.
 *
 *	because web1: n2: forbidden (line 1)
 *
 * claims that a step of web1 has this text in its column WHY. That column stands in no expected output, since most of it is the load of
 * each node: worded anew it would change nearly all cases.
 */

/* ---- what is told in the folder where the case's parts are ---- */

/* A line of the part `plan`, as people would type it there. The rules are those in force, unless the line itself names them. */
static void run_line(const char *line, struct buf *all)
{
	_cleanup_(buf_free) struct buf full = { 0 };
	bool with_rules = access("rules", R_OK) == 0 && !strstr(line, " rules");

	buf_printf(&full, "%s --from cluster.json%s", line, with_rules ? " --rules rules" : "");
	canned_run(&(struct canned_run){ 0 }, buf_cstr(&full), all);
}

static char *run_lines(void)
{
	_cleanup_(mem_freep) char *text = kit_read("plan");
	char *rest = text, *line;
	struct buf all = { 0 };

	while ((line = strsep(&rest, "\n")))
		if (*line)
			run_line(line, &all);
	return buf_take(&all);
}

/* ---- cases ---- */

struct plan_case {
	const char *name;
	char *path;	/* of its file, from the root on */
	char *text;	/* all of that */
	const char *expected;	/* in @text, up to its end */
};

typedef void case_fn(const struct plan_case *c, void *ctx);

static int is_case(const struct dirent *entry)
{
	return entry->d_name[0] != '.' && strcmp(entry->d_name, "cover") != 0;
}

/* Where the part begins, behind the line with its name; NULL: there is none. */
static const char *find_part(const char *text, const char *name)
{
	_cleanup_(buf_free) struct buf line = { 0 };
	const char *at;

	buf_printf(&line, "\n\n%s:\n", name);
	at = strstr(text, buf_cstr(&line));
	return at ? at + line.len : NULL;
}

/* Into a file of its own, here. An empty line ends a part. */
static void write_part(const char *text, const char *name, const char *file)
{
	const char *from = find_part(text, name), *end = from ? strstr(from, "\n\n") : NULL;
	_cleanup_(buf_free) struct buf part = { 0 };

	if (!from)
		return;
	assert_non_null(end);
	buf_add(&part, from, (size_t)(end + 1 - from));
	kit_write(file, buf_cstr(&part));
}

/* The first line is one sentence for people, and an empty line follows. */
static bool begins_with_sentence(const char *text)
{
	size_t len = strcspn(text, "\n");

	return len > 2 && text[len - 1] == '.' && !strncmp(text + len, "\n\n", 2);
}

/* @fn is called in a new folder with the case's parts. */
static void with_parts(const struct plan_case *c, case_fn *fn, void *ctx)
{
	_cleanup_(mem_freep) char *home = getcwd(NULL, 0);
	char *dir = kit_mkdir();

	assert_int_equal(chdir(dir), 0);
	write_part(c->text, "rules", "rules");
	write_part(c->text, "cluster", "cluster.json");
	write_part(c->text, "plan", "plan");
	fn(c, ctx);
	assert_int_equal(chdir(home), 0);
	kit_rmdir(dir);
}

static void each_case(case_fn *fn, void *ctx)
{
	_cleanup_(mem_freep) char *home = getcwd(NULL, 0), *folder = kit_path(home, PLANS);
	struct dirent **entries;
	int n = scandir(PLANS, &entries, is_case, alphasort);

	assert_true(n > 0);
	for (int i = 0; i < n; i++) {
		struct plan_case c = { .name = entries[i]->d_name, .path = kit_path(folder, entries[i]->d_name) };

		c.text = kit_read(c.path);
		c.expected = find_part(c.text, "expected");
		if (!begins_with_sentence(c.text) || !c.expected)
			fail_msg("%s/%s: no sentence and an empty line at first, or no expected output at last", PLANS, c.name);
		with_parts(&c, fn, ctx);
		free(c.path);
		free(c.text);
		free(entries[i]);
	}
	free(entries);
}

/* ---- the column WHY ---- */

/* Where the columns begin in the lines of a table of steps; both 0 outside of one. */
struct columns {
	size_t what, why;
};

static void follow_columns(struct columns *c, const char *line)
{
	const char *what = strstr(line, " WHAT "), *why = strstr(line, " WHY");

	if (!*line)
		*c = (struct columns){ 0 };
	else if (!strncmp(line, "AFTER ", 6) && what && why)
		*c = (struct columns){ (size_t)(what + 1 - line), (size_t)(why + 1 - line) };
}

/* What is told, but for that column. */
static char *without_whys(const char *told)
{
	_cleanup_(mem_freep) char *text = mem_strdup(told);
	struct columns columns = { 0 };
	struct buf out = { 0 };
	char *rest = text, *line;

	while ((line = strsep(&rest, "\n"))) {
		size_t len = strlen(line);

		follow_columns(&columns, line);
		if (columns.why && len > columns.why)
			len = columns.why;
		while (columns.why && len && line[len - 1] == ' ')
			len--;
		buf_printf(&out, "%.*s%s", (int)len, line, rest ? "\n" : "");
	}
	return buf_take(&out);
}

/* @claim is "SUBJECT: TEXT". */
static bool is_told_why(const char *told, const char *claim)
{
	_cleanup_(mem_freep) char *text = mem_strdup(told);
	const char *reason = strstr(claim, ": ");
	size_t len = reason ? (size_t)(reason - claim) : 0;
	struct columns columns = { 0 };
	char *rest = text, *line;

	while (len && (line = strsep(&rest, "\n"))) {
		follow_columns(&columns, line);
		if (columns.why && strlen(line) > columns.why && !strncmp(line + columns.what, claim, len) &&
		    line[columns.what + len] == ' ' && strstr(line + columns.why, reason + 2))
			return true;
	}
	return false;
}

/* Lines between the sentence and the first part; any other than a claim is a mistake. */
static bool claims_hold(const struct plan_case *c, const char *told)
{
	_cleanup_(mem_freep) char *text = mem_strdup(strchr(c->text, '\n') + 2);
	static const char word[] = "because ";
	char *rest = text, *line;
	bool hold = true;

	while ((line = strsep(&rest, "\n")) && *line && line[strlen(line) - 1] != ':') {
		bool holds = !strncmp(line, word, strlen(word)) && is_told_why(told, line + strlen(word));

		if (!holds)
			print_error("%s/%s: no step has that reason: %s\n", PLANS, c->name, line);
		hold &= holds;
	}
	return hold;
}

static void rewrite(const struct plan_case *c, const char *expected)
{
	_cleanup_(buf_free) struct buf text = { 0 };

	buf_printf(&text, "%.*s%s", (int)(c->expected - c->text), c->text, expected);
	kit_write(c->path, buf_cstr(&text));
}

static void compare(const struct plan_case *c, void *ctx)
{
	_cleanup_(mem_freep) char *told = run_lines(), *shown = without_whys(told);
	bool same = !strcmp(c->expected, shown);
	int *failed = ctx;

	if (!same && getenv("DOMUS_GOLDEN_UPDATE")) {
		rewrite(c, shown);
		same = true;
	}
	if (!same)
		print_error("%s/%s: it tells\n%s", PLANS, c->name, shown);
	*failed += !claims_hold(c, told) || !same;
}

static void test_plans(void **state)
{
	int failed = 0;

	(void)state;
	each_case(compare, &failed);
	if (failed)
		fail_msg("%d plans are told differently (make golden writes them anew)", failed);
}

static void test_whys(void **state)
{
	static const char told[] = "$ domus\nAFTER  WHAT  WHERE  WHY\n0 ms   a     n1     it must\n1 s    ab    n2     it may\n\nthe WHY\n";
	_cleanup_(mem_freep) char *without = without_whys(told);

	(void)state;
	assert_string_equal(without, "$ domus\nAFTER  WHAT  WHERE\n0 ms   a     n1\n1 s    ab    n2\n\nthe WHY\n");
	assert_true(is_told_why(told, "a: must"));
	assert_true(is_told_why(told, "ab: may"));
	assert_false(is_told_why(told, "a: may"));
	assert_false(is_told_why(told, "a: n1"));
	assert_false(is_told_why(told, "must"));
}

/* ---- what is shown ---- */

/* Beside the kinds of rules there is room, of which there is too little. */
#define ROOM RULE_KIND_MAX

struct cover {
	struct map *shown;	/* names of things, each its own value */
	char *tried;		/* a folder of our own */
	int missing;
};

static void show(struct cover *c, const char *what, const char *a, const char *b)
{
	_cleanup_(buf_free) struct buf name = { 0 };

	buf_printf(&name, "%s %s%s%s", what, a, *b ? " " : "", b);
	if (!map_get(c->shown, buf_cstr(&name)))
		map_put(c->shown, buf_cstr(&name), c);
}

static const char *kind_name(int kind)
{
	return kind == ROOM ? "room" : rule_kind_text(kind);
}

/* Tells whether the same is told without that line. The cluster and the orders are in @c->tried already. */
static bool matters(struct cover *c, const char *rules, uint32_t line, const char *told)
{
	_cleanup_(mem_freep) char *home = getcwd(NULL, 0), *without = mem_strdup(rules), *other = NULL;
	char *at = without;

	while (--line)
		at = strchr(at, '\n') + 1;
	memset(at, ' ', strcspn(at, "\n"));
	assert_int_equal(chdir(c->tried), 0);
	kit_write("rules", without);
	other = run_lines();
	assert_int_equal(chdir(home), 0);
	return strcmp(other, told) != 0;
}

static void show_kinds(struct cover *c, const bool *kinds)
{
	for (int a = 0; a <= ROOM; a++) {
		if (!kinds[a])
			continue;
		show(c, "kind", kind_name(a), "");
		for (int b = 0; b <= ROOM; b++)
			if (kinds[b])
				show(c, "pair", kind_name(a), kind_name(b));
	}
}

static void copy_to(const char *dir, const char *name)
{
	_cleanup_(mem_freep) char *text = kit_read(name), *path = kit_path(dir, name);

	kit_write(path, text);
}

static void look_at_rules(struct cover *c, const char *told)
{
	_cleanup_(mem_freep) char *text = kit_read("rules");
	bool kinds[RULE_KIND_MAX + 1] = { [ROOM] = strstr(told, "no room") };
	struct problems problems = { 0 };
	struct rules *rules = NULL;
	const struct rule *r;

	assert_int_equal(rules_parse(text, strlen(text), &problems, &rules), 0);
	copy_to(c->tried, "cluster.json");
	copy_to(c->tried, "plan");
	vec_each(r, &rules->v)
		kinds[r->kind] = kinds[r->kind] || matters(c, text, r->line, told);
	show_kinds(c, kinds);
	problems_free(&problems);
	rules_free(rules);
}

/* Of "plan VERB WHOM ..." the verb, and with it the state of the guest, or those of the nodes and of the guests there. */
static void look_at_line(struct cover *c, const struct model *m, char *line)
{
	const char *noun = strsep(&line, " "), *verb = strsep(&line, " "), *whom = strsep(&line, " ");
	const struct guest *g = whom ? model_guest(m, whom) : NULL;
	const struct node *n = whom ? model_node_named(m, whom) : NULL;
	struct map_iter it = { 0 };

	if (strcmp(noun, "plan") != 0)
		return;
	show(c, "verb", verb, "");
	if (g)
		show(c, verb, guest_state_text(g->state), "guest");
	if (n)
		show(c, verb, node_state_text(n->state), "node");
	while (n && (g = map_next(m->guests, &it)))
		if (g->owner.node == n->id)
			show(c, verb, guest_state_text(g->state), "guest");
}

static void look(const struct plan_case *a_case, void *ctx)
{
	_cleanup_(mem_freep) char *told = run_lines(), *plan = kit_read("plan"), *outline = kit_read("cluster.json");
	_cleanup_(model_freep) struct model *m = NULL;
	char *rest = plan, *line;
	struct cover *c = ctx;

	(void)a_case;
	if (access("rules", R_OK) == 0)
		look_at_rules(c, told);
	assert_int_equal(outline_in(outline, strlen(outline), &m, NULL), 0);
	while ((line = strsep(&rest, "\n")))
		if (*line)
			look_at_line(c, m, line);
}

/* ---- what must be shown ---- */

static void want(struct cover *c, const char *what, const char *a, const char *b)
{
	_cleanup_(buf_free) struct buf name = { 0 };

	buf_printf(&name, "%s %s%s%s", what, a, *b ? " " : "", b);
	if (map_get(c->shown, buf_cstr(&name)))
		return;
	print_error("no plan shows: %s\n", buf_cstr(&name));
	c->missing++;
}

static void want_states(struct cover *c)
{
	static const enum guest_state down[] = { GUEST_STOPPED, GUEST_RECOVERING, GUEST_HELD };
	static const enum guest_state up[] = { GUEST_RUNNING, GUEST_PAUSED, GUEST_IO_ERROR };
	static const char *const of_guests[] = { "start", "migrate" }, *const of_nodes[] = { "drain", "fail" };

	for (size_t v = 0; v < 2; v++) {
		for (size_t i = 0; i < 3; i++) {
			want(c, of_guests[v], guest_state_text(down[i]), "guest");
			want(c, of_guests[v], guest_state_text(up[i]), "guest");
			want(c, of_nodes[v], guest_state_text(up[i]), "guest");
		}
		for (int s = 0; s < NODE_STATE_MAX; s++)
			want(c, of_nodes[v], node_state_text(s), "node");
	}
}

/* Of the file `cover`. */
static void want_line(struct cover *c, const char *line, bool *named, bool *unbuilt)
{
	char what[32] = "", a[32] = "", b[32] = "";
	int kind, other;

	if (sscanf(line, "%31s %31s %31s", what, a, b) < 2 || *what == '#')
		return;
	kind = strcmp(a, "room") ? rule_kind_parse(a) : ROOM;
	other = strcmp(b, "room") ? rule_kind_parse(b) : ROOM;
	if (kind < 0 || (!strcmp(what, "pair") && other < 0))
		fail_msg("%s/cover: no such rule: %s", PLANS, line);
	named[kind] = true;
	if (strcmp(what, "pair") != 0) {
		unbuilt[kind] = true;
		return;
	}
	named[other] = true;
	want(c, "pair", a, b);
}

static void want_kinds(struct cover *c)
{
	_cleanup_(mem_freep) char *text = kit_read(PLANS "/cover");
	bool named[RULE_KIND_MAX + 1] = { 0 }, unbuilt[RULE_KIND_MAX + 1] = { 0 };
	char *rest = text, *line;

	while ((line = strsep(&rest, "\n")))
		want_line(c, line, named, unbuilt);
	for (int k = 0; k < RULE_KIND_MAX; k++) {
		_cleanup_(buf_free) struct buf name = { 0 };

		buf_printf(&name, "kind %s", rule_kind_text(k));
		if (!named[k])
			fail_msg("%s/cover: what can get in the way of %s, or the other way round?", PLANS, rule_kind_text(k));
		if (unbuilt[k] && map_get(c->shown, buf_cstr(&name)))
			fail_msg("%s/cover: %s is built now: take its mark away", PLANS, rule_kind_text(k));
		if (!unbuilt[k])
			want(c, "kind", rule_kind_text(k), "");
	}
}

static void test_cover(void **state)
{
	struct cover c = { .shown = map_new(NULL), .tried = kit_mkdir() };

	(void)state;
	each_case(look, &c);
	want_kinds(&c);
	want_states(&c);
	for (const struct cli_verb *v = cli_plan_verbs; v->name; v++)
		want(&c, "verb", v->name, "");
	map_free(c.shown);
	kit_rmdir(c.tried);
	assert_int_equal(c.missing, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_plans), cmocka_unit_test(test_whys), cmocka_unit_test(test_cover) };

	setenv("TZ", "UTC", 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
