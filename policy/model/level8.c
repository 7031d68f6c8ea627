/* SPDX-License-Identifier: Apache-2.0
 * Writing and searching the sentences of ledgers below level 9. */
#include "policy/level8.h"

#include <string.h>

#define ORDERED_BY "ordered by "

/* The innermost cause comes first, and each sentence is cut before the next one quotes it. */
struct line level8_line(struct notice n)
{
	const struct notice_chain chain = notice_chain(n);
	struct line line = { "" };

	for (size_t i = chain.n; i-- > 0;) {
		const char *form = level8_sentence(notice_kind(chain.v[i])) ?: "";

		line = LINE(notice_fill(form, chain.v[i], line.text).text);
	}
	return line;
}

static const char *skip(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0 ? text + strlen(start) : text;
}

const char *level8_without_state(const char *text, const char *state)
{
	return skip(text, SAY(state, ": "));
}

const char *level8_fence_cause(const char *text)
{
	const char *colon = strstr(text, ": ");

	return colon ? colon + 2 : text;
}

const char *level8_failed_migration(const char *text, const char *guest)
{
	const struct line start = LINE("migration of ", guest, " ");
	const char *found = strstr(text, start.text);

	/* A refusal that quotes these words is not their source. */
	return found && !strstr(text, "too often") ? found + strlen(start.text) : NULL;
}

const char *level8_without_nodes(const char *text, const char *from, const char *to)
{
	return skip(text, from ? SAY("from ", from, " to ", to, ": ") : SAY("on ", to, " "));
}

bool level8_stays_on(const char *text, const char *node)
{
	return strstr(text, SAY("stays on ", node, ","));
}

static bool is_of_name(char c)
{
	return name_is_fine((const char[]){ 'a', c, '\0' }) && c;
}

/* Brackets compare all nodes, and "ordered by" tells only where a person sat: neither counts. */
bool level8_names_node(const char *text, const char *node)
{
	const char *end = text + strcspn(text, "("), *by = strstr(text, ORDERED_BY);

	if (by && by < end)
		end = by;
	for (const char *at = text; (at = strstr(at, node)) && at < end; at++)
		if ((at == text || !is_of_name(at[-1])) && !is_of_name(at[strlen(node)]))
			return true;
	return false;
}

bool level8_waits_for_node(const char *text)
{
	return strstr(text, "waits for a node");
}

bool level8_is_installation(const char *text)
{
	return skip(text, "installation") != text;
}

struct line level8_user(const char *text)
{
	const char *by = strstr(text, ORDERED_BY);
	struct line user = LINE(by ? by + strlen(ORDERED_BY) : "");
	char *end = strstr(user.text, " on ");

	*(end ?: user.text) = '\0';
	return user;
}
