/* SPDX-License-Identifier: Apache-2.0
 * Private to agentd/exec: jobs and local domains. */
#ifndef DOMUS_EXEC_PRIV_H
#define DOMUS_EXEC_PRIV_H

#include "base/map.h"
#include "base/vec.h"
#include "exec/exec.h"
#include "exec/recall.h"
#include "policy/lookup.h"
#include "policy/notice.h"

typedef VEC(struct ticket) tickets;

/* A guest's process on this node, and the volumes that are mapped for it. At most one for each guest. */
struct local {
	char guest[MODEL_NAME_MAX];
	struct domain *domain;
	uint64_t epoch;			/* of the process */
	bool ending;			/* we have asked for its end */
	bool loaded_reported;
	enum guest_state reported;	/* the last state told by CMD_REPORT_STATE, GUEST_STATE_INVALID: none */
	enum domain_ready told_ready;	/* the last word of the guest told by CMD_REPORT_READY; DOMAIN_SILENT: none */
	enum end_cause cause;		/* why it will have ended; END_CAUSE_INVALID: nothing known yet */
	char why[ERR_TEXT_MAX];
	struct mono down_until, down_press;	/* node_down.c: how long it may take to power off, when it is asked again; 0: it was not asked */
	char trouble[ERR_TEXT_MAX];	/* why it stands, while its disk has stopped it */
	struct mono room_next;		/* before that no more room is asked for; 0: at once */
	unsigned stale_tries;		/* how often in a row it was continued, and met a stale file handle again */
	struct mono continued;		/* when it was last continued after an error of its disk */
	bool room_failed;		/* the last time there was none */
	/* of a migration's target: whether its disks are seen as the source has left them */
	enum { FOLLOWS_NOT, FOLLOWS_SOON, FOLLOWS } follows;
	struct mono mend_next;		/* before that no ejected device is plugged in again */
	bool tickets_known;
	tickets tickets;
	enum access_mode asked_mode;	/* the last one asked of storage for them; ACCESS_MODE_INVALID: ask */
};

/* An operation of the model that is being carried out here. Stands until the model no longer has it. */
struct job {
	struct exec *x;
	struct operation op;
	bool inherited;			/* ordered before this agent came up: an earlier one may have done a part */
	bool busy;			/* a call is under way whose completion steps the job again */
	bool waits;			/* busy, but only with @timer (job_wait) */
	bool done;			/* reported */
	bool dropped;			/* no longer in the model; freed when not busy. Until then other jobs of its guest wait */
	bool created;			/* the process was asked for by this job */
	struct mono locked;		/* when it was last told that another process has a disk; 0: none had */
	bool unlocked;			/* of a start: it has met the locks of a dead process, and goes without */
	bool asked;			/* its one attempt was begun (a stop: the guest was asked; of the source's resume: the cancel) */
	bool tried;			/* of the source's resume: the resume itself was begun; of a fence: Pacemaker has shot once */
	bool powered_off;		/* of a stop: the guest has done it */
	bool expired;			/* of a stop: its time is over */
	/* of a stop: then it is, whether the guest could be asked or not; 0: it has not begun. Of a fence: not before that */
	struct mono until;
	bool killed;			/* of a fence: its agent had to be */
	bool released;			/* what an earlier agent may have mapped was given back */
	char failure[ERR_TEXT_MAX];	/* what went wrong; reported once nothing is left behind */
	struct guest_spec *spec;
	VEC(char *) paths;		/* of the volumes mapped so far */
	tickets tickets;
	struct env_timer *timer;
	struct levels *fence;
	uint32_t level;			/* of a fence: the one that gave the proof */
	/* of a migration's target, about the volume after the first @parts: */
	enum { SPARE_UNSEEN, SPARE_FREE, SPARE_CLAIMED } spare;
	struct keeper *keeper;		/* moves saved memory from or to @places[0]; then it is @copied */
	/* of a change: */
	struct guest_spec *from;	/* @spec is where it goes */
	char refusal[ERR_TEXT_MAX];	/* not empty: it is being taken back, for this reason */
	struct {
		bool holds;		/* the guest must not run any more */
		bool has_looked, has_frozen, is_switching, has_switched;
		unsigned per_cent, failures;
	} mirror;
	/* of volumes: */
	size_t parts;			/* so many calls of the storage are through */
	bool with_guest;		/* its process has them open here */
	uint64_t size;			/* that an image has */
	bool foreign;			/* it cannot be made: what lies there is not its own */
	struct mono told;		/* when its progress was reported last */
	uint32_t strides;		/* of a migration: as far as that was */
	bool copied;			/* the hypervisor has done so with what it was given a place for */
	char *places[SPEC_DRIVES_MAX];	/* of a snapshot, by part: what the hypervisor copies that volume to; else NULL */
};

