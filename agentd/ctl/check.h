/* SPDX-License-Identifier: Apache-2.0
 * What `domus check` finds: judging facts, a pure function. */
#ifndef DOMUS_CTL_CHECK_H
#define DOMUS_CTL_CHECK_H

#include "base/table.h"
#include "engine/engine.h"

enum severity { SEVERITY_NOTE, SEVERITY_WARNING, SEVERITY_ERROR, SEVERITY_MAX, SEVERITY_INVALID = -1 };
TABLE_DECLARE(severity, enum severity);

struct finding {
	enum severity severity;
	char about[2 * MODEL_NAME_MAX];	/* what it is about: "corosync", "node n2", "pool default" */
	char what[ERR_TEXT_MAX];
	const char *why, *remedy;	/* why it matters, what to do: static sentences */
};
typedef VEC(struct finding) findings;

/* A pool as this node sees it. */
struct check_pool {
	char name[MODEL_NAME_MAX];
	struct err err;			/* code 0: its place is there */
	bool on_ring_network;		/* it is reached through the first link of the ring */
};

struct check_facts {
	const struct model *model;
	const struct engine_status *status;	/* of this node */
	const struct ledger_voters *voters;
	struct corosync_settings corosync;
	struct host_facts host;
	const struct check_pool *pools;
	size_t n_pools;
	/* As engine_fence_agent: whether this node can run one. */
	int (*fence_agent)(void *ctx, const char *agent, struct err *ret_err);
	void *ctx;
};

/* Appends what is wrong, in the order of the checks. */
void check_all(const struct check_facts *f, findings *ret);

/*
 * Whether a cluster can begin here, or this node join one (@joins), with corosync as it is set. @self: the name that the agent has for
 * this node. -EINVAL: no, with the fault and the line to write. Settings that are not known are nobody's fault.
 */
int check_beginning(const struct corosync_settings *c, bool joins, const char *self, struct err *ret_err);

#endif
