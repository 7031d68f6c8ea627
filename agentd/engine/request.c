/* SPDX-License-Identifier: Apache-2.0
 * The engine's face for people and programs: commands and their outcomes, status, digest. */
#include "engine/engine_priv.h"
#include "exec/place.h"

#include <openssl/evp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

int engine_submit(struct engine *e, const struct command *c, engine_done_fn *done, void *ctx, struct command_id *ret_id, struct err *ret_err)
{
	struct waiter w = { .done = done, .ctx = ctx };
	struct ledger_status ledger;
	struct engine_status s;

	if (!engine_current(e)) {
		engine_status(e, &s);
		return err_set(ret_err, -EAGAIN, "%s", s.why_not);
	}
	/* The rest is for what this node itself has to report: nobody would say again that a guest has ended. */
	ledger_status(e->ledger, env_now(&e->parts.env), &ledger);
	if (ledger.waiting >= LEDGER_PENDING_MAX / 2)
		return err_set(ret_err, -ENOBUFS, "%zu commands wait to be agreed on: try again later", ledger.waiting);
	w.id = engine_propose(e, c, ret_err);
	if (!w.id.node)
		return ret_err->code;
	vec_push(&e->waiters, w);
	*ret_id = w.id;
	return 0;
}

/* One without @done waits no more; it leaves the list in the next turn. */
void engine_abandon(struct engine *e, void *ctx)
{
	struct waiter *w;

	vec_each(w, &e->waiters)
		if (w->ctx == ctx)
			w->done = NULL;
}

/* They stand in the order of their numbers, in which they were given. */
static struct waiter *waiter_of(const struct engine *e, const struct command_id *id)
{
	size_t low = 0, high = e->waiters.n;

	while (low < high) {
		size_t mid = (low + high) / 2;

		if (e->waiters.v[mid].id.nonce < id->nonce)
			low = mid + 1;
		else
			high = mid;
	}
	if (low == e->waiters.n || !command_id_equal(&e->waiters.v[low].id, id))
		return NULL;
	return &e->waiters.v[low];
}

void request_on_applied(struct engine *e, const struct ledger_entry *entry, const struct err *err)
{
	struct waiter *w = waiter_of(e, &entry->id);

	if (!w)
		return;
	w->settled = true;
	w->err = *err;
	w->index = entry->index;
}

/* The state came as a whole: those whose command it holds are told what it says of them. */
void request_on_restored(struct engine *e)
{
	struct waiter *w;

	vec_each(w, &e->waiters) {
		int rc = w->settled ? 0 : state_outcome(e->state, &w->id, &w->err, &w->index);

		if (rc == -ENOENT)
			err_set(&w->err, -ENODATA, "it was carried out or refused while this node was away: look at what is there");
		w->settled = w->settled || rc != 0;
	}
}

static void forget_told(struct engine *e)
{
	size_t kept = 0;

	for (size_t i = 0; i < e->waiters.n; i++)
		if (e->waiters.v[i].done)
			e->waiters.v[kept++] = e->waiters.v[i];
	e->waiters.n = kept;
}

/*
 * Told from the turn, not from inside apply: whoever is told may ask for the next thing at once, and may abandon others. Those who
 * come meanwhile stand behind.
 */
void request_tell(struct engine *e)
{
	for (size_t i = 0; i < e->waiters.n; i++) {
		struct waiter w = e->waiters.v[i];

		if (!w.settled || !w.done)
			continue;
		e->waiters.v[i].done = NULL;
		w.done(w.ctx, &w.err, w.index);
	}
	forget_told(e);
}

/* Why no answer can show that the majority is with us (rule L14). */
static int cannot_ask(struct engine *e, struct err *ret_err)
{
	struct engine_status s;

	engine_status(e, &s);
	if (!s.current)
		return err_set(ret_err, -EAGAIN, "%s", s.why_not);
	if (s.ledger.version == LEDGER_VERSION_OPENING)
		return err_set(ret_err, -EAGAIN, "the agent of %s is older, or was not heard yet, so that none can answer: update it, or ask without this",
			       model_node_name(engine_model(e), s.ledger.version_by));
	return 0;
}

