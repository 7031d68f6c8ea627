/* SPDX-License-Identifier: Apache-2.0
 * The files of one Xen guest in RUN_DIR/guests. That is a tmpfs, so no call here waits.
 *
 *	UUID.xen     the record: what the agent wants. Written first, and removed last
 *	UUID.phase   how far domus-xen has come
 *	UUID.frozen  it should run, and may stand: only cont takes this away (slice.h)
 *	UUID.lock    held by each domus-xen that changes the domain
 *	UUID.log     libxl's messages
 *	UUID.lent    the next start may take over the domain that xl has started */
#ifndef DOMUS_XEN_RECORD_H
#define DOMUS_XEN_RECORD_H

#include "base/mono.h"
#include "hypervisor/driver.h"
#include "hypervisor/xen_names.h"

#include <limits.h>

#define XEN_PHASE  "phase"
#define XEN_LOCK   "lock"
#define XEN_LENT   "lent"
#define XEN_LOG    "log"
#define XEN_SCREEN "vnc" /* a socket, in RUN_DIR/consoles */

struct json_t;

/* Which guest's files. A plain value. */
struct xen_files {
	char dir[256];
	struct id uuid;
};

struct xen_files xen_files_at(const char *dir, const struct id *uuid);

struct xen_path {
	char text[PATH_MAX];
};
struct xen_path xen_file(const struct xen_files *f, const char *suffix);
bool xen_file_exists(const struct xen_files *f, const char *suffix);
/* Makes an empty one. */
int xen_file_touch(const struct xen_files *f, const char *suffix, struct err *ret_err);
/* Removes them all, but for XEN_LENT. */
void xen_files_remove(const struct xen_files *f);

typedef VEC(struct id) xen_ids;
/* Appends the UUID of each record in @dir. */
int xen_records(const char *dir, xen_ids *ret, struct err *ret_err);
/* Appends the UUID of each guest that has a valve in this kernel, once for each valve. */
int xen_claims(xen_ids *ret, struct err *ret_err);
/* False: @name is not that of a valve. */
bool xen_valve_owner(const char *name, struct id *ret_uuid);

/* Zero is empty; it owns its members. */
struct xen_record {
	struct guest_spec *spec;
	char *paths[SPEC_DRIVES_MAX]; /* by slot; NULL: no volume there */
	char *cgroup;                 /* for the device model; NULL: none */
	uint64_t epoch, note;
};

/* -ENOTSUP names a volume that Xen cannot use. @ret is to be cleared in any case. */
int xen_record_of(const struct domain_args *args, struct xen_record *ret, struct err *ret_err);
struct json_t *xen_record_out(const struct xen_record *r); /* a new reference */
int xen_record_in(const struct json_t *json, struct xen_record *ret, struct err *ret_err);
int xen_record_write(const struct xen_files *f, const struct xen_record *r, struct err *ret_err);
int xen_record_read(const struct xen_files *f, struct xen_record *ret, struct err *ret_err);
void xen_record_clear(struct xen_record *r);

enum xen_phase {
	XEN_UNTOUCHED, /* no file yet: a domain with this UUID is somebody else's */
	XEN_MAKING,
	XEN_CREATED,
	XEN_INCOMING,
	XEN_LOADED,
	XEN_STARTED,
	XEN_SENT,
	XEN_ENDING, /* leads only to XEN_GONE */
	XEN_GONE,
	XEN_PHASE_MAX
};

/* A plain value. */
struct xen_life {
	enum xen_phase phase;
	bool ran;
	bool borrowed;    /* xl has made the domain */
	struct mono born; /* of the present domain */
};

int xen_life_write(const struct xen_files *f, const struct xen_life *life, struct err *ret_err);
int xen_life_read(const struct xen_files *f, struct xen_life *ret, struct err *ret_err);

#endif
