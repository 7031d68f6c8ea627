/* SPDX-License-Identifier: Apache-2.0
 * Finds things in a CIB: ids, references, and the nvpair that is in force. */
#include "import_priv.h"

#define STEPS_MAX 2000000 /* a step stands for about 64 bytes of memory */
#define DEPTH_MAX 40

bool cib_spend(struct import *im, size_t steps)
{
	im->steps += steps;
	return im->steps <= STEPS_MAX;
}

static void index_ids(struct import *im, xmlNode *parent)
{
	for (XML_EACH(e, parent, NULL)) {
		const char *id = xml_attr(e, "id");
		bool names_another =
			value_in((const char *)e->name,
				 "resource_ref obj_ref node role acl_target acl_group");

		if (*xml_attr(e, "id-ref"))
			continue;
		if (*id && !names_another && !map_get(im->ids, id))
			map_put(im->ids, id, e);
		index_ids(im, e);
	}
}

static size_t cost_of(const xmlNode *e)
{
	size_t steps = 2 + (size_t)xmlStrlen(e->content) / 64;

	for (xmlAttr *a = xml_is(e, NULL) ? e->properties : NULL; a; a = a->next)
		steps += 2 + (a->children ? cost_of(a->children) : 0);
	for (xmlNode *part = e->children; part; part = part->next)
		steps += cost_of(part);
	return steps;
}

static xmlNode *replace_reference(xmlNode *reference, xmlNode *target)
{
	xmlNode *copy = xmlDocCopyNode(target, target->doc, 1);
	const char *name = xml_attr(reference, "name");

	if (!copy)
		abort();
	if (*name) /* an nvpair may borrow a value under a name of its own */
		xmlSetProp(copy, (const xmlChar *)"name", (const xmlChar *)name);
	xmlFreeNode(xmlReplaceNode(reference, copy));
	return copy;
}

static int expand(struct import *im, xmlNode *parent, unsigned depth, struct err *ret_err)
{
	for (XML_EACH(e, parent, NULL)) {
		const char *id = xml_attr(e, "id-ref");
		xmlNode *target = map_get(im->ids, id);

		if (*id && !xml_is(target, (const char *)e->name))
			return err_set(ret_err, -EINVAL, "id-ref %s names no %s", id, e->name);
		if (depth > DEPTH_MAX || (target && !cib_spend(im, cost_of(target))))
			return err_set(ret_err, -EINVAL,
				       "elements nest too deeply, or id-refs are too many or form "
				       "a circle");
		if (target)
			e = replace_reference(e, target);
		if (expand(im, e, depth + 1, ret_err) < 0)
			return -EINVAL;
	}
	return 0;
}

int cib_prepare(struct import *im, struct err *ret_err)
{
	index_ids(im, im->conf);
	return expand(im, im->conf, 0, ret_err);
}

xmlNode *cib_take(xmlNode *e)
{
	if (e)
		e->_private = e;
	return e;
}

bool cib_is_taken(const xmlNode *e)
{
	return e->_private;
}

xmlNode *cib_template(struct import *im, const xmlNode *primitive)
{
	xmlNode *e = map_get(im->ids, xml_attr(primitive, "template"));

	return xml_is(e, "template") ? e : NULL;
}

const char *cib_agent(struct import *im, const xmlNode *primitive, const char *what)
{
	const xmlNode *template = cib_template(im, primitive);

	return xml_attr(template ? template : primitive, what);
}

const char *cib_value(const xmlNode *pair)
{
	return xml_attr(pair, "value");
}

static int rank_of(const xmlNode *set)
{
	int score = 0;

	if (!strcmp(xml_attr(set, "id"), "cib-bootstrap-options"))
		return SCORE_INFINITY + 1;
	value_score(xml_attr(set, "score"), &score);
	return score;
}

/* The set with the highest score wins, then the first one. A set with a rule does not count. */
static void collect(xmlNode *owner, const char *kind, struct map *best)
{
	for (XML_EACH(set, owner, kind)) {
		if (xml_child(set, "rule"))
			continue;
		for (XML_EACH(pair, set, "nvpair")) {
			const char *name = xml_attr(pair, "name");
			const xmlNode *rival = map_get(best, name);

			if (!rival || rank_of(set) > rank_of(rival->parent))
				map_put(best, name, pair);
		}
	}
}

static struct map *in_force(struct import *im, xmlNode *owner, const char *set)
{
	struct map *best = map_new(NULL);

	collect(owner, set, best);
	collect(cib_template(im, owner), set, best);
	return best;
}

elements cib_pairs(struct import *im, xmlNode *owner, const char *set)
{
	struct map *best = in_force(im, owner, set);
	struct map_iter it = { 0 };
	elements all = { 0 };
	xmlNode *pair;

	while ((pair = map_next(best, &it)))
		vec_push(&all, pair);
	map_free(best);
	return all;
}

xmlNode *cib_pair(struct import *im, xmlNode *owner, const char *set, const char *name)
{
	struct map *best = in_force(im, owner, set);
	xmlNode *pair = map_get(best, name);

	map_free(best);
	return cib_take(pair);
}

xmlNode *cib_meta(struct import *im, xmlNode *resource, const char *name)
{
	for (xmlNode *e = resource; e != im->conf; e = e->parent) {
		xmlNode *pair = cib_pair(im, e, "meta_attributes", name);

		if (pair)
			return pair;
	}
	return cib_pair(im, xml_child(im->conf, "rsc_defaults"), "meta_attributes", name);
}

xmlNode *cib_property(struct import *im, const char *name)
{
	return cib_pair(im, xml_child(im->conf, "crm_config"), "cluster_property_set", name);
}
