/* SPDX-License-Identifier: Apache-2.0
 * Pacemaker's fence devices, read with libxml2. */
#include "stonith.h"

#include "base/buf.h"

#include <libxml/parser.h>
#include <libxml/xpath.h>

#define XML_MAX     (16 * 1024 * 1024)
#define DEVICES_MAX 8 /* of one node */
#define ID_LETTERS  "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._-"

/* One device while it is read. */
struct device {
	xmlXPathContext *cib;
	const char *id;
	struct buf self; /* an XPath to it and to its template */
	struct fence_request *request;
};

void stonith_devices_free(stonith_devices *list)
{
	if (list->v)
		explicit_bzero(list->v, list->cap * sizeof(*list->v));
	vec_free(list);
}

static xmlXPathObject *query(const struct device *d, const char *below)
{
	_cleanup_(buf_free) struct buf path = { 0 };

	buf_printf(&path, "%s%s", buf_cstr(&d->self), below);
	return xmlXPathEval((const xmlChar *)buf_cstr(&path), d->cib);
}

/* The text of the first thing that is found, "" for none. */
static const char *text_at(const struct device *d, const char *below,
			   char ret[static FENCE_VALUE_MAX])
{
	xmlXPathObject *found = query(d, below);
	xmlChar *text = xmlXPathCastToString(found);

	mem_strcpy(ret, FENCE_VALUE_MAX, text ? (const char *)text : "");
	xmlFree(text);
	xmlXPathFreeObject(found);
	return ret;
}

#define SETTING(d, name, ret) text_at(d, "/*/nvpair[@name='" name "']/@value", ret)

static bool has_param(const struct fence_request *r, const char *key)
{
	for (size_t i = 0; i < r->n_params; i++)
		if (!strcmp(r->params[i].key, key))
			return true;
	return false;
}

static void add_param(struct fence_request *r, const char *key, const char *value)
{
	if (!key || !value || r->n_params == FENCE_PARAMS_MAX || !strncmp(key, "pcmk_", 5) ||
	    !strcmp(key, "action") || has_param(r, key))
		return;
	STRCPY(r->params[r->n_params].key, key);
	STRCPY(r->params[r->n_params].value, value);
	r->n_params++;
}

static void add_params(const struct device *d, const char *below)
{
	xmlXPathObject *pairs = query(d, below);

	for (int i = 0; pairs && pairs->nodesetval && i < pairs->nodesetval->nodeNr; i++) {
		xmlChar *key = xmlGetProp(pairs->nodesetval->nodeTab[i], (const xmlChar *)"name");
		xmlChar *value =
			xmlGetProp(pairs->nodesetval->nodeTab[i], (const xmlChar *)"value");

		add_param(d->request, (const char *)key, (const char *)value);
		xmlFree(key);
		xmlFree(value);
	}
	xmlXPathFreeObject(pairs);
}

/* The node's entry in pcmk_host_map ("n1:3;n2:4"), else its name. */
static void add_outlet(const struct device *d, const char *node)
{
	char map[FENCE_VALUE_MAX], key[FENCE_VALUE_MAX], *rest = map, *entry;
	const char *outlet = node;
	size_t len = strlen(node);

	SETTING(d, "pcmk_host_map", map);
	while ((entry = strsep(&rest, "; \t")))
		if (!strncmp(entry, node, len) && (entry[len] == ':' || entry[len] == '='))
			outlet = entry + len + 1;
	if (strcmp(SETTING(d, "pcmk_host_argument", key), "none") != 0 &&
	    !has_param(d->request, "plug"))
		add_param(d->request, key[0] ? key : "port", outlet);
}

static bool cuts_power(const char *action)
{
	return !*action || !strcmp(action, "off") || !strcmp(action, "reboot");
}

static int read_device(struct device *d, const char *node, struct err *ret_err)
{
	char text[FENCE_VALUE_MAX];

	buf_printf(&d->self,
		   "(//primitive[@id='%s'] | //template[@id=//primitive[@id='%s']/@template])",
		   d->id, d->id);
	STRCPY(d->request->agent, text_at(d, "/@type", text));
	if (strncmp(text, "fence_", 6) != 0)
		return err_set(ret_err, -EPERM,
			       "its device %s has no agent of the package fence-agents, so Domus "
			       "cannot test it",
			       d->id);
	if (*SETTING(d, "provides", text) || !cuts_power(SETTING(d, "pcmk_off_action", text)) ||
	    !cuts_power(SETTING(d, "pcmk_reboot_action", text)))
		return err_set(ret_err, -EPERM,
			       "its device %s does not cut the power (%.40s), and the node runs on",
			       d->id, text);
	add_params(d, "[self::primitive]/instance_attributes/nvpair");
	add_params(d, "[self::template]/instance_attributes/nvpair");
	add_outlet(d, node);
	return 0;
}

/* Lines that are no id count the devices. */
static int read_listed(xmlXPathContext *cib, const char *listed, const char *node,
		       stonith_devices *ret, struct err *ret_err)
{
	_cleanup_(mem_freep) char *lines = mem_strdup(listed);
	char *rest = lines, *line;
	int rc = 0;

	while (rc == 0 && (line = strsep(&rest, "\n"))) {
		struct device d = { .cib = cib, .id = line + strspn(line, " \t") };

		if (!*d.id || strchr(d.id, ' '))
			continue;
		if (d.id[strspn(d.id, ID_LETTERS)] || ret->n == DEVICES_MAX)
			return err_set(ret_err, -EBADMSG, "its list of devices cannot be read");
		d.request = vec_add(ret);
		rc = read_device(&d, node, ret_err);
		buf_free(&d.self);
	}
	return rc;
}

/* A fencer that has just started lists nothing yet: only a CIB without any device is a verdict. */
static int refuse_none(xmlXPathContext *cib, const char *node, struct err *ret_err)
{
	char id[FENCE_VALUE_MAX];

	return err_set(ret_err,
		       *text_at(&(struct device){ .cib = cib }, "//*[@class='stonith']/@id", id)
			       ? -ENODEV
			       : -EPERM,
		       "it has no device for %s, so each side would wait for the other: give one "
		       "side a device",
		       node);
}

int stonith_devices_in(const char *xml, const char *listed, const char *node, stonith_devices *ret,
		       struct err *ret_err)
{
	const int options = XML_PARSE_NONET | XML_PARSE_NOERROR | XML_PARSE_NOWARNING;
	xmlDoc *doc = strlen(xml) <= XML_MAX ? xmlReadDoc((const xmlChar *)xml, NULL, NULL, options)
					     : NULL;
	xmlXPathContext *cib = doc ? xmlXPathNewContext(doc) : NULL;
	int rc = cib ? read_listed(cib, listed, node, ret, ret_err)
		     : err_set(ret_err, -EBADMSG, "its configuration cannot be read");

	if (rc == 0 && !ret->n)
		rc = refuse_none(cib, node, ret_err);
	xmlXPathFreeContext(cib);
	xmlFreeDoc(doc);
	return rc;
}
