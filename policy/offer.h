/* SPDX-License-Identifier: Apache-2.0
 * What nodes offer and guests want. Only knowledge keeps a guest from a node: a node that has
 * reported nothing offers everything. */
#ifndef DOMUS_POLICY_OFFER_H
#define DOMUS_POLICY_OFFER_H

#include "policy/model.h"

/* Adds the first MODEL_OFFERS_MAX of the @words, which spaces keep apart, to the sorted list. */
void offer_add(offers *list, const char *words);
/* Removes the first word that begins with @prefix, if there is one. */
void offer_remove(offers *list, const char *prefix);
bool offer_has(const offers *list, const char *word);
bool offer_equal(const offers *a, const offers *b);
/* What follows @prefix in the first word that has it; "": there is none. */
const char *offer_value(const offers *list, const char *prefix);
/* The first of @wants that @n lacks, or NULL. */
const char *offer_lacking(const struct node *n, const offers *wants);

#endif
