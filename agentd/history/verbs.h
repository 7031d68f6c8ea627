/* SPDX-License-Identifier: Apache-2.0
 * The verbs of request.h. Each reads its body from @w, and sets w->failed if that is malformed. */
#ifndef DOMUS_HISTORY_VERBS_H
#define DOMUS_HISTORY_VERBS_H

#include "database.h"
#include "request.h"

typedef void verb_fn(struct database *db, struct wire *w, struct buf *out);

verb_fn verb_store;             /* store.c */
verb_fn verb_pull, verb_answer; /* exchange.c */
verb_fn verb_query;             /* query.c */

#endif
