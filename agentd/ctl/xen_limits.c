/* SPDX-License-Identifier: Apache-2.0
 * Requests that Xen cannot serve, and warnings about a Xen guest's definition. */
#include "xen_limits.h"

#include "policy/live.h"
#include "policy/offer.h"

#include <stdio.h>
#include <string.h>

#define REBOOT_FIRST "xl started it; run `domus guest reboot` on it first"

static const char *const job_keys[XEN_JOB_MAX] = {
	[XEN_JOB_MIGRATE] = "migrate",   [XEN_JOB_MIGRATE_DISKS] = "migrate_disks",
	[XEN_JOB_SNAPSHOT] = "snapshot", [XEN_JOB_BACKUP] = "backup",
	[XEN_JOB_RESET] = "reset",       [XEN_JOB_SCREEN] = "keys",
};

static const struct limit {
	enum xen_job job;
	bool borrowed;    /* only while its domain is the one that xl made */
	const char *type; /* that the guest wants; NULL: any */
	const char *what, *why;
} limits[] = {
	{ XEN_JOB_MIGRATE, false, "xen:pv", "migrate",
	  "a PV guest cannot migrate live; set type=pvh and reboot it, or stop it and start it "
	  "on the other node" },
	{ XEN_JOB_MIGRATE, true, "xen:hvm", "migrate", REBOOT_FIRST },
	{ XEN_JOB_MIGRATE_DISKS, false, NULL, "migrate",
	  "a Xen guest cannot migrate with its disks; keep them on shared storage" },
	{ XEN_JOB_SNAPSHOT, false, NULL, "take a snapshot of",
	  "it runs under Xen; stop it first, or use `domus backup create`" },
	{ XEN_JOB_BACKUP, true, NULL, "back up",
	  "xl started it; reboot or migrate it once, or stop it" },
	{ XEN_JOB_RESET, true, NULL, "reset", "xl started it; use `domus guest reboot --now`" },
	{ XEN_JOB_SCREEN, false, NULL, "reach the screen of",
	  "a Xen guest has no screenshots and takes no keys; use its console or VNC" },
};

static const struct limit *limit_of(const struct model *m, const struct guest *g, enum xen_job job)
{
	if (!g || !g->owner.node || !offer_has(&g->wants, OFFER_XEN))
		return NULL;
	for (const struct limit *l = limits; l < limits + ARRAY_SIZE(limits); l++)
		if (l->job == job && (!l->type || offer_has(&g->wants, l->type)) &&
		    (!l->borrowed || live_is_borrowed(m, g)))
			return l;
	return NULL;
}

bool xen_refuses(const struct model *m, const struct guest *g, enum xen_job job, struct call *call)
{
	const struct limit *l = limit_of(m, g, job);

	if (l)
		call_fail(call, REPLY_REFUSED, "cannot %s %s: %s", l->what, g->name, l->why);
	return l;
}

void xen_limits_json(const struct model *m, const struct guest *g, struct jsonw *j)
{
	if (!offer_has(&g->wants, OFFER_XEN))
		return;
	jsonw_kv_str(j, "hypervisor", "xen");
	if (!g->owner.node)
		return;
	jsonw_key(j, "cannot");
	jsonw_object(j);
	for (enum xen_job job = 0; job < XEN_JOB_MAX; job++) {
		const struct limit *l = limit_of(m, g, job);

		if (l)
			jsonw_kv_str(j, job_keys[job], l->why);
	}
	jsonw_object_end(j);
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
