/* SPDX-License-Identifier: Apache-2.0
 * Colocations and orders, plain or of resource sets, become together, apart and order. */
#include "import_priv.h"

struct relation {
	struct import *im;
	xmlNode *constraint;
	bool orders;
	int score; /* SCORE_INFINITY for a mandatory order */
};

void relation_order(struct import *im, xmlNode *e, struct unit first, struct unit then)
{
	report_rule(im, e, "order %s started then %s", resources_names(im, first),
		    resources_names(im, then));
	report_difference(im, e,
			  "Domus orders starts and stops, but does not restart the later guest "
			  "with the earlier one, nor wait for a guest that is not to run");
}

/* The first guest stands for its group: `apart` of all members would tear the group up. */
void relation_colocate(struct import *im, xmlNode *e, struct unit a, struct unit b, int score)
{
	const char *fact = xml_attr(e, "node-attribute"), *place = "", *weight = "";

	if (*fact && strcmp(fact, "#uname")) {
		if (!nodes_have_fact(im, fact)) {
			report_difference(im, e, "no rule: no node gets a fact %s", fact);
			return;
		}
		place = report_text(im, " on \"%s\"", fact);
		report_difference(im, e, "in Domus a node without %s is a place of its own", fact);
	}
	if (abs(score) < SCORE_INFINITY)
		weight = report_text(im, " weight %d", abs(score));
	report_rule(im, e, "%s \"%s\" \"%s\"%s%s", score < 0 ? "apart" : "together",
		    im->guests.v[a.first].name, im->guests.v[b.first].name, place, weight);
	report_difference(im, e, "the rule binds both guests alike: %s",
			  score < 0 ? "if only one place is left, either guest may get it"
				    : "each guest may run while the other is stopped");
}

static void tie(const struct relation *r, struct unit a, struct unit b)
{
	if (!a.n || !b.n || !r->score || a.first == b.first)
		return;
	if (r->orders)
		relation_order(r->im, r->constraint, a, b);
	else
		relation_colocate(r->im, r->constraint, a, b, r->score);
}

static void tie_all(const struct relation *r, const units *a, const units *b)
{
	for (size_t i = 0; i < a->n; i++)
		for (size_t k = 0; k < b->n && cib_spend(r->im, 1); k++)
			tie(r, a->v[i], b->v[k]);
}

/* Members are tied to their neighbours; under a negative score each member avoids all others. */
static void tie_within(struct relation r, const xmlNode *set, const units *members)
{
	if (!r.orders)
		value_score(xml_attr(set, "score"), &r.score);
	for (size_t i = 1; i < members->n; i++)
		for (size_t k = i; k-- > 0 && cib_spend(r.im, 1);) {
			/* A mandatory chain holds across a member that is no guest. */
			bool bridges = r.score == SCORE_INFINITY && !members->v[k].n;

			tie(&r, members->v[k], members->v[i]);
			if (r.score >= 0 && !bridges)
				break;
		}
}

/* The members by which a set is tied to its neighbour. The result borrows from @members. */
static units end_of(const struct relation *r, const xmlNode *set, units members, bool last)
{
	if (!value_bool(xml_attr(set, "sequential"), true) || !members.n)
		return members;
	while (r->score == SCORE_INFINITY && !*xml_attr(set, "score") && members.n > 1 &&
	       !members.v[last ? members.n - 1 : 0].n) {
		members.v += !last;
		members.n--;
	}
	return (units){ .v = members.v + (last ? members.n - 1 : 0), .n = 1 };
}

/* An order ties a set's last member to the next set's first; a colocation does the opposite. */
static void tie_sets(const struct relation *r)
{
	_cleanup_(units_free) units before = { 0 };
	units from = { 0 };

	for (XML_EACH(set, r->constraint, "resource_set")) {
		units members = { 0 }, to;

		rest_list_attributes(r->im, cib_take(set),
				     "sequential require-all action role score kind");
		for (XML_EACH(ref, set, "resource_ref"))
			resources_resolve(r->im, r->constraint, xml_attr(ref, "id"), &members);
		if (value_bool(xml_attr(set, "sequential"), true))
			tie_within(*r, set, &members);
		to = end_of(r, set, members, !r->orders);
		tie_all(r, &from, &to);
		vec_free(&before);
		before = members;
		from = end_of(r, set, before, r->orders);
	}
}

static bool differs(const xmlNode *e, const char *attribute, const char *usual)
{
	return *xml_attr(e, attribute) && !value_in(xml_attr(e, attribute), usual);
}

/* @e is the constraint or one of its sets. */
static const char *why_no_rule(const struct relation *r, const xmlNode *e)
{
	int score = SCORE_INFINITY;

	if (*xml_attr(e, "score") && !value_score(xml_attr(e, "score"), &score))
		return "the score is no number";
	if (differs(e, "role", "Started") || differs(e, "rsc-role", "Started") ||
	    differs(e, "with-rsc-role", "Started"))
		return "guests have no roles";
	if (!r->orders)
		return NULL;
	if (differs(e, "kind", "Mandatory") || (!*xml_attr(e, "kind") && score <= 0))
		return "the order is not mandatory, and an order of Domus always makes the later "
		       "guest wait";
	if (differs(e, "action", "start") || differs(e, "first-action", "start") ||
	    differs(e, "then-action", "start"))
		return "only an order of two starts has an equivalent";
	return value_bool(xml_attr(e, "require-all"), true)
		       ? NULL
		       : "Domus waits for all earlier guests, not for one of them";
}

void relation_import(struct import *im, xmlNode *c)
{
	struct relation r = { im, c, xml_is(c, "rsc_order"), 0 };
	_cleanup_(units_free) units a = { 0 }, b = { 0 };
	const char *why = why_no_rule(&r, c);

	for (XML_EACH(set, c, "resource_set"))
		why = why ? why : why_no_rule(&r, set);
	if (why) {
		report_difference(im, cib_take(c), "no rule: %s", why);
		return;
	}
	value_score(r.orders ? "INFINITY" : xml_attr(c, "score"), &r.score);
	rest_list_attributes(im, c,
			     "score rsc with-rsc rsc-role with-rsc-role node-attribute first then "
			     "first-action then-action kind symmetrical require-all");
	if (!value_bool(xml_attr(c, "symmetrical"), true))
		report_difference(im, c,
				  "Domus stops the guests in the opposite order, although "
				  "symmetrical is false");
	if (xml_child(c, "resource_set")) {
		tie_sets(&r);
		return;
	}
	resources_resolve(im, c, xml_attr(c, r.orders ? "first" : "rsc"), &a);
	resources_resolve(im, c, xml_attr(c, r.orders ? "then" : "with-rsc"), &b);
	tie_all(&r, &a, &b);
}
