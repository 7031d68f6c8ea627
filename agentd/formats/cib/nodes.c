/* SPDX-License-Identifier: Apache-2.0
 * Attributes and utilization of nodes become facts; standby becomes a drain. */
#include "import_priv.h"

#include "spec/spec.h"

struct import_node *nodes_find(struct import *im, const char *name)
{
	for (size_t i = 0; i < im->nodes.n; i++)
		if (!strcasecmp(im->nodes.v[i].name, name))
			return &im->nodes.v[i];
	return NULL;
}

bool nodes_have_fact(struct import *im, const char *name)
{
	for (size_t i = 0; i < im->nodes.n; i++)
		if (fact_find(&im->nodes.v[i].facts, name))
			return true;
	return false;
}

static const char *why_no_fact(const struct import_node *n, const xmlNode *pair)
{
	const char *name = xml_attr(pair, "name");

	if (xml_is(pair->parent, "utilization") &&
	    value_in(name, "cpu memory hv_memory host_memory"))
		return "Domus measures a node's memory and CPUs itself";
	if (value_in(name, "maintenance"))
		return "Domus has maintenance for the whole cluster only; see `domus disarm`";
	if (strcasestr(name, "pass") || strcasestr(name, "secret") || strcasestr(name, "token"))
		return "the value may be a secret";
	return fact_find(&n->facts, name) ? "an attribute of the node has that name" : NULL;
}

static void add_facts(struct import *im, struct import_node *n, xmlNode *e, const char *set)
{
	elements pairs = cib_pairs(im, e, set);

	for (size_t i = 0; i < pairs.n; i++) {
		xmlNode *pair = pairs.v[i];
		const char *name = xml_attr(pair, "name"), *why = why_no_fact(n, pair);
		struct fact fact;
		struct err err;

		if (cib_is_taken(pair))
			continue;
		cib_take(pair);
		if (why || value_fact(name, cib_value(pair), &fact, &err) < 0 ||
		    fact_set(&n->facts, &fact, &err) < 0)
			report_difference(im, pair, "%s of %s is left out: %s", name, n->name,
					  why ? why : err.text);
		else
			report_command(im, "node set %s %s=%s", n->name, name,
				       report_shell_word(im, fact_show(&fact).text));
	}
	vec_free(&pairs);
}

void nodes_import(struct import *im)
{
	for (XML_EACH(e, xml_child(im->conf, "nodes"), "node")) {
		struct import_node n = { .name = xml_attr(e, "uname") };

		if (!spec_name_ok(n.name) || value_in(xml_attr(e, "type"), "remote ping")) {
			report_difference(im, cib_take(e),
					  "the node is left out: it is no full member, or Domus "
					  "cannot use its name");
			continue;
		}
		rest_list_attributes(im, e, "uname type");
		if (value_bool(cib_value(cib_pair(im, e, "instance_attributes", "standby")), false))
			report_command(im, "node drain %s", n.name);
		add_facts(im, &n, e, "instance_attributes");
		add_facts(im, &n, e, "utilization");
		vec_push(&im->nodes, n);
	}
}
