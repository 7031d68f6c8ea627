/* SPDX-License-Identifier: Apache-2.0
 * A notice is what an event or a reason says: a kind of event_list.h, the values of its fields, and
 * perhaps a cause, which is a notice too. All types here are plain values. No call blocks or fails. */
#ifndef DOMUS_POLICY_NOTICE_H
#define DOMUS_POLICY_NOTICE_H

#include "policy/text.h"

/* Ledgers below this level record sentences (level8.h). */
#define NOTICE_LEVEL      9
#define NOTICE_FIELDS_MAX 6
#define NOTICE_CHAIN_MAX  4 /* a notice and its causes */

#define NOTICE_COUNT(...) (sizeof((const char *[]){ "", __VA_ARGS__ }) / sizeof(const char *) - 1)

/* EVENT_GUEST_STARTED and so on. Only their names are stored. */
enum event_kind {
#define EVENT(kind, ...) EVENT_##kind,
#include "policy/event_list.h"
#undef EVENT
	EVENT_KIND_MAX,
	EVENT_KIND_INVALID = -1
};
TABLE_DECLARE(event_kind, enum event_kind);

enum {
#define EVENT(kind, name, severity, sentence, ...) FIELDS_OF_##kind = NOTICE_COUNT(__VA_ARGS__),
#include "policy/event_list.h"
#undef EVENT
};

enum event_severity {
	EVENT_SEVERITY_NONE, /* the kind is only a cause */
	EVENT_SEVERITY_INFO,
	EVENT_SEVERITY_WARNING,
	EVENT_SEVERITY_ERROR,
	EVENT_SEVERITY_MAX,
	EVENT_SEVERITY_INVALID = -1
};
TABLE_DECLARE(event_severity, enum event_severity);

enum notice_type { NOTICE_TEXT, NOTICE_NUMBER, NOTICE_FLAG, NOTICE_NODE };

struct notice_field {
	const char *name; /* NULL: the kind has fewer fields */
	enum notice_type type;
};

/* The columns of a kind's row. For EVENT_KIND_INVALID they are empty. */
enum event_severity event_kind_severity(enum event_kind kind);
const char *event_kind_sentence(enum event_kind kind);
struct notice_field event_kind_field(enum event_kind kind, size_t i);

struct notice {
	char packed[4 * MODEL_TEXT_MAX]; /* private to notice.c */
};

/*
 * NOTICE(GUEST_CRASHED, node, error) takes one string for each field of the row, and the compiler
 * counts them. Use NUM for a number and FLAG_IF for a flag; "" is no value. Each is cut as by SAY.
 */
#define NOTICE(kind, ...) \
	((void)sizeof(char[NOTICE_COUNT(__VA_ARGS__) == FIELDS_OF_##kind ? 1 : -1]), \
	 NOTICE_OF(EVENT_##kind, __VA_ARGS__))
/* For a kind that is chosen at run time, among rows with the same fields. */
#define NOTICE_OF(kind, ...) \
	notice_make(kind, (const char *const[NOTICE_FIELDS_MAX + 1]){ "", __VA_ARGS__ } + 1)
#define NO_NOTICE   ((struct notice){ "" })
#define FLAG_IF(on) ((on) ? "1" : "")

/* @values has NOTICE_FIELDS_MAX elements; NULL is no value. */
struct notice notice_make(enum event_kind kind, const char *const *values);
/* @n, which has no cause yet, with this one. Causes beyond the third are dropped. */
struct notice notice_because(struct notice n, struct notice cause);

/* EVENT_KIND_INVALID for NO_NOTICE. */
enum event_kind notice_kind(struct notice n);
/* NO_NOTICE if it has none. */
struct notice notice_cause(struct notice n);
/* The notice itself, then its cause, and so on. */
struct notice_chain {
	struct notice v[NOTICE_CHAIN_MAX];
	size_t n;
};
struct notice_chain notice_chain(struct notice n);
/* The value of its field with this place or name; "" if there is none. */
struct line notice_value_at(struct notice n, size_t i);
struct line notice_value(struct notice n, const char *field);

/*
 * The form in which a record or a command of a ledger at @level stores @n. The longest values are
 * shortened until it fits. Below NOTICE_LEVEL it is level 8's sentence, or "" if that has none.
 */
struct line notice_store(uint32_t level, struct notice n);
/* The reverse. A sentence becomes an EVENT_TEXT, and so does whatever cannot be read. */
struct notice notice_load(const char *stored);
/* Whether @stored needs a ledger at NOTICE_LEVEL. */
bool notice_is_typed(const char *stored);

/* ---- for people and programs; policy/apply must not put these into the model ---- */

struct sentence {
	char text[4 * MODEL_TEXT_MAX];
};

/* Cuts @text if it is too long. */
struct sentence sentence_of(const struct buf *text);
struct sentence notice_sentence(struct notice n);
/* @form, in the notation of event_list.h, with the values of @n and with @cause. */
struct sentence notice_fill(const char *form, struct notice n, const char *cause);

struct jsonw;
/* Adds the keys "kind" and "fields" to an open object, and "cause" if it has one. */
void notice_json(struct jsonw *j, struct notice n);

#endif
