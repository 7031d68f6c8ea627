/* SPDX-License-Identifier: Apache-2.0
 * The model: all that a cluster has agreed on, as values. The same on every node at the same
 * ledger index. */
#ifndef DOMUS_POLICY_MODEL_H
#define DOMUS_POLICY_MODEL_H

#include "base/buf.h"
#include "base/id.h"
#include "base/map.h"
#include "base/table.h"
#include "base/vec.h"
#include "policy/fact.h"
#include "policy/model/model_account.h"
#include "policy/model/model_alert.h"
#include "policy/model/model_backup.h"
#include "policy/model/model_event.h"
#include "policy/model/model_fence.h"
#include "policy/model/model_guard.h"
#include "policy/model/model_job.h"
#include "policy/model/model_mirror.h"
#include "policy/model/model_move.h"
#include "policy/model/model_network.h"
#include "policy/model/model_pci.h"
#include "policy/model/model_task.h"
#include "policy/model/model_template.h"
#include "policy/model/model_timed.h"
#include "policy/model/model_update.h"
#include "policy/model/model_user.h"
#include "policy/model/model_web.h"

#include <stdint.h>

#define MODEL_EVENTS_MAX 10000	/* the newest are kept */
#define MODEL_EVENTS_LEVEL4 1000
#define MODEL_REASONS_MAX 16	/* per guest, the newest */
#define MODEL_MEMBERS_MAX 64	/* agents in the group */
#define COMMAND_SPEC_MAX    (20 * 1024)	/* bytes of a guest's specification */
#define COMMAND_VOLUMES_MAX 16		/* of one guest */

/* What a person wants of a guest. */
enum desired {
	DESIRED_STOPPED,
	DESIRED_RUNNING,
	DESIRED_PAUSED,
	DESIRED_MAX,
	DESIRED_INVALID = -1
};
TABLE_DECLARE(desired, enum desired);

enum guest_state {
	GUEST_STOPPED,		/* no process anywhere, none wanted or not yet placed */
	GUEST_STARTING,		/* owned; its start operation is under way */
	GUEST_RUNNING,
	GUEST_PAUSED,		/* by a person */
	GUEST_STOPPING,		/* its stop or kill operation is under way */
	GUEST_MIGRATING,	/* see struct move */
	GUEST_IO_ERROR,		/* stopped by its disk; the process stands */
	GUEST_LOST,		/* its owner's node is lost: nothing happens before a proof */
	/* no process anywhere (proven, or it ended by itself), to be started again */
	GUEST_RECOVERING,
	/* given up after too many failures: a person must act; the reason says why */
	GUEST_HELD,
	GUEST_STATE_MAX,
	GUEST_STATE_INVALID = -1
};
TABLE_DECLARE(guest_state, enum guest_state);

enum after { AFTER_STOP, AFTER_RESTART, AFTER_MAX, AFTER_INVALID = -1 };
TABLE_DECLARE(after, enum after);

/* Why something was done: the answer of `domus why`. */
struct reason {
	uint64_t index;
	int64_t time_us;
	struct event_body body;
};

struct guest_volume {
	char pool[MODEL_NAME_MAX], name[MODEL_NAME_MAX];
	bool readonly;
};

/* A failed start or an end by itself, remembered for limits. */
struct failure {
	uint32_t node;
	int64_t time_us;
	/* the start failed (this node is not tried again within the window) */
	bool start;
};

/* Migrations to that node have failed: until @until_us the guest goes there only if it can go nowhere else. */
struct move_miss {
	uint32_t node;
	uint32_t count;			/* in a row; each doubles the time */
	int64_t until_us;		/* ledger time */
};
#define MODEL_MISSES_MAX 64

/* So much of a resource that people have named: an integer fact of a node says how much of it is there. */
struct need {
	char name[FACT_NAME_MAX];
	uint32_t amount;		/* not 0 */
};
#define MODEL_NEEDS_MAX 16

enum install_phase {
	INSTALL_NONE,
	INSTALL_WAITING,	/* the disk is empty, or an empty one is being made */
	INSTALL_RUNNING,	/* the installer may write; the guest stands still at its first reset */
	INSTALL_DONE,		/* this phase and the next two only tell how the installation ended */
	INSTALL_STOPPED,
	INSTALL_FAILED,
	INSTALL_PHASE_MAX,
	INSTALL_PHASE_INVALID = -1
};
TABLE_DECLARE(install_phase, enum install_phase);

