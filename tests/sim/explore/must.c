/* SPDX-License-Identifier: Apache-2.0
 * What a case must show. */
#include "must.h"

#include <stdlib.h>
#include <string.h>

void must_free(struct must *m)
{
	vec_free(&m->lines);
	mem_freep(&m->text);
}

static int parse_line(const char *line, struct must *m)
{
	static const struct {
		const char *word;
		enum must_kind kind;
	} kinds[] = { { "covers ", MUST_COVERS },
		      { "then ", MUST_THEN },
		      { "never ", MUST_NEVER } };

	if (!*line)
		return 0;
	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		size_t len = strlen(kinds[i].word);

		if (strncmp(line, kinds[i].word, len) || !line[len])
			continue;
		vec_push(&m->lines, (struct must_line){ kinds[i].kind, line + len });
		return 0;
	}
	return -EINVAL;
}

static bool shows(const struct must *m)
{
	const struct must_line *line;

	vec_each(line, &m->lines)
		if (line->kind != MUST_COVERS)
			return true;
	return false;
}

static int parse(struct must *m, struct err *ret_err)
{
	char *rest = m->text;

	for (char *line = strsep(&rest, "\n"); line; line = strsep(&rest, "\n"))
		if (parse_line(line, m) < 0)
			return err_set(ret_err, -EINVAL, "not covers, then or never: %s", line);
	return shows(m) ? 0 : err_set(ret_err, -EINVAL, "it claims nothing of its story");
}

int must_parse(const char *text, struct must *ret, struct err *ret_err)
{
	struct must m = { .text = mem_strdup(text) };
	int rc = parse(&m, ret_err);

	if (rc < 0)
		must_free(&m);
	else
		*ret = m;
	return rc;
}

/* A line of a story is a sentence of the product when quotes follow its time. */
static bool is_sentence(const char *line, size_t len)
{
	const char *after_time = memmem(line, len, " s ", 3);

	return after_time && after_time[3] == '"';
}

/* True when the line has the claim's text, and both are in quotes or neither is. */
static bool has(const char *line, size_t len, const char *claim)
{
	size_t size = strlen(claim);
	bool quoted = size > 2 && claim[0] == '"' && claim[size - 1] == '"';

	if (quoted != is_sentence(line, len))
		return false;
	return memmem(line, len, claim + quoted, size - 2 * (size_t)quoted) != NULL;
}

/* The end of the first line that has the claim's text, or NULL. */
static const char *find_end(const char *story, const char *claim)
{
	while (*story) {
		size_t len = strcspn(story, "\n");

		if (has(story, len, claim))
			return story + len;
		story += len + (story[len] == '\n');
	}
	return NULL;
}

int must_check(const struct must *m, const char *story, struct err *ret_err)
{
	const struct must_line *line;
	const char *at = story;

	vec_each(line, &m->lines) {
		if (line->kind == MUST_NEVER && find_end(story, line->text))
			return err_set(ret_err, -ENOMSG, "the story has '%s', which it must not",
				       line->text);
		if (line->kind != MUST_THEN)
			continue;
		at = find_end(at, line->text);
		if (!at)
			return err_set(ret_err, -ENOMSG,
				       "the story does not have, or not there: '%s'", line->text);
	}
	return 0;
}

static bool is_claimed(const struct must *m, const char *line, size_t len)
{
	const struct must_line *claim;

	vec_each(claim, &m->lines)
		if (claim->kind == MUST_THEN && has(line, len, claim->text))
			return true;
	return false;
}

void must_keep(const struct must *m, const char *story, struct buf *out)
{
	while (*story) {
		size_t len = strcspn(story, "\n");

		if (!is_sentence(story, len) || is_claimed(m, story, len))
			buf_printf(out, "%.*s\n", (int)len, story);
		story += len + (story[len] == '\n');
	}
}
