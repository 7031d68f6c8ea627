/* SPDX-License-Identifier: Apache-2.0
 * The decoders behind the history of load and the guests' addresses. */
#include "fuzz.h"

#include "history/verbs.h"
#include "inventory/entry.h"
#include "inventory/sniffer.h"
#include "qemu/qga.h"

#include <jansson.h>
#include <stdlib.h>

static void must(bool holds)
{
	if (!holds)
		abort();
}

static void must_be_json(const struct buf *text)
{
	json_auto_t *json = json_loadb(text->data, text->len, 0, NULL);

	must(json);
}

/* Whatever a node accepts, the others accept from it, and show. */
static void check_entry(const struct entry *e)
{
	_cleanup_(buf_free) struct buf bytes = { 0 }, again = { 0 }, text = { 0 };
	struct jsonw j = jsonw_begin(&text);
	struct entry read;

	entry_out(e, &bytes);
	must(bytes.len <= ENTRY_BYTES_MAX && entry_in(bytes.data, bytes.len, &read));
	entry_out(&read, &again);
	must(again.len == bytes.len && !memcmp(again.data, bytes.data, bytes.len));
	entry_json(e, &(struct guest){ .spec = (char *)"{}" }, &j);
	must_be_json(&text);
}

static void fuzz_agent(const char *text, size_t len)
{
	_cleanup_(buf_free) struct buf asked = { 0 };
	_cleanup_(qga_clear) struct qga q;

	qga_begin(&q, 1, false, &asked);
	qga_feed(&q, text, len, &asked);
	check_entry(&(struct entry){ .told = q.info });
}

static void fuzz_entry(const char *text, size_t len)
{
	struct entry e;

	if (entry_in(text, len, &e))
		check_entry(&e);
}

static void fuzz_frame(const char *text, size_t len)
{
	struct entry e = { .n_seen = 1 };

	if (sighting_in((const uint8_t *)text, len, &e.seen[0].address))
		check_entry(&e);
}

/* Several requests to one database, each a verb and a body with its length. */
static void fuzz_history(const char *text, size_t len)
{
	static verb_fn *const verbs[] = { verb_store, verb_pull, verb_answer, verb_query };
	struct wire requests = wire_reader(text, len);
	struct database db;

	database_open(&db, ":memory:", &(struct history_time){ 60, 60000 });
	while (wire_left(&requests) && !requests.failed) {
		verb_fn *verb = verbs[wire_u8(&requests) % ARRAY_SIZE(verbs)];
		_cleanup_(buf_free) struct buf out = { 0 };
		size_t n = 0;
		const void *bytes = wire_bytes(&requests, len, &n);
		struct wire body = wire_reader(bytes ?: "", n);

		verb(&db, &body, &out);
		if (verb == verb_query && !body.failed)
			must_be_json(&out);
		must(verb == verb_query || out.len < HISTORY_PARTS_BYTES + 1024);
	}
	must(database_close(&db) == 0 && !db.bad_frame);
}

void fuzz_load(const char *text, size_t len)
{
	static void (*const targets[])(const char *, size_t) = { fuzz_agent, fuzz_entry, fuzz_frame,
								 fuzz_history };

	if (len)
		targets[(uint8_t)*text % ARRAY_SIZE(targets)](text + 1, len - 1);
}
