/* SPDX-License-Identifier: Apache-2.0
 * A guest's process on this host, found and ended without the agent: Pacemaker must be able to ask
 * and to stop at any time. Nothing here starts or continues a guest. All calls block; they are not
 * for the agent's loop. */
#ifndef DOMUS_HYPERVISOR_BY_HAND_H
#define DOMUS_HYPERVISOR_BY_HAND_H

#include "base/err.h"
#include "base/id.h"
#include "spec/spec.h"

struct guest_process {
	struct id uuid;
	char name[SPEC_NAME_MAX];
	int pid;
	uint64_t start; /* tells it from a later process with its pid */
};

/* The pid of a process of any guest in @dir, also without a run record; 0: there is none; or -errno. */
int by_hand_any(const char *dir);

/*
 * Looks through the run records in @dir for a living process of the guest @name, or with NULL of
 * any guest. 0 and the process; -ESRCH: there certainly is none. Any other error: that cannot be
 * told, and @ret_err says why.
 */
int by_hand_find(const char *dir, const char *name, struct guest_process *ret, struct err *ret_err);

/*
 * Presses the guest's power button, and kills the process when the guest has powered off, cannot
 * hear, or has had @grace_s seconds. 0 when it is gone; -ETIMEDOUT when it is still there @kill_s
 * seconds after the kill. The agent cleans up and reports the end when it can.
 */
int by_hand_end(const char *dir, const struct guest_process *process, unsigned grace_s,
		unsigned kill_s, struct err *ret_err);

#endif
