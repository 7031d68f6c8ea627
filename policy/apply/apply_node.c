/* SPDX-License-Identifier: Apache-2.0
 * Commands about nodes and the cluster: maintenance, fencing, what an agent says of its host. */
#include "apply_priv.h"
#include "downtime.h"

#include "policy/device.h"
#include "policy/level8.h"
#include "policy/update.h"
#include "policy/watchdog.h"

int apply_cluster_name(struct model *m, const struct command *c, struct err *ret_err)
{
	if (!name_is_fine(c->name))
		return err_set(ret_err, -EINVAL,
			       "a cluster's name is letters, digits, '.', '-' and '_'");
	STRCPY(m->cluster, c->name);
	event_add(m, m->cluster, NOTICE(CLUSTER_NAMED));
	return 0;
}

int apply_note(struct model *m, const struct command *c, struct err *ret_err)
{
	if (!name_is_fine(c->name) || !c->text[0])
		return err_set(ret_err, -EINVAL, "a note is about something, and says something");
	if (m->level >= NOTICE_LEVEL)
		event_add(m, c->name, notice_load(c->text));
	else /* not by apply_wanted: level 8 cuts a long text only once */
		event_add(m, c->name,
			  NOTICE(TEXT, SAY(c->text, c->reason[0] ? ", " : "", c->reason)));
	return 0;
}

int apply_arm(struct model *m, const struct command *c, struct err *ret_err)
{
	(void)ret_err;
	if (c->ok == !m->disarmed.index)
		return 0;
	m->disarmed = (struct model_disarmed){ 0 };
	if (!c->ok) {
		m->disarmed.index = m->index;
		m->disarmed.time_us = m->time_us;
		STRCPY(m->disarmed.by, c->reason);
	}
	event_add(m, m->cluster,
		  apply_wanted(m, c, c->ok ? NOTICE(CLUSTER_ARMED) : NOTICE(CLUSTER_DISARMED)));
	return 0;
}

/* Its place in the ledger is all that it is about. */
int apply_checkpoint(struct model *m, const struct command *c, struct err *ret_err)
{
	(void)m, (void)c, (void)ret_err;
	return 0;
}

/* Sets what level 9 keeps up to date from here on. */
static void begin_level_9(struct model *m)
{
	struct map_iter it = { 0 };
	struct guest *g;

	while ((g = map_next(m->guests, &it))) {
		downtime_follow(m, g);
		if (g->backups && g->backups->due_us)
			g->backups->inherited = true;
	}
}

int apply_level(struct model *m, const struct command *c, struct err *ret_err)
{
	uint32_t before = m->level;

	if (c->level <= m->level || c->level > UINT8_MAX)
		return err_set(ret_err, -EALREADY, "the cluster's level is %u already", m->level);
	m->level = c->level;
	if (before < 9 && m->level >= 9)
		begin_level_9(m);
	event_add(m, m->cluster, NOTICE(CLUSTER_LEVEL_RAISED, NUM(m->level)));
	return 0;
}

/* A drain begins with a clean sheet: earlier failures of migrations do not count for it. */
void apply_forget_move_failures(struct model *m, const struct node *n)
{
	struct map_iter it = { 0 };
	struct guest *g;

	while ((g = map_next(m->guests, &it))) {
		if (!node_owns(n, g) || !g->move_failures)
			continue;
		g->move_failures = 0;
		g->move_retry_us = 0;
		g->revision = m->index;
	}
}

static bool stays_on(const char *reason, const struct node *n)
{
	const struct notice what = notice_load(reason);
	enum event_kind kind = notice_kind(what);

	if (kind == EVENT_TEXT)
		return level8_stays_on(reason, n->name);
	return (kind == EVENT_MIGRATION_DRAIN_BLOCKED ||
		kind == EVENT_MIGRATION_SHUTDOWN_BLOCKED) &&
	       !strcmp(notice_value(what, "node").text, n->name);
}

