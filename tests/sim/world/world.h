/* SPDX-License-Identifier: Apache-2.0
 * A world of whole engines in one thread and in virtual time: an order, disks, guests, volumes and power switches in memory. */
#ifndef DOMUS_TESTS_WORLD_H
#define DOMUS_TESTS_WORLD_H

#include "base/buf.h"
#include "base/table.h"
#include "engine/engine.h"
#include "sim/sim.h"
#include "storage/sim.h"

TABLE_DECLARE(storage_op, enum storage_op);

#define WORLD_NODES_MAX 8

/* Virtual times, in microseconds. */
#define WORLD_DELIVERY_US  (300)		/* of one message to all members */
#define WORLD_DISK_US	   (250)		/* one transaction, where nothing else was said */
#define WORLD_TOKEN_US	   (1000 * US_PER_MS)	/* before a ring without a silent node forms */
#define WORLD_MERGE_US	   (100 * US_PER_MS)	/* before nodes that see each other again have one ring */
#define WORLD_FENCE_US	   (20 * US_PER_MS)	/* one call of a fence agent */

struct world;
struct witness;

/* How often, in percent, what is asked of the surroundings fails or takes long. All 0 at first. */
struct world_faults {
	unsigned hypervisor;		/* each point of sim_point fails; each step takes seconds */
	unsigned storage;		/* create, remove and map fail; all are slow now and then */
	unsigned fence;			/* a call is refused, has no effect, hangs, is slow, or switches after its answer */
	/*
	 * Messages are late here and there, do not reach everybody when a ring ends, and are refused in bursts; callbacks of
	 * a new ring come one by one and the quorum answer at any time about then; what is sent without a token goes to few.
	 */
	unsigned order;
	unsigned disk;			/* a write under way at its agent's end is there all the same */
};

/* What a disk does with the next write. */
enum world_disk_fault {
	WORLD_DISK_WELL,
	WORLD_DISK_FULL,
	WORLD_DISK_EIO,
	WORLD_DISK_FSYNC,		/* it is written, but not through to the disk */
};

/*
 * Crash points: whatever leaves an agent. A crash at one is "before" it, as if it had not been done; "after" it, with nothing that
 * comes of it; or "torn", in the middle of a write, where the store must have all of it or nothing.
 */
enum world_point {
	WORLD_POINT_SEND,		/* a message */
	WORLD_POINT_WRITE,		/* a transaction of the ledger's store */
	WORLD_POINT_GUEST,		/* a call to the hypervisor: most change a process, and its run record */
	WORLD_POINT_VOLUME,		/* a call to the storage */
	WORLD_POINT_FENCE,		/* a call of a fence agent */
	WORLD_POINT_MAX,
	WORLD_POINT_INVALID = -1
};
TABLE_DECLARE(world_point, enum world_point);

enum world_crash { WORLD_CRASH_BEFORE, WORLD_CRASH_AFTER, WORLD_CRASH_TORN, WORLD_CRASH_MAX, WORLD_CRASH_INVALID = -1 };
TABLE_DECLARE(world_crash, enum world_crash);

struct world_plan {
	size_t at;			/* the point, from 1 on; 0: none, they are only counted */
	enum world_crash when;
	bool power;			/* of the whole node; else its agent alone ends */
};

struct world *world_new(uint64_t seed, size_t n_nodes);
void world_free(struct world *w);

/* Counts crash points from now on, and has the one that was planned happen. Who crashed comes back by itself soon. */
void world_plan_crash(struct world *w, const struct world_plan *plan);
const char *world_points(struct world *w);	/* those so far: the first letter of each one's kind */

/* Switches a node on, in a new life, with its disk as it was; its agent comes up and joins the ring. */
void world_boot(struct world *w, uint32_t node);
/* Power off: guests and agent vanish, what was not yet on its disk is lost; the others notice after the token's time. */
void world_crash(struct world *w, uint32_t node);
/* The agent alone ends, or comes up again in the same life. */
void world_agent_kill(struct world *w, uint32_t node);
void world_agent_start(struct world *w, uint32_t node);
/* Splits the network: bit N-1 of @side_a says that node N is on that side. 0 heals it. */
void world_split(struct world *w, uint32_t side_a);
/* The ring that @node is in loses its token, and forms anew with the same members. */
void world_token_loss(struct world *w, uint32_t node);
/* The agent's connection to its corosync breaks, and it makes another one: the same agent leaves the group and joins it again. */
void world_disconnect(struct world *w, uint32_t node);
/* corosync's two_node: each half of a cluster of two is quorate. */
void world_set_two_node(struct world *w, bool on);
/* The whole node stops and goes on: its timers, its agent, its corosync. */
void world_suspend(struct world *w, uint32_t node);
void world_resume(struct world *w, uint32_t node);
/* The agent alone stops (SIGSTOP, a hang): its corosync goes on and keeps it in the group. world_resume ends that too. */
void world_hang(struct world *w, uint32_t node);
bool world_suspended(const struct world *w, uint32_t node);	/* the node, or its agent alone */
/* Its corosync's quorum cannot be trusted (its settings, say): whatever the ring is, the answer is no. */
void world_shut_gate(struct world *w, uint32_t node, bool shut);
bool world_gate_is_shut(const struct world *w, uint32_t node);
void world_set_rate(struct world *w, uint32_t node, int ppm);	/* its monotonic clock runs so many millionths faster */

