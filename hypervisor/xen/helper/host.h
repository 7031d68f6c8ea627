/* SPDX-License-Identifier: Apache-2.0
 * What domus-xen needs of a Xen host: ../libxl is the real one, tests/xen has a fake. All calls block,
 * and return 0 or a negative errno with @ret_err. Only list may be called by a second thread. */
#ifndef DOMUS_XEN_HELPER_HOST_H
#define DOMUS_XEN_HELPER_HOST_H

#include "xen/record.h"
#include "xen/status.h"

#define VALVE_NAME_MAX 64
#define DEVICE_MAX     32

enum shutdown {
	SHUT_NOT,
	SHUT_POWEROFF,
	SHUT_REBOOT,
	SHUT_SUSPEND,
	SHUT_CRASH,
	SHUT_WATCHDOG,
	SHUT_NO_MODEL /* Xen does not list this: see look_model */
};

/* A row of Xen's list. */
struct listed {
	struct id uuid;
	uint32_t id;
	bool paused;
	bool dying; /* it never runs again, but may stay listed for ever */
	enum shutdown shutdown;
	uint64_t cpu_us, memory_bytes;
};
typedef VEC(struct listed) domain_list;

struct valve {
	char name[VALVE_NAME_MAX];
	bool suspended;
	bool cut; /* every request fails */
};
typedef VEC(struct valve) valve_list;

enum valve_act {
	VALVE_SUSPEND, /* returns when all writes under way have ended, and holds later ones */
	VALVE_RESUME,
	VALVE_CUT,    /* waits likewise; then all that is held or comes later fails */
	VALVE_REMOVE, /* of a cut one. Its name is free at once, also if it is still open */
	VALVE_FORGET, /* drops what the host has cached of it */
	VALVE_PLAIN, /* after its snapshot has gone: it passes discards again, unless it is suspended */
	VALVE_ACT_MAX
};

/* A definition, with the valve's device for each slot that has a volume. */
struct machine {
	const struct guest_spec *spec;
	char devices[SPEC_DRIVES_MAX][DEVICE_MAX];
	const char *cgroup; /* for the device model; may be NULL */
	char vnc[320];      /* where that serves the screen */
};

#define SNAPSHOT_SUFFIX ".snapshot"

/* Of a valve, whose name it bears with that suffix. It counts among the valves. */
struct snapshot {
	char valve[VALVE_NAME_MAX];
	int fd; /* for reading; the snapshot goes when the last copy of this is closed */
};

struct host_facts {
	uint64_t free_mib;
	uint32_t cpus;
	bool nested;     /* Xen itself runs in a virtual machine */
	bool dom0_fixed; /* it was booted with dom0_mem */
};

struct host_ops {
	/* @offers gets the words of hypervisor/offers.h that describe Xen and the CPU. */
	int (*facts)(void *h, struct host_facts *ret, struct buf *offers, struct err *ret_err);
	int (*list)(void *h, domain_list *ret, struct err *ret_err); /* without dom0 */

	/* Leaves the domain paused. @stream: its saved state, or -1. An end of file there counts as success. */
	int (*create)(void *h, const struct machine *m, int stream, struct err *ret_err);
	/* Pauses are counted, and the list shows only whether there is any. Writes under way go on. */
	int (*pause)(void *h, uint32_t id, struct err *ret_err);
	int (*unpause)(void *h, uint32_t id, struct err *ret_err);
	int (*shutdown)(void *h, uint32_t id, struct err *ret_err); /* only asks */
	/* Writes under way go on. @cgroup is that of create. */
	int (*destroy)(void *h, uint32_t id, const char *cgroup, struct err *ret_err);
	/* The guest has to suspend itself, so it must not be paused. It may also do so after a failure. */
	int (*suspend)(void *h, uint32_t id, int stream, bool live, struct err *ret_err);
	int (*resume)(void *h, uint32_t id, struct err *ret_err); /* a suspended one */
	/* Gives the domain the memory, vCPUs and devices of @m, whatever it has now. */
	int (*change)(void *h, uint32_t id, const struct machine *m, struct err *ret_err);
	/* It had a device model, and that has ended. Xen still lists it as running. */
	bool (*lost_model)(void *h, uint32_t id);
	void (*name)(void *h, uint32_t id, char *ret, size_t size);    /* "" if it has none */
	void (*console)(void *h, uint32_t id, char *ret, size_t size); /* its pty, or "" */
	void (*usage)(void *h, uint32_t id, struct usage *ret);        /* adds disks and NICs */

	/* Appends an xl.cfg for a domain of xl. -ENOTSUP says why Domus cannot take it over. */
	int (*describe)(void *h, uint32_t id, struct buf *ret, struct err *ret_err);
	/* Lets storage map its disks, although it has them open (base/lent.h). */
	int (*lend)(void *h, uint32_t id, struct err *ret_err);
	/* -ENOTSUP unless its disks are the volumes of @record. */
	int (*compare)(void *h, uint32_t id, const struct xen_record *record, struct err *ret_err);
	/* Ends the xl that would restart it, and moves its device model to @cgroup, which may be NULL. */
	int (*inherit)(void *h, uint32_t id, const char *cgroup, struct err *ret_err);

	int (*valves)(void *h, valve_list *ret, struct err *ret_err); /* of all our guests */
	/* Makes it unless it exists. @path is a file or block device; NULL: it is cut from the start. */
	int (*valve_open)(void *h, const char *name, const char *path, bool readonly,
			  char ret_device[static DEVICE_MAX], struct err *ret_err);
	/* Makes one that only stands for the device-mapper device @path: that is suspended and cut instead. */
	int (*valve_borrow)(void *h, const char *name, const char *path, struct err *ret_err);
	/* Of one moment. It leaves the valves suspended, also after a failure; then no descriptor is open. */
	int (*snapshots)(void *h, struct snapshot *v, size_t n, struct err *ret_err);
	/* One that does not exist is no failure. */
	int (*valve_act)(void *h, const char *name, enum valve_act act, struct err *ret_err);
	/* Follows its volume, which has grown to @bytes. */
	int (*valve_grow)(void *h, const char *name, uint64_t bytes, struct err *ret_err);
};

struct host {
	const struct host_ops *ops;
	void *h;
};

/* All of domus-xen (xen/status.h). Returns the exit status. */
int helper_main(const struct host *host, int argc, char **argv);

#endif
