/* SPDX-License-Identifier: Apache-2.0
 * Who is in a set right now: bits over all guests, or over all nodes. */
#ifndef DOMUS_POLICY_LANG_MEMBERS_H
#define DOMUS_POLICY_LANG_MEMBERS_H

#include "policy/lang/lang.h"
#include "base/meant.h"

#include "base/map.h"

/* Everybody of one kind, in the order given and by name. */
struct roll {
	const subjects *all;
	const char *what;		/* "guest" or "node" */
	VEC(const struct subject *) by_name;
	struct map *facts;		/* name -> what roll_fact gives and 1 more, as a pointer; of those that were asked for */
};
void roll_begin(struct roll *r, const subjects *all, const char *what);
void roll_end(struct roll *r);

/* Which types the fact has among them: 1 << enum fact_type for each, 0 if nobody has it. */
unsigned roll_fact(struct roll *r, const char *name);
/* Tries all their names, or those of their facts. */
void roll_meant(const struct roll *r, struct meant *m);
void roll_meant_fact(const struct roll *r, struct meant *m);
bool roll_any(const struct roll *r, const struct set *s);

/* Zero-initialised: nobody, and of no roll. */
struct members {
	uint64_t *bits;
	size_t words;
};
struct members members_none(const struct roll *r);
struct members members_all(const struct roll *r);
/* @s NULL: as zero-initialised. */
struct members members_of(const struct roll *r, const struct set *s);
void members_free(struct members *m);

/* The first one from @i on; SIZE_MAX: there is none. */
size_t members_next(const struct members *m, size_t i);
bool members_has(const struct members *m, size_t i);
size_t members_count(const struct members *m);
bool members_within(const struct members *m, const struct members *others);
/* The first of both; SIZE_MAX: there is none. */
size_t members_common(const struct members *a, const struct members *b);
void members_join(struct members *m, const struct members *others);
void members_drop(struct members *m, const struct members *others);

#define members_each(i, m) for ((i) = members_next((m), 0); (i) != SIZE_MAX; (i) = members_next((m), (i) + 1))

#endif
