/* SPDX-License-Identifier: Apache-2.0
 * The halves of a live migration on this node (rules H1 to H3). The sequence is the model's; nothing here decides it. */
#include "exec_priv.h"
#include "policy/limits.h"
#include "policy/offer.h"

#define STREAM_BYTES_PER_S  (UINT64_C(4) << 30)	/* without a rule: the network is a limit */
#define FIRST_DOWNTIME_MS   20
#define BUSY_DOWNTIME_MS    1000	/* where the first try has ended */
#define TELL_US		    (60 * US_PER_S)
#define SEND_TIME_MIN_US    (1 * US_PER_S)
#define SEND_TIME_MAX_US    (3600 * US_PER_S)

void step_prepare_in(struct job *j)
{
	struct local *l;

	if (!job_make_process(j, ACCESS_SHARED, true))
		return;
	l = local_get(j->x, j->op.guest);
	/* An agent before us may have prepared it: its address went with that agent, unless the report got through. */
	if (j->inherited && !j->created) {
		job_fail(j, "the agent of the target restarted while it was being prepared");
		local_end(j->x, l);
		return;
	}
	job_report(j, j->x->conf.driver.ops->incoming_address(j->x->conf.driver.drv, l->domain));
}

static int64_t time_left(const struct job *j)
{
	int64_t left = j->op.deadline_us - j->x->conf.events->ledger_us(j->x->conf.ctx);

	if (left < SEND_TIME_MIN_US)
		return SEND_TIME_MIN_US;
	return left > SEND_TIME_MAX_US ? SEND_TIME_MAX_US : left;
}

static uint64_t bytes_per_s(const struct model *m, const struct guest *g)
{
	uint64_t mib = move_mib_per_s(m, g);

	return mib ? mib << 20 : STREAM_BYTES_PER_S;
}

void move_hosts(const struct exec *x, const struct guest *g, struct hosts *ret)
{
	const struct node *target = model_node(x->conf.model, g->move.target.node);
	const struct fact *own = target && g->manner.new_way ? fact_find(&target->facts, "migration_address") : NULL;

	if (g->resource.target && g->resource.target == g->move.target.node) {
		ret->n = 1;
		STRCPY(ret->v[0], g->resource.address);
	} else if (own) {
		ret->n = 1;
		STRCPY(ret->v[0], own->text);
	} else {
		x->conf.events->hosts(x->conf.ctx, g->move.target.node, g->move.from, ret);
	}
}

static const char *key_of(const struct exec *x, uint32_t node)
{
	const struct node *n = model_node(x->conf.model, node);

	return n ? offer_value(&n->offers, "key:") : "";
}

bool move_way(const struct exec *x, const struct guest *g, struct stream_way *ret)
{
	*ret = (struct stream_way){ .epoch = g->manner.new_way ? g->move.target.epoch : 0, .streams = g->manner.streams, .brakes = g->manner.brakes,
				    .relayed = g->manner.relayed };
	for (size_t i = 0; g->manner.with_disks && i < g->volumes.n; i++) {
		const struct volume *v = model_volume(x->conf.model, g->volumes.v[i].pool, g->volumes.v[i].name);
		int slot = v && v->spare.epoch == g->move.target.epoch ? machine_slot(g, v->pool, v->name) : -1;

		if (slot < 0)
			continue;
		STRCPY(ret->carried[slot].pool, v->pool);
		STRCPY(ret->carried[slot].volume, v->name);
	}
	if (!g->manner.new_way || g->manner.plain || !x->conf.driver.ops->offers)
		return true;
	STRCPY(ret->peer_key, key_of(x, x->node == g->move.from ? g->move.target.node : g->move.from));
	return ret->peer_key[0] && x->own_key[0] && !strcmp(x->own_key, key_of(x, x->node));
}

static void begin_send(struct job *j, struct local *l, const struct guest *g)
{
	struct send_params params = { .address = g->move.address, .max_bytes_per_s = bytes_per_s(j->x->conf.model, g),
				      .downtime_ms = g->resource.downtime_ms ? g->resource.downtime_ms : FIRST_DOWNTIME_MS, .deadline_us = time_left(j) };
	struct hosts hosts;
	struct err err;

	if (!move_way(j->x, g, &params.way)) {
		job_wait_for(j, KEY_US);
		return;
	}
	if (g->manner.brakes && params.downtime_ms < BUSY_DOWNTIME_MS)
		params.downtime_ms = BUSY_DOWNTIME_MS;
	move_hosts(j->x, g, &hosts);
	params.hosts = &hosts;
	params.outage_us = j->x->conf.model->timing.token_ms * US_PER_MS;
	j->asked = true;
	j->told = env_now(&j->x->conf.env);
	l->why[0] = '\0';
	if (!job_begin(j, j->x->conf.driver.ops->send(j->x->conf.driver.drv, l->domain, &params, job_called, j, &err), &err))
		job_report(j, "");
}

