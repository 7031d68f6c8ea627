/* SPDX-License-Identifier: Apache-2.0
 * Which steps the self-test takes with each pool, node and repository. */
#include "round.h"

/* Whether @key is new; it is not afterwards. */
static bool is_untried(struct selftest *t, const char *key)
{
	return !json_object_get(t->tried, key) && json_object_set(t->tried, key, json_true()) == 0;
}

static bool is_new_pair(struct selftest *t, const json_t *repository, const json_t *node)
{
	return is_untried(t, SAY(cli_str(repository, "name"), " ", cli_str(node, "name")));
}

/* False: the node cannot run the probe, or not write, so all other steps would fail there too. */
static bool try_node(struct round *r, const json_t *node)
{
	if (!round_step(r, STEP_START, node) || !round_step(r, STEP_WRITE, node))
		return false;
	for (enum step_kind kind = STEP_ZERO; kind <= STEP_TRIM; kind++)
		if (node_is_xen(node))
			round_skip(r, kind, node, "the test guest has no driver for it under Xen");
		else
			round_step(r, kind, node);
	return true;
}

static bool differ(const json_t *a, const json_t *b, const char *offer)
{
	return strcmp(node_offer(a, offer), node_offer(b, offer)) != 0;
}

/* In a ring, from the last node on, where the probe is. */
static void try_migrations(struct round *r, const json_t *nodes)
{
	size_t n = json_array_size(nodes);

	if (n == 1)
		round_skip(r, STEP_MIGRATE, json_array_get(nodes, 0),
			   "no other node can run it with this disk");
	for (size_t i = 0; n > 1 && i < n; i++) {
		const json_t *from = json_array_get(nodes, (i + n - 1) % n);

		r->other_node = json_array_get(nodes, i);
		if (differ(from, r->other_node, "accel:") || differ(from, r->other_node, "vendor:"))
			round_skip(r, STEP_MIGRATE, from, "another accelerator or CPU vendor");
		else
			round_step(r, STEP_MIGRATE, from);
	}
}

static void try_copies(struct round *r, const json_t *node)
{
	if (pool_is_replicated(r->pool)) {
		round_skip(r, STEP_SNAPSHOT, node, "a replicated volume has none");
		round_skip(r, STEP_CLONE, node, "a replicated volume has none in its pool");
		return;
	}
	if (round_step(r, STEP_SNAPSHOT, node))
		round_step(r, STEP_REVERT, node);
	round_step(r, STEP_CLONE, node);
}

/* Each node writes to each repository once. The restored guest also starts on the first node. */
static void try_repository(struct round *r, const json_t *nodes, const json_t *home)
{
	const json_t *node, *first = json_array_get(nodes, 0);
	size_t i;

	is_new_pair(r->probe.test, r->repository, home);
	if (round_step(r, STEP_BACK_UP, home) && round_step(r, STEP_BACK_UP_CHANGES, home) &&
	    round_step(r, STEP_RESTORE, home) &&
	    (first == home || round_step(r, STEP_START_RESTORED, first)))
		round_step(r, STEP_DELETE_BACKUP, first);
	json_array_foreach(nodes, i, node)
		if (is_new_pair(r->probe.test, r->repository, node))
			round_step(r, STEP_BACK_UP, node);
}

/* Those that a node has not tried yet, and at least one in each round. */
static void try_repositories(struct round *r, const json_t *nodes, const json_t *home)
{
	struct selftest *t = r->probe.test;
	size_t n = json_array_size(t->repositories);

	if (!n)
		round_skip(r, STEP_BACK_UP, home, "there is no repository");
	for (size_t i = 0; i < n; i++) {
		r->repository = json_array_get(t->repositories, i);
		if (is_new_pair(t, r->repository, home) || i == t->rounds % n)
			try_repository(r, nodes, home);
	}
}

/*
 * A restore has the node that is asked copy the disk, and the first one that reaches the pool rename
 * it (volume_worker). Only a guest on a third node shows whether a node notices that in time.
 */
static const json_t *home_among(const struct selftest *t, const json_t *nodes)
{
	size_t last = json_array_size(nodes) - 1;
	bool is_asked = !strcmp(cli_str(json_array_get(nodes, last), "name"), t->own_node.text);

	return json_array_get(nodes, last > 1 && is_asked ? last - 1 : last);
}

static void run_round(struct selftest *t, const json_t *pool, const char *format,
		      const json_t *candidates)
{
	struct round r = { .pool = pool, .probe = { t, pool, format } };
	json_auto_t *nodes = json_array();
	const json_t *home;
	json_t *node;
	size_t i;

	json_array_foreach(candidates, i, node)
		if (try_node(&r, node))
			json_array_append(nodes, node);
	if (!json_array_size(nodes))
		return;
	home = home_among(t, nodes);
	try_migrations(&r, nodes);
	try_copies(&r, home);
	try_repositories(&r, nodes, home);
	home = r.probe.node ?: home;
	r.other_pool = pool_for(t, home, pool);
	if (r.other_pool)
		round_step(&r, STEP_MOVE, home);
	else
		round_skip(&r, STEP_MOVE, home, "the node has no other pool");
	round_step(&r, STEP_DELETE, home);
	t->rounds++;
}

static bool are_peers(const json_t *pool, const json_t *a, const json_t *b)
{
	return pool_domain_of(pool, a) == pool_domain_of(pool, b) &&
	       node_is_xen(a) == node_is_xen(b);
}

/* A new array of the nodes that can run one guest of @pool in turn with @node. */
static json_t *peers_of(const struct selftest *t, const json_t *pool, const json_t *node)
{
	json_t *peers = json_array(), *other;
	size_t i;

	json_array_foreach(t->nodes, i, other)
		if (are_peers(pool, node, other))
			json_array_append(peers, other);
	return peers;
}

static void try_pool(struct selftest *t, const json_t *pool)
{
	const struct line subject = LINE("pool ", cli_str(pool, "name"));
	const json_t *node;
	size_t i;

	if (!pool_is_testable(pool)) {
		step_skip(t, (struct step){ subject.text, "start", NULL },
			  "only its server can create a volume");
		return;
	}
	json_array_foreach(t->nodes, i, node) {
		json_auto_t *peers = peers_of(t, pool, node);
		bool reaches = pool_domain_of(pool, node) >= 0;

		if (!reaches && !pool_is_replicated(pool))
			step_skip(t, (struct step){ subject.text, "start", cli_str(node, "name") },
				  "the node does not have this pool");
		if (!reaches || json_array_get(peers, 0) != node)
			continue;
		run_round(t, pool, "raw", peers);
		if (!node_is_xen(node) && !pool_is_replicated(pool))
			run_round(t, pool, "qcow2", peers);
	}
}

static void drop_read_only(struct selftest *t)
{
	for (size_t i = json_array_size(t->repositories); i-- > 0;) {
		const json_t *repository = json_array_get(t->repositories, i);

		if (!cli_bool(repository, "read_only"))
			continue;
		step_skip(t,
			  (struct step){ SAY("repository ", cli_str(repository, "name")), "back up",
					 NULL },
			  "it is read-only");
		json_array_remove(t->repositories, i);
	}
}

void selftest_storage(struct selftest *t)
{
	const json_t *pool;
	size_t i;

	t->tried = json_object();
	drop_read_only(t);
	json_array_foreach(t->pools, i, pool)
		try_pool(t, pool);
	json_decref(t->tried);
}
