/* SPDX-License-Identifier: Apache-2.0
 * Predictions from the recorded steps. A stream takes used / (link rate - dirty rate). */
#include "policy/predict.h"

#include "base/mono.h"

#include <string.h>

#define RECENT          5 /* so many steps give the value; all that are kept give the range */
#define GUESS_STREAM_US (300 * US_PER_MS)
#define GUESS_MIB_PER_S 1000
#define GUESS_DOWN_US   (30 * US_PER_MS)
#define PASSES_MAX      6 /* a busier guest gets a longer downtime, or the brake */
#define LONGEST_US      ((int64_t)INT32_MAX * US_PER_MS)

#define PROCESS_MIB    80 /* of a hypervisor's resident memory, what is not the guest's */
#define NEWS_MIB       32
#define NEWS_GUEST_MIB 512 /* a smaller guest's migration is mostly setup */

static const int64_t guesses_us[TIMED_KIND_MAX] = {
	[TIMED_MIGRATE] = 300 * US_PER_MS, /* its setup */
	[TIMED_FENCE] = 5 * US_PER_S,      [TIMED_START] = 300 * US_PER_MS,
	[TIMED_BOOT] = 10 * US_PER_S,      [TIMED_STOP] = 5 * US_PER_S,
};

/* Ascending. */
struct values {
	int64_t v[TIMED_KEPT], n;
};

#define each_newest(t, m, wanted) \
	for (const struct timed_step *(t) = NULL; ((t) = older(m, wanted, t));)

static const struct timed_step *older(const struct model *m, enum timed_kind kind,
				      const struct timed_step *than)
{
	for (size_t i = than ? (size_t)(than - m->timed.v) : m->timed.n; i-- > 0;)
		if (m->timed.v[i].kind == kind)
			return &m->timed.v[i];
	return NULL;
}

static int64_t clamp(int64_t value, int64_t least, int64_t most)
{
	return value < least ? least : value > most ? most : value;
}

/* Only the first @limit count. */
static void add(struct values *all, int64_t limit, int64_t value)
{
	int64_t i = all->n;

	if (all->n >= limit)
		return;
	for (all->n++; i > 0 && all->v[i - 1] > value; i--)
		all->v[i] = all->v[i - 1];
	all->v[i] = value;
}

static int64_t median(const struct values *all)
{
	return all->v[all->n / 2];
}

/* The guess for links is 10 Gbit/s, and many have a tenth of that. */
static struct prediction guess(int64_t us)
{
	return (struct prediction){ us, us / 4, us * 10, true };
}

/* The extremes of n values miss the next one 2 times in n + 1, so the fewer, the wider the margin. */
static struct prediction ranged(int64_t us, const struct values *seen, int64_t scatter_percent)
{
	int64_t margin = 110 + scatter_percent / (seen->n + 1);
	int64_t low = seen->n ? clamp(seen->v[0], 0, us) : us;
	int64_t high = seen->n ? clamp(seen->v[seen->n - 1], us, INT64_MAX) : us;

	return (struct prediction){ us, low * 100 / margin, high * margin / 100, false };
}

/* It may be as wrong as the earlier predictions were. */
static struct prediction by_errors(const struct model *m, enum timed_kind kind, int64_t us)
{
	struct values seen = { 0 };

	each_newest(t, m, kind)
		if (!t->guessed)
			add(&seen, TIMED_KEPT,
			    us * clamp(t->ms * INT64_C(100) / (t->predicted_ms ?: 1), 10, 1000) /
				    100);
	return ranged(us, &seen, 100);
}

struct prediction predict_step(const struct model *m, enum timed_kind kind, const char *subject)
{
	bool is_individual = kind == TIMED_BOOT || kind == TIMED_STOP;
	const struct guest *g = is_individual ? model_guest(m, subject) : NULL;
	uint32_t last_ms = !g ? 0 : kind == TIMED_BOOT ? g->timed.boot_ms : g->timed.stop_ms;
	struct values own = { 0 }, all = { 0 };

	if (last_ms)
		return by_errors(m, kind, last_ms * US_PER_MS);
	each_newest(t, m, kind) {
		add(&all, RECENT, t->ms * US_PER_MS);
		if (kind == TIMED_FENCE && !strcmp(t->subject, subject))
			add(&own, RECENT, t->ms * US_PER_MS);
	}
	if (!all.n || is_individual)
		return guess(all.n ? median(&all) : guesses_us[kind]);
	return by_errors(m, kind, median(own.n ? &own : &all));
}

bool predict_shares_link(const struct guest *g, uint32_t from, uint32_t to)
{
	return from == g->move.from || to == g->move.target.node;
}