/*
 * Everything is sent: the offer is kept with the process before it is proposed (rule H2), so that no later agent runs
 * it by itself. What cannot be kept is not proposed: the migration's deadline cancels it then.
 */
static void offer(struct job *j, struct local *l)
{
	struct err err;

	if (j->x->conf.driver.ops->note(j->x->conf.driver.drv, l->domain, j->op.id, &err) < 0)
		exec_log(j->x, 3, "%s: the offer of its migration cannot be kept: %s", l->guest, err.text);
	else
		job_report(j, "");
}

void step_send(struct job *j)
{
	struct local *l = local_get(j->x, j->op.guest);
	const struct guest *g = model_guest(j->x->conf.model, j->op.guest);
	enum domain_state state = l ? local_state(j->x, l) : DOMAIN_STATE_INVALID;

	if (!l || !g || l->epoch != j->op.epoch)
		return;				/* its end is reported for itself */
	if (state == DOMAIN_SENT)
		offer(j, l);
	else if (state == DOMAIN_SENDING || state == DOMAIN_BEING_CREATED || state == DOMAIN_ENDING)
		return;				/* under way, or not known yet: what it has sent may be all */
	else if (j->asked || j->failure[0] || state != DOMAIN_RUNNING) {
		job_fail(j, l->why[0] ? l->why : "the stream broke");
		if (l->cause == END_CAUSE_INVALID)	/* else it says how the guest ended */
			l->why[0] = '\0';
		job_report(j, "");
	} else if (exec_may_run(j->x) && volumes_are(j->x, l, ACCESS_SHARED))
		begin_send(j, l, g);	/* the target may only be given what is not private here any more */
}

/*
 * While the rest becomes less the migration may go on for as long as it takes: the leader hears that every minute, and puts its own
 * deadline off.
 */
void move_progress(struct exec *x, const struct local *l)
{
	struct job *j = job_of(x, l->guest, OP_SEND);
	struct command c = { .kind = CMD_REPORT_PROGRESS };
	struct domain_info info;

	if (!j || x->conf.model->level < 5 || exec_domain(x, l->guest, &info) < 0)
		return;
	if (info.strides == j->strides || mono_diff_us(env_now(&x->conf.env), j->told) < TELL_US)
		return;
	j->told = env_now(&x->conf.env);
	j->strides = info.strides;
	c.operation = j->op.id;
	c.size = info.total_bytes > info.remaining_bytes ? 100 - info.remaining_bytes * 100 / info.total_bytes : 0;
	x->conf.events->report(x->conf.ctx, &c);
}

/*
 * Fails the job when the guest's process has ended, maybe while no agent here knew of the guest. Its volumes are given back before that is
 * reported, since the guest is started somewhere then.
 */
static bool fail_if_gone(struct job *j, const struct local *l)
{
	if (l)
		return false;
	job_fail(j, "its process is gone");
	return true;
}

void step_activate(struct job *j)
{
	struct local *l = local_get(j->x, j->op.guest);
	enum domain_state state = l ? local_state(j->x, l) : DOMAIN_STATE_INVALID;
	struct err err;

	if (fail_if_gone(j, l) && !job_free_volumes(j))
		return;
	if (j->failure[0] && l)
		local_end(j->x, l);
	else if (j->failure[0] || state == DOMAIN_RUNNING)
		job_report(j, "");
	else if (state == DOMAIN_LOADED && exec_may_run(j->x)) {
		job_begin(j, j->x->conf.driver.ops->activate(j->x->conf.driver.drv, l->domain, job_called, j, &err), &err);
		if (j->failure[0])
			job_step(j);
	}
}

/* The committed cancel: this side runs it again. QEMU may have done so already when the stream broke. */
void step_resume_source(struct job *j)
{
	const struct driver_ops *ops = j->x->conf.driver.ops;
	void *drv = j->x->conf.driver.drv;
	struct local *l = local_get(j->x, j->op.guest);
	enum domain_state state = l ? local_state(j->x, l) : DOMAIN_STATE_INVALID;
	struct err err;

	if (fail_if_gone(j, l) && !job_free_volumes(j))
		return;
	if (!l || state == DOMAIN_RUNNING || state == DOMAIN_PAUSED || state == DOMAIN_IO_ERROR) {
		if (l)
			ops->note(drv, l->domain, 0, &err);
		if (l)
			j->failure[0] = '\0';
		job_report(j, "");
	} else if (state == DOMAIN_SENDING && !j->asked) {
		j->asked = true;
		job_begin(j, ops->cancel_send(drv, l->domain, job_called, j, &err), &err);
	} else if (state == DOMAIN_SENT && exec_may_run(j->x)) {
		if (!j->tried) {
			j->failure[0] = '\0';	/* of the cancel: it came too late */
			j->tried = true;
			job_begin(j, ops->resume_source(drv, l->domain, job_called, j, &err), &err);
		}
		if (j->failure[0])
			local_end(j->x, l);	/* it cannot go on: its end is reported, and it is started anew */
	}
}
