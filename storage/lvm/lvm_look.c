/* SPDX-License-Identifier: Apache-2.0
 * One report of lvm for all who want to know the same at the same time. */
#include "lvm_look.h"

#include "base/buf.h"
#include "base/mem.h"
#include "base/vec.h"

#include <string.h>

#define KILLED_US (2 * US_PER_S) /* in which an lvm that was killed ends, unless it hangs in the kernel */

struct asker {
	lvm_look_fn *done;
	void *arg;
};

/*
 * First it waits for who else asks in this round of the loop, then lvm runs, then all are told. Who asks from the start of lvm on waits for
 * the next time. One that hangs in the kernel cannot be ended: until it does so by itself no other one is started, and whoever asks hears
 * after a while that there is no answer.
 */
struct lvm_look {
	const struct children *children;
	struct env env;
	VEC(const char *) words;
	int64_t deadline_us;
	VEC(struct asker) next, now; /* @now: those for whom lvm runs, or who are being told */
	struct child *child;
	struct env_timer *soon; /* lvm is started, or the next one told */
	struct env_timer *late; /* it has hung for too long for those who wait */
	bool hangs;
	struct child_end end;
	struct buf out, err; /* of @end */
	json_t *report;
};

static void begin(void *ctx);
static void hung(void *ctx);

static void forget_report(struct lvm_look *l)
{
	json_decref(l->report);
	l->report = NULL;
	buf_free(&l->out);
	buf_free(&l->err);
}

/* One at a time: whoever is told may ask again, or free this. */
static void tell(void *ctx)
{
	struct lvm_look *l = ctx;
	struct asker first;

	if (!l->now.n) {
		forget_report(l);
		if (l->next.n && l->child)
			env_timer(&l->env, &l->late, l->deadline_us, hung, l);
		else if (l->next.n)
			begin(l);
		return;
	}
	first = l->now.v[0];
	vec_remove(&l->now, 0);
	env_defer(&l->env, &l->soon, tell, l);
	first.done(first.arg, &l->end, l->report);
}

static void ended(void *arg, const struct child_end *end)
{
	struct lvm_look *l = arg;

	l->child = NULL;
	l->hangs = false;
	env_cancel(&l->env, &l->late);
	buf_add(&l->out, end->out, end->out_len);
	buf_add(&l->err, end->err, end->err_len);
	l->end = *end;
	l->end.out = buf_cstr(&l->out);
	l->end.err = buf_cstr(&l->err);
	if (end->status == 0)
		l->report = json_loadb(l->end.out, l->out.len, JSON_REJECT_DUPLICATES, NULL);
	env_defer(&l->env, &l->soon, tell, l);
}

/* Those who wait for the next report come into the place of those who were told. */
static void take_next(struct lvm_look *l)
{
	vec_free(&l->now);
	l->now.v = l->next.v;
	l->now.n = l->next.n;
	l->now.cap = l->next.cap;
	l->next.v = NULL;
	l->next.n = l->next.cap = 0;
}

static void hung(void *ctx)
{
	struct lvm_look *l = ctx;

	if (l->hangs)
		take_next(l);
	l->hangs = true;
	l->end = (struct child_end){ .status = -1, .timed_out = true, .out = "", .err = "" };
	env_defer(&l->env, &l->soon, tell, l);
}

static void begin(void *ctx)
{
	struct lvm_look *l = ctx;
	struct child_spec spec = { .argv = l->words.v, .deadline_us = l->deadline_us, .out_max = LVM_REPORT_MAX };
	struct err err = { 0 };

	if (!l->next.n)
		return;
	take_next(l);
	if (l->children->ops->spawn(l->children->ctx, &spec, ended, l, &l->child, &err) < 0)
		ended(l, &(struct child_end){ .status = 127, .out = "", .err = err.text, .err_len = strlen(err.text) });
	else
		env_timer(&l->env, &l->late, l->deadline_us + KILLED_US, hung, l);
}

struct lvm_look *lvm_look_new(const struct children *children, const struct env *env, const char *const *words, int64_t deadline_us)
{
	struct lvm_look *l = mem_new(struct lvm_look);

	l->children = children;
	l->env = *env;
	l->deadline_us = deadline_us;
	for (; *words; words++)
		vec_push(&l->words, mem_strdup(*words));
	vec_push(&l->words, NULL);
	return l;
}

void lvm_look_free(struct lvm_look *l)
{
	const char **word;

	if (!l)
		return;
	if (l->child)
		l->children->ops->cancel(l->children->ctx, l->child);
	env_cancel(&l->env, &l->soon);
	env_cancel(&l->env, &l->late);
	forget_report(l);
	vec_each (word, &l->words)
		mem_freep(word);
	vec_free(&l->words);
	vec_free(&l->next);
	vec_free(&l->now);
	mem_freep(&l);
}

void lvm_look_ask(struct lvm_look *l, lvm_look_fn *done, void *arg)
{
	vec_push(&l->next, (struct asker){ done, arg });
	if (!l->child && !l->soon)
		env_defer(&l->env, &l->soon, begin, l);
	else if (l->hangs && !l->soon && !l->late)
		env_timer(&l->env, &l->late, l->deadline_us, hung, l);
}