/* Each node has a domus-guardd and a watchdog, which rest until the guard is switched on. */
void world_guardd_pause(struct world *w, uint32_t node, int64_t us);
/* A write of the node is under way for so long: QEMU does not answer `stop` before. */
void world_write_hangs(struct world *w, uint32_t node, int64_t us);
void world_slow_watchdog(struct world *w, uint32_t node);	/* it takes twice its timeout */
void world_guardd_plans(struct world *w, uint32_t node, bool plans);	/* an update begins, or ends */
void world_no_watchdog(struct world *w, uint32_t node);	/* from its next boot on, if it is armed */
/* As SIGTERM: the agent asks for its leases, and ends. Lets up to three seconds pass. */
void world_agent_stop(struct world *w, uint32_t node);
bool world_guard_rests(const struct world *w, uint32_t node);	/* no freeze or pause is under way */

void world_set_faults(struct world *w, const struct world_faults *faults);

/*
 * One fault by name, in place of dice. A count says how often it strikes from now on, 0: no more. Each that strikes is told
 * in the story.
 */
void world_host_fails(struct world *w, uint32_t node, enum sim_point point, unsigned times);
void world_host_slow(struct world *w, uint32_t node, int64_t us);	/* every step of a process there takes so much longer */
void world_storage_fails(struct world *w, enum storage_op op, unsigned times);	/* wherever it is asked for */
void world_storage_slow(struct world *w, int64_t us);			/* every operation takes so much longer */
void world_hears_late(struct world *w, uint32_t node, int64_t us);	/* what the others send, so much later than they do */
/* At the next rings: the answer comes so long after the ring's callbacks, or, below 0, before them. */
void world_quorum_late(struct world *w, uint32_t node, int64_t us);
void world_flow(struct world *w, uint32_t node, int64_t us);		/* its corosync takes no message for so long */
/* It takes messages while it has no token: in the next ring they go to those who know it from the ring before. */
void world_takes_early(struct world *w, uint32_t node, bool on);
void world_no_more(struct world *w);	/* none of these, and of world_fence_next, strikes any more */

void world_set_log(struct world *w, uint64_t entries);	/* engine_conf.log_entries of agents that start from now on */
void world_set_version(struct world *w, uint32_t node, uint8_t version);	/* engine_conf.ledger_version of its agents from now on */
uint8_t world_version(const struct world *w, uint32_t node);
/*
 * Something in the memory of its agent is another now: the replicas differ. The state of that node does not count as broken then
 * until it is right again.
 */
void world_flip(struct world *w, uint32_t node);
bool world_flipped(const struct world *w, uint32_t node);
/* Whether its agent is still finding out what runs on its host: seconds, when the hypervisor is in trouble. */
bool world_looks(const struct world *w, uint32_t node);
void world_set_memory(struct world *w, uint64_t mib);	/* for guests, of agents that start from now on; 1024 at first */
void world_set_wall(struct world *w, uint32_t node, int64_t ahead_us);	/* its wall clock, from now on */

/*
 * A node's disk. By itself a transaction is there when it was acknowledged, and never in part.
 */
void world_set_disk(struct world *w, uint32_t node, int64_t us);	/* how long one transaction takes */
/* From the next write on, until it is set to WORLD_DISK_WELL; the agent's store fails with it for that life (rule L2). */
void world_disk_break(struct world *w, uint32_t node, enum world_disk_fault fault);
/* For so long nothing is written; what was asked for meanwhile is then. */
void world_disk_stall(struct world *w, uint32_t node, int64_t us);
/* From now on a power cut takes the last @n transactions, though they were acknowledged; 0: no more. */
void world_disk_lie(struct world *w, uint32_t node, size_t n);
/* The power goes at the @nth write from now (1: the next) before it is acknowledged; @kept: it is on the disk. */
void world_disk_cut(struct world *w, uint32_t node, size_t nth, bool kept);
/* While the agent is down: the last @n transactions are undone (a backup was put back); all of it is. */
void world_disk_roll_back(struct world *w, uint32_t node, size_t n);
void world_disk_wipe(struct world *w, uint32_t node);
void world_disk_damage(struct world *w, uint32_t node);
/* It has lost what it had acknowledged, and has not had a vote since. */
bool world_disk_doubtful(struct world *w, uint32_t node);
const struct ledger_image *world_disk_image(const struct world *w, uint32_t node);

