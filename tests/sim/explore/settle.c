/* SPDX-License-Identifier: Apache-2.0
 * Whether a cluster comes into order when its trouble is over. */
#include "settle.h"

#include "world/witness.h"

#include "cast.h"

#include "policy/notice.h"

#include <string.h>

#define S US_PER_S
#define LOOKS 10

struct quiet {
	struct world *w;
	const struct shape *shape;
};

/*
 * What policy may wait for by itself, one after the other: a migration to a silent peer its whole deadline, a guest the
 * longest pause between failed starts, and a start and an end theirs. By ledger time, which loses an eighth while it is ahead
 * of the clocks.
 */
static int64_t patience_us(void)
{
	const struct ha_conf *conf = &ha_conf_default;

	return (conf->move_deadline_us + conf->start_retry_max_us + 2 * conf->start_deadline_us) / 7 * 8;
}

static bool is_current(struct world *w, uint32_t n)
{
	struct engine_status s;

	engine_status(world_engine(w, n), &s);
	return s.current;
}

/* Everything in order again, but for who is off. */
static void make_good(const struct quiet *q)
{
	static const struct world_faults none;

	world_split(q->w, 0);
	world_set_faults(q->w, &none);
	world_no_more(q->w);
	world_set_two_node(q->w, false);
	for (uint32_t n = 1; n <= q->shape->nodes; n++) {
		world_set_disk(q->w, n, WORLD_DISK_US);
		world_set_wall(q->w, n, 0);
		world_disk_break(q->w, n, WORLD_DISK_WELL);
		world_disk_cut(q->w, n, 0, false);
		world_set_rate(q->w, n, 0);
		world_set_fence_device(q->w, n, WORLD_FENCE_APART);
		world_resume(q->w, n);
		world_guardd_pause(q->w, n, 0);
		world_guardd_plans(q->w, n, false);
		world_write_hangs(q->w, n, 0);
		world_shut_gate(q->w, n, false);
	}
}

static bool has_failed(struct world *w, uint32_t n)
{
	struct engine_status s;

	if (!world_engine(w, n))
		return false;
	engine_status(world_engine(w, n), &s);
	return s.ledger.role == LEDGER_FAILED;
}

/* Its fence device has lied about it: for the others it is off, until they see its agent come. */
static bool is_fenced_alive(struct world *w, uint32_t n)
{
	const struct node *node = world_engine(w, n) ? model_node(engine_model(world_engine(w, n)), n) : NULL;

	return node && node->state == NODE_FENCED && world_lied_about(w, n) && is_current(w, n);
}

/* Whoever was fenced in the end has to be switched on; a store that has failed, or has lost something, is a person's turn too. */
static void boot_all(const struct quiet *q)
{
	for (uint32_t n = 1; n <= q->shape->nodes; n++) {
		if (!world_powered(q->w, n)) {
			world_boot(q->w, n);
		} else if (has_failed(q->w, n) || is_fenced_alive(q->w, n)) {
			world_agent_kill(q->w, n);
			world_agent_start(q->w, n);
		} else {
			cast_join(q->w, n, false);
		}
	}
}

/* An update that was begun is brought to its end. */
static void update_all(const struct quiet *q)
{
	for (uint32_t n = 1; n <= q->shape->nodes; n++) {
		bool older = world_version(q->w, n) != 0;

		world_set_version(q->w, n, 0);
		if (older && world_engine(q->w, n))
			world_agent_kill(q->w, n);
	}
}

static void start_agents(const struct quiet *q)
{
	for (uint32_t n = 1; n <= q->shape->nodes; n++)
		if (world_powered(q->w, n) && !world_engine(q->w, n))
			world_agent_start(q->w, n);
}

static bool stays(const struct node *n)
{
	return n && !n->going && !n->leaving;
}

static bool first_current(struct world *w, void *ctx)
{
	boot_all(ctx);
	return world_engine(w, 1) && is_current(w, 1);
}

