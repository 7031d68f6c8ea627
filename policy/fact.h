/* SPDX-License-Identifier: Apache-2.0
 * Facts: what is known of a node or a guest beyond its record, as named, typed values. People set them (a label is nothing
 * else than a fact with a text: rack, site, tier), agents and programs report what they measure. Rules select by them. */
#ifndef DOMUS_POLICY_FACT_H
#define DOMUS_POLICY_FACT_H

#include "base/err.h"
#include "base/table.h"
#include "base/vec.h"

#include <stdint.h>

#define FACT_NAME_MAX	32	/* with the terminating zero; letters, digits, '_' and '-', begun by a letter */
#define FACT_TEXT_MAX	96	/* of a text, or of a list as a whole */
#define FACTS_MAX	64	/* of one node or guest */

enum fact_type {
	FACT_TEXT,
	FACT_INTEGER,
	FACT_BOOL,
	FACT_LIST,	/* of texts */
	FACT_TYPE_MAX,
	FACT_TYPE_INVALID = -1
};
TABLE_DECLARE(fact_type, enum fact_type);

/* A plain value: copy it freely. */
struct fact {
	char name[FACT_NAME_MAX];
	enum fact_type type;
	int64_t number;			/* of INTEGER; of BOOL: 0 or 1 */
	char text[FACT_TEXT_MAX];	/* of TEXT; of LIST: its items, in the order given, with one comma between */
};

/* Sorted by name; each name once. */
typedef VEC(struct fact) facts;

/* Also for names that rules speak of. `name` and `node` fit, but are nobody's to set: see policy/rule.h. */
bool fact_name_is_fine(const char *name);

/* NULL: there is none of this name. */
const struct fact *fact_find(const facts *list, const char *name);
/* Adds @f, or puts it in place of the one of its name. -ENOSPC beyond FACTS_MAX. */
int fact_set(facts *list, const struct fact *f, struct err *ret_err);
/* False: there was none. */
bool fact_unset(facts *list, const char *name);
bool fact_equal(const struct fact *a, const struct fact *b);
/* Whether a LIST has this item. */
bool fact_has(const struct fact *list, const char *item);

/*
 * Reads a value as people write it: true, false, an integer, a list in brackets ("[ssd, 10g]"), else a text; in double quotes
 * always a text. 01 is a text too, since a rack of that name would not be found under 1. Neither text nor items hold double
 * quotes or control characters, items no comma or bracket either. -EINVAL with a word about what is wrong with @name or @value.
 */
int fact_parse(const char *name, const char *value, struct fact *ret, struct err *ret_err);
/* The value as fact_parse reads it back to the same. */
struct fact_shown { char text[FACT_TEXT_MAX + 8]; };
struct fact_shown fact_show(const struct fact *f);

#endif
