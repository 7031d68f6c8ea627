/* SPDX-License-Identifier: Apache-2.0
 * The QEMU driver: puts domus-relay between QEMU and a migration's connection. QEMU's own TLS
 * writes a record for each page, and takes three times as long.
 *
 * QEMU gets its socket only once the relay is in the run record. So any agent can cut the stream. */
#include "qemu/qemu_int.h"
#include "qemu/relay.h"

#include "hypervisor/slice.h"
#include "net/hidden_socket.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/pidfd.h>
#include <sys/socket.h>
#include <unistd.h>

#define START_US     (30 * US_PER_S)
#define BUFFER_BYTES (512 * 1024) /* what waits here adds to the downtime */

bool qemu_tunnel_is_used(const struct domain *d)
{
	return d->way.relayed && d->way.peer_key[0] && d->way.streams <= 1;
}

static int record(struct domain *d, const struct child_end *end, uint64_t *ret_pid,
		  uint64_t *ret_start, struct err *ret_err)
{
	int pid = end->status ? 0 : (int)strtol(end->out, NULL, 10);

	if (pid <= 0 || qemu_proc_start(pid, ret_start) < 0)
		return err_set(ret_err, -EIO, "domus-relay ended at once%s%.*s",
			       end->err_len ? ": " : "", (int)strcspn(end->err, "\n"), end->err);
	*ret_pid = (uint64_t)pid;
	return qemu_save_record(d, ret_err);
}

static void started(void *ctx, const struct child_end *end)
{
	struct domain *d = ctx;
	struct err err = { 0 };

	d->tunnel.child = NULL;
	if (record(d, end, &d->record.relay_pid, &d->record.relay_start, &err) < 0)
		close(d->tunnel.socket);
	d->tunnel.then(d, err.code ? -1 : d->tunnel.socket, &err);
}

struct relay_call {
	const char *role, *host, *port;
	int network, local;
	child_done_fn *started;
	struct child **child;
};

static int spawn(struct domain *d, const struct relay_call *call, struct err *ret_err)
{
	const struct qemu *q = d->q;
	_cleanup_(mem_freep) char *cgroup =
		q->cgroup ? qemu_path(q->cgroup, &d->info.uuid, QEMU_CGROUP) : NULL;
	_cleanup_(buf_free) struct buf program = { 0 }, key = { 0 };
	const char *argv[] = { NULL, call->role, cgroup ?: "", call->host, call->port, NULL };
	const int fds[] = { call->network, call->local, d->pidfd };
	struct child_spec spec = {
		.argv = argv, .fds = fds, .n_fds = ARRAY_SIZE(fds), .deadline_us = START_US
	};

	if (stream_key_derive(&q->key, &d->info.uuid, &d->way, &key, ret_err) < 0)
		return -EINVAL;
	buf_printf(&program, "%.*s/domus-relay", (int)(strrchr(q->launcher, '/') - q->launcher),
		   q->launcher);
	argv[0] = program.data;
	spec.input = key.data;
	return q->children.ops->spawn(q->children.ctx, &spec, call->started, d, call->child,
				      ret_err);
}

/* True: it is gone. */
static bool kill_relay(int pid, uint64_t started_at)
{
	int fd = pid ? pidfd_open(pid, 0) : -1;
	uint64_t start = 0;
	bool lived;

	if (fd < 0)
		return true;
	lived = qemu_proc_start(pid, &start) == 0 && start == started_at &&
		pidfd_send_signal(fd, SIGKILL, NULL, 0) == 0;
	close(fd);
	return !lived;
}

static void forget_memory(struct domain *d)
{
	if (!d->tunnel.child)
		return;
	d->q->children.ops->cancel(d->q->children.ctx, TAKE_PTR(d->tunnel.child));
	close(d->tunnel.socket);
}

static void forget_disks(struct domain *d)
{
	if (d->tunnel.disks_child)
		d->q->children.ops->cancel(d->q->children.ctx, TAKE_PTR(d->tunnel.disks_child));
}

static bool end_memory(struct domain *d)
{
	forget_memory(d);
	return kill_relay((int)d->record.relay_pid, d->record.relay_start);
}

static int start(struct domain *d, int network, struct err *ret_err)
{
	int ends[2], r;

	end_memory(d);
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) < 0)
		return err_set(ret_err, -EIO, "no socket for domus-relay: %s", strerror(errno));
	for (size_t i = 0; i < ARRAY_SIZE(ends); i++)
		setsockopt(ends[i], SOL_SOCKET, SO_SNDBUFFORCE, &(int){ BUFFER_BYTES },
			   sizeof(int));
	d->tunnel.socket = ends[0];
	r = spawn(
		d,
		&(struct relay_call){ .role = d->info.state == DOMAIN_SENDING ? "source" : "target",
				      .network = network,
				      .local = ends[1],
				      .started = started,
				      .child = &d->tunnel.child },
		ret_err);
	close(ends[1]);
	if (r < 0)
		close(ends[0]);
	return r;
}

void qemu_tunnel_open(struct domain *d, int network, stream_out_fn *then)
{
	struct err err = { 0 };

	if (!qemu_tunnel_is_used(d)) {
		then(d, network, &err);
		return;
	}
	d->tunnel.then = then;
	if (start(d, network, &err) < 0)
		then(d, -1, &err);
	close(network);
}

/* A relay that is not there breaks the disks' connections, and so fails the migration. */
static void disks_started(void *ctx, const struct child_end *end)
{
	struct domain *d = ctx;

	d->tunnel.disks_child = NULL;
	if (record(d, end, &d->record.disks_relay_pid, &d->record.disks_relay_start,
		   &d->way_failed) < 0)
		qemu_tunnel_disks_end(d);
}

int qemu_tunnel_disks_open(struct domain *d, int listener)
{
	_cleanup_(mem_freep) char *path = qemu_path(d->q->dir, &d->info.uuid, ".relay");
	bool is_source = listener < 0;
	char port[8];
	struct relay_call call = { .role = "disks",
				   .host = is_source ? d->send.host : NULL,
				   .port = port,
				   .started = disks_started,
				   .child = &d->tunnel.disks_child };
	int hidden = hidden_socket_listen(path, &call.local),
	    kept = is_source ? call.local : hidden, r;

	if (hidden < 0) {
		err_set(&d->way_failed, -EIO, "no socket can be made in %s", d->q->dir);
		return -1;
	}
	qemu_tunnel_disks_end(d);
	snprintf(port, sizeof(port), "%u", d->send.disks_port);
	call.network = is_source ? hidden : listener;
	r = spawn(d, &call, &d->way_failed);
	close(is_source ? hidden : call.local);
	if (r < 0)
		close(kept);
	return r < 0 ? -1 : kept;
}

bool qemu_tunnel_disks_end(struct domain *d)
{
	forget_disks(d);
	return kill_relay((int)d->record.disks_relay_pid, d->record.disks_relay_start);
}

void qemu_tunnel_forget(struct domain *d)
{
	forget_memory(d);
	forget_disks(d);
}

bool qemu_tunnel_end(struct domain *d)
{
	bool disks_gone = qemu_tunnel_disks_end(d);

	return end_memory(d) && disks_gone;
}
