/* SPDX-License-Identifier: Apache-2.0
 * A driver's contract: one node's guests as processes, all asynchronous.
 *
 * The driver does single steps. Their sequence, above all in a migration, is policy's; whether a step
 * is allowed at this instant (ownership, freshness) is checked by the caller right before it. */
#ifndef DOMUS_HYPERVISOR_DRIVER_H
#define DOMUS_HYPERVISOR_DRIVER_H

#include "base/env.h"
#include "base/err.h"
#include "base/hosts.h"
#include "base/id.h"
#include "base/table.h"
#include "hypervisor/backup_worker.h"
#include "spec/spec.h"
#include "hypervisor/guest_query.h"
#include "hypervisor/host_pci.h"
#include "hypervisor/mirror.h"

#include <stdint.h>

/* One guest process on this node. Owned by the driver; valid until its DOMAIN_GONE event returns. */
struct domain;

enum domain_state {
	DOMAIN_BEING_CREATED,	/* the process is coming up */
	DOMAIN_CREATED,		/* loaded, never ran: the vCPUs wait for cont */
	DOMAIN_INCOMING,	/* waits for a migration stream, or is receiving it */
	DOMAIN_LOADED,		/* has received everything; waits for activate */
	DOMAIN_RUNNING,
	DOMAIN_PAUSED,		/* by a person */
	DOMAIN_FROZEN,		/* it ran, and domus-guardd has stopped it (rule G2); only cont, mirror and kill are allowed. Also Xen's after a reboot */
	DOMAIN_SENDING,		/* still runs (or is in its last pass) while its state is sent */
	DOMAIN_SENT,		/* everything sent and confirmed by the target; stands still until resume_source or kill */
	DOMAIN_POWERED_OFF,	/* the guest ended itself; the process still stands, so that the cause can be read */
	DOMAIN_CRASHED,		/* the guest's kernel panicked; the process still stands */
	DOMAIN_IO_ERROR,	/* stopped by its disk */
	DOMAIN_ENDING,		/* killed by us, not yet gone */
	DOMAIN_STATE_MAX,
	DOMAIN_STATE_INVALID = -1
};
TABLE_DECLARE(domain_state, enum domain_state);

enum domain_event {
	DOMAIN_EV_STATE,	/* the state changed, by us or by itself (powered off, crashed, resumed by itself, ...) */
	DOMAIN_EV_RESET,	/* the guest rebooted in place */
	DOMAIN_EV_PROGRESS,	/* of a migration, on the source: see domain_info */
	DOMAIN_EV_RECEIVES,	/* target: the stream has begun */
	DOMAIN_EV_LOADED,	/* target: everything is here, the vCPUs still stand */
	DOMAIN_EV_SENT,		/* source: completed, stands still */
	DOMAIN_EV_FAILED,	/* source: the migration failed or was cancelled and the guest RUNS here again (state says so);
				   target: the stream broke: only kill is left. @why says what */
	DOMAIN_EV_READY,	/* the guest says that it is ready, or no more: see domain_info */
	/* an image has nearly filled its device, or the guest stands for want of space: see fills in domain_info */
	DOMAIN_EV_FILLS,
	/* the process has ended (state ENDING), but what it wrote to a server may still be on its way there: @why says what is waited for */
	DOMAIN_EV_LINGERS,
	DOMAIN_EV_OBJECTS,	/* a target says why it cannot take the guest; FAILED or GONE follows */
	DOMAIN_EV_EJECTED,	/* see strayed in domain_info */
	DOMAIN_EV_GONE,		/* the process is no more, and neither is anything that it wrote on its way; @domain is invalid when the call returns */
	DOMAIN_EVENT_MAX,
	DOMAIN_EVENT_INVALID = -1
};
TABLE_DECLARE(domain_event, enum domain_event);

/* What the guest says of itself: ready while an agent in it has opened its port. */
enum domain_ready {
	DOMAIN_SILENT,		/* nothing yet to this process; after a migration what it said before holds */
	DOMAIN_NOT_READY,
	DOMAIN_READY,
	DOMAIN_READY_MAX
};

