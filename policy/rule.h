/* SPDX-License-Identifier: Apache-2.0
 * Rules as values: what people have written in the policy language (policy/lang, domus-rules(5)), checked and ready to be
 * followed. Pure: the same text gives the same rules on every machine. */
#ifndef DOMUS_POLICY_RULE_H
#define DOMUS_POLICY_RULE_H

#include "policy/fact.h"

#include <stddef.h>

#define RULE_NAME_MAX 64
#define RULE_TEXT_MAX 128

/* Where something stands in the policy's text: counted from 1, columns in characters. 0: nowhere. */
struct spot {
	uint32_t line, column;
};

/*
 * Which guests, or which nodes: an expression over names, groups and facts. Leaves: ANY; NAME, where @text is a glob ('*' any
 * run of characters, '?' one); GROUP, where @text names one that the policy defines and @a is its definition (not owned);
 * FACT, which compares the fact @text with @value by @op, and is false when there is none of that name, or of another type.
 */
enum set_kind { SET_ANY, SET_NAME, SET_GROUP, SET_FACT, SET_AND, SET_OR, SET_NOT, SET_KIND_MAX };
enum set_op { OP_EQ, OP_NE, OP_LT, OP_LE, OP_GT, OP_GE, OP_HAS, OP_LIKE, SET_OP_MAX };
struct set {
	enum set_kind kind;
	enum set_op op;
	char text[RULE_NAME_MAX];
	struct fact value;		/* without a name */
	struct spot spot;
	/*
	 * Of AND and OR both, of NOT @a. Owned. A long list hangs on @b (a or (b or (c or d))), so that who follows @b in a loop
	 * needs no depth for it.
	 */
	struct set *a, *b;
};
void set_free(struct set *s);	/* accepts NULL */

/* Who is asked about: a node or a guest. Besides @facts (NULL: none) each has the fact `name`, a text. */
struct subject {
	const char *name;
	const facts *facts;
};
bool set_has(const struct set *s, const struct subject *who);
/* The same of a node's or a guest's record. A self-test's guest is in no set. */
#define set_holds(set, record) \
	(_Generic(*(record), struct guest: !((const struct guest *)(record))->is_probe, default: true) && \
	 set_has(set, &(struct subject){ (record)->name, &(record)->facts }))
/*
 * If all members' names begin with the same text, that text: so that an index need not ask everybody. "" when that is not so, or
 * not known.
 */
void set_prefix(const struct set *s, char ret[static RULE_NAME_MAX]);

/*
 * Guests and nodes come and go, so two rules of a kind may come to say different things of one: then the one that stands first holds
 * (rules_check tells of it). Weights add up. A place is a node, or all nodes of which the fact @topology has the same value; a
 * node without that fact is a place of its own.
 */
enum rule_kind {
	RULE_GROUP,	 /* @name; @guests or @nodes */
	RULE_APART,	 /* no two of @guests in one place (@topology); @weight 0: mandatory */
	RULE_TOGETHER,	 /* all of @guests in one place; @weight 0: mandatory */
	RULE_PREFER,	 /* @guests on @nodes: each that is elsewhere costs @weight */
	RULE_FORBID,	 /* @guests never on @nodes */
	RULE_PRIORITY,	 /* @guests: @number, higher is served first; 0 where no rule says otherwise */
	RULE_ORDER,	 /* @after starts only while all of @guests are @until; both stop in the opposite order */
	RULE_RESTART,	 /* @guests: at most @count times in @seconds on one node, @then elsewhere or held */
	RULE_STICK,	 /* @guests: to leave the node where it runs costs @weight (balancing, failback) */
	RULE_FAILBACK,	 /* @guests: back to where it is cheapest after @seconds; without such a rule they stay */
	RULE_RESERVE,	 /* room for the guests of any @count places (@topology) that fail together */
	RULE_OVERCOMMIT, /* @name (memory, cpu, or a resource): up to @percent of what @nodes (NULL: all) have */
	RULE_BALANCE,	 /* when the loads of nodes differ by more than @percent for @seconds, at most @count moves at once */
	RULE_EVACUATE,	 /* @nodes, while they are in that set for @seconds: their guests go elsewhere */
	RULE_WINDOW,	 /* @name, @window */
	RULE_DRAIN,	 /* @nodes during the window @name */
	RULE_MIGRATE,	 /* at most @count at once in the cluster, @per_node at each node, @mib_per_s each; 0: as without a rule */
	RULE_SHUTDOWN,	 /* of @nodes by a person or its system: its guests @then */
	RULE_KIND_MAX,
	RULE_KIND_INVALID = -1
};
TABLE_DECLARE(rule_kind, enum rule_kind);

