/* SPDX-License-Identifier: Apache-2.0
 * The engine: one node's agent without its surroundings. It wires order, ledger, model, policy and executor. */
#ifndef DOMUS_ENGINE_ENGINE_H
#define DOMUS_ENGINE_ENGINE_H

#include "base/env.h"
#include "base/buf.h"
#include "base/err.h"
#include "cluster/ledger.h"
#include "cluster/log_store.h"
#include "cluster/order.h"
#include "fence/device.h"
#include "guard/guard.h"
#include "hypervisor/driver.h"
#include "policy/device.h"
#include "policy/ha.h"
#include "policy/model.h"
#include "storage/storage.h"

#include <stdint.h>

struct engine_conf {
	struct id incarnation;		/* of this life of the node */
	uint64_t memory_mib;		/* for guests on this node */
	uint32_t cpus;
	const char *version;		/* of this agent, for the others; NULL: not told */
	struct ha_conf ha;
	uint64_t log_entries;		/* as in struct ledger_conf; 0: the usual */
	uint8_t ledger_version;		/* likewise */
	size_t part_bytes;		/* likewise */
};

/* What `domus check` asks of the machine itself. */
enum host_clock { HOST_CLOCK_UNKNOWN, HOST_CLOCK_SYNCHRONISED, HOST_CLOCK_FREE };
struct host_facts {
	bool known;
	bool state_on_tmpfs;		/* the ledger would go with the power */
	char state_dir[256];
	enum host_clock clock;
	bool kvm;			/* /dev/kvm can be opened */
	bool tcg_chosen;		/* by --accel */
	bool conf_known;		/* corosync.conf could be read, */
	uint32_t conf_token_ms;		/* and names this token; 0: none */
	bool dom0, xen;			/* the host runs Xen; and the agent uses it. Then: */
	bool dom0_fixed;		/* Xen was booted with dom0_mem */
	bool xen_saves;			/* the service xendomains saves domains at shutdown */
	char xen_starts[8192];		/* the files that it would start at boot, a line for each */
	bool old_secure_boot;		/* new UEFI variables lack Microsoft's certificates of 2023 */
	unsigned lacks;			/* a bit for each enum program that is not installed */
};

/* The surroundings: real ones in domus-agentd, simulated ones in tests. All outlive the engine. */
struct engine_parts {
	struct env env;
	struct order order;
	struct store store;
	struct storage *storage;
	struct driver driver;
	struct fence_runner fence;
	struct guard_link guard;
	/* For people; called from the loop. May be NULL. @priority as in base/log.h. */
	void (*log)(void *ctx, int priority, const char *text);
	void *log_ctx;
	/* Looks at the machine; does not block for long. May be NULL. */
	void (*host)(void *ctx, struct host_facts *ret);
	void *host_ctx;
};

struct engine;

/* How it goes with coming up. */
struct engine_news {
	/* The store is read: connect to the order now, not before, or an agent that cannot start would disturb the group. */
	void (*ready)(void *ctx);
	/*
	 * The ledger that is here cannot be used: engine_status says why. The agent goes on without: it answers those who ask,
	 * and starts and ends nothing. Leave the order, and do not connect to it any more.
	 */
	void (*refused)(void *ctx);
	/* The agent cannot go on: a node id that changed. */
	void (*failed)(void *ctx, const struct err *err);
	/* An entry is being applied; what came in a snapshot is not told. For those who watch: may be NULL. */
	void (*applied)(void *ctx, const struct ledger_entry *entry);
};

/*
 * Made first, so that the surroundings can be given it as the context of their upcalls; which are accepted from
 * engine_start on. That reads the store and looks for running guests.
 */
struct engine *engine_new(const struct engine_conf *conf);
void engine_start(struct engine *e, const struct engine_parts *parts, const struct engine_news *news, void *ctx);
void engine_free(struct engine *e);

/* The engine's ear for its surroundings: give these to whoever makes the order and the driver. ctx is the engine. */
extern const struct order_events engine_order_events;
extern const struct driver_events engine_driver_events;

