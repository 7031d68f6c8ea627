/* SPDX-License-Identifier: Apache-2.0
 * Prints the kinds of events as scdoc, for domus-events(7). It is not installed. */
#include "policy/notice.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct line placeholder(const char *field)
{
	struct line line = LINE(field);

	for (char *at = line.text; *at; at++)
		*at = (char)toupper((unsigned char)*at);
	return line;
}

/* With all its optional parts. */
static void print_sentence(enum event_kind kind)
{
	const char *values[NOTICE_FIELDS_MAX] = { 0 };
	struct line marked[NOTICE_FIELDS_MAX];
	struct sentence sentence;

	for (size_t i = 0; event_kind_field(kind, i).name; i++) {
		marked[i] = placeholder(event_kind_field(kind, i).name);
		values[i] = marked[i].text;
	}
	sentence = notice_fill(event_kind_sentence(kind), notice_make(kind, values), "CAUSE");
	putchar('\t');
	for (const char *at = sentence.text; *at; at++)
		printf("%s%c", strchr("_*\\", *at) ? "\\" : "", *at);
	putchar('\n');
}

static void print_fields(enum event_kind kind)
{
	static const char *const types[] = {
		[NOTICE_TEXT] = "",
		[NOTICE_NUMBER] = " (number)",
		[NOTICE_FLAG] = " (flag)",
		[NOTICE_NODE] = "",
	};
	struct notice_field field;

	for (size_t i = 0; (field = event_kind_field(kind, i)).name; i++)
		printf("%s%s%s", i ? ", " : ": ", field.name, types[field.type]);
}

static void print_kind(enum event_kind kind)
{
	enum event_severity severity = event_kind_severity(kind);

	printf("*%s*", event_kind_text(kind));
	if (severity != EVENT_SEVERITY_NONE)
		printf(", %s", event_severity_text(severity));
	print_fields(kind);
	putchar('\n');
	print_sentence(kind);
	putchar('\n');
}

static int by_name(const void *a, const void *b)
{
	return strcmp(event_kind_text(*(const enum event_kind *)a),
		      event_kind_text(*(const enum event_kind *)b));
}

static void print_section(const char *title, const enum event_kind *kinds, bool causes)
{
	printf("# %s\n\n", title);
	for (size_t i = 0; i < EVENT_KIND_MAX; i++)
		if (causes == (event_kind_severity(kinds[i]) == EVENT_SEVERITY_NONE))
			print_kind(kinds[i]);
}

int main(void)
{
	enum event_kind kinds[EVENT_KIND_MAX];

	for (enum event_kind kind = 0; kind < EVENT_KIND_MAX; kind++)
		kinds[kind] = kind;
	qsort(kinds, EVENT_KIND_MAX, sizeof(kinds[0]), by_name);
	print_section("KINDS", kinds, false);
	print_section("KINDS THAT ARE ONLY CAUSES", kinds, true);
	return fflush(stdout) == 0 ? 0 : 1;
}