/* The state that RULE_ORDER waits for. READY: the guest says so itself, see readiness in domus-guest(5). */
enum rule_until { UNTIL_STARTED, UNTIL_READY, UNTIL_STOPPED, RULE_UNTIL_MAX, RULE_UNTIL_INVALID = -1 };
TABLE_DECLARE(rule_until, enum rule_until);

enum rule_then {
	THEN_RELOCATE,	/* of RESTART: to another node */
	THEN_HOLD,	/* of RESTART: a person has to look */
	THEN_MIGRATE,	/* of SHUTDOWN: live, the node waits for it */
	THEN_STOP,	/* of SHUTDOWN: asked to stop, and started elsewhere */
	THEN_WAIT,	/* of SHUTDOWN: asked to stop, and started there again when the node is back */
	THEN_HOME,	/* of FAILBACK: to the node that the guest had to leave, not to the cheapest; since level 5 */
	THEN_STOP_SAVED,	/* of SHUTDOWN: as STOP and WAIT, but they keep their memory; since level 6 */
	THEN_WAIT_SAVED,
	THEN_MEASURE,	/* of BALANCE: by measured load above @percent (load_balance.h); since level 9, as is the next */
	THEN_RECOMMEND,	/* likewise, but nothing is moved */
	RULE_THEN_MAX,
	RULE_THEN_INVALID = -1
};
TABLE_DECLARE(rule_then, enum rule_then);

/*
 * A recurring time: on @days (bit 0: monday) from @from_min to @to_min after midnight; into the next day if @to_min is not later. By
 * the clock of @tz, a POSIX TZ text ("CET-1CEST,M3.5.0,M10.5.0/3"): all that is needed to know it without files.
 * @tz_name is what people wrote. When it is open: policy/window.h.
 */
struct window {
	uint8_t days;
	uint16_t from_min, to_min;
	char tz_name[RULE_NAME_MAX], tz[RULE_NAME_MAX];
};

/* Only the fields that its kind names are set, the rest is zero. */
struct rule {
	enum rule_kind kind;
	uint32_t line;			/* in the policy's text, from 1 on */
	char name[RULE_NAME_MAX];
	struct set *guests, *after, *nodes;	/* owned; NULL where the kind has none */
	char topology[FACT_NAME_MAX];	/* of places: "node", or a fact that nodes share: rack, site */
	uint32_t weight, count, per_node, percent, mib_per_s;
	int64_t number, seconds;
	enum rule_until until;
	enum rule_then then;
	struct window window;
};

/* A balance rule that goes by measured load. Accepts NULL. */
static inline bool rule_is_measured(const struct rule *r)
{
	return r && (r->then == THEN_MEASURE || r->then == THEN_RECOMMEND);
}

struct rules {
	VEC(struct rule) v;		/* in the order of the text */
};
/* The first rule of this kind, the window of this name; NULL: there is none. @r NULL: no rules. */
const struct rule *rules_first(const struct rules *r, enum rule_kind kind);
const struct window *rules_window(const struct rules *r, const char *name);
/* The ledger level from which all agents can read these rules. */
uint32_t rules_level(const struct rules *r);
void rules_free(struct rules *r);	/* accepts NULL */
void rules_freep(struct rules **r);

#endif