/* A guest's last reason is shown with its state: "stays on n1, which is drained" would be wrong now. */
static void outdate_reasons(struct model *m, const struct node *n)
{
	struct map_iter it = { 0 };
	struct guest *g;

	while ((g = map_next(m->guests, &it)))
		if (node_owns(n, g) && stays_on(guest_last_reason(g), n))
			guest_note(m, g, NOTICE(MIGRATION_UNBLOCKED, n->name));
}

static int set_drain(struct model *m, const struct command *c, bool drain, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);
	struct update_host *updated = update_host(&m->update, c->node);
	struct notice why =
		apply_wanted(m, c,
			     drain ? NOTICE(NODE_DRAIN_REQUESTED, FLAG_IF(c->with_disks))
				   : NOTICE(NODE_ACTIVATED));

	if (!n)
		return -ENOENT;
	if (n->arbiter)
		return err_set(ret_err, -EINVAL,
			       "%s %s: it is an arbiter, which never has guests",
			       drain ? "drain" : "activate", n->name);
	if (updated)
		updated->drained = false;	/* an update does not undo a person's order */
	if (n->drain == drain && (drain || !n->shutdown))
		return 0;
	n->drain = drain;
	if (!drain)
		n->shutdown = SHUTDOWN_NOT;
	n->revision = m->index;
	apply_forget_move_failures(m, n);
	if (node_online(n))
		node_settle(m, n, why);
	else
		node_note(m, n, why);
	if (m->level >= 5 && n->state == NODE_ONLINE)
		outdate_reasons(m, n);
	return 0;
}

int apply_node_drain(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = model_node(m, c->node);
	bool was_drained = n && n->drain;
	int rc = set_drain(m, c, true, ret_err);

	if (rc == 0 && n->drains_disks != c->with_disks) {
		n->drains_disks = c->with_disks;
		n->revision = m->index;
		if (was_drained && m->level >= NOTICE_LEVEL)
			node_note(m, n, NOTICE(NODE_DRAIN_REQUESTED, FLAG_IF(c->with_disks)));
	}
	return rc;
}

int apply_node_activate(struct model *m, const struct command *c, struct err *ret_err)
{
	const struct node *n = model_node(m, c->node);

	if (n && watchdog_is_in_test(n))
		return err_set(ret_err, -EBUSY, "the watchdog of %s is being tested; activate the node after its boot", n->name);
	return set_drain(m, c, false, ret_err);
}

/* An arbiter has no guests: it may go down as it is. */
int apply_node_shutdown(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);
	enum shutdown wanted = c->ok ? SHUTDOWN_STOPS : SHUTDOWN_RULED;

	if (!n)
		return -ENOENT;
	if (!node_online(n))
		return err_set(ret_err, -EINVAL, "shutdown %s refused: it is %s", n->name, node_state_text(n->state));
	if (n->arbiter || n->shutdown >= wanted)
		return 0;
	n->shutdown = wanted;
	n->revision = m->index;
	apply_forget_move_failures(m, n);
	if (n->state == NODE_MAINTENANCE)
		node_note(m, n, apply_wanted(m, c, NOTICE(NODE_SHUTDOWN_REQUESTED)));
	else
		node_happens(m, n, node_event_here(n),
			     apply_wanted(m, c, NOTICE(NODE_SHUTDOWN_REQUESTED)));
	return 0;
}

bool apply_other_is_here(const struct model *m, const struct node *but)
{
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(m->nodes, &it)))
		if (n != but && node_takes_orders(n))
			return true;
	return false;
}

