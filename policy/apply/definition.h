/* SPDX-License-Identifier: Apache-2.0
 * A guest's definitions (struct guest). Private to policy/. */
#ifndef DOMUS_POLICY_DEFINITION_H
#define DOMUS_POLICY_DEFINITION_H

#include "base/err.h"
#include "policy/model.h"

/* apply_guest.c: whether volumes and addresses of @def can be those of the guest of its name. */
int definition_check_parts(const struct model *m, const struct guest *def, struct err *ret_err);
/* Copies @def into @g, all but the name. The caller sees to the lookup. */
void definition_take(struct guest *g, const struct guest *def);
/* The same for a guest of @m. With more memory it needs room for QEMU on its last node too (room_counts_overhead). */
void definition_adopt(const struct model *m, struct guest *g, const struct guest *def);
/* Replaces the definition that @place owns by a copy of @def. NULL empties the place. */
void definition_keep(struct guest **place, const struct guest *def);
/* The volume whose place in def->volumes is that decimal number, or NULL. */
const struct guest_volume *definition_volume_numbered(const struct guest *def, const char *number);
/* Keeps the text as which @def was sent, if it has one. */
void definition_take_sent(struct guest *g, const struct guest *def);

/* apply_machine.c: @def becomes the only definition of a guest without a process. */
void definition_replace(struct model *m, struct guest *g, const struct guest *def);
/* apply_machine.c: the guest's process is gone, so the definition for its next start takes over. */
void definition_advance(struct model *m, struct guest *g);

/* apply_machine.c: the guest runs as @machine, and its present definition waits for the next start. */
void definition_resume(struct model *m, struct guest *g, const struct guest *machine);
/* apply_reboot.c: the process of a guest that reboots has ended on @node. */
void reboot_go_on(struct model *m, struct guest *g, uint32_t node);

#endif
