/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: live migration, the target's end: it loads everything and stands still.
 *
 * With late-block-activate and -S neither its disks nor its vCPUs begin before activate. */
#include "qemu/qemu_int.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* It stands in JSON and in a URI unescaped, and came from another node. */
bool qemu_address_ok(const char *address)
{
	static const char allowed[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ"
				      "0123456789.:[]-%+";

	return address[0] && strspn(address, allowed) == strlen(address);
}

static void given(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	(void)data;
	if (err->code && d->info.state == DOMAIN_INCOMING)
		qemu_event(d, DOMAIN_EV_FAILED, err->text);
}

/* While QEMU does not listen to us the source waits: its deadline ends that. */
static void give_stream(void *ctx, int fd, const struct err *err)
{
	struct domain *d = ctx;

	if (err->code) {
		given(d, err, NULL);
		return;
	}
	if (!d->qmp || d->info.state != DOMAIN_INCOMING) {
		close(fd);
		return;
	}
	qmp_conn_call_fd(d->qmp, "getfd", QEMU_STREAM_ARGS, fd, given, d);
	qmp_conn_call(d->qmp, "migrate-incoming", "{\"uri\":\"" QEMU_STREAM_URI "\"}", given, d);
}

static void stream_begins(void *ctx, int fd)
{
	struct domain *d = ctx;

	stream_in_close(TAKE_PTR(d->listening));
	qemu_tunnel_open(d, fd, give_stream);
}

/*
 * Guests begin at different ports, so that a source that comes late, for a migration that was given up, meets nobody as a
 * rule. If it does, QEMU compares the guests' uuids.
 */
static int listen_now(struct domain *d, struct err *ret_err)
{
	unsigned int from = d->info.uuid.b[sizeof(d->info.uuid.b) - 1];
	int r = stream_in_open(d->q->loop, &d->listen_hosts, from, stream_begins, d, &d->listening, ret_err);
	const char *host = r == 0 ? stream_in_host(d->listening) : "";

	if (r < 0)
		return r;
	snprintf(d->address, sizeof(d->address), strchr(host, ':') ? "tcp:[%s]:%u" : "tcp:%s:%u", host, stream_in_port(d->listening));
	if (d->way.peer_key[0])
		stream_in_expect_tls(d->listening);
	return 0;
}

/* For several streams and for disks without a relay QEMU has to listen itself: at ports that were free a moment ago. */
static int let_qemu_listen(struct domain *d, struct err *ret_err)
{
	struct stream_in *second = NULL;
	size_t len = strlen(d->address);
	uint16_t port;

	if (d->record.carries) {
		if (stream_in_open(d->q->loop, &d->listen_hosts, d->info.uuid.b[0], stream_begins, d, &second, ret_err) < 0)
			return -EADDRINUSE;
		port = stream_in_port(second);
		qemu_carry_export(d, second);
		snprintf(d->address + len, sizeof(d->address) - len, "+%u", port);
	}
	if (d->way.streams > 1) {
		stream_in_close(TAKE_PTR(d->listening));
		qmp_conn_callf(d->qmp, "migrate-incoming", qemu_way_must, d, "{s:s%}", "uri", d->address, len);
	}
	return 0;
}

static void listens(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	qemu_way_must(d, err, data);
	if (d->info.state == DOMAIN_ENDING)
		return;
	if (d->way_failed.code) {
		qemu_create_fail(d, &d->way_failed);
		return;
	}
	qemu_set_state(d, DOMAIN_INCOMING, "waits for the stream");
	qemu_step_done(d, err);
}

static void target_capable(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;

	qemu_way_must(d, err, data);
	if (!d->way_failed.code && listen_now(d, &d->way_failed) == 0)
		let_qemu_listen(d, &d->way_failed);
	qmp_conn_call(d->qmp, "query-status", NULL, listens, d);
}

void qemu_listen(struct domain *d)
{
	qemu_way_set(d, false, d->restores ? listens : target_capable);
}

static void target_loaded(void *ctx, const struct err *err, const struct json_t *data)
{
	struct domain *d = ctx;
	enum domain_state state;

	if (err->code || d->info.state != DOMAIN_INCOMING)
		return;
	state = qemu_state_of(d, jsonr_str(data, "status"));
	if (state != DOMAIN_LOADED) {
		qemu_event(d, DOMAIN_EV_FAILED, "what arrived is not a guest that could go on");
		return;
	}
	d->info.state = DOMAIN_LOADED;
	qemu_event(d, DOMAIN_EV_LOADED, "everything is here");
}

void qemu_incoming_event(struct domain *d, const char *status)
{
	if (strcmp(status, "failed") == 0)
		qemu_words_tell(d);
	if (strcmp(status, "completed") == 0)
		qmp_conn_call(d->qmp, "query-status", NULL, target_loaded, d);
	else if (strcmp(status, "active") == 0)
		qemu_event(d, DOMAIN_EV_RECEIVES, "it is being received");
	else if (strcmp(status, "failed") == 0)
		qemu_event(d, DOMAIN_EV_FAILED, "the stream broke");
}
