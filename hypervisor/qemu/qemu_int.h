/* SPDX-License-Identifier: Apache-2.0
 * What the parts of the QEMU driver know of each other. */
#ifndef DOMUS_QEMU_INT_H
#define DOMUS_QEMU_INT_H

#include "base/map.h"
#include "qemu.h"
#include "qemu/machine/qemu_argv.h"
#include "qemu/machine/qemu_plan.h"
#include "qemu_proc.h"
#include "qemu_record.h"
#include "qmp_conn.h"
#include "hypervisor/steps.h"
#include "net/stream.h"
#include "net/stream_key.h"

#include <limits.h>
#include <sys/types.h>

#define QEMU_ADDRESS_MAX 80 /* tcp:[IPv6]:port, and with disks +port */
#define QEMU_DOWNTIME_MAX_MS 1000 /* raised no further than this */

struct qemu {
	struct env env;
	struct loop *loop;
	struct children children;
	const struct driver_events *events;
	void *ctx;
	char *binary, *machine, *run_dir, *launcher, *cgroup;
	char *site_dir;
	char *dir, *console_dir; /* run_dir/guests, run_dir/consoles */
	gid_t console_gid;       /* -1: consoles are root's alone */
	bool cache_writeback, sandbox_off;
	enum accel accel; /* ACCEL_AUTO until the probe has answered */
	struct accel_probe *probe;
	struct map *domains; /* uuid text -> struct domain */
	VEC(struct qemu_leaving *) leaving;
	VEC(struct keeper *) keepers;
	struct env_timer *adopt_timer;
	struct stream_key key;
	struct child *cpu_probe;
	char *cpus; /* what that has found, as words of offers.h; NULL: nothing yet */
	bool adopting; /* adopted() is owed */
};

struct qemu_leaving;

struct qemu_taps {
	int fds[SPEC_NICS_MAX * SPEC_QUEUES_MAX];
	size_t n;
};

struct qemu_waiter {
	driver_done_fn *done;
	void *ctx;
};

/* TLS 1.3 changes its keys in mid-stream, which crashes a QEMU whose two threads share the session. */
#define QEMU_TLS_PRIORITY "NORMAL:-VERS-ALL:+VERS-TLS1.2:-CIPHER-ALL:+AES-128-GCM:+CHACHA20-POLY1305"

/* Passes one disk on to a migration's target. */
struct qemu_relay {
	uint32_t slot;
	int socket;		/* -1: QEMU has it */
	struct child *child;
	struct err end;		/* set once @child is NULL */
};

/* Of the migration under way, on the source. */
struct qemu_send {
	char address[QEMU_ADDRESS_MAX];
	struct hosts hosts;	/* numbers; none: QEMU connects to @address by itself */
	char host[QEMU_ADDRESS_MAX]; /* that of @address */
	uint16_t port, disks_port;
	stream_held held;
	VEC(struct qemu_relay *) relays;	/* owned */
	unsigned int relay_looks;
	bool ordered;		/* QEMU was told to migrate */
	bool finishing;		/* the mirrors were told to end */
	unsigned int braked;	/* rungs of the ladder with the brake pulled */
	uint64_t rung_start;	/* @least_start at the last rung */
	uint32_t rung_ms;	/* of the migration, when this rung began */
	struct stream_out *stream; /* while no address has answered yet */
	uint64_t max_bytes_per_s;
	int64_t deadline_us, outage_us;
	uint32_t downtime_ms; /* the limit now in force */
	unsigned int passes;
	uint64_t covered, pass_end;	/* bytes of memory dealt with so far; from how many on a pass counts, 0: not known yet */
	unsigned int settle_tries, figures_tries, yanks;
	bool paused_before;     /* by a person: then a failure leaves it paused */
	bool ending;            /* QEMU has said completed, failed or cancelled */
	enum domain_state over; /* how the guest ended itself meanwhile, maybe too late for a cancel; 0: it did not */
	char why[ERR_TEXT_MAX]; /* of our own cancel, or "" */
	/* While the rest shrinks the deadline is put off. In a pass it always does; the first passes of all count that begin with less. */
	uint64_t least, least_start;	/* bytes left: in this pass; at the beginning of the best pass so far */
	bool pass_begins, pass_counts;
	struct env_timer *deadline, *poll, *last_pass, *cancel, *mirrors;
};

