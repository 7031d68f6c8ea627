/* SPDX-License-Identifier: Apache-2.0
 * The steps of an import, in their order. */
#include "import_priv.h"

#include "policy/lang/lang.h"

#define CIB_MAX_MIB  16
#define POLICY_BYTES (24 * 1024) /* see LIMITS in domus-rules(5) */

static void import_free(struct import *im)
{
	for (size_t i = 0; i < im->guests.n; i++) {
		json_decref(im->guests.v[i].spec);
		buf_free(&im->guests.v[i].allowed);
	}
	for (size_t i = 0; i < im->nodes.n; i++)
		vec_free(&im->nodes.v[i].facts);
	for (size_t i = 0; i < im->texts.n; i++)
		free(im->texts.v[i]);
	vec_free(&im->guests);
	vec_free(&im->nodes);
	vec_free(&im->texts);
	buf_free(&im->rules);
	map_free(im->ids);
	map_free(im->disks);
	map_free(im->outlets);
	json_decref(im->commands);
	json_decref(im->differences);
	json_decref(im->said);
}

static void add_properties(struct import *im)
{
	xmlNode *strategy = cib_property(im, "placement-strategy");
	xmlNode *limit = cib_property(im, "migration-limit");
	long long n = value_number(cib_value(limit));

	im->counts_utilization = value_in(cib_value(strategy), "utilization balanced minimal");
	if (strategy)
		report_difference(im, strategy,
				  "Domus always spreads guests by load and counts memory; "
				  "CPUs count only with an overcommit rule");
	if (n > 0)
		report_rule(im, limit, "migrate at most %lld per node", n);
	if (limit)
		report_difference(im, limit,
				  "Domus begins only two migrations at once by itself, unless a "
				  "migrate rule says how many at once");
}

static void add_constraints(struct import *im)
{
	for (XML_EACH(c, xml_child(im->conf, "constraints"), NULL)) {
		size_t said = im->rules.len + json_array_size(im->differences);

		if (xml_child(c, "lifetime"))
			report_difference(im, cib_take(c),
					  "no rule: rules of Domus have no lifetime");
		else if (xml_is(c, "rsc_location"))
			location_import(im, c);
		else if (xml_is(c, "rsc_colocation") || xml_is(c, "rsc_order"))
			relation_import(im, c);
		else
			continue;
		if (said == im->rules.len + json_array_size(im->differences))
			report_difference(im, c, "no rule: the constraint binds no guests");
	}
	location_finish(im);
}

static void add_commands(struct import *im)
{
	xmlNode *stop = cib_property(im, "stop-all-resources");

	for (size_t i = 0; i < im->guests.n; i++)
		report_command(im, "guest define %s.json", im->guests.v[i].name);
	if (im->rules.len)
		report_command(im, "policy apply rules");
	if (im->rules.len > POLICY_BYTES)
		report_difference(im, im->conf,
				  "the rules exceed the 24 KiB that a cluster takes: drop the "
				  "comments, and join rules by patterns");
	/* A guest may have to wait for one that a later line starts. */
	for (size_t i = 0; i < im->guests.n; i++)
		if (im->guests.v[i].starts && !value_bool(cib_value(stop), false))
			report_command(im, "guest start %s --no-wait", im->guests.v[i].name);
}

static void list_status(struct import *im, xmlNode *status)
{
	for (XML_EACH(node, status, "node_state"))
		if (xml_child(node, "transient_attributes"))
			report_difference(im, status,
					  "the attributes that %s has until its reboot are left "
					  "out, a standby too",
					  xml_attr(node, "uname"));
}

static int finish(struct import *im, json_t **ret, struct err *ret_err)
{
	_cleanup_(problems_free) struct problems problems = { 0 };
	_cleanup_(rules_freep) struct rules *rules = NULL;
	json_t *guests;

	if (!cib_spend(im, 0))
		return err_set(ret_err, -E2BIG, "the CIB leads to too many guests or rules");
	if (rules_parse(buf_cstr(&im->rules), im->rules.len, &problems, &rules) < 0)
		return err_set(ret_err, -E2BIG, "the rules: %s", problems_error(&problems)->text);
	guests = json_array();
	for (size_t i = 0; i < im->guests.n; i++)
		json_array_append(guests, im->guests.v[i].spec);
	*ret = json_pack("{s:o, s:s, s:O, s:O}", "guests", guests, "rules", buf_cstr(&im->rules),
			 "commands", im->commands, "differences", im->differences);
	return 0;
}

static int translate(xmlNode *root, json_t **ret, struct err *ret_err)
{
	_cleanup_(import_free) struct import im = {
		.conf = xml_is(root, "cib") ? xml_child(root, "configuration") : root,
		.ids = map_new(NULL),
		.outlets = map_new(free),
		.disks = map_new(NULL),
		.commands = json_array(),
		.differences = json_array(),
		.said = json_object(),
	};

	if (!xml_is(im.conf, "configuration"))
		return err_set(ret_err, -EINVAL, "the file is no CIB: cibadmin --query prints one");
	if (cib_prepare(&im, ret_err) < 0)
		return -EINVAL;
	add_properties(&im);
	nodes_import(&im);
	resources_import(&im, xml_child(im.conf, "resources"));
	fences_finish(&im);
	add_constraints(&im);
	add_commands(&im);
	rest_list(&im, im.conf);
	list_status(&im, xml_child(root, "status"));
	return finish(&im, ret, ret_err);
}

int import_pacemaker(const char *path, json_t **ret, struct err *ret_err)
{
	_cleanup_(buf_free) struct buf text = { 0 };
	xmlDoc *doc = NULL;
	int rc = xml_read_file(path, CIB_MAX_MIB, &text, ret_err);

	if (rc == 0)
		rc = text.len ? xml_parse(&text, &doc, ret_err)
			      : err_set(ret_err, -EINVAL, "the file is empty");
	if (rc == 0)
		rc = translate(xmlDocGetRootElement(doc), ret, ret_err);
	if (rc < 0)
		err_prefix(ret_err, path);
	xmlFreeDoc(doc);
	return rc;
}
