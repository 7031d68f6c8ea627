/* SPDX-License-Identifier: Apache-2.0
 * What Xen cannot do is refused at the request, so that it leaves no failure on record. The driver
 * checks again, since a guest may start between a request and its operation. No call blocks. */
#ifndef DOMUS_CTL_XEN_LIMITS_H
#define DOMUS_CTL_XEN_LIMITS_H

#include "base/jsonw.h"
#include "dispatch.h"
#include "engine/engine.h"

enum xen_job {
	XEN_JOB_MIGRATE,
	XEN_JOB_MIGRATE_DISKS,
	XEN_JOB_SNAPSHOT,
	XEN_JOB_BACKUP,
	XEN_JOB_RESET,
	XEN_JOB_SCREEN,
	XEN_JOB_MAX
};

/* True: @g runs under Xen, which cannot do @job with it, and @call is answered. @g may be NULL. */
bool xen_refuses(const struct model *m, const struct guest *g, enum xen_job job, struct call *call);
/* The key "hypervisor" of a Xen guest, and "cannot" with what xen_refuses would refuse now. */
void xen_limits_json(const struct model *m, const struct guest *g, struct jsonw *j);
/* The key "warnings" of a newly defined guest, if it is a Xen guest and there are any. */
void xen_warnings_json(const struct engine *e, const struct guest *g, struct jsonw *j);
/* Whether xendomains would start @guest at boot; then @ret is the file's path. */
bool xen_autostart_file(const struct host_facts *host, const char *guest,
			char ret[static MODEL_PATH_MAX]);

#endif