struct pool_name {
	char name[MODEL_NAME_MAX];
};

struct measuring {
	struct exec *x;
	char pool[MODEL_NAME_MAX];
};

struct exec {
	struct exec_conf conf;
	uint32_t node;			/* 0 before the first sync */
	bool adopted, synced;
	uint64_t pools_seen;		/* highest revision of a pool that storage was told */
	VEC(struct pool_name) pools;	/* that storage was told, and has not been told to forget */
	struct map *locals;		/* guest -> struct local */
	struct map *jobs;		/* operation -> struct job */
	VEC(struct job *) leaving;	/* dropped ones whose call is still under way */
	VEC(struct release *) releases;
	struct env_timer *remap;
	struct env_timer *measure;	/* armed from the first sync on */
	VEC(struct measuring *) measurings;	/* under way */
	VEC(uint64_t) keys;		/* of the lives that may write to shared disks */
	uint64_t keys_revision;
	struct recalls recalls;
	struct env_timer *watch;
	unsigned watch_yields;		/* times in a row that it was put off for a start */
	struct map *watchings;		/* pool -> struct watching; NULL: before the first sync. Those of pools that are gone stay */
	struct map *markings;		/* pool -> struct marking; those of pools that are gone stay */
	VEC(struct growth *) growths;	/* under way */
	struct env_timer *room_again;
	struct mono room_at;		/* when that comes, if it is armed */
	VEC(struct asking *) askings;	/* fence devices that are being asked */
	struct env_timer *device_timer;
	struct map *confirmed;		/* node -> index of the last proof that Pacemaker was told of */
	bool devices_known;		/* the level is one at which the cluster keeps what they are worth */
	struct {
		uint32_t node;		/* 0: none yet */
		uint64_t set;		/* which device of it */
		bool denied;		/* it said that a node in the ring is off, in this life: */
		struct id life;
	} device_asked;			/* the last one that was asked because its hour had come */
	struct {
		uint64_t cut;		/* of this node's record; the rest is about that one */
		uint64_t after, at;	/* by their `set`: the last device that is on, and the one of @job */
		struct fence_job *job;
		struct env_timer *again;
		char failure[ERR_TEXT_MAX];
	} unfence;
	bool down;			/* exec_node_down was called, and the cluster does not know it yet */
	struct env_timer *down_timer;
	struct map *taken_down;		/* guest -> uint64_t *: epoch of a process that ended by that */
	struct map *ended;		/* guest -> uint64_t *: epoch whose end was reported */
	char mending[MODEL_NAME_MAX];	/* the guest whose ejected devices are being plugged in; its jobs wait */
	struct map *backups;		/* guest -> struct backup_run */
	struct env_timer *backups_timer;
	struct map *kept;		/* port -> struct kept */
	struct env_timer *keeper_timer;
	struct env_timer *offers_timer;
	int64_t offers_wait_us;
	uint64_t offers_term;		/* the last one in which the offers were compared */
	char own_key[STREAM_KEY_SIZE];	/* as the driver offers it */
	struct {
		struct command gone;	/* of the spare file that is being removed, or was last */
		bool busy;
		struct mono next;	/* the same one not before */
	} sweep;
	struct map *pulses;		/* guest -> struct pulse */
	struct env_timer *pulse_timer;
	struct map *installers;		/* guest -> struct installer */
	struct env_timer *installer_timer;
	struct map *locks;		/* pool -> struct lock */
};

