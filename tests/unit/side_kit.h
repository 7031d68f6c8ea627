/* SPDX-License-Identifier: Apache-2.0
 * For the services on the side channel: three nodes in virtual time, with one model and a stand-in
 * for their engines. The test defines engine_visit. */
#ifndef DOMUS_TESTS_SIDE_KIT_H
#define DOMUS_TESTS_SIDE_KIT_H

#include "kit/kit.h"

#include "cluster/side.h"
#include "engine/engine.h"

#include <stdio.h>
#include <stdlib.h>

#define NODES       3
#define BEGINNING_S (INT64_C(20000) * 86400)

struct engine {
	struct side side;
	struct site *site;
	uint32_t node;
	bool cut; /* off the network, and so without quorum */
	size_t sent_bytes;
};

struct letter {
	uint32_t from;
	struct buf bytes;
};

struct site {
	struct venv *venv;
	struct env env;
	struct model model;
	struct engine engines[NODES + 1]; /* by node */
	VEC(struct letter) letters;
	struct env_timer *delivery;
};

const struct model *engine_model(const struct engine *e)
{
	return &e->site->model;
}

void engine_status(struct engine *e, struct engine_status *ret)
{
	*ret = (struct engine_status){ .node = e->node,
				       .current = !e->cut,
				       .clock_us = env_wall(&e->site->env).us };
}

static inline void site_deliver(void *ctx)
{
	struct site *s = ctx;

	while (s->letters.n) {
		struct letter letter = s->letters.v[0];

		vec_remove(&s->letters, 0);
		for (struct engine *e = s->engines + 1; e <= s->engines + NODES; e++)
			if (e->node != letter.from && !e->cut && e->side.message)
				e->side.message(e->side.ctx, letter.from, letter.bytes.data,
						letter.bytes.len);
		buf_free(&letter.bytes);
	}
}

static inline size_t site_send(struct side *side, const void *data, size_t len)
{
	struct engine *e = container_of(side, struct engine, side);
	struct letter letter = { .from = e->node };

	assert_in_range(len, 1, ORDER_MESSAGE_MAX);
	if (e->cut)
		return 0;
	e->sent_bytes += len;
	buf_add(&letter.bytes, data, len);
	vec_push(&e->site->letters, letter);
	env_defer(&e->site->env, &e->site->delivery, site_deliver, e->site);
	return NODES - 1;
}

static inline void site_begin(struct site *s)
{
	*s = (struct site){ .venv = venv_new(1) };
	s->env = venv_env(s->venv);
	venv_set_wall(s->venv, (struct wall){ BEGINNING_S * US_PER_S });
	s->model = (struct model){ .guests = map_new(free),
				   .nodes = map_new(free),
				   .pools = map_new(free),
				   .operations = map_new(free),
				   .index = 1000 };
	for (uint32_t id = 1; id <= NODES; id++) {
		map_put_u64(s->model.nodes, id,
			    mem_dup(&(struct node){ .id = id }, sizeof(struct node)));
		s->engines[id] = (struct engine){ .side.send = site_send, .site = s, .node = id };
	}
}

static inline void site_end(struct site *s)
{
	site_deliver(s);
	vec_free(&s->letters);
	map_free(s->model.guests);
	map_free(s->model.nodes);
	map_free(s->model.pools);
	map_free(s->model.operations);
	venv_free(s->venv);
}

static inline struct guest *site_add_guest(struct site *s, const char *name, uint32_t node)
{
	struct guest *g = mem_new(struct guest);

	STRCPY(g->name, name);
	g->uuid = id_random(&s->env);
	g->state = GUEST_RUNNING;
	g->owner = (struct owner){ .node = node, .epoch = 1 };
	map_put(s->model.guests, name, g);
	return g;
}

static inline void site_run(struct site *s, int64_t seconds)
{
	venv_run(s->venv, mono_add(env_now(&s->env), seconds * US_PER_S));
}

#endif
