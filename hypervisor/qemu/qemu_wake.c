/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: guests that sleep when something is wanted of them.
 *
 * New guests cannot suspend themselves to memory (ACPI S3), but agents of earlier versions have started some that can. Such a guest
 * hears no power button, and QEMU does not stop what does not run: it would run on by itself when it wakes up. So it is woken first.
 *
 * Linux has a lighter sleep (s2idle) that no machine can forbid, and of which QEMU knows nothing. A press of the power button ends it, and is
 * taken for nothing else, as it is by a guest that is just waking up. So the button is pressed again until the guest is off. Who is
 * shutting down already does not mind.
 *
 * A guest may also ignore the button, as a locked Windows does. So its agent is asked too. */
#include "qemu_int.h"

#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define PRESS_US    (3 * US_PER_S)
#define PRESSES_MAX 15

/* The byte 0xff ends a half question. The agent does not answer a success. */
#define GUEST_SHUTDOWN "\xff{\"execute\":\"guest-shutdown\"}\n"

static void close_port(struct domain *d)
{
	if (d->shutdown_port >= 0)
		close(d->shutdown_port);
	d->shutdown_port = -1;
}

/* QEMU may drop what a client has sent before it hung up, so the socket stays open until the next press. */
static void ask_agent(struct domain *d)
{
	_cleanup_(mem_freep) char *path = qemu_path(d->q->dir, &d->info.uuid, QEMU_PORT_SOCKET);

	close_port(d);
	if (d->info.ready != DOMAIN_READY)
		return;
	d->shutdown_port = qmp_conn_socket(path, NULL);
	if (d->shutdown_port >= 0)
		send(d->shutdown_port, GUEST_SHUTDOWN, strlen(GUEST_SHUTDOWN), MSG_NOSIGNAL);
}

static void press(void *ctx);

static void pressed(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	(void)err;
	(void)data;
	if (d->info.state != DOMAIN_RUNNING)
		return;
	ask_agent(d);
	env_timer(&d->q->env, &d->press, PRESS_US, press, d);
}

static void press(void *ctx)
{
	struct domain *d = ctx;

	close_port(d);
	if (!d->presses || d->info.state != DOMAIN_RUNNING || !d->qmp)
		return;
	d->presses--;
	qmp_conn_call(d->qmp, "system_powerdown", NULL, pressed, d);
}

void qemu_press_on(struct domain *d)
{
	d->presses = PRESSES_MAX;
	ask_agent(d);
	env_timer(&d->q->env, &d->press, PRESS_US, press, d);
}

void qemu_press_forget(struct domain *d)
{
	env_cancel(&d->q->env, &d->press);
	close_port(d);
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
