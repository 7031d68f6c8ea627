/* SPDX-License-Identifier: Apache-2.0
 * Commands about fence devices: which one a node has, and whether its answers prove anything. */
#include "apply_priv.h"

#include "policy/device.h"

/* What was found out about the device that @c names. */
static void learn(struct model *m, struct fence_device_state *s, const struct command *c)
{
	s->trust = c->trust;
	s->asked_us = m->time_us;
	s->off_s = c->size > UINT32_MAX ? UINT32_MAX : (uint32_t)c->size;
	STRCPY(s->why, c->trust == FENCE_ANSWERS ? "" : c->text);
}

static void remove_further(struct node *n, size_t i)
{
	vec_free(&n->fence.more.v[i].params);
	vec_remove(&n->fence.more, i);
	if (!device_count_at(n, LEVEL_FABRIC))
		n->fence.cut = 0;
}

/* Against the devices that stay. One outlet that stands for two would prove "off" of a node with power. */
static int check_others(const struct node *n, const struct command *c, struct err *ret_err)
{
	bool adds = c->kind == CMD_FENCE_ADD;
	struct fence_device d = { .params = c->params };

	STRCPY(d.agent, c->name);
	if (!c->name[0] || (!adds && !n->fence.more.n))
		return 0;
	if (!strcmp(c->name, "pacemaker") || !strcmp(n->fence_agent, "pacemaker"))
		return err_set(ret_err, -EINVAL,
			       "%s: pacemaker has its own levels, and must be the only device",
			       n->name);
	if (device_has_outlet(n, adds ? 0 : 1, &d))
		return err_set(ret_err, -EINVAL, "%s: another of its devices switches this outlet",
			       n->name);
	return 0;
}

static int check_set(const struct node *n, const struct command *c, struct err *ret_err)
{
	if (c->name[0] && !name_is_fine(c->name))
		return err_set(ret_err, -EINVAL, "fence set %s: '%s' is no name of an agent",
			       n->name, c->name);
	if (c->params.n > MODEL_PARAMS_MAX)
		return err_set(ret_err, -EINVAL, "fence set %s: more than %d parameters", n->name,
			       MODEL_PARAMS_MAX);
	return check_others(n, c, ret_err);
}

static struct notice first_device(const struct model *m, const char *agent)
{
	if (!agent[0])
		return NOTICE(FENCE_DEVICES_REMOVED);
	return m->level >= 5 ? NOTICE(FENCE_DEVICE_SET, agent)
			     : NOTICE(TEXT, SAY("is fenced by ", agent));
}

int apply_node_fence_set(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);
	const struct fence_conf_param *p;
	int rc = n ? check_set(n, c, ret_err) : -ENOENT;

	if (rc < 0)
		return rc;
	STRCPY(n->fence_agent, c->name);
	while (!c->name[0] && n->fence.more.n)
		remove_further(n, 0);
	vec_clear(&n->fence_params);
	vec_each(p, &c->params)
		vec_push(&n->fence_params, *p);
	n->fence_power_on = c->power_on;
	n->fence_retry_us = 0;
	n->device = (struct fence_device_state){ .unsettled_us = n->device.unsettled_us };
	if (m->level >= 5 && c->name[0]) {
		n->device.set = m->index;
		if (c->trust)
			learn(m, &n->device, c);
	}
	node_note(m, n, apply_signed(m, c, first_device(m, c->name)));
	return 0;
}

/* Only a change is worth an event: a device is asked every hour. */
int apply_fence_tried(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);
	int i = n ? device_find(n, c->epoch) : -1;
	struct fence_device_state *state;
	enum fence_trust before;

	if (!n)
		return -ENOENT;
	if (i < 0)
		return err_set(ret_err, -ESTALE, "node %s: that was about another fence device",
			       n->name);
	if (c->trust <= FENCE_UNTRIED || c->trust >= FENCE_TRUST_MAX)
		return err_set(ret_err, -EINVAL, "node %s: the fence device has said nothing",
			       n->name);
	state = i ? &n->fence.more.v[i - 1].state : &n->device;
	before = state->trust;
	learn(m, state, c);
	if (before != c->trust && c->trust != FENCE_ANSWERS)
		alert_raise(m, ALERT_FENCE_DEVICE, n->name, c->text);
	if (before == c->trust || (c->trust == FENCE_ANSWERS && before == FENCE_UNTRIED))
		n->revision = m->index;
	else
		node_note(m, n,
			  c->trust == FENCE_ANSWERS ? NOTICE(FENCE_DEVICE_BACK)
						    : NOTICE(FENCE_DEVICE_FAILED, c->text));
	return 0;
}

