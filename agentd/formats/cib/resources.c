/* SPDX-License-Identifier: Apache-2.0
 * Walks primitives, groups and clones, and finds the guests behind an id. */
#include "import_priv.h"

#define GUEST_STEPS 200 /* guests are searched one by one, so they must stay below 10,000 */

static void add_primitive(struct import *im, xmlNode *e)
{
	const char *class = cib_agent(im, e, "class"), *type = cib_agent(im, e, "type");

	if (!strcmp(class, "stonith"))
		fences_add(im, e);
	else if (!strcmp(cib_agent(im, e, "provider"), "domus") && !strcmp(type, "guest"))
		report_difference(im, cib_take(e),
				  "Domus has this guest already: take it over with domus guest "
				  "manage; its constraints are not translated");
	else if (strcmp(class, "ocf") || !value_in(type, "VirtualDomain Xen"))
		report_difference(im, cib_take(e),
				  "the resource (%s) is left out: Domus runs only guests",
				  *type ? type : "its template is missing");
	else if (cib_spend(im, GUEST_STEPS))
		guests_add(im, e);
}

static bool group_is(struct import *im, xmlNode *group, const char *what)
{
	return value_bool(cib_value(cib_meta(im, group, what)), true);
}

static void add_group(struct import *im, xmlNode *e)
{
	size_t first = im->guests.n;

	resources_import(im, e);
	if (first == im->guests.n)
		report_difference(im, e, "the group holds no guest");
	for (size_t i = first + 1; i < im->guests.n; i++) {
		struct unit before = { i - 1, 1 }, member = { i, 1 };

		if (group_is(im, e, "collocated"))
			relation_colocate(im, e, member, before, SCORE_INFINITY);
		if (group_is(im, e, "ordered"))
			relation_order(im, e, before, member);
	}
}

void resources_import(struct import *im, xmlNode *parent)
{
	for (XML_EACH(e, parent, NULL)) {
		if (xml_is(e, "primitive")) {
			add_primitive(im, e);
		} else if (xml_is(e, "group")) {
			add_group(im, e);
		} else if (xml_is(e, "clone") || xml_is(e, "master")) {
			report_difference(im, e,
					  "Domus has no clones: a guest in a clone is defined once "
					  "and runs once");
			resources_import(im, e);
		} else {
			continue;
		}
		rest_list_attributes(im, e, "class provider type template");
	}
}

/* Guests stand in the order of the file, so the guests within one element are neighbours. */
static struct unit unit_of(const struct import *im, const xmlNode *resource)
{
	struct unit u = { 0 };

	for (size_t i = 0; i < im->guests.n; i++)
		for (const xmlNode *e = im->guests.v[i].primitive; e != im->conf; e = e->parent)
			if (e == resource && !u.n++)
				u.first = i;
	return u;
}

static void resolve_resource(struct import *im, xmlNode *constraint, const char *id, units *out)
{
	xmlNode *e = map_get(im->ids, id);
	struct unit u = unit_of(im, e);
	size_t before = out->n;

	for (size_t i = 0; xml_is(e, "template") && i < im->guests.n; i++)
		if (cib_template(im, im->guests.v[i].primitive) == e && cib_spend(im, 1))
			vec_push(out, (struct unit){ i, 1 });
	if (out->n > before)
		return;
	if (!u.n)
		report_difference(im, constraint,
				  "\"%s\" is no guest: the rules leave it out, so check the guests "
				  "that depend on it",
				  id);
	if (u.n > 1 && !group_is(im, e, "collocated"))
		report_difference(
			im, constraint,
			"%s is not collocated: wishes and colocations bind only its first guest",
			id);
	vec_push(out, u);
}

void resources_resolve(struct import *im, xmlNode *constraint, const char *id, units *out)
{
	xmlNode *e = map_get(im->ids, id);

	if (!xml_is(e, "tag")) {
		resolve_resource(im, constraint, id, out);
		return;
	}
	for (XML_EACH(ref, cib_take(e), "obj_ref"))
		if (cib_spend(im, 1))
			resolve_resource(im, constraint, xml_attr(ref, "id"), out);
}

const char *resources_names(struct import *im, struct unit u)
{
	_cleanup_(buf_free) struct buf names = { 0 };

	for (size_t i = 0; i < u.n; i++)
		buf_printf(&names, " \"%s\"", im->guests.v[u.first + i].name);
	return report_text(im, "%s", buf_cstr(&names));
}
