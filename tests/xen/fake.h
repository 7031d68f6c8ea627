/* SPDX-License-Identifier: Apache-2.0
 * A Xen host in a file, RUN_DIR/fake-xen, which tests and domus-xen-fake map. It has Xen's traps:
 *
 * - Pauses are counted, and one unpause too many fails.
 * - Neither a pause nor a destroy ends the writes that are under way; only a valve's suspend does.
 * - A destroyed domain stays listed for a while, as dying.
 * - A paused guest cannot suspend, and one may suspend after the call has failed.
 * - A restore takes the end of its file for success.
 * - An ended domain stays listed until it is destroyed.
 * - A domain whose device model has died is listed as running. */
#ifndef DOMUS_TESTS_XEN_FAKE_H
#define DOMUS_TESTS_XEN_FAKE_H

#include "xenhelper/host.h"

#define FAKE_MAX 64

struct fake_domain {
	struct listed row; /* id 0: the place is free */
	char name[SPEC_NAME_MAX];
	int pauses;
	uint64_t memory; /* what it holds: the same after a migration, new after a boot */
	uint32_t memory_mib, vcpus, disks, nics;
	bool lost_model;
	int dying_looks; /* so many more lists show it */
	/* Of one that xl has started: */
	char cfg[512], disk[256]; /* "": it cannot be adopted; it has no disk */
	bool watched, lent;       /* xl would restart it; storage may map its disk */
};

struct fake_valve {
	struct valve row; /* no name: the place is free */
	bool writing;     /* a write is under way, or may begin */
	bool borrowed, is_origin;
	uint64_t bytes;
	char path[256];
};

struct fake_world {
	struct fake_domain domains[FAKE_MAX];
	struct fake_valve valves[FAKE_MAX];
	uint32_t last_id;
	unsigned late_writes; /* that outlasted their domain or their valve */
	/* A call of host.h, or with "-done" its end, where callers wait or fail. "": none */
	char hangs[32], fails[32];
	int waiting; /* the pid that last began to wait there */
	bool deaf;   /* guests ignore a shutdown */
	bool nested;
	char console[64];
};

struct fake {
	struct fake_world *world;
	char path[PATH_MAX];
};

extern const struct host_ops fake_ops;

/* Makes the file if there is none. Aborts on a failure. */
void fake_open(struct fake *f, const char *run_dir);
void fake_close(struct fake *f);
/* The one that is not dying, or NULL. */
struct fake_domain *fake_domain(const struct fake *f, const char *name);
struct fake_domain *fake_start_by_xl(const struct fake *f, const char *name, const struct id *uuid,
				     uint32_t memory_mib);
/* How many valves there are, with claims; and how many of them may write. */
unsigned fake_valves(const struct fake *f);
unsigned fake_writing(const struct fake *f);

#endif