/* Copies of disks under way. */
struct qemu_copies {
	uint64_t disks, ended;	   /* a bit for each */
	struct qemu_waiter waiter; /* for their end; else they are to end now */
	driver_progress_fn *progress;
	qmp_done_fn *closed; /* told once there are none any more */
	struct err result;
	struct env_timer *timer;
};

typedef void qemu_then_fn(struct domain *d, const struct err *err);

/* A freeze of the guest's file systems. */
struct qemu_quiesce {
	struct keeper *keeper; /* NULL: no thaw is owed */
	qemu_then_fn *then;
	bool ends; /* @then waits for the thaw, not for the freeze */
	struct err result;
	struct env_timer *timer; /* tells that no keeper could be started */
};

/* A plan that is being carried out. */
struct qemu_change {
	qemu_plan plan;
	size_t done;
	struct json_t *found; /* by ACT_LOOK */
	struct mono until;    /* the present action may be repeated; 0: it was not yet */
	struct env_timer *timer;
	struct child *child;
	qemu_then_fn *then;
};

/*
 * Invariants: @pidfd is -1 and @qmp NULL until the process is up; @waiter is set exactly while
 * @step is not STEP_NONE; a domain stands in qemu->domains until it is freed.
 */
struct domain {
	struct qemu *q;
	struct domain_info info;
	struct qemu_record record; /* as it stands in the run folder */
	int pidfd;
	VEC(struct loan *) loans;
	int last_fdset;
	int words; /* its standard error (qemu_stderr.c), or -1 */
	struct loop_fd *pid_watch;
	struct qmp_conn *qmp;
	enum step step;
	struct qemu_waiter waiter;
	VEC(struct qemu_waiter) kills;
	struct env_timer *timer;        /* reconnect, or gone without a process */
	char cause[ERR_TEXT_MAX];       /* of the next change of state, from an event */
	char address[QEMU_ADDRESS_MAX]; /* where we listen, the first of @listen_hosts */
	bool restores; /* see domain_args */
	struct hosts listen_hosts;
	struct stream_in *listening; /* until the stream begins */
	struct env_timer *look;	     /* for new peers of its connections */
	void (*when_awake)(struct domain *d); /* while it is woken for a step */
	struct env_timer *press;	      /* of its power button, once more */
	unsigned int presses;		      /* to come */
	int shutdown_port;		      /* has carried guest-shutdown; or -1 */
	/* Once the process is no more, while what it wrote may still be on its way: */
	bool ended;
	char end[ERR_TEXT_MAX];       /* why it ended */
	char waits_for[ERR_TEXT_MAX]; /* as it was told last */
	/* While it comes up: */
	struct qemu_argv argv, before; /* QEMU, and the program that has to run before it, if any */
	struct child *child;
	VEC(struct spec_nic) nics;
	uint32_t cpu_weight;
	struct host_pci pci[SPEC_PCI_MAX];
	uint64_t pinned_bytes; /* that it may lock for these */
	bool waits; /* to be started, see qemu_create_go_on */
	/* Held from the start of the process, by the agent that made it, to its end: */
	struct qemu_taps taps;
	/* While it is being adopted: */
	bool unannounced; /* found() is owed */
	bool leftover;    /* half-made by an earlier agent: it is only cleared away */
	struct env_timer *adopt_deadline;
	char run_state[32];
	struct qemu_send send;
	struct {
		struct child *child;	/* that starts the relay; NULL: @socket is not ours */
		int socket;		/* for QEMU */
		stream_out_fn *then;
		struct child *disks_child; /* that starts the relay of the disks */
	} tunnel;
	struct stream_way way;	/* of the last migration that this agent began, at either end */
	struct err way_failed;	/* the first refusal among the calls that set it up */
	uint32_t filled_aside;	/* a bit for each slot that is carried and read-only: a second node receives it */
	struct visit visits[VISIT_KIND_MAX]; /* under way, if @done is set */
	struct snapshot_params snapshot; /* while that is under way */
	unsigned snapshot_disk;          /* from which on the old one is still to be forgotten */
	struct {
		int fd;
		struct loop_fd *watch;	/* NULL: @fd is not open */
		struct env_timer *timer;
		bool missed;		/* the last one had no answer */
		struct qga *dialogue;	/* owned; set during VISIT_INFO */
	} ping;
	struct usage usage;		/* while VISIT_USAGE gathers it */
	struct qemu_copies copies;
	struct qemu_quiesce quiesce;
	struct {
		size_t jobs;		/* that were begun */
		enum mirror_action action;
		struct mono until;	/* it may take so long */
		struct env_timer *timer;
	} mirror;
	struct qemu_change change;
	struct {
		struct json_t *drives, *nodes;	/* owned; @drives is set during a try */
		struct mono tried;		/* 0: never */
	} relock;
	struct {
		struct child *child;	/* that flushes now */
		struct env_timer *timer; /* of the next time */
		void (*then)(struct domain *d); /* told once the first flush is over */
	} flush;
	uint64_t device_size[SPEC_DRIVES_MAX]; /* bytes, of those that are watched; else 0 */
};

