/* SPDX-License-Identifier: Apache-2.0
 * Templates in the model; since level 8. */
#ifndef DOMUS_POLICY_MODEL_TEMPLATE_H
#define DOMUS_POLICY_MODEL_TEMPLATE_H

#include "base/vec.h"
#include "policy/model/model_sizes.h"

#include <stdint.h>

#define MODEL_TEMPLATES_MAX 256
#define MODEL_VERSIONS_MAX  32 /* of one template */

struct guest;

/* Invariant: each volume of @definition is there, and counts this version in its `templates`. */
struct template_version {
	uint32_t number; /* from 1 */
	uint64_t index;  /* at which it was made */
	int64_t time_us;
	char by[MODEL_TEXT_MAX], note[MODEL_TEXT_MAX];
	char guest[MODEL_NAME_MAX]; /* that it is a copy of */
	struct guest *definition;   /* owned; without uuid and addresses */
};

/* Invariant: @current is the number of one of @versions. */
struct guest_template {
	char name[MODEL_NAME_MAX];
	uint32_t current;                      /* what a new instance gets */
	uint32_t last;                         /* the highest number that it has ever given */
	VEC(struct template_version) versions; /* the newest last */
};

/* What a guest was made of. It outlives the version; @index tells a later one of the same name from it. */
struct template_origin {
	char name[MODEL_NAME_MAX]; /* "": it is no instance */
	uint32_t version;
	uint64_t index;
};

#endif
