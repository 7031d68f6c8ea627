/* SPDX-License-Identifier: Apache-2.0
 * "Did you mean ...?": of many words the one that is most like what was typed. */
#ifndef DOMUS_BASE_MEANT_H
#define DOMUS_BASE_MEANT_H

#include <stddef.h>

#define MEANT_MAX 32	/* longer words are never alike */

struct meant {
	char typed[MEANT_MAX];
	size_t len, distance;	/* of the best so far, or of the first that would be too far */
	const char *best;	/* NULL: nothing is like it. Not owned */
};

struct meant meant_begin(const char *typed, size_t len);
/*
 * Letters missing, added, wrong, or changed with their neighbour count, one for each three. What differs in digits only is no mistake of
 * that kind: who writes web9 does not mean web1.
 */
void meant_try(struct meant *m, const char *word);

#endif
