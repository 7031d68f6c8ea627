/* SPDX-License-Identifier: Apache-2.0
 * The model's records about disks that are moved or cloned; a part of model.h. Since level 9. */
#ifndef DOMUS_POLICY_MODEL_MIRROR_H
#define DOMUS_POLICY_MODEL_MIRROR_H

#include "base/table.h"
#include "base/vec.h"
#include "policy/model/model_sizes.h"

#include <stdint.h>

/* A draft is a volume that is still being filled. No definition names it. */
enum volume_draft {
	DRAFT_NONE,
	DRAFT_MOVE,      /* it is to replace its namesake in another pool */
	DRAFT_CLONE,     /* it is to be a clone of a running guest's volume */
	DRAFT_ABANDONED, /* it is being deleted, or will be when its creation has ended */
	VOLUME_DRAFT_MAX,
	VOLUME_DRAFT_INVALID = -1
};
TABLE_DECLARE(volume_draft, enum volume_draft);

/* The first phase has OP_MIRROR, and each of the others OP_MIRROR_END. */
enum mirror_phase {
	MIRROR_COPYING,
	MIRROR_FAILED,    /* the targets are worthless */
	MIRROR_COMMITTED, /* they are whole; after a move the definitions name the target */
	MIRROR_BROKEN,    /* committed, but the process cannot open the target, and is killed */
	MIRROR_PHASE_MAX,
	MIRROR_PHASE_INVALID = -1
};
TABLE_DECLARE(mirror_phase, enum mirror_phase);

struct mirror_volume {
	char pool[MODEL_NAME_MAX], name[MODEL_NAME_MAX];
};

struct mirror_disk {
	struct mirror_volume source, target;
};

/*
 * A guest's process copies its disks (rules M1 to M3 of docs/safety.md). Invariant: the guest has an
 * owner, and counts as the user of all these volumes, so they exist and nothing else is done to them.
 */
struct mirror {
	enum mirror_phase phase;
	bool moves; /* its one disk; else the disks are cloned */
	VEC(struct mirror_disk) disks;
	uint32_t mib_per_s;           /* 0: no limit */
	uint64_t task;                /* that wants the clones; 0: none */
	char failure[MODEL_TEXT_MAX]; /* while COPYING: it is cancelled, for this reason */
};

#endif
