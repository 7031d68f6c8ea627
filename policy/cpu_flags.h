/* SPDX-License-Identifier: Apache-2.0
 * CPU flags that a cold start may drop. A guest keeps the flags that it got when it was created,
 * but a new host kernel can stop offering one. Such a guest then runs without the flag until its
 * process ends. Pure: no call blocks. */
#ifndef DOMUS_POLICY_CPU_FLAGS_H
#define DOMUS_POLICY_CPU_FLAGS_H

#include "policy/model.h"

#define CPU_FLAGS_MODEL_MAX sizeof(((struct guest *)0)->cpu)

/* Whether a cold start may do without @want, if no living node offers it. */
bool cpu_flags_may_drop(const struct model *m, const char *want);
/* Adds to @ret the wants of @g that may be dropped, and that @n is known to lack. */
void cpu_flags_lacking(const struct model *m, const struct guest *g, const struct node *n,
		       offers *ret);
/* The model that the process of @g has: its @cpu without the dropped flags. */
void cpu_flags_model(const struct guest *g, char ret[static CPU_FLAGS_MODEL_MAX]);

#endif