/* What is known of a domain now. A plain value. */
struct domain_info {
	struct id uuid;
	char name[SPEC_NAME_MAX];
	uint64_t epoch;			/* of the grant under which the process was made */
	enum domain_state state;
	enum domain_ready ready;
	bool was_running;		/* ran at least once under our eyes or by its own word */
	uint64_t note;			/* see driver_ops.note */
	int pid;
	char serial[108], vnc[108];	/* UNIX socket paths; "" when there is none */
	/* of the last migration, as the hypervisor reports it: */
	uint64_t sent_bytes, total_bytes, remaining_bytes;
	uint64_t resent_bytes;			/* of @sent_bytes: pages that the guest has written meanwhile */
	uint32_t downtime_ms, total_ms;
	bool too_busy;				/* the last send was given up: the guest dirties its memory faster than that is sent */
	uint32_t strides;			/* rises while what is left to send becomes less */
	bool kvm;			/* hardware acceleration is in use */
	/*
	 * Of an IO_ERROR one: there was no space for what it wrote, the disk is a file or a server's, or a copy of the disk failed. Others stand until
	 * a person has looked
	 */
	bool may_heal;
	enum { DISK_FULL, DISK_FAILED, DISK_STALE } disk_error;	/* of that one. STALE: its file server does not know the open file */
	/* Of each drive by its slot: 0, or what its image has nearly filled: the bytes of its device, or 1 where it is none. Until grown */
	uint64_t fills[SPEC_DRIVES_MAX];
	struct mirror_progress mirror;
	bool strayed;			/* the guest may have ejected a device that it should have: see driver_ops.change */
	bool unlocked;			/* its image files are open without locks: see driver_ops.relock */
	bool rebooted;			/* of a POWERED_OFF one: it wanted to boot anew. Not known after an agent's restart. Of a FROZEN one: it has */
};

struct driver_events {
	/* @why is never NULL. Called from the loop, never from inside a call to the driver. */
	void (*event)(void *ctx, struct domain *domain, enum domain_event event, const char *why);
	/* adopt() found a process that lives, or one whose end is not over (ENDING): it is the caller's now. */
	void (*found)(void *ctx, struct domain *domain);
	/* adopt() is through. */
	void (*adopted)(void *ctx);
	/* adopt() cannot say what runs here, and tries again: until adopted() nothing is known. */
	void (*cannot_adopt)(void *ctx, const char *why);
	/* offers() or others_mib() would say something else now. May be NULL. */
	void (*host_changed)(void *ctx);
};

/* Called exactly once per call that returned 0, from the loop. @err->code is 0 on success. */
typedef void driver_done_fn(void *ctx, const struct err *err);

#define STREAM_KEY_SIZE 44

/* How a migration runs; both ends are told the same. A plain value: zero is how the first release does it. */
struct stream_way {
	uint64_t epoch;				/* of the target; 0: the other end may be an older agent */
	char peer_key[STREAM_KEY_SIZE];		/* as the other node offers it; "": not encrypted */
	uint32_t streams;			/* 0, 1: one */
	bool brakes;				/* the guest may be slowed down */
	bool relayed;				/* a relay encrypts the memory, not QEMU */
	/* by slot: the drives that are copied, since the target has empty volumes of its own for them */
	struct { char pool[SPEC_NAME_MAX], volume[SPEC_NAME_MAX]; } carried[SPEC_DRIVES_MAX];
};

struct domain_args {
	const struct guest_spec *spec;		/* copied as needed */
	uint64_t epoch;
	uint32_t layout;			/* 0, 1: the machine of the first release; 2: with ports, balloon and all keys of level 6 */
	struct id generation;			/* the VM generation ID, which layout 3 adds */
	const char *cpu;			/* the model for a @spec that names none; NULL: Nehalem */
	const char *const *disk_paths;		/* one for each spec_volume, from storage */
	const char *const *disk_formats;	/* "raw" or "qcow2", likewise; NULL: all are raw */
	const bool *disk_shared;		/* other guests have it open too, likewise; NULL: none is */
	struct host_pci pci[SPEC_PCI_MAX];	/* address and id of each of the spec's pci_devices */
	bool unlocked;				/* image files are opened without their locks: a frozen process holds them */
	bool restores;				/* incoming only: a keeper brings the stream, and nobody listens */
	const struct hosts *listen_hosts;	/* incoming only: the node's addresses for the stream */
	struct stream_way way;			/* incoming only */
};

