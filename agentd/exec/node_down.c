/* SPDX-License-Identifier: Apache-2.0
 * This node is to be switched off, and the majority cannot be reached: its guests are asked to power off without an order of the
 * model. That can make nothing run twice. What people want of the guests stays as it was agreed on. */
#include "exec_priv.h"

#define LOOK_US  (1 * US_PER_S)
#define PRESS_US (15 * US_PER_S) /* one that was still booting has not heard the button */

/* In the run record of a guest's process (driver_ops.note): it ends because of this. No migration has such a number. */
#define NOTE_NODE_DOWN (UINT64_C(1) << 62)

/* Agents before level 5 know no such cause; the next best one starts the guest again. */
enum end_cause node_down_cause(const struct exec *x)
{
	return x->conf.model->level >= 5 ? END_NODE_DOWN : END_REBOOT;
}

bool node_down_took(struct exec *x, const struct local *l)
{
	struct domain_info info;
	uint64_t *epoch;

	x->conf.driver.ops->info(x->conf.driver.drv, l->domain, &info);
	if (info.note != NOTE_NODE_DOWN)
		return false;
	epoch = mem_new(uint64_t);
	*epoch = l->epoch;
	map_put(x->taken_down, l->guest, epoch);
	return true;
}

bool node_down_took_before(const struct exec *x, const char *guest, uint64_t epoch)
{
	const uint64_t *taken = map_get(x->taken_down, guest);

	return taken && *taken == epoch;
}

/* One that stands still for a migration may be the target's already: nothing but the ledger can tell. */
static bool may_end(enum domain_state s)
{
	return s == DOMAIN_RUNNING || s == DOMAIN_PAUSED || s == DOMAIN_IO_ERROR ||
	       s == DOMAIN_CREATED || s == DOMAIN_FROZEN;
}

static void pressed(void *ctx, const struct err *err)
{
	if (err->code)
		exec_log(ctx, 4, "a guest could not be asked to power off: %s", err->text);
}

static int64_t patience_of(const struct exec *x, const struct local *l)
{
	const struct guest *g = model_guest(x->conf.model, l->guest);

	return g ? (int64_t)g->stop_timeout_s * US_PER_S : 0;
}

static void begin(struct exec *x, struct local *l, struct mono now)
{
	struct err err;

	exec_log(x, 5, "%s: is asked to power off, since this node is shut down", l->guest);
	l->down_until = mono_add(now, patience_of(x, l));
	if (x->conf.driver.ops->note(x->conf.driver.drv, l->domain, NOTE_NODE_DOWN, &err) < 0)
		exec_log(x, 4, "%s: %s", l->guest, err.text);
}

/* A paused guest hears nothing, and one whose time is over does not want to. */
static void ask(struct exec *x, struct local *l, struct mono now)
{
	const struct guest *g = model_guest(x->conf.model, l->guest);
	enum domain_state state = local_state(x, l);
	struct err err;

	if (!may_end(state) || l->ending || (g && g->manager == MANAGER_PACEMAKER))
		return;
	if (!l->down_until.us)
		begin(x, l, now);
	if (state != DOMAIN_RUNNING || mono_diff_us(now, l->down_until) >= 0)
		local_end(x, l);
	else if (mono_diff_us(now, l->down_press) >= 0 &&
		 x->conf.driver.ops->shutdown(x->conf.driver.drv, l->domain, pressed, x, &err) == 0)
		l->down_press = mono_add(now, PRESS_US);
}

static bool is_asking(const struct exec *x)
{
	struct map_iter it = { 0 };
	const struct local *l;

	while ((l = map_next(x->locals, &it)))
		if (l->down_until.us)
			return true;
	return false;
}

static void look(void *ctx)
{
	struct exec *x = ctx;
	struct mono now = env_now(&x->conf.env);
	struct map_iter it = { 0 };
	struct local *l;

	while ((l = map_next(x->locals, &it)))
		ask(x, l, now);
	if (x->down || is_asking(x))
		env_timer(&x->conf.env, &x->down_timer, LOOK_US, look, x);
}

void exec_node_down(struct exec *x)
{
	x->down = true;
	if (!x->down_timer)
		look(x);
}

void node_down_follow(struct exec *x)
{
	const struct node *n = model_node(x->conf.model, x->node);
	struct command c = { .kind = CMD_NODE_SHUTDOWN,
			     .node = x->node,
			     .ok = true,
			     .reason = "said on the node while it was alone" };

	if (x->down && n && !n->shutdown)
		x->conf.events->report(x->conf.ctx, &c);
	x->down = false;
}

void node_down_free(struct exec *x)
{
	env_cancel(&x->conf.env, &x->down_timer);
}
