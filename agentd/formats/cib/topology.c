/* SPDX-License-Identifier: Apache-2.0
 * Pacemaker's fencing levels become `domus fence add` lines. A level is taken whole or not at all. */
#include "import_priv.h"

#include "policy/model.h"

/* A node's devices so far. */
struct taken {
	const char *words[MODEL_DEVICES_MAX];
	unsigned level[MODEL_DEVICES_MAX];
	unsigned n, levels;
};

static bool take_device(const char *const *outlets, struct taken *t)
{
	for (; *outlets; outlets++) {
		if (t->n == MODEL_DEVICES_MAX)
			return false;
		for (unsigned i = 0; i < t->n; i++)
			if (!strcmp(t->words[i], *outlets))
				return false;
		t->level[t->n] = t->levels;
		t->words[t->n++] = *outlets;
	}
	return true;
}

static void take_level(struct import *im, const char *node, xmlNode *level, struct taken *t)
{
	_cleanup_(mem_freep) char *copy = mem_strdup(xml_attr(level, "devices"));
	struct taken with = *t;

	with.levels++;
	for (char *rest = copy, *id; (id = strsep(&rest, ","));) {
		const char *const *outlets =
			map_get(im->outlets, report_text(im, "%s %s", node, id));

		if (!outlets || !take_device(outlets, &with))
			return;
	}
	cib_take(level);
	*t = with;
}

/* NULL also if there are two: each could be a part of the level. */
static xmlNode *find_level(struct import *im, const char *uname, int index)
{
	xmlNode *found = NULL;

	for (XML_EACH(e, xml_child(im->conf, "fencing-topology"), "fencing-level")) {
		if (!cib_spend(im, 1))
			return NULL;
		if (strcmp(xml_attr(e, "target"), uname) ||
		    value_number(xml_attr(e, "index")) != index)
			continue;
		if (found)
			return NULL;
		found = e;
	}
	return found;
}

bool topology_import(struct import *im, const struct import_node *n, const char *uname)
{
	struct taken t = { 0 };

	for (int index = 1; index <= MODEL_LEVELS_MAX; index++) {
		xmlNode *level = find_level(im, uname, index);

		if (level)
			take_level(im, n->name, level, &t);
	}
	if (t.n)
		report_command(im, "fence set %s %s", n->name, t.words[0]);
	for (unsigned i = 1; i < t.n; i++)
		report_command(im, "fence add %s %u %s", n->name, t.level[i], t.words[i]);
	return t.n;
}
