/* SPDX-License-Identifier: Apache-2.0
 * The history of durations in an outline. Private to this directory. */
#ifndef DOMUS_OUTLINE_OUTLINE_TIMED_H
#define DOMUS_OUTLINE_OUTLINE_TIMED_H

#include "base/jsonw.h"
#include "policy/model.h"

#include <jansson.h>

/* Each writes the key "timed", unless nothing is known. */
void outline_timed_out(struct jsonw *j, const struct model *m);
void outline_guest_timed_out(struct jsonw *j, const struct guest *g);

/* Each reads the key "timed" of @object, if it is there. 0 or -EINVAL. */
int outline_timed_in(json_t *object, struct model *m, struct err *ret_err);
int outline_guest_timed_in(json_t *object, struct guest *g, struct err *ret_err);

#endif
