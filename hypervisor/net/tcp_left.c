/* SPDX-License-Identifier: Apache-2.0
 * What a process that has ended leaves to the kernel's TCP: found and destroyed by sock_diag(7). */
#include "tcp_left.h"

#include "base/mem.h"
#include "base/vec.h"

#include <arpa/inet.h>
#include <dirent.h>
#include <errno.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

/*
 * The states of a closed connection whose data the other end has not confirmed yet. In FIN_WAIT2 and TIME_WAIT it has
 * confirmed all.
 */
#define MAY_SEND (1u << TCP_FIN_WAIT1 | 1u << TCP_CLOSING | 1u << TCP_LAST_ACK)

#define ANSWER_BYTES 32768 /* as netlink(7) advises */

typedef VEC(struct inet_diag_msg) sockets;

struct request {
	struct nlmsghdr header;
	struct inet_diag_req_v2 body;
};

/* ---- far ends ---- */

static bool is_ipv4(const struct tcp_peer *peer)
{
	return IN6_IS_ADDR_V4MAPPED(&peer->address);
}

static void set_ipv4(struct tcp_peer *peer, const void *address)
{
	memset(&peer->address, 0, 10);
	memset(peer->address.s6_addr + 10, 0xff, 2);
	memcpy(peer->address.s6_addr + 12, address, 4);
}

void tcp_peer_text(const struct tcp_peer *peer, char ret[static TCP_PEER_TEXT])
{
	char address[INET6_ADDRSTRLEN];

	if (is_ipv4(peer))
		inet_ntop(AF_INET, peer->address.s6_addr + 12, address, sizeof(address));
	else
		inet_ntop(AF_INET6, &peer->address, address, sizeof(address));
	snprintf(ret, TCP_PEER_TEXT, is_ipv4(peer) ? "%s:%u" : "[%s]:%u", address, peer->port);
}

bool tcp_peer_in(const char *text, struct tcp_peer *ret)
{
	char address[INET6_ADDRSTRLEN], again[TCP_PEER_TEXT];
	struct tcp_peer peer = { 0 };
	struct in_addr ipv4;
	unsigned port;

	if (sscanf(text, "[%45[0-9a-f:.]]:%5u", address, &port) == 2) {
		if (inet_pton(AF_INET6, address, &peer.address) != 1)
			return false;
	} else if (sscanf(text, "%45[0-9.]:%5u", address, &port) == 2 &&
		   inet_pton(AF_INET, address, &ipv4) == 1) {
		set_ipv4(&peer, &ipv4);
	} else {
		return false;
	}
	peer.port = (uint16_t)port;
	tcp_peer_text(&peer, again);
	if (strcmp(text, again) != 0)
		return false;
	*ret = peer;
	return true;
}

static bool has(const struct tcp_peers *peers, const struct tcp_peer *peer)
{
	for (size_t i = 0; i < peers->n; i++)
		if (peers->v[i].port == peer->port &&
		    IN6_ARE_ADDR_EQUAL(&peers->v[i].address, &peer->address))
			return true;
	return false;
}

bool tcp_peers_add(struct tcp_peers *peers, const struct tcp_peer *peer)
{
	if (has(peers, peer))
		return false;
	if (peers->n == TCP_PEERS_MAX)
		memmove(peers->v, peers->v + 1, --peers->n * sizeof(*peers->v));
	peers->v[peers->n++] = *peer;
	return true;
}

/* ---- of a process that lives ---- */

static bool peer_of_address(const struct sockaddr_storage *from, struct tcp_peer *ret)
{
	const struct sockaddr_in *ipv4 = (const void *)from;
	const struct sockaddr_in6 *ipv6 = (const void *)from;

	if (from->ss_family == AF_INET) {
		set_ipv4(ret, &ipv4->sin_addr);
		ret->port = ntohs(ipv4->sin_port);
	} else if (from->ss_family == AF_INET6) {
		ret->address = ipv6->sin6_addr;
		ret->port = ntohs(ipv6->sin6_port);
	}
	return from->ss_family == AF_INET || from->ss_family == AF_INET6;
}

/* False when the process's descriptor is no TCP connection. */
static bool peer_of(int pidfd, int theirs, struct tcp_peer *ret)
{
	int fd = (int)syscall(SYS_pidfd_getfd, pidfd, theirs, 0), protocol = 0;
	struct sockaddr_storage address;
	socklen_t len = sizeof(address), protocol_len = sizeof(protocol);
	bool found;

	if (fd < 0)
		return false;
	found = getsockopt(fd, SOL_SOCKET, SO_PROTOCOL, &protocol, &protocol_len) == 0 &&
		protocol == IPPROTO_TCP &&
		getpeername(fd, (struct sockaddr *)&address, &len) == 0 &&
		peer_of_address(&address, ret);
	close(fd);
	return found;
}

static bool is_socket(int fds, const char *name)
{
	char target[16];
	ssize_t n = readlinkat(fds, name, target, sizeof(target));

	return n > 8 && strncmp(target, "socket:[", 8) == 0;
}

