/* SPDX-License-Identifier: Apache-2.0
 * Streams of migrations: TCP connections that the agent makes before it orders QEMU to migrate, and hands to QEMU. So a
 * network that does not work is found in seconds, and another one is tried. An adapter. */
#ifndef DOMUS_NET_STREAM_H
#define DOMUS_NET_STREAM_H

#include "base/err.h"
#include "base/hosts.h"
#include "base/loop.h"
#include "base/vec.h"

#include <stdint.h>

/* Where a target listens: domus-hypervisor(7) names them for firewalls. */
#define STREAM_PORT_FIRST 61000
#define STREAM_PORTS      100
#define STREAM_TRY_US     (3 * US_PER_S) /* for each address */

/* ---- the target ---- */

/*
 * A stream of QEMU has begun. @fd is the callee's, and blocks. Called once, from the loop; nothing listens any more. The
 * callee closes the stream_in.
 */
typedef void stream_in_fn(void *ctx, int fd);

struct stream_in;

/*
 * Listens at all of @hosts that this node has, at the same port: the first free one from @from on, which counts from
 * STREAM_PORT_FIRST. A connection that sends anything else than a stream of QEMU is closed, and others are waited for.
 * -EADDRNOTAVAIL: this node has none of @hosts; -EADDRINUSE: all ports are taken.
 */
int stream_in_open(struct loop *loop, const struct hosts *hosts, unsigned int from,
		   stream_in_fn *fn, void *ctx, struct stream_in **ret, struct err *ret_err);
void stream_in_expect_tls(struct stream_in *s);   /* instead of a plain stream */
void stream_in_expect_relay(struct stream_in *s); /* a plain one of relay.h instead of QEMU's */
const char *stream_in_host(const struct stream_in *s); /* the first at which it listens */
uint16_t stream_in_port(const struct stream_in *s);
int stream_in_listener(
	const struct stream_in *s);        /* at stream_in_host; borrowed, and non-blocking */
void stream_in_close(struct stream_in *s); /* accepts NULL */

/* ---- the source ---- */

/* An IPv4 or IPv6 address, for which no name server is asked. */
bool stream_is_number(const char *host);

/* @fd is the callee's, and blocks; or @err->code says that no address answered, and @fd is -1. Once, from the loop. */
typedef void stream_out_fn(void *ctx, int fd, const struct err *err);

struct stream_out;

/* Tries one of @hosts after the other. The callee closes the stream_out. */
struct stream_out *stream_out_open(struct loop *loop, const struct hosts *hosts, uint16_t port,
				   stream_out_fn *fn, void *ctx);
void stream_out_close(struct stream_out *s); /* no callback any more; accepts NULL */

/* Copies of the connections, also half-made ones, that a process has to the ports of targets. Zero-initialised is empty. */
typedef VEC(int) stream_held;
/* Adds those that it has now. Each fails by itself after STREAM_SILENT_MS without progress, also when no agent holds it any more. */
void stream_hold(stream_held *held, int pid, int pidfd);
#define STREAM_SILENT_MS 30000
void stream_let_go(stream_held *held);
/* Shuts down the held ones and all that it has now, and lets go of them. */
void stream_cut(stream_held *held, int pid, int pidfd);

#endif