/* qemu.c: life. */
struct domain *qemu_domain_new(struct qemu *q, const struct qemu_record *record);
void qemu_domain_free(struct domain *d);
void qemu_event(struct domain *d, enum domain_event event, const char *why);
void qemu_set_state(struct domain *d, enum domain_state state, const char *why);
/* Answers the step under way, if there is one. */
void qemu_step_done(struct domain *d, const struct err *err);
int qemu_step_begin(struct domain *d, enum step step, driver_done_fn *done, void *ctx,
		    struct err *ret_err);
/* The process is no more, or never was: tells everybody who waits and frees @d. */
void qemu_gone(struct domain *d, const char *why);
void qemu_kill_process(struct domain *d);
int qemu_save_record(struct domain *d, struct err *ret_err);
/* All that a guest's process leaves in the run folder. */
void qemu_remove_files(const struct qemu *q, const struct id *uuid);

/* qemu_console.c: who may use the consoles and screens. */
int qemu_consoles_make(struct qemu *q, const char *group, struct err *ret_err);
void qemu_consoles_open(const struct domain *d); /* its process is up */
void qemu_consoles_remove(const struct qemu *q, const struct id *uuid);

/* qemu_flush.c: its disks' caches are written, now and every few seconds until the end; then calls @then (may be NULL), also if that fails. */
void qemu_flush(struct domain *d, void (*then)(struct domain *d));
void qemu_flush_end(struct domain *d);

/* qemu_create.c: from a specification to a process that answers. */
int qemu_create(void *drv, const struct domain_args *args, driver_done_fn *done, void *ctx,
		struct domain **ret_domain, struct err *ret_err);
int qemu_prepare_in(void *drv, const struct domain_args *args, driver_done_fn *done, void *ctx,
		    struct domain **ret_domain, struct err *ret_err);
/* The accelerator is known, or taps have left: starts what waited for that. */
void qemu_create_go_on(struct qemu *q);
/* Ends a creation: tells why, then kills what there is of the process. */
void qemu_create_fail(struct domain *d, const struct err *err);
void qemu_create_release(struct domain *d);

/* The result points into @args and to @devices, which is filled. */
struct qemu_argv_args qemu_args_of(const struct qemu *q, const struct domain_args *args, bool devices[static SPEC_DRIVES_MAX]);

/* qemu_home.c */
char *qemu_home_path(const struct domain *d, const char *name); /* on the heap */
struct json_t *qemu_home_name(const struct domain *d, const char *name); /* the same as QEMU has to call it */
int qemu_home_put(const struct domain *d, const char *name, const void *data, size_t len, struct err *ret_err);
void qemu_home_secrets(const struct domain *d, struct json_t *object); /* its "file" or "dir" becomes a copy there */
void qemu_home_remove(const struct qemu *q, const struct id *uuid);

/* qemu_fd_pass.c */
/*
 * As qmp_conn_call, and QEMU gets the files that a blockdev-add, an object-add or a screendump names. Does not block: later
 * calls wait in the connection while an image is opened.
 */
void qemu_lend(struct domain *d, const char *command, const char *arguments, qmp_done_fn *done, void *ctx);
void qemu_lend_forget(struct domain *d);
/* Looks only below /dev, so it touches no share. */
bool qemu_is_device(const char *path);
/* What QEMU calls @file: returns @file, or @ret. */
const char *qemu_real_path(const struct domain *d, const char *file, char ret[static PATH_MAX]);

/* qemu_change.c */
int qemu_change(void *drv, struct domain *d, const struct guest_spec *from, const struct domain_args *to, driver_done_fn *done, void *ctx,
		struct err *ret_err);
