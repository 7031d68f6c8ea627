/* SPDX-License-Identifier: Apache-2.0
 * Requests that Xen cannot serve, and warnings about a Xen guest's definition. */
#include "xen_limits.h"

#include "policy/live.h"
#include "policy/offer.h"

#include <stdio.h>
#include <string.h>

#define REBOOT_FIRST "xl started it; run `domus guest reboot` on it first"

static const struct {
	enum xen_job job;
	bool borrowed;    /* only while its domain is the one that xl made */
	const char *type; /* that the guest wants; NULL: any */
	const char *what, *why;
} limits[] = {
	{ XEN_JOB_MIGRATE, false, "xen:pv", "migrate",
	  "a PV guest cannot migrate live; set type=pvh and reboot it, or stop it and start it "
	  "on the other node" },
	{ XEN_JOB_MIGRATE, true, "xen:hvm", "migrate", REBOOT_FIRST },
	{ XEN_JOB_SNAPSHOT, false, NULL, "take a snapshot of",
	  "it runs under Xen; stop it first, or use `domus backup create`" },
	{ XEN_JOB_BACKUP, true, NULL, "back up",
	  "xl started it; reboot or migrate it once, or stop it" },
	{ XEN_JOB_RESET, true, NULL, "reset", "xl started it; use `domus guest reboot --now`" },
	{ XEN_JOB_SCREEN, false, NULL, "reach the screen of",
	  "a Xen guest has no screenshots and takes no keys; use its console or VNC" },
};

bool xen_refuses(const struct model *m, const struct guest *g, enum xen_job job, struct call *call)
{
	if (!g || !g->owner.node || !offer_has(&g->wants, OFFER_XEN))
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(limits); i++) {
		if (limits[i].job != job ||
		    (limits[i].type && !offer_has(&g->wants, limits[i].type)) ||
		    (limits[i].borrowed && !live_is_borrowed(m, g)))
			continue;
		call_fail(call, REPLY_REFUSED, "cannot %s %s: %s", limits[i].what, g->name,
			  limits[i].why);
		return true;
	}
	return false;
}

bool xen_autostart_file(const struct host_facts *host, const char *guest,
			char ret[static MODEL_PATH_MAX])
{
	const struct line config = LINE(guest, ".cfg"); /* xendomains starts NAME.cfg.old too */

	for (const char *line = host->xen_starts, *end; (end = strchr(line, '\n'));
	     line = end + 1) {
		const char *name;

		snprintf(ret, MODEL_PATH_MAX, "%.*s", (int)(end - line), line);
		name = basename(ret);
		if (!strcmp(name, guest) || !strncmp(name, config.text, strlen(config.text)))
			return true;
	}
	return false;
}

void xen_warnings_json(const struct engine *e, const struct guest *g, struct jsonw *j)
{
	const offers *wants = &(g->next ?: g)->wants;
	char file[MODEL_PATH_MAX];
	struct host_facts host;

	if (!offer_has(wants, OFFER_XEN))
		return;
	engine_host(e, &host);
	jsonw_key(j, "warnings");
	jsonw_array(j);
	if (xen_autostart_file(&host, g->name, file))
		jsonw_str(j, SAY("xendomains would start a second copy of ", g->name,
				 " at boot; remove ", file, " on every host"));
	if (offer_has(wants, "xen:pv"))
		jsonw_str(j, SAY(g->name, " is a PV guest, which cannot migrate live; most Linux "
					  "guests also run with type=pvh, which can"));
	jsonw_array_end(j);
}
