/* SPDX-License-Identifier: Apache-2.0
 * What is wrong with a text that a person wrote: where, what, and what to do. */
#ifndef DOMUS_POLICY_LANG_PROBLEM_H
#define DOMUS_POLICY_LANG_PROBLEM_H

#include "base/buf.h"
#include "base/table.h"
#include "base/vec.h"
#include "policy/rule.h"

#define PROBLEM_TEXT_MAX 256
#define PROBLEMS_MAX	 50	/* kept; more are only counted */

enum severity { SEVERITY_ERROR, SEVERITY_WARNING, SEVERITY_MAX, SEVERITY_INVALID = -1 };
TABLE_DECLARE(problem_severity, enum severity);

/* A plain value. */
struct problem {
	enum severity severity;
	struct spot spot;		/* line 0: the text as a whole; column 0: the whole line */
	uint32_t other_line;		/* that contradicts this one; 0: none */
	char text[PROBLEM_TEXT_MAX];	/* one line */
	char hint[PROBLEM_TEXT_MAX];	/* what may have been meant, or how it is written; or "" */
};

/* Zero-initialised is empty. Sorted by line and column. */
struct problems {
	VEC(struct problem) v;
	size_t errors, warnings;	/* those that were not kept included */
	bool level4_words;		/* set by the caller: replicas compare refusals, so these must read as at level 4 */
};
/* The first error, or NULL. */
const struct problem *problems_error(const struct problems *p);
void problems_free(struct problems *p);		/* for _cleanup_ too; it is empty afterwards */

/* @text and @hint (NULL: none) are cut to one line. */
void problem_add(struct problems *p, enum severity severity, struct spot spot, uint32_t other_line, const char *text, const char *hint);

/*
 * As compilers do: "FILE:3:7: error: ...", the line of @text (NULL: not known) with a mark below, the hint; at the end how many there are
 * if some were not kept.
 */
void problems_print(const struct problems *p, const char *file, const char *text, size_t len, struct buf *out);

#endif
