/* SPDX-License-Identifier: Apache-2.0
 * A tunnel (tunnel.h) for each connection to a listener, each in a thread of its own. */
#ifndef DOMUS_HYPERVISOR_NET_TUNNEL_SERVER_H
#define DOMUS_HYPERVISOR_NET_TUNNEL_SERVER_H

#include <netdb.h>

#define TUNNEL_SERVER_MAX 48 /* at once; further connections are closed */

/* All is borrowed until the process ends. */
struct tunnel_server_conf {
	int listener;                  /* at the source a local one; at the target on the network */
	const struct addrinfo *target; /* where the source connects; NULL: this is the target */
	int handle;                    /* where the target connects (hidden_socket.h) */
	int owner;                     /* as in struct tunnel_conf, and so is the key */
	const char *key;
};

/* Ends the process, with all its threads, when the owner has ended. A source also ends once it is
 * idle, since an agent that restarts does not resume the copy. */
[[noreturn]] void tunnel_server_run(const struct tunnel_server_conf *conf);

#endif
