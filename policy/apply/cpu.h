/* SPDX-License-Identifier: Apache-2.0
 * Keeps a guest's record of the CPU and the hypervisor that its process really has
 * (policy/cpu_flags.h, policy/live.h). Private to policy/. No call blocks. */
#ifndef DOMUS_POLICY_APPLY_CPU_H
#define DOMUS_POLICY_APPLY_CPU_H

#include "policy/model.h"

/* After @g has got its owner, and the saved memory that it starts from. */
void cpu_granted(struct model *m, struct guest *g);
/* Its process has ended. */
void cpu_released(struct guest *g);
/* @s is about to get the memory of @g, or a share of the memory @from. */
void cpu_saved(const struct model *m, const struct guest *g, struct memory *s);
void cpu_shared(const struct memory *from, struct memory *s);
/* After @n has got new offers. @version is its hypervisor's before that; "": not known. */
void cpu_offers_changed(struct model *m, const struct node *n, const char *version);

#endif