void exec_log(const struct exec *x, int priority, const char *fmt, ...) __attribute__((format(printf, 3, 4)));
/* Reports an event that changes nothing. */
void exec_note(const struct exec *x, const char *subject, struct notice what);
bool exec_may_run(const struct exec *x);
bool exec_is_me(const struct exec *x, const struct owner *o);

/* volumes.c */
/* A process that is no more: what is to be said of it once its volumes are free. */
struct ending {
	uint64_t epoch;
	enum end_cause cause;
	char why[ERR_TEXT_MAX];
};
typedef void released_fn(struct exec *x, const char *guest, const struct ending *end);
struct release;
void release_free(struct release *r);		/* whatever is under way is not awaited */
/* Unmaps; then calls @done (may be NULL, with any @end), from inside when there is nothing to unmap. @list is copied. */
void volumes_release(struct exec *x, const char *guest, const tickets *list, released_fn *done, const struct ending *end);
/* The same for all volumes that the model says the guest has: an agent before us may have mapped them. */
void volumes_release_known(struct exec *x, const char *guest, uint64_t epoch, released_fn *done, const struct ending *end);
void volumes_release_strange(struct exec *x);	/* all that no process here can have: an agent before us died over them */
/*
 * By what this node maps a volume for a process of @epoch. Guests that share one have the same ticket, whatever is asked for: its epoch is
 * the volume's, and the last of them gives it back.
 */
struct ticket volumes_ticket(const struct exec *x, const char *pool, const char *name, uint64_t epoch, enum access_mode mode);
bool volumes_is_shared(const struct exec *x, const struct ticket *t);
void volumes_tickets(const struct exec *x, const char *guest, uint64_t epoch, tickets *ret);
void volumes_hand_over(tickets *from, struct local *l);	/* they are given back with the process from now on */
bool volumes_is_read(const struct exec *x, const struct volume *v);	/* by a guest of this node that has it, or a thin copy of it */
bool volumes_leave(const struct exec *x, const char *guest);	/* some are being unmapped */
/* Maps all that a process has in another mode of its own epoch; tries until it is so or another mode is asked for. */
void volumes_map_as(struct exec *x, struct local *l, enum access_mode mode);
bool volumes_are(const struct exec *x, const struct local *l, enum access_mode mode);

/* space.c */
void space_watch(struct exec *x);		/* from now on, if it does not yet */
/* What one node does for all, who see the same places: this is the first that could work at volumes. */
bool space_is_ours(const struct exec *x, const struct pool *p);	/* of the nodes that have @p; NULL: of all */
void space_free(struct exec *x);		/* after the storage has forgotten what is under way */

/* replicas.c */
void keeper_watch(struct exec *x);		/* for as long as this node is a holder of a replicated pool */
struct storage_copy keeper_copy(const struct exec *x, const struct volume *v);	/* @v may be NULL */

/* lives.c */
void lives_follow(struct exec *x);		/* the model has changed, or the gate is open again */
void lives_forget(struct exec *x);		/* the gate has closed */

/* node_down.c */
/* The process that has just ended did so since its node is shut down; this is remembered. */
bool node_down_took(struct exec *x, const struct local *l);
bool node_down_took_before(const struct exec *x, const char *guest, uint64_t epoch);	/* the same of one that ended earlier */
enum end_cause node_down_cause(const struct exec *x);
void node_down_follow(struct exec *x);		/* the majority can be reached: it hears that this node is shut down */
void node_down_free(struct exec *x);

/* pulse.c */
void pulse_watch(struct exec *x);		/* for as long as a guest here may have an agent_timeout_s */

/* unfence.c */
void unfence_follow(struct exec *x);
void unfence_stop(struct exec *x);
bool unfence_holds(struct job *j);		/* the job has to wait; after a failed unfencing it fails instead */

/* op_other.c; @victim may be NULL */
void exec_fence_request(const struct node *victim, const struct fence_device *d, struct fence_request *ret);

/* devices.c */
/* Tells Pacemaker of new proofs that are not its own. */
void devices_confirm(struct exec *x);
void devices_watch(struct exec *x);		/* from now on, if it does not yet */
void devices_free(struct exec *x);

/* watch.c */
void watch_pools(struct exec *x);		/* from now on, if it does not yet */
void watch_free(struct exec *x);		/* after the storage has forgotten what is under way */