int engine_ask(struct engine *e, uint64_t *ret_ticket, struct err *ret_err)
{
	int rc = cannot_ask(e, ret_err);

	if (rc < 0)
		return rc;
	*ret_ticket = e->asked = ledger_ask(e->ledger);
	return 0;
}

int engine_answered(struct engine *e, uint64_t ticket, struct err *ret_err)
{
	int rc = cannot_ask(e, ret_err);

	if (rc < 0)
		return rc;
	return ledger_answered(e->ledger, ticket);
}

void request_tell_answered(struct engine *e)
{
	if (!e->asked || !ledger_answered(e->ledger, e->asked))
		return;
	e->asked = 0;
	engine_turn_soon(e);
}

int engine_outcome(const struct engine *e, const struct command_id *id, struct err *ret_err, uint64_t *ret_index)
{
	return state_outcome(e->state, id, ret_err, ret_index);
}

const struct model *engine_model(const struct engine *e)
{
	return state_model(e->state);
}

const struct ledger_voters *engine_voters(const struct engine *e)
{
	static const struct ledger_voters none;

	return e->ledger ? ledger_voters(e->ledger) : &none;
}

static void make_digest(struct engine *e)
{
	unsigned char sum[EVP_MAX_MD_SIZE];
	unsigned int n = 0;
	struct buf json = { 0 }, hex = { 0 };

	state_json(e->state, &json);
	if (EVP_Digest(buf_cstr(&json), json.len, sum, &n, EVP_sha256(), NULL) != 1)
		n = 0;
	buf_hex(&hex, sum, n);
	STRCPY(e->digest, buf_cstr(&hex));
	buf_free(&json);
	buf_free(&hex);
}

/* Kept until something is applied: a large state takes seconds. */
const char *engine_digest(struct engine *e, char ret[static 65])
{
	if (!e->digest[0])
		make_digest(e);
	mem_strcpy(ret, 65, e->digest);
	return ret;
}

static void why_not_current(const struct engine *e, const struct ledger_status *s, struct err *ret)
{
	const char *unsafe = e->parts.order.ops->unsafe(e->parts.order.order);

	if (e->unfit.code)
		*ret = e->unfit;
	else if (s->role == LEDGER_FAILED)
		err_set(ret, -EIO, "this node's disk failed: the agent acknowledges nothing any more; see its log, then restart it");
	else if (!e->loaded)
		err_set(ret, -EAGAIN, "the ledger is still being read from disk");
	else if (!e->ledger || e->away[0])
		err_set(ret, -EAGAIN, "%s on this node; check that it runs", e->away[0] ? e->away : "corosync has no group yet");
	else if (unsafe)
		err_set(ret, -EAGAIN, "corosync's quorum cannot be trusted: %s", unsafe);
	else if (s->role == LEDGER_BLANK && s->joining)
		err_set(ret, -EAGAIN, "this node has asked to be let in, and waits for the cluster to answer: %s", s->why_not_open);
	else if (s->role == LEDGER_BLANK)
		err_set(ret, -EAGAIN, "this node belongs to no cluster yet; run `domus cluster init NAME` on one node, and `domus cluster join` on the others");
	else if (s->role == LEDGER_FOREIGN)
		err_set(ret, -EAGAIN, "the other nodes here belong to another cluster: check corosync.conf, or the state directory");
	else if (s->role == LEDGER_LEFT)
		err_set(ret, -EAGAIN, "this node has left the cluster; run `domus cluster join` on it to rejoin");
	else if (s->role == LEDGER_LEARNER)
		err_set(ret, -EAGAIN, "this node has no vote (its store is new, or was set back); run `domus cluster join` on it");
	else if (s->differs)
		err_set(ret, -EAGAIN, "this node's state is not that of the majority: it takes theirs");
	else if (!s->open)
		err_set(ret, -EAGAIN, "this node cannot reach the majority: %s", s->why_not_open);
	else
		err_set(ret, -EAGAIN, "this node is still catching up with the others");
}

