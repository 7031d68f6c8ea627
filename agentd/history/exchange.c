/* SPDX-License-Identifier: Apache-2.0
 * How a node gets the frames that it has missed: it tells its checksums, and another node answers
 * with the frames that differ. The node that answers keeps no state. */
#include "verbs.h"

#include <sys/param.h>

#define PULL_SLOTS 512

/* Slot 0 is in 1970, and is left out so that a cursor can always step below a slot. */
static uint64_t last_slot(const struct database *db, unsigned tier)
{
	return MAX(tier_oldest(&db->time, tier), 1);
}

/* False: nothing is left. */
static bool skip_to_kept(const struct database *db, struct history_cursor *c)
{
	for (; c->tier < TIERS;
	     *c = (struct history_cursor){ .tier = c->tier + 1, .slot = SLOT_MAX }) {
		c->slot = MIN(c->slot, tier_newest(&db->time, c->tier));
		if (c->slot >= last_slot(db, c->tier))
			return true;
	}
	return false;
}

void verb_pull(struct database *db, struct wire *w, struct buf *out)
{
	_cleanup_(buf_free) struct buf samples = { 0 };
	struct history_cursor c;

	if (!history_cursor_in(w, &c) || !skip_to_kept(db, &c))
		return;
	history_cursor_out(&c, out);
	for (int i = 0; i < PULL_SLOTS && c.slot >= last_slot(db, c.tier); i++)
		wire_put_u32(out, database_read(db, c.tier, c.slot--, &samples));
}

/* Appends the samples from c->series on. False: @parts is full, and c->series is the next one. */
static bool add_part(const struct buf *samples, struct history_cursor *c, struct buf *parts)
{
	struct wire w = wire_reader(buf_cstr(samples), samples->len);
	_cleanup_(buf_free) struct buf taken = { 0 };
	bool whole = true;
	struct sample s;

	while (whole && sample_in(&w, &s)) {
		if (s.series < c->series)
			continue;
		c->series = s.series;
		whole = parts->len + taken.len < HISTORY_PARTS_BYTES;
		if (whole)
			sample_out(&s, &taken);
	}
	if (taken.len)
		history_part_out(&(struct history_part){ c->tier, c->slot, taken.data, taken.len },
				 parts);
	return whole;
}

void verb_answer(struct database *db, struct wire *w, struct buf *out)
{
	_cleanup_(buf_free) struct buf samples = { 0 }, parts = { 0 };
	struct history_cursor c;

	if (!history_cursor_in(w, &c))
		return;
	for (int i = 0; i < PULL_SLOTS && c.slot && wire_left(w); i++, c.slot--, c.series = 0)
		if (wire_u32(w) != database_read(db, c.tier, c.slot, &samples) &&
		    !add_part(&samples, &c, &parts))
			break;
	history_cursor_out(&c, out);
	buf_add(out, buf_cstr(&parts), parts.len);
}
