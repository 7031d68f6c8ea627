/* SPDX-License-Identifier: Apache-2.0
 * The audit log. A record goes to the journal and to the other nodes at once, and to this node's
 * files within two seconds. So each node has all its own records, and those of the others from
 * while it was there. A child process does the I/O; nothing here is in the ledger. */
#ifndef DOMUS_AUDITOR_AUDITOR_H
#define DOMUS_AUDITOR_AUDITOR_H

#include "base/child.h"
#include "cluster/side_call.h"
#include "engine/engine.h"

/* All that it points to outlives the auditor. */
struct auditor_conf {
	struct env env;
	struct children children;
	struct engine *engine;
	struct side *side;
	const char *program; /* domus-audit */
	const char *directory;
};

struct auditor;

struct auditor *auditor_new(const struct auditor_conf *conf);
/* Blocks until the last records are written. Accepts NULL. */
void auditor_free(struct auditor *a);

/* @record is one line of JSON (audit/files.h). */
void auditor_add(struct auditor *a, const char *record);
/* Searches the files of @node for @query, as domus-audit takes it; as side_call. */
int auditor_find(struct auditor *a, uint32_t node, const char *query, side_answer_fn *done,
		 void *ctx);
/* Nothing is called with @ctx any more. */
void auditor_forget(struct auditor *a, const void *ctx);
/* Why the last records were not stored here; NULL if they were. */
const char *auditor_problem(const struct auditor *a);

#endif
