/* SPDX-License-Identifier: Apache-2.0
 * The model as bytes: what its rows say (policy/model/records.c), and what must hold beyond them. */
#include "engine/model_wire.h"

#include "policy/lookup.h"
#include "policy/records.h"

void model_wire_out(const struct model *m, struct buf *out)
{
	if (m->level < 5)
		model_level4_out(m, out);
	else
		record_out(&model_record, m, out);
}

/* Their numbers rise, up to the last that was given out: readers search by them. Level 4 leaves no gaps. */
static bool events_are_fine(const struct model *m)
{
	uint64_t next = m->next_event;

	for (size_t i = m->events.n; i-- > 0; next = m->events.v[i].seq) {
		bool may_skip = m->level >= 5 && i + 1 < m->events.n;

		if (m->events.v[i].seq >= next || (!may_skip && m->events.v[i].seq != next - 1))
			return false;
	}
	return next > 0;
}

bool model_wire_in(struct model *m, enum model_layout layout, struct wire *w)
{
	bool good;

	m->next_event = 0;
	good = layout == MODEL_LEVEL4 ? model_level4_in(m, w)
				      : record_in(&model_record, m, w) && m->level >= 5;
	if (good)
		lookup_rebuild(m);
	return good && events_are_fine(m) && model_take_rules(m) == 0;
}