static bool somebody_current(struct world *w, void *ctx)
{
	const struct quiet *q = ctx;

	boot_all(q);
	for (uint32_t n = 1; n <= q->shape->nodes; n++)
		if (world_engine(w, n) && is_current(w, n))
			return true;
	return false;
}

/* All are here, and nothing opens: the one store that is left does not know that it is. A term that was open before may end yet. */
static void force_if_stuck(struct quiet *q)
{
	world_run(q->w, 5 * S);
	if (world_until(q->w, somebody_current, q, 100 * S))
		return;
	for (uint32_t n = 1; n <= q->shape->nodes; n++)
		cast_force(q->w, n, q->shape->nodes);
}

/* One that has left is let in again (see boot_all), and so is one that is still to go. */
static bool all_nodes_known(struct world *w, void *ctx)
{
	const struct quiet *q = ctx;

	if (!first_current(w, ctx))
		return false;
	for (uint32_t n = 1; n <= q->shape->nodes; n++)
		if (!stays(model_node(engine_model(world_engine(w, 1)), n)))
			return false;
	return true;
}

static struct command copy_of(const struct command *c)
{
	struct command copy = *c;
	const struct fence_conf_param *p;

	memset(&copy.params, 0, sizeof(copy.params));
	vec_each(p, &c->params)
		vec_push(&copy.params, *p);
	return copy;
}

/* Tried until it is done, for the trouble before may still take an effect. What @c owns, but for a guest, stays the caller's. */
static int ask(struct quiet *q, const struct command *c)
{
	struct command copy;
	struct err err;
	int rc;

	do {
		if (!world_until(q->w, first_current, q, 100 * S) || world_excused(q->w))
			return -ENOTCONN;
		copy = copy_of(c);
		rc = world_order(q->w, 1, &copy, &err);
	} while (rc == -EAGAIN || rc == -ETIMEDOUT || rc == -ENODATA);
	return rc;
}

static const struct node *node_of(struct quiet *q, uint32_t n)
{
	return world_engine(q->w, 1) ? model_node(engine_model(world_engine(q->w, 1)), n) : NULL;
}

static bool is_arbiter(struct quiet *q, uint32_t n)
{
	return node_of(q, n) && node_of(q, n)->arbiter;
}

/* Of a node that has left and come again nothing is known any more. */
static bool give_device(struct quiet *q, uint32_t n)
{
	struct command c;
	int rc;

	if (!node_of(q, n) || node_of(q, n)->fence_agent[0])
		return true;
	c = cluster_device(n);
	rc = ask(q, &c);
	vec_free(&c.params);
	return rc == 0 || rc == -ENOENT;
}

/* Nodes that were drained take guests again. One that has hung may answer before it hears what has happened meanwhile. */
static bool activate(struct quiet *q, uint32_t n)
{
	struct command c = { .kind = CMD_NODE_ACTIVATE, .node = n };
	int rc;

	do {
		if (!world_until(q->w, all_nodes_known, q, 100 * S))
			return false;
		rc = is_arbiter(q, n) ? 0 : ask(q, &c);
	} while (rc == -ENOENT);
	return rc == 0;
}

static bool activate_all(struct quiet *q)
{
	for (uint32_t n = 1; n <= q->shape->nodes; n++)
		if (!activate(q, n) || !give_device(q, n))
			return false;
	return true;
}

/*
 * Given up, or stopped by its disk: a person has to say that it is to go on. Or it has failed on some nodes, and a rule is against the
 * others: that may change by itself, but not when nothing happens any more.
 */
static bool waits_for_a_person(const struct quiet *q, const struct guest *g)
{
	bool shut_out = q->shape->ruled && g->state == GUEST_RECOVERING && g->failures.n;

	return (g->state == GUEST_HELD || g->state == GUEST_IO_ERROR || shut_out) && g->desired != DESIRED_STOPPED;
}

