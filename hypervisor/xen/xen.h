/* SPDX-License-Identifier: Apache-2.0
 * The Xen driver. It needs no library of Xen: each step is a run of domus-xen (status.h). */
#ifndef DOMUS_XEN_XEN_H
#define DOMUS_XEN_XEN_H

#include "base/child.h"
#include "base/loop.h"
#include "hypervisor/by_hand.h"
#include "hypervisor/driver.h"

/* A plain value. */
struct xen_host {
	uint64_t memory_mib; /* for all domains but dom0 */
	uint32_t cpus;
	bool dom0_fixed; /* Xen was booted with dom0_mem */
	char offers[8192];
};

/* Whether this is the dom0 of a Xen host. */
bool xen_is_dom0(void);
/* Asks @program, which is domus-xen. Blocks. */
int xen_ask_host(const char *program, const char *run_dir, struct xen_host *ret,
		 struct err *ret_err);

/* Texts are copied. */
struct xen_conf {
	const char *program;       /* domus-xen; absolute */
	const char *keeper;        /* domus-keep, for backups of stopped guests */
	const char *run_dir;       /* on tmpfs, ours alone */
	const char *cgroup;        /* the slice; may be NULL */
	const char *console_group; /* may use consoles; NULL: root alone */
	const char *offers;        /* of xen_ask_host */
};

/* Does not block. @env, @loop, @children and @events outlive the driver. Its ops are NULL after a failure. */
struct driver xen_driver_new(const struct xen_conf *conf, const struct env *env, struct loop *loop,
			     const struct children *children, const struct driver_events *events,
			     void *ctx, struct err *ret_err);

/*
 * As hypervisor/by_hand.h, for domains; pid is 0. A guest counts from its claim to the end of its
 * writes, whether or not Xen lists it. On a host that has never had one, nothing is found.
 */
int xen_by_hand_find(const char *run_dir, const char *name, struct guest_process *ret,
		     struct err *ret_err);
int xen_by_hand_end(const char *program, const char *run_dir, const struct guest_process *guest,
		    unsigned grace_s, unsigned kill_s, struct err *ret_err);

/*
 * Appends an xl.cfg for the domain @name, which xl has started. -ESRCH: there is none; -EEXIST: it is
 * ours; -ENOTSUP: it cannot be taken over. With @lends, the next start of a guest with that definition
 * on this node takes it over. Blocks.
 */
int xen_by_hand_describe(const char *program, const char *run_dir, const char *name, bool lends,
			 struct buf *ret, struct err *ret_err);

#endif