/* What has been agreed and applied here. Valid until the next turn of the loop. */
const struct model *engine_model(const struct engine *e);
/* 64 hex digits and the zero: SHA-256 of the model's canonical JSON, at engine_model()->index. */
const char *engine_digest(struct engine *e, char ret[static 65]);

struct engine_status {
	struct ledger_status ledger;
	uint32_t node;			/* this one; 0 while not known */
	const char *node_name;		/* never NULL */
	int64_t clock_us;		/* what times are measured by here: the wall clock, or ledger time where that is ahead of it */
	bool current;			/* quorate, open and caught up: what is shown is the cluster's, not just ours */
	bool frozen;			/* this node's guard has run out: its guests stand still */
	char why_not[ERR_TEXT_MAX];	/* one sentence for people; "" when current */
};
void engine_status(struct engine *e, struct engine_status *ret);

/* The status's node. @engine is untyped, so that this can be a callback of a lower room. */
static inline uint32_t engine_own_node(void *engine)
{
	struct engine_status s;

	engine_status(engine, &s);
	return s.node;
}

/* How long the last writes to the ledger's disk took, each until it was durable; waiting for the store's thread included. */
#define ENGINE_WRITES_KEPT 256
struct engine_disk {
	uint64_t bytes;			/* of the database; 0: not known */
	size_t n;			/* writes that the times are of */
	int64_t p50_us, p99_us, max_us;
};
void engine_disk(const struct engine *e, struct engine_disk *ret);
/* False while there is no ledger. */
bool engine_ledger_details(const struct engine *e, struct ledger_details *ret);

/*
 * Proposes a command for somebody. @done comes once, when it was applied: @err as from model_apply, @index where; or with -ENODATA
 * when it came in a snapshot that does not say what became of it. -EAGAIN with a
 * sentence when this node is in a minority or has not caught up: nothing was proposed then. If the
 * caller leaves, engine_abandon: the outcome is then unknown to it, and can be asked for by @ret_id.
 */
typedef void engine_done_fn(void *ctx, const struct err *err, uint64_t index);
int engine_submit(struct engine *e, const struct command *c, engine_done_fn *done, void *ctx, struct command_id *ret_id, struct err *ret_err);
void engine_abandon(struct engine *e, void *ctx);

/*
 * Reads that miss nothing (rule L14). engine_ask gives a ticket; engine_answered says 1 when what is shown here, at that moment, holds
 * everything that anybody was told of as done before the ticket was given; 0: not yet, ask again when the watcher is called. -EAGAIN with a
 * sentence: a minority, not caught up, or an agent in the cluster is too old to answer; it may pass.
 */
int engine_ask(struct engine *e, uint64_t *ret_ticket, struct err *ret_err);
int engine_answered(struct engine *e, uint64_t ticket, struct err *ret_err);

/* What a node has said of the state after the entry at @index: of a CMD_CHECKPOINT, say. As ledger_compared. */
enum ledger_verdict engine_compared(const struct engine *e, uint32_t node, uint64_t index, struct id *ret_sum);

/* What became of a command: 1 applied (with @ret_err and @ret_index), 0 not seen (yet), -ENOENT too old to tell. */
int engine_outcome(const struct engine *e, const struct command_id *id, struct err *ret_err, uint64_t *ret_index);

/* Called after every turn in which the model, the ledger's status or a migration's progress has changed. */
typedef void engine_watch_fn(void *ctx);
void engine_watch(struct engine *e, engine_watch_fn *fn, void *ctx);	/* one watcher; NULL ends it */

int engine_cluster_init(struct engine *e, const char *name, struct err *ret_err);
/* @arbiter: to vote, and to own nothing. */
int engine_cluster_join(struct engine *e, bool arbiter, struct err *ret_err);

/*
 * Opens the ledger here without @names (node names), of whom a person has seen that they are off: ledger_force. Besides its
 * errors -ENOENT for a name that no voter has. The term opens later, or not: see engine_status.
 */
int engine_ledger_force(struct engine *e, const char *const *names, size_t n, struct err *ret_err);