static bool has_volumes(const struct model *m, const struct guest *g)
{
	const struct guest_volume *v;

	vec_each(v, &g->volumes) {
		const struct volume *volume = model_volume(m, v->pool, v->name);

		if (!volume || volume->state != VOLUME_READY)
			return false;
	}
	return true;
}

/* Says whether there was one to be started. */
static bool start_all_waiting(struct quiet *q)
{
	bool any = false;

	for (int64_t i = 1; i <= q->shape->guests; i++) {
		struct command c = { .kind = CMD_GUEST_WANT, .desired = DESIRED_RUNNING };
		const struct guest *g = cluster_guest(q->w, 1, cast_name('g', i).text);

		if (!g || !waits_for_a_person(q, g) || !has_volumes(engine_model(world_engine(q->w, 1)), g))
			continue;
		any = true;
		if (g->state == GUEST_RECOVERING)
			c = (struct command){ .kind = CMD_GUEST_CLEAR };
		STRCPY(c.name, g->name);
		if (ask(q, &c) == -ENOTCONN)
			break;
	}
	return any;
}

static bool guest_settled(const struct quiet *q, const struct guest *g)
{
	if (g->operation || g->move.phase != MOVE_NONE || g->wants_move)
		return false;
	if (waits_for_a_person(q, g))
		return true;		/* see comes_to_rest */
	return g->state == (enum guest_state[]){ GUEST_STOPPED, GUEST_RUNNING, GUEST_PAUSED }[g->desired];
}

/* By a rule others may wait for one that waits for a person. */
static bool anybody_waits_for_a_person(const struct quiet *q, const struct model *m)
{
	struct map_iter it = { 0 };
	const struct guest *g;

	while (q->shape->ruled && (g = map_next(m->guests, &it)))
		if (waits_for_a_person(q, g))
			return true;
	return false;
}

/* The rules are drawn for two nodes or more, but a node may have come back as an arbiter. */
static bool rules_lack_a_node(const struct quiet *q, const struct model *m)
{
	struct map_iter it = { 0 };
	const struct node *n;
	size_t hosts = 0, arbiters = 0;

	while ((n = map_next(m->nodes, &it)))
		*(n->arbiter ? &arbiters : &hosts) += 1;
	return q->shape->ruled && arbiters && hosts < 2;
}

static bool names_a_rule(const struct guest *g)
{
	return g->reasons.n &&
	       strstr(notice_sentence(notice_load(g->reasons.v[g->reasons.n - 1].body.notice)).text,
		      "(line ");
}

static bool model_settled(const struct quiet *q, const struct model *m)
{
	bool may_wait = anybody_waits_for_a_person(q, m), too_few = rules_lack_a_node(q, m);
	struct map_iter it = { 0 }, it2 = { 0 };
	const struct guest *g;
	const struct node *n;

	while ((g = map_next(m->guests, &it)))
		if (!guest_settled(q, g) && (g->owner.node || !(may_wait || (too_few && names_a_rule(g)))))
			return false;
	while ((n = map_next(m->nodes, &it2)))
		if (!node_online(n) || n->fence_operation || n->fence_wanted || n->going || n->leaving || n->silent)
			return false;
	return map_count(m->operations) == 0;
}

static bool settled(struct world *w, void *ctx)
{
	const struct quiet *q = ctx;

	boot_all(q);
	for (uint32_t n = 1; n <= q->shape->nodes; n++)
		if (!world_engine(w, n) || !is_current(w, n) || world_looks(w, n) || !world_guard_rests(w, n) || !model_settled(q, engine_model(world_engine(w, n))))
			return false;
	return true;
}

static bool all_speak_the_newest(struct world *w, void *ctx)
{
	return first_current(w, ctx) && engine_model(world_engine(w, 1))->level == LEDGER_VERSION;
}

/* Without somebody who asks it could take thousands of entries until a replica that differs is noticed. */
static bool compare_flipped(struct quiet *q)
{
	struct command c = { .kind = CMD_CHECKPOINT };
	bool any = false;

	for (uint32_t n = 1; n <= q->shape->nodes; n++)
		any |= world_flipped(q->w, n);
	return !any || ask(q, &c) == 0;
}

