/* SPDX-License-Identifier: Apache-2.0
 * Thousands of small clusters, each with rules of its own, into which something comes: a drain, a loss, a start, other rules. Policy is watched
 * after each entry: it breaks no rule that was kept and gives no node more than it has; it comes to rest; and it tells the same twice.
 * DOMUS_FUTURES=FIRST-LAST looks at other clusters, or at more of them. */
#include "kit/kit.h"

#include "base/buf.h"
#include "base/mem.h"
#include "crowd/verify.h"
#include "outline/outline.h"
#include "policy/plan/foretell_priv.h"
#include "policy/lang/lang.h"
#include "policy/node_capacity.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SEEDS 500
#define START_US (INT64_C(1767405600) * US_PER_S)	/* a saturday, 02:00 */

struct range {
	unsigned long long first, last;
};

static struct range seeds(void)
{
	struct range r = { 1, SEEDS };
	const char *text = getenv("DOMUS_FUTURES");

	if (text && sscanf(text, "%llu-%llu", &r.first, &r.last) < 1)
		fail_msg("DOMUS_FUTURES=FIRST-LAST, or one of them");
	return text && !strchr(text, '-') ? (struct range){ r.first, r.first } : r;
}

/* ---- clusters ---- */

#define PICK(list, seed) ((list)[crowd_random(seed, ARRAY_SIZE(list))])

/* What policy does by itself, and when. The rules about places are the crowd's. */
static void add_habits(struct buf *rules, uint64_t *seed)
{
	static const char *const habits[] = {
		"order a* started then b*\n",
		"order c* ready then a*\n",
		"balance when spread > 20% for 60s, at most 2 moves at once\n",
		"balance when spread > 10% for 10s, at most 5 moves at once\n",
		"failback guests where tier == \"gold\" after 5min\n",
		"failback * after 1min\n",
		"evacuate node where gpu > 2 for 30s\n",
		"evacuate node where disk == \"ssd\" for 60s\n",
		"window patch saturdays 01:00-04:00 tz \"UTC\"\nzone \"UTC\" \"UTC0\"\ndrain node n2 during patch\n",
		"reserve capacity for 1 node failure\n",
		"migrate at most 1 at once\n",
		"migrate at most 4 at once, 1 per node\n",
	};
	bool taken[ARRAY_SIZE(habits)] = { false };

	for (uint64_t n = crowd_random(seed, 4); n > 0; n--) {
		size_t i = crowd_random(seed, ARRAY_SIZE(habits));

		if (!taken[i])
			buf_str(rules, habits[i]);
		taken[i] = true;
	}
}

/* @seed NULL: without habits. */
static char *rules_of(const struct crowd *c, uint64_t *seed)
{
	struct buf text = { 0 };

	rules_print(c->rules, &text);
	if (seed)
		add_habits(&text, seed);
	return buf_take(&text);
}

static struct crowd crowd_of(uint64_t seed)
{
	uint64_t r = seed * 31;
	uint32_t nodes = 2 + (uint32_t)crowd_random(&r, 5);

	return crowd_small(nodes, nodes * (1 + (uint32_t)crowd_random(&r, 5)), (uint32_t)crowd_random(&r, 6), 85, seed);
}

static struct model *copy_by_outline(const struct model *m)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	struct model *copy = NULL;
	struct err err = { 0 };

	outline_out(m, &text);
	if (outline_in(buf_cstr(&text), text.len, &copy, &err) < 0)
		fail_msg("%s\n%s", err.text, buf_cstr(&text));
	return copy;
}

/* All agents are new: each node gets what the QEMU of its guests takes, and of one or two more. */
static void make_room_for_qemu(struct model *m)
{
	struct map_iter it = { 0 };
	struct node *n;

	m->level = 5;
	while ((n = map_next(m->nodes, &it)))
		n->memory_mib += room_overhead_at(m, n->id) + ROOM_QEMU_MIB * (1 + n->id % 2);
}

/* As the crowd, with a ledger's records around it. */
static struct model *with_ledger(struct crowd *c, uint64_t *seed)
{
	struct map_iter it = { 0 }, guests = { 0 };
	struct guest *g;
	struct node *n;

	while ((g = map_next(c->m->guests, &guests)))
		g->guest_agent = true;
	while ((n = map_next(c->m->nodes, &it))) {
		STRCPY(n->fence_agent, "fence_lab");
		n->since_us = START_US;
	}
	if (seed && *seed % 2)
		make_room_for_qemu(c->m);
	c->m->index = 7;
	c->m->time_us = START_US;
	vec_push(&c->m->policies, (struct policy_version){ .index = 1, .text = rules_of(c, seed) });
	return copy_by_outline(c->m);
}

static struct model *cluster(uint64_t seed)
{
	struct crowd c = crowd_of(seed);
	struct model *m = with_ledger(&c, &seed);

	crowd_free(&c);
	return m;
}

/* ---- what comes into it ---- */

struct blow {
	const char *what;
	struct command order;
	uint32_t lost[2];
	struct whatif whatif;
};

