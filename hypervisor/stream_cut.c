/* SPDX-License-Identifier: Apache-2.0
 * Ends a migration's connections from outside. QEMU cannot cancel one that is still being made, or is
 * in its TLS handshake, and would wait minutes for a target that has fallen silent. */
#include "stream.h"

#include <dirent.h>
#include <netinet/in.h>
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
void stream_cut(int pid, int pidfd)
{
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
		if (leads_to_target(fd))
			shutdown(fd, SHUT_RDWR);
		close(fd);
	}
	if (all)
		closedir(all);
}