typedef void driver_progress_fn(void *ctx, unsigned per_cent);

/* A snapshot of several disks, of one moment: in their images, or as copies of all that they hold. */
struct snapshot_params {
	char name[SPEC_NAME_MAX];
	uint64_t disks;				/* a bit for each that is an image, by its slot */
	bool take;				/* else it is forgotten */
	bool freeze;				/* the guest agent freezes the file systems for that moment, if it answers */
	/* for each of SPEC_DRIVES_MAX the file or device that it is copied to, which is as large as the disk; or NULL. The caller's */
	const char *const *copies;
	driver_progress_fn *progress;		/* of the copies, with the ctx of @done */
};

/* Migration limits. */
struct send_params {
	const char *address;			/* as the target's incoming_address gave it */
	const struct hosts *hosts;		/* all addresses of the target, at the same port; or NULL */
	uint64_t max_bytes_per_s;		/* never 0 */
	uint32_t downtime_ms;			/* the first limit; the driver raises it in steps while the stream does not converge */
	/* the driver cancels by itself when what is left to send has not become less for so long: a silent peer would hold it for ever */
	int64_t deadline_us;
	int64_t outage_us;			/* the last pass may take so much longer, for a network that may pause */
	struct stream_way way;
};

/*
 * Each call returns 0 and completes by @done, or a negative errno with
 * @ret_err and @done is never called. None blocks. A call in the
 * wrong state gives -EINVAL; a second one while the first is under way -EALREADY.
 */
struct driver_ops {
	const char *name;
	/* Starts the process with the vCPUs held; -EEXIST if this guest has a process on this node already. On failure nothing
	 * is left: @done says why, and DOMAIN_EV_GONE follows it. -EBUSY: another process has locked a disk. That may pass by itself. */
	int (*create)(void *drv, const struct domain_args *args, driver_done_fn *done, void *ctx, struct domain **ret_domain,
		      struct err *ret_err);
	/* Runs the vCPUs of a CREATED, PAUSED, FROZEN or IO_ERROR domain (the failed I/O is tried again). The gate is the caller's, at this very moment. */
	int (*cont)(void *drv, struct domain *d, driver_done_fn *done, void *ctx, struct err *ret_err);
	int (*pause)(void *drv, struct domain *d, driver_done_fn *done, void *ctx, struct err *ret_err);
	/* Asks the guest to power off, by ACPI and through its agent. Done = asked. */
	int (*shutdown)(void *drv, struct domain *d, driver_done_fn *done, void *ctx, struct err *ret_err);
	/* Ends the process for good. DOMAIN_EV_GONE comes first, then @done. Allowed in every state, twice too. A step under way
	 * fails with -ECHILD. */
	int (*kill)(void *drv, struct domain *d, driver_done_fn *done, void *ctx, struct err *ret_err);

	/* Target: a process that waits for the stream, vCPUs held, disks not activated. When @done says 0, incoming_address gives where it listens. */
	int (*prepare_in)(void *drv, const struct domain_args *args, driver_done_fn *done, void *ctx, struct domain **ret_domain,
			  struct err *ret_err);
	const char *(*incoming_address)(void *drv, struct domain *d);
	/* Source: starts to send. Done = under way; the outcome comes as DOMAIN_EV_SENT or DOMAIN_EV_FAILED. */
	int (*send)(void *drv, struct domain *d, const struct send_params *params, driver_done_fn *done, void *ctx, struct err *ret_err);
	/* Source, while SENDING: gives up. DOMAIN_EV_FAILED follows, or DOMAIN_EV_SENT if it was too late. */
	int (*cancel_send)(void *drv, struct domain *d, driver_done_fn *done, void *ctx, struct err *ret_err);
	/* Target, LOADED: runs it. Only after the hand-over is committed. */
	int (*activate)(void *drv, struct domain *d, driver_done_fn *done, void *ctx, struct err *ret_err);
	/* Source, SENT: runs it again. Only after a committed cancel. From SENDING it is cancel_send. */
	int (*resume_source)(void *drv, struct domain *d, driver_done_fn *done, void *ctx, struct err *ret_err);