/* The mark "being installed" (policy/apply/install.c); since level 6. */
struct installation {
	enum install_phase phase;
	uint32_t attempt;		/* from 1 */
	char pool[MODEL_NAME_MAX], disk[MODEL_NAME_MAX];
	char answers[MODEL_NAME_MAX];	/* an ISO of that pool, which is deleted at the end; "": none */
	bool unwritten;			/* its process is ending, and has written to no disk. Since level 9 */
	uint32_t empty_runs;		/* processes that have ended so. Since level 9 */
};

/* Which side decides where and whether a guest runs. Domus guards ownership for all. */
enum manager { MANAGER_DOMUS, MANAGER_PACEMAKER, MANAGER_NOBODY, MANAGER_MAX, MANAGER_INVALID = -1 };
TABLE_DECLARE(manager, enum manager);

/* The resource by which Pacemaker manages a guest, and the parameters of its last orders. 0 and "": as for other guests. */
struct guest_resource {
	char name[MODEL_NAME_MAX];	/* "": none has given an order yet */
	uint32_t stop_timeout_s, mib_per_s, downtime_ms;
	uint32_t target;		/* the node that has @address */
	char address[64];		/* at which the target receives the guest */
};
#define MODEL_SUMS_MAX 32

/* Something that a node can give its guests: "uefi", "cpu:Haswell-v4". The words are the hypervisor's. */
struct offered {
	char word[MODEL_NAME_MAX];
};
typedef VEC(struct offered) offers;
#define MODEL_OFFERS_MAX 512

/*
 * A change of a running guest's devices. Invariant: @now and @then are set from OP_CHANGE's order until its report or the end of
 * the process, and their volumes are the guest's for as long.
 */
struct guest_change {
	struct guest *now, *then;	/* owned definitions: to run with, and for the next start */
	char failed[MODEL_TEXT_MAX];	/* why the last change or reset was not made */
};

/* The memory of a guest in a volume (policy/apply/memory.c). Invariant: that volume is there, and counts this record. Since level 6. */
struct memory {
	char pool[MODEL_NAME_MAX], volume[MODEL_NAME_MAX];
	uint64_t bytes;			/* 0: it is not written yet */
	uint64_t index;			/* at which this record was made */
	struct guest *machine;		/* owned; the definition that it ran with */
	uint32_t layout;
	bool bare;			/* it is a template's, and lacks the cards of @machine */
	bool ruled;			/* it is saved since its node is shut down, and stays wanted */
	char snapshot[MODEL_NAME_MAX];	/* "": it belongs to none */
	bool stands;			/* the guest was paused, and that snapshot is ordered */
	int64_t began_us, ended_us;
	offers host, dropped;		/* live_host and the dropped flags of its process; none: not known. Since level 9 */
};

/* A snapshot of a whole guest (policy/snapshot.h). Since level 9. */
struct guest_snapshot {
	char name[MODEL_NAME_MAX];
	uint64_t index;			/* at which it was ordered; its volumes' snapshots have the same */
	struct guest *definition;	/* owned; of that moment */
	char job[JOB_NAME_MAX];		/* that has taken it, and may delete it; or "" */
};

/* A definition as it came over HTTPS, without what Domus has added. */
#define MODEL_SENT_MAX 8192
struct sent_definition {
	char *text;			/* JSON */
	struct id sum;			/* of the specification that it became; @text describes no other */
};

struct guest {
	char name[MODEL_NAME_MAX];
	struct id uuid;
	uint64_t revision;		/* index of the last change */
	char *spec;			/* the specification: canonical JSON, opaque here but for nic.h */
	uint32_t memory_mib, vcpus;
	VEC(struct guest_volume) volumes;
	VEC(struct need) needs;		/* beside memory and processors; sorted by name */
	bool guest_agent;		/* it has a port by which it can say that it is ready */
	facts facts;
	enum after on_poweroff, on_reboot, on_crash;
	uint32_t stop_timeout_s, restart_max, restart_window_s;

	/* Since level 6. The members up to @wants are a definition (definition_record); while it has an owner, the one that it runs with. */
	uint32_t spec_level;		/* 0, or the level that it takes to read @spec */
	uint32_t balloon_mib;		/* of @memory_mib the guest is asked to use only so much; 0: all */
	char cpu[192];			/* the model that it got at its birth, unless @spec names one; "": Nehalem */
	offers wants;			/* it runs only where all these are offered */
	struct guest *next;		/* owned; the definition for its next start. NULL: the same, and always without an owner */
	struct guest_change change;
	uint64_t defined;		/* index at which one of its definitions changed last */
	uint32_t layout;		/* of its process; 0: layout 1, or it has none */
	uint64_t generation;		/* changes when a disk goes back in time; 0: none has. Since level 9 */
	bool reboots;			/* it is being stopped in order to start again */
	/* Of its process (cpu_flags.h, live.h); empty without one. Since level 9 */
	offers dropped;			/* the flags of @wants that it runs without */
	char hypervisor[MODEL_NAME_MAX];	/* its version, if its node has been updated since; else "" */

