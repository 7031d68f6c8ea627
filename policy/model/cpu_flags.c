/* SPDX-License-Identifier: Apache-2.0
 * CPU flags that a cold start may drop. */
#include "policy/cpu_flags.h"

#include "base/mem.h"
#include "policy/live.h"
#include "policy/offer.h"

#include <string.h>

#define FLAG "flag:"

bool cpu_flags_may_drop(const struct model *m, const char *want)
{
	return m->level >= LIVE_LEVEL && strncmp(want, FLAG, strlen(FLAG)) == 0;
}

void cpu_flags_lacking(const struct model *m, const struct guest *g, const struct node *n,
		       offers *ret)
{
	const struct offered *want;

	vec_each(want, &g->wants)
		if (n->offers.n && cpu_flags_may_drop(m, want->word) &&
		    !offer_has(&n->offers, want->word))
			offer_add(ret, want->word);
}

void cpu_flags_model(const struct guest *g, char ret[static CPU_FLAGS_MODEL_MAX])
{
	_cleanup_(buf_free) struct buf kept = { 0 };
	char item[CPU_FLAGS_MODEL_MAX];

	for (const char *rest = g->cpu; *rest; rest += strlen(item)) {
		STRCPY(item, rest);
		item[1 + strcspn(item + 1, ",")] = '\0';
		if (strncmp(item, ",+", 2) != 0 || !offer_has(&g->dropped, SAY(FLAG, item + 2)))
			buf_str(&kept, item);
	}
	mem_strcpy(ret, CPU_FLAGS_MODEL_MAX, buf_cstr(&kept));
}
