/* SPDX-License-Identifier: Apache-2.0
 * Tools of a simulated world. They are processes of their own: neither their agent's end nor a lost lock stops them. */
#include "sim_tools.h"

#include "base/mem.h"

#include <string.h>

#define GOES_ON_US (4 * US_PER_S) /* the next agent is there before */
#define WRITES_US  (600 * US_PER_S)

struct sim_tool {
	struct sim_tools *all;
	struct env env;
	char path[STORAGE_PATH_MAX];
	char volume[STORAGE_NAME_MAX]; /* that it writes into; "": the pool's metadata */
	bool locked;
	struct mono began;
	struct env_timer *end;
};

struct sim_freeze {
	const void *node;
	struct mono until;
};

void sim_tools_freeze(struct sim_tools *t, const struct env *env, bool frozen)
{
	struct sim_freeze *f;

	vec_each(f, &t->freezes)
		if (f->node == env->ctx && f->until.us == INT64_MAX)
			f->until = env_now(env);
	if (frozen)
		vec_push(&t->freezes, (struct sim_freeze){ env->ctx, { INT64_MAX } });
}

bool sim_tools_killed(const struct sim_tools *t, const struct env *env, struct mono began)
{
	const struct sim_freeze *f;

	vec_each(f, &t->freezes)
		if (f->node == env->ctx && began.us < f->until.us)
			return true;
	return false;
}

static bool is_of(const struct sim_tool *tool, const struct env *env, const char *path, const char *volume)
{
	return tool->env.ctx == env->ctx && !strcmp(tool->path, path) && !strcmp(tool->volume, volume);
}

static bool clash(const struct sim_tool *a, const struct sim_tool *b)
{
	if (sim_tools_killed(a->all, &a->env, a->began) || sim_tools_killed(b->all, &b->env, b->began))
		return false;
	return a->env.ctx != b->env.ctx && is_of(a, &a->env, b->path, b->volume) && (a->volume[0] || (a->locked && b->locked));
}

static struct sim_tool *add(const struct sim_tool *what)
{
	struct sim_tool *tool = mem_dup(what, sizeof(*what)), *const *other;

	tool->began = env_now(&tool->env);
	vec_each(other, &tool->all->all)
		tool->all->clashes += clash(tool, *other);
	vec_push(&tool->all->all, tool);
	return tool;
}

struct sim_tool *sim_tool_begin(struct sim_tools *t, const struct env *env, const char *path, bool locked)
{
	struct sim_tool tool = { .all = t, .env = *env, .locked = locked };

	STRCPY(tool.path, path);
	return add(&tool);
}

struct sim_tool *sim_writer_begin(struct sim_tools *t, const struct env *env, const char *path, const char *volume)
{
	struct sim_tool tool = { .all = t, .env = *env };

	STRCPY(tool.path, path);
	STRCPY(tool.volume, volume);
	for (size_t i = t->all.n; i-- > 0;)
		if (t->all.v[i]->end && is_of(t->all.v[i], env, path, volume))
			sim_tool_end(t->all.v[i]);
	return add(&tool);
}

void sim_tool_end(struct sim_tool *tool)
{
	vec_drop(&tool->all->all, tool);
	if (tool->end)
		env_cancel(&tool->env, &tool->end);
	mem_freep(&tool);
}

static void ends(void *tool)
{
	sim_tool_end(tool);
}

void sim_tool_orphan(struct sim_tool *tool)
{
	env_timer(&tool->env, &tool->end, tool->volume[0] ? WRITES_US : GOES_ON_US, ends, tool);
}

bool sim_tools_at(const struct sim_tools *t, const struct env *env, const char *path)
{
	struct sim_tool *const *tool;

	vec_each(tool, &t->all)
		if (is_of(*tool, env, path, ""))
			return true;
	return false;
}

void sim_tools_power_lost(struct sim_tools *t, const struct env *env)
{
	for (size_t i = t->all.n; i-- > 0;)
		if (t->all.v[i]->env.ctx == env->ctx)
			sim_tool_end(t->all.v[i]);
}

void sim_tools_free(struct sim_tools *t)
{
	while (t->all.n)
		sim_tool_end(t->all.v[t->all.n - 1]);
	vec_free(&t->all);
	vec_free(&t->freezes);
}
