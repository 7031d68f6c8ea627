/* SPDX-License-Identifier: Apache-2.0
 * A part of the driver's contract: a running guest's disks are copied, and its writes follow. */
#ifndef DOMUS_HYPERVISOR_MIRROR_H
#define DOMUS_HYPERVISOR_MIRROR_H

#include "spec/spec.h"

enum mirror_action {
	/* Opens the targets, and begins to copy. A target that fails never stops the guest. */
	MIRROR_BEGIN,
	/* Updates mirror_progress in domain_info. Fails if a copy has failed. */
	MIRROR_LOOK,
	/* The guest agent freezes the file systems, if it answers. They thaw when the guest runs after the next action. */
	MIRROR_FREEZE,
	/* For a guest that stands still. On success each target equals its disk, is flushed, and is closed. */
	MIRROR_FINISH,
	/*
	 * For a guest that stands still: the drive of the one target closes what it has, and opens the volume
	 * that @machine names. It can be repeated, also by a later agent. After a failure the drive may be empty.
	 */
	MIRROR_SWITCH,
	/* Ends whatever the other actions have left. On success only the drives have volumes open. */
	MIRROR_CLEAR,
	MIRROR_ACTION_MAX
};

struct mirror_target {
	const struct spec_disk *drive;
	const char *path, *format;
	uint64_t size; /* bytes of the drive; a raw target may be larger */
	bool sparse;
};

/* The caller's, and needed only during the call. LOOK, FREEZE and CLEAR read nothing but @action. */
struct mirror_params {
	enum mirror_action action;
	struct mirror_target targets[SPEC_DRIVES_MAX];
	size_t n_targets;
	uint64_t bytes_per_s;              /* for each target; 0: no limit */
	const struct domain_args *machine; /* of SWITCH; it needs the path of that drive alone */
};

struct mirror_progress {
	unsigned per_cent;
	bool caught_up; /* so little is left that the guest can wait for it */
};

/* Whether MIRROR_SWITCH works for this drive: not for a CD, and not for the TPM's state, which swtpm holds. */
bool mirror_can_switch(const struct spec_disk *drive);

#endif