static bool same_state(struct world *w, void *ctx)
{
	const struct quiet *q = ctx;
	char a[65], b[65];

	if (!settled(w, ctx))
		return false;
	for (uint32_t n = 2; n <= q->shape->nodes; n++)
		if (engine_model(world_engine(w, 1))->index != engine_model(world_engine(w, n))->index)
			return false;
	engine_digest(world_engine(w, 1), a);
	for (uint32_t n = 2; n <= q->shape->nodes; n++)
		if (strcmp(a, engine_digest(world_engine(w, n), b)))
			return false;
	return true;
}

static void count_process(void *ctx, const struct sim_seen *seen)
{
	(void)seen;
	++*(size_t *)ctx;
}

/* What the model says runs, and nothing else. A migration's source ends a moment after the migration. */
static bool processes_agree(struct world *w, void *ctx)
{
	const struct model *m = engine_model(world_engine(w, 1));
	struct map_iter it = { 0 };
	const struct guest *g;
	size_t owned = 0, there = 0;

	(void)ctx;
	while ((g = map_next(m->guests, &it))) {
		owned += g->owner.node != 0;
		if (sim_world_running(world_guests(w), &g->uuid) != (g->state == GUEST_RUNNING))
			return false;
	}
	sim_world_walk(world_guests(w), count_process, &there);
	return owned == there;
}

struct ready {
	const struct model *m;
	bool early, late;	/* the model says it of one that is not; does not say it of one that is */
};

static void compare_ready(void *ctx, const struct sim_seen *seen)
{
	struct ready *r = ctx;
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(r->m->guests, &it)))
		if (id_equal(&g->uuid, &seen->uuid)) {
			r->early |= g->ready && !seen->ready;
			r->late |= !g->ready && seen->ready;
		}
}

static struct ready look_who_is_ready(struct world *w)
{
	struct ready r = { .m = engine_model(world_engine(w, 1)) };

	sim_world_walk(world_guests(w), compare_ready, &r);
	return r;
}

static bool ready_is_told(struct world *w, void *ctx)
{
	(void)ctx;
	return !look_who_is_ready(w).late;
}

/* One that guests share: on each node where one of them is, and nowhere else. */
static bool shared_agrees(const struct quiet *q, const struct model *m)
{
	for (uint32_t node = 1; q->shape->shares && node <= q->shape->nodes; node++) {
		struct map_iter it = { 0 };
		const struct guest *g;
		bool used = false;

		while ((g = map_next(m->guests, &it)))
			used |= g->owner.node == node && guest_has_volume(g, CLUSTER_POOL, CAST_SHARED);
		if (storage_world_mapped(world_disks(q->w), CLUSTER_POOL_PATH, CAST_SHARED, node) != used)
			return false;
	}
	return true;
}

static bool tasks_left_nothing(struct world *w)
{
	const struct model *m = witness_model(world_witness(w));

	for (size_t i = 0; i < m->tasks.n; i++)
		if (m->tasks.v[i].state != TASK_RUNNING)
			return false;
	return true;
}

/* A volume is open where its guest's process is, privately, and nowhere else. */
static bool volumes_agree(struct world *w, void *ctx)
{
	const struct quiet *q = ctx;
	const struct model *m = engine_model(world_engine(w, 1));
	const struct storage_world *disks = world_disks(w);

	for (int64_t i = 1; i <= 2 * q->shape->guests; i++) {
		struct cast_name volume = cast_name('v', i);
		const struct guest *user = model_volume_user(m, CLUSTER_POOL, volume.text);
		bool used = user && user->owner.node;

		if (storage_world_users(disks, CLUSTER_POOL_PATH, volume.text, ACCESS_PRIVATE) != used ||
		    storage_world_users(disks, CLUSTER_POOL_PATH, volume.text, ACCESS_SHARED))
			return false;
	}
	return shared_agrees(q, m);
}

