/* SPDX-License-Identifier: Apache-2.0
 * Ends a migration's connections from outside. QEMU cannot cancel one that is still being made, or is
 * in its TLS handshake, and would wait minutes for a target that has fallen silent. QEMU 7.2 also
 * closes a stream whose peer has ended while its own thread is still blocked in writing there: then
 * only a copy that was taken before can wake that thread. */
#include "stream.h"

#include <dirent.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/pidfd.h>
#include <sys/socket.h>
#include <unistd.h>

/* Unlike getpeername this knows the peer before it has answered. Both families have the port at one place. */
static bool leads_to_target(int fd)
{
	struct sockaddr_in peer = { 0 };
	socklen_t len = sizeof(peer);

	return getsockopt(fd, SOL_SOCKET, SO_PEERNAME, &peer, &len) == 0 &&
	       (peer.sin_family == AF_INET || peer.sin_family == AF_INET6) &&
	       ntohs(peer.sin_port) >= STREAM_PORT_FIRST &&
	       ntohs(peer.sin_port) < STREAM_PORT_FIRST + STREAM_PORTS;
}

/* Only sockets are taken: closing a file may wait for its server. */
void stream_hold(stream_held *held, int pid, int pidfd)
{
	const int silent_ms = STREAM_SILENT_MS;
	char path[32], kind;
	DIR *all;

	snprintf(path, sizeof(path), "/proc/%d/fd", pid);
	all = opendir(path);
	for (const struct dirent *e; all && (e = readdir(all));) {
		int fd = readlinkat(dirfd(all), e->d_name, &kind, 1) == 1 && kind == 's'
				 ? pidfd_getfd(pidfd, atoi(e->d_name), 0)
				 : -1;

		if (fd < 0)
			continue;
		if (leads_to_target(fd) && setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &silent_ms,
						      sizeof(silent_ms)) == 0)
			vec_push(held, fd);
		else
			close(fd);
	}
	if (all)
		closedir(all);
}

void stream_let_go(stream_held *held)
{
	for (size_t i = 0; i < held->n; i++)
		close(held->v[i]);
	vec_free(held);
}

void stream_cut(stream_held *held, int pid, int pidfd)
{
	stream_hold(held, pid, pidfd);
	for (size_t i = 0; i < held->n; i++)
		shutdown(held->v[i], SHUT_RDWR);
	stream_let_go(held);
}
