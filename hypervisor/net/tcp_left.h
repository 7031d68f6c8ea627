/* SPDX-License-Identifier: Apache-2.0
 * What a process that has ended leaves to the kernel's TCP. The kernel sends it when it can, so a write can reach a
 * disk's server long after the process is gone. */
#ifndef DOMUS_NET_TCP_LEFT_H
#define DOMUS_NET_TCP_LEFT_H

#include <netinet/in.h>
#include <stddef.h>
#include <stdint.h>

/* The far end of a connection. */
struct tcp_peer {
	struct in6_addr address; /* IPv4 as ::ffff:10.0.0.1 */
	uint16_t port;           /* in the host's order */
};

#define TCP_PEERS_MAX 16
#define TCP_PEER_TEXT (INET6_ADDRSTRLEN + 10)

/* A plain value. */
struct tcp_peers {
	struct tcp_peer v[TCP_PEERS_MAX]; /* the oldest first */
	size_t n;
};

/* "10.0.0.1:3260", "[fd00::1]:3260" */
void tcp_peer_text(const struct tcp_peer *peer, char ret[static TCP_PEER_TEXT]);
/* The way back. False: @text is nothing that tcp_peer_text has made. */
bool tcp_peer_in(const char *text, struct tcp_peer *ret);

/* True when @peer was not there yet. If all places are taken, the oldest peer gives up its own. */
bool tcp_peers_add(struct tcp_peers *peers, const struct tcp_peer *peer);
/*
 * Adds the far ends of the TCP connections that a process has now; @pidfd refers to it. True when one is new. Does not
 * block. A process that may not be looked at, or that ends meanwhile, adds nothing.
 */
bool tcp_peers_look(int pid, int pidfd, struct tcp_peers *peers);

/*
 * Destroys the connections to @peers that belong to no process any more and may still hold data; connections of living
 * processes are left alone. Returns how many the kernel did not destroy, with the far end of one of them and the error
 * that the kernel gave; or -errno when the kernel does not list its connections. Does not block.
 */
int tcp_left_destroy(const struct tcp_peers *peers, struct tcp_peer *ret_one, int *ret_error);

#endif