/* marks.c */
void marks_forget_pool(struct exec *x, const char *pool);	/* it was deleted: its folder is anybody's */
void marks_follow(struct exec *x);		/* the model has changed, or the gate is open again */
bool marks_forbid(const struct exec *x, const char *pool, struct err *ret_err);	/* its place is another pool's too, or a bare mount point: nothing is to be done to volumes there */
bool marks_are_awaited(struct exec *x, const char *pool);	/* this agent's first look at its directory has not ended */

/* thin_grow.c */
struct growth;
void room_look(struct exec *x, struct local *l);	/* gets its images more room, if they need some */
/*
 * For a migration's target, once the stream has begun: the guest's images do not grow any more from then on. Has the storage look at them
 * anew, unless this node sees all of them already. Returns true when it does; else exec_events.moved tells when to call this again.
 */
bool room_catch_up(struct exec *x, struct local *l);
void room_give_up(struct exec *x, const char *guest);	/* its process is gone: its volumes are to be free soon */
void room_free(struct exec *x);			/* after the storage has forgotten what is under way */

/* pool_lock.c */
void locks_new(struct exec *x);			/* the storage takes them from here */
void locks_follow(struct exec *x);		/* the model has changed, or the gate is open again */

/* local.c */
void local_free(void *local);
struct local *local_get(const struct exec *x, const char *guest);
struct local *local_of(const struct exec *x, const struct domain *d);
struct local *local_add(struct exec *x, const char *guest, struct domain *d, uint64_t epoch);
enum domain_state local_state(const struct exec *x, const struct local *l);
bool local_is_owner(const struct exec *x, const struct guest *g, uint64_t epoch);	/* this node, by the grant of that epoch */
void local_crash(struct exec *x, struct local *l, const char *why);	/* ends it, and reports that as a crash */
void local_end(struct exec *x, struct local *l);		/* kills it unless that is under way */
bool local_is_frozen(const struct exec *x, const char *guest);
void local_reconcile(struct exec *x);				/* ends what must not run, reports what differs */

/* jobs: exec.c */
void job_step(struct job *j);
void job_step_guest(struct exec *x, const char *guest);		/* all jobs of a guest */
struct job *job_of(const struct exec *x, const char *guest, enum op_kind kind);	/* that has not reported yet; NULL: none */
bool job_has(const struct exec *x, const char *guest, enum op_kind kind);	/* one that has not reported yet */
bool job_begin(struct job *j, int started, const struct err *err);	/* after a call that returned @started: busy, or failed */
void job_wait(struct job *j);				/* busy for a moment: then the next step tries again */
void job_wait_for(struct job *j, int64_t us);
void job_called(void *job, const struct err *err);		/* driver_done_fn, storage_done_fn: an error fails the job */
void job_fail(struct job *j, const char *why);
void job_report(struct job *j, const char *detail);		/* done: success, or failure when there is one */

/* The steps of each kind: look at what is there, do the next thing; called again whenever something has changed. */
void step_start(struct job *j);
void step_stop(struct job *j);
void step_kill(struct job *j);
void step_pause(struct job *j);
void step_resume(struct job *j);
void step_prepare_in(struct job *j);
void step_send(struct job *j);
void move_progress(struct exec *x, const struct local *l);	/* a migration's source has sent more */
void step_activate(struct job *j);
void step_resume_source(struct job *j);
void step_fence(struct job *j);
struct fence_runner exec_gated_fence(struct exec *x);	/* asks the gate before each call of an agent but `on` (rule G5) */
void fence_job_end(struct job *j);		/* kills its agent; what that has told the device may still happen */
void step_volume(struct job *j);		/* makes or deletes one */
void step_volume_change(struct job *j);
void volume_job_give_up(struct job *j);		/* what it waits for ends soon, if that can be given up */
/* A guest's process is gone: its volumes are to be free soon. What is given up is begun anew without it. */
void volume_jobs_give_up(struct exec *x, const char *guest);

