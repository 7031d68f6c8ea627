/* SPDX-License-Identifier: Apache-2.0
 * Says to the cluster that this node leaves the ring for a moment. */
#include "planned_leave.h"

#include "base/log.h"
#include "base/mem.h"
#include "policy/command.h"

#include <string.h>

#define AWAY_S       30
#define AGENT_AWAY_S 120
#define LOOK_US      (10 * US_PER_MS)
#define LIMIT_US     (3 * US_PER_S) /* corosync waits for 5 s */
#define SYSTEM_US    (1 * US_PER_S) /* systemd's answer */

struct goodbye {
	struct env env;
	struct children children;
	struct engine *engine;
	goodbye_said_fn *said;
	void *ctx;
	struct child *asking;    /* systemd, about the host */
	struct env_timer *limit; /* armed while it is being said */
	struct env_timer *look;
	bool agent_ends;
};

static void end(struct goodbye *g)
{
	if (g->asking)
		g->children.ops->cancel(g->children.ctx, TAKE_PTR(g->asking));
	engine_abandon(g->engine, g);
	env_cancel(&g->env, &g->limit);
	env_cancel(&g->env, &g->look);
	g->said(g->ctx);
}

static void await_leases(void *ctx)
{
	struct goodbye *g = ctx;

	if (engine_may_leave(g->engine))
		end(g);
	else
		env_timer(&g->env, &g->look, LOOK_US, await_leases, g);
}

static void ask_leases(struct goodbye *g, uint32_t away_s)
{
	engine_leave(g->engine, away_s);
	await_leases(g);
}

static void too_late(void *ctx)
{
	log_warning("the cluster could not be told in time that this node leaves the ring: it may "
		    "be fenced or frozen");
	end(ctx);
}

static void applied(void *ctx, const struct err *err, uint64_t index)
{
	(void)index;
	if (err->code)
		log_warning(
			"the cluster does not know that this node is about to leave the ring: %s",
			err->text);
	ask_leases(ctx, AWAY_S);
}

static void tell(struct goodbye *g)
{
	const struct model *m = engine_model(g->engine);
	struct command c = { .kind = CMD_NODE_AWAY, .size = AWAY_S };
	struct engine_status s;
	struct command_id id;
	struct err err = { 0 };
	const struct node *n;

	if (g->agent_ends) {
		ask_leases(g, AGENT_AWAY_S);
		return;
	}
	engine_status(g->engine, &s);
	n = model_node(m, s.node);
	if (!n || m->level < 5) {
		end(g);
		return;
	}
	c.node = n->id;
	c.incarnation = n->incarnation;
	if (engine_submit(g->engine, &c, applied, g, &id, &err) < 0)
		applied(g, &err, 0);
}

/* "stopping" from the moment on at which a shutdown or reboot of the host was ordered. */
static void system_says(void *ctx, const struct child_end *said)
{
	struct goodbye *g = ctx;

	g->asking = NULL;
	if (strncmp(said->out, "stopping", strlen("stopping")) == 0)
		ask_leases(g, 0);
	else
		tell(g);
}

void goodbye_say(struct goodbye *g)
{
	static const char *const argv[] = { "/usr/bin/systemctl", "is-system-running", NULL };
	const struct child_spec spec = { .argv = argv, .deadline_us = SYSTEM_US };
	struct err err;

	if (g->limit)
		return;
	env_timer(&g->env, &g->limit, LIMIT_US, too_late, g);
	if (g->children.ops->spawn(g->children.ctx, &spec, system_says, g, &g->asking, &err) < 0)
		tell(g); /* without systemd nothing tells whether the host shuts down */
}

void goodbye_agent(struct goodbye *g)
{
	g->agent_ends = true;
	if (engine_model(g->engine)->guard.on)
		goodbye_say(g);
	else
		end(g);
}

struct goodbye *goodbye_new(const struct env *env, const struct children *children,
			    struct engine *engine, goodbye_said_fn *said, void *ctx)
{
	struct goodbye *g = mem_new(struct goodbye);

	*g = (struct goodbye){
		.env = *env, .children = *children, .engine = engine, .said = said, .ctx = ctx
	};
	return g;
}

void goodbye_free(struct goodbye *g)
{
	if (!g)
		return;
	if (g->asking)
		g->children.ops->cancel(g->children.ctx, g->asking);
	engine_abandon(g->engine, g);
	env_cancel(&g->env, &g->limit);
	env_cancel(&g->env, &g->look);
	mem_freep(&g);
}
