/* SPDX-License-Identifier: Apache-2.0
 * Fence devices while nobody needs them: each is asked every hour by one node, so that a device that proves nothing is known
 * before its node is lost. */
#include "exec_priv.h"

#include "fence/trial.h"
#include "policy/device.h"
#include "policy/text.h"

#include <stdlib.h>
#include <string.h>

#define LOOK_US   (60 * US_PER_S)
#define FIRST_US  (10 * US_PER_S)
#define NEXT_US   (1 * US_PER_S)    /* after an answer: others may be due */
#define AGAIN_US  (3600 * US_PER_S) /* one that answers */
#define SILENT_US (600 * US_PER_S)  /* one that does not: people mend it, and want to see that */
#define FRESH_US  (10 * US_PER_S)   /* a node that is proven off has not booted again within this */
#define CALL_US   (15 * US_PER_S)   /* for each answer: people wait for it */

/* A device that is being asked. Its address is what the trial knows the caller by. */
struct asking {
	struct exec *x;
	uint32_t node;
	struct fence_request request; /* holds secrets: wiped at the end */
	struct fence_trial *trial;
	device_answer_fn *done;
	void *ctx;
};

static void asking_free(struct asking *a)
{
	fence_try_cancel(a->trial);
	vec_drop(&a->x->askings, a);
	explicit_bzero(&a->request, sizeof(a->request));
	free(a);
}

static const struct node *sharer(const struct asking *a)
{
	struct fence_conf_param params[FENCE_PARAMS_MAX] = { 0 };

	for (size_t i = 0; i < a->request.n_params; i++) {
		STRCPY(params[i].key, a->request.params[i].key);
		STRCPY(params[i].value, a->request.params[i].value);
	}
	return device_sharer(a->x->conf.model, a->node, a->request.agent, params,
			     a->request.n_params);
}

/* What the device says, against what the cluster knows. */
static void judge(const struct asking *a, const struct fence_finding *found,
		  struct device_answer *ret)
{
	static const enum fence_trust trusts[] = {
		[FENCE_VERDICT_ANSWERS] = FENCE_ANSWERS,
		[FENCE_VERDICT_SILENT] = FENCE_SILENT,
		[FENCE_VERDICT_UNFIT] = FENCE_UNFIT,
	};
	const struct node *n = model_node(a->x->conf.model, a->node), *other = sharer(a);

	*ret = (struct device_answer){ .trust = trusts[found->verdict],
				       .off = found->off,
				       .outlets = found->outlets,
				       .off_s = found->off_s };
	STRCPY(ret->why, found->why);
	if (ret->trust == FENCE_UNFIT || a->request.lists)
		return;
	if (other) {
		ret->trust = FENCE_UNFIT;
		STRCPY(ret->why, SAY("it switches the same outlet as the device of ", other->name));
	} else if (ret->trust == FENCE_ANSWERS && found->off && !a->request.fabric && n &&
		   node_in_ring(n)) {
		ret->trust = FENCE_UNFIT;
		ret->denies_ring = true;
		STRCPY(ret->why, SAY("the device says that ", n->name, " is off, but ", n->name,
				     " is in the ring: it switches another outlet"));
	}
}

static void tried(void *ctx, const struct fence_finding *found)
{
	struct asking *a = ctx, end = *a;
	struct device_answer answer;

	a->trial = NULL;
	judge(a, found, &answer);
	asking_free(a);
	end.done(end.ctx, &answer);
}

int exec_device_ask(struct exec *x, const struct device_question *q, device_answer_fn *done,
		    void *ctx, struct err *ret_err)
{
	struct asking *a = mem_new(struct asking);

	a->x = x;
	a->node = q->node ? q->node->id : 0;
	a->done = done;
	a->ctx = ctx;
	exec_fence_request(q->node, &q->device, &a->request);
	a->request.lists = !q->node;
	a->request.timeout_us = CALL_US;
	vec_push(&x->askings, a);
	a->trial = fence_try(&x->conf.fence, &a->request, tried, a, ret_err);
	if (a->trial)
		return 0;
	asking_free(a);
	return ret_err && ret_err->code ? ret_err->code : -EINVAL;
}

void exec_device_cancel(struct exec *x, const void *ctx)
{
	for (size_t i = x->askings.n; i-- > 0;)
		if (x->askings.v[i]->ctx == ctx)
			asking_free(x->askings.v[i]);
}

/* ---- every hour ---- */

/* The other nodes take turns, so that one that cannot reach the device is found out too. */
static bool is_mine_to_ask(const struct exec *x, const struct node *of, int64_t now)
{
	uint32_t able[64];
	struct map_iter it = { 0 };
	const struct node *n;
	size_t count = 0;

	while (count < ARRAY_SIZE(able) && (n = map_next(x->conf.model->nodes, &it)))
		if (n != of && node_online(n) && !n->arbiter && !n->leaving && !n->going)
			able[count++] = n->id;
	return count ? able[((size_t)(now / AGAIN_US) + of->id) % count] == x->node
		     : of->id == x->node;
}