	/* Presses the reset button. */
	int (*reset)(void *drv, struct domain *d, driver_done_fn *done, void *ctx, struct err *ret_err);
	/*
	 * Makes a machine of layout 2 that is as @from says, as @to says, or anything between, into that of @to; they differ as spec_live allows. After a
	 * failure it is somewhere between, and the call with both swapped takes it back. On success no volume is open that only @from has.
	 * With equal specifications @to needs no paths: ejected devices are plugged in again.
	 */
	int (*change)(void *drv, struct domain *d, const struct guest_spec *from, const struct domain_args *to, driver_done_fn *done, void *ctx,
		      struct err *ret_err);
	/* Appends what guests can have on this node, as words with spaces between (offers.h). False: that is not known yet. May be NULL. */
	bool (*offers)(void *drv, struct buf *out);
	/* Whether a guest could have the PCI device of this address and id. NULL: none could. */
	bool (*offers_pci)(void *drv, const struct host_pci *device);
	/* The memory for guests that the machines of other tools hold. False: that is not known yet. May be NULL. */
	bool (*others_mib)(void *drv, uint64_t *ret);

	/* The disk, by its slot, is larger now: the guest sees it. */
	int (*resize)(void *drv, struct domain *d, unsigned disk, uint64_t bytes, driver_done_fn *done, void *ctx, struct err *ret_err);
	/*
	 * One of that name is replaced; one that is to be forgotten may be gone already. While disks are copied, which takes as long as it
	 * takes, other steps may begin; but no second snapshot. At the end, also of a failure, nothing of ours has the copies open.
	 */
	int (*snapshot)(void *drv, struct domain *d, const struct snapshot_params *params, driver_done_fn *done, void *ctx,
			struct err *ret_err);

	/* Gives up the copies that a snapshot makes: its @done comes soon, with -ECANCELED. Nothing happens when there are none, or none any more. */
	void (*snapshot_stop)(void *drv, struct domain *d);

	/* See mirror.h. Each action is a step; the copies go on between them. May be NULL. */
	int (*mirror)(void *drv, struct domain *d, const struct mirror_params *params, driver_done_fn *done, void *ctx, struct err *ret_err);

	/* Starts a keeper (backup_worker.h); @d NULL: for a guest without a process. It is no step, and the caller keeps steps away. May be NULL. */
	int (*keep)(void *drv, struct domain *d, const char *order, keeper_done_fn *done, void *ctx, struct keeper **ret, struct err *ret_err);
	/* Its @done comes soon: with -ECANCELED, unless it has succeeded. */
	void (*keep_stop)(struct keeper *k);

	/*
	 * Tries to take the locks of an unlocked domain that is as @spec says, unless the last try began less than @pause_us ago. It is no
	 * step, and does nothing during one. domain_info shows a success. May be NULL.
	 */
	void (*relock)(void *drv, struct domain *d, const struct guest_spec *spec, int64_t pause_us);

	/* Devices of its disks may have grown: what fills is forgotten, and told anew. */
	void (*grown)(void *drv, struct domain *d);

	/* Looks for processes that an earlier agent left; events found ... adopted follow. Dead leftovers are cleared away, copies of disks given up. */
	void (*adopt)(void *drv);
	/* Remembers a number for as long as the process lives, over restarts of the agent (written before the call returns). 0 = none. */
	int (*note)(void *drv, struct domain *d, uint64_t note, struct err *ret_err);
	/* See guest_query.h. -EBUSY: the process does not answer, or has not answered the last visit of this kind. */
	int (*visit)(void *drv, struct domain *d, const struct visit *visit, struct err *ret_err);
	void (*info)(void *drv, const struct domain *d, struct domain_info *ret_info);
	void (*free)(void *drv);		/* lets go of the processes, which go on; NULL is accepted */
};

struct driver {
	const struct driver_ops *ops;
	void *drv;
};

/* The real one (QEMU by QMP). Its own adapter to the loop: see hypervisor/qemu/qemu.h. The simulated one: hypervisor/sim/sim.h. */

#endif
