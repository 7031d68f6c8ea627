/* SPDX-License-Identifier: Apache-2.0
 * The recorder's life, its messages, and queries. */
#include "recorder_priv.h"
#include "policy/text.h"

#include <stdlib.h>
#include <sys/param.h>

const struct model *recorder_model(const struct recorder *r)
{
	return engine_model(r->conf.engine);
}

const struct node *recorder_node(const struct recorder *r)
{
	struct engine_status s;

	engine_status(r->conf.engine, &s);
	return model_node(recorder_model(r), s.node);
}

int64_t recorder_interval_us(const struct recorder *r)
{
	return r->conf.interval_s * US_PER_S;
}

/* The clock of events, so that both can be laid side by side. It does not go back with the wall clock. */
struct history_time recorder_time(const struct recorder *r)
{
	struct engine_status s;

	engine_status(r->conf.engine, &s);
	return (struct history_time){ r->conf.interval_s,
				      MIN((uint64_t)MAX(s.clock_us, 0) / US_PER_S, SLOT_MAX) };
}

static struct history_series series_of(const char *kind, const char *name, const void *id,
				       size_t len)
{
	struct history_series s = { .key = series_key(series_key(0, kind, strlen(kind)), id, len) };

	STRCPY(s.kind, kind);
	STRCPY(s.name, name);
	return s;
}

struct history_series series_of_guest(const struct guest *g)
{
	return series_of("guest", g->name, &g->uuid, sizeof(g->uuid));
}

struct history_series series_of_account(const struct account *a)
{
	char uuid[ID_TEXT_SIZE];

	return series_of("guest", SAY(id_text(&a->owner.uuid, uuid), "@", NUM(a->since_s)),
			 &a->owner.uuid, sizeof(a->owner.uuid));
}

/* A host may bring its file from another cluster, which has a node 1 and a pool "default" too. */
struct history_series series_of_node(const struct model *m, const struct node *n)
{
	_cleanup_(buf_free) struct buf id = { 0 };

	buf_printf(&id, "%s %u", m->cluster, n->id);
	return series_of("node", n->name, id.data, id.len);
}

struct history_series series_of_pool(const struct model *m, const struct pool *p)
{
	_cleanup_(buf_free) struct buf id = { 0 };

	buf_printf(&id, "%s %s %s", m->cluster, p->name, p->path);
	return series_of("pool", p->name, id.data, id.len);
}

static struct buf message_head(const struct recorder *r, enum side_kind kind)
{
	struct buf message = { 0 };

	wire_put_u8(&message, kind);
	wire_put_u32(&message, r->conf.interval_s);
	return message;
}

/* One that cannot be sent takes its number too: the gap makes the others pull. */
size_t recorder_send_samples(struct recorder *r, const struct buf *parts)
{
	_cleanup_(buf_free) struct buf message = message_head(r, SIDE_HISTORY_SAMPLES);

	wire_put_u64(&message, r->process);
	wire_put_u64(&message, ++r->sent);
	buf_add(&message, buf_cstr(parts), parts->len);
	return r->conf.side->send(r->conf.side, message.data, message.len);
}

void recorder_send_to(struct recorder *r, enum side_kind kind, uint32_t node, uint32_t ticket,
		      const void *data, size_t len)
{
	_cleanup_(buf_free) struct buf message = message_head(r, kind);

	wire_put_u32(&message, node);
	wire_put_u32(&message, ticket);
	buf_add(&message, data, len);
	r->conf.side->send(r->conf.side, message.data, message.len);
}

/* A node that was away has missed this one too, and need not wait a minute to learn that. */
static void on_samples(struct recorder *r, uint32_t node, struct wire *w)
{
	uint64_t process = wire_u64(w), number = wire_u64(w);

	if (w->failed)
		return;
	jobs_keep_parts(r, *w);
	if (catch_up_heard(r, node, process, number))
		recorder_send_samples(r, &(struct buf){ 0 });
}

static void on_message(void *ctx, uint32_t node, const void *data, size_t len)
{
	static void (*const handlers[])(struct recorder *r, uint32_t node, struct wire *w) = {
		[SIDE_HISTORY_SAMPLES] = on_samples,
		[SIDE_HISTORY_PULL] = catch_up_on_pull,
		[SIDE_HISTORY_FRAMES] = catch_up_on_frames,
	};
	struct wire w = wire_reader(data, len);
	uint8_t kind = wire_u8(&w);
	struct recorder *r = ctx;

	if (kind < ARRAY_SIZE(handlers) && handlers[kind] && wire_u32(&w) == r->conf.interval_s &&
	    model_node(recorder_model(r), node))
		handlers[kind](r, node, &w);
}

static void queried(struct recorder *r, const struct job *job, const struct err *err,
		    const char *out, size_t len)
{
	(void)r, (void)len;
	if (job->queried)
		job->queried(job->ctx, err, out);
}

int recorder_query(struct recorder *r, const struct history_range *range,
		   const struct history_series *series, size_t n, recorder_done_fn *done, void *ctx,
		   struct err *ret_err)
{
	struct job job = { .verb = HISTORY_QUERY, .done = queried, .queried = done, .ctx = ctx };

	history_range_out(range, &job.body);
	for (size_t i = 0; i < n; i++)
		history_series_out(&series[i], &job.body);
	if (!jobs_add(r, &job))
		return err_set(ret_err, -EBUSY,
			       "too many requests wait for the history; try again");
	return 0;
}

struct recorder *recorder_new(const struct recorder_conf *conf)
{
	struct recorder *r = mem_new(struct recorder);

	r->conf = *conf;
	env_random(&conf->env, &r->process, sizeof(r->process));
	conf->side->message = on_message;
	conf->side->ctx = r;
	sampler_start(r);
	catch_up_start(r);
	return r;
}

void recorder_free(struct recorder *r)
{
	if (!r)
		return;
	r->conf.side->message = NULL;
	sampler_free(r);
	catch_up_free(r);
	jobs_free(r);
	free(r);
}
