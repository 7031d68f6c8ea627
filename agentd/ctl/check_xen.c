/* SPDX-License-Identifier: Apache-2.0
 * What on a Xen host could run a guest a second time, or take its memory. */
#include "check_priv.h"
#include "xen_limits.h"

#include "policy/offer.h"

#include <string.h>

static void check_own_starts(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_ERROR,
		"xendomains would start it at boot, also while it runs on another node",
		"remove that file, on every host"
	};
	struct map_iter it = { 0 };
	char file[MODEL_PATH_MAX];
	const struct guest *g;

	while ((g = map_next(f->model->guests, &it)))
		if (xen_autostart_file(&f->host, g->name, file))
			finding_add(ret, &advice, "this node", "%s would start guest %s", file,
				    g->name);
}

static void check_strays(const struct model *m, const struct node *n, findings *ret)
{
	static const struct advice twice = {
		SEVERITY_ERROR,
		"Domus does not start that guest, and cannot keep it from running twice",
		"on that node run domus guest adopt, or stop the domain with xl shutdown"
	};
	static const struct advice alone = {
		SEVERITY_NOTE, "Domus neither restarts nor migrates it, and a fence ends it",
		"on that node run domus guest adopt"
	};
	const struct offered *o;

	vec_each(o, &n->offers) {
		const char *name = o->word + strlen(OFFER_STRAY);

		if (strncmp(o->word, OFFER_STRAY, strlen(OFFER_STRAY)) != 0)
			continue;
		if (model_guest(m, name))
			finding_add(ret, &twice, n->name, "guest %s runs here outside Domus", name);
		else
			finding_add(ret, &alone, n->name, "domain %s was not started by Domus",
				    name);
	}
}

void check_xen(const struct check_facts *f, findings *ret)
{
	static const struct advice saves = {
		SEVERITY_ERROR,
		"it would restore a guest at boot that runs on another node by then",
		"run domus setup, or set XENDOMAINS_SAVE=\"\" in /etc/default/xendomains"
	};
	static const struct advice grows = {
		SEVERITY_WARNING,
		"dom0 keeps the memory that guests need, and Domus never shrinks it",
		"boot Xen with dom0_mem=2G,max:2G; see man 7 domus-xen"
	};
	static const struct advice unused = {
		SEVERITY_WARNING, "guests run under QEMU in dom0, ten times slower",
		"install domus-xen, stop this node's guests, and restart the agent"
	};
	struct map_iter it = { 0 };
	const struct node *n;

	while ((n = map_next(f->model->nodes, &it)))
		check_strays(f->model, n, ret);
	if (!f->host.dom0)
		return;
	if (!f->host.xen) {
		finding_add(ret, &unused, "this node",
			    "the host runs Xen, and the agent does not use it");
		return;
	}
	if (!f->host.dom0_fixed)
		finding_add(ret, &grows, "this node", "dom0 has no fixed size");
	if (f->host.xen_saves)
		finding_add(ret, &saves, "this node", "xendomains saves all domains at shutdown");
	check_own_starts(f, ret);
}