/* The power switch of a node. What world_faults.fence makes of its calls comes on top. */
enum world_fence_device {
	WORLD_FENCE_APART,		/* has its own power and network */
	WORLD_FENCE_WITH_NODE,		/* cannot be reached when the node has no power, or is cut off from the caller */
	WORLD_FENCE_LIES,		/* says that it is off, to off and to status, and it still runs */
};
bool world_lied_about(const struct world *w, uint32_t node);	/* a device has said that this life of it is over, and it is not */
void world_set_fence_device(struct world *w, uint32_t node, enum world_fence_device device);	/* all reach it then */
void world_blind_fence_device(struct world *w, uint32_t node, uint32_t caller);	/* @caller does not */

/* What becomes of a call. */
enum world_fence_fate {
	WORLD_FENCE_WELL,
	WORLD_FENCE_REFUSED,
	WORLD_FENCE_WITHOUT_EFFECT,	/* "ok", and nothing has happened; its status tells the truth */
	WORLD_FENCE_HANGS,		/* until it is killed */
	WORLD_FENCE_SLOW,		/* beyond an agent's patience; it happens all the same */
	WORLD_FENCE_DELAYED,		/* it happens, some seconds after the answer */
	WORLD_FENCE_FATE_MAX,
	WORLD_FENCE_FATE_INVALID = -1
};
TABLE_DECLARE(world_fence_fate, enum world_fence_fate);
/* Of the next so many calls about @node; 0: no more. */
void world_fence_next(struct world *w, uint32_t node, enum world_fence_fate fate, unsigned times);

/*
 * Something has lied where no rule helps: a fence device about a node with guests, or about half of a pair; or a disk has lost what it had
 * acknowledged, and nobody is left who heard that. Then broken promises do not count.
 */
bool world_excused(const struct world *w);
/* All disks are lost, and a person gives birth to another ledger, with voters of its own. */
void world_born_anew(struct world *w);

bool world_all_current(struct world *w);	/* every node has an agent, and that believes so */
struct engine *world_engine(struct world *w, uint32_t node);	/* NULL while its agent is down */
struct sim_world *world_guests(struct world *w);
/* Runs until @cond is true or the virtual @deadline_us from now has passed; says whether it is. Checks
 * after each step what world_broken tells. */
bool world_until(struct world *w, bool (*cond)(struct world *w, void *ctx), void *ctx, int64_t deadline_us);
void world_run(struct world *w, int64_t us);

/* Submits at @node, waits for the outcome. 0 or the command's error. Frees what @c owns. */
int world_order(struct world *w, uint32_t node, struct command *c, struct err *ret_err);

/* Submits and does not wait; whether it is taken does not matter. Frees what @c owns. */
void world_send(struct world *w, uint32_t node, struct command *c);
/*
 * Somebody at @node reads so many times, one after the other, and wants to see all that was done before (engine_ask). That an answer
 * lacks something is looked at by world_broken. Nothing happens when the node cannot be asked.
 */
void world_read(struct world *w, uint32_t node, unsigned questions);
uint64_t world_reads(const struct world *w);	/* that were answered */
/* Whether each agent has told what came of each command that was sent to it, and of which it had not ended meanwhile. */
bool world_all_told(const struct world *w);
bool world_powered(const struct world *w, uint32_t node);

/* All that was logged, with the virtual time: equal for equal seeds and orders. */
const char *world_trace(struct world *w);
/* What of it a person would tell: trouble, and each event of the cluster once. In tenths of a second. */
const char *world_story(struct world *w);
/* The same story, with the states that guests, nodes and volumes come to (states.h), and with the product's sentences in quotes. */
const char *world_states(struct world *w);
struct witness *world_witness(const struct world *w);
/* The first promise that was broken, and how, before world_excused; NULL while all are kept (world_check.c). */
const char *world_broken(const struct world *w);
struct storage_world *world_disks(struct world *w);
int64_t world_now(struct world *w);
const struct env *world_env(struct world *w);
/* A line of trace and story that is of no node. */
void world_note(struct world *w, const char *text);
/* From now on what the ledgers do is written to @out (tests/model/README.md): before the first node boots. @out outlives the world. */
void world_trace_ledgers(struct world *w, struct buf *out);

#endif
