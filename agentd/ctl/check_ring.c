/* SPDX-License-Identifier: Apache-2.0
 * Settings of corosync with which a cluster cannot work as it should. No cluster begins with them and no node joins
 * with them; in a cluster that runs `domus check` names them. */
#include "check_priv.h"

#include "base/mem.h"
#include "policy/text.h"

#include <inttypes.h>
#include <string.h>

static const struct advice unfit_name = {
	SEVERITY_WARNING,
	"rules cannot name such a node, and scripts that split lines into words miss it",
	"write a line like \"name: n1\" into its section node in corosync.conf on all nodes, then "
	"restart "
	"corosync and domus-agentd there"
};
static const struct advice no_provider = {
	SEVERITY_ERROR, "without one no node ever becomes quorate, and no request is accepted",
	"write \"provider: corosync_votequorum\" in the section quorum of corosync.conf on all "
	"nodes, "
	"then restart corosync"
};
static const struct advice open_ring = { SEVERITY_ERROR,
					 "any host that can send packets into its network can "
					 "control all agents, and read what is in the ledger",
					 "write \"secauth: on\" there, bring the key of "
					 "corosync-keygen to all nodes, and restart corosync" };
static const struct advice leftover = {
	SEVERITY_ERROR,
	"the ledger counts its own votes, so nothing runs twice; but other programs believe "
	"corosync, "
	"and after a stop of all nodes the first two may wait for the third",
	"remove two_node from corosync.conf on all nodes, then run `corosync-cfgtool -R`"
};
static const struct advice refused = {
	SEVERITY_ERROR,
	"with it quorate does not mean a majority, so this agent takes it for not quorate",
	"remove it from corosync.conf on all nodes, and restart corosync"
};
static const struct advice still_in_force = {
	SEVERITY_ERROR,
	"corosync reads it only when it starts, and with it quorate does not mean a majority",
	"restart corosync on one node after the other"
};
static const struct advice unsafe = {
	SEVERITY_WARNING,
	"the ledger counts its own votes, so nothing runs twice; but what corosync-quorumtool "
	"says means nothing, and other programs may believe it",
	"set up a third node or an arbiter, then remove the option from corosync.conf"
};

/* A cluster without a list has one node at least. */
static size_t nodes_of(const struct corosync_settings *c)
{
	return c->nodes ? c->nodes : 1;
}

static bool is_taken(const struct corosync_settings *c, size_t i)
{
	for (size_t k = 0; k < c->nodes; k++)
		if (k != i && strcmp(c->named[k].name, c->named[i].name) == 0)
			return true;
	return false;
}

static void check_name(const struct corosync_settings *c, size_t i, findings *ret)
{
	const struct corosync_named *n = &c->named[i];
	const char *fault = NULL;

	if (!name_is_fine(n->name))
		fault = "is no name";
	else if (strlen(n->name) >= MODEL_NAME_MAX)
		fault = "has more than 63 letters";
	else if (is_taken(c, i))
		fault = "another node has too";
	if (fault)
		finding_add(ret, &unfit_name, "corosync",
			    "node %" PRIu32 " is called %.40s, which %s", n->node, n->name, fault);
}

static void check_provider(const struct corosync_settings *c, findings *ret)
{
	if (!c->votequorum)
		finding_add(ret, &no_provider, "corosync", "it has no provider of quorum");
}

static void check_secauth(const struct corosync_settings *c, findings *ret)
{
	if (c->secauth_ignored)
		finding_add(ret, &open_ring, "corosync",
			    "secauth in its section totem is neither on nor off: corosync encrypts "
			    "nothing");
}

static bool has_leftover(const struct corosync_settings *c)
{
	return nodes_of(c) > 2 && (c->option[QUORUM_TWO_NODE] || c->in_force[QUORUM_TWO_NODE]);
}

