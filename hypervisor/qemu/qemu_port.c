/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: the guest's port, which is open while an agent in it says that it is ready.
 *
 * QEMU tells of each change, and of a target's port as soon as the guest runs there. */
#include "qemu_int.h"

#include <jansson.h>
#include <string.h>

static void take(struct domain *d, bool open)
{
	enum domain_ready now = open ? DOMAIN_READY : DOMAIN_NOT_READY;

	if (d->info.ready == now)
		return;
	d->info.ready = now;
	qemu_event(d, DOMAIN_EV_READY, open ? "the guest is ready" : "the guest is not ready any more");
}

void qemu_port_event(struct domain *d, const struct json_t *data)
{
	if (strcmp(jsonr_str(data, "id"), QEMU_PORT_DEVICE) == 0)
		take(d, json_is_true(json_object_get(data, "open")));
}

static void ports_known(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;
	json_t *port;
	size_t i;

	if (err->code || d->info.state == DOMAIN_ENDING)
		return;
	json_array_foreach(data, i, port)
		if (strcmp(jsonr_str(port, "label"), QEMU_PORT_CHARDEV) == 0)
			take(d, json_is_true(json_object_get(port, "frontend-open")));
}

void qemu_port_ask(struct domain *d)
{
	qmp_conn_call(d->qmp, "query-chardev", NULL, ports_known, d);
}
