/* SPDX-License-Identifier: Apache-2.0
 * Notices for people and for programs: sentences and JSON. */
#include "policy/notice.h"

#include "base/jsonw.h"

#include <string.h>

struct filling {
	struct notice notice;
	enum event_kind kind;
	const char *cause;
};

static bool is_word(const char *word, const char *at, size_t len)
{
	return strlen(word) == len && !strncmp(word, at, len);
}

/* Appends the value of the field whose name is the @len bytes at @name. False: it is empty. */
static bool add_value(const struct filling *f, const char *name, size_t len, struct buf *out)
{
	struct notice_field field;

	for (size_t i = 0; (field = event_kind_field(f->kind, i)).name; i++) {
		struct line value;

		if (!is_word(field.name, name, len))
			continue;
		value = notice_value_at(f->notice, i);
		if (field.type != NOTICE_FLAG)
			buf_str(out, value.text);
		return value.text[0];
	}
	buf_str(out, f->cause);
	return f->cause[0];
}

/* Appends @form up to its next bracket, and advances it. False: one of the fields was empty. */
static bool add_part(const struct filling *f, const char **form, struct buf *out)
{
	bool complete = true;

	for (;;) {
		size_t len = strcspn(*form, "[]{");

		buf_add(out, *form, len);
		*form += len;
		if (**form != '{')
			return complete;
		len = strcspn(*form, "}");
		complete &= add_value(f, *form + 1, len - 1, out);
		*form += len + 1;
	}
}

struct sentence sentence_of(const struct buf *text)
{
	struct sentence sentence = { "" };

	memcpy(sentence.text, buf_cstr(text),
	       line_cut_at(buf_cstr(text), text->len, sizeof(sentence.text) - 1));
	return sentence;
}

struct sentence notice_fill(const char *form, struct notice n, const char *cause)
{
	const struct filling f = { n, notice_kind(n), cause };
	_cleanup_(buf_free) struct buf all = { 0 }, part = { 0 };

	while (*form) {
		bool complete;

		buf_clear(&part);
		complete = add_part(&f, &form, &part);
		if (complete || *form != ']')
			buf_str(&all, buf_cstr(&part));
		form += *form != '\0';
	}
	return sentence_of(&all);
}

struct sentence notice_sentence(struct notice n)
{
	const struct notice_chain chain = notice_chain(n);
	struct sentence sentence = { "" };

	for (size_t i = chain.n; i-- > 0;)
		sentence = notice_fill(event_kind_sentence(notice_kind(chain.v[i])), chain.v[i],
				       sentence.text);
	return sentence;
}

static uint64_t number_of(const char *digits)
{
	uint64_t number = 0;

	for (; *digits >= '0' && *digits <= '9'; digits++)
		number = number * 10 + (uint64_t)(*digits - '0');
	return number;
}

static void fields_json(struct jsonw *j, struct notice n)
{
	enum event_kind kind = notice_kind(n);
	struct notice_field field;

	jsonw_object(j);
	for (size_t i = 0; (field = event_kind_field(kind, i)).name; i++) {
		const struct line value = notice_value_at(n, i);

		jsonw_key(j, field.name);
		if (field.type == NOTICE_FLAG)
			jsonw_bool(j, value.text[0]);
		else if (!value.text[0])
			jsonw_null(j);
		else if (field.type == NOTICE_NUMBER)
			jsonw_u64(j, number_of(value.text));
		else
			jsonw_str(j, value.text);
	}
	jsonw_object_end(j);
}

void notice_json(struct jsonw *j, struct notice n)
{
	const struct notice_chain chain = notice_chain(n.packed[0] ? n : NOTICE(TEXT, ""));

	for (size_t i = 0; i < chain.n; i++) {
		if (i > 0) {
			jsonw_key(j, "cause");
			jsonw_object(j);
		}
		jsonw_kv_str(j, "kind", event_kind_text(notice_kind(chain.v[i])));
		jsonw_key(j, "fields");
		fields_json(j, chain.v[i]);
	}
	for (size_t i = 1; i < chain.n; i++)
		jsonw_object_end(j);
}
