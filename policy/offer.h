/* SPDX-License-Identifier: Apache-2.0
 * What nodes offer and guests want. Only knowledge keeps a guest from a node: a node that has
 * reported nothing offers everything that QEMU can do. */
#ifndef DOMUS_POLICY_OFFER_H
#define DOMUS_POLICY_OFFER_H

#include "policy/model.h"

#define OFFER_XEN       "hypervisor:xen" /* in offers and wants; without it both mean QEMU */
/* Before a name: a domain that another tool runs on the node, and one that a start may take over. */
#define OFFER_STRAY     "stray:"
#define OFFER_ADOPTABLE "adoptable:"
/* Before "EPOCH:NAME": a guest that still runs in the domain that xl made. */
#define OFFER_BORROWED  "borrowed:"

/* Adds the first MODEL_OFFERS_MAX of the @words, which spaces keep apart, to the sorted list. */
void offer_add(offers *list, const char *words);
/* Removes the words that begin with @prefix. */
void offer_remove(offers *list, const char *prefix);
bool offer_has(const offers *list, const char *word);
/* Whether it has @prefix with @name behind it, as far as a word holds that. */
bool offer_names(const offers *list, const char *prefix, const char *name);
bool offer_equal(const offers *a, const offers *b);
/* What follows @prefix in the first word that has it; "": there is none. */
const char *offer_value(const offers *list, const char *prefix);
/* The hypervisor that a guest with @wants needs, as a word, if @there is another one; else NULL. */
const char *offer_other_hypervisor(const offers *there, const offers *wants);
/* The first of @wants that @n lacks, or NULL. */
const char *offer_lacking(const struct node *n, const offers *wants);

#endif
