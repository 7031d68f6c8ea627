/* SPDX-License-Identifier: Apache-2.0
 * Reads the lines of a host's update program. */
#include "findings.h"

#include <stdio.h>

#define NAMES_SHOWN 3

static const struct {
	const char *word;
	uint32_t needs;
} kinds[] = { { "reboot", NEEDS_REBOOT }, { "empty", NEEDS_EMPTY }, { "keep", 0 } };

struct names {
	char first[NAMES_SHOWN][MODEL_NAME_MAX];
	size_t n;
};

static bool read_line(const char *line, struct names *by_kind, uint32_t *needs)
{
	char word[16], name[MODEL_NAME_MAX];
	int words = sscanf(line, "%15s %63[!-~]", word, name);

	for (size_t i = 0; words > 0 && i < ARRAY_SIZE(kinds); i++) {
		struct names *names = &by_kind[i];

		if (strcmp(word, kinds[i].word))
			continue;
		*needs |= kinds[i].needs;
		if (words == 1)
			return kinds[i].needs == NEEDS_REBOOT;
		*needs |= NEEDS_INSTALL;
		if (names->n < NAMES_SHOWN)
			STRCPY(names->first[names->n], name);
		names->n++;
		return true;
	}
	return words <= 0;
}

static struct line sum_up(const struct names *by_kind)
{
	struct line sum = { "" };
	size_t shown = 0, all = 0;

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		for (size_t k = 0; k < by_kind[i].n && shown < NAMES_SHOWN; k++, shown++)
			STRCPY(sum.text, SAY(sum.text, shown ? ", " : "", by_kind[i].first[k]));
		all += by_kind[i].n;
	}
	if (all > shown)
		STRCPY(sum.text, SAY(sum.text, " and ", NUM(all - shown), " more"));
	return sum;
}

struct findings findings_read(const char *text)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(text);
	struct names by_kind[ARRAY_SIZE(kinds)] = { 0 };
	struct findings f = { 0 };
	char *rest = copy;

	for (size_t number = 1; rest; number++)
		if (!read_line(strsep(&rest, "\n"), by_kind, &f.needs) && !f.bad_line)
			f.bad_line = number;
	f.packages = sum_up(by_kind);
	return f;
}