/* The whole committed state as of engine_model()->index, for a file. */
struct engine_export {
	uint64_t index, term;
	struct id cluster;
	char digest[65];		/* of @json, as engine_digest */
	struct buf json;		/* canonical: for people and programs */
	struct buf state;		/* what engine_import takes. Both hold secrets: fence devices' passwords */
};
/* -ENODEV when there is no cluster here. */
int engine_export(struct engine *e, struct engine_export *ret, struct err *ret_err);
void engine_export_free(struct engine_export *x);

/* What an exported state holds, seen from this node. */
struct engine_import {
	uint64_t index, term;
	char digest[65];
	char cluster[MODEL_NAME_MAX];
	size_t nodes, guests, volumes, pools;
	size_t guests_here, guests_away;	/* that were some node's: this one's, others' */
};
/*
 * Decodes and checks all of @data, then gives birth to a cluster with that state and this node as its only member; with @dry_run it does
 * all but that. -EBADMSG damaged, -EPROTO of a newer version, -EINVAL when it knows this node's id or name as another node's, -EEXIST
 * when this node or somebody here has a ledger. @who: for the event that tells of it.
 */
int engine_import(struct engine *e, const void *data, size_t len, bool dry_run, const char *who, struct engine_import *ret, struct err *ret_err);

struct notice;
/* Proposes an event about the cluster, with a best effort: nothing when this node is not current. */
void engine_note(struct engine *e, struct notice what, const char *who);

/* For those who judge them: what corosync is set to, and what the machine is like. */
void engine_settings(const struct engine *e, struct corosync_settings *ret);
void engine_host(const struct engine *e, struct host_facts *ret);
/* As order_ops.hosts, which asks corosync. Without a link to @peer it is the ring0_addr, which may be a name. */
void engine_addresses(const struct engine *e, uint32_t node, uint32_t peer, struct hosts *ret);

/* What runs on this node: the domain of a guest, or -ENOENT. For console paths and migration progress. */
int engine_domain(const struct engine *e, const char *guest, struct domain_info *ret);
/* As driver_ops.visit; -EINVAL if the guest has no process on this node. */
int engine_visit(struct engine *e, const char *guest, const struct visit *visit, struct err *ret_err);

/* Whether this node can run a fence agent: 0, or a negative errno with a sentence that says what is missing. */
int engine_fence_agent(const struct engine *e, const char *agent, struct err *ret_err);

/*
 * This agent or its corosync is about to end, and wants to be back within @away_s; 0: the host goes down (rule G8).
 * The leases that this takes are asked for, and given back if nothing ends. may_leave: all are in force, or none is needed.
 */
void engine_leave(struct engine *e, uint32_t away_s);
bool engine_may_leave(struct engine *e);

/* As exec_node_down: for a node that cannot reach the majority. */
void engine_node_down(struct engine *e);

/* As exec_device_ask and exec_device_cancel. */
int engine_device_ask(struct engine *e, const struct device_question *q, device_answer_fn *done, void *ctx, struct err *ret_err);
void engine_device_cancel(struct engine *e, const void *ctx);

/* Whether this node sees the place of a pool that is to be made: storage_look and storage_look_cancel of its storage. */
int engine_look(const struct engine *e, const struct pool_conf *conf, storage_done_fn *done, void *ctx, struct err *ret_err);
int engine_look_marks(const struct engine *e, const struct pool_conf *conf, storage_marks_fn *done, void *ctx, struct err *ret_err);
/* Whether that place is free, as its marks say: place_check. */
int engine_check_place(const struct engine *e, const struct pool_conf *conf, const struct storage_mark *marks, size_t n, struct err *ret_err);
int engine_look_list(const struct engine *e, const struct pool_conf *conf, storage_list_fn *done, void *ctx, struct err *ret_err);
void engine_look_cancel(const struct engine *e, const void *ctx);

/* The voters in force; empty while there is no cluster. */
const struct ledger_voters *engine_voters(const struct engine *e);

/* Why the store's tail, the disk or a neighbour worries us: a line each, @i from 0 on; NULL: no more. */
const char *engine_alarm(const struct engine *e, size_t i);

#endif
