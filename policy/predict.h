/* SPDX-License-Identifier: Apache-2.0
 * How long a step will take, judged by the cluster's own history, and the recording of that history.
 * All is integer arithmetic, since the replicas record predictions and must agree. Nothing blocks. */
#ifndef DOMUS_POLICY_PREDICT_H
#define DOMUS_POLICY_PREDICT_H

#include "policy/model.h"

/* Invariant: low_us <= us <= high_us. The range is meant to hold nine times in ten. */
struct prediction {
	int64_t us, low_us, high_us;
	bool guessed; /* the history tells too little */
};

#define PREDICT_ALONE       100 /* the crowding of a migration that has its link to itself */
#define PREDICT_SCAN_MIB_US 150 /* the hypervisor looks at all memory, also at zeroes */

struct migration_prediction {
	struct prediction setup, stream, downtime;
};

/* Any kind but TIMED_MIGRATE. @subject need not exist. */
struct prediction predict_step(const struct model *m, enum timed_kind kind, const char *subject);
/*
 * Of the migration that @g has under way. @g may be of a later copy of @m.
 * @limit_mib: as from move_mib_per_s.
 * @crowding: PREDICT_ALONE times the number of migrations on its link.
 */
struct migration_prediction predict_migration(const struct model *m, const struct guest *g,
					      uint32_t limit_mib, uint32_t crowding);
/* Whether a migration between these nodes competes with that of @g. */
bool predict_shares_link(const struct guest *g, uint32_t from, uint32_t to);
/* What an agent reports by CMD_REPORT_USED for a process of that size. 0: it is not worth an entry. */
uint32_t predict_used_news(const struct model *m, const struct guest *g, uint64_t resident_bytes);

/* For policy/apply; they do nothing below level 9. Each comes before the success takes effect. */
void timed_operation_done(struct model *m, struct guest *g, enum op_kind kind);
void timed_guest_ready(struct model *m, struct guest *g);
void timed_node_fenced(struct model *m, const struct node *n);

#endif