/* Carries out d->change.plan. Calls @then unless the process ends; from inside if the plan is empty. */
void qemu_change_run(struct domain *d, qemu_then_fn *then);
void qemu_change_forget(struct domain *d);
void qemu_device_left(struct domain *d, const struct json_t *data);

/* qemu_relock.c */
void qemu_relock(void *drv, struct domain *d, const struct guest_spec *spec, int64_t pause_us);
void qemu_relock_look(struct domain *d);	/* its process is known: sets info.unlocked */
void qemu_relock_forget(struct domain *d);

/* qemu_wire.c: @done gets @d. */
int qemu_wire(struct domain *d, const struct spec_nic *nic, child_done_fn *done, struct child **ret_child, struct err *ret_err);
extern const char qemu_unwire_script[]; /* $1: one of the guest's taps */

/* qemu_state.c */
int qemu_state_argv(struct domain *d, const struct domain_args *args, struct err *ret_err); /* fills d->before */
int qemu_state_prepare(struct domain *d, child_done_fn *done, struct err *ret_err); /* runs it as d->child; @done gets @d */
bool qemu_tpm_end(const struct domain *d); /* kills the guest's swtpm; true once there is none */

/* qemu_backup_worker.c */
int qemu_keep(void *drv, struct domain *d, const char *order, keeper_done_fn *done, void *ctx, struct keeper **ret, struct err *ret_err);
void qemu_keep_stop(struct keeper *k);
void qemu_keep_listen(struct keeper *k, void (*spoke)(void *ctx)); /* called whenever it has printed something */
void qemu_keep_abandon(struct keeper *k); /* stops it; nothing is called any more */
void qemu_keepers_forget(struct qemu *q); /* they clear up by themselves */

/* qemu_quiesce.c. Each @then is called once, unless the process ends. */
/* Calls @then when the file systems are frozen, or the guest has not done it. It gets an error only if the guest could not be asked. */
void qemu_quiesce_begin(struct domain *d, qemu_then_fn *then);
/* Begins the thaw. A paused guest carries it out as soon as it runs. */
void qemu_quiesce_release(struct domain *d);
/* Thaws, if that is owed, and then passes on @err, or else a failure of the thaw; maybe from inside. */
void qemu_quiesce_end(struct domain *d, const struct err *err, qemu_then_fn *then);
void qemu_quiesce_forget(struct domain *d); /* the thaw still happens */

/* qemu_slice.c: see slice.h. */
bool qemu_slice_freezes(const struct qemu *q); /* no QEMU may answer before the thaw */
void qemu_slice_take(const struct domain *d, int pid); /* into the guest's cgroup */
void qemu_slice_take_tpm(const struct domain *d);
bool qemu_slice_is_marked(const struct domain *d);
void qemu_slice_mark(const struct domain *d);
void qemu_slice_age_mark(const struct domain *d);
void qemu_slice_unmark(const struct domain *d, bool new_too);

/* qemu_pci.c */
bool qemu_pci_offers(void *drv, const struct host_pci *device);
int qemu_pci_claim(struct domain *d, const struct domain_args *args, struct err *ret_err); /* fills d->pci */
void qemu_pci_allow_pinning(const struct domain *d); /* before the guest runs */
bool qemu_pci_is_released(const struct domain *d); /* after its process has ended */

/* qemu_offers.c */
bool qemu_offers(void *drv, struct buf *out);

/* qemu_taps.c: the taps of a guest, from before its process to after it. */
int qemu_taps_open(struct domain *d, struct err *ret_err); /* those of d->nics */
void qemu_taps_close(struct qemu_taps *t);
/* The process is gone: its taps go too, and nobody here waits for that. */
void qemu_taps_leave(struct domain *d);
bool qemu_taps_are_leaving(const struct qemu *q, const struct id *uuid);
void qemu_taps_forget(struct qemu *q); /* those that leave do so by themselves */

/* qemu_disk.c: disks of a guest that stands or runs. */
int qemu_resize(void *drv, struct domain *d, unsigned disk, uint64_t bytes, driver_done_fn *done, void *ctx, struct err *ret_err);
int qemu_snapshot(void *drv, struct domain *d, const struct snapshot_params *params, driver_done_fn *done, void *ctx,
		  struct err *ret_err);