	VEC(uint32_t) sums;		/* of the files that have defined it, the present one last; since level 5 */
	uint64_t untried;		/* equals @defined while it has never run with that file; else 0 or older. Since level 9 */
	struct guest *fallback;		/* owned; the definition before that file, or NULL. It counts only while @untried does */
	enum manager manager;		/* since level 5 */
	struct guest_resource resource;

	enum desired desired;
	bool stop_now;			/* of desired stopped: without asking the guest */
	enum guest_state state;
	/* while LOST: what it goes back to if its node returns unfenced */
	enum guest_state before_loss;
	struct owner owner;		/* node 0 exactly when STOPPED, RECOVERING or HELD */
	/* phase not NONE exactly while MIGRATING (or LOST out of it) */
	struct move move;
	struct last_move last_move;
	struct guest_timed timed;
	struct manner manner;
	struct installation install;
	struct template_origin origin;		/* since level 8 */
	struct memory *saving, *saved, *loading;	/* owned; at most one is set: during OP_SAVE, up to the next grant, during OP_START */
	VEC(struct memory) memories;	/* of its snapshots */
	VEC(struct guest_snapshot) snapshots;
	char save_failed[MODEL_TEXT_MAX];
	struct mirror *mirror;		/* owned; NULL: none. Since level 9 */
	struct backups *backups;	/* owned; NULL: none was ever wanted */
	uint64_t operation;		/* the one under way for it, 0: none */
	uint32_t wanted_node;		/* asked for by `migrate` or `start --on`; 0: any */
	bool wants_move;		/* a person asked for a migration that has not begun */
	/* migrations that failed since the last success, or since its node's drain began */
	uint32_t move_failures;
	int64_t move_retry_us;		/* ledger time before which a drain begins no further one */
	int64_t resume_retry_us;	/* ledger time before which no further resume is ordered */
	/*
	 * it has run since a person wanted it to: then starts that fail are tried again, with
	 * growing pauses, and are no reason to give it up
	 */
	bool ran;
	bool ready;			/* it says so itself, since it runs (CMD_REPORT_READY); goes with it in migrations */
	VEC(struct failure) failures;	/* the oldest first; of each node the newest 32 */
	VEC(struct move_miss) misses;	/* by node; since level 5 */
	uint32_t last_node;		/* where its last process ended: it may come back there (node_capacity.h); 0: not known, or it has grown; since level 5 */
	uint32_t frozen_on;		/* the node that lost it by expiry (guard_left_frozen); since level 7 */
	bool stale_locks;		/* a file server may keep the image locks of a process that is proven dead; since level 10 */
	bool confirmed_off;		/* only a person's word says that its last process has ended; since level 10 */
	uint64_t unlocked;		/* epoch of a process that runs without image locks (guard_lacks_locks); since level 9 */
	uint32_t home;			/* the node that it had to leave, by a drain or a loss; 0: it is at home; since level 5 */
	struct downtime downtime;
	enum recovery_state recovery;
	char group[MODEL_NAME_MAX];	/* whose users may see it; "": none. Since level 9 */
	uint64_t grouped;		/* index since which it has had this group and this name */
	int64_t grouped_us;		/* time since which it has had this group */
	struct sent_definition *sent;	/* owned; NULL: none. Since level 9 */
	int64_t expires_us;		/* 0: never. Since level 9, as are the next two */
	uint32_t expiry_stage;		/* how many of its warnings, and its stop, are over */
	int64_t advised_us;		/* when balancing last chose it */
	bool is_probe;			/* a self-test's: no rule or job selects it (policy/selftest.h); since level 10 */
	VEC(struct reason) reasons;	/* the newest last */
};

enum node_state {
	NODE_ONLINE,
	NODE_MAINTENANCE,	/* online, but takes no guests and gives its own away */
	NODE_AWAY,		/* its agent is not in the group, but the node is in the ring */
	NODE_LOST,		/* not in the ring */
	NODE_FENCED,		/* proven off, in the life that owned something */
	NODE_ARBITER,		/* online, but it only votes: it owns nothing (rule L9) */
	NODE_STATE_MAX,
	NODE_STATE_INVALID = -1
};
TABLE_DECLARE(node_state, enum node_state);

/* Why a node that is still a voter is to be one no more. */
enum going {
	GOING_NOT,
	GOING_LEAVES,		/* `cluster leave`: it is here, and owns nothing */
	GOING_REMOVED,		/* `node remove`: it is gone, and owned nothing or is proven off */
	GOING_REPLACED,		/* `node replace`: likewise, when its successor is there */
	GOING_MAX,
	GOING_INVALID = -1
};
TABLE_DECLARE(going, enum going);