/* Eight times their bound while somebody fetches from them. */
static bool logs_are_short(const struct quiet *q)
{
	struct engine_status s;

	for (uint32_t n = 1; n <= q->shape->nodes; n++) {
		engine_status(world_engine(q->w, n), &s);
		if (q->shape->log_entries && s.ledger.applied - s.ledger.snapshot > 8 * q->shape->log_entries)
			return false;
	}
	return true;
}

/* A person's order to drain it, or to shut it down, was under way for so long that it came after the one that took it back. */
static bool drained_late(const struct quiet *q)
{
	const struct model *m = world_engine(q->w, 1) ? engine_model(world_engine(q->w, 1)) : NULL;
	struct map_iter it = { 0 };
	const struct node *n;

	while (m && (n = map_next(m->nodes, &it)))
		if (n->drain)
			return true;
	return false;
}

static bool settled_or_drained(struct world *w, void *ctx)
{
	return settled(w, ctx) || drained_late(ctx);
}

/* What a disk did during a migration is told only when that is over: so a person looks again, a few times. */
static bool comes_to_rest(struct quiet *q)
{
	for (int i = 0; i < LOOKS; i++) {
		if (!world_until(q->w, settled_or_drained, q, patience_us()))
			return false;
		world_run(q->w, 3 * S);
		if (drained_late(q) && !activate_all(q))
			return false;
		if (settled(q->w, q) && !start_all_waiting(q))
			return true;
	}
	return false;
}

const char *settle(struct world *w, const struct shape *shape)
{
	struct quiet q = { w, shape };

	make_good(&q);
	update_all(&q);
	start_agents(&q);
	boot_all(&q);
	force_if_stuck(&q);
	if (!activate_all(&q) || !comes_to_rest(&q))
		return "it does not settle";
	if (!world_until(w, all_speak_the_newest, &q, 100 * S))
		return "not all speak the newest version";
	if (!compare_flipped(&q))
		return "the replicas cannot be compared";
	if (!world_until(w, same_state, &q, 100 * S))
		return "the replicas differ";
	if (!world_until(w, processes_agree, NULL, S))
		return "what runs is not what the model says";
	if (look_who_is_ready(w).early || !world_until(w, ready_is_told, &q, S))
		return "who is ready is not who the model says";
	if (!world_until(w, volumes_agree, &q, S))
		return "what is open is not what the model says";
	if (!tasks_left_nothing(w))
		return "an ended task has left something behind";
	if (!world_all_told(w))
		return "somebody who asked for something was never told what came of it";
	if (!logs_are_short(&q))
		return "a log is too long";
	return NULL;
}

static void explain_model(struct world *w, uint32_t node, struct buf *out)
{
	const struct model *m = engine_model(world_engine(w, node));
	struct map_iter guest_it = { 0 }, op_it = { 0 };
	const struct operation *op;
	const struct guest *g;
	struct engine_status s;

	engine_status(world_engine(w, node), &s);
	buf_printf(out, "n%u (%s) at %llu\n", node, s.why_not, (unsigned long long)m->index);
	while ((g = map_next(m->guests, &guest_it)))
		buf_printf(out, "  %s: %s wants %s, n%u, operation %llu, %s\n", g->name, guest_state_text(g->state),
			   desired_text(g->desired), g->owner.node, (unsigned long long)g->operation, move_phase_text(g->move.phase));
	while ((op = map_next(m->operations, &op_it)))
		buf_printf(out, "  operation %llu: %s of %s%s by n%u\n", (unsigned long long)op->id, op_kind_text(op->kind), op->guest,
			   op->volume, op->node);
}

void settle_explain(struct world *w, const struct shape *shape, struct buf *out)
{
	for (uint32_t n = 1; n <= shape->nodes; n++)
		if (world_engine(w, n))
			explain_model(w, n, out);
}