/* qemu_copy.c: disks that are copied while their guest goes on. */
/* Opens what they are copied to; see snapshot_params. What fails is told at the end. */
void qemu_copies_open(struct domain *d, const struct snapshot_params *params);
/* The jobs were begun, or not: the step under way is over, and answered when they are. */
void qemu_copies_follow(struct domain *d, const struct err *begun);
void qemu_snapshot_stop(void *drv, struct domain *d);
/* Ends those that nobody waits for, and asks query-status for @closed once they are closed. */
void qemu_copies_end(struct domain *d, qmp_done_fn *closed);

/*
 * QEMU hands the error of a copy to the guest that writes there meanwhile, and stops it. Nothing is wrong with its own disk: it may go on, as
 * one that waits for space.
 */
void qemu_copies_ended(struct domain *d);

/* qemu_mirror.c */
/*
 * Why a job of query-block-jobs has failed; NULL: it has not. Our mirrors pause at an error of their target. If one ended
 * just as its guest is stopped, QEMU before 8.2.3 would leak its filter, and refuse each later job for that disk.
 */
const char *qemu_mirror_error(const struct json_t *job);
int qemu_mirror(void *drv, struct domain *d, const struct mirror_params *params, driver_done_fn *done, void *ctx, struct err *ret_err);

/* qemu_thin_grow.c: images that fill their devices. */
/* Its state is known anew: a guest that runs is watched, and one whose disk failed may stand for want of space. */
void qemu_room_begin(struct domain *d);
void qemu_room_event(struct domain *d, const struct json_t *data);
/* Of a disk that has stopped its guest, as query-block tells it: whether that may end by itself. */
bool qemu_room_may_heal(const char *status, const char *file);
void qemu_grown(void *drv, struct domain *d);

/* qemu_watch.c: what QEMU and the kernel say by themselves. */
/*
 * Watches process @pid, which is known by its @start, or (0) by its command line. -ESRCH: it is
 * not there; other errors say nothing about that.
 */
int qemu_attach(struct domain *d, int pid, uint64_t start, struct err *ret_err);
int qemu_connect(struct domain *d, struct err *ret_err);
/* Connects, now and again until it succeeds, and asks for the state. */
void qemu_reconnect(struct domain *d);
/* What QEMU's run state means for this domain. */
enum domain_state qemu_state_of(const struct domain *d, const char *run_state);

/* qemu_left.c: connections to storage servers that outlive their process. */
void qemu_left_look(struct domain *d);	/* whom it is connected to now */
void qemu_left_watch(struct domain *d); /* the same, now and again if there is anybody */
/* The process is no more: ends its connections, or waits for their end; then qemu_gone. */
void qemu_left_end(struct domain *d, const char *why);

/* qemu_wake.c: guests that sleep. */
/* Wakes one that has suspended itself; then, in any case, calls @then. */
void qemu_wake(struct domain *d, void (*then)(struct domain *d));
/* The power button was pressed: asks the guest agent too, and repeats both now and then, for as long as the guest runs. */
void qemu_press_on(struct domain *d);
void qemu_press_forget(struct domain *d);

/* qemu_port.c: whether the guest says that it is ready. */
void qemu_port_ask(struct domain *d);
void qemu_port_event(struct domain *d, const struct json_t *data);

/* qemu_guest_query.c, qemu_usage.c, qemu_ping.c: see guest_query.h. */
int qemu_visit(void *drv, struct domain *d, const struct visit *visit, struct err *ret_err);
void qemu_visit_done(struct domain *d, enum visit_kind kind, const struct visit_result *result);
void qemu_ping(struct domain *d);
void qemu_ask_info(struct domain *d);
void qemu_usage_read_wait(const struct domain *d, const struct json_t *cpus, struct usage *ret);
void qemu_ping_forget(struct domain *d);
void qemu_visits_end(struct domain *d); /* the process is gone: they fail */
int qemu_usage_read(const struct domain *d, const struct json_t *blockstats, struct usage *ret, struct err *ret_err);

/* qemu_adopt.c. */
void qemu_adopt(void *drv);
/* Asks QEMU for its state, of which nothing is known. */
void qemu_adopt_ask(struct domain *d);
void qemu_adopt_known(struct domain *d); /* tells found(), if that is owed */
void qemu_adopt_check(struct qemu *q); /* tells adopted() when nothing is owed any more */