/* A node whose system is to be shut down: it takes no guests in this life any more, and gives its own away (policy/shutdown.h). */
enum shutdown {
	SHUTDOWN_NOT,
	SHUTDOWN_RULED,		/* as a rule says; without one they migrate */
	SHUTDOWN_STOPS,		/* likewise, but whoever would migrate is asked to stop, and starts elsewhere */
	SHUTDOWN_MAX,
	SHUTDOWN_INVALID = -1
};
TABLE_DECLARE(shutdown, enum shutdown);

#define MODEL_VERSION_MAX 32

struct node {
	uint32_t id;
	char name[MODEL_NAME_MAX];
	uint64_t revision;
	struct id incarnation;		/* of its present or last life; none: never seen */
	uint64_t born;			/* index of the OPEN that listed that life first; 0: that was before level 4 */
	uint64_t last_term;		/* the last term whose OPEN listed that life */
	enum node_state state;
	bool drain;			/* wanted: maintenance. Outlives being away or lost */
	bool drains_disks;		/* of @drain: disks in its own folders go along; since level 6 */
	bool ruled;			/* the same by a rule: see ha_ruled.c */
	enum shutdown shutdown;		/* of its present life */
	int64_t doubt_us;		/* ledger time since when the rules say something else than @ruled; 0: they do not */
	/*
	 * no voter any more: takes nothing new; the record goes once it owns nothing and is out
	 * of the ring
	 */
	bool leaving;
	/*
	 * a person wants it out: it takes nothing any more, and the record goes as soon as it is
	 * no voter. Invariant: who is going owns nothing and works at nothing
	 */
	enum going going;
	char successor[MODEL_NAME_MAX];	/* of GOING_REPLACED: who is to vote in its place */
	bool arbiter;			/* it votes and owns nothing (rule L9) */
	/* in the group, but the others have not heard it for long: then it counts as AWAY (rule L10) */
	bool silent;
	int64_t since_us;		/* ledger time at which @state began; AWAY: but for when there was no term */
	struct proof proof;
	/* facts, reported by its agent */
	uint64_t memory_mib;		/* for guests; 0: not yet reported, takes none */
	uint32_t cpus;
	char version[MODEL_VERSION_MAX];	/* of its agent; "": not told */
	facts facts;			/* set by people, programs and its agent */
	facts discovered;		/* those of @facts that discovery has set; since level 9, as is the next */
	char discovery_problem[MODEL_TEXT_MAX];
	offers offers;			/* sorted; none: not known. Since level 6 */
	VEC(struct pci_device) pci_devices;	/* since level 9 */
	bool missed;			/* an alert has told of its absence; since level 7 */
	struct node_guard guard;
	struct guard_terms terms;
	struct node_watchdog watchdog;
	/* fencing */
	char fence_agent[MODEL_NAME_MAX];	/* "": none */
	conf_params fence_params;
	struct node_fence fence;
	bool fence_power_on;		/* switch it on again once proven off */
	bool fence_wanted;		/* a person asked for it */
	uint64_t fence_operation;	/* under way, 0: none */
	uint32_t fence_attempts;	/* failed ones since it was lost */
	int64_t fence_retry_us;		/* ledger time before which no further one starts */
	struct fence_device_state device;	/* since level 5 */
	int64_t away_until_us;		/* it said that it leaves the ring until then, and is not fenced before; since level 5 */
};

enum volume_state {
	VOLUME_CREATING,
	VOLUME_READY,
	VOLUME_DELETING,
	VOLUME_FAILED,
	VOLUME_STATE_MAX,
	VOLUME_STATE_INVALID = -1
};
TABLE_DECLARE(volume_state, enum volume_state);

/* What a volume held at one moment. */
struct snapshot {
	char name[MODEL_NAME_MAX];
	uint64_t size;			/* of the volume, bytes */
	int64_t time_us;		/* ledger time at which it was there */
	uint64_t index;			/* at which it was ordered; since level 9 */
};
#define MODEL_SNAPSHOTS_MAX 64		/* of a volume */

struct volume_task;

