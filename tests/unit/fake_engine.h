/* SPDX-License-Identifier: Apache-2.0
 * For the API's tests: the engine's face, as far as the API uses it. It keeps what was submitted, and
 * answers when the test says so. For one file of a program. */
#ifndef DOMUS_TESTS_FAKE_ENGINE_H
#define DOMUS_TESTS_FAKE_ENGINE_H

#include "kit/kit.h"

#include "base/mem.h"
#include "engine/engine.h"
#include "policy/command.h"
#include "policy/notice.h"
#include "policy/records.h"

#include <string.h>

struct engine {
	struct model *model;
	struct engine_status status;
	struct ledger_voters voters;
	engine_watch_fn *watch;
	void *watch_ctx;
	struct command submitted;
	int n_submitted, n_abandoned;
	engine_done_fn *done;
	void *done_ctx;
	const char *alarm;
	uint64_t asked, answered; /* tickets */
	enum ledger_verdict verdicts[8];
	int refuse; /* what engine_submit answers */
	int outcome;
	struct err outcome_err;
	int init_result;
	bool joins_as_arbiter;
	storage_done_fn *looked;
	storage_marks_fn *marked;
	storage_list_fn *listed;
	void *look_ctx;
	struct pool_conf look;
	int n_look_cancelled;
	struct ledger_details details;
	struct corosync_settings settings;
	struct host_facts host;
	bool forced; /* without n2 and n3 */
	size_t exported; /* bytes of the state; 0: there is none */
	struct buf import, notes;
	int n_imported;
	struct device_answer device, device_answer;
	device_answer_fn *device_done;
	void *device_ctx;
	int n_down;
	bool has_domain;
	struct domain_info domain;
};

const struct model *engine_model(const struct engine *e)
{
	return e->model;
}

const char *engine_digest(struct engine *e, char ret[static 65])
{
	(void)e;
	strcpy(ret, "d1");
	return ret;
}

void engine_status(struct engine *e, struct engine_status *ret)
{
	*ret = e->status;
}

int engine_submit(struct engine *e, const struct command *c, engine_done_fn *done, void *ctx,
		  struct command_id *ret_id, struct err *ret_err)
{
	if (e->refuse)
		return err_set(ret_err, e->refuse, "this node cannot reach the majority");
	command_free(&e->submitted);
	e->submitted = *c;
	/* The command stays the caller's: of what it owns, only a copy of the web's part is kept. */
	record_own(&command_record, &e->submitted);
	e->submitted.guest = NULL;
	e->submitted.policy = NULL;
	memset(&e->submitted.params, 0, sizeof(e->submitted.params));
	memset(&e->submitted.facts, 0, sizeof(e->submitted.facts));
	memset(&e->submitted.unset, 0, sizeof(e->submitted.unset));
	e->n_submitted++;
	e->done = done;
	e->done_ctx = ctx;
	*ret_id = (struct command_id){ .node = 1, .incarnation = { { 0xab } }, .nonce = 77 };
	return 0;
}

void engine_abandon(struct engine *e, void *ctx)
{
	if (e->done_ctx != ctx)
		return;
	e->n_abandoned++;
	e->done = NULL;
}

int engine_outcome(const struct engine *e, const struct command_id *id, struct err *ret_err,
		   uint64_t *ret_index)
{
	if (id->node != 1 || id->nonce != 77)
		return -ENOENT;
	*ret_err = e->outcome_err;
	*ret_index = 12;
	return e->outcome;
}

void engine_watch(struct engine *e, engine_watch_fn *fn, void *ctx)
{
	e->watch = fn;
	e->watch_ctx = ctx;
}

int engine_cluster_init(struct engine *e, const char *name, struct err *ret_err)
{
	(void)name;
	return e->init_result ? err_set(ret_err, e->init_result, "a cluster is here already") : 0;
}

int engine_ledger_force(struct engine *e, const char *const *names, size_t n, struct err *ret_err)
{
	e->forced = n == 2 && strcmp(names[0], "n2") == 0 && strcmp(names[1], "n3") == 0;
	return e->forced ? 0 : err_set(ret_err, -EINVAL, "node n3 is not here either");
}

int engine_cluster_join(struct engine *e, bool arbiter, struct err *ret_err)
{
	e->joins_as_arbiter = arbiter;
	return engine_cluster_init(e, NULL, ret_err);
}

int engine_visit(struct engine *e, const char *guest, const struct visit *visit, struct err *ret_err)
{
	(void)e, (void)visit;
	return err_set(ret_err, -EINVAL, "%s does not run on this node", guest);
}

int engine_domain(const struct engine *e, const char *guest, struct domain_info *ret)
{
	if (!e->has_domain || strcmp(guest, e->domain.name) != 0)
		return -ENOENT;
	*ret = e->domain;
	return 0;
}

int engine_fence_agent(const struct engine *e, const char *agent, struct err *ret_err)
{
	(void)e;
	if (strcmp(agent, "fence_nosuch") != 0)
		return 0;
	return err_set(ret_err, -ENOENT, "/usr/sbin/%s: no such fence agent", agent);
}