static const char *a_guest(const struct model *m, uint64_t *seed)
{
	uint64_t i = crowd_random(seed, map_count(m->guests));
	struct map_iter it = { 0 };
	const struct guest *g;

	while ((g = map_next(m->guests, &it)) && i--)
		;
	return g->name;
}

static void draw(struct blow *e, const struct model *m, uint64_t seed)
{
	uint32_t n = (uint32_t)map_count(m->nodes), node = 1 + (uint32_t)crowd_random(&seed, n);
	struct crowd other;

	*e = (struct blow){ .order = { .node = node } };
	e->whatif = (struct whatif){ .orders = &e->order, .n_orders = 1, .lost = e->lost };
	switch (crowd_random(&seed, 5)) {
	case 0:
		e->what = "drain";
		e->order.kind = CMD_NODE_DRAIN;
		break;
	case 1:
		e->what = "start";
		e->order = (struct command){ .kind = CMD_GUEST_WANT, .desired = DESIRED_RUNNING, .ok = true };
		STRCPY(e->order.name, a_guest(m, &seed));
		break;
	case 2:
		e->what = "other rules";
		other = crowd_of(seed);
		e->order = (struct command){ .kind = CMD_POLICY_SET, .ok = true, .policy = rules_of(&other, &seed) };
		crowd_free(&other);
		break;
	default:
		e->what = "loss";
		e->lost[0] = node;
		e->lost[1] = node % n + 1;
		e->whatif.n_orders = 0;
		e->whatif.n_lost = n > 3 && crowd_random(&seed, 3) == 0 ? 2 : 1;
	}
}

/* ---- watching ---- */

struct watcher {
	uint64_t seed;
	const struct model *m;		/* from which it began */
	const struct blow *blow;
	struct buf policy;		/* by which @before was looked at */
	wrongs before, now;
	wrongs first, last;		/* who should be together included */
	size_t moments;
};

/* With all that it takes to look at it by `domus plan --from`. */
static void fail_at(const struct watcher *w, const char *wrong)
{
	_cleanup_(buf_free) struct buf outline = { 0 };

	if (!wrong)
		return;
	outline_out(w->m, &outline);
	printf("%s\n%s\n", buf_cstr(&outline), w->blow->order.policy ? w->blow->order.policy : "");
	fail_msg("seed %llu, %s %s%s: %s", (unsigned long long)w->seed, w->blow->what, w->blow->order.name,
		 model_node_name(w->m, w->blow->lost[0] ? w->blow->lost[0] : w->blow->order.node), wrong);
}

static void copy(wrongs *to, const wrongs *from)
{
	const struct wrong *wrong;

	vec_clear(to);
	vec_each(wrong, from)
		vec_push(to, *wrong);
}

/* Whatever was wrong by new rules is nobody's fault. */
static void look(void *ctx, const struct model *m)
{
	static const struct rules none = { 0 };
	struct watcher *w = ctx;
	const char *policy = m->policies.n ? m->policies.v[m->policies.n - 1].text : "";

	verify_all(m, m->rules ? m->rules : &none, false, &w->now);
	verify_all(m, m->rules ? m->rules : &none, true, &w->last);
	if (!w->moments || strcmp(buf_cstr(&w->policy), policy) != 0) {
		buf_clear(&w->policy);
		buf_str(&w->policy, policy);
		copy(&w->first, &w->last);
	} else {
		fail_at(w, verify_worse(&w->before, &w->now));
	}
	copy(&w->before, &w->now);
	w->moments++;
}

static void print_steps(const struct foretold *f, struct buf *out)
{
	const struct foretold_step *s;
	const struct foretold_guest *g;

	vec_each(s, &f->steps)
		buf_printf(out, "%lld-%lld %s %s %u>%u %s\n", (long long)s->begins_us, (long long)s->ends_us, command_kind_text(s->kind), s->subject,
			   s->from, s->to, s->why);
	vec_each(g, &f->guests)
		buf_printf(out, "%s %u>%u %s %lld %s\n", g->name, g->before, g->after, guest_state_text(g->state), (long long)g->down_us,
			   g->left || g->stays ? g->why : "");
}

static bool tell(const struct model *m, const struct blow *e, struct watcher *w, struct foretold *ret)
{
	const struct play_from from = { .m = m, .conf = &ha_conf_default, .now_us = m->time_us, .watch = w ? look : NULL, .ctx = w };
	struct err err;

	return play(&from, &e->whatif, ret, &err) == 0;
}

/* Nothing but the wish for a better place is behind it. */
static bool is_free(const struct foretold_step *s)
{
	return strstr(s->why, "loads differ") || strstr(s->why, "better off");
}

/* No guest comes back by itself to a node that it has left while nothing else has happened, nor is sent to and fro for others. */
static const char *goes_in_circles(const struct foretold *f)
{
	for (size_t i = 0; i < f->steps.n; i++) {
		const struct foretold_step *first = &f->steps.v[i];
		size_t returns = 0;
		bool free = is_free(first);

		for (size_t k = i + 1; first->kind == CMD_MOVE_BEGIN && k < f->steps.n; k++) {
			const struct foretold_step *s = &f->steps.v[k];

			free = free && is_free(s);
			if (s->kind == CMD_MOVE_BEGIN && !strcmp(s->subject, first->subject) && s->to == first->from &&
			    s->begins_us - first->ends_us < PLAN_REST_US)
				returns += free ? 2 : 1;
		}
		if (returns > 1)
			return first->subject;
	}
	return NULL;
}