/* qemu_stderr.c: keeps QEMU's standard error beyond its end. */
void qemu_words_keep(struct domain *d);
/* Tells once, as DOMAIN_EV_OBJECTS, what a receiving QEMU complains of. */
void qemu_words_tell(struct domain *d);
/* Appends QEMU's last error message, if there is one: less than 200 bytes. */
void qemu_words_explain_end(struct domain *d, struct buf *out);
void qemu_words_drop(struct domain *d);

/* qemu_parameters.c */
#define QEMU_TLS "migration-key"
void qemu_way_set(struct domain *d, bool source, qmp_done_fn *done); /* @done has to look at d->way_failed too */
qmp_done_fn qemu_way_must; /* keeps the first error there */

/* qemu_converge.c: another pass over the memory begins. */
void qemu_ladder_progress(struct domain *d, uint64_t covered_bytes);
void qemu_ladder_pass(struct domain *d);
/* Takes note of info.remaining_bytes. True if the migration has come closer to its end, which extends its deadline. */
bool qemu_ladder_advance(struct domain *d);

/* qemu_storage_migration.c */
unsigned qemu_carry_count(const struct domain *d);
void qemu_carry_plan(struct domain *d, const struct domain_args *args); /* adds to d->change.plan */
void qemu_carry_export(struct domain *d, struct stream_in *second); /* closes @second */
void qemu_carry_close(struct domain *d);  /* before the guest runs at the target */
void qemu_carry_begin(struct domain *d);  /* calls qemu_send_memory when the mirrors have caught up */
void qemu_carry_finish(struct domain *d); /* QEMU waits before the last pass */

/* qemu_tunnel.c */
bool qemu_tunnel_is_used(const struct domain *d);
/* Takes @network. @then gets @d and the socket for QEMU, maybe from inside; after forget or end it is not called. */
void qemu_tunnel_open(struct domain *d, int network, stream_out_fn *then);
void qemu_tunnel_forget(struct domain *d); /* a relay that QEMU uses goes on */
bool qemu_tunnel_end(struct domain *d);	   /* kills both relays; true once there is none */
/*
 * Starts the relay of the disks. The target gives its @listener, and gets one for QEMU's server. The source gives -1, and gets
 * a handle (hidden_socket.h). -1: d->way_failed says why.
 */
int qemu_tunnel_disks_open(struct domain *d, int listener);
bool qemu_tunnel_disks_end(struct domain *d);

/* qemu_incoming.c: the target's end, and what both ends need. */
bool qemu_address_ok(const char *address);
/* What QEMU calls a stream that it was given. */
#define QEMU_STREAM_FD "migration"
#define QEMU_STREAM_ARGS "{\"fdname\":\"" QEMU_STREAM_FD "\"}"
#define QEMU_STREAM_URI "fd:" QEMU_STREAM_FD
void qemu_listen(struct domain *d); /* the last part of prepare_in */
void qemu_incoming_event(struct domain *d, const char *status);

/* qemu_migrate.c: the source's end. */
int qemu_send(void *drv, struct domain *d, const struct send_params *params, driver_done_fn *done,
	      void *ctx, struct err *ret_err);
int qemu_cancel_send(void *drv, struct domain *d, driver_done_fn *done, void *ctx,
		     struct err *ret_err);
void qemu_migration_event(struct domain *d, const struct json_t *data);
void qemu_migration_pass(struct domain *d, const struct json_t *data);
/* Gives up a send under way, if there is one; how it ends comes by event. */
void qemu_send_stop(struct domain *d, const char *why);
void qemu_send_too_busy(struct domain *d); /* stops it, and sets domain_info.too_busy */
void qemu_last_pass(struct domain *d);    /* the source's vCPUs have stopped */
void qemu_send_resumed(struct domain *d); /* adopted while sending */
void qemu_send_memory(struct domain *d);
void qemu_send_disks_progress(struct domain *d, uint64_t done, uint64_t all);
void qemu_send_forget(struct domain *d);
/* qemu_relay.c. ready: 1 when all have reached the target, 0 before, -EIO when one has ended. */
void qemu_relay_start(struct domain *d, uint32_t slot, int tunnel); /* its handle, or -1 */
int qemu_relays_ready(const struct domain *d, struct err *ret_err);
void qemu_relays_end(struct domain *d);

#endif
