/* SPDX-License-Identifier: Apache-2.0
 * People reboot and reset guests. ACPI has no button that asks for a reboot, so a reboot is a stop and
 * a cold start, which also brings the definition for the next start. */
#include "apply_priv.h"

#include "policy/planner.h"

static int check_runs(const struct guest *g, struct err *ret_err)
{
	if (g->state != GUEST_RUNNING || g->desired != DESIRED_RUNNING)
		return err_set(ret_err, -EINVAL, "%s is %s, and has to run for that", g->name,
			       guest_state_text(g->state));
	return g->operation ? err_set(ret_err, -EBUSY, "%s is busy: try again", g->name) : 0;
}

int apply_guest_reboot(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);
	int rc = g ? check_runs(g, ret_err) : -ENOENT;

	if (rc < 0)
		return rc;
	if (g->manager != MANAGER_DOMUS)
		return err_set(ret_err, -EBUSY,
			       "Domus would not start %s again, since its manager is %s: stop it "
			       "and start it",
			       g->name, manager_text(g->manager));
	g->reboots = true;
	operation_order(m, g, c->stop_now ? OP_KILL : OP_STOP, &g->owner);
	return guest_happens(m, g, EV_STOP_ORDERED,
			     apply_wanted(m, c, NOTICE(GUEST_REBOOT_REQUESTED)), ret_err);
}

void reboot_go_on(struct model *m, struct guest *g, uint32_t node)
{
	_cleanup_(planner_freep) struct planner *p = planner_new(m, m->rules, m->time_us);

	g->wanted_node = planner_place(p, g->name, &(struct place_wish){ .only = node }, NULL);
}

int apply_guest_reset(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);
	int rc = g ? apply_check_manager(g, c, ret_err) ?: check_runs(g, ret_err) : -ENOENT;

	if (rc < 0)
		return rc;
	g->change.failed[0] = '\0';
	operation_order(m, g, OP_RESET, &g->owner);
	guest_note(m, g, apply_wanted(m, c, NOTICE(GUEST_RESET_REQUESTED)));
	return 0;
}

void machine_reset(struct model *m, struct guest *g, const struct operation *op,
		   const struct command *c)
{
	(void)c;
	operation_end(m, g);
	guest_note(m, g, NOTICE(GUEST_RESET, model_node_name(m, op->node)));
}

void machine_not_reset(struct model *m, struct guest *g, const struct operation *op,
		       const struct command *c)
{
	(void)op;
	operation_end(m, g);
	STRCPY(g->change.failed, SAY(c->text));
	guest_note(m, g, NOTICE(GUEST_RESET_FAILED, c->text));
}
