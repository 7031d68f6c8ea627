/* SPDX-License-Identifier: Apache-2.0
 * One run of domus-xen, and its statuses. */
#include "xen_priv.h"

#include <stdlib.h>

#define LINE_MAX_BYTES 65536

/*
 * A verb that can make a guest run or write is a tool, which no freeze lets live (rule G2). The
 * others must work during a freeze: a thaw waits for the adoption, and for the end of lost guests.
 */
static const struct {
	bool is_tool;
	int deadline_s; /* 0: as long as the data takes */
} verbs[XEN_VERB_MAX] = {
	[XEN_LOOK] = { false, 60 },     [XEN_USAGE] = { false, 10 },  [XEN_CREATE] = { true, 300 },
	[XEN_PREPARE] = { true, 120 },  [XEN_CONT] = { true, 120 },   [XEN_PAUSE] = { true, 60 },
	[XEN_SHUTDOWN] = { false, 60 }, [XEN_REBOOT] = { true, 300 }, [XEN_END] = { false, 0 },
	[XEN_SEND] = { true, 0 },       [XEN_RECEIVE] = { true, 0 },  [XEN_SAVE] = { true, 0 },
	[XEN_LOAD] = { true, 0 },       [XEN_CHANGE] = { true, 300 }, [XEN_RESIZE] = { true, 120 },
};

struct run {
	struct xen *x;
	struct run_spec spec;
	struct child *child;
	struct env_timer *timer; /* instead of a child that could not be started */
	struct buf text;
	struct xen_status last;
};

bool take_line(struct buf *text, char **ret)
{
	const char *end = memchr(buf_cstr(text), '\n', text->len);
	size_t len = end ? (size_t)(end - text->data) : 0;

	if (!end && text->len > LINE_MAX_BYTES)
		buf_clear(text);
	if (!end)
		return false;
	*ret = mem_strndup(text->data, len);
	text->len -= len + 1;
	memmove(text->data, end + 1, text->len + 1);
	return true;
}

static void said(void *ctx, const char *text, size_t len)
{
	struct run *r = ctx;
	struct xen_status s;
	char *line;

	buf_add(&r->text, text, len);
	for (; take_line(&r->text, &line); free(line)) {
		if (!xen_status_in(line, &s))
			continue;
		if (s.state != DOMAIN_STATE_INVALID || s.err.code)
			r->last = s;
		else if (r->spec.progress)
			r->spec.progress(r->spec.ctx, &s);
	}
}

void run_cancel(struct run *r)
{
	if (!r)
		return;
	if (r->child)
		r->x->children.ops->cancel(r->x->children.ctx, r->child);
	env_cancel(&r->x->env, &r->timer);
	vec_drop(&r->x->runs, r);
	buf_free(&r->text);
	free(r);
}

static void finish(void *ctx)
{
	struct run *r = ctx, was = *r;

	r->child = NULL;
	run_cancel(r);
	was.spec.done(was.spec.ctx, &was.last);
}

static void ended(void *ctx, const struct child_end *end)
{
	struct run *r = ctx;

	if (r->last.state == DOMAIN_STATE_INVALID && !r->last.err.code)
		err_set(&r->last.err, -ECHILD, XEN_PROGRAM " %s%s",
			end->timed_out ? "did not end in time"
			: end->signo   ? "was killed"
				       : "failed: ",
			end->err);
	finish(r);
}

struct run *run_start(struct xen *x, const struct id *uuid, const struct run_spec *spec)
{
	_cleanup_(mem_freep) char *order = json_dumps(spec->order, JSON_COMPACT);
	struct run *r = mem_new(struct run);
	char text[ID_TEXT_SIZE];
	const char *argv[] = { x->program, xen_verb_text(spec->verb), x->run_dir,
			       id_text(uuid, text), NULL };
	const struct child_spec child = { .argv = argv,
					  .input = order,
					  .fds = &spec->stream,
					  .n_fds = spec->stream >= 0,
					  .deadline_us = verbs[spec->verb].deadline_s * US_PER_S,
					  .writes = verbs[spec->verb].is_tool,
					  .said = said };

	*r = (struct run){ .x = x, .spec = *spec, .last.state = DOMAIN_STATE_INVALID };
	vec_push(&x->runs, r);
	if (x->children.ops->spawn(x->children.ctx, &child, ended, r, &r->child, &r->last.err) < 0)
		env_defer(&x->env, &r->timer, finish, r);
	return r;
}
