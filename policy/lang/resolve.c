/* SPDX-License-Identifier: Apache-2.0
 * What statements call by name: groups, windows, zones. They may stand in any order, so this comes after the grammar. */
#include "base/meant.h"
#include "policy/lang/parse.h"
#include "policy/text.h"
#include "policy/zone.h"

#include "base/map.h"

/* What a set comes to: groups in one another, and names and comparisons (counted no further than to what is too many). */
struct extent {
	uint32_t depth;
	size_t size;
};

/* What is known of a group by now. */
struct group {
	enum { GROUP_NEW, GROUP_OPEN, GROUP_KNOWN } state;	/* OPEN: it is being looked at */
	struct extent extent;		/* of KNOWN */
};

struct names {
	struct parse *p;
	struct map *groups, *windows;	/* name -> struct rule */
	struct map *zones;		/* name -> struct zone_said */
	struct group *known;		/* of each rule, in their order */
	uint32_t depth;			/* groups that are being looked at */
};

static struct extent look(struct names *n, struct set *s, bool guests);

static void error_at(struct parse *p, struct spot spot, uint32_t other_line, const char *text, const char *hint)
{
	problem_add(p->problems, SEVERITY_ERROR, spot, other_line, text, hint);
}

static struct set *members(const struct rule *group)
{
	return group->guests ? group->guests : group->nodes;
}

/* Each is gone into once, however often it is named; a circle is found by coming back to one that is still open. */
static struct extent look_into(struct names *n, const struct rule *group, struct spot spot)
{
	struct group *g = &n->known[group - n->p->rules->v.v];

	if (g->state == GROUP_OPEN)
		error_at(n->p, spot, group->line, SAY("group ", group->name, " is a part of itself"), NULL);
	else if (g->state == GROUP_NEW && n->depth == RULES_GROUPS_MAX)
		error_at(n->p, spot, 0, SAY("more than ", NUM(RULES_GROUPS_MAX), " groups in one another"), NULL);
	else if (g->state == GROUP_NEW) {
		g->state = GROUP_OPEN;
		n->depth++;
		g->extent = look(n, members(group), group->guests);
		g->extent.depth++;
		n->depth--;
		g->state = GROUP_KNOWN;
	}
	return g->extent;
}

/* A name is a group's if there is one, else a guest's or node's. */
static struct extent look_up(struct names *n, struct set *s, bool guests)
{
	const struct rule *group = map_get(n->groups, s->text);

	if (!group) {
		s->kind = SET_NAME;
		return (struct extent){ 0, 1 };
	}
	if (guests != !!group->guests)
		error_at(n->p, s->spot, group->line, SAY(s->text, " is a group of ", guests ? "nodes" : "guests"),
			 SAY("in double quotes it is a ", guests ? "guest" : "node"));
	s->a = members(group);
	return look_into(n, group, s->spot);
}

/* Lists are followed along @b. Recursion goes into brackets and groups only, and both have limits. */
static struct extent look(struct names *n, struct set *s, bool guests)
{
	struct extent all = { 0, 0 }, part;

	for (; s; s = s->b) {
		if (s->kind == SET_GROUP)
			part = look_up(n, s, guests);
		else
			part = s->a ? look(n, s->a, guests) : (struct extent){ 0, 1 };
		if (part.depth > all.depth)
			all.depth = part.depth;
		if (all.size <= RULES_SET_MAX)
			all.size += part.size;
	}
	return all;
}

static void judge(struct names *n, const struct rule *r, struct extent all)
{
	if (all.depth > RULES_GROUPS_MAX)
		error_at(n->p, (struct spot){ r->line, 0 }, 0, SAY("more than ", NUM(RULES_GROUPS_MAX), " groups in one another"), NULL);
	if (all.size > RULES_SET_MAX)
		error_at(n->p, (struct spot){ r->line, 0 }, 0,
			 SAY("with its groups this set has more than ", NUM(RULES_SET_MAX), " names and comparisons"), NULL);
}

static void define(struct parse *p, struct map *map, struct rule *r)
{
	const struct rule *before = map_get(map, r->name);

	if (before)
		error_at(p, (struct spot){ r->line, 0 }, before->line, SAY("there is a ", rule_kind_text(r->kind), " ", r->name, " already"),
			 NULL);
	else
		map_put(map, r->name, r);
}

static void define_zone(struct parse *p, struct map *map, struct zone_said *z)
{
	const struct zone_said *before = map_get(map, z->name);

	if (before && strcmp(before->tz, z->tz) != 0)
		error_at(p, z->spot, before->spot.line, SAY("zone ", z->name, " is something else already"), NULL);
	map_put(map, z->name, z);
}

static void look_for_window(struct names *n, const struct rule *drain)
{
	struct meant m = meant_begin(drain->name, strlen(drain->name));
	struct map_iter it = { 0 };
	const struct rule *window;

	if (map_get(n->windows, drain->name))
		return;
	while ((window = map_next(n->windows, &it)))
		meant_try(&m, window->name);
	error_at(n->p, (struct spot){ drain->line, 0 }, 0, SAY("there is no window ", drain->name),
		 m.best ? SAY("did you mean \"", m.best, "\"?") : "write: window NAME DAYS HH:MM-HH:MM tz \"ZONE\"");
}

/* A TZ text may stand in the place of a name, too. */
static void look_for_zone(struct names *n, struct rule *r)
{
	const struct zone_said *z = map_get(n->zones, r->window.tz_name);
	const char *tz = z ? z->tz : r->window.tz_name;
	struct zone parsed;

	if (zone_parse(tz, &parsed) == 0)
		(void)STRCPY(r->window.tz, tz);
	else if (!n->p->lacks_zones)
		error_at(n->p, (struct spot){ r->line, 0 }, 0, SAY("it is not said what zone ", tz, " is"), "write: zone \"NAME\" \"TZ\"");
}

static void resolve_rule(struct names *n, struct rule *r)
{
	if (r->kind == RULE_GROUP) {
		judge(n, r, look_into(n, r, members(r)->spot));
		return;
	}
	judge(n, r, look(n, r->guests, true));
	judge(n, r, look(n, r->after, true));
	judge(n, r, look(n, r->nodes, false));
	if (r->kind == RULE_DRAIN)
		look_for_window(n, r);
	if (r->kind == RULE_WINDOW)
		look_for_zone(n, r);
}

void resolve_names(struct parse *p)
{
	struct names n = { .p = p, .groups = map_new(NULL), .windows = map_new(NULL), .zones = map_new(NULL) };
	struct zone_said *z;
	struct rule *r;

	n.known = mem_alloc0(p->rules->v.n * sizeof(*n.known));
	vec_each (z, &p->zones)
		define_zone(p, n.zones, z);
	vec_each (r, &p->rules->v)
		if (r->kind == RULE_GROUP || r->kind == RULE_WINDOW)
			define(p, r->kind == RULE_GROUP ? n.groups : n.windows, r);
	vec_each (r, &p->rules->v)
		resolve_rule(&n, r);
	map_free(n.groups);
	map_free(n.windows);
	map_free(n.zones);
	mem_freep(&n.known);
}