/* Commands know a node by the name that it joined with, whatever corosync.conf says by now. */
static const char *own_name(const struct engine *e)
{
	const struct node *n = model_node(state_model(e->state), e->node);

	return n ? n->name : e->node_name;
}

void engine_status(struct engine *e, struct engine_status *ret)
{
	struct err why = { 0 };

	*ret = (struct engine_status){ .node = e->node, .node_name = own_name(e), .clock_us = engine_clock(e).us };
	ret->ledger.why_not_open = "";
	ret->ledger.age_us = -1;
	if (e->ledger)
		ledger_status(e->ledger, env_now(&e->parts.env), &ret->ledger);
	if (e->unfit.code)
		ret->ledger.role = LEDGER_FAILED;
	ret->current = engine_current(e);
	ret->frozen = e->lease.frozen;
	if (!ret->current)
		why_not_current(e, &ret->ledger, &why);
	STRCPY(ret->why_not, why.text);
}

static int compare_us(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return (x > y) - (x < y);
}

void engine_disk(const struct engine *e, struct engine_disk *ret)
{
	int64_t sorted[ENGINE_WRITES_KEPT];
	size_t n = e->n_writes < ENGINE_WRITES_KEPT ? e->n_writes : ENGINE_WRITES_KEPT;

	*ret = (struct engine_disk){ .n = n };
	if (e->parts.store.ops->bytes)
		ret->bytes = e->parts.store.ops->bytes(e->parts.store.store);
	if (!n)
		return;
	memcpy(sorted, e->writes_us, n * sizeof(*sorted));
	qsort(sorted, n, sizeof(*sorted), compare_us);
	ret->p50_us = sorted[(n - 1) / 2];
	ret->p99_us = sorted[(n - 1) * 99 / 100];
	ret->max_us = sorted[n - 1];
}

bool engine_ledger_details(const struct engine *e, struct ledger_details *ret)
{
	if (e->ledger)
		ledger_details(e->ledger, ret);
	return e->ledger != NULL;
}

void engine_watch(struct engine *e, engine_watch_fn *fn, void *ctx)
{
	e->watch = fn;
	e->watch_ctx = ctx;
}

static int cluster_ready(struct engine *e, struct err *ret_err)
{
	if (e->unfit.code) {
		*ret_err = e->unfit;
		return ret_err->code;
	}
	if (e->ledger)
		return 0;
	return err_set(ret_err, -EAGAIN, "corosync does not answer on this node: start it first");
}

/* The agent that founded this cluster ended before its name was agreed on. */
static bool has_no_name(const struct engine *e)
{
	return engine_current(e) && !state_model(e->state)->cluster[0];
}

int engine_cluster_init(struct engine *e, const char *name, struct err *ret_err)
{
	struct command c = { .kind = CMD_CLUSTER_NAME };
	ledger_effects out = { 0 };
	int rc = cluster_ready(e, ret_err);

	if (rc == 0 && !has_no_name(e))
		rc = ledger_init(e->ledger, id_random(&e->parts.env), env_wall(&e->parts.env), &out, ret_err);
	engine_run(e, &out);
	if (rc < 0)
		return rc;
	STRCPY(c.name, name);
	return engine_propose(e, &c, ret_err).node ? 0 : ret_err->code;
}

int engine_cluster_join(struct engine *e, bool arbiter, struct err *ret_err)
{
	ledger_effects out = { 0 };
	int rc = cluster_ready(e, ret_err);

	if (rc == 0)
		rc = ledger_join(e->ledger, arbiter, &out, ret_err);
	engine_run(e, &out);
	return rc;
}

static int voter_named(const struct engine *e, const char *name, uint32_t *ret, struct err *ret_err)
{
	const struct ledger_voters *v = engine_voters(e);

	for (size_t i = 0; i < v->n; i++)
		if (strcmp(v->v[i].name, name) == 0) {
			*ret = v->v[i].node;
			return 0;
		}
	return err_set(ret_err, -ENOENT, "there is no voter %s", name);
}

