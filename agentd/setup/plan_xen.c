/* SPDX-License-Identifier: Apache-2.0
 * What setup does differently in the dom0 of a Xen host. */
#include "setup.h"

#include <string.h>

#define XENDOMAINS "/etc/default/xendomains"

json_t *xen_look(void)
{
	if (!strstr(system_read("/proc/xen/capabilities"), "control_d"))
		return NULL;
	return system_json(WORDS("domus-xen", "host", "/run/domus"));
}

/* xendomains would save our guests at a shutdown and restore them at boot, wherever they run by then. */
void plan_xen(struct setup *s)
{
	json_auto_t *xen = xen_look();
	g_autoptr(GRegex) saving = NULL;
	g_autofree char *text = NULL;

	if (!xen)
		return;
	report_add(s->facts, "Xen",
		   fmt("%u CPUs and %u MiB for guests%s", number_at(xen, "cpus"),
		       number_at(xen, "memory_mib"),
		       json_is_true(json_object_get(xen, "dom0_fixed"))
			       ? ""
			       : "; dom0 needs a fixed size, see man 7 domus-xen"));
	if (!*capture("^(XENDOMAINS_SAVE)=[\"']?/", system_read(XENDOMAINS)))
		return;
	saving = g_regex_new("^(XENDOMAINS_(?:SAVE|RESTORE))=.*", G_REGEX_MULTILINE, 0, NULL);
	text = g_regex_replace(saving, system_read(XENDOMAINS), -1, 0, "\\1=\"\"", 0, NULL);
	report_add(s->proposal, "xendomains", "no longer saves and restores domains");
	phase_replace(&s->phases[PHASE_CLUSTER], XENDOMAINS, fmt("%s", text));
}
