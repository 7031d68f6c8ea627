/* SPDX-License-Identifier: Apache-2.0
 * Commands about fence devices: which one a node has, and whether its answers prove anything. */
#include "apply_priv.h"

/* What was found out about the device that @c names. */
static void learn(struct model *m, struct node *n, const struct command *c)
{
	n->device.trust = c->trust;
	n->device.asked_us = m->time_us;
	n->device.off_s = c->size > UINT32_MAX ? UINT32_MAX : (uint32_t)c->size;
	STRCPY(n->device.why, c->trust == FENCE_ANSWERS ? "" : c->text);
}

static int check_set(const struct node *n, const struct command *c, struct err *ret_err)
{
	if (c->name[0] && !name_is_fine(c->name))
		return err_set(ret_err, -EINVAL, "fence set %s: '%s' is no name of an agent",
			       n->name, c->name);
	if (c->params.n > MODEL_PARAMS_MAX)
		return err_set(ret_err, -EINVAL, "fence set %s: more than %d parameters", n->name,
			       MODEL_PARAMS_MAX);
	return 0;
}

int apply_node_fence_set(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);
	const char *has = m->level >= 5 ? "has the fence device " : "is fenced by ";
	const struct fence_conf_param *p;
	int rc = n ? check_set(n, c, ret_err) : -ENOENT;

	if (rc < 0)
		return rc;
	STRCPY(n->fence_agent, c->name);
	vec_clear(&n->fence_params);
	vec_each(p, &c->params)
		vec_push(&n->fence_params, *p);
	n->fence_power_on = c->power_on;
	n->fence_retry_us = 0;
	n->device = (struct fence_device_state){ .unsettled_us = n->device.unsettled_us };
	if (m->level >= 5 && c->name[0]) {
		n->device.set = m->index;
		if (c->trust)
			learn(m, n, c);
	}
	node_note(
		m, n,
		apply_signed(m, c, c->name[0] ? SAY(has, c->name) : "has no fence device any more")
			.text);
	return 0;
}

/* Only a change is worth an event: a device is asked every hour. */
int apply_fence_tried(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);
	enum fence_trust before;

	if (!n)
		return -ENOENT;
	if (!n->fence_agent[0] || n->device.set != c->epoch)
		return err_set(ret_err, -ESTALE, "node %s: that was about another fence device",
			       n->name);
	if (c->trust <= FENCE_UNTRIED || c->trust >= FENCE_TRUST_MAX)
		return err_set(ret_err, -EINVAL, "node %s: the fence device has said nothing",
			       n->name);
	before = n->device.trust;
	learn(m, n, c);
	if (before == c->trust || (c->trust == FENCE_ANSWERS && before == FENCE_UNTRIED))
		n->revision = m->index;
	else
		node_note(m, n,
			  c->trust == FENCE_ANSWERS ? "its fence device answers again"
						    : SAY("ALARM: its fence device: ", c->text));
	return 0;
}