struct volume {
	char pool[MODEL_NAME_MAX], name[MODEL_NAME_MAX];
	uint64_t revision;
	uint64_t size;			/* bytes */
	uint64_t created;		/* the ledger index of that; 0 before level 9 */
	int64_t created_us;		/* the ledger time of that; likewise */
	bool created_empty;		/* and not as a copy of anything; since level 9 */
	char made_from[24];		/* "volume", "image", or a backup's id; "" if it was empty or adopted; since level 9 */
	enum volume_draft draft;	/* since level 9, as is the next */
	bool moved;			/* it was in another pool before, where backups and sites may still expect it */
	enum volume_state state;
	/* of a FAILED one: what lies under its name is not its own, and stays when it is deleted; since level 5 */
	bool foreign;
	/* its creation failed or was given up, so a whole disk under its name may be another's; since level 5 */
	bool unmade;
	/* of a DELETING one: it was FAILED, so it is gone too if its pool's place is not there */
	bool was_failed;
	uint64_t operation;
	/* of CREATING: begun before by a node that did not say what came of it */
	bool again;
	/* why FAILED; of a READY one why the last thing that was to be done to it was not */
	char reason[MODEL_TEXT_MAX];
	char format[8];			/* "qcow2"; "": raw */
	bool sparse;			/* takes space when it is written to */
	/* a thin copy of this volume of its pool, which must not change any more; "": it holds all itself */
	char base[MODEL_NAME_MAX];
	/*
	 * 0: it is of one guest. Else it may be of several at a time, whose file system keeps them apart: the ledger index
	 * since which that is so, and the epoch of all their tickets
	 */
	uint64_t shared;
	bool medium;			/* an ISO: it is @shared unless it is replicated, and no guest writes it; since level 6 */
	VEC(struct snapshot) snapshots;	/* the newest last */
	uint32_t site;			/* in which of its pool's sites it lies (sites.h); 0: not known; since level 5 */
	uint64_t plugged;		/* index at which a running guest got it last: the least epoch of its tickets; since level 6 */
	/*
	 * A file of its name that is ours, and is not the volume (policy/storage_migration.h): what the migration of that epoch fills, or
	 * what is left to be removed by that node. Since level 6
	 */
	struct {
		uint32_t site, node;
		uint64_t epoch;
	} spare;
	bool memory;			/* it holds saved memory, and goes with the last of its @holders; since level 6 */
	uint32_t holders;
	uint32_t templates;		/* versions of templates that name it; since level 8 */
	uint64_t copied_with;		/* it is an unchanged copy of a disk that the memory of this index belongs to */
	/* Of a replicated volume (policy/copies.h); since level 6 */
	struct {
		uint32_t port;
		uint32_t stale;		/* the node whose copy may lack writes; 0: both are good */
		uint32_t deleted;	/* the node that has deleted its copy already */
		uint64_t made, turn;	/* indexes of its creation, and of the last report about a copy */
		uint32_t adopted_on;	/* the node whose copy keeps a former cluster's @label; since level 9 */
		char label[48];
	} copies;
	uint32_t per_cent;		/* of what is being done to it */
	uint64_t work_bytes;		/* what @per_cent is of, while an import has not settled @size; since level 9 */
	struct volume_task *task;	/* owned; NULL: nothing beyond what @state says */
};

/*
 * The right to change what all nodes have in common in a pool. Several tools of its holder may share it. Invariant: somebody waits only
 * while somebody holds it.
 */
struct pool_lock {
	struct owner holder;		/* its epoch is the holding's generation */
	int64_t since_us;		/* ledger time */
	struct owner next;		/* who has it after that; its epoch is 0. Who else wants it asks when this place is free */
};

/* What keeps a node's guests from a directory that it has found. */
enum pool_trouble {
	POOL_SOUND, POOL_SILENT, POOL_READ_ONLY, POOL_DENIED, POOL_STALE, POOL_EXPOSED, POOL_FAILING,
	POOL_TROUBLE_MAX,
	POOL_TROUBLE_INVALID = -1
};
TABLE_DECLARE(pool_trouble, enum pool_trouble);

/* What one node finds under a pool's path (sites.h). */
struct pool_sight {
	uint32_t node;
	uint32_t site;			/* 0: the pool is not there */
	bool lost;			/* of @site 0: the node has found the pool before; since level 9 */
	bool was_shared;		/* another node has found @site too, and finds it no more; since level 9 */
	enum pool_trouble trouble;	/* since level 10 */
};

struct pool {
	char name[MODEL_NAME_MAX];
	uint64_t revision;
	char backend[16];
	char path[MODEL_PATH_MAX];
	uint64_t total, free;		/* bytes of its place, as a node last told; 0: none has */
	struct pool_lock lock;
	/* The two nodes of a replicated pool, else zero; since level 6 */
	struct {
		uint32_t first, second;
		char secret[40];	/* of their links: never in an event, a reason or a reply */
	} holders;
	char identity[128];		/* what its place itself says that it is (storage/backend.h); "": not told; since level 5 */
	VEC(struct pool_sight) sights;	/* of the nodes that have looked; since level 5 */
};

