/* SPDX-License-Identifier: Apache-2.0
 * The whole model as bytes and back, for snapshots of the state. */
#ifndef DOMUS_ENGINE_MODEL_WIRE_H
#define DOMUS_ENGINE_MODEL_WIRE_H

#include "base/wire.h"
#include "policy/model.h"

/* Which of them follows from the model's level: clusters up to level 4 have agents that know only the first. */
enum model_layout { MODEL_LEVEL4 = 1, MODEL_RECORDS = 2 };

static inline enum model_layout model_layout(const struct model *m)
{
	return m->level < 5 ? MODEL_LEVEL4 : MODEL_RECORDS;
}

/* Appends @m in its layout. Equal models give equal bytes. Secrets are included. */
void model_wire_out(const struct model *m, struct buf *out);

/*
 * Reads into @m, which is as model_new made it. False for anything that model_wire_out would not have written: @m may hold a part
 * then, and is good only to be freed.
 */
bool model_wire_in(struct model *m, enum model_layout layout, struct wire *w);

/* model_level4.c */
void model_level4_out(const struct model *m, struct buf *out);
bool model_level4_in(struct model *m, struct wire *w);

#endif
