/* SPDX-License-Identifier: Apache-2.0
 * What a self-test finds to test: nodes, pools, networks and repositories. */
#include "selftest.h"

#include "cli/follow.h"

#define SETUP_BRIDGE "br0"
#define OFFERS_S     30 /* a node that stays silent for longer is tested without them */

bool names_have(const json_t *names, const char *name)
{
	const json_t *one;
	size_t i;

	json_array_foreach(names, i, one)
		if (!strcmp(json_string_value(one) ?: "", name))
			return true;
	return false;
}

bool node_is_xen(const json_t *node)
{
	return !strcmp(cli_str(node, "hypervisor"), "xen");
}

const char *node_offer(const json_t *node, const char *prefix)
{
	const json_t *offer;
	size_t i;

	json_array_foreach(json_object_get(node, "offers"), i, offer) {
		const char *word = json_string_value(offer) ?: "";

		if (!strncmp(word, prefix, strlen(prefix)))
			return word + strlen(prefix);
	}
	return "";
}

static bool has_backend(const json_t *pool, const char *backend)
{
	return !strcmp(cli_str(pool, "backend"), backend);
}

bool pool_is_testable(const json_t *pool)
{
	return !has_backend(pool, "nbd") && !has_backend(pool, "iscsi");
}

bool pool_is_replicated(const json_t *pool)
{
	return has_backend(pool, "drbd");
}

/* The path is GROUP:NODE,NODE. */
static bool is_holder(const json_t *pool, const char *node)
{
	const char *holders = strrchr(cli_str(pool, "path"), ':');

	return holders && strstr(SAY(",", holders + 1, ","), SAY(",", node, ","));
}

int pool_domain_of(const json_t *pool, const json_t *node)
{
	const json_t *domains = json_object_get(pool, "sites");
	const char *name = cli_str(node, "name");

	if (pool_is_replicated(pool))
		return is_holder(pool, name) ? 0 : -1;
	for (size_t i = 0; i < json_array_size(domains); i++)
		if (names_have(json_array_get(domains, i), name))
			return (int)i;
	/* A node that has not looked yet counts as reaching it, as for other guests. */
	return names_have(json_object_get(pool, "missing_on"), name) ? -1 : 0;
}

const json_t *pool_for(const struct selftest *t, const json_t *node, const json_t *after)
{
	size_t n = json_array_size(t->pools), first = 0;

	for (size_t i = 0; i < n; i++)
		if (json_array_get(t->pools, i) == after)
			first = i;
	for (size_t i = 0; i < n; i++) {
		const json_t *pool = json_array_get(t->pools, (first + i) % n);

		if (pool != after && pool_is_testable(pool) && pool_domain_of(pool, node) >= 0)
			return pool;
	}
	return NULL;
}

static int fetch(struct cli *cli, enum method method, json_t *params, json_t **ret_result)
{
	_cleanup_(reply_clear) struct reply r = { 0 };
	int ret = cli_call(cli, method, params, &r);

	if (ret == 0)
		*ret_result = json_incref(r.result);
	return ret;
}

static enum verdict offers_look(struct follow *f, const struct reply *r, struct buf *text)
{
	bool is_silent = !strcmp(cli_str(r->result, "state"), "online") &&
			 !json_array_size(json_object_get(r->result, "offers"));

	buf_printf(text, "waiting for %s to report its hypervisor", f->name);
	return is_silent && f->now_us - f->began_us < OFFERS_S * US_PER_S ? FOLLOW_ON : FOLLOW_DONE;
}