/* The test has it answered by device_answers. */
int engine_device_ask(struct engine *e, const struct device_question *q, device_answer_fn *done, void *ctx, struct err *ret_err)
{
	struct device_answer a = e->device;

	if (engine_fence_agent(e, q->device.agent, ret_err) < 0)
		return -ENOENT;
	a.trust = a.trust ? a.trust : FENCE_ANSWERS;
	e->device_done = done;
	e->device_ctx = ctx;
	e->device_answer = a;
	return 0;
}

void engine_node_down(struct engine *e)
{
	e->n_down++;
}

void engine_device_cancel(struct engine *e, const void *ctx)
{
	if (e->device_ctx == ctx)
		e->device_done = NULL;
}

int engine_look(const struct engine *e, const struct pool_conf *conf, storage_done_fn *done,
		void *ctx, struct err *ret_err)
{
	struct engine *w = (struct engine *)e;

	if (strstr(conf->path, ".."))
		return err_set(ret_err, -EINVAL, "the path must be without ..");
	w->look = *conf;
	w->looked = done;
	w->look_ctx = ctx;
	return 0;
}

int engine_look_marks(const struct engine *e, const struct pool_conf *conf, storage_marks_fn *done, void *ctx, struct err *ret_err)
{
	int r = engine_look(e, conf, NULL, ctx, ret_err);

	((struct engine *)e)->marked = done;
	return r;
}

/* Each mark is another pool's. */
int engine_check_place(const struct engine *e, const struct pool_conf *conf, const struct storage_mark *marks, size_t n, struct err *ret_err)
{
	(void)e, (void)marks;
	return n ? err_set(ret_err, -EEXIST, "%s is another pool already", conf->path) : 0;
}

int engine_look_list(const struct engine *e, const struct pool_conf *conf, storage_list_fn *done, void *ctx, struct err *ret_err)
{
	struct engine *w = (struct engine *)e;

	(void)ret_err;
	w->look = *conf;
	w->listed = done;
	w->look_ctx = ctx;
	return 0;
}

void engine_look_cancel(const struct engine *e, const void *ctx)
{
	struct engine *w = (struct engine *)e;

	assert_ptr_equal(w->look_ctx, ctx);
	w->looked = NULL;
	w->marked = NULL;
	w->n_look_cancelled++;
}

void engine_disk(const struct engine *e, struct engine_disk *ret)
{
	(void)e;
	*ret = (struct engine_disk){ .bytes = 65536, .n = 10, .p50_us = 900, .p99_us = 4000, .max_us = 5000 };
}

bool engine_ledger_details(const struct engine *e, struct ledger_details *ret)
{
	*ret = e->details;
	return true;
}

void engine_settings(const struct engine *e, struct corosync_settings *ret)
{
	*ret = e->settings;
}

void engine_addresses(const struct engine *e, uint32_t node, uint32_t peer, struct hosts *ret)
{
	(void)e, (void)peer;
	*ret = (struct hosts){ .n = 1 };
	STRCPY(ret->v[0], SAY("192.0.2.", NUM(node)));
}

void engine_host(const struct engine *e, struct host_facts *ret)
{
	*ret = e->host;
}

int engine_export(struct engine *e, struct engine_export *ret, struct err *ret_err)
{
	if (e->exported == 0)
		return err_set(ret_err, -ENODEV, "this node knows of no cluster");
	*ret = (struct engine_export){ .index = 40, .term = 3, .digest = "d1" };
	for (size_t i = 0; i < e->exported; i++)
		buf_char(&ret->state, (char)i);
	buf_str(&ret->json, "{}");
	return 0;
}

void engine_export_free(struct engine_export *x)
{
	buf_free(&x->json);
	buf_free(&x->state);
}

int engine_import(struct engine *e, const void *data, size_t len, bool dry_run, const char *who,
		  struct engine_import *ret, struct err *ret_err)
{
	(void)who;
	if (e->init_result)
		return err_set(ret_err, e->init_result, "a cluster is here already");
	buf_clear(&e->import);
	buf_add(&e->import, data, len);
	e->n_imported += !dry_run;
	*ret = (struct engine_import){ .index = 40, .term = 3, .digest = "d1", .cluster = "lab", .nodes = 3, .guests = 2 };
	return 0;
}

void engine_note(struct engine *e, struct notice what, const char *who)
{
	buf_printf(&e->notes, "%s, by %s\n", notice_sentence(what).text, who);
}

const struct ledger_voters *engine_voters(const struct engine *e)
{
	return &e->voters;
}

int engine_ask(struct engine *e, uint64_t *ret_ticket, struct err *ret_err)
{
	if (!e->status.current)
		return err_set(ret_err, -EAGAIN, "%s", e->status.why_not);
	*ret_ticket = ++e->asked;
	return 0;
}

int engine_answered(struct engine *e, uint64_t ticket, struct err *ret_err)
{
	if (!e->status.current)
		return err_set(ret_err, -EAGAIN, "%s", e->status.why_not);
	return ticket <= e->answered;
}

enum ledger_verdict engine_compared(const struct engine *e, uint32_t node, uint64_t index, struct id *ret_sum)
{
	assert_int_equal(index, 12);
	memset(ret_sum->b, node == 3 ? 0xcd : 0xab, sizeof(ret_sum->b));
	return e->verdicts[node];
}

const char *engine_alarm(const struct engine *e, size_t i)
{
	return i == 0 ? e->alarm : NULL;
}

#endif
