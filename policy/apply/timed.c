/* SPDX-License-Identifier: Apache-2.0
 * Records how long each step took, beside what the history before it had predicted. */
#include "apply_priv.h"

#include "policy/limits.h"
#include "policy/predict.h"

#define BOOT_MAX_US (900 * US_PER_S) /* a guest agent that answers later was installed meanwhile */
#define LINK_LEAST_MIB   16          /* a shorter stream tells nothing of the link */
#define AT_LIMIT_PERCENT 75          /* nor does one that comes so near its limit */

static uint32_t saturated(int64_t value)
{
	return value < 0 ? 0 : value > INT32_MAX ? INT32_MAX : (uint32_t)value;
}

static uint32_t ms_of(int64_t us)
{
	return saturated(us / US_PER_MS);
}

static void keep(struct model *m, struct timed_step *t, const char *subject)
{
	size_t newer = 1;

	for (size_t i = m->timed.n; i-- > 0;)
		if (m->timed.v[i].kind == t->kind && ++newer > TIMED_KEPT)
			vec_remove(&m->timed, i);
	t->time_us = m->time_us;
	STRCPY(t->subject, subject);
	vec_push(&m->timed, *t);
}

/* Returns its milliseconds. @began_us 0: it began below level 9. */
static uint32_t record_step(struct model *m, enum timed_kind kind, const char *subject,
			    int64_t began_us)
{
	struct prediction p = predict_step(m, kind, subject);
	struct timed_step t = { .kind = kind,
				.ms = ms_of(m->time_us - began_us),
				.predicted_ms = ms_of(p.us),
				.guessed = p.guessed };

	if (m->level < 9 || !began_us)
		return 0;
	keep(m, &t, subject);
	return t.ms;
}

static int64_t overlap_ms(const struct guest *g, int64_t began_us, int64_t ended_us)
{
	return ms_of(ended_us - (began_us > g->move.began_us ? began_us : g->move.began_us));
}

/* The mean over the migration that ends now. Its rivals have ended meanwhile, or still go on. */
static uint32_t crowding_of(const struct model *m, const struct guest *g)
{
	struct map_iter it = { 0 };
	const struct operation *op;
	const struct timed_step *t;
	int64_t ms = 0;

	vec_each(t, &m->timed)
		if (t->kind == TIMED_MIGRATE && predict_shares_link(g, t->from, t->to))
			ms += overlap_ms(g, t->time_us - t->ms * US_PER_MS, t->time_us);
	while ((op = map_next(m->operations, &it))) {
		const struct guest *other = op->kind == OP_SEND || op->kind == OP_ACTIVATE
						    ? model_guest(m, op->guest)
						    : NULL;

		if (other && other != g &&
		    predict_shares_link(g, other->move.from, other->move.target.node))
			ms += overlap_ms(g, other->move.began_us, m->time_us);
	}
	return saturated(PREDICT_ALONE +
			 PREDICT_ALONE * ms / (ms_of(m->time_us - g->move.began_us) ?: 1));
}

static uint32_t link_ms_of(const struct guest *g, uint32_t limit_mib, uint32_t crowding)
{
	int64_t ms = g->move.total_ms,
		scan_ms = ms_of((int64_t)g->memory_mib * PREDICT_SCAN_MIB_US);

	ms -= scan_ms < ms / 2 ? scan_ms : ms / 2;
	if (!ms || g->timed.sent_mib < LINK_LEAST_MIB ||
	    (limit_mib && g->timed.sent_mib * INT64_C(100000) / ms / limit_mib >= AT_LIMIT_PERCENT))
		return 0;
	return saturated(ms * PREDICT_ALONE / crowding);
}

static void record_migration(struct model *m, struct guest *g)
{
	const struct move *move = &g->move;
	uint32_t crowding = crowding_of(m, g), limit_mib = move_mib_per_s(m, g);
	uint32_t ms = ms_of(m->time_us - move->began_us),
		 outside_ms = saturated((int64_t)ms - move->total_ms);
	struct migration_prediction p = predict_migration(m, g, limit_mib, crowding);
	struct timed_step t = {
		.kind = TIMED_MIGRATE,
		.ms = ms,
		.predicted_ms = ms_of(p.setup.us + p.stream.us),
		.guessed = p.stream.guessed,
		.from = move->from,
		.to = move->target.node,
		.downtime_ms = saturated(move->downtime_ms),
		.predicted_downtime_ms = ms_of(p.downtime.us),
		.setup_ms = g->manner.brakes ? ms_of(p.setup.us) : outside_ms,
		.sent_mib = saturated(g->timed.sent_mib),
		.link_ms = link_ms_of(g, limit_mib, crowding),
		.plain = g->manner.plain,
	};

	keep(m, &t, g->name);
	g->timed.used_mib = saturated((int64_t)g->timed.sent_mib - g->timed.resent_mib);
	g->timed.dirty_kib_per_s =
		saturated(g->timed.resent_mib * INT64_C(1024) * 1000 / (move->total_ms ?: 1));
	g->timed.retry_ms = saturated((int64_t)outside_ms - t.setup_ms);
}

/* Loading saved memory is no start, and an installation is no boot. */
static void record_start(struct model *m, struct guest *g)
{
	if (!g->loading)
		record_step(m, TIMED_START, g->name, g->timed.ordered_us);
	g->timed.started_us = g->guest_agent && !g->loading && g->install.phase != INSTALL_RUNNING
				      ? m->time_us
				      : 0;
	g->timed.used_mib = 0;
}

void timed_operation_done(struct model *m, struct guest *g, enum op_kind kind)
{
	if (m->level < 9)
		return;
	if (kind == OP_START)
		record_start(m, g);
	else if (kind == OP_STOP && !g->stop_now)
		g->timed.stop_ms = record_step(m, TIMED_STOP, g->name, g->timed.ordered_us);
	else if (kind == OP_ACTIVATE && !g->manner.with_disks)
		record_migration(m, g);
}

void timed_guest_ready(struct model *m, struct guest *g)
{
	if (g->timed.started_us && m->time_us - g->timed.started_us <= BOOT_MAX_US)
		g->timed.boot_ms = record_step(m, TIMED_BOOT, g->name, g->timed.started_us);
	g->timed.started_us = 0;
}

void timed_node_fenced(struct model *m, const struct node *n)
{
	record_step(m, TIMED_FENCE, n->name, n->fence.began_us);
}

/* The guest keeps its revision: a measurement does not outdate a plan that is being applied. */
int apply_report_used(struct model *m, const struct command *c, struct err *ret_err)
{
	struct guest *g = apply_find_guest(m, c->name, ret_err);

	if (!g)
		return -ENOENT;
	if (!g->owner.node || g->owner.epoch != c->epoch)
		return err_set(ret_err, -ESTALE, "guest %s: that was about another process",
			       g->name);
	g->timed.used_mib = c->size < g->memory_mib ? (uint32_t)c->size : g->memory_mib;
	return 0;
}
