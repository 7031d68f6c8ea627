/* SPDX-License-Identifier: Apache-2.0
 * Guests whose agent is silent. Unanswered questions in a row are counted, and not the time: a
 * host that stalls asks none. Whatever keeps a guest from answering begins the count anew. */
#include "exec_priv.h"

#include "policy/text.h"

#define BEAT_S 2

struct pulse {
	char guest[MODEL_NAME_MAX];
	uint64_t epoch;
	uint32_t silent_s;
	bool asks; /* the driver has this record */
	bool reported;
};

/* Only such a definition can have the key. */
static bool may_be_watched(const struct guest *g)
{
	return g && g->guest_agent && g->spec_level >= 7;
}

static bool owes_answers(const struct exec *x, const struct guest *g, const struct local *l)
{
	bool steady = g->state == GUEST_RUNNING && !g->operation &&
		      !model_busy_volume(x->conf.model, g) && !(g->backups && g->backups->wanted);

	return steady && g->ready && local_is_owner(x, g, l->epoch) &&
	       local_state(x, l) == DOMAIN_RUNNING && exec_may_run(x);
}

static void answered(void *ctx, const struct visit_result *result)
{
	struct pulse *p = ctx;

	p->asks = false;
	p->silent_s = result->err.code == -ENODATA ? p->silent_s + BEAT_S : 0;
	if (!result->err.code)
		p->reported = false;
}

static void act(struct exec *x, struct local *l, struct pulse *p, const struct guest_spec *spec)
{
	struct command c = { .kind = CMD_REPORT_HUNG, .epoch = l->epoch };

	STRCPY(c.name, l->guest);
	STRCPY(c.text, SAY("its agent was silent for ", NUM(spec->agent_timeout_s), " s"));
	if (spec->on_silence == SPEC_SILENCE_CRASH) {
		l->cause = END_CRASH;
		STRCPY(l->why, SAY("the guest hung: ", c.text));
		local_end(x, l);
	} else if (!p->reported) {
		p->reported = true;
		x->conf.events->report(x->conf.ctx, &c);
	}
}

static void feel(struct exec *x, const struct guest *g, struct local *l, struct pulse *p)
{
	const struct visit ping = { .kind = VISIT_PING, .done = answered, .ctx = p };
	_cleanup_(spec_freep) struct guest_spec *spec = NULL;
	struct err err;

	if (!owes_answers(x, g, l) || spec_parse(g->spec, strlen(g->spec), &spec, &err) < 0 ||
	    !spec->agent_timeout_s) {
		p->silent_s = 0;
		return;
	}
	if (p->silent_s > spec->agent_timeout_s)
		act(x, l, p, spec);
	if (!p->asks)
		p->asks = exec_visit(x, l->guest, &ping, &err) == 0;
}

static void beat(void *ctx)
{
	struct map_iter it = { 0 };
	struct exec *x = ctx;
	struct pulse *p;

	while ((p = map_next(x->pulses, &it))) {
		const struct guest *g = model_guest(x->conf.model, p->guest);
		struct local *l = local_get(x, p->guest);

		if (l && l->epoch == p->epoch && may_be_watched(g))
			feel(x, g, l, p);
		else if (!p->asks)
			map_remove(x->pulses, SAY(p->guest));
	}
	pulse_watch(x);
}

void pulse_watch(struct exec *x)
{
	struct map_iter it = { 0 };
	const struct local *l;

	if (x->pulse_timer)
		return;
	while ((l = map_next(x->locals, &it))) {
		struct pulse p = { .epoch = l->epoch };

		if (!may_be_watched(model_guest(x->conf.model, l->guest)) ||
		    map_get(x->pulses, l->guest))
			continue;
		STRCPY(p.guest, l->guest);
		map_put(x->pulses, l->guest, mem_dup(&p, sizeof(p)));
	}
	if (map_count(x->pulses))
		env_timer(&x->conf.env, &x->pulse_timer, BEAT_S * US_PER_S, beat, x);
}
