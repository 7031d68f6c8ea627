/* SPDX-License-Identifier: Apache-2.0
 * Losses for which rules reserve room. */
#include "policy/reserve.h"

#include "policy/capacity.h"
#include "policy/text.h"

#define NAMED_MAX 3 /* guests in a sentence */

static struct line names_of(const struct capacity_loss *l)
{
	struct buf names = { 0 };
	struct line line;

	for (size_t i = 0; i < l->down.n && i < NAMED_MAX; i++) {
		buf_str(&names, i ? ", " : "");
		buf_str(&names, l->down.v[i]->name);
	}
	if (l->down.n > NAMED_MAX)
		buf_str(&names, ", ...");
	line = line_join((const char *const[]){ buf_cstr(&names), NULL });
	buf_free(&names);
	return line;
}

static const char *kind_in_line(const struct rules *rules, uint32_t line)
{
	const struct rule *rule;

	vec_each(rule, &rules->v)
		if (rule->line == line)
			return rule_kind_text(rule->kind);
	return "a rule";
}

static void tell(const struct rules *rules, const struct rule *reserve, const struct capacity_loss *l, struct problems *out)
{
	const struct spot spot = { reserve->line, 0 };

	if (l->barred && !out->level4_words)
		problem_add(out, SEVERITY_ERROR, spot, 0,
			    SAY("line ", NUM(reserve->line), " reserves for the loss of ", l->text, ", but then \"", kind_in_line(rules, l->barred_line),
				"\" in line ", NUM(l->barred_line), " would keep ", l->barred->name, " from a node with room"),
			    "add a node, or change one of the two rules");
	else
		problem_add(out, SEVERITY_ERROR, spot, 0,
			    SAY("without ", l->text, " there would be no room for ", names_of(l).text, ", which line ", NUM(reserve->line), " reserves"),
			    "add a node, stop guests, or reserve less");
}

static int check(struct planner *p, const struct rules *rules, const struct rule *reserve, struct problems *out)
{
	struct capacity c = { 0 };
	int rc;

	capacity_check(p, reserve->topology, reserve->count, 1, &c);
	rc = c.fatal.n ? -ENOSPC : 0;
	if (rc < 0)
		tell(rules, reserve, &c.fatal.v[0], out);
	capacity_free(&c);
	return rc;
}

int reserve_check(struct planner *p, const struct rules *rules, struct problems *out)
{
	const struct rule *rule;
	int rc = 0;

	if (rules)
		vec_each(rule, &rules->v)
			if (rule->kind == RULE_RESERVE && rc == 0)
				rc = check(p, rules, rule, out);
	return rc;
}

int reserve_refuse(const struct problems *found, const char *order, const char *forced, struct err *ret_err)
{
	const struct problem *p = problems_error(found);

	if (found->level4_words)
		return err_set(ret_err, -ENOSPC, "%s: %s: --force %s all the same", order, p->text, forced);
	return err_set(ret_err, -ENOSPC, "%s: %s: %s; --force %s all the same", order, p->text, p->hint, forced);
}
