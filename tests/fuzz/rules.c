/* SPDX-License-Identifier: Apache-2.0
 * Fuzzing the policy language. */
#include "fuzz/fuzz.h"
#include "crowd/asking.h"

#include "policy/lang/lang.h"
#include "policy/window.h"

#include <stdlib.h>
#include <string.h>

static void must(bool right)
{
	if (!right)
		abort();
}

/* A cluster in which some of the names and facts of the corpus are found. */
static void check(const struct rules *rules, struct problems *out)
{
	struct fact some[] = { { "memory", FACT_INTEGER, 4096, "" }, { "rack", FACT_TEXT, 0, "r1" }, { "disks", FACT_LIST, 0, "ssd,hdd" } };
	facts known = { some, ARRAY_SIZE(some), ARRAY_SIZE(some) };
	struct subject guest_list[] = { { "web1", &known }, { "web2", &known }, { "db1", NULL }, { "app1", &known } };
	struct subject node_list[] = { { "n1", &known }, { "n2", &known }, { "n3", NULL } };

	rules_check(rules, &(subjects){ guest_list, ARRAY_SIZE(guest_list), 0 }, &(subjects){ node_list, ARRAY_SIZE(node_list), 0 }, out);
}

static void read_again(const struct rules *rules)
{
	struct problems problems = { 0 };
	struct buf text = { 0 }, again = { 0 };
	struct rules *read = NULL;

	rules_print(rules, &text);
	must(rules_parse(buf_cstr(&text), text.len, &problems, &read) == 0);
	must(read->v.n == rules->v.n);
	for (size_t i = 0; i < rules->v.n; i++)
		must(rule_equal(&read->v.v[i], &rules->v.v[i]));
	rules_print(read, &again);
	must(strcmp(buf_cstr(&again), buf_cstr(&text)) == 0);
	rules_free(read);
	problems_free(&problems);
	buf_free(&text);
	buf_free(&again);
}

static void follow_windows(const struct rules *rules)
{
	int64_t us = INT64_C(1797465600) * 1000000;	/* 17 december 2026 */
	const struct rule *r;

	vec_each (r, &rules->v) {
		int64_t next = r->kind == RULE_WINDOW ? window_change(&r->window, us) : WINDOW_NEVER;

		must(next > us);
		must(next == WINDOW_NEVER || window_open(&r->window, next) != window_open(&r->window, us));
	}
}

void fuzz_rules(const char *text, size_t len)
{
	struct problems problems = { 0 };
	struct rules *rules = NULL;
	struct buf out = { 0 };

	if (rules_parse(text, len, &problems, &rules) == 0) {
		must(problems.errors == 0);
		read_again(rules);
		follow_windows(rules);
		check(rules, &problems);
	} else {
		must(problems.errors > 0 && !rules);
	}
	problems_print(&problems, "fuzz", text, len, &out);
	rules_free(rules);
	problems_free(&problems);
	buf_free(&out);
}