int apply_node_fence(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);

	if (!n)
		return -ENOENT;
	if (!n->fence_agent[0])
		return err_set(ret_err, -EINVAL,
			       "fence %s: it has no fence device: say 'domus fence set %s AGENT "
			       "...' first",
			       n->name, n->name);
	if (!device_proves(n))
		return err_set(ret_err, -EINVAL, "fence %s: its fence device proves nothing: %s", n->name, n->device.why);
	if (id_is_none(&n->incarnation) || fence_proven(n))
		return err_set(ret_err, -EINVAL,
			       "fence %s: it is %s: there is no life of it to end", n->name,
			       node_state_text(n->state));
	if (!apply_other_is_here(m, n))
		return err_set(ret_err, -EINVAL, "fence %s: no other node is online to do it",
			       n->name);
	if (n->fence_wanted)
		return 0;
	n->fence_wanted = true;
	if (m->level >= 7)
		STRCPY(n->fence.why, c->reason);
	n->fence_retry_us = 0;
	node_note(m, n, apply_wanted(m, c, NOTICE(FENCE_REQUESTED)));
	return 0;
}

int apply_node_confirm_off(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);
	char by[MODEL_NAME_MAX] = "a person";

	if (!n)
		return -ENOENT;
	/*
	 * AWAY too: its corosync answers at this moment, so it is certainly not off, and its
	 * guests may run.
	 */
	if (node_online(n) || n->state == NODE_AWAY)
		return err_set(ret_err, -EINVAL,
			       "confirm-off %s refused: it is in the ring, so it is not off: "
			       "switch it off first",
			       n->name);
	if (n->state == NODE_FENCED)
		return err_set(ret_err, -EINVAL, "confirm-off %s: it is proven off already",
			       n->name);
	if (id_is_none(&n->incarnation) || !id_equal(&n->incarnation, &c->incarnation))
		return err_set(ret_err, -ESTALE,
			       "confirm-off %s: that was about another life of it: look again",
			       n->name);
	if (c->text[0])
		STRCPY(by, c->text);
	fence_life_over(m, n, PROOF_CONFIRMED, by, NOTICE(FENCE_CONFIRMED, by));
	fence_give_back(m);
	return 0;
}

int apply_report_facts(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);

	if (!n)
		return -ENOENT;
	if (c->detail[0] && (!name_is_fine(c->detail) || strlen(c->detail) >= sizeof(n->version)))
		return err_set(ret_err, -EINVAL, "a version is a word of up to %zu letters", sizeof(n->version) - 1);
	if (n->version[0] && strcmp(n->version, c->detail) != 0)
		event_add(m, n->name, NOTICE(NODE_AGENT_UPDATED, c->detail));
	STRCPY(n->version, c->detail);
	if (n->memory_mib == c->memory_mib && n->cpus == c->cpus)
		return 0;
	n->memory_mib = c->memory_mib;
	n->cpus = c->cpus;
	node_note(m, n, NOTICE(NODE_CAPACITY_CHANGED, NUM(n->memory_mib), NUM(n->cpus)));
	return 0;
}

static int check_fence(const struct model *m, const struct command *c, const struct node *n,
		       struct err *ret_err)
{
	const struct node *executor = apply_find_node(m, c->executor, ret_err);

	if (!executor)
		return -ENOENT;
	if (!id_equal(&n->incarnation, &c->incarnation) || n->fence_operation || fence_proven(n) ||
	    !device_proves(n) || (node_online(n) && !n->fence_wanted))
		return err_set(ret_err, -ESTALE, "node %s is not to be fenced now", n->name);
	if (executor == n || !node_takes_orders(executor))
		return err_set(ret_err, -ESTALE, "node %s cannot fence now", executor->name);
	return 0;
}

int apply_fence(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);
	struct operation *op;
	struct owner at;
	int rc;

	if (!n)
		return -ENOENT;
	rc = check_fence(m, c, n, ret_err);
	if (rc < 0)
		return rc;
	at = node_life(model_node(m, c->executor));
	op = operation_add(m, OP_FENCE, &at);
	op->victim = n->id;
	op->victim_incarnation = n->incarnation;
	op->victim_term = n->last_term;
	if (op->deadline_us < m->time_us + device_deadline_us(n))
		op->deadline_us = m->time_us + device_deadline_us(n);
	history_begin(m, n, c->reason);
	fence_owe_unfencing(m, n);
	n->fence_operation = op->id;
	node_note(m, n, notice_load(c->reason));
	fence_lose_guests(m, n);
	return 0;
}
