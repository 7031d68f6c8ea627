/* SPDX-License-Identifier: Apache-2.0
 * What nodes offer and guests want. */
#include "policy/offer.h"

#include <string.h>

/* Where @word stands, or would stand. */
static size_t position(const offers *list, const char *word)
{
	size_t low = 0, high = list->n;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (strcmp(list->v[middle].word, word) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

bool offer_has(const offers *list, const char *word)
{
	size_t i = position(list, word);

	return i < list->n && !strcmp(list->v[i].word, word);
}

bool offer_names(const offers *list, const char *prefix, const char *name)
{
	struct offered cut = { "" };
	size_t len = strlen(prefix);

	memcpy(cut.word, prefix, len);
	memcpy(cut.word + len, name, strnlen(name, sizeof(cut.word) - 1 - len));
	return offer_has(list, cut.word);
}

void offer_add(offers *list, const char *words)
{
	for (size_t len; *words && list->n < MODEL_OFFERS_MAX; words += len + (words[len] == ' ')) {
		struct offered new = { "" };
		size_t i;

		len = strcspn(words, " ");
		memcpy(new.word, words, len < sizeof(new.word) ? len : sizeof(new.word) - 1);
		if (!len || offer_has(list, new.word))
			continue;
		i = position(list, new.word);
		vec_push(list, new);
		memmove(list->v + i + 1, list->v + i, (list->n - 1 - i) * sizeof(new));
		list->v[i] = new;
	}
}

void offer_remove(offers *list, const char *prefix)
{
	size_t i = position(list, prefix);

	while (i < list->n && !strncmp(list->v[i].word, prefix, strlen(prefix)))
		vec_remove(list, i);
}

bool offer_equal(const offers *a, const offers *b)
{
	for (size_t i = 0; a->n == b->n && i < a->n; i++)
		if (strcmp(a->v[i].word, b->v[i].word))
			return false;
	return a->n == b->n;
}

const char *offer_other_hypervisor(const offers *there, const offers *wants)
{
	bool xen = offer_has(wants, OFFER_XEN);

	if (xen == offer_has(there, OFFER_XEN))
		return NULL;
	return xen ? OFFER_XEN : "hypervisor:qemu";
}

const char *offer_lacking(const struct node *n, const offers *wants)
{
	for (size_t i = 0; i < wants->n && n->offers.n; i++)
		if (!offer_has(&n->offers, wants->v[i].word))
			return wants->v[i].word;
	return NULL;
}

const char *offer_value(const offers *list, const char *prefix)
{
	size_t i = position(list, prefix), len = strlen(prefix);

	return i < list->n && !strncmp(list->v[i].word, prefix, len) ? list->v[i].word + len : "";
}