enum op_kind {
	OP_START, OP_STOP, OP_KILL, OP_PAUSE, OP_RESUME,
	OP_PREPARE_IN, OP_SEND, OP_ACTIVATE, OP_RESUME_SOURCE,
	OP_FENCE, OP_VOLUME_CREATE, OP_VOLUME_DELETE,
	OP_VOLUME_RESIZE, OP_VOLUME_RENAME, OP_SNAPSHOT_CREATE, OP_SNAPSHOT_DELETE, OP_SNAPSHOT_REVERT, OP_IMAGE_EXPORT,
	OP_CHANGE, OP_RESET,
	OP_BACKUP, OP_SAVE,
	OP_MIRROR, OP_MIRROR_END,
	OP_KIND_MAX,
	OP_KIND_INVALID = -1
};
TABLE_DECLARE(op_kind, enum op_kind);

enum wipe { KEEP_BITS, WIPE_ZEROS, WIPE_DISCARDED, WIPE_KINDS, WIPE_KIND_INVALID = -1 };
TABLE_DECLARE(wipe, enum wipe);	/* "no", "zero", "discard" */

/*
 * What is being done to a volume. It stands until that is done or given up, so that another node can go on. Only the fields that
 * @kind names are set.
 */
struct volume_task {
	enum op_kind kind;
	uint64_t size;			/* RESIZE: bytes */
	char name[MODEL_NAME_MAX];	/* RENAME: the new one; SNAPSHOT_*: the snapshot's */
	/* CREATE: a copy of that volume, or of what @at kept of it; @from_pool "": of the same pool */
	char from[MODEL_NAME_MAX], at[MODEL_NAME_MAX], from_pool[MODEL_NAME_MAX];
	bool thin;
	char file[MODEL_PATH_MAX];	/* CREATE: from that image; EXPORT: to it */
	char format[16];		/* EXPORT: the image's */
	char sha256[65];		/* CREATE: that the image must have; "": any */
	uint32_t node;			/* who alone sees @file, in which life; 0: any node can do it */
	struct id incarnation;
	enum wipe wipe;			/* DELETE */
	uint64_t index;			/* at which it was ordered; since level 9, as all that follows */
	bool chain;			/* CREATE: @file is a backup's, and may name earlier ones of its guest */
	/* RENAME after a restore: the record has @name already, and its data still has this one (apply_restore.c) */
	char stored_as[MODEL_NAME_MAX];
	int64_t retry_us;		/* ledger time before which it is not tried again */
	uint32_t mib_per_s;		/* CREATE: limit of a copy from another pool; 0: none */
};

/*
 * What one life of a node was told to do. Its id is the ledger index that ordered it. It stands
 * in the model until its report is applied, or until what it was for has gone. Executors carry
 * it out idempotently.
 */
struct operation {
	uint64_t id;
	enum op_kind kind;
	uint32_t node;			/* who carries it out */
	struct id incarnation;
	char guest[MODEL_NAME_MAX];	/* or "" */
	uint64_t epoch;			/* of the guest's owner (or move target) for whom it acts */
	char pool[MODEL_NAME_MAX], volume[MODEL_NAME_MAX];
	uint32_t victim;		/* OP_FENCE: whom, in which life, last seen in which term */
	struct id victim_incarnation;
	uint64_t victim_term;
	int64_t deadline_us;		/* ledger time; then policy takes the other way out */
};

struct event {
	uint64_t seq;			/* 1, 2, 3 ...; one that was repeated leaves a gap (events.h) */
	uint32_t repeats;		/* earlier occurrences that it stands for; since level 5 */
	int64_t first_us;		/* when the first of them was */
	uint64_t index;
	int64_t time_us;
	char subject[MODEL_NAME_MAX];	/* the guest, node or volume */
	struct event_body body;
};

/* An agent that the last OPEN listed. */
struct model_member {
	uint32_t node;
	struct id incarnation;		/* none: in the group, has not spoken */
};

/* The last time a person had the ledger opened without the majority (rule L9). index 0: never. */
struct model_forced {
	uint64_t index;
	int64_t time_us;
	char at[MODEL_NAME_MAX];	/* the node where it was said */
	char off[MODEL_TEXT_MAX];	/* those of whom it was said */
};

/*
 * A person has told policy to keep its hands off: it fences nobody, recovers nothing and moves nothing by itself, until it is armed
 * again. What people order is done. index 0: it is armed.
 */
struct model_disarmed {
	uint64_t index;
	int64_t time_us;
	char by[MODEL_TEXT_MAX];
};