static void check_two_node(const struct corosync_settings *c, findings *ret)
{
	if (has_leftover(c))
		finding_add(ret, &leftover, "corosync",
			    "quorum.two_node is set with %zu nodes: one that is cut off calls "
			    "itself quorate%s",
			    nodes_of(c),
			    c->in_force[QUORUM_WAIT_FOR_ALL] ? ", and it means wait_for_all" : "");
}

static void check_option(const struct corosync_settings *c, enum quorum_option i, findings *ret)
{
	const struct quorum_rule *rule = &quorum_rules[i];
	size_t nodes = nodes_of(c);
	bool counts = rule->refused_from && nodes >= rule->refused_from;

	if (c->option[i] && counts)
		finding_add(ret, &refused, "corosync", "%s", rule->text);
	else if (c->option[i] && rule->warned_from && nodes >= rule->warned_from &&
		 nodes <= rule->warned_to && !has_leftover(c))
		finding_add(ret, &unsafe, "corosync", "%s", rule->text);
	else if (c->in_force[i] && counts && !has_leftover(c))
		finding_add(ret, &still_in_force, "corosync",
			    "%s is in force still, though corosync.conf does not name it",
			    rule->key);
}

/* What corosync calls this node, if that is not @self; else NULL. */
static const char *other_name(const struct corosync_settings *c, const char *self)
{
	for (size_t i = 0; *self && i < c->nodes; i++)
		if (c->named[i].node == c->self && strcmp(c->named[i].name, self) != 0)
			return c->named[i].name;
	return NULL;
}

static void check_renamed(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_NOTE, "commands and rules know a node by the name that it joined with",
		"for the new name: drain the node, `domus cluster leave`, restart domus-agentd, "
		"`domus cluster join`"
	};
	const char *name = other_name(&f->corosync, f->status->node_name);

	if (name)
		finding_add(ret, &advice, "this node", "corosync calls it %.64s, Domus %s", name,
			    f->status->node_name);
}

void check_ring(const struct check_facts *f, findings *ret)
{
	const struct corosync_settings *c = &f->corosync;
	size_t before = ret->n;

	if (!c->known)
		return;
	for (size_t i = 0; i < c->nodes; i++)
		check_name(c, i, ret);
	if (ret->n == before)
		check_renamed(f, ret);
	check_provider(c, ret);
	check_secauth(c, ret);
	check_two_node(c, ret);
	for (int i = 0; i < QUORUM_OPTION_MAX; i++)
		check_option(c, (enum quorum_option)i, ret);
}

/* A node that joins is judged by its own name: the others are in the cluster with theirs. */
static void check_names(const struct corosync_settings *c, bool joins, findings *ret)
{
	for (size_t i = 0; i < c->nodes; i++)
		if (!joins || c->named[i].node == c->self)
			check_name(c, i, ret);
}

int check_beginning(const struct corosync_settings *c, bool joins, const char *self,
		    struct err *ret_err)
{
	findings found = { 0 };
	int rc = 0;

	if (!c->known)
		return 0;
	check_names(c, joins, &found);
	if (!found.n && *self && !name_is_fine(self)) /* "": it has not reached corosync yet */
		rc = err_set(ret_err, -EINVAL,
			     "this node's agent has begun as \"%s\", which is no name: restart "
			     "domus-agentd",
			     self);
	else if (!found.n && other_name(c, self))
		rc = err_set(ret_err, -EINVAL,
			     "this node's agent has begun as %s, but corosync calls the node %s "
			     "now: restart domus-agentd",
			     self, other_name(c, self));
	check_provider(c, &found);
	check_secauth(c, &found);
	check_two_node(c, &found);
	for (int i = 0; i < QUORUM_OPTION_MAX; i++)
		if (c->option[i] && quorum_rules[i].refused_from)
			check_option(c, (enum quorum_option)i, &found);
	if (rc == 0 && found.n)
		rc = err_set(ret_err, -EINVAL, "%s: %s", found.v[0].what, found.v[0].remedy);
	vec_free(&found);
	return rc;
}
