/* SPDX-License-Identifier: Apache-2.0
 * The history of fencing: each proof and each failure, with who, why and how long. */
#include "lost_node.h"

#include "policy/level8.h"
#include "policy/predict.h"

/* A person's order has put its own reason there. Policy's is the cause of @reason. */
void history_begin(const struct model *m, struct node *n, const char *reason)
{
	const struct line cause = notice_store(m->level, notice_cause(notice_load(reason)));

	if (m->level < 7)
		return;
	n->fence.began_us = m->time_us;
	if (!n->fence_wanted)
		STRCPY(n->fence.why,
		       notice_is_typed(reason) ? cause.text : level8_fence_cause(reason));
}

/* A device that fails all night must not push all else out of the history. */
static void count_repeats(struct model *m, struct fencing *f)
{
	for (size_t i = m->fencings.n; i-- > 0;) {
		const struct fencing *old = &m->fencings.v[i];

		if (strcmp(old->node, f->node) != 0)
			continue;
		if (old->proof)
			return;
		if (!strcmp(old->by, f->by) && !strcmp(old->why, f->why) &&
		    !strcmp(old->text, f->text)) {
			f->repeats = old->repeats + 1;
			vec_remove(&m->fencings, i);
			return;
		}
	}
}

void history_add(struct model *m, const struct node *n, enum proof_kind proof, const char *by,
		 struct notice what)
{
	bool ordered = !proof || (proof == PROOF_FENCED && n->fence_operation);
	int64_t absent_us = node_online(n) ? m->time_us : n->since_us;
	struct fencing f = { .proof = proof,
			     .began_us = ordered ? n->fence.began_us : absent_us,
			     .ended_us = m->time_us };

	if (m->level < 7 ||
	    (proof == PROOF_RESTARTED && !n->fence_operation && !node_matters(m, n)))
		return;
	f.began_us = f.began_us ?: m->time_us; /* it was ordered before level 7 */
	STRCPY(f.node, n->name);
	STRCPY(f.by, by);
	STRCPY(f.why, ordered                 ? n->fence.why
		      : n->state == NODE_AWAY ? "its agent is away"
					      : "it is lost");
	STRCPY(f.text, notice_store(m->level, what).text);
	if (!proof)
		count_repeats(m, &f);
	else if (ordered)
		timed_node_fenced(m, n);
	if (!f.repeats)
		alert_raise_notice(
			m, proof ? ALERT_NODE_OFF : ALERT_FENCING_FAILED, n->name,
			proof ? what : notice_because(NOTICE(CAUSE_FENCING_BY_FAILED, by), what));
	if (m->fencings.n == MODEL_FENCINGS_MAX)
		vec_remove(&m->fencings, 0);
	vec_push(&m->fencings, f);
}
