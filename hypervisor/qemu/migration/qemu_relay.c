/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: one qemu-nbd for each disk that goes along, between the source's QEMU and the target.
 *
 * QEMU connects to an NBD server with its guest standing still, and QEMU 7.2 never returns from a TLS
 * handshake that breaks. So a relay makes that connection, and QEMU gets the relay once it has greeted. */
#include "qemu/launch.h"
#include "qemu/qemu_int.h"

#include "base/program.h"
#include "net/hidden_socket.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#define BUFFER_BYTES (1 << 20)

static const char script[] =
#include <hypervisor/qemu/migration/qemu_relay.inc>
	;

static void ended(void *ctx, const struct child_end *end)
{
	struct qemu_relay *r = ctx;

	r->child = NULL;
	err_set(&r->end, -EIO, "%.*s", (int)strcspn(end->err, "\n"),
		program_missing_in(end->err) ?: end->err);
}

/* Returns a listener in whose queue @ret_client waits; or -1. */
static int listen_for(const struct domain *d, int *ret_client)
{
	_cleanup_(mem_freep) char *path = qemu_path(d->q->dir, &d->info.uuid, ".relay");
	int handle = -1, fd = hidden_socket_listen(path, &handle);

	*ret_client = hidden_socket_connect(handle);
	close(handle);
	return fd;
}

/* @fds: its listener, and with a tunnel its connection. */
static void spawn(struct domain *d, struct qemu_relay *r, const int fds[static 2])
{
	_cleanup_(mem_freep) char *home = qemu_home_path(d, ".");
	bool tunnelled = qemu_tunnel_is_used(d), tls = d->way.peer_key[0] && !tunnelled;
	char user[16] = "", image[QEMU_ADDRESS_MAX + 160];
	const char *const argv[] = {
		"/bin/sh",
		"-c",
		script,
		"relay",
		home,
		user,
		programs[PROGRAM_QEMU_NBD].path,
		"--discard=unmap",
		"--image-opts",
		image,
		tls ? "--object" : NULL,
		"tls-creds-psk,id=tls,endpoint=client,dir=.,priority=" QEMU_TLS_PRIORITY,
		NULL
	};
	const struct child_spec spec = {
		.writes = true, .argv = argv, .fds = fds, .n_fds = tunnelled ? 2 : 1
	};

	if (d->record.confined && geteuid() == 0)
		snprintf(user, sizeof(user), "%u", LAUNCH_USER(d->info.pid));
	if (tunnelled)
		snprintf(image, sizeof(image),
			 "driver=nbd,export=copy%u,server.type=fd,server.str=4", r->slot);
	else
		snprintf(image, sizeof(image),
			 "driver=nbd,export=copy%u,server.type=inet,server.host=%s,server.port=%u,"
			 "server.keep-alive=on%s",
			 r->slot, d->send.host, d->send.disks_port, tls ? ",tls-creds=tls" : "");
	d->q->children.ops->spawn(d->q->children.ctx, &spec, ended, r, &r->child, &r->end);
}

void qemu_relay_start(struct domain *d, uint32_t slot, int tunnel)
{
	struct qemu_relay *r = mem_new(struct qemu_relay);
	const int fds[] = { listen_for(d, &r->socket),
			    tunnel < 0 ? -1 : hidden_socket_connect(tunnel) };

	vec_push(&d->send.relays, r);
	r->slot = slot;
	setsockopt(r->socket, SOL_SOCKET, SO_SNDBUFFORCE, &(int){ BUFFER_BYTES }, sizeof(int));
	setsockopt(fds[1], SOL_SOCKET, SO_SNDBUFFORCE, &(int){ BUFFER_BYTES }, sizeof(int));
	if (d->way_failed.code)
		r->end = d->way_failed;
	else if (r->socket < 0 || (qemu_tunnel_is_used(d) && fds[1] < 0))
		err_set(&r->end, -EIO, "no socket can be made in %s", d->q->dir);
	else
		spawn(d, r, fds);
	close(fds[0]);
	close(fds[1]);
}

int qemu_relays_ready(const struct domain *d, struct err *ret_err)
{
	struct qemu_relay *const *r;
	int ready = 1;
	char byte;

	vec_each(r, &d->send.relays) {
		if ((*r)->end.code)
			return err_set(ret_err, -EIO,
				       "its disks cannot be copied to port %u of %s: %s",
				       d->send.disks_port, d->send.host, (*r)->end.text);
		ready &= recv((*r)->socket, &byte, 1, MSG_PEEK | MSG_DONTWAIT) == 1;
	}
	return ready;
}

void qemu_relays_end(struct domain *d)
{
	struct qemu_relay **r;

	vec_each(r, &d->send.relays) {
		if ((*r)->child)
			d->q->children.ops->cancel(d->q->children.ctx, (*r)->child);
		if ((*r)->socket >= 0)
			close((*r)->socket);
		mem_freep(r);
	}
	if (d->send.relays.n)
		qemu_tunnel_disks_end(d);
	vec_free(&d->send.relays);
}
