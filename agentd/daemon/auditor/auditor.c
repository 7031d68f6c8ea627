/* SPDX-License-Identifier: Apache-2.0
 * Runs domus-audit, one at a time. Each run stores all records so far, and may answer a query. */
#include "auditor.h"

#include "audit/files.h"
#include "base/log.h"
#include "base/mem.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define STORE_US     (2 * US_PER_S)
#define DEADLINE_US  (60 * US_PER_S)
#define UNSTORED_MAX ((size_t)4 << 20)
#define COPIES_MAX \
	200 /* records that go to the other nodes in STORE_US; the ring is the ledger's */
#define QUERIES_MAX 16

struct query {
	struct side_caller from;
	char *text;
};

struct auditor {
	struct auditor_conf conf;
	struct side_calls calls;
	struct buf unstored;
	uint64_t dropped; /* records that found @unstored full, and are not logged yet */
	unsigned copies;
	VEC(struct query) queries;
	struct child *child;
	bool answers; /* @child answers the first query */
	struct env_timer *next;
	struct err problem;
};

static void run(void *ctx);

static void run_later(struct auditor *a)
{
	if (a->child)
		return;
	if (a->queries.n)
		env_defer(&a->conf.env, &a->next, run, a);
	else if (a->unstored.len && !a->next)
		env_timer(&a->conf.env, &a->next, STORE_US, run, a);
}

static void ended(void *ctx, const struct child_end *end)
{
	struct auditor *a = ctx;
	bool was_well = !a->problem.code;

	a->child = NULL;
	if (end->status)
		err_set(&a->problem, -EIO, "%s", *end->err ? end->err : "domus-audit has failed");
	else if (!a->answers)
		a->problem = (struct err){ 0 };
	if (was_well && a->problem.code)
		log_warning("audit records are not stored on this node: %s", a->problem.text);
	if (a->answers) {
		struct query q = a->queries.v[0];

		vec_remove(&a->queries, 0);
		side_answer(&a->calls, q.from, end->out_len && end->status >= 0 ? 0 : -EIO,
			    end->out, end->out_len);
		free(q.text);
	}
	run_later(a);
}

static void log_dropped(struct auditor *a)
{
	if (a->dropped)
		log_warning("%" PRIu64 " audit records were not stored on this node; see the "
			    "journals of the nodes that made them",
			    a->dropped);
	a->dropped = 0;
}

static void run(void *ctx)
{
	struct auditor *a = ctx;
	_cleanup_(mem_freep) char *lines = buf_take(&a->unstored);
	const char *const argv[] = { a->conf.program, a->conf.directory,
				     a->queries.n ? a->queries.v->text : NULL, NULL };
	const struct child_spec spec = { .argv = argv, .input = lines, .deadline_us = DEADLINE_US };
	struct err err;

	log_dropped(a);
	a->copies = 0;
	a->answers = a->queries.n;
	if (a->conf.children.ops->spawn(a->conf.children.ctx, &spec, ended, a, &a->child, &err) < 0)
		ended(a, &(struct child_end){ .status = 1, .out = "", .err = err.text });
}

static void keep(struct auditor *a, const char *record, size_t len)
{
	if (a->unstored.len >= UNSTORED_MAX) {
		if (!a->dropped++)
			log_warning("dropping audit records, since 4 MiB wait for the disk");
		err_set(&a->problem, -ENOBUFS,
			"%" PRIu64 " were dropped, since 4 MiB wait for the disk", a->dropped);
		return;
	}
	buf_add(&a->unstored, record, len);
	buf_char(&a->unstored, '\n');
	run_later(a);
}

void auditor_add(struct auditor *a, const char *record)
{
	_cleanup_(buf_free) struct buf message = { 0 };

	log_info("audit: %s", record);
	keep(a, record, strlen(record));
	buf_char(&message, SIDE_AUDIT_RECORD);
	buf_str(&message, record);
	if (a->copies++ < COPIES_MAX)
		a->conf.side->send(a->conf.side, message.data, message.len);
}

static bool take_query(void *ctx, struct side_caller from, const char *data, size_t len)
{
	struct auditor *a = ctx;

	if (a->queries.n == QUERIES_MAX)
		return false;
	vec_push(&a->queries, ((struct query){ from, mem_strndup(data, len) }));
	run_later(a);
	return true;
}

static void on_message(void *ctx, uint32_t node, const void *data, size_t len)
{
	const char *bytes = data;
	struct auditor *a = ctx;

	if (!len || !model_node(engine_model(a->conf.engine), node))
		return;
	if (*bytes != SIDE_AUDIT_RECORD)
		side_calls_take(&a->calls, node, data, len);
	else if (len <= AUDIT_RECORD_BYTES && !memchr(bytes, '\0', len))
		keep(a, bytes + 1, len - 1);
}

int auditor_find(struct auditor *a, uint32_t node, const char *query, side_answer_fn *done,
		 void *ctx)
{
	return side_call(&a->calls, node, query, strlen(query), done, ctx);
}

void auditor_forget(struct auditor *a, const void *ctx)
{
	side_calls_forget(&a->calls, ctx);
}

const char *auditor_problem(const struct auditor *a)
{
	return a->problem.code ? a->problem.text : NULL;
}

struct auditor *auditor_new(const struct auditor_conf *conf)
{
	struct auditor *a = mem_new(struct auditor);

	a->conf = *conf;
	a->calls = (struct side_calls){ .side = conf->side,
					.question = SIDE_AUDIT_QUESTION,
					.answer = SIDE_AUDIT_ANSWER,
					.own_node = engine_own_node,
					.own_node_ctx = conf->engine,
					.serve = take_query,
					.ctx = a };
	env_random(&conf->env, &a->calls.ticket, sizeof(a->calls.ticket));
	conf->side->message = on_message;
	conf->side->ctx = a;
	return a;
}

void auditor_free(struct auditor *a)
{
	struct err err;

	if (!a)
		return;
	a->conf.side->message = NULL;
	env_cancel(&a->conf.env, &a->next);
	log_dropped(a);
	if (audit_store(a->conf.directory, buf_cstr(&a->unstored), &err) < 0)
		log_warning("audit records are not stored on this node: %s", err.text);
	if (a->child)
		a->conf.children.ops->cancel(a->conf.children.ctx, a->child);
	for (size_t i = 0; i < a->queries.n; i++)
		free(a->queries.v[i].text);
	vec_free(&a->queries);
	side_calls_free(&a->calls);
	buf_free(&a->unstored);
	free(a);
}
