/* SPDX-License-Identifier: Apache-2.0
 * Finds a pool's server, and asks the kernel's routing table for the way there. */
#include "pool_route.h"

#include "base/mem.h"
#include "base/net_disk.h"
#include "policy/copies.h"

#include <ifaddrs.h>
#include <mntent.h>
#include <net/if.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

struct host {
	char text[NI_MAXHOST]; /* "": none */
};

static bool lies_under(const char *path, const char *directory)
{
	size_t len = strcmp(directory, "/") == 0 ? 0 : strlen(directory);

	return strncmp(path, directory, len) == 0 && (path[len] == '/' || !path[len]);
}

/* NFS and SMB name their server in the option addr. A later mount hides the earlier ones. */
static struct host server_of_directory(const char *path, const char *mounts)
{
	FILE *file = setmntent(mounts, "re");
	struct host server = { "" };
	struct mntent entry;
	char line[4096];

	while (file && getmntent_r(file, &entry, line, sizeof(line))) {
		const char *option = hasmntopt(&entry, "addr");

		if (!lies_under(path, entry.mnt_dir))
			continue;
		if (!option || sscanf(option, "addr=%255[^,]", server.text) != 1)
			server.text[0] = '\0';
	}
	if (file)
		endmntent(file);
	return server;
}

static struct host server_of(const struct pool *p, const char *mounts)
{
	bool nbd = strcmp(p->backend, "nbd") == 0;
	struct host server = { "" };
	struct net_disk disk;

	if (p->path[0] == '/')
		return server_of_directory(p->path, mounts);
	if ((nbd || strcmp(p->backend, "iscsi") == 0) &&
	    net_server_in(nbd ? NET_NBD : NET_ISCSI, p->path, &disk))
		STRCPY(server.text, disk.host);
	return server;
}

/* Connecting a UDP socket only chooses the route. */
static struct host source_towards(const char *address)
{
	const struct addrinfo hints = { .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV,
					.ai_socktype = SOCK_DGRAM };
	struct sockaddr_storage from;
	socklen_t len = sizeof(from);
	struct host source = { "" };
	struct addrinfo *to;
	int fd;

	if (getaddrinfo(address, "9", &hints, &to) != 0)
		return source;
	fd = socket(to->ai_family, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd >= 0 && connect(fd, to->ai_addr, to->ai_addrlen) == 0 &&
	    getsockname(fd, (struct sockaddr *)&from, &len) == 0)
		getnameinfo((struct sockaddr *)&from, len, source.text, sizeof(source.text), NULL,
			    0, NI_NUMERICHOST);
	if (fd >= 0)
		close(fd);
	freeaddrinfo(to);
	return source;
}

static bool has_one_network(void)
{
	struct ifaddrs *all;
	size_t count = 0;

	if (getifaddrs(&all) < 0)
		return false;
	for (const struct ifaddrs *a = all; a; a = a->ifa_next)
		count += a->ifa_addr && a->ifa_addr->sa_family == AF_INET &&
			 !(a->ifa_flags & IFF_LOOPBACK);
	freeifaddrs(all);
	return count == 1;
}

bool pool_route_is_ring(const struct pool *p, const char *ring_address, const char *mounts)
{
	struct host server = server_of(p, mounts), source, ring;

	if (strcmp(p->backend, COPIES_BACKEND) == 0)
		return true;
	if (!server.text[0])
		return false;
	source = source_towards(server.text);
	ring = source_towards(ring_address);
	if (!source.text[0] || !ring.text[0])
		return has_one_network();
	return strcmp(source.text, ring.text) == 0;
}