/* A text of the policy, and who brought it when. */
struct policy_version {
	uint64_t index;
	int64_t time_us;
	char by[MODEL_TEXT_MAX];
	char *text;			/* owned; "" for no rules */
};
#define MODEL_POLICIES_MAX 10			/* kept */
#define MODEL_POLICY_MAX   (24 * 1024)		/* bytes of a text: it has to fit into one message */

/* An applied request that had an idempotency key (request_keys.h). */
struct request_key {
	struct id key, sum;		/* hashes: of user and key, and of the request */
	uint64_t index;
	int64_t time_us;
	char name[MODEL_NAME_MAX];	/* the command's */
};
#define MODEL_KEYS_MAX 4096

/* A migration that balancing by measured load has chosen. It lapses when the guest changes. */
struct load_advice {
	char guest[MODEL_NAME_MAX];
	uint64_t revision;
	uint32_t to;
	char cause[MODEL_TEXT_MAX];	/* of notice_store */
};
#define MODEL_ADVICE_MAX 3

struct lookup;
struct rules;

struct model {
	char cluster[MODEL_NAME_MAX];	/* its name for people */
	struct model_disarmed disarmed;
	struct {
		bool on, softdog;	/* what people want, and accept; since level 7 */
	} guard;
	struct model_timing timing;
	VEC(struct policy_version) policies;	/* the newest last: that one is in force */
	struct rules *rules;		/* made of its text (model_take_rules); owned; NULL: none */
	struct model_forced forced;
	struct update update;		/* since level 8 */
	VEC(struct guest_template) templates;	/* since level 8 */
	VEC(struct network) networks;	/* by name; since level 9 */
	VEC(struct repository) repositories;	/* since level 9, as the next two */
	VEC(struct repository_task) repository_tasks;	/* the newest last */
	VEC(struct backup_job) backup_jobs;
	VEC(struct stored_job) jobs;	/* by name; since level 9, as are the next five */
	VEC(struct job_mark) job_marks;
	VEC(struct load_advice) advice;
	struct accounting *accounting;	/* owned; NULL: it was never on */
	int64_t expiry_us;		/* no guest's expiry needs anything before this; 0: none does */
	uint64_t discovery;		/* the index at which nodes were last told to report facts; 0: it is off */
	VEC(struct request_key) keys;	/* the newest last; since level 9 */
	task_list tasks;		/* that run, or whose leftovers are being removed; the newest last; since level 9 */
	task_list past_tasks;		/* in the order in which they left @tasks */
	VEC(struct user) users;		/* since level 9, as are the next two */
	VEC(struct user_token) tokens;
	VEC(struct allowed) allowed;
	struct web_settings *web;		/* NULL: never set up. Since level 9, as are the next two */
	VEC(struct web_session) sessions;	/* the newest last */
	VEC(struct console_ticket) tickets;
	VEC(struct recipient) recipients;	/* of alerts; since level 7 */
	VEC(struct fencing) fencings;	/* the newest last; since level 7 */
	VEC(struct timed_step) timed;	/* the newest last; since level 9 */
	uint64_t index;			/* of the last entry applied */
	uint64_t term;			/* of the last OPEN applied */
	int64_t time_us;		/* ledger time: never falls */
	/* version of the agents that all nodes speak, for good; 0: not agreed yet */
	uint32_t level;
	int64_t uneven_us;		/* ledger time since when loads differ by more than a rule allows; 0: they do not */
	/* as the last OPEN listed them: a node may become a voter later */
	VEC(struct model_member) members;
	VEC(uint32_t) ring;			/* the nodes in its ring */
	struct map *guests;		/* name -> struct guest */
	struct map *nodes;		/* id -> struct node */
	struct map *pools;		/* name -> struct pool */
	struct map *volumes;		/* "pool/name" -> struct volume */
	struct map *operations;		/* id -> struct operation */
	struct lookup *lookup;		/* follows from @guests and @volumes (lookup.h); owned */
	/*
	 * The newest last. A VEC whose oldest are forgotten by stepping over them: @skipped stand
	 * before @v. So what frees or grows it is for events of which none was forgotten, and
	 * event_add.
	 */
	struct {
		struct event *v;
		size_t n, cap;
		size_t skipped;
	} events;
	uint64_t next_event;
	struct actor actor;		/* of the command that is being applied, else zero; so it has no row */
};

struct model *model_new(void);
/* All of it, in memory of its own. */
struct model *model_copy(const struct model *m);
void model_free(struct model *m);
void model_freep(struct model **m);

/* Makes @rules of the newest text. 0, or -EINVAL when that is no policy. */
int model_take_rules(struct model *m);

