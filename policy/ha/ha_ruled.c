/* SPDX-License-Identifier: Apache-2.0
 * Nodes that rules put out of use: drained in a window, or evacuated while they are in a set. It is the same drain as a person's. */
#include "ha_priv.h"

#include "policy/text.h"
#include "policy/window.h"

#include <string.h>

/* What the rules say of a node now. */
struct say {
	const struct rule *rule;	/* that puts it out; NULL: none does */
	int64_t seconds;		/* for so long it has to be so, or not so any more */
};

/* True while the window is open. The next round begins when it opens or closes, at the latest. */
static bool watch_window(struct ha_round *r, const char *name)
{
	const struct window *w = rules_window(r->m->rules, name);

	if (!w)
		return false;
	ha_look_again_at(r, window_change(w, r->now));
	return window_open(w, r->now);
}

/*
 * The first rule that puts it out holds. To come back takes the longest patience of all evacuations: whatever put it out may be on the
 * edge.
 */
static struct say ask_rules(struct ha_round *r, const struct node *n)
{
	struct say say = { 0 };
	const struct rule *const *rule;

	vec_each(rule, &r->node_rules) {
		if (set_holds((*rule)->nodes, n) && ((*rule)->kind == RULE_EVACUATE || watch_window(r, (*rule)->name)))
			return (struct say){ *rule, (*rule)->seconds };
		if ((*rule)->kind == RULE_EVACUATE && (*rule)->seconds > say.seconds)
			say.seconds = (*rule)->seconds;
	}
	return say;
}

struct notice ha_why_drained(struct ha_round *r, const struct node *n)
{
	struct say say = n->ruled && !n->drain ? ask_rules(r, n) : (struct say){ 0 };

	if (!say.rule)
		return NOTICE(CAUSE_NODE_DRAINED, n->name, "");
	return NOTICE_OF(say.rule->kind == RULE_DRAIN ? EVENT_CAUSE_NODE_DRAINED
						      : EVENT_CAUSE_NODE_EVACUATED,
			 n->name, NUM(say.rule->line));
}

static void put(struct ha_round *r, const struct node *n, const struct rule *rule)
{
	enum event_kind kind = rule && rule->kind == RULE_DRAIN ? EVENT_NODE_DRAINED_BY_RULE
								: EVENT_NODE_EVACUATED_BY_RULE;

	ha_order_node(r, CMD_NODE_RULED, n,
		      rule ? NOTICE_OF(kind, NUM(rule->line)) : NOTICE(NODE_ACTIVATED_BY_RULE))
		->ok = rule != NULL;
}

/*
 * What the rules say has to stand for a while before it counts. So it is noted when it begins, and taken back if it does not last. Says whether
 * the node changes now.
 */
static bool follow(struct ha_round *r, const struct node *n)
{
	struct say say = ask_rules(r, n);
	bool differs = (say.rule != NULL) != n->ruled;

	if (differs && (!say.seconds || (n->doubt_us && ha_wait_until(r, n->doubt_us + say.seconds * US_PER_S)))) {
		put(r, n, say.rule);
		return true;
	}
	if (differs != (n->doubt_us != 0))
		ha_order_node(r, CMD_NODE_DOUBT, n,
			      NOTICE(TEXT, differs ? "the rules say something else of it now"
						   : "the rules say the same of it again"))
			->ok = differs;
	return false;
}

bool ha_nodes_follow_rules(struct ha_round *r)
{
	struct map_iter it = { 0 };
	const struct node *n;
	bool any = false;

	while (!r->m->disarmed.index && (n = map_next(r->m->nodes, &it)))
		if (node_takes_orders(n) && !ha_fenced_now(r, n->id))
			any |= follow(r, n);
	return any;
}
