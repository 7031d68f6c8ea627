/* SPDX-License-Identifier: Apache-2.0
 * What on a Xen host could run a guest a second time, or take its memory. */
#include "check_priv.h"

#include <string.h>

static void check_own_starts(const struct check_facts *f, findings *ret)
{
	static const struct advice advice = {
		SEVERITY_ERROR,
		"xendomains would start it at boot, also while it runs on another node",
		"remove its file from /etc/xen/auto or /var/lib/xen/save"
	};
	_cleanup_(mem_freep) char *names = mem_strdup(f->host.xen_starts);

	for (char *rest = names, *name; (name = strsep(&rest, " "));)
		if (model_guest(f->model, name))
			finding_add(ret, &advice, "this node", "xendomains has a file for guest %s",
				    name);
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
