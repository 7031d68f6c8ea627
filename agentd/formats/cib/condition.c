/* SPDX-License-Identifier: Apache-2.0
 * Pacemaker's rules about nodes become conditions: whole, or not at all. */
#include "import_priv.h"

#include "spec/spec.h"

static const char *refuse(struct import *im, const xmlNode *e, const char *why)
{
	const xmlNode *constraint = e;

	while (!xml_is(constraint, "rsc_location"))
		constraint = constraint->parent;
	report_difference(im, constraint, "no rule: %s (%s)", why, xml_attr(e, "id"));
	return NULL;
}

const char *condition_of_node(struct import *im, xmlNode *e, const char *name)
{
	const struct import_node *n = nodes_find(im, name);

	if (!spec_name_ok(name))
		return refuse(im, e, "Domus cannot use the node's name");
	return report_text(im, "in \"%s\"", n ? n->name : name);
}

static const char *literal(struct import *im, const struct fact *f)
{
	if (f->type == FACT_TEXT)
		return report_text(im, "\"%s\"", f->text);
	return report_text(im, "%s", fact_show(f).text);
}

/* Pacemaker ignores case and Domus does not, so the condition names each spelling in use. */
static const char *text_equals(struct import *im, const struct fact *wanted)
{
	_cleanup_(buf_free) struct buf all = { 0 };

	buf_printf(&all, "\"%s\" == %s", wanted->name, literal(im, wanted));
	for (size_t i = 0; i < im->nodes.n; i++) {
		const struct fact *f = fact_find(&im->nodes.v[i].facts, wanted->name);

		if (f && !fact_equal(f, wanted) &&
		    !strcasecmp(fact_show(f).text, fact_show(wanted).text))
			buf_printf(&all, " or \"%s\" == %s", f->name, literal(im, f));
	}
	return report_text(im, "(%s)", all.data);
}

static bool are_integers(const struct import *im, const struct fact *wanted)
{
	for (size_t i = 0; i < im->nodes.n; i++) {
		const struct fact *f = fact_find(&im->nodes.v[i].facts, wanted->name);

		if (f && f->type != FACT_INTEGER)
			return false;
	}
	return wanted->type == FACT_INTEGER;
}

static const char *comparison(struct import *im, xmlNode *e, const char *name, const char *op)
{
	static const char *const signs[][2] = {
		{ "eq ne", "==" }, { "lt", "<" }, { "lte", "<=" }, { "gt", ">" }, { "gte", ">=" },
	};
	const char *type = xml_attr(e, "type");
	struct fact f;
	struct err err;

	if (value_fact(name, cib_value(e), &f, &err) < 0)
		return refuse(im, e, err.text);
	if (value_in(op, "eq ne") && (!*type || value_in(type, "string")))
		return text_equals(im, &f);
	if (value_in(type, "string version") || !are_integers(im, &f))
		return refuse(im, e, "Domus compares only whole numbers by size");
	for (size_t i = 0; i < ARRAY_SIZE(signs); i++)
		if (value_in(op, signs[i][0]))
			return report_text(im, "\"%s\" %s %s", name, signs[i][1], literal(im, &f));
	return refuse(im, e, "the operation is unknown");
}

/* The caller negates the result for ne and not_defined. */
static const char *expression(struct import *im, xmlNode *e)
{
	const char *name = xml_attr(e, "attribute"), *op = xml_attr(e, "operation");

	if (value_in(xml_attr(e, "value-source"), "param meta"))
		return refuse(im, e, "Domus compares facts only with fixed values");
	if (!strcmp(name, "#uname") && value_in(op, "eq ne"))
		return condition_of_node(im, e, cib_value(e));
	if (!strcmp(name, "#uname") && value_in(op, "defined not_defined"))
		return "in *";
	/* A rule about pingd, which nothing sets in Domus, would forbid all nodes. */
	if (!nodes_have_fact(im, name))
		return refuse(im, e,
			      report_text(im,
					  "no node gets a fact %s; Pacemaker may set that "
					  "attribute while it runs",
					  name));
	if (value_in(op, "defined not_defined"))
		return report_text(im,
				   "(\"%1$s\" like \"*\" or \"%1$s\" >= 0 or \"%1$s\" < 0 or "
				   "\"%1$s\" == true or \"%1$s\" == false)",
				   name);
	return comparison(im, e, name, op);
}

const char *condition_of(struct import *im, xmlNode *rule)
{
	const char *joint = value_in(xml_attr(rule, "boolean-op"), "or") ? " or " : " and ";
	_cleanup_(buf_free) struct buf all = { 0 };

	for (XML_EACH(e, rule, NULL)) {
		/* Pacemaker's ne holds for a node without the attribute; Domus's != does not. */
		bool negated = value_in(xml_attr(e, "operation"), "ne not_defined");
		const char *part;

		if (!xml_is(e, "rule") && !xml_is(e, "expression"))
			return refuse(im, e, report_text(im, "Domus has no %s", e->name));
		part = xml_is(e, "rule") ? condition_of(im, e) : expression(im, e);
		if (!part)
			return NULL;
		buf_printf(&all, "%s%s%s", all.len ? joint : "", negated ? "not " : "", part);
	}
	return all.len ? report_text(im, "(%s)", all.data) : refuse(im, rule, "the rule is empty");
}