int engine_ledger_force(struct engine *e, const char *const *names, size_t n, struct err *ret_err)
{
	uint32_t nodes[LEDGER_VOTERS_MAX];
	ledger_effects out = { 0 };
	int rc = cluster_ready(e, ret_err);

	if (rc == 0 && n > ARRAY_SIZE(nodes))
		rc = err_set(ret_err, -EINVAL, "there are not so many voters");
	for (size_t i = 0; i < n && rc == 0; i++)
		rc = voter_named(e, names[i], &nodes[i], ret_err);
	if (rc == 0)
		rc = ledger_force(e->ledger, nodes, n, env_now(&e->parts.env), &out, ret_err);
	engine_run(e, &out);
	return rc;
}

int engine_visit(struct engine *e, const char *guest, const struct visit *visit, struct err *ret_err)
{
	return exec_visit(e->exec, guest, visit, ret_err);
}

int engine_domain(const struct engine *e, const char *guest, struct domain_info *ret)
{
	return exec_domain(e->exec, guest, ret);
}

void engine_settings(const struct engine *e, struct corosync_settings *ret)
{
	*ret = (struct corosync_settings){ 0 };
	if (e->parts.order.ops->settings)
		e->parts.order.ops->settings(e->parts.order.order, ret);
}

void engine_addresses(const struct engine *e, uint32_t node, uint32_t peer, struct hosts *ret)
{
	*ret = (struct hosts){ 0 };
	e->parts.order.ops->hosts(e->parts.order.order, node, peer, ret);
}

void engine_host(const struct engine *e, struct host_facts *ret)
{
	*ret = (struct host_facts){ 0 };
	if (e->parts.host)
		e->parts.host(e->parts.host_ctx, ret);
}

int engine_fence_agent(const struct engine *e, const char *agent, struct err *ret_err)
{
	return e->parts.fence.ops->look(e->parts.fence.runner, agent, ret_err);
}

void engine_node_down(struct engine *e)
{
	exec_node_down(e->exec);
}

int engine_device_ask(struct engine *e, const struct device_question *q, device_answer_fn *done, void *ctx, struct err *ret_err)
{
	return exec_device_ask(e->exec, q, done, ctx, ret_err);
}

void engine_device_cancel(struct engine *e, const void *ctx)
{
	exec_device_cancel(e->exec, ctx);
}

int engine_look(const struct engine *e, const struct pool_conf *conf, storage_done_fn *done, void *ctx, struct err *ret_err)
{
	return storage_look(e->parts.storage, conf, done, ctx, ret_err);
}

int engine_look_marks(const struct engine *e, const struct pool_conf *conf, storage_marks_fn *done, void *ctx, struct err *ret_err)
{
	return storage_look_marks(e->parts.storage, conf, done, ctx, ret_err);
}

int engine_check_place(const struct engine *e, const struct pool_conf *conf, const struct storage_mark *marks, size_t n, struct err *ret_err)
{
	struct ledger_status s = { 0 };

	if (e->ledger)
		ledger_status(e->ledger, env_now(&e->parts.env), &s);
	return place_check(engine_model(e), &s.cluster, conf, marks, n, ret_err);
}

int engine_look_list(const struct engine *e, const struct pool_conf *conf, storage_list_fn *done, void *ctx, struct err *ret_err)
{
	return storage_look_list(e->parts.storage, conf, done, ctx, ret_err);
}

void engine_look_cancel(const struct engine *e, const void *ctx)
{
	storage_look_cancel(e->parts.storage, ctx);
}

const char *engine_alarm(const struct engine *e, size_t i)
{
	if (e->not_adopted[0] && i-- == 0)
		return e->not_adopted;
	if (e->half.why[0] && i-- == 0)
		return e->half.why;
	if (e->unfit.code && i-- == 0)
		return e->unfit.text;
	if (e->image.lost[0] && i-- == 0)
		return e->image.lost;
	return e->ledger ? ledger_alarm_standing(e->ledger, i) : NULL;
}
