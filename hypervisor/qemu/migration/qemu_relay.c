/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: one qemu-nbd for each disk that goes along, between the source's QEMU and the target.
 *
 * QEMU connects to an NBD server with its guest standing still, and QEMU 7.2 never returns from a TLS
 * handshake that breaks. So a relay makes that connection, and QEMU gets the relay once it has greeted. */
#include "qemu/launch.h"
#include "qemu/qemu_int.h"

#include "base/program.h"

#include <stdio.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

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

/* Returns a listener whose name is gone, and in whose queue @client waits; or -1. */
static int listen_for(const struct domain *d, int client)
{
	_cleanup_(mem_freep) char *path = qemu_path(d->q->dir, &d->info.uuid, ".relay");
	int fd = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	struct sockaddr_un at = { .sun_family = AF_UNIX };

	unlink(path);
	if (STRCPY(at.sun_path, path) < 0 || bind(fd, (struct sockaddr *)&at, sizeof(at)) < 0 ||
	    listen(fd, 1) < 0 || connect(client, (struct sockaddr *)&at, sizeof(at)) < 0) {
		close(fd);
		fd = -1;
	}
	unlink(path);
	return fd;
}

static void spawn(struct domain *d, struct qemu_relay *r, int listener)
{
	_cleanup_(mem_freep) char *home = qemu_home_path(d, ".");
	bool tls = d->way.peer_key[0];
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
		.writes = true, .argv = argv, .fds = &listener, .n_fds = 1
	};

	if (d->record.confined && geteuid() == 0)
		snprintf(user, sizeof(user), "%u", LAUNCH_USER(d->info.pid));
	snprintf(image, sizeof(image),
		 "driver=nbd,export=copy%u,server.type=inet,server.host=%s,server.port=%u,server."
		 "keep-alive=on%s",
		 r->slot, d->send.host, d->send.disks_port, tls ? ",tls-creds=tls" : "");
	d->q->children.ops->spawn(d->q->children.ctx, &spec, ended, r, &r->child, &r->end);
}

void qemu_relay_start(struct domain *d, uint32_t slot)
{
	struct qemu_relay *r = mem_new(struct qemu_relay);
	int listener;

	vec_push(&d->send.relays, r);
	r->slot = slot;
	r->socket = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	listener = listen_for(d, r->socket);
	if (listener < 0) {
		err_set(&r->end, -EIO, "no socket can be made in %s", d->q->dir);
		return;
	}
	spawn(d, r, listener);
	close(listener);
}

int qemu_relays_ready(const struct domain *d, struct err *ret_err)
{
	struct qemu_relay *const *r;
	int ready = 1;
	char byte;

	vec_each(r, &d->send.relays) {
		if ((*r)->end.code)
			return err_set(ret_err, -EIO, "its disks cannot be copied: %s",
				       (*r)->end.text);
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
	vec_free(&d->send.relays);
}