/* NULL: none. The pointers stay valid until the record is removed */
struct guest *model_guest(const struct model *m, const char *name);
struct node *model_node(const struct model *m, uint32_t id);
struct node *model_node_named(const struct model *m, const char *name);
struct pool *model_pool(const struct model *m, const char *name);
struct volume *model_volume(const struct model *m, const char *pool, const char *name);
#define VOLUME_KEY_SIZE (2 * MODEL_NAME_MAX)
/* "pool/name" */
void volume_key(const char *pool, const char *name, char ret[static VOLUME_KEY_SIZE]);
struct operation *model_operation(const struct model *m, uint64_t id);
/* "node 7" style fallback is not given: "?" */
const char *model_node_name(const struct model *m, uint32_t id);
bool node_online(const struct node *n);		/* ONLINE, MAINTENANCE or ARBITER */
bool node_in_ring(const struct node *n);	/* online, or AWAY */
bool owner_is(const struct owner *o, uint32_t node, const struct id *incarnation);
/* that very life of its node is online */
bool owner_online(const struct model *m, const struct owner *o);

/*
 * Who uses a volume: the guest that names it (NULL: none; of several one that runs, if any does), and how, derived from
 * the owners and moves of all that do.
 */
enum volume_access {
	VOLUME_NOT_IN_USE,
	VOLUME_PRIVATE,
	VOLUME_SHARED,
	VOLUME_ACCESS_MAX,
	VOLUME_ACCESS_INVALID = -1
};
TABLE_DECLARE(volume_access, enum volume_access);
/* Something is being done to it, or is to be gone on with: nobody may begin to use it. */
/* What it is being copied from; NULL: from none, or that is gone. */
struct volume *volume_source(const struct model *m, const struct volume *v);
bool volume_is_busy(const struct volume *v);
/* The first of the guest's volumes that is; NULL: none. */
const struct volume *model_busy_volume(const struct model *m, const struct guest *g);
/* A thin copy of it, or NULL. */
const struct volume *model_thin_copy(const struct model *m, const struct volume *v);
const struct snapshot *volume_snapshot(const struct volume *v, const char *name);
void volume_free(void *v);
typedef VEC(struct volume *) volume_list;
/* A guest's definitions, counted from 0: the guest itself comes first. NULL behind the last. */
const struct guest *guest_definition(const struct guest *g, size_t i);
/* Whether a process of the guest may have this volume open. */
bool guest_holds_volume(const struct guest *g, const char *pool, const char *name);
bool guest_has_volume(const struct guest *g, const char *pool, const char *name);

/* Guests that name a volume, in the order of their names. */
typedef VEC(const struct guest *) volume_users;
/* The first that has an owner, else the first; NULL: none. */
const struct guest *volume_user(const volume_users *users);
enum volume_access volume_access_by(const volume_users *users, bool shared);
/* The same of one volume. */
const struct guest *model_volume_user(const struct model *m, const char *pool, const char *name);
enum volume_access model_volume_access(const struct model *m, const char *pool, const char *name);
/* The caller frees the list. */
volume_users model_volume_users(const struct model *m, const char *pool, const char *name);

/* Whether the version of the template that @g is an instance of still exists. */
bool model_has_origin(const struct model *m, const struct guest *g);

/* Seconds that the guest has to power off. */
uint32_t guest_stop_timeout_s(const struct guest *g);

/* Where a migration is on its way to, before the hand-over: one more place of the guest. 0: none */
uint32_t guest_coming_to(const struct guest *g);
/* It is there, or the target of its migration is, also after the hand-over. */
bool guest_is_tied_to(const struct guest *g, uint32_t node);

/* Ledger time at which it was given to its node, as its reasons tell; 0: that is forgotten, or it has none. */
int64_t guest_placed_us(const struct guest *g);

/* Memory promised on a node: guests owned there and migrations on their way to it. MiB. */
uint64_t model_memory_used(const struct model *m, uint32_t node);

/*
 * The whole model as canonical JSON (model_json.c): keys sorted, integers only; equal models
 * give equal bytes. Secrets are included: for digests and snapshots only.
 */
void model_json(const struct model *m, struct buf *out);
/* The keys "facts" and "needs" with their objects, where there are any. Texts and lists are as fact_parse reads them. */
struct jsonw;
void model_json_facts(struct jsonw *j, const facts *list);
void model_json_needs(struct jsonw *j, const struct guest *g);
/* The key "snapshots" with its array, even if that is empty. */
void model_json_snapshots(struct jsonw *j, const struct volume *v);

/* Of a pool, in bytes: at most a hundredth is free, and at most 256 MiB. @total 0: not measured. */
bool space_is_full(uint64_t total, uint64_t free);

#endif