static void test_futures(void **state)
{
	size_t told = 0, moments = 0, steps = 0;
	struct range range = seeds();

	(void)state;
	for (uint64_t seed = range.first; seed <= range.last; seed++) {
		_cleanup_(model_freep) struct model *m = cluster(seed);
		struct blow e;
		struct watcher w = { .seed = seed, .m = m, .blow = &e };
		struct foretold f;

		draw(&e, m, seed);
		look(&w, m);
		if (tell(m, &e, &w, &f)) {
			told++;
			steps += f.steps.n;
			if (range.first == range.last || !f.at_rest || goes_in_circles(&f)) {
				_cleanup_(buf_free) struct buf out = { 0 };

				print_steps(&f, &out);
				printf("%s\n", buf_cstr(&out));
				fail_at(&w, f.at_rest ? goes_in_circles(&f) : "it does not come to rest");
			}
			fail_at(&w, verify_worse(&w.first, &w.last));
			fail_at(&w, f.refused ? "policy orders what cannot be done" : NULL);
			foretold_free(&f);
		}
		vec_free(&w.first);
		vec_free(&w.last);
		moments += w.moments;
		vec_free(&w.before);
		vec_free(&w.now);
		buf_free(&w.policy);
		command_free(&e.order);
	}
	printf("%zu futures, %zu steps, %zu moments\n", told, steps, moments);
	assert_true(getenv("DOMUS_FUTURES") || (told > SEEDS / 2 && steps > SEEDS));
}

/* ---- the same twice, and from an outline ---- */

static void test_same(void **state)
{
	struct range range = seeds();

	(void)state;
	for (uint64_t seed = range.first; seed <= range.last; seed += 5) {
		_cleanup_(model_freep) struct model *m = cluster(seed), *copy = copy_by_outline(m);
		const struct model *from[] = { m, m, copy };
		struct buf told[3] = { 0 };
		struct blow e;

		draw(&e, m, seed);
		for (size_t i = 0; i < 3; i++) {
			struct foretold f;

			if (tell(from[i], &e, NULL, &f)) {
				print_steps(&f, &told[i]);
				foretold_free(&f);
			}
		}
		assert_string_equal(buf_cstr(&told[0]), buf_cstr(&told[1]));
		assert_string_equal(buf_cstr(&told[0]), buf_cstr(&told[2]));
		for (size_t i = 0; i < 3; i++)
			buf_free(&told[i]);
		command_free(&e.order);
	}
}

/* ---- losses ---- */

/* Whether all guests of @node find a place while everybody else stays. -1: too many to try, or others wait too. */
static int only_victims(struct crowd *c, uint32_t node)
{
	struct guest *victims[6], *g;
	struct map_iter it = { 0 };
	size_t n = 0;
	int possible;

	while ((g = map_next(c->m->guests, &it))) {
		if (!g->owner.node || n == ARRAY_SIZE(victims))
			return -1;
		if (g->owner.node == node)
			victims[n++] = g;
	}
	for (size_t i = 0; i < n; i++)
		crowd_seat(c->m, victims[i], 0);
	possible = verify_possible(c, victims, n, 1u << node);
	for (size_t i = 0; i < n; i++)
		crowd_seat(c->m, victims[i], node);
	return possible;
}

/* If the guests of a lost node find room while everybody else stays, everybody else does. */
static void test_victims_only(void **state)
{
	struct range range = seeds();
	size_t possible = 0;

	(void)state;
	for (uint64_t seed = range.first; seed <= range.last; seed++) {
		struct crowd c = crowd_small(3 + seed % 3, 9, seed % 5, 100, seed);
		struct blow e = { .what = "loss", .lost = { 1 + seed % 3 } };
		struct model *m;
		struct foretold f;

		e.whatif = (struct whatif){ .lost = e.lost, .n_lost = 1 };
		if (only_victims(&c, e.lost[0]) == 1) {
			m = with_ledger(&c, NULL);
			possible++;
			assert_true(tell(m, &e, NULL, &f));
			for (size_t i = 0; i < f.steps.n; i++)
				if (f.steps.v[i].kind == CMD_MOVE_BEGIN)
					fail_at(&(struct watcher){ .seed = seed, .m = m, .blow = &e }, f.steps.v[i].subject);
			foretold_free(&f);
			model_free(m);
		}
		crowd_free(&c);
	}
	printf("%zu losses that need nobody else\n", possible);
	assert_true(getenv("DOMUS_FUTURES") || possible > SEEDS / 10);
}

int main(void)
{
	const struct CMUnitTest tests[] = { cmocka_unit_test(test_futures), cmocka_unit_test(test_same), cmocka_unit_test(test_victims_only) };

	return cmocka_run_group_tests(tests, NULL, NULL);
}