static bool is_alike(const struct timed_step *t, const struct guest *g)
{
	uint32_t from = g->move.from, to = g->move.target.node;

	return t->plain == g->manner.plain &&
	       ((t->from == from && t->to == to) || (t->from == to && t->to == from));
}

/* Of migrations like that of @g, or with NULL of all: the median by MiB, so large ones weigh more. 0: not known. */
static int64_t link_kib_per_s(const struct model *m, const struct guest *g)
{
	int64_t rates[RECENT], mibs[RECENT], best = 0;
	size_t n = 0;

	each_newest(t, m, TIMED_MIGRATE)
		if (t->link_ms && (!g || is_alike(t, g)) && n < RECENT) {
			mibs[n] = t->sent_mib;
			rates[n++] = t->sent_mib * INT64_C(1024) * 1000 / t->link_ms;
		}
	for (size_t i = 0; i < n; i++) {
		int64_t lead_mib = 0;

		for (size_t k = 0; k < n; k++)
			lead_mib += rates[k] >= rates[i] ? mibs[k] : -mibs[k];
		if (lead_mib >= 0 && rates[i] > best)
			best = rates[i];
	}
	return best;
}

/* @link: the share that this migration gets, in KiB a second. */
static int64_t transfer_us(const struct guest *g, int64_t link, uint32_t limit_mib)
{
	int64_t rate = clamp(link, PASSES_MAX, limit_mib ? limit_mib * INT64_C(1024) : INT64_MAX);
	int64_t mib = clamp(g->timed.used_mib ?: g->memory_mib, 0, g->memory_mib);

	return mib * 1024 * US_PER_S /
	       clamp(rate - g->timed.dirty_kib_per_s, rate / PASSES_MAX, rate);
}

static struct prediction predict_stream(const struct model *m, const struct guest *g,
					uint32_t limit_mib, uint32_t crowding)
{
	int64_t link = link_kib_per_s(m, g) ?: link_kib_per_s(m, NULL), us;
	struct prediction p;

	if (link)
		us = transfer_us(g, link * PREDICT_ALONE / crowding, limit_mib) +
		     (int64_t)g->memory_mib * PREDICT_SCAN_MIB_US;
	else if (g->last_move.total_ms && m->level < 9)
		us = g->last_move.total_ms * US_PER_MS;
	else
		us = GUESS_STREAM_US + transfer_us(g, GUESS_MIB_PER_S * INT64_C(1024), limit_mib);
	us = clamp(us + g->timed.retry_ms * US_PER_MS, 1, LONGEST_US);
	if (!link && !older(m, TIMED_MIGRATE, NULL))
		return guess(us);
	p = link || limit_mib ? by_errors(m, TIMED_MIGRATE, us) : guess(us);
	if (!g->timed.used_mib) /* most of its memory may be zeroes */
		p.low_us /= 4;
	if (!g->last_move.index) /* it may write much */
		p.high_us *= 2;
	p.guessed |= !g->timed.used_mib;
	return p;
}

struct migration_prediction predict_migration(const struct model *m, const struct guest *g,
					      uint32_t limit_mib, uint32_t crowding)
{
	struct migration_prediction p = { .stream = predict_stream(m, g, limit_mib, crowding) };
	struct values setups = { 0 }, downtimes = { 0 };
	int64_t down_us;

	each_newest(t, m, TIMED_MIGRATE) {
		add(&setups, RECENT, t->setup_ms * US_PER_MS);
		add(&downtimes, TIMED_KEPT, t->downtime_ms * US_PER_MS);
	}
	down_us = g->last_move.index ? g->last_move.downtime_ms * US_PER_MS
		  : downtimes.n      ? median(&downtimes)
				     : GUESS_DOWN_US;
	p.setup = setups.n ? by_errors(m, TIMED_MIGRATE, median(&setups))
			   : guess(guesses_us[TIMED_MIGRATE]);
	p.downtime = downtimes.n ? ranged(down_us, &downtimes, 500) : guess(down_us);
	return p;
}

uint32_t predict_used_news(const struct model *m, const struct guest *g, uint64_t resident_bytes)
{
	int64_t mib = clamp((int64_t)(resident_bytes >> 20) - PROCESS_MIB, NEWS_MIB, g->memory_mib);
	int64_t known = g->timed.used_mib, step = NEWS_MIB + known / 16;

	if (m->level < 9 || g->state != GUEST_RUNNING || g->memory_mib < NEWS_GUEST_MIB)
		return 0;
	return mib >= known + step || mib <= known - step ? (uint32_t)mib : 0;
}