/* A node that has just joined has not reported its accelerator and its bridges yet. */
static int await_offers(struct cli *cli)
{
	json_auto_t *all = NULL;
	int ret = fetch(cli, METHOD_NODE_LIST, NULL, &all);

	for (size_t i = 0; ret == 0 && i < json_array_size(all); i++) {
		const json_t *node = json_array_get(all, i);
		_cleanup_(reply_clear) struct reply r = { 0 };
		struct follow f = { .cli = cli,
				    .method = METHOD_NODE_SHOW,
				    .key = "node",
				    .name = cli_str(node, "name"),
				    .timeout_s = 2 * OFFERS_S,
				    .wait_ms = 1000,
				    .look = offers_look };

		if (!cli_bool(node, "arbiter"))
			ret = follow(&f, &r);
	}
	return ret;
}

static int take_nodes(struct selftest *t)
{
	json_auto_t *all = NULL, *ledger = NULL;
	int ret = fetch(t->cli, METHOD_NODE_LIST, NULL, &all)
			  ?: fetch(t->cli, METHOD_LEDGER_STATUS, NULL, &ledger);

	t->own_node = LINE(cli_str(ledger, "node"));
	t->nodes = json_array();
	t->absent = json_array();
	for (size_t i = 0; ret == 0 && i < json_array_size(all); i++) {
		const json_t *listed = json_array_get(all, i);
		json_auto_t *node = NULL;

		if (cli_bool(listed, "arbiter"))
			continue;
		ret = fetch(t->cli, METHOD_NODE_SHOW,
			    json_pack("{s:s}", "node", cli_str(listed, "name")), &node);
		json_array_append(!strcmp(cli_str(node, "state"), "online") &&
						  pool_for(t, node, NULL)
					  ? t->nodes
					  : t->absent,
				  node);
	}
	return ret;
}

/* Other bridges without a network's name, such as virbr0, may be meant for one host alone. */
static void add_setup_bridge(struct selftest *t)
{
	json_auto_t *nodes = json_array();
	const json_t *one;
	size_t i;

	json_array_foreach(t->networks, i, one)
		if (!strcmp(cli_str(one, "bridge"), SETUP_BRIDGE) && !cli_int(one, "vlan"))
			return;
	json_array_foreach(t->nodes, i, one)
		if (names_have(json_object_get(one, "offers"), "bridge:" SETUP_BRIDGE))
			json_array_append_new(nodes, json_string(cli_str(one, "name")));
	if (json_array_size(nodes) && !cli_member(t->networks, "name", SETUP_BRIDGE))
		json_array_insert_new(t->networks, 0,
				      json_pack("{s:s, s:s, s:O}", "name", SETUP_BRIDGE, "bridge",
						SETUP_BRIDGE, "nodes", nodes));
}

int survey_take(struct selftest *t)
{
	int ret = await_offers(t->cli) ?: fetch(t->cli, METHOD_POOL_LIST, NULL, &t->pools);

	ret = ret ?: fetch(t->cli, METHOD_REPOSITORY_LIST, NULL, &t->repositories);
	ret = ret ?: fetch(t->cli, METHOD_NETWORK_LIST, NULL, &t->networks) ?: take_nodes(t);
	if (ret == 0)
		add_setup_bridge(t);
	return ret;
}

void survey_tell_absent(struct selftest *t)
{
	const json_t *node;
	size_t i;

	json_array_foreach(t->absent, i, node) {
		const char *name = cli_str(node, "name"), *state = cli_str(node, "state");
		const struct step step = { "cluster", "start", name };
		bool is_online = !strcmp(state, "online");

		if (!is_online && cli_bool(node, "drain")) {
			step_skip(t, step, SAY("the node is drained (", state, ")"));
			continue;
		}
		step_begin(t, is_online ? "the mounts of its pools, in `domus pool list`"
					: SAY("`domus why ", name, "`"));
		step_end(t, step,
			 cli_error(&t->quiet, 1, "%s %s", name,
				   is_online ? "reaches no pool in which Domus can create a volume"
					     : SAY("was ", state, " before the test began")));
	}
}

void survey_clear(struct selftest *t)
{
	json_decref(t->nodes);
	json_decref(t->absent);
	json_decref(t->pools);
	json_decref(t->repositories);
	json_decref(t->networks);
}
