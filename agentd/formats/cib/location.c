/* SPDX-License-Identifier: Apache-2.0
 * Location constraints become prefer and forbid. */
#include "import_priv.h"

#include <regex.h>

/* regcomp writes counted repeats out, and a back reference can take exponential time. */
static bool is_cheap(const char *pattern)
{
	int64_t size = (int64_t)strlen(pattern);

	for (const char *p = pattern; *p && size < 4096; p++) {
		int64_t count = *p == '+' ? 2 : strchr("{,", *p) ? strtoll(p + 1, NULL, 10) : 0;

		if (count > 255 || (*p == '\\' && p[1] >= '1' && p[1] <= '9'))
			return false;
		size *= count > 1 ? count : 1;
	}
	return size < 4096;
}

/* Pacemaker tries a pattern on the outermost resources only. */
static void resolve_pattern(struct import *im, xmlNode *c, const char *pattern, units *out)
{
	bool inverted = *pattern == '!';
	regex_t regex;

	if (!is_cheap(pattern) || regcomp(&regex, pattern + inverted, REG_EXTENDED | REG_NOSUB)) {
		report_difference(im, c, "no rule: the pattern is invalid or too complex");
		return;
	}
	for (XML_EACH(e, xml_child(im->conf, "resources"), NULL))
		if (!xml_is(e, "template") && cib_spend(im, 1) &&
		    (regexec(&regex, xml_attr(e, "id"), 0, NULL, 0) == 0) != inverted)
			resources_resolve(im, c, xml_attr(e, "id"), out);
	regfree(&regex);
	report_difference(
		im, c, "the rules name the guests that fit the pattern now, and no later guests");
}

static bool is_for_promoted(struct import *im, xmlNode *c, const xmlNode *e)
{
	if (!value_in(xml_attr(e, "role"), "Promoted Master"))
		return false;
	report_difference(im, c, "no rule for the promoted role: guests have no roles");
	return true;
}

/* A wish names only the first guest of a group: Domus would add the weight for each guest. */
static void place(struct import *im, xmlNode *c, struct unit u, const char *nodes, int score)
{
	for (size_t i = 0; score >= 0 && i < u.n && cib_spend(im, strlen(nodes) / 64 + 1); i++) {
		struct buf *allowed = &im->guests.v[u.first + i].allowed;

		buf_printf(allowed, "%s%s", allowed->len ? " or " : "", nodes);
	}
	if (score == -SCORE_INFINITY) {
		report_rule(im, c, "forbid %s on node where %s", resources_names(im, u), nodes);
		return;
	}
	if (!score) {
		report_difference(im, c,
				  "the score 0 is no wish: it only opens nodes where "
				  "symmetric-cluster is false");
		return;
	}
	report_rule(im, c, "prefer \"%s\" on node where %s%s weight %d", im->guests.v[u.first].name,
		    score < 0 ? "not " : "", nodes, abs(score));
	if (score < 0)
		report_difference(im, c,
				  "the rule prefers all other nodes; Pacemaker never uses a node "
				  "whose sum is negative, but Domus may");
	else
		report_difference(im, c,
				  "a running guest returns to the preferred node only if you add a "
				  "failback rule");
}

/* @e is the constraint itself, or one of its rules. */
static void place_all(struct import *im, xmlNode *c, xmlNode *e, const units *all)
{
	const char *nodes;
	int score;

	if (is_for_promoted(im, c, c) || is_for_promoted(im, c, e))
		return;
	if (!value_score(xml_attr(e, "score"), &score)) {
		report_difference(im, c, "no rule: %s has no fixed score", xml_attr(e, "id"));
		return;
	}
	nodes = e == c ? condition_of_node(im, c, xml_attr(c, "node")) : condition_of(im, e);
	for (size_t i = 0; nodes && i < all->n && cib_spend(im, 1); i++)
		if (all->v[i].n)
			place(im, c, all->v[i], nodes, score);
}

void location_import(struct import *im, xmlNode *c)
{
	_cleanup_(units_free) units all = { 0 };

	rest_list_attributes(im, c, "rsc rsc-pattern node score role");
	if (*xml_attr(c, "rsc-pattern"))
		resolve_pattern(im, c, xml_attr(c, "rsc-pattern"), &all);
	else if (!xml_child(c, "resource_set"))
		resources_resolve(im, c, xml_attr(c, "rsc"), &all);
	for (XML_EACH(set, c, "resource_set")) {
		rest_list_attributes(im, cib_take(set), "role");
		for (XML_EACH(ref, set, "resource_ref"))
			if (!is_for_promoted(im, c, set))
				resources_resolve(im, c, xml_attr(ref, "id"), &all);
	}
	if (!xml_child(c, "rule"))
		place_all(im, c, c, &all);
	for (XML_EACH(rule, c, "rule"))
		place_all(im, c, cib_take(rule), &all);
}

void location_finish(struct import *im)
{
	xmlNode *symmetric = cib_property(im, "symmetric-cluster");

	if (value_bool(cib_value(symmetric), true))
		return;
	report_difference(im, symmetric,
			  "the rules keep these guests on the nodes that translated constraints "
			  "open; a later guest may run anywhere");
	for (size_t i = 0; i < im->guests.n; i++) {
		struct import_guest *g = &im->guests.v[i];

		if (g->allowed.len) {
			report_rule(im, symmetric, "forbid \"%s\" on node where not (%s)", g->name,
				    g->allowed.data);
			continue;
		}
		g->starts = false;
		report_difference(im, g->primitive,
				  "no translated constraint opens a node to the guest, so no "
				  "command starts it");
	}
}
