/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: guests that sleep when something is wanted of them.
 *
 * New guests cannot suspend themselves to memory (ACPI S3), but agents of earlier versions have started some that can. Such a guest
 * hears no power button, and QEMU does not stop what does not run: it would run on by itself when it wakes up. So it is woken first.
 *
 * Linux has a lighter sleep (s2idle) that no machine can forbid, and of which QEMU knows nothing. A press of the power button ends it, and is
 * taken for nothing else, as it is by a guest that is just waking up. So the button is pressed again until the guest is off. Who is
 * shutting down already does not mind. */
#include "qemu_int.h"

#include <string.h>

#define PRESS_US    (3 * US_PER_S)
#define PRESSES_MAX 15

static void press(void *ctx);

static void pressed(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	(void)err;
	(void)data;
	if (d->presses && d->info.state == DOMAIN_RUNNING)
		env_timer(&d->q->env, &d->press, PRESS_US, press, d);
}

static void press(void *ctx)
{
	struct domain *d = ctx;

	if (d->info.state != DOMAIN_RUNNING || !d->qmp)
		return;
	d->presses--;
	qmp_conn_call(d->qmp, "system_powerdown", NULL, pressed, d);
}

void qemu_press_on(struct domain *d)
{
	d->presses = PRESSES_MAX;
	env_timer(&d->q->env, &d->press, PRESS_US, press, d);
}

/* If it could not be woken the step is tried all the same, and says what is wrong. */
static void woken(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	(void)err;
	(void)data;
	d->when_awake(d);
}

static void status_known(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	if (!err->code && strcmp(jsonr_str(data, "status"), "suspended") == 0)
		qmp_conn_call(d->qmp, "system_wakeup", NULL, woken, d);
	else
		d->when_awake(d);
}

void qemu_wake(struct domain *d, void (*then)(struct domain *d))
{
	d->when_awake = then;
	qmp_conn_call(d->qmp, "query-status", NULL, status_known, d);
}