static int check_add(const struct node *n, const struct command *c, struct err *ret_err)
{
	if (!n->fence_agent[0])
		return err_set(ret_err, -EINVAL,
			       "%s has no first device: see 'domus fence set --help'", n->name);
	if (!c->name[0] || c->level > MODEL_LEVELS_MAX)
		return err_set(ret_err, -EINVAL, "a device needs an agent, and a level up to %d",
			       MODEL_LEVELS_MAX);
	if (device_count(n) == MODEL_DEVICES_MAX)
		return err_set(ret_err, -EINVAL, "%s has %d devices already", n->name,
			       MODEL_DEVICES_MAX);
	if (n->fence_operation && device_level_proves(n, c->level))
		return err_set(ret_err, -EBUSY,
			       "%s is being fenced by this level: try again afterwards", n->name);
	return check_set(n, c, ret_err);
}

int apply_fence_add(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);
	struct fence_device d = { .level = c->level, .state.set = m->index };
	int rc = n ? check_add(n, c, ret_err) : -ENOENT;
	const struct fence_conf_param *p;

	if (rc < 0)
		return rc;
	STRCPY(d.agent, c->name);
	vec_each(p, &c->params)
		vec_push(&d.params, *p);
	learn(m, &d.state, c);
	vec_push(&n->fence.more, d);
	n->fence_retry_us = 0;
	if (d.level == LEVEL_FABRIC)
		fence_owe_unfencing(m, n);
	node_note(m, n,
		  apply_wanted(
			  m, c,
			  NOTICE(FENCE_DEVICE_ADDED, d.agent, d.level ? NUM(d.level) : "fabric")));
	return 0;
}

int apply_fence_remove(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);
	int i = n ? device_find(n, c->epoch) : -1;

	if (!n)
		return -ENOENT;
	if (i < 0)
		return err_set(ret_err, -ENOENT, "%s has no such fence device", n->name);
	if (i == 0)
		return err_set(ret_err, -EINVAL,
			       "%s: 'domus fence set' replaces the first device, and with 'none' "
			       "removes all",
			       n->name);
	node_note(m, n,
		  apply_wanted(
			  m, c,
			  NOTICE(FENCE_DEVICE_REMOVED, NUM(i + 1), n->fence.more.v[i - 1].agent)));
	remove_further(n, (size_t)i - 1);
	return 0;
}

int apply_fence_tune(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);

	if (!n)
		return -ENOENT;
	n->fence.retries = c->retries;
	n->fence.delay_s = c->delay_s;
	n->fence.patience_s = c->patience_s;
	node_note(m, n,
		  apply_wanted(m, c,
			       NOTICE(FENCE_TUNED, NUM(c->retries), NUM(c->delay_s),
				      NUM(device_patience_us(n) / US_PER_S))));
	return 0;
}

void fence_owe_unfencing(const struct model *m, struct node *n)
{
	if (device_count_at(n, LEVEL_FABRIC))
		n->fence.cut = m->index;
}

int apply_unfenced(struct model *m, const struct command *c, struct err *ret_err)
{
	struct node *n = apply_find_node(m, c->node, ret_err);

	if (!n)
		return -ENOENT;
	if (n->fence.cut != c->epoch || n->fence_operation)
		return err_set(ret_err, -ESTALE, "node %s may have been cut off again", n->name);
	if (c->ok)
		n->fence.cut = 0;
	else
		alert_raise(m, ALERT_FENCE_DEVICE, n->name, SAY("unfencing failed: ", c->text));
	node_note(m, n, c->ok ? NOTICE(FENCE_UNFENCED) : NOTICE(FENCE_UNFENCE_FAILED, c->text));
	return 0;
}