static bool is_due(const struct node *n, size_t i, int64_t now)
{
	const struct fence_device_state s = device_at(n, i).state;
	int64_t wait = s.trust == FENCE_SILENT ? SILENT_US : AGAIN_US;

	return !n->fence_operation && (s.trust == FENCE_UNTRIED || now - s.asked_us >= wait);
}

static void look(void *ctx);

static void answered(void *ctx, const struct device_answer *answer)
{
	struct exec *x = ctx;
	const struct node *n = model_node(x->conf.model, x->device_asked.node);
	struct command c = { .kind = CMD_FENCE_TRIED,
			     .trust = answer->trust,
			     .size = answer->off_s };
	bool again =
		n && x->device_asked.denied && id_equal(&x->device_asked.life, &n->incarnation);

	if (!n || device_find(n, x->device_asked.set) < 0)
		return;
	/* The node may have lost its power a moment ago, and the ring not know yet: only the second such answer about one life counts. */
	x->device_asked.life = n->incarnation;
	x->device_asked.denied = answer->denies_ring && !again;
	if (x->device_asked.denied)
		return;
	c.node = n->id;
	c.epoch = x->device_asked.set;
	STRCPY(c.text, answer->why);
	x->conf.events->report(x->conf.ctx, &c);
	env_timer(&x->conf.env, &x->device_timer, NEXT_US, look, x);
}

static int ask(struct exec *x, const struct node *n, size_t i)
{
	const struct device_question q = { n, device_at(n, i) };

	if (x->device_asked.node != n->id || x->device_asked.set != q.device.state.set)
		x->device_asked.denied = false;
	x->device_asked.node = n->id;
	x->device_asked.set = q.device.state.set;
	return exec_device_ask(x, &q, answered, x, NULL);
}

static void ask_next(struct exec *x, int64_t now)
{
	const struct node *n = model_node(x->conf.model, x->device_asked.node);
	int last = n ? device_find(n, x->device_asked.set) : -1;
	struct map_iter it = { 0 };

	if (last >= 0 && x->device_asked.denied && node_in_ring(n) && ask(x, n, (size_t)last) == 0)
		return;
	while ((n = map_next(x->conf.model->nodes, &it)))
		for (size_t i = 0; i < device_count(n); i++)
			if (is_due(n, i, now) && is_mine_to_ask(x, n, now) && ask(x, n, i) == 0)
				return;
}

static void look(void *ctx)
{
	struct exec *x = ctx;

	env_timer(&x->conf.env, &x->device_timer, LOOK_US, look, x);
	if (x->conf.model->level < 5 || x->askings.n || !exec_may_run(x))
		return;
	ask_next(x, x->conf.events->ledger_us(x->conf.ctx));
}

/* Those that were set before level 5 are asked as soon as it is there: they may prove nothing. */
void devices_watch(struct exec *x)
{
	bool rises = x->conf.model->level >= 5 && !x->devices_known;

	if (!x->device_timer || rises)
		env_timer(&x->conf.env, &x->device_timer, rises && x->synced ? NEXT_US : FIRST_US,
			  look, x);
	x->devices_known = x->conf.model->level >= 5;
}

static bool is_in_last_ring(const struct model *m, uint32_t node)
{
	const uint32_t *id;

	vec_each(id, &m->ring)
		if (*id == node)
			return true;
	return false;
}

/*
 * Each node tells its own Pacemaker, since any of them may run none. Pacemaker takes the word for the
 * present: so only a fresh proof is passed on, and only while the open term's ring lacks the node.
 * An expiry says nothing about Pacemaker's other resources.
 */
void devices_confirm(struct exec *x)
{
	const struct model *m = x->conf.model;
	struct map_iter it = { 0 };
	const struct node *n;

	if (!x->conf.fence.ops || !x->conf.fence.ops->confirm || !exec_may_run(x))
		return;
	while ((n = map_next(m->nodes, &it))) {
		bool pacemakers =
			n->proof.kind == PROOF_FENCED && !strcmp(n->fence_agent, FENCE_PACEMAKER);
		const uint64_t *told = map_get_u64(x->confirmed, n->id);

		if (n->state != NODE_FENCED || n->proof.kind == PROOF_EXPIRED || pacemakers ||
		    (told && *told == n->proof.index) || is_in_last_ring(m, n->id) ||
		    x->conf.events->ledger_us(x->conf.ctx) - n->proof.time_us > FRESH_US)
			continue;
		map_put_u64(x->confirmed, n->id, mem_dup(&n->proof.index, sizeof(n->proof.index)));
		x->conf.fence.ops->confirm(x->conf.fence.runner, n->name);
	}
}

void devices_free(struct exec *x)
{
	env_cancel(&x->conf.env, &x->device_timer);
	while (x->askings.n)
		asking_free(x->askings.v[0]);
	vec_free(&x->askings);
	map_free(x->confirmed);
}
