/* SPDX-License-Identifier: Apache-2.0
 * The rows of event_list.h as tables. */
#include "policy/notice.h"

#include <string.h>

static const char *const event_kind_names[EVENT_KIND_MAX] = {
#define EVENT(kind, name, ...) [EVENT_##kind] = (name),
#include "policy/event_list.h"
#undef EVENT
};
TABLE_DEFINE(event_kind, enum event_kind, EVENT_KIND_MAX)

static const char *const event_severity_names[EVENT_SEVERITY_MAX] = {
	[EVENT_SEVERITY_NONE] = "none",
	[EVENT_SEVERITY_INFO] = "info",
	[EVENT_SEVERITY_WARNING] = "warning",
	[EVENT_SEVERITY_ERROR] = "error",
};
TABLE_DEFINE(event_severity, enum event_severity, EVENT_SEVERITY_MAX)

static const struct {
	enum event_severity severity;
	const char *sentence;
	const char *fields[NOTICE_FIELDS_MAX];
} rows[EVENT_KIND_MAX] = {
#define EVENT(kind, name, severity, sentence, ...) \
	[EVENT_##kind] = { EVENT_SEVERITY_##severity, (sentence), { __VA_ARGS__ } },
#include "policy/event_list.h"
#undef EVENT
};

enum event_severity event_kind_severity(enum event_kind kind)
{
	return kind == EVENT_KIND_INVALID ? EVENT_SEVERITY_NONE : rows[kind].severity;
}

const char *event_kind_sentence(enum event_kind kind)
{
	return kind == EVENT_KIND_INVALID ? "" : rows[kind].sentence;
}

struct notice_field event_kind_field(enum event_kind kind, size_t i)
{
	static const char marks[] = { [NOTICE_NUMBER] = '#',
				      [NOTICE_FLAG] = '?',
				      [NOTICE_NODE] = '@' };
	const char *name =
		kind != EVENT_KIND_INVALID && i < NOTICE_FIELDS_MAX ? rows[kind].fields[i] : NULL;
	const char *mark = name ? memchr(marks, name[0], sizeof(marks)) : NULL;

	if (!mark)
		return (struct notice_field){ name, NOTICE_TEXT };
	return (struct notice_field){ name + 1, (enum notice_type)(mark - marks) };
}
