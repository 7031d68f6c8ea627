/* SPDX-License-Identifier: Apache-2.0
 * One node's executor: carries out the operations that the model orders from this life of this node, and reports.
 *
 * It is driven by the model alone: whatever an operation needs is found there, and what runs here without the model's
 * leave is ended. So a restarted agent goes on where the one before stopped. */
#ifndef DOMUS_EXEC_EXEC_H
#define DOMUS_EXEC_EXEC_H

#include "base/env.h"
#include "base/err.h"
#include "fence/levels.h"
#include "hypervisor/driver.h"
#include "policy/command.h"
#include "policy/device.h"
#include "storage/storage.h"

#include "base/hosts.h"

/* @err, @index: as model_apply said, and where; or -ENODATA: nobody knows what came of it. */
typedef void exec_told_fn(void *arg, const struct err *err, uint64_t index);

/* Upcalls. From the loop, or from inside exec_sync. */
struct exec_events {
	/* @c is to be proposed until it is applied. Not kept. */
	void (*report)(void *ctx, const struct command *c);
	/* The same, for one that may be refused: 0, and @told once it is applied, from the loop; or -EAGAIN while this node is not current. */
	int (*order)(void *ctx, const struct command *c, exec_told_fn *told, void *arg, struct err *ret_err);
	/* The gate at this very instant (rule G5): may something be started, continued or resumed here now? */
	bool (*may_run)(void *ctx);
	/* What the cluster takes the time to be: deadlines in the model are by it, not by this node's clock. */
	int64_t (*ledger_us)(void *ctx);
	/* Addresses of @node for migrations between it and @peer, one of which is this node: first those that work now. */
	void (*hosts)(void *ctx, uint32_t node, uint32_t peer, struct hosts *ret);
	/* The cluster's id; false while there is none. NULL: pools' places are not marked. */
	bool (*cluster)(void *ctx, struct id *ret);
	/* Something has moved on: call exec_sync soon, and tell who watches. */
	void (*moved)(void *ctx);
	void (*log)(void *ctx, int priority, const char *text);
};

struct exec_conf {
	struct env env;
	struct storage *storage;
	struct driver driver;
	struct fence_runner fence;
	const struct model *model;	/* the applied one; changes only between calls */
	struct id incarnation;
	const struct exec_events *events;
	void *ctx;
};

struct exec;

struct exec *exec_new(const struct exec_conf *conf);
void exec_free(struct exec *x);		/* after its storage; running guests go on */

/* Once, first: looks for what an earlier agent left running. */
void exec_adopt(struct exec *x);

/*
 * Does what the model orders now. Called after changes of the model, and only while it is current (open, caught up, quorate).
 * @node: this one.
 */
void exec_sync(struct exec *x, uint32_t node);

/* The levels of @victim that can prove something; with @fabric its fabric devices too. For levels_start. */
struct fence_plan exec_fence_plan(const struct node *victim, bool fabric);

/*
 * This node is to be switched off, and the majority cannot be reached: asks all guests that run here to power off, and ends those that
 * do not in their time. They start again when the cluster is back. Does nothing more when it is called again.
 */
void exec_node_down(struct exec *x);

/*
 * Asks the device that @q names, which need not be the one in the model; switches nothing. 0, and @done once, later; or a negative
 * errno with a sentence, and never. Within a minute. cancel: forgets all with @ctx.
 */
int exec_device_ask(struct exec *x, const struct device_question *q, device_answer_fn *done, void *ctx, struct err *ret_err);
void exec_device_cancel(struct exec *x, const void *ctx);

/* The gate has closed: what must not go on without it (fence agents) is ended, and begun anew if it is still ordered later. */
void exec_gate_closed(struct exec *x);
/* Only the fence agents: for a node that is still current, but whose lease has ended. */
void exec_end_fence_agents(struct exec *x);

/* All processes here are known, and the model allows each of them (rule G6). */
bool exec_may_thaw(const struct exec *x);

/* For the driver's events. */
void exec_domain_event(struct exec *x, struct domain *d, enum domain_event event, const char *why);
void exec_domain_found(struct exec *x, struct domain *d);
void exec_domains_adopted(struct exec *x);
void exec_offers_changed(struct exec *x);	/* the next exec_sync reports them */

/* As driver_ops.visit; -EINVAL if the guest has no process on this node. */
int exec_visit(struct exec *x, const char *guest, const struct visit *visit, struct err *ret_err);
/* The domain of a guest on this node, or -ENOENT. */
int exec_domain(const struct exec *x, const char *guest, struct domain_info *ret);

#endif