/* op_change.c */
void step_change(struct job *j);
void step_reset(struct job *j);
/* Gives back the volumes of @l that @definition lacks, which steps the job again. */
void job_release_rest(struct job *j, const struct guest *definition, struct local *l);
void change_mend(struct exec *x, const struct guest *g, struct local *l);	/* plugs in what the guest has ejected */

/* op_mirror.c */
void step_mirror(struct job *j);
void step_mirror_end(struct job *j);
bool mirror_holds(const struct exec *x, const struct guest *g);	/* rule M2: only step_mirror_end may continue it */

/* storage_migration.c */
bool carry_prepare(struct job *j, const struct guest *g);	/* true once the target has files for all that goes along */
void carry_sweep(struct exec *x);				/* removes this node's spare files that no migration fills */

/* op_move.c: false while the ledger lacks the key of one end. */
#define KEY_US (20 * US_PER_MS)
bool move_way(const struct exec *x, const struct guest *g, struct stream_way *ret);

/* backups.c, backup_order.c */
void backups_follow(struct exec *x);
bool backup_gives_way(struct exec *x, const char *guest);	/* true: its backup is still ending */
void step_backup(struct job *j);
/* Whether the guest agent is to freeze the file systems for a backup, a snapshot or a clone. */
bool guest_wants_freeze(const struct guest *g);
/* @paths: of a stopped guest's volumes; else NULL. */
void backup_order(const struct exec *x, const struct guest *g, const struct guest_spec *spec, char *const *paths, struct buf *out);

/* op_memory.c */
void step_save(struct job *j);
void step_load(struct job *j, const struct guest *g);	/* a start from g->loading */
void memory_take_cards(struct guest_spec *spec);	/* its ports stay */
bool memory_is_unused(const struct job *j);		/* by this start, for certain */

/* offers.c */
void offers_watch(struct exec *x);		/* from now on, if it does not yet */
struct host_pci offers_pci_of(const struct pci_device *d);	/* as the driver takes it */

/* op_create.c */
/* False: the job has failed. */
bool job_parse(struct job *j, const struct guest *definition, struct guest_spec **ret_spec);
/* The same with the names of networks, for a backup. */
bool job_parse_as_defined(struct job *j, const struct guest *definition, struct guest_spec **ret_spec);
/* Drivers know only bridges and VLANs. job_parse has done this. */
void machine_resolve_networks(const struct exec *x, struct guest_spec *spec);
/* Maps the next volume of j->spec, and adds to j->tickets. False when all are mapped. */
bool job_map_next(struct job *j, enum access_mode mode);
void job_mapped(void *job, const struct err *err, const char *path);	/* for storage_map: adds to j->paths */
void job_forget_paths(struct job *j);
/* What the driver is told of a guest. @args points into the rest, and to what machine_describe was given. */
struct machine {
	struct domain_args args;
	const char *formats[SPEC_DRIVES_MAX];
	bool shared[SPEC_DRIVES_MAX];
	char cpu[sizeof(((struct guest *)0)->cpu)];
};
void machine_describe(const struct exec *x, const struct guest *g, const struct guest_spec *spec, char *const *paths, struct machine *ret);
/* Turns discard off for files that were created with all their space: a trim would give it away. */
void machine_keep_reserved(const struct exec *x, struct guest_spec *spec);
/* Turns iothread off if the QEMU that runs @g here, or will, is too old for it. The guest sees the same machine. */
void machine_limit_iothreads(const struct exec *x, const struct guest *g, struct guest_spec *spec);
/* The slot of the drive in which @g has that volume; -1: none. */
int machine_slot(const struct guest *g, const char *pool, const char *volume);

void job_release_volumes(struct job *j);	/* what was mapped for a process that never came to be */
/* Gives back what this node has mapped for a guest without a process, whichever job mapped it. True once all of it is free. */
bool job_free_volumes(struct job *j);
/*
 * Does the next thing towards a process of the job's guest, under the job's epoch: maps a volume, or has the driver make the process. True
 * once the process is here; else something is under way, or the job has failed.
 */
bool job_make_process(struct job *j, enum access_mode mode, bool incoming);

/* The addresses at which the target of @g's migration receives: the ring's, unless its resource names one. */
void move_hosts(const struct exec *x, const struct guest *g, struct hosts *ret);

#endif
