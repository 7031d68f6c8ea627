/* SPDX-License-Identifier: Apache-2.0
 * The self-test of networks: a guest on each node exchanges a frame with one on the first node. */
#include "selftest.h"

#include "base/mono.h"

/* A lost frame leaves no trace. A port with the spanning tree protocol is silent for 30 s. */
#define ECHO_S 45

static int ping(struct probe *p, const struct probe *peer)
{
	int64_t until_us = selftest_now_us() + ECHO_S * US_PER_S;
	const uint32_t token = p->test->orders; /* an echo counts however late it is */
	uint64_t answer = 0;
	int ret;

	do
		ret = probe_ask(p, PROBE_PING, token, &answer);
	while (ret == 0 && probe_code(answer) != PROBE_OK && selftest_now_us() < until_us);
	if (ret || probe_code(answer) == PROBE_OK)
		return ret;
	return cli_error(&p->test->quiet, 1, "a guest on %s has not answered for %d s",
			 cli_str(peer->node, "name"), ECHO_S);
}

static struct line hint_of(const json_t *network)
{
	if (cli_int(network, "vlan"))
		return LINE("that the switch carries VLAN ", NUM(cli_int(network, "vlan")),
			    ", tagged, on the ports of both nodes, and `bridge vlan` there");
	return LINE("that ", cli_str(network, "bridge"),
		    " has a port on both nodes, and that the switch allows several MAC addresses "
		    "on each");
}

static struct probe probe_for(struct selftest *t, const json_t *network, const json_t *node)
{
	return (struct probe){ .test = t,
			       .pool = pool_for(t, node, NULL),
			       .format = "raw",
			       .network = cli_str(network, "name") };
}

/* @peer runs. Two guests that answer would hide which one is reached, so this one is deleted. */
static void try_link(const json_t *network, const char *subject, const json_t *node,
		     const struct probe *peer)
{
	struct probe p = probe_for(peer->test, network, node);
	int ret;

	step_begin(p.test, hint_of(network).text);
	ret = probe_run_on(&p, node) ?: ping(&p, peer) ?: probe_delete(&p);
	step_end(p.test,
		 (struct step){ subject, SAY("reach ", cli_str(peer->node, "name")),
				cli_str(node, "name") },
		 ret);
	probe_abandon(&p);
}

static bool start_peer(struct probe *peer, const char *subject, const json_t *node)
{
	step_begin(peer->test, "`domus check` on that node, and `domus network list`");
	if (step_end(peer->test, (struct step){ subject, "start", cli_str(node, "name") },
		     probe_run_on(peer, node)))
		return true;
	probe_abandon(peer);
	return false;
}

static void try_network(struct selftest *t, const json_t *network)
{
	const struct line subject = LINE("network ", cli_str(network, "name"));
	struct probe peer = { 0 };
	const json_t *node;
	size_t i, links = 0;

	json_array_foreach(t->nodes, i, node) {
		const char *name = cli_str(node, "name");

		if (!names_have(json_object_get(network, "nodes"), name)) {
			step_skip(t, (struct step){ subject.text, "start", name },
				  "the node does not have this network");
		} else if (peer.node) {
			try_link(network, subject.text, node, &peer);
			links++;
		} else {
			peer = probe_for(t, network, node);
			start_peer(&peer, subject.text, node);
		}
	}
	if (!peer.node)
		return;
	if (!links)
		try_link(network, subject.text, peer.node, &peer);
	probe_abandon(&peer);
}

void selftest_networks(struct selftest *t)
{
	const json_t *network;
	size_t i;

	json_array_foreach(t->networks, i, network)
		try_network(t, network);
}
