/* SPDX-License-Identifier: Apache-2.0
 * Lists a repository's backups, on another node if this one does not see it.
 *
 * The asker requests one part at a time, and repeats a request that is not answered. So a long list
 * does not flood the ring, and a lost message costs only time. */
#include "service_priv.h"

#include "base/wire.h"

#include <stdlib.h>

#define PART_BYTES  (ORDER_MESSAGE_MAX - 512)
#define LIST_MAX    (16 << 20)
#define ANSWERS_MAX 16
#define KEPT_US     (5 * US_PER_S) /* an answer for which nobody has asked so long is dropped */

enum { MESSAGE_ASK = 1, MESSAGE_PART };

struct question {
	uint64_t id;
	uint32_t node;
	char repository[MODEL_NAME_MAX], guest[MODEL_NAME_MAX];
	struct buf text;
	service_done_fn *done;
	void *ctx;
};

struct answer {
	struct service *s;
	uint64_t id;
	bool ready, failed;
	struct buf text; /* the result, or why there is none */
	struct mono drop_at;
};

static void ask(struct service *s, const struct question *q)
{
	_cleanup_(buf_free) struct buf message = { 0 };

	wire_put_u8(&message, MESSAGE_ASK);
	wire_put_u64(&message, q->id);
	wire_put_u64(&message, q->text.len);
	wire_put_u32(&message, q->node);
	wire_put_str(&message, q->repository);
	wire_put_str(&message, q->guest);
	s->conf.side->send(s->conf.side, message.data, message.len);
}

int service_list(struct service *s, const struct repository *r, const char *guest,
		 service_done_fn *done, void *ctx, struct err *ret_err)
{
	const struct node *worker;
	struct question *q;

	engine_status(s->conf.engine, &s->status);
	worker = repository_worker(service_model(s), r, s->status.node);
	if (!worker || worker->id == s->status.node)
		return helper_list(s, r, guest, done, ctx, ret_err);
	q = mem_new(struct question);
	*q = (struct question){ .node = worker->id, .done = done, .ctx = ctx };
	env_random(&s->conf.env, &q->id, sizeof(q->id));
	STRCPY(q->repository, r->name);
	STRCPY(q->guest, guest);
	vec_push(&s->questions, q);
	ask(s, q);
	return 0;
}

static void question_free(struct question *q)
{
	buf_free(&q->text);
	free(q);
}

static void answer_free(struct answer *a)
{
	helper_cancel(a->s, a);
	vec_drop(&a->s->answers, a);
	buf_free(&a->text);
	free(a);
}

/* A part may end inside a character, so it travels as bytes. */
static void send_part(const struct answer *a, uint64_t at)
{
	_cleanup_(buf_free) struct buf message = { 0 };
	size_t left = at <= a->text.len ? a->text.len - at : 0;

	wire_put_u8(&message, MESSAGE_PART);
	wire_put_u64(&message, a->id);
	wire_put_u64(&message, at);
	wire_put_u8(&message, a->failed);
	wire_put_u8(&message, left <= PART_BYTES);
	wire_put_bytes(&message, left ? a->text.data + at : "",
		       left < PART_BYTES ? left : PART_BYTES);
	a->s->conf.side->send(a->s->conf.side, message.data, message.len);
}

static void listed(void *ctx, const struct err *err, const char *result)
{
	struct answer *a = ctx;

	a->ready = true;
	a->failed = err->code != 0;
	buf_str(&a->text, a->failed ? err->text : result);
	send_part(a, 0);
}

static struct answer *begin_answer(struct service *s, uint64_t id, const char *name,
				   const char *guest)
{
	const struct repository *r = repository_named(service_model(s), name);
	struct answer *a = mem_new(struct answer);
	struct err err = { .code = -ENOENT, .text = "that node does not know the repository yet" };

	*a = (struct answer){ .s = s, .id = id };
	vec_push(&s->answers, a);
	if (!r || helper_list(s, r, guest, listed, a, &err) < 0)
		listed(a, &err, "");
	return a;
}

static void take_question(struct service *s, uint64_t id, uint64_t at, struct wire *w)
{
	char name[MODEL_NAME_MAX], guest[MODEL_NAME_MAX];
	uint32_t node = wire_u32(w);
	struct answer *a = NULL;

	wire_str(w, name, sizeof(name));
	wire_str(w, guest, sizeof(guest));
	if (w->failed || node != s->status.node)
		return;
	for (size_t i = 0; i < s->answers.n; i++)
		if (s->answers.v[i]->id == id)
			a = s->answers.v[i];
	if (a && a->ready)
		send_part(a, at);
	if (!a && !at && s->answers.n < ANSWERS_MAX)
		a = begin_answer(s, id, name, guest);
	if (a)
		a->drop_at = service_in(s, KEPT_US);
}

static void finish(struct service *s, struct question *q, bool failed)
{
	json_auto_t *parsed = failed ? NULL : json_loads(buf_cstr(&q->text), 0, NULL);
	struct err err = { 0 };

	if (!parsed)
		err_set(&err, -EIO, "on %s: %s", model_node_name(service_model(s), q->node),
			failed ? buf_cstr(&q->text) : "its list cannot be read");
	vec_drop(&s->questions, q);
	q->done(q->ctx, &err, parsed ? buf_cstr(&q->text) : "");
	question_free(q);
}

static void take_part(struct service *s, uint32_t node, uint64_t id, uint64_t at, struct wire *w)
{
	bool failed = wire_u8(w), last = wire_u8(w);
	size_t len = 0;
	const void *part = wire_bytes(w, PART_BYTES, &len);
	struct question *q = NULL;

	for (size_t i = 0; i < s->questions.n; i++)
		if (s->questions.v[i]->id == id)
			q = s->questions.v[i];
	if (w->failed || !q || q->node != node || at != q->text.len)
		return;
	buf_add(&q->text, part, len);
	if (last || !len || q->text.len > LIST_MAX)
		finish(s, q, failed);
	else
		ask(s, q);
}

void listing_message(void *ctx, uint32_t node, const void *data, size_t len)
{
	struct wire w = wire_reader(data, len);
	uint8_t kind = wire_u8(&w);
	uint64_t id = wire_u64(&w), at = wire_u64(&w);

	if (kind == MESSAGE_ASK)
		take_question(ctx, id, at, &w);
	else if (kind == MESSAGE_PART)
		take_part(ctx, node, id, at, &w);
}

void listing_follow(struct service *s)
{
	for (size_t i = 0; i < s->questions.n; i++)
		ask(s, s->questions.v[i]);
	for (size_t i = s->answers.n; i-- > 0;)
		if (service_is_time(s, s->answers.v[i]->drop_at))
			answer_free(s->answers.v[i]);
}

void listing_cancel(struct service *s, const void *ctx)
{
	for (size_t i = s->questions.n; i-- > 0;) {
		if (ctx && s->questions.v[i]->ctx != ctx)
			continue;
		question_free(s->questions.v[i]);
		vec_remove(&s->questions, i);
	}
	while (!ctx && s->answers.n)
		answer_free(s->answers.v[0]);
}
