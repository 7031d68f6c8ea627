/* SPDX-License-Identifier: Apache-2.0
 * A fence agent's metadata, read with libxml2. */
#include "metadata.h"

#include <libxml/parser.h>
#include <libxml/tree.h>
#include <stdlib.h>
#include <string.h>

#define XML_MAX (256 * 1024) /* the largest agent of Debian 12 writes 20 KiB */

static const char *const time_names[FENCE_TIMES] = {
	[FENCE_DELAY] = "delay",
	[FENCE_LOGIN] = "login_timeout",
	[FENCE_POWER_WAIT] = "power_wait",
	[FENCE_POWER] = "power_timeout",
};

static bool is(const xmlNode *node, const char *name)
{
	return node->type == XML_ELEMENT_NODE && !strcmp((const char *)node->name, name);
}

static bool attribute_is(const xmlNode *node, const char *name, const char *value)
{
	xmlChar *text = xmlGetProp(node, (const xmlChar *)name);
	bool same = text && !strcmp((const char *)text, value);

	xmlFree(text);
	return same;
}

/* Agents write "20", some "20s". */
static uint32_t seconds_in(const char *text)
{
	char *end;
	long value = strtol(text, &end, 10);

	return end == text || value < 0  ? 0
	       : value > FENCE_OFF_MAX_S ? FENCE_OFF_MAX_S
					 : (uint32_t)value;
}

static void take_action(const xmlNode *action, struct fence_metadata *ret)
{
	ret->has_status |= attribute_is(action, "name", "status");
	ret->cuts_storage |=
		attribute_is(action, "name", "on") && attribute_is(action, "automatic", "1");
}

static uint32_t default_of(const xmlNode *parameter)
{
	const xmlNode *child;
	uint32_t seconds = 0;

	for (child = parameter->children; child; child = child->next) {
		xmlChar *text =
			is(child, "content") ? xmlGetProp(child, (const xmlChar *)"default") : NULL;

		seconds = text ? seconds_in((const char *)text) : seconds;
		xmlFree(text);
	}
	return seconds;
}

static void take_parameter(const xmlNode *parameter, struct fence_metadata *ret)
{
	for (int i = 0; i < FENCE_TIMES; i++)
		if (attribute_is(parameter, "name", time_names[i]))
			ret->seconds[i] = default_of(parameter);
}

static void take_list(const xmlNode *list, const char *name,
		      void (*take)(const xmlNode *, struct fence_metadata *),
		      struct fence_metadata *ret)
{
	for (const xmlNode *child = list->children; child; child = child->next)
		if (is(child, name))
			take(child, ret);
}

int fence_metadata_in(const char *xml, size_t len, struct fence_metadata *ret, struct err *ret_err)
{
	const int options = XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING;
	xmlDoc *doc = len <= XML_MAX ? xmlReadMemory(xml, (int)len, NULL, NULL, options) : NULL;
	const xmlNode *root = doc ? xmlDocGetRootElement(doc) : NULL, *child;
	struct fence_metadata found = { 0 };
	int rc = 0;

	if (!root || !is(root, "resource-agent"))
		rc = err_set(ret_err, -EBADMSG,
			     "what the fence agent says of itself cannot be read");
	for (child = rc ? NULL : root->children; child; child = child->next) {
		if (is(child, "actions"))
			take_list(child, "action", take_action, &found);
		else if (is(child, "parameters"))
			take_list(child, "parameter", take_parameter, &found);
	}
	xmlFreeDoc(doc);
	if (rc == 0)
		*ret = found;
	return rc;
}

uint32_t fence_seconds(const struct fence_metadata *m, enum fence_time which,
		       const struct fence_param *params, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (!strcmp(params[i].key, time_names[which]))
			return seconds_in(params[i].value);
	return m->seconds[which];
}

uint32_t fence_off_seconds(const struct fence_metadata *m, const struct fence_param *params,
			   size_t n)
{
	uint32_t sum = 0;

	for (int i = 0; i < FENCE_TIMES; i++)
		sum += fence_seconds(m, (enum fence_time)i, params, n);
	return sum < FENCE_OFF_MIN_S   ? FENCE_OFF_MIN_S
	       : sum > FENCE_OFF_MAX_S ? FENCE_OFF_MAX_S
				       : sum;
}