bool tcp_peers_look(int pid, int pidfd, struct tcp_peers *peers)
{
	struct dirent *entry;
	struct tcp_peer peer;
	bool is_new = false;
	char path[32];
	DIR *fds;

	snprintf(path, sizeof(path), "/proc/%d/fd", pid);
	fds = opendir(path);
	while (fds && (entry = readdir(fds)))
		if (is_socket(dirfd(fds), entry->d_name) &&
		    peer_of(pidfd, atoi(entry->d_name), &peer))
			is_new |= tcp_peers_add(peers, &peer);
	if (fds)
		closedir(fds);
	return is_new;
}

/* ---- of processes that are gone ---- */

static int ask(int fd, struct request *request, uint16_t type, uint16_t flags)
{
	request->header.nlmsg_len = sizeof(*request);
	request->header.nlmsg_type = type;
	request->header.nlmsg_flags = (uint16_t)(NLM_F_REQUEST | flags);
	request->body.sdiag_protocol = IPPROTO_TCP;
	return send(fd, request, sizeof(*request), 0) < 0 ? -errno : 0;
}

static struct tcp_peer peer_of_socket(const struct inet_diag_msg *s)
{
	struct tcp_peer peer = { .port = ntohs(s->id.idiag_dport) };

	if (s->idiag_family == AF_INET)
		set_ipv4(&peer, s->id.idiag_dst);
	else
		memcpy(&peer.address, s->id.idiag_dst, sizeof(peer.address));
	return peer;
}

/* A connection that no process has is shown without an inode. */
static void take_if_left(const struct nlmsghdr *m, const struct tcp_peers *peers, sockets *ret)
{
	const struct inet_diag_msg *s = NLMSG_DATA(m);
	struct tcp_peer peer;

	if (m->nlmsg_type != SOCK_DIAG_BY_FAMILY || m->nlmsg_len < NLMSG_LENGTH(sizeof(*s)) ||
	    s->idiag_inode)
		return;
	peer = peer_of_socket(s);
	if (has(peers, &peer))
		vec_push(ret, *s);
}

static int error_in(const struct nlmsghdr *m)
{
	const struct nlmsgerr *e = NLMSG_DATA(m);

	return m->nlmsg_len < NLMSG_LENGTH(sizeof(*e)) ? -EPROTO : e->error;
}

/* One piece of the kernel's list. 1: more follows. */
static int read_piece(int fd, char *buffer, const struct tcp_peers *peers, sockets *ret)
{
	ssize_t n = recv(fd, buffer, ANSWER_BYTES, MSG_DONTWAIT);
	const struct nlmsghdr *m = (const void *)buffer;

	if (n < 0)
		return -errno;
	for (size_t left = (size_t)n; NLMSG_OK(m, left); m = NLMSG_NEXT(m, left)) {
		if (m->nlmsg_type == NLMSG_DONE)
			return 0;
		if (m->nlmsg_type == NLMSG_ERROR)
			return error_in(m);
		take_if_left(m, peers, ret);
	}
	return 1;
}

static int list_left(int fd, uint8_t family, const struct tcp_peers *peers, sockets *ret)
{
	_cleanup_(mem_freep) char *buffer = mem_alloc0(ANSWER_BYTES);
	struct request request = { .body = { .sdiag_family = family, .idiag_states = MAY_SEND } };
	int r = ask(fd, &request, SOCK_DIAG_BY_FAMILY, NLM_F_DUMP);

	if (r < 0)
		return r;
	do
		r = read_piece(fd, buffer, peers, ret);
	while (r > 0);
	return r;
}

/*
 * 0: it sends nothing any more. Kernels before 6.11 take its data away and go on listing it, so it must not be looked
 * for again.
 */
static int destroy(int fd, const struct inet_diag_msg *s)
{
	struct request request = {
		.body = { .sdiag_family = s->idiag_family, .idiag_states = MAY_SEND, .id = s->id }
	};
	char buffer[1024];
	const struct nlmsghdr *m = (const void *)buffer;
	int r = ask(fd, &request, SOCK_DESTROY, NLM_F_ACK);
	ssize_t n = r < 0 ? r : recv(fd, buffer, sizeof(buffer), MSG_DONTWAIT);

	if (n < 0)
		return r < 0 ? r : -errno;
	if (!NLMSG_OK(m, (size_t)n) || m->nlmsg_type != NLMSG_ERROR)
		return -EPROTO;
	r = error_in(m);
	return r == -ENOENT ? 0 : r;
}

int tcp_left_destroy(const struct tcp_peers *peers, struct tcp_peer *ret_one, int *ret_error)
{
	int fd = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG), r, remain = 0;
	const struct inet_diag_msg *s;
	sockets left = { 0 };

	if (fd < 0)
		return -errno;
	r = list_left(fd, AF_INET, peers, &left);
	if (r == 0)
		r = list_left(fd, AF_INET6, peers, &left);
	vec_each(s, &left) {
		int error = destroy(fd, s);

		if (error == 0)
			continue;
		remain++;
		*ret_one = peer_of_socket(s);
		*ret_error = error;
	}
	close(fd);
	vec_free(&left);
	return r < 0 ? r : remain;
}
