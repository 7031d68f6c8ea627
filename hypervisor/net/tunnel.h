/* SPDX-License-Identifier: Apache-2.0
 * Encrypts a stream in both directions, over the TLS of relay.h but without its frames. It is for a
 * hypervisor whose target confirms the migration inside the stream, as QEMU's does. */
#ifndef DOMUS_HYPERVISOR_NET_TUNNEL_H
#define DOMUS_HYPERVISOR_NET_TUNNEL_H

#include "base/err.h"

/* The descriptors stay the caller's. */
struct tunnel_conf {
	bool is_source;
	int network;     /* connected to the other end; it is made non-blocking */
	int local;       /* a stream socket to the hypervisor; shut down when the tunnel ends */
	int owner;       /* ends the tunnel by becoming readable, as a pidfd does */
	const char *key; /* in hexadecimal (stream_key.h) */
};

/*
 * Blocks until one side has ended, and all that it sent is passed on. 0; -EINVAL: there is no key;
 * -EPROTO: TLS has failed. SIGPIPE must be ignored.
 */
int tunnel_run(const struct tunnel_conf *conf, struct err *ret_err);

#endif
