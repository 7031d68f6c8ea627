/* SPDX-License-Identifier: Apache-2.0
 * Scripts as text. */
#include "script.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define GUESTS_MAX 200

uint64_t script_log_entries(uint64_t seed)
{
	return seed % 3 ? 5 + seed % 40 : 0;
}

uint8_t script_version(uint64_t seed)
{
	return seed % 7 ? 0 : LEDGER_VERSION_OLDEST;
}

bool script_tight(uint64_t seed)
{
	return seed % 5 > 1;
}

bool script_ruled(uint64_t seed)
{
	return seed % 3 == 2;
}

bool script_shares(uint64_t seed)
{
	return seed % 4 == 1;
}

bool script_guarded(uint64_t seed)
{
	return seed % 11 > 6;
}

void script_free(struct script *s)
{
	vec_free(&s->troubles);
}

void script_print(const struct script *s, struct buf *out)
{
	const struct trouble *t;

	buf_printf(out, "seed %llu\nnodes %u\nguests %u\nlog %llu\n", (unsigned long long)s->seed, s->shape.nodes, s->shape.guests,
		   (unsigned long long)s->shape.log_entries);
	if (s->shape.version)
		buf_printf(out, "version %u\n", s->shape.version);
	if (s->shape.tight)
		buf_str(out, "tight 1\n");
	if (s->shape.ruled)
		buf_str(out, "ruled 1\n");
	if (s->shape.shares)
		buf_str(out, "shares 1\n");
	vec_each(t, &s->troubles) {
		trouble_print(t, out);
		buf_char(out, '\n');
	}
}

static int parse_head(const char *line, struct script *s)
{
	uint64_t value;
	char word[16];
	int end = 0;

	if (sscanf(line, "%15[a-z] %" SCNu64 "%n", word, &value, &end) != 2 || line[end])
		return -EINVAL;
	if (!strcmp(word, "seed"))
		s->seed = value;
	else if (!strcmp(word, "nodes") && value >= 1 && value <= WORLD_NODES_MAX)
		s->shape.nodes = (uint32_t)value;
	else if (!strcmp(word, "guests") && value >= 1 && value <= GUESTS_MAX)
		s->shape.guests = (uint32_t)value;
	else if (!strcmp(word, "log"))
		s->shape.log_entries = value;
	else if (!strcmp(word, "version") && value >= LEDGER_VERSION_OLDEST && value <= LEDGER_VERSION)
		s->shape.version = (uint8_t)value;
	else if (!strcmp(word, "tight") && value <= 1)
		s->shape.tight = value;
	else if (!strcmp(word, "ruled") && value <= 1)
		s->shape.ruled = value;
	else if (!strcmp(word, "shares") && value <= 1)
		s->shape.shares = value;
	else
		return -EINVAL;
	return 0;
}

static int parse_line(const char *line, struct script *s, struct err *ret_err)
{
	struct trouble t;
	int rc;

	if (!*line || *line == '#')
		return 0;
	if (!isdigit((unsigned char)*line))
		return parse_head(line, s) < 0 ? err_set(ret_err, -EINVAL, "not a line of a script: %s", line) : 0;
	rc = trouble_parse(line, &s->shape, &t, ret_err);
	if (rc == 0)
		vec_push(&s->troubles, t);
	return rc;
}

/* Of a case the part that is its script; else all. */
static char *script_in(const char *text)
{
	static const char begin[] = "\nscript:\n", end[] = "\nstory:\n";
	const char *from = strstr(text, begin);
	char *copy = mem_strdup(from ? from + strlen(begin) : text), *story = from ? strstr(copy, end) : NULL;

	if (story)
		*story = '\0';
	return copy;
}

int script_parse(const char *text, struct script *ret, struct err *ret_err)
{
	_cleanup_(mem_freep) char *copy = script_in(text);
	struct script s = { .seed = 1, .shape = { .nodes = 3, .guests = 4 } };
	char *rest = copy;

	for (char *line = strsep(&rest, "\n"); line; line = strsep(&rest, "\n"))
		if (parse_line(line, &s, ret_err) < 0) {
			script_free(&s);
			return -EINVAL;
		}
	*ret = s;
	return 0;
}

int script_read(const char *path, struct script *ret, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	FILE *f = fopen(path, "re");
	char chunk[4096];
	size_t n;

	if (!f)
		return err_set(ret_err, -EIO, "cannot open %s", path);
	while ((n = fread(chunk, 1, sizeof(chunk), f)) > 0)
		buf_add(&text, chunk, n);
	fclose(f);
	if (script_parse(buf_cstr(&text), ret, ret_err) < 0)
		return err_prefix(ret_err, path);
	return 0;
}
