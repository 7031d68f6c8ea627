/* SPDX-License-Identifier: Apache-2.0
 * The processes of subcommands that are no tasks. */
#include "runner_priv.h"

#include "base/mem.h"

#include <stdlib.h>

#define COMMANDS_MAX 48
#define OF_ONE_USER  32
#define READ_US      (120 * US_PER_S)
#define OUTPUT_MAX   (PROTO_REPLY_MAX / 2)

struct command_process {
	struct runner *runner;
	struct peer caller; /* with the process's own pid */
	struct child *child;
	child_done_fn *done;
	void *ctx; /* NULL: nobody waits for it */
};

static void ended(void *ctx, const struct child_end *end)
{
	_cleanup_(mem_freep) struct command_process *p = ctx;

	vec_drop(&p->runner->commands, p);
	if (p->ctx)
		p->done(p->ctx, end);
}

static bool has_room(const struct runner *r, const struct peer *caller)
{
	size_t own = 0;

	for (size_t i = 0; i < r->commands.n; i++)
		own += !strcmp(r->commands.v[i]->caller.user, caller->user);
	return r->commands.n < COMMANDS_MAX && own < OF_ONE_USER;
}

int runner_run(struct runner *r, const struct peer *caller, const char *command,
	       child_done_fn *done, void *ctx, struct err *ret_err)
{
	_cleanup_(mem_freep) struct command_process *p = mem_new(struct command_process);
	const char *const argv[] = { r->conf.program, PROTO_TASK_OPTION, NULL };
	struct child_spec spec = { .argv = argv,
				   .ret_pid = &p->caller.pid,
				   .out_max = OUTPUT_MAX,
				   .deadline_us = caller->only_reads ? READ_US : 0 };
	_cleanup_(buf_free) struct buf input = { 0 };
	struct err err;

	if (!has_room(r, caller))
		return err_set(ret_err, -EBUSY,
			       "too many requests are under way on this node; try again");
	*p = (struct command_process){ .runner = r, .caller = *caller, .done = done, .ctx = ctx };
	p->caller.is_delegate = true;
	runner_input_out(r, caller, command, "", &input);
	spec.input = input.data;
	if (r->conf.children.ops->spawn(r->conf.children.ctx, &spec, ended, p, &p->child, &err) < 0)
		return err_set(ret_err, -EIO, "%s", err.text);
	vec_push(&r->commands, TAKE_PTR(p));
	return 0;
}

static void kill_process(struct runner *r, size_t i)
{
	r->conf.children.ops->cancel(r->conf.children.ctx, r->commands.v[i]->child);
	free(r->commands.v[i]);
	vec_remove(&r->commands, i);
}

void runner_abandon(struct runner *r, const void *ctx)
{
	for (size_t i = r->commands.n; i-- > 0;) {
		if (r->commands.v[i]->ctx != ctx)
			continue;
		r->commands.v[i]->ctx = NULL;
		if (r->commands.v[i]->caller.only_reads)
			kill_process(r, i);
	}
}

struct peer *runner_command_caller(const struct runner *r, int pid)
{
	for (size_t i = 0; i < r->commands.n; i++)
		if (r->commands.v[i]->caller.pid == pid)
			return &r->commands.v[i]->caller;
	return NULL;
}

void commands_close(struct runner *r)
{
	while (r->commands.n)
		kill_process(r, 0);
	vec_free(&r->commands);
}
