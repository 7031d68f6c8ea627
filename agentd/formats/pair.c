/* SPDX-License-Identifier: Apache-2.0
 * Values that a format and a definition both have, in both directions. */
#include "draft.h"

#include "spec/spec_keys.h"

#include <stdlib.h>

const struct spec_key *pair_key(const char *name)
{
	return spec_key_find(spec_keys, name) ?: spec_key_find(spec_disk_keys, name) ?: spec_key_find(spec_nic_keys, name);
}

/* The other side's word for @word, on the heap; or NULL. */
static char *translate(const struct pair *pair, const char *word, bool to_ours)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(pair->words);

	if (!copy)
		return mem_strdup(word);
	for (char *rest = copy, *ours; (ours = strsep(&rest, " "));) {
		const char *theirs = strsep(&ours, "=");

		if (item_fits(word, to_ours ? theirs : ours))
			return mem_strdup(to_ours ? ours : theirs);
	}
	return NULL;
}

static void pair_read(struct draft *d, const struct pair *pair, struct item *it, json_t *keys)
{
	_cleanup_(mem_freep) char *word = translate(pair, item_peek(it, ""), true);

	if (!word)
		return;
	if (pair_key(pair->key)->type == &spec_number)
		draft_number(d, it, keys, pair->key, draft_value(d, it, 0) / (pair->unit ?: 1));
	else
		draft_set(d, it, keys, pair->key, word);
	if (!strcmp(pair->key, "machine") && strcmp(word, item_peek(it, "")))
		draft_note(d, it, "the machine %s becomes the cluster's version of %s",
			   item_peek(it, ""), word);
}

void pairs_read(struct draft *d, const struct pair *pairs, struct item *from, json_t *keys)
{
	for (; pairs->path; pairs++)
		if (*item_peek(from, pairs->path))
			pair_read(d, pairs, item_find(from, pairs->path), keys);
}

void pairs_write(const struct pair *pairs, const json_t *keys, struct item *to)
{
	for (; pairs->path; pairs++) {
		const json_t *value = json_object_get(keys, pairs->key);
		const char *ours = json_string_value(value)
					   ?: json_is_true(value) ? "true"
								  : "false";
		_cleanup_(mem_freep) char *word = translate(pairs, ours, false);

		if (json_is_integer(value))
			item_put(to, pairs->path, "%.15g",
				 json_number_value(value) * (pairs->unit ?: 1));
		else if (value && word)
			item_put(to, pairs->path, "%s", word);
	}
}

const char *keys_text(const json_t *keys, const char *key)
{
	return json_string_value(json_object_get(keys, key)) ?: "";
}

long long keys_number(const json_t *keys, const char *key)
{
	return json_integer_value(json_object_get(keys, key));
}

bool keys_flag(const json_t *keys, const char *key)
{
	return json_is_true(json_object_get(keys, key));
}

bool keys_are(const json_t *keys, const char *key, const char *patterns)
{
	return item_fits(keys_text(keys, key), patterns);
}

void keys_put(json_t *keys, const char *key, const char *text)
{
	if (*text)
		json_object_set_new(keys, key, json_string(text) ?: json_string("(not UTF-8)"));
}
